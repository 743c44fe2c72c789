"""Muster beside an engine that only consists of hooks and a file."""
import json

from fixtures.file_group import FileGroup
from fixtures.fleet import rows
from fixtures.muster import Muster

POLICY = ["--heartbeat-interval", "500ms", "--lease", "15s", "--observation-interval", "500ms", "--observation-age-max", "15s",
          "--stabilization", "500ms", "--voters-min", "2", "--removal", "observe", "--change-limit", "20s"]


class FileMuster(Muster):
    """A log and a manager, with agents of a group that consists of a file."""

    def group(self, *voters, agents=None):
        group = FileGroup(self.folder, voters)
        for name in voters if agents is None else agents:
            self.agents[name] = self.beside_file(name)
        return group

    def beside_file(self, name, *more):
        return self.alone(name, "--hooks", self.folder / "hooks", *more)

    def settled(self, *names):
        self.wait("kv", *(f"node/{name}=member" for name in names), "group/g1=leader")
        self.run("configure", "--cluster", "kv", *POLICY)
        self.wait("kv", "group/g1=healthy")

    def events(self, node):
        return [event for decision in self.decisions(node) for event in decision["events"]]

    def beats(self, node):
        """The node's messages on the topic heartbeats."""
        said = [json.loads(value) for _, value in rows(self.folder / "muster.db", "heartbeats")]
        return [each for each in said if each["node"] == node]

    def outcomes(self, node, kind):
        """The sentences of the events of one kind about the node, oldest first."""
        return [event["sentence"] for event in self.events(node) if event["event"] == kind]
