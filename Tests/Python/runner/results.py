"""The kept result of a step: the outcome and the duration of each test, with the commit and a digest of the inputs."""
import functools
import json
import subprocess

from fixtures import sources
from fixtures.built import ROOT

from runner import inputs
from runner.steps import Step

FOLDER = ROOT / ".build/results"
# From worst to best. A test is "skipped" if the machine lacks something, and "void" if it does not apply to a release.
OUTCOMES = ("FAILED", "missing", "skipped", "void", "passed")


@functools.cache
def commit() -> str:
    words = ["git", "describe", "--always", "--dirty", "--exclude=*"]
    return subprocess.run(words, cwd=ROOT, capture_output=True, text=True, check=False).stdout.strip()


class Result:
    """Forgets what was kept for other inputs."""

    def __init__(self, step: Step, is_search: bool) -> None:
        self.step = step
        self.path = FOLDER / ("search" if is_search else "") / f"{step.name}.json"
        self.inputs = sources.digest(inputs.files_of(step))
        kept = json.loads(self.path.read_text()) if self.path.exists() else {}
        self.tests = kept["tests"] if kept.get("inputs") == self.inputs else {}

    def keep(self, test_id: str, outcome: str, seconds: float) -> None:
        self.tests[test_id] = {"outcome": outcome, "seconds": round(seconds, 2), "commit": commit()}
        self.path.parent.mkdir(parents=True, exist_ok=True)
        draft = self.path.with_suffix(".new")
        draft.write_text(json.dumps({"inputs": self.inputs, "tests": self.tests}, indent=1))
        draft.replace(self.path)

    def outcome_of(self, test_id: str) -> str:
        outcome = self.tests.get(test_id, {}).get("outcome", "missing")
        return "passed" if outcome == "void" else outcome

    @property
    def outcome(self) -> str:
        return min((self.outcome_of(test.nodeid) for test in self.step.tests), key=OUTCOMES.index)

    @property
    def seconds(self) -> float:
        return sum(test["seconds"] for test in self.tests.values())
