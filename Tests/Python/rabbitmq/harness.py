"""Muster beside brokers of RabbitMQ."""
import contextlib
import json
import os
import pathlib
import sys

from fixtures import status_answer
from fixtures.muster import Muster
from fixtures.patience import wait_for

from rabbitmq.rabbit_cluster import PATH, PROGRAMS
from rabbitmq.test_rabbit_unit import SHIPPED, may_start

# Nobody is removed because the machine is busy, and what has failed for that reason is soon tried again.
POLICY = ["--heartbeat-interval", "1s", "--lease", "4s", "--observation-interval", "500ms", "--observation-age-max", "10s",
          "--removal-delay", "1h", "--stabilization", "100ms", "--change-limit", "10s", "--backoff-min", "100ms", "--backoff-max", "2s",
          "--stall-retry", "5s", "--trust-delay", "1s", "--moves-max", "20", "--disk-use-max", "100"]
HOST = "отдел/1"
# The group of each queue, by the names of its virtual host and its own.
QUEUES = {
    ("/", "orders"): "orders", ("/", "a/b"): "a%2Fb", ("/", "it's \"quoted\""): "it's \"quoted\"", ("/", "100%"): "100%25", ("/", "очередь"): "очередь",
    ("/", "a:b"): ":a:b", ("/", "new\nline"): "new%0Aline", ("/", "\">>, halt(), <<\""): "\">>, halt(), <<\"", (HOST, "orders"): "отдел%2F1:orders",
}
# Queues that ask for another number of members than the policy: at most so many.
SIZES = {"wide": 5, "lone": 1}
# Binds the variable Module to the functions that an agent has given to its broker.
MODULE = '[Module] = [Each || {Each, _} <- code:all_loaded(), lists:prefix("muster_", atom_to_list(Each))]'
# In place of systemd, this program tells the test to start or stop the broker.
SYSTEMCTL = """#!/bin/sh
touch "$MUSTER_DATA/../$1"
"""


class RabbitMuster(Muster):
    """A log, a manager and the agents of brokers."""
    intervals = ("--beat-every", "1s", "--observe-every", "500ms")

    def __init__(self):
        super().__init__()
        # Agents use the Erlang of their brokers.
        self.environment["PATH"] = f"{PROGRAMS}:{os.environ['PATH']}:{PATH}"
        self.hooks = self.folder / "hooks"
        self.hooks.mkdir(mode=0o755)
        control = self.folder / "systemctl"
        control.write_text(SYSTEMCTL)
        control.chmod(0o755)
        for name in ("startMember", "stopMember"):
            (self.hooks / name).write_text((SHIPPED / name).read_text().replace("exec systemctl", f"exec {control}"))
            (self.hooks / name).chmod(0o755)

    def __exit__(self, kind, *more):
        # With enterContext, a failed test looks like a passed one here. So the log of the step always gets the story.
        if not kind:
            print(self.decided(), self.said(), file=sys.stderr)
        super().__exit__(kind, *more)

    def beside(self, broker, cluster="mq", cookie=None, data=None, more=(), hooks=True):
        """Starts the agent of a broker, and returns the file with what it writes."""
        data = data or (broker.data if cluster == "mq" else broker.folder / cluster)
        self.environment.update(ERL_EPMD_PORT=str(broker.cluster.names_port), ERL_EPMD_ADDRESS="127.0.0.1")
        self.start(f"{cluster}-{broker.name}", [
            self.program, "agent", "--cluster", cluster, "--data", data, "--rabbitmq", broker.name, "--rabbitmq-cookie",
            cookie or broker.cluster.cookie, *(["--hooks", self.hooks] if hooks else []), "--log-level", "info", *self.intervals, *more])
        self.agents[broker.name] = self.processes[-1]
        return self.folder / f"{cluster}-{broker.name}.txt"

    def ends(self, broker):
        """Kills the agent of a broker."""
        self.agents[broker.name].kill()
        self.agents[broker.name].wait()

    def starts(self, broker):
        """Does what systemd does when the hook asks for the start of the broker."""
        wait_for("the hook starts the unit", (broker.folder / "start").exists)
        (broker.folder / "start").unlink()
        if not may_start(broker.environment()):
            raise AssertionError(f"systemd would not start {broker.name}")
        broker.start()

    def groups(self):
        return {each["group"]: each for each in self.ask("groups", "--cluster", "mq")["groups"]}

    def voters(self):
        """The nodes that vote in each group."""
        return {group: each["voters"] for group, each in self.groups().items()}

    def events(self, name):
        """The events of the journal with this name."""
        events = map(json.loads, self.run("log", "--cluster", "mq", "-o", "jsonl").stdout.splitlines())
        return [event for event in events if event["event"] == name]

    def node(self, broker):
        return next(each for each in self.ask("nodes", "--cluster", "mq")["nodes"] if each["node"] == broker.name)

    def status(self):
        """The problems and notices, one on each line."""
        return "\n".join(status_answer.sentences(self.run("status", "-o", "json", check=False).stdout))

    def is_placed(self, on, but=None):
        """Whether each group but one has three voters, or those that it asks for, on these brokers, and no replica moves."""
        nodes = {broker.name for broker in on}
        return (all(len(voters) == min(SIZES.get(group, 3), len(nodes)) and {*voters} <= nodes
                    for group, voters in self.voters().items() if group != but)
                and all(move["group"] == but for move in self.ask("placement", "--cluster", "mq")["moves"]))

    def loses(self, broker):
        """Kills a broker and its agent. The removal delay becomes short."""
        self.run("configure", "--cluster", "mq", "--removal-delay", "12s")
        broker.kill()
        self.agents[broker.name].kill()


def declare(broker):
    """Declares the queues, with others beside them that Muster leaves alone."""
    arguments = {"x-queue-type": "quorum", "x-quorum-initial-group-size": 3}
    queues = [(host, name, arguments) for host, name in QUEUES]
    queues += [("/", "classic", {}), ("/", "stream", {"x-queue-type": "stream"})]
    broker.ask("definitions", {
        "vhosts": [{"name": HOST}], "permissions": [{"user": "guest", "vhost": HOST, "configure": ".*", "write": ".*", "read": ".*"}],
        "queues": [{"vhost": host, "name": name, "durable": True, "auto_delete": False, "arguments": each} for host, name, each in queues]}, "POST")


def children(process):
    """The processes that any thread of a process has started."""
    found = []
    for thread in pathlib.Path(f"/proc/{process}/task").glob("*"):
        # A thread may end at any time.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            found += map(int, (thread / "children").read_text().split())
    return found


def is_old(broker):
    """Whether its release has neither members without a vote nor the policy target-group-size."""
    return broker.ask("overview")["rabbitmq_version"].startswith(("3.10.", "3.11.", "3.12."))


def until(what, fact):
    """Waits for something that takes seconds. Each question is a process."""
    return wait_for(what, fact, every=0.4)


def record(name):
    """An expression for RabbitMQ's record of a queue."""
    return f'element(2, rabbit_amqqueue:lookup({{resource, <<"/">>, queue, <<"{name}">>}}))'


def replicas_of_stream(broker):
    return {*broker.evaluate(f"maps:get(nodes, amqqueue:get_type_state({record('stream')}))")}
