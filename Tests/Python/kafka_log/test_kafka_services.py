"""Tests brokers with the limits of managed Kafka services, and accounts without administrator rights."""
import contextlib
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
import unittest
import zipfile

import pytest
import confluent_kafka
from confluent_kafka import admin as kafka_admin

from kafka_log import brokers
from fixtures.patience import PATIENCE, free_ports, wait_for
from kafka_log.test_installation import HOME, PASSWORD, TOPICS, Broker
from fixtures import built

pytestmark = [pytest.mark.step("kafka-services", "kafka"), pytest.mark.kafka]

MUSTER = str(built.MUSTER)
# Refuses what several services refuse. Only the answers for names that begin with "vague" name no setting.
POLICY = """
import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

public class ServicePolicy implements CreateTopicPolicy, AlterConfigPolicy {
    public void configure(Map<String, ?> configs) {}
    public void close() {}
    public void validate(AlterConfigPolicy.RequestMetadata request) {
        validate(new CreateTopicPolicy.RequestMetadata(request.resource().name(), null, null, null, request.configs()));
    }
    public void validate(CreateTopicPolicy.RequestMetadata request) {
        if (Integer.parseInt(java.util.Objects.toString(request.configs().get("max.message.bytes"), "0")) > 8388608)
            throw new PolicyViolationException("max.message.bytes must be at most 8388608");
        if (request.configs().containsKey("unclean.leader.election.enable"))
            throw new PolicyViolationException(
                request.topic().startsWith("vague") ? "Not allowed." : "The config unclean.leader.election.enable may not be set.");
    }
}
"""


def home_with_policy(folder):
    """The programs of Kafka with one more library."""
    home = folder / "home"
    (home / "libs").mkdir(parents=True)
    for file in pathlib.Path(HOME).iterdir():
        if file.is_file():
            (home / file.name).symlink_to(file)
    for file in pathlib.Path(HOME, "libs").iterdir():
        (home / "libs" / file.name).symlink_to(file)
    (folder / "ServicePolicy.java").write_text(POLICY)
    subprocess.run(["javac", "-cp", f"{HOME}/libs/*", "-d", folder, folder / "ServicePolicy.java"], check=True, timeout=PATIENCE)
    with zipfile.ZipFile(home / "libs/policy.jar", "w") as archive:
        archive.write(folder / "ServicePolicy.class", "ServicePolicy.class")
    return home


@unittest.skipUnless(shutil.which("javac"), "there is no Java compiler here")
class ServiceTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)
        cls.broker = Broker(cls.folder, home=home_with_policy(cls.folder), more={
            "create.topic.policy.class.name": "ServicePolicy", "alter.config.policy.class.name": "ServicePolicy",
            "message.max.bytes": "8388608"})
        cls.addClassCleanup(cls.broker.stop)

    def environment(self, prefix, at=None, **variables):
        return {**os.environ, **{f"MUSTER_KAFKA_{name}": value for name, value in variables.items()},
                "MUSTER_LOG": f"kafka://{at or self.broker.plain}/{prefix}"}

    def muster(self, *words, prefix, **more):
        return subprocess.run([MUSTER, *words], capture_output=True, text=True, timeout=PATIENCE,
                              env=self.environment(prefix, **more))

    def test_a_setting_that_the_brokers_refuse_is_left_out_and_named(self):
        for prefix in ("named", "vague"):
            with self.subTest(prefix):
                done = self.muster("topics", "create", "--partitions", "1", prefix=prefix)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertIn("warning: events, heartbeats, requests, journal", done.stderr)
                self.assertIn("the brokers' unclean.leader.election.enable=false, because they refused it", done.stderr)
                done = self.muster("topics", "check", prefix=prefix)
                self.assertEqual((done.returncode, "required settings" in done.stdout), (0, True), done.stdout + done.stderr)
        # All other settings are in effect.
        said = self.muster("topics", "describe", prefix="named").stdout
        self.assertRegex(said, r"heartbeats +segment.ms +600000\n")
        self.assertRegex(said, r"heartbeats +segment.bytes +67108864\n")
        self.assertRegex(said, r"journal +max.message.bytes +8388608\n")

    def test_a_manager_without_administrator_rights_works_on_ready_made_topics(self):
        prefix, operation = "ready", kafka_admin.AclOperation
        # As in the guide.
        compacted = {"cleanup.policy": "compact"}
        forever = {"retention.ms": "-1", "retention.bytes": "-1"}
        own = {"members": compacted, "snapshots": compacted, "journal": forever}
        names = {topic: f"{prefix}.{topic}" for topic in TOPICS}

        def make(*topics):
            for done in self.broker.admin.create_topics([kafka_admin.NewTopic(names[topic], 1, 1, config={
                    "message.timestamp.type": "LogAppendTime", "max.message.bytes": "8388608", **own.get(topic, {})})
                    for topic in topics]).values():
                done.result(PATIENCE)

        make(*TOPICS[:-1])
        for right in (operation.READ, operation.WRITE):
            self.broker.allow("bob", right, *names.values())
        self.broker.allow("bob", operation.READ, f"{prefix}.muster", kind=kafka_admin.ResourceType.GROUP)
        login = {"at": self.broker.sasl, "SECURITY_PROTOCOL": "sasl_plaintext", "SASL_MECHANISM": "PLAIN", "SASL_USERNAME": "bob",
                 "SASL_PASSWORD": PASSWORD}
        done = self.muster("manager", prefix=prefix, **login)
        self.assertEqual(done.returncode, 7, done.stderr)
        self.assertIn("the topics could not be created", done.stderr)
        make(TOPICS[-1])
        manager = subprocess.Popen([MUSTER, "manager"], env=self.environment(prefix, **login), stderr=subprocess.PIPE, text=True)
        try:
            limit = time.monotonic() + PATIENCE
            while (done := self.muster("configure", "--cluster", "c", "--removal", "observe", "--timeout", "5m", prefix=prefix,
                                       **login)).returncode:
                # The manager has not started the journal yet.
                self.assertEqual(done.returncode, 5, done.stdout + done.stderr)
                self.assertLess(time.monotonic(), limit, done.stderr)
        finally:
            manager.terminate()
            said = manager.communicate(timeout=PATIENCE)[1]
        self.assertEqual(manager.returncode, 0, said)
        (warning,) = (line for line in said.splitlines() if "warning" in line)
        self.assertIn("have settings that this user may not see without the permission DescribeConfigs", warning)
        for command in ("check", "describe"):
            self.assertEqual(self.muster("topics", command, prefix=prefix, **login).returncode, 7)
        done = self.muster("topics", "check", prefix=prefix)
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_a_restore_leaves_out_the_same_settings(self):
        backup = self.folder / "backup"
        self.assertEqual(self.muster("topics", "create", "--partitions", "1", prefix="saved").returncode, 0)
        self.assertEqual(self.muster("backup", backup, prefix="saved").returncode, 0)
        # A publisher has made the brokers create this topic.
        self.broker.admin.create_topics([kafka_admin.NewTopic("restored.events", 1, 1)])["restored.events"].result(PATIENCE)
        done = self.muster("restore", backup, prefix="restored")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("required settings", self.muster("topics", "check", prefix="restored").stdout)

    # Addresses

    def test_a_failed_first_connection_is_not_the_end(self):
        """librdkafka reports that all brokers are down when the first address of a name has failed."""
        self.assertEqual(self.muster("topics", "create", "--partitions", "1", prefix="late").returncode, 0)
        with socket.create_server(("127.0.0.1", 0)) as door:
            threading.Thread(target=self.forward, args=(door,), daemon=True).start()
            done = self.muster("topics", "list", prefix="late", at=f"127.0.0.1:{door.getsockname()[1]}")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def forward(self, door):
        """Closes the first connection, and leads the others to the broker."""
        host, port = self.broker.plain.split(":")

        def copy(source, target):
            with contextlib.suppress(OSError):
                while part := source.recv(65536):
                    target.sendall(part)
                target.shutdown(socket.SHUT_WR)

        with contextlib.suppress(OSError):
            door.accept()[0].close()
            while True:
                client = door.accept()[0]
                server = socket.create_connection((host, int(port)))
                for pair in ((client, server), (server, client)):
                    threading.Thread(target=copy, args=pair, daemon=True).start()


class SeparateControllerTests(unittest.TestCase):
    """A controller and two brokers. Only the brokers have a default for the replication."""

    def test_new_topics_get_the_replication_of_the_brokers(self):
        folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        self.addCleanup(shutil.rmtree, folder, ignore_errors=True)
        port = free_ports(3, in_a_row=True)[0]
        common = (f"controller.quorum.voters=1@127.0.0.1:{port}\ncontroller.listener.names=CONTROLLER\n"
                  "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT\ngroup.initial.rebalance.delay.ms=0\n"
                  "auto.create.topics.enable=false\n")
        (folder / "version").write_text("4.3")
        (folder / "1.properties").write_text(
            f"{common}node.id=1\nprocess.roles=controller\nlisteners=CONTROLLER://127.0.0.1:{port}\nlog.dirs={folder}/1\n")
        for number in (2, 3):
            (folder / f"{number}.properties").write_text(
                f"{common}node.id={number}\nprocess.roles=broker\nlisteners=PLAINTEXT://127.0.0.1:{port + number - 1}\n"
                f"advertised.listeners=PLAINTEXT://127.0.0.1:{port + number - 1}\nlog.dirs={folder}/{number}\n"
                "default.replication.factor=2\noffsets.topic.replication.factor=1\n")
        for number in (1, 2, 3):
            brokers.Brokers.tool("kafka-tool", "kafka.tools.StorageTool", "format", "--cluster-id", "MkU3OEVBNTcwNTJENDM2Qk", "--config",
                                 folder / f"{number}.properties")
        for number in (1, 2, 3):
            brokers.Brokers.tool("kafka-broker", folder, number)
            self.addCleanup(os.kill, int((folder / f"{number}.pid").read_text()), signal.SIGKILL)
        servers = f"127.0.0.1:{port + 1}"
        admin = kafka_admin.AdminClient({"bootstrap.servers": servers, "log_level": 0})

        def are_up():
            with contextlib.suppress(confluent_kafka.KafkaException):
                # It is asked again.
                return len(admin.list_topics(timeout=5).brokers) == 2

        wait_for("both brokers", are_up)
        done = subprocess.run([MUSTER, "topics", "create", "--partitions", "1", "--log", f"kafka://{servers}/m"], capture_output=True,
                              text=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stderr)
        found = admin.list_topics(timeout=PATIENCE).topics
        self.assertEqual({len(found[f"m.{topic}"].partitions[0].replicas) for topic in TOPICS}, {2})
