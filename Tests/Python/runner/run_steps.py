#!/usr/bin/env python3
"""Runs the steps in steps.py. `scripts/test` starts it after it has installed everything."""
import argparse
import collections
import concurrent.futures
import contextlib
import fnmatch
import hashlib
import json
import os
import pathlib
import random
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from typing import Any, Iterator, NoReturn, Optional

import failures
import steps
from step import LEFT_OUT, PARTLY_ON_KAFKA, ROOT, Level, Step

LOGS = ROOT / ".build/logs"
PASSED = ROOT / ".build/passed.json"
MARK = "MUSTER_TEST_RUN"
# The number of failures of a step that are explained.
TOLD_MAX = 10
HOW_TO_GET = {"kafka": "for Kafka, unpack a binary release from https://kafka.apache.org/downloads, install Java 17, and set KAFKA_HOME "
                       "to that folder",
              "TLA_HOME": "for the specification, set TLA_HOME to a folder with `tlc`"}

LEVELS = {Level.CI: "also the demos, benchmarks and guides that the README names",
          Level.ALL: "also every other step, except long searches",
          Level.SEARCH: "the random searches and the long forms of tests, in release mode; takes hours"}


def fail(message: str, code: int = 1) -> NoReturn:
    print(f"test: {message}", file=sys.stderr)
    sys.exit(code)


def files(*patterns: str) -> list[str]:
    """The tracked files and those that git would add."""
    listed = subprocess.run(["git", "ls-files", "--cached", "--others", "--exclude-standard", *patterns],
                            cwd=ROOT, capture_output=True, text=True, check=True).stdout
    return [name for name in listed.splitlines() if (ROOT / name).is_file()]


def fingerprint() -> str:
    """Identifies the sources, so that a resumed run skips only steps that passed with the same sources."""
    digest = hashlib.sha256()
    for name in sorted(files()):
        digest.update(name.encode() + b"\0" + hashlib.sha256((ROOT / name).read_bytes()).digest())
    return digest.hexdigest()


def left_over(mark: str) -> list[int]:
    """The processes that a step started and that still run. Their environment contains its mark."""
    found = []
    for folder in pathlib.Path("/proc").glob("[0-9]*"):
        # A process may end meanwhile. A zombie has no environment.
        with contextlib.suppress(OSError):
            if f"{MARK}={mark}\0".encode() in (folder / "environ").read_bytes():
                found.append(int(folder.name))
    return [process for process in found if process != os.getpid()]


def programs(processes: list[int]) -> list[str]:
    """The names of the programs that still run in these processes."""
    names = set()
    for process in processes:
        with contextlib.suppress(OSError):
            names.add(pathlib.Path(f"/proc/{process}/comm").read_text().strip())
    return sorted(names)


def end(processes: list[int]) -> None:
    for process in processes:
        with contextlib.suppress(ProcessLookupError):
            os.kill(process, signal.SIGKILL)


def fast_folder() -> Optional[str]:
    """A directory for temporary files in memory; None if there is not enough space.

    On a busy disk a commit may take seconds, and nodes would seem silent.
    """
    shared = "/dev/shm"
    has_room = os.access(shared, os.W_OK) and shutil.disk_usage(shared).free > 2 << 30
    return shared if has_room and "TMPDIR" not in os.environ else None


class Run:
    def __init__(self, options: argparse.Namespace, mode: str, passed: list[str]) -> None:
        self.options, self.mode, self.steps_passed, self.resumed = options, mode, list(passed), set(passed)
        self.work = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-", dir=fast_folder()))
        self.seed = options.seed or random.randrange(1, 1 << 40)
        # The outcome of each step that has ended.
        self.outcomes: dict[str, str] = {}
        # Why steps were skipped, each reason once.
        self.reasons: dict[str, None] = {}
        self.begun = time.monotonic()
        self.running: set[str] = set()
        self.is_ending = False
        self.changed = threading.Condition()
        self.broker = Broker(self)
        self.environment = {**os.environ, "PYTHONUNBUFFERED": "1", "TMPDIR": str(self.work)}
        if options.level is Level.SEARCH:
            # A release build, and suites with many more rounds.
            self.flags, self.build = ["-c", "release"], ROOT / ".build/release"
            self.environment["MUSTER_LONG"] = "1"
        else:
            # A debug build in which the modules that do most of the work are optimized.
            # Debug information and an index would take a quarter of it. scripts/run uses the same options.
            self.flags = ["--scratch-path", ".build/test", "--disable-index-store", "-debug-info-format", "none"]
            self.build = ROOT / ".build/test/debug"
            self.environment["MUSTER_OPTIMIZED"] = "1"
        self.values = {
            "muster": self.build / "muster", "build": self.build, "python": sys.executable, "work": self.work, "seed": self.seed,
            "flags": shlex.join(self.flags), "swift_test": f"{self.build}/musterPackageTests.xctest --testing-library swift-testing",
            "tla_home": os.environ.get("TLA_HOME", ""), "swift_files": shlex.join(files("*.swift")),
            "shell_scripts": shlex.join(name for name in files() if is_shell_script(ROOT / name)),
            "specs": f"--specs {shlex.quote(os.environ['MUSTER_SPECS'])}" if "MUSTER_SPECS" in os.environ else "",
        }

    # Running the steps

    def all_levels(self, wanted: list[Step]) -> None:
        """Runs one level after the other, and says when each has ended. Steps that were named do not wait for a level."""
        levels = sorted({step.level for step in wanted})
        if self.options.steps or self.options.level is Level.SEARCH:
            self.together(3, wanted)
            return
        for level in levels:
            # Steps with real servers mostly wait, so more of them run at the same time.
            self.together(3 if level is Level.TEST else 4, [step for step in wanted if step.level is level])
            if level is not levels[-1]:
                name = f"scripts/test {level.option}".strip()
                print(f"the steps of `{name}` have ended after {(time.monotonic() - self.begun) / 60:.1f} minutes", flush=True)

    def together(self, lanes: int, wanted: list[Step]) -> None:
        """Runs the steps in their order, as many at a time as fit into the lanes. A step waits for the builds that it needs.

        An interrupted run ends the processes that it started.
        """
        waiting, lanes = list(wanted), 1 if self.options.one_by_one else lanes
        begun: list[Step] = []

        def has_room(step: Step) -> bool:
            taken = sum(each.lanes for each in begun if each.name not in self.outcomes)
            return taken == 0 or taken + step.lanes <= lanes

        def next_step() -> Optional[Step]:
            with self.changed:
                while waiting and not self.is_ending:
                    # No later step overtakes one that waits for lanes.
                    step = next((each for each in waiting if all(map(self.outcome, each.after))), None)
                    if step and has_room(step):
                        waiting.remove(step)
                        begun.append(step)
                        self.changed.notify_all()
                        return step
                    self.changed.wait()
            return None

        def lane() -> None:
            while step := next_step():
                self.run(step)

        with concurrent.futures.ThreadPoolExecutor(lanes) as threads:
            running = [threads.submit(lane) for _ in range(lanes)]
            try:
                for each in running:
                    each.result()
            except BaseException:
                self.stop()
                raise

    def outcome(self, name: str) -> Optional[str]:
        """How a step has ended, also in the run that this one resumes; None if it has not."""
        return self.outcomes.get(name, "passed" if name in self.resumed else None)

    def stop(self) -> None:
        """Ends all running steps and starts no more."""
        with self.changed:
            self.is_ending = True
            self.changed.notify_all()
        for name in list(self.running):
            end(left_over(self.mark(name)))

    def run(self, step: Step) -> None:
        if before := {self.outcome(name) for name in step.after} - {"passed"}:
            self.note(step, "skipped" if before == {"skipped"} else "not run")
            return
        try:
            if step.uses_kafka:
                self.broker.start()
        except RuntimeError as error:
            self.note(step, "FAILED", wrong=str(error))
            return
        if missing := [name for name in step.needs if not (self.values.get(name) or os.environ.get(name))]:
            self.reasons.update(dict.fromkeys(HOW_TO_GET[name] for name in missing))
            self.note(step, "skipped")
            return
        begun = time.monotonic()
        wrong = self.attempt(step)
        if wrong == f"it ended with {LEFT_OUT}":
            self.reasons[(LOGS / f"{step.name}.txt").read_text(errors="replace").strip().rpartition("\n")[2]] = None
            self.note(step, "skipped")
            return
        self.note(step, "FAILED" if wrong else "passed", time.monotonic() - begun, wrong)

    def attempt(self, step: Step) -> Optional[str]:
        """Returns what is wrong; None if the step has passed."""
        words = command(step, self.options.only, self.values)
        more = {name: value.format_map(self.values) for name, value in step.environment.items()}
        wrong = self.execute(step.name, words, step.limit * (4 if self.options.level is Level.SEARCH else 1), step.grace, more)
        output = (LOGS / f"{step.name}.txt").read_text(errors="replace")
        if not wrong and self.options.only and re.search(r"^Ran 0 tests", output, re.MULTILINE):
            return "it has no such test"
        return wrong or (step.judge(output) if step.judge else None)

    def mark(self, name: str) -> str:
        """Identifies the processes of a step. Another clone may run the same step at the same time."""
        return f"{self.work.name}/{name}"

    def execute(self, name: str, words: list[str], limit: float, grace: float, more: dict[str, str]) -> Optional[str]:
        """Runs one command with its output in a file. Returns what is wrong; None if it succeeded."""
        mark = self.mark(name)
        with (LOGS / f"{name}.txt").open("wb") as output:
            with self.changed:
                if self.is_ending:
                    return "the run was ended"
                self.running.add(name)
                # A run in the background may ignore SIGHUP. The tested programs must not inherit that.
                process = subprocess.Popen(["env", "--default-signal=HUP", *words], cwd=ROOT, env={**self.environment, **more, MARK: mark},
                                           stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, start_new_session=True)
            try:
                code = process.wait(limit)
                wrong = None if code == 0 else f"it ended with {code}" if code > 0 else f"signal {-code} ended it"
            except subprocess.TimeoutExpired:
                wrong = f"it was ended after {limit:.0f} s"
        # Processes of the step may need a moment to end.
        deadline = time.monotonic() + (grace if wrong is None else 0)
        while (left := left_over(mark)) and time.monotonic() < deadline:
            time.sleep(0.1)
        if left:
            wrong = wrong or f"it left {len(left)} processes behind: {', '.join(programs(left))}"
            end(left)
        self.running.discard(name)
        return wrong

    # Results

    def note(self, step: Step, outcome: str, took: float = 0, wrong: Optional[str] = None) -> None:
        with self.changed:
            if self.is_ending:
                return
            self.outcomes[step.name] = outcome
            self.changed.notify_all()
            print(f"{step.name:28}{outcome:8}{took:6.1f} s", flush=True)
            if wrong:
                print("\n".join(self.explanation(step, wrong)), flush=True)
            elif outcome == "passed" and not self.options.only:
                self.steps_passed.append(step.name)
                PASSED.write_text(json.dumps({"mode": self.mode, "steps": self.steps_passed}))

    def explanation(self, step: Step, wrong: str) -> Iterator[str]:
        """What failed and why, with the command that runs it alone."""
        log = LOGS / f"{step.name}.txt"
        found = failures.of(events(step.name), log.read_text(errors="replace") if log.exists() else "")
        for failure in found[:TOLD_MAX]:
            if failure.test:
                yield f"    {failure.test}"
            yield from (f"        {line[:300]}" for line in failure.reason.splitlines())
            yield f"        alone: {self.alone(step, failure.test)}"
        if len(found) > TOLD_MAX:
            yield f"    and {len(found) - TOLD_MAX} more"
        yield f"    {wrong}; all of its output: {log.relative_to(ROOT)}"
        if "No space left on device" in found[0].reason:
            yield f"    the disk is full: {shutil.disk_usage(ROOT).free >> 20} MB are free, a build needs about 3000"

    def alone(self, step: Step, test: Optional[str]) -> str:
        """The command that repeats a test, or the whole step."""
        names = [name for name in ("KAFKA_HOME", "TLA_HOME", "MUSTER_SPECS") if name in os.environ and step.depends_on(name)]
        words = [f"{name}={shlex.quote(os.environ[name])}" for name in names] + ["scripts/test"]
        if self.options.level is Level.SEARCH:
            words += ["--search", f"--seed {self.seed}"]
        return " ".join(words + [step.name] + (["--only", quoted(test)] if test else []))

    def finish(self) -> NoReturn:
        count = collections.Counter(self.outcomes.values())
        skipped = [name for name, outcome in self.outcomes.items() if outcome == "skipped"]
        if not self.broker.home and (partly := [name for name in PARTLY_ON_KAFKA if name in self.outcomes]):
            skipped += [f"a part of {name}" for name in partly]
            self.reasons[HOW_TO_GET["kafka"]] = None
        if skipped:
            print("; ".join([f"skipped: {', '.join(skipped)}", *self.reasons]))
        used = os.times()
        print(f"{(time.monotonic() - self.begun) / 60:.1f} minutes, {(used.children_user + used.children_system) / 60:.1f} minutes of "
              f"processor time, load {os.getloadavg()[1]:.1f} in the last five minutes")
        print(f"{count['passed']} passed, {count['FAILED']} failed, {count['skipped']} skipped"
              + (f", {count['not run']} not run" if count["not run"] else ""))
        sys.exit(1 if count["FAILED"] else 0)


class Broker:
    """The Kafka broker of the run, which starts when the first step needs it. Each test has its own topics."""

    def __init__(self, run: Run) -> None:
        self.run, self.lock = run, threading.Lock()
        self.home, self.folder = os.environ.get("KAFKA_HOME"), ""

    def start(self) -> None:
        with self.lock:
            if not self.home or self.folder:
                return
            environment = self.run.environment
            if not (pathlib.Path(self.home) / "kafka-start").exists():
                # For an unpacked distribution, scripts of this repository start the brokers.
                environment["KAFKA_DISTRIBUTION"], self.home = self.home, str(ROOT / "Tests/Support/kafka")
                environment["KAFKA_HOME"] = self.home
            started = subprocess.run([f"{self.home}/kafka-start", "--set", "group.initial.rebalance.delay.ms=0"],
                                     env=environment, capture_output=True, text=True)
            if started.returncode:
                raise RuntimeError(f"{self.home}/kafka-start started no Kafka: {started.stderr.strip()[-300:]}")
            address, self.folder = started.stdout.split()
            self.run.values.update(kafka=address, kafka_home=self.home)
            environment["MUSTER_TEST_KAFKA"] = address

    def stop(self) -> None:
        if self.folder:
            subprocess.run([f"{self.home}/kafka-stop", self.folder, "--delete"], env=self.run.environment, capture_output=True)


def is_shell_script(file: pathlib.Path) -> bool:
    with file.open("rb") as content:
        return bool(re.match(rb"#!.*\b(bash|sh)\n", content.readline()))


def events(name: str) -> pathlib.Path:
    """The event stream of a step with Swift tests."""
    return LOGS / f"{name}.events"


def command(step: Step, only: Optional[str], values: dict[str, Any]) -> list[str]:
    """The command of a step, or of one of its tests."""
    text, choice = step.command, only or (step.without and f"--without={step.without}")
    if choice and not step.is_swift and steps.PYTHON in step.command:
        before, python, program = re.sub(r" -k \S+", "", text).rpartition(steps.PYTHON)
        text = f"{before}{python}runner/only.py {shlex.quote(choice)} Tests/Python/{program}"
    words = shlex.split(text.format_map(values))
    if step.is_swift:
        events(step.name).unlink(missing_ok=True)
        words += ["--event-stream-output-path", str(events(step.name)), "--event-stream-version", "0"]
        if only:
            words[words.index("--filter") + 1] = failures.swift_filter(only)
    return words


def quoted(text: str) -> str:
    """A word for a shell, in double quotes if it contains an apostrophe."""
    return f'"{text}"' if "'" in text and not re.search(r'[$`"\\!]', text) else shlex.quote(text)


def chosen(options: argparse.Namespace) -> list[Step]:
    """The wanted steps, with the builds that they need."""
    known = steps.steps()
    for pattern in options.steps:
        if not fnmatch.filter([step.name for step in known], pattern):
            fail(f"there is no step {pattern!r}; `scripts/test --list` has them", 64)
    wanted = [step for step in known if any(fnmatch.fnmatch(step.name, pattern) for pattern in options.steps)]
    if options.only and (len(wanted) != 1 or steps.PYTHON not in wanted[0].command and not wanted[0].is_swift):
        fail("--only needs one step that consists of tests", 64)
    if not options.steps and options.level is Level.SEARCH:
        wanted = [step for step in known if step.level is Level.SEARCH or step.has_long_form]
    elif not options.steps:
        wanted = [step for step in known if step.level <= options.level]
    names = {step.name for step in wanted}
    # A build may need another build, which stands above it.
    for step in reversed(known):
        if step.name in names:
            names.update(step.after)
    return [step for step in known if step.name in names]


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/test", description="Builds Muster and runs its tests.")
    parser.add_argument("steps", nargs="*", metavar="STEP", help="run only these steps, and the build if they need it, such as 'etcd-*'")
    parser.add_argument("--only", metavar="TEST", help="run only this test of a step; a failed run prints the name")
    for level, text in LEVELS.items():
        parser.add_argument(level.option, action="store_const", dest="level", const=level, help=text)
    parser.set_defaults(level=Level.TEST)
    parser.add_argument("--resume", action="store_true", help="skip the steps that have passed with the same sources and mode")
    parser.add_argument("--seed", type=int, help="the seed of random searches (default: a new one with --search, otherwise 1)")
    parser.add_argument("--one-by-one", action="store_true", help="run no two steps at the same time")
    parser.add_argument("--list", action="store_true", help="print the steps and end")
    options = parser.parse_args()
    if options.list:
        for step in steps.steps():
            print(f"{step.name:28}{step.level.option}".rstrip())
        return
    is_search = options.level is Level.SEARCH
    if not is_search:
        options.seed = options.seed or 1
    wanted = chosen(options)
    LOGS.mkdir(parents=True, exist_ok=True)
    if any(step.is_build for step in wanted):
        print("builds Muster and its tests, which takes minutes when nothing is built yet", flush=True)
    mode = f"{'release' if is_search else 'debug'} {fingerprint()}"
    earlier = json.loads(PASSED.read_text()) if PASSED.exists() else {}
    passed = earlier.get("steps", []) if options.resume and earlier.get("mode") == mode else []
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    # A background process of a shell ignores SIGINT. The tested programs would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    # A resumed run builds again, which takes seconds.
    passed = [name for name in passed if not name.startswith("build")]
    run = Run(options, mode, passed)
    if is_search:
        print(f"seed {run.seed}")
    try:
        run.all_levels([step for step in wanted if step.name not in passed])
        run.finish()
    except KeyboardInterrupt:
        fail("interrupted; `--resume` goes on with the step that was running", 130)
    finally:
        run.broker.stop()
        shutil.rmtree(run.work, ignore_errors=True)


if __name__ == "__main__":
    main()
