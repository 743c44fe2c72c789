"""What the ZooKeeper hooks believe of a server whose process they cannot see. It needs no server."""
import importlib
import os
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

HOOKS = pathlib.Path(__file__).resolve().parents[3] / "packaging/hooks/zookeeper"


class HiddenServerTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        os.environ.update(MUSTER_NODE="n1", MUSTER_DATA=folder)
        sys.dont_write_bytecode = True
        sys.path.insert(0, str(HOOKS))
        cls.snapshots, cls.server = importlib.import_module("snapshots"), importlib.import_module("server")
        cls.file = pathlib.Path(folder, "zoo.cfg")
        cls.server.SETTINGS["founder-config"] = str(cls.file)

    def setUp(self):
        self.snapshots.NOTE.unlink(missing_ok=True)
        self.file.write_text("forceSnapshotSync=true\n")

    def counts_as_safe(self, listener):
        note = self.snapshots.note_of_this_run(listener)
        self.server.note(self.snapshots.NOTE, note)
        return note["isForced"]

    def test_the_line_counts_from_the_next_listening_socket(self):
        self.assertEqual([self.counts_as_safe(each) for each in (7, 7, 8, 8)], [False, False, True, True])

    def test_without_a_socket_the_line_counts_from_an_observed_stop(self):
        self.assertEqual([self.counts_as_safe(None), self.counts_as_safe(None)], [False, False])
        self.snapshots.note_stop()
        self.assertTrue(self.counts_as_safe(None))
        self.file.write_text("")
        self.assertFalse(self.counts_as_safe(None))

    def test_a_missing_file_is_named(self):
        self.file.unlink()
        self.assertIn(str(self.file), self.snapshots.missing_edit())

    def test_each_advice_names_the_risk_with_init_limit_and_is_not_cut(self):
        self.enterContext(mock.patch.multiple(self.snapshots, session=mock.MagicMock(), Ensemble=mock.Mock(), are_needed=lambda _: True))
        self.snapshots.session().__enter__().exists.return_value = False
        voters = {str(number): f"10.100.100.{number}:2888:3888:participant;10.100.100.{number}:2181" for number in range(1, 8)}
        self.file.write_text("")
        advice = []
        for named in (str(self.file), ""):
            with mock.patch.dict(self.server.SETTINGS, {"founder-config": named}):
                advice.append(self.snapshots.review("1", 7))
                for restarting in ("1", None):
                    with self.assertRaises(self.server.Refusal) as refusal:
                        self.snapshots.require(voters, restarting)
                    advice.append(str(refusal.exception))
        for text in advice:
            self.assertIn("initLimit", text)
            self.assertLess(len(text.encode()), 500, text)
