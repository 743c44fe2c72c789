#!/usr/bin/env python3
"""Tests that the simulator finds each deliberate bug in bug_table.py.

The schedule that finds a bug must succeed without it.

  scripts/python -m searches.deliberate_bugs FOLDER [BUG ...]      FOLDER gets a copy of the sources with the bugs, and its build
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
from typing import Optional

from searches.bug_table import BUGS

ROOT = pathlib.Path(__file__).resolve().parents[3]
SCHEDULES = 2000
SWITCH = """import Glibc

package let deliberateBug = getenv("MUSTER_DELIBERATE_BUG").map { String(cString: $0) } ?? ""
"""


def plant(sources: pathlib.Path) -> None:
    """Adds all bugs to a copy of the folder Sources. Fails if the place of one is gone, or is not the only one."""
    for name, bug in BUGS.items():
        for edit in bug.edits:
            (file,) = sources.rglob(f"{edit.file}.swift")
            text = file.read_text()
            if text.count(edit.right) != 1:
                raise LookupError(f"{name}: {file.name} has {text.count(edit.right)} places with {edit.right!r}")
            file.write_text(text.replace(edit.right, edit.wrong.replace("ON", f'(deliberateBug == "{name}")')))
    (sources / "Core/MusterValues/DeliberateBug.swift").write_text(SWITCH)


def first_failure(program: pathlib.Path, kind: str, bug: str, seed: int, schedules: int) -> Optional[tuple[int, str]]:
    """The seed of the first schedule that fails, and the reason."""
    done = subprocess.run(
        [program, "simulate", kind, "--first", "--jobs", "2", "--output", "json", "--seed", str(seed),
         "--schedules", str(schedules)],
        env={**os.environ, "MUSTER_DELIBERATE_BUG": bug}, stdout=subprocess.PIPE, stderr=subprocess.PIPE, timeout=900)
    if done.returncode not in (0, 1) or not done.stdout:
        return seed, f"the simulation ended with {done.returncode}: {done.stderr.decode(errors='replace')[-200:]}"
    failures = json.loads(done.stdout)["failures"]
    return (int(failures[0]["seed"]), failures[0]["why"]) if failures else None


def find(program: pathlib.Path, bug: str) -> Optional[tuple[int, str]]:
    """The first schedule that fails with the bug and succeeds without it."""
    seed, kind = 1, BUGS[bug].mode
    while seed <= SCHEDULES:
        found = first_failure(program, kind, bug, seed, SCHEDULES + 1 - seed)
        if found is None or first_failure(program, kind, "", found[0], 1) is None:
            return found
        seed = found[0] + 1
    return None


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    scratch = pathlib.Path(sys.argv[1]).resolve()
    declared = list(BUGS)
    for folder in "Sources", "Tests", "Benchmarks", "examples":
        shutil.copytree(ROOT / folder, scratch / folder, symlinks=True, dirs_exist_ok=True)
    shutil.copy(ROOT / "Package.swift", scratch)
    plant(scratch / "Sources")
    subprocess.run(["swift", "build", "-c", "release", "--product", "muster-simulate"], cwd=scratch, check=True)
    missed = []
    for bug in sys.argv[2:] or declared:
        found = find(scratch / ".build/release/muster-simulate", bug)
        if found is None:
            missed.append(bug)
        print(f"{bug:32} {f'seed {found[0]}: {found[1][:150]}' if found else 'NOT FOUND'}", flush=True)
    if missed:
        sys.exit(f"not found in {SCHEDULES} schedules: {', '.join(missed)}")
    print(f"{len(sys.argv[2:] or declared)} passed, 0 failed")


if __name__ == "__main__":
    main()
