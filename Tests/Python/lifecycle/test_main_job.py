"""Lifecycle events go in, and commands and a membership come out."""
import json
import os
import signal
import subprocess
import sys

import pytest
from fixtures.built import ROOT
from fixtures.patience import PATIENCE, wait_for
from guides.reader import Reader, Terminal
from guides.transcript import Page

from lifecycle.orders import Orders

pytestmark = pytest.mark.step("main-job", "quick")
on_kafka = pytest.mark.step("main-job-kafka", "ci")

GUIDE = Page(ROOT / "docs/guides/publish.md")
STORY = [("node-up", "n1"), ("node-up", "n2"), ("synced", "n2"), ("node-down", "n2")]
COMMANDS = ["addMember n1 1", "syncGroup n2 n1", "addMember n2 2", "removeMember n2 3"]


def check_story(orders: Orders) -> None:
    assert orders.published(4) == COMMANDS
    assert [(each["node"], each["membership"]) for each in orders.ask("nodes")["nodes"]] == [("n1", "member"), ("n2", "removed")]
    assert orders.ask("verify", "--strict")["verdict"] == "intact"


def play_story(kafka: str | None) -> None:
    with Orders("--removal-delay", "1s", kafka=kafka) as orders:
        for kind, node in STORY:
            orders.publish(kind, node)
        check_story(orders)


def test_events_become_commands_on_sqlite():
    play_story(None)


@on_kafka
def test_events_become_commands_on_kafka(kafka):
    play_story(kafka)


@on_kafka
def test_kcat_publishes_as_the_guide_shows(kafka):
    with Orders("--removal-delay", "1s", kafka=kafka) as orders:
        line = GUIDE.block("sh").replace("localhost:9092", kafka).replace("muster.events", f"{orders.prefix}.events")
        for kind, node in ("nodeUp", "n1"), ("nodeUp", "n2"), ("synced", "n2"), ("nodeDown", "n2"):
            subprocess.run(["bash", "-c", line.replace("nodeUp", kind).replace('"n1"', f'"{node}"')], check=True, timeout=PATIENCE)
        check_story(orders)
        read = subprocess.check_output(["kcat", "-C", "-b", kafka, "-t", f"{orders.prefix}.commands", "-e", "-q"], timeout=PATIENCE)
        records = [json.loads(each) for each in read.splitlines()]
        assert [each["node"] for each in records] == ["n1", "n2", "n2", "n2"]
        assert not any({"group", "store", "executor", "notAfter"} & each.keys() for each in records)
        read = subprocess.check_output(["kcat", "-C", "-b", kafka, "-t", f"{orders.prefix}.members", "-e", "-q"], timeout=PATIENCE)
        founder = next(each for each in map(json.loads, read.splitlines()) if each["node"] == "n1")
        for shown, real in zip(map(json.loads, GUIDE.block("json").splitlines()), (records[1], founder), strict=True):
            assert {name: type(value) for name, value in shown.items()} == {name: type(real.get(name)) for name in shown}


@on_kafka
def test_the_example_service_copies_joins_follows_and_leaves(kafka):
    with Orders(kafka=kafka) as orders:
        def start(node: str) -> subprocess.Popen[bytes]:
            # A shell makes its background jobs ignore SIGINT.
            orders.start(node, ["env", "--default-signal=INT", sys.executable, ROOT / "examples/service/service.py",
                                kafka, orders.prefix, "orders", node, orders.folder / node])
            return orders.processes[-1]

        def until_printed(node: str, line: str) -> None:
            wait_for(f"{node} prints {line}", lambda: line in (orders.folder / f"{node}.txt").read_text().splitlines())

        data = os.urandom(100_000)
        for node in "n1", "n2":
            (orders.folder / node).mkdir()
        (orders.folder / "n1/data").write_bytes(data)
        founder = start("n1")
        until_printed("n1", "version 1: n1")
        start("n2")
        until_printed("n1", "version 2: n1 n2")
        assert (orders.folder / "n2/data").read_bytes() == data
        founder.send_signal(signal.SIGINT)
        assert founder.wait(PATIENCE) == 0
        until_printed("n2", "version 3: n2")


def check_swift_service(program, kafka):
    """Lets two nodes of examples/swift-service found, copy, join and leave."""
    with Orders(kafka=kafka) as orders:
        def start(node: str) -> subprocess.Popen[bytes]:
            with open(orders.folder / f"{node}.txt", "wb") as output:
                orders.processes.append(subprocess.Popen([program, orders.environment["MUSTER_LOG"], "orders", node, orders.folder / node],
                                                         stdin=subprocess.PIPE, stdout=output, stderr=output))
            return orders.processes[-1]

        def until_printed(node: str, line: str) -> None:
            wait_for(f"{node} prints {line}", lambda: line in (orders.folder / f"{node}.txt").read_text().splitlines())

        (orders.folder / "n1").mkdir()
        (orders.folder / "n1/data").write_text("hello")
        founder = start("n1")
        until_printed("n1", "members: n1")
        with start("n2").stdin:
            until_printed("n1", "members: n1 n2")
            assert (orders.folder / "n2/data").read_text() == "hello"
            founder.stdin.close()
            assert founder.wait(PATIENCE) == 0
            until_printed("n2", "members: n2")


@on_kafka
def test_the_swift_service_founds_copies_joins_and_leaves(muster, kafka):
    check_swift_service(muster.parent / "FileService", kafka)


def test_the_commands_of_the_guide_print_what_is_shown(muster, tmp_path):
    with Terminal([], os.environ | {"PATH": f"{muster.parent}:{os.environ['PATH']}"}) as terminal:
        terminal.type(f"cd {tmp_path}")
        try:
            Reader({"": terminal}).follow(GUIDE)
        finally:
            terminal.type("kill $(jobs -p); wait")
