#!/usr/bin/env python3
"""Checks docs/internals/spec/Journal.tla with TLC: all invariants must hold in every world, and every mistake must be found.

  scripts/python -m searches.specification TLC [--long] [--only NAME] [--workers N]

TLC is the program `tlc`, which runs the model checker. Each file in docs/internals/spec/worlds is checked completely, or by random
walks if it says so. Each file in docs/internals/spec/mistakes names its world and the invariant that it must violate; only this
invariant is checked. The program prints a table of the explored states. It fails if a world violates an invariant or a
mistake is not found.
"""
import argparse
import os
import pathlib
import re
import resource
import shutil
import subprocess
import sys
import tempfile

SPEC = pathlib.Path(__file__).resolve().parents[3] / "docs/internals/spec"
HEAP = "-Xmx3g"
# For runs of a few seconds, in which an optimizing compiler does not help.
QUICK = "-XX:TieredStopAtLevel=1"
# Random walks through the world that is too large for a complete check.
WALKS, LONG_WALKS, WALK_DEPTH = 100, 100_000, 120


def said(text, what):
    """A value from the comments of a configuration; None if it does not have it."""
    found = re.search(rf"^\\\* {what}: (.+)$", text, re.M)
    return found[1] if found else None


def without_claims(text):
    """The configuration of a world without its invariants."""
    return text[:text.index("INVARIANTS")]


class Run:
    """One run of TLC with its output."""

    def __init__(self, tlc, module, configuration, workers, *options, java=""):
        with tempfile.TemporaryDirectory() as folder:
            for file in SPEC.glob("*.tla"):
                shutil.copy(file, folder)
            (pathlib.Path(folder) / "checked.cfg").write_text(configuration)
            java = f"{HEAP} -Xss16m -Djava.io.tmpdir={folder} {java}"
            before = resource.getrusage(resource.RUSAGE_CHILDREN)
            done = subprocess.run(
                [tlc, "-workers", str(workers), "-metadir", folder, "-config", "checked.cfg", *options,
                 module],
                cwd=folder, env={**os.environ, "JAVA_TOOL_OPTIONS": java}, text=True,
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            after = resource.getrusage(resource.RUSAGE_CHILDREN)
        self.status = done.returncode
        self.output = done.stdout
        self.seconds = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime

    def number(self, pattern):
        found = re.findall(pattern, self.output)
        return int(found[-1].replace(",", "")) if found else None

    @property
    def states(self):
        return self.number(r"([\d,]+) distinct states found") \
            or self.number(r"([\d,]+) states checked") or 0

    @property
    def depth(self):
        # The length of the counterexample, or the depth of the state graph.
        steps = re.findall(r"^State (\d+):", self.output, re.M)
        return int(steps[-1]) if steps else self.number(r"search is (\d+)") or 0

    @property
    def violated(self):
        """The violated invariant; empty if there is none, None if TLC failed."""
        if self.status == 0:
            return ""
        found = re.search(r"Invariant (\w+) is violated", self.output)
        if found:
            return found[1]
        return "a property" if "Temporal properties were violated" in self.output else None


def row(*columns):
    print("{:36} {:24} {:>10} {:>6} {:>8}".format(*columns), flush=True)


def check_world(path, options):
    text = path.read_text()
    mode = said(text, "mode")
    extra = ()
    if mode == "random":
        walks = LONG_WALKS if options.long else WALKS
        extra = ("-simulate", f"num={walks}", "-depth", str(WALK_DEPTH), "-seed", "7")
    run = Run(options.tlc, "Worlds", text, options.workers, *extra)
    holds = run.violated == "" and run.states > 0
    verdict = "holds" if holds else f"BREAKS {run.violated}"
    depth = f"≤ {WALK_DEPTH}" if mode == "random" else run.depth
    row(path.stem, verdict, f"{run.states:,}", depth, f"{run.seconds:.0f} s")
    return [] if holds else [(path.stem, run)]


def check_mistake(path, options):
    text = path.read_text()
    world = (SPEC / "worlds" / f"{said(text, 'world')}.cfg").read_text()
    wanted = said(text, "violates")
    is_property = wanted.startswith("Every")
    claim = f"{'PROPERTY' if is_property else 'INVARIANT'} {wanted}\n"
    run = Run(options.tlc, "Mistakes", without_claims(world) + text + claim, options.workers,
              java=QUICK)
    found = run.violated == ("a property" if is_property else wanted)
    row(path.stem, wanted if found else f"MISSED {wanted}", f"{run.states:,}", run.depth,
        f"{run.seconds:.0f} s")
    return [] if found else [(path.stem, run)]


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("tlc")
    parser.add_argument("--long", action="store_true")
    parser.add_argument("--only", default="")
    parser.add_argument("--workers", type=int, default=2)
    options = parser.parse_args()
    wrong = []
    row("world", "", "distinct", "depth", "CPU")
    for path in sorted((SPEC / "worlds").glob("*.cfg")):
        if options.only in path.stem and (options.long or said(path.read_text(), "mode") != "long"):
            wrong += check_world(path, options)
    print()
    row("mistake", "violates", "distinct", "steps", "CPU")
    for path in sorted((SPEC / "mistakes").glob("*.cfg")):
        if options.only in path.stem:
            wrong += check_mistake(path, options)
    for name, run in wrong:
        print(f"\nerror: {name}\n{run.output[-6000:]}")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
