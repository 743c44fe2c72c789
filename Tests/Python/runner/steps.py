"""Groups the tests into steps by their markers. A step has a name on the command line, a log and a result."""
import contextlib
import dataclasses
import io
import sys

import pytest
from fixtures.built import TESTS

from runner import parts

# Names a JSON file with the ids of the tests that pytest runs.
CHOICE = "MUSTER_TEST_CHOICE"


@dataclasses.dataclass
class Step:
    name: str
    part: parts.Part
    tests: list[pytest.Item]

    def has_marker(self, name: str) -> bool:
        return any(test.get_closest_marker(name) for test in self.tests)


def needs_kafka(test: pytest.Item) -> bool:
    return bool(test.get_closest_marker("kafka")) or "kafka" in test.fixturenames


def place_of(test: pytest.Item) -> tuple[str, str]:
    """The step and the part of a test. Without a marker, the step is named after the folder and runs as early as it can."""
    if marker := test.get_closest_marker("step"):
        return marker.args
    folder = test.path.parent.name
    return (f"{folder}-kafka", "ci") if needs_kafka(test) else (folder, "quick")


class Collector:
    def __init__(self) -> None:
        self.tests: list[pytest.Item] = []

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        self.tests = session.items


def collect() -> list[Step]:
    """All steps, in the order of their parts."""
    collector = Collector()
    with contextlib.redirect_stdout(io.StringIO()) as output:
        code = pytest.main([str(TESTS), "--collect-only", "-qqq", "--maxfail=1"], plugins=[collector])
    if code:
        sys.exit(output.getvalue())
    steps: dict[str, Step] = {}
    for test in collector.tests:
        name, part = place_of(test)
        step = steps.setdefault(name, Step(name, parts.BY_NAME[part], []))
        if step.part.name != part:
            sys.exit(f"test: the step {name} is in two parts, {step.part.name} and {part}")
        step.tests.append(test)
    return [step for part in parts.BY_NAME.values() for step in steps.values() if step.part is part]
