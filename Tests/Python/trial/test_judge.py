"""Tests the judge of the trial with planted faults."""
import pathlib
import random
import tempfile
import threading
import time
import unittest
from unittest import mock

import pytest

from trial.clients import Clients, Store
from trial.engines.base import Group, Unavailable
from trial.judge import GRACE, Judge
from trial.people import DONE, REFUSED, TIMED_OUT, Person

pytestmark = [pytest.mark.step("trial-judge", "ci"), pytest.mark.unbuilt]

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


class PlantedFaultCase(unittest.TestCase):
    """A judge of an imitated engine, with a clock that the test moves."""

    def setUp(self):
        self.now = 1000.0
        self.enterContext(mock.patch("time.sleep"))
        self.enterContext(mock.patch("time.monotonic", lambda: self.now))
        self.engine = mock.Mock(link_grace=40, kinds=("replicated",), reconciles=False)
        self.machine = mock.Mock()
        self.machine.name = "m1"
        self.installation = mock.Mock(engine=self.engine, machines=[self.machine], faulty=set(), room=mock.Mock(cut_since={}))
        self.judge = Judge(self.installation)
        self.judge.is_only_observing = False
        self.clients = Clients(self.installation, random.Random(0))

    def assert_finds(self, *parts):
        """Expects one finding for each part of a text, and no other."""
        texts = [text for _, text in self.judge.findings]
        self.assertEqual(len(texts), len(parts), texts)
        for part, text in zip(parts, texts, strict=True):
            self.assertIn(part, text)

    def assert_counts(self, line):
        self.assertIn(line, str(self.judge.tally).splitlines())


class MajorityTests(PlantedFaultCase):
    def setUp(self):
        super().setUp()
        self.judge.compare("kv", Group(("m1", "m2", "m3"), is_whole=False))

    def remove_live_voter(self):
        self.now += 1
        self.judge.compare("kv", Group(("m2", "m3"), is_whole=False))

    def test_a_removal_beside_a_voter_that_died_before_the_grace_is_a_finding(self):
        self.judge.away_since["m3"] = self.now - GRACE - 1
        self.remove_live_voter()
        self.assert_finds("takes its majority")
        self.assert_counts("changes of voters: 1 judged, 0 excused")

    def test_a_death_within_the_grace_does_not_count(self):
        self.judge.away_since["m3"] = self.now - GRACE + 1
        self.remove_live_voter()
        self.assert_finds()

    def test_a_cut_link_has_only_its_own_grace(self):
        since = self.now - self.engine.link_grace - 1
        self.installation.room.cut_since = {("m2", "m3"): since, ("m3", "m2"): since}
        self.remove_live_voter()
        self.assert_finds("m2 does not reach m3")

    def test_a_permit_has_no_grace(self):
        self.judge.permitted["m3"] = self.now - 1
        self.remove_live_voter()
        self.assert_finds("takes its majority")

    def test_a_change_by_hand_counts_as_excused(self):
        self.judge.away_since["m3"] = self.now - 3 * GRACE
        self.judge.changed_by_hand = self.now
        self.remove_live_voter()
        self.assert_finds()
        self.assert_counts("changes of voters: 0 judged, 1 excused (changed by hand: 1)")

    def test_a_change_without_a_policy_is_a_finding(self):
        self.judge.is_only_observing = True
        self.remove_live_voter()
        self.assert_finds("Muster only observes")

    def test_a_stop_by_a_hook_beside_a_dead_voter_is_a_finding(self):
        self.machine.logs = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.machine.logs / "stopped-by-hook").touch()
        self.judge.away_since["m3"] = self.now - 2 * GRACE + 1
        self.judge.look_at_stops()
        self.now += GRACE + 1
        self.judge.look_at_stops()
        self.assert_finds("m1 was stopped by Muster")


class LostWriteTests(PlantedFaultCase):
    """The engine loses every write."""

    def setUp(self):
        super().setUp()
        self.engine.follow.return_value = False
        self.engine.node.return_value = "m1"
        self.engine.read.return_value = set()
        self.clients.stores = [Store("single1"), Store("single12")]
        self.write_to_all()

    def write_to_all(self):
        self.now += 1
        for store in self.clients.stores:
            self.clients.write(store)

    def follow(self, option, code):
        self.installation.muster.return_value = mock.Mock(returncode=code, stdout="an answer")
        person = Person("one", self.installation, self.judge, self.clients, random.Random(0), threading.Event())
        person.follow(f"single1 and single12 miss a copy; run `muster replace m1 --with m1 {option}`")

    def test_only_the_store_that_the_command_names_is_excused(self):
        self.follow("--risk-group=APP/single12", DONE)
        self.judge.check_writes(self.clients)
        self.assert_finds("single1 has lost 1 of 1")
        self.assert_counts("acknowledged writes: 1 judged, 1 excused (risk accepted: 1)")

    def test_a_refused_command_excuses_nothing(self):
        self.follow("--risk-group=single1", REFUSED)
        self.judge.check_writes(self.clients)
        self.assert_finds("single1 has lost", "single12 has lost")

    def test_a_kind_excuses_neither_later_writes_nor_stores_that_the_advice_omits(self):
        self.clients.stores.append(Store("single2", keys={"old": self.now}))
        self.follow("--risk-group 'classic queue'", DONE)
        self.write_to_all()
        self.judge.check_writes(self.clients)
        self.assert_finds("single1 has lost 1 of 2", "single12 has lost 1 of 2", "single2 has lost 2 of 2")

    def test_an_unfinished_request_excuses_writes_until_all_changes_have_ended(self):
        self.follow("--risk-group=single1", TIMED_OUT)
        self.write_to_all()
        self.clients.end_risks()
        self.write_to_all()
        self.judge.check_writes(self.clients)
        self.assert_finds("single1 has lost 1 of 3", "single12 has lost 3 of 3")


class ConsumerTests(PlantedFaultCase):
    def setUp(self):
        super().setUp()
        self.clients.stores = [Store(name, keys={"old": self.now}) for name in ("replicated1", "replicated12")]
        self.engine.read.return_value = {"old"}
        self.engine.positions.return_value = {"reader": 1}
        self.clients.consume()
        self.clients.consume()

    def plant(self, first, second):
        """The clients go on for a round before the judge looks."""
        self.engine.positions.side_effect = lambda _, store: first if store == "replicated1" else second
        self.clients.consume()
        self.judge.check_consumers(self.clients)

    def test_a_consumer_that_begins_again_is_a_finding_and_keeps_its_store(self):
        self.plant({"reader": 0}, {"reader": 1})
        self.assert_finds("reader of replicated1 has moved from message 1 to 0")
        self.assertEqual([self.clients.shows_loss(each) for each in self.clients.stores], [True, False])

    def test_a_deleted_consumer_and_one_that_skips_messages_are_findings(self):
        self.plant({}, {"reader": 9})
        self.assert_finds("reader of replicated1 is gone", "from message 1 to 9")

    def test_a_consumer_without_a_leader_is_a_finding(self):
        self.engine.positions.side_effect = Unavailable("no leader")
        self.judge.check_consumers(self.clients)
        self.assert_finds("replicated1 do not answer", "replicated12 do not answer")

    def test_only_the_consumer_that_a_request_names_is_excused(self):
        self.installation.muster.return_value = mock.Mock(returncode=DONE, stdout="an answer")
        person = Person("one", self.installation, self.judge, self.clients, random.Random(0), threading.Event())
        person.run_advised("remove m1 --risk-group=APP/replicated12/reader", "")
        self.plant({}, {})
        self.assert_finds("reader of replicated1 is gone")
        self.assert_counts("consumers: 1 judged, 1 excused (risk accepted: 1)")


class FailedWriteTests(PlantedFaultCase):
    def setUp(self):
        super().setUp()
        self.judge.whole_since = self.now
        self.clients.stores = [Store("kv", keys={"old": self.now})]
        self.engine.write.side_effect = Unavailable("no space")

    def write_for(self, seconds):
        end = self.now + seconds

        def wait(_):
            self.now += 1
            return self.now > end

        self.clients.keep_writing(mock.Mock(wait=wait), self.judge.note_attempt)

    def test_a_minute_of_failed_writes_on_a_whole_engine_is_a_finding(self):
        self.write_for(70)
        self.assert_finds("kv has accepted no write for 60 s")

    def test_an_acknowledged_write_ends_the_outage(self):
        failures = [Unavailable("no leader")] * 40
        self.engine.write.side_effect = [*failures, None, *failures]
        self.write_for(81)
        self.assert_finds()

    def test_failures_during_a_fault_count_as_excused(self):
        self.installation.faulty.add(self.machine)
        self.write_for(70)
        self.assert_finds()
        self.assert_counts("attempts to write: 0 judged, 70 excused (during a fault: 70)")

    def test_a_fault_of_the_manager_is_no_excuse(self):
        self.installation.faulty.add(self.installation.manager)
        self.write_for(70)
        self.assert_finds("kv has accepted no write")

    def test_a_store_that_accepts_no_write_at_the_end_is_a_finding(self):
        self.judge.check_stores_accept_writes(self.clients)
        self.assert_finds("kv accepts no write: no space")


class AftermathTests(PlantedFaultCase):
    def test_a_changed_file_of_another_program_is_a_finding(self):
        self.machine.disk.neighbours.check.side_effect = AssertionError("notes.txt is gone")
        self.judge.check_foreign_files()
        self.assert_finds("notes.txt is gone")

    def test_a_broken_journal_that_keeps_growing_gives_two_findings(self):
        self.installation.muster.return_value.returncode = 9
        self.installation.query.side_effect = ({"lastDecision": number} for number in range(100))
        self.judge.check_journal()
        self.assert_finds("does not verify", "does not come to rest")
