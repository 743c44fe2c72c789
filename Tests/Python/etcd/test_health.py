"""Tests what `muster status`, the metrics and the alerts say of a real etcd in trouble."""
import contextlib
import json
import os
import pathlib
import re
import socket
import subprocess
import tempfile
import unittest
import urllib.request
from collections.abc import Iterator
from typing import Any

import pytest
import yaml

from etcd.etcd_cluster import EtcdCluster, Server, free_ports, wait_for
from fixtures.patience import PATIENCE
from etcd.test_etcd_servers import Balancer
from fixtures import built

pytestmark = pytest.mark.step("etcd-health", "etcd")

ROOT = pathlib.Path(__file__).resolve().parents[3]
RULES = ROOT / "packaging/prometheus/muster-alerts.yaml"
MUSTER = str(built.MUSTER)
POLICY = ["--voters-min", "3", "--lease", "4s", "--heartbeat-interval", "1s", "--stabilization", "1s", "--trust-delay", "1s",
          "--observation-interval", "1s", "--observation-age-max", "8s"]


def alerts(metrics: str) -> set[str]:
    """The alerts that fire if the metrics keep these values for two hours."""
    series = [{"series": line.rpartition(" ")[0], "values": f"{line.rpartition(' ')[2]}x130"}
              for line in metrics.splitlines() if line.startswith("muster_")]
    names = [rule["alert"] for rule in yaml.safe_load(RULES.read_text())["groups"][0]["rules"]]
    tests = [{"interval": "1m", "input_series": series, "promql_expr_test": [
        {"expr": f'count(ALERTS{{alertname="{name}",alertstate="firing"}}) > bool 0', "eval_time": "2h", "exp_samples": []}
        for name in names]}]
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "tests.yaml")
        file.write_text(json.dumps({"rule_files": [str(RULES)], "evaluation_interval": "1m", "tests": tests}))
        done = subprocess.run(["promtool", "test", "rules", file], capture_output=True, text=True, timeout=PATIENCE)
    # A rule that fires has a result, and none was expected.
    return set(re.findall(r'alertname=\\?"(\w+)', done.stdout + done.stderr))


# Symptoms, each with its code, its severity and the problem that agents report.
DOWN = ("memberDown", "problem", "")
LOST = ("majorityLost", "outage", "")
# For each situation: the health, the symptoms, and the alerts that a person then gets.
SITUATIONS = {
    "all is well": (0, [], set()),
    "a server has crashed, and its agent runs": (2, [("serverDown", "problem", "serverDown")], {"MusterServerDown", "MusterTroubled"}),
    "the quota is used up": (2, [("diskFull", "outage", "noSpace")], {"MusterWritesRefused", "MusterTroubled"}),
    "two of three agents are stopped": (5, [DOWN], {"MusterHealthUnknown", "MusterMemberDown"}),
    "one of three machines returns after a power failure": (
        5, [("leaderUnknown", "outage", ""), DOWN, ("serverSilent", "problem", "serverSilent")],
        {"MusterMajorityLost", "MusterHealthUnknown", "MusterMemberDown", "MusterServerDown"}),
    "a snapshot was restored on all members": (2, [("wrongServer", "problem", "wrongServer")], {"MusterTroubled", "MusterNodeProblem"}),
    "all certificates have expired": (
        5, [("serverUnobserved", "problem", "certificateInvalid")], {"MusterHealthUnknown", "MusterNodeProblem"}),
    "all machines have new addresses": (
        4, [LOST, ("addressWrong", "problem", "addressWrong")], {"MusterMajorityLost", "MusterNodeProblem"}),
    "a program for commands is missing": (0, [("nodeWarning", "notice", "hookMissing")], set()),
    "somebody removed a member by hand": (1, [("tooFewVoters", "notice", "")], {"MusterGroupsDegraded"}),
}


class AlertTests(unittest.TestCase):
    def test_each_situation_has_its_alerts_and_no_others(self) -> None:
        for name, (health, symptoms, expected) in SITUATIONS.items():
            with self.subTest(name):
                lines = ["muster_log_readable 1", f'muster_cluster_health{{cluster="kv"}} {health}']
                lines += [f'muster_symptoms{{cluster="kv",code="{code}",problem="{problem}",severity="{severity}"}} 1'
                          for code, severity, problem in symptoms]
                self.assertEqual(alerts("\n".join(lines)), expected)


class World:
    """A manager, a console, and an etcd with an agent beside each server."""

    def __init__(self, etcd: EtcdCluster, folder: str) -> None:
        self.etcd, self.folder, self.port = etcd, pathlib.Path(folder), free_ports(1)[0]
        self.environment = {**os.environ, "MUSTER_LOG": f"sqlite:{folder}/muster.db", "MUSTER_CLUSTER": "kv", "MUSTER_AS": "test"}
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        # Further options of all agents.
        self.more: list[str] = []

    def start(self, name: str, *words: str) -> None:
        with open(self.folder / f"{name}.txt", "ab") as output:
            self.processes[name] = subprocess.Popen(
                [MUSTER, *words], stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=self.environment)

    def stop(self, name: str) -> None:
        process = self.processes.pop(name)
        process.kill()
        process.wait()

    def agent(self, server: Server, client: str | None = None) -> None:
        others = [word for each in self.etcd.servers for word in ("--etcd-other", each.client)]
        self.start(server.name, "agent", "--node", server.name, "--data", str(self.folder / server.name), "--etcd", client or server.client,
                   "--etcd-peer", server.peer, "--beat-every", "1s", "--observe-every", "1s", *others, *self.more)

    def says(self, *causes: str) -> None:
        """Waits until `muster status` is not well, and names each of these causes."""
        for cause in causes:
            wait_for(f"the cause is named: {cause}", lambda: cause in self.problems)
        assert self.run("status").returncode == 3

    def run(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([MUSTER, *words], capture_output=True, text=True, timeout=PATIENCE, env=self.environment)

    def ask(self, *words: str) -> dict[str, Any]:
        answer: dict[str, Any] = json.loads(self.run(*words, "-o", "json").stdout or "{}")
        return answer

    @property
    def health(self) -> str:
        return "".join(cluster["health"] for cluster in self.ask("status").get("clusters", []))

    @property
    def problems(self) -> str:
        return "\n".join(each["sentence"] for each in self.ask("status").get("problems", []))

    @property
    def metrics(self) -> str:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/metrics", timeout=PATIENCE) as answer:
            return str(answer.read().decode())

    def firing(self, *wanted: str) -> set[str]:
        """Waits until these alerts fire, and returns all that do. The console may be a moment behind `muster status`."""
        found: set[str] = wait_for(f"the alerts {wanted}", lambda: set(wanted) <= (found := alerts(self.metrics)) and found)
        return found


class SecureEtcd(EtcdCluster):
    """Servers that accept only HTTPS from clients."""

    def __init__(self, count: int) -> None:
        super().__init__(count)
        self.openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "ca.key", "-out", "ca.pem", "-subj", "/CN=authority", "-days", "2")
        self.openssl("req", "-newkey", "rsa:2048", "-nodes", "-keyout", "server.key", "-out", "server.csr", "-subj", "/CN=etcd")
        (self.folder / "names").write_text("subjectAltName=IP:127.0.0.1\n")
        self.certify(days=2)
        for server in self.servers:
            server.client = server.client.replace("http:", "https:")

    def openssl(self, *words: str) -> None:
        subprocess.run(["openssl", *words], check=True, capture_output=True, cwd=self.folder, timeout=PATIENCE)

    def certify(self, days: int) -> None:
        """Renews the certificate of the servers, which read it for each connection. With 0 days it has expired."""
        self.openssl("x509", "-req", "-in", "server.csr", "-CA", "ca.pem", "-CAkey", "ca.key", "-CAcreateserial", "-extfile", "names",
                     "-out", "server.pem", "-days", str(days))

    def __enter__(self) -> "SecureEtcd":
        for server in self.servers:
            server.start(self.servers, "new", "--cert-file", self.folder / "server.pem", "--key-file", self.folder / "server.key")
        return self


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextlib.contextmanager
def world(cluster: EtcdCluster | None = None, *more: str) -> Iterator[World]:
    with cluster or EtcdCluster(3) as etcd, tempfile.TemporaryDirectory(prefix="muster-health-") as folder:
        it = World(etcd, folder)
        it.more = [*more]
        try:
            it.start("manager", "manager", "--partitions", "1")
            wait_for("the log has a journal", lambda: it.run("managers").returncode == 0)
            it.start("serve", "serve", "--listen", f"127.0.0.1:{it.port}")
            wait_for("the console listens", lambda: is_listening(it.port))
            for server in etcd.servers:
                it.agent(server)
            wait_for("all members are known", lambda: it.run(
                "wait", "--timeout", "5s", *(word for each in etcd.servers for word in ("--for", f"node/{each.name}=member"))).returncode == 0)
            wait_for("the policy is in effect", lambda: it.run("configure", *POLICY).returncode == 0)
            wait_for("the cluster works", lambda: it.health == ("well" if len(etcd.servers) >= 3 else "degraded"))
            yield it
        finally:
            for name in [*it.processes]:
                it.stop(name)


class HealthTests(unittest.TestCase):
    def test_a_stopped_server_that_reaches_no_peer_port_says_so(self) -> None:
        with world(EtcdCluster(1)) as it:
            first, learner = it.etcd.servers[0], it.etcd.new_server()
            (member,) = json.loads(it.etcd.control("member", "list", "-w", "json"))["members"]
            it.etcd.control("member", "add", learner.name, "--learner", f"--peer-urls={learner.peer}")
            learner.start(it.etcd.servers, "existing")
            wait_for("the learner has data", (learner.folder / "member/wal").exists)
            it.agent(learner)

            def says(text: str) -> bool:
                return text in " ".join(it.run("node", learner.name).stdout.split())

            wait_for("its agent has seen it", lambda: any("server" in each for each in it.ask("node", learner.name).get("groups", [])))
            learner.kill()
            closed = f"http://127.0.0.1:{free_ports(1)[0]}"
            it.etcd.control("member", "update", f"{member['ID']:x}", f"--peer-urls={closed}")
            wait_for("the port is named", lambda: says(f"the peer port of any other member, such as {closed}"))
            it.etcd.control("member", "update", f"{member['ID']:x}", f"--peer-urls={first.peer}")
            wait_for("only the stop is left", lambda: "peer port" not in json.dumps(it.ask("node", learner.name)["problems"]))

    def test_the_log_of_a_node_has_its_removal_by_hand(self) -> None:
        with world() as it:
            victim = next(each for each in it.etcd.servers if each is not it.etcd.leader())
            victim.kill()
            wait_for("the dead server is a problem", lambda: "no etcd answers" in it.problems)
            members = json.loads(it.etcd.control("member", "list", "-w", "json"))["members"]
            it.etcd.control("member", "remove", next(f"{each['ID']:x}" for each in members if each["name"] == victim.name))
            wait_for("the log has the removal", lambda: "driftDetected" in it.run("log", "--node", victim.name, "-o", "jsonl").stdout)

    def test_a_crashed_server_is_reported_and_silent_agents_are_no_loss(self) -> None:
        with world() as it:
            wait_for("no alert fires", lambda: not alerts(it.metrics))
            leader = it.etcd.leader()
            silent = [server for server in it.etcd.servers if server is not leader][:1] + [leader]
            for server in silent:
                it.stop(server.name)
            wait_for("nobody can tell whether the group works", lambda: it.health == "unknown")
            wait_for("the advice is given", lambda: "start the agents of" in it.problems)
            self.assertNotIn("MusterMajorityLost", it.firing("MusterHealthUnknown"))
            wait_for("etcd still works", leader.is_healthy)
            for server in silent:
                it.agent(server)
            wait_for("the cluster is well again", lambda: it.health == "well")
            victim = silent[0]
            victim.kill()
            wait_for("the dead server is a problem", lambda: "no etcd answers" in it.problems)
            self.assertIn(f"muster remove {victim.name}", it.problems)
            self.assertIn("no etcd answers", it.run("log", "--event", "nodeProblemsChanged").stdout)
            self.assertIn("no etcd answers", it.run("node", victim.name).stdout)
            self.assertNotIn("MusterMajorityLost", it.firing("MusterServerDown"))
            (node,) = [each for each in it.ask("nodes")["nodes"] if each["node"] == victim.name]
            self.assertEqual(node["membership"], "member")
            victim.start(it.etcd.servers, "existing")
            wait_for("the problem ends by itself", lambda: it.health == "well")

    def test_a_member_that_has_skipped_entries_is_named_and_no_good_copy_gives_way_to_it(self) -> None:
        """etcd has lost writes in this way after a crash: its database claimed entries that it had not applied."""
        with world() as it:
            leader = it.etcd.leader()
            damaged, good = (server for server in it.etcd.servers if server is not leader)
            damaged.kill()
            for number in range(30):
                it.etcd.control("put", f"key{number}", "value")
            database = damaged.folder / "member/snap/db"
            database.write_bytes(re.sub(rb"(?s)(?<=consistent_index)\0{5}.{3}", lambda found: (int.from_bytes(found[0]) + 20).to_bytes(8), database.read_bytes()))
            damaged.start(it.etcd.servers, "existing")
            it.says(f"{damaged.name}: its etcd lacks writes", f"muster replace {damaged.name} --with {damaged.name}")
            self.assertEqual(it.problems.count("lacks writes"), 1)
            for request in (["remove", good.name, "--below-floor", "--reason", "test"], ["hold", good.name], ["transfer", "etcd", damaged.name]):
                self.assertEqual(it.run(*request).returncode, 6, request)
            self.assertEqual(it.run("replace", damaged.name, "--with", damaged.name, "--dry-run").returncode, 0)

    def test_the_cause_is_named_if_an_agent_has_had_the_wrong_server_from_its_first_start(self) -> None:
        with EtcdCluster(3) as etcd, tempfile.TemporaryDirectory(prefix="muster-health-") as folder:
            it, leader = World(etcd, folder), etcd.leader()
            wrong, other = (server for server in etcd.servers if server is not leader)
            try:
                it.start("manager", "manager", "--partitions", "1")
                wait_for("the log has a journal", lambda: it.run("managers").returncode == 0)
                it.agent(leader)
                it.agent(other)
                it.agent(wrong, other.client)
                wait_for("the members are known", lambda: it.run("wait", "--timeout", "5s", "--for", f"node/{leader.name}=member").returncode == 0)
                it.says(f"the agent of {wrong.name} runs", f"({other.name})", "correct --etcd")
                self.assertNotIn(f"{wrong.name} has never sent a heartbeat", it.run("status").stdout)
                started = it.run("log", "--node", wrong.name, "--event", "nodeStarted", "-o", "jsonl")
                self.assertEqual((started.returncode, started.stdout), (0, ""), "nothing is believed of its disk")
                it.stop(wrong.name)
                it.agent(wrong)
                wait_for("the node is up", lambda: it.run("wait", "--timeout", "5s", "--for", f"node/{wrong.name}=up").returncode == 0)
                wait_for("the problem ends by itself", lambda: it.health == "well")
            finally:
                for name in [*it.processes]:
                    it.stop(name)

    def test_the_cause_is_named_if_every_agent_uses_one_load_balancer(self) -> None:
        with world() as it, Balancer(it.etcd.servers) as balancer:
            for server in it.etcd.servers:
                it.stop(server.name)
                it.agent(server, balancer.url)
            it.says("load balancer", "correct --etcd")
            wait_for("the cluster is not called lost", lambda: it.health == "unknown")
            it.firing("MusterNodeProblem")

    def test_the_cause_is_named_if_all_certificates_have_expired(self) -> None:
        secure = SecureEtcd(3)
        with world(secure, "--tls-authority", str(secure.folder / "ca.pem")) as it:
            secure.certify(days=0)
            it.says("certificate", "renew")
            it.firing("MusterNodeProblem")
            secure.certify(days=2)
            wait_for("the problem ends by itself", lambda: it.health == "well")

    def test_the_cause_is_named_if_all_machines_have_new_addresses(self) -> None:
        with world() as it:
            for server in it.etcd.servers:
                it.stop(server.name)
                server.kill()
                client, peer = free_ports(2)
                server.client, server.peer = f"http://127.0.0.1:{client}", f"http://127.0.0.1:{peer}"
            for server in it.etcd.servers:
                server.start(it.etcd.servers, "existing")
                it.agent(server)
            wait_for("the loss is said", lambda: it.health == "lost")
            it.says("address")
            it.firing("MusterMajorityLost", "MusterNodeProblem")

    def test_what_prevents_a_new_node_from_joining_is_known_before_it_joins(self) -> None:
        with world() as it:
            hooks = it.folder / "hooks"
            hooks.mkdir(mode=0o755)
            it.more = ["--hooks", str(hooks)]
            it.agent(it.etcd.new_server())
            wait_for("the missing programs are named",
                     lambda: "has no program prepareNode, startMember, stopMember" in it.run("status").stdout)
            # The program on the PATH says nothing about the one that the hooks start.
            self.assertNotIn("version", it.problems)
