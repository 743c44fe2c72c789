"""Commands that read only a part of a list, or of its journal, print that part of the whole answer."""
import json
from collections.abc import Iterator

import pytest
from following.web import Web

pytestmark = pytest.mark.step("member-lists", "quick")

NODES = [f"w{number}" for number in range(40)]


@pytest.fixture(scope="module")
def web() -> Iterator[Web]:
    with Web() as web:
        web.up(*NODES)
        web.wait("web", f"node/{NODES[-1]}=member")
        web.run("drain", "w3")
        web.say(("nodeDown", "w7", {}))
        web.wait("web", "node/w7=down")
        # The journal then stays as it is.
        web.current.terminate()
        web.current.wait()
        yield web


def log(web: Web, *options: str) -> list[dict]:
    return [json.loads(line) for line in web.run("log", "-o", "jsonl", *options).stdout.splitlines()]


@pytest.mark.parametrize("count", [1, 7, 60, 1000])
def test_the_last_lines_of_the_log_are_its_end(web, count):
    assert log(web, "--lines", str(count)) == log(web)[-count:]


def test_the_log_of_a_node_has_all_its_events(web):
    events = [row for row in log(web) if row.get("node") == "w3"]
    assert events
    assert [row for row in log(web, "--node", "w3") if "node" in row] == events


def test_status_counts_the_nodes_that_have_no_finding(web):
    (cluster,) = json.loads(web.run("status", "-o", "json", check=False).stdout)["clusters"]
    assert [cluster[name] for name in ("nodes", "members", "up", "ready", "removals")] == [40, 40, 39, 38, 1]
