"""A manager that is killed before its checkpoint leaves no false numbers, and the next one repeats nothing."""
import contextlib
import json
import sqlite3
import subprocess
import time

import pytest
from fixtures.patience import PATIENCE, wait_for

from lifecycle.orders import Orders

pytestmark = pytest.mark.step("member-lists", "quick")


def restart_without_checkpoints(orders: Orders) -> subprocess.Popen[bytes]:
    orders.current.terminate()
    orders.current.wait(PATIENCE)
    orders.start("second", [orders.program, "manager", "--checkpoint-interval", "1h"])
    manager = orders.processes[-1]
    orders.join("second")
    return manager


def append_malformed(orders: Orders, topic: str) -> None:
    """Copies the newest record of a topic, with a value that `publish` would refuse."""
    files = [orders.folder / "muster.db", orders.folder / "muster.db-heartbeats"]
    with contextlib.closing(sqlite3.connect(files[topic == "heartbeats"], timeout=PATIENCE)) as base, base:
        base.execute("""INSERT INTO records (topic, partition, offset, time, key, headers, value)
                        SELECT topic, partition, offset + 1, ?, key, headers, '{"cluster":"orders","node":7}' FROM records
                        WHERE topic = ? AND key = 'orders' ORDER BY offset DESC LIMIT 1""", (int(time.time() * 1000), topic))


def quarantined(orders: Orders) -> list[str]:
    return orders.run("quarantine", "list", "-o", "name").stdout.split()


def status(orders: Orders) -> dict:
    return json.loads(orders.run("status", "-o", "json", check=False).stdout)


def test_a_restart_quarantines_nothing_twice():
    with Orders() as orders:
        orders.join("n1")
        manager = restart_without_checkpoints(orders)
        append_malformed(orders, "events")
        before = wait_for("the event is in quarantine", lambda: quarantined(orders))
        manager.kill()
        orders.start("third", [orders.program, "manager"])
        append_malformed(orders, "events")
        after = wait_for("the second event is in quarantine", lambda: len(set(found := quarantined(orders))) == 2 and found)
        assert after[:-1] == before


def publish_many(orders: Orders, nodes: range) -> None:
    events = [{"specversion": "1.0", "id": str(each), "source": "/test", "type": "muster.nodeUp.v1",
               "data": {"cluster": "orders", "node": f"m{each}"}} for each in nodes]
    (orders.folder / "lines").write_text("".join(json.dumps(each) + "\n" for each in events))
    orders.run("publish", "lines", f"{orders.folder}/lines")


def test_only_unprocessed_inputs_count_as_waiting():
    with Orders("--sync", "none") as orders:
        manager = restart_without_checkpoints(orders)
        publish_many(orders, range(2000))
        orders.wait("orders", "node/m1999=member")
        append_malformed(orders, "events")
        wait_for("the event is in quarantine", lambda: quarantined(orders))
        manager.kill()
        manager.wait(PATIENCE)
        assert status(orders)["waiting"] == 0
        publish_many(orders, range(2000, 2700))
        assert status(orders)["waiting"] == 700
