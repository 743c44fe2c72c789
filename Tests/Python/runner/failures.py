"""Finds the tests that failed in the output of a step, with their reasons."""
import dataclasses
import json
import pathlib
import re
from typing import Iterator, Optional

# The first line of an exception in a traceback.
ERROR = r"^(?:\w+\.)*\w*(?:Error|Exception|Expired|Failure|Interrupt|Exit)\b.*"
RUNNING = "it was running when the tests ended"


@dataclasses.dataclass(frozen=True)
class Failure:
    # The name for `scripts/test STEP --only`; None if the step has no separate tests.
    test: Optional[str]
    reason: str


def of(events: pathlib.Path, output: str) -> list[Failure]:
    """The failures of a step; never empty."""
    crash = re.search(r"^.*Fatal error: .*", output, re.MULTILINE)
    return of_swift(events, crash[0] if crash else RUNNING) or of_python(output) or of_other(output)


def of_swift(events: pathlib.Path, ended: str) -> list[Failure]:
    """The failed tests in the event stream of Swift Testing.

    If the process was ended or crashed, each test that was running may be the cause. `ended` says why.
    """
    reasons: dict[str, str] = {}
    running: dict[str, None] = {}
    for event in read(events):
        name = swift_name(event.get("testID", ""))
        if name is None:
            continue
        if event["kind"] == "testStarted":
            running[name] = None
        elif event["kind"] == "testEnded":
            running.pop(name, None)
        elif event["kind"] == "issueRecorded" and not event["issue"]["isKnown"]:
            place = event["issue"].get("sourceLocation") or {}
            where = f"{pathlib.Path(place['fileID']).name}:{place['line']}: " if place else ""
            reasons.setdefault(name, where + "; ".join(message["text"] for message in event["messages"]))
    return ([Failure(name, reason) for name, reason in reasons.items()]
            + [Failure(name, ended) for name in running if name not in reasons])


def read(events: pathlib.Path) -> Iterator[dict]:
    if not events.exists():
        return
    for line in events.read_text(errors="replace").splitlines():
        try:
            record = json.loads(line)
        except ValueError:
            # The last line is incomplete if the process was ended.
            continue
        if record["kind"] == "event":
            yield record["payload"]


def swift_name(identifier: str) -> Optional[str]:
    """`SUITE/TEST` of an identifier like "Target.Suite/`a test`()/File.swift:8:6"; None for a suite."""
    found = re.fullmatch(r"\w+\.(?P<suite>.+?)/(?P<test>`[^`]+`|\w+)\(.*\)/[^/]+", identifier)
    return f"{found['suite']}/{found['test'].strip('`')}" if found else None


def swift_filter(test: str) -> str:
    """The regular expression for `--filter` that selects only this test."""
    suite, _, name = test.rpartition("/")
    escaped = [re.sub(r"[][\\.^$*+?(){}|]", r"\\\g<0>", part) for part in (suite, name)]
    return f"[.]{escaped[0]}/`?{escaped[1]}`?[(]"


def of_python(output: str) -> list[Failure]:
    """The failed tests in the output of `unittest`. The last line of a traceback is the reason.

    If the set-up of a class fails, the class is named. If the program was ended, the test that began last is named.
    """
    found: dict[str, str] = {}
    for block in re.split(r"^={70}\n", output, flags=re.MULTILINE)[1:]:
        if head := re.match(r"(?:FAIL|ERROR): \w+ \(\w+\.(\w+(?:\.\w+)?)\)", block):
            # The traceback ends at the next separator or at the summary.
            text = re.split(r"^(?:-{70}\nRan |Ran )", block, flags=re.MULTILINE)[0]
            errors = re.findall(ERROR + r"(?:\n(?!\s*$).*){0,4}", text, re.MULTILINE)
            found.setdefault(head[1], errors[-1] if errors else text.strip().splitlines()[-1])
    begun = re.findall(r"^test\w* \(\w+\.(\w+\.\w+)\)", output, re.MULTILINE)
    if begun and not re.search(r"^Ran \d+ test", output, re.MULTILINE):
        found.setdefault(begun[-1], RUNNING)
    return [Failure(test, reason) for test, reason in found.items()]


def of_other(output: str) -> list[Failure]:
    """The lines with errors, or the last lines."""
    lines = output.splitlines()
    told = [line for line in lines if re.search(r"(^|[^a-z])error: |^\w*Error", line)]
    return [Failure(None, "\n".join(told[:25] or lines[-25:]))]
