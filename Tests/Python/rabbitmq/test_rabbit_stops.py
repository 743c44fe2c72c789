"""Tests which planned stops of real brokers Muster allows. RabbitMQ's own check and its clients judge the answers.

The four brokers keep their metadata in Khepri, and each test leaves them healthy.
"""
import contextlib
import re
import signal
import time
import unittest

import pytest
from fixtures.built import MUSTER
from fixtures.patience import PATIENCE
from releases import fetching

from rabbitmq.harness import POLICY, RabbitMuster, record, until
from rabbitmq.rabbit_cluster import RabbitCluster, name_in_url

pytestmark = [
    pytest.mark.step("rabbitmq-stops", "rabbitmq-releases"),
    pytest.mark.apart(environment=lambda: fetching.rabbitmq("4.2.5")),
]

# Declares about three quorum queues a second, for ten minutes at most, and deletes each one after three seconds.
REPLY_QUEUES = """begin
    Name = fun(Number) -> rabbit_misc:r(<<"/">>, queue, <<"reply", (integer_to_binary(Number))/binary>>) end,
    Delete = fun(Number) -> [catch rabbit_amqqueue:delete(Q, false, false, <<"test">>) || {ok, Q} <- [rabbit_amqqueue:lookup(Name(Number))]] end,
    Next = fun Again(Number) ->
        catch rabbit_amqqueue:declare(Name(Number), true, false, [{<<"x-queue-type">>, longstr, <<"quorum">>}], none, <<"test">>),
        Delete(Number - 12),
        receive stop -> lists:foreach(Delete, lists:seq(1, Number)) after 250 -> Number < 2400 andalso Again(Number + 1) end
    end,
    register(reply_queues, spawn(fun() -> group_leader(whereis(init), self()), Next(1) end)) end"""


def objections(broker):
    """The names of the groups for which RabbitMQ's own check refuses the stop of a broker."""
    return {*broker.evaluate('[maps:get(<<"name">>, Each) || Each <- rabbit_upgrade_preparation:list_with_minimum_quorum_for_cli()]')}


def replicas(broker, name):
    return {*broker.evaluate(f"maps:get(nodes, amqqueue:get_type_state({record(name)}))")}


def coordinator_runs(broker):
    return broker.evaluate("is_pid(whereis(rabbit_stream_coordinator))")


class StopTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(RabbitCluster(4))
        cls.muster = cls.enterClassContext(RabbitMuster())
        cls.muster.environment["MUSTER_CLUSTER"] = "mq"
        cls.brokers = cls.cluster.brokers
        cls.first = cls.brokers[0]
        cls.first.declare(["orders"])
        # A broker is a member for Muster if it has a replica.
        (rest,) = [each for each in cls.brokers if each.name not in replicas(cls.first, "orders")]
        rest.declare(["invoices"])
        for broker in cls.brokers:
            cls.muster.beside(broker)
        cls.muster.wait("mq", *(f"node/{broker.name}={wish}" for broker in cls.brokers for wish in ("member", "up")))
        until("the queues are known", lambda: [len(each) for each in cls.muster.voters().values()] == [3, 3])
        cls.muster.run("configure", *POLICY, "--replicas", "3")

    def setUp(self):
        until("the cluster is well", self.is_well)

    def is_well(self):
        """Whether RabbitMQ could spare each broker, and Muster has nothing to say about it."""
        status = self.muster.run("status", "-o", "json", check=False)
        return (status.returncode == 0 and not re.search("no spare member|is held", status.stdout) and self.muster.is_placed(on=self.brokers)
                and self.are_queues_healthy() and not any(map(objections, self.brokers)))

    def are_queues_healthy(self):
        return all(len(each.get("healthy", [])) == 3 for each in self.muster.groups().values())

    def reporters_of(self, name):
        return {each["node"] for each in self.muster.events("inventoryChanged") if name in each["sentence"]}

    def could_stop(self, broker):
        return self.muster.run("permit", broker.name, "--dry-run", check=False).returncode == 0

    # What operators and clients do

    def asks_to_stop(self, broker, *more):
        """Asks once. The permit is released at the end of the test."""
        self.addCleanup(self.muster.run, "release", broker.name, "--name", "test", check=False)
        return self.muster.run("permit", broker.name, "--name", "test", "--reason", "kernel", *more, check=False)

    def assert_allowed(self, done, *names):
        self.assert_answer(done, True, names)

    def assert_refused(self, done, *names):
        self.assert_answer(done, False, ["refused", *names])

    def assert_answer(self, done, is_allowed, names):
        said = done.stdout + done.stderr
        if (done.returncode == 0) != is_allowed or not all(name in said for name in names):
            self.fail(f"expected {'success' if is_allowed else 'a failure'} with {names}:\n{said}{self.muster.status()}{self.muster.decided()}")

    @contextlib.contextmanager
    def stopped(self, broker):
        broker.signal(signal.SIGTERM)
        broker.process.wait(PATIENCE)
        try:
            until("its agent says so", lambda: re.search(rf"{broker.name}[^:\n]*: the broker does not run", self.muster.status()))
            yield
        finally:
            broker.start()
            broker.until_started()

    @contextlib.contextmanager
    def drained_and_stopped(self, broker):
        """No quorum queue misses the broker meanwhile."""
        self.addCleanup(self.muster.run, "release", broker.name, check=False)
        self.muster.run("drain", broker.name, "--timeout", "5m")
        with self.stopped(broker):
            until("the other brokers have the queues", self.are_queues_healthy)
            yield

    def declares(self, broker, name, **settings):
        """A client of the broker declares a queue, which is deleted at the end of the test."""
        path = f"queues/%2F/{name_in_url(name)}"
        broker.ask(path, {"durable": True, "node": broker.name, **settings}, "PUT")
        self.addCleanup(self.first.evaluate, f"""length([rabbit_amqqueue:delete(Q, false, false, <<"test">>)
            || {{ok, Q}} <- [rabbit_amqqueue:lookup({{resource, <<"/">>, queue, <<"{name}">>}})]])""")

    def declares_stream(self, broker, name):
        """Returns the other two brokers with a replica."""
        self.declares(broker, name, arguments={"x-queue-type": "stream", "x-initial-cluster-size": 3})
        until("the stream works", lambda: broker.publish(name, "first"))
        holders = [each for each in self.brokers if each.name in replicas(broker, name)]
        until("their agents have reported the stream", lambda: {each.name for each in holders} <= self.reporters_of(name))
        # A copy that lagged while the stream was new counts as behind for some seconds.
        until("all copies count", lambda: self.is_well() and all(map(self.could_stop, holders)))
        return [each for each in holders if each != broker]

    def program(self, script):
        """A program for `muster upgrade`."""
        path = self.muster.folder / "upgrade-node"
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)
        return str(path)

    def knows(self, broker, name):
        """Waits until the dry run for a broker names a queue."""
        until(f"Muster knows {name}", lambda: name in self.muster.run("remove", broker.name, "--dry-run", check=False).stdout)

    # RabbitMQ's own groups

    def test_a_second_broker_may_not_stop_while_the_metadata_store_needs_it(self):
        _, second, _, last = self.brokers
        with self.drained_and_stopped(last):
            self.assertIn("rabbitmq_metadata", objections(second))
            for more in ([], ["--risk-protected"], ["--dry-run"]):
                self.assert_refused(self.asks_to_stop(second, *more), "the metadata store would lose its majority")
            self.assertIn("the metadata store has no spare member: it needs 3 of its 4 members, and has 3", self.muster.status())
            self.declares(self.first, "possible")

    def test_a_broker_that_the_stream_coordinator_needs_is_not_removed(self):
        _, _, third, last = self.brokers
        self.declares_stream(self.first, "events")
        # This is what a reset of a broker leaves behind.
        third.evaluate("ra:force_delete_server(coordination, {rabbit_stream_coordinator, node()})")
        self.addCleanup(self.repairs_coordinator, third)
        self.assertIn("rabbit_stream_coordinator", objections(last))
        until("status names it", lambda: "the stream coordinator has no spare member" in self.muster.status())
        self.assertEqual(self.muster.run("status", check=False).returncode, 3)
        for more in ([], ["--risk-protected", "--reason", "habit"]):
            self.assert_refused(self.muster.run("remove", last.name, *more, check=False), "the stream coordinator would lose its majority")
        self.assertFalse((last.folder / "stop").exists())
        self.assertTrue(self.first.publish("events", "from a new client"))
        # The advice helps.
        advice = until("status has an advice", lambda: re.search(r"run `rabbitmqctl eval '(.*?)'` on its machine", self.muster.status()))
        third.control("eval", advice[1])
        until("the broker is a member again", lambda: coordinator_runs(third))

    def repairs_coordinator(self, broker):
        """For the tests that follow one that has failed."""
        if not coordinator_runs(broker):
            self.first.evaluate(f"rabbit_stream_coordinator:forget_node('{broker.name}')")

    def test_rabbitmq_has_a_veto_where_the_proof_sees_nothing(self):
        """A queue has three healthy voters and a member without a vote, which RabbitMQ's check counts as a missing voter."""
        self.muster.run("configure", "--placement", "observe")
        self.addCleanup(self.muster.run, "configure", "--placement", "act")
        members = replicas(self.first, "orders")
        (other,) = [each for each in self.brokers if each.name not in members]
        victim = next(each for each in self.brokers if each.name in members)
        member = f"""<<"/">>, <<"orders">>, '{other.name}'"""
        self.assertEqual(self.first.evaluate(f"rabbit_quorum_queue:add_member({member}, non_voter, 60000)"), "ok")
        self.addCleanup(self.first.evaluate, f"rabbit_quorum_queue:delete_member({member}) =:= ok")
        until("RabbitMQ objects", lambda: "orders" in objections(victim))
        self.assert_refused(self.asks_to_stop(victim), "vetoed", "the quorum queue orders would lose its majority")

    # Pauses and losses

    def test_a_refusal_names_the_stream_beside_the_classic_queue_and_the_flag_does_not_cover_it(self):
        replica, _ = self.declares_stream(self.first, "events")
        self.declares(self.first, "jobs")
        with self.drained_and_stopped(replica):
            until("RabbitMQ objects", lambda: "events" in objections(self.first))
            harm = "the stream events would lose its majority"
            self.assert_refused(self.asks_to_stop(self.first), harm, "the classic queue jobs")
            others = ["--risk-group", "metadata store", "--risk-group", "stream coordinator"]
            self.assert_refused(self.asks_to_stop(self.first, "--risk-protected", *others), harm)
            self.assert_allowed(self.asks_to_stop(self.first, "--risk-group", "events", *others, "--dry-run"))
            until("the stream accepts messages", lambda: self.first.publish("events", "later"))

    def test_a_durable_classic_queue_pauses_and_reply_queues_need_no_flag(self):
        broker = self.brokers[1]
        self.declares(broker, "jobs")
        self.declares(broker, "answers", durable=False, auto_delete=True)
        broker.evaluate("""element(1, rabbit_amqqueue:declare({resource, <<"/">>, queue, <<"private">>}, false, false, [],
            whereis(rabbit_sup), <<"test">>))""")
        self.assertTrue(broker.publish("jobs", "kept"))
        self.knows(broker, "jobs")
        self.assert_allowed(self.asks_to_stop(broker), "the classic queue jobs will pause")
        with self.stopped(broker):
            self.assertTrue(until("the quorum queue works", lambda: self.first.publish("orders", "meanwhile")))
        self.assertEqual(self.first.messages("jobs"), ["kept"])

    def test_a_durable_classic_queue_with_a_transient_message_is_a_loss(self):
        broker = self.brokers[1]
        self.declares(broker, "mixed")
        self.knows(broker, "mixed")
        self.assert_allowed(self.asks_to_stop(broker), "the classic queue mixed will pause")
        self.muster.run("release", broker.name, "--name", "test")
        self.assertTrue(broker.publish("mixed", "kept") and broker.publish("mixed", "dropped", is_persistent=False))
        self.assert_refused(self.asks_to_stop(broker), "the transient-message queue mixed would lose its data", "--risk-protected")
        self.assert_allowed(self.asks_to_stop(broker, "--risk-protected"), "the transient-message queue mixed")
        with self.stopped(broker):
            self.assertTrue(until("the quorum queue works", lambda: self.first.publish("orders", "meanwhile")))
        self.assertEqual(self.first.messages("mixed"), ["kept"])

    def test_a_queue_in_memory_is_a_loss_as_long_as_its_broker_runs(self):
        broker = self.brokers[2]
        self.declares(broker, "cache", durable=False)
        self.assertTrue(broker.publish("cache", "lost"))
        self.assert_refused(self.asks_to_stop(broker), "the non-durable queue cache", "--risk-protected")
        self.assert_allowed(self.asks_to_stop(broker, "--risk-protected"))
        with self.stopped(broker):
            self.assertNotIn("refused (protectedCopy", self.muster.run("remove", broker.name, "--dry-run", check=False).stdout)
        self.assertNotIn("cache", [each["name"] for each in self.first.ask("queues?disable_stats=true&columns=name")])

    def test_status_keeps_naming_a_queue_whose_only_member_does_not_run(self):
        self.declares(self.first, "one", arguments={"x-queue-type": "quorum", "x-quorum-initial-group-size": 1})
        until("Muster knows the queue", lambda: "one" in self.muster.groups())
        member = f"amqqueue:get_pid({record('one')})"
        self.first.evaluate(f"ra:stop_server(quorum_queues, {member})")
        self.addCleanup(self.first.evaluate, f"ra:restart_server(quorum_queues, {member})")
        until("status names the queue", lambda: "group one has lost its majority" in self.muster.status())
        # Longer than a report counts.
        time.sleep(12)
        self.assertIn("group one has lost its majority", self.muster.status())

    # What does not close the gate

    def test_a_broker_may_stop_while_rabbitmq_reconciles(self):
        def switch(value):
            for broker in self.brokers:
                broker.evaluate(f"application:set_env(rabbit, quorum_membership_reconciliation_enabled, {value})")

        switch("true")
        self.addCleanup(switch, "false")
        until("Muster changes no queue", lambda: "unusable" in self.muster.groups()["orders"])
        broker = next(each for each in self.brokers if each.name in replicas(self.first, "orders"))
        self.assertEqual(objections(broker), set())
        self.assert_allowed(self.asks_to_stop(broker))

    def test_brokers_are_upgraded_while_clients_declare_and_delete_quorum_queues(self):
        def ends():
            self.first.evaluate("reply_queues ! stop")
            until("the reply queues are gone", lambda: {*self.muster.voters()} == {"orders", "invoices"})

        # RabbitMQ's check objects to a queue while one of its replicas moves.
        self.muster.run("configure", "--placement", "observe")
        self.addCleanup(self.muster.run, "configure", "--placement", "act")
        self.first.evaluate(REPLY_QUEUES)
        self.addCleanup(ends)
        until("there are reply queues", lambda: sum(name.startswith("reply") for name in self.muster.voters()) > 5)
        self.assert_allowed(self.asks_to_stop(self.brokers[1]))
        self.muster.run("release", self.brokers[1].name, "--name", "test")
        self.upgrades(self.brokers[1:3])

    def upgrades(self, brokers):
        """The program of `muster upgrade` tells the test to restart a broker, and ends when the test has done so."""
        order = self.muster.folder / "restart"
        program = self.program(f'echo "$MUSTER_NODE" >{order}.new; mv {order}.new {order}; while [ -e {order} ]; do sleep 0.2; done')
        words = ["upgrade", *(each.name for each in brokers), "--id", "replies", "--run", program, "--settle", "2s"]
        self.muster.start("upgrade", [MUSTER, *words])
        upgrade, left = self.muster.processes[-1], {each.name: each for each in brokers}
        self.addCleanup(upgrade.terminate)
        while until("the upgrade goes on", lambda: order.exists() or upgrade.poll() is not None) and order.exists():
            with self.stopped(left.pop(order.read_text().strip())):
                until("the queue accepts messages", lambda: self.first.publish("orders", "during the upgrade"))
            order.unlink()
        self.assertEqual((upgrade.returncode, left), (0, {}), (self.muster.folder / "upgrade.txt").read_text())

    def test_a_broker_that_is_cut_off_may_be_restarted(self):
        broker, _ = self.declares_stream(self.first, "events")
        # With another cookie for each of them, no connection comes back before the restart.
        broker.evaluate("[begin erlang:set_cookie(Node, cut_off), erlang:disconnect_node(Node) end || Node <- nodes()]")
        try:
            until("the others work without it", lambda: self.first.publish("events", "later") and self.first.publish("orders", "later"))
            until("Muster has its view", lambda: "events" in self.muster.status() or "no spare member" in self.muster.status())
            # Until the other agents have reported the cut, Muster has to believe the broker that misses all other copies.
            until("the others have contradicted it", lambda: self.could_stop(broker))
            self.assert_allowed(self.asks_to_stop(broker), "reaches only 1 of RabbitMQ's 4 brokers")
            self.assertNotIn("lost its majority", self.muster.status())
            self.assert_refused(self.asks_to_stop(self.first))
        finally:
            broker.kill()
            broker.start()
            broker.until_started()

    # The command upgrade

    def test_an_upgrade_does_not_begin_during_a_memory_alarm(self):
        broker, ran = self.brokers[-1], self.muster.folder / "ran"
        broker.evaluate("vm_memory_monitor:set_vm_memory_high_watermark(0)")
        self.addCleanup(broker.evaluate, "vm_memory_monitor:set_vm_memory_high_watermark(0.6)")
        for each in self.brokers:
            self.addCleanup(self.muster.run, "release", each.name, check=False)
        until("status names the alarm", lambda: "memory alarm blocks publishers" in self.muster.status())
        done = self.muster.run("upgrade", "--id", "alarm", "--timeout", "10s", "--run", self.program(f"touch {ran}"), check=False)
        self.assertFalse(ran.exists(), done.stdout + done.stderr)
        self.assert_answer(done, False, ["memory alarm blocks publishers"])

    def test_the_dry_run_of_an_upgrade_foresees_a_refusal(self):
        broker = self.brokers[-1]
        self.declares(broker, "cache", durable=False)
        self.declares(broker, "jobs")
        self.knows(broker, "jobs")
        done = self.muster.run("upgrade", "--id", "dry", "--run", self.program("true"), "--dry-run", check=False)
        self.assert_answer(done, False, ["the non-durable queue cache"])
