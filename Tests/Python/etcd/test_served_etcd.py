"""Follows docs/raft/engines/etcd.md on machines with systemd that share no file, while a client writes and the manager fails.

It is skipped without root.
"""
import shlex
import time

import pytest
from fixtures.built import MUSTER
from fixtures.patience import wait_for
from guides.scenes import Scene, guide, running_etcd
from serving.served_log import WAIT, script

from etcd.etcd_machines import ETCDCTL
from etcd.test_systemd_etcd import SystemdCase

pytestmark = pytest.mark.step("https-etcd", "systemd")

WRITER = f"for number in $(seq 100000); do {ETCDCTL} put written/$number x >/dev/null && echo written/$number >>/srv/acknowledged; sleep 0.5; done"
# Three leases until a node is down, the removal delay, and ten seconds.
OUTAGE = 30 + 60 + 10


class ServedEtcdTests(SystemdCase):
    def ask(self, *words: str) -> str:
        return self.manager.run(shlex.join(["muster", *words])).stdout

    def wait(self, *conditions: str) -> None:
        self.ask("wait", "--cluster", "kv", *(f"--for={each}" for each in conditions), *WAIT)

    def acknowledged(self) -> set[str]:
        return set(self.old[0].path("/srv/acknowledged").read_text().split())

    def processes(self) -> list[str]:
        """The ids of the servers and the agents that stay."""
        return [machine.run(f"systemctl show --property MainPID etcd muster-agent@e{number}").stdout for number, machine in enumerate(self.old[:2], 1)]

    def test_a_cluster_outlives_the_failures_of_its_manager(self) -> None:
        with Scene(MUSTER) as self.scene:
            running_etcd(self.scene)
            self.site = self.scene.site
            self.manager, *self.old, _ = self.scene.machines.values()
            self.begin()
            before = self.processes()
            for part in (self.cut_off_the_manager, self.replace_a_machine_and_kill_the_manager, self.restore_the_older_backup):
                written = len(self.acknowledged())
                part()
                wait_for("the client writes", lambda written=written: len(self.acknowledged()) > written)
            self.assertEqual(self.processes(), before)
            self.assertLessEqual(self.acknowledged(), set(self.old[0].run(f"{ETCDCTL} get --prefix written/ --keys-only").stdout.split()))
            self.assertEqual([each for each in self.site.shared.iterdir() if not each.is_socket()], [])
            self.scene.neighbours.check()

    def begin(self) -> None:
        self.old[0].run(f"touch /srv/acknowledged; setsid sh -c {shlex.quote(WRITER)} >/dev/null 2>&1 &")
        self.scene.reader.run(guide("existing-etcd").steps(1, 2, 3))

    def cut_off_the_manager(self) -> None:
        """Nothing but the gap itself would keep it from removing a member."""
        self.ask("configure", "--removal", "act", "--removal-delay", "60s", "--voters-min", "1", *WAIT)
        self.site.bridge.ip("link set port9 nomaster")
        self.old[2].run("systemctl kill --signal KILL muster-agent@e3")
        time.sleep(OUTAGE)
        self.wait("node/e1=down", "node/e2=down", "node/e3=down")
        self.site.bridge.ip("link set port9 master bridge0")
        self.wait("node/e1=up", "node/e2=up", "node/e3=up", "cluster/kv=thawed", "group/etcd=healthy")
        self.assertEqual(self.ask("log", "--event", "commandIssued", "-o", "jsonl"), "")
        self.assertEqual(self.old[2].run("systemctl show --property NRestarts --value muster-agent@e3").stdout, "1\n")
        self.ask("configure", "--removal", "observe", "--voters-min", "3", *WAIT)
        self.manager.run("mkdir -p /var/backups; muster backup /var/backups/muster.backup")

    def replace_a_machine_and_kill_the_manager(self) -> None:
        self.scene.reader.run(guide("existing-etcd").steps(4))
        self.old[2].switch_off()
        self.wait("node/e4=up", "node/e3=down")
        self.ask("replace", "e3", "--with", "e4", "--no-wait")
        wait_for("the new member is a learner", lambda: False in self.members().values())
        self.manager.run("systemctl kill --signal KILL muster-manager")
        self.wait("node/e4=member", "node/e3=removed", "change/e3=ended", "group/etcd=healthy")
        self.wait_for_voters("e1", "e2", "e4")

    def restore_the_older_backup(self) -> None:
        self.manager.run("systemctl disable --now muster-manager; cp -r /var/lib/muster/muster.db.access /var/backups; rm -r /var/lib/muster")
        self.manager.run(script("A fresh machine"))
        self.manager.run(script("Restore under systemd"))
        self.wait("node/e4=member", "node/e4=up", "node/e3=removed", "group/etcd=healthy")
        self.assertEqual(self.ask("log", "--event", "commandIssued", "-o", "jsonl"), "")
        transfer = shlex.join(["muster", "transfer", "etcd", "e4", *WAIT])
        wait_for("the trust delay of e4 is over", lambda: self.manager.run(transfer + " --dry-run", check=False).returncode == 0, every=2)
        self.manager.run(transfer)
        self.wait_for_voters("e1", "e2", "e4")
        self.ask("verify", "--strict")
