"""Tests what `muster setup etcd` finds in a real etcd, and what it refuses, on a throwaway machine. It needs root."""
import json
import pathlib
import unittest

import pytest
from fixtures.built import MUSTER
from fixtures.patience import wait_for
from guides.scenes import Scene

from etcd import systemd_machines

pytestmark = pytest.mark.step("setup-command", "systemd")

SETUP = "muster setup etcd --cluster kv --log https://10.0.0.1:6878 --credential /etc/muster/credential"


def settings(port: int, name: str = "e1") -> dict[str, str]:
    client, peer = f"http://10.0.0.1:{port}", f"http://10.0.0.1:{port + 1}"
    return {"name": name, "data-dir": f"/srv/{port}", "listen-client-urls": client, "advertise-client-urls": client,
            "listen-peer-urls": peer, "initial-advertise-peer-urls": peer, "initial-cluster": f"{name}={peer}"}


def flags(port: int, name: str = "e1", between: str = "=") -> str:
    return " ".join(f"--{key}{between}{value}" for key, value in settings(port, name).items())


@unittest.skipIf(systemd_machines.lack(), systemd_machines.lack())
class SetupTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.machine = cls.enterClassContext(Scene(MUSTER)).add("e1", 1)
        cls.machine.write("/etc/muster/muster.yaml", "log: sqlite:/var/lib/muster/muster.db\nserve-log: 10.0.0.1:6878\n")
        cls.machine.run("systemctl start muster-manager; umask 077; muster token create --cluster kv --node e1 >/etc/muster/credential")

    def start(self, port: int, arguments: str, unit_options: str = "") -> None:
        self.machine.run(f"systemd-run --unit server-{port} {unit_options} etcd {arguments}")
        self.addCleanup(self.machine.run, f"systemctl stop server-{port}")
        wait_for("etcd works", lambda: not self.machine.run(f"curl -sf http://10.0.0.1:{port}/health", check=False).returncode, every=0.5)

    def files(self) -> dict[pathlib.Path, int]:
        return {path: path.lstat().st_ctime_ns for path in self.machine.path("/etc").rglob("*")}

    def assert_changes_nothing(self, command: str, code: int, words: str) -> None:
        before = self.files()
        done = self.machine.run(command, check=False)
        self.assertIn(words, done.stdout + done.stderr)
        self.assertEqual((done.returncode, self.files()), (code, before))

    def assert_finds(self, port: int, data: str, options: str = "") -> None:
        found = f"  data: {data}\n  etcd: http://10.0.0.1:{port}\n  etcd-peer: http://10.0.0.1:{port + 1}\n"
        self.assert_changes_nothing(f"{SETUP} --dry-run {options}", 0, found)

    def test_a_configuration_file_replaces_the_flags(self) -> None:
        self.machine.write("/srv/etcd.yaml", json.dumps(settings(2010) | {"enable-grpc-gateway": True}))
        self.start(2010, "--name other --config-file etcd.yaml", "--working-directory /srv")
        self.assert_finds(2010, "/srv/2010")

    def test_one_of_two_servers_has_to_be_named_and_must_fit_the_credential(self) -> None:
        self.start(2020, flags(2020, between=" "))
        self.start(2030, flags(2030, "events"))
        self.assert_changes_nothing(SETUP, 6, "/srv/2020 and /srv/2030")
        self.assert_changes_nothing(f"{SETUP} --data /srv/2030", 7, "not of the node events")
        self.assert_finds(2020, "/srv/2020", "--data /srv/2020")

    def test_a_copy_at_the_path_of_a_container_is_not_taken_for_its_data(self) -> None:
        self.machine.run("mkdir -m 700 /srv/volume /srv/2040")
        self.start(2040, flags(2040), "--property BindPaths=/srv/volume:/srv/2040")
        self.machine.run("cp -a /srv/volume/member /srv/2040")
        for options in ("", "--data /srv/2040"):
            self.assert_changes_nothing(f"{SETUP} {options}", 6, "is not proved")
        self.assert_finds(2040, "/srv/volume", "--data /srv/volume")

    def test_it_can_be_repeated_but_keeps_edited_settings(self) -> None:
        self.start(2050, flags(2050))
        self.assert_changes_nothing(f"{SETUP} --etcd http://10.0.0.1:2059", 6, "not ready")
        self.addCleanup(self.machine.run, "systemctl stop muster-agent@e1")
        self.machine.run(f"{SETUP}; {SETUP}; muster wait --cluster kv --for node/e1=member --timeout 5m")
        self.machine.run("echo 'zone: a' >>/etc/muster/agent-e1.yaml")
        self.assert_changes_nothing(SETUP, 6, "agent-e1.yaml exists with other content")
        self.machine.run(f"{SETUP} --zone b --overwrite; grep -x 'zone: b' /etc/muster/agent-e1.yaml")
        self.assertIn("are not kept: zone\n", self.machine.run(f"{SETUP} --overwrite").stderr)

    def test_what_is_missing_is_named(self) -> None:
        self.assert_changes_nothing(SETUP, 5, "no etcd runs")
        self.assert_changes_nothing(SETUP.replace("etcd", "rabbitmq"), 5, "no broker runs")
        self.assert_changes_nothing(f"{SETUP} --installation debian", 64, "needs --node")
        self.assert_changes_nothing(f"{SETUP} --installation debian --node e1 --etcd a --etcd-peer b", 64, "must have the form")
        self.assert_changes_nothing(f"setpriv --reuid nobody {SETUP}", 7, "only root")

    def test_automation_sets_each_mode_without_an_option_of_its_own(self) -> None:
        self.machine.write("/srv/policy.yaml", "automation: propose\njoin: act\n")
        for options, counts in (("--automation observe", [5, 0, 0]), ("--removal observe --automation act", [1, 0, 4]),
                                ("--file /srv/policy.yaml", [0, 4, 1]), ("--file /srv/policy.yaml --automation observe", [5, 0, 0])):
            policy = self.machine.run(f"muster configure -c kv {options} >/dev/null; muster policy -c kv -o yaml").stdout
            self.assertEqual([policy.count(f": {mode}\n") for mode in ("observe", "propose", "act")], counts, options)
