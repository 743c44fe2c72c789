"""`muster readiness`: who could get traffic when."""
from lifecycle.orders import Orders


def test_each_reason_has_its_period_and_times_select_among_them():
    with Orders() as orders:
        orders.join("n1", "n2")
        orders.run("drain", "n2", "--reason", "new disk")
        orders.run("release", "n2")
        orders.publish("node-down", "n2")
        orders.wait("orders", "node/n2=down")
        orders.run("remove", "n2")

        first, *second = orders.ask("readiness")["periods"]
        assert (first["node"], first["ready"], "to" in first) == ("n1", True, False)
        assert [each.get("notReady") for each in second] == ["notMember", None, "drained", None, "down"]
        assert [each["endDecision"] for each in second[:-1]] == [each["decision"] for each in second[1:]]
        assert second[-1]["to"] == orders.ask("members", "--since", "1h", "--node", "n2")["members"][0]["to"]

        drained = second[2]
        assert orders.ask("readiness", "--since", drained["from"], "--until", drained["from"])["periods"] == [first, second[1], drained]
        assert orders.ask("readiness", "--since", "now")["periods"] == [first]
        assert orders.run("readiness", "--since", "now", "--until", "1h", check=False).returncode == 64


def test_a_raft_cluster_is_refused():
    with Orders("--membership", "raft") as orders:
        refused = orders.run("readiness", check=False)
        assert refused.returncode != 0 and "no list of members" in refused.stderr
