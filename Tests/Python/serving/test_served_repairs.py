"""Tests what a served log says of a full disk and of a new journal, and the guide's recipe for a restore."""
import contextlib
import os
import pathlib
import shutil
import stat
import subprocess
import sys
import unittest

import pytest
from fixtures import built
from fixtures.patience import PATIENCE, free_ports, wait_for

from serving.served_log import WAIT, ServedLog, script

pytestmark = pytest.mark.step("https-repairs", "serving")

MUSTER = str(built.MUSTER)
NEW_JOURNAL = "this log has a new journal"


class RepairTests(unittest.TestCase):
    def setUp(self) -> None:
        self.log = self.enterContext(ServedLog(MUSTER))

    def begin(self) -> None:
        """Leaves a stopped manager's log with one cluster, and a backup that only its owner can read."""
        manager = self.log.serve("manager")
        self.log.muster("configure", "-c", "orders", "--removal", "observe", *WAIT)
        self.log.muster("backup", "muster.backup")
        (self.log.folder / "muster.backup").chmod(0o600)
        manager.terminate()
        manager.wait(PATIENCE)

    def restore(self) -> tuple[int, list[str]]:
        """Runs the recipe with the user `nobody`. Returns its exit code, and what it has asked of systemctl."""
        if os.geteuid():
            self.skipTest("the recipe needs root")
        folder, programs = self.log.folder, self.log.folder / "programs"
        programs.mkdir()
        shutil.copy(MUSTER, programs / "muster")
        (programs / "systemctl").write_text(f'#!/bin/sh\necho "$1" >>{folder}/asked\n')
        (programs / "systemctl").chmod(0o755)
        (folder / "asked").touch()
        shutil.chown(folder, "nobody", "nogroup")
        # The runner of the tests gives them a private folder, through which that user has to pass.
        for above in folder.parents:
            if not above.stat().st_mode & stat.S_IXOTH and above.name.startswith("muster-test-"):
                above.chmod(above.stat().st_mode | stat.S_IXOTH)
        recipe = script("Restore under systemd").replace("/var/lib/muster", str(folder)).replace("/var/backups/muster.backup", str(folder / "muster.backup"))
        recipe = recipe.replace("-o muster -g muster", "-o nobody -g nogroup").replace("--reuid muster --regid muster", "--reuid nobody --regid nogroup")
        done = subprocess.run(["sh", "-c", recipe], env={"PATH": f"{programs}:/usr/bin:/bin"}, capture_output=True, text=True, timeout=PATIENCE,
                              check=False)
        print(done.stderr, file=sys.stderr)
        return done.returncode, (folder / "asked").read_text().split()

    def test_the_recipe_restores_a_backup_that_root_has_made(self) -> None:
        self.begin()
        self.assertEqual(self.restore(), (0, ["stop", "start"]))
        self.assertEqual(len(list(self.log.folder.glob("old.*/muster.db"))), 1)
        self.log.serve("manager")
        self.assertIn("orders", self.log.muster("clusters").stdout)
        self.assertNotIn(NEW_JOURNAL, self.log.said("manager"))

    def test_the_recipe_changes_nothing_with_a_damaged_backup(self) -> None:
        self.begin()
        backup = self.log.folder / "muster.backup"
        backup.write_bytes(backup.read_bytes()[:-20])
        code, asked = self.restore()
        self.assertEqual((code != 0, asked), (True, []))
        self.assertIn("orders", self.log.muster("clusters").stdout)

    def test_a_manager_says_that_its_journal_is_not_the_one_that_its_clients_know(self) -> None:
        self.begin()
        for path in self.log.folder.glob("muster.db*"):
            if path.is_file():
                path.unlink()
        manager = self.log.serve("manager")
        wait_for("the status says it", lambda: NEW_JOURNAL in self.log.muster("status").stdout)
        self.assertIn(NEW_JOURNAL, self.log.said("manager"))
        self.assertIn(NEW_JOURNAL, self.log.muster("doctor").stdout)

        manager.terminate()
        manager.wait(PATIENCE)
        (self.log.access / "journal").unlink()
        self.log.serve("manager")
        self.assertNotIn(NEW_JOURNAL, self.log.muster("status", code=None).stdout)

    def test_a_full_disk_of_the_manager_is_named_over_https(self) -> None:
        if subprocess.run(["unshare", "-rm", "true"], capture_output=True, check=False).returncode:
            self.skipTest("this machine gives no namespace for a small disk")
        (self.log.folder / "disk").mkdir()
        manager = self.log.start("manager", "unshare", "-rm", "sh", "-c", 'mount -t tmpfs -o size=16m tmpfs disk && exec "$@"', "sh", MUSTER,
                                 "manager", "--log", "sqlite:disk/muster.db", "--access", self.log.access, "--serve-log", f"127.0.0.1:{self.log.port}")
        wait_for("the log is served", lambda: "serving the log" in self.log.said("manager"))
        reader, node = self.log.credential("reader", "ann"), self.log.credential("node", "n1")
        self.log.muster("configure", "-c", "c", "--removal", "observe", *WAIT, by=self.log.credential("operator", "bob"))
        self.log.muster("doctor", by=reader)
        filler = pathlib.Path(f"/proc/{manager.pid}/root{self.log.folder}/disk/filler")
        with contextlib.suppress(OSError):
            filler.write_bytes(bytes(16 << 20))
        for credential, words in ((reader, ["doctor"]), (reader, ["status"]), (reader, ["topics", "check"]), (node, ["doctor"])):
            self.assertIn("is full", self.log.muster(*words, by=credential, code=3).stdout)
        filler.unlink()
        self.log.muster("doctor", by=reader)

    def test_the_console_leaves_the_address_in_a_shared_file_to_the_manager(self) -> None:
        (self.log.folder / "shared.yaml").write_text(f"serve-log: 127.0.0.1:{self.log.port}\n")
        self.log.environment["MUSTER_CONFIG"] = str(self.log.folder / "shared.yaml")
        self.assertIn("is the address of the manager", self.log.muster("serve", code=64).stderr)
        self.log.start("serve", MUSTER, "serve", MUSTER_LISTEN=f"127.0.0.1:{free_ports(1)[0]}")
        wait_for("the console runs", lambda: "serving http://" in self.log.said("serve"))
        self.log.start("manager", MUSTER, "manager")
        wait_for("the manager has its address", lambda: f"serving the log at {self.log.url}" in self.log.said("manager"))
