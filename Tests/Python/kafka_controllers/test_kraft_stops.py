"""Tests permits for real servers of Kafka that are controller and broker."""
import signal

import pytest

from kafka_controllers import test_kraft_controllers
from kafka_controllers.kraft_cluster import Broker

pytestmark = [pytest.mark.step("kafka-real-stops", "controllers"), pytest.mark.kafka]


class PermitTests(test_kraft_controllers.ControllerCase):
    def permit(self, server, *more, code=0):
        done = self.muster.run("permit", server.name, "--name", "test", "--timeout", "5m", *more, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def topics(self, *words):
        return self.kraft.tool("TopicCommand", "--bootstrap-server", self.first.broker, *words)

    def create(self, topic, replicas, *settings):
        self.topics("--create", "--topic", topic, "--replica-assignment", replicas, *(f"--config={each}" for each in settings))

    def write(self, server, topic):
        """Fails unless the write is acknowledged with acks=all."""
        self.kraft.tool("ConsoleProducer", "--sync", "--request-required-acks", "-1", "--bootstrap-server", server.broker, "--topic", topic,
                        given="written\n")

    def silence(self, server):
        """For how many milliseconds the server has not read the log of the controllers, by Kafka's own tool."""
        table = self.kraft.tool("MetadataQuorumCommand", "--bootstrap-controller", self.first.address, "describe", "--replication")
        fetched = {int(row[0]): int(row[4]) for row in map(str.split, table.splitlines()) if row and row[0].isdigit()}
        return max(fetched.values()) - fetched.get(server.number, 0)

    def test_a_permit_follows_the_replicas_that_each_topic_needs(self):
        self.first, second, third = (self.kraft.new(is_broker=True) for _ in range(3))
        plain = Broker(self.kraft)
        for each in self.kraft.controllers:
            # Kafka lists a broker that has failed as in sync for the length of its session. A restarted broker may have to wait
            # for the end of that session, and gives up at the limit of its registration.
            each.more |= {"min.insync.replicas": 2, "broker.session.timeout.ms": 45_000, "replica.lag.time.max.ms": 600_000,
                          "initial.broker.registration.timeout.ms": 200_000}
        plain.format()
        plain.start()
        self.form(self.first, second, third, options=lambda each: ["--kafka-broker", each.broker])
        self.until("all brokers serve", lambda: self.kraft.tool(
            "BrokerApiVersionsCommand", "--bootstrap-server", self.first.broker).count("(id: ") == 4)
        self.create("orders", "2:1:4")
        self.create("logs", "1:2:4", "min.insync.replicas=1")
        self.create("pair", "1:2")
        self.create("single", "1")
        self.write(second, "orders")

        plain.process.send_signal(signal.SIGSTOP)
        self.until("the leader misses the broker", lambda: self.silence(plain) > 3000)
        for habit in ([], ["--risk-protected", "--reason", "as always"]):
            refusal = self.permit(self.first, *habit, code=6)
            self.assertIn("orders-0", refusal)
            self.assertNotIn("logs-0", refusal)

        plain.process.send_signal(signal.SIGCONT)
        self.assertIn("pair-0, single-0 will pause", self.permit(self.first, "--wait"))
        # Kafka knows nothing of the permit, so only Muster's proof can name the partition.
        self.assertIn("orders-0", self.permit(second, code=6))
        self.assertTrue(self.node(self.first)["heldUntil"])

        # The agent does not see the server stopped.
        self.agents[self.first].send_signal(signal.SIGSTOP)
        self.addCleanup(self.agents[self.first].send_signal, signal.SIGCONT)
        self.first.process.terminate()
        self.first.process.wait()
        self.write(second, "orders")
        self.first.start()
        self.until("its broker serves", lambda: self.first.listens(self.first.broker))
        self.write(self.first, "single")
        self.agents[self.first].send_signal(signal.SIGCONT)
        self.muster.run("finish", self.first.name, "--name", "test", "--settle", "0s", "--timeout", "5m")
        self.write(second, "pair")

    def test_a_broker_with_a_topic_that_kafka_hides_from_the_agent_gets_no_permit(self):
        self.first, *others = self.kraft.new(is_broker=True), self.kraft.new(), self.kraft.new()
        for each in self.kraft.controllers:
            each.more |= {"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                          "allow.everyone.if.no.acl.found": "true"}
        # Without a super user, several founders could not elect their first leader.
        self.form(self.first, options=lambda each: ["--kafka-broker", each.broker])
        for each in others:
            each.format("--no-initial-controllers")
            each.start()
            self.start_agent(each)
            self.until(f"{each.name} runs", lambda each=each: each.listens() and self.node(each) and not self.node(each).get("problems"))
            self.request("add", each.name)
            self.until_it_votes(each)
        self.create("salaries", "1")
        rule = "--bootstrap-server", self.first.broker, "--topic", "salaries", "--allow-principal", "User:payroll", "--force"
        self.kraft.tool("AclCommand", "--add", *rule)
        self.until("Kafka hides the topic", lambda: "salaries" not in self.topics("--list"))
        self.assertIn("may not describe the topic salaries", self.permit(self.first, code=6))
        self.kraft.tool("AclCommand", "--remove", *rule)
        self.assertIn("salaries-0 will pause", self.permit(self.first, "--wait"))

    def test_a_broker_whose_partitions_are_unknown_gets_no_permit(self):
        combined, controller, other = self.kraft.new(is_broker=True), self.kraft.new(), self.kraft.new()
        self.form(combined, controller, other)
        self.muster.wait("kafka", "group/controllers=healthy")
        self.assertIn("--kafka-broker", self.permit(combined, code=6))
        self.permit(controller)
