"""Measures `muster run` around an HTTP server, and prints one line per figure.

  scripts/python -m benchmarks.wrapper_figures MUSTER [--seconds 60] [--rounds 9] [--log URL]

Without --log it uses a new SQLite log. Only that gives the times.
"""
import argparse
import os
import pathlib
import re
import signal
import statistics
import time
from collections.abc import Callable

from fixtures.fleet import rows
from fixtures.patience import PATIENCE, free_ports
from wrapping.wrappers import Wrapped, Wrappers, http_server, signal_all


def own_processes(node: Wrapped) -> list[int]:
    """The wrapper, and the shell that ends its program if the wrapper is killed."""
    files = pathlib.Path(f"/proc/{node.process.pid}/task").glob("*/children")
    children = {int(each) for file in files for each in file.read_text().split()}
    return [node.process.pid, *(children - {node.child()})]


def private_megabytes(process: int) -> float:
    """The memory that no other process can share."""
    text = pathlib.Path(f"/proc/{process}/smaps_rollup").read_text()
    return sum(map(int, re.findall(r"(?m)^Anonymous: +(\d+)", text))) * 1024 / 1e6


def processor_seconds(process: int) -> float:
    # This is the clock of clock_getcpuclockid.
    return time.clock_gettime(~process << 3 | 2)


def start(web: Wrappers, name: str, *options: object) -> Wrapped:
    port = free_ports(1)[0]
    node = web.wrap(name, *options, program=http_server(port), port=port, check=None)
    node.says("is a member")
    node.says("passes its check")
    return node


def measure_idle(web: Wrappers, seconds: float) -> None:
    nodes = {"without data": start(web, "w1"), "with data": start(web, "d1", "--cluster", "kept", "--data", web.disk("d1", a="x"))}
    time.sleep(seconds / 6)
    before = {kind: processor_seconds(node.process.pid) for kind, node in nodes.items()}
    time.sleep(seconds)
    for kind, node in nodes.items():
        share = (processor_seconds(node.process.pid) - before[kind]) / seconds
        print(f"| idle, {kind} | {sum(map(private_megabytes, own_processes(node))):.1f} MB | {share * 100:.2f} % of a core |")
        node.stop()


def seconds_until(fact: Callable[[], object], every: float) -> float:
    began = time.monotonic()
    while not fact():
        if time.monotonic() - began > PATIENCE:
            raise TimeoutError("the log has not changed")
        time.sleep(every)
    return time.monotonic() - began


def after_kill(web: Wrappers, name: str) -> float:
    node = start(web, name)
    web.shows(name, ready=True)
    count = len(rows(web.file, "events"))
    os.kill(node.child(), signal.SIGKILL)
    seconds = seconds_until(lambda: len(rows(web.file, "events")) > count, every=0.0005)
    assert "signal 9" in web.facts("nodeDown", name)[0]["reason"]
    return seconds


def after_freeze(web: Wrappers, name: str, phase: float) -> float:
    node = start(web, name)
    web.shows(name, ready=True)
    time.sleep(1 + phase)
    processes = (node.process.pid, node.child())
    signal_all(signal.SIGSTOP, *processes)
    seconds = seconds_until(lambda: not web.records(name)[-1]["ready"], every=0.02)
    signal_all(signal.SIGCONT, *processes)
    node.stop()
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("muster", type=pathlib.Path)
    parser.add_argument("--seconds", type=float, default=60)
    parser.add_argument("--rounds", type=int, default=9)
    parser.add_argument("--log")
    options = parser.parse_args()
    web = Wrappers()
    web.program = options.muster.resolve()
    if options.log:
        web.environment["MUSTER_LOG"] = options.log
    with web:
        measure_idle(web, options.seconds)
        if options.log:
            return
        rounds = range(options.rounds)
        times = {"from kill -9 of the program to nodeDown in the log": [after_kill(web, f"k{n}") for n in rounds],
                 "from a freeze of the machine to not ready on members": [after_freeze(web, f"f{n}", n / len(rounds)) for n in rounds]}
        for name, seconds in times.items():
            print(f"| {name} | median {statistics.median(seconds) * 1000:.0f} ms | at most {max(seconds) * 1000:.0f} ms |")


if __name__ == "__main__":
    main()
