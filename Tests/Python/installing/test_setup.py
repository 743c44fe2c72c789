"""Tests the messages of scripts/setup and scripts/test about missing software.

It uses fake programs and installs nothing.
"""
import fcntl
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import pytest
from fixtures.patience import PATIENCE

pytestmark = [pytest.mark.step("setup", "ci"), pytest.mark.unbuilt]

ROOT = pathlib.Path(__file__).resolve().parents[3]


class SetupTests(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)
        shutil.copytree(ROOT / "scripts", self.root / "scripts")
        (self.root / "programs").mkdir()
        self.program("swift", "echo Swift version 6.3.1")
        self.program("df", "echo 9000")
        self.program("dpkg-query", "exit 1")
        self.program("id", "echo 1000")
        self.program("sudo", "exit 1")

    def program(self, name, line):
        path = self.root / "programs" / name
        path.write_text(f"#!/bin/sh\n{line}\n")
        path.chmod(0o755)

    def says(self, script, *words, path="/usr/bin:/bin", status=1):
        done = subprocess.run(["/bin/bash", self.root / "scripts" / script, *words], capture_output=True, text=True, timeout=PATIENCE,
                              stdin=subprocess.DEVNULL, env={"PATH": f"{self.root}/programs:{path}", "HOME": str(self.root)})
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr

    def test_no_swift(self):
        (self.root / "programs/swift").unlink()
        (self.root / "programs/dirname").symlink_to(shutil.which("dirname"))
        self.assertIn("there is no swift on the PATH", self.says("setup", path="/nowhere"))

    def test_an_old_swift(self):
        self.program("swift", "echo Swift version 5.9")
        self.assertIn("swift is version 5.9; 6.2 or later is needed", self.says("setup"))

    def test_a_full_disk(self):
        self.program("df", "echo 12")
        for script in "setup", "test":
            self.assertIn("only 12 MB are free here", self.says(script))

    def test_a_folder_that_was_moved_after_a_build(self):
        self.program("dpkg-query", 'shift 2; for name; do echo "$name install ok installed"; done')
        built = self.root / ".build/debug/muster"
        built.parent.mkdir(parents=True)
        built.touch()
        self.assertEqual(self.says("setup", status=0), "")
        self.assertTrue(built.exists())
        (self.root / ".build/place").write_text("/elsewhere\n")
        self.assertIn("this folder was moved or copied after a build", self.says("setup", status=0))
        self.assertFalse(built.exists())

    def test_a_missing_package_without_root_rights(self):
        self.assertRegex(self.says("setup"), "may not be installed from here: .*librdkafka-dev")

    def test_no_network(self):
        self.program("sudo", 'case "$*" in *apt-get*) exit 100 ;; *tee*) cat >/dev/null ;; esac')
        self.assertIn("apt-get could not install", self.says("setup"))

    def test_two_test_runs_at_once(self):
        (self.root / ".build").mkdir()
        with open(self.root / ".build/test.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertIn("another run of scripts/test is using this folder", self.says("test", status=75))

    def test_ci_runs_failed_tests_once_and_fails(self):
        shutil.copytree(ROOT / ".ci", self.root / ".ci")
        for script, status in ("test", 3), ("run", 0):
            (self.root / "scripts" / script).write_text(f"#!/bin/sh\necho {script} >&2\nexit {status}\n")
        self.assertEqual(self.says("../.ci/run", status=3), "test\n")

    def test_the_demo_uses_the_build_of_the_tests_and_the_guides_find_it(self):
        self.program("dpkg-query", 'shift 2; for name; do echo "$name install ok installed"; done')
        self.program("swift", 'echo Swift version 6.3.1; echo "$@" >>built')
        built = self.root / ".build/test/debug/muster"
        built.parent.mkdir(parents=True)
        built.write_text('#!/bin/sh\necho "$@" >&2\n')
        built.chmod(0o755)
        for _ in range(2):
            self.assertRegex(self.says("run", "--stay", status=0), "(?m)^dev --stay$")
            self.assertTrue((self.root / ".build/debug/muster").samefile(built))
        builds = [line for line in (self.root / "built").read_text().splitlines() if line.startswith("build")]
        self.assertEqual({".build/test" in line for line in builds}, {True})
