"""Tests with real brokers on Mnesia that neither a permit nor an advice loses a queue after a partition. RabbitMQ's clients judge."""
import pathlib
import re
import signal
import subprocess
import unittest

import pytest
from fixtures.patience import PATIENCE

from rabbitmq.amqp_reader import read_stream_once_served
from rabbitmq.harness import POLICY, RabbitMuster, is_old, until
from rabbitmq.rabbit_cluster import RabbitCluster, program
from rabbitmq.test_rabbit_unit import may_start

pytestmark = pytest.mark.step("rabbitmq-partitions", "rabbitmq")

REFUSED = 6
# With this option, only the check of the agent can refuse.
RECKLESS = "--risk-group=*"
RECONNECTION = "[erlang:set_cookie(Node, erlang:get_cookie()) || Node <- mnesia:system_info(db_nodes)]"
# Makes a file of Mnesia look as if its broker had failed in the middle of this broker's join.
HALF_JOIN = """begin {ok, File} = dets:open_file(other, [{file, "%s"}, {keypos, 2}]), [{schema, schema, Old}] = dets:lookup(File, schema),
    New = #{ram_copies => [node()], disc_copies => proplists:get_value(disc_copies, Old) -- [node()], version => {{3, 0}, []}},
    dets:insert(File, {schema, schema, [{Key, maps:get(Key, New, Value)} || {Key, Value} <- Old]}), dets:close(File) end"""
# Leaves what a partition can leave of an election: the record of the stream still names a former writer, on this broker.
FORMER_WRITER = """begin Ended = spawn(fun() -> ok end),
    Update = fun() -> rabbit_amqqueue:update({resource, <<"/">>, queue, <<"events">>}, fun(Q) -> amqqueue:set_pid(Q, Ended) end) end,
    rabbit_misc:execute_mnesia_transaction(Update), 1 end"""


class PartitionTests(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(RabbitCluster(3))
        self.muster = self.enterContext(RabbitMuster())
        self.muster.environment["MUSTER_CLUSTER"] = "mq"
        self.first, self.second, self.victim = self.cluster.brokers
        self.first.declare(["orders"], size=None)
        for broker in self.cluster.brokers:
            self.muster.beside(broker)
        until("the queue has its members", lambda: self.healthy() == 3)
        self.muster.run("configure", *POLICY, "--replicas", "3", "--automation", "observe")

    def healthy(self):
        is_listed = self.muster.run("groups", check=False).returncode == 0
        return is_listed and len(self.muster.groups().get("orders", {}).get("healthy", []))

    def cuts(self):
        """With another cookie for each of the others, no connection comes back."""
        self.victim.evaluate("[begin erlang:set_cookie(Node, cut_off), erlang:disconnect_node(Node) end || Node <- nodes()]")
        until("the others go on without it", lambda: self.healthy() == 2)

    def repairs_network(self):
        self.victim.evaluate(RECONNECTION)
        until("the queue has its members", lambda: self.healthy() == 3)

    def declares(self, broker, name, **arguments):
        """The queue gets one message, which is the name of the broker."""
        broker.ask(f"queues/%2F/{name}", {"durable": True, "node": broker.name, "arguments": arguments}, "PUT")
        until(f"{name} confirms a message", lambda: broker.publish(name, broker.name))

    def names(self, text):
        """Waits until the status has the text, and returns the status."""
        return until(f"status says: {text}", lambda: text in (status := self.muster.status()) and status)

    def asks_to_stop(self, broker, *more):
        return self.muster.run("permit", broker.name, "--name", "test", "--timeout", "5m", "--reason", "partition", *more, check=False)

    def assert_refused(self, broker, text, *more):
        answer = self.asks_to_stop(broker, *more)
        said = " ".join((answer.stdout + answer.stderr).split())
        self.assertEqual(answer.returncode, REFUSED, said)
        self.assertIn(text, said)
        return said

    def follows(self, advice):
        """Runs the commands of an advice that are for the broker that is cut off."""
        for line in re.findall(rf"`rabbitmqctl -n {self.victim.name} ([^`]+)`", advice):
            self.victim.control(*line.split())

    def stops(self, broker):
        broker.signal(signal.SIGTERM)
        broker.process.wait(PATIENCE)

    def restarts_with_permit(self, broker):
        answer = self.asks_to_stop(broker, "--wait")
        self.assertEqual(answer.returncode, 0, answer.stdout + answer.stderr)
        self.stops(broker)
        broker.start()
        broker.until_started()
        self.muster.run("finish", broker.name, "--name", "test", "--settle", "0s", "--timeout", "5m")

    def test_the_advice_ends_a_partition_and_loses_no_message(self):
        self.declares(self.victim, "older")
        self.declares(self.victim, "events", **{"x-queue-type": "stream", "x-initial-cluster-size": 3})
        self.cuts()
        self.declares(self.victim, "newer")
        for broker in (self.first, self.victim):
            self.declares(broker, "twin")
        until("the stream has a new writer", lambda: self.first.publish("events", "later"))
        self.assert_refused(self.victim, "Repair the network first", RECKLESS)

        self.repairs_network()
        self.names("queues of its own, such as newer twin;")
        self.assert_refused(self.victim, "the classic queues newer, twin would lose their data", RECKLESS)
        self.assert_refused(self.first, "Restart the other side first", RECKLESS)
        for name in ("newer", "twin"):
            self.assertEqual(self.victim.messages(name), [self.victim.name])
            self.victim.control("delete_queue", name)

        advice = self.names("suspend_listeners")
        self.assert_refused(self.victim, "clients can still declare some", RECKLESS)
        self.follows(advice)
        self.names(f"`muster permit {self.victim.name} --name repair")
        answer = self.asks_to_stop(self.victim, "--wait")
        self.assertEqual(answer.returncode, 0, answer.stdout + answer.stderr)
        with self.assertRaises(OSError):
            self.declares(self.victim, "late")

        self.stops(self.victim)
        self.assertTrue(may_start(self.victim.environment()))
        self.victim.start()
        self.victim.until_started()
        self.muster.run("finish", self.victim.name, "--name", "test", "--settle", "0s", "--timeout", "5m")
        until("status is well", lambda: self.muster.run("status", check=False).returncode == 0)
        self.assertEqual([self.second.messages(name) for name in ("older", "twin")], [[self.victim.name], [self.first.name]])

    def test_a_stream_whose_record_names_a_former_writer_has_all_its_copies(self):
        # No agent sees the stream with a true record.
        for broker in self.cluster.brokers:
            self.muster.ends(broker)
        self.declares(self.first, "events", **{"x-queue-type": "stream", "x-initial-cluster-size": 3})
        self.victim.evaluate(FORMER_WRITER)
        for broker in self.cluster.brokers:
            self.muster.beside(broker)
        until("each agent has reported the stream",
              lambda: len({each["node"] for each in self.muster.events("inventoryChanged") if "events" in each["sentence"]}) == 3)

        answer = self.asks_to_stop(self.victim, "--wait")
        self.assertEqual(answer.returncode, 0, answer.stdout + answer.stderr)
        self.stops(self.victim)
        until("the other copies confirm a message", lambda: self.first.publish("events", "later"))

    def test_a_broker_whose_mnesia_has_ended_is_no_side_and_gets_its_restart(self):
        self.declares(self.second, "kept")
        self.cuts()
        self.repairs_network()
        self.second.evaluate("mnesia:stop()")
        self.assertIn(f"`muster permit {self.second.name} --name repair", self.names("Mnesia has ended"))
        self.assertNotIn(f"{self.first.name}: a partition", self.names(f"{self.victim.name} suspend_listeners"))
        self.restarts_with_permit(self.second)
        self.assertEqual(self.second.messages("kept"), [self.second.name])

    def test_sides_that_a_restart_has_linked_stay_two_sides(self):
        self.cuts()
        owners = {"left": self.first, "right": self.victim}
        for name, broker in owners.items():
            self.declares(broker, name)
        self.repairs_network()
        self.names("queues of its own, such as right")
        # New agents have not seen the partition, and both sides have equally many queues.
        for broker in self.cluster.brokers:
            self.muster.ends(broker)
            for note in broker.data.rglob("muster-split"):
                note.unlink()
        self.stops(self.second)
        self.second.start()
        self.second.until_started()
        self.assertEqual(len(self.first.evaluate("mnesia:system_info(running_db_nodes)")), 3)
        # Without RabbitMQ's list of partitions, only the queues show the sides.
        for broker in owners.values():
            broker.evaluate("exit(whereis(rabbit_node_monitor), kill)")
        for broker in self.cluster.brokers:
            self.muster.beside(broker)

        # Mnesia chooses the side from which the restarted broker copies.
        name = re.search(r"without merging them, and it has queues of its own, such as (\w+)", self.names("without merging"))[1]
        until("the queue has its members", lambda: self.healthy() == 3)
        for broker in self.cluster.brokers:
            self.assert_refused(broker, "has other metadata", RECKLESS)
        self.victim = owners.pop(name)
        self.assertEqual(self.victim.messages(name), [self.victim.name])
        self.victim.control("delete_queue", name)
        self.follows(self.names("suspend_listeners"))
        self.restarts_with_permit(self.victim)
        until("status is well", lambda: self.muster.run("status", check=False).returncode == 0)
        ((name, owner),) = owners.items()
        self.assertEqual(self.victim.messages(name), [owner.name])

    def test_a_broker_that_reaches_nobody_stops_only_if_its_queues_are_given_up(self):
        self.cuts()
        self.declares(self.victim, "newer")
        self.follows(self.assert_refused(self.victim, "Repair the network first", RECKLESS))
        self.assert_refused(self.victim, "the classic queue newer would lose its data")

        until("a dry run knows it too", lambda: self.asks_to_stop(self.victim, "--dry-run").returncode == REFUSED)
        self.muster.ends(self.victim)
        self.muster.wait("mq", f"node/{self.victim.name}=down")
        self.assert_refused(self.victim, "the classic queue newer would lose its data")
        answer = self.asks_to_stop(self.victim, "--risk-group", "newer", "--risk-group", "metadata store")
        self.assertEqual(answer.returncode, 0, answer.stdout + answer.stderr)

    def test_a_broker_that_is_cut_off_with_its_agent_gets_no_permit(self):
        self.muster.ends(self.victim)
        self.cuts()
        self.declares(self.victim, "newer")
        self.muster.wait("mq", f"node/{self.victim.name}=down")
        self.assert_refused(self.victim, "while the agent is away", "--risk-protected")
        self.victim.evaluate(RECONNECTION)
        self.names("do not restart its broker")
        self.muster.beside(self.victim)
        self.names("queues of its own, such as newer")

    def test_the_queues_of_a_broker_that_hangs_and_dies_can_be_saved(self):
        self.cuts()
        self.declares(self.victim, "newer")
        self.repairs_network()
        self.names("queues of its own, such as newer")
        self.victim.signal(signal.SIGSTOP)
        self.assertIn("block its connections", self.names("the broker does not work"))
        self.assert_refused(self.victim, "the classic queue newer would lose its data")

        self.victim.kill()
        self.saves_newer()

    def test_no_start_app_is_advised_to_a_broker_with_queues_of_its_own(self):
        self.cuts()
        self.declares(self.victim, "newer")
        self.repairs_network()
        self.names("queues of its own, such as newer")
        self.victim.control("stop_app")
        advice = self.names("RabbitMQ is stopped")
        self.assertIn("block its connections", advice)
        self.assertNotIn("start_app", advice)

    def test_the_queues_of_a_machine_that_loses_power_during_a_partition_can_be_saved(self):
        self.cuts()
        self.declares(self.victim, "newer")
        self.names("may not know its queues such as newer.")
        self.muster.ends(self.victim)
        self.victim.kill()
        self.assertFalse(may_start(self.victim.environment()))
        self.names(f"do not simply start {self.victim.name}")
        self.muster.beside(self.victim)
        self.saves_newer()

    def declares_on_larger_side(self):
        self.cuts()
        self.declares(self.first, "newer", **{"x-queue-type": "quorum"})
        until("Muster knows the queue", lambda: "newer" in self.muster.groups())
        self.repairs_network()
        self.names(f"{self.victim.name} suspend_listeners")

    def test_a_broker_of_the_larger_side_returns_to_that_side(self):
        self.declares_on_larger_side()
        until("the agent has noted the queue", lambda: not may_start(self.second.environment()))
        self.second.kill()
        self.assertIn(f"all brokers except {self.first.name}.", self.names("the broker does not run"))
        self.victim.evaluate(f"erlang:set_cookie('{self.second.name}', cut_off)")
        self.second.start()
        self.second.until_started()
        self.victim.evaluate(RECONNECTION)
        until("the queue confirms a message", lambda: self.second.publish("newer", "later"))
        self.assertEqual({*self.second.messages("newer")}, {self.first.name, "later"})
        self.assertNotIn("groupDeleted", self.muster.run("log").stdout)

    def test_a_queue_that_only_a_third_side_lacks_is_not_to_be_deleted(self):
        self.declares_on_larger_side()
        third, self.victim = self.victim, self.second
        self.cuts()
        self.repairs_network()
        self.assertNotIn("delete_queue", self.names(f"A third side, with {third.name}"))

    def saves_newer(self):
        """Follows the advice for a stopped broker with a queue of its own."""
        advice = self.names("the broker does not run")
        self.assertIn("block its connections", advice)
        self.assertFalse(may_start(self.victim.environment()))
        self.assertNotEqual(self.asks_to_stop(self.victim, "--dry-run").returncode, 0)
        pathlib.Path(re.search("`touch ([^`]+)`", advice)[1]).touch()
        self.assertTrue(may_start(self.victim.environment()))
        for broker in (self.first, self.second):
            broker.evaluate(f"erlang:set_cookie('{self.victim.name}', cut_off)")
        self.victim.start()
        self.victim.until_started()
        self.assertEqual(self.victim.messages("newer"), [self.victim.name])

    def test_a_broker_that_has_seen_half_a_join_returns_with_its_messages(self):
        self.muster.ends(self.victim)
        self.muster.environment["RABBITMQ_LOG_BASE"] = self.victim.environment()["RABBITMQ_LOG_BASE"]
        self.muster.beside(self.victim)
        self.declares(self.victim, "jobs")
        self.victim.evaluate("mnesia:dump_log()")
        self.stops(self.victim)
        schema = self.victim.data / self.victim.name / "schema.DAT"
        self.first.evaluate(HALF_JOIN % schema)
        self.victim.start()

        self.names(f"replace its file {schema}")
        self.victim.kill()
        schema.write_bytes((self.second.data / self.second.name / "schema.DAT").read_bytes())
        self.victim.start()
        self.victim.until_started()
        self.assertEqual(self.victim.messages("jobs"), [self.victim.name])
        until("status is well", lambda: self.muster.run("status", check=False).returncode == 0)

    def test_brokers_that_wait_for_a_lost_disk_return_by_the_advice(self):
        self.declares(self.second, "jobs")
        for broker in self.cluster.brokers:
            self.stops(broker)
        self.muster.ends(self.victim)
        for broker in (self.first, self.second):
            broker.start()
        self.assertIn("run `rabbitmqctl force_boot` there", self.names(f"probably waits for {self.victim.name}"))
        self.second.kill()
        subprocess.run([program("rabbitmqctl"), "force_boot"], env=self.second.environment(), check=True, timeout=PATIENCE)
        self.second.start()
        for broker in (self.second, self.first):
            broker.until_started()
        self.assertEqual(self.second.messages("jobs"), [self.second.name])
        until("the queue has a majority", lambda: self.healthy() == 2)

    def test_two_stream_coordinators_become_one_by_the_advice(self):
        if not is_old(self.first):
            self.skipTest("later releases found no second coordinator")
        single = {"x-queue-type": "stream", "x-initial-cluster-size": 1}
        self.cuts()
        self.declares(self.first, "events", **single)
        self.declares(self.victim, "founding", **single)
        self.victim.control("delete_queue", "founding")
        self.repairs_network()
        # RabbitMQ forgets the partition with that process, and the agent must not.
        self.victim.evaluate("exit(whereis(rabbit_node_monitor), kill)")
        self.declares(self.victim, "newer")
        self.names("queues of its own, such as newer")
        self.stops(self.victim)
        self.victim.start()
        self.victim.until_started()
        self.declares(self.victim, "other", **single)

        self.assertNotIn("restore_streams", self.names("two stream coordinators"))
        for function in ("unite_coordinators", "restore_streams"):
            node, call = re.search(rf"`rabbitmqctl -n (\S+) eval '(\w+:{function}.*?)'`", self.names(function)).groups()
            next(each for each in self.cluster.brokers if each.name == node).control("eval", call)
        until("status is well", lambda: self.muster.run("status", check=False).returncode == 0)
        for name, broker in (("events", self.first), ("other", self.victim)):
            until(f"{name} confirms a message", lambda name=name, broker=broker: broker.publish(name, "last"))
            self.assertIn(broker.name, read_stream_once_served(("127.0.0.1", broker.amqp), name, "last"))

    def test_status_is_not_well_while_rabbitmq_counts_a_stopped_broker_without_queues(self):
        spare = self.cluster.new_broker()
        spare.start(self.cluster.brokers)
        spare.until_started()
        self.stops(spare)
        self.names(f"counts the server {spare.name}")
        self.assertEqual(self.muster.run("status", check=False).returncode, 3)

        spare.lose_disk()
        self.muster.beside(spare)
        self.names(f"`muster add {spare.name}")
        self.muster.run("add", spare.name, "--timeout", "5m")
        self.names(f"{spare.name} has a new disk")
        self.assertEqual(self.muster.run("status", check=False).returncode, 3)
        self.muster.run("configure", "--automation", "act")
        self.muster.starts(spare)
        until("status is well", lambda: self.muster.run("status", check=False).returncode == 0)
