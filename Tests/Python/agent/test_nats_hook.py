"""Tests how the hooks for NATS judge the answers of servers, and how they read its settings. No server runs."""
import json
import os
import pathlib
import shutil
import sys
import tempfile
import unittest
from unittest import mock

FOLDER = tempfile.TemporaryDirectory()
DATA = pathlib.Path(FOLDER.name)
os.environ.update(MUSTER_NODE="n1", MUSTER_DATA=str(DATA), MUSTER_STATE=str(DATA / "muster-state"))
sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "packaging/hooks/nats"))

import assignments
import config
import divergence
import fitness
import leftovers
import listing
import memory
import metalog
import removal
import room
import service
import stalls
import streams
import syntax
import units
from server import Refusal
from survey import Copy, Survey, peer_id

SERVERS = ("n1", "n2", "n3")


def cluster(server, leader, members, lagging=()):
    """As NATS describes a Raft group."""
    replicas = [{"name": each, "peer": peer_id(each), "current": each not in lagging, "active": 2_000_000, "lag": int(each in lagging)}
                for each in members if each != server]
    return {"name": "main", **({"leader": leader} if leader else {}), **({"replicas": replicas} if replicas else {})}


def stream(server, last, first=1, leader="n1", members=SERVERS, wanted=3, consumers=(), surplus=0, gaps=0):
    return {"name": "orders", "cluster": cluster(server, leader, members), "consumer_detail": list(consumers),
            "config": {"name": "orders", "retention": "limits", "storage": "file", "num_replicas": wanted},
            "state": {"messages": last - first + 1 - gaps, "first_seq": first if last else 0, "last_seq": last,
                      "bytes": 40 * (last - first + 1) + surplus}}


def consumer(server, delivered, acknowledged=0, name="reader", members=SERVERS, lagging=()):
    return {"name": name, "config": {"durable_name": name, "num_replicas": 0}, "cluster": cluster(server, "n1", members, lagging),
            "delivered": {"consumer_seq": delivered, "stream_seq": delivered}, "ack_floor": {"consumer_seq": acknowledged}}


class Servers:
    """Stands for the connection. Each look gets the next state, and the last one stays. A state has the stream of each server that answers."""

    def __init__(self, *states, version="2.10.27", members=SERVERS, lagging=(), accounts=("APP",)):
        self.states, self.version, self.members = list(states), version, members
        self.lagging, self.accounts, self.info = lagging, accounts, {"server_id": "NA", "server_name": "n1"}

    def state(self, **_options):
        return {"meta_cluster": {"cluster_size": len(self.members)}, "account_details": [{"id": each, "name": each} for each in self.accounts]}

    def answers(self, _subject, options, _patience=None):
        state = self.states.pop(0) if options and len(self.states) > 1 else self.states[0]
        for server, detail in state.items():
            meta = {**cluster(server, "n2", self.members if server == "n2" else (), self.lagging), "cluster_size": len(self.members)}
            accounts = [{"name": "APP", "id": "APP", "stream_detail": [detail] if detail else []}]
            yield {"server": {"name": server, "ver": self.version}, "data": {"meta_cluster": meta, "account_details": accounts}}


def same(last, **more):
    return {server: stream(server, last, **more) for server in SERVERS}


class Observations(unittest.TestCase):
    def setUp(self):
        self.enterContext(mock.patch("time.sleep"))
        self.clock = self.enterContext(mock.patch("time.time", return_value=1000))
        for name in ("muster-state", "jetstream"):
            self.addCleanup(shutil.rmtree, DATA / name, ignore_errors=True)

    def observe(self, servers, node="n1"):
        survey = Survey(servers)
        look = survey.look(with_consumers=True)
        groups = streams.groups_of(peer_id(node), survey, look, memory.positions())
        memory.note_positions(survey, look)
        divergence.note(look)
        stalls.note(peer_id(node), groups, look)
        return memory.with_missing(groups, survey, look, leftovers.on_server(peer_id(node), survey, look))


class StallTests(Observations):
    def warnings_after(self, seconds, lagging=("n3",), messages=90, node="n1"):
        self.clock.return_value += seconds
        state = {server: stream(server, messages if server == "n3" else 90, consumers=[consumer(server, 0, lagging=lagging)]) for server in SERVERS}
        self.observe(Servers(state, version="2.9.10"), node)
        return stalls.warnings()

    def test_the_leader_names_a_consumer_while_a_replica_stays_behind(self):
        self.assertEqual(self.warnings_after(0) + self.warnings_after(30), [])
        self.assertIn("`nats consumer cluster step-down orders reader`", self.warnings_after(30)[0])
        self.assertEqual(self.warnings_after(1, lagging=()) + self.warnings_after(1), [])

    def test_a_replica_that_waits_for_the_messages_has_not_stalled(self):
        self.assertEqual(self.warnings_after(0, messages=5) + self.warnings_after(600, messages=50), [])

    def test_followers_say_nothing(self):
        self.assertEqual(self.warnings_after(0, node="n2") + self.warnings_after(600, node="n2"), [])


class ProofTests(Observations):
    def counting(self, servers, key="APP/orders", node="n1"):
        members = self.observe(servers, node)[key].members
        return [server for server in SERVERS if members.get(peer_id(server))]

    def test_a_copy_that_its_leader_calls_current_does_not_count_without_the_messages(self):
        self.assertEqual(self.counting(Servers(same(3000) | {"n2": stream("n2", 0), "n3": stream("n3", 2999)})), ["n1"])

    def test_a_copy_counts_when_it_reaches_the_position_of_the_first_look(self):
        looks = ({"n1": stream("n1", last), "n2": stream("n2", last - 5), "n3": stream("n3", last - 500)} for last in (1000, 1100))
        self.assertEqual(self.counting(Servers(*looks)), ["n1", "n2"])

    def test_a_copy_of_another_size_does_not_count_until_it_agrees_or_drops_the_messages(self):
        for end in (same(20), same(20, first=10) | {"n3": stream("n3", 20, first=9)}):
            self.assertEqual(self.counting(Servers(same(8) | {"n3": stream("n3", 8, surplus=1)})), ["n1", "n2"])
            self.observe(Servers(same(8) | {"n3": None}))
            busy = same(9) | {"n1": stream("n1", 10), "n3": stream("n3", 10, surplus=1)}
            self.assertNotIn("n3", self.counting(Servers(busy)))
            self.assertEqual([len(divergence.alarms(peer_id(each))) for each in SERVERS], [0, 0, 1])
            self.assertEqual(self.counting(Servers(end)), list(SERVERS))

    def test_a_leader_of_another_size_does_not_count(self):
        self.assertEqual(self.counting(Servers(same(8) | {"n1": stream("n1", 8, surplus=1)})), ["n2", "n3"])

    def test_the_sizes_of_copies_with_gaps_prove_nothing(self):
        self.assertEqual(self.counting(Servers(same(8, gaps=1) | {"n3": stream("n3", 8, gaps=1, surplus=1)})), list(SERVERS))

    def test_a_copy_without_the_first_messages_does_not_count(self):
        self.assertEqual(self.counting(Servers(same(3000) | {"n3": stream("n3", 3000, first=2990)})), ["n1", "n2"])

    def test_a_copy_that_has_dropped_old_messages_just_before_its_leader_counts(self):
        self.assertEqual(self.counting(Servers(same(3000) | {"n3": stream("n3", 3000, first=5)}, same(3000, first=9))), list(SERVERS))

    def test_a_leader_with_fewer_messages_than_a_follower_does_not_count(self):
        self.assertEqual(self.counting(Servers(same(500, leader="n2") | {"n1": stream("n1", 3000, leader="n2")})), ["n1"])

    def test_the_position_of_a_silent_member_stays_the_goal_until_it_is_removed(self):
        self.observe(Servers(same(500) | {"n1": stream("n1", 3000)}), "n2")
        rest = {server: stream(server, 500, leader="n2") for server in ("n2", "n3")}
        for _ in range(2):
            self.assertEqual(self.counting(Servers(rest), node="n2"), [])
        self.assertEqual(self.counting(Servers(rest, members=("n2", "n3")), node="n2"), ["n2", "n3"])

    def test_without_a_leader_nothing_counts_while_a_member_was_never_heard(self):
        self.assertEqual(self.counting(Servers({server: stream(server, 7, leader=None) for server in ("n1", "n2")})), [])
        self.assertEqual(self.counting(Servers(same(7, leader=None))), list(SERVERS))

    def test_a_new_group_counts_as_soon_as_it_has_a_leader(self):
        first = dict.fromkeys(SERVERS) | {"n1": stream("n1", 0, leader=None)}
        self.assertEqual(self.counting(Servers(first, same(0))), list(SERVERS))

    def test_a_stream_that_the_server_has_not_created_yet_is_reported_as_behind(self):
        self.assertEqual(self.counting(Servers(same(7) | {"n3": None}), node="n3"), ["n1", "n2"])

    def test_a_consumer_needs_its_deliveries_its_acknowledgements_and_the_messages(self):
        def counting(delivered, acknowledged, last):
            state = {server: stream(server, 90, consumers=[consumer(server, 50, 40)]) for server in SERVERS}
            state["n3"] = stream("n3", last, consumers=[consumer("n3", delivered, acknowledged)])
            return "n3" in self.counting(Servers(state), "APP/orders/reader")
        self.assertEqual([counting(*each) for each in ((50, 40, 90), (49, 40, 90), (50, 39, 90), (50, 40, 89))], [True, False, False, False])

    def test_a_consumer_of_2_9_counts_by_its_index_in_the_raft_log(self):
        state = {server: stream(server, 90, consumers=[consumer(server, 50 * (server == "n1"), lagging=["n3"])]) for server in SERVERS}
        self.assertEqual(self.counting(Servers(state, version="2.9.10"), "APP/orders/reader"), ["n1", "n2"])

    def test_a_returned_volume_does_not_report_the_groups_that_have_moved_to_other_servers(self):
        def groups_on_volume(present, leader="n1"):
            state = {server: stream(server, 90, members=present, consumers=[consumer(server, 1, members=present)]) for server in present}
            state["n3"] = stream("n3", 90, leader=leader, consumers=[consumer("n3", 1)])
            memory.forget()
            return sorted(self.observe(Servers(state, version="2.9.10", members=(*SERVERS, "n4")), "n3"))
        self.assertEqual(groups_on_volume(("n1", "n2", "n4")), [])
        self.assertEqual(groups_on_volume(("n1", "n2", "n4"), leader="n3"), ["APP/orders"])
        self.assertEqual(groups_on_volume(("n1", "n2")), ["APP/orders", "APP/orders/reader"])

    def test_the_wanted_number_is_that_of_the_settings(self):
        state = {"n1": stream("n1", 7, members=("n1", "n2")), "n2": stream("n2", 7, members=("n1", "n2")), "n3": None}
        (entry,) = listing.protected(self.observe(Servers(state)).values())
        self.assertEqual((len(entry["members"]), entry["wanted"], entry["needed"], entry["proved"]), (2, 3, 2, True))

    def test_one_look_does_not_prove_that_a_stream_is_gone(self):
        nothing = dict.fromkeys(SERVERS)
        self.observe(Servers(nothing | {"n1": stream("n1", 7, members=["n1"], wanted=1)}))
        self.clock.return_value += 3600
        self.assertEqual(self.counting(Servers(nothing)), ["n1"])

        self.clock.return_value += memory.SECONDS_OF_DOUBT
        files = DATA / "jetstream/APP/streams/orders/meta.inf"
        files.parent.mkdir(parents=True)
        files.touch()
        self.assertEqual(self.counting(Servers(nothing)), ["n1"])
        files.unlink()
        self.assertEqual(self.observe(Servers(nothing)), {})

    def test_fifty_thousand_consumers_fit_into_the_output(self):
        members = {peer_id(server): True for server in SERVERS}
        groups = [streams.Group("consumer", f"APP/orders/{number:0200}", members | {peer_id("n3"): number % 2 == 0}, 3, 3) for number in range(50_000)]
        groups.append(streams.Group("stream", "APP/single", {peer_id("n1"): True}, 1, 1))
        entries, harms = listing.protected(groups), listing.harms(groups, peer_id("n1"), is_restart=False)
        self.assertLess(max(len(json.dumps(each)) for each in (entries, harms)), 1 << 20)
        self.assertEqual((entries[0]["name"], sum(each.get("count", 1) for each in entries)), ("APP/single", 50_001))
        self.assertEqual([(each["effect"], each["count"]) for each in harms], [("loss", 1), ("majority", 25_000)])


class LeftoverTests(Observations):
    """Only n1 has the stream. The log assigns nothing, unless a test says so."""

    def setUp(self):
        super().setUp()
        self.log = self.enterContext(mock.patch("assignments.read", return_value=assignments.Assignments([])))
        self.nothing = dict.fromkeys(SERVERS)
        self.alone = self.nothing | {"n1": stream("n1", 7, members=["n1"], consumers=[consumer("n1", 0, members=["n1"])])}
        self.folder = DATA / "jetstream/APP/streams/orders"
        self.folder.mkdir(parents=True)
        (self.folder / "meta.inf").touch()

    def assign(self):
        change = json.dumps({"client": {"acc": "APP"}, "stream": {"name": "orders"}}).encode()
        self.log.return_value = assignments.Assignments([(metalog.CHANGE, bytes([assignments.ASSIGN_STREAM]) + change)])

    def later(self, servers):
        self.clock.return_value += memory.SECONDS_OF_DOUBT
        return self.observe(servers)

    def assert_stays_protected(self, servers):
        for _ in range(6):
            self.assertIn("APP/orders", self.later(servers))
            self.assertEqual(leftovers.warnings(peer_id("n1"), Survey(servers)), [])

    def assert_becomes_leftover(self, servers):
        self.assertEqual([bool(self.later(servers)) for _ in range(5)], [True, True, False, False, False])
        (warning,) = leftovers.warnings(peer_id("n1"), Survey(servers))
        self.assertIn(str(self.folder), warning)

    def test_a_leftover_and_its_consumer_stay_unprotected_when_another_server_stops(self):
        self.assert_becomes_leftover(Servers(self.alone))
        del self.alone["n3"]
        self.assertEqual(self.later(Servers(self.alone)), {})
        self.assertEqual(memory.only_replicas(), [])

    def test_a_leftover_that_is_not_listed_is_named_until_its_folder_is_gone(self):
        self.observe(Servers(same(7)))
        self.observe(Servers(self.nothing))
        self.assert_becomes_leftover(Servers(self.nothing))
        shutil.rmtree(self.folder)
        self.assertEqual(self.later(Servers(self.nothing)), {})
        self.assertEqual(leftovers.warnings(peer_id("n1"), Survey(Servers(self.nothing))), [])

    def test_a_stream_that_is_being_created_stays_protected(self):
        for _ in range(2):
            self.assertIn("APP/orders", self.later(Servers(self.alone)))
        self.assign()
        self.assert_stays_protected(Servers(self.alone))

    def test_a_leftover_that_is_created_again_is_protected_at_once(self):
        self.assert_becomes_leftover(Servers(self.alone))
        self.assign()
        self.assert_stays_protected(Servers(self.alone))

    def test_a_stream_whose_other_replica_may_be_down_stays_protected(self):
        del self.alone["n3"]
        self.assert_stays_protected(Servers(self.alone))

    def test_a_stream_of_an_account_without_jetstream_stays_protected(self):
        self.observe(Servers(same(7)))
        self.assert_stays_protected(Servers(self.nothing, accounts=()))

    def test_a_server_that_is_behind_or_has_no_leader_proves_nothing(self):
        self.assert_becomes_leftover(Servers(self.alone))
        self.assert_stays_protected(Servers(self.alone, lagging=["n1"]))
        del self.alone["n2"]
        self.assert_stays_protected(Servers(self.alone))

    def test_a_log_that_cannot_be_read_proves_nothing(self):
        self.log.side_effect = ValueError("it is encrypted")
        self.assert_stays_protected(Servers(self.alone))

    def test_ordinary_observations_do_not_read_the_log(self):
        self.observe(Servers(self.alone))
        self.assert_stays_protected(Servers(same(7)))
        self.assert_stays_protected(Servers(self.nothing | {"n1": stream("n1", 7, members=["n1"], wanted=1)}))
        self.log.assert_not_called()


class LinkTests(unittest.TestCase):
    """n2 leads the meta group."""

    def setUp(self):
        self.addCleanup(shutil.rmtree, DATA / "muster-state", ignore_errors=True)

    def unreached(self, node, answering, offline=(), members=SERVERS):
        survey = Survey(Servers(dict.fromkeys(answering), members=members))
        for server in offline:
            survey.followers[peer_id(server)]["offline"] = True
        found = survey.unreached(peer_id(node), memory.meta_members(survey))
        return [server for server in SERVERS if peer_id(server) in found]

    def test_a_follower_that_only_the_leader_hears_is_unreached(self):
        self.assertEqual(self.unreached("n1", ["n1", "n2"]), ["n3"])

    def test_the_members_are_remembered_while_the_leader_is_unreached(self):
        self.assertEqual(self.unreached("n1", SERVERS), [])
        self.assertEqual(self.unreached("n1", ["n1", "n3"]), ["n2"])

    def test_only_the_leader_reports_a_follower_that_it_misses(self):
        self.assertEqual([self.unreached(node, ["n1", "n2"], offline=["n3"]) for node in ("n1", "n2")], [[], ["n3"]])

    def test_a_removed_server_reports_nobody(self):
        self.assertEqual(self.unreached("n1", ["n1", "n2"], members=("n2", "n3")), [])


class ReleaseTests(unittest.TestCase):
    def test_a_server_before_2_10_is_advised_to_upgrade(self):
        for version in ("2.2.0", "2.9.10", "2.9.25-beta.1"):
            (warning,) = divergence.warnings(version)
            self.assertIn("2.10.27", warning)

    def test_later_and_unknown_releases_get_no_warning(self):
        for version in ("2.10.0", "2.10.27", "2.11.0-RC.1", "3.0.0", "", "custom"):
            self.assertEqual(divergence.warnings(version), [])


class GuardTests(unittest.TestCase):
    def setUp(self):
        hooks = pathlib.Path(divergence.__file__).parent
        self.shipped = (hooks / "mayStart").read_text()
        self.copy = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "muster-mayStart"
        self.unit = {"Id": "nats.service", "LoadState": "loaded", "ActiveState": "active",
                     "ExecCondition": f"{{ path=/bin/sh ; argv[]=/bin/sh {self.copy} {DATA} ; ignore_errors=no }}"}
        self.enterContext(mock.patch("sys.argv", [str(hooks / "default")]))
        self.enterContext(mock.patch("units.of_founder", return_value=[self.unit, self.unit]))

    def test_a_guard_that_ignores_the_meta_log_is_outdated(self):
        self.copy.write_text(self.shipped.partition("_meta_")[0].rpartition("\n")[0])
        (alarm,) = units.unguarded([DATA])
        self.assertIn("outdated", alarm)
        self.assertIn(f"guardUnit nats.service {DATA}`", alarm)

    def test_other_comments_do_not_make_a_guard_outdated(self):
        self.copy.write_text(self.shipped + "\n# Another comment.\n")
        self.assertEqual(units.unguarded([DATA]), [])

    def test_an_unreadable_guard_is_not_called_outdated(self):
        self.assertEqual(units.unguarded([DATA]), [])

    def test_a_unit_without_a_guard_has_one_alarm(self):
        self.unit["ExecCondition"] = ""
        (alarm,) = units.unguarded([DATA])
        self.assertIn("without its data", alarm)


class SyntaxTests(unittest.TestCase):
    def password(self, text, encoding="utf-8"):
        (DATA / "common.conf").write_text(text, encoding=encoding)
        return syntax.setting(DATA / "common.conf", "cluster", "authorization", "pass(word)?")

    def test_the_login_for_routes_is_found_however_it_is_written(self):
        (DATA / "login.conf").write_text("authorization: {user: r, pass: 'a#b'}\n")
        texts = {
            'authorization { password: other }\ncluster {\n  routes = [nats://a:1, "nats://b:2"]\n  authorization { password: "a#b" }\n}',
            'SECRET = "a\\x23b" # a comment {\n// another one\nCluster: { Authorization = { user: r; Password $SECRET } }',
            '{"cluster": {"routes": $MUSTER_ROUTES, "authorization": {"password": "a#b"}}}',
            "cluster {\r\n  include ./login.conf\r\n}\r\n",
        }
        for text in texts:
            for encoding in ("utf-8", "utf-8-sig", "utf-16"):
                self.assertEqual(self.password(text, encoding), "a#b", text)

    def test_a_file_without_it_or_with_a_mistake_has_none(self):
        for text in ("", "authorization { password: a }", "cluster { routes: [", "cluster { include missing.conf }", "include common.conf"):
            self.assertIsNone(self.password(text), text)


class CommonFileTests(unittest.TestCase):
    NEEDED = "jetstream { store_dir: $MUSTER_DATA }\ncluster {\nlisten: $MUSTER_ROUTE\nroutes: $MUSTER_ROUTES\n}\n"

    def read(self, text, action="checkStart"):
        (DATA / "common.conf").write_text(self.NEEDED + text)
        with mock.patch.dict("server.SETTINGS", config=str(DATA / "common.conf")), mock.patch("server.ACTION", action):
            return config.common_text()

    def test_an_address_in_a_block_needs_no_indentation(self):
        self.assertIn("8080", self.read("websocket {\nport: 8080\nhost: localhost\n}\n"))

    def test_a_name_or_an_address_at_the_top_level_is_refused_wherever_it_stands(self):
        (DATA / "own.conf").write_text("port: 4222\n")
        for text in ("  server_name: a", "\tListen = 4222", '"host": a', "debug: true; net: a", "include own.conf", "include no.conf\nport: 1"):
            with self.assertRaisesRegex(Refusal, "must not have", msg=text):
                self.read(text)

    def test_a_member_restarts_with_a_port_but_not_with_another_name(self):
        self.assertIn("4222", self.read("  port: 4222", "configure"))
        self.assertRaises(Refusal, self.read, "  server_name: a", "configure")

    def test_a_check_refuses_links_to_other_servers(self):
        self.enterContext(mock.patch("server.IS_CHECK", True))
        for text in ("debug: true, gateway {}", "leaf {}", "tls { include no.conf }", "gateway { urls: ["):
            self.assertRaises(Refusal, self.read, text)

    def test_the_accounts_with_jetstream_are_known_only_if_the_file_tells_them(self):
        cases = {
            "accounts { A { jetstream: enabled }, B { JetStream {} }, C { jetstream: Off }, D { users: [] } }": ["A", "B"],
            "LIMITS = { max_file: 1G }\naccounts: { A: { jetstream: $LIMITS } }": ["A"],
            "accounts { $SYS { users: [] } }": ["$G"],
            "system_account: S\naccounts { S { users: [] } }": ["$G"],
            "accounts { A { users: [] } }": [],
            "accounts { include no.conf }": None,
            "accounts { A: $ONLY_IN_THE_UNIT }": None,
            "operator: operator.jwt": None,
        }
        for text, accounts in cases.items():
            self.read(text)
            self.assertEqual(fitness.configured_accounts(syntax.read(DATA / "common.conf")), accounts, text)


class RoomTests(unittest.TestCase):
    MIB = 1 << 20

    def setUp(self):
        room.NEEDS.parent.mkdir(exist_ok=True)
        room.NEEDS.unlink(missing_ok=True)

    def need(self, mebibytes, at, limit=1000):
        copies = [Copy("stream", "APP/orders", "disk", 3, "", {}, 1, room=mebibytes * self.MIB),
                  Copy("stream", "APP/single", "disk", 1, "", {}, 1, room=500 * self.MIB)]
        with mock.patch("time.time", return_value=at):
            room.note(copies, {"disk": limit * self.MIB, "memory": 0})
        return room.settings(syntax.Document())[0].get("atLeast", 0) // self.MIB

    def test_the_need_follows_the_peak_of_the_replicated_streams_for_an_hour(self):
        needs = [self.need(mebibytes, at) for mebibytes, at in ((0, 0), (100, 1), (0, 2), (110, 3), (3, 3600), (3, 3601))]
        self.assertEqual(needs, [0, 112, 112, 112, 112, 3])

    def test_a_server_with_the_same_limit_fits(self):
        self.assertEqual(self.need(100, 0, limit=101), 101)

    def test_sizes_are_read_as_nats_reads_them(self):
        sizes = {"512": 512, "2K": 2000, "2kb": 2048, "1Gi": 1 << 30, "1TiB": 1 << 40, "-1": None, "$LIMIT": None, None: None}
        self.assertEqual({text: room.byte_count(text) for text in sizes}, sizes)


class RemovalTests(unittest.TestCase):
    def needed(self, holders, stream_holders, is_durable=True, versions=("2.15.1", "2.9.10")):
        suspect = removal.Suspect("APP/orders/reader", is_durable, frozenset(holders), frozenset(stream_holders))
        return "".join(sorted(suspect.needed_servers(removal.moves_consumers(versions))))

    def test_a_durable_consumer_needs_the_servers_without_which_empty_replicas_are_a_majority(self):
        self.assertEqual([self.needed(each, "abc") for each in ("a", "ab", "abc")], ["abc", "ab", ""])
        self.assertEqual([self.needed(each, "abcde") for each in ("ab", "abc", "abcd")], ["abcde", "abc", ""])

    def test_a_join_resets_a_durable_consumer_whose_empty_replicas_would_be_a_majority(self):
        cases = {("a", "ab"): True, ("ab", "ab"): False, ("ab", "abcd"): True, ("abc", "abcd"): False}
        for (holders, stream_holders), is_reset in cases.items():
            suspect = removal.Suspect("APP/orders/reader", True, frozenset(holders), frozenset(stream_holders))
            self.assertEqual(suspect.is_reset_by_join(), is_reset, holders)

    def test_later_releases_harm_only_the_last_replica_of_a_consumer_that_is_not_durable(self):
        self.assertEqual(self.needed("a", "abc", versions=["2.15.1"]), "")
        self.assertEqual([self.needed(each, "abc", False, ["2.15.1"]) for each in ("a", "abc")], ["a", ""])


class OldDataTests(unittest.TestCase):
    def test_data_that_has_to_be_kept_outlasts_later_joins(self):
        for text, variables in (("only here", {"MUSTER_KEEP_DATA": "1", "MUSTER_STORE": "d1"}), ("second", {}), ("third", {})):
            (DATA / "old").write_text(text)
            with mock.patch.dict(os.environ, variables):
                service.set_aside("old")
        self.assertEqual({path.read_text() for path in DATA.rglob("old")}, {"only here", "third"})
