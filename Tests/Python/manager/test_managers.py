"""Tests managers as processes: killed at any moment, or two at the same time, while events are published.

At the end, this file checks the rules of the journal with the rows of the SQLite file or the records of Kafka, without
using Muster. MUSTER_TEST_KAFKA names a Kafka (host:port) for some tests. MUSTER_LONG=1 runs ten times as many rounds.
"""
import contextlib
import hashlib
import json
import os
import pathlib
import random
import re
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time
import unittest

import pytest
from fixtures.patience import PATIENCE, wait_for
from fixtures.built import MUSTER

pytestmark = [pytest.mark.step("managers-killed", "program"), pytest.mark.long]

EMBEDDED = MUSTER.with_name("EmbeddedManager")
KAFKA = os.environ.get("MUSTER_TEST_KAFKA")
ROUNDS = 1000 if os.environ.get("MUSTER_LONG") == "1" else 100
# The session timeout of managers on Kafka in milliseconds.
SESSION = 1500
POLICY = ["--heartbeat-interval", "10s", "--lease", "60s", "--removal-delay", "5m", "--stabilization", "1s",
          "--observation-interval", "1s", "--observation-age-max", "30s", "--join-policy", "open"]


class Cluster:
    """The messages of the nodes of one cluster: three voters, a new node, and restarts.

    Each restart must be decided.
    """

    def __init__(self, number):
        self.name, self.count, self.starts = f"c{number}", 0, [1, 1, 1, 1]

    def who(self, node):
        return {"cluster": self.name, "node": f"n{node + 1}", "store": hashlib.md5(f"{self.name}/{node}".encode()).hexdigest(),
                "start": str(self.starts[node])}

    def event(self, kind, data):
        self.count += 1
        return {"specversion": "1.0", "id": f"{self.name}-{self.count}", "source": "/test", "type": f"muster.{kind}.v1",
                "time": "2026-11-24T00:00:00Z", "datacontenttype": "application/json", "data": data}

    def boot(self, node):
        return hashlib.md5(f"{self.name}/{node}/{self.starts[node]}".encode()).hexdigest()

    def up(self, node):
        group = {"group": "g", "capabilities": {"startsAfterAdd": True, "seed": "raft", "learnersMax": 1}}
        return self.event("nodeUp", {**self.who(node), "boot": self.boot(node), "role": "voter", "blank": node == 3,
                                     "groupsVersion": "1", "groups": [] if node == 3 else [group]})

    def restart(self, node):
        self.starts[node] += 1
        return self.up(node)

    def observed(self):
        members = [{"node": f"n{node + 1}", "store": self.who(node)["store"], "role": "voter", "match": "100",
                    "contactAge": "0"} for node in range(3)]
        view = {"confirmed": True, "changePermitted": True, "pending": False, "version": {"term": "1", "index": "10"},
                "commit": "100", "members": members}
        return self.event("groupObserved", {**self.who(0), "groups": [
            {"group": "g", "state": "leader", "term": "1", "leader": "n1", "applied": "100", "view": view}]})

    def beats(self):
        return [self.event("heartbeat", {**self.who(node), "boot": self.boot(node)}) for node in range(4)]


class SQLite:
    """A SQLite log, read with SQL."""

    def __init__(self, folder):
        self.file = folder / "muster.db"
        self.url = f"sqlite:{self.file}"

    def records(self, *topics):
        """Topic, partition, offset, headers and value of each record, in order."""
        with contextlib.closing(sqlite3.connect(f"file:{self.file}?mode=ro", uri=True)) as base:
            rows = base.execute("SELECT topic, partition, offset, headers, value FROM records ORDER BY 1, 2, 3").fetchall()
        for topic, partition, offset, headers, value in rows:
            if topic in topics:
                value = value if isinstance(value, bytes) or value is None else value.encode()
                yield topic, partition, offset, json.loads(headers) if headers else {}, value


class Kafka:
    """A log on a real Kafka with its own prefix, read with Confluent's client."""

    def __init__(self, _):
        self.servers, self.prefix = KAFKA, f"t-{os.urandom(6).hex()}"
        self.url = f"kafka://{self.servers}/{self.prefix}"

    def records(self, *topics):
        found = []
        for message in self.messages(*topics):
            headers = {name: (value or b"").decode(errors="replace") for name, value in message.headers() or []}
            found.append((message.topic().removeprefix(f"{self.prefix}."), message.partition(), message.offset(), headers,
                          message.value()))
        return sorted(found, key=lambda record: record[:3])

    def times(self, topic):
        """The append times in milliseconds according to the broker, by partition and offset."""
        import confluent_kafka
        times = {}
        for message in self.messages(topic):
            kind, times[message.partition(), message.offset()] = message.timestamp()
            if kind != confluent_kafka.TIMESTAMP_LOG_APPEND_TIME:
                raise RuntimeError(f"{topic} has the times of who wrote, not those of the log")
        return times

    def messages(self, *topics):
        """The current records of the topics, in the order of each partition."""
        import confluent_kafka
        consumer = confluent_kafka.Consumer({
            "bootstrap.servers": self.servers, "group.id": "test", "enable.auto.commit": False, "log_level": 0,
            "enable.partition.eof": True, "isolation.level": "read_uncommitted", "allow.auto.create.topics": False,
            "auto.offset.reset": "earliest"})
        found, ends = [], {}
        for topic in topics:
            name = f"{self.prefix}.{topic}"
            for partition in consumer.list_topics(name, timeout=PATIENCE).topics[name].partitions:
                if (end := self.end(consumer, confluent_kafka.TopicPartition(name, partition))) > 0:
                    ends[name, partition] = end
        consumer.assign([confluent_kafka.TopicPartition(*place, 0) for place in ends])
        while ends:
            message = consumer.poll(PATIENCE)
            if message is None:
                raise TimeoutError("Kafka gives nothing")
            place, offset = (message.topic(), message.partition()), message.offset()
            if not message.error():
                found.append(message)
                offset += 1
            elif message.error().code() != confluent_kafka.KafkaError._PARTITION_EOF:
                raise RuntimeError(str(message.error()))
            # Later records are ignored. The last offsets may be transaction markers, which are no records.
            if place in ends and offset >= ends[place]:
                del ends[place]
        consumer.close()
        return found

    @staticmethod
    def end(consumer, partition):
        """The end of the partition. A new leader may not know it yet."""
        import confluent_kafka
        limit = time.monotonic() + PATIENCE
        while True:
            try:
                return consumer.get_watermark_offsets(partition, timeout=PATIENCE)[1]
            except confluent_kafka.KafkaException:
                if time.monotonic() > limit:
                    raise
            time.sleep(0.05)


class World:
    """A log, managers and publishers. The end of the context stops everything."""

    def __init__(self, clusters, engine=SQLite):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        self.log = engine(self.folder)
        self.environment = {**os.environ, "MUSTER_LOG": self.log.url, "MUSTER_AS": "test", "MUSTER_PARTITIONS": "4",
                            "MUSTER_KAFKA_SESSION_TIMEOUT_MS": str(SESSION)}
        self.groups = 0
        self.clusters = [Cluster(number) for number in range(clusters)]
        self.managers = []
        self.acknowledged = set()
        self.lock = threading.Lock()
        self.over = threading.Event()

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        self.over.set()
        for manager in self.managers:
            manager.kill()
            manager.wait()
        if kind:
            print((self.folder / "manager.txt").read_text()[-3000:], file=sys.stderr)
        shutil.rmtree(self.folder, ignore_errors=True)

    def start(self, command=None):
        with open(self.folder / "manager.txt", "ab") as output:
            self.managers.append(subprocess.Popen(
                command or [MUSTER, "manager", "--checkpoint-interval", "1s"], stdin=subprocess.DEVNULL, stdout=output,
                stderr=output, env=self.environment))
        return self.managers[-1]

    def stop(self, manager):
        """Stops the manager gracefully."""
        manager.send_signal(signal.SIGTERM)
        status = manager.wait(timeout=PATIENCE)
        self.managers.remove(manager)
        return status

    def kill(self, manager):
        manager.kill()
        manager.wait()
        self.managers.remove(manager)

    def run(self, *arguments, check=True, text=None):
        done = subprocess.run([MUSTER, *arguments], input=text, capture_output=True, text=True, timeout=PATIENCE,
                              env=self.environment)
        if check and done.returncode != 0:
            raise AssertionError(f"muster {' '.join(arguments)}: {done.returncode}\n{done.stdout[-2000:]}{done.stderr[-2000:]}")
        return done

    def publish(self, events, *options, dies=None):
        """Publishes events.

        They count only if all of them were acknowledged. `dies` is the time after which the publisher is killed.
        """
        writer = subprocess.Popen(
            [MUSTER, "publish", "lines", *options, "-"], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE, text=True, env=self.environment)
        timer = threading.Timer(dies, writer.kill) if dies else None
        if timer:
            timer.start()
        _, said = writer.communicate("".join(json.dumps(event) + "\n" for event in events))
        if timer:
            timer.cancel()
        if writer.returncode == 0:
            with self.lock:
                self.acknowledged.update(event["id"] for event in events if not options)
        elif not dies:
            raise AssertionError(f"the writer ended with {writer.returncode}: {said[-2000:]}")

    def found(self):
        """Creates the clusters: three voters, a running new node, and a policy."""
        for cluster in self.clusters:
            self.run("configure", "--cluster", cluster.name, *POLICY, "--no-wait")
        self.publish([event for cluster in self.clusters
                      for event in [*map(cluster.up, range(4)), cluster.observed()]])
        self.observe()

    def observe(self):
        self.publish([event for cluster in self.clusters for event in [cluster.observed(), *cluster.beats()]], "--soft")

    def keep_observing(self):
        while not self.over.wait(1):
            self.observe()

    def start_alone(self):
        """Starts a manager in its own consumer group, so that it owns all partitions."""
        self.groups += 1
        return self.start([MUSTER, "manager", "--manager-group", f"g{self.groups}", "--checkpoint-interval", "1s"])

    def wait_for_journal(self):
        """Waits until a manager has started the journal."""
        limit = time.monotonic() + PATIENCE
        while (done := self.run("clusters", check=False)).returncode:
            if time.monotonic() > limit:
                raise TimeoutError(done.stdout + done.stderr)
            time.sleep(0.05)

    def audit(self):
        return Audit(self)


class Audit:
    """The content of the log, read according to docs/reference/journal.md and the rules of the journal."""

    FORM = re.compile(rb'\{"cluster":"([^"\\]+)","seq":"([1-9][0-9]*)","previous":"([0-9a-f]{64})","decision":')

    def __init__(self, world):
        self.inputs = {(topic, partition, offset): self.named(headers, value)
                       for topic, partition, offset, headers, value in world.log.records("events", "requests")}
        # Read this before the journal: whatever is published by then was decided earlier.
        self.published = {}
        for *_, value in world.log.records("commands"):
            command = json.loads(value)
            name = f"{command['cluster']}/{command['command']}"
            self.published.setdefault(name, set()).add(json.dumps(command, sort_keys=True))
        self.accepted, self.causes, self.commands = 0, [], {}
        # The newest requested observation of each node and group, and the older ones. If an owner dies before it has
        # published an observation, its successor may publish only the newest.
        self.looks, self.asked_again = {}, set()
        # The positions and decisions of the accepted and of the void journal records.
        self.decisions, self.voided = [], []
        heads, start = {}, {}
        for _, partition, offset, _, value in world.log.records("journal"):
            if value.startswith(b'{"journal":'):
                start.setdefault(partition, hashlib.sha256(value).hexdigest())
                continue
            form = self.FORM.match(value)
            name, place, previous = form[1].decode(), int(form[2]), form[3].decode()
            decision = json.loads(value)["decision"]
            if (place - 1, previous) != heads.get(name, (0, start[partition])):
                self.voided.append((partition, offset, decision))
                continue
            heads[name] = (place, hashlib.sha256(value).hexdigest())
            self.accept(name, place, heads[name][1], decision)
            self.decisions.append((partition, offset, decision))

    @property
    def void(self):
        return len(self.voided)

    @staticmethod
    def authors(*records):
        """The managers that have written these decisions."""
        return {decision["manager"]["id"] for each in records for _, _, decision in each}

    @staticmethod
    def cause(decision):
        """The position of the decided input; None if there was none."""
        cause = decision["cause"]
        return (cause["topic"], cause["partition"], int(cause["offset"])) if "offset" in cause else None

    @staticmethod
    def named(headers, value):
        """The id and type of an event, in binary or structured mode."""
        attributes = {name.removeprefix("ce_"): text for name, text in headers.items()}
        if "cloudevents" in attributes.get("content-type", "") or not any(name.startswith("ce_") for name in headers):
            # Malformed events have no id.
            with contextlib.suppress(ValueError):
                attributes = json.loads(value or b"")
        if not isinstance(attributes, dict):
            attributes = {}
        return attributes.get("id", ""), attributes.get("type", "")

    def accept(self, name, place, own, decision):
        self.accepted += 1
        if cause := self.cause(decision):
            self.causes.append(cause)
        for index, event in enumerate(decision["events"]):
            if "command" in event and event["type"] in ("commandIssued", "observationAsked"):
                command = f"{name}/{place}:{index}:{own[:16]}"
                self.commands[command] = event["command"]
                if event["type"] == "observationAsked":
                    about = (name, event["command"]["node"], event["command"].get("group"))
                    self.asked_again.add(self.looks.get(about))
                    self.looks[about] = command

    def unpublished(self):
        """Commands that should have been published and were not."""
        return sorted(set(self.commands) - set(self.published) - self.asked_again)

    def wanting(self):
        """Inputs that should have been decided and were not. Each of them must lead to a decision."""
        news = {"muster.nodeUp.v1", "muster.configureRequested.v1"}
        decided = set(self.causes)
        return [place for place, (_, kind) in self.inputs.items() if kind in news and place not in decided]


class JournalCase(unittest.TestCase):
    """Checks for every log after its managers have finished their work."""

    def check(self, world, commands):
        """Checks that all acknowledged events exist and were decided once, and that all commands were published
        unchanged.
        """
        limit = time.monotonic() + PATIENCE
        while ((audit := world.audit()).wanting() or audit.unpublished()
               or len(audit.commands) < commands):
            self.assertLess(time.monotonic(), limit, f"not decided: {audit.wanting()[:5]}, not published: "
                            f"{[(name, audit.commands[name]) for name in audit.unpublished()[:5]]}, "
                            f"commands: {len(audit.commands)}")
            time.sleep(0.2)
            world.observe()
        self.assertEqual(len(audit.causes), len(set(audit.causes)), "an input took effect twice")
        self.assertEqual(set(), world.acknowledged - {name for name, _ in audit.inputs.values()})
        self.assertLessEqual(set(audit.published), set(audit.commands), "commands are those of accepted decisions")
        for name, meanings in audit.published.items():
            self.assertEqual(len(meanings), 1, f"{name} has two meanings")
            (published,) = map(json.loads, meanings)
            for member, value in audit.commands[name].items():
                self.assertEqual(published[member], value)
        return audit

    def replayed(self, world):
        """Checks that two processes compute the same hash of the state from the journal."""
        answers = [json.loads(world.run("replay", "-o", "json").stdout) for _ in range(2)]
        hashes = {answer["hash"] for answer in answers}
        self.assertEqual(len(hashes), 1)
        return answers[0]


class ManagerTests(JournalCase):
    def test_managers_and_writers_are_killed_at_any_moment(self):
        self.kill_at_any_moment(SQLite, ROUNDS)

    @pytest.mark.kafka
    def test_the_same_on_kafka(self):
        self.kill_at_any_moment(Kafka, ROUNDS // 4)

    def kill_at_any_moment(self, engine, rounds):
        chance = random.Random(7)
        with World(6, engine) as world:
            first = world.start_alone()
            world.wait_for_journal()
            world.found()
            observer = threading.Thread(target=world.keep_observing)
            observer.start()
            try:
                for number in range(rounds):
                    while len(world.managers) < 1 + number % 2:
                        world.start_alone()
                    cluster = chance.choice(world.clusters)
                    events = [cluster.restart(chance.choice([1, 2])) for _ in range(chance.randrange(1, 40))]
                    world.publish(events, dies=chance.uniform(0.005, 0.1) if number % 5 == 4 else None)
                    time.sleep(chance.uniform(0, 0.15))
                    world.kill(chance.choice(world.managers))
                last = world.start_alone()
                audit = self.check(world, len(world.clusters))
            finally:
                world.over.set()
                observer.join()
            self.assertEqual(world.stop(last), 0)
            self.assertIsNotNone(first.returncode)
            answer = self.replayed(world)
            print(f"{rounds} kills on {engine.__name__}: {len(audit.inputs)} inputs, {audit.accepted} decisions, "
                  f"{audit.void} void records, {len(audit.commands)} commands, state {answer['hash'][:16]}")

    def test_two_managers_decide_a_thousand_inputs_once(self):
        self.decide_twice(SQLite)

    @pytest.mark.kafka
    def test_two_managers_on_kafka_decide_a_thousand_inputs_once(self):
        self.decide_twice(Kafka)

    def decide_twice(self, engine):
        """Two managers both own all partitions, because each has its own consumer group."""
        with World(4, engine) as world:
            managers = [world.start_alone(), world.start_alone()]
            world.wait_for_journal()
            world.found()
            for _ in range(50):
                for cluster in world.clusters[:2]:
                    world.publish([cluster.restart(1 + each % 2) for each in range(10)])

            def have_both_decided():
                audit = world.audit()
                return len(audit.authors(audit.decisions, audit.voided)) == 2 or world.publish([world.clusters[0].restart(1)])

            # On a busy machine, one of them may begin late.
            wait_for("both managers decide", have_both_decided)
            world.observe()
            audit = self.check(world, len(world.clusters))
            self.assertGreaterEqual(len(audit.inputs), 1000)
            for manager in managers:
                self.assertEqual(world.stop(manager), 0)
            self.replayed(world)
            if engine is Kafka:
                self.export_by_the_guide(world)
            print(f"two managers on {engine.__name__}: {len(audit.inputs)} inputs, {audit.accepted} decisions, "
                  f"{audit.void} void records, {len(audit.commands)} commands")

    def export_by_the_guide(self, world):
        """Exports the journal with kcat and runs the script, both as described in docs/reference/journal.md."""
        guide = (pathlib.Path(__file__).parents[3] / "docs/reference/journal.md").read_text()
        script = re.search(r"```python\n(.*?)```", guide, re.S)[1]
        (line,) = re.findall(r"^kcat .*$", guide, re.M)
        command = line.replace("localhost:9092", world.log.servers).replace("muster.journal", f"{world.log.prefix}.journal")
        subprocess.run(command, shell=True, check=True, cwd=world.folder, timeout=PATIENCE)
        with open(world.folder / "journal.txt", "rb") as export:
            done = subprocess.run([sys.executable, "-c", script], stdin=export, capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(len(done.stdout.splitlines()), len(world.clusters))

    def test_a_manager_inside_another_program_does_the_same(self):
        with World(1) as world:
            embedded = world.start([EMBEDDED, world.environment["MUSTER_LOG"]])
            world.wait_for_journal()
            world.found()
            self.check(world, 1)
            # The library does not handle signals, because that is the task of the program around it. This one does not
            # handle them.
            self.assertEqual(world.stop(embedded), -signal.SIGTERM)
