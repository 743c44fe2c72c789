"""Agents that run their own etcd, and the question whether a node may stop: by command, recipe, HTTP and admission review."""
import contextlib
import http.client
import http.server
import json
import os
import pathlib
import re
import shutil
import signal
import ssl
import subprocess
import sys
import threading
import unittest

import pytest
from fixtures import built
from fixtures.patience import PATIENCE, free_ports, wait_for
from serving.served_log import ROOT, WAIT, ServedLog, token_of

pytestmark = pytest.mark.step("etcd-kept", "etcd")

MUSTER = str(built.MUSTER)
NAMES = ("e1", "e2", "e3")
GUIDE = (ROOT / "docs/raft/guides/maintenance.md").read_text()
SECRET = "0123456789abcdef"


def recipe(language: str) -> str:
    return re.search(rf"(?ms)^```{language}\n(.*?)^```", GUIDE)[1]


class KeptTests(unittest.TestCase):
    def setUp(self):
        self.log = self.enterContext(ServedLog(MUSTER))
        self.log.environment["PATH"] = f"{self.log.folder}:{os.path.dirname(MUSTER)}:{os.environ['PATH']}"
        self.ports, self.keepers = {name: free_ports(2) for name in NAMES}, {}
        self.manager = self.log.serve("manager")
        self.start("e1", "e2")
        wait_for("the first founder waits", lambda: "the founder e3 is not up" in self.log.said("e1"))
        self.start("e3")
        self.wait_until_ready("e1")
        self.log.muster("agent", "--ready", *self.urls("e2"), code=3)
        self.log.muster("configure", "--join-policy", "open", "--stabilization", "1s", "--trust-delay", "1s", *WAIT)
        self.wait_until_ready(*NAMES)
        self.wait_until_calm()

    def urls(self, name):
        return [f"--{option}=http://127.0.0.1:{port}" for option, port in zip(("etcd", "etcd-peer"), self.ports[name], strict=True)]

    def start(self, *names):
        for name in names:
            self.keepers[name] = self.log.start(
                name, MUSTER, "agent", "--cluster=kv", f"--node={name}", f"--data={name}", *self.urls(name), f"--etcd-run={shutil.which('etcd')}",
                "--beat-every=500ms", "--observe-every=500ms", *(f"--etcd-founder={each}" for each in NAMES), ETCD_PRE_VOTE="true")
            self.log.callback(self.stop, name)

    def stop(self, *names):
        for name in names:
            self.keepers[name].terminate()
        self.assertEqual([self.keepers[name].wait(PATIENCE) for name in names], [0] * len(names))

    def child(self, name, kind):
        """The newest process of the server or the agent."""
        return int(re.findall(rf"the {kind} is started process=(\d+)", self.log.said(name))[-1])

    def wait_until_ready(self, *names):
        wait_for("ready", lambda: all(self.log.muster("agent", "--ready", *self.urls(name), code=None).returncode == 0 for name in names), every=0.5)

    def wait_until_calm(self):
        wait_for("each node may stop", lambda: all(self.log.muster("permit", name, "--dry-run", code=None).returncode == 0 for name in NAMES),
                 every=0.5)

    def events(self, *kinds):
        lines = map(json.loads, self.log.muster("log", "-o", "jsonl").stdout.splitlines())
        return [(line["event"], line.get("node")) for line in lines if line["event"] in kinds]

    def lose_log(self):
        self.log.kill(self.manager)
        for path in self.log.folder.glob("muster.db*"):
            if path.is_file():
                path.unlink()

    def post(self, port, path, body, **headers):
        with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", port, context=ssl._create_unverified_context(), timeout=PATIENCE)) as connection:
            connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json", **headers})
            answer = connection.getresponse()
            return answer.status, json.load(answer)

    def test_servers_outlive_muster_and_empty_disks_form_nothing(self):
        server, agent = self.child("e1", "server"), self.child("e1", "agent")
        self.lose_log()
        os.kill(agent, signal.SIGKILL)
        wait_for("the next agent fails", lambda: "the agent has ended with exit code" in self.log.said("e1"))
        self.assertFalse(pathlib.Path(f"/proc/{agent}").exists(), "it is reaped")
        self.stop("e2", "e3")
        mark = self.log.folder / "e2/muster-node"
        identity = mark.read_bytes()
        mark.write_text("damaged")
        strangers = [self.log.folder / f"e3/muster-{name}" for name in ("start", "stop", "stopped")]
        for path in strangers:
            path.write_text(path.name)
        self.start("e2", "e3")
        self.wait_until_ready(*NAMES)
        self.assertEqual([path.read_text() for path in strangers], [path.name for path in strangers])
        self.assertEqual(self.child("e1", "server"), server)
        self.keepers["e1"].send_signal(signal.SIGQUIT)
        wait_for("the server got the signal, and is started again", lambda: self.child("e1", "server") != server)

        # The next keeper starts no second server beside the one of a killed keeper.
        orphan = self.child("e3", "server")
        self.log.kill(self.keepers["e3"])
        try:
            agent = self.child("e3", "agent")
            self.start("e3")
            wait_for("the keeper works", lambda: self.child("e3", "agent") != agent)
            self.assertEqual(self.child("e3", "server"), orphan)
        finally:
            os.kill(orphan, signal.SIGKILL)
        wait_for("it takes over", lambda: self.child("e3", "server") != orphan)

        # Only one founder has data, and no server can tell the new log about the members.
        self.stop(*NAMES)
        mark.write_bytes(identity)
        for name in ("e1", "e3"):
            shutil.rmtree(self.log.folder / name)
        self.log.serve("manager")
        self.start(*NAMES)
        wait_for("the founder refuses", lambda: "has data, or the log knows a cluster" in self.log.said("e1"))
        self.stop("e2")
        shutil.rmtree(self.log.folder / "e2")
        self.start("e2")
        wait_for("all disks are empty", lambda: self.events("nodeStarted").count(("nodeStarted", "e2")) >= 2)
        self.stop("e1")
        before = self.log.said("e1")
        self.start("e1")
        wait_for("it still refuses", lambda: "the log knows a cluster" in self.log.said("e1").removeprefix(before))
        self.assertEqual(before.count("a new one is formed"), 1)
        self.assertFalse((self.log.folder / "e1/member").exists())

    def test_a_member_goes_on_alone_only_if_no_other_one_runs(self):
        def force():
            return self.log.muster("agent", "--force-new-cluster", "--data=e1", *self.urls("e1"), *others, code=None)

        others = [f"--etcd-other=http://127.0.0.1:{self.ports['e2'][0]}"]
        server = self.child("e1", "server")
        os.kill(server, signal.SIGSTOP)
        try:
            beside_majority = force()
        finally:
            os.kill(server, signal.SIGCONT)
        self.assertEqual(beside_majority.returncode, 6, beside_majority.stderr)
        self.assertIn(f"another member still runs at http://127.0.0.1:{self.ports['e2'][0]}", beside_majority.stderr)
        self.assertEqual(self.child("e1", "server"), server)

        self.stop("e2", "e3")
        self.assertEqual(force().returncode, 0)
        self.wait_until_ready("e1")

    def test_one_node_stops_at_a_time_in_a_cluster_without_a_policy(self):
        self.stop(*NAMES)
        self.lose_log()
        self.manager = self.log.serve("manager")
        self.start(*NAMES)
        self.wait_until_calm()
        self.ask_over_http()
        self.follow_the_recipes()
        self.review_deletions()
        # The probe has no user in etcd.
        for words in ("user add root:test", "user grant-role root root", "auth enable"):
            subprocess.run(["etcdctl", f"--endpoints=127.0.0.1:{self.ports['e1'][0]}", "--command-timeout=1m", *words.split()], check=True, capture_output=True)
        self.wait_until_ready(*NAMES)

    def ask_over_http(self):
        token = token_of(self.log.credential("operator", "tool"))

        def ask(name):
            return self.post(self.log.port, f"/api/v1/permit/{name}", {}, Authorization=f"Bearer {token}")[0]

        self.assertEqual(ask("e1"), 200)
        answers = self.events("requestRejected", "requestCompleted")
        self.assertEqual({ask("e2") for _ in range(20)}, {409})
        self.assertEqual(self.events("requestRejected", "requestCompleted"), answers)
        self.assertEqual(ask("e1"), 200, "a second permit")
        # Two programs may share the credential, so a plain release only lists their permits.
        self.release_by_ids("e1", count=2)

    def release_by_ids(self, name, count):
        listed = re.findall(r"--permit (\S+)", self.log.muster("release", name, *WAIT, code=6).stdout)
        self.assertEqual(len(listed), count)
        for permit in listed:
            self.log.muster("release", name, "--permit", permit, *WAIT)

    def follow_the_recipes(self):
        restart = self.log.folder / "systemctl"
        restart.write_text(f"#!/bin/sh\nkill $(sed -n 's/.*the server is started process=//p' {self.log.folder}/$NODE.txt | tail -n 1)\n")
        restart.chmod(0o755)
        tasks = recipe("yaml").replace("muster finish", "muster finish --settle 3s")
        (self.log.folder / "play.yaml").write_text(tasks + '  gather_facts: false\n  environment: {NODE: "{{ inventory_hostname }}"}\n')
        unit = "\n".join(re.findall(r"ExecStart=(.*)", recipe("ini"))).replace("%H", "e1")
        play = [sys.executable, "-m", "ansible", "playbook", "-c", "local", "-i", "e2,e3", "-e", f"ansible_python_interpreter={sys.executable}",
                "-e", "ticket=4711", "play.yaml"]
        variables = {**self.log.environment, "NODE": "e1", "HOME": str(self.log.folder), "LC_ALL": "C.UTF-8"}

        def run(words):
            done = subprocess.run(words, cwd=self.log.folder, env=variables, input="", capture_output=True, text=True, timeout=PATIENCE, check=False)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

        run(["sh", "-ec", unit])
        wait_for("e1 has stopped", lambda: self.events("stopAllowed", "nodeWentAway")[-1] == ("nodeWentAway", "e1"))
        self.wait_until_ready("e1")
        # Only the server has restarted, so the permit still awaits the reboot.
        self.log.muster("permit", "e2", "--name", "early", *WAIT, code=6)
        self.log.muster("release", "e1", "--name", "reboot", *WAIT)
        run(play)
        self.wait_until_calm()
        kinds = ("stopAllowed", "nodeWentAway", "nodeReleased")
        self.assertEqual(self.events(*kinds)[-9:], [(kind, name) for name in NAMES for kind in kinds])
        self.assertEqual(self.events("commandIssued"), [])
        self.log.muster("verify", "--strict")

    def api_without_pods(self):
        """The port of an API server that knows no pods. Everything else fails."""
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                if "labelSelector" not in self.path:
                    self.send_error(500)
                    return
                pods = b'{"kind":"PodList","apiVersion":"v1","metadata":{"resourceVersion":"1"},"items":[]}'
                self.send_response(200)
                self.send_header("Content-Length", str(len(pods)))
                self.end_headers()
                self.wfile.write(pods)

            def log_message(self, *_):
                pass

        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.log.folder / "gate.pem", self.log.folder / "gate.key")
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return server.server_port

    def review_deletions(self):
        (port,) = free_ports(1)
        shutil.copy(self.log.certificate("gate"), self.log.folder / "ca.crt")
        for name, text in {"namespace": "default", "token": "unused", "secret": SECRET + "\r\n"}.items():
            (self.log.folder / name).write_text(text)
        self.log.start("serve", MUSTER, "serve", "--listen=127.0.0.1:0", f"--gate=127.0.0.1:{port}", "--gate-cluster=kv", "--gate-secret=secret",
                       "--gate-account=.", "--listen-certificate=gate.pem", "--listen-key=gate.key",
                       KUBERNETES_SERVICE_HOST="127.0.0.1", KUBERNETES_SERVICE_PORT=str(self.api_without_pods()))
        wait_for("the gate listens", lambda: "serving" in self.log.said("serve"))

        def refusal(name, state="running", **more):
            pod = {"metadata": {"name": name, "labels": {"muster/cluster": "kv"}}, "status": {"containerStatuses": [{"state": {state: {}}}]}}
            request = {"uid": "u", "name": name, "namespace": "default", "operation": "DELETE", "resource": {"resource": "pods"}, "oldObject": pod, **more}
            response = self.post(port, f"/admit/{SECRET}", {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request})[1]["response"]
            self.assertEqual((response["uid"], response.get("status", {}).get("code")), ("u", None if response["allowed"] else 429))
            return response.get("status", {}).get("message")

        self.assertEqual([self.post(port, path, [])[0] for path in ("/admit/wrong", f"/admit/{SECRET}")], [404, 400])
        wait_for("a dry run", lambda: not refusal("e2", dryRun=True))
        wait_for("e1 may go", lambda: not refusal("e1"))
        wait_for("e2 is needed", lambda: "quorum" in refusal("e2"))
        self.assertIn("quorum", refusal("e2", "waiting"), "its agent is heard, so the report of its kubelet is out of date")
        self.assertIsNone(refusal("e9", "waiting"))
        self.assertIn("unknownNode", refusal("--help"))
        self.assertIn("Kubernetes answers 500", refusal("e1", operation="CREATE", subResource="eviction", oldObject=None))
        self.release_by_ids("e1", count=1)
        wait_for("the gate has seen that", lambda: not refusal("e2", dryRun=True))
        self.log.kill(self.manager)
        wait_for("nothing is allowed without a manager", lambda: "no manager" in refusal("e1"))
