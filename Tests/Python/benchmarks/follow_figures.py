"""Measures how soon a change reaches the file of `muster follow`, beside Debian's Serf. It prints one line per figure.

  scripts/python -m benchmarks.follow_figures MUSTER [--rounds 5] [--followers 100] [--members 10000] [--busy SECONDS]

Everything has its default settings, and runs on loopback with a SQLite log. --busy only counts the false suspicions
in that time, while two processes for each core compute.
"""
import argparse
import contextlib
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Callable

from fixtures.patience import PATIENCE, free_ports, wait_for
from following.servers import Servers
from following.web import Web

NAMES = ("w1", "w2", "w3", "w4")


def seconds_until(cause: Callable[[], object], has_effect: Callable[[], bool], every: float = 0.0005) -> float:
    start = time.monotonic()
    cause()
    wait_for("the change has arrived", has_effect, seconds=4 * PATIENCE, every=every)
    return time.monotonic() - start


def show(figure: str, times: list[float]) -> None:
    low, middle, high = (1000 * each for each in (min(times), statistics.median(times), max(times)))
    print(f"{figure}: {middle:.0f} ms ({low:.0f} to {high:.0f}, {len(times)} rounds)")


def child_of(wrapper: subprocess.Popen[bytes]) -> int:
    """The web server among the descendants of `muster run`."""
    waiting = [wrapper.pid]
    for process in waiting:
        if pathlib.Path(f"/proc/{process}/cmdline").read_bytes().split(b"\0")[1:3] == [b"-m", b"http.server"]:
            return process
        for children in pathlib.Path(f"/proc/{process}/task").glob("*/children"):
            waiting += map(int, children.read_text().split())
    raise LookupError("the wrapper has no server")


def wait_settled(web: Web, round_number: int) -> None:
    """Each round begins at another moment between two heartbeats."""
    wait_for("all are in the file", lambda: len(web.text("web.inc").split()) == len(NAMES))
    time.sleep(2 + round_number * 0.37 % 1)


def measure_muster(web: Web, rounds: int) -> None:
    servers = Servers(web, *NAMES)
    web.follow("--to", web.file)

    def seconds_after(number: int, *processes: int) -> float:
        return seconds_until(lambda: send(number, *processes), lambda: servers.address("w4") not in web.text("web.inc"))

    kills, freezes = [], []
    for number in range(rounds):
        wait_settled(web, number)
        machine = (servers.wrappers["w4"].pid, child_of(servers.wrappers["w4"]))
        freezes.append(seconds_after(signal.SIGSTOP, *machine))
        send(signal.SIGCONT, *machine)
        wait_settled(web, number)
        kills.append(seconds_after(signal.SIGKILL, machine[1]))
        servers.wrappers["w4"].wait(timeout=PATIENCE)
        servers.start("w4")
    show("Muster, kill -9 of a server to the changed file", kills)
    show("Muster, frozen machine to the changed file", freezes)


def send(number: int, *processes: int) -> None:
    for process in processes:
        os.kill(process, number)


def measure_serf(web: Web, rounds: int) -> None:
    """Serf watches its agents and no servers, so the agent is what dies. The handler of another agent writes the file."""
    ports = free_ports(2 * len(NAMES))
    handler = f"member-join,member-failed=serf members -rpc-addr 127.0.0.1:{ports[1]} -status alive >{web.folder}/new; mv {web.folder}/new {web.file}"

    def start(place: int) -> subprocess.Popen[bytes]:
        role = ["-join", f"127.0.0.1:{ports[0]}"] if place else ["-event-handler", handler]
        web.start("serf", ["serf", "agent", "-node", NAMES[place], "-bind", f"127.0.0.1:{ports[2 * place]}",
                           "-rpc-addr", f"127.0.0.1:{ports[2 * place + 1]}", *role])
        wait_for("the agent is in the file", lambda: NAMES[place] in web.text("web.inc"))
        agent: subprocess.Popen[bytes] = web.processes[-1]
        return agent

    def seconds_after(number: int, agent: subprocess.Popen[bytes]) -> float:
        return seconds_until(lambda: agent.send_signal(number), lambda: "w4" not in web.text("web.inc"))

    for place in range(3):
        start(place)
    for name, number in ("kill -9", signal.SIGKILL), ("frozen machine", signal.SIGSTOP):
        times = []
        for _ in range(rounds):
            agent = start(3)
            time.sleep(2)
            times.append(seconds_after(number, agent))
            agent.kill()
            agent.wait()
        show(f"Serf, {name} to the changed file", times)


def measure_followers(web: Web, rounds: int, followers: int, members: int) -> None:
    web.up(*(f"n{number}" for number in range(members)))
    web.wait("web", f"node/n{members - 1}=member")
    files = [web.folder / f"{number}.inc" for number in range(followers)]
    for file in files:
        web.follow("--to", file)
    size = sum(len(f"n{number}:80\n") for number in range(members))

    def seconds_after(kind: str, expected: int) -> float:
        return seconds_until(lambda: web.say((kind, "n0", {})), lambda: have_size(files, expected), every=0.01)

    wait_for("all have the list", lambda: have_size(files, size), seconds=4 * PATIENCE)
    times = []
    for _ in range(rounds):
        for kind, expected in ("nodeUnready", size - len("n0:80\n")), ("nodeReady", size):
            time.sleep(1)
            times.append(seconds_after(kind, expected))
    show(f"Muster, one change to the files of {followers} followers of {members} members", times)


def have_size(files: list[pathlib.Path], size: int) -> bool:
    return all(file.exists() and file.stat().st_size == size for file in files)


def count_false_suspicions(web: Web, seconds: int) -> None:
    Servers(web, *NAMES)
    web.follow("--to", web.file)
    wait_settled(web, 0)
    before = len(web.run("log", "-o", "jsonl").stdout)
    for _ in range(2 * len(os.sched_getaffinity(0))):
        web.start("load", [sys.executable, "-c", "while True: pass"])
    time.sleep(seconds)
    since = web.run("log", "-o", "jsonl").stdout[before:].splitlines()
    suspected, unready = (sum(f'"{event}"' in line for line in since) for event in ("nodeSuspected", "nodeUnready"))
    print(f"Muster, {len(NAMES)} servers for {seconds} s on a busy machine: {suspected} suspicions, {unready} failed checks")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("muster", type=pathlib.Path)
    for option, default in ("--rounds", 5), ("--followers", 100), ("--members", 10_000), ("--busy", 0):
        parser.add_argument(option, type=int, default=default)
    options = parser.parse_args()

    def new_list() -> contextlib.AbstractContextManager[Web]:
        web = Web()
        web.program = options.muster.resolve()
        return web

    if options.busy:
        with new_list() as web:
            count_false_suspicions(web, options.busy)
        return
    with new_list() as web:
        measure_muster(web, options.rounds)
    with new_list() as web:
        measure_serf(web, options.rounds)
    with new_list() as web:
        measure_followers(web, options.rounds, options.followers, options.members)


if __name__ == "__main__":
    main()
