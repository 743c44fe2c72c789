#!/usr/bin/env python3
"""Tests how the judge of the trial rates a permit."""
import time
import unittest
from unittest import mock

from engines.base import Group
from judge import GRACE, Judge

FOUR = Group(("m1", "m2", "m3", "m4"), is_whole=False)


class PermitTests(unittest.TestCase):
    def setUp(self):
        self.enterContext(mock.patch("time.sleep"))
        self.judge = Judge(mock.Mock(machines=[], room=mock.Mock(cut_since={})))
        self.judge.is_only_observing = False
        self.judge.away_since["m4"] = time.monotonic() - 3 * GRACE
        self.began = time.monotonic()
        self.judge.compare("kv", FOUR)

    def test_a_permit_that_takes_the_majority_is_a_finding_at_once(self):
        self.judge.note_permit("m2", asked=self.began)
        self.assertEqual(len(self.judge.findings), 1)

    def test_without_a_leader_it_is_a_finding_when_the_next_leader_has_the_same_voters(self):
        self.judge.note_permit("m2", asked=time.monotonic() + 1)
        self.assertEqual(self.judge.findings, [])
        self.judge.compare("kv", FOUR)
        self.assertEqual(len(self.judge.findings), 1)

    def test_it_is_no_finding_if_the_server_had_lost_its_vote_before(self):
        self.judge.note_permit("m2", asked=time.monotonic() + 1)
        self.judge.compare("kv", Group(("m1", "m3", "m4"), is_whole=False))
        self.assertEqual(self.judge.findings, [])


if __name__ == "__main__":
    unittest.main()
