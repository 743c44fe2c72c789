"""Tests the installed hooks with real servers of ZooKeeper that are set up as people run them."""
import json
import socket
import ssl
import unittest

import pytest
from fixtures.patience import wait_for

from agent import founder_units
from agent.ordinary_stores import ZooKeeper
from agent.test_ordinary_stops import Stops
from agent.test_ordinary_stores import eventually

pytestmark = pytest.mark.step("zookeeper-setups", "zookeeper")

PLACEHOLDER = "replace this text with the cluster-unique zookeeper's instance id (1-255)\n"


class SetupTests(Stops, unittest.TestCase):
    kind = ZooKeeper

    def answer_to(self, word, node):
        def attempt():
            context = ssl.create_default_context(cafile=self.engine.certificate)
            context.load_cert_chain(self.engine.certificate, self.engine.key)
            with socket.create_connection(("127.0.0.1", node.port), 3) as plain, context.wrap_socket(plain, server_hostname="127.0.0.1") as secure:
                secure.sendall(word)
                return secure.recv(100).decode()
        return eventually("the server answers", attempt)

    def edit_and_restart(self, node):
        self.assertNotEqual(self.answer_to(b"ruok", node), "imok")
        self.edit_common("whitelist=", "whitelist=ruok,")
        self.permit(node, "--wait")
        self.restart(node)
        self.wait_for_release()
        self.assertEqual(self.answer_to(b"ruok", node), "imok")
        self.settle("it is the same member with the new settings")

    def test_a_machine_with_the_myid_of_debian_joins_and_follows_the_file_of_the_operator(self):
        self.begin()
        node = self.node("n4")
        (node.home / "myid").write_text(PLACEHOLDER)
        (node.data / "myid").symlink_to(node.home / "myid")
        self.agent(node)
        self.muster("wait", "--for", "node/n4=up", "--timeout", "5m")
        self.muster("add", "n4", "--timeout", "5m")
        self.settle("it has joined")
        self.assertEqual((node.home / "myid").read_text(), PLACEHOLDER)
        # A server that claims the empty history may get only the leader's latest entries on top of it.
        snapshots = [each.name for each in (node.data / "version-2").glob("snapshot.*")]
        self.assertTrue(snapshots and "snapshot.0" not in snapshots, snapshots)
        self.edit_and_restart(node)

    def test_a_running_server_whose_files_are_gone_does_not_count_until_they_are_back(self):
        self.begin()
        robbed, other = self.followers()
        (robbed.data / "version-2").rename(robbed.home / "moved")
        wait_for("status tells it", lambda: "version-2 is gone" in self.muster("status", code=None), every=1)
        self.permit(other, code=6)
        (robbed.home / "moved").rename(robbed.data / "version-2")
        self.permit(other, "--wait")

    def test_data_without_a_number_gets_a_sentence(self):
        node = self.node("n1")
        (node.data / "version-2").mkdir()
        (node.data / "myid").write_text(PLACEHOLDER)
        seen = json.loads(self.run_hook(node).stdout)
        self.assertFalse(seen["blank"])
        self.assertIn("myid has no number", seen["warnings"][0])

    def test_a_server_of_the_released_hooks_follows_the_file_of_the_operator(self):
        with self.released_hooks():
            self.begin()
            node = self.spare("n4")
            self.muster("add", "n4", "--timeout", "5m")
        self.restart_agents()
        wait_for("the hooks have taken the server over", (node.data / "muster-state/reload").exists)
        self.edit_and_restart(node)

    def test_a_server_that_cannot_start_has_its_reason(self):
        self.begin()
        self.edit_common("tickTime=2000", "tickTime=soon")
        self.spare("n4")
        self.muster("add", "n4", "--no-wait")
        self.wait_for_status("n4", "before it joined", "soon")
        self.edit_common("tickTime=soon", "tickTime=2000")
        self.settle("it joins when the settings are corrected")

    def test_a_stopped_server_is_observed_by_a_new_agent(self):
        self.begin()
        stopped = self.followers()[0]
        stopped.kill()
        self.muster("wait", "--for", f"node/{stopped.name}=down", "--timeout", "5m")
        self.agent(stopped)
        self.muster("wait", "--for", f"node/{stopped.name}=up", "--timeout", "5m")
        self.assertNotIn(stopped.name, self.muster("removals"))
        self.wait_for_status(stopped.name, "stopped")

    def test_an_observer_that_lost_its_disk_returns_as_an_observer(self):
        self.engine.observers = ("n4",)
        self.begin(4)
        self.muster("configure", "--replacement", "act")
        observer = self.nodes["n4"]
        observer.kill()
        self.neighbours.lose(observer.data)
        self.agent(observer)
        wait_for("a server starts on the new disk", (observer.data / "muster-state/run").exists)
        self.settle("it is back")
        self.assertEqual(eventually("its role", lambda: self.engine.size(observer, "observer")), 1)
        self.assertEqual(self.group()["learners"], ["n4"])

    def final_refusal(self):
        """Of the removal of a server that is no member, which would succeed without effect. None if the hook could not ask."""
        done = self.run_hook(self.nodes["n1"], "removeMember", MUSTER_ID="9")
        return None if done.returncode in (1, 75) else f"{done.returncode}: {done.stderr}"

    def test_servers_without_reconfig_are_named_before_any_change(self):
        self.engine.of_founders = "forceSnapshotSync=true\n"
        self.begin()
        self.wait_for_status("reconfigEnabled=true")
        spare = self.spare("n4")
        del self.nodes["n4"]
        self.wait_for_status("n4", "reconfigEnabled=true")
        self.assertIn("reconfigEnabled=true", self.muster("replace", "n1", "--with", "n4", code=6))
        follower = self.followers()[0].name
        self.assertIn("reconfigEnabled=true", self.muster("remove", follower, "--below-floor", "--reason", "test", "--timeout", "5m", code=None))
        self.muster("cancel", follower)
        self.assertFalse((spare.data / "version-2").exists())

        # The advice works, with permits. One server without the setting is enough to prevent a change.
        self.engine.of_founders = ZooKeeper.of_founders
        for node in [self.nodes[self.group()["leader"]], *self.followers()]:
            self.assertIn("reconfigEnabled=true", wait_for("the hook has an answer", self.final_refusal, every=1))
            self.permit(node, "--wait")
            self.restart(node)
            self.wait_for_release()
        wait_for("nothing is named any more", lambda: "reconfigEnabled" not in self.muster("status", code=None), every=1)
        self.nodes["n4"] = spare
        self.muster("add", "n4", "--timeout", "5m")
        self.settle("the members can be changed")

    def test_groups_and_weights_get_a_sentence_and_no_permit(self):
        self.engine.of_founders += "group.1=1:2:3\nweight.1=5\nweight.2=1\nweight.3=1\n"
        self.begin()
        self.wait_for_status("groups or weights")
        self.assertIn("groups or weights", self.permit(self.nodes["n1"], code=6))


@pytest.mark.step("zookeeper-systemd", "zookeeper")
class FounderTests(founder_units.FounderUnits, unittest.TestCase):
    engine = unit = "zookeeper"

    def test_a_separate_transaction_log_is_guarded_too(self):
        self.founder.run("""systemctl stop zookeeper
            install -d -o zookeeper '/var/lib/the log' '/var/lib/the log/version-2'
            find /var/lib/zookeeper/version-2 -name 'log.*' -exec mv {} '/var/lib/the log/version-2' ';'
            echo 'dataLogDir=/var/lib/the log' >>/etc/zookeeper/conf/zoo.cfg
            systemctl start zookeeper""")
        wait_for("it has a log", lambda: any(self.founder.path("/var/lib/the log").glob("version-2/log.*")))
        self.follow_advice(self.founder, "the log")
        self.assert_starts_only_with("/var/lib/the log")

        # The guard's advice for a lost log works.
        self.founder.run("systemctl stop zookeeper; rm -r '/var/lib/the log/version-2'")
        self.assertFalse(self.starts())
        self.manager.run("muster configure --automation observe")
        wait_for("the stop is reported", lambda: self.manager.run("muster replace z1 --with z1 --dry-run", check=False).returncode == 0, every=1)
        self.manager.run("muster replace z1 --with z1 --timeout 5m")
        self.assertEqual(self.founder.state("muster-server@var-lib-zookeeper"), "active")
