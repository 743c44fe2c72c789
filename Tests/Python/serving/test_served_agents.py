"""Tests agents, commands, the Swift library and the console on a log over HTTPS, also while its servers fail.

KafkaTests need MUSTER_TEST_KAFKA (host:port).
"""
import contextlib
import http.client
import json
import os
import re
import shutil
import signal
import subprocess
import unittest
import uuid

import pytest
from fixtures import built
from fixtures.file_group import FileGroup
from fixtures.patience import PATIENCE, free_ports, wait_for

from serving.browser import Browser
from serving.served_log import ROOT, WAIT, ServedLog, token_of

pytestmark = pytest.mark.step("https-agents", "serving")

MUSTER, CLIENT = str(built.MUSTER), str(built.BUILD / "ClientService")
FOUNDERS = ["n1", "n2", "n3"]
# No node becomes silent and no view becomes old, however busy the machine is.
POLICY = ["--lease", "1h", "--observation-age-max", "1h", "--removal-delay", "4h", "--stabilization", "300ms"]


class AgentCase(unittest.TestCase):
    log: ServedLog

    def prepare(self) -> None:
        self.log.environment["MUSTER_CLUSTER"] = "c"
        self.group = FileGroup(self.log.folder, FOUNDERS)
        self.operator = self.log.credential("operator", "alice")
        self.credentials = {node: self.log.credential("node", node) for node in (*FOUNDERS, "n4")}
        self.ports = dict(zip(self.credentials, free_ports(4), strict=True))
        self.agents: dict[str, subprocess.Popen] = {}

    def agent(self, node: str) -> list[object]:
        return ["agent", "--node", node, "--data", self.log.folder / node, "--hooks", self.group.hooks, "--beat-every", "1s", "--observe-every", "1s"]

    def start_agents(self) -> None:
        for node, credential in self.credentials.items():
            self.agents[node] = self.log.start(node, MUSTER, *self.agent(node), "--log", self.log.url, "--credential", credential,
                                               "--listen", f"127.0.0.1:{self.ports[node]}")

    def ask(self, *words: str) -> str:
        return self.log.muster(*words, *WAIT, by=self.operator).stdout

    def manage(self) -> None:
        self.ask("configure", *POLICY)
        self.ask("wait", "--for", "group/g1=healthy", "--for", "node/n4=up")

    def wait_for_start(self, start: int) -> None:
        """Waits until the log has this start of each agent, none of which has ended."""
        def is_announced() -> bool:
            for node, process in self.agents.items():
                self.assertIsNone(process.poll(), self.log.said(node))
            listed = json.loads(self.log.muster("nodes", "-o", "json", code=None).stdout or "{}").get("nodes", [])
            return [int(each.get("start", 0)) >= start for each in listed] == [True] * len(self.agents)

        wait_for(f"all agents have announced start {start}", is_announced, every=0.5)

    def assert_each_command_ran_once(self) -> None:
        self.assertEqual(self.group.log, [[kind, "n4"] for kind in ("syncGroup", "startMember", "addMember", "promoteMember")])

    def assert_queries_agree(self) -> None:
        for words in (["replay", "-o", "name"], ["policy"], ["log", "--from", "1", "--limit", "9"], ["at", "9"], ["diff", "3", "9"], ["topics", "describe", "-o", "name"]):
            self.assertEqual(self.log.muster(*words, by=self.operator).stdout, self.log.muster(*words).stdout)
        for words in (["status"], ["clusters"], ["nodes"], ["node", "n4"], ["groups"], ["changes"], ["removals"], ["proposals"], ["commands"],
                      ["managers"], ["why", "n4"], ["verify", "--strict"], ["quarantine", "list"], ["topics", "list"], ["doctor", "--write"],
                      ["remove", "n4", "--dry-run"], ["backup", "remote.backup", "--inputs"], ["verify", "--file", "remote.backup"]):
            wait_for(f"{words} succeeds", lambda words=words: self.log.muster(*words, by=self.operator, code=None).returncode == 0)


class SQLiteTests(AgentCase):
    def setUp(self) -> None:
        self.log = self.enterContext(ServedLog(MUSTER))
        self.manager = self.log.serve("manager", "--partitions", "1")
        self.prepare()

    def lose_log(self) -> None:
        self.log.kill(self.manager)
        for name in ("muster.db", "muster.db-wal", "muster.db-shm"):
            (self.log.folder / name).unlink(missing_ok=True)

    def test_agents_wait_for_the_server_and_outlive_its_log(self) -> None:
        self.manager.terminate()
        self.assertEqual(self.manager.wait(PATIENCE), 0)
        self.start_agents()
        wait_for("the agents wait", lambda: all("the agent waits" in self.log.said(node) for node in self.agents))
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.ports["n1"], timeout=PATIENCE)) as probe:
            probe.request("GET", "/livez")
            self.assertEqual(probe.getresponse().status, 200)
        self.manager = self.log.serve("manager")
        self.manage()
        self.log.muster("backup", "muster.backup")
        adding = self.log.start("add", MUSTER, "add", "n4", *WAIT, "--log", self.log.url, "--credential", self.operator)
        wait_for("the change has begun", lambda: self.group.log, every=0.01)
        self.log.kill(self.manager)
        self.manager = self.log.serve("manager")
        self.assertEqual(adding.wait(PATIENCE), 0, self.log.said("add"))
        self.assert_queries_agree()
        for node, executors in {"n1": {"c/n1"}, "n2": set(), "n4": {"c/n4"}}.items():
            self.assertEqual({json.loads(each["headers"])["ce_subject"] for each in self.log.records(self.credentials[node], "commands")}, executors)

        self.lose_log()
        self.log.muster("restore", "muster.backup")
        self.manager = self.log.serve("manager")
        self.wait_for_start(2)
        self.lose_log()
        self.manager = self.log.serve("manager", "--partitions", "7")
        self.wait_for_start(3)
        self.manage()
        self.assert_each_command_ran_once()
        self.ask("remove", "n4")

        self.log.muster("token", "revoke", "n4")
        self.assertEqual(self.agents["n4"].wait(PATIENCE), 7)

    def test_the_credential_of_another_node_changes_no_folder(self) -> None:
        done = self.log.muster(*self.agent("n2"), by=self.credentials["n1"], code=7)
        self.assertIn("node n1 of c, not of the node n2 of c", done.stderr)
        self.assertFalse((self.log.folder / "n2").exists())

    def test_an_observer_reports_under_its_name(self) -> None:
        self.log.start("watch", MUSTER, "agent", "--watch", f"n1=tcp://127.0.0.1:{self.log.port}", "--log", self.log.url,
                       "--credential", self.log.credential("observer", "probe"))
        records = wait_for("it reports", lambda: self.log.records(self.operator, "events"))
        self.assertEqual(json.loads(records[0]["value"])["observer"], "probe")

    def test_a_swift_service_holds_its_lease_and_follows_the_members(self) -> None:
        for node in ("n1", "n2"):
            self.log.start(node, "stdbuf", "-oL", CLIENT, self.log.url, "c", node, self.log.folder / node, MUSTER_CREDENTIAL=str(self.credentials[node]))
            wait_for(f"n1 sees {node}", lambda node=node: re.search(rf"{node} \w+ up", self.log.said("n1")))

    def test_the_console_works_with_a_token_as_the_password(self) -> None:
        key = re.search("sha256//(.*)", self.operator.read_text())[1]
        with Browser(more=(f"--ignore-certificate-errors-spki-list={key}",)) as browser:
            # The browser keeps this login like one from its dialog.
            browser.open(f"https://any:{token_of(self.operator)}@127.0.0.1:{self.log.port}/metrics")
            browser.shows("muster_")
            browser.open(self.log.url)
            self.ask("configure", "--cluster", "seen-live")
            browser.shows("seen-live")

    def test_behind_nginx(self) -> None:
        program = shutil.which("nginx", path=f"{os.environ['PATH']}:/usr/sbin")
        if not program:
            self.skipTest("there is no nginx here")
        port, folder = free_ports(1)[0], self.log.folder
        self.log.certificate("proxy")
        site = (ROOT / "packaging/proxies/nginx-log.conf").read_text()
        for old, new in (("listen 443", f"listen 127.0.0.1:{port}"), ("/etc/ssl/muster", f"{folder}/proxy"), (":6878", f":{self.log.port}"),
                         ("/var/lib/muster", str(folder))):
            self.assertIn(old, site)
            site = site.replace(old, new)
        places = "".join(f"{name}_temp_path {folder}/{name}; " for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (folder / "nginx.conf").write_text(f"daemon off; master_process off; pid {folder}/pid; events {{}}\nhttp {{ access_log off; {places}\n{site}}}\n")
        self.log.start("nginx", program, "-p", folder, "-e", "stderr", "-c", folder / "nginx.conf")
        self.log.url = f"https://127.0.0.1:{port}"
        for path in (self.operator, *self.credentials.values()):
            path.write_text(re.sub("fingerprint: .*", "authority: proxy.pem", path.read_text()))
        self.start_agents()
        self.wait_for_start(1)
        self.manage()
        self.log.kill(self.manager)
        wait_for("nginx answers in its place", lambda: "status 502" in self.log.said("n1"))
        self.log.serve("manager")
        self.ask("add", "n4")
        self.assert_each_command_ran_once()


@pytest.mark.step("https-kafka", "kafka")
@pytest.mark.kafka
class KafkaTests(AgentCase):
    def test_clients_go_on_with_another_server(self) -> None:
        self.log = self.enterContext(ServedLog(MUSTER, f"kafka://{os.environ['MUSTER_TEST_KAFKA']}/https-{uuid.uuid4().hex}"))
        self.log.environment["MUSTER_ACCESS"] = str(self.log.access)
        self.log.start("manager", MUSTER, "manager", "--partitions", "2")
        other = free_ports(1)[0]
        self.log.url += f",127.0.0.1:{other}"
        first = self.log.serve("serve")
        self.prepare()
        self.start_agents()
        self.manage()
        second = self.log.serve("serve", port=other)
        self.log.muster("add", "n4", "--no-wait", by=self.operator)
        wait_for("the change has begun", lambda: self.group.log, every=0.01)
        self.log.kill(first)
        self.ask("wait", "--for", "node/n4=member", "--for", "change/n4=ended")
        self.assert_each_command_ran_once()
        self.assert_queries_agree()

        # A server that hangs refuses no connection.
        self.log.serve("serve")
        second.send_signal(signal.SIGSTOP)
        self.ask("remove", "n4")
        self.assertEqual(self.group.log[4:], [["removeMember", "n4"]])
