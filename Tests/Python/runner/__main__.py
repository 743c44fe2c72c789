"""scripts/test: installs and builds what the chosen tests need, and runs pytest once for each part."""
import argparse
import contextlib
import itertools
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from unittest import mock

import pytest
from fixtures import broker, images
from fixtures.built import ROOT

from runner import choice, parts, processes, steps
from runner.recorder import Recorder
from runner.results import Result
from runner.steps import Step


def main() -> int:
    options = choice.parse()
    known = steps.collect()
    wanted = choice.chosen(known, options)
    if options.list:
        for step in wanted:
            print(f"{step.name:32}{step.part.name:20}{len(step.tests):4}")
        return 0
    results = {step.name: Result(step, options.search) for step in known if step in wanted or step.name == "image"}
    if options.status:
        return print_status([results[step.name] for step in wanted])
    if options.only:
        named = choice.narrowed(wanted, lambda _, test_id: choice.is_named(test_id, options.only))
        if named:
            wanted = named
        elif len(wanted) == 1 and "swift_tests" in wanted[0].tests[0].fixturenames:
            os.environ["MUSTER_TEST_ONLY"] = options.only
            # One Swift test says nothing about its suite.
            results = {}
        else:
            choice.refuse(f"these steps have no test {options.only!r}")
    elif options.resume:
        wanted = choice.narrowed(wanted, lambda step, test_id: results[step.name].outcome_of(test_id) != "passed")
    if any(step.has_marker("image") for step in wanted) and not images.are_current():
        wanted = [step for step in wanted if step.name != "image"] + [results["image"].step]
    return run(wanted, results, options)


def print_status(results: list[Result]) -> int:
    for part, group in itertools.groupby(results, lambda result: result.step.part):
        of_part = list(group)
        passed = sum(result.outcome == "passed" for result in of_part)
        minutes = sum(result.seconds for result in of_part) / 60
        print(f"{part.name:20}{passed:3} of {len(of_part):2} steps passed, {minutes:5.1f} minutes if run one by one")
        for outcome in ("FAILED", "skipped", "missing"):
            if names := [result.step.name for result in of_part if result.outcome == outcome]:
                print(f"    {outcome}: {' '.join(names)}")
    return int(any(result.outcome != "passed" for result in results))


def run(wanted: list[Step], results: dict[str, Result], options: argparse.Namespace) -> int:
    begun = time.monotonic()
    seed = options.seed or (random.randrange(1, 1 << 40) if options.search else 1)
    command = "scripts/test" + (" --search" if options.search else "") + (f" --seed {seed}" if seed != 1 else "")
    os.environ["MUSTER_TEST_SEED"] = str(seed)
    if options.search:
        print(f"seed {seed}")
        os.environ.update(MUSTER_LONG="1", PYTEST_TIMEOUT="28800")
    for purpose in sorted({step.part.setup for step in wanted} - {"test"}):
        subprocess.run(["scripts/setup", "--for", purpose], check=True)
    if "MUSTER_TEST_BUILD" not in os.environ:
        build(wanted, options)
    failed = []
    for part in parts.BY_NAME.values():
        if of_part := [step for step in wanted if step.part is part]:
            print(f"== part {part.name}")
            if run_part(part, of_part, Recorder(of_part, results, command), options.jobs or part.jobs):
                failed.append(part.name)
    used = os.times()
    print(f"{(time.monotonic() - begun) / 60:.1f} minutes, {(used.children_user + used.children_system) / 60:.1f} minutes of processor time")
    print(f"FAILED in: {', '.join(failed)}" if failed else "no test failed")
    return int(bool(failed))


def build(wanted: list[Step], options: argparse.Namespace) -> None:
    tests = [test for step in wanted for test in step.tests if not test.get_closest_marker("unbuilt")]
    is_asked = any(name in choice.BUILDS for name in options.names)
    if not tests and not is_asked:
        return
    words = ["--build-tests"] if is_asked or any("swift_tests" in test.fixturenames for test in tests) else []
    if options.search:
        subprocess.run(["swift", "build", "-c", "release", *words], check=True)
        os.environ["MUSTER_TEST_BUILD"] = str(ROOT / ".build/release")
    else:
        is_all = any(step.part not in (parts.QUICK, parts.CI) for step in wanted)
        subprocess.run(["scripts/build", *(["--all"] if is_all else []), *words], check=True)


def run_part(part: parts.Part, wanted: list[Step], recorder: Recorder, jobs: int) -> int:
    tests = [test for step in wanted for test in step.tests]
    with contextlib.ExitStack() as stack:
        stack.enter_context(mock.patch.dict(os.environ))
        folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="muster-test-", dir=fast_folder(), ignore_cleanup_errors=True))
        stack.enter_context(processes.own_mark())
        os.environ.update({"TMPDIR": folder, steps.CHOICE: f"{folder}/choice.json"})
        with open(os.environ[steps.CHOICE], "w") as file:
            json.dump([test.nodeid for test in tests], file)
        if part.patience:
            os.environ.setdefault("MUSTER_TEST_PATIENCE", str(part.patience))
        if os.environ.get("KAFKA_HOME") and any(map(steps.needs_kafka, tests)):
            os.environ.update(stack.enter_context(broker.running()))
        files = sorted({str(test.path) for test in tests})
        code = pytest.main([*files, "-q", "--no-summary", f"--basetemp={folder}/pytest", f"-n{min(jobs, len(tests))}", "--dist=worksteal"],
                           plugins=[recorder])
    if code == pytest.ExitCode.INTERRUPTED:
        raise KeyboardInterrupt
    return code


def fast_folder() -> str | None:
    """A directory in memory, if there is room. On a busy disk a commit may take seconds, and nodes would seem silent."""
    shared = "/dev/shm"
    has_room = os.access(shared, os.W_OK) and shutil.disk_usage(shared).free > 2 << 30
    return shared if has_room and "TMPDIR" not in os.environ else None


if __name__ == "__main__":
    # A run in the background may ignore these signals. The tested programs would inherit that, but they inherit no handler.
    if signal.getsignal(signal.SIGHUP) == signal.SIG_IGN:
        signal.signal(signal.SIGHUP, lambda *_: None)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    try:
        sys.exit(main())
    except subprocess.CalledProcessError as error:
        sys.exit(f"test: {error.cmd[0]} ended with {error.returncode}")
    except BrokenPipeError:
        # The reader has seen enough, and nothing more can be printed.
        os._exit(128 + signal.SIGPIPE)
    except KeyboardInterrupt:
        print("test: interrupted; `--resume` goes on with the tests that have not passed", file=sys.stderr)
        sys.exit(130)
