"""Tests the reaction to events in a real etcd cluster with agents and a manager, while a client writes.

Each test checks that all acknowledged writes exist at the end, and prints the measured times. docs/BENCHMARKS.md lists
some. MUSTER_TEST_ETCD names a directory with another etcd and etcdctl.
"""
import contextlib
import os
import re
import signal
import sqlite3
import subprocess
import time
import unittest

import pytest
from etcd.agents import post
from etcd.etcd_story import AGES, DELAY, TIMES, Deaths, Story
from etcd.passage import Meeting
from fixtures.patience import PATIENCE, wait_for

pytestmark = pytest.mark.step("etcd-stories", "etcd")



class Stories(unittest.TestCase):
    def test_three_form(self):
        """Agents find the servers, and Muster sends no commands."""
        with Story("three form") as story:
            story.founding()
            # Long enough to notice an unwanted command.
            time.sleep(DELAY + 2)
            story.wait_members("e1", "e2", "e3")
            self.assertEqual(story.actions(), [])
            self.assertEqual([row["event"] for row in story.muster.journal() if "saga" in row["event"].lower()], [])

    @pytest.mark.step("kafka-etcd-story", "kafka")
    @pytest.mark.kafka
    def test_one_of_four_is_lost_with_the_log_on_kafka(self):
        self.test_one_of_four_is_lost(f"kafka://{os.environ['MUSTER_TEST_KAFKA']}")

    def test_one_of_four_is_lost(self, log=None):
        with Story("one of four is lost", 4, log=log) as story:
            leader = story.etcd.leader()
            lost = next(server for server in story.etcd.servers if server is not leader)
            story.fault()
            story.lose(lost)
            story.wait_members(*[server.name for server in story.etcd.servers if server is not lost])
            story.over("removed")
            self.assertGreaterEqual(story.muster.time_to_removal(lost.name), DELAY)
            story.muster.wait("kv", f"node/{lost.name}=removed")
            self.assertEqual(story.actions(), [("removeMember", lost.name)])

    @pytest.mark.step("etcd-two-of-five", "ci")
    def test_two_of_five_are_lost(self):
        with Story("two of five are lost", 5) as story:
            leader = story.etcd.leader()
            others = [server for server in story.etcd.servers if server is not leader]
            lost = [leader, others[0]]
            story.fault()
            for server in lost:
                story.lose(server)
            story.wait_members(*[server.name for server in others[1:]])
            story.over("both removed")
            # The delay starts when the node is down. The times in the journal do not depend on the speed of the test.
            for server in lost:
                self.assertGreaterEqual(story.muster.time_to_removal(server.name), DELAY, server.name)
                story.muster.wait("kv", f"node/{server.name}=removed")
            written = len(story.writer.acknowledged)
            wait_for("the others accept writes", lambda: len(story.writer.acknowledged) > written)
            self.assertEqual(sorted(story.actions()), sorted(("removeMember", server.name) for server in lost))

    def test_machines_are_renewed(self):
        """Like an autoscaling group: at intervals a new machine starts, and an old one asks to leave."""
        with Story("machines renewed at an interval") as story:
            story.muster.run("configure", "--cluster", "kv", "--join-policy", "open")
            before = list(story.etcd.servers)
            story.fault()
            for server in before:
                self.begin_another(story)
                node = story.muster.ask("node", server.name, "--cluster", "kv")
                story.muster.run("publish", "node-leaving", "--node", server.name, "--cluster", "kv", "--store", node["store"],
                                 "--start", str(node["start"]), "--reason", "renewed")
                # The next machine comes whether or not this change is complete. The changes may overlap.
                time.sleep(5)
            story.wait_members(*[server.name for server in story.etcd.servers[len(before):]])
            story.over("all renewed")

    def begin_another(self, story):
        """Starts another machine and waits until its agent is heard."""
        server = story.etcd.new_server()
        story.beside(server)
        story.muster.wait("kv", f"node/{server.name}=up")
        return server

    def test_a_command_is_out_of_date(self):
        """Another member is removed between the proof of a removal and its proposal.

        Without both, only two members would remain.
        """
        with Story("a command that is out of date", 5) as story:
            leader = story.etcd.leader()
            first, second = [server for server in story.etcd.servers if server is not leader][:2]
            # etcd refuses changes for some seconds after its start. Wait until it accepts them.
            others = [server for server in story.etcd.servers if server not in (leader, first, second)]
            story.muster.run("remove", others[0].name, "--cluster", "kv", "--timeout", "5m")
            story.muster.wait("kv", "group/etcd=healthy")
            listed = post(leader.client, "cluster/member/list", {})["members"]
            (identity,) = [int(each["ID"]) for each in listed if each["name"] == second.name]
            agent = story.muster.agents[leader.name]
            story.is_meddled_with = True
            agent.send_signal(signal.SIGSTOP)
            try:
                story.fault()
                story.muster.run("remove", first.name, "--cluster", "kv", "--no-wait")
                wait_for("the removal is commanded", lambda: ("removeMember", first.name) in story.actions())
                self.remove_by_hand(story, leader, identity)
            finally:
                agent.send_signal(signal.SIGCONT)

            def refused():
                # A refusal that comes after the command's deadline is recorded as the end of a doubt.
                endings = [("commandFailed", "precondition"), ("doubtResolved", "had no effect")]
                return [row for row in story.muster.journal() for event, text in endings
                        if row["event"] == event and text in row["sentence"] and first.name in row["sentence"]]

            wait_for("the agent refuses", refused)
            story.over("refused")
            self.assertIn("the configuration changed", story.muster.text_of(leader.name))
            wait_for("the floor holds it back", lambda: any(
                row["event"] == "stepBlocked" and "it must keep 3" in row["sentence"] for row in story.muster.journal()))
            self.assertIn(first.name, story.members())

    def test_who_returns_in_time_stays(self):
        with Story("a return in time", least=2) as story:
            # Time for a slow machine to start the server and its agent.
            delay = 4 * DELAY
            story.muster.run("configure", "--cluster", "kv", "--removal-delay", f"{delay}s")
            server = story.etcd.servers[2]
            story.fault()
            story.lose(server)
            story.muster.wait("kv", "node/e3=down")
            wait_for("its removal is due", lambda: [
                each["node"] for each in story.muster.ask("removals", "--cluster", "kv")["removals"]] == ["e3"])
            server.start(story.etcd.servers, "existing")
            story.beside(server)
            story.muster.wait("kv", "node/e3=up")
            story.over("back")
            # Nothing happens when the earlier deadline has passed.
            time.sleep(delay)
            story.wait_members("e1", "e2", "e3")
            self.assertEqual(story.actions(), [])
            # On a busy machine, other agents may be silent for a while, too.
            self.assertIn("e3", [row["node"] for row in story.muster.journal() if row["event"] == "removalCancelled"])

    def test_a_node_comes_back_with_an_empty_disk(self):
        with Story("an empty disk under the same name") as story:
            server = story.etcd.servers[2]
            before = story.muster.ask("node", "e3", "--cluster", "kv")["store"]
            story.fault()
            story.lose(server)
            # If the disk changes within a lease of the old one's last heartbeat, there is an identity conflict.
            story.muster.wait("kv", "node/e3=down")
            story.etcd.neighbours.lose(server.folder.parent)
            server.process = None
            story.beside(server)
            wait_for("the old store's member goes", lambda: ("removeMember", "e3") in story.actions())

            def is_back():
                node = story.muster.ask("node", "e3", "--cluster", "kv")
                return node["store"] != before and node["membership"] == "member" and ("promoteMember", "e3") in story.actions()

            wait_for("e3 votes on its new disk", is_back)
            story.over("voting again")
            story.wait_members("e1", "e2", "e3")
            kinds = [action for action, _ in story.actions()]
            self.assertEqual([kind for kind in kinds if kind in ("removeMember", "addMember", "promoteMember")],
                             ["removeMember", "addMember", "promoteMember"])

    def test_a_leader_is_removed(self):
        with Story("the leader is removed", 4) as story:
            leader = story.etcd.leader()
            story.fault()
            story.muster.run("remove", leader.name, "--cluster", "kv", "--timeout", "5m")
            story.over()
            names = [server.name for server in story.etcd.servers if server is not leader]
            story.wait_members(*names)
            actions = story.actions()
            self.assertEqual([action for action, _ in actions], ["transferLeadership", "removeMember", "stopMember"])
            self.assertIn(("removeMember", leader.name), actions)
            self.assertIn(story.etcd.leader().name, names)

    def test_somebody_uses_etcdctl(self):
        with Story("members changed behind Muster's back", 4) as story:
            listed = post(story.etcd.servers[0].client, "cluster/member/list", {})["members"]
            leader = story.etcd.leader()
            victim = next(server for server in story.etcd.servers if server is not leader)
            (identity,) = [int(each["ID"]) for each in listed if each["name"] == victim.name]
            story.is_meddled_with = True
            self.remove_by_hand(story, leader, identity)
            story.fault()

            def drifted():
                return [row["sentence"] for row in story.muster.journal() if row["event"] == "driftDetected"]

            wait_for("the removal is told", drifted)
            self.assertEqual(drifted(), [f"etcd was changed outside of Muster: removed {victim.name}"])
            wait_for("the node is no member", lambda: story.muster.ask(
                "node", victim.name, "--cluster", "kv")["membership"] != "member")
            story.over("adopted")
            fifth = story.etcd.new_server()
            added = time.monotonic()
            self.change_by_hand(story, leader, ("add", fifth.name, f"--peer-urls={fifth.peer}"),
                                lambda members: [fifth.peer] in [each["peerURLs"] for each in members])
            told = time.monotonic()
            wait_for("the addition is told", lambda: " added member-" in drifted()[-1], every=0.02)
            story.note("an addition told after", told)
            # The added member has no name yet, and counts as a voter as soon as it is reported.
            names = [server.name for server in story.etcd.servers if server not in (victim, fifth)]
            (group,) = story.muster.ask("groups", "--cluster", "kv")["groups"]
            nameless = set(group["voters"]) - set(names)
            self.assertEqual((len(group["voters"]), len(nameless)), (4, 1), group)
            self.assertEqual(drifted()[1:], [f"etcd was changed outside of Muster: added {nameless.pop()}"])
            time.sleep(DELAY + 2)
            # Muster did not add the removed member again, and sent no command for the unknown new one, which has no
            # name yet.
            listed = post(leader.client, "cluster/member/list", {})["members"]
            self.assertEqual(sorted((each["peerURLs"], each.get("name", ""), each.get("isLearner", False)) for each in listed),
                             sorted(([server.peer], "" if server is fifth else server.name, False)
                                    for server in story.etcd.servers if server is not victim))
            # The only command stops the server of the removed member.
            self.assertEqual(story.actions(), [("stopMember", victim.name)])
            story.note("an addition left alone for", added)

    def change_by_hand(self, story, witness, words, is_changed):
        """Runs `etcdctl member` until the change is in the list of members of the server `witness`.

        etcd refuses changes for some seconds after its start. It can also make a change and fail to answer,
        for example if the request went to the member that it removes. So the exit code does not tell the result.
        """
        def attempt():
            with contextlib.suppress(subprocess.CalledProcessError):
                story.etcd.control("member", *words)
            return is_changed(post(witness.client, "cluster/member/list", {})["members"])
        wait_for(f"etcdctl member {words[0]} takes effect", attempt)

    def remove_by_hand(self, story, witness, identity):
        self.change_by_hand(story, witness, ("remove", f"{identity:x}"), lambda members: identity not in [int(each["ID"]) for each in members])

    def test_the_manager_dies_in_each_step(self):
        # The time is long enough to stop a learner before it has caught up.
        with Story("the manager killed in each step of a join and of a leader's removal", has_passages=True,
                   stabilization="3s") as story:
            fourth = story.etcd.new_server()
            meetings = {action: story.passages.expect(Meeting(action, is_done=False))
                        for action in ("addMember", "promoteMember", "transferLeadership", "removeMember")}
            places = {action: story.meet(action, 'touch "$meeting.here"; while [ ! -e "$meeting.go" ]; do sleep 0.02; done')
                      for action in ("startMember", "stopMember")}
            story.beside(fourth)
            story.muster.wait("kv", "node/e4=up")
            story.fault()
            story.muster.request("add", "e4")
            self.manager_dies_in(story, meetings["addMember"])
            self.manager_dies_here(story, places["startMember"])
            self.manager_dies_while_it_catches_up(story, fourth)
            self.manager_dies_in(story, meetings["promoteMember"])
            story.muster.wait("kv", "node/e4=member")
            story.over("joined")
            story.wait_members("e1", "e2", "e3", "e4")
            leader = story.etcd.leader()
            story.muster.request("remove", leader.name)
            asked = time.monotonic()
            self.manager_dies_in(story, meetings["transferLeadership"])
            self.manager_dies_in(story, meetings["removeMember"])
            self.manager_dies_here(story, places["stopMember"])
            story.wait_members(*[server.name for server in story.etcd.servers if server is not leader])
            wait_for("its server stops", lambda: not leader.is_healthy())
            story.muster.wait("kv", f"node/{leader.name}=removed")
            story.note("the removal took", asked)
            self.assertEqual([action for action, _ in story.actions()],
                             ["addMember", "startMember", "promoteMember", "transferLeadership", "removeMember", "stopMember"])
            begun = story.begun()
            self.assertEqual(len(begun), len(set(begun)), "a command was carried out twice")

    def test_the_manager_dies_while_a_disk_is_prepared(self):
        with Story("the manager killed while a disk is prepared") as story:
            fourth = self.newcomer_with_data(story)
            place = story.meet("prepareNode", 'touch "$meeting.here"; while [ ! -e "$meeting.go" ]; do sleep 0.02; done')
            store = self.give_away(story, fourth)
            self.manager_dies_here(story, place)
            self.joins_on_another_store(story, fourth, store)
            begun = story.begun()
            self.assertEqual(len(begun), len(set(begun)), "a command was carried out twice")

    def manager_dies_in(self, story, meeting):
        """The leader's agent has received the command, etcd has not.

        The manager is killed, etcd carries out the command, and another manager starts.
        """
        meeting.wait()
        story.muster.kill_manager()
        meeting.go.set()
        story.muster.manager()

    def manager_dies_here(self, story, place):
        """The same while the node's own hook waits."""
        wait_for(f"{place} is read", place.with_suffix(".here").exists)
        story.muster.kill_manager()
        place.with_suffix(".go").touch()
        story.muster.manager()

    def manager_dies_while_it_catches_up(self, story, learner):
        """This step has no command. The learner is paused, so it does not catch up."""
        wait_for("its server has been started",
                 lambda: "carried out startMember" in story.muster.text_of(learner.name), every=0.01)
        process = story.etcd.hook_process(learner)
        os.kill(process, signal.SIGSTOP)
        wait_for("it is to catch up", lambda: "the server runs; next: catching up" in story.muster.run(
            "log", "--cluster", "kv").stdout)
        self.assertNotIn("promoteMember", [action for action, _ in story.actions()])
        story.muster.kill_manager()
        story.muster.manager()
        os.kill(process, signal.SIGCONT)

    def test_somebody_changes_their_mind(self):
        """Each change is cancelled during each of its commands, and then requested again."""
        with Story("each change is cancelled in each of its commands", has_passages=True) as story:
            fourth, fifth = story.etcd.new_server(), story.etcd.new_server()
            for server in (fourth, fifth):
                story.beside(server)
                story.muster.wait("kv", f"node/{server.name}=up")
            story.fault()
            join, replacement = ["add", "e4"], ["replace", "e1", "--with", "e5"]
            before = ["e1", "e2", "e3"]
            for action in ("addMember", "startMember"):
                self.is_cancelled(story, action, join)
                story.wait_members(*before)
            story.muster.run(*join, "--cluster", "kv", "--timeout", "5m")
            story.wait_members(*before, "e4")
            for action in ("addMember", "startMember"):
                self.is_cancelled(story, action, replacement)
                story.wait_members(*before, "e4")
            # etcd has already received this command. So the new member votes, and no old member leaves.
            self.is_cancelled(story, "promoteMember", replacement)
            story.wait_members(*before, "e4", "e5")
            self.is_cancelled(story, "transferLeadership", ["remove", story.etcd.leader().name])
            story.wait_members(*before, "e4", "e5")
            # This command cannot be cancelled any more. The node is then added again with its current disk.
            self.is_cancelled(story, "removeMember", ["remove", "e4"], code=6)
            story.wait_members(*before, "e5")
            story.muster.run("add", "e4", "--cluster", "kv", "--timeout", "5m")
            story.over("all members again")
            story.wait_members(*before, "e4", "e5")

    def is_cancelled(self, story, action, words, code=0):
        """Requests a change and cancels it during this command."""
        # Just after another change, the leader's agent may not know yet which members etcd reaches.
        wait_for("it is possible", lambda: story.muster.run(*words, "--cluster", "kv", "--dry-run", check=False).returncode == 0)
        if action == "startMember":
            place = story.meet(action, 'touch "$meeting.here"; while [ ! -e "$meeting.go" ]; do sleep 0.02; done; rm "$meeting".*')
            story.muster.run(*words, "--cluster", "kv", "--no-wait")
            wait_for(f"{place} is read", place.with_suffix(".here").exists)
            go = place.with_suffix(".go").touch
        else:
            meeting = story.passages.expect(Meeting(action, is_done=False))
            story.muster.run(*words, "--cluster", "kv", "--no-wait")
            meeting.wait()
            go = meeting.go.set
        done = story.muster.run("cancel", words[1], "--cluster", "kv", check=False)
        go()
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        wait_for("nothing is under way", lambda: not story.muster.ask("changes", "--cluster", "kv")["changes"])

    def test_agents_die_in_a_join(self):
        with Story("agents killed in each command of a join", has_passages=True) as story:
            fourth = story.etcd.new_server()
            deaths = Deaths(story, ["addMember", "promoteMember"], ["startMember"])
            story.beside(fourth)
            story.muster.wait("kv", "node/e4=up")
            story.fault()
            story.muster.request("add", "e4")
            deaths.twice("addMember")
            deaths.twice_here("startMember", fourth)
            deaths.twice("promoteMember")
            story.muster.wait("kv", "node/e4=member")
            story.over("joined")
            story.wait_members("e1", "e2", "e3", "e4")
            self.assertEqual([action for action, _ in story.actions()], ["addMember", "startMember", "promoteMember"])
            deaths.check(self)

    def test_agents_die_in_a_removal(self):
        with Story("agents killed in each command of a leader's removal", 4, has_passages=True) as story:
            leader = story.etcd.leader()
            deaths = Deaths(story, ["transferLeadership", "removeMember"], ["stopMember"])
            story.fault()
            story.muster.request("remove", leader.name)
            deaths.twice("transferLeadership")
            deaths.twice("removeMember")
            deaths.twice_here("stopMember", leader)
            story.muster.wait("kv", f"node/{leader.name}=removed")
            story.over()
            story.wait_members(*[server.name for server in story.etcd.servers if server is not leader])
            wait_for("its server has stopped", lambda: not leader.is_healthy())
            self.assertEqual([action for action, _ in story.actions()], ["transferLeadership", "removeMember", "stopMember"])
            deaths.check(self)

    def test_agents_die_while_a_disk_is_prepared(self):
        with Story("agents killed while a disk is prepared") as story:
            fourth = self.newcomer_with_data(story)
            deaths = Deaths(story, [], ["prepareNode"])
            store = self.give_away(story, fourth)
            deaths.twice_here("prepareNode", fourth)
            self.joins_on_another_store(story, fourth, store)
            deaths.check(self)

    def newcomer_with_data(self, story):
        """A fourth server with the data of another cluster on its disk."""
        fourth = story.etcd.new_server()
        (fourth.folder / "member/snap").mkdir(parents=True)
        (fourth.folder / "member/snap/left").write_text("of another cluster")
        return fourth

    def give_away(self, story, fourth):
        """Releases the node's disk for reuse, as an operator does, and returns its store."""
        story.beside(fourth)
        story.muster.wait("kv", "node/e4=up")
        store = story.muster.ask("node", "e4", "--cluster", "kv")["store"]
        story.fault()
        story.muster.request("add", "e4", "--wipe", store)
        return store

    def joins_on_another_store(self, story, fourth, store):
        story.muster.wait("kv", "node/e4=member")
        story.over("joined")
        story.wait_members("e1", "e2", "e3", "e4")
        self.assertFalse((fourth.folder / "member/snap/left").exists())
        self.assertFalse((fourth.folder.parent / "muster-aside").exists())
        self.assertNotEqual(story.muster.ask("node", "e4", "--cluster", "kv")["store"], store)
        self.assertEqual([action for action, _ in story.actions()], ["prepareNode", "addMember", "startMember", "promoteMember"])

    def test_etcd_answers_a_change_badly(self):
        """etcd gives bad answers to four calls. It carries out only the last one."""
        with Story("a change that etcd answers badly", 4, has_passages=True) as story:
            leader = story.etcd.leader()
            victim = next(server for server in story.etcd.servers if server is not leader)
            for how in ("error", "half", "late"):
                story.passages.expect(Meeting("removeMember", is_done=False, badly=how))
            story.passages.expect(Meeting("removeMember", is_done=True, badly="error"))
            story.fault()
            story.muster.request("remove", victim.name)
            story.muster.wait("kv", f"node/{victim.name}=removed")
            story.over("removed")
            story.wait_members(*[server.name for server in story.etcd.servers if server is not victim])
            self.assertIsNone(story.muster.agents[leader.name].poll())
            text = story.muster.text_of(leader.name)
            unknown = re.findall("the outcome of removeMember is unknown.*", text)
            self.assertEqual(len(unknown), 3, text[-3000:])
            for line, words in zip(unknown, ("answers 503 without a reason", "cut off", "does not answer in time")):
                self.assertIn(words, line)
            self.assertNotIn("removeMember failed", text)
            self.assertRegex(text, "carried out removeMember.*, after: .*answers 503 without a reason")
            events = story.muster.journal()
            # The agent reported the unknown outcome. The manager did not just wait until the time limit.
            doubts = [row for row in events if row["event"] == "commandInDoubt"]
            self.assertEqual(["does not know the outcome of" in row["cause"] for row in doubts], [True] * 3, doubts)
            self.assertEqual([row["sentence"].partition(" had ")[2] for row in events if row["event"] == "doubtResolved"],
                             ["no effect"] * 3)
            self.assertEqual([row for row in events if row["event"] == "commandFailed"], [])
            self.assertEqual(story.muster.issued(), [("removeMember", victim.name)] * 4 + [("stopMember", victim.name)])
            begun = story.begun()
            self.assertEqual(len(begun), len(set(begun)), "a command was carried out twice")

    def test_nothing_is_heard_for_ages(self):
        """The log is unavailable for longer than every deadline while one removal is due.

        The removal delay starts again in full.
        """
        with Story("the log away for longer than every deadline", least=2) as story:
            lost = story.etcd.servers[2]
            story.lose(lost)
            story.muster.wait("kv", "node/e3=down")
            silent = time.monotonic()
            self.take_the_log_away(story)
            time.sleep(AGES)
            story.fault()
            self.give_the_log_back(story)
            story.note("was away for", silent)
            for name in ("e1", "e2"):
                story.muster.wait("kv", f"node/{name}=up")
            story.wait_members("e1", "e2")
            story.over("the lost one removed")
            self.assertEqual(story.actions(), [("removeMember", "e3")])
            self.assertGreaterEqual(dict(story.moments())["commanded"], DELAY - 0.1)

    def test_nobody_decides_for_ages(self):
        """Only the managers are stopped.

        A node is lost for longer than its removal delay and returns before the manager does.
        """
        with Story("the managers away for longer than every deadline", least=2) as story:
            server = story.etcd.servers[2]
            away = time.monotonic()
            story.muster.current.send_signal(signal.SIGSTOP)
            story.lose(server)
            time.sleep(AGES)
            server.start(story.etcd.servers, "existing")
            wait_for("e3 is healthy", server.is_healthy)
            before = story.muster.beats("e3")
            story.beside(server)
            # No manager runs, so only the log shows that the agent has started and sends heartbeats.
            wait_for("the new agent of e3 beats", lambda: story.muster.beats("e3") > before + 4)
            story.muster.current.send_signal(signal.SIGCONT)
            story.note("away for", away)
            back = time.monotonic()
            # The manager makes decisions again.
            story.muster.run("configure", "--cluster", "kv", "--voters-min", "2", "--stabilization", "1s", *TIMES)
            story.note("decides again after", back)
            time.sleep(DELAY + 4)
            story.muster.wait("kv", "node/e3=up")
            story.wait_members("e1", "e2", "e3")
            self.assertEqual(story.actions(), [])

    @pytest.mark.step("kafka-stopped-for-ages", "kafka")
    @pytest.mark.kafka
    def test_the_broker_is_stopped_for_ages(self):
        """The process of a Kafka broker is paused. No program can write or read, and all of them try."""
        # Only a log on Kafka needs a Python package: the client in .venv.
        from kafka_log.brokers import Brokers
        brokers = Brokers(1, None, "group.initial.rebalance.delay.ms=0")
        try:
            with Story("the broker stopped for longer than every deadline", least=2, log=f"kafka://{brokers.servers}") as story:
                stopped = time.monotonic()
                brokers.pause(1)
                try:
                    time.sleep(AGES)
                finally:
                    brokers.go_on(1)
                story.note("stopped for", stopped)
                back = time.monotonic()
                brokers.wait()
                for server in story.etcd.servers:
                    story.muster.wait("kv", f"node/{server.name}=up")
                # A manager makes decisions again.
                story.muster.run("configure", "--cluster", "kv", "--voters-min", "2", "--stabilization", "1s", *TIMES)
                story.note("all up again after", back)
                time.sleep(DELAY + 2)
                story.wait_members("e1", "e2", "e3")
                self.assertEqual(story.actions(), [])
        finally:
            brokers.end()

    # On SQLite, an open write transaction blocks all other writers.
    def take_the_log_away(self, story):
        self.writer = sqlite3.connect(story.muster.folder / "muster.db", isolation_level=None, timeout=PATIENCE)
        self.writer.execute("BEGIN IMMEDIATE")

    def give_the_log_back(self, story):
        self.writer.execute("ROLLBACK")
        self.writer.close()
