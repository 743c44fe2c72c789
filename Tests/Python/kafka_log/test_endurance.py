"""Nodes come and go for ten minutes, while the operators of three secure brokers do their usual work."""
import json
import subprocess
import time
import uuid

import pytest
from fixtures.patience import wait_for

from kafka_log.brokers import Sender, Ticker
from kafka_log.secure_brokers import SecureBrokers
from kafka_log.tenant import Tenant

pytestmark = [pytest.mark.step("kafka-endurance", "kafka-production"), pytest.mark.kafka, pytest.mark.timeout(1800)]


class Workers:
    """Twenty nodes stay, and send heartbeats. Others join in turn, and then leave or die."""

    def __init__(self, sender: Sender) -> None:
        self.sender, self.ticks = sender, 0
        self.living: list[str] = []
        self.ended: dict[str, float] = {}
        self.are_changing = True
        for number in range(20):
            self.start(f"steady{number}")

    def send(self, kind: str, node: str) -> None:
        event = {"specversion": "1.0", "id": uuid.uuid4().hex, "source": "/workers", "type": f"muster.{kind}.v1",
                 "data": {"cluster": "orders", "node": node}}
        self.sender.send(event, "heartbeats" if kind == "heartbeat" else "events")

    def start(self, node: str) -> None:
        self.living.append(node)
        self.send("nodeUp", node)

    def tick(self) -> None:
        self.ticks += 1
        for node in self.living:
            self.send("heartbeat", node)
        if not self.are_changing or self.ticks % 5:
            return
        self.start(f"guest{self.ticks}")
        if len(self.living) > 26:
            node = self.living.pop(20)
            self.ended[node] = time.time()
            if self.ticks % 2:
                self.send("nodeLeaving", node)


def restart_in_turn(brokers: SecureBrokers, tenant: Tenant) -> None:
    for number in 1, 2, 3:
        brokers.restart(number)
        brokers.wait_until_whole(tenant.prefix)


def reassign(brokers: SecureBrokers, tenant: Tenant) -> None:
    """Each partition leaves its leader, and is then copied back to that broker."""
    def layout() -> dict:
        return {(name, each.id): each for name, topic in brokers.topics().items() if name.startswith(tenant.prefix)
                for each in topic.partitions.values()}

    before = layout()
    without = {place: [number for number in each.replicas if number != each.leader] for place, each in before.items()}
    for wanted in without, {place: [*rest, before[place].leader] for place, rest in without.items()}:
        plan = tenant.folder / "plan.json"
        plan.write_text(json.dumps({"version": 1, "partitions": [
            {"topic": topic, "partition": number, "replicas": replicas} for (topic, number), replicas in wanted.items()]}))
        brokers.tool("kafka-tool", "org.apache.kafka.tools.reassign.ReassignPartitionsCommand", "--bootstrap-server", brokers.servers,
                     "--execute", "--reassignment-json-file", plan)
        wait_for("the replicas have moved", lambda wanted=wanted: all({*each.isrs} == {*wanted[place]} for place, each in layout().items()))


def throttle(brokers: SecureBrokers, tenant: Tenant) -> None:
    """The managers cannot read all heartbeats, for longer than the removal of a silent node takes."""
    brokers.set_quota(tenant.user, 2048)
    wait_for("a manager is slowed down", lambda: any("quota" in tenant.faults(name) for name in tenant.ports))
    time.sleep(75)
    brokers.set_quota(tenant.user, 1 << 30)


def renew(brokers: SecureBrokers, tenant: Tenant) -> None:
    news = "the renewed files for Kafka are in use"
    before = {name: tenant.output(name).count(news) for name in tenant.ports}
    password = uuid.uuid4().hex
    brokers.set_password(tenant.user, password)
    tenant.password.write_text(password)
    brokers.authority.issue(tenant.user, tenant.folder / "client.pem")
    for name, count in before.items():
        tenant.until_said(name, news, count + 1)


def read(brokers: SecureBrokers, topic: str) -> str:
    """A line with the append time and the value of each record."""
    return subprocess.check_output(["kcat", "-C", "-e", "-q", "-f", r"%T %s\n", "-b", brokers.servers, "-t", topic], text=True)


def test_no_event_is_lost_and_no_living_node_is_removed():
    with SecureBrokers(3, "listener.name.login.ssl.client.auth=requested") as brokers, Tenant(brokers) as tenant:
        key = brokers.authority.issue(tenant.user, tenant.folder / "client.pem")
        tenant.use(tenant.login | {"ssl.certificate.location": key, "ssl.key.location": key})
        brokers.set_password("workers")
        for topic in "events", "heartbeats":
            brokers.allow("workers", f"{tenant.prefix}.{topic}", "WRITE")
        tenant.begin("--liveness", "heartbeats", "--removal-delay", "30s", partitions=2)
        tenant.serve("second", "manager", "--allow-short-removal-delay")
        workers = Workers(Sender(tenant, brokers.login("workers")))
        with Ticker(2, workers.tick):
            start = time.monotonic()
            works = [restart_in_turn, renew, reassign, throttle, renew, restart_in_turn]
            for number, work in enumerate(works, 1):
                work(brokers, tenant)
                time.sleep(max(0, start + 600 * number / len(works) - time.monotonic()))
            workers.are_changing = False
            wait_for("exactly the living nodes are members", lambda: {*workers.living} == {
                each["node"] for each in tenant.ask("nodes", "--membership", "member")["nodes"]}, every=2)
            commands = [line.split(" ", 1) for line in read(brokers, f"{tenant.prefix}.commands").splitlines()]
        workers.sender.wait()

        assert {json.loads(value)["node"] for _, value in commands if '"addMember"' in value} == {*workers.living, *workers.ended}
        removals = [(int(appended), json.loads(value)["node"]) for appended, value in commands if '"removeMember"' in value]
        assert sorted({node for _, node in removals}) == sorted(workers.ended)
        assert [node for appended, node in removals if appended < int(workers.ended[node] * 1000)] == []
        journal = read(brokers, f"{tenant.prefix}.journal")
        assert [each for each in workers.sender.acknowledged if each not in journal] == []
        assert tenant.ask("verify")["verdict"] == "intact"
        assert [each.poll() for each in tenant.processes] == [None, None]
        print(f"{len(workers.sender.acknowledged)} events, {len(workers.ended)} nodes have gone\n{tenant.said()}")
