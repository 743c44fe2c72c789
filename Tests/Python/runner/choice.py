"""The options of scripts/test, and the tests that they choose."""
import argparse
import dataclasses
import fnmatch
import sys
from typing import NoReturn

from runner import parts
from runner.recorder import short_name
from runner.steps import Step

BUILDS = ("build", "build-tests")


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/test", description="Builds Muster and runs its tests.")
    parser.add_argument("names", nargs="*", metavar="NAME", help="run only these parts or steps, such as kafka or 'demo-*'")
    parser.add_argument("--only", metavar="TEST", help="run only these tests: CLASS, CLASS.TEST or TEST, with commas; or SUITE/TEST in Swift")
    parser.add_argument("--ci", action="store_true", help="also the part `ci`, as before each merge")
    parser.add_argument("--all", action="store_true", help="also every other part, except the searches")
    parser.add_argument("--search", action="store_true", help="the random searches and the long forms of tests, in release mode; takes hours")
    parser.add_argument("--resume", action="store_true", help="skip the tests that have passed with the same inputs")
    parser.add_argument("--seed", type=int, help="the seed of random searches (default: a new one with --search, otherwise 1)")
    parser.add_argument("--jobs", type=int, help="how many tests run at a time (default: it depends on the part)")
    parser.add_argument("--one-by-one", action="store_const", dest="jobs", const=1, help="the same as --jobs 1")
    parser.add_argument("--list", action="store_true", help="print the steps with their parts, and end")
    parser.add_argument("--status", action="store_true", help="print what has passed for the present sources and what is missing, and end")
    return parser.parse_intermixed_args()


def refuse(message: str) -> NoReturn:
    print(f"test: {message}", file=sys.stderr)
    sys.exit(64)


def chosen(known: list[Step], options: argparse.Namespace) -> list[Step]:
    def matches(step: Step, name: str) -> bool:
        return name == step.part.name or fnmatch.fnmatch(step.name, name)

    for name in options.names:
        if name not in BUILDS and not any(matches(step, name) for step in known):
            refuse(f"there is no part or step {name!r}; `scripts/test --list` has them")
    if options.names:
        return [step for step in known if any(matches(step, name) for name in options.names)]
    if options.search:
        return [step for step in known if step.part is parts.SEARCH or step.has_marker("long")]
    if options.all:
        return [step for step in known if step.part in parts.ALL]
    if options.ci:
        return [step for step in known if step.part in (parts.QUICK, parts.CI)]
    if options.status:
        return [step for step in known if step.part in parts.ALL]
    return [step for step in known if options.list or step.part is parts.QUICK]


def narrowed(steps: list[Step], is_wanted) -> list[Step]:
    """The steps with only those tests for which `is_wanted(step, test_id)` is true."""
    smaller = [dataclasses.replace(step, tests=[test for test in step.tests if is_wanted(step, test.nodeid)]) for step in steps]
    return [step for step in smaller if step.tests]


def is_named(test_id: str, only: str) -> bool:
    name = f".{short_name(test_id)}."
    return any(f".{each}." in name or f".{each}[" in name for each in [only, *only.split(",")])
