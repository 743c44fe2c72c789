"""A plugin of pytest that keeps the results and the logs of steps, and prints a line when a step has ended."""
import collections
import re
import shlex

import pytest
from fixtures.built import ROOT

from runner.results import OUTCOMES, Result
from runner.steps import Step

LOGS = ROOT / ".build/logs"
# The reason of a skip that no other machine would avoid.
ABOUT_A_RELEASE = re.compile(r"Skipped: (this release|later releases)")


def outcome_of(report: pytest.TestReport) -> str:
    if report.failed:
        return "FAILED"
    if report.passed or hasattr(report, "wasxfail"):
        return "passed"
    return "void" if ABOUT_A_RELEASE.match(report.longrepr[2]) else "skipped"


class Recorder:
    def __init__(self, steps: list[Step], results: dict[str, Result], command: str) -> None:
        """`command` repeats this run. A step that is not in `results` is not kept."""
        self.results, self.command = results, command
        self.steps = {test.nodeid: step for step in steps for test in step.tests}
        self.reports = collections.defaultdict(list)
        self.ended = collections.defaultdict(dict)
        self.lacks: set[str] = set()
        LOGS.mkdir(parents=True, exist_ok=True)
        for step in steps:
            (LOGS / f"{step.name}.txt").write_text("")

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_report_teststatus(self):
        """The lines of the steps replace pytest's dots."""
        category, _, _ = yield
        return category, "", ""

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if report.failed:
            print(report.longreprtext)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.reports[report.nodeid].append(report)
        if outcome_of(report) == "skipped" and report.longrepr[2] not in self.lacks:
            self.lacks.add(report.longrepr[2])
            print(report.longrepr[2])
        # The last report is that of the teardown, or that of a crashed worker.
        if report.when not in ("setup", "call"):
            self.end_test(report.nodeid, self.reports.pop(report.nodeid))

    def end_test(self, test_id: str, reports: list[pytest.TestReport]) -> None:
        step = self.steps[test_id]
        outcome = min(map(outcome_of, reports), key=OUTCOMES.index)
        seconds = sum(report.duration for report in reports if not isinstance(report, pytest.SubtestReport))
        reasons = "\n".join(report.longreprtext for report in reports if report.longrepr)
        log = LOGS / f"{step.name}.txt"
        with log.open("a", errors="replace") as file:
            print(f"== {test_id}: {outcome}, {seconds:.1f} s", file=file)
            print(reports[-1].capstdout + reports[-1].capstderr + reasons, file=file)
        if outcome == "FAILED":
            print(f"FAILED {test_id}", *(line[:300] for line in reasons.splitlines()[-80:]), sep="\n    ")
            print(f"    alone: {self.command} {step.name} --only {shlex.quote(short_name(test_id))}")
            print(f"    all of its output: {log.relative_to(ROOT)}")
        if step.name in self.results:
            self.results[step.name].keep(test_id, outcome, seconds)
        ended = self.ended[step.name]
        ended[test_id] = ("passed" if outcome == "void" else outcome, seconds)
        if len(ended) == len(step.tests):
            outcomes, times = zip(*ended.values(), strict=True)
            print(f"{step.name:28}{min(outcomes, key=OUTCOMES.index):8}{sum(times):6.1f} s")


def short_name(test_id: str) -> str:
    """CLASS.TEST, as the option --only takes it."""
    return ".".join(test_id.split("::")[1:])
