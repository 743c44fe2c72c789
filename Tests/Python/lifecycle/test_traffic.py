"""Which members of a list get traffic, and what `status` says about those that do not."""
import json
import re
import urllib.request

import pytest
from fixtures.patience import PATIENCE, free_ports, wait_for

from lifecycle.orders import DISK, Orders, finding, follow, serve

pytestmark = pytest.mark.step("member-lists-traffic", "quick")


def node(orders: Orders, name: str, **wanted: object) -> dict:
    """The row of `nodes`, as soon as it has these values."""
    def find() -> dict | None:
        done = orders.run("nodes", "-o", "json", check=False)
        rows = json.loads(done.stdout or "{}").get("nodes", [])
        return next((row for row in rows if row["node"] == name and wanted.items() <= row.items()), None)

    return wait_for(f"{name} has {wanted}", find)


def status(orders: Orders) -> dict:
    return json.loads(orders.run("status", "-o", "json", check=False).stdout or "{}")


def severities(orders: Orders) -> list[tuple[str, str]]:
    return [(each["code"], each["severity"]) for each in status(orders).get("findings", [])]


def found_while_beating(orders: Orders, code: str, *heartbeats: str) -> dict:
    def find() -> dict | None:
        for each in heartbeats:
            orders.publish("heartbeat", *each.split())
        return next((each for each in status(orders).get("findings", []) if each["code"] == code), None)

    return wait_for(f"status finds {code}", find)


def test_a_node_states_its_labels_and_its_readiness():
    with Orders() as orders:
        orders.publish("node-up", "n1", "--address", "a:80", "--label", "tier=web", "--label", "v=1=2", "--process", "p1", "--not-ready")
        row = node(orders, "n1", membership="member")
        assert {"ready": False, "notReady": "unready", "labels": {"tier": "web", "v": "1=2"}, "process": "p1", "watched": False}.items() <= row.items()
        orders.publish("node-ready", "n1", "--process", "p1")
        assert "notReady" not in node(orders, "n1", ready=True)
        orders.publish("node-unready", "n1", "-m", "catching up")
        node(orders, "n1", ready=False)
        assert re.search(r"no: unready \(catching up\) +by nobody +a:80 +tier=web v=1=2", orders.run("nodes").stdout)
        published = wait_for("members says so", lambda: [row for row in orders.ask("topics", "members")["nodes"] if int(row["seq"]) >= 3])[0]
        assert {key: row[key] for key in ("ready", "notReady", "labels", "process", "watched")}.items() <= published.items()
        assert "founded" in published
        orders.publish("node-up", "n2", "--lease", "5s")
        node(orders, "n2", watched=True)


def test_publish_refuses_what_a_list_would_not_take_and_what_raft_would_not_read():
    with Orders() as orders:
        orders.run("publish", "node-up", "--cluster", "kv", "--node", "n1", "--store", DISK, "--group-on", "id=g1")
        orders.wait("kv", "node/n1=up")
        for words, message in [
            (["node-up", "--address", "a\nb"], "control characters"), (["heartbeat", "--address", "a\x1b"], "control characters"),
            (["node-up", "--label", "a b=c"], "the key of a label"),
            (["node-up", "--store", DISK, "--group-on", "id=g1", "--not-ready"], "only for a list"),
            (["heartbeat", "--cluster", "kv", "--store", DISK, "--process", "p1"], "only for a list"),
            (["node-ready", "--cluster", "kv"], "no list of members"),
        ]:
            done = orders.run("publish", *words, "--node", "n1", check=False)
            assert done.returncode == 64 and message in done.stderr, done.stderr


def test_a_drain_has_an_owner_and_no_end_and_the_last_one_is_an_outage():
    with Orders() as orders:
        orders.join("n1", "n2")
        answer = orders.run("drain", "n1", "--reason", "new disk").stdout
        assert answer.startswith("drain n1: done")
        assert [(each["owner"], each["reason"]) for each in node(orders, "n1", notReady="drained")["drains"]] == [("test", "new disk")]
        assert severities(orders) == [("drained", "notice")]
        for line in "status", "nodes", "node n1", "why n1", "why n1 --all", "log", "diff 1 now":
            text = orders.run(*line.split()).stdout
            assert "test (new disk)" in text and not re.search(r"\d{5,}-\d\d-|until \d", text), text
        orders.run("drain", "n2")
        assert status(orders)["health"] == "lost"
        outage = finding(orders, "noReadyMember")
        assert outage["severity"] == "outage"
        follow(orders, outage["actions"][0])
        node(orders, "n1", ready=True)
        orders.run("release", "n2")
        assert severities(orders) == []


def test_a_replacement_waits_for_the_copy_that_changes_lists():
    with Orders("--listed", "n1") as orders:
        orders.join("n1")
        orders.publish("node-up", "n2")
        waiting = orders.run("replace", "n1", "--with", "n2", "--id", "r1", "--timeout", "2s", check=False)
        assert "still under way" in waiting.stdout and "n2 is copying the data from n1" in waiting.stdout
        change, = orders.ask("changes")["changes"]
        assert {"node": "n2", "kind": "join", "reason": "request", "source": "n1", "replaces": "n1"}.items() <= change.items()
        orders.published(2)
        assert orders.ask("topics", "commands")["commands"][1]["overwrite"] is False
        orders.publish("synced", "n2")
        assert "replace n1 with n2: done" in orders.run("replace", "n1", "--with", "n2", "--id", "r1").stdout
        assert orders.published(4)[2:] == ["addMember n2 2", "removeMember n1 3"]
        assert orders.ask("changes")["changes"] == []


def test_watch_reports_the_address_the_labels_and_the_readiness():
    with Orders() as orders:
        orders.publish("node-up", "n1", "--no-data")
        node(orders, "n1")
        orders.start("watch", [orders.program, "watch", "-o", "jsonl"])

        def seen() -> set[tuple[str, str]]:
            lines = (orders.folder / "watch.txt").read_text().splitlines(keepends=True)
            return {(row["aspect"], row["to"]) for line in lines if line[0] == "{" and line[-1] == "\n" and (row := json.loads(line))}

        def is_watching() -> bool:
            orders.run("pause")
            orders.run("resume")
            return bool(seen())

        wait_for("watch has begun", is_watching)
        orders.publish("node-up", "n1", "--address", "b:80", "--label", "v=2", "--not-ready")
        wait_for("watch reports all three", lambda: {("address", "b:80"), ("labels", "v=2"), ("ready", "no: unready")} <= seen())


def test_status_names_a_refused_rival_but_not_one_that_waits():
    with Orders("--lease", "1m") as orders:
        orders.publish("node-up", "n1", "--no-data", "--address", "a:80")
        node(orders, "n1", membership="member")
        orders.publish("heartbeat", "n1", "--address", "a:80")
        node(orders, "n1", watched=True)
        orders.publish("node-up", "n1", "--address", "b:80")
        node(orders, "n1", rival={"address": "b:80", "refused": False})
        assert severities(orders) == []
        assert "gets the name unless" in orders.run("why", "n1").stdout
        cause = found_while_beating(orders, "duplicateNode", "n1 --address a:80", "n1 --address b:80")["cause"]
        assert "a:80" in cause and "b:80" in cause
        assert severities(orders) == [("duplicateNode", "problem")]


def test_status_and_why_name_a_displaced_node():
    with Orders("--sync", "none") as orders:
        for name in "n1", "n2":
            orders.publish("node-up", name, "--address", "a:80")
        assert finding(orders, "nodeDisplaced")["nodes"] == ["n1"]
        assert severities(orders) == [("nodeDisplaced", "problem")]
        assert "n2 has started with the address a:80" in orders.ask("why", "n1")["answer"]


@pytest.mark.parametrize(("start", "heartbeat", "words"), [
    (None, "n1", "the cluster orders has no nodeUp of it"),
    ("n2", "n1", "the cluster orders has no nodeUp of it"),
    ("n1 --process p1", "n1 --process p2", "that name belongs to the process called p1"),
    ("n1 --start 1", "n1 --start 2", "its last nodeUp was of start 1"),
])
def test_status_names_heartbeats_whose_node_up_was_lost(start: str | None, heartbeat: str, words: str):
    with Orders() as orders:
        if start:
            orders.publish("node-up", *start.split(), "--no-data")
        found = found_while_beating(orders, "nodeUnannounced", heartbeat)
        assert found["nodes"] == ["n1"] and words in found["cause"]
        orders.publish("node-up", *heartbeat.split())
        node(orders, "n1")
        wait_for("the finding ends", lambda: "nodeUnannounced" not in dict(severities(orders)))


def test_status_names_the_member_with_the_newest_data():
    with Orders() as orders:
        orders.join("n1", "n2")
        orders.publish("node-down", "n2")
        orders.publish("node-down", "n1")
        orders.wait("orders", "node/n1=down")
        assert severities(orders) == [("nodesSilent", "outage")]
        orders.publish("node-up", "n2", "--has-data")
        away = finding(orders, "dataAway")
        assert severities(orders) == [("dataAway", "problem")]
        assert "--risk-protected" in away["actions"][-1]["command"]
        assert "newest data" in orders.ask("why", "n1")["answer"]


def test_status_names_unconfirmed_data_and_the_last_confirmed_copy():
    with Orders() as orders:
        orders.join("n1", "n2")
        orders.publish("node-up", "n2")
        finding(orders, "dataUnconfirmed")
        assert severities(orders) == [("dataUnconfirmed", "notice")]
        assert "unconfirmed" in orders.ask("why", "n2")["answer"]
        orders.publish("node-down", "n1")
        away = finding(orders, "dataAway")
        assert "n1 has the last confirmed data" in away["cause"]
        follow(orders, away["actions"][1])
        wait_for("n1 is only down", lambda: severities(orders) == [("memberDown", "problem")])


def test_a_node_with_the_data_of_an_earlier_list_waits_for_a_person():
    with Orders() as orders:
        orders.publish("node-up", "n1", "--has-data", "--founded", "2026-01-01T00:00:00Z")
        waiting = finding(orders, "nodeOutside")
        assert "earlier list" in waiting["cause"] and severities(orders) == [("nodeOutside", "problem")]
        follow(orders, waiting["actions"][1])
        node(orders, "n1", ready=True)


def test_a_list_without_its_data_is_an_outage_unless_it_is_empty_on_purpose():
    with Orders() as orders:
        orders.join("n1")
        orders.run("remove", "n1", "--risk-protected", "--reason", "closed")
        assert orders.run("status", check=False).returncode == 0
        orders.publish("node-up", "n2")
        wait_for("that is an outage", lambda: ("lastCopyMissing", "outage") in severities(orders))


def test_replaced_pods_are_no_outage():
    with Orders() as orders:
        orders.join("a1", "a2", "a3")
        for old, new in ("a", "b"), ("b", "c"):
            for number in "123":
                orders.publish("node-down", old + number)
                orders.join(new + number)
        assert severities(orders) == [("memberDown", "notice")] * 6


def test_the_policy_of_a_list_shows_what_counts_and_can_be_given_back():
    with Orders("--removal-delay", "2m", "--automation", "propose", "--sync", "copy") as orders:
        shown = {line.split()[0] for line in orders.run("policy").stdout.splitlines()}
        numbers = {name: value for name, value in orders.ask("policy").items() if isinstance(value, int)}
        assert "votersMin" in numbers.keys() - shown and "removalDelay" in shown
        assert status(orders)["clusters"][0]["activity"] == "proposes"
        (orders.folder / "policy.yaml").write_text(orders.run("policy", "-o", "yaml").stdout)
        assert "it was so already" in orders.run("configure", "--file", f"{orders.folder}/policy.yaml").stdout
        for name in numbers.keys() - {"replicas"}:
            option = "--" + re.sub("[A-Z]", lambda letter: "-" + letter[0].lower(), name)
            assert ("a list ignores it" in orders.run("configure", option, str(numbers[name] + 1)).stdout) == (name not in shown), name


def test_the_metrics_have_the_version_and_the_ready_and_synced_members():
    with Orders() as orders:
        orders.join("n1", "n2")
        orders.run("drain", "n1")
        address = f"127.0.0.1:{free_ports(1)[0]}"
        serve(orders, "--listen", address)

        def lines_of_ready_server() -> list[str] | None:
            with urllib.request.urlopen(f"http://{address}/metrics", timeout=PATIENCE) as answer:
                lines = answer.read().decode().splitlines()
            return lines if "muster_log_readable 1" in lines else None

        lines = wait_for("the server has read the log", lines_of_ready_server)
        for name, value in ("list_version", 2), ("ready_members", 1), ("synced_members", 2):
            assert f'muster_cluster_{name}{{cluster="orders"}} {value}' in lines
