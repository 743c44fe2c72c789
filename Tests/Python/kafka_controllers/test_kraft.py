"""Tests agents beside simulated controllers of Kafka: wrong servers, logins, and changes without an answer."""
import contextlib
import re
import socket
import ssl
import subprocess
import unittest

import pytest
from fixtures.patience import closed_port, wait_for
from kafka_controllers.strange_kafka import ADD, CLUSTER, StrangeKafka
from kafka_controllers.harness import DISKS, KraftMuster

pytestmark = pytest.mark.step("kafka-controllers", "program")

POLICY = ["--heartbeat-interval", "500ms", "--lease", "10m", "--removal-delay", "1h", "--observation-interval", "500ms", "--observation-age-max", "10m",
          "--stabilization", "500ms", "--voters-min", "1", "--change-limit", "10m", "--backoff-min", "100ms"]


def login(mechanism, password):
    return (f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism={mechanism}\nsasl.jaas.config=org.apache.kafka.common.security.Module required \\\n"
            f'  username="muster,=" \\\n  password="{password}";\n')


class RefusalTests(unittest.TestCase):
    def test_the_agent_says_what_is_wrong_with_a_controller_and_changes_nothing(self):
        users = {"muster,=": "right"}
        cases = [
            ("static", StrangeKafka(1, DISKS[1], "static"), "", "the controllers are a static quorum, whose members cannot be changed; upgrade it with "
             "`kafka-features.sh --bootstrap-server HOST:PORT upgrade --feature kraft.version=1`, after all servers run Kafka 4.1 or later"),
            ("other-kafka", StrangeKafka(1, DISKS[1], cluster="other"), "", f"it belongs to the Kafka cluster other, and the disk of this node to {CLUSTER}"),
            ("other-server", StrangeKafka(2, DISKS[2]), "", "this is the server 2 of Kafka, and the node's is 1"),
            ("other-disk", StrangeKafka(1, DISKS[2]), "", "the controller 1 runs on another disk"),
            ("broker", StrangeKafka(1, DISKS[1], "broker"), "", "this is the listener of a broker"),
            ("silent", StrangeKafka(1, DISKS[1], "silent"), "", "it does not answer in time"),
            ("old", StrangeKafka(1, DISKS[1], "old"), "", "Muster needs the controllers of Kafka 3.9 or later"),
            ("garbage", StrangeKafka(1, DISKS[1], "garbage"), "", "the answer"),
            ("address", StrangeKafka(1, DISKS[1], "address"), "", "the controller 1 has no valid address: 127.0.0.1:"),
            ("huge", StrangeKafka(1, DISKS[1], "huge"), "", "it does not speak Kafka's protocol"),
            ("password", StrangeKafka(1, DISKS[1], users=users), login("PLAIN", "wrong"), "it refuses the login of muster,=: Authentication failed"),
            ("scram", StrangeKafka(1, DISKS[1], users=users, mechanism="SCRAM-SHA-256"), login("SCRAM-SHA-256", "wrong"), "it refuses the login"),
            ("mechanism", StrangeKafka(1, DISKS[1], users=users, mechanism="SCRAM-SHA-512"), login("PLAIN", "right"),
             "it does not accept sasl.mechanism PLAIN, only SCRAM-SHA-512"),
            ("no-login", StrangeKafka(1, DISKS[1], users=users), "", "it may expect TLS or a login (security.protocol)"),
            ("no-tls", StrangeKafka(1, DISKS[1]), "security.protocol=SSL\n", "no TLS connection is possible (security.protocol)"),
        ]
        with contextlib.ExitStack() as stack:
            muster = stack.enter_context(KraftMuster())
            said = {name: muster.beside(name, 1, stack.enter_context(kafka).address, properties) for name, kafka, properties, _ in cases}
            for name, kafka, _, sentence in cases:
                with self.subTest(name):
                    wait_for(f"{name} is explained", lambda: sentence in said[name].read_text())
                    self.assertEqual(kafka.changes, [])

    def test_a_stopped_controller_is_no_reason_to_join_and_a_combined_one_is_named(self):
        with KraftMuster() as muster, StrangeKafka(1, DISKS[1], "combined", "joins") as kafka:
            combined = muster.beside("combined", 1, kafka.address)
            stopped = muster.beside("stopped", 1, f"127.0.0.1:{closed_port()}")
            wait_for("the stop is told", lambda: "no controller listens at" in stopped.read_text())
            for sentence in ("the controller 1 is also a broker, so Muster never stops or clears it",
                             "a removed controller makes itself a voter again; set controller.quorum.auto.join.enable=false"):
                wait_for(sentence, lambda: sentence in combined.read_text())
            muster.wait("combined", "node/controller-1=member")
            removal = ("remove", "controller-1", "--cluster", "combined")
            warning = r"(?s)makes\s+itself\s+a\s+voter\s+again.*keeps\s+a\s+removed\s+controller\s+registered"
            wait_for("the removal warns before it begins",
                     lambda: re.search(warning, muster.run(*removal, "--no-wait", check=False).stderr))

    def test_the_options_are_checked_before_anything_starts(self):
        with KraftMuster() as muster:
            data = muster.folder / "empty"
            data.mkdir()
            agent = ["agent", "--cluster", "c", "--data", data]
            for more, sentence in (
                    (["--kafka-controller", "host"], "--kafka-controller needs HOST:PORT, not host"),
                    (["--kafka-controller", "h:1"], "is not formatted, so the number of the controller is unknown"),
                    (["--kafka-config", "x"], "--kafka-config is given without --kafka-controller"),
                    (["--kafka-controller", "h:1", "--kafka-config", data / "none"], "No such file"),
                    (["--kafka-controller", "h:1", "--etcd", "http://h:1"], "either --etcd or --kafka-controller")):
                with self.subTest(sentence):
                    self.assertIn(sentence, muster.run(*agent, *more, check=False).stderr)


class ClientFileTests(unittest.TestCase):
    def test_client_files_are_read_as_people_save_them(self):
        text = login("PLAIN", "it's")
        files = {
            "windows": text.replace("\n", "\r\n").encode(), "mark": text.encode("utf-8-sig"), "utf-16": text.encode("utf-16"),
            "colons": text.replace("=SASL", " : SASL").replace("mechanism=", "mechanism ").encode(),
            "comments": b"# umlauts: \xe4\xf6\n! more\n\n" + text.encode(), "one-line": text.replace(" \\\n", "").encode(),
            "escaped": text.replace("\"it's\"", "\"it\\u0027s\"").replace("=org", "\\\n   = org").encode(),
        }
        with KraftMuster() as muster, StrangeKafka(1, DISKS[1], users={"muster,=": "it's"}) as kafka:
            for name, content in files.items():
                muster.beside(name, 1, kafka.address, content)
            for name in files:
                with self.subTest(name):
                    muster.wait(name, "node/controller-1=member")


class TLSTests(unittest.TestCase):
    def setUp(self):
        self.muster = self.enterContext(KraftMuster())
        self.folder = self.muster.folder
        self.certificate("server", "subjectAltName=IP:127.0.0.1")
        self.certificate("agent", "extendedKeyUsage=clientAuth")
        self.certificate("elsewhere", "subjectAltName=DNS:elsewhere.example")

    def openssl(self, *arguments):
        subprocess.run(["openssl", *arguments], cwd=self.folder, check=True, capture_output=True)

    def certificate(self, name, extension):
        """Creates a certificate and its key, as PEM files and as PKCS #12 stores with the password `secret`."""
        self.openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", f"/CN={name}", "-addext", extension,
                     "-out", f"{name}.crt", "-keyout", f"{name}.key")
        (self.folder / f"{name}.pem").write_text((self.folder / f"{name}.key").read_text() + (self.folder / f"{name}.crt").read_text())
        self.openssl("pkcs12", "-export", "-in", f"{name}.pem", "-out", f"{name}.p12", "-passout", "pass:secret")
        self.openssl("pkcs12", "-export", "-nokeys", "-in", f"{name}.crt", "-out", f"{name}-trust.p12", "-passout", "pass:secret")

    def controller(self, name):
        """A controller with TLS that accepts only the agent's certificate."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / f"{name}.pem")
        context.load_verify_locations(self.folder / "agent.crt")
        context.verify_mode = ssl.CERT_REQUIRED
        return self.enterContext(StrangeKafka(1, DISKS[1], tls=context))

    def properties(self, **values):
        return "security.protocol=SSL\n" + "".join(f"ssl.{name.replace('_', '.')}={value}\n" for name, value in values.items())

    def test_stores_and_certificates_of_each_form_open_a_connection(self):
        def inline(name, line_end="\\n"):
            return (self.folder / name).read_text().strip().replace("\n", line_end)

        kafka, at = self.controller("server"), self.folder
        files = {
            "pem": self.properties(truststore_location=at / "server.crt", keystore_location=at / "agent.pem"),
            "pkcs12": self.properties(truststore_location=at / "server-trust.p12", truststore_password="secret",
                                      keystore_location=at / "agent.p12", keystore_password="secret"),
            "inline": self.properties(truststore_certificates=inline("server.crt"), keystore_certificate_chain=inline("agent.crt"),
                                      keystore_key=inline("agent.key")),
            "continued": self.properties(truststore_certificates=inline("elsewhere.crt", " \\\n  ") + " " + inline("server.crt", " \\\n  "),
                                         keystore_certificate_chain=inline("agent.crt", " \\\n"), keystore_key=inline("agent.key", " ")),
        }
        for name, content in files.items():
            self.muster.beside(name, 1, kafka.address, content)
        for name in files:
            with self.subTest(name):
                self.muster.wait(name, "node/controller-1=member")

    def test_a_server_that_is_not_trusted_is_refused(self):
        at, own = self.folder, {"keystore_location": self.folder / "agent.pem"}
        server, elsewhere = self.controller("server"), self.controller("elsewhere")
        trust = {"truststore_location": at / "elsewhere.crt"}
        for name, kafka in (("unknown", server), ("elsewhere", elsewhere)):
            with self.subTest(name):
                said = self.muster.beside(name, 1, kafka.address, self.properties(**trust, **own))
                wait_for("it is refused", lambda said=said: "its certificate is not trusted" in said.read_text())
        self.muster.beside("unchecked", 1, elsewhere.address, self.properties(**trust, **own, endpoint_identification_algorithm=""))
        self.muster.wait("unchecked", "node/controller-1=member")


class ChangeTests(unittest.TestCase):
    def test_a_controller_joins_with_each_login(self):
        for mechanism in ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"):
            with self.subTest(mechanism), KraftMuster() as muster:
                users = {"muster,=": "it's"}
                with StrangeKafka(1, DISKS[1], users=users, mechanism=mechanism) as leader, \
                        StrangeKafka(2, DISKS[2], users=users, mechanism=mechanism, leader=leader) as other:
                    self.join(muster, leader, other, login(mechanism, "it's"))
                    wait_for("controller-2 is added", lambda leader=leader: leader.changes)
                    muster.wait("kafka", "saga/controller-2=ended")
                    self.assertEqual([(kind, cluster, seat) for kind, cluster, _, seat in leader.changes], [("add", CLUSTER, (2, DISKS[2]))])

    def test_a_change_that_ends_with_a_time_out_is_observed_and_not_repeated(self):
        self.is_observed_and_not_repeated("late")

    def test_a_change_whose_leader_resigns_is_observed_and_not_repeated(self):
        self.is_observed_and_not_repeated("resigns")

    def test_a_controller_joins_a_quorum_that_does_not_name_its_version(self):
        with KraftMuster() as muster, StrangeKafka(1, DISKS[1], "3.9.0") as leader, StrangeKafka(2, DISKS[2], "3.9.0", leader=leader) as other:
            self.join(muster, leader, other)
            wait_for("controller-2 is added", lambda: len(leader.voters) == 2)

    def is_observed_and_not_repeated(self, fault):
        with KraftMuster() as muster, StrangeKafka(1, DISKS[1], fault) as leader, StrangeKafka(2, DISKS[2], leader=leader) as other:
            self.join(muster, leader, other)
            wait_for("the change was sent", lambda: leader.changes)
            wait_for("its outcome is unknown", lambda: "commandInDoubt" in muster.run("log", "--cluster", "kafka").stdout)
            wait_for("the group is observed", lambda: "observationAsked" in muster.run("log", "--cluster", "kafka").stdout)
            leader.carry_out(ADD, leader.changes[0][3])
            muster.wait("kafka", "saga/controller-2=ended")
            self.assertEqual(len(leader.changes), 1)

    def test_members_that_change_before_the_log_grows_are_reported_with_the_next_version(self):
        with KraftMuster() as muster, StrangeKafka(1, DISKS[1], "idle") as leader, StrangeKafka(2, DISKS[2], leader=leader) as other:
            def reports():
                return re.findall(r"configuration(?:Observed|Disputed)", muster.run("log", "--cluster", "kafka").stdout)

            self.join(muster, leader, other)
            wait_for("the learner was added within the first version", lambda: len(reports()) > 1)
            self.assertEqual(leader.changes, [])
            leader.faults.remove("idle")
            muster.wait("kafka", "saga/controller-2=ended")
            self.assertEqual(len(leader.voters), 2)
            self.assertEqual(set(reports()), {"configurationObserved"})

    def test_each_listener_is_sent_with_its_own_address(self):
        with KraftMuster() as muster, StrangeKafka(1, DISKS[1]) as leader, StrangeKafka(2, DISKS[2], leader=leader) as other:
            for each in (leader, other):
                first = self.enterContext(socket.create_server(("127.0.0.1", 0), backlog=1000)).getsockname()[1]
                # The agents use the second one. The first one listens on all interfaces.
                each.listeners = {"PEERS": f":{first}", "ADMIN": each.address}
                each.listed = {"PEERS": f"127.0.0.1:{first}", "ADMIN": each.address}
            self.join(muster, leader, other)
            wait_for("controller-2 is added", lambda: leader.added)
            self.assertEqual(leader.added, [other.listed])

    def test_no_proof_relies_on_a_voter_that_only_the_leader_cannot_call(self):
        def removal():
            done = muster.run("remove", "controller-1", "--cluster", "kafka", "--dry-run", "-o", "json", check=False)
            return done.returncode, done.stdout

        with KraftMuster() as muster, StrangeKafka(1, DISKS[1]) as leader, StrangeKafka(2, DISKS[2], leader=leader) as second, \
                StrangeKafka(3, DISKS[3], leader=leader) as third:
            for each in (second, third):
                leader.carry_out(ADD, (each.id, each.disk))
            for each in (leader, second, third):
                muster.beside("kafka", each.id, each.address)
                muster.wait("kafka", f"node/controller-{each.id}=member")
            muster.run("configure", "--cluster", "kafka", *POLICY)
            # With `localhost`, each controller would call itself.
            for address, reason in ((f"127.0.0.1:{closed_port()}", "nobody can be reached"), (leader.address, "another server of Kafka listens")):
                with self.subTest(reason):
                    third.listed = None
                    wait_for("the leader may leave", lambda: removal()[0] == 0)
                    third.listed = {"CONTROLLER": address}
                    sentence = f"controller-3 advertises {address} as CONTROLLER, where {reason}"
                    wait_for("it is named", lambda sentence=sentence: sentence in muster.run("status", "-o", "json", check=False).stdout)
                    wait_for("the leader may not leave", lambda: '"quorumAfter"' in removal()[1])

    def join(self, muster, leader, other, properties=""):
        muster.beside("kafka", 1, leader.address, properties)
        muster.wait("kafka", "node/controller-1=member", "group/controllers=leader")
        muster.run("configure", "--cluster", "kafka", *POLICY)
        muster.beside("kafka", 2, other.address, properties)
        muster.wait("kafka", "node/controller-2=up")
        muster.run("add", "controller-2", "--cluster", "kafka", "--no-wait")
