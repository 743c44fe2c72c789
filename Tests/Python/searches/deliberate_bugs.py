#!/usr/bin/env python3
"""Tests that `muster simulate` finds each deliberate bug in Sources/Support/MusterDeliberateBugs/DeliberateBug.swift.

The schedule that finds a bug must succeed without it.

  scripts/python -m searches.deliberate_bugs FOLDER [BUG ...]      FOLDER is for the build with the bugs
"""
import json
import os
import pathlib
import re
import subprocess
import sys
from typing import Optional

ROOT = pathlib.Path(__file__).resolve().parents[3]
SCHEDULES = 2000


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
    seed, kind = 1, "--stops" if bug.startswith("permit") else "--copies" if "copies" in bug.lower() else "--rough"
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
    declared = re.findall(r"(?m)^    case (\w+)$", (ROOT / "Sources/Support/MusterDeliberateBugs/DeliberateBug.swift").read_text())
    subprocess.run(["swift", "build", "-c", "release", "--scratch-path", scratch, "--product", "muster-simulate",
                    "-Xswiftc", "-DMUSTER_DELIBERATE_BUGS"], cwd=ROOT, check=True)
    missed = []
    for bug in sys.argv[2:] or declared:
        found = find(scratch / "release/muster-simulate", bug)
        if found is None:
            missed.append(bug)
        print(f"{bug:32} {f'seed {found[0]}: {found[1][:150]}' if found else 'NOT FOUND'}", flush=True)
    if missed:
        sys.exit(f"not found in {SCHEDULES} schedules: {', '.join(missed)}")
    print(f"{len(sys.argv[2:] or declared)} passed, 0 failed")


if __name__ == "__main__":
    main()
