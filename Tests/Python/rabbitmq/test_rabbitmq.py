"""Tests agents beside real brokers of RabbitMQ."""
import json
import pathlib
import re
import shutil
import signal
import sys
import time
import unittest

import pytest
from fixtures.patience import wait_for
from rabbitmq.rabbit_cluster import RabbitCluster, name_in_url
from rabbitmq.test_rabbit_unit import may_start
from rabbitmq.harness import MODULE, POLICY, QUEUES, SIZES, RabbitMuster, children, declare, is_old, record, replicas_of_stream, until
from releases import fetching

pytestmark = pytest.mark.step("rabbitmq-advice", "rabbitmq")


class Steps(unittest.TestCase):
    """What is tested with each release."""

    TEXTS = tuple(f"message {number}" for number in range(20))

    def observes(self, muster, cluster):
        """Nothing is changed by itself. Returns the files with what the agents write."""
        first = cluster.brokers[0]
        print("RabbitMQ", first.ask("overview")["rabbitmq_version"], file=sys.stderr)
        declare(first)
        self.assertTrue(all(first.publish("orders", text) for text in self.TEXTS))
        said = [muster.beside(broker) for broker in cluster.brokers]
        muster.wait("mq", *(f"node/{broker.name}={wish}" for broker in cluster.brokers for wish in ("member", "up")))
        until("the queues are known", lambda: {*muster.voters()} == {*QUEUES.values()})
        # A queue is known before its leader has reported the members.
        until("their members are known", lambda: muster.is_placed(on=cluster.brokers))
        self.assertEqual(muster.commands("mq"), [])
        return said

    def joins(self, muster, cluster):
        """A broker on an empty disk starts when Muster says so, and joins the cluster of the others."""
        broker = cluster.new_broker()
        muster.beside(broker)
        muster.wait("mq", f"node/{broker.name}=up")
        self.assertFalse((broker.folder / "start").exists())
        self.assertFalse(may_start(broker.environment()))
        self.requests(muster, "add", broker)
        muster.starts(broker)
        self.has_its_share(muster, cluster, broker)
        # New members do not vote at first, if RabbitMQ has such members.
        commands = [event["sentence"] for event in muster.events("commandIssued")]
        self.assertEqual({" as learner " in each for each in commands if "addMember" in each}, {not is_old(broker)})
        self.assertEqual(any("promoteMember" in each for each in commands), not is_old(broker))
        # One command starts the broker for all queues. It is repeated only if it fails, or if its move is given up.
        starts = sum("startMember" in each for each in commands)
        self.assertIn(starts, range(1, sum("addMember" in each for each in commands)), commands)
        return broker

    def has_its_share(self, muster, cluster, broker):
        until("it has replicas", lambda: any(broker.name in voters for group, voters in muster.voters().items() if group not in SIZES))
        until("all moves are done", lambda: muster.is_placed(on=cluster.brokers))

    def knows_space_and_sizes(self, muster, broker):
        """The disk is as the system says, and a queue has its size when its entries have left the shared log."""
        hosts = json.loads(muster.run("placement", "--cluster", "mq", "-o", "json").stdout)["nodes"]
        (host,) = [each for each in hosts if each["node"] == broker.name]
        self.assertEqual(int(host["totalBytes"]), shutil.disk_usage(broker.folder).total)
        broker.evaluate("ra_log_wal:force_roll_over(ra_log_wal)")
        size = f'begin {MODULE}, proplists:get_value({{<<"/">>, <<"orders">>}}, Module:sizes([])) end'
        until("the size contains the messages", lambda: int(broker.evaluate(size)) > sum(map(len, self.TEXTS)) + 2000)

    def asks_the_broker(self, muster, broker):
        """RabbitMQ's own check works in this release. It objects to a queue with one member, whose name its tools cannot print."""
        broker.declare(["одна"], size=1)
        until("the queue is known", lambda: "одна" in muster.voters())
        answer = muster.run("permit", broker.name, "--cluster", "mq", "--name", "test").stdout
        self.assertIn("the quorum queue одна will pause", answer)
        self.assertIn("the classic queue classic will pause", answer)
        muster.run("release", broker.name, "--cluster", "mq", "--name", "test")
        broker.ask(f"queues/%2F/{name_in_url('одна')}", method="DELETE")
        until("its group is gone", lambda: "одна" not in muster.voters())

    def is_in_maintenance(self, muster, broker):
        """RabbitMQ's own drain stops the members of a broker. The advice is to end that, and not to restart the broker."""
        # The tool rabbitmq-upgrade calls these two functions, and needs seconds to start.
        broker.evaluate("rabbit_maintenance:drain()")
        self.names(muster, " revive` on its machine")
        self.assertEqual([each["problem"] for each in muster.node(broker)["problems"] if "streams" not in each["sentence"]], ["alarm"])
        self.assertNotIn("restart it", muster.status())
        broker.evaluate("rabbit_maintenance:revive()")
        until("its members run again", lambda: all(each.get("healthy") == each["voters"] for each in muster.groups().values()))

    def confirms_a_leader_that_counts_anew(self, broker):
        """The members have answered many more queries than their leader has asked, as after its restart."""
        leader = f'element(3, ra:members(amqqueue:get_pid({record("orders")})))'
        broker.evaluate(f"""begin sys:replace_state({leader}, fun({{Role, Data}}) ->
            #{{cluster := Cluster}} = State = element(3, Data),
            Later = maps:map(fun(_, Peer) -> Peer#{{query_index => 1000000}} end, Cluster),
            {{Role, setelement(3, Data, State#{{cluster := Later}})}} end), ok end""")
        query = f"element(1, ra:consistent_query({leader}, fun(_) -> ok end, 500))"
        until("it answers queries again", lambda: broker.evaluate(query) == "ok")

    def foresees_the_loss_of_a_replica(self, muster, victim, other):
        """The dry run of a removal names the stream. It is no problem as long as the broker stays."""
        def dry_run(broker):
            return muster.run("remove", broker.name, "--cluster", "mq", "--dry-run", check=False).stdout

        until("the dry run names the stream", lambda: "lose a copy when it is removed: stream;" in dry_run(victim))
        until("its other replicas count", lambda: "refused (protected" not in dry_run(victim))
        self.assertNotRegex(dry_run(other) + muster.status(), "stream(?! coordinator)")
        self.assertNotIn("problem", muster.node(victim))

    def is_forgotten(self, muster, victim, rest):
        """A removed broker leaves RabbitMQ's cluster, and the remaining broker without a replica of the stream gets one."""
        until("RabbitMQ's cluster is without it", lambda: victim.name not in rest[0].peers())
        until("the stream has three replicas again", lambda: replicas_of_stream(rest[0]) == {each.name for each in rest})
        until("the stream accepts messages", lambda: rest[0].publish("stream", "later"))
        until("its loss is not named", lambda: "have lost their replica" not in muster.status())
        self.assertNotIn("revive", muster.status())

    def keeps_the_disk_of_a_member(self, broker):
        """No new disk is recorded for a broker that Raft has as a member, although RabbitMQ's record of the queue lacks it."""
        claim = 'Module:claim({<<"gone@localhost">>, []})'
        self.assertEqual(broker.evaluate(f"begin {MODULE}, {claim} end"), "ok")
        answer = until("the member is added", lambda: broker.evaluate(f"""try {MODULE},
            {{ok, _, {{Name, _}} = Leader}} = ra:members(amqqueue:get_pid({record("orders")})),
            {{ok, _, _}} = ra:add_member(Leader, {{Name, gone@localhost}}), {claim} catch _:_ -> false end"""))
        self.assertEqual(answer, "has_members")

    def lacks_functions(self, muster, broker):
        """The broker becomes a release that has other functions. Its agent says so."""
        said = muster.folder / f"mq-{broker.name}.txt"
        version = broker.ask("overview")["rabbitmq_version"]
        # Agents call the first one only to change a queue, and the second one in each observation.
        for module, function in (("rabbit_quorum_queue", "add_member/5"), ("rabbit_runtime_parameters", "list_global/0")):
            broker.evaluate(f"""begin {{ok, _, Code}} = compile:forms([{{attribute, 1, module, {module}}}]),
                element(1, code:load_binary({module}, "", Code)) end""")
            sentence = f"this agent does not know the functions of RabbitMQ {version}, which lacks {module}:{function}; look for"
            wait_for(sentence, lambda sentence=sentence: sentence in said.read_text())

    def requests(self, muster, what, broker):
        muster.run(what, broker.name, "--cluster", "mq", "--timeout", "5m")

    def begins_to_drain(self, muster, broker):
        """Returns while the replicas move."""
        muster.request("drain", broker.name, cluster="mq")

    def names(self, muster, sentence):
        until(sentence, lambda: sentence in muster.status())


@pytest.mark.step("rabbitmq-smoke", "rabbitmq-releases")
@pytest.mark.apart(environment=lambda: fetching.rabbitmq("3.10.5"))
class ReleaseTests(Steps):
    def test_brokers_are_observed_added_maintained_and_removed(self):
        with RabbitCluster(3) as cluster, RabbitMuster() as muster:
            first, second, third = cluster.brokers
            self.observes(muster, cluster)
            self.asks_the_broker(muster, first)
            muster.run("configure", "--cluster", "mq", *POLICY, "--replicas", "3")
            self.knows_space_and_sizes(muster, first)
            fourth = self.joins(muster, cluster)
            self.foresees_the_loss_of_a_replica(muster, second, fourth)
            self.is_in_maintenance(muster, third)
            if first.ask("overview")["rabbitmq_version"].startswith(("3.", "4.0.")):
                self.confirms_a_leader_that_counts_anew(first)
            muster.loses(second)
            self.is_forgotten(muster, second, [first, third, fourth])
            until("the queues have new members", lambda: muster.is_placed(on=[first, third, fourth]))
            self.assertEqual(first.messages("orders"), [*self.TEXTS])
            self.keeps_the_disk_of_a_member(first)
            self.lacks_functions(muster, first)


@pytest.mark.step("rabbitmq-story", "rabbitmq")
class BrokerTests(Steps):
    def test_queues_keep_their_members_and_messages_while_brokers_join_fail_and_lose_their_data(self):
        # One cluster serves all steps, because the start of a broker needs the most processor time.
        with RabbitCluster(3) as cluster, RabbitMuster() as muster:
            begin = time.monotonic()
            first, second, third = cluster.brokers
            self.is_refused(muster, first)
            said = self.observes(muster, cluster)
            self.asks_the_broker(muster, first)
            self.hides(cluster.cookie, muster.agents[first.name].pid)
            self.warns(first, said[0])
            self.checks_each_condition(cluster)
            self.keeps_namesakes_apart(muster, first, second)
            self.waits_while_rabbitmq_reconciles(muster, cluster)
            self.finds_a_server_without_a_seat(muster, cluster)
            for name, size in SIZES.items():
                first.declare([name], size=size)
            until("the new queues are known", lambda: {*muster.voters()} >= {*SIZES})
            fourth = self.joins(muster, cluster)
            self.foresees_the_loss_of_a_replica(muster, second, fourth)
            self.keeps_sizes(muster, first)
            self.is_in_maintenance(muster, third)
            self.is_cut_off_and_emptied(muster, cluster, fourth)
            self.is_reset_during_moves(muster, cluster, fourth)
            self.is_in_the_stream_coordinator(fourth)
            rest = [first, third, fourth]
            self.freezes_and_is_lost(muster, second, third, rest)
            self.is_reset_while_leaders_move(muster, third, rest)
            self.is_reset_and_alone(muster, third, rest)
            self.assertEqual(first.messages("orders"), [*self.TEXTS])
            first.ask("queues/%2F/a%2Fb", method="DELETE")
            until("the group of the deleted queue is gone", lambda: {*muster.voters()} == {*QUEUES.values()} - {"a%2Fb"})
            self.assertEqual([agent.poll() for name, agent in muster.agents.items() if name != second.name], [None] * 3)
            # Without its pauses, the agent with the wrong cookie would ask every second.
            refusals = (first.folder / "log" / f"{first.name}.log").read_text().count("Invalid challenge reply")
            self.assertIn(refusals, range(1, 8 + int(time.monotonic() - begin) // 60))
            self.keeps_the_disk_of_a_member(first)
            self.lacks_functions(muster, first)

    def is_refused(self, muster, broker):
        """An agent with another cookie says so."""
        cookie = muster.folder / "cookie"
        cookie.write_text("wrong")
        said = muster.beside(broker, "other", cookie)
        wait_for("the cookie is refused", lambda: f"it refuses the connection; correct --rabbitmq-cookie, now {cookie}" in said.read_text())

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
            wait_for(alarm, lambda what=what: f"{what} alarm blocks publishers" in said.read_text())
            broker.evaluate(f"rabbit_alarm:clear_alarm({alarm})")

    def checks_each_condition(self, cluster):
        """One call has hundreds of changes. None has an effect if the term, the version or the number of voters is another one."""
        change = f"begin {MODULE}," + """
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
        add = f"""begin {MODULE},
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

    def keeps_sizes(self, muster, broker):
        """Queues have the number of members that they ask for. The size at the declaration is a limit, and that of a policy is exact."""
        self.assertIn("2 groups ask for another number of replicas", muster.run("placement", "--cluster", "mq").stdout)
        self.assertIn("its target size is 4, as its own settings ask for at most 5", muster.run("why", "wide", "--cluster", "mq").stdout)
        self.assertNotIn("degraded", muster.status())
        if not is_old(broker):
            broker.ask("policies/%2F/sizes", {"pattern": "^lone$", "apply-to": "queues", "definition": {"target-group-size": 2}}, "PUT")
            until("the queue has the members of its policy", lambda: len(muster.voters()["lone"]) == 2)
        broker.ask("queues/%2F/lone", method="DELETE")
        until("its group is gone", lambda: "lone" not in muster.voters())

    def is_cut_off_and_emptied(self, muster, cluster, broker):
        """A broker that does not work is named. Its replicas move when somebody asks for that, also if an agent is killed meanwhile."""
        # Only Mnesia stays apart after the connections are back.
        if is_old(broker):
            broker.evaluate("[erlang:disconnect_node(Node) || Node <- nodes()]")
            self.names(muster, "a partition of the network has cut the broker off from RabbitMQ's cluster")
            self.names(muster, "suspend_listeners")
        broker.kill()
        self.names(muster, f"run `muster drain {broker.name}`")
        count = len(muster.events("commandIssued"))
        self.begins_to_drain(muster, broker)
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
        self.begins_to_drain(muster, broker)
        wait_for("a command", lambda: len(muster.events("commandIssued")) > count)
        self.resets(muster, broker)
        self.requests(muster, "release", broker)
        self.has_its_share(muster, cluster, broker)

    def freezes_and_is_lost(self, muster, victim, other, rest):
        """A frozen broker is named. When it is lost, a queue without a majority is named, and all others get new members."""
        until("the queue has its members", lambda: len(muster.groups()["wide"].get("healthy", [])) == 4)
        victim.signal(signal.SIGSTOP)
        self.names(muster, f"{victim.name}: the broker does not work")
        until("another broker leads the queue", lambda: muster.groups()["wide"].get("leader") not in (None, victim.name))
        member = f"{{element(1, amqqueue:get_pid({record('wide')})), node()}}"
        other.evaluate(f"ra:stop_server(quorum_queues, {member})")
        muster.loses(victim)
        until("the other queues have new members", lambda: muster.is_placed(on=rest, but="wide"))
        lost = "has lost its majority and accepts no writes: only 2 of 4 voters are running"
        self.names(muster, f"group wide {lost}")
        self.names(muster, f"{victim.name}: these protected groups lose a copy when it is removed: stream;")
        until("its history says so", lambda: f"it {lost}" in muster.run("why", "wide", "--cluster", "mq").stdout)
        other.evaluate(f"ra:restart_server(quorum_queues, {member})")
        until("it has a member on each of the other brokers", lambda: muster.is_placed(on=rest))
        self.assertNotIn(lost, muster.status())
        rest[0].ask("queues/%2F/wide", method="DELETE")
        self.is_forgotten(muster, victim, rest)
        muster.run("configure", "--cluster", "mq", *POLICY)

    def is_reset_while_leaders_move(self, muster, broker, all_brokers):
        """Each leader reports the member of a reset broker with its earlier disk, while the broker is away and when it is back."""
        def moves_leader():
            term = int(muster.groups()["orders"]["term"])
            others = ", ".join(f"'{each.name}'" for each in all_brokers if each != broker)
            transfer = f"""try {{ok, _, {{Name, Node}} = Leader}} = ra:members({{element(1, amqqueue:get_pid({record("orders")})), node()}}),
                ra:transfer_leadership(Leader, {{Name, hd([{others}] -- [Node])}}) =:= ok catch _:_ -> false end"""
            until("the leadership is given away", lambda: all_brokers[0].evaluate(transfer))
            until("the new leader has reported", lambda: int(muster.groups()["orders"]["term"]) > term)

        muster.run("configure", "--cluster", "mq", "--placement", "observe")
        until("all moves are done", lambda: muster.is_placed(on=all_brokers))
        before, store, disputes = muster.groups(), muster.node(broker)["store"], muster.events("configurationDisputed")
        self.resets(muster, broker, meanwhile=moves_leader)
        until("it has a new disk", lambda: muster.node(broker)["store"] != store)
        moves_leader()
        self.assertEqual(muster.events("configurationDisputed"), disputes)
        muster.run("configure", "--cluster", "mq", "--placement", "act")
        self.has_new_members(muster, before, all_brokers)

    def is_in_the_stream_coordinator(self, broker):
        """RabbitMQ alone would keep a reset broker there as a stopped member. With a dead one too, no stream could be changed."""
        member = "{rabbit_stream_coordinator, node()}"
        until("its member works again", lambda: broker.evaluate(
            f"case ra:members({member}, 1000) of {{ok, Members, _}} -> lists:member({member}, Members); _ -> false end"))

    def is_reset_and_alone(self, muster, broker, all_brokers):
        before = muster.groups()
        self.resets(muster, broker, is_alone=True)
        self.has_new_members(muster, before, all_brokers)

    def has_new_members(self, muster, before, all_brokers):
        """A broker whose data was reset leaves its queues before it gets them again."""
        def are_new():
            groups = muster.groups()
            return all(groups[name].get("version") != before[name].get("version") and len(groups[name].get("healthy", [])) == 3
                       for name in QUEUES.values())

        until("it has its queues again", are_new)
        until("it is in RabbitMQ's cluster again", lambda: len(all_brokers[0].peers()) == len(all_brokers))
        until("all moves are done", lambda: muster.is_placed(on=all_brokers))

    def resets(self, muster, broker, is_alone=False, meanwhile=lambda: None):
        """Resets a broker, and waits until its agent says so."""
        said = muster.folder / f"mq-{broker.name}.txt"
        before = said.stat().st_size
        broker.reset(is_alone, meanwhile)
        for sentence in ["the data of the broker was reset"] + ["runs alone, outside the cluster of", "the join deletes its users"] * is_alone:
            wait_for(sentence, lambda sentence=sentence: sentence.encode() in said.read_bytes()[before:])


class AdviceTests(Steps):
    """All tests share two brokers, and each test leaves them healthy."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(RabbitCluster(2))
        cls.muster = cls.enterClassContext(RabbitMuster())
        cls.first, cls.second = cls.cluster.brokers
        cls.first.declare(["orders"], size=2)
        for broker in cls.cluster.brokers:
            cls.muster.beside(broker)
        cls.muster.wait("mq", *(f"node/{broker.name}={wish}" for broker in cls.cluster.brokers for wish in ("member", "up")))
        cls.muster.run("configure", "--cluster", "mq", *POLICY)

    def setUp(self):
        until("the second broker has no problem", lambda: f"{self.second.name}: " not in self.muster.status())

    def finds(self, pattern):
        return until(pattern, lambda: re.search(pattern, self.muster.status()))

    def test_an_alarm_has_its_setting_its_figures_and_a_command_that_ends_it(self):
        self.second.evaluate("[rabbit_disk_monitor:set_disk_free_limit(1000000000000000), vm_memory_monitor:set_vm_memory_high_watermark(0)]")
        for cause, value in ((r"space \(\d+ MB\) is below disk_free_limit \(1000000000 MB\)", "1MB"),
                             (r"use \([1-9]\d* MB\) is above vm_memory_high_watermark \(0 MB\)", "0.6")):
            advice = self.finds(rf"blocks publishers on all brokers: .*{cause}.*`rabbitmqctl -n {self.second.name} (\w+) [A-Z]+`")
            self.second.control(advice[1], value)
        until("the alarms have ended", lambda: "blocks publishers" not in self.muster.status())

    def test_a_stopped_virtual_host_is_named_with_the_command_that_starts_it(self):
        self.second.evaluate('[begin catch exit(rabbit_vhost_msg_store:vhost_store_pid(<<"/">>, msg_store_persistent), kill), timer:sleep(300) end'
                             ' || _ <- lists:seq(1, 10)]')
        advice = self.finds(rf"a virtual host has stopped.*`rabbitmqctl -n {self.second.name} (\w+) --vhost NAME`")
        self.second.control(advice[1], "--vhost", "/")
        until("the problem has ended", lambda: "virtual host" not in self.muster.status())

    def test_a_frozen_broker_is_named_long_before_its_connection_ends(self):
        self.second.signal(signal.SIGSTOP)
        self.addCleanup(self.second.signal, signal.SIGCONT)
        begin = time.monotonic()
        self.finds("does not work: it accepts connections and does not answer")
        # Two calls that wait for their whole limit take 60 seconds.
        self.assertLess(time.monotonic() - begin, 45)

    def test_after_stop_app_the_advice_begins_with_the_command(self):
        self.second.control("stop_app")
        self.addCleanup(self.second.control, "start_app")
        self.finds(rf"{self.second.name}: RabbitMQ is stopped or still starting[^;]*; (for \S+ )?run `rabbitmqctl -n {self.second.name} start_app`")

    def test_a_wrong_cookie_of_the_broker_is_told_from_one_of_its_agent(self):
        broker, cookie, right = self.second, self.muster.folder / "cookie", self.cluster.cookie.read_text()

        def restart(arguments):
            broker.kill()
            broker.arguments = arguments
            broker.start()

        cookie.write_text("wrong")
        self.muster.ends(broker)
        self.muster.beside(broker, cookie=cookie)
        self.finds(f"refuses the agent's cookie, and so does {self.first.name}.*correct --rabbitmq-cookie")
        cookie.write_text(right)
        restart("-setcookie other")
        self.finds(f"refuses the agent's cookie, which {self.first.name} accepts.*restart the broker with the cookie of the other brokers")
        cookie.write_text("other")
        self.finds(f"RabbitMQ does not start, and {self.first.name} refuses this broker's cookie.*the broker's log")
        cookie.write_text(right)
        restart("")
        broker.until_started()

    def test_the_advice_for_a_new_broker_has_the_request_that_adds_it(self):
        new = self.cluster.new_broker()
        new.start()
        self.addCleanup(new.kill)
        new.until_started()
        said = self.muster.beside(new)
        self.addCleanup(self.muster.ends, new)
        wait_for("the advice", lambda: re.search(f"the broker runs alone, outside the cluster of .*`muster add {new.name}", said.read_text()))


class OptionTests(unittest.TestCase):
    def test_the_options_are_checked_before_anything_starts(self):
        with RabbitMuster() as muster:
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

    def test_an_erlang_that_does_not_start_says_why(self):
        with RabbitCluster(0) as cluster, RabbitMuster() as muster:
            options = muster.folder / "tls.config"
            options.write_text("no term of Erlang")
            said = muster.beside(cluster.new_broker(), more=["--rabbitmq-tls", options])
            wait_for("the reason is shown", lambda: "bad_ssl_dist_optfile" in said.read_text())
            self.assertIn(f"check --rabbitmq-tls, now {options}", said.read_text())
