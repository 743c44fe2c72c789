"""Tests wrong settings between the program and the brokers. Each must be reported in one sentence.

The test starts a broker with three listeners: one without protection, one with TLS, and one with passwords and
permissions.
"""
import atexit
import os
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile
import threading
import unittest
import unittest.mock

import pytest
import confluent_kafka
from confluent_kafka import admin as kafka_admin

from kafka_log import brokers
from fixtures.patience import PATIENCE, closed_port, free_ports, wait_for
from fixtures import built

pytestmark = [pytest.mark.step("kafka-installations", "kafka"), pytest.mark.kafka]

MUSTER = str(built.MUSTER)
HOME = os.environ.get("KAFKA_HOME", "")
# The C library of a machine that knows no host.
NO_HOST = """
#include <netdb.h>
int getaddrinfo(const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **list) { return EAI_NONAME; }
"""
PASSWORD, WRONG = "correct horse battery", "a wrong guess"
TOPICS = ("events", "heartbeats", "requests", "journal", "commands", "members", "snapshots", "quarantine")
LINE = ('{"specversion":"1.0","id":"1","source":"/t","type":"muster.nodeReportedUp.v1","time":"2026-11-24T00:00:00Z",'
        '"data":{"cluster":"orders","node":"n1","observer":"o","reason":"r"}}\n')


def certificate(folder):
    """Creates a key and a self-signed certificate for the loopback address."""
    key, pem = folder / "key.pem", folder / "certificate.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", pem, "-days", "2",
                    "-subj", "/CN=127.0.0.1", "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
    # Both are in one keystore, because Kafka reads them from one PEM file.
    (folder / "keystore.pem").write_text(key.read_text() + pem.read_text())
    return pem, folder / "keystore.pem"


class Broker:
    """A Kafka broker with three listeners: plain for an anonymous superuser, TLS, and SASL with permissions.

    `more` has further settings, `further` the address and the protocol of other listeners by name, and `home` is another
    folder with the programs of Kafka.
    """

    def __init__(self, folder, more=None, further=None, home=None):
        self.home = home or HOME
        self.certificate, keystore = certificate(folder)
        port = free_ports(101, in_a_row=True)[0]
        self.plain, self.tls, self.sasl = (f"127.0.0.1:{port + index}" for index in range(3))
        login = "org.apache.kafka.common.security.plain.PlainLoginModule required"
        users = " ".join(f'user_{name}="{PASSWORD}"' for name in ("alice", "bob", "carol"))
        others = {"TLS": (self.tls, "SSL"), "SASL": (self.sasl, "SASL_PLAINTEXT"), **(further or {})}
        public = f"PLAINTEXT://{self.plain}" + "".join(f",{name}://{address}" for name, (address, _) in others.items())
        settings = {
            "listeners": f"{public},CONTROLLER://127.0.0.1:{port + 100}", "advertised.listeners": public,
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"
                                              + "".join(f",{name}:{protocol}" for name, (_, protocol) in others.items()),
            "listener.name.tls.ssl.keystore.type": "PEM",
            "listener.name.tls.ssl.keystore.location": str(keystore),
            "listener.name.sasl.sasl.enabled.mechanisms": "PLAIN",
            "listener.name.sasl.plain.sasl.jaas.config": f"{login} {users};",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:ANONYMOUS;User:alice",
            **(more or {}),
        }
        options = [word for name, value in settings.items() for word in ("--set", f"{name}={value}")]
        said = subprocess.run([f"{self.home}/kafka-start", "--port", str(port), "--dir", str(folder / "kafka"), *options],
                              capture_output=True, text=True, timeout=PATIENCE)
        if said.returncode != 0:
            raise RuntimeError(said.stderr[-3000:])
        self.folder = said.stdout.split()[1]
        # If the test is interrupted, no other cleanup runs.
        atexit.register(self.stop)
        self.admin = kafka_admin.AdminClient({"bootstrap.servers": self.plain})

    def stop(self):
        atexit.unregister(self.stop)
        subprocess.run([f"{self.home}/kafka-stop", self.folder, "--delete"], check=True, capture_output=True, timeout=PATIENCE)

    def allow(self, user, operation, *topics, kind=kafka_admin.ResourceType.TOPIC):
        rights = [kafka_admin.AclBinding(kind, topic, kafka_admin.ResourcePatternType.LITERAL, f"User:{user}", "*", operation,
                                         kafka_admin.AclPermissionType.ALLOW) for topic in topics]
        for done in self.admin.create_acls(rights).values():
            done.result(PATIENCE)


class InstallationTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)
        cls.broker = Broker(cls.folder)
        cls.addClassCleanup(cls.broker.stop)
        cls.number = 0
        (cls.folder / "right").write_text(PASSWORD + "\n")

    def setUp(self):
        type(self).number += 1
        self.prefix = f"i{self.number}"
        done = self.muster("topics", "create", "--partitions", "1")
        self.assertEqual(done.returncode, 0, done.stderr)

    def environment(self, at=None, prefix=None, **variables):
        log = f"kafka://{at or self.broker.plain}/{prefix or self.prefix}"
        return {**os.environ, **{f"MUSTER_KAFKA_{name}": value for name, value in variables.items()}, "MUSTER_LOG": log}

    def muster(self, *words, text=None, **more):
        return subprocess.run([MUSTER, *words], capture_output=True, text=True, timeout=PATIENCE, input=text,
                              env=self.environment(**more))

    def assert_fails(self, done, code, *parts):
        """Checks that the command printed one error with these words, and its exit code.

        Before that, a service says what it works on, with the level `notice`.
        """
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        lines = [line for line in done.stderr.splitlines() if not re.match(r"  |\S+ notice ", line)]
        self.assertEqual(len(lines), 1, done.stderr)
        for part in parts:
            self.assertIn(part, lines[0])
        self.assertNotIn("%3|", done.stderr)

    # Connection errors

    def test_a_wrong_host(self):
        # No name server is asked.
        library = self.folder / "names.so"
        subprocess.run(["cc", "-shared", "-fPIC", "-x", "c", "-", "-o", library], input=NO_HOST, text=True, check=True, timeout=PATIENCE)
        with unittest.mock.patch.dict(os.environ, LD_PRELOAD=str(library)):
            done = self.muster("nodes", at="no-such-host.invalid:9092")
        self.assert_fails(done, 4, "no-such-host.invalid", "resolve")

    def test_a_closed_port(self):
        closed = f"127.0.0.1:{closed_port()}"
        self.assert_fails(self.muster("nodes", at=closed), 4, closed, "Connection refused")

    def test_a_port_that_never_answers(self):
        with socket.socket() as silent:
            silent.bind(("127.0.0.1", 0))
            silent.listen()
            done = self.muster("nodes", at=f"127.0.0.1:{silent.getsockname()[1]}")
        self.assert_fails(done, 4, "does not answer")

    def test_a_manager_says_it_too(self):
        self.assert_fails(self.muster("manager", at=f"127.0.0.1:{closed_port()}"), 4, "Connection refused")

    def test_tls_and_plain_text_mixed_up(self):
        self.assert_fails(self.muster("nodes", at=self.broker.tls), 4, "SSL listener")
        self.assert_fails(self.muster("nodes", SECURITY_PROTOCOL="ssl"), 4, "SSL")

    def test_a_certificate_that_nobody_vouches_for(self):
        done = self.muster("nodes", at=self.broker.tls, SECURITY_PROTOCOL="ssl")
        self.assert_fails(done, 4, "certificate")

    # Users and permissions

    def login(self, user, password=PASSWORD):
        return {"at": self.broker.sasl, "SECURITY_PROTOCOL": "sasl_plaintext", "SASL_MECHANISM": "PLAIN", "SASL_USERNAME": user,
                "SASL_PASSWORD": password}

    def sasl(self, *words, user, password=PASSWORD, **more):
        return self.muster(*words, **self.login(user, password), **more)

    def test_wrong_credentials(self):
        done = self.sasl("nodes", user="alice", password=WRONG)
        self.assert_fails(done, 7, "uthentication")
        self.assertNotIn(WRONG, done.stdout + done.stderr)

    def test_a_secret_from_the_environment_or_a_file(self):
        self.assertEqual(self.sasl("topics", "list", user="alice").returncode, 0)
        words = ["-X", "security.protocol=sasl_plaintext", "-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=alice",
                 "-X", f"sasl.password.file={self.folder / 'right'}"]
        done = self.muster("topics", "list", *words, at=self.broker.sasl)
        self.assertEqual(done.returncode, 0, done.stderr)
        file = self.folder / "muster.yaml"
        file.write_text(f"log: kafka://{self.broker.sasl}/{self.prefix}\nkafka:\n  security.protocol: sasl_plaintext\n"
                        f"  sasl.mechanism: PLAIN\n  sasl.username: alice\n  sasl.password: {PASSWORD}\n")
        environment = {name: value for name, value in os.environ.items() if name != "MUSTER_LOG"}
        done = subprocess.run([MUSTER, "topics", "list", "--config", file], capture_output=True, text=True, timeout=PATIENCE,
                              env=environment)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_no_secret_is_shown(self):
        done = self.muster("config", "show", "--origin", "-o", "json", SASL_PASSWORD=PASSWORD, SSL_KEY_PASSWORD=PASSWORD)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn(PASSWORD, done.stdout)
        self.assertIn("sasl.password=(hidden)", done.stdout)
        for user in (f"alice:{PASSWORD}", f"alice:{PASSWORD}/b"):
            done = self.muster("nodes", at=f"{user}@{self.broker.sasl}")
            self.assert_fails(done, 64, "names a user")
            self.assertNotIn(PASSWORD, done.stdout + done.stderr)
        done = self.muster("nodes", "-X", f"sasl.password={PASSWORD}")
        self.assert_fails(done, 64, "secret on the command line")
        self.assertNotIn(PASSWORD, done.stdout + done.stderr)
        done = self.muster("nodes", "-X", "sasl.password.file=/nonexistent")
        self.assert_fails(done, 64, "/nonexistent", "No such file")

    def test_topics_without_rights(self):
        done = self.sasl("nodes", user="bob")
        self.assert_fails(done, 7, "may not be seen")
        done = self.sasl("manager", user="bob")
        self.assert_fails(done, 7)

    def test_rights_of_a_service_and_of_an_auditor(self):
        operation = kafka_admin.AclOperation
        self.broker.allow("bob", operation.WRITE, f"{self.prefix}.events")
        done = self.sasl("publish", "lines", "-", user="bob", text=LINE)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_fails(self.sasl("nodes", user="bob"), 7, "journal may not be seen")
        for name in ("data", "hooks"):
            (self.folder / name).mkdir(mode=0o755)
        done = self.sasl("agent", "--cluster", "c", "--node", "n1", "--data", str(self.folder / "data"), "--hooks",
                         str(self.folder / "hooks"), user="bob")
        self.assert_fails(done, 7, "journal may not be seen")
        self.broker.allow("carol", operation.READ, *(f"{self.prefix}.{topic}" for topic in ("journal", "snapshots")))
        done = self.sasl("clusters", user="carol")
        self.assertEqual(done.returncode, 0, done.stderr)
        # A topic without read permission must not look empty.
        for words, topic in ((["status"], "events"), (["verify"], "events"), (["quarantine", "list"], "quarantine")):
            done = self.sasl(*words, user="carol")
            self.assertEqual(done.returncode, 7, done.stdout + done.stderr)
            self.assertIn(f"{self.prefix}.{topic} may not be seen", done.stderr)
        self.broker.allow("carol", operation.READ, *(f"{self.prefix}.{topic}" for topic in ("events", "requests", "heartbeats")))
        done = self.sasl("status", user="carol")
        self.assertEqual(done.returncode, 0, done.stderr)
        done = self.sasl("publish", "lines", "-", user="carol", text=LINE)
        self.assertIn(done.returncode, (4, 7), done.stderr)

    def test_a_manager_that_could_only_stand_idle_says_why_and_ends(self):
        done = self.muster("manager", "-X", "session.timeout.ms=10")
        self.assert_fails(done, 4, "session.timeout.ms=10", "group.min.session.timeout.ms")
        # Only producers have this problem.
        for words in (["manager"], ["publish", "lines", "-"]):
            self.assert_fails(self.muster(*words, "-X", "retries=0", text=LINE), 64, "retries")
        stranger = confluent_kafka.Consumer({"bootstrap.servers": self.broker.plain, "group.id": f"{self.prefix}.muster",
                                             "partition.assignment.strategy": "roundrobin"})
        taken = []
        stranger.subscribe([f"{self.prefix}.events"], on_assign=lambda *_: taken.append(True))
        while not taken:
            stranger.poll(0.1)
        done = self.muster("manager")
        stranger.close()
        self.assert_fails(done, 4, f"the consumer group {self.prefix}.muster is in use by other programs", "--manager-group")

    def test_the_rights_of_a_manager_are_those_of_the_guide(self):
        operation, topics = kafka_admin.AclOperation, [f"{self.prefix}.{topic}" for topic in TOPICS]

        def allow(user, *operations):
            for each in operations:
                self.broker.allow(user, each, *topics)

        def allow_group(user):
            self.broker.allow(user, operation.READ, f"{self.prefix}.muster", kind=kafka_admin.ResourceType.GROUP)

        allow("bob", operation.READ, operation.WRITE, operation.DESCRIBE_CONFIGS)
        self.assert_fails(self.sasl("manager", user="bob"), 7, f"consumer group {self.prefix}.muster may not be read")
        allow("carol", operation.READ, operation.DESCRIBE_CONFIGS)
        allow_group("carol")
        self.assert_fails(self.sasl("manager", user="carol"), 7, "may write to none of its topics")
        allow_group("bob")
        manager = subprocess.Popen([MUSTER, "manager"], env=self.environment(**self.login("bob")), stderr=subprocess.PIPE, text=True)
        try:
            done = self.muster("configure", "--cluster", "c", "--removal", "observe", "--timeout", "5m")
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        finally:
            manager.terminate()
            said = manager.communicate(timeout=PATIENCE)[1]
        self.assertEqual(manager.returncode, 0, said)
        self.assertNotIn("warning", said)

    # Content of the topics

    def test_a_prefix_that_does_not_exist(self):
        said = 'no topic of Muster that begins with "slip."'
        for words in (["nodes"], ["status"], ["publish", "lines", "-"], ["remove", "n1", "--cluster", "c"]):
            self.assert_fails(self.muster(*words, prefix="slip", text=""), 4, said)
        done = self.muster("doctor", prefix="slip")
        self.assertEqual(done.returncode, 4, done.stdout + done.stderr)
        self.assertRegex(done.stdout, f"log +failed .*{said}")
        self.assertNotIn("slip.journal", self.broker.admin.list_topics(timeout=PATIENCE).topics)

    def test_a_journal_whose_start_is_gone(self):
        name = f"{self.prefix}.journal"
        place = confluent_kafka.TopicPartition(name, 0, 1)
        for done in self.broker.admin.delete_records([place]).values():
            done.result(PATIENCE)
        for words in (["nodes"], ["manager"], ["replay"]):
            self.assert_fails(self.muster(*words), 4, "journal partition 0", "its start is gone")

    def test_a_record_larger_than_the_topic_takes(self):
        change = kafka_admin.ConfigResource(kafka_admin.ResourceType.TOPIC, f"{self.prefix}.events")
        change.add_incremental_config(kafka_admin.ConfigEntry(
            "max.message.bytes", "2000", incremental_operation=kafka_admin.AlterConfigOpType.SET))
        for done in self.broker.admin.incremental_alter_configs([change]).values():
            done.result(PATIENCE)
        event = ('{"specversion":"1.0","id":"1","source":"/t","type":"muster.nodeReportedUp.v1",'
                 '"time":"2026-11-24T00:00:00Z","data":{"cluster":"orders","node":"n1","observer":"o","reason":"r","note":"%s"}}\n')
        # Random data, because it must not become smaller by compression.
        done = self.muster("publish", "lines", "-", text=event % os.urandom(4000).hex())
        self.assert_fails(done, 4, "is too large", "its topic has a lower limit")
        self.assertRegex(done.stderr, r"a record of 8\d\d\d bytes")
        done = self.muster("publish", "lines", "-", text=event % "fits")
        self.assertEqual(done.returncode, 0, done.stderr)

    # Topics

    def test_every_property_that_muster_depends_on_is_refused(self):
        for name, value in (("acks", "1"), ("enable.idempotence", "false"), ("isolation.level", "read_committed"),
                            ("auto.offset.reset", "earliest"), ("group.id", "g"), ("bootstrap.servers", "x:1"),
                            ("partition.assignment.strategy", "cooperative-sticky"), ("transactional.id", "t"),
                            ("statistics.interval.ms", "0"), ("delivery.report.only.error", "true"), ("enabled_events", "1"),
                            ("group.instance.id", "m"), ("allow.auto.create.topics", "true")):
            self.assert_fails(self.muster("nodes", "-X", f"{name}={value}"), 64, name, "because")
        self.assert_fails(self.muster("nodes", "-X", "no.such.thing=1"), 64, "no.such.thing")
        self.assert_fails(self.muster("nodes", "-X", "socket.timeout.ms=soon"), 64, "socket.timeout.ms")

    def test_check_says_what_differs_and_what_it_costs(self):
        done = self.muster("topics", "check")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("have the required settings", done.stdout)
        admin = self.broker.admin
        for done in admin.delete_topics([f"{self.prefix}.commands", f"{self.prefix}.events"]).values():
            done.result(PATIENCE)
        for done in admin.create_topics([kafka_admin.NewTopic(
                f"{self.prefix}.events", 3, 1, config={"message.timestamp.type": "LogAppendTime", "retention.ms": "60000"}
                )]).values():
            done.result(PATIENCE)
        done = wait_for("the advice", lambda: "advice" in (done := self.muster("topics", "check")).stdout and done)
        self.assertEqual(done.returncode, 3, done.stdout)
        self.assertRegex(done.stdout, r"commands +missing +no such topic")
        self.assertRegex(done.stdout, r"events +advice +retention.ms=60000 +retention.ms=604800000 or more +a manager that was")
        done = self.muster("topics", "describe", "-o", "json")
        self.assertIn(f'"{self.prefix}.events"', done.stdout)

    def test_the_doctor_looks_at_everything(self):
        done = self.muster("doctor", "--write")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for check in ("log", "versions", "topics", "rights", "clock", "journal", "lag", "quarantine"):
            self.assertRegex(done.stdout, re.compile(rf"^{check} +ok ", re.MULTILINE))
        done = self.sasl("doctor", "--write", user="bob", password=WRONG)
        self.assertEqual(done.returncode, 7, done.stdout + done.stderr)
        self.assertRegex(done.stdout, r"log +failed .*uthentication")


class LonelyBrokerTests(unittest.TestCase):
    def test_a_manager_that_no_group_takes_in_says_so_and_goes_on(self):
        # By default, Kafka needs three brokers for this topic. Then a single broker cannot coordinate consumer groups.
        lonely = brokers.Brokers(1, None, "offsets.topic.replication.factor=3")
        self.addCleanup(lonely.end)
        manager = subprocess.Popen([MUSTER, "manager", "-X", "session.timeout.ms=1500", "--log", f"kafka://{lonely.servers}/m"],
                                   stderr=subprocess.PIPE, text=True)
        self.addCleanup(manager.communicate)
        self.addCleanup(manager.kill)
        limit = threading.Timer(PATIENCE, manager.kill)
        limit.start()
        self.addCleanup(limit.cancel)
        said = "this manager could not join the consumer group m.muster yet; check that the brokers can"
        self.assertTrue(any(said in line for line in manager.stderr))
        self.assertIsNone(manager.poll())
