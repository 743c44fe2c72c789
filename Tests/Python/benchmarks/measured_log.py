"""A log with a manager, whose lists grow quickly, and the means to time the programs that read it."""
import contextlib
import dataclasses
import json
import os
import pathlib
import subprocess
import time
import uuid
from collections.abc import Iterable, Iterator

from fixtures.patience import PATIENCE, wait_for
from fixtures.scratch import scratch_folder

# The type of an event, its list, its node, and further fields.
Event = tuple[str, str, str, dict[str, object]]
# `status` ends with 3 if a member is down.
GOOD_CODES = (0, 3)
# A little more than the interval of checkpoints.
CHECKPOINT_SECONDS = 6


@dataclasses.dataclass
class Cost:
    seconds: float
    megabytes: int
    output: str


def joins(cluster: str, numbers: range) -> Iterator[Event]:
    """The node n1 founds the list. Each event gives one command."""
    for number in numbers:
        address = f"10.{number >> 16}.{number >> 8 & 255}.{number & 255}:80"
        yield "nodeUp", cluster, f"n{number}", {"address": address}
        if number > 1:
            yield "synced", cluster, f"n{number}", {}


def visits(cluster: str, numbers: range) -> Iterator[Event]:
    """Each node joins and leaves. Each event gives one command."""
    for number in numbers:
        yield from joins(cluster, range(number, number + 1))
        yield "nodeLeaving", cluster, f"n{number}", {}


def processor_seconds(process: subprocess.Popen[bytes]) -> float:
    threads = pathlib.Path(f"/proc/{process.pid}/task").glob("*/schedstat")
    return sum(int(thread.read_text().split()[0]) for thread in threads) / 1e9


class MeasuredLog(contextlib.ExitStack):
    """It has one partition, so that all its lists are neighbours. The end of the context ends its processes."""

    def __init__(self, program: pathlib.Path, broker: str | None) -> None:
        super().__init__()
        self.program, self.broker, self.prefix = program, broker, f"wide-{uuid.uuid4().hex}"
        self.folder: pathlib.Path = self.enter_context(scratch_folder("muster-wide-"))
        self.url = f"kafka://{broker}/{self.prefix}" if broker else f"sqlite:{self.folder}/muster.db"
        self.environment = {**os.environ, "MUSTER_LOG": self.url, "MUSTER_AS": "bench", "MUSTER_ACCESS": f"{self.folder}/access",
                            "XDG_STATE_HOME": f"{self.folder}/state"}
        self.begin()

    def begin(self) -> None:
        self.run("topics", "create", "--partitions", "1")
        self.start("manager", self.program, "manager")
        wait_for("the log has a journal", lambda: self.records("journal") > 0)

    def start(self, name: str, *words: object, **variables: str) -> subprocess.Popen[bytes]:
        """Its output is in the file NAME.txt."""
        with open(self.folder / f"{name}.txt", "wb") as output:
            process = subprocess.Popen([str(word) for word in words], stdin=subprocess.PIPE, stdout=output, stderr=output,
                                       env=self.environment | variables)
        self.enter_context(process)
        self.callback(process.kill)
        return process

    def said(self, name: str) -> str:
        return (self.folder / f"{name}.txt").read_text()

    def run(self, *words: object, **variables: str) -> Cost:
        with open(self.folder / "output", "w+") as output, open(self.folder / "errors", "w+") as errors:
            start = time.monotonic()
            process = subprocess.Popen([self.program, *map(str, words)], stdout=output, stderr=errors, cwd=self.folder,
                                       env=self.environment | variables)
            _, status, usage = os.wait4(process.pid, 0)
            seconds = time.monotonic() - start
            process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode not in GOOD_CODES:
            raise RuntimeError(f"{words} has ended with {process.returncode}: {(self.folder / 'errors').read_text()}")
        return Cost(seconds, usage.ru_maxrss >> 10, (self.folder / "output").read_text())

    def records(self, topic: str) -> int:
        topics = json.loads(self.run("topics", "list", "-o", "json").output)["topics"]
        return next(int(each["records"]) for each in topics if each["topic"] == topic)

    def publish(self, events: Iterable[Event]) -> int:
        """Returns their number."""
        path, run, count = self.folder / "events.jsonl", uuid.uuid4().hex[:8], 0
        with path.open("w") as file:
            for count, (kind, cluster, node, more) in enumerate(events, 1):
                event = {"specversion": "1.0", "id": f"{run}-{count}", "source": "/bench", "type": f"muster.{kind}.v1",
                         "data": {"cluster": cluster, "node": node, **more}}
                print(json.dumps(event, separators=(",", ":")), file=file)
        if self.broker:
            subprocess.run(["kcat", "-P", "-b", self.broker, "-t", f"{self.prefix}.events", "-X", "enable.idempotence=true", "-l", path],
                           check=True)
        else:
            self.run("publish", "lines", "--keep-going", path)
        return count

    def grow(self, events: Iterable[Event]) -> None:
        """Publishes events that give one command each, and waits for these commands and a checkpoint."""
        expected = self.records("commands") + self.publish(events)
        wait_for("each event has its command", lambda: self.records("commands") >= expected, seconds=8 * PATIENCE)
        self.settle()

    def settle(self) -> None:
        """Waits until the manager has done what follows a change: it writes snapshots with its next checkpoint."""
        time.sleep(CHECKPOINT_SECONDS)
