"""Tests that the backups and the access folders of released versions still work."""
import contextlib
import gzip
import itertools
import json
import pathlib
import shutil
import sqlite3
import unittest

import pytest
from fixtures import built
from serving.served_log import ROOT, WAIT, ServedLog, node_up

pytestmark = pytest.mark.step("released-files", "ci")

MUSTER = str(built.MUSTER)
RELEASED = ROOT / "Tests/Released"
NOT_ALLOWED = 7


class FrozenCase(unittest.TestCase):
    def frozen(self, pattern: str) -> list[pathlib.Path]:
        """The files of all releases with this name."""
        found = sorted(RELEASED.glob(f"*/{pattern}"))
        self.assertNotEqual(found, [])
        return found


class HeartbeatFileTests(FrozenCase):
    def test_a_new_heartbeat_follows_the_one_in_the_file(self) -> None:
        # After a reboot, the old heartbeat is copied to the beginning of a new range of offsets.
        offsets = {pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip(): 1, "an earlier boot": 10**12 + 1}
        for folder, boot in itertools.product(self.frozen("heartbeats"), offsets):
            with self.subTest(f"{folder}, {boot}"), ServedLog(MUSTER) as log:
                for packed in folder.iterdir():
                    (log.folder / packed.stem).write_bytes(gzip.decompress(packed.read_bytes()))
                with contextlib.closing(sqlite3.connect(log.folder / "muster.db")) as file, file:
                    file.execute("UPDATE heartbeat_loan SET boot_id = ?", [boot])
                said = log.muster("publish", "heartbeat", "--cluster", "orders", "--node", "n1", "--store", "1" * 32, "-o", "json").stdout
                self.assertEqual(json.loads(said)["offset"], str(offsets[boot]))


class BackupTests(FrozenCase):
    def test_a_restored_backup_has_the_journal_and_the_members_of_its_log(self) -> None:
        for backup in self.frozen("*.backup"):
            with self.subTest(backup), ServedLog(MUSTER) as original, ServedLog(MUSTER) as restored:
                (original.folder / "muster.db").write_bytes(gzip.decompress(backup.with_suffix(".db.gz").read_bytes()))
                audit = self.audit(original)
                self.assertNotEqual(audit["clusters"], [])
                self.assertEqual(self.audit(restored, "--file", backup), audit)

                restored.muster("restore", backup)
                # A restore adds a decision, so the earlier heads are expected in the middle of the journal.
                heads = [word for each in audit["clusters"] for word in ("--expect", each["head"])]
                self.assertEqual(self.audit(restored, "--journal-only", *heads)["findings"], audit["findings"])
                for each in audit["clusters"]:
                    states = [log.muster("at", each["seq"], "--cluster", each["cluster"], "-o", "json").stdout for log in (original, restored)]
                    self.assertEqual(states[0], states[1])

    @staticmethod
    def audit(log: ServedLog, *options: object) -> dict:
        """The heads of the clusters, and what is wrong with the journal. One of the frozen logs has a damaged record."""
        found = json.loads(log.muster("verify", *(options or ["--journal-only"]), "-o", "json", code=None).stdout)
        return {"clusters": found["clusters"], "findings": sorted((each["kind"], each["seq"]) for each in found["findings"])}


class AccessTests(FrozenCase):
    def test_credentials_keep_their_rights_and_a_revoked_one_has_none(self) -> None:
        for access in self.frozen("access"):
            with self.subTest(access), ServedLog(MUSTER) as log:
                shutil.copytree(access, log.access)
                by = {path.name: path for path in shutil.copytree(access.with_name("credentials"), log.folder / "clients").iterdir()}
                log.serve("manager", "--partitions", "1")

                self.assertEqual(log.publish(by["node"], node_up("n1", "orders"))[0], 200)
                self.assertEqual(log.publish(by["node"], node_up("n2", "orders"))[0], 403)
                # These commands recognize the server by the fingerprint in the credential.
                log.muster("configure", "--cluster", "orders", *WAIT, by=by["operator"])
                log.muster("wait", "--for", "node/n1=up", "--cluster", "orders", *WAIT, by=by["reader"])
                log.muster("publish", "node-reported-up", "--cluster", "orders", "--node", "n1", "--observer", "probe", by=by["observer"])
                log.muster("pause", "--cluster", "orders", *WAIT, by=by["reader"], code=NOT_ALLOWED)
                log.muster("nodes", "--cluster", "orders", by=by["revoked"], code=NOT_ALLOWED)
