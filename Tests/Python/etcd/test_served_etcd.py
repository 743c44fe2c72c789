#!/usr/bin/env python3
"""Follows docs/guides/existing-etcd.md on machines with systemd that share no file, while a client writes and the manager fails.

  test_served_etcd.py MUSTER      MUSTER is the built program

It is skipped without root.
"""
import pathlib
import shlex
import shutil
import sys
import tempfile
import time

import stoppable
from neighbours import Neighbours
from patience import wait_for
from served_log import WAIT, script
from systemd_machines import Machine, Site
from test_existing_etcd import commands, step
from test_systemd_etcd import Authority, SystemdCase, blocks

MUSTER = pathlib.Path("muster")
ETCDCTL = "etcdctl --endpoints https://10.0.0.1:2379 --cacert /etc/etcd/ca.pem --cert /etc/etcd/client.pem --key /etc/etcd/client-key.pem"
WRITER = f"for number in $(seq 100000); do {ETCDCTL} put written/$number x >/dev/null && echo written/$number >>/srv/acknowledged; sleep 0.5; done"
# Three leases until a node is down, the removal delay, and ten seconds.
OUTAGE = 30 + 60 + 10


class ServedEtcdTests(SystemdCase):
    def ask(self, *words: str) -> str:
        return self.manager.run(shlex.join(["muster", *words])).stdout

    def wait(self, *conditions: str) -> None:
        self.ask("wait", "--cluster", "kv", *(f"--for={each}" for each in conditions), *WAIT)

    def join(self, machine: Machine, name: str, settings: str) -> None:
        """Step 2 of the page."""
        self.manager.path(f"/{name}.credential").rename(machine.path(f"/{name}.credential"))
        machine.write(f"/etc/muster/agent-{name}.yaml", settings)
        machine.write(f"/etc/systemd/system/muster-agent@{name}.service.d/override.conf", blocks(step(2), "ini")[0])
        machine.run(blocks(step(2), "sh")[0].replace("e1", name))

    def acknowledged(self) -> set[str]:
        return set(self.old[0].path("/srv/acknowledged").read_text().split())

    def processes(self) -> list[str]:
        """The ids of the servers and the agents that stay."""
        return [machine.run(f"systemctl show --property MainPID etcd muster-agent@e{number}").stdout for number, machine in enumerate(self.old[:2], 1)]

    def test_a_cluster_outlives_the_failures_of_its_manager(self) -> None:
        with tempfile.TemporaryDirectory() as shared, Site(pathlib.Path(shared), MUSTER) as self.site:
            self.neighbours, self.authority = Neighbours(self.site.folder), Authority(self.site.folder, "ca")
            self.program = shutil.copy(MUSTER, self.site.folder)
            *self.old, self.new, self.manager = (self.machine(number) for number in (1, 2, 3, 4, 9))
            self.begin()
            before = self.processes()
            for part in (self.cut_off_the_manager, self.replace_a_machine_and_kill_the_manager, self.restore_the_older_backup):
                written = len(self.acknowledged())
                part()
                wait_for("the client writes", lambda written=written: len(self.acknowledged()) > written)
            self.assertEqual(self.processes(), before)
            self.assertLessEqual(self.acknowledged(), set(self.old[0].run(f"{ETCDCTL} get --prefix written/ --keys-only").stdout.split()))
            self.assertEqual(list(pathlib.Path(shared).iterdir()), [])
            self.neighbours.check()

    def begin(self) -> None:
        for number, machine in enumerate(self.old, 1):
            self.found(machine, f"e{number}")
        for machine in self.old:
            machine.run("systemctl start etcd")
        self.old[0].run(f"touch /srv/acknowledged; setsid sh -c {shlex.quote(WRITER)} >/dev/null 2>&1 &")
        began = time.monotonic()
        self.manager.run(blocks(step(1), "sh")[0])
        for number, machine in enumerate(self.old, 1):
            self.join(machine, f"e{number}", blocks(step(2), "yaml")[0].replace("10.0.0.1", machine.address))
        self.wait("node/e1=member", "node/e2=member", "node/e3=member", "group/etcd=healthy")
        print(f"steps 1 and 2 took {time.monotonic() - began:.1f} s", flush=True)
        for words in commands(2) + commands(3):
            self.ask(*words)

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
        self.manager.run("cd /var/lib/muster; muster backup muster.backup; chown muster muster.backup")

    def replace_a_machine_and_kill_the_manager(self) -> None:
        self.certify(self.new)
        self.install(self.new, "e4")
        self.new.write("/etc/default/etcd", blocks(step(4), "properties")[0])
        self.join(self.new, "e4", self.settings(self.new))
        self.old[2].switch_off()
        self.wait("node/e4=up", "node/e3=down")
        for words in commands(4)[:-1]:
            self.ask(*words)
        self.ask(*commands(4)[-1], "--no-wait")
        wait_for("the new member is a learner", lambda: False in self.members().values())
        self.manager.run("systemctl kill --signal KILL muster-manager")
        self.wait("node/e4=member", "node/e3=removed", "change/e3=ended", "group/etcd=healthy")
        self.wait_for_voters("e1", "e2", "e4")

    def restore_the_older_backup(self) -> None:
        self.manager.run(script("Outages"))
        self.wait("node/e4=member", "node/e4=up", "node/e3=removed", "group/etcd=healthy")
        self.assertEqual(self.ask("log", "--event", "commandIssued", "-o", "jsonl"), "")
        transfer = shlex.join(["muster", "transfer", "etcd", "e4", *WAIT])
        wait_for("the trust delay of e4 is over", lambda: self.manager.run(transfer + " --dry-run", check=False).returncode == 0, every=2)
        self.manager.run(transfer)
        self.wait_for_voters("e1", "e2", "e4")
        self.ask("verify", "--strict")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    MUSTER = pathlib.Path(sys.argv.pop()).resolve()
    stoppable.main()
