"""What a step of `scripts/test` is.

In a command, {muster} is the built program, {build} its directory, {python} the Python interpreter of the tests, and
{work} a directory for the run.
"""
import dataclasses
import enum
import pathlib
import re
import sys
from collections.abc import Callable
from typing import NoReturn

ROOT = pathlib.Path(__file__).resolve().parents[3]
PYTHON = "{python} Tests/Python/"
# The exit code of a step that this machine cannot run. The last line of its output says why.
LEFT_OUT = 77
# The steps that leave out some of their tests if there is no Kafka.
PARTLY_ON_KAFKA = ("MusterLogTests", "readme", "managers-killed")


class Level(enum.IntEnum):
    """The option of `scripts/test` that runs a step. TEST, CI and ALL each contain the ones before."""

    TEST = 0
    CI = 1
    ALL = 2
    SEARCH = 3

    @property
    def option(self) -> str:
        return "" if self is Level.TEST else f"--{self.name.lower()}"


@dataclasses.dataclass(frozen=True)
class Step:
    name: str
    command: str
    # The time limit in seconds. It only ends a step that hangs. With --search it is four times as long.
    limit: int = 3600
    # How many seconds its processes may need to end after it.
    grace: int = 120
    level: Level = Level.ALL
    # Whether MUSTER_LONG gives it more rounds, so that --search runs it too.
    has_long_form: bool = False
    # How many of the runner's lanes it takes. Servers use processor time while they wait, so too many at once finish nothing.
    lanes: int = 1
    # The steps that must have passed before.
    after: tuple[str, ...] = ("build-tests",)
    # "kafka": a broker with its address in MUSTER_TEST_KAFKA. Otherwise the name of a variable that must be set.
    needs: tuple[str, ...] = ()
    environment: dict[str, str] = dataclasses.field(default_factory=dict)
    # A part of the names of the Python tests that another step runs.
    without: str = ""
    # Returns what is wrong with the output of a successful step; None if nothing is.
    judge: Callable[[str], str | None] | None = None

    @property
    def is_build(self) -> bool:
        return self.name in ("build", "build-tests")

    @property
    def is_swift(self) -> bool:
        return "{swift_test}" in self.command

    @property
    def uses_kafka(self) -> bool:
        """Whether it gets a broker if there is one."""
        return "kafka" in self.needs or self.name in PARTLY_ON_KAFKA

    def depends_on(self, variable: str) -> bool:
        implied = {"KAFKA_HOME": self.uses_kafka, "MUSTER_SPECS": "{specs}" in self.command}
        return variable in self.needs or implied.get(variable, False)


def ran_tests(output: str) -> str | None:
    return None if re.search(r"Test run with [1-9]\d* tests?", output) else "it ran no test"


def leave_out(reason: str) -> NoReturn:
    """Ends the program of a step that this machine cannot run."""
    print(reason, file=sys.stderr)
    sys.exit(LEFT_OUT)
