"""Runs the script and the queries of docs/reference/journal.md on a journal that has both formats."""
import dataclasses
import gzip
import json
import os
import pathlib
import re
import subprocess
import sys

import pytest
from fixtures.built import MUSTER, ROOT
from fixtures.patience import PATIENCE
from guides.transcript import Page

pytestmark = [pytest.mark.step("journal-page", "quick"), pytest.mark.reads("docs/reference/journal.md", "Tests/Released/22/lists.db.gz")]

PATH = ROOT / "docs/reference/journal.md"
EXPORT = Page(PATH, "Export the journal").block("sh")
SCRIPT = Page(PATH, "Check the chains without Muster").block("python")
EVENTS, CHANGES = re.findall(r"(?ms)^```sh\n(.*?)^```", Page(PATH, "Look inside").text)
# A list of 0.46.0 with the member n1 and the removed n2, and without a deadline that passes during the test.
CLUSTER = "excluded"


@dataclasses.dataclass
class Journal:
    folder: pathlib.Path
    lines: list[str] = dataclasses.field(default_factory=list)

    def run(self, *command: str | pathlib.Path) -> str:
        environment = os.environ | {"MUSTER_LOG": "sqlite:muster.db"}
        done = subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True, timeout=PATIENCE, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def batch(self) -> str:
        """The first record of the list that has several decisions."""
        return next(line for line in self.lines if line.startswith(f'{{"cluster":"{CLUSTER}"')
                    and len(json.loads(line)["decision"].get("entries", [])) > 1)


def check_chains(lines: list[str]) -> subprocess.CompletedProcess[str]:
    return subprocess.run([sys.executable, "-c", SCRIPT], input="\n".join(lines) + "\n", capture_output=True, text=True, timeout=PATIENCE, check=False)


@pytest.fixture(scope="module")
def journal(tmp_path_factory) -> Journal:
    """The lists of 0.46.0. In one of them, n3 has joined and left while no manager ran, and n5 has joined later."""
    made = Journal(tmp_path_factory.mktemp("journal"))
    (made.folder / "muster.db").write_bytes(gzip.decompress((ROOT / "Tests/Released/22/lists.db.gz").read_bytes()))
    (made.folder / "heads.txt").write_text(made.run(MUSTER, "verify", "--accept-earlier-rules", "-o", "name"))

    def publish(node: str, *kinds: str) -> None:
        for kind in kinds:
            made.run(MUSTER, "publish", kind, "--cluster", CLUSTER, "--node", node)

    publish("n3", "node-up", "synced", "node-leaving")
    with subprocess.Popen([MUSTER, "manager", "--log", "sqlite:muster.db", "--allow-short-removal-delay"], cwd=made.folder) as manager:
        try:
            made.run(MUSTER, "wait", "--cluster", CLUSTER, "--for", "node/n3=removed")
            publish("n5", "node-up", "synced")
            made.run(MUSTER, "wait", "--cluster", CLUSTER, "--for", "node/n5=member")
        finally:
            manager.terminate()
    made.run("sh", "-ec", EXPORT)
    made.lines = (made.folder / "journal.txt").read_text().splitlines()
    return made


def test_the_script_finds_the_heads_that_verify_finds(journal):
    done = check_chains(journal.lines)
    assert done.returncode == 0, done.stdout + done.stderr
    heads = {f"{name[1:-1]}={number}:{digest}" for name, number, digest, *_ in map(str.split, done.stdout.splitlines())}
    assert heads == set(journal.run(MUSTER, "verify", "--expect-from", "heads.txt", "-o", "name").split())


def test_the_head_is_the_last_decision_of_a_record(journal):
    batch = journal.batch()
    done = check_chains(journal.lines[:journal.lines.index(batch) + 1])
    last = json.loads(batch)["decision"]["last"]
    assert done.returncode == 0 and re.search(rf"(?m)^'{CLUSTER}' {last} \w+ of {last}$", done.stdout), done.stdout


def test_a_longer_record_that_has_lost_a_race_breaks_no_chain(journal):
    loser = re.sub(r'"last":"\d+"', '"last":"999"', journal.batch())
    assert check_chains([*journal.lines, loser]).stdout == check_chains(journal.lines).stdout


@pytest.mark.parametrize(("pattern", "forgery"), [('"n3"', '"n9"'), (r'"last":"\d+"', '"last":"999"'), (".+", "")])
def test_the_script_fails_for_a_changed_or_missing_record(journal, pattern, forgery):
    batch = journal.batch()
    done = check_chains([re.sub(pattern, forgery, line) if line == batch else line for line in journal.lines])
    assert (done.returncode, done.stderr) == (1, "")


def test_the_queries_find_the_events_of_both_formats(journal):
    lines = journal.run("sh", "-ec", EVENTS).splitlines()
    removed = [json.loads(line) for line in lines if line.startswith("{")]
    assert "n2" in {event["command"]["node"] for event in removed if "command" in event}
    assert "n3" in {event.get("node") for event in removed}
    found = [(number, at, json.loads(event)) for number, at, event in (line.split("|", 2) for line in lines if not line.startswith("{"))]
    entry = json.loads(journal.batch())["decision"]["entries"][1]
    assert (entry["seq"], entry["at"], entry["events"][-1]) in found
    assert any(number.isdigit() and event["type"] == "memberAdded" and "command" in event for number, _, event in found)


def test_the_query_for_changes_agrees_with_the_periods_of_membership(journal):
    rows = [row for line in journal.run("sh", "-ec", CHANGES).splitlines() if (row := line.split("\t"))[0] == CLUSTER]
    assert [int(row[5]) for row in rows] == list(range(1, len(rows) + 1))
    printed = journal.run(MUSTER, "members", "--cluster", CLUSTER, "--since", "2000-01-01", "-o", "jsonl")
    periods = [json.loads(line) for line in printed.splitlines()]
    assert {(number, kind, node) for _, number, _, kind, node, _ in rows} == {
        (period[field], kind, period["node"]) for period in periods
        for field, kind in (("decision", "memberAdded"), ("endDecision", "memberRemoved")) if period.get(field)}
