"""Follows the guide for NATS on machines with systemd, whose first servers run with Debian's own unit. It needs root."""
import re
import shutil
import subprocess
import unittest

import pytest
from etcd import systemd_machines
from etcd.etcd_machines import Authority
from etcd.systemd_machines import SHARED, UNITS, Site
from fixtures.built import MUSTER, ROOT
from fixtures.muster import Muster
from fixtures.patience import wait_for

from agent import founder_units

pytestmark = pytest.mark.step("nats-systemd", "nats")

COMMON, SETTINGS = re.findall(r"```(?:conf|ini)\n(.*?)```", (ROOT / "docs/raft/engines/nats.md").read_text(), re.DOTALL)
COMMANDS = re.findall(r"`(\w+ = systemctl .*?)`", (ROOT / "docs/raft/reference/hooks.md").read_text())
SERVER = "muster-server@var-lib-nats"


@unittest.skipIf(systemd_machines.lack(), systemd_machines.lack())
class SystemdTests(unittest.TestCase):
    def machine(self, site, authority, name):
        machine = site.new_machine()
        subprocess.run([ROOT / "packaging/install", MUSTER, machine.folder], check=True, capture_output=True)
        for unit in [*(machine.folder / "usr/lib/systemd/system").iterdir(), UNITS / "nats-server.service"]:
            shutil.copy(unit, machine.folder / "units")
        authority.issue(machine, "/etc/nats/cert.pem", "/etc/nats/key.pem")
        own = COMMON.replace("$MUSTER_ROUTES", str([f"nats://10.0.0.{number}:6222" for number in (1, 2, 3)]))
        own = own.replace("$MUSTER_ROUTE", f'"{machine.address}:6222"').replace("$MUSTER_DATA", "/var/lib/nats")
        rule = (machine.folder / "usr/share/muster/hooks/muster-server.rules").read_text()
        files = {"nats/ca.pem": authority.certificate.read_text(), "nats/common.conf": COMMON, "nats/password": "PASSWORD\n",
                 "nats-server.conf": f"server_name: {name}\n{own}", "muster/nats.conf": SETTINGS + "\n".join(COMMANDS),
                 f"muster/agent-{name}.yaml": f"log: sqlite:{SHARED}/muster.db\ncluster: kv\ndata: /var/lib/nats\n"
                                              f"address: {machine.address}:4222\nhooks: /usr/share/muster/hooks/nats\n",
                 "polkit-1/rules.d/muster-server.rules": rule.replace('"muster"', '"nats"'),
                 "systemd/system/muster-server@.service.d/user.conf": "[Service]\nUser=nats\n",
                 "systemd/system/muster-agent@.service.d/user.conf": f"[Service]\nUser=nats\nGroup=nats\nReadWritePaths=/var/lib/nats {SHARED}\n"}
        for path, text in files.items():
            machine.write(f"/etc/{path}", text)
        machine.boot()
        machine.run(f"install -d -o nats /var/lib/nats; chown -R nats /etc/nats; systemctl enable {SERVER} muster-agent@{name}")
        return machine

    def test_a_new_machine_replaces_a_founder_and_returns_after_a_reboot(self):
        with Muster() as muster, Site(muster.folder, MUSTER) as site:
            # The agents share the manager's log as another user.
            for file in [muster.folder, *muster.folder.glob("muster.db*")]:
                file.chmod(0o777)
            authority = Authority(site.folder, "ca")
            *founders, new = machines = [self.machine(site, authority, f"n{number}") for number in (1, 2, 3, 4)]
            for machine in founders:
                machine.run("systemctl start nats-server")
            for number, machine in enumerate(machines, 1):
                machine.run(f"systemctl start muster-agent@n{number}")
            muster.wait("kv", "node/n1=member", "node/n2=member", "node/n3=member", "node/n4=up", "group/meta=healthy")
            muster.run("configure", "--cluster", "kv", "--voters-min", "3")
            muster.request("replace", "n1", "--with", "n4", cluster="kv")
            muster.wait("kv", "node/n1=removed")
            self.assertEqual([founders[0].state("nats-server"), new.state(SERVER)], ["inactive", "active"])
            new.run("echo 'max_payload: 123456' >>/etc/nats/common.conf")
            new.run(f"systemctl reload {SERVER}")
            wait_for("the edit is in force", lambda: "max_payload = 123456" in new.said())
            new.reboot()
            wait_for("the server runs again", lambda: new.state(SERVER) == "active")
            muster.wait("kv", "group/meta=healthy")
            self.assertEqual(muster.ask("groups")["groups"][0]["voters"], ["n2", "n3", "n4"])


class FounderTests(founder_units.FounderUnits, unittest.TestCase):
    engine, unit = "nats", "nats-server"

    def test_an_outdated_guard_is_a_problem_with_a_repair(self):
        self.founder.run(f"sed -i '/_meta_/,$d' /etc/systemd/system/{self.unit}.service.d/muster-mayStart")
        self.follow_advice(self.founder, "outdated guard")
