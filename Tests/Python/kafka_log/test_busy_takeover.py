"""Managers and the broker are killed while they work through many events."""
import json

import pytest
from benchmarks.manager_figures import lists_without_data
from benchmarks.shared_log import SharedLog
from fixtures.patience import PATIENCE, wait_for

from kafka_log.brokers import Brokers

pytestmark = [pytest.mark.step("kafka-busy-takeover", "kafka"), pytest.mark.kafka]

LISTS, NODES = 24, 400


@pytest.mark.parametrize("keyed", [True, False], ids=["with a key", "without a key"])
def test_the_commands_stay_complete_and_in_order(muster, keyed):
    brokers = Brokers(1)
    try:
        with SharedLog(muster, brokers.servers) as log:
            starts = list(lists_without_data(LISTS, NODES))
            quarter = len(starts) // 4
            managers = [log.add_manager() for _ in range(3)]
            log.wait_shared(3)
            for number, kill in enumerate([managers[0].kill, lambda: brokers.kill(1), managers[1].kill]):
                log.send(starts[number * quarter:(number + 1) * quarter], keyed)
                kill()
                brokers.mend()
            log.add_manager()
            log.send(starts[3 * quarter:], keyed)

            def published() -> list[dict]:
                commands = {(each["cluster"], each["command"]): each for each in map(json.loads, log.read_commands("%s"))}
                return list(commands.values()) if len(commands) >= len(starts) else []

            commands = wait_for("each event has its command", published, seconds=2 * PATIENCE, every=1)
            assert sorted((each["cluster"], each["node"]) for each in commands) == sorted(start[1:3] for start in starts)
            for cluster in {each["cluster"] for each in commands}:
                assert [int(each["version"]) for each in commands if each["cluster"] == cluster] == list(range(1, NODES + 1))
            assert "intact" in log.run("verify").output
    finally:
        brokers.end()
