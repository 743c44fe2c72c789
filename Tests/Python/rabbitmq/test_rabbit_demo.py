"""Tests `muster demo rabbitmq`."""
import contextlib
import json
import os
import signal
import subprocess
import time
import urllib.request

import pytest
from rabbitmq import rabbit_cluster
from fixtures.demo_case import DemoCase
from fixtures.patience import PATIENCE, STORY_LIMIT, wait_for
from fixtures.built import MUSTER

pytestmark = pytest.mark.step("demo-rabbitmq", "rabbitmq")

# The first part alone, with few queues.
SHORT = ["--part", "form", "--queues", "20"]


class DemoTests(DemoCase):
    DATA = "r{}"

    def setUp(self):
        super().setUp()
        self.words = [MUSTER, "demo", "rabbitmq", *self.place]
        self.environment = {**os.environ, "PATH": f"{rabbit_cluster.PROGRAMS}:{os.environ['PATH']}"}

    def test_brokers_join_die_and_return_and_no_confirmed_message_is_lost(self):
        done = subprocess.run([*self.words, "--queues", "50", "-o", "json"], capture_output=True, text=True, timeout=STORY_LIMIT,
                              env=self.environment)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        wait_for("nothing is left", lambda: not self.left())
        told = json.loads(done.stdout)
        actions = {part["part"]: {command.split()[0] for command in part["commands"]} for part in told["parts"]}
        self.assertEqual(list(actions), ["form", "keep", "join", "grow", "lose", "replace", "upgrade"])
        self.assertEqual(actions["form"], set())
        self.assertEqual(actions["keep"], {"transferLeadership"})
        for name in ("join", "lose", "replace", "upgrade"):
            self.assertLessEqual({"addMember", "removeMember"}, actions[name], name)
        self.assertGreater(told["written"], 200)
        self.assertIn("none lost", done.stderr)
        self.assertIn("50 queues are declared", done.stderr)
        # The demonstration fails if the commands have another order.
        self.assertRegex(done.stderr, r"[1-9]\d+ queues had lost a replica and came first, then [1-9]\d* others")

    def test_a_missing_message_is_an_error(self):
        with subprocess.Popen([*self.words, *SHORT], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                              env=self.environment) as demo:
            while demo.poll() is None:
                self.purge("orders-1")
                time.sleep(0.5)
            said = demo.stderr.read()
        self.assertEqual(demo.returncode, 1, said)
        self.assertRegex(said, r"\d+ of \d+ acknowledged writes are gone: \d+ in orders-1")

    def purge(self, queue):
        """Deletes the messages of a queue, if its first broker answers."""
        request = urllib.request.Request(f"http://127.0.0.1:{self.port + 2}/api/queues/%2F/{queue}/contents", method="DELETE",
                                         headers={"Authorization": rabbit_cluster.LOGIN})
        with contextlib.suppress(OSError), urllib.request.urlopen(request, timeout=PATIENCE):
            pass

    def test_a_stopped_demonstration_leaves_no_process(self):
        with subprocess.Popen([*self.words, *SHORT], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                              env=self.environment) as demo:
            wait_for("the servers are started", lambda: len(self.left()) > 4)
            demo.send_signal(signal.SIGINT)
            said = demo.communicate(timeout=PATIENCE)[1]
        self.assertEqual(demo.returncode, 130, said)
        wait_for("nothing is left", lambda: not self.left())
