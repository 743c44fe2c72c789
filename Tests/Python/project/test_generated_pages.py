"""The tables of all settings and all metrics follow from the code. MUSTER_REWRITE=1 updates the pages."""
import json
import os
import re
import subprocess
from collections.abc import Iterator

import pytest
from fixtures.built import MUSTER, ROOT
from fixtures.patience import PATIENCE
from guides.reader import REWRITES

pytestmark = [pytest.mark.step("pages", "ci"), pytest.mark.reads("*")]

MARKER = "scripts/test pages -->\n\n"
SERVERS = [path for module in ("MusterAPI", "MusterHTTP") for path in sorted((ROOT / "Sources/Interfaces" / module).rglob("*.swift"))]
# The processes that have the metrics of each source file.
PROCESSES = {
    "AgentCounts": "agent", "ClusterMetrics": "serve", "FindingMetrics": "serve", "LogFindingMetrics": "manager, serve",
    "ManagerCounts": "manager", "MonitoringServer": "agent, manager", "PlacementMetrics": "serve", "ProcessMetrics": "all",
    "RequestCounts": "serve", "SharedLog+Metrics": "serve",
}
IN_ALL_PROCESSES = {"muster_kafka_fault"}
NAMED = r'"((?:muster|process)_\w+)",\s+\.(\w+),\s+"(.+?)"'
# Some files build the names from a list: its entries with a name and a description, the whole name, and the type.
LISTS = {
    "ClusterMetrics": (r'(?:\(|write\w+\(\s*)"(\w+)",\s+(?:"\w+"|\\\.\w+),\s+"(.+?)"', "muster_cluster_{}", "gauge"),
    "ManagerCounts": (r'\(\s*"(\w+)",\s+"(.+?)"', "muster_manager_{}_total", "counter"),
    "PlacementMetrics": (r'\(\s*"(\w+)",\s+"(.+?)"', "muster_placement_{}", "gauge"),
}


def check(name: str, rows: list[tuple[str, ...]]) -> None:
    """The page ends with a table of these rows. The first one has the titles."""
    page = ROOT / "docs/reference" / name
    lines = ["| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |\n" for row in rows]
    table = "".join([lines[0], "|---" * len(rows[0]) + "|\n", *lines[1:]])
    head, marker, _ = page.read_text().partition(MARKER.rstrip())
    assert marker
    if REWRITES:
        page.write_text(head + MARKER + table)
    assert page.read_text() == head + MARKER + table, "MUSTER_REWRITE=1 updates the page"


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
    check("settings.md", [("key", "default", "meaning"), *(
        (f"`{each['key']}`", " ".join(f"`{value}`" for value in each["values"]), each["summary"]) for each in settings)])


def test_the_page_of_metrics_has_every_metric():
    check("metrics.md", [("metric", "type", "process", "meaning"), *((f"`{name}`", *rest) for name, *rest in sorted(metrics()))])


def test_the_alerts_and_the_dashboard_use_only_listed_metrics():
    files = [*(ROOT / "packaging/prometheus").iterdir(), *(ROOT / "packaging/grafana").iterdir()]
    used = {re.sub(r"_(bucket|sum|count)$", "", name) for path in files for name in re.findall(r"\bmuster_\w+", path.read_text())}
    assert len(used) > 10
    assert used <= {name for name, *_ in metrics()}
