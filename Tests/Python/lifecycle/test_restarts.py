"""What `status` and the quarantine say after malformed inputs, and after a manager has ended."""
import contextlib
import json
import re
import sqlite3
import subprocess
import time
import urllib.request

import pytest
from fixtures.patience import PATIENCE, free_ports, wait_for

from lifecycle.orders import Orders, finding, serve

pytestmark = pytest.mark.step("member-lists", "quick")


def restart_without_checkpoints(orders: Orders) -> subprocess.Popen[bytes]:
    orders.current.terminate()
    orders.current.wait(PATIENCE)
    orders.start("second", [orders.program, "manager", "--checkpoint-interval", "1h"])
    manager = orders.processes[-1]
    orders.join("second")
    return manager


def append_malformed(orders: Orders) -> None:
    """Copies the newest event, with a value that `publish` would refuse."""
    with contextlib.closing(sqlite3.connect(orders.folder / "muster.db", timeout=PATIENCE)) as base, base:
        base.execute("""INSERT INTO records (topic, partition, offset, time, key, headers, value)
                        SELECT topic, partition, offset + 1, ?, key, headers, '{"cluster":"orders","node":7}' FROM records
                        WHERE topic = 'events' ORDER BY offset DESC LIMIT 1""", (int(time.time() * 1000),))


def quarantined(orders: Orders) -> list[str]:
    return orders.run("quarantine", "list", "-o", "name").stdout.split()


def status(orders: Orders) -> dict:
    return json.loads(orders.run("status", "-o", "json", check=False).stdout)


def test_a_restart_quarantines_nothing_twice():
    with Orders() as orders:
        orders.join("n1")
        manager = restart_without_checkpoints(orders)
        append_malformed(orders)
        before = wait_for("the event is in quarantine", lambda: quarantined(orders))
        manager.kill()
        orders.start("third", [orders.program, "manager"])
        append_malformed(orders)
        after = wait_for("the second event is in quarantine", lambda: len(set(found := quarantined(orders))) == 2 and found)
        assert after[:-1] == before


def test_a_cluster_is_not_well_while_its_events_are_rejected():
    with Orders() as orders:
        orders.join("n1")
        append_malformed(orders)
        (rejected,) = wait_for("the event is in quarantine", lambda: quarantined(orders))
        (found,) = status(orders)["findings"]
        assert (found["code"], found["cluster"]) == ("inputsRejected", "orders")
        assert rejected in found["actions"][0]["sentence"]
        check_is_troubled(orders, "inputsRejected")


def test_a_cluster_is_not_well_without_a_manager():
    with Orders() as orders:
        orders.join("n1")
        orders.run("backup", f"{orders.folder}/backup")
        orders.environment["MUSTER_LOG"] = f"sqlite:{orders.folder}/restored.db"
        orders.run("restore", f"{orders.folder}/backup")
        finding(orders, "noManager")
        check_is_troubled(orders, "noManager")


def check_is_troubled(orders: Orders, code: str) -> None:
    """The console shows the answer of the API."""
    (port,) = free_ports(1)
    serve(orders, "--listen", f"127.0.0.1:{port}")

    def page(path: str) -> str:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/{path}", timeout=PATIENCE) as answer:
            return answer.read().decode()

    metrics = wait_for("the journal is read", lambda: "muster_cluster_health" in (text := page("metrics")) and text)
    assert 'muster_cluster_health{cluster="orders"} 2' in metrics
    assert re.search(f'muster_findings.*code="{code}",severity="problem"', metrics)
    assert [each["health"] for each in json.loads(page("api/v1/status"))["clusters"]] == ["troubled"]
    assert orders.run("status", check=False).returncode == 3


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
        append_malformed(orders)
        wait_for("the event is in quarantine", lambda: quarantined(orders))
        manager.kill()
        manager.wait(PATIENCE)
        assert status(orders)["waiting"] == 0
        publish_many(orders, range(2000, 2700))
        assert status(orders)["waiting"] == 700
