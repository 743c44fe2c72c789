"""A node of a service without an agent. It follows docs/raft/reference/protocol.md alone, and does nothing that the page does not ask for.

Its Raft group is a toy: a locked file that all nodes share. Each node has a real data directory.
With --mistake, the node breaks one rule of the page.
"""
import argparse
import contextlib
import fcntl
import json
import os
import pathlib
import shutil
import signal
import time
import uuid

import confluent_kafka

CLUSTER, GROUP = "orders", "kv"
# The seconds after which a silent server is out of contact.
CONTACT = 3


def write_durably(path, value):
    with open(path.with_suffix(".new"), "w") as file:
        json.dump(value, file)
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, path)


class Refusal(Exception):
    """A command has changed nothing."""

    def __init__(self, code, detail):
        super().__init__(detail)
        self.answer = {"code": code, "retryable": code != "unsupported", "detail": detail}


class Group:
    """The state of the toy. Every entry is committed at once. `changed` is the index of the entry that set the members."""

    def __init__(self, leader, members, term=1, index=1, changed=1):
        self.leader, self.members, self.term, self.index, self.changed = leader, members, term, index, changed

    @classmethod
    @contextlib.contextmanager
    def locked(cls, path, founders):
        with open(path.with_suffix(".lock"), "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            group = cls(**json.loads(path.read_text())) if path.exists() else cls.founded(founders)
            yield group
            path.with_suffix(".new").write_text(json.dumps(vars(group)))
            os.replace(path.with_suffix(".new"), path)

    @classmethod
    def founded(cls, founders):
        return cls(founders[0], {name: {"role": "voter", "match": 0, "contact": time.monotonic()} for name in founders})

    def has(self, node, store):
        return node in self.members and self.members[node].get("store", store) == store

    def voters(self):
        return {name for name, member in self.members.items() if member["role"] == "voter"}

    def active(self):
        return {name for name, member in self.members.items() if time.monotonic() - member["contact"] < CONTACT}

    def has_majority(self):
        return 2 * len(self.voters() & self.active()) > len(self.voters())

    def has_leader(self):
        return self.leader in self.active() and self.has_majority()

    def take_part(self, node):
        self.members[node].update(contact=time.monotonic(), match=self.index)
        if node in self.voters() and self.has_majority() and self.leader not in self.active():
            self.elect(node)

    def elect(self, node):
        self.leader, self.term, self.index = node, self.term + 1, self.index + 1

    def commit_members(self):
        self.changed = self.index = self.index + 1

    def version(self):
        return {"term": str(self.term), "index": str(self.changed)}

    def view(self):
        return {"confirmed": self.has_majority(), "changePermitted": True, "pending": False, "version": self.version(),
                "commit": str(self.index), "members": [self.describe(name) for name in sorted(self.members)]}

    def describe(self, name):
        member = self.members[name]
        age = int((time.monotonic() - member["contact"]) * 1000)
        store = {"store": member["store"]} if "store" in member else {}
        return {"node": name, **store, "role": member["role"], "match": str(member["match"]), "contactAge": str(age)}


class Log:
    """The topics, and the clock of the brokers."""

    def __init__(self, brokers, prefix):
        self.prefix, self.clock_offset = prefix, 0
        common = {"bootstrap.servers": brokers, "allow.auto.create.topics": False}
        self.producer = confluent_kafka.Producer({**common, "acks": "all", "enable.idempotence": True, "partitioner": "murmur2_random"})
        # The library demands a group id. A consumer that neither subscribes nor commits does not join the group.
        self.consumer = confluent_kafka.Consumer({**common, "group.id": "unused", "enable.auto.commit": False})
        self.consumer.assign([confluent_kafka.TopicPartition(topic, each, confluent_kafka.OFFSET_BEGINNING)
                              for topic in (f"{prefix}.commands", f"{prefix}.members")
                              for each in self.consumer.list_topics(topic).topics[topic].partitions])
        # The disks that Muster has accepted.
        self.stores = set()

    def send(self, topic, kind, data):
        attributes = {"specversion": "1.0", "id": uuid.uuid4().hex, "source": f"/{CLUSTER}/{data['node']}", "type": f"muster.{kind}.v1"}
        headers = [(f"ce_{name}", value) for name, value in attributes.items()]
        self.producer.produce(f"{self.prefix}.{topic}", key=CLUSTER, value=json.dumps(data), headers=headers, on_delivery=self.acknowledged)
        self.producer.flush()

    def acknowledged(self, error, record):
        if error:
            raise SystemExit(f"{record.topic()}: {error}")
        self.clock_offset = record.timestamp()[1] - time.monotonic() * 1000

    def now(self):
        return time.monotonic() * 1000 + self.clock_offset

    def next_command(self):
        record = self.consumer.poll(0.1)
        if record is None or record.error() or record.value() is None:
            return None
        value = json.loads(record.value())
        if record.topic().endswith(".commands"):
            return value
        self.stores.add(value["store"])
        return None


class Node:
    def __init__(self, options):
        self.name, self.folder, self.options = options.node, options.data, options
        self.log = Log(options.brokers, options.prefix)
        self.boot, self.seen, self.reported, self.is_stopping = uuid.uuid4().hex, set(), None, False
        self.open_disk()
        if options.founders:
            self.save(server="running")

    def open_disk(self):
        """`server` is None while the disk is blank."""
        self.folder.mkdir(exist_ok=True)
        path = self.folder / "disk.json"
        blank = {"store": uuid.uuid4().hex, "start": 0, "server": None, "term": 0, "leader": None, "applied": 0}
        self.disk = json.loads(path.read_text()) if path.exists() else blank
        self.save(start=self.disk["start"] + 1)

    def save(self, **values):
        if not values.items() <= self.disk.items():
            self.disk.update(values)
            write_durably(self.folder / "disk.json", self.disk)

    def group(self):
        return Group.locked(self.options.group, self.options.founders)

    def identity(self):
        return {"node": self.name, "store": self.disk["store"], "start": str(self.disk["start"])}

    def say(self, topic, kind, **data):
        self.log.send(topic, kind, {"cluster": CLUSTER, **self.identity(), **data})

    def run(self):
        signal.signal(signal.SIGTERM, lambda *_: setattr(self, "is_stopping", True))
        self.announce()
        due = 0
        while not self.is_stopping:
            if time.monotonic() >= due:
                due = time.monotonic() + 1
                if self.disk["server"] is None and self.disk["store"] not in self.log.stores:
                    self.announce()
                self.beat()
                self.report()
            if command := self.log.next_command():
                self.receive(command)
        self.say("events", "nodeStopping")

    def announce(self):
        blank = self.disk["server"] is None
        groups = [] if blank else [{"group": GROUP, "capabilities": {"learnersMax": 1}, "applied": str(self.disk["applied"])}]
        self.say("events", "nodeUp", boot=self.boot, role="voter", blank=blank, groupsVersion="1", groups=groups)

    def beat(self):
        self.say("heartbeats", "heartbeat", boot=self.boot)

    def report(self, is_asked=False):
        if self.disk["server"] is None:
            return
        report = self.observe()
        essence = self.essence(report)
        self.say("events" if is_asked or essence != self.reported else "heartbeats", "groupObserved", groups=[report])
        self.reported = essence

    @staticmethod
    def essence(report):
        """The parts of a report whose change belongs on the topic events."""
        view = report.get("view", {})
        members = [(each["node"], each["role"], each.get("store")) for each in view.get("members", [])]
        return report["state"], report["term"], report.get("leader"), view.get("version"), view.get("pending"), members

    def observe(self):
        state = {"state": "stopped"} if self.disk["server"] == "stopped" else self.serve()
        leader = {"leader": self.disk["leader"]} if self.disk["leader"] else {}
        return {"group": GROUP, **state, "term": str(self.disk["term"]), **leader, "applied": str(self.disk["applied"])}

    def serve(self):
        """One round of the toy's server. Returns its state, and its view if it leads."""
        with self.group() as group:
            if not group.has(self.name, self.disk["store"]):
                return {"state": "follower"}
            group.take_part(self.name)
        self.save(term=group.term, leader=group.leader, applied=group.index)
        if group.leader == self.name:
            return {"state": "leader", "view": group.view()}
        return {"state": "follower" if self.name in group.voters() else "learner"}

    def receive(self, command):
        executor = {key: command["executor"][key] for key in self.identity()}
        if command["cluster"] != CLUSTER or executor != self.identity() or command["command"] in self.seen:
            return
        self.seen.add(command["command"])
        try:
            self.carry_out(command)
        except Refusal as refusal:
            self.say("events", "commandFailed", command=command["command"], **refusal.answer)
            return
        self.say("events", "commandSucceeded", command=command["command"])
        if command["action"] == "prepareNode":
            self.take_new_store()

    def carry_out(self, command):
        if self.log.now() > int(command["notAfter"]):
            raise Refusal("expired", "the command came too late")
        match command["action"]:
            case "startMember":
                self.start_server(command)
            case "addMember" | "promoteMember" | "removeMember" | "transferLeadership":
                self.change_group(command)
            case "stopMember":
                self.stop_server()
            case "prepareNode":
                self.stop_server()
                shutil.rmtree(self.folder)
            case "observeGroup":
                self.report(is_asked=True)
            case action:
                raise Refusal("unsupported", f"the engine has no {action}")

    def start_server(self, command):
        if self.disk["server"] is None:
            self.save(vote=[command.get("minTerm"), command.get("votedFor")])
        self.save(server="running")

    def stop_server(self):
        with self.group() as group:
            if not group.has_leader() or group.has(self.name, self.disk["store"]):
                raise Refusal("failed", "this disk is a member, or no leader answers")
        if self.disk["server"]:
            self.save(server="stopped")

    def take_new_store(self):
        self.open_disk()
        self.reported = None
        self.announce()

    def change_group(self, command):
        """A refusal leaves the shared file as it was."""
        with self.group() as group:
            required = command.get("require")
            if required and (group.leader, str(group.term), group.version()) != (self.name, required["term"], required["version"]):
                raise Refusal("preconditionFailed", "the leader, the term or the version differs")
            apply(command, group)
            if required and len(group.voters() & group.active()) < required["activeAfterMin"]:
                raise Refusal("preconditionFailed", "too few voters are in contact")


def apply(command, group):
    node = command["node"]
    match command["action"]:
        case "addMember" if node not in group.members:
            group.members[node] = {"role": command["as"], "store": command["store"], "match": 0, "contact": time.monotonic()}
            group.commit_members()
        case "promoteMember" if node not in group.voters():
            group.members[node]["role"] = "voter"
            group.commit_members()
        case "removeMember" if node in group.members:
            del group.members[node]
            group.commit_members()
        case "transferLeadership" if command["to"] != group.leader:
            group.elect(command["to"])


class NoHeartbeats(Node):
    def beat(self):
        pass


class WrongStart(Node):
    def beat(self):
        self.say("heartbeats", "heartbeat", boot=self.boot, start=str(self.disk["start"] + 1))


class WrongBoot(Node):
    def beat(self):
        self.say("heartbeats", "heartbeat", boot=uuid.uuid4().hex)


class HeartbeatsOnEvents(Node):
    def beat(self):
        self.say("events", "heartbeat", boot=self.boot)


class NoNodeUp(Node):
    def announce(self):
        pass


class MalformedNodeUp(Node):
    def say(self, topic, kind, **data):
        data.pop("groupsVersion", None)
        super().say(topic, kind, **data)


class NoReports(Node):
    def report(self, is_asked=False):
        pass


class ChangesOnHeartbeats(Node):
    def say(self, topic, kind, **data):
        super().say("heartbeats" if kind == "groupObserved" else topic, kind, **data)


class NoView(Node):
    def observe(self):
        return {key: value for key, value in super().observe().items() if key != "view"}


class NoAnswers(Node):
    def say(self, topic, kind, **data):
        if not kind.startswith("command"):
            super().say(topic, kind, **data)


class NoNewStore(Node):
    def take_new_store(self):
        self.folder.mkdir()
        self.save(server=None, term=0, leader=None, applied=0)
        self.announce()


def main():
    mistakes = {each.__name__: each for each in Node.__subclasses__()}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("brokers")
    parser.add_argument("prefix", help="the prefix of the topics")
    parser.add_argument("group", type=pathlib.Path, help="the file that all nodes share")
    parser.add_argument("node")
    parser.add_argument("data", type=pathlib.Path, help="the data directory of this node")
    parser.add_argument("--founders", nargs="+", help="the first nodes of a new cluster; only for the first start of each of them")
    parser.add_argument("--mistake", choices=mistakes)
    options = parser.parse_args()
    mistakes.get(options.mistake, Node)(options).run()


if __name__ == "__main__":
    main()
