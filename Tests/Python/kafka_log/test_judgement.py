"""Tests on a real broker that managers and commands judge a log alike, and that each role can do its job."""
import contextlib
import itertools
import json
import os
import pathlib
import subprocess
import tempfile
import threading
import time
import unittest
import urllib.error
import urllib.request

import confluent_kafka
import pytest
from confluent_kafka import admin as kafka_admin
from fixtures import built
from fixtures.patience import PATIENCE, free_ports, wait_for
from serving.served_log import event, identity, node_up

from kafka_log.test_installation import PASSWORD, Broker

pytestmark = [pytest.mark.step("kafka-judgement", "kafka"), pytest.mark.kafka]

MUSTER = str(built.MUSTER)
RIGHT = kafka_admin.AclOperation
PREFIXES = (f"j{number}" for number in itertools.count())
FOLDER: tempfile.TemporaryDirectory
BROKER: Broker


def setUpModule() -> None:
    global BROKER, FOLDER
    FOLDER = tempfile.TemporaryDirectory(prefix="muster-judgement-")
    BROKER = Broker(pathlib.Path(FOLDER.name), {"group.initial.rebalance.delay.ms": "0", "auto.create.topics.enable": "true"})
    unittest.addModuleCleanup(FOLDER.cleanup)
    unittest.addModuleCleanup(BROKER.stop)


def finish(futures: dict) -> None:
    for future in futures.values():
        future.result(PATIENCE)


class LogCase(unittest.TestCase):
    """A new log with one partition."""

    def setUp(self) -> None:
        self.prefix = next(PREFIXES)
        self.folder = pathlib.Path(FOLDER.name, self.prefix)
        self.folder.mkdir()
        self.producer = confluent_kafka.Producer({"bootstrap.servers": BROKER.plain})
        self.muster("topics", "create", "--partitions", "1")

    def environment(self, user: str | None = None, prefix: str | None = None) -> dict[str, str]:
        login = {"SECURITY_PROTOCOL": "sasl_plaintext", "SASL_MECHANISM": "PLAIN", "SASL_USERNAME": user, "SASL_PASSWORD": PASSWORD}
        variables = {f"MUSTER_KAFKA_{name}": value for name, value in login.items()} if user else {}
        log = f"kafka://{BROKER.sasl if user else BROKER.plain}/{prefix or self.prefix}"
        return {**os.environ, **variables, "MUSTER_LOG": log, "MUSTER_CLUSTER": "c"}

    def muster(self, *words: object, code: int | None = 0, **log: str) -> str:
        done = subprocess.run([MUSTER, *map(str, words)], capture_output=True, text=True, timeout=PATIENCE, cwd=self.folder,
                              env=self.environment(**log), check=False)
        if code is not None:
            self.assertEqual(done.returncode, code, f"{words}: {done.stdout}{done.stderr}")
        return done.stdout if "json" in words else " ".join((done.stdout + done.stderr).split())

    def start(self, *words: str, **log: str) -> subprocess.Popen:
        with open(self.folder / f"{words[0]}.txt", "ab") as output:
            process = subprocess.Popen([MUSTER, *words], stdout=output, stderr=output, env=self.environment(**log))
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def manage(self, *policy: str, **log: str) -> subprocess.Popen:
        self.port = free_ports(1)[0]
        manager = self.start("manager", "--listen", f"127.0.0.1:{self.port}", "--allow-short-removal-delay", **log)
        self.muster("configure", "--timeout", "5m", *(policy or ("--removal", "observe")), **log)
        return manager

    def get(self, path: str) -> tuple[int, str]:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with opener.open(f"http://127.0.0.1:{self.port}{path}", timeout=PATIENCE) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            with error:
                return error.code, error.read().decode()

    def say(self, topic: str, kind: str, **data: object) -> None:
        self.producer.produce(f"{self.prefix}.{topic}", key="c", value=json.dumps(event(kind, **data)))
        self.assertEqual(self.producer.flush(PATIENCE), 0)

    def announce(self, node: str) -> None:
        self.say("events", "nodeUp", **identity(node), role="voter", blank=False, groupsVersion="1", groups=[{"group": "g"}])

    def run_group(self, *nodes: str) -> set[str]:
        """Lets the nodes report a group that the first one leads. A node that is taken out of the result falls silent."""
        living, is_over = set(nodes), threading.Event()

        def report(topic: str) -> None:
            members = [{"node": node, "role": "voter", "match": 9, "contactAge": 0 if node in living else 600_000} for node in nodes]
            view = {"confirmed": True, "changePermitted": True, "pending": False, "version": {"term": 1, "index": 1}, "commit": 9, "members": members}
            for node in sorted(living.copy()):
                own = {"state": "leader", "view": view} if node == nodes[0] else {"state": "follower"}
                self.say("heartbeats", "heartbeat", **identity(node))
                self.say(topic, "groupObserved", **identity(node), groups=[{"group": "g", "term": 1, "leader": nodes[0], "applied": 9, **own}])

        def repeat() -> None:
            while not is_over.wait(0.5):
                report("heartbeats")

        for node in nodes:
            self.announce(node)
        report("events")
        thread = threading.Thread(target=repeat)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(is_over.set)
        self.muster("wait", "--for", "group/g=healthy", "--timeout", "5m")
        return living

    def end_of(self, topic: str) -> int:
        place = confluent_kafka.TopicPartition(f"{self.prefix}.{topic}", 0)
        return BROKER.admin.list_offsets({place: kafka_admin.OffsetSpec.latest()})[place].result(PATIENCE).offset


class JudgementTests(LogCase):
    def assert_suspended(self, words: str, status_code: int = 3) -> None:
        """The manager's readiness, its metrics and the three commands all tell of it."""
        wait_for("the manager is not ready", lambda: self.get("/readyz")[0] == 503, every=0.5)
        self.assertIn(words, self.get("/readyz?verbose")[1])
        self.assertIn("muster_log_suspended 1", self.get("/metrics")[1])
        self.assertIn(words, self.muster("status", code=status_code))
        self.assertIn(words, self.muster("doctor", code=3))
        self.assertIn(words, self.muster("topics", "check", code=3))

    def assert_resumed(self) -> None:
        wait_for("the manager is ready", lambda: self.get("/readyz")[0] == 200, every=0.5)
        self.assertIn("muster_log_suspended 0", self.get("/metrics")[1])
        self.muster("doctor")

    def test_a_journal_without_its_beginning_gets_no_decision_and_restores_to_the_whole(self) -> None:
        manager = self.manage()
        self.muster("backup", "backup")
        self.muster("configure", "--stabilization", "17s")
        heads = self.muster("verify", "-o", "json")
        finish(BROKER.admin.delete_records([confluent_kafka.TopicPartition(f"{self.prefix}.journal", 0, 2)]))
        self.assert_suspended("its start is gone", status_code=4)
        end = self.end_of("journal")
        self.announce("late")
        self.muster("pause", "--timeout", "5s", code=4)
        self.assertEqual((self.end_of("journal"), manager.poll()), (end, None))

        self.muster("backup", "another", code=4)
        self.muster("backup", "backup")
        restored = next(PREFIXES)
        self.muster("restore", "backup", prefix=restored)
        self.assertIn("17", json.dumps(json.loads(self.muster("policy", "-o", "json", prefix=restored))))
        self.assertEqual(self.head(self.muster("verify", "--file", "backup", "-o", "json")), self.head(heads))

    @staticmethod
    def head(verified: str) -> object:
        return [(each["cluster"], each["head"]) for each in json.loads(verified)["clusters"]]

    def test_a_backup_takes_no_records_of_another_journal_without_a_beginning(self) -> None:
        self.manage()
        self.muster("backup", "backup")
        end, other = self.end_of("journal"), next(PREFIXES)
        self.muster("topics", "create", "--partitions", "1", prefix=other)
        self.manage(prefix=other)
        self.muster("configure", "--stabilization", "17s", prefix=other)
        finish(BROKER.admin.delete_records([confluent_kafka.TopicPartition(f"{other}.journal", 0, end)]))
        self.assertIn("do not follow", self.muster("backup", "backup", prefix=other, code=6))
        self.muster("backup", "backup")

    def test_a_cancel_behind_an_open_transaction_counts(self) -> None:
        self.manage("--removal", "act", "--lease", "3s", "--heartbeat-interval", "1s", "--removal-delay", "10s", "--voters-min", "3")
        living = self.run_group("n1", "n2", "n3", "n4")
        other = confluent_kafka.Producer({"bootstrap.servers": BROKER.plain, "transactional.id": self.prefix, "transaction.timeout.ms": 600_000})
        other.init_transactions(PATIENCE)
        living.remove("n4")
        wait_for("its removal is scheduled", lambda: "n4" in self.muster("removals"), every=0.5)
        # The delay ends before a judgement takes this transaction for a long one.
        other.begin_transaction()
        other.produce(f"{self.prefix}.requests", value="of another service", partition=0)
        other.flush(PATIENCE)
        cancel = self.start("cancel", "n4", "--valid-for", "10m", "--timeout", "10m")
        self.assert_suspended("an open transaction of another client blocks the inputs in requests 0")
        due = json.loads(self.muster("node", "n4", "-o", "json"))["removalDue"]
        wait_for("the delay is over", lambda: json.loads(self.muster("status", "-o", "json", code=3))["asOf"] > due, every=1)
        other.abort_transaction(PATIENCE)
        self.assertEqual(cancel.wait(PATIENCE), 0, (self.folder / "cancel.txt").read_text())
        self.assert_resumed()
        self.assertEqual(self.end_of("commands"), 0)

    def test_a_consumer_in_the_group_of_the_managers_is_named(self) -> None:
        self.manage()
        # The first member id gets the partition, and this one sorts before all others.
        stranger = confluent_kafka.Consumer({"bootstrap.servers": BROKER.plain, "group.id": f"{self.prefix}.muster", "client.id": "0",
                                             "partition.assignment.strategy": "range", "enable.auto.commit": False})
        with contextlib.closing(stranger):
            stranger.subscribe([f"{self.prefix}.journal"])
            wait_for("it has the partition", lambda: stranger.poll(0.1) is None and stranger.assignment())
            self.assert_suspended(f"--group {self.prefix}.muster")
        self.assert_resumed()
        self.muster("configure", "--stabilization", "17s")

    def test_members_that_retention_deletes_are_a_warning(self) -> None:
        self.manage()
        change = kafka_admin.ConfigResource(kafka_admin.ResourceType.TOPIC, f"{self.prefix}.members")
        change.add_incremental_config(kafka_admin.ConfigEntry("cleanup.policy", "compact,delete",
                                                              incremental_operation=kafka_admin.AlterConfigOpType.SET))
        finish(BROKER.admin.incremental_alter_configs([change]))
        wait_for("the manager sees it", lambda: 'muster_log_findings{aspect="settings"} 1' in self.get("/metrics")[1], every=0.5)
        for command in (["topics", "check"], ["doctor"], ["status"]):
            self.assertIn("until the topic is empty", self.muster(*command))
        self.assertEqual(self.get("/readyz")[0], 200)

    def test_a_restore_corrects_the_topics_that_publishers_have_created(self) -> None:
        self.prefix = next(PREFIXES)
        self.muster("topics", "create", "--partitions", "3")
        self.manage().terminate()
        self.muster("backup", "backup")
        self.prefix = next(PREFIXES)
        self.say("heartbeats", "heartbeat", **identity("n1"))
        self.announce("n1")
        in_half_an_hour = int(time.time() + 1800) * 1000
        fact = event("nodeUp", **identity("n2"), role="voter", blank=True, groupsVersion="1", groups=[])
        self.producer.produce(f"{self.prefix}.events", key="c", value=json.dumps(fact), timestamp=in_half_an_hour)
        self.assertEqual(self.producer.flush(PATIENCE), 0)
        self.muster("restore", "backup")
        self.assertIn("have the required settings", self.muster("topics", "check"))
        self.manage("--stabilization", "17s")
        wait_for("both facts are decided", lambda: self.muster("nodes", "-o", "name").startswith("n1 n2"), every=0.5)
        status = json.loads(self.muster("status", "-o", "json", code=None))
        self.assertLessEqual(status["lastDecision"], status["asOf"])
        self.assertEqual(status["quarantined"], 0)

    def test_a_gap_in_one_partition_costs_the_clusters_of_the_others_nothing(self) -> None:
        self.prefix = next(PREFIXES)
        self.muster("topics", "create", "--partitions", "2")
        self.manage()
        self.muster("backup", "backup")
        self.muster("configure", "--stabilization", "17s")
        self.muster("configure", "--stabilization", "18s", "--cluster", "a")
        self.muster("configure", "--stabilization", "19s", "--cluster", "d")
        heads = dict(self.head(self.muster("verify", "-o", "json")))
        finish(BROKER.admin.delete_records([confluent_kafka.TopicPartition(f"{self.prefix}.journal", 1, confluent_kafka.OFFSET_END)]))
        self.assertIn("except for partition 1", self.muster("backup", "backup", code=6))
        kept = dict(self.head(self.muster("verify", "--file", "backup", "-o", "json")))
        self.assertEqual(kept, {cluster: heads[cluster] for cluster in ("a", "c")})

    def test_hidden_inputs_of_another_partition_are_only_a_notice_for_a_cluster(self) -> None:
        self.prefix = next(PREFIXES)
        self.muster("topics", "create", "--partitions", "2")
        self.manage()
        self.muster("configure", "--stabilization", "19s", "--cluster", "d")
        other = confluent_kafka.Producer({"bootstrap.servers": BROKER.plain, "transactional.id": self.prefix, "transaction.timeout.ms": 600_000})
        other.init_transactions(PATIENCE)
        other.begin_transaction()
        self.addCleanup(other.abort_transaction, PATIENCE)
        other.produce(f"{self.prefix}.requests", value="of another service", partition=1)
        other.flush(PATIENCE)
        advice = f"describe-producers --topic {self.prefix}.requests --partition 1"
        wait_for("status names it", lambda: advice in self.muster("status", "--cluster", "c"), every=1)
        status = json.loads(self.muster("status", "--cluster", "d", "-o", "json", code=3))
        self.assertEqual([each["health"] for each in status["clusters"]], ["troubled"])


class RoleTests(LogCase):
    AUDITOR = (["log"], ["why", "n1"], ["why", "g"], ["why", "2"], ["at", "2"], ["diff", "1", "2"], ["replay"], ["verify", "--journal-only"],
               ["clusters"], ["policy"], ["backup", "backup"], ["members"], ["members", "--at", "now"], ["nodes"])
    READER = (["status"], ["groups"], ["removals"], ["verify"], ["backtest", "--policy", "policy.yaml"], ["nodes"], ["node", "n1"], ["changes"], ["commands"],
              ["doctor"], ["managers"], ["wait", "--for", "group/g=healthy"], ["remove", "n4", "--dry-run"], ["backup", "--inputs", "inputs"])
    OPERATOR = (["configure", "--stabilization", "3s"], ["hold", "n4"], ["release", "n4"], ["pause"], ["resume"], ["permit", "n4"])

    def allow(self, user: str, right: kafka_admin.AclOperation, *topics: str) -> None:
        BROKER.allow(user, right, *(f"{self.prefix}.{topic}" for topic in topics))

    def run_all(self, user: str, commands: tuple[list[str], ...]) -> None:
        for words in commands:
            with self.subTest(user=user, command=words):
                self.muster(*words, user=user)

    def test_each_role_runs_its_commands_with_the_rights_of_the_guide(self) -> None:
        self.manage("--removal", "observe", "--voters-min", "3")
        self.run_group("n1", "n2", "n3", "n4")
        (self.folder / "policy.yaml").write_text("removal-delay: 10m\n")
        self.allow("carol", RIGHT.READ, "journal", "snapshots")
        self.allow("bob", RIGHT.READ, "journal", "snapshots", "events", "requests", "heartbeats")
        self.run_all("carol", self.AUDITOR)
        self.run_all("bob", self.AUDITOR + self.READER)
        self.muster("pause", user="bob", code=7)
        self.allow("bob", RIGHT.WRITE, "requests")
        self.run_all("bob", self.OPERATOR)

    def test_a_topic_that_a_reader_may_not_see_is_not_called_missing(self) -> None:
        self.manage()
        self.allow("bob", RIGHT.READ, "journal", "snapshots", "events", "requests", "heartbeats")
        for words, code in ((["topics", "check"], 7), (["doctor"], 0), (["status"], 0)):
            said = self.muster(*words, user="bob", code=code)
            self.assertIn("a name that this user may not see", said)
            self.assertNotRegex(said, "does not exist|no such topic")

    def test_a_service_publishes_and_reads_its_commands_with_the_rights_of_the_guide(self) -> None:
        self.manage("--join-policy", "open", "--stabilization", "2s")
        self.run_group("n1", "n2", "n3")
        self.allow("carol", RIGHT.WRITE, "events", "heartbeats")
        self.allow("carol", RIGHT.READ, "commands", "members")
        login = {"bootstrap.servers": BROKER.sasl, "security.protocol": "sasl_plaintext", "sasl.mechanism": "PLAIN", "sasl.username": "carol",
                 "sasl.password": PASSWORD}
        producer = confluent_kafka.Producer({**login, "enable.idempotence": True})
        consumer = self.enterContext(contextlib.closing(confluent_kafka.Consumer({**login, "group.id": "unused", "enable.auto.commit": False})))
        consumer.assign([confluent_kafka.TopicPartition(f"{self.prefix}.commands", 0, confluent_kafka.OFFSET_BEGINNING)])
        producer.produce(f"{self.prefix}.events", json.dumps(node_up("n4")))

        def command() -> dict | None:
            producer.produce(f"{self.prefix}.heartbeats", json.dumps(event("heartbeat", **identity("n4"))))
            record = consumer.poll(0.5)
            return json.loads(record.value()) if record is not None and not record.error() else None

        self.assertEqual(wait_for("a command comes", command)["action"], "startMember")

    def test_an_agent_works_with_the_rights_of_the_guide(self) -> None:
        self.manage()
        self.allow("bob", RIGHT.WRITE, "events", "heartbeats")
        self.allow("bob", RIGHT.READ, "commands", "members")
        self.allow("bob", RIGHT.DESCRIBE, "journal")
        hooks = self.folder / "hooks"
        hooks.mkdir(mode=0o755)
        (hooks / "observe").write_text("#!/bin/sh\necho '{\"blank\":true}'\n")
        (hooks / "observe").chmod(0o755)
        self.start("agent", "--node", "n1", "--data", str(self.folder / "data"), "--hooks", str(hooks), user="bob")
        self.muster("wait", "--for", "node/n1=up", "--timeout", "5m")
