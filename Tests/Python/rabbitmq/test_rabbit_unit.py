"""Tests packaging/hooks/rabbitmq: when systemd starts a broker."""
import os
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile
import unittest

import pytest
from fixtures.patience import PATIENCE

pytestmark = [pytest.mark.step("rabbitmq-unit", "rabbitmq"), pytest.mark.unbuilt]

SHIPPED = pathlib.Path(__file__).resolve().parents[3] / "packaging/hooks/rabbitmq"
INSTALLED = "/etc/muster/hooks"
DEBIAN_UNIT = pathlib.Path("/lib/systemd/system/rabbitmq-server.service")
HOST = socket.gethostname().split(".")[0]


def condition():
    """The program that the unit runs before the broker."""
    (path,) = re.findall(r"(?m)^ExecCondition=(.*)$", (SHIPPED / "muster.conf").read_text())
    return path.replace(INSTALLED, str(SHIPPED))


def may_start(environment):
    """Whether systemd starts a unit with this environment."""
    done = subprocess.run([condition()], env={"PATH": "/usr/bin:/bin", **environment}, capture_output=True, timeout=PATIENCE, check=False)
    if done.returncode not in (0, 1):
        raise AssertionError(done.stderr)
    return done.returncode == 0


class UnitTests(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        self.addCleanup(shutil.rmtree, self.root)
        self.base = self.root / "my data/mnesia"
        self.base.mkdir(parents=True)

    def may_start(self, settings="", **environment):
        file = self.root / "rabbitmq-env.conf"
        file.write_text(f'MNESIA_BASE="{self.base}"\n{settings}\n')
        return may_start({"RABBITMQ_CONF_ENV_FILE": str(file), **environment})

    def test_a_broker_with_its_data_starts_and_one_without_does_not(self):
        other = self.root / "other"
        for name, folder, settings, environment in (
                (f"rabbit@{HOST}", None, "", {}),
                (f"rabbit@{HOST}.example.org", None, "USE_LONGNAME=true", {}),
                (f"hare@{HOST}", None, "NODENAME=hare", {}),
                ("hare@mq1.example.org", None, "export RABBITMQ_NODENAME='hare@mq1.example.org'", {}),
                ("unit@mq1", None, "NODENAME=file@mq1", {"RABBITMQ_NODENAME": "unit@mq1"}),
                (f"rabbit@{HOST}", other / f"rabbit@{HOST}", "", {"RABBITMQ_MNESIA_BASE": str(other)}),
                (f"rabbit@{HOST}.example.org", other, f"MNESIA_DIR={other}\nUSE_LONGNAME=true", {})):
            with self.subTest(name=name, settings=settings, environment=environment):
                own = folder or self.base / name
                (own / "lost+found").mkdir(parents=True)
                self.assertFalse(self.may_start(settings, **environment))
                (own / "coordination" / name).mkdir(parents=True)
                self.assertTrue(self.may_start(settings, **environment))
                shutil.rmtree(own)

    def test_the_data_of_another_broker_and_a_copy_do_not_count(self):
        for folder, name in ((f"hare@{HOST}", f"hare@{HOST}"), (f"rabbit@{HOST}.old", f"rabbit@{HOST}"), (f"rabbit@{HOST}2", f"rabbit@{HOST}2")):
            (self.base / folder / "coordination" / name).mkdir(parents=True)
        self.assertFalse(self.may_start())

    def test_quorum_queues_on_a_disk_of_their_own_must_be_there(self):
        (self.base / "r@h/coordination/r@h").mkdir(parents=True)
        settings = f"NODENAME=r@h\nQUORUM_DIR={self.root}/quorum"
        self.assertFalse(self.may_start(settings))
        (self.root / "quorum/r@h").mkdir(parents=True)
        self.assertTrue(self.may_start(settings))

    def test_the_hook_allows_one_start_on_an_empty_disk(self):
        control = self.root / "systemctl"
        control.write_text(f'#!/bin/sh\necho "$@" >>{self.root}/called\n')
        control.chmod(0o755)

        def hook(name):
            environment = {"PATH": f"{self.root}:/usr/bin:/bin", "MUSTER_DATA": str(self.base)}
            subprocess.run([SHIPPED / name], env=environment, timeout=PATIENCE, check=True)

        hook("startMember")
        self.assertEqual([self.may_start(), self.may_start()], [True, False])
        hook("startMember")
        os.utime(self.base / "muster-start", (0, 0))
        self.assertFalse(self.may_start())
        for name in ("stopMember", "prepareNode"):
            hook("startMember")
            hook(name)
            self.assertFalse(self.may_start())
        self.assertEqual({*(self.root / "called").read_text().splitlines()},
                         {"start --no-block rabbitmq-server.service", "stop rabbitmq-server.service"})
        self.assertIn('"rabbitmq-server.service"', (SHIPPED / "muster-rabbitmq.rules").read_text())

    def test_systemd_accepts_the_unit_of_debian_with_the_addition(self):
        unit = pathlib.Path(shutil.copy(DEBIAN_UNIT, self.root))
        addition = self.root / f"{unit.name}.d/muster.conf"
        addition.parent.mkdir()
        addition.write_text((SHIPPED / "muster.conf").read_text().replace(INSTALLED, str(SHIPPED)))
        done = subprocess.run(["systemd-analyze", "verify", unit], capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn("muster.conf", done.stderr)
