"""Follows the runbook of docs/guides/backup.md, with a real etcd and a writing client."""
import os
import pathlib
import subprocess
import unittest

import pytest
from confluent_kafka.admin import AdminClient, NewPartitions
from etcd.etcd_story import Story
from fixtures.built import MUSTER
from fixtures.patience import PATIENCE, wait_for
from guides.transcript import Page

from kafka_log.brokers import Brokers

pytestmark = [pytest.mark.step("kafka-moving", "kafka"), pytest.mark.kafka]

GUIDE = pathlib.Path(__file__).resolve().parents[3] / "docs/guides/backup.md"


class MovingTests(unittest.TestCase):
    def follow(self, story: Story, step: int, folder: str, **variables: str) -> None:
        """Runs one step of the runbook."""
        text = "\n".join(each.command for each in Page(GUIDE).steps(step))
        (story.muster.folder / folder).mkdir(exist_ok=True)
        environment = {**story.muster.environment, **variables, "PATH": f"{MUSTER.parent}:{os.environ['PATH']}"}
        done = subprocess.run(["sh", "-eu", "-c", text], cwd=story.muster.folder / folder, env=environment, capture_output=True, text=True,
                              timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def move(self, story: Story, new: str, folder: str) -> None:
        muster = story.muster
        self.follow(story, 1, folder)
        muster.current.terminate()
        muster.current.wait()
        self.follow(story, 1, folder)
        before = muster.journal()
        for server in story.etcd.servers:
            if muster.agents[server.name].poll() is None:
                muster.kill_agent(server.name)
        servers, _, prefix = muster.environment["MUSTER_LOG"].removeprefix("kafka://").partition("/")
        admin = AdminClient({"bootstrap.servers": servers})
        names = [name for name in admin.list_topics(timeout=PATIENCE).topics if name.startswith(prefix + ".")]
        self.assertEqual(len(names), 8)
        for done in admin.delete_topics(names).values():
            done.result(PATIENCE)
        self.follow(story, 3, folder, NEW_LOG=new)
        muster.environment["MUSTER_LOG"] = new
        self.assertEqual(muster.journal()[:-1], before)

    def start(self, story: Story) -> None:
        story.muster.manager()
        for server in story.etcd.servers:
            if server.name in story.members():
                story.beside(server)

    def replace(self, story: Story, name: str) -> None:
        newcomer = story.etcd.new_server()
        story.beside(newcomer)
        story.muster.wait("kv", f"node/{newcomer.name}=up", "group/etcd=healthy")
        others = [each for each in story.members() if each != name]
        wait_for("the replacement is accepted", lambda: story.muster.run(
            "replace", name, "--with", newcomer.name, "--cluster", "kv", "--no-wait", check=False).returncode == 0
            and story.muster.ask("changes", "--cluster", "kv")["changes"])
        story.wait_members(*others, newcomer.name)
        story.muster.wait("kv", f"node/{name}=removed", "cluster/kv=quiet")
        story.muster.run("verify", "--strict")

    def test_a_cluster_moves_to_another_broker_and_to_sqlite(self) -> None:
        other = Brokers(1, None, "group.initial.rebalance.delay.ms=0")
        self.addCleanup(other.end)
        with Story("moved twice", log=f"kafka://{os.environ['MUSTER_TEST_KAFKA']}") as story:
            self.move(story, f"kafka://{other.servers}/moved", "first")
            # Agents must find their commands although a tool has added partitions.
            names = [name for name in other.topics() if name.startswith("moved.")]
            for done in other.admin.create_partitions([NewPartitions(name, 15) for name in names]).values():
                done.result(PATIENCE)
            self.start(story)
            self.replace(story, "e1")
            self.move(story, f"sqlite:{story.muster.folder}/muster.db", "second")
            self.start(story)
            self.replace(story, "e2")

    def test_an_older_backup_changes_no_member(self) -> None:
        """The backup is from before a replacement, so it knows a member that is gone, and not its successor."""
        with Story("an older backup") as story:
            muster, backup = story.muster, str(story.muster.folder / "old.backup")
            muster.run("backup", backup)
            self.replace(story, "e1")
            members = story.members()
            muster.current.terminate()
            muster.current.wait()
            for server in story.etcd.servers:
                muster.kill_agent(server.name)
            muster.environment["MUSTER_LOG"] = f"sqlite:{muster.folder}/older.db"
            muster.run("restore", backup)
            story.is_meddled_with = True
            self.start(story)
            muster.wait("kv", *(f"node/{name}=member" for name in members), "node/e1=removed", "group/etcd=healthy")
            self.assertEqual((story.members(), story.actions()), (members, []))
            muster.run("verify", "--strict")
