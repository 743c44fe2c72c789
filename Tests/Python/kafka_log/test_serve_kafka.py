"""Tests `muster serve` on a real Kafka whose only broker is killed and restarted."""
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest
from typing import Any

import pytest
from kafka_log.brokers import Brokers
from benchmarks.console_figures import facts
from fixtures.patience import PATIENCE, wait_for
from serving.served import TOKEN, Server
from fixtures import built

pytestmark = [pytest.mark.step("kafka-serving", "kafka"), pytest.mark.kafka]

MUSTER = str(built.MUSTER)


class KafkaServeTests(unittest.TestCase):
    def setUp(self) -> None:
        self.brokers = Brokers(1, None, "group.initial.rebalance.delay.ms=0")
        self.addCleanup(self.brokers.end)
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-serve-"))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        self.environment = {**os.environ, "MUSTER_LOG": f"kafka://{self.brokers.servers}/serve", "MUSTER_CLUSTER": "c0000", "MUSTER_AS": "test"}
        self.muster("topics", "create", "--partitions", "2")
        self.manager = self.start("manager")
        (self.folder / "facts").write_text("\n".join(facts(1)))
        self.muster("publish", "lines", str(self.folder / "facts"))
        self.muster("wait", "--for", "group/g4=leader", "--timeout", "5m")
        (self.folder / "tokens").write_text(f"alice {TOKEN}\n")
        self.server = self.start("serve", "--allow-requests", "--tokens", str(self.folder / "tokens"))

    def start(self, *words: str) -> Server:
        server = Server(MUSTER, self.folder, self.environment, *words)
        self.addCleanup(server.end)
        return server.wait()

    def muster(self, *words: str) -> str:
        done = subprocess.run([MUSTER, *words], capture_output=True, text=True, timeout=PATIENCE, env=self.environment)
        self.assertEqual(done.returncode, 0, f"{words}: {done.stdout}{done.stderr}")
        return done.stdout

    def configure(self, delay: str) -> str:
        """Changes the policy by a request to the API and returns the decision."""
        headers = {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"}
        status, text, _ = self.server.ask("POST", "/api/v1/configure", json.dumps({"removal-delay": delay, "reason": "test"}), headers)
        done: dict[str, Any] = json.loads(text)
        self.assertEqual((status, done["outcome"]), (200, "completed"), text)
        return str(done["seq"])

    def configured(self, delay: str) -> str | None:
        """The same while the log is not back yet; None until it succeeds."""
        with contextlib.suppress(AssertionError, OSError, http.client.HTTPException):
            return self.configure(delay)
        return None

    def test_a_log_on_kafka_is_served_and_its_failure_is_said(self) -> None:
        nodes = json.loads(self.server.get("/api/v1/nodes")[1])["nodes"]
        self.assertEqual([node["node"] for node in nodes], [node["node"] for node in json.loads(self.muster("nodes", "-o", "json"))["nodes"]])
        self.assertEqual(len(nodes), 9)
        first = self.configure("5h")
        # All decisions, including those before the start of the server.
        stream = self.server.events("c0000", Last_Event_ID="0.0")
        mark, rows = next(stream)
        while rows[0]["seq"] != first:
            mark, rows = next(stream)

        (self.folder / "hooks").mkdir(mode=0o755)
        others = [self.manager, self.start("agent", "--cluster", "services", "--watch", f"s1=tcp://127.0.0.1:{self.server.port}"),
                  self.start("agent", "--cluster", "c0000", "--node", "n99", "--data", str(self.folder / "n99"), "--hooks", str(self.folder / "hooks"))]
        self.brokers.kill(1)
        for each in others:
            wait_for("managers and agents are not ready either", lambda: each.get("/readyz?verbose")[:2] == (503, "not ready: the log does not answer\n"))
        wait_for("the failure is said", lambda: self.server.get("/readyz")[0] == 503)
        self.assertEqual(self.server.get("/livez")[0], 200)
        self.assertIn("not ready: since", self.server.get("/readyz?verbose")[1])
        self.assertIn("muster_log_readable 0", self.server.get("/metrics")[1])
        status, text, _ = self.server.get("/api/v1/status")
        self.assertEqual((status, json.loads(text)["title"]), (503, "Service Unavailable"), text)

        self.brokers.start(1)
        for each in [self.server, *others]:
            wait_for("the log is read again", lambda: each.get("/readyz")[0] == 200)
        second = wait_for("a manager decides again", lambda: self.configured("6h"))
        # A returning client gets every missed decision once.
        later = self.server.events("c0000", Last_Event_ID=mark)
        seen = [next(later)[1][0]["seq"]]
        while seen[-1] != second:
            seen.append(next(later)[1][0]["seq"])
        self.assertEqual(seen, [str(number) for number in range(int(first) + 1, int(second) + 1)])
