"""What operators see of a cluster whose members follow from events, and what they can do about it."""
import csv
import re
import time
import urllib.request

import pytest
from fixtures.muster import Muster
from fixtures.patience import PATIENCE, free_ports, wait_for
from serving.browser import Browser

from lifecycle.orders import DISK, Orders, finding, follow, serve

pytestmark = pytest.mark.step("member-lists", "quick")

WORDS_OF_RAFT = re.compile("leader|quorum|majority|learner|etcd|agent|voter|(?<!sync)group|replica|server|0{32}", re.IGNORECASE)


def restore(orders: Orders) -> None:
    orders.environment["MUSTER_LOG"] = f"sqlite:{orders.folder}/restored.db"
    orders.run("restore", f"{orders.folder}/backup")
    orders.start("second", [orders.program, "manager"])


def test_no_answer_speaks_of_raft():
    with Orders() as orders:
        orders.join("n1", "n2", "n3")
        orders.publish("node-up", "n4", "--has-data")
        orders.publish("node-down", "n3")
        orders.publish("node-up", "n5")
        orders.wait("orders", "node/n3=down", "node/n5=up")
        answers = [orders.run("status", *form, check=False).stdout for form in ([], ["-o", "wide"])]
        for line in "clusters", "nodes", "node n3", "removals", "changes", "commands", "policy", "at now", "topics members", "topics commands":
            answers += [orders.run(*line.split(), *form).stdout for form in ([], ["-o", "wide"])]
        answers.append(orders.run("add", "n3", check=False).stdout)
        for line in ("drain n1 --dry-run", "drain n1 --no-wait", "drain n2", "release n2", "replace n3 --with n5 --dry-run", "why n3", "hold n2", "release n2", "add n4 --dry-run", "remove n3 --dry-run", "cancel n3", "remove n3",
                     "add n4 --no-wait", "nodes", "node n1", "why n3 --all", "why n4 --all", "at 5", "members", "log", "replay", "verify",
                     "why n2 --all", "log -o wide", "diff 1 now"):
            answers.append(orders.run(*line.split()).stdout)
        assert all(answers)
        assert [line for line in "".join(answers).splitlines() if WORDS_OF_RAFT.search(line)] == []


def test_a_long_copy_is_reported_and_the_advice_orders_it_again():
    with Orders("--copy-limit", "100ms") as orders:
        orders.join("n1")
        orders.publish("node-up", "n2", "--store", DISK)
        follow(orders, finding(orders, "changeStuck")["actions"][1])
        assert orders.published(3)[1:] == ["syncGroup n2 n1"] * 2


def test_after_a_restore_the_version_jumps_and_copies_wait_for_a_confirmation():
    with Orders() as orders:
        orders.join("n1", "n2")
        orders.publish("node-up", "n3")
        orders.published(4)
        orders.run("backup", f"{orders.folder}/backup")
        orders.run("remove", "n1")

        before = int(time.time()) * 1_000_000
        restore(orders)
        version = int(orders.ask("clusters")["clusters"][0]["listVersion"])
        assert version >= before
        orders.publish("synced", "n3")
        orders.publish("node-up", "n4")
        orders.wait("orders", "node/n4=up")
        orders.run("remove", "n1")
        follow(orders, finding(orders, "listSuspended")["actions"][-1])
        assert orders.published(2) == [f"removeMember n1 {version + 1}", "syncGroup n3 n2"]
        assert orders.ask("verify", "--strict")["verdict"] == "intact"


def test_after_a_restore_nodes_without_data_join_but_status_asks_for_a_confirmation():
    with Orders("--sync", "none") as orders:
        orders.run("backup", f"{orders.folder}/backup")
        restore(orders)
        orders.join("n1")
        follow(orders, finding(orders, "listSuspended")["actions"][-1])
        wait_for("all is well", lambda: orders.run("status", check=False).returncode == 0)


def test_a_backtest_finds_the_removal_that_a_shorter_delay_would_have_made():
    with Orders() as orders:
        orders.join("n1")
        orders.publish("node-up", "n2")
        orders.published(2)
        orders.publish("synced", "n2", "--command", orders.commands("orders")[0]["id"])
        orders.publish("node-down", "n2")
        orders.wait("orders", "node/n2=down")
        orders.publish("node-up", "n2")
        (orders.folder / "policy.yaml").write_text("removal-delay: 1ms\n")
        assert [each["node"] for each in orders.ask("backtest", "--policy", f"{orders.folder}/policy.yaml")["removals"]] == ["n2"]
        page = orders.run("backtest", "--policy", f"{orders.folder}/policy.yaml").stdout
        assert not [word for word in ("promotion", "voter", "group", "leader") if word in page], page
        orders.publish("node-down", "n2")
        orders.wait("orders", "node/n2=down")
        refusal = orders.run("replace", "n1", "--with", "n2", check=False).stdout
        assert "nodeDown" in refusal and "agent" not in refusal, refusal


def test_the_first_node_decides_the_kind_and_a_node_of_the_other_kind_is_told_why():
    with Muster() as muster:
        of_raft = ["--store", DISK, "--group-on", "id=g1"]
        muster.run("publish", "node-up", "--cluster", "web", "--node", "n1", "--no-data")
        muster.run("publish", "node-up", "--cluster", "kv", "--node", "n1", *of_raft)
        muster.wait("kv", "node/n1=up")
        assert "kv is a Raft cluster" in muster.run("publish", "node-up", "--cluster", "kv", "--node", "n2", check=False).stderr

        muster.run("publish", "node-up", "--cluster", "web", "--node", "r1", *of_raft)
        muster.run("publish", "node-up", "--cluster", "web", "--node", "n2")
        muster.wait("web", "node/n1=member", "node/n2=member")
        assert "r1 states a Raft group" in finding(muster, "nodeOutside")["cause"]


def test_the_json_of_the_topics_has_the_fields_of_the_records():
    with Orders() as orders:
        orders.publish("node-up", "n1", "--address", "n1:80", "--zone", "west")
        orders.publish("node-up", "n2")
        orders.published(2)
        copy = orders.ask("topics", "commands")["commands"][1]
        assert {"cluster": "orders", "action": "syncGroup", "node": "n2", "source": "n1", "address": "n1:80"}.items() <= copy.items()
        orders.publish("synced", "n2", "--command", copy["command"])
        orders.published(3)
        assert {"cluster": "orders", "node": "n1", "seq": "1", "membership": "member", "liveness": "up", "memberSince": "1", "version": "1",
                "synced": True, "role": "voter", "zone": "west"}.items() <= orders.ask("topics", "members")["nodes"][0].items()


def test_over_https_a_node_speaks_for_itself_and_an_observer_only_about_up_down_and_ready():
    with Orders() as orders:
        port, = free_ports(1)
        serve(orders, "--serve-log", f"127.0.0.1:{port}")
        wait_for("the server has its key", (orders.folder / "muster.db.access/server").exists)
        for role, name in ("--node", "n2"), ("--observer", "probe"):
            (orders.folder / name).touch(0o600)
            (orders.folder / name).write_text(orders.run("token", "create", "--cluster", "orders", role, name).stdout)

        def may(holder: str, kind: str, node: str, *more: str) -> bool:
            done = orders.run("publish", kind, "--node", node, *more, "--log", f"https://127.0.0.1:{port}",
                              "--credential", f"{orders.folder}/{holder}", check=False)
            assert done.returncode == 0 or "may not publish" in done.stderr, done.stderr
            return done.returncode == 0

        assert may("probe", "node-up", "n1")
        orders.published(1)
        assert not any(may("n2", kind, "n1") for kind in ("node-up", "node-down", "node-leaving", "synced", "heartbeat"))
        assert may("n2", "node-up", "n2", "--store", DISK)
        orders.published(2)
        as_node = ["--log", f"https://127.0.0.1:{port}", "--credential", f"{orders.folder}/n2"]
        assert [each["source"] for each in orders.ask("topics", "commands", *as_node)["commands"]] == ["n1"]
        assert orders.ask("topics", "members", *as_node)["nodes"][0]["node"] == "n1"
        assert not may("probe", "synced", "n2") and not may("probe", "node-up", "n1", "--blank")
        assert not any(may("probe", "node-up", "n1", *more.split()) for more in ("--lease 2s", "--no-data", "--founded 2026-01-01"))
        assert not may("probe", "heartbeat", "n1") and not may("n2", "node-unready", "n1")
        assert may("probe", "node-unready", "n1") and may("probe", "node-ready", "n1")
        assert may("n2", "synced", "n2") and may("probe", "node-down", "n2")
        orders.wait("orders", "node/n2=member", "node/n2=down")


@pytest.mark.step("member-lists-console", "serving")
def test_the_console_and_the_metrics_show_the_list():
    with Orders() as orders, Browser() as browser:
        orders.join("n1", "n2")
        orders.publish("node-down", "n2")
        address = f"127.0.0.1:{free_ports(1)[0]}"
        serve(orders, "--listen", address)
        for page, text in [("", "n2 is down"), ("orders", "no: down"), ("orders/node/n2", "Identity"), ("orders/try?node=n1", "besides n1"),
                           ("orders/try?do=drain&node=n1", "drain n1: possible"), ("orders/history", "Membership after")]:
            browser.open(f"http://{address}/#/{page}")
            browser.shows(text)
            assert not WORDS_OF_RAFT.search(browser.text()), browser.text()
        browser.open(f"http://{address}/#/orders/history")
        browser.shows("all periods of membership")
        for link in browser.run("[...document.querySelectorAll('a[download]')].map(link => link.href)"):
            with urllib.request.urlopen(link, timeout=PATIENCE) as report:
                assert report.headers["Content-Disposition"] == 'attachment; filename="members.csv"'
                rows = csv.DictReader(report.read().decode().splitlines())
                assert [(row["node"], row["cause"]) for row in rows] == [("n1", "founder"), ("n2", "policy")]
        with urllib.request.urlopen(f"http://{address}/metrics", timeout=PATIENCE) as metrics:
            assert 'muster_cluster_removals{cluster="orders"} 1' in metrics.read().decode()


def test_a_node_that_names_an_engine_is_of_the_other_kind():
    with Orders() as orders:
        orders.join("n1")
        orders.publish("node-up", "r1", "--store", DISK, "--start", "1", "--engine", "etcd")
        orders.wait("orders", "node/r1=up")
        assert "r1 states a Raft group or engine" in finding(orders, "nodeOutside")["cause"]


def test_configure_tells_a_list_what_it_has_set_and_what_it_ignores():
    with Orders() as orders:
        first = orders.run("configure", "--sync", "none").stdout
        assert "the cluster is a list of members\nsync: none (by default copy)\n" in first and "joinPolicy" not in first
        second = orders.run("configure", "--voters-min", "5").stdout
        assert "votersMin is a setting of Raft clusters, and a list ignores it" in second and "already" not in second
