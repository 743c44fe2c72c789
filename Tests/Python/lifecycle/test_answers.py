"""What commands answer about a list is true without any option."""
import contextlib
import json
import pathlib
import re
import shlex
import signal

import pytest
from fixtures.patience import PATIENCE, wait_for

from lifecycle.orders import Orders

pytestmark = pytest.mark.step("member-lists", "quick")


def codes(orders: Orders) -> list[str]:
    return [each["code"] for each in json.loads(orders.run("status", "-o", "json", check=False).stdout)["findings"]]


@pytest.mark.parametrize(("begin", "end", "code"), [("pause", "resume", "paused"), ("hold n1", "release n1", "held"),
                                                    ("drain n1", "release n1", "drained")])
def test_the_claim_of_a_colleague_ends_only_by_its_id(begin, end, code):
    with Orders() as orders:
        orders.join("n1", "n2")
        orders.run(*begin.split(), "--as", "ann")
        refused = orders.run(*end.split(), "--as", "bob", "-o", "json", check=False)
        assert (refused.returncode != 0, codes(orders)) == (True, [code])
        (command,) = set(re.findall("`muster ([^`]+)` ends the claim of ann", refused.stdout))
        orders.run(*shlex.split(command), "--as", "bob")
        assert codes(orders) == []
        orders.run(*begin.split(), "--as", "ann")
        orders.run(*end.split(), "--as", "ann")
        assert codes(orders) == []


def test_a_removal_has_the_cause_that_has_made_the_node_down():
    with Orders("--sync", "none", "--removal-delay", "4s", "--lease", "1s", "--heartbeat-interval", "300ms") as orders:
        orders.join("n1", "n2", "n3", "n4", "n5")
        orders.run("pause")
        orders.publish("node-down", "n4", "--reason", "out of memory")
        orders.publish("node-down", "n5", "--reason", "an earlier crash")
        orders.publish("node-up", "n5")
        orders.wait("orders", "node/n4=down", "node/n5=up")
        orders.publish("heartbeat", "n5")
        orders.wait("orders", "node/n5=down")
        assert {each["node"]: each["cause"] for each in orders.ask("removals")["removals"]} == {"n4": "nodeDown", "n5": "silence"}
        orders.run("resume")
        orders.wait("orders", "node/n4=removed", "node/n5=removed")
        periods = orders.ask("members", "--since", "1h")["members"]
        assert [(each["endCause"], each.get("endReason")) for each in periods[3:]] == [("nodeDown", "out of memory"), ("silence", None)]
        assert "because it was reported as down" in orders.run("why", "n4").stdout
        assert "because it stayed silent" in orders.run("why", "n5").stdout


def waits_for_records(pid: int) -> bool:
    """A reader that follows a SQLite log watches its file."""
    with contextlib.suppress(FileNotFoundError):
        return any("inotify wd:" in each.read_text() for each in pathlib.Path(f"/proc/{pid}/fdinfo").iterdir())
    return False


@pytest.mark.parametrize("state", ["removed", "down"])
def test_wait_sees_a_state_that_is_over_when_it_reads_the_decision(state):
    with Orders("--sync", "none") as orders:
        orders.join("n1", "n2")
        orders.start("wait", [orders.program, "wait", "--for", f"node/n2={state}", "--timeout", "30s"])
        waiting = orders.processes[-1]
        wait_for("it follows the journal", lambda: waits_for_records(waiting.pid))
        waiting.send_signal(signal.SIGSTOP)
        orders.publish("node-down", "n2")
        orders.wait("orders", "node/n2=down")
        orders.run("remove", "n2")
        orders.publish("node-up", "n2")
        orders.wait("orders", "node/n2=up")
        orders.run("add", "n2")
        waiting.send_signal(signal.SIGCONT)
        assert waiting.wait(PATIENCE) == 0


@pytest.mark.parametrize("line", ["remove n1 n2 n3", "remove n2 n3", "drain n1 n2", "remove n2 n3 --if-version 3"])
def test_a_dry_run_for_several_nodes_answers_as_the_request_does(line):
    def answer(*options: str) -> tuple[int, list[str | None]]:
        done = orders.run(*line.split(), *options, "-o", "json", check=False)
        first = json.loads(done.stdout)
        return done.returncode, [each.get("refusal", {}).get("code") for each in [first, *first.get("others", [])]]

    with Orders() as orders:
        orders.join("n1", "n2", "n3")
        assert answer("--dry-run") == answer()
