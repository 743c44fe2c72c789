"""Tests that each TLS client trusts only the authorities that it was given.

The server's authority is one of the system's. The tests run in a mount namespace, so the real ones stay as they are.
"""
import pathlib
import socket
import ssl
import subprocess
import threading
import unittest

import pytest
from fixtures.built import MUSTER
from fixtures.patience import wait_for
from kafka_controllers.harness import KraftMuster
from runner import apart

pytestmark = pytest.mark.step("tls-trust", "program")

SYSTEM = pathlib.Path("/etc/ssl/certs")


class Server:
    """Notes for each connection whether the client has accepted the certificate."""

    def __init__(self, pem):
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(pem)
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.address, self.trusted = f"127.0.0.1:{self.socket.getsockname()[1]}", []
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            try:
                connection, _ = self.socket.accept()
            except OSError:
                return
            try:
                with self.context.wrap_socket(connection, server_side=True):
                    self.trusted.append(True)
            except OSError as error:
                if getattr(error, "reason", None) == "TLSV1_ALERT_UNKNOWN_CA":
                    self.trusted.append(False)


@pytest.mark.apart(namespaces=apart.MOUNTS)
class TrustTests(unittest.TestCase):
    def setUp(self):
        apart.require(apart.MOUNTS)
        self.muster = self.enterContext(KraftMuster())
        self.folder = self.muster.folder
        for name in ("private", "public"):
            self.openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", f"/CN={name}", "-addext", "subjectAltName=IP:127.0.0.1",
                         "-out", f"{name}.crt", "-keyout", f"{name}.key")
        self.openssl("pkcs12", "-export", "-nokeys", "-in", "private.crt", "-out", "private.p12", "-passout", "pass:secret")
        self.private, public = self.folder / "private.crt", (self.folder / "public.crt").read_text()
        (self.folder / "server.pem").write_text((self.folder / "public.key").read_text() + public)
        system = self.folder / "system"
        system.mkdir()
        (system / "public.pem").write_text(public)
        self.openssl("rehash", system)
        (system / "ca-certificates.crt").write_text(public)
        subprocess.run(["mount", "--bind", system, SYSTEM], check=True)
        # The agents still run then, and may have a certificate open.
        self.addCleanup(subprocess.run, ["umount", "--lazy", SYSTEM], check=True)
        for name in ("SSL_CERT_FILE", "SSL_CERT_DIR"):
            self.muster.environment.pop(name, None)

    def openssl(self, *arguments):
        subprocess.run(["openssl", *arguments], cwd=self.folder, check=True, capture_output=True)

    def check(self, start, unnamed, **named):
        """A client trusts the server with the unnamed authorities of the system, and with none of the named ones."""
        for name, setting in {"system": unnamed, **named}.items():
            with self.subTest(name):
                server = Server(self.folder / "server.pem")
                self.addCleanup(server.socket.close)
                start(name, server.address, setting)
                wait_for("the client has connected twice", lambda server=server: len(server.trusted) > 1)
                self.assertEqual(set(server.trusted), {name == "system"})

    def agent(self, name, *options):
        self.muster.start(name, [MUSTER, "agent", "--cluster", name, *options])

    def test_the_agent_of_a_kafka_controller(self):
        self.check(lambda name, address, setting: self.muster.beside(name, 1, address, f"security.protocol=SSL\n{setting}\n"), "",
                   pem=f"ssl.truststore.location={self.private}",
                   pkcs12=f"ssl.truststore.location={self.folder}/private.p12\nssl.truststore.password=secret",
                   inline="ssl.truststore.certificates=" + self.private.read_text().replace("\n", "\\n"))

    def test_the_agent_of_etcd(self):
        def start(name, address, setting):
            self.agent(name, "--node", "e1", "--data", self.folder / f"data-{name}", "--etcd", f"https://{address}",
                       "--etcd-peer", f"https://{address}", "--observe-every", "100ms", *setting)

        self.check(start, [], named=["--tls-authority", self.private])

    def test_an_observer(self):
        self.check(lambda name, address, setting: self.agent(name, "--watch", f"n1=https://{address}", "--watch-every", "1s", *setting), [],
                   named=["--tls-authority", self.private])

    def test_the_log_on_kafka(self):
        def start(name, address, setting):
            self.muster.start(name, [MUSTER, "manager", "--log", f"kafka://{address}/muster", "-X", "security.protocol=ssl", *setting])

        self.check(start, [], file=["-X", f"ssl.ca.location={self.private}"], inline=["-X", f"ssl.ca.pem={self.private.read_text()}"])
