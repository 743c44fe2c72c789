"""Upgrades, restarts and removes Muster on a machine with a real systemd, beside an etcd of `--etcd-run`. It needs root."""
import re
import shutil
import subprocess
import sys
import unittest

import pytest
from fixtures.built import MUSTER, ROOT
from fixtures.muster import Muster
from fixtures.patience import wait_for

from etcd import systemd_machines
from etcd.systemd_machines import SHARED, Site

pytestmark = pytest.mark.step("etcd-keeper-systemd", "systemd")

UNIT = "muster-agent@e1"
UNIT_TEXT = (ROOT / "packaging/systemd/muster-agent@.service").read_text()
FILE = "/etc/muster/agent-e1.yaml"
SETTINGS = f"""log: sqlite:{SHARED}/muster.db
cluster: kv
data: /var/lib/etcd
etcd: http://127.0.0.1:2379
etcd-peer: http://127.0.0.1:2380
etcd-run: /usr/bin/etcd
etcd-founder: e1
"""


@unittest.skipIf(systemd_machines.lack(), systemd_machines.lack())
class SystemdKeeperTests(unittest.TestCase):
    def setUp(self) -> None:
        """Lets an agent run a cluster of one etcd."""
        self.muster = self.enterContext(Muster())
        # The agent shares the manager's log as another user.
        for file in [self.muster.folder, *self.muster.folder.glob("muster.db*")]:
            file.chmod(0o777)
        self.machine = machine = self.enterContext(Site(self.muster.folder, MUSTER)).new_machine()
        subprocess.run([ROOT / "packaging/install", MUSTER, machine.folder], check=True, capture_output=True)
        # The policy of this machine may forbid packages to restart services.
        (machine.folder / "usr/sbin").mkdir()
        (machine.folder / "usr/sbin/policy-rc.d").symlink_to("../bin/true")
        # Only /usr/local and the units can change while the machine runs.
        (machine.folder / "usr/bin/muster").unlink()
        (machine.folder / "usr/bin/muster").symlink_to("../local/bin/muster")
        self.unpack()
        machine.write(FILE, SETTINGS)
        machine.write(f"/etc/systemd/system/{UNIT}.service.d/user.conf", f"[Service]\nUser=etcd\nGroup=etcd\nReadWritePaths=/var/lib {SHARED}\n")
        # A real shutdown has these dependencies, too. The tests start the unit more often than systemd allows by default.
        machine.write("/etc/systemd/system/off.target", "[Unit]\nDefaultDependencies=no\nRequires=shutdown.target\nAfter=shutdown.target\n")
        machine.write(f"/etc/systemd/system/{UNIT}.service.d/often.conf", "[Unit]\nStartLimitIntervalSec=0\n")
        machine.boot()
        self.addCleanup(lambda: print(machine.said(), file=sys.stderr))
        machine.run(f"install -d -o etcd /var/lib/etcd; systemctl enable --now {UNIT}")
        wait_for("etcd takes a value", lambda: machine.run("etcdctl put kept yes", check=False).returncode == 0)
        self.muster.wait("kv", "node/e1=member")
        self.server, self.starts = self.servers(), self.count("nodeStarted")

    def unpack(self) -> None:
        target = self.machine.folder / "local/bin/muster"
        target.unlink(missing_ok=True)
        shutil.copy(MUSTER, target)
        (self.machine.folder / "units/muster-agent@.service").write_text(UNIT_TEXT)

    def run_script(self, text: str, *words: str) -> str:
        self.machine.write("/var/script", text)
        return self.machine.run(f"sh /var/script {' '.join(words)}").stderr

    def upgrade(self) -> str:
        """Does what dpkg does, and returns what the new package says."""
        self.run_script((ROOT / "packaging/debian/muster.prerm").read_text(), "upgrade")
        self.unpack()
        self.run_script((ROOT / "packaging/debian/muster.postrm").read_text(), "upgrade")
        return self.run_script((ROOT / "packaging/debian/muster.postinst").read_text(), "configure", "0.46.0")

    def servers(self) -> list[str]:
        return self.machine.run("pgrep --exact etcd", check=False).stdout.split()

    def main_process(self) -> str:
        return self.machine.run(f"systemctl show --value --property MainPID {UNIT}").stdout.strip()

    def said(self) -> str:
        return self.machine.path("/var/log/units").read_text(errors="replace")

    def count(self, event: str) -> int:
        return self.muster.run("log", "-o", "jsonl").stdout.count(f'"event":"{event}"')

    def wait_for_next_start(self) -> None:
        wait_for("the agent announces a start", lambda: self.count("nodeStarted") > self.starts)
        self.starts += 1

    def wait_until_it_serves(self) -> None:
        wait_for("etcd serves its data", lambda: self.machine.run("etcdctl get kept --print-value-only", check=False).stdout == "yes\n")

    def check_orderly_stop(self, command: str) -> None:
        before = self.said()
        self.machine.run(command)
        wait_for("the unit has stopped", lambda: self.machine.state(UNIT) == "inactive")
        self.assertEqual(self.servers(), [])
        self.assertRegex(self.said().removeprefix(before), re.compile("received (terminated )?signal.*the server has ended", re.DOTALL))

    def test_one_etcd_process_runs_through_an_upgrade_and_restarts_until_the_shutdown(self) -> None:
        self.upgrade()
        self.wait_for_next_start()
        self.assertEqual(self.servers(), self.server)
        commands = ["restart", "reload-or-restart", "kill --signal HUP --kill-who main", "kill --signal KILL --kill-who main"]
        for command in commands:
            self.machine.run(f"systemctl {command} {UNIT}")
            self.wait_for_next_start()
            self.assertEqual(self.servers(), self.server, command)

        # A restart with a mistake leaves a keeper that stops the server at the end.
        self.machine.write(FILE, "{")
        self.machine.run(f"systemctl restart {UNIT}")
        self.assertEqual(self.servers(), self.server)
        self.check_orderly_stop("systemctl start --no-block off.target")
        self.machine.reboot()
        self.wait_until_it_serves()
        self.check_orderly_stop(f"systemctl stop {UNIT}")

        self.machine.run("install -d -o etcd /var/lib/ectd")
        self.machine.write(FILE, SETTINGS.replace("/var/lib/etcd", "/var/lib/ectd"))
        self.machine.run(f"systemctl start {UNIT}")
        self.wait_until_it_serves()
        wait_for("the agent refuses", lambda: "but the server has its data in /var/lib/etcd" in self.said())
        self.assertEqual(list(self.machine.path("/var/lib/ectd").iterdir()), [])

        server = self.servers()
        self.run_script((ROOT / "packaging/debian/muster.prerm").read_text(), "remove")
        self.assertEqual((self.machine.state(UNIT), self.servers()), ("inactive", server))

    def test_a_package_does_not_restart_an_own_unit_that_would_stop_the_server(self) -> None:
        self.machine.write("/etc/systemd/system/muster-agent@.service", re.sub("(?m)^(KillMode|RestartKillSignal)=.*", "", UNIT_TEXT))
        keeper = self.main_process()
        self.assertIn(f"{UNIT}.service is not restarted", self.upgrade())
        self.assertEqual((self.main_process(), self.servers()), (keeper, self.server))

    def test_the_restart_of_another_agent_is_announced_and_takes_no_node_out(self) -> None:
        self.upgrade()
        self.wait_for_next_start()
        # From here on the agent only watches the server.
        self.machine.write(FILE, re.sub("etcd-(run|founder).*\n", "", SETTINGS))
        self.machine.run(f"systemctl restart {UNIT}")
        self.wait_for_next_start()
        self.assertEqual(self.machine.run("find /var/lib -name 'muster-kept*'").stdout, "")
        self.machine.run(f"systemctl kill --signal HUP --kill-who main {UNIT}")
        self.wait_for_next_start()
        self.machine.write(f"/etc/systemd/system/{UNIT}.service.d/leave.conf",
                           f"[Service]\nExecStart=\nExecStart=/usr/bin/muster agent --config {FILE} --node %i --leave\n")
        self.machine.run(f"systemctl daemon-reload; systemctl restart {UNIT}")
        self.wait_for_next_start()
        self.assertEqual(self.count("nodeStopAnnounced"), 1)
        self.upgrade()
        self.wait_for_next_start()
        self.run_script((ROOT / "packaging/debian/muster.prerm").read_text(), "remove")
        self.assertEqual(self.machine.state(UNIT), "inactive")
        self.assertNotIn("has requested the removal", self.said())
        self.assertEqual(self.servers(), self.server)
