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
