#!/usr/bin/env python3
"""Runs the commands of guides as they are written, and compares their output. It needs root.

  test_transcripts.py MUSTER GUIDE...      MUSTER is the built program, and GUIDE a name such as existing-etcd

With MUSTER_REWRITE=1, output that differs is written to the guide. Review the difference.
"""
import pathlib
import sys
import unittest

import stoppable
import systemd_machines
from scenes import SCENES, Scene, guide
from step import leave_out

MUSTER = pathlib.Path("muster")
NAMES: list[str] = []


class TranscriptTests(unittest.TestCase):
    def test_the_commands_print_what_is_shown(self) -> None:
        for name in NAMES:
            with self.subTest(name), Scene(MUSTER) as scene:
                SCENES[name](scene)
                scene.reader.follow(guide(name))
                scene.neighbours.check()


if __name__ == "__main__":
    NAMES = [word for word in sys.argv[2:] if word in SCENES]
    if not NAMES:
        sys.exit(__doc__)
    if reason := systemd_machines.lack():
        leave_out(reason)
    MUSTER = pathlib.Path(sys.argv.pop(1)).resolve()
    sys.argv = [word for word in sys.argv if word not in NAMES]
    stoppable.main()
