"""Muster beside etcd."""
import datetime
import itertools
import json
import uuid

from fixtures.built import ROOT
from fixtures.fleet import rows
from fixtures.muster import Muster
from fixtures.neighbours import Neighbours
from manager import test_managers

from etcd.etcd_cluster import Server

TIMES = ["--heartbeat-interval", "1s", "--lease", "4s", "--observation-interval", "1s", "--observation-age-max", "4s",
         "--removal-delay", "12s", "--stabilization", "1s"]
ACTIONS = ["prepareNode", "syncGroup", "startMember", "stopMember", "addMember", "promoteMember", "demoteMember", "removeMember",
           "transferLeadership"]


class EtcdMuster(Muster):
    """A log, a manager that can be replaced, and the agents of the cluster `kv`. `log` is the URL of a Kafka, without a prefix."""

    def __init__(self, log=None):
        super().__init__()
        if log:
            self.environment["MUSTER_LOG"] = f"{log}/story-{uuid.uuid4().hex[:8]}"
        self.neighbours = Neighbours(self.folder)
        self.managers = 0

    def __exit__(self, *error):
        try:
            self.neighbours.check()
        finally:
            super().__exit__(*error)

    def watch(self, cluster, endpoints, waiting=None):
        more = ["--waiting", f"{waiting.name}={self.folder}/{waiting.name},{waiting.peer}"] if waiting else []
        self.start(f"watch-{cluster}", [ROOT / "examples/etcd-watch", "--cluster", cluster, "--endpoints", endpoints,
                                        "--every", "1", *more])

    def lone_server(self, name="e1"):
        """An etcd that is not started, with its data in the folder that `alone` gives to its agent."""
        server = Server(self.folder / name, name)
        self.neighbours.plant(server.folder)
        return server

    def beside(self, members, server, *more, client=None):
        self.start(f"agent-{server.name}", members.agent(self.program, "kv", server, *more, client=client))
        self.agents[server.name] = self.processes[-1]

    def roles(self, name):
        """The roles that the node had in etcd's lists of members, in order. The journal has them however short they were."""
        lists = [row["sentence"].split() for row in self.journal() if row["event"] == "configurationObserved"]
        found = ["voter" if name in words else "learner" for words in lists if name in words or f"{name}(learner)" in words]
        return [role for role, _ in itertools.groupby(found)]

    def time_to_removal(self, name):
        """The time between the node's death and the command for its removal, according to the journal.

        Slow tests do not affect it.
        """
        found = [row for row in self.journal() if row.get("node") == name]
        down = [row["time"] for row in found if row["event"] == "nodeDown"][-1]
        issued = next(row["time"] for row in found if row["event"] == "commandIssued" and "removeMember" in row["sentence"])
        return round((datetime.datetime.fromisoformat(issued) - datetime.datetime.fromisoformat(down)).total_seconds(), 3)

    def manager(self):
        """Starts another manager. It need not wait until the session of the previous one expires."""
        self.managers += 1
        self.start("manager", [self.program, "manager", "--allow-short-removal-delay",
                               "--manager-group", f"g{self.managers}"])
        self.current = self.processes[-1]

    def beats(self, node):
        """The number of the agent's messages on the topic `heartbeats`."""
        place, _, prefix = self.environment["MUSTER_LOG"].rpartition("/")
        if place.startswith("kafka://"):
            log = test_managers.Kafka(self.folder)
            log.servers, log.prefix = place.removeprefix("kafka://"), prefix
            values = [value for *_, value in log.records("heartbeats")]
        else:
            values = [value for _, value in rows(self.folder / "muster.db", "heartbeats")]
        return sum(json.loads(value)["node"] == node for value in values)

    def kill_manager(self):
        self.current.kill()
        self.current.wait()

    def issued(self):
        """The issued commands in order, as pairs of action and node."""
        events = [event for event in self.journal() if event["event"] == "commandIssued"]
        return [(next(action for action in ACTIONS if action in event["sentence"]), event["node"]) for event in events]
