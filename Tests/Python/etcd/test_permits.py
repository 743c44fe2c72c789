"""Tests permits to stop a node and `muster upgrade` with a real etcd. The judge is etcd: no two servers are down together."""
import contextlib
import os
import re
import signal
import subprocess
import time
import unittest

import pytest
from fixtures.built import MUSTER
from fixtures.fleet import rows
from fixtures.patience import PATIENCE, free_ports, wait_for

from etcd.agents import Members, Writer
from etcd.harness import EtcdMuster

pytestmark = pytest.mark.step("etcd-permits", "etcd")

# The program of an upgrade. It hands its work to the test, and ends when the test says so.
PROGRAM = """#!/bin/sh
order=$(mktemp "$(dirname "$0")/order.$MUSTER_NODE.XXXXXX")
trap 'rm "$order"; exit 1' TERM
while [ -e "$order" ]; do sleep 0.1; done
"""
REFUSED = 6


class PermitTests(unittest.TestCase):
    def setUp(self):
        self.etcd, self.muster = self.enterContext(Members(3)), self.enterContext(EtcdMuster())
        self.muster.environment["MUSTER_CLUSTER"] = "kv"
        self.servers = {server.name: server for server in self.etcd.servers}
        for server in self.etcd.servers:
            self.muster.beside(self.etcd, server)
        self.muster.wait("kv", *(f"node/{name}=member" for name in self.servers), "group/etcd=healthy")
        self.one, self.two = (name for name, server in self.servers.items() if server is not self.etcd.leader())
        self.program = self.muster.folder / "patch"
        self.program.write_text(PROGRAM)
        self.program.chmod(0o755)

    def stop(self, name):
        others = [server.name for server in self.etcd.servers if not server.process]
        self.assertEqual(others, [], f"{name} was allowed to stop")
        self.servers[name].kill()

    def start(self, name):
        self.servers[name].start(self.etcd.servers, "new")

    def restart(self, name):
        self.stop(name)
        self.start(name)

    def permit(self, name, owner, seconds=PATIENCE):
        """The exit code of a request for a permit, which has the name of its owner."""
        return self.muster.run("permit", name, "--name", owner, "--as", owner, "--wait", "--timeout", f"{seconds}s", check=False).returncode

    def finish(self, name, owner):
        self.muster.run("finish", name, "--name", owner, "--as", owner, "--settle", "1s")

    def is_held(self, name):
        return "heldUntil" in self.muster.ask("node", name)

    def stops(self, name):
        """How many stops of the node Muster has recorded."""
        return len(self.muster.run("log", "--node", name, "--event", "nodeWentAway", "-o", "jsonl").stdout.splitlines())

    def assert_stays_held(self, name):
        """The node is healthy, and yet the other one may not stop."""
        wait_for(f"{name} is healthy", self.servers[name].is_healthy)
        # A permit that has lost its effect ends within two observations.
        self.assertEqual(self.permit(self.two, "carl", seconds=6), REFUSED)

    def upgrade(self, *words):
        self.muster.start("upgrade", [MUSTER, "upgrade", "--id", "v2", "--run", self.program, *words])
        return self.muster.processes[-1]

    def orders(self):
        return sorted(self.muster.folder.glob("order.*"))

    def test_two_admins_with_sudo_and_a_crash_leave_the_first_permit(self):
        self.muster.environment["SUDO_USER"] = "ann"
        self.muster.run("permit", self.one, "--name", "kernel", "--wait")
        self.muster.environment["SUDO_USER"] = "bob"
        chosen = self.muster.run("permit", self.one, "--wait", "-o", "name").stdout.strip()
        self.muster.run("release", self.one, "--name", chosen)
        self.assertIn("nameTaken", self.muster.run("finish", self.one, "--name", "kernel", check=False).stdout)
        self.restart(self.one)
        self.assert_stays_held(self.one)
        self.muster.environment["SUDO_USER"] = "ann"
        self.muster.run("finish", self.one, "--name", "kernel", "--settle", "0s")
        self.muster.run("permit", self.two, "--name", "kernel", "--wait")

    def test_a_request_without_an_answer_is_taken_back(self):
        self.muster.current.send_signal(signal.SIGSTOP)
        answer = self.muster.run("permit", self.one, "--name", "late", "--timeout", "1s", check=False)
        self.muster.current.send_signal(signal.SIGCONT)
        self.assertIn("may not stop", answer.stderr)
        self.muster.run("permit", self.two, "--name", "next", "--wait")
        self.assertEqual(sum('"the answer has not arrived in time"' in value for _, value in rows(self.muster.folder / "muster.db", "requests")), 1)

    def test_a_machine_asks_only_for_its_own_permits(self):
        (port,), credential = free_ports(1), self.muster.folder / "credential"
        self.muster.start("server", [MUSTER, "manager", "--serve-log", f"127.0.0.1:{port}"])
        wait_for("the server has its key", (self.muster.folder / "muster.db.access/server").exists)
        credential.touch(0o600)
        credential.write_text(self.muster.run("token", "create", "--machine", self.one).stdout)
        remote = ("--log", f"https://127.0.0.1:{port}", "--credential", str(credential))
        wait_for("the server has opened the log", lambda: self.muster.run("nodes", *remote, check=False).returncode == 0)
        for line in (f"permit {self.two} --name reboot", f"permit {self.one} --name reboot --already-down --reason hurry",
                     f"release {self.one}", f"remove {self.one}", "pause --name reboot"):
            self.assertIn("may not publish", self.muster.run(*line.split(), *remote, check=False).stderr, line)
        for line in ("permit --wait", "permit --wait", "finish --settle 0s"):
            self.muster.run(*line.split(), self.one, "--name", "reboot", *remote)
        self.assertFalse(self.is_held(self.one))

    def next_order(self, process):
        """The file of the next program that runs, and its node."""
        wait_for("a program runs", lambda: self.orders() or process.poll() is not None)
        self.assertEqual(len(self.orders()), 1, self.muster.said())
        return self.orders()[0], self.orders()[0].name.split(".")[1]

    def test_each_owner_has_a_permit_and_only_the_owner_finishes(self):
        self.assertEqual(self.permit(self.one, "ann"), 0)
        self.assertEqual(self.permit(self.one, "bob"), 0)
        self.restart(self.one)
        self.assertEqual(self.muster.run("finish", self.one, "--name", "ann", "--as", "carl", check=False).returncode, REFUSED)
        self.finish(self.one, "ann")
        self.assert_stays_held(self.one)
        self.finish(self.one, "bob")
        self.assertFalse(self.is_held(self.one))
        self.muster.run("verify", "--strict")

    def test_a_permit_still_counts_after_the_restore_of_an_older_backup(self):
        backup = str(self.muster.folder / "muster.backup")
        self.muster.run("backup", backup)
        self.lose_log_with_a_permit()
        self.muster.run("restore", backup)
        self.assert_permit_returns()

    def test_a_permit_still_counts_when_a_manager_starts_on_an_older_copy_of_the_file(self):
        file = self.muster.environment["MUSTER_LOG"].removeprefix("sqlite:")
        subprocess.run(["sqlite3", "-cmd", ".timeout 60000", file, f".backup {self.muster.folder}/restored.db"], check=True)
        self.lose_log_with_a_permit()
        self.assert_permit_returns()

    def test_a_repeated_release_is_refused_with_the_command_that_ends_the_permit_of_another(self):
        self.assertEqual(self.permit(self.one, "ann"), 0)
        self.muster.run("release", self.one, "--name", "ann", "--as", "ann")
        self.assertEqual(self.permit(self.one, "bob"), 0)
        answer = self.muster.run("release", self.one, "--name", "ann", "--as", "ann", check=False)
        self.assertEqual((answer.returncode, self.is_held(self.one)), (REFUSED, True))
        self.muster.run(*re.search(r"`muster\s(release[^`]*)`", answer.stdout + answer.stderr)[1].split(), "--as", "ann")
        self.assertFalse(self.is_held(self.one))

    def lose_log_with_a_permit(self):
        # Only the other agents learn of this permit.
        self.muster.agents[self.one].terminate()
        self.muster.agents[self.one].wait()
        self.assertEqual(self.permit(self.one, "ann"), 0)
        notes = self.etcd.agent_folder(self.servers[self.two]) / "muster-journal"
        wait_for("an agent has noted the permit", lambda: '"owner":"ann"' in notes.read_text())
        for process in self.muster.processes:
            process.kill()
            process.wait()
        self.muster.environment["MUSTER_LOG"] = f"sqlite:{self.muster.folder}/restored.db"

    def assert_permit_returns(self):
        self.muster.start("manager", [MUSTER, "manager"])
        starts = {name: self.muster.ask("node", name)["start"] for name in self.servers}
        for server in self.etcd.servers:
            self.muster.beside(self.etcd, server)
        wait_for("the agents have started", lambda: all(self.muster.ask("node", name)["start"] != starts[name] for name in starts))
        self.assert_stays_held(self.one)
        self.finish(self.one, "ann")
        self.assertEqual(self.permit(self.two, "bob"), 0)
        self.muster.run("verify", "--strict")

    def test_an_upgrade_waits_for_a_reboot_that_begins_after_its_program(self):
        with Writer(self.etcd) as writer:
            process = self.upgrade(self.one, self.two, "--settle", "15s")
            order, name = self.next_order(process)
            self.restart(name)
            wait_for("the package has restarted etcd", self.servers[name].is_healthy)
            wait_for("Muster has seen that", lambda: self.stops(name) == 1)
            order.unlink()
            time.sleep(3)
            self.assertEqual(self.orders(), [], "the next node began before the reboot")
            self.stop(name)
            wait_for("Muster has seen the reboot", lambda: self.stops(name) == 2 or self.orders())
            self.start(name)
            order, name = self.next_order(process)
            self.assertEqual((name, self.is_held(self.one)), (self.two, False))
        self.assertEqual(writer.missing(), [])

    def test_a_second_run_gives_way_to_a_suspended_one_and_continues_a_dead_one(self):
        first = self.upgrade("--settle", "0s")
        order, name = self.next_order(first)
        first.send_signal(signal.SIGSTOP)
        self.addCleanup(first.kill)
        second = self.upgrade("--settle", "0s")
        wait_for("the second run ends", lambda: second.poll() is not None or len(self.orders()) > 1)
        self.assertEqual((second.poll(), self.orders()), (REFUSED, [order]))

        first.kill()
        wait_for("its program ends with it", lambda: not order.exists())
        third = self.upgrade("--settle", "0s", "--as", "bob")
        done = []
        for _ in self.servers:
            order, node = self.next_order(third)
            self.assertTrue(all(server.is_healthy() for server in self.etcd.servers))
            self.restart(node)
            order.unlink()
            done.append(node)
        self.assertEqual(third.wait(PATIENCE), 0, self.muster.said())
        self.assertEqual((done[0], sorted(done)), (name, sorted(self.servers)))
        self.assertFalse(any(map(self.is_held, self.servers)))

    def test_a_request_waits_for_the_election_and_for_a_new_manager(self):
        self.muster.run("configure", "--voters-min", "1", "--trust-delay", "1s")
        leader = self.etcd.leader()
        # Without its agent, the next leader is unknown to Muster for as long as the test wants.
        agents = [self.muster.agents[name] for name in (self.one, self.two)]
        with contextlib.ExitStack() as stack:
            for agent in agents:
                os.kill(agent.pid, signal.SIGSTOP)
                stack.callback(os.kill, agent.pid, signal.SIGCONT)
            self.etcd.control("move-leader", self.member_id(self.one))
            wait_for("the view is outdated", lambda: self.muster.run("remove", leader.name, "--dry-run", check=False).returncode)
            self.muster.run("remove", leader.name, "--id", "early", "--valid-for", "10m", "--no-wait")
            wait_for("a manager has read it", lambda: "early" in self.muster.run("log").stdout)
            self.muster.processes[0].kill()
        self.muster.start("manager", [MUSTER, "manager"])
        self.muster.wait("kv", "request/early=ended", f"node/{leader.name}=removed")

    def member_id(self, name):
        return next(line.split(", ")[0] for line in self.etcd.control("member", "list").splitlines() if f", {name}, " in line)
