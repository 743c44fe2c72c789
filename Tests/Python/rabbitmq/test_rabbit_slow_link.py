"""Replaces all three brokers and restarts their successors, on a link on which each copy needs minutes. A client judges.

The test runs in a network namespace of its own, whose loopback interface it throttles.
"""
import contextlib
import signal
import subprocess
import sys
import threading
import time
import unittest

import pytest
from fixtures.patience import PATIENCE
from releases import fetching
from runner import apart

from rabbitmq.amqp_reader import read_stream_once_served
from rabbitmq.harness import POLICY, RabbitMuster, record
from rabbitmq.rabbit_cluster import RabbitCluster

pytestmark = [
    pytest.mark.step("rabbitmq-slow-link", "rabbitmq-releases"),
    pytest.mark.apart(namespaces=apart.NETWORK, environment=lambda: fetching.rabbitmq("4.2.5")),
]

QUEUES = ("orders", "events")
# Each queue has 30 MB, so a new broker needs two minutes for both.
RATE, COUNT, SIZE = "4mbit", 500, 60_000
# The seconds that one replacement or restart may take.
LIMIT = 900


def setUpModule():
    apart.require(apart.NETWORK)
    subprocess.run(["ip", "link", "set", "lo", "up", "mtu", "1500"], check=True)


def until(what, fact):
    end = time.monotonic() + LIMIT
    while not fact():
        if time.monotonic() > end:
            raise TimeoutError(what)
        time.sleep(1)
    print(time.strftime("%X"), what, file=sys.stderr)


class Publisher(threading.Thread):
    """A client that publishes to both queues twice a second, for an hour at most, and remembers what was confirmed."""

    def __init__(self, brokers):
        super().__init__(daemon=True)
        self.brokers, self.ends = brokers, threading.Event()
        self.confirmed = {name: [] for name in QUEUES}

    def publish(self, broker, label, size=0):
        for name in QUEUES:
            if broker.publish(name, f"{label} {'x' * size}"):
                self.confirmed[name].append(label)

    def run(self):
        for number in range(7200):
            if self.ends.wait(0.5):
                return
            self.publish(self.brokers[number % len(self.brokers)], f"live-{number}")


@contextlib.contextmanager
def slow_link():
    subprocess.run(["tc", "qdisc", "add", "dev", "lo", "root", "tbf", "rate", RATE, "burst", "64k", "latency", "100ms"], check=True)
    try:
        yield
    finally:
        subprocess.run(["tc", "qdisc", "del", "dev", "lo", "root"], check=True)


class SlowLinkTests(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(RabbitCluster(3))
        self.muster = self.enterContext(RabbitMuster())
        self.muster.environment["MUSTER_CLUSTER"] = "mq"
        self.running = [*self.cluster.brokers]
        first = self.running[0]
        first.declare(["orders"])
        first.ask("queues/%2F/events", {"durable": True, "arguments": {"x-queue-type": "stream"}}, "PUT")
        self.client = Publisher(self.running)
        for number in range(COUNT):
            self.client.publish(first, f"old-{number}", SIZE)
        self.assertEqual([len(each) for each in self.client.confirmed.values()], [COUNT, COUNT])
        for broker in self.running:
            self.muster.beside(broker)
        self.muster.wait("mq", *(f"node/{broker.name}={wish}" for broker in self.running for wish in ("member", "up")))
        self.muster.run("configure", *POLICY, "--replicas", "3", "--lease", "20s", "--observation-age-max", "30s", "--change-limit", "60s")

    def test_three_replacements_and_a_rolling_restart_lose_no_confirmed_message(self):
        self.client.start()
        self.addCleanup(self.client.ends.set)
        with slow_link():
            for old in [*self.running]:
                self.replaces(old)
            for broker in [*self.running]:
                self.restarts(broker)
        self.client.ends.set()
        self.client.join()
        self.assertGreater(min(map(len, self.client.confirmed.values())), COUNT + 100)
        until("the stream accepts the last message", lambda: self.running[0].publish("events", "last"))
        self.assert_has("orders", self.running[0].messages("orders"))
        for broker in self.running:
            self.assert_has("events", read_stream_once_served(("127.0.0.1", broker.amqp), "events", "last"))

    def assert_has(self, name, texts):
        self.assertEqual({*self.client.confirmed[name]} - {text.split()[0] for text in texts}, set())

    def replaces(self, old):
        """Like a script that asks as soon as Muster allows it. The disk of the old broker is destroyed when it is stopped."""
        new = self.cluster.new_broker()
        self.muster.beside(new)
        self.muster.wait("mq", f"node/{new.name}=up")
        self.muster.request("add", new.name, cluster="mq")
        until(f"{old.name} may be removed", lambda: self.muster.run("remove", old.name, "--dry-run", check=False).returncode == 0)
        self.muster.request("remove", old.name, cluster="mq")
        self.muster.starts(new)
        until(f"{old.name} is stopped", (old.folder / "stop").exists)
        self.running[self.running.index(old)] = new
        old.kill()
        self.muster.ends(old)
        old.lose_disk()
        until(f"{new.name} has a replica of the stream", lambda: self.replicas(new) == {each.name for each in self.running})
        self.refuses_while_it_copies(new)

    def replicas(self, broker):
        return {*broker.evaluate(f"maps:get(nodes, amqqueue:get_type_state({record('events')}))")}

    def refuses_while_it_copies(self, new):
        other = next(each for each in self.running if each != new)
        done = self.muster.run("permit", other.name, "--name", "test", check=False)
        copied = sum(path.stat().st_size for path in (new.data / new.name / "stream").glob("*/*.segment"))
        self.assertLess(copied, COUNT * SIZE, "the link is too fast for this test")
        self.assertEqual(done.returncode, 6, done.stdout + done.stderr)
        self.assertIn("events", done.stdout + done.stderr)

    def restarts(self, broker):
        self.muster.run("permit", broker.name, "--name", "test", "--wait", "--timeout", f"{PATIENCE}s")
        broker.signal(signal.SIGTERM)
        broker.process.wait(PATIENCE)
        broker.start()
        broker.until_started()
        self.muster.run("finish", broker.name, "--name", "test", "--settle", "0s", "--timeout", f"{PATIENCE}s")
