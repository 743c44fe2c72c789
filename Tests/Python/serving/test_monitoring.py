"""Tests the metrics, the alert rules and the dashboard with promtool and a real Prometheus."""
import contextlib
import http.client
import json
import pathlib
import re
import subprocess
import tempfile
import unittest
import urllib.parse
from collections.abc import Iterator
from typing import Any

import pytest
import yaml

from fixtures.patience import PATIENCE, free_ports, wait_for
from serving.served import World
from fixtures import built
from guides.books import both_books

pytestmark = pytest.mark.step("monitoring", "serving")

ROOT = pathlib.Path(__file__).resolve().parents[3]
RULES = ROOT / "packaging/prometheus/muster-alerts.yaml"
DASHBOARD = ROOT / "packaging/grafana/muster-dashboard.json"
MUSTER = str(built.MUSTER)


def symptom(code: str, severity: str, problem: str = "") -> str:
    reported = f',problem="{problem}"' if problem else ""
    return f'muster_symptoms{{cluster="c",code="{code}",severity="{severity}"{reported}}}'


# For each alert: a series, its values during the problem, and its values without it.
CASES = {
    "MusterDown": ('up{job="muster"}', "0x300", "1x300"),
    "MusterLogUnreadable": ("muster_log_readable", "0x300", "1x300"),
    "MusterDecisionsSuspended": ("muster_log_suspended", "1x300", "0x300"),
    "MusterLogUnsafe": ("muster_log_unsafe_settings", "1x300", "0x300"),
    "MusterCertificateExpiring": ("muster_certificate_expiry_timestamp_seconds", "1800000x300", "1900000x300"),
    "MusterNoManager": ('muster_findings{code="noManager",severity="problem"}', "1x300", "_x300"),
    "MusterMajorityLost": (symptom("majorityLost", "outage"), "1x300", "_x300"),
    "MusterHealthUnknown": ('muster_cluster_health{cluster="c"}', "5x300", "2x300"),
    "MusterTroubled": ('muster_cluster_health{cluster="c"}', "2x300", "1x300"),
    "MusterWritesRefused": (symptom("diskFull", "outage", "noSpace"), "1x300", "_x300"),
    "MusterServerDown": (symptom("serverDown", "problem", "serverDown"), "1x300", "_x300"),
    "MusterNodeProblem": (symptom("serverUnobserved", "problem", "certificateInvalid"), "1x300", "_x300"),
    "MusterRemovalsFrozen": ('muster_cluster_health{cluster="c"}', "3x300", "2x300"),
    "MusterMemberDown": (symptom("memberDown", "problem"), "1x300", "_x300"),
    "MusterGroupsDegraded": (symptom("tooFewVoters", "notice"), "1x300", "_x300"),
    "MusterRemovalBlocked": (symptom("removalBlocked", "problem"), "1x300", "_x300"),
    "MusterChangeStalled": (symptom("changeStuck", "problem"), "1x300", "_x300"),
    "MusterNodeAvoided": ('muster_placement_node_failures{cluster="c",node="n4",kind="replicas",reason="no space"}', "3x300", "2x300"),
    "MusterProposalWaiting": ('muster_findings{cluster="c",code="approvalWaits",severity="notice"}', "1x300", "_x300"),
    "MusterInputsQuarantined": ("muster_quarantined_inputs_total", "0+1x300", "7x300"),
}
# Further causes of these alerts.
MORE_CASES = [
    ("MusterNoManager", ('muster_findings{code="decisionsLate",severity="problem"}', "1x300", "_x300")),
    ("MusterNoManager", ('muster_findings{code="logFull",severity="problem"}', "1x300", "_x300")),
    ("MusterWritesRefused", (symptom("dataCorrupt", "problem", "corrupt"), "1x300", "_x300")),
    ("MusterServerDown", (symptom("serverSilent", "problem", "serverSilent"), "1x300", "_x300")),
    ("MusterNodeProblem", (symptom("nodeWarning", "notice", "certificateExpiring"), "1x300", "_x300")),
    ("MusterMemberDown", (symptom("agentSilent", "problem"), "1x300", "_x300")),
]
# For each alert that ignores held nodes: the code of its symptom, and the problem that agents report.
HELD_CASES = [
    ("MusterMemberDown", "memberDown", ""),
    ("MusterRemovalBlocked", "removalBlocked", ""),
    ("MusterServerDown", "serverDown", "serverDown"),
    ("MusterNodeProblem", "serverUnobserved", "unobserved"),
]


def rules() -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = yaml.safe_load(RULES.read_text())["groups"][0]["rules"]
    return found


def promtool(*words: str | pathlib.Path, text: str | None = None) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["promtool", *words], input=text, capture_output=True, text=True, timeout=PATIENCE)


class RuleTests(unittest.TestCase):
    def test_each_alert_fires_when_it_should_and_only_then(self) -> None:
        self.assertEqual({rule["alert"] for rule in rules()}, set(CASES))
        tests = []
        own_labels = {rule["alert"]: ",".join(f'{name}="{value}"' for name, value in rule["labels"].items()) for rule in rules()}
        for alert, (series, wrong, well) in (*CASES.items(), *MORE_CASES):
            labels = "".join(f',{each}' for each in re.findall(r'\w+="[^"]*"', series) if not each.startswith(("code=", "severity=")))
            firing = f'ALERTS{{alertname="{alert}",alertstate="firing",{own_labels[alert]}{labels}}}'
            # During the problem, no other alert fires.
            for values, names, samples in ((wrong, ".+", [{"labels": firing, "value": 1}]), (well, alert, [])):
                tests.append({"interval": "1m", "input_series": [{"series": series, "values": values}], "promql_expr_test": [
                    {"expr": f'ALERTS{{alertname=~"{names}",alertstate="firing"}}', "eval_time": "3h", "exp_samples": samples}]})
        self.check(tests)

    def test_held_nodes_raise_no_alert_and_hide_no_other_node(self) -> None:
        def case(alert: str, code: str, problem: str, fires: bool) -> dict[str, Any]:
            severities = ("notice", "problem") if fires else ("notice",)
            series = [{"series": symptom(code, severity, problem), "values": "1x300"} for severity in severities]
            return {"interval": "1m", "input_series": series, "promql_expr_test": [
                {"expr": f'count(ALERTS{{alertname="{alert}",alertstate="firing"}})', "eval_time": "35m",
                 "exp_samples": [{"labels": "{}", "value": 1}] if fires else []}]}

        self.check([case(*each, fires) for each in HELD_CASES for fires in (False, True)])

    def test_trouble_raises_an_alert_within_minutes(self) -> None:
        self.check([{"interval": "1m", "input_series": [{"series": 'muster_cluster_health{cluster="c"}', "values": "2x10"}], "promql_expr_test": [
            {"expr": 'count(ALERTS{alertstate="firing"})', "eval_time": "6m", "exp_samples": [{"labels": "{}", "value": 1}]}]}])

    def check(self, tests: list[dict[str, Any]]) -> None:
        with tempfile.TemporaryDirectory() as folder:
            file = pathlib.Path(folder, "tests.yaml")
            file.write_text(json.dumps({"rule_files": [str(RULES)], "evaluation_interval": "1m", "tests": tests}))
            done = promtool("test", "rules", file)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_codes_in_the_alerts_exist(self) -> None:
        known = set(re.findall(r"(?m)^### (\w+)$", both_books("reference/findings.md")))
        named = re.findall(r'(?:muster help |code=~?")([a-z][\w|]+)', RULES.read_text())
        self.assertTrue(named)
        self.assertLessEqual({code for each in named for code in each.split("|")}, known)

    def test_each_alert_has_a_runbook(self) -> None:
        page = both_books("guides/alerts.md")
        sections = {title.lower() for title in re.findall(r"(?m)^## (\w+)$", page)}
        for rule in rules():
            with self.subTest(rule["alert"]):
                name = rule["annotations"]["runbook_url"].partition("#")[2]
                self.assertEqual(name, rule["alert"].lower())
                self.assertIn(name, sections)
        self.assertEqual(len(sections), len(rules()))


class MonitoringTests(unittest.TestCase):
    world: World

    @classmethod
    def setUpClass(cls) -> None:
        cls.world = World(MUSTER)

    @classmethod
    def tearDownClass(cls) -> None:
        cls.world.close()

    def test_metrics_have_the_form_and_the_names_that_are_usual(self) -> None:
        agent = self.world.start("agent", "--cluster", "services", "--watch", f"s1=tcp://127.0.0.1:{self.world.manager.port}")
        try:
            for server in (self.world.server, self.world.manager, agent.wait()):
                status, text, headers = server.get("/metrics")
                self.assertEqual((status, headers["Content-Type"]), (200, "text/plain; version=0.0.4; charset=utf-8"))
                # promtool accepts an empty page.
                self.assertRegex(text, r"(?m)^muster_build_info\b")
                checked = promtool("check", "metrics", text=text)
                self.assertEqual((checked.returncode, checked.stderr), (0, ""), checked.stdout)
                # Labels must not contain names of nodes, because their number is unlimited.
                self.assertNotRegex(text, r'"(n[123]|s1)"')
        finally:
            agent.end()

    def test_the_alerts_ask_for_metrics_that_the_console_has(self) -> None:
        # Findings and symptoms have a series only while they last, and a certificate only with HTTPS.
        wanted = {name for rule in rules() for name in re.findall(r"muster_\w+", rule["expr"])} - {
            "muster_symptoms", "muster_placement_node_failures",
            "muster_certificate_expiry_timestamp_seconds", "muster_findings"}
        self.assertGreater(len(wanted), 4)
        wait_for(f"the console has {sorted(wanted)}",
                 lambda: wanted <= set(re.findall(r"(?m)^muster_\w+", self.world.server.get("/metrics")[1])))

    @contextlib.contextmanager
    def prometheus(self) -> Iterator[int]:
        """Runs a Prometheus that scrapes the console and the manager. Its alert rules are ours with shorter delays."""
        folder, port = self.world.folder, free_ports(1)[0]
        hasty = re.sub(r"(?m)^( +for:).*$", r"\1 1s", RULES.read_text())
        (folder / "rules.yaml").write_text(hasty)
        targets = [f"127.0.0.1:{server.port}" for server in (self.world.server, self.world.manager)]
        (folder / "prometheus.yaml").write_text(json.dumps({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": ["rules.yaml"],
            "scrape_configs": [{"job_name": "muster", "static_configs": [{"targets": targets}]}]}))
        with open(folder / "prometheus.txt", "w+") as output:
            process = subprocess.Popen(
                ["prometheus", f"--config.file={folder}/prometheus.yaml", f"--storage.tsdb.path={folder}/prometheus",
                 f"--web.listen-address=127.0.0.1:{port}"], stdout=output, stderr=output)
            try:
                yield port
            finally:
                process.terminate()
                process.wait(PATIENCE)

    def query(self, port: int, expression: str) -> list[dict[str, Any]]:
        """The result of a Prometheus query; empty while Prometheus starts."""
        with contextlib.suppress(OSError, http.client.HTTPException):
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)) as connection:
                connection.request("GET", "/api/v1/query?query=" + urllib.parse.quote(expression))
                answer = connection.getresponse()
                text = answer.read().decode()
                self.assertNotEqual(answer.status, 400, f"{expression}: {text}")
                if answer.status == 200:
                    found: list[dict[str, Any]] = json.loads(text)["data"]["result"]
                    return found
        return []

    def hold_and_release(self) -> None:
        self.world.muster("hold", "n3", "--for", "1h", "--reason", "test")
        self.world.muster("release", "n3", "--reason", "test")

    def test_a_dead_node_fires_an_alert_and_every_panel_has_data(self) -> None:
        world = self.world
        with self.prometheus() as port:
            # A query without an answer is empty, so the absence of the alert needs its own query.
            alert = 'ALERTS{alertname="MusterMemberDown",alertstate="firing"}'
            wait_for("Prometheus has scraped", lambda: len(self.query(port, 'up{job="muster"} == 1')) == 2)
            wait_for("no alert at first", lambda: self.query(port, f"absent({alert})"))
            world.lose("n3")
            wait_for("an alert for the dead node", lambda: self.query(port, alert))
            wait_for("its finding", lambda: self.query(port, 'muster_findings{cluster="c",code="memberDown",severity="problem"}'))
            # A rate needs two values, and a counter exists only after the first event.
            self.hold_and_release()
            wait_for("the first events are counted", lambda: self.query(port, 'muster_decided_events_total{event="nodeHeld"}'))
            self.hold_and_release()
            for panel in json.loads(DASHBOARD.read_text())["panels"]:
                for target in panel["targets"]:
                    expression = target["expr"].replace("$cluster", ".*")
                    wait_for(f"data for {panel['title']}: {expression}", lambda: self.query(port, expression))
            world.nodes.running.add("n3")
            world.nodes.start("n3")
            wait_for("the alert is over", lambda: self.query(port, f"absent({alert})"))
