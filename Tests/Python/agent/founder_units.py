"""Tests of the systemd units of founders, on the machines of the guide for NATS or ZooKeeper. They need root."""
import json
import re
import unittest

from etcd import systemd_machines
from fixtures.built import MUSTER
from fixtures.patience import wait_for
from guides.scenes import Scene, after


@unittest.skipIf(systemd_machines.lack(), systemd_machines.lack())
class FounderUnits:
    engine: str
    unit: str

    def setUp(self):
        scene = self.enterContext(Scene(MUSTER))
        after(self.engine, 3)(scene)
        self.node, self.data = f"{self.engine[0]}1", f"/var/lib/{self.engine}"
        self.manager, self.founder, self.other = (scene.machines[name] for name in ("manager", self.node, f"{self.engine[0]}2"))

    def follow_advice(self, machine, words):
        """Runs the command of the problem that has these words, and waits for the end of that problem."""
        def sentences():
            problems = json.loads(self.manager.run("muster status -o json", check=False).stdout)["problems"]
            return [each["sentence"] for each in problems if words in each["sentence"]]
        sentence = wait_for(f"a problem has {words}", sentences, every=1)[0]
        machine.run(re.search("run `(.*?)` as root", sentence)[1])
        wait_for("the problem ends", lambda: not sentences(), every=1)

    def starts(self):
        self.founder.run(f"systemctl start {self.unit}")
        return self.founder.state(self.unit) == "active"

    def assert_starts_only_with(self, folder):
        self.founder.run(f"systemctl stop muster-agent@{self.node} {self.unit}; mount -t tmpfs empty '{folder}'")
        self.founder.run(f"cd '{folder}'; echo 1 >myid; install -d -o {self.engine} jetstream version-2")
        self.assertFalse(self.starts())
        self.founder.run(f"umount '{folder}'")
        self.assertTrue(self.starts())
        self.founder.run(f"systemctl start muster-agent@{self.node}")

    def test_a_founder_starts_only_with_its_own_data(self):
        self.assert_starts_only_with(self.data)

        self.manager.run("muster configure --automation act")
        self.founder.run(f"systemctl stop muster-agent@{self.node} {self.unit}; find {self.data} -mindepth 1 -delete")
        self.founder.reboot()
        self.assertFalse(self.starts())
        wait_for("Muster starts another server", self.founder.path(f"{self.data}/muster-state/run").exists)
        wait_for("all is well", lambda: self.manager.run("muster status", check=False).returncode == 0, every=1)

        successor = f"muster-server@var-lib-{self.engine}"
        self.founder.run(f"systemctl disable {successor}")
        self.follow_advice(self.founder, "after a reboot")
        self.founder.reboot()
        self.assertFalse(self.starts())
        self.assertEqual(self.founder.state(successor), "active")

    def test_a_unit_without_the_guard_is_a_problem_with_a_repair(self):
        # Without this setting, the hooks find the unit by its process.
        self.founder.run(f"sed -i /^stop/d /etc/muster/{self.engine}.conf")
        for machine in (self.other, self.founder):
            machine.run(f"rm -rf /etc/systemd/system/{self.unit}.service.d; systemctl daemon-reload")
            self.follow_advice(machine, "without its data")
        for mistake in (f"{self.unit} /var/lib/other", f"{self.unit} .{self.data}", f"other {self.data}"):
            self.assertEqual(self.founder.run(f"/usr/share/muster/hooks/{self.engine}/guardUnit {mistake}", check=False).returncode, 1)
        self.assert_starts_only_with(self.data)
