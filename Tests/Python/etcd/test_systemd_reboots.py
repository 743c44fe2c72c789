"""Tests that a permit outlasts the reboot of a machine with a real systemd. It needs root."""
import shutil

import pytest

from etcd.systemd_machines import UNITS, Machine
from etcd.test_systemd_etcd import SystemdCase, on_cluster

pytestmark = pytest.mark.step("etcd-reboots", "systemd")

TIMED_OUT = 8


class RebootTests(SystemdCase):
    def machine(self, number: int = 0) -> Machine:
        """The same with systemd-logind, which schedules shutdowns."""
        machine = super().machine(number)
        shutil.copy(UNITS / "systemd-logind.service", machine.folder / "units")
        machine.run("systemctl daemon-reload; systemctl start systemd-logind")
        return machine

    def assert_ends_only_after_a_reboot(self, name: str, machine: Machine, work: str, *options: str) -> None:
        self.muster.run("permit", name, "--cluster", "kv", "--name", "test", "--wait")
        machine.run(work)
        finish = ["finish", name, "--cluster", "kv", "--name", "test", "--settle", "0s", "--id", f"finish-{name}", *options]
        # Without the shutdown or the option, the permit ends within two observations.
        self.assertEqual(self.muster.run(*finish, "--timeout", "15s", check=False).returncode, TIMED_OUT)
        machine.reboot()
        self.muster.run(*finish)

    @on_cluster
    def test_a_permit_waits_for_a_scheduled_shutdown_and_for_a_new_boot(self) -> None:
        self.assert_ends_only_after_a_reboot("e1", self.old[0], "systemctl restart etcd; shutdown -r +60")
        self.assert_ends_only_after_a_reboot("e2", self.old[1], "systemctl restart etcd", "--reboots")
