"""Cuts the link between the two followers of a real engine. Their leader sees both as healthy, but they elect nobody without it."""
import contextlib
import pathlib
import random
import shutil
import tempfile
import time
import unittest

import pytest
from fixtures.built import MUSTER, ROOT
from fixtures.patience import PATIENCE, wait_for
from runner import apart

from trial import machines
from trial.clients import NO_ANSWER, Clients
from trial.engines import ENGINES
from trial.installation import Installation
from trial.judge import Judge
from trial.people import DONE, REFUSED
from trial.timeline import Timeline

pytestmark = pytest.mark.apart(namespaces=apart.MACHINE)


class CutLink:
    ENGINE: str

    def setUp(self):
        apart.require(apart.MACHINE)
        machines.enter_namespaces()
        self.logs = pathlib.Path(tempfile.mkdtemp(prefix="muster-cut-link-"))
        print(f"After a failure, the logs stay in {self.logs}.", flush=True)
        (self.logs / "room").mkdir()
        self.room = machines.Room(MUSTER, ROOT / "packaging", self.logs / "room", self.logs)
        self.timeline = Timeline(self.logs / "timeline.txt")
        self.installation = Installation(ENGINES[self.ENGINE], self.room, self.timeline, random.Random(0), size=3)
        self.engine, self.clients = self.installation.engine, Clients(self.installation, random.Random(0))
        if self.ENGINE == "rabbitmq":
            # With pause_minority, both followers stop by themselves.
            self.engine.handling, self.engine.options = "autoheal", []
        self.installation.start()
        wait_for("the founders have formed their cluster", self.engine.has_formed, every=2)
        wait_for("a write is acknowledged", self.writes, every=1)
        wait_for("Muster knows three healthy voters", self.leader, every=2)
        self.installation.let_muster_act()

    def test_the_leader_may_stop_only_while_its_followers_reach_each_other(self):
        leader = wait_for("the group has a leader", self.leader, every=2)
        one, other = (each for each in self.installation.machines if each is not leader)
        wait_for("the leader could stop", lambda: self.permit(leader, "--dry-run").returncode == DONE, every=2)

        with self.room.partition(one, [other], is_complete=False):
            self.timeline.note("fault", f"{one} and {other} do not reach each other")
            if self.ENGINE == "rabbitmq":
                self.check_refusals_while_brokers_part(leader)
                # A broker that restarts itself after a partition can fail, and then stays stopped.
                one.power_off()
                other.power_off()
            else:
                self.check_refusal(leader, one, other)
        self.timeline.note("fault", "the link works again")
        if self.ENGINE == "rabbitmq":
            one.boot()
            other.boot()

        wait_for("status names no link", lambda: not self.link_problems(), every=2)
        answer = self.permit(leader, "--wait --timeout 5m")
        self.assertEqual(answer.returncode, DONE, answer.stdout + answer.stderr)
        leader.power_off()
        wait_for("the others acknowledge a write", self.writes, every=1)
        judge = Judge(self.installation)
        judge.check_writes(self.clients)
        judge.check_foreign_files()
        self.assertEqual(judge.findings, [])
        self.remove_logs()

    def check_refusal(self, leader, one, other):
        def names_both():
            sentences = " ".join(self.link_problems())
            return all(self.engine.node(each) in sentences for each in (one, other))

        wait_for("status names both followers", names_both, seconds=self.engine.link_grace + PATIENCE / 4, every=2)
        answer = self.permit(leader)
        self.assertEqual(answer.returncode, REFUSED, answer.stdout + answer.stderr)
        self.assertIn("quorumAfter", answer.stdout + answer.stderr)

    def check_refusals_while_brokers_part(self, leader):
        """Brokers may answer a dead link by closing others, and by restarts. So the reason can vary, but the two never have a majority."""
        time.sleep(self.engine.link_grace)
        for _ in range(10):
            self.link_problems()
            answer = self.permit(leader)
            self.assertEqual(answer.returncode, REFUSED, answer.stdout + answer.stderr)
            time.sleep(4)

    def writes(self):
        with contextlib.suppress(*NO_ANSWER):
            self.clients.write(self.clients.stores[0] if self.clients.stores else self.clients.create("replicated"))
            return True
        return False

    def leader(self):
        """The leader of a group with three healthy voters; None if there is none."""
        groups = self.installation.query("groups").get("groups", [])
        return next((self.installation.machine(each.get("leader")) for each in groups if len(each.get("healthy", [])) == 3), None)

    def link_problems(self):
        sentences = [each["sentence"] for each in self.installation.query("status")["problems"]]
        self.timeline.note("status", " | ".join(sentences) or "no problems")
        return [each for each in sentences if "cannot reach" in each or "the network is partitioned" in each]

    def permit(self, machine, options=""):
        line = f"permit {self.engine.node(machine)} {options}"
        answer = self.installation.muster(line, 330)
        self.timeline.note("person", f"runs `{line}`: exit {answer.returncode}: {answer.stdout} {answer.stderr}")
        return answer

    def remove_logs(self):
        for machine in self.room.machines:
            machine.power_off()
        machines.run(f"umount --lazy {self.room.folder}")
        shutil.rmtree(self.logs)


@pytest.mark.step("cut-link-etcd", "trials")
class EtcdTests(CutLink, unittest.TestCase):
    ENGINE = "etcd"


@pytest.mark.step("cut-link-kafka", "trials")
@pytest.mark.kafka
class KafkaTests(CutLink, unittest.TestCase):
    ENGINE = "kafka"


@pytest.mark.step("cut-link-nats", "trials")
class NatsTests(CutLink, unittest.TestCase):
    ENGINE = "nats"


@pytest.mark.step("cut-link-rabbitmq", "trials")
class RabbitMQTests(CutLink, unittest.TestCase):
    ENGINE = "rabbitmq"


@pytest.mark.step("cut-link-zookeeper", "trials")
class ZooKeeperTests(CutLink, unittest.TestCase):
    ENGINE = "zookeeper"
