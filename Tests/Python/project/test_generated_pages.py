"""The tables of all settings and all metrics follow from the code. MUSTER_REWRITE=1 updates the pages."""
import json
import os
import pathlib
import re
import subprocess
from collections.abc import Callable, Iterator

import pytest
from fixtures.built import MUSTER, ROOT
from fixtures.patience import PATIENCE
from guides.books import BOOKS
from guides.reader import REWRITES

pytestmark = [pytest.mark.step("pages", "ci"), pytest.mark.reads("*")]

MARKER = "scripts/test pages -->\n\n"
SERVERS = [path for module in ("MusterAPI", "MusterHTTP") for path in sorted((ROOT / "Sources/Interfaces" / module).rglob("*.swift"))]
# The processes that have the metrics of each source file.
PROCESSES = {
    "AgentCounts": "agent", "ClusterMetrics": "serve", "FindingMetrics": "serve", "LogFindingMetrics": "manager, serve",
    "ManagerCounts": "manager", "MonitoringServer": "all but serve", "PlacementMetrics": "serve", "ProcessMetrics": "all",
    "RequestCounts": "serve", "SharedLog+Metrics": "serve",
}
IN_ALL_PROCESSES = {"muster_kafka_fault"}
# The metrics that only Raft clusters have.
OF_RAFT = re.compile(r"muster_(agent_.*|placement_.*|cluster_(.*groups|moves|.*node_problems))")
NAMED = r'"((?:muster|process)_\w+)",\s+\.(\w+),\s+"(.+?)"'
# Some files build the names from a list: its entries with a name and a description, the whole name, and the type.
LISTS = {
    "ClusterMetrics": (r'(?:\(|write\w+\(\s*)"(\w+)",\s+(?:"\w+"|\\\.\w+),\s+"(.+?)"', "muster_cluster_{}", "gauge"),
    "ManagerCounts": (r'\(\s*"(\w+)",\s+"(.+?)"', "muster_manager_{}_total", "counter"),
    "PlacementMetrics": (r'\(\s*"(\w+)",\s+"(.+?)"', "muster_placement_{}", "gauge"),
}


def check(page: pathlib.Path, rows: list[tuple[str, ...]]) -> None:
    """The page ends with a table of these rows. The first one has the titles."""
    lines = ["| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |\n" for row in rows]
    table = "".join([lines[0], "|---" * len(rows[0]) + "|\n", *lines[1:]])
    head, marker, _ = page.read_text().partition(MARKER.rstrip())
    assert marker
    if REWRITES:
        page.write_text(head + MARKER + table)
    assert page.read_text() == head + MARKER + table, "MUSTER_REWRITE=1 updates the page"


def check_books(name: str, titles: tuple[str, ...], rows: list[tuple[str, ...]], is_main: Callable[[str], bool]) -> None:
    """Each row is in one of the two books. Its first cell is a name, by which `is_main` chooses."""
    for book, wanted in zip(BOOKS, (True, False), strict=True):
        check(book / "reference" / name, [titles, *((f"`{first}`", *rest) for first, *rest in rows if is_main(first) == wanted)])


def metrics() -> Iterator[tuple[str, str, str, str]]:
    """The name, the type, the processes and the description of each metric."""
    for path in SERVERS:
        text = path.read_text()
        found = re.findall(NAMED, text)
        if path.stem in LISTS:
            entry, whole, kind = LISTS[path.stem]
            listed = [(whole.format(name), kind, meaning) for name, meaning in re.findall(entry, text)]
            assert listed, path
            found += listed
        else:
            assert len(found) == len(re.findall(r'",\s+\.(?:gauge|counter|histogram),|\.(?:gauge|counter|histogram), \w', text)), path
        for name, kind, meaning in found:
            yield name, kind, "all" if name in IN_ALL_PROCESSES else PROCESSES[path.stem], meaning.rstrip(".")


def test_the_page_of_settings_has_every_key():
    shown = subprocess.check_output([MUSTER, "config", "show", "-o", "json"], env={"PATH": os.environ["PATH"]}, timeout=PATIENCE)
    settings = json.loads(shown)["settings"]
    assert not [each["key"] for each in settings if "/" in each["origin"]], "a configuration file hides the defaults"
    # A setting is in the main book if a command of that book takes its variable.
    variables = set(re.findall(r"\b(MUSTER_\w+)\)", (ROOT / "docs/reference/commands.md").read_text()))
    keys = {each["key"] for each in settings if each["variable"] in variables}
    rows = [(each["key"], " ".join(f"`{value}`" for value in each["values"]), each["summary"]) for each in settings]
    check_books("settings.md", ("key", "default", "meaning"), rows, keys.__contains__)


def test_the_page_of_metrics_has_every_metric():
    check_books("metrics.md", ("metric", "type", "process", "meaning"), sorted(metrics()), lambda name: not OF_RAFT.fullmatch(name))


def test_the_alerts_and_the_dashboard_use_only_listed_metrics():
    files = [*(ROOT / "packaging/prometheus").iterdir(), *(ROOT / "packaging/grafana").iterdir()]
    used = {re.sub(r"_(bucket|sum|count)$", "", name) for path in files for name in re.findall(r"\bmuster_\w+", path.read_text())}
    assert len(used) > 10
    assert used <= {name for name, *_ in metrics()}
