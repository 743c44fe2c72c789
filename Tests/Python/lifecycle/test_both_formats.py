"""The lists that 0.46.0 has stored continue in the same journal, and every answer spans both formats."""
import contextlib
import gzip
import json
import sqlite3
import subprocess
import urllib.request

import pytest
from fixtures.built import ROOT
from fixtures.muster import Muster
from fixtures.patience import PATIENCE, free_ports, wait_for

from lifecycle.test_operating import serve

pytestmark = pytest.mark.step("member-lists", "quick")
LIST = ("--cluster", "waiting-add")


class Upgraded(Muster):
    """A manager on a copy of the frozen lists."""

    def __init__(self) -> None:
        super().__init__()
        self.file = self.folder / "muster.db"
        self.file.write_bytes(gzip.decompress((ROOT / "Tests/Released/22/lists.db.gz").read_bytes()))
        with contextlib.closing(sqlite3.connect(self.file)) as base, base:
            base.execute("UPDATE topics SET retention = NULL")
        audit = json.loads(self.run("verify", "-o", "json", check=False).stdout)
        self.heads = {each["cluster"]: each["head"] for each in audit["clusters"]}
        self.old_commands = self.ask("topics", "commands", "--cluster", "waiting-add")["commands"]

    def formats(self, cluster: str) -> list[str]:
        with contextlib.closing(sqlite3.connect(f"file:{self.file}?mode=ro", uri=True)) as base:
            values = [json.loads(value) for value, in base.execute("SELECT value FROM records WHERE topic = 'journal' ORDER BY offset")]
        return [each["decision"]["format"] for each in values if each.get("cluster") == cluster]

    def publish_at_once(self, cluster: str, *events: tuple[str, dict]) -> None:
        lines = [json.dumps({"specversion": "1.0", "id": f"new-{number}", "source": "/test", "type": f"muster.{kind}.v1",
                             "data": {"cluster": cluster, **data}}) for number, (kind, data) in enumerate(events)]
        subprocess.run([self.program, "publish", "lines", "-"], input="\n".join(lines), text=True, env=self.environment, check=True,
                       capture_output=True)


@pytest.fixture(scope="module")
def upgraded():
    """The open copy of n2 has ended with the id that 0.46.0 gave it, and n3 has joined."""
    muster = Upgraded()
    muster.publish_at_once("waiting-add", ("synced", {"node": "n2", "command": muster.old_commands[-1]["command"]}),
                           ("nodeUp", {"node": "n3"}), ("synced", {"node": "n3"}))
    with muster:
        muster.wait("waiting-add", "node/n3=member")
        yield muster


def test_the_list_continues_with_its_members_and_versions(upgraded):
    formats = upgraded.formats("waiting-add")
    assert formats == sorted(formats) and set(formats) == {"1", "2"}
    assert [(each["node"], each["memberSince"]) for each in upgraded.ask("nodes", *LIST)["nodes"]] == [("n1", "1"), ("n2", "2"), ("n3", "3")]


def test_the_history_spans_both_formats(upgraded):
    periods = upgraded.ask("members", *LIST)["members"]
    assert [(each["node"], each["cause"]) for each in periods] == [("n1", "founder"), ("n2", "request"), ("n3", "policy")]
    assert "its data is outdated" in (story := upgraded.run("why", "n2", *LIST).stdout) and "n2 is added (version 2)" in story
    for count, period in enumerate(periods, 1):
        nodes = upgraded.ask("at", period["decision"], *LIST)["nodes"]
        assert sum(each["membership"] == "member" for each in nodes) == count
    copy = upgraded.ask("topics", "commands", *LIST)["commands"][-2]
    assert "n3 has to copy the data" in upgraded.run("why", copy["command"], *LIST).stdout


def test_stored_heads_stay_valid_and_no_decision_counts_as_altered(upgraded):
    expected = [word for head in upgraded.heads.values() for word in ("--expect", head)]
    done = upgraded.run("verify", *expected, "-o", "json", check=False)
    audit = json.loads(done.stdout)
    assert (done.returncode, audit["verdict"]) == (10, "unconfirmed")
    # In these two, a newcomer with Raft groups has suspended the list.
    assert {(each["kind"], each["cluster"]) for each in audit["findings"]} == {("decidedOtherwise", "suspended"), ("decidedOtherwise", "to-raft")}
    upgraded.run("verify", "--accept-earlier-rules")
    assert upgraded.ask("verify", *expected)["verdict"] == "intact, see below"


def test_a_backup_of_both_formats_is_restored(upgraded):
    upgraded.run("backup", f"{upgraded.folder}/backup")
    restored = ["--log", f"sqlite:{upgraded.folder}/restored.db"]
    upgraded.run("restore", f"{upgraded.folder}/backup", *restored)
    assert [each["node"] for each in upgraded.ask("members", *restored, *LIST)["members"]] == ["n1", "n2", "n3"]
    assert [each["nodes"] for each in upgraded.ask("replay", *restored)["clusters"] if each["cluster"] == "waiting-add"] == [3]


def test_the_server_answers_about_both_formats(upgraded):
    address = f"127.0.0.1:{free_ports(1)[0]}"
    serve(upgraded, "--listen", address)

    def get(path: str) -> str:
        with urllib.request.urlopen(f"http://{address}{path}", timeout=PATIENCE) as answer:
            return answer.read().decode()

    wait_for("the metrics count the members", lambda: 'muster_cluster_members{cluster="waiting-add",status="up"} 3' in get("/metrics"))
    assert [each["node"] for each in json.loads(get("/api/v1/members?cluster=waiting-add"))["members"]] == ["n1", "n2", "n3"]
