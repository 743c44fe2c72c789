"""Measures managers of lists on Kafka, and prints a table in Markdown. docs/BENCHMARKS.md has the method.

  scripts/python -m benchmarks.manager_figures MUSTER [--only NAME] [--divide N]

It needs KAFKA_HOME and kcat. Everything has its default settings, and runs on loopback.
"""
import argparse
import pathlib
import signal
import subprocess
import time
from collections.abc import Callable, Iterator

from fixtures import broker
from fixtures.patience import PATIENCE, wait_for

from benchmarks.measured_log import Event, joins, processor_seconds
from benchmarks.shared_log import SharedLog, peak_megabytes

HEARTBEAT_SECONDS = 2


def lists(count: int, nodes: int) -> Iterator[Event]:
    """The lists grow side by side."""
    for node in range(1, nodes + 1):
        for number in range(count):
            yield from joins(f"c{number}", range(node, node + 1))


def lists_without_data(count: int, nodes: int) -> Iterator[Event]:
    """Each event gives one command, in whichever order the nodes are read."""
    return ((kind, cluster, node, more | {"keepsData": False}) for kind, cluster, node, more in lists(count, nodes) if kind == "nodeUp")


class Figures:
    def __init__(self, program: pathlib.Path, address: str, divisor: int) -> None:
        self.program, self.address, self.divisor = program, address, divisor

    def log(self) -> SharedLog:
        return SharedLog(self.program, self.address)

    def size(self, number: int) -> int:
        return max(3, number // self.divisor)

    def backlog(self, name: str, events: Iterator[Event], keyed: bool = True) -> None:
        with self.log() as log:
            count = log.send(events, keyed)
            manager = log.add_manager()
            log.wait_commands(count)
            cost = f"{1e6 * processor_seconds(manager) / count:.0f} µs each, {peak_megabytes(manager)} MB"
            show(name, f"{log.rate_of_commands():.0f} events/s, {cost}")

    def shapes(self) -> None:
        self.backlog("50 lists of 2,000", lists(50, self.size(2000)))
        self.backlog("the same without data", lists_without_data(50, self.size(2000)))
        self.backlog("the same without data, and without a key", lists_without_data(50, self.size(2000)), keyed=False)
        self.backlog("one list of 100,000", lists(1, self.size(100_000)))
        self.backlog("5,000 lists of three", lists(self.size(5000), 3))

    def outage(self) -> None:
        for size in self.size(1000), self.size(10_000):
            with self.log() as log:
                manager = log.add_manager()
                log.wait_commands(log.send(lists(1, size + 1)))
                log.settle()
                views, before = log.records("members"), processor_seconds(manager)
                log.send((("nodeDown", "c0", f"n{node}", {}) for node in range(1, size + 1)), pause=0.001)
                log.wait_records("members", views + size)
                show(f"{size} nodes go down one by one", f"{1e6 * (processor_seconds(manager) - before) / size:.0f} µs each")

    def rest(self) -> None:
        for size in self.size(1000), self.size(10_000):
            with self.log() as log:
                manager = log.add_manager()
                log.wait_commands(log.send(lists(size, 1)))
                before = processor_seconds(manager)
                log.settle()
                log.settle()
                show(f"the two checkpoints after the founding of {size} lists", f"{processor_seconds(manager) - before:.2f} s")

    def heartbeats(self) -> None:
        size = self.size(10_000)
        beats: list[Event] = [("heartbeat", "c0", f"n{node}", {}) for node in range(1, size + 1)]
        with self.log() as log:
            manager = log.add_manager()
            log.wait_commands(log.send(lists(1, size)))
            log.send(beats * 4, pause=HEARTBEAT_SECONDS / size)
            start, before = time.monotonic(), processor_seconds(manager)
            log.send(beats * 10, pause=HEARTBEAT_SECONDS / size)
            share = (processor_seconds(manager) - before) / (time.monotonic() - start)
            show(f"{size} nodes only send heartbeats", f"{100 * share:.1f} % of a core")

    def busiest_manager(self, count: int, events: Iterator[Event], keyed: bool) -> tuple[float, int]:
        """Its processor time and its peak memory."""
        with self.log() as log:
            managers = [log.add_manager() for _ in range(count)]
            log.wait_shared(count)
            log.settle()
            log.wait_commands(log.send(events, keyed))
            return max(map(processor_seconds, managers)), max(map(peak_megabytes, managers))

    def sharing(self) -> None:
        for name, events, keyed in ("", lists, True), (", without a key", lists_without_data, False):
            (alone, memory_alone), (shared, memory_shared) = (
                self.busiest_manager(count, events(240, self.size(1000)), keyed) for count in (1, 4))
            show(f"the busiest of four managers, beside one{name}: processor time", f"{shared:.1f} of {alone:.1f} s, {shared / alone:.2f}")
            show("the same: peak memory", f"{memory_shared} of {memory_alone} MB, {memory_shared / memory_alone:.2f}")

    def takeover(self) -> None:
        for how in signal.SIGTERM, signal.SIGKILL:
            self.take_over_after(how)

    def take_over_after(self, how: signal.Signals) -> None:
        size = self.size(100_000)
        with self.log() as log:
            managers = [log.add_manager() for _ in range(2)]
            log.wait_shared(2)
            count = log.send(lists(1, size))
            log.wait_commands(count)
            log.settle()
            log.settle()
            owner: subprocess.Popen[bytes] = max(managers, key=processor_seconds)
            owner.send_signal(how)
            stopped = time.time()
            owner.wait(PATIENCE)
            log.send([("nodeUp", "c0", "newcomer", {})])
            wait_for("the newcomer has its command", lambda: log.records("commands") > count, seconds=PATIENCE)
            show(f"takeover with {size} nodes, from {how.name} to the next command", f"{log.command_times()[-1] / 1000 - stopped:.2f} s")


def show(figure: str, value: str) -> None:
    print(f"| {figure} | {value} |", flush=True)


PARTS: dict[str, Callable[[Figures], None]] = {
    each.__name__: each for each in (Figures.shapes, Figures.outage, Figures.rest, Figures.heartbeats, Figures.sharing, Figures.takeover)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("muster", type=pathlib.Path)
    parser.add_argument("--only", choices=PARTS)
    parser.add_argument("--divide", type=int, default=1, help="makes the lists smaller")
    options = parser.parse_args()
    with broker.running() as variables:
        figures = Figures(options.muster.resolve(), variables["MUSTER_TEST_KAFKA"], options.divide)
        print("| figure | value |\n|---|---|")
        for name, measure in PARTS.items():
            if options.only in (None, name):
                measure(figures)


if __name__ == "__main__":
    main()
