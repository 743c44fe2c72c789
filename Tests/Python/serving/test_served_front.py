"""Tests what stands between a client and the served log: certificates, keys, proxies, and clients without a credential."""
import contextlib
import http.client
import json
import pathlib
import select
import socket
import socketserver
import ssl
import subprocess
import threading
import time
import typing
import unittest

import pytest
from fixtures import built
from fixtures.patience import PATIENCE, free_ports, wait_for

from serving.served_log import (
    WAIT,
    ServedLog,
    event,
    identity,
    node_up,
    script,
    token_of,
)

pytestmark = pytest.mark.step("https-front", "serving")

MUSTER = str(built.MUSTER)


class FrontCase(unittest.TestCase):
    def setUp(self) -> None:
        self.log = self.enterContext(ServedLog(MUSTER))

    def begin(self, *options: object) -> pathlib.Path:
        """Starts a manager, and returns the credential of a reader."""
        self.manager = self.log.serve("manager", "--partitions", "1", *options)
        return self.log.credential("reader", "rita")

    def file(self, text: str) -> pathlib.Path:
        path = self.log.folder / "other.credential"
        path.write_text(text)
        return path


class CertificateTests(FrontCase):
    def issue(self, days: int, name: str = "server") -> None:
        """Replaces a certificate with one that ends in so many days. The key stays."""
        folder = self.log.folder
        request = subprocess.check_output(["openssl", "req", "-new", "-key", f"{name}.key", "-subj", f"/CN={name}"], cwd=folder)
        (folder / "names").write_text("subjectAltName=IP:127.0.0.1\n")
        subprocess.run(["openssl", "x509", "-req", "-CA", "authority.pem", "-CAkey", "authority.key", "-days", str(days), "-extfile", "names",
                        "-out", "new.pem"], input=request, cwd=folder, check=True, capture_output=True)
        (folder / "new.pem").rename(folder / f"{name}.pem")

    def get(self, path: str, by: pathlib.Path | None = None) -> tuple[int, str]:
        """Asks as a probe does, which does not check the certificate."""
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection("127.0.0.1", self.log.port, timeout=PATIENCE, context=context)
        with contextlib.closing(connection), contextlib.suppress(OSError):
            connection.request("GET", path, headers={"Authorization": f"Bearer {token_of(by)}"} if by else {})
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        return 0, ""

    def test_the_end_of_a_certificate_is_announced_and_named(self) -> None:
        self.log.certificate("authority", "-days", 400)
        self.log.certificate("server")
        self.issue(90)
        self.log.start("manager", MUSTER, "manager", "--partitions", "1", "--serve-log", f"127.0.0.1:{self.log.port}",
                       "--listen-certificate", "server.pem", "--listen-key", "server.key")
        wait_for("the server is ready", lambda: self.get("/readyz")[0] == 200)
        node = self.file(self.log.credential("node", "n1").read_text() + "authority: authority.pem\n")
        reader = self.log.credential("reader", "rita")
        self.assertNotIn("certificate", self.log.muster("doctor", by=node).stdout + self.get("/readyz?verbose", reader)[1])

        self.issue(15)
        wait_for("the server warns", lambda: "expires in 14 days" in self.log.said("manager"))
        self.assertRegex(self.get("/readyz?verbose", reader)[1], "^ok: .*expires in 14 days")
        self.assertRegex(self.log.muster("doctor", by=node).stdout, r"certificate +warning .*expires in 14 days")
        wait_for("doctor warns on the manager's machine", lambda: "expires in 14 days" in self.log.muster("doctor").stdout)
        (line,) = (line for line in self.get("/metrics", reader)[1].splitlines() if line.startswith("muster_certificate_expiry"))
        self.assertAlmostEqual(float(line.split()[1]), time.time() + 15 * 86400, delta=3600)

        self.issue(-1)
        wait_for("the server is not ready", lambda: self.get("/readyz")[0] == 503)
        self.assertIn("has expired", self.get("/readyz?verbose", reader)[1])
        self.assertIn("the server's certificate has expired", self.log.muster("doctor", by=node, code=4).stdout)

        self.issue(90)
        wait_for("the server is ready again", lambda: self.get("/readyz")[0] == 200)
        self.log.muster("doctor", by=node)

    def test_the_end_of_a_client_certificate_is_announced_and_named(self) -> None:
        self.log.certificate("authority", "-days", 400)
        self.begin("--listen-authority", "authority.pem")
        node = self.file(self.log.credential("node", "n1", "--certificate-name", "client").read_text())
        self.log.certificate("client")
        self.issue(15, "client")
        self.assertRegex(self.log.muster("doctor", by=node).stdout, r"credential +warning .*expires in 1[45] days")
        self.issue(-1, "client")
        self.assertIn("the client's certificate has expired", self.log.muster("doctor", by=node, code=7).stdout)

    def test_the_key_changes_as_in_the_guide_while_an_agent_runs(self) -> None:
        old = self.begin()
        node = self.log.credential("node", "n1")
        for name in ("n1", "hooks"):
            (self.log.folder / name).mkdir(mode=0o700)
        (self.log.folder / "hooks/observe").write_text("""#!/bin/sh\necho '{"blank":true}'\n""")
        (self.log.folder / "hooks/observe").chmod(0o700)
        agent = self.log.start("agent", MUSTER, "agent", "--log", self.log.url, "--credential", node, "--cluster", "c", "--node", "n1",
                               "--data", "n1", "--hooks", "hooks", "--beat-every", "200ms")
        self.log.muster("wait", "-c", "c", "--for", "node/n1=up", *WAIT)
        self.log.muster("token", "rotate-key", "--finish", code=5)

        first, add, finish = script("Change the server's key").splitlines()
        shell = {"PATH": "/usr/bin:/bin", "MUSTER_LOG": "sqlite:muster.db"}
        for line in (first, add):
            subprocess.run(line.replace("muster ", f"{MUSTER} ", 1), shell=True, check=True, cwd=self.log.folder, env=shell)
        between = self.log.credential("reader", "between")
        self.log.muster("clusters", by=between)
        self.log.muster("doctor", by=node)
        subprocess.run(finish.replace("muster ", f"{MUSTER} ", 1), shell=True, check=True, cwd=self.log.folder, env=shell, capture_output=True)
        wait_for("the old key is gone", lambda: "fingerprint" in self.log.muster("clusters", by=old, code=None).stderr)
        for credential in (between, self.log.credential("reader", "after")):
            self.log.muster("clusters", by=credential)

        # A restart of the server ends the connections that the agent has made with the old key.
        self.log.kill(self.manager)
        self.log.serve("manager")
        before = len(self.log.records(between, "heartbeats"))
        wait_for("the agent is heard", lambda: len(self.log.records(between, "heartbeats")) > before + 3)
        self.assertIsNone(agent.poll())


class Tunnel(socketserver.StreamRequestHandler):
    """A proxy for CONNECT, which leads only to this machine."""
    targets: typing.ClassVar[list[str]] = []

    def handle(self) -> None:
        target = self.rfile.readline().split()[1].decode()
        while self.rfile.readline().strip():
            pass
        self.targets.append(target)
        with socket.create_connection(("127.0.0.1", int(target.rpartition(":")[2]))) as far, contextlib.suppress(OSError):
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            other = {far: self.connection, self.connection: far}
            while (ready := select.select(list(other), [], [], PATIENCE)[0]) and (part := ready[0].recv(65536)):
                other[ready[0]].sendall(part)


class ProxyTests(FrontCase):
    def test_a_credential_names_a_proxy_and_the_environment_does_not(self) -> None:
        reader = self.begin()
        proxy = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Tunnel))
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)
        url = f"http://127.0.0.1:{proxy.server_address[1]}"
        self.log.environment |= {"HTTPS_PROXY": url, "https_proxy": url}
        self.log.muster("clusters", by=reader)
        self.assertEqual(Tunnel.targets, [])
        self.log.muster("clusters", by=self.file(f"{reader.read_text()}proxy: {url}\n"))
        self.assertEqual(set(Tunnel.targets), {f"127.0.0.1:{self.log.port}"})
        away = self.file(f"{reader.read_text()}proxy: http://ann:secret@127.0.0.1:{free_ports(1)[0]}\n")
        said = self.log.muster("clusters", by=away, code=4).stderr
        self.assertIn("the proxy of the credential cannot be reached", said)
        self.assertNotIn("secret", said)
        for wrong, code in (("ann:se/secret@127.0.0.1:1", 7), ("ann:secret@127.0.0.1:port", 4)):
            refused = self.log.muster("clusters", by=self.file(f"{reader.read_text()}proxy: http://{wrong}\n"), code=code)
            self.assertIn("proxy", refused.stderr)
            self.assertNotIn("secret", refused.stderr)

    def test_an_idle_read_is_answered_whatever_wait_an_earlier_client_asks_for(self) -> None:
        """Envoy ends a request after 15 seconds. The read that asks for more ends with one that asks for 14."""
        reader = self.begin()
        self.log.publish(self.log.credential("node", "n1"), node_up("n1"))
        position = {"topic": "commands", "partition": 0, "offset": "0"}
        long = self.log.send(reader, "POST", "/log/v1/fetch", {"positions": [position], "wait": "600000", "following": True})
        short = self.log.send(reader, "POST", "/log/v1/fetch", {"positions": [position], "wait": "14000", "following": True})
        self.assertEqual(short.getresponse().status, 200)
        self.assertEqual(select.select([long.sock], [], [], 4)[0], [long.sock])
        self.assertTrue(json.load(long.getresponse())["atEnd"])

    def test_the_idle_limit_can_be_set(self) -> None:
        connection = self.log.send(self.begin("--listen-idle", "1s"), "GET", "/api/v1/server")
        connection.getresponse().read()
        # The default is longer than this time limit.
        connection.sock.settimeout(60)
        with contextlib.suppress(ssl.SSLError):
            self.assertEqual(connection.sock.recv(1), b"")
        self.log.muster("serve", "--listen-idle", "0s", code=64)


class ClientTests(FrontCase):
    def test_idle_strangers_make_room_right_after_the_start(self) -> None:
        for host in ("127.0.0.1", "localhost"):
            with self.subTest(host), contextlib.ExitStack() as strangers:
                port = free_ports(1)[0]
                server = self.log.start("manager", "prlimit", "--nofile=256", MUSTER, "manager", "--partitions", "1", "--serve-log", f"{host}:{port}")
                wait_for("the server listens", lambda port=port: f":{port}" in self.log.said("manager"))
                held = [strangers.enter_context(socket.create_connection(("127.0.0.1", port))) for _ in range(140)]
                # Without the need for room, a silent connection has 15 seconds.
                self.assertTrue(select.select(held[:1], [], [], 10)[0])
                self.assertEqual(self.log.ask(self.log.credential("reader", host), "GET", "/api/v1/server", port=port)[0], 200)
                self.log.kill(server)

    def test_large_requests_get_their_answers(self) -> None:
        reader = self.begin()
        own = {"Authorization": f"Bearer {token_of(reader)}"}
        many = "; ".join(f"c{number}={'x' * 150}" for number in range(96))
        for cookies, status in (("c=" + "x" * 9000, 200), ("c=" + "x" * 16_000, 200), (many, 200), ("c=" + "x" * 17_000, 431)):
            self.assertEqual(self.log.ask(reader, "GET", "/api/v1/server", None, {"Cookie": cookies})[0], status, len(cookies))
        for headers, size, status in ((own, 2 << 20, 413), (own, 20 << 20, 413), ({}, 1 << 20, 401)):
            with contextlib.closing(self.log.connect()) as connection:
                connection.request("POST", "/api/v1/publish", bytes(size), headers)
                self.assertEqual(connection.getresponse().status, status)

    def test_the_console_offers_requests_only_to_an_operator(self) -> None:
        for credential, is_allowed in ((self.begin(), False), (self.log.credential("operator", "olga"), True)):
            self.assertEqual(self.log.ask(credential, "GET", "/api/v1/server")[1]["allowsRequests"], is_allowed)

    def test_a_credential_may_be_written_as_yaml(self) -> None:
        lines = [line for line in self.begin().read_text().splitlines() if not line.startswith("#")]
        unknown = "fingerprint: sha256//" + "A" * 43 + "="
        self.log.muster("clusters", by=self.file(f"---\n{lines[0]}  # it's rita's\n{lines[1]}\t# now\n{unknown} # next\n...\n"))

    def test_the_list_marks_the_credential_of_a_removed_node(self) -> None:
        self.begin()
        credentials = {node: self.log.credential("node", node) for node in ("n1", "n2", "n3")}
        for node, credential in credentials.items():
            self.log.publish(credential, node_up(node))
        for index, members in enumerate((["n1", "n2"], ["n1"]), 1):
            view = {"confirmed": True, "changePermitted": True, "pending": False, "version": {"term": "1", "index": str(index)}, "commit": "9",
                    "members": [{"node": node, "role": "voter"} for node in members]}
            own = {name: value for name, value in identity("n1").items() if name != "boot"}
            self.log.publish(credentials["n1"], event("groupObserved", **own, groups=[{"group": "g", "state": "leader", "term": "1", "view": view}]))
        self.log.muster("wait", "-c", "c", "--for", "node/n2=removed", *WAIT)
        rows = json.loads(self.log.muster("token", "list", "-o", "json").stdout)["credentials"]
        self.assertEqual({row["name"]: row.get("note") for row in rows}, {"rita": None, "n1": None, "n2": "removed", "n3": None})
        without = self.log.muster("token", "list", "--access", self.log.access, "--log", "sqlite:none.db")
        self.assertIn("n2", without.stdout)
        self.assertIn("the log cannot be read", without.stderr)

    def test_the_audit_accepts_a_view_that_the_members_have_contradicted(self) -> None:
        self.begin()
        credentials = {node: self.log.credential("node", node) for node in ("n1", "n2", "n3")}

        def report(node: str, term: int, members: list[str]) -> None:
            view = {"confirmed": True, "changePermitted": True, "pending": False, "version": {"term": str(term), "index": str(9 - len(members))},
                    "commit": "9", "members": [{"node": each, "role": "voter"} for each in members]}
            entry = {"state": "leader", "view": view} if members else {"state": "follower", "leader": "n1"}
            own = {name: value for name, value in identity(node).items() if name != "boot"}
            self.log.publish(credentials[node], event("groupObserved", **own, groups=[{"group": "g", "term": str(term), **entry}]))

        for node, credential in credentials.items():
            self.log.publish(credential, node_up(node))
        self.log.muster("configure", "-c", "c", "--observation-age-max", "5m", "--lease", "5m", "--removal-delay", "1h", *WAIT)
        report("n1", 1, ["n1", "n2", "n3"])
        report("n3", 1, [])
        for _ in range(2):
            report("n2", 2, ["n1", "n2"])
        self.log.publish(self.log.credential("node", "n4"), node_up("n4"))
        self.log.muster("wait", "-c", "c", "--for", "node/n4=up", *WAIT)
        self.assertNotIn("driftDetected", self.log.muster("log").stdout)
        self.assertEqual(json.loads(self.log.muster("verify", "-o", "json").stdout)["findings"], [])
