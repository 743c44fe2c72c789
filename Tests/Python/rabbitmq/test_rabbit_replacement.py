"""A real broker is replaced: what its successor must have, and what its removal takes along."""
import concurrent.futures
import signal

import pytest
from fixtures.patience import PATIENCE, free_ports

from rabbitmq import mqtt_client
from rabbitmq.amqp_reader import read_stream
from rabbitmq.harness import POLICY, RabbitMuster, replicas_of_stream, until
from rabbitmq.rabbit_cluster import RabbitCluster

pytestmark = pytest.mark.step("rabbitmq-replacement", "rabbitmq")

REFUSED = 6
NEEDED = ["rabbitmq_consistent_hash_exchange", "rabbitmq_mqtt"]
UNUSED = ["rabbitmq_random_exchange", "rabbitmq_shovel"]
TEXTS = [f"message {number}" for number in range(20)]


def enable(broker, plugins):
    """Returns its port for MQTT."""
    (port,) = free_ports(1)
    broker.plugins += plugins
    broker.settings["mqtt.listeners.tcp.1"] = f"127.0.0.1:{port}"
    broker.configure()
    return port


def stop(broker):
    broker.signal(signal.SIGTERM)
    broker.process.wait(PATIENCE)


def refusal(muster, *words):
    answer = muster.run(*words, check=False)
    assert answer.returncode == REFUSED, answer.stdout + answer.stderr
    return " ".join((answer.stdout + answer.stderr).split())


def elect_leader_of_tracker(brokers):
    """Brokers that are founded at the same moment can each leave the first election of their MQTT client tracker to the others."""
    def has_leader(broker):
        return broker.evaluate("element(1, ra:members({mqtt_node, node()})) == ok")
    if not brokers[0].evaluate("is_pid(whereis(mqtt_node))"):
        return
    if not has_leader(brokers[0]):
        brokers[0].evaluate("ra:trigger_election({mqtt_node, node()}) == ok")
    until("the tracker has a leader", lambda: all(map(has_leader, brokers)))


def fill(broker):
    broker.declare(["orders", "bills", "mails", "jobs"], size=None)
    broker.ask("exchanges/%2F/shards", {"type": "x-consistent-hash", "durable": True}, "PUT")
    broker.ask("queues/%2F/stream", {"durable": True, "arguments": {"x-queue-type": "stream"}}, "PUT")
    assert all(broker.publish("stream", text) for text in [*TEXTS, "last"])


def joins_only_with_the_needed_plugins(muster, new):
    new.configure()
    muster.environment["RABBITMQ_ENABLED_PLUGINS_FILE"] = new.environment()["RABBITMQ_ENABLED_PLUGINS_FILE"]
    muster.beside(new)
    muster.wait("mq", f"node/{new.name}=up")
    answer = refusal(muster, "add", new.name)
    assert "(unfit)" in answer
    assert [plugin for plugin in NEEDED + UNUSED if plugin in answer] == NEEDED
    assert not (new.folder / "start").exists()

    enable(new, NEEDED)
    until("Muster knows the new plugins", lambda: "unfit" not in muster.run("add", new.name, "--dry-run", check=False).stdout)
    muster.run("add", new.name)
    muster.starts(new)
    until("it has a replica", lambda: any(new.name in voters for voters in muster.voters().values()))


def retained_messages_forbid_only_the_removal(muster, old, port):
    name = f"retained-{old.name}"
    assert "MQTT retainer" not in muster.run("remove", old.name, "--dry-run", check=False).stdout
    mqtt_client.retain(port, "door", "open")
    until("Muster knows the message", lambda: any(name in each["sentence"] for each in muster.events("inventoryChanged")))
    assert f"the MQTT retainer {name} would lose its data" in refusal(muster, "remove", old.name)

    muster.run("permit", old.name, "--name", "kernel", "--wait")
    stop(old)
    old.start()
    old.until_started()
    muster.run("finish", old.name, "--name", "kernel", "--settle", "0s")
    assert mqtt_client.retained(port, "door") == "open"


def removal_is_done_when_the_stream_is_whole(muster, old, rest):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        removal = pool.submit(muster.run, "remove", old.name, "--risk-group", f"retained-{old.name}", "--reason", "test", "--timeout", "3m")
        until("the hook stops the broker", lambda: (old.folder / "stop").exists() or removal.done())
        old.kill()
        removal.result()
    new = rest[-1]
    copy = b"".join(path.read_bytes() for path in (new.data / new.name / "stream").glob("*/*.segment"))
    assert all(text.encode() in copy for text in TEXTS)
    assert replicas_of_stream(new) == {each.name for each in rest}
    assert read_stream(("127.0.0.1", new.amqp), "stream", "last")[:len(TEXTS)] == TEXTS


def tracker_of_mqtt_clients_loses_the_member_and_keeps_its_majority(muster, rest):
    first, second, third = rest
    if not first.evaluate("is_pid(whereis(mqtt_node))"):
        return
    members = first.evaluate("[Node || {_, Node} <- element(2, ra:members({mqtt_node, node()}))]")
    assert set(members) == {each.name for each in rest}
    permit = ("permit", second.name, "--name", "kernel", "--dry-run")
    until("a broker may stop", lambda: muster.run(*permit, check=False).returncode == 0)
    third.evaluate("ra:stop_server(coordination, {mqtt_node, node()})")
    until("the tracker needs the broker", lambda: "MQTT client tracker" in muster.run(*permit, check=False).stdout)
    assert "MQTT client tracker" in refusal(muster, *permit[:-1])


def test_a_broker_with_a_retained_message_joins_only_when_that_is_deleted():
    with RabbitCluster(1) as cluster, RabbitMuster() as muster:
        muster.environment["MUSTER_CLUSTER"] = "mq"
        first, new = cluster.brokers[0], cluster.new_broker()
        first.declare(["orders"], size=None)
        port = enable(new, ["rabbitmq_mqtt"])
        new.start()
        new.until_started()
        mqtt_client.retain(port, "door", "open")
        for broker in (first, new):
            muster.beside(broker)
        muster.wait("mq", f"node/{first.name}=member", f"node/{new.name}=up")
        muster.run("configure", *POLICY, "--replicas", "2", "--voters-min", "1", "--join", "observe")
        muster.run("add", new.name)
        until("the join has failed", lambda: "retained MQTT messages" in muster.run("log").stdout)
        assert mqtt_client.retained(port, "door") == "open"
        mqtt_client.retain(port, "door", "")
        until("it has a replica", lambda: new.name in muster.voters()["orders"])


def test_a_replacement_needs_the_plugins_names_retained_messages_and_waits_for_streams():
    cluster = RabbitCluster(3)
    first, second, old = cluster.brokers
    ports = {broker: enable(broker, NEEDED + UNUSED) for broker in cluster.brokers}
    with cluster, RabbitMuster() as muster:
        muster.environment["MUSTER_CLUSTER"] = "mq"
        elect_leader_of_tracker(cluster.brokers)
        fill(first)
        for broker in cluster.brokers:
            muster.beside(broker)
        muster.wait("mq", *(f"node/{broker.name}={wish}" for broker in cluster.brokers for wish in ("member", "up")))
        muster.run("configure", *POLICY, "--replicas", "3", "--join", "observe")
        new = cluster.new_broker()
        joins_only_with_the_needed_plugins(muster, new)
        retained_messages_forbid_only_the_removal(muster, old, ports[old])
        removal_is_done_when_the_stream_is_whole(muster, old, [first, second, new])
        tracker_of_mqtt_clients_loses_the_member_and_keeps_its_majority(muster, [first, second, new])
