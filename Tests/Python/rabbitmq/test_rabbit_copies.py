"""Tests with real brokers that no last copy of a queue goes without a person. RabbitMQ and its clients judge."""
import pathlib
import re
import shlex
import signal
import time
import unittest

import pytest
from fixtures.patience import PATIENCE

from rabbitmq.amqp_reader import read_stream_once_served
from rabbitmq.harness import MODULE, POLICY, RabbitMuster, is_old, record, until
from rabbitmq.rabbit_cluster import RabbitCluster
from rabbitmq.test_rabbit_unit import may_start

pytestmark = pytest.mark.step("rabbitmq-copies", "rabbitmq")

REFUSED = 6
# The arguments of queues that have their only copy on the broker at which they are declared.
SINGLES = {
    "legacy": {"x-max-length": 50},
    "single": {"x-queue-type": "stream", "x-initial-cluster-size": 1},
    "lone": {"x-queue-type": "quorum", "x-quorum-initial-group-size": 1},
}
# A quorum queue that has no majority without that broker.
PAIR = {"pair": {"x-queue-type": "quorum", "x-quorum-initial-group-size": 2}}
# Empties the broker's own table of queues for two seconds. With Khepri, only the process of the store may change it.
EMPTY_TABLE = """begin
    {Table, Run} = case ets:whereis(rabbit_khepri_queue) of
        undefined -> {rabbit_queue, fun(Do) -> Do() end};
        Found -> {Found, fun(Do) -> sys:replace_state(ets:info(Found, owner), fun(State) -> Do(), State end) end}
    end,
    Rows = ets:tab2list(Table),
    Run(fun() -> ets:delete_all_objects(Table) end),
    Listed = length(rabbit_amqqueue:list()),
    timer:sleep(2000),
    Run(fun() -> ets:insert(Table, Rows) end),
    Listed end"""
# How many copies of streams on the broker have messages.
FILLED_COPIES = """length([Role || {{Role, _}, #{offset := Offset}} <- maps:to_list(osiris_counters:overview()),
    lists:member(Role, [osiris_writer, osiris_replica]), Offset >= 0])"""
# Leaves what a partition leaves of the declaration of a stream: a record without a process, which the coordinator does not know.
HALF_DECLARE = """begin
    Queue = amqqueue:new({resource, <<"/">>, queue, <<"half">>}, none, true, false, none, [], <<"/">>, #{}, rabbit_stream_queue),
    State = #{name => "__half_1000000000", leader_node => node(), nodes => [node()], replica_nodes => []},
    {created, _} = rabbit_amqqueue:internal_declare(amqqueue:set_type_state(Queue, State), false),
    1 end"""
# Leaves what a fault leaves of the declaration of a quorum queue: a record, members on the first brokers of its list, and no election.
HALF_DECLARE_QUORUM = """begin
    Brokers = lists:sublist([node() | lists:sort(nodes())], {size}),
    Arguments = [{{<<"x-queue-type">>, longstr, <<"quorum">>}}, {{<<"x-quorum-initial-group-size">>, long, {size}}}],
    New = amqqueue:new({{resource, <<"/">>, queue, <<"{name}">>}}, {{'%2F_{name}', node()}}, true, false, none, Arguments, <<"/">>, #{{}},
        rabbit_quorum_queue),
    {{created, Queue}} = rabbit_amqqueue:internal_declare(amqqueue:set_type_state(New, #{{nodes => Brokers}}), false),
    length([erpc:call(Each, rabbit_quorum_queue, recover, [<<"/">>, [Queue]]) || Each <- lists:sublist(Brokers, {started})]) end"""
# 1 if the record of the queue `lone` lists the broker, otherwise 0.
IS_LONE_ON = """begin
    {{ok, Queue}} = rabbit_amqqueue:lookup({{resource, <<"/">>, queue, <<"lone">>}}),
    #{{nodes := Nodes}} = amqqueue:get_type_state(Queue),
    length([1 || '{broker}' <- if is_map(Nodes) -> maps:keys(Nodes); true -> Nodes end]) end"""
COORDINATOR = "{rabbit_stream_coordinator, node()}"


class CopyTests(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(RabbitCluster(3))
        self.muster = self.enterContext(RabbitMuster())
        self.muster.environment["MUSTER_CLUSTER"] = "mq"
        self.first, _, self.victim = self.cluster.brokers
        # The broker to which clients connect.
        self.client = self.victim
        self.first.declare(["orders"], size=None)
        for broker in self.cluster.brokers:
            self.muster.beside(broker)
        until("the queue has its members", self.is_whole)
        self.muster.run("configure", *POLICY, "--replicas", "3")

    def is_whole(self):
        listed = self.muster.run("groups", check=False).returncode == 0
        return listed and len(self.muster.groups().get("orders", {}).get("healthy", [])) == 3

    def declares(self, queues):
        """Each queue is bound to an exchange, and has one message."""
        for name, arguments in queues.items():
            self.victim.ask(f"queues/%2F/{name}", {"durable": True, "node": self.victim.name, "arguments": arguments}, "PUT")
            self.victim.ask(f"bindings/%2F/e/amq.direct/q/{name}", {"routing_key": name}, "POST")
            until(f"{name} accepts a message", lambda name=name: self.publishes(name, "old"))

    def publishes(self, name, text):
        return self.client.publish(name, text, exchange="amq.direct")

    def messages(self, name):
        """What a client reads before a message that it has just published through the binding."""
        until(f"{name} accepts a message", lambda: self.publishes(name, "last"))
        is_stream = name in ("single", "events")
        found = read_stream_once_served(("127.0.0.1", self.client.amqp), name, "last") if is_stream else self.client.messages(name)
        return [text for text in found if text != "last"]

    def is_protected(self, name, broker=None):
        """Whether the newest inventory of the broker, by default the victim, has the queue."""
        node = (broker or self.victim).name
        sentences = [each["sentence"] for each in self.muster.events("inventoryChanged") if each["node"] == node]
        return bool(sentences) and name in sentences[-1]

    def powers_off(self):
        self.muster.ends(self.victim)
        self.victim.signal(signal.SIGTERM)
        self.victim.process.wait(PATIENCE)

    def status(self):
        return " ".join(self.muster.status().split())

    def assert_waits(self, *names):
        """Status names the queues, and the broker is not started although its agent has the time for several attempts."""
        until(f"status names {names}", lambda: all(name in self.status() for name in names) or (self.victim.folder / "start").exists())
        time.sleep(8)
        self.assertFalse((self.victim.folder / "start").exists())
        self.assertIn(self.victim.name, self.first.peers())

    def gives_up(self, *names):
        risks = [word for name in names for word in ("--risk-group", name)]
        self.muster.request("replace", self.victim.name, "--with", self.victim.name, *risks, "--reason", "the disk is broken", cluster="mq")

    def test_a_join_goes_on_after_a_power_cut_before_the_start_in_the_cluster(self):
        if not is_old(self.first):
            self.skipTest("later releases may start their Raft subsystem for the join")
        until("the queue has a message", lambda: self.first.publish("orders", "old"))
        self.powers_off()
        self.victim.lose_disk()
        self.muster.beside(self.victim)
        self.muster.starts(self.victim)
        self.muster.ends(self.victim)
        self.victim.until_started()
        self.victim.control("stop_app")
        self.victim.control("join_cluster", self.first.name)
        self.victim.kill()
        self.assertFalse(may_start(self.victim.environment()))

        self.muster.beside(self.victim)
        self.muster.starts(self.victim)
        until("the queue has its members", self.is_whole)
        self.assertEqual(self.victim.messages("orders"), ["old"])

    def test_a_broker_with_the_remains_of_an_interrupted_first_start_returns_by_the_advice(self):
        until("the queue has a message", lambda: self.first.publish("orders", "old"))
        self.powers_off()
        self.victim.lose_disk()
        # The stream coordinator starts a replica as soon as Erlang runs, before RabbitMQ has written anything.
        replica = self.victim.data / self.victim.name / "stream" / "__events_1000000000"
        replica.mkdir(parents=True)
        (replica / "00000000000000000000.segment").touch()
        self.assertFalse(may_start(self.victim.environment()))
        self.muster.run("configure", "--automation", "observe")
        self.muster.beside(self.victim)
        folder = until("status has the advice", lambda: re.search(r"keep the broker stopped, and move the folder (\S+)", self.status()))[1]
        before = self.muster.ask("node", self.victim.name)
        pathlib.Path(folder).rename(self.victim.folder / "old")
        until("the empty disk is announced", lambda: any(self.muster.ask("node", self.victim.name)[each] != before[each] for each in ("store", "start")))
        self.muster.run("configure", "--automation", "act")
        self.muster.starts(self.victim)
        until("the broker has its replica again", self.is_whole)
        self.assertEqual(self.victim.messages("orders"), ["old"])

    def test_a_damaged_index_of_a_classic_queue_costs_only_that_queue(self):
        if not self.first.ask("overview")["rabbitmq_version"].startswith("3.10."):
            self.skipTest("later releases may use another index")
        self.muster.ends(self.victim)
        self.muster.environment["RABBITMQ_LOG_BASE"] = self.victim.environment()["RABBITMQ_LOG_BASE"]
        self.muster.beside(self.victim)
        self.declares({"damaged": {}, "intact": {}})
        self.victim.kill()
        note = next(each for each in self.victim.data.rglob(".queue_name") if "QUEUE: damaged" in each.read_text())
        # After half an entry, RabbitMQ reads the next bytes as the number of a message, which is too high.
        note.with_name("0.idx").write_bytes(b"\x7f\xff")
        self.victim.start()
        advice = until("status has the advice", lambda: re.search(r"classic queue damaged .*? move only the folder (\S+)", self.status()))
        self.victim.kill()
        pathlib.Path(advice[1]).rename(self.victim.folder / "old")
        self.victim.start()
        self.victim.until_started()
        self.assertEqual((self.messages("damaged"), self.messages("intact")), ([], ["old"]))

    def test_a_volume_that_misses_a_boot_loses_nothing_also_if_the_broker_starts_by_itself(self):
        queues = {name: SINGLES[name] for name in ("legacy", "single")}
        self.declares(queues)
        until("Muster knows the queues", lambda: all(map(self.is_protected, queues)))
        self.powers_off()
        volume = self.victim.data.rename(self.victim.folder / "volume")
        self.victim.data.mkdir()
        try:
            self.muster.beside(self.victim)
            self.assert_waits(*queues)
            self.victim.start()
            # RabbitMQ may take the empty broker back, or refuse its start. Both must lose nothing.
            until("the start has ended", lambda: self.victim.process.poll() is not None or self.victim.is_started())
            self.assert_waits(*queues)
            self.powers_off()
        finally:
            self.victim.data.rename(self.victim.folder / "mount-point")
            volume.rename(self.victim.data)
        self.victim.start()
        self.muster.beside(self.victim)
        self.victim.until_started()
        # The agent has the time to clear the disk, which it must not do.
        time.sleep(10)
        self.assertEqual({name: self.messages(name) for name in queues}, {name: ["old"] for name in queues})

    def test_a_volume_that_returns_after_the_cluster_has_dropped_it_joins_again_by_the_advice(self):
        self.powers_off()
        volume = self.victim.data.rename(self.victim.folder / "volume")
        self.victim.data.mkdir()
        self.muster.beside(self.victim)
        until("the hook starts the empty broker", (self.victim.folder / "start").exists)
        self.muster.ends(self.victim)
        (self.victim.folder / "start").unlink()
        self.victim.data.rename(self.victim.folder / "mount-point")
        volume.rename(self.victim.data)
        self.muster.beside(self.victim)
        folder = until("status has the advice", lambda: re.search(r"inconsistent_cluster, stop it and move the folder (\S+)", self.status()))[1]
        pathlib.Path(folder).rename(self.victim.folder / "old")
        self.muster.starts(self.victim)
        until("the broker has its replica again", self.is_whole)

    def test_queues_that_the_manager_does_not_know_are_kept_until_a_person_gives_them_up(self):
        self.muster.agents[self.victim.name].send_signal(signal.SIGSTOP)
        queues = SINGLES if is_old(self.first) else SINGLES | PAIR
        self.declares(queues)
        self.powers_off()
        self.victim.lose_disk()
        self.muster.beside(self.victim)
        self.assert_waits("the classic queue legacy", "the stream single", "the quorum queue lone", "--risk-group=NAME")
        self.assertNotIn("delete", self.status())
        self.gives_up("legacy")
        until("status names only the others", lambda: "the classic queue legacy" not in self.status())
        self.assert_waits("the stream single", "the quorum queue lone")
        self.gives_up(*queues)
        self.muster.starts(self.victim)
        until("the broker has its replica again", self.is_whole)
        self.assertEqual({name: self.messages(name) for name in queues}, {name: ["old"] if name in PAIR else [] for name in queues})
        for name, arguments in queues.items():
            self.assertLessEqual(arguments.items(), self.first.ask(f"queues/%2F/{name}?disable_stats=true")["arguments"].items())
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)

    def requires_mnesia(self):
        if self.first.evaluate("case catch rabbit_khepri:is_enabled() of true -> 1; _ -> 0 end"):
            self.skipTest("this release uses Khepri, whose list of queues outlasts a restart")

    def test_queues_of_a_lost_disk_are_also_kept_after_a_restart_of_all_other_brokers(self):
        self.requires_mnesia()
        self.muster.agents[self.victim.name].send_signal(signal.SIGSTOP)
        self.declares(SINGLES)
        self.powers_off()
        others = self.cluster.brokers[:2]
        for broker in others:
            broker.signal(signal.SIGTERM)
            broker.process.wait(PATIENCE)
        for broker in others:
            broker.start()
        for broker in others:
            broker.until_started()
        self.victim.lose_disk()
        self.muster.beside(self.victim)
        self.assert_waits("the classic queue legacy", "the stream single", "the quorum queue lone")
        self.gives_up(*SINGLES)
        self.muster.starts(self.victim)
        until("the broker has its replica again", self.is_whole)
        self.assertEqual({name: self.messages(name) for name in SINGLES}, {name: [] for name in SINGLES})

    def test_a_stream_that_awaits_its_first_writer_after_a_restart_outlasts_the_removal_of_its_last_writer(self):
        self.requires_mnesia()
        self.muster.run("configure", "--replicas", "2", "--voters-min", "2")
        self.declares_stream()
        self.muster.request("drain", self.victim.name, cluster="mq")
        self.assertEqual(self.first.evaluate(f"node(amqqueue:get_pid({record('events')}))"), self.victim.name)
        # This is the state between a restart of all brokers and the coordinator's election.
        others = self.cluster.brokers[:2]
        for broker in others:
            broker.evaluate(f"ra:stop_server(coordination, {COORDINATOR})")
        self.powers_off()
        self.first.evaluate(f"mnesia:dirty_delete(rabbit_queue, amqqueue:get_name({record('events')}))")
        dismissal = f'begin {MODULE}, Module:dismiss("{self.victim.name}") end'
        self.assertEqual(self.first.evaluate(dismissal), "needed")

        for broker in others:
            broker.evaluate(f"ra:restart_server(coordination, {COORDINATOR})")
        until("the broker can leave", lambda: self.first.evaluate(dismissal) == "ok")
        self.client = self.first
        self.assertEqual({*self.messages("events")}, {"old"})

    def test_a_named_queue_is_not_given_up_while_a_stopped_broker_has_its_messages(self):
        self.muster.run("configure", "--join", "observe")
        # With five brokers, a majority runs without two of them.
        founders = list(self.cluster.brokers)
        stopped, fifth = self.cluster.new_broker(), self.cluster.new_broker()
        for broker in (stopped, fifth):
            broker.start(founders)
            broker.until_started()
        self.muster.beside(stopped)
        self.muster.run("wait", "--for", f"node/{stopped.name}=up")
        # The manager must not know the queue, so that the agent alone has to protect it.
        self.muster.agents[self.victim.name].send_signal(signal.SIGSTOP)
        self.declares({"lone": SINGLES["lone"]})
        self.victim.control("add_member", "lone", stopped.name, tool="rabbitmq-queues")
        until("both brokers have a message", lambda: self.publishes("lone", "shared"))
        stopped.kill()
        self.powers_off()
        self.victim.lose_disk()
        self.muster.beside(self.victim)
        self.assert_waits("the quorum queue lone")
        self.gives_up("lone")
        self.assert_waits(f"the stopped broker {stopped.name} may have its messages")
        self.muster.ends(stopped)
        until("the queue is given up", lambda: self.first.evaluate(IS_LONE_ON.format(broker=stopped.name)) == 0)

    def test_a_removed_broker_without_hooks_gets_no_permit_while_the_others_need_it(self):
        second = self.cluster.brokers[1]
        self.muster.run("configure", "--replicas", "2", "--voters-min", "2")
        self.muster.ends(self.victim)
        self.muster.beside(self.victim, hooks=False)
        self.muster.run("remove", self.victim.name, "--timeout", "5m")
        second.kill()
        refusal = self.muster.run("permit", self.victim.name, "--name", "test", check=False)
        self.assertEqual(refusal.returncode, REFUSED)
        second.start()
        self.muster.run("permit", self.victim.name, "--name", "test", "--wait")
        self.victim.kill()
        until("RabbitMQ's cluster is without the broker", lambda: self.victim.name not in self.first.peers())

    def test_no_broker_may_stop_while_a_half_declared_stream_would_prevent_its_start(self):
        if self.first.evaluate("length([1 || (catch amqqueue:qnode(none)) =:= undefined])"):
            self.skipTest("this release starts beside such a stream")
        self.first.evaluate(HALF_DECLARE)
        self.assertIn("(vetoed)", self.muster.run("permit", self.victim.name, "--name", "test", check=False).stdout)
        until("status has the advice", lambda: "rabbitmqctl eval" in self.status())
        self.first.control("eval", re.search(r"rabbitmqctl eval '(.*?)'`", self.status())[1])
        self.muster.run("permit", self.victim.name, "--name", "test")
        self.victim.kill()
        self.victim.start()
        self.victim.until_started()

    def test_a_stopped_broker_names_the_half_declared_stream_that_prevents_its_start(self):
        if self.first.evaluate("length([1 || (catch amqqueue:qnode(none)) =:= undefined])"):
            self.skipTest("this release starts beside such a stream")
        self.victim.control("stop_app")
        self.first.evaluate(HALF_DECLARE)
        advice = until("status has the advice", lambda: re.search(rf"eval '([^`]*)'` on the machine of {self.first.name}", self.status()))
        self.assertNotIn("start_app", self.status())
        self.first.control("eval", advice[1])
        until("status has the next step", lambda: "start_app" in self.status())
        self.victim.control("start_app")
        until("the queue has its members", self.is_whole)

    def test_no_broker_joins_while_a_half_declared_stream_would_prevent_its_start(self):
        if self.first.evaluate("length([1 || (catch amqqueue:qnode(none)) =:= undefined])"):
            self.skipTest("this release starts beside such a stream")
        new = self.cluster.new_broker()
        said = self.muster.beside(new)
        self.muster.wait("mq", f"node/{new.name}=up")
        self.muster.request("add", new.name, cluster="mq")
        self.muster.run("configure", "--replicas", "4")
        self.first.evaluate(HALF_DECLARE)
        self.muster.starts(new)
        until("the start fails", lambda: "cannot be started" in said.read_text())
        self.assertNotIn(new.name, self.first.peers())

    def skip_if_queue_recovers(self, queue, advice):
        until("the advice, or a leader", lambda: advice in self.status() or not is_old(self.first) and self.first.publish(queue, "probe"))
        if advice not in self.status():
            self.skipTest("this release elects a leader for such a queue by itself")

    def advice(self, function):
        """Waits until status names a call of the agent's function. Returns what runs that command."""
        found = until(f"status advises {function}", lambda: re.search(rf"`rabbitmqctl -n (\S+) eval '(\w+:{function}.*?)'`", self.status()))
        self.assertNotEqual(self.muster.run("status", check=False).returncode, 0)
        return lambda: next(each for each in self.cluster.brokers if each.name == found[1]).control("eval", found[2])

    def test_half_declared_quorum_queues_work_after_the_advice(self):
        queues = {"none": 0, "one": 1, "all": 3}
        for name, started in queues.items():
            self.first.evaluate(HALF_DECLARE_QUORUM.format(name=name, size=3, started=started))
        follow = self.advice("finish_declarations")
        follow()
        self.assertTrue(all(self.first.publish(name, "new") for name in queues))
        # Outdated advice does no harm.
        follow()
        self.assertEqual({name: self.first.messages(name) for name in queues}, {name: ["new"] for name in queues})
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)
        self.muster.run("permit", self.victim.name, "--name", "test", "--wait")

    def test_a_half_deleted_quorum_queue_ends_by_the_advice(self):
        self.first.declare(["old"])
        until("Muster knows the queue", lambda: len(self.muster.groups().get("old", {}).get("healthy", [])) == 3)
        # A broker starts the missing members again, empty, when it restarts.
        for step in ("ra:force_delete_server(quorum_queues, {'%2F_old', node()})", f'size(rabbit_quorum_queue:recover(<<"/">>, [{record("old")}]))'):
            for broker in self.cluster.brokers:
                broker.evaluate(step)
        self.skip_if_queue_recovers("old", f"old, delete it again at the broker {self.first.name}")
        self.assertNotIn("finish_declarations", self.status())
        self.first.control("delete_queue", "old")
        self.muster.run("permit", self.victim.name, "--name", "test", "--wait")

    def test_a_half_declared_quorum_queue_that_only_one_broker_knows_ends_by_the_advice(self):
        if not is_old(self.first):
            self.skipTest("this release has no Mnesia, and only its tables can differ")
        self.victim.evaluate(HALF_DECLARE_QUORUM.format(name="half", size=3, started=1))
        for broker in self.cluster.brokers[:2]:
            broker.evaluate('[ets:delete(Table, {resource, <<"/">>, queue, <<"half">>}) || Table <- [rabbit_queue, rabbit_durable_queue]]')
        until("status has the advice", lambda: f"delete half at the broker {self.victim.name}" in self.status())
        self.victim.control("delete_queue", "half")
        self.muster.run("permit", self.victim.name, "--name", "test", "--wait")

    def test_half_declared_quorum_queues_let_a_broker_return_on_a_new_disk(self):
        for name, size in {"half": 3, "pair": 2}.items():
            self.victim.evaluate(HALF_DECLARE_QUORUM.format(name=name, size=size, started=2))
        if not is_old(self.first):
            self.skip_if_queue_recovers("half", "finish_declarations")
        self.powers_off()
        self.victim.lose_disk()
        self.muster.beside(self.victim)
        self.advice("finish_declarations")()
        self.assert_waits("the quorum queue pair")
        self.gives_up("pair")
        self.muster.starts(self.victim)
        until("the broker has its replica again", self.is_whole)
        until("the queues accept messages", lambda: all(self.first.publish(name, "new") for name in ("half", "pair")))

    def test_a_broker_that_gets_a_queue_during_its_stop_is_started_again(self):
        stopping = self.victim.folder / "stop"
        with (self.muster.folder / "systemctl").open("a") as script:
            print(f'while [ -e "{stopping}" ]; do sleep 0.2; done', file=script)
        self.muster.run("configure", "--replicas", "2", "--voters-min", "2")
        self.muster.run("remove", self.victim.name, "--no-wait")
        until("the hook stops the broker", stopping.exists)
        # Muster must not move the new member before the broker has stopped.
        for broker in self.cluster.brokers[:2]:
            self.muster.ends(broker)
        self.declares(PAIR)
        self.victim.kill()
        stopping.unlink()
        self.muster.starts(self.victim)
        self.victim.until_started()
        self.assertEqual(self.messages("pair"), ["old"])

    def test_a_removed_broker_that_pauses_is_not_stopped_while_the_others_need_it(self):
        second = self.cluster.brokers[1]
        self.muster.run("configure", "--replicas", "2", "--voters-min", "2")
        self.muster.request("drain", self.victim.name, cluster="mq")
        # This is what pause_minority does.
        for broker in (self.victim, second):
            broker.evaluate("rabbit:stop()")
        self.muster.run("remove", self.victim.name, "--no-wait")
        stopping = self.victim.folder / "stop"
        said = self.muster.folder / f"mq-{self.victim.name}.txt"
        until("the agent has decided", lambda: "the metadata store would lose its majority" in said.read_text() or stopping.exists())
        self.assertFalse(stopping.exists())
        second.evaluate("rabbit:start()")
        until("the hook stops the broker", stopping.exists)

    def test_a_quorum_queue_that_a_new_broker_gets_before_its_join_is_no_group_of_the_cluster(self):
        newcomer = self.cluster.new_broker()
        self.muster.beside(newcomer)
        self.muster.wait("mq", f"node/{newcomer.name}=up")
        newcomer.start()
        newcomer.until_started()
        newcomer.declare(["early"])
        until("status names the queue", lambda: "queues of its own, such as early" in self.status())
        self.assertEqual([*self.muster.groups()], ["orders"])
        newcomer.ask("queues/%2F/early", method="DELETE")
        # After a reboot, the agent finds data on the disk before the broker answers.
        self.muster.ends(newcomer)
        newcomer.evaluate("rabbit:stop()")
        self.muster.beside(newcomer)
        until("it is announced again", lambda: self.muster.ask("node", newcomer.name)["start"] != "1")
        newcomer.evaluate("rabbit:start()")
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)
        self.muster.request("add", newcomer.name, cluster="mq")
        self.muster.run("configure", "--replicas", "4")
        until("it has a replica", lambda: newcomer.name in self.muster.voters()["orders"])

    def test_a_queue_that_is_declared_just_before_the_join_resets_the_broker_stays(self):
        newcomer = self.cluster.new_broker()
        self.muster.beside(newcomer)
        newcomer.start()
        newcomer.until_started()
        until("the agent has seen the broker", lambda: "runs alone" in self.status())
        # The join waits for the end of a process with this name, after its first look at the queues.
        newcomer.evaluate("register(rabbit_boot, spawn(fun() -> receive go_on -> ok end end))")
        newcomer.evaluate(f"""begin {MODULE},
            is_pid(spawn(fun() -> persistent_term:put(joined, Module:join(<<"{self.first.name}">>)) end)) end""")
        until("the join waits", lambda: newcomer.evaluate("length(element(2, process_info(whereis(rabbit_boot), monitored_by)))"))
        newcomer.declare(["late"])
        until("the queue has a message", lambda: newcomer.publish("late", "confirmed"))
        # Erlang closes the port of a suspended listener a moment later. Here the ports of AMQP and HTTP take a second.
        self.assertEqual(newcomer.evaluate("""length([sys:replace_state(Owner, fun(State) ->
                Keeper = spawn(fun() -> monitor(process, Owner), receive {'DOWN', _, _, _, _} -> timer:sleep(1000) end end),
                ok = gen_tcp:controlling_process(Port, Keeper), State end)
            || Port <- erlang:ports(), {connected, Owner} <- [erlang:port_info(Port, connected)],
                {supervisor, ranch_acceptors_sup, _} <- [proc_lib:initial_call(Owner)]])"""), 2)
        newcomer.evaluate("rabbit_boot ! go_on")
        self.assertEqual(until("the join has ended", lambda: newcomer.evaluate("persistent_term:get(joined, false)")), "has_queues")
        self.assertEqual(newcomer.messages("late"), ["confirmed"])

    def test_a_broker_that_cannot_close_its_listeners_does_not_join(self):
        newcomer = self.cluster.new_broker()
        self.muster.beside(newcomer)
        newcomer.start()
        newcomer.until_started()
        until("the agent has seen the broker", lambda: "runs alone" in self.status())
        # RabbitMQ cannot suspend a listener of which it has only the record.
        newcomer.evaluate("rabbit_networking:tcp_listener_started(amqp, [], {127, 0, 0, 1}, 1)")
        self.muster.request("add", newcomer.name, cluster="mq")
        self.muster.run("configure", "--replicas", "4")
        until("the join has failed", lambda: "could not close its listeners" in self.muster.run("log").stdout)
        self.assertEqual(newcomer.evaluate("length(rabbit_nodes:all())"), 1)
        newcomer.declare(["later"])
        until("clients can use the broker", lambda: newcomer.publish("later", "confirmed"))

    def test_a_member_whose_folder_is_missing_gets_a_new_copy_by_the_advice(self):
        self.assertTrue(self.first.publish("orders", "old"))
        self.victim.evaluate("""begin
            ra:stop_server(quorum_queues, {'%2F_orders', node()}),
            file:del_dir_r(ra_env:server_data_dir(quorum_queues, ra_directory:uid_of(quorum_queues, '%2F_orders'))) end""")
        advice = until("status has the advice", lambda: re.search(r"a restart does not help: drop it with `rabbitmq-queues -n \S+ ([^`]+)`", self.status()))
        self.victim.control(*shlex.split(advice[1]), tool="rabbitmq-queues")
        until("the broker has its replica again", self.is_whole)
        self.assertEqual(self.victim.messages("orders"), ["old"])

    def test_a_broker_whose_process_runs_without_rabbitmq_returns_by_the_advice(self):
        self.victim.control("stop_app")
        until("status has the advice", lambda: f"`rabbitmqctl -n {self.victim.name} start_app`" in self.status())
        self.victim.control("start_app")
        until("the queue has its members", lambda: self.is_whole() and "start_app" not in self.status())

    def crashes_as_leader(self):
        # Otherwise Muster may move the leadership away for the balance.
        self.muster.run("configure", "--placement", "observe")
        # After `start_app`, the process outlasts a crash of RabbitMQ.
        self.victim.control("stop_app")
        self.victim.control("start_app")
        self.declares({"led": {"x-queue-type": "quorum"}})
        until("it leads", lambda: self.is_whole() and self.muster.groups().get("led", {}).get("leader") == self.victim.name)
        self.victim.evaluate("gen_server:stop(rabbit_sup, shutdown, infinity)")
        until("status has the advice", lambda: "RabbitMQ has crashed inside its process" in self.status())

    def restarts_with_permit(self, broker, *options, meanwhile=lambda: None):
        self.muster.run("permit", broker.name, "--name", "repair", *options, "--wait", "--timeout", "5m")
        broker.kill()
        meanwhile()
        broker.start()
        broker.until_started()
        self.muster.run("finish", broker.name, "--name", "repair", "--settle", "0s", "--timeout", "5m")

    def test_a_crashed_rabbitmq_returns_by_the_advice(self):
        self.crashes_as_leader()
        self.assertIn(f"`muster permit {self.victim.name} --name repair", self.status())
        self.restarts_with_permit(self.victim)
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)
        self.assertEqual(self.victim.messages("led"), ["old"])

    def test_a_crashed_rabbitmq_gets_no_permit_while_a_queue_needs_its_vote(self):
        self.crashes_as_leader()
        third = next(each for each in self.cluster.brokers if each not in (self.first, self.victim))
        third.evaluate("ra:stop_server(quorum_queues, {'%2F_led', node()})")
        until("status says to wait", lambda: "leave it running until the other voters are back" in self.status())
        self.assertTrue(self.first.publish("led", "confirmed by two"))
        answer = self.muster.run("permit", self.victim.name, "--name", "test", "--timeout", "5m", check=False)
        self.assertEqual(answer.returncode, REFUSED, answer.stdout + answer.stderr)
        third.control("eval", until("status has the repair", lambda: re.search(r"eval '(.ra:restart_server.*?)'`", self.status()))[1])
        self.muster.run("permit", self.victim.name, "--name", "test", "--wait", "--timeout", "5m")

    def test_a_damaged_member_beside_a_crashed_rabbitmq_is_replaced_by_the_advice(self):
        self.crashes_as_leader()
        third = next(each for each in self.cluster.brokers if each not in (self.first, self.victim))
        third.evaluate("""begin
            ra:stop_server(quorum_queues, {'%2F_led', node()}),
            Folder = ra_env:server_data_dir(quorum_queues, ra_directory:uid_of(quorum_queues, '%2F_led')),
            file:write_file(filename:join(Folder, "config"), "damaged") end""")
        advice = until("status has the repair", lambda: re.search("start the member with.*?another broker has failed", self.status()))[0]
        third.control("eval", re.search("eval '(.*?)'`", advice)[1])
        self.assertFalse(third.evaluate("is_pid(whereis('%2F_led'))"))
        arguments = shlex.split(re.search(r"delete_member ([^`]+)`, and repeat that with add_member", advice)[1])
        for command in ("delete_member", "add_member"):
            third.control(command, *arguments, tool="rabbitmq-queues")
        self.restarts_with_permit(self.victim)
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)
        self.assertEqual(third.messages("led"), ["old"])

    def test_brokers_that_have_all_crashed_get_their_permits_in_turn(self):
        self.assertTrue(self.first.publish("orders", "old"))
        for broker in self.cluster.brokers:
            broker.control("stop_app")
            broker.control("start_app")
        self.declares_stream()
        until("the queue has its members", self.is_whole)
        for broker in self.cluster.brokers:
            broker.evaluate("gen_server:stop(rabbit_sup, shutdown, infinity)")
        until("one may begin", lambda: f"`muster permit {self.first.name} --name repair --already-down" in self.status())
        self.restarts_with_permit(self.first, "--already-down", "--reason", "crash")

        second, third = self.cluster.brokers[1:]
        until("the others need ordinary permits", lambda: f"`muster permit {second.name} --name repair --wait" in self.status())
        until("all groups work", lambda: "lost its majority" not in self.status())
        self.assertEqual(self.muster.run("permit", self.first.name, "--name", "test", check=False).returncode, REFUSED)
        # A crashed broker votes. But if it is newly elected, RabbitMQ may refuse the messages of other brokers' clients.
        self.first.evaluate("is_atom(ra:transfer_leadership({'%2F_orders', node()}, {'%2F_orders', node()}))")
        until("the working broker leads", lambda: self.muster.groups()["orders"].get("leader") == self.first.name)

        def relies_on_the_third():
            answer = self.muster.run("permit", third.name, "--name", "test", "--already-down", "--reason", "crash", "--timeout", "5m", check=False)
            self.assertEqual(answer.returncode, REFUSED, answer.stdout + answer.stderr)
            self.assertTrue(self.first.publish("orders", "confirmed by a crashed broker"))
        self.restarts_with_permit(second, meanwhile=relies_on_the_third)
        self.restarts_with_permit(third)
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)
        self.assertEqual(self.first.messages("orders"), ["old", "confirmed by a crashed broker"])

    def declares_stream(self):
        self.declares({"events": {"x-queue-type": "stream"}})
        until("all brokers have the message", lambda: all(each.evaluate(FILLED_COPIES) == 1 for each in self.cluster.brokers))
        # Until the other agents have seen their copies, Muster has to take the victim's for the last one.
        until("each agent has reported the stream", lambda: all(self.is_protected("events", each) for each in self.cluster.brokers))
        until("the other copies count", lambda: self.muster.run("permit", self.victim.name, "--dry-run", check=False).returncode == 0)

    def test_a_coordinator_with_half_of_its_members_gets_its_majority_back(self):
        self.declares_stream()
        # A broker that was stopped for its removal is still a member. Nothing may drop it before the disk is lost.
        self.first.evaluate(f"element(1, ra:add_member({COORDINATOR}, {{rabbit_stream_coordinator, removed@localhost}}))")
        self.victim.kill()
        self.muster.ends(self.victim)
        self.victim.lose_disk()
        self.assertEqual(self.first.evaluate(f"length(element(2, ra:members({{local, {COORDINATOR}}})))"), 4)
        self.muster.beside(self.victim)
        self.muster.starts(self.victim)
        self.victim.until_started()
        until("the stream has its third copy", lambda: self.victim.evaluate(FILLED_COPIES) == 1)
        self.assertEqual({*self.messages("events")}, {"old"})

    def test_a_coordinator_with_less_than_half_of_its_members_admits_no_broker_before_the_advice(self):
        self.declares_stream()
        members = f"length(element(2, ra:members({{local, {COORDINATOR}}})))"
        add = f"ra:add_member({COORDINATOR}, {{rabbit_stream_coordinator, Each}})"
        self.first.evaluate(f"length([{{{add}, timer:sleep(500)}} || Each <- [removed@localhost, gone@localhost]])")
        self.victim.kill()
        self.muster.ends(self.victim)
        self.victim.lose_disk()
        self.assertEqual(self.first.evaluate(members), 5)
        said = self.muster.beside(self.victim)
        if is_old(self.first):
            until("the start is refused", lambda: "could found a second one" in said.read_text() or (self.victim.folder / "start").exists())
            self.assert_waits()
        follow = self.advice("shrink_coordinator")
        follow()
        for broker in self.cluster.brokers[:2]:
            broker.evaluate(f"[ra:stop_server(coordination, {COORDINATOR}), ra:restart_server(coordination, {COORDINATOR})]")
            self.assertEqual(broker.evaluate(members), 2)
        self.muster.starts(self.victim)
        self.victim.until_started()
        until("the stream has its third copy", lambda: self.victim.evaluate(FILLED_COPIES) == 1)
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)
        self.assertIn("have changed", follow())
        self.assertEqual({*self.messages("events")}, {"old"})

    def test_an_empty_server_that_the_coordinator_does_not_list_joins_by_the_advice(self):
        self.declares_stream()
        self.victim.evaluate(f"""begin
            Others = [{{rabbit_stream_coordinator, Each}} || Each <- nodes()],
            ra:force_delete_server(coordination, {COORDINATOR}),
            timer:sleep(5000),
            {{ok, _, _}} = ra:remove_member(Others, {COORDINATOR}),
            Machine = {{module, rabbit_stream_coordinator, #{{}}}},
            ra:start_server(coordination, rabbit_stream_coordinator, {COORDINATOR}, Machine, [{COORDINATOR} | Others]) end""")
        advice = until("status has the advice", lambda: re.search(r"no member of it.*?rabbitmqctl eval '(.*?)'`", self.status()))
        self.victim.control("eval", advice[1])
        self.assertEqual(self.first.evaluate(f"length(element(2, ra:members({COORDINATOR})))"), 3)
        self.assertEqual({*self.messages("events")}, {"old"})

    def founds_new_coordinator(self):
        for broker in self.cluster.brokers:
            broker.evaluate(f"ra:force_delete_server(coordination, {COORDINATOR})")
        self.declares({"later": {"x-queue-type": "stream"}})

    def test_a_forgotten_stream_continues_from_its_only_replica_with_messages(self):
        self.declares_stream()
        self.founds_new_coordinator()
        follow = self.advice("restore_streams")
        settings = f"amqqueue:get_type_state({record('events')})"
        writer = self.first.evaluate(f"node(amqqueue:get_pid({record('events')}))")
        keeper = next(each for each in self.cluster.brokers if each.name != writer)
        for broker in {*self.cluster.brokers} - {keeper}:
            broker.evaluate(f"osiris_server_sup:delete_child(node(), {settings})")
        follow()
        until("both streams have all copies", lambda: all(each.evaluate(FILLED_COPIES) == 2 for each in self.cluster.brokers))
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)
        self.assertEqual({*self.messages("events")}, {"old"})

    def test_brokers_that_start_at_once_do_not_outnumber_the_coordinator(self):
        if not is_old(self.first):
            self.skipTest("later releases found no second coordinator")
        self.declares_stream()
        askers = [*self.cluster.brokers, self.first]
        answers = [broker.evaluate(f'begin {MODULE}, Module:admits(<<"new{number}@localhost">>) end') for number, broker in enumerate(askers)]
        self.assertEqual(answers, ["ok", "ok", "ok", "coordinator_outnumbered"])
        self.assertEqual(self.victim.evaluate(f'begin {MODULE}, Module:admits(<<"new0@localhost">>) end'), "ok")

    def test_a_stream_that_a_new_coordinator_does_not_know_returns_by_the_advice(self):
        self.declares_stream()
        writer = f"amqqueue:get_pid({record('events')})"
        for text in ("second epoch", "third epoch"):
            earlier = self.first.evaluate(f"begin Writer = {writer}, exit(Writer, kill), erlang:phash2({{node(Writer), Writer}}) end")
            until("it has a new writer", lambda earlier=earlier: self.first.evaluate(f"erlang:phash2({{node({writer}), {writer}}})") != earlier)
            until("it accepts a message", lambda text=text: self.publishes("events", text))
        self.founds_new_coordinator()
        self.advice("restore_streams")()
        self.assertEqual({*self.messages("events")}, {"old", "second epoch", "third epoch"})
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)

    def test_a_coordinator_whose_raft_subsystem_has_ended_needs_a_restart_and_no_removal(self):
        if not is_old(self.first):
            self.skipTest("this release may need that subsystem for its metadata store too")
        self.declares_stream()
        self.victim.evaluate("supervisor:terminate_child(ra_systems_sup, coordination)")
        until("status names the cause", lambda: "Raft subsystem has ended" in self.status())
        self.assertNotIn("remove_member", self.status())
        self.muster.run("permit", self.victim.name, "--name", "test", "--wait")
        self.victim.kill()
        self.victim.start()
        self.victim.until_started()
        self.muster.run("finish", self.victim.name, "--name", "test", "--settle", "0s", "--timeout", "5m")
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)
        self.assertEqual({*self.messages("events")}, {"old"})

    def test_a_broker_without_quorum_queues_is_started_on_a_new_disk_for_its_stream(self):
        self.muster.run("configure", "--replicas", "2", "--voters-min", "2")
        self.muster.request("drain", self.victim.name, cluster="mq")
        self.muster.request("release", self.victim.name, cluster="mq")
        self.declares_stream()
        self.assertNotIn(self.victim.name, self.muster.voters()["orders"])
        self.powers_off()
        self.victim.lose_disk()
        self.muster.beside(self.victim)
        self.muster.starts(self.victim)
        until("the broker has a replica", lambda: self.victim.name in self.muster.voters()["orders"])
        until("the stream has its third copy", lambda: self.victim.evaluate(FILLED_COPIES) == 1)
        until("the stream accepts a message", lambda: self.publishes("events", "last"))
        self.assertIn("old", read_stream_once_served(("127.0.0.1", self.victim.amqp), "events", "last"))
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0 and "not all copies" not in self.status())

    def test_the_queues_of_a_removed_broker_are_empty_elsewhere_when_a_person_has_given_them_up(self):
        queues = {name: SINGLES[name] for name in ("legacy", "single")}
        self.declares(queues)
        until("Muster knows the queues", lambda: all(map(self.is_protected, queues)))
        self.muster.run("configure", "--replicas", "2", "--voters-min", "2")
        self.powers_off()
        self.client = self.first
        removal = ["remove", self.victim.name, "--risk-protected", "--reason", "the machine is broken"]
        # The stream has just founded the coordinator. A member that lagged then counts as behind for some seconds.
        until("the coordinator can spare the broker", lambda: self.muster.run(*removal, "--dry-run", check=False).returncode == 0)
        self.muster.request(*removal, cluster="mq")
        until("RabbitMQ's cluster is without the broker", lambda: self.victim.name not in self.first.peers())
        self.assertEqual({name: self.messages(name) for name in queues}, {name: [] for name in queues})

    def test_a_broker_that_is_removed_after_the_loss_of_its_disk_leaves_the_cluster(self):
        self.muster.run("configure", "--replicas", "2", "--voters-min", "2", "--automation", "observe")
        self.powers_off()
        self.victim.lose_disk()
        self.muster.beside(self.victim)
        until("Muster knows the new disk", lambda: self.muster.events("nodeRefused"))
        self.assert_waits()
        self.muster.request("remove", self.victim.name, cluster="mq")
        until("the removal has ended", lambda: self.muster.node(self.victim)["membership"] == "known")
        # An agent that has missed the removal leaves the last step to a person.
        until("the agent acts or advises", lambda: self.victim.name not in self.first.peers() or ":dismiss(" in self.status())
        if advice := re.search(r"eval '(\w+:dismiss.*?)'`", self.status()):
            self.first.control("eval", advice[1])
        until("RabbitMQ's cluster is without the broker", lambda: self.victim.name not in self.first.peers())

    def test_a_broker_that_is_no_member_and_has_lost_a_queue_returns_by_the_advice(self):
        self.muster.run("configure", "--join", "observe")
        self.victim = self.client = self.cluster.new_broker()
        self.victim.start(self.cluster.brokers)
        self.victim.until_started()
        self.muster.beside(self.victim)
        self.declares({"legacy": {}})
        until("Muster knows the queue", lambda: self.is_protected("legacy"))
        self.victim.kill()
        self.muster.ends(self.victim)
        self.victim.lose_disk()
        self.muster.beside(self.victim)
        until("status names the last copy", lambda: "--risk-group=legacy" in self.status())
        self.muster.request("replace", self.victim.name, "--with", self.victim.name, "--risk-group=legacy", "--reason", "lost", cluster="mq")
        until("status has the advice", lambda: "still has queues" in (status := self.status()) and f"muster add {self.victim.name}" in status)
        self.assertNotIn(":dismiss(", self.status())
        self.muster.request("add", self.victim.name, cluster="mq")
        self.muster.starts(self.victim)
        until("the queue accepts a message", lambda: self.publishes("legacy", "new"))
        until("the cluster is well", lambda: self.muster.run("status", check=False).returncode == 0)

    def test_a_broker_does_not_join_again_before_one_that_has_missed_its_removal_runs(self):
        if not self.first.ask("overview")["rabbitmq_version"].startswith("3.10."):
            self.skipTest("this release has no tables for each broker")
        absent = self.cluster.new_broker()
        absent.start(self.cluster.brokers)
        absent.until_started()
        self.powers_off()
        self.victim.lose_disk()
        absent.kill()
        said = self.muster.beside(self.victim)

        def refusals():
            self.assertFalse((self.victim.folder / "start").exists())
            return said.read_text().count("could never start again")

        until("the start is refused", refusals)
        # What the agent does after a removal.
        self.assertEqual(self.first.evaluate(f'begin {MODULE}, Module:dismiss("{self.victim.name}") end'), "ok")
        earlier = refusals()
        until("the start is still refused", lambda: refusals() > earlier + 1)
        absent.start()
        absent.until_started()
        self.muster.starts(self.victim)
        until("the broker has its replica again", self.is_whole)
        self.assertEqual(len(absent.peers()), 4)

    def test_a_table_that_is_empty_for_a_moment_deletes_no_group(self):
        self.declares({"legacy": {}})
        until("Muster knows the classic queue", lambda: self.is_protected("legacy"))
        # The agent may publish an inventory again after ten seconds.
        time.sleep(10)
        self.assertEqual(self.victim.evaluate(EMPTY_TABLE), 0)
        self.assertTrue(self.is_protected("legacy"))
        self.assertEqual(self.muster.events("groupDeleted"), [])
        for name in ("orders", "legacy"):
            self.first.ask(f"queues/%2F/{name}", method="DELETE")
        until("the queues that are really deleted are gone", lambda: not self.muster.groups() and not self.is_protected("legacy"))
