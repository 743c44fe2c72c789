"""A list of members on a broker that freezes, crashes, or loses the topic `members`."""
import itertools
import json
import subprocess
import time
import uuid

import pytest
from confluent_kafka.admin import NewTopic
from fixtures.patience import PATIENCE, wait_for
from lifecycle.orders import Orders

from kafka_log.brokers import Brokers, Sender, Ticker

pytestmark = [pytest.mark.step("kafka-list-outages", "kafka"), pytest.mark.kafka]

# In seconds. The outage is longer than a session in the group of managers, and than three leases.
LEASE, DELAY, OUTAGE = 3, 12, 10


@pytest.fixture(scope="module")
def own_broker():
    brokers = Brokers(1)
    yield brokers
    brokers.end()


@pytest.fixture
def broker(own_broker):
    yield own_broker
    own_broker.mend()


class Service(Orders):
    """A list without data, whose nodes publish with a Kafka client."""

    def __init__(self, broker: Brokers, *policy: str) -> None:
        super().__init__("--sync", "none", *policy, kafka=broker.servers)
        self.servers = broker.servers
        self.sender = Sender(self)

    def add_manager(self, name: str) -> subprocess.Popen[bytes]:
        self.start(name, [self.program, "manager"])
        wait_for(f"the {name} manager works", lambda: "works on partition" in (self.folder / f"{name}.txt").read_text())
        return self.processes[-1]

    def send(self, kind: str, *nodes: str) -> None:
        for node in nodes:
            event = {"specversion": "1.0", "id": uuid.uuid4().hex, "source": "/orders", "type": f"muster.{kind}.v1",
                     "data": {"cluster": "orders", "node": node}}
            self.sender.send(event, "heartbeats" if kind == "heartbeat" else "events")

    def read(self, topic: str) -> list[dict]:
        """The values of a topic, in the order of the log."""
        command = ["kcat", "-C", "-b", self.servers, "-t", f"{self.prefix}.{topic}", "-e", "-q"]
        return [json.loads(line) for line in subprocess.check_output(command, timeout=PATIENCE).splitlines()]

    def published_members(self) -> set[str]:
        """The members according to the last record of each node, which compaction keeps."""
        return {node for node, view in {each["node"]: each for each in self.read("members")}.items() if "memberSince" in view}


def freeze(broker: Brokers) -> float:
    """Returns a time at which the outage had not ended yet, as `crash` does."""
    broker.pause(1)
    time.sleep(OUTAGE)
    end = time.time()
    broker.go_on(1)
    return end


def crash(broker: Brokers) -> float:
    broker.kill(1)
    time.sleep(OUTAGE)
    end = time.time()
    broker.start(1)
    broker.wait()
    return end


@pytest.mark.parametrize("outage", [freeze, crash])
def test_an_outage_is_no_silence_and_restarts_a_removal_delay(broker, outage):
    living = ["n1", "n2", "n3"]
    with Service(broker, "--lease", f"{LEASE}s", "--heartbeat-interval", "1s", "--removal-delay", f"{DELAY}s") as service:
        service.send("nodeUp", *living, "n4")
        service.wait("orders", "node/n4=member")
        with Ticker(0.5, lambda: service.send("heartbeat", *living)):
            # Reading a busy topic to its end can take longer than the delay.
            wait_for("the nodes are heard", lambda: {each["data"]["node"] for each in service.read("heartbeats") if "data" in each} == set(living))
            service.send("nodeDown", "n4")
            wait_for("the delay runs", lambda: any("removalDue" in view for view in service.read("members")))
            end = outage(broker)
            wait_for("n4 is removed", lambda: service.published_members() == set(living))
            views = service.read("members")
        assert {view["liveness"] for view in views if view["node"] in living} == {"up"}
        removed = next(view for view in views if view["membership"] == "removed")
        assert int(removed["at"]) / 1000 >= end + DELAY
        # Only the manager's own records show now that the log works.
        wait_for("silence counts again", lambda: all(node["status"] != "up" for node in service.ask("nodes")["nodes"]))
        assert service.read("quarantine") == []


@pytest.mark.parametrize("outage", [freeze, crash])
def test_versions_keep_their_order_through_an_outage_and_hand_overs(broker, outage):
    with Service(broker) as service:
        second = service.add_manager("second")
        numbers = itertools.count(1)
        with Ticker(0.01, lambda: service.send("nodeUp", f"n{next(numbers)}")):
            service.wait("orders", "node/n50=member")
            outage(broker)
            # Whichever manager has the list hands it over.
            service.add_manager("third")
            for manager in service.current, second:
                manager.terminate()
                assert manager.wait(PATIENCE) == 0
        count = next(numbers) - 1
        service.sender.wait()
        wait_for("all are members", lambda: len(service.published_members()) == count)
        wait_for("all are announced", lambda: len({each["version"] for each in service.read("commands")}) == count)
        assert list(dict.fromkeys(int(each["version"]) for each in service.read("commands"))) == list(range(1, count + 1))
        versions = [int(view["version"]) for view in service.read("members")]
        assert versions == sorted(versions)


@pytest.mark.parametrize("newcomers", [[], ["n4"]], ids=["idle", "busy"])
def test_a_recreated_topic_members_is_filled_again(broker, newcomers):
    nodes = ["n1", "n2", "n3"]
    with Service(broker) as service:
        service.send("nodeUp", *nodes)
        wait_for("the topic is whole", lambda: service.published_members() == set(nodes))
        name = f"{service.prefix}.members"
        settings = {"cleanup.policy": "compact", "message.timestamp.type": "LogAppendTime"}
        count = len(broker.partitions(name))
        broker.admin.delete_topics([name])[name].result(PATIENCE)
        broker.admin.create_topics([NewTopic(name, count, 1, config=settings)])[name].result(PATIENCE)
        broker.partitions(name)
        service.send("nodeUp", *newcomers)
        wait_for("the topic is whole again", lambda: service.published_members() == {*nodes, *newcomers})
        assert service.current.poll() is None


def test_a_manager_does_not_wait_for_a_dead_broker_when_it_stops(broker):
    with Service(broker) as service:
        service.join("n1")
        broker.kill(1)
        service.current.terminate()
        # At the time limit of a stop, the exit code is 1.
        assert service.current.wait(PATIENCE) == 0
        assert "stops without a checkpoint" in (service.folder / "manager.txt").read_text()
