#!/usr/bin/env python3
"""Tests agents beside real brokers of RabbitMQ.

  test_rabbitmq.py MUSTER       MUSTER is the built program
"""
import contextlib
import datetime
import json
import pathlib
import signal
import sys
import time
import unittest

import test_etcd
from patience import wait_for
from rabbit_cluster import RabbitCluster
from test_rabbit_unit import EXAMPLE, may_start

# Nobody is removed because the machine is busy, and what has failed for that reason is soon tried again.
POLICY = ["--heartbeat-interval", "1s", "--lease", "4s", "--observation-interval", "1s", "--observation-age-max", "10s",
          "--removal-delay", "1h", "--stabilization", "100ms", "--change-limit", "10s", "--backoff-min", "100ms", "--backoff-max", "2s",
          "--stall-retry", "5s", "--trust-delay", "1s", "--moves-max", "20"]
HOST = "отдел/1"
# The group of each queue, by the names of its virtual host and its own.
QUEUES = {
    ("/", "orders"): "orders", ("/", "a/b"): "a%2Fb", ("/", "it's \"quoted\""): "it's \"quoted\"", ("/", "100%"): "100%25", ("/", "очередь"): "очередь",
    ("/", "a:b"): ":a:b", ("/", "new\nline"): "new%0Aline", ("/", "\">>, halt(), <<\""): "\">>, halt(), <<\"", (HOST, "orders"): "отдел%2F1:orders",
}
# Queues that ask for another number of members than the policy.
SIZES = {"wide": 4, "lone": 1}
# In place of systemd, this program tells the test to start or stop the broker.
SYSTEMCTL = """#!/bin/sh
touch "$MUSTER_DATA/../$1"
"""


class Muster(test_etcd.Muster):
    """A log, a manager and the agents of brokers."""
    intervals = ["--beat-every", "1s", "--observe-every", "1s"]

    def __init__(self):
        super().__init__()
        self.agents = {}
        self.hooks = self.folder / "hooks"
        self.hooks.mkdir(mode=0o755)
        control = self.folder / "systemctl"
        control.write_text(SYSTEMCTL)
        control.chmod(0o755)
        for name in ("startMember", "stopMember"):
            (self.hooks / name).write_text((EXAMPLE / name).read_text().replace("exec systemctl", f"exec {control}"))
            (self.hooks / name).chmod(0o755)

    def beside(self, broker, cluster="mq", cookie=None, data=None, program=None, more=()):
        """Starts the agent of a broker, and returns the file with what it writes."""
        data = data or (broker.data if cluster == "mq" else broker.folder / cluster)
        self.environment.update(ERL_EPMD_PORT=str(broker.cluster.names_port), ERL_EPMD_ADDRESS="127.0.0.1")
        self.start(f"{cluster}-{broker.name}", [
            program or test_etcd.MUSTER, "agent", "--cluster", cluster, "--data", data, "--rabbitmq", broker.name, "--rabbitmq-cookie",
            cookie or broker.cluster.cookie, "--hooks", self.hooks, "--log-level", "info", *self.intervals, *more])
        self.agents[broker.name] = self.processes[-1]
        return self.folder / f"{cluster}-{broker.name}.txt"

    def ends(self, broker):
        """Kills the agent of a broker."""
        self.agents[broker.name].kill()
        self.agents[broker.name].wait()

    def starts(self, broker):
        """Does what systemd does when the hook asks for the start of the broker."""
        wait_for("the hook starts the unit", (broker.folder / "start").exists)
        (broker.folder / "start").unlink()
        if not may_start(broker.environment()):
            raise AssertionError(f"systemd would not start {broker.name}")
        broker.start()

    def groups(self):
        return {each["group"]: each for each in self.ask("groups", "--cluster", "mq")["groups"]}

    def voters(self):
        """The nodes that vote in each group."""
        return {group: each["voters"] for group, each in self.groups().items()}

    def events(self, name):
        """The events of the journal with this name."""
        events = map(json.loads, self.run("log", "--cluster", "mq", "-o", "jsonl").stdout.splitlines())
        return [event for event in events if event["event"] == name]

    def is_placed(self, on, but=None):
        """Whether each group but one has three voters, or those that it asks for, on these brokers, and no replica moves."""
        nodes = {broker.name for broker in on}
        return (all(len(voters) == SIZES.get(group, 3) and {*voters} <= nodes for group, voters in self.voters().items() if group != but)
                and all(move["group"] == but for move in self.ask("placement", "--cluster", "mq")["moves"]))

    def loses(self, broker):
        """Kills a broker and its agent. The removal delay becomes short."""
        self.run("configure", "--cluster", "mq", "--removal-delay", "12s")
        broker.kill()
        self.agents[broker.name].kill()


def declare(broker):
    """Declares the queues, with others beside them that Muster leaves alone."""
    arguments = {"x-queue-type": "quorum", "x-quorum-initial-group-size": 3}
    queues = [(host, name, arguments) for host, name in QUEUES]
    queues += [("/", "classic", {}), ("/", "stream", {"x-queue-type": "stream"})]
    broker.ask("definitions", {
        "vhosts": [{"name": HOST}], "permissions": [{"user": "guest", "vhost": HOST, "configure": ".*", "write": ".*", "read": ".*"}],
        "queues": [{"vhost": host, "name": name, "durable": True, "auto_delete": False, "arguments": each} for host, name, each in queues]}, "POST")


def children(process):
    """The processes that any thread of a process has started."""
    found = []
    for thread in pathlib.Path(f"/proc/{process}/task").glob("*"):
        # A thread may end at any time.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            found += map(int, (thread / "children").read_text().split())
    return found


def is_old(broker):
    """Whether its release has neither members without a vote nor the policy target-group-size."""
    return broker.ask("overview")["rabbitmq_version"].startswith(("3.10.", "3.11.", "3.12."))


def until(what, fact):
    """Waits for something that takes seconds. Each question is a process."""
    return wait_for(what, fact, every=1)


class BrokerTests(unittest.TestCase):
    def test_queues_keep_their_members_and_messages_while_brokers_join_fail_and_lose_their_data(self):
        # One cluster serves all steps, because the start of a broker needs the most processor time.
        with RabbitCluster(3) as cluster, Muster() as muster:
            begin = time.monotonic()
            first, second, third = cluster.brokers
            declare(first)
            texts = [f"message {number}" for number in range(20)]
            self.assertTrue(all(first.publish("orders", text) for text in texts))
            self.observes(muster, cluster)
            self.checks_each_condition(cluster)
            self.keeps_namesakes_apart(muster, first, second)
            self.waits_while_rabbitmq_reconciles(muster, cluster)
            self.finds_a_server_without_a_seat(muster, cluster)
            for name, size in SIZES.items():
                first.declare([name], size=size)
            fourth = self.joins(muster, cluster)
            self.keeps_sizes(muster, first)
            self.is_cut_off_and_emptied(muster, cluster, fourth)
            self.is_reset_during_moves(muster, cluster, fourth)
            self.freezes_and_is_lost(muster, second, third, [first, third, fourth])
            for is_alone in (False, True):
                self.loses_data(muster, third, [first, third, fourth], is_alone)
            self.assertEqual(first.messages("orders"), texts)
            first.ask("queues/%2F/a%2Fb", method="DELETE")
            until("the group of the deleted queue is gone", lambda: {*muster.voters()} == {*QUEUES.values()} - {"a%2Fb"})
            self.assertEqual([agent.poll() for name, agent in muster.agents.items() if name != second.name], [None] * 3)
            # Without its pauses, the agent with the wrong cookie would ask every second.
            refusals = (first.folder / "log" / f"{first.name}.log").read_text().count("Invalid challenge reply")
            self.assertIn(refusals, range(1, 8 + int(time.monotonic() - begin) // 60))

    def observes(self, muster, cluster):
        """Nothing is changed by itself. An agent with another cookie says so, and seldom asks again."""
        cookie = muster.folder / "cookie"
        cookie.write_text("wrong")
        first = cluster.brokers[0]
        refused = muster.beside(first, "other", cookie)
        said = [muster.beside(broker) for broker in cluster.brokers]
        muster.wait("mq", *(f"node/{broker.name}={wish}" for broker in cluster.brokers for wish in ("member", "up")))
        until("the queues are known", lambda: {*muster.voters()} == {*QUEUES.values()})
        # A queue is known before its leader has reported the members.
        until("their members are known", lambda: muster.is_placed(on=cluster.brokers))
        self.assertEqual(muster.commands("mq"), [])
        wait_for("the cookie is refused", lambda: f"it refuses the connection; correct --rabbitmq-cookie, now {cookie}" in refused.read_text())
        self.hides(cluster.cookie, muster.agents[first.name].pid)
        self.warns(first, said[0])

    def hides(self, cookie, agent):
        """Nobody can read the cookie in the list of processes."""
        own = wait_for("the agent's Erlang runs", lambda: children(agent))
        for process in [agent, *own]:
            for name in ("cmdline", "environ"):
                self.assertNotIn(cookie.read_bytes(), pathlib.Path(f"/proc/{process}/{name}").read_bytes())

    def warns(self, broker, said):
        """The agent names the alarms of a broker."""
        for what in ("disk", "memory"):
            alarm = f"{{resource_limit, {what}, node()}}"
            broker.evaluate(f"rabbit_alarm:set_alarm({{{alarm}, []}})")
            wait_for(alarm, lambda what=what: f"its limit for {what} is reached" in said.read_text())
            broker.evaluate(f"rabbit_alarm:clear_alarm({alarm})")

    def checks_each_condition(self, cluster):
        """One call has hundreds of changes. None has an effect if the term, the version or the number of voters is another one."""
        change = """begin
            [Module] = [Each || {Each, _} <- code:all_loaded(), lists:prefix("muster_", atom_to_list(Each))],
            Remove = fun(Orders) -> Module:change([{0, <<"/">>, Queue, undefined, remove, atom_to_binary(hd(nodes())), If} || {Queue, If} <- Orders]) end,
            case Remove([{<<"orders">>, {0, 0, 0, 0}}]) of
                [{_, {Term, _, Index, IndexTerm, true, true, _}, _}] ->
                    Wrong = [{Term - 1, Index, IndexTerm, 2}, {Term, Index + 1, IndexTerm, 2}, {Term, Index, IndexTerm, 3}],
                    Orders = [{<<"orders">>, If} || If <- Wrong] ++ lists:duplicate(200, {<<"classic">>, hd(Wrong)}),
                    [Result || {_, _, Result} <- Remove(Orders)];
                _ -> []
            end end"""
        results = until("the leader has answered", lambda: next(filter(None, (each.evaluate(change) for each in cluster.brokers)), None))
        self.assertEqual(results, ["unmet"] * 3 + ["not_found"] * 200)

    def keeps_namesakes_apart(self, muster, first, second):
        """RabbitMQ gives the servers of two queues the same name. None counts for the other queue, or is deleted for it."""
        namesakes = {("a", "b_c"): first, ("a_b", "c"): second}
        for (host, name), broker in namesakes.items():
            broker.ask(f"vhosts/{host}", method="PUT")
            broker.declare([name], host, size=1)
        self.assertTrue(second.publish("c", "kept", "a_b"))
        wanted = {f"{host}:{name}": [broker.name] for (host, name), broker in namesakes.items()}
        until("each has its member", lambda: {group: muster.voters().get(group) for group in wanted} == wanted)
        add = f"""begin
            [Module] = [Each || {{Each, _}} <- code:all_loaded(), lists:prefix("muster_", atom_to_list(Each))],
            Add = fun(If) -> Module:change([{{0, <<"a">>, <<"b_c">>, undefined, voter, <<"{second.name}">>, If}}]) end,
            [{{_, {{Term, _, Index, IndexTerm, _, _, _}}, _}}] = Add({{0, 0, 0, 0}}),
            element(3, hd(Add({{Term, Index, IndexTerm, 1}}))) end"""
        self.assertEqual(until("the condition is met", lambda: {first.evaluate(add)} - {"unmet"}), {"name_taken"})
        self.assertEqual(second.messages("c", "a_b"), ["kept"])
        self.assertEqual(muster.events("identityConflict"), [])
        for (host, name), broker in namesakes.items():
            broker.ask(f"queues/{host}/{name}", method="DELETE")
        until("their groups are gone", lambda: {*muster.voters()} == {*QUEUES.values()})

    def waits_while_rabbitmq_reconciles(self, muster, cluster):
        """One broker leads all queues. The others get their share only when RabbitMQ's own reconciliation is off."""
        def switch(value):
            for broker in cluster.brokers:
                broker.evaluate(f"application:set_env(rabbit, quorum_membership_reconciliation_enabled, {value})")

        def is_only_observed():
            return all(each.get("unusable", {}).get("code") == "changeNotPermitted" for each in muster.groups().values())

        switch("true")
        until("no queue may be changed", is_only_observed)
        muster.run("configure", "--cluster", "mq", *POLICY, "--replicas", "3")
        self.names(muster, "set quorum_queue.continuous_membership_reconciliation.enabled = false")
        until("no queue may be changed", is_only_observed)
        self.assertEqual(muster.events("commandIssued"), [])
        switch("false")
        until("every broker leads", lambda: {each.get("leader") for each in muster.groups().values()} >= {*muster.agents})

    def finds_a_server_without_a_seat(self, muster, cluster):
        """A broker runs a server of a queue that it is no member of, as after an interrupted addition. It gets the replica."""
        until("all moves are done", lambda: muster.is_placed(on=cluster.brokers))
        seen = len(muster.events("driftDetected"))
        # Nothing happens if the leader has just changed, or a change is in progress.
        remove = """begin {ok, Q} = rabbit_amqqueue:lookup({resource, <<"/">>, queue, <<"orders">>}),
            {ok, [_, _, _] = All, Leader} = ra:members(amqqueue:get_pid(Q)),
            element(1, ra:remove_member(Leader, hd(All -- [Leader]))) =:= ok end"""
        until("a member is removed", lambda: cluster.brokers[0].evaluate(f"(catch {' '.join(remove.split())}) =:= true"))
        until("Muster has seen that", lambda: len(muster.events("driftDetected")) > seen)
        until("it is a member again", lambda: muster.is_placed(on=cluster.brokers))

    def joins(self, muster, cluster):
        """A broker on an empty disk starts when Muster says so, and joins the cluster of the others."""
        broker = cluster.new_broker()
        muster.beside(broker)
        muster.wait("mq", f"node/{broker.name}=up")
        self.assertFalse((broker.folder / "start").exists())
        self.assertFalse(may_start(broker.environment()))
        self.requests(muster, "add", broker)
        muster.starts(broker)
        until("the new queues are known", lambda: {*muster.voters()} >= {*SIZES})
        self.has_its_share(muster, cluster, broker)
        # New members do not vote at first, if RabbitMQ has such members.
        commands = [event["sentence"] for event in muster.events("commandIssued")]
        self.assertEqual({" as learner " in each for each in commands if "addMember" in each}, {not is_old(broker)})
        self.assertEqual(any("promoteMember" in each for each in commands), not is_old(broker))
        # One command starts the broker for all queues. It is repeated only if it fails, or if its move is given up.
        starts = sum("startMember" in each for each in commands)
        self.assertIn(starts, range(1, sum("addMember" in each for each in commands)), commands)
        return broker

    def keeps_sizes(self, muster, broker):
        """Queues have the number of members that they ask for, when declared or by a policy of RabbitMQ."""
        self.assertIn("2 groups ask for another number of replicas", muster.run("placement", "--cluster", "mq").stdout)
        self.assertIn("its target size is 4, as its own settings ask", muster.run("why", "wide", "--cluster", "mq").stdout)
        if not is_old(broker):
            broker.ask("policies/%2F/sizes", {"pattern": "^lone$", "apply-to": "queues", "definition": {"target-group-size": 2}}, "PUT")
            until("the queue has the members of its policy", lambda: len(muster.voters()["lone"]) == 2)
        for name in SIZES:
            broker.ask(f"queues/%2F/{name}", method="DELETE")
        until("their groups are gone", lambda: {*muster.voters()} == {*QUEUES.values()})

    def has_its_share(self, muster, cluster, broker):
        until("it has replicas", lambda: any(broker.name in voters for group, voters in muster.voters().items() if group not in SIZES))
        until("all moves are done", lambda: muster.is_placed(on=cluster.brokers))

    def is_cut_off_and_emptied(self, muster, cluster, broker):
        """A broker that does not work is named. Its replicas move when somebody asks for that, also if an agent is killed meanwhile."""
        broker.evaluate("[erlang:disconnect_node(Node) || Node <- nodes()]")
        self.names(muster, "a partition of the network has cut the broker off from RabbitMQ's cluster; restart the broker")
        broker.kill()
        self.names(muster, f"run `muster drain {broker.name}`")
        count = len(muster.events("commandIssued"))
        self.requests(muster, "drain", broker)
        wait_for("a command", lambda: len(muster.events("commandIssued")) > count)
        muster.ends(cluster.brokers[0])
        muster.beside(cluster.brokers[0])
        until("its replicas are elsewhere", lambda: muster.is_placed(on=[each for each in cluster.brokers if each != broker]))
        self.requests(muster, "release", broker)
        self.assertTrue(may_start(broker.environment()))
        broker.start(cluster.brokers)
        self.has_its_share(muster, cluster, broker)

    def is_reset_during_moves(self, muster, cluster, broker):
        """The data of a broker is reset while commands about its replicas are carried out."""
        count = len(muster.events("commandIssued"))
        self.requests(muster, "drain", broker)
        wait_for("a command", lambda: len(muster.events("commandIssued")) > count)
        self.resets(muster, broker)
        self.requests(muster, "release", broker)
        self.has_its_share(muster, cluster, broker)

    def freezes_and_is_lost(self, muster, victim, other, rest):
        """A frozen broker is named. When it is lost, a queue without a majority is named, and all others get new members."""
        rest[0].declare(["wide"], size=SIZES["wide"])
        until("the queue has its members", lambda: len(muster.groups().get("wide", {}).get("healthy", [])) == SIZES["wide"])
        until("all moves are done", lambda: muster.is_placed(on=[victim, *rest]))
        victim.signal(signal.SIGSTOP)
        self.names(muster, f"the broker {victim.name} does not work")
        member = "{element(1, amqqueue:get_pid(element(2, rabbit_amqqueue:lookup({resource, <<\"/\">>, queue, <<\"wide\">>})))), node()}"
        other.evaluate(f"ra:stop_server(quorum_queues, {member})")
        muster.loses(victim)
        until("the other queues have new members", lambda: muster.is_placed(on=rest, but="wide"))
        lost = "has lost its majority and accepts no writes: only 2 of 4 voters are running"
        self.names(muster, f"group wide {lost}")
        until("its history says so", lambda: f"it {lost}" in muster.run("why", "wide", "--cluster", "mq").stdout)
        other.evaluate(f"ra:restart_server(quorum_queues, {member})")
        until("it has a majority again", lambda: (status := muster.run("status", check=False).stdout) and lost not in status)
        rest[0].ask("queues/%2F/wide", method="DELETE")
        until("RabbitMQ's cluster is without it", lambda: victim.name not in {node["name"] for node in rest[0].ask("nodes")})
        muster.run("configure", "--cluster", "mq", *POLICY)

    def loses_data(self, muster, broker, all_brokers, is_alone):
        """A broker whose data was reset leaves its queues before it gets them again, whether it has joined its cluster or is alone."""
        def has_new_members():
            groups = muster.groups()
            return all(groups[name].get("version") != before[name].get("version") and len(groups[name].get("healthy", [])) == 3
                       for name in QUEUES.values())

        before = muster.groups()
        self.resets(muster, broker, is_alone)
        until("it has its queues again", lambda: has_new_members() or self.ends_disputes(muster, broker, all_brokers[0]))
        until("it is in RabbitMQ's cluster again", lambda: len(all_brokers[0].ask("nodes")) == len(all_brokers))
        until("all moves are done", lambda: muster.is_placed(on=all_brokers))

    def ends_disputes(self, muster, broker, other):
        """Does what the guide says if a queue stays disputed, because its leadership moved while the broker was reset."""
        groups = muster.groups()
        for event in muster.events("configurationDisputed"):
            # Most disputes end with a removal that is under way.
            is_old = time.time() - datetime.datetime.fromisoformat(event["time"]).timestamp() > 45
            for names, group in QUEUES.items():
                if is_old and group == event["group"] and f": version {groups[group].get('version')} " in event["sentence"]:
                    host, queue = (f"list_to_binary({list(name.encode())})" for name in names)
                    other.evaluate(f"rabbit_quorum_queue:delete_member({host}, {queue}, '{broker.name}') =:= ok")

    def resets(self, muster, broker, is_alone=False):
        """Resets a broker, and waits until its agent says so."""
        said = muster.folder / f"mq-{broker.name}.txt"
        before = said.stat().st_size
        broker.reset(is_alone)
        for sentence in ["the data of the broker was reset"] + ["is in no cluster with", "this resets the broker"] * is_alone:
            wait_for(sentence, lambda sentence=sentence: sentence.encode() in said.read_bytes()[before:])

    def requests(self, muster, what, broker):
        """Repeats a request that is refused, as it is while an agent is late."""
        # It waits for a late answer, because a release that took effect cannot be repeated.
        words = [what, broker.name, "--cluster", "mq", "--timeout", "5m"]
        until(f"{what} is accepted", lambda: muster.run(*words, check=False).returncode == 0)

    def names(self, muster, sentence):
        until(sentence, lambda: sentence in muster.run("status", check=False).stdout)


class OptionTests(unittest.TestCase):
    def test_the_options_are_checked_before_anything_starts(self):
        with Muster() as muster:
            agent = ["agent", "--cluster", "c", "--data", muster.folder / "data"]
            names = {"rabbit@mq1", "rabbit@mq1-plugins-expand"}
            for name in names:
                (muster.folder / "data" / name).mkdir(parents=True)
            for more, sentence in (
                    (["--rabbitmq", "rabit@mq1"], "has the data of the broker rabbit@mq1, not of rabit@mq1"),
                    (["--rabbitmq", "rabbit"], "--rabbitmq needs NAME@HOST, not rabbit"),
                    (["--rabbitmq", "rabbit@mq1", "--node", "n1"], "--node is n1, but the broker is rabbit@mq1"),
                    (["--rabbitmq-port", "25672"], "--rabbitmq-port is given without --rabbitmq"),
                    (["--rabbitmq", "r@h", "--etcd", "http://h:1"], "a node has either --etcd or --rabbitmq")):
                with self.subTest(sentence):
                    done = muster.run(*agent, *more, check=False)
                    self.assertIn(sentence, done.stderr)
                    self.assertEqual(done.returncode, 64)
                    self.assertEqual({path.name for path in (muster.folder / "data").iterdir()}, names)


if __name__ == "__main__":
    test_etcd.MUSTER = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()
