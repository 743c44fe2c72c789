"""Tests a log on Kafka beside clients with default settings, and beside tools that change its topics."""
import json
import os
import subprocess
import uuid
from collections.abc import Callable

import confluent_kafka
import kafka
import pytest
from confluent_kafka.admin import NewPartitions, NewTopic
from fixtures.patience import PATIENCE, wait_for

from kafka_log import test_kafka
from kafka_log.brokers import Ticker

pytestmark = [pytest.mark.step("kafka-neighbours", "kafka"), pytest.mark.kafka]

TOPICS = ("events", "heartbeats", "requests", "journal", "commands", "members", "snapshots", "quarantine")


def event(kind: str, node: str, **more: object) -> str:
    """A structured event as ordinary programs write it."""
    identity = uuid.uuid5(uuid.NAMESPACE_DNS, node).hex
    data = {"cluster": "plain", "node": node, "store": identity, "start": "1", "boot": identity, **more}
    return json.dumps({"specversion": "1.0", "id": uuid.uuid4().hex, "source": "/plain", "type": f"muster.{kind}.v1",
                       "time": "2006-01-02 15:04:05+0000", "data": data})


class NeighbourTests(test_kafka.KafkaCase):
    def name(self, topic: str) -> str:
        return f"{self.world.log.prefix}.{topic}"

    def piped(self, *command: str) -> Callable[[str], object]:
        """A producer that reads lines."""
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(process.communicate)
        return lambda text: os.write(process.stdin.fileno(), text.encode() + b"\n")

    def producers(self) -> dict[str, Callable[[str], object]]:
        servers, topic = self.world.log.servers, self.name("heartbeats")
        confluent, python = self.producer(), kafka.KafkaProducer(bootstrap_servers=servers)
        self.addCleanup(python.close)
        self.addCleanup(confluent.flush)
        return {
            "confluent-unkeyed": lambda text: confluent.produce(topic, text),
            "confluent-keyed": lambda text: confluent.produce(topic, text, key="confluent-keyed"),
            "kafka-python": lambda text: python.send(topic, text.encode()),
            "kcat": lambda text: subprocess.run(["kcat", "-P", "-b", servers, "-t", topic], input=text, text=True, check=True),
            "java": self.piped("java", "-cp", f"{os.environ['KAFKA_HOME']}/libs/*", "org.apache.kafka.tools.ConsoleProducer",
                               "--bootstrap-server", servers, "--topic", topic),
        }

    def beats(self) -> list[tuple[int, str]]:
        return [(record[1], json.loads(record[-1])["data"]["node"]) for record in self.world.log.records("heartbeats")
                if b'"/plain"' in record[-1]]

    def statuses(self) -> dict[str, str]:
        done = self.world.run("nodes", "--cluster", "plain", "-o", "json", check=False)
        return {node["node"]: node["status"] for node in json.loads(done.stdout)["nodes"]} if done.returncode == 0 else {}

    def test_default_producers_are_heard_by_two_managers(self) -> None:
        self.world.start()
        wait_for("both managers work", lambda: [bool(each["partitions"]) for each in json.loads(
            self.world.run("managers", "-o", "json").stdout)["managers"]] == [True, True])
        producers = self.producers()
        for node in producers:
            up = event("nodeUp", node, role="voter", blank=True, groupsVersion="1", groups=[], zone=None, engine=None)
            self.send(self.producer(), [], up, key=node.encode())
        # Only heartbeats can bring them back.
        wait_for("all are down", lambda: self.statuses() == dict.fromkeys(producers, "down"))
        with Ticker(0.2, lambda: [send(event("heartbeat", node)) for node, send in producers.items()]):
            wait_for("several partitions are used", lambda: len({place for place, _ in self.beats()}) > 1)
            wait_for("all are up", lambda: self.statuses() == dict.fromkeys(producers, "up"))
        self.assertEqual(list(self.world.log.records("quarantine")), [])

    def test_managers_continue_when_all_topics_get_more_partitions(self) -> None:
        count = len(self.admin.list_topics(self.name("journal"), PATIENCE).topics[self.name("journal")].partitions)
        for done in self.admin.create_partitions([NewPartitions(self.name(topic), count + 3) for topic in TOPICS]).values():
            done.result(PATIENCE)
        wait_for("the brokers show it", lambda: self.world.run("topics", "check").stdout.count(f"{count + 3} partitions") == len(TOPICS))
        self.world.run("configure", "--cluster", "before", "--timeout", "10m")
        self.world.stop(self.world.managers[0])
        self.world.start()
        for name in "abcdef":
            self.world.run("configure", "--cluster", name, "--timeout", "10m")
            self.world.run("why", "1", "--cluster", name)
        self.world.run("verify")
        self.world.run("doctor")
        self.assertLess(max(record[1] for record in self.world.log.records("journal")), count)

    def test_a_retention_on_the_journal_is_reported_while_managers_run(self) -> None:
        self.put("journal", "retention.ms", "86400000")
        wait_for("status names it", lambda: json.loads(self.world.run("status", "-o", "json", check=False).stdout)["unsafeSettings"] == 1)
        self.assertIn("journal has retention.ms=86400000", self.world.run("status", "-o", "json", check=False).stdout)
        wait_for("the manager logs it", lambda: "journal has retention.ms=86400000" in (self.world.folder / "manager.txt").read_text())
        self.assertIsNone(self.world.managers[0].poll())

    def test_the_advice_for_a_topic_that_a_client_has_created_again_works(self) -> None:
        self.world.stop(self.world.managers[0])

        def delete() -> None:
            self.admin.delete_topics([self.name("heartbeats")])[self.name("heartbeats")].result(PATIENCE)
            wait_for("it is gone", lambda: self.name("heartbeats") not in self.admin.list_topics(timeout=PATIENCE).topics)

        delete()
        self.admin.create_topics([NewTopic(self.name("heartbeats"), 1, 1)])[self.name("heartbeats")].result(PATIENCE)

        def advises() -> bool:
            done = self.world.run("status", "-o", "json", check=False)
            return done.returncode != 0 and "delete it" in done.stdout + done.stderr

        wait_for("status advises to delete it", advises)
        delete()
        self.world.run("topics", "create")
        self.world.run("topics", "check")

    def test_a_journal_whose_records_were_deleted_is_a_loss(self) -> None:
        self.world.stop(self.world.managers[0])
        heads = self.world.folder / "heads.txt"
        heads.write_text(self.world.run("verify", "-o", "name").stdout)
        partitions = self.admin.list_topics(self.name("journal"), PATIENCE).topics[self.name("journal")].partitions
        ends = [confluent_kafka.TopicPartition(self.name("journal"), number, confluent_kafka.OFFSET_END) for number in partitions]
        for done in self.admin.delete_records(ends).values():
            done.result(PATIENCE)
        self.assertEqual(self.world.run("verify", "--expect-from", str(heads), check=False).returncode, 9)
