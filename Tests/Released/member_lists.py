"""Makes logs with member lists of every kind, through the command line and a real manager. `freeze` stores them.

Each function with `@story` makes one cluster, which has the name of the function. The first manager writes snapshots and stops in order.
The second one writes none and is killed, so what it decides is only in the journal.
"""
import concurrent.futures
import contextlib
import json
import pathlib
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

PATIENCE = 120
SOON = ("--removal-delay", "1s")
FAR = ("--removal-delay", "24h")
HEARTBEATS = ("--liveness", "heartbeats", "--lease", "2s", "--heartbeat-interval", "300ms", "--removal-delay", "6s")
QUESTIONS = (("nodes",), ("members",), ("members", "--since", "2020-01-01"), ("removals",), ("policy",), ("proposals",),
             ("proposals", "--all"), ("status",), ("topics", "commands"), ("topics", "members"))


def disk(number: int) -> str:
    return f"{number:032x}"


class Cluster:
    """Runs commands for one cluster."""

    def __init__(self, muster: str, environment: dict[str, str], name: str) -> None:
        self.muster, self.name = muster, name
        self.environment = environment | {"MUSTER_CLUSTER": name}
        self.beating: set[str] = set()

    def run(self, *words: str, is_refused: bool = False, said: str | None = None) -> str:
        done = subprocess.run([self.muster, *words], input=said, env=self.environment, capture_output=True, text=True, check=False,
                              timeout=PATIENCE)
        if (done.returncode != 0) != is_refused:
            raise RuntimeError(f"{self.name}: {words} ended with {done.returncode}: {done.stdout} {done.stderr}")
        return done.stdout

    def ask(self, *words: str) -> Any:
        return json.loads(self.run(*words, "-o", "json"))

    def until(self, what: str, find: Callable[[], Any]) -> Any:
        deadline = time.monotonic() + PATIENCE
        while not (found := find()):
            if time.monotonic() > deadline:
                raise RuntimeError(f"{self.name}: no {what}")
            time.sleep(0.2)
        return found

    def configure(self, *options: str) -> None:
        self.run("configure", "--membership", "events", *options)

    def publish(self, kind: str, node: str, *options: str) -> None:
        self.run("publish", kind, "--node", node, *options)

    def wait(self, *conditions: str) -> None:
        self.run("wait", *(word for each in conditions for word in ("--for", f"node/{each}")), "--timeout", f"{PATIENCE - 10}s")

    def up(self, node: str, *options: str) -> None:
        self.publish("node-up", node, *options)
        self.wait(f"{node}=up")

    def down(self, *nodes: str) -> None:
        for node in nodes:
            self.publish("node-down", node, "--reason", "power cut")
        self.wait(*(f"{node}=down" for node in nodes))

    def join(self, *nodes: str) -> None:
        """Makes the nodes members. Where no copy is open, `synced` is recorded without effect."""
        for node in nodes:
            self.publish("node-up", node)
            self.publish("synced", node)
            self.wait(f"{node}=member")

    def copy(self, node: str, number: int = 1) -> str:
        """Waits until so many copies to the node were ordered, and returns the id of the last one."""
        def find() -> list[str]:
            commands = self.ask("topics", "commands")["commands"]
            return [each["id"] for each in commands if (each["action"], each["node"]) == ("syncGroup", node)][number - 1:]

        return str(self.until(f"copy {number} to {node}", find)[0])

    def proposal(self, node: str) -> str:
        found = self.until(f"proposal for {node}", lambda: [each for each in self.ask("proposals", "--all")["proposals"] if each["node"] == node])
        return str(found[0]["proposal"])

    @contextlib.contextmanager
    def heartbeats(self, *nodes: str) -> Iterator[None]:
        """Sends heartbeats for the nodes in `beating`. Afterwards the lease is long, so that the nodes stay as they are."""
        self.beating = set(nodes)
        ended = threading.Event()

        def send() -> None:
            while not ended.wait(0.3):
                events = ({"specversion": "1.0", "id": f"{node}-{time.time_ns()}", "source": "/freeze", "type": "muster.heartbeat.v1",
                           "data": {"cluster": self.name, "node": node}} for node in self.beating.copy())
                self.run("publish", "lines", "-", said="".join(json.dumps(event) + "\n" for event in events))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            sender = pool.submit(send)
            try:
                yield
                self.run("configure", "--lease", "10m", *FAR)
            finally:
                ended.set()
            sender.result()


Story = Callable[[Cluster], None]
STORIES: list[Story] = []


def story(function: Story) -> Story:
    STORIES.append(function)
    return function


@story
def copies(cluster: Cluster) -> None:
    cluster.configure(*SOON)
    cluster.join("n1", "n2", "n3", "n4", "n5")
    cluster.publish("node-leaving", "n2", "--reason", "scaled in")
    cluster.down("n3")
    cluster.wait("n2=removed", "n3=removed")
    cluster.join("n3")


@story
def no_data(cluster: Cluster) -> None:
    cluster.configure("--sync", "none", *SOON)
    for node in ("w3", "w1", "w2", "w4"):
        cluster.up(node)
    cluster.publish("node-leaving", "w1")
    cluster.down("w4")
    cluster.wait("w1=removed", "w4=removed")


@story
def heartbeats(cluster: Cluster) -> None:
    """n4 has returned, n5 is removed, n6 is down and n7 is suspect."""
    nodes = [f"n{number}" for number in range(1, 8)]
    cluster.configure(*HEARTBEATS)
    with cluster.heartbeats(*nodes):
        cluster.join(*nodes)
        cluster.beating.remove("n5")
        cluster.wait("n5=removed")
        cluster.run("configure", *FAR)
        cluster.beating -= {"n4", "n6"}
        cluster.wait("n4=down", "n6=down")
        cluster.beating.add("n4")
        cluster.wait("n4=up")
        cluster.beating.remove("n7")
        cluster.wait("n7=suspect")


@story
def most_silent(cluster: Cluster) -> None:
    nodes = [f"n{number}" for number in range(1, 6)]
    cluster.configure(*HEARTBEATS)
    with cluster.heartbeats(*nodes):
        cluster.join(*nodes)
        cluster.beating = {"n1"}
        cluster.wait("n2=down", "n3=down", "n4=down", "n5=down")
        time.sleep(7)


@story
def listed(cluster: Cluster) -> None:
    cluster.configure("--listed", "n1", "--listed", "n2", "--listed", "n9")
    cluster.up("stranger")
    cluster.join("n1", "n2")
    cluster.up("guest")
    cluster.run("add", "guest", "--no-wait", "--reason", "invited")
    cluster.publish("synced", "guest", "--command", cluster.copy("guest"))
    cluster.wait("guest=member")


@story
def adopted(cluster: Cluster) -> None:
    cluster.configure()
    cluster.up("new", "--blank")
    for node in ("old1", "old2", "old3"):
        cluster.up(node, "--has-data")
    cluster.run("adopt", "--identity-of", "old1", "--risk-protected", "--reason", "the founder is empty")
    cluster.run("adopt", "--identity-of", "old2")
    cluster.publish("synced", "new", "--command", cluster.copy("new"))


@story
def identities(cluster: Cluster) -> None:
    """All optional fields, late and repeated events, and members that lose their data."""
    def up(number: int, store: int, start: int, *options: str) -> None:
        role = ("voter", "replica", "readonly")[(number - 1) % 3]
        cluster.up(f"n{number}", "--store", disk(store), "--start", str(start), "--address", f"n{number}.example:7000",
                   "--zone", f"zone-{number % 2}", "--role", role, *options)

    cluster.configure(*FAR)
    up(1, 1, 1, "--has-data")
    for number in (2, 3, 4):
        up(number, number, 1, "--blank")
        cluster.publish("synced", f"n{number}", "--store", disk(number), "--start", "1", "--command", cluster.copy(f"n{number}"))
    up(1, 1, 2)
    up(1, 1, 2)
    cluster.publish("node-down", "n1", "--store", disk(1), "--start", "1")
    for _ in range(2):
        cluster.publish("node-down", "n2", "--event-id", "repeated")
        cluster.publish("node-up", "n2")
    up(3, 33, 1, "--blank")
    cluster.publish("node-leaving", "n3", "--store", disk(3))
    cluster.publish("synced", "n3", "--command", cluster.copy("n3"))
    cluster.publish("synced", "n3", "--command", cluster.copy("n3", 2))
    up(4, 44, 1, "--has-data")
    cluster.publish("node-down", "nobody")


@story
def open_copy(cluster: Cluster) -> None:
    """n3 copies from its second source, and n4 waits for a free one."""
    cluster.configure(*FAR)
    cluster.join("n1", "n2")
    cluster.up("n3")
    cluster.down("n1")
    cluster.copy("n3", 2)
    cluster.up("n4")


@story
def failed_copy(cluster: Cluster) -> None:
    cluster.configure("--backoff-min", "100ms")
    cluster.join("n1", "n2")
    cluster.up("n3")
    cluster.publish("sync-failed", "n3", "--command", cluster.copy("n3"), "--reason", "connection reset")
    second = cluster.copy("n3", 2)
    cluster.run("configure", "--attempts-max", "2", "--stall-retry", "24h")
    cluster.publish("sync-failed", "n3", "--command", second, "--reason", "disk full")


@story
def waiting_add(cluster: Cluster) -> None:
    cluster.configure()
    cluster.join("n1")
    cluster.up("n2", "--has-data")
    cluster.run("add", "n2", "--no-wait", "--id", "add-n2", "--reason", "its data is outdated")
    cluster.copy("n2")


@story
def deadlines(cluster: Cluster) -> None:
    cluster.configure(*FAR)
    cluster.join(*(f"n{number}" for number in range(1, 8)))
    cluster.down("n5", "n6", "n7")
    cluster.run("extend", "n6", "--by", "6h")
    cluster.run("cancel", "n7")


@story
def outage(cluster: Cluster) -> None:
    cluster.configure(*FAR)
    cluster.join("n1", "n2", "n3", "n4", "n5")
    cluster.down("n3", "n4", "n5")
    cluster.run("configure", *SOON)


@story
def last_copy(cluster: Cluster) -> None:
    cluster.configure()
    cluster.join("n1")
    cluster.publish("node-leaving", "n1")


@story
def holds(cluster: Cluster) -> None:
    cluster.configure(*SOON)
    cluster.join("n1", "n2", "n3", "n4", "n5")
    cluster.run("hold", "n1", "--for", "200ms")
    cluster.run("hold", "n2", "--name", "over")
    cluster.run("release", "n2", "--name", "over")
    cluster.run("hold", "n3", "--for", "24h", "--reason", "new disk")
    cluster.run("hold", "n4", "--for", "23h", "--name", "kernel")
    cluster.run("hold", "n5", "--for", "22h")
    cluster.run("hold", "n5", "--for", "21h", "--name", "kernel", "--as", "bob")
    cluster.down("n3", "n4")


@story
def pauses(cluster: Cluster) -> None:
    cluster.configure(*SOON)
    cluster.join("n1", "n2", "n3")
    cluster.run("pause")
    cluster.run("resume")
    cluster.run("pause", "--for", "24h", "--reason", "new switches")
    cluster.run("pause", "--for", "12h", "--name", "audit", "--as", "bob")
    cluster.down("n3")
    cluster.up("n4")


@story
def proposing(cluster: Cluster) -> None:
    cluster.configure(*SOON)
    cluster.join("n1", "n2", "n3", "n4", "n5")
    cluster.run("configure", "--automation", "propose")
    cluster.up("n6")
    cluster.run("approve", cluster.proposal("n6"), "--no-wait")
    cluster.publish("synced", "n6", "--command", cluster.copy("n6"))
    cluster.down("n4", "n5")
    cluster.run("approve", cluster.proposal("n4"))
    cluster.up("n7")
    cluster.proposal("n5")
    cluster.proposal("n7")


@story
def observing(cluster: Cluster) -> None:
    cluster.configure(*SOON)
    cluster.join("n1", "n2", "n3")
    cluster.run("configure", "--automation", "observe")
    cluster.down("n3")
    cluster.up("n4")
    cluster.proposal("n3")
    cluster.proposal("n4")


@story
def excluded(cluster: Cluster) -> None:
    """n2 was removed by request and n4 has had its join cancelled. n3 is forgotten."""
    cluster.configure(*FAR)
    cluster.join("n1", "n2", "n3")
    cluster.run("remove", "n2", "--reason", "bad memory")
    cluster.up("n2")
    cluster.down("n3")
    cluster.run("remove", "n3")
    cluster.run("forget", "n3")
    cluster.up("n4")
    cluster.run("cancel", "n4")


@story
def rejected(cluster: Cluster) -> None:
    cluster.configure()
    cluster.join("n1")
    for line in ("remove n1", "add nobody", "promote n1", "retry n1", "extend n1", "approve 1", "permit n1 --name kernel",
                 "pause --if-version 999"):
        cluster.run(*line.split(), is_refused=True)


@story
def suspended(cluster: Cluster) -> None:
    cluster.configure()
    cluster.join("n1", "n2")
    cluster.up("n3")
    cluster.publish("node-up", "r1", "--store", disk(1), "--group-on", "id=g1")
    cluster.up("n4")


@story
def to_raft(cluster: Cluster) -> None:
    cluster.configure()
    cluster.join("n1", "n2")
    cluster.publish("node-up", "r1", "--store", disk(1), "--group-on", "id=g1")
    cluster.up("n3")
    cluster.run("configure", "--membership", "raft")
    cluster.up("r1", "--store", disk(1), "--start", "2", "--group-on", "id=g1")


@story
def from_raft_node(cluster: Cluster) -> None:
    cluster.up("n1", "--store", disk(1))
    cluster.configure()
    cluster.join("n1", "n2")


@story
def from_raft_policy(cluster: Cluster) -> None:
    cluster.run("configure", "--voters-min", "1", *FAR)
    cluster.configure()
    cluster.run("configure", "--join-policy", "open")
    cluster.join("n1", "n2")


@story
def forgotten(cluster: Cluster) -> None:
    cluster.configure("--sync", "none", *FAR)
    cluster.join("n1")
    cluster.down("n1")
    cluster.run("remove", "n1")
    cluster.run("forget", "--cluster", cluster.name)


@story
def no_nodes(cluster: Cluster) -> None:
    cluster.configure()


@contextlib.contextmanager
def manager(muster: str, environment: dict[str, str], checkpoints: str, end: signal.Signals) -> Iterator[None]:
    words = [muster, "manager", "--allow-short-removal-delay", "--checkpoint-interval", checkpoints]
    with subprocess.Popen(words, env=environment, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.send_signal(end)


def write(muster: str, environment: dict[str, str]) -> None:
    """Fills the new log that the environment names."""
    def cluster(name: str) -> Cluster:
        return Cluster(muster, environment, name.replace("_", "-"))

    cluster("any").run("topics", "create")
    with manager(muster, environment, "200ms", signal.SIGTERM), concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda each: each(cluster(each.__name__)), STORIES))
        time.sleep(2)
    with manager(muster, environment, "1h", signal.SIGKILL):
        cluster("copies").join("n6")
        cluster("no-data").up("w1")
        cluster("deadlines").run("extend", "n6", "--by", "1h")
        cluster("holds").run("hold", "n2", "--for", "20h", "--name", "later")
        killed = cluster("killed")
        killed.configure("--sync", "none")
        for node in ("n1", "n2", "n3"):
            killed.up(node)
        killed.run("remove", "n2")


def restore(muster: str, environment: dict[str, str], backup: pathlib.Path) -> None:
    """Fills the new log with the backup. The lists wait for their confirmation, except `adopted`."""
    copies, no_data, adopted = (Cluster(muster, environment, name) for name in ("copies", "no-data", "adopted"))
    copies.run("restore", str(backup), "--reason", "lost disk")
    with manager(muster, environment, "200ms", signal.SIGTERM):
        copies.up("n7")
        no_data.join("w5")
        adopted.run("adopt")
        adopted.join("n1")
        time.sleep(2)
