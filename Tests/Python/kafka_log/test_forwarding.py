"""Managers share a log whose publishers use no key, so most inputs lie in another manager's partition."""
import json
import subprocess

import pytest
from benchmarks.manager_figures import lists_without_data
from benchmarks.shared_log import SharedLog
from fixtures.patience import PATIENCE, wait_for

from kafka_log.brokers import Brokers, Ticker

pytestmark = [pytest.mark.step("kafka-forwarding", "kafka"), pytest.mark.kafka]

LISTS, NODES = 6, 3


def values(log: SharedLog, topic: str) -> list[dict]:
    words = ["kcat", "-C", "-e", "-q", "-b", str(log.broker), "-t", f"{log.prefix}.{topic}"]
    return [json.loads(line) for line in subprocess.check_output(words, text=True, timeout=PATIENCE).splitlines() if line]


def forwarded_topics(log: SharedLog) -> set[str]:
    """The topics of the copies that are no probes."""
    probe = "bS9wcm9iZQ=="
    return {stretch["topic"] for record in values(log, "heartbeats") for stretch in record.get("stretches", [])
            if any(copy.get("key") != probe for copy in stretch.get("copies", []))}


def test_forwarded_heartbeats_keep_nodes_up_until_they_end(muster):
    brokers = Brokers(1)
    try:
        with SharedLog(muster, brokers.servers) as log:
            managers = [log.add_manager() for _ in range(3)]
            log.wait_shared(3)
            wait_for("the managers answer each other", lambda: any("stretches" in each for each in values(log, "heartbeats")), every=0.5)
            starts = list(lists_without_data(LISTS, NODES))
            beats = [("heartbeat", cluster, node, {}) for _, cluster, node, _ in starts]
            with Ticker(1, lambda: log.send(list(beats), keyed=False, pause=0.02)):
                log.wait_commands(log.send(starts, keyed=False, pause=0.05))
                wait_for("both kinds are forwarded", lambda: forwarded_topics(log) == {"events", "heartbeats"}, every=0.5)
                managers[0].kill()
                log.wait_shared(2)
                _, cluster, node, _ = beats.pop()

                def absent() -> set[tuple[str, str]]:
                    return {(each["cluster"], each["node"]) for each in values(log, "members") if each["liveness"] != "up"}

                assert wait_for("the silent node is suspect", absent, every=0.5) == {(cluster, node)}
            assert "intact" in log.run("verify").output
    finally:
        brokers.end()
