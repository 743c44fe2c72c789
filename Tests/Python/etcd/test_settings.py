"""Tests members of a real etcd whose settings are not the default."""
import shutil

import pytest
from fixtures.patience import wait_for

from etcd.agents import Members
from etcd.harness import TIMES, EtcdMuster

pytestmark = pytest.mark.step("etcd-settings", "etcd")

REFUSED = 6


def manage(etcd, muster):
    muster.environment["MUSTER_CLUSTER"] = "kv"
    for server in etcd.servers:
        muster.beside(etcd, server)
    muster.wait("kv", *(f"node/{server.name}=member" for server in etcd.servers), "group/etcd=leader")
    muster.run("configure", *TIMES, "--trust-delay", "1s")
    muster.wait("kv", "group/etcd=healthy")


def start_spare(etcd, muster, quota):
    """An agent that runs etcd itself."""
    spare = etcd.new_server()
    words = etcd.agent(muster.program, "kv", spare)
    place = words.index("--hooks")
    words[place:place + 2] = ["--etcd-run", shutil.which("etcd")]
    muster.start(f"agent-{spare.name}", ["env", f"ETCD_QUOTA_BACKEND_BYTES={quota}", *words])
    muster.wait("kv", f"node/{spare.name}=up")
    return spare.name


def refusal(muster, *words):
    answer = muster.run(*words, check=False)
    assert answer.returncode == REFUSED, answer
    return answer.stdout + answer.stderr


def test_a_newcomer_needs_the_smallest_quota_of_the_members_and_the_release_of_the_policy():
    etcd = Members(3)
    for server, quota in zip(etcd.servers, (-1, 40_000_000, 80_000_000), strict=True):
        server.options = [f"--quota-backend-bytes={quota}"]
    with etcd, EtcdMuster() as muster:
        manage(etcd, muster)
        small, sufficient = start_spare(etcd, muster, 39_000_000), start_spare(etcd, muster, 40_000_000)
        keeper = muster.processes[-1]
        assert "its quota-backend-bytes is 39000000, and the members need at least 40000000" in refusal(muster, "add", small)
        assert "--risk-settings" in refusal(muster, "replace", "e1", "--with", small)
        muster.run("configure", "--release-min", "3.99")
        assert "release-min is 3.99" in refusal(muster, "add", sufficient)
        muster.run("configure", "--release-min", "3.4")
        muster.run("add", sufficient)
        assert etcd.voters() == {"e1": True, "e2": True, "e3": True, sufficient: True}
        etcd.control("put", "after", "the join")
        muster.run("verify", "--strict")
        keeper.terminate()
        keeper.wait()


def test_a_member_with_its_log_on_another_disk_gets_a_permit_that_relies_on_a_later_member():
    etcd = Members(2)
    for server in etcd.servers:
        server.options = ["--wal-dir", etcd.folder / f"log-of-{server.name}"]
    with etcd, EtcdMuster() as muster:
        manage(etcd, muster)
        muster.beside(etcd, etcd.new_server())
        muster.wait("kv", "node/e3=up")
        muster.run("add", "e3")
        wait_for("it votes", lambda: etcd.voters().get("e3"))
        follower = next(server for server in etcd.servers if server is not etcd.leader())
        muster.run("permit", follower.name, "--name", "kernel", "--wait", "--timeout", "30s")
        follower.kill()
        etcd.control("put", "during", "the stop")
