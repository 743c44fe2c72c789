"""Tests the installed hooks with real servers of NATS that are set up as people run them."""
import json
import os
import signal
import subprocess
import sys
import unittest

import pytest
from fixtures.patience import PATIENCE, wait_for

from agent.ordinary_stores import PASSWORD
from agent.test_ordinary_stops import NatsStops
from agent.test_ordinary_stores import eventually

pytestmark = pytest.mark.step("nats-setups", "nats")

APP = f'{{ user: app, password: "{PASSWORD}" }}'
GUEST = f', {{ user: guest, password: "{PASSWORD}" }}'


class SettingsTests(NatsStops, unittest.TestCase):
    def admits_guest(self, node):
        def attempt():
            try:
                with self.engine.connect(node, "guest") as client:
                    return bool(self.engine.ask(client, "$JS.API.INFO"))
            except PermissionError:
                return False
        return eventually("the server answers", attempt)

    def add(self, name):
        node = self.spare(name)
        self.muster("add", name, "--timeout", "5m")
        return node

    def reload(self, node):
        return subprocess.run(["sh", node.data / "muster-state/reload"], capture_output=True, text=True, timeout=PATIENCE, check=False)

    def test_an_edit_and_a_reload_revoke_a_password(self):
        self.edit_common(APP, APP + GUEST)
        self.begin()
        node = self.add("n4")
        self.assertTrue(self.admits_guest(node))
        self.assertNotIn(PASSWORD, (node.data / "muster-state/nats.conf").read_text())

        # Neither the agent nor the hooks take part.
        node.agent.send_signal(signal.SIGSTOP)
        self.edit_common(GUEST, "")
        os.kill(int((node.data / "muster-state/lock").read_text()), signal.SIGHUP)
        wait_for("the password is revoked", lambda: not self.admits_guest(node))

        self.edit_common(APP, APP + GUEST)
        self.assertEqual(self.reload(node).returncode, 0)
        wait_for("the user is back", lambda: self.admits_guest(node))
        self.edit_common("accounts {", "acounts {")
        self.assertIn("acounts", self.reload(node).stderr)

    def test_a_server_of_the_released_hooks_follows_the_file_of_the_operator(self):
        self.edit_common(APP, APP + GUEST)
        with self.released_hooks():
            self.begin()
            node = self.add("n4")
        self.restart_agents()
        wait_for("the hooks have taken the server over", (node.data / "muster-state/reload").exists)
        self.assertTrue(self.admits_guest(node))
        self.edit_common(GUEST, "")
        self.assertEqual(self.reload(node).returncode, 0)
        wait_for("the password is revoked", lambda: not self.admits_guest(node))

        self.restart(node)
        self.settle("it is the same member after a restart")
        self.assertNotIn(PASSWORD, (node.data / "muster-state/nats.conf").read_text())
        self.muster("remove", self.nodes.pop("n4").name, "--timeout", "5m")
        self.settle("it is removed")

    def test_a_file_that_nats_cannot_include_works_and_is_followed(self):
        self.begin()
        (self.folder / "common.conf").write_text(self.engine.common.replace(APP, APP + GUEST), encoding="utf-16", newline="\r\n")
        node = self.add("n4")
        self.assertTrue(self.admits_guest(node))
        (self.folder / "common.conf").write_text(self.engine.common, encoding="utf-16", newline="\r\n")
        self.assertEqual(self.reload(node).returncode, 0)
        wait_for("the password is revoked", lambda: not self.admits_guest(node))

    def test_routes_with_a_login_work_and_a_wrong_one_is_named(self):
        self.engine.route_login = user, password = "route", f"a/b@c:{PASSWORD}"
        self.edit_common("  name: main\n", f'  name: main\n  authorization {{ user: {user}, password: "{password}" }}\n')
        self.begin()
        self.add("n4")
        self.settle("a server has joined with the login")

        self.edit_common(password, "outdated")
        self.spare("n5")
        self.assertIn("failed", self.muster("add", "n5", "--timeout", "5m", code=None))
        wait_for("the server is stopped", lambda: not (self.nodes["n5"].data / "muster-state/run").exists())
        self.assertIn("cannot join", self.run_hook(self.nodes["n5"]).stdout)
        self.wait_for_status("n5", "cannot join", "uth")
        self.assertNotIn("outdated", self.muster("status", code=None) + self.muster("log", "-o", "json"))
        self.edit_common("outdated", password)
        self.muster("retry", "n5", "--timeout", "5m")
        self.settle("it joins when the login is corrected")

    def test_a_mistake_in_the_settings_keeps_the_old_member(self):
        self.begin()
        self.edit_common("/key.pem", "/no-key.pem")
        self.spare("n4")
        self.wait_for_status("n4", "no-key.pem")
        self.assertIn("no-key.pem", self.muster("replace", "n1", "--with", "n4", code=6))

    def test_a_newcomer_without_an_account_is_refused_until_its_unindented_file_has_it(self):
        self.edit_common("accounts {", "accounts {\n  UNUSED { jetstream: enabled }")
        self.begin()
        self.edit_common("UNUSED { jetstream: enabled }", "")
        self.edit_common("APP {", "OTHER {")
        self.edit_common("\n  ", "\n")
        node = self.spare("n4")
        release = json.loads(self.run_hook(node).stdout)["settings"][0]
        self.assertEqual(release["value"], self.ask(lambda client: client.info["version"]))
        refusal = self.muster("replace", "n1", "--with", "n4", code=6)
        self.assertRegex(refusal, "(?s)unfit.*APP")
        self.assertFalse((node.data / "jetstream").exists())

        self.edit_common("OTHER {", "APP {")
        wait_for("Muster knows the correction", lambda: "unfit" not in self.muster("add", "n4", "--dry-run", code=None), every=1)
        written = len(self.acknowledged)
        self.muster("replace", self.nodes.pop("n1").name, "--with", "n4", "--timeout", "5m")
        self.assertGreaterEqual(self.engine.stored(node, "orders"), written)

    def test_a_newcomer_without_room_for_the_streams_is_refused(self):
        self.begin()
        self.ask(lambda client: self.engine.prepare(client, "reserved", max_bytes=20 << 20))
        self.edit_common("store_dir:", "max_file_store: 8MB, store_dir:")
        self.spare("n4")
        # The members do not use the edited file, so their need must not depend on it.
        wait_for("Muster knows the need", lambda: "max_file_store" in self.muster("add", "n4", "--dry-run", code=None), every=1)
        self.assertRegex(self.muster("replace", "n1", "--with", "n4", code=6), "(?s)unfit.*max_file_store")

        self.edit_common("8MB", "64MB")
        wait_for("Muster knows the correction", lambda: "unfit" not in self.muster("add", "n4", "--dry-run", code=None), every=1)
        self.muster("replace", self.nodes.pop("n1").name, "--with", "n4", "--timeout", "5m")


class RemovedServerTests(NatsStops, unittest.TestCase):
    """Rule 1.7. A leader that has restarted, or that has joined since, does not know which servers were removed."""

    def forget_removals(self):
        for node in self.nodes.values():
            self.permit(node, "--wait")
            self.restart(node)
            self.wait_for_release()

    def assert_is_out(self):
        self.settle("the founder is outside")
        self.assertEqual(self.group()["desired"], 3)
        self.assert_nothing_is_lost()

    def test_a_replaced_founder_does_not_start_again_until_it_is_added(self):
        self.begin()
        self.spare("n4")
        founder = self.nodes.pop("n1")
        self.muster("replace", "n1", "--with", "n4", "--timeout", "5m")
        self.muster("wait", "--for", "node/n1=removed", "--timeout", "5m")
        founder.server.wait(PATIENCE)
        self.forget_removals()

        founder.agent.send_signal(signal.SIGSTOP)
        self.start_founder(founder)
        wait_for("it ends or votes", lambda: founder.server.poll() or self.ask(lambda _: self.engine.size(self.nodes["n2"])) > 3, every=1)
        self.assertTrue(founder.server.poll())
        founder.agent.send_signal(signal.SIGCONT)
        self.assert_is_out()

        self.nodes["n1"] = founder
        self.muster("add", "n1", "--timeout", "5m")
        self.settle("it has joined again")

    def test_a_founder_that_was_replaced_while_it_was_down_is_taken_out_again(self):
        self.begin()
        self.spare("n4")
        founder = self.nodes.pop("n1")
        founder.kill()
        self.muster("wait", "--for", "node/n1=down", "--timeout", "5m")
        self.muster("replace", "n1", "--with", "n4", "--timeout", "5m")
        self.settle("it is replaced")
        self.forget_removals()

        # Without its Raft log it does not learn of its removal. NATS deletes that log when it hears of the removal just before the end.
        subprocess.run(["rm", "-r", founder.data / "jetstream/$SYS/_js_/_meta_"], check=True)
        self.start_founder(founder)
        wait_for("it votes", lambda: eventually("a leader answers", lambda: self.engine.size(self.nodes["n2"])) == 4, every=1)
        self.agent(founder)
        founder.server.wait(PATIENCE)
        self.assert_is_out()


class ManyConsumersTests(NatsStops, unittest.TestCase):
    COUNT, BATCH = 50_000, 200

    def test_fifty_thousand_consumers_are_protected(self):
        self.begin(4, ['server_tags: ["holder"]\n'])
        holder = self.nodes["n1"]
        for node in self.founders:
            node.agent.send_signal(signal.SIGSTOP)
        with self.engine.connect(holder, patience=PATIENCE) as client:
            # NATS needs longer for each consumer the more its stream has.
            streams = [f"wide-{first}" for first in range(0, self.COUNT, self.BATCH)]
            # The holder may confirm a stream before the leader knows it, so its consumers come later.
            for stream in streams:
                self.engine.prepare(client, stream, 1, storage="memory", placement={"tags": ["holder"]})
            for stream in streams:
                for number in range(self.BATCH):
                    body = {"stream_name": stream, "config": {"durable_name": f"reader-{number}", "ack_policy": "explicit"}}
                    self.engine.send(client, f"$JS.API.CONSUMER.DURABLE.CREATE.{stream}.reader-{number}", body)
                for _ in range(self.BATCH):
                    self.engine.answer(client)
        for node in self.founders:
            node.agent.send_signal(signal.SIGCONT)

        def counts_all():
            refusal = self.muster("remove", holder.name, "--dry-run", code=None)
            return any(f"and {self.COUNT - named} more" in refusal for named in range(1, 101)) and refusal
        print(wait_for("the refusal counts all consumers", counts_all, every=2), file=sys.stderr)
        answer = self.run_hook(holder, "checkStop", MUSTER_STOP="restart")
        # A busy machine needs longer for the list than a check may take.
        if answer.returncode:
            self.assertEqual(answer.returncode, 78)
            self.assertIn(f"{self.COUNT} replicas of consumers", answer.stderr)
        else:
            harms = json.loads(answer.stdout)["harms"]
            self.assertEqual([each["count"] for each in harms if each["kind"] == "consumer"], [self.COUNT])
        print(answer.stderr or "checkStop has counted them", file=sys.stderr)
