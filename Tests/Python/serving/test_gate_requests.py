"""Tests what the gate for Kubernetes asks of Muster and of the pods, with a mock of the API server on this machine."""
import contextlib
import http.server
import json
import socket
import ssl
import subprocess
import threading
import unittest
import urllib.request

import pytest
from fixtures import built, fleet
from fixtures.patience import PATIENCE, free_ports, wait_for

from serving.served import WAIT, World

pytestmark = pytest.mark.step("gate-requests", "serving")

MUSTER = str(built.MUSTER)
FOUNDERS = ("kv-0", "kv-1", "kv-2")


class KubernetesHandler(http.server.BaseHTTPRequestHandler):
    """Answers with the `pods` and the `replicas` of its server."""

    def do_GET(self):
        answer = {"items": self.server.pods} if "/pods?" in self.path else {"spec": {"replicas": self.server.replicas}}
        answer = next((pod for pod in self.server.pods if self.path.endswith("/pods/" + pod["metadata"]["name"])), answer)
        body = json.dumps(answer).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_PATCH(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.do_GET()

    def log_message(self, *_):
        pass


class StatusHandler(http.server.BaseHTTPRequestHandler):
    """Answers with the `status` of its server."""

    def do_GET(self):
        self.send_error(self.server.status)

    def log_message(self, *_):
        pass


def running_pod(name, **metadata):
    return {"metadata": {"name": name, **metadata}, "status": {"containerStatuses": [{"state": {"running": {}}}]}}


def ready_pod(name, port):
    return {"metadata": {"name": name, "uid": name, "labels": {"muster/cluster": "c"}},
            "spec": {"containers": [{"name": "etcd", "ports": [{"containerPort": port}]}]},
            "status": {"podIP": "127.0.0.1", "conditions": [{"type": "Ready", "status": "True"}],
                       "containerStatuses": [{"name": "etcd", "ready": True, "state": {"running": {}}}]}}


class GateRequestTests(unittest.TestCase):
    def setUp(self):
        self.world = world = World(MUSTER, members=False)
        self.addCleanup(world.close)
        # The nodes need the names of pods.
        world.nodes.close()
        world.nodes = fleet.Fleet(MUSTER, world.file, dict.fromkeys(FOUNDERS, "voter"), world.environment, slower=5)
        world.nodes.leader = FOUNDERS[0]
        world.nodes.thread.start()
        for node in FOUNDERS:
            world.nodes.start(node)
        world.muster("wait", "--for", "group/g=healthy", *WAIT)
        self.start_kubernetes()

    def start_kubernetes(self):
        folder = self.world.folder
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=gate", "-addext", "subjectAltName=IP:127.0.0.1",
                        "-out", "ca.crt", "-keyout", "ca.key"], check=True, capture_output=True, cwd=folder)
        for name, text in {"namespace": "default", "token": "unused", "secret": "0123456789abcdef"}.items():
            (folder / name).write_text(text)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(folder / "ca.crt", folder / "ca.key")
        self.kubernetes = server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), KubernetesHandler))
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        server.pods, server.replicas = [], 3
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        self.world.environment.update(KUBERNETES_SERVICE_HOST="127.0.0.1", KUBERNETES_SERVICE_PORT=str(server.server_port))

    def start_gate(self, *options):
        folder = self.world.folder
        console, self.webhook = free_ports(2)
        gate = self.world.start("serve", f"--gate=127.0.0.1:{self.webhook}", "--gate-cluster=c", f"--gate-secret={folder}/secret",
                                f"--gate-account={folder}", f"--listen-certificate={folder}/ca.crt", f"--listen-key={folder}/ca.key",
                                *options, port=console)
        self.addCleanup(gate.end)
        wait_for("the gate listens", self.listens)
        wait_for("the gate has read the log", lambda: self.is_ready(console))

    def listens(self):
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", self.webhook)) == 0

    def is_ready(self, port):
        trust = ssl.create_default_context(cafile=self.world.folder / "ca.crt")
        with contextlib.suppress(OSError), urllib.request.urlopen(f"https://127.0.0.1:{port}/readyz", context=trust, timeout=PATIENCE):
            return True
        return False

    def review(self, pod, **more):
        """The answer of the gate to a dry run of the pod's deletion."""
        review = {"request": {"uid": "1", "namespace": "default", "resource": {"resource": "pods"}, "operation": "DELETE",
                              "oldObject": pod, "dryRun": True, **more}}
        request = urllib.request.Request(f"https://127.0.0.1:{self.webhook}/admit/0123456789abcdef", json.dumps(review).encode(),
                                         {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, context=ssl.create_default_context(cafile=self.world.folder / "ca.crt"), timeout=PATIENCE) as answer:
            return json.load(answer)["response"]

    def request(self, reason):
        """Waits for a request of the gate with this reason, and returns the last such request."""
        def found():
            requests = [json.loads(value) for _, value in fleet.rows(self.world.file, "requests")]
            return [each for each in requests if (each["principal"], each.get("reason")) == ("kubernetes", reason)]

        wait_for(reason, found)
        return found()[-1]

    def test_the_policy_and_the_members_follow_the_stateful_set(self):
        self.start_gate("--gate-set=kv", "--gate-policy=voters-max=4")
        self.world.nodes.start("kv-3")
        self.kubernetes.replicas = 4
        self.assertEqual(self.request("kv declares 4 pods")["node"], "kv-3")
        self.assertRegex(self.world.muster("policy", "-o", "yaml"), r"votersMax: 4\n")
        self.world.muster("wait", "--for", "node/kv-3=joined", *WAIT)
        self.kubernetes.replicas = 3
        self.world.muster("wait", "--for", "node/kv-3=removed", *WAIT)
        self.assertEqual(self.request("kv declares 3 pods")["node"], "kv-3")

    def start_server(self, status=404, tls=None):
        """The port of a pod's server. etcd has no page at `/`."""
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), StatusHandler))
        server.status = status
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return server.server_port

    def tls_with_client_certificates(self):
        folder = self.world.folder
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=etcd", "-out", "etcd.crt", "-keyout", "etcd.key"],
                       check=True, capture_output=True, cwd=folder)
        tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=folder / "etcd.crt")
        tls.load_cert_chain(folder / "etcd.crt", folder / "etcd.key")
        tls.verify_mode = ssl.CERT_REQUIRED
        return tls

    def test_without_reports_a_ready_pod_counts_only_while_its_server_answers(self):
        ports = [self.start_server(), self.start_server(tls=self.tls_with_client_certificates()), self.start_server()]
        self.kubernetes.pods = pods = [ready_pod(f"unseen-{number}", port) for number, port in enumerate(ports)]
        self.start_gate("--gate-probe=etcd")
        self.assertTrue(self.review(pods[0])["allowed"])

        frozen = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        failures = {"ended": free_ports(1)[0], "frozen": frozen.getsockname()[1], "a proxy without its server": self.start_server(503),
                    "a proxy that refuses the gate": self.start_server(403)}
        for failure, port in failures.items():
            with self.subTest(failure):
                pods[2] = ready_pod("unseen-2", port)
                self.assertRegex(self.review(pods[0])["status"]["message"], "only 1 of 3 voters .* no answer from unseen-2,")
                self.assertTrue(self.review(pods[2])["allowed"])

    def test_the_pod_of_a_lost_machine_may_go_before_a_manager_has_recorded_its_silence(self):
        lost = ready_pod("kv-1", 1)
        lost["status"]["conditions"][0]["status"] = "False"
        self.world.muster("hold", "kv-2", *WAIT)
        self.start_gate()
        self.assertIn("quorumAfter", self.review(lost)["status"]["message"])

        self.world.muster("configure", "--lease", "6s", *WAIT)
        self.world.manager.end()
        self.world.nodes.die("kv-1")
        wait_for("the pod may go", lambda: self.review(lost)["allowed"], every=1)
        self.assertEqual(json.loads(self.world.muster("clusters", "-o", "json"))["clusters"][0]["up"], 3)
        self.assertFalse(self.review(ready_pod("kv-1", 1))["allowed"])

    def test_a_terminating_pod_gets_a_permit_that_is_extended_and_finished(self):
        self.kubernetes.pods = [running_pod("kv-1", uid="old", deletionTimestamp="2026-01-01T00:00:00Z")]
        self.start_gate("--gate-hold=25s")
        extension = self.request("the pod kv-1 is still terminating")
        hold = self.request("the pod kv-1 is being deleted")
        self.assertEqual(hold["name"], "pod-old")
        self.assertEqual(extension["permit"], hold["request"])
        self.kubernetes.pods = [running_pod("kv-1", uid="new")]
        self.assertEqual(self.request("the pod kv-1 is replaced")["permit"], hold["request"])

    def test_a_drain_that_the_budget_refuses_does_not_block_the_repair(self):
        self.kubernetes.pods = pods = [ready_pod(name, self.start_server()) for name in FOUNDERS]
        pods[2]["status"]["conditions"][0]["status"] = "False"
        pods[2]["status"]["containerStatuses"].append({"name": "exporter", "ready": False, "state": {"waiting": {}}})
        self.start_gate("--gate-set=kv", "--gate-budget", "--gate-probe=etcd")
        eviction = {"operation": "CREATE", "subResource": "eviction", "name": "kv-1"}
        wait_for("the gate has set the budget", lambda: not self.review(None, **eviction)["allowed"])
        self.assertIn("disruption budget", self.review(None, **eviction, dryRun=False)["status"]["message"])
        self.assertTrue(self.review(pods[2], dryRun=False)["allowed"])
