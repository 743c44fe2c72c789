"""The time of each feature of lists through each interface, in a small and in a large log. See wide_figures."""
import collections
import contextlib
import http.client
import itertools
import pathlib
import time
from collections.abc import Callable

from fixtures.patience import PATIENCE, free_ports, wait_for

from benchmarks.measured_log import Event, MeasuredLog, joins, processor_seconds

COMMAND_LINE, HTTPS, API, LIBRARY = INTERFACES = "command line", "log over HTTPS", "HTTP API", "Swift library"
# Each feature has its command line and its path of the API, as far as it has these. All are about the list `web`.
FEATURES = (
    ("status", "status"), ("clusters", "clusters"), ("nodes", "nodes"), (None, "nodes?limit=100"),
    ("nodes --status down", "nodes?status=down"), ("node n2", "node/n2"), ("removals", "removals"), ("policy", "policy"),
    ("why n2", "why/n2"), ("members", "members"), ("readiness", "readiness"), ("log --limit 100", "log?limit=100"),
    ("log --node n2", None), ("log --lines 10", None), ("at 5", "at/5"), ("diff 3 5", "diff/3/5"), ("managers", "managers"),
    ("follow --once", None), ("wait --for node/n2=member", None), ("publish node-ready --node n2", None),
    ("drain n2 --dry-run", "dry-run/drain/n2"), ("drain n2", None), ("release n2", None), ("topics commands", None),
    ("verify", None), ("replay", None), ("backup BACKUP", None), ("doctor", None), (None, "/metrics"),
)
# Milliseconds, by feature and interface.
Times = dict[tuple[str, str], float]


def milliseconds_of(work: Callable[[], object]) -> float:
    start = time.monotonic()
    work()
    return 1000 * (time.monotonic() - start)


class Interfaces:
    """A log with one server for the API, and another one for the log over HTTPS."""

    def __init__(self, log: MeasuredLog) -> None:
        self.log = log
        self.port, log_port = free_ports(2)
        log.environment["MUSTER_CLUSTER"] = "web"
        log.start("serve", log.program, "serve", "--listen", f"127.0.0.1:{self.port}")
        log.start("serve-log", log.program, "serve", "--serve-log", f"127.0.0.1:{log_port}")
        wait_for("the server of the log listens", lambda: "https://" in log.said("serve-log"))
        credential, self.credential_of_node = log.folder / "operator.credential", log.folder / "node.credential"
        credential.write_text(log.run("token", "create", "--operator", "bench").output)
        self.credential_of_node.write_text(log.run("token", "create", "--node", "n2").output)
        self.variables = {COMMAND_LINE: {}, HTTPS: {"MUSTER_LOG": f"https://127.0.0.1:{log_port}", "MUSTER_CREDENTIAL": str(credential)}}
        wait_for("both servers answer", self.is_ready)

    def is_ready(self) -> bool:
        with contextlib.suppress(OSError, RuntimeError):
            return bool(self.get("/readyz") and self.log.run("topics", "list", **self.variables[HTTPS]).output)
        return False

    def get(self, path: str) -> bytes:
        if not path.startswith("/"):
            path = f"/api/v1/{path}" + ("" if path == "managers" else ("&" if "?" in path else "?") + "cluster=web")
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)) as connection:
            connection.request("GET", path)
            answer = connection.getresponse()
            body = answer.read()
        if answer.status != http.HTTPStatus.OK:
            raise RuntimeError(f"{path}: {answer.status} {body!r}")
        return body

    def time_features(self) -> Times:
        times = {}
        for (number, (interface, variables)), (line, _) in itertools.product(enumerate(self.variables.items()), FEATURES):
            if line:
                words = line.replace("BACKUP", f"{number}.backup").split()
                if interface == HTTPS and words[0] == "publish":
                    words += ["--credential", str(self.credential_of_node)]
                times[f"`{line}`", interface] = 1000 * self.log.run(*words, **variables).seconds
        for line, path in FEATURES:
            if path:
                times[f"`{line or path}`", API] = milliseconds_of(lambda path=path: self.get(path))
        return times

    def time_followers(self, changes: int) -> Times:
        """The processor time of programs that follow the list, while its node n2 is not ready and ready again, one event at a time."""
        program, log = self.log.program, self.log
        followers = {}
        for interface, variables in self.variables.items():
            for words in ("watch", "-o", "jsonl"), ("follow", "--to", log.folder / f"{interface}.inc"):
                followers[words[0], interface] = log.start(f"{words[0]} {interface}", program, *words, **variables)
        turns = itertools.cycle(("node-unready", "node-ready"))

        def change() -> bool:
            """Whether each `watch` has printed a change."""
            log.run("publish", next(turns), "--node", "n2")
            time.sleep(0.25)
            return all('"n2"' in log.said(f"watch {interface}") for interface in self.variables)

        wait_for("all follow the list", change)
        before = {key: processor_seconds(process) for key, process in followers.items()}
        for _ in range(changes):
            change()
        times = {(f"`{command}`: processor time for a change", interface): 1000 * (processor_seconds(process) - before[command, interface]) / changes
                 for (command, interface), process in followers.items()}
        for process in followers.values():
            process.kill()
        return times

    def time_library(self) -> Times:
        """Nothing without the program of examples/swift-service beside `muster`."""
        example, log = self.log.program.with_name("FileService"), self.log
        if not example.exists():
            return {}
        (log.folder / "service").mkdir()

        def start() -> None:
            log.start("service", example, log.url, "web", "service", log.folder / "service")
            wait_for("the service has the members", lambda: "members: n1" in log.said("service"), every=0.002)

        return {("a node starts, and gets the members", LIBRARY): milliseconds_of(start)}


def measure_log(program: pathlib.Path, broker: str | None, members: int, neighbours: int) -> Times:
    with MeasuredLog(program, broker) as log:
        others = (joins(f"other{number}", range(1, 26)) for number in range(neighbours))
        log.grow(itertools.chain(joins("web", range(1, members + 1)), *others))
        failures: list[Event] = [("nodeDown", "web", f"n{number}", {}) for number in range(40, members, 40)]
        if failures:
            log.publish(failures)
            log.run("wait", "--cluster", "web", "--for", f"node/{failures[-1][2]}=down")
        interfaces = Interfaces(log)
        return interfaces.time_features() | interfaces.time_followers(changes=6) | interfaces.time_library()


def measure(program: pathlib.Path, brokers: dict[str, str | None], divisor: int) -> None:
    for backend, broker in brokers.items():
        small = measure_log(program, broker, members=3, neighbours=0)
        large = measure_log(program, broker, members=20_000 // divisor, neighbours=200 // divisor)
        cells: dict[str, dict[str, str]] = collections.defaultdict(dict)
        for feature, interface in small:
            cells[feature][interface] = " / ".join(f"{times[feature, interface]:.0f}" for times in (small, large))
        print(f"| {backend}, in ms: small / large log | {' | '.join(INTERFACES)} |", "|---" * (1 + len(INTERFACES)) + "|", sep="\n")
        for feature, row in cells.items():
            print(f"| {feature} | {' | '.join(row.get(interface, '–') for interface in INTERFACES)} |")
        print()
