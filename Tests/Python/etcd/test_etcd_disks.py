"""Tests that the agent of a real etcd touches only the data of its own server, and notices its loss."""
import contextlib
import os
import re
import shutil
import subprocess
import unittest

import pytest
from fixtures.built import MUSTER
from fixtures.patience import PATIENCE, wait_for
from runner import apart

from etcd.agents import Members, post
from etcd.etcd_cluster import Server
from etcd.etcd_story import TIMES
from etcd.harness import EtcdMuster

pytestmark = pytest.mark.step("etcd-disks", "etcd")



class Machines(Members):
    """Servers whose hooks delete nothing, and start etcd in the directory that the agent names."""

    def __init__(self, count, names_folder_above):
        super().__init__(count)
        self.names_folder_above = names_folder_above
        (self.hooks / "prepareNode").write_text("#!/bin/sh\n")
        start = self.hooks / "startMember"
        start.write_text(start.read_text().replace('"$MUSTER_DATA/etcd"', '"$MUSTER_ETCD_DATA_DIR"'))

    def agent_folder(self, server):
        return server.folder.parent if self.names_folder_above else server.folder


def content(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


class DiskTests(unittest.TestCase):
    @contextlib.contextmanager
    def managed(self, etcd):
        """Yields Muster with agents, and a server that does not lead."""
        with etcd, EtcdMuster() as muster:
            for server in etcd.servers:
                muster.beside(etcd, server)
            muster.wait("kv", *(f"node/{server.name}=member" for server in etcd.servers), "group/etcd=leader")
            muster.run("configure", "--cluster", "kv", "--voters-min", "3", *TIMES)
            muster.wait("kv", "group/etcd=healthy")
            yield muster, next(each for each in reversed(etcd.servers) if each is not etcd.leader())

    def member_id(self, etcd, name):
        """The id of the voter with this name; None if there is none."""
        with contextlib.suppress(OSError):
            members = post(etcd.leader().client, "cluster/member/list", {})["members"]
            return next((each["ID"] for each in members if each.get("name") == name and not each.get("isLearner")), None)
        return None

    def wait_for_new_member(self, etcd, muster, server, before):
        wait_for("it votes as a new member", lambda: self.member_id(etcd, server.name) not in (None, before))
        muster.wait("kv", f"node/{server.name}=member")

    def remove_and_add(self, etcd, muster, server):
        before = self.member_id(etcd, server.name)
        muster.request("remove", server.name)
        muster.wait("kv", f"node/{server.name}=removed")
        etcd.kill(server)
        muster.request("add", server.name)
        self.wait_for_new_member(etcd, muster, server, before)
        self.assertIn("the data was moved to", muster.text_of(server.name))
        wait_for("the old data is deleted", lambda: "is deleted, because" in muster.text_of(server.name))

    def test_a_machine_that_returns_after_its_removal_keeps_everything_beside_etcd(self):
        """The settings name the folder above, which also has another etcd, a copy, and files that a release has moved."""
        etcd = Machines(4, names_folder_above=True)
        with self.managed(etcd) as (muster, server):
            above = server.folder.parent
            other = Server(above, "etcd-events")
            self.addCleanup(other.kill)
            other.start([other], "new")
            wait_for("the other etcd is healthy", other.is_healthy)
            muster.run("configure", "--cluster", "kv", "--listed", server.name)
            before = self.member_id(etcd, server.name)
            etcd.kill(server)
            muster.kill_agent(server.name)
            shutil.copytree(server.folder / "member", above / "etcd.bak/member")
            (above / "muster-aside/1/kubelet").mkdir(parents=True)
            (above / "muster-aside/1/kubelet/config.yaml").write_text("kind: KubeletConfiguration\n")
            kept = content(above / "etcd.bak"), content(above / "muster-aside")
            muster.wait("kv", f"node/{server.name}=removed")

            muster.beside(etcd, server)
            self.wait_for_new_member(etcd, muster, server, before)
            wait_for("the old data is deleted", lambda: "because the node votes again" in muster.text_of(server.name))
            self.assertEqual((content(above / "etcd.bak"), content(above / "muster-aside")), kept)
            self.assertTrue((other.folder / "member/wal").exists())
            wait_for("status says where the files are",
                     lambda: f"{above}/muster-aside/1/kubelet" in muster.run("status", "--cluster", "kv", check=False).stdout)

    def test_a_missing_member_folder_is_a_lost_disk_whatever_lies_beside_it(self):
        etcd = Machines(3, names_folder_above=True)
        with self.managed(etcd) as (muster, server):
            before = self.member_id(etcd, server.name)
            etcd.kill(server)
            copy = server.folder.parent / "default"
            copy.mkdir()
            (server.folder / "member").rename(copy / "member")
            kept = content(copy)
            self.wait_for_new_member(etcd, muster, server, before)
            self.assertTrue((server.folder / "member").exists())
            self.assertEqual(content(copy), kept)

    def test_the_data_directory_is_emptied_with_the_files_of_the_running_agent(self):
        etcd = Machines(3, names_folder_above=False)
        with self.managed(etcd) as (muster, server):
            before = self.member_id(etcd, server.name)
            etcd.kill(server)
            etcd.neighbours.lose(server.folder)
            self.wait_for_new_member(etcd, muster, server, before)
            self.assertIsNone(muster.agents[server.name].poll())
            second = subprocess.run(etcd.agent(MUSTER, "kv", server), env=muster.environment, capture_output=True, text=True,
                                    timeout=PATIENCE, check=False)
            self.assertIn("is in use by another agent", second.stderr)

    def test_the_rest_of_the_data_vanishes_after_the_start_of_the_agent(self):
        etcd = Machines(3, names_folder_above=False)
        with self.managed(etcd) as (muster, server):
            before = self.member_id(etcd, server.name)
            muster.agents[server.name].terminate()
            muster.agents[server.name].wait(PATIENCE)
            etcd.kill(server)
            shutil.rmtree(server.folder / "member/wal")
            # The database looks unused, however far it has grown by now. No server opens it again.
            os.truncate(server.folder / "member/snap/db", 32 << 10)
            muster.beside(etcd, server)
            wait_for("it is announced", lambda: f"{server.name} is up (voter, start 2)" in muster.run("log", "--cluster", "kv").stdout)
            shutil.rmtree(server.folder / "member")
            self.wait_for_new_member(etcd, muster, server, before)

    def test_no_stop_relies_on_a_running_server_whose_files_are_gone(self):
        etcd = Machines(3, names_folder_above=False)
        with self.managed(etcd) as (muster, server):
            before = self.member_id(etcd, server.name)
            other = next(each for each in etcd.servers if each not in (server, etcd.leader()))
            (server.folder / "member").rename(server.folder.parent / "moved")
            wait_for("its agent reports it", lambda: "dataCorrupt" in muster.run("status", check=False).stdout)
            self.assertIsNone(server.process.poll())
            self.assertEqual(muster.run("permit", other.name, "--cluster", "kv", "--dry-run", check=False).returncode, 6)
            advice = " ".join(muster.run("status", check=False).stdout.split())
            permit, release = re.findall(rf"`muster ((?:permit|release) {server.name} [^`]+)`", advice)
            muster.run(*permit.split(), "--timeout", "5m")
            etcd.kill(server)
            muster.run(*release.split())
            self.wait_for_new_member(etcd, muster, server, before)

    def test_etcd_was_started_on_the_emptied_disk_before_its_agent(self):
        etcd = Machines(3, names_folder_above=False)
        with self.managed(etcd) as (muster, server):
            before = self.member_id(etcd, server.name)
            muster.kill_agent(server.name)
            etcd.kill(server)
            shutil.rmtree(server.folder / "member")
            server.start(etcd.servers, "new")
            self.assertNotEqual(server.process.wait(PATIENCE), 0)
            self.assertTrue((server.folder / "member/snap/db").exists())
            muster.beside(etcd, server)
            self.wait_for_new_member(etcd, muster, server, before)

    def test_a_node_whose_settings_name_the_data_directory_is_added_again(self):
        etcd = Machines(4, names_folder_above=False)
        with self.managed(etcd) as (muster, server):
            self.remove_and_add(etcd, muster, server)
            self.assertFalse((server.folder / "muster-aside").exists())

    def test_a_separate_log_leaves_with_the_data(self):
        etcd = Machines(4, names_folder_above=True)
        start = etcd.hooks / "startMember"
        start.write_text(start.read_text().replace("--log-level", '--wal-dir "$MUSTER_DATA/wal" --log-level'))
        for each in etcd.servers:
            each.options = ["--wal-dir", each.folder.parent / "wal"]
        with self.managed(etcd) as (muster, server):
            self.remove_and_add(etcd, muster, server)

    @pytest.mark.apart(namespaces=apart.MOUNTS)
    def test_data_on_a_disk_of_its_own_below_the_named_folder_is_kept_on_that_disk(self):
        apart.require(apart.MOUNTS)
        etcd = Machines(4, names_folder_above=True)
        self.addCleanup(shutil.rmtree, etcd.folder, ignore_errors=True)
        for each in etcd.servers:
            etcd.neighbours.remove(each.folder)
            each.folder.mkdir(mode=0o700)
            subprocess.run(["mount", "--bind", each.folder, each.folder], check=True)
            self.addCleanup(subprocess.run, ["umount", "--lazy", each.folder], check=True)
            etcd.neighbours.plant(each.folder)
        with self.managed(etcd) as (muster, server):
            self.remove_and_add(etcd, muster, server)
            self.assertIn(f"moved to {server.folder}/muster-aside/1", muster.text_of(server.name))

    def test_a_member_with_a_copied_name_is_removed(self):
        etcd = Machines(3, names_folder_above=False)
        with self.managed(etcd) as (muster, original):
            before = self.member_id(etcd, original.name)
            copy = etcd.new_server()

            def add():
                with contextlib.suppress(OSError):
                    return post(etcd.leader().client, "cluster/member/add", {"peerURLs": [copy.peer]})["member"]["ID"]
                return None

            # etcd refuses new members during its first seconds.
            name = f"member-{int(wait_for('etcd accepts a member', add, every=0.5)):x}"
            copy.name = original.name
            # In its own list, the original needs another name.
            peers = ",".join(f"{'other' if each is original else each.name}={each.peer}" for each in etcd.servers)
            copy.start(etcd.servers, "existing", "--initial-cluster", peers)
            wait_for("the copy runs", copy.is_healthy)
            wait_for("Muster has seen it", lambda: muster.roles(name))
            muster.request("remove", name)
            wait_for("the copy is gone", lambda: len(post(original.client, "cluster/member/list", {})["members"]) == 3)
            self.assertEqual(self.member_id(etcd, original.name), before)
