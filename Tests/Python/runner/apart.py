"""Runs a test in a pytest of its own: in new namespaces, or with the variables that name another release of its engine.

The marker `apart` takes `namespaces`, which are options of `unshare`, and `environment`, a function that returns a
context with variables. An `ApartTest` takes the place of the marked test, so that its set-up runs only inside.
"""
import contextlib
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from xml.etree import ElementTree

import pytest
from fixtures.built import TESTS
from fixtures.programs import succeed
from releases import versions

from runner import processes, steps

INSIDE = "MUSTER_TEST_APART"
MOUNTS = ("--map-root-user", "--mount")
NETWORK = ("--map-root-user", "--net")
# Its own network, mounts and processes. Nothing outlives the test.
MACHINE = ("--net", "--pid", "--mount-proc", "--fork", "--kill-child")


def is_inside() -> bool:
    return INSIDE in os.environ


def require(namespaces: tuple[str, ...]) -> None:
    """Protects the host from a test that changes mounts or the network."""
    assert os.environ.get(INSIDE) == " ".join(namespaces), "this test runs only in its own namespaces"


def run(test_id: str, namespaces: tuple[str, ...] = (), environment=lambda: contextlib.nullcontext({})) -> None:
    """Fails or skips as the inner test does."""
    prefix = ["unshare", *namespaces] if namespaces else []
    if subprocess.run([*prefix, "true"], capture_output=True, check=False).returncode:
        pytest.skip(f"it needs the permission for `{' '.join(prefix)}`")
    if "--net" in namespaces:
        prefix += ["env", *(f"--unset={name}" for name in os.environ if name.lower().endswith("_proxy"))]
    with environment() as variables, tempfile.NamedTemporaryFile() as report:
        succeed(*prefix, sys.executable, "-m", "pytest", "-qs", f"--junit-xml={report.name}", f"{TESTS}/{test_id}",
                **variables, **{INSIDE: " ".join(namespaces)})
        for skipped in ElementTree.parse(report.name).iter("skipped"):
            pytest.skip(skipped.get("message"))


class ApartTest(pytest.Item):
    def __init__(self, *, original: pytest.Item, environment=None, **options) -> None:
        super().__init__(**options)
        self.original = original
        self.fixturenames = original.fixturenames
        self.own_markers = list(original.own_markers)
        marker = original.get_closest_marker("apart")
        self.surroundings = dict(marker.kwargs) if marker else {}
        if environment:
            self.surroundings["environment"] = environment

    def runtest(self) -> None:
        # The inner pytest checks for processes that are left, unless it is killed.
        with processes.own_mark():
            run(self.original.nodeid, **self.surroundings)

    def repr_failure(self, excinfo, style=None) -> str:
        return excinfo.exconly()

    def reportinfo(self):
        return self.original.reportinfo()


def replaced(test: pytest.Item) -> pytest.Item:
    if not test.get_closest_marker("apart"):
        return test
    return ApartTest.from_parent(test.parent, name=test.name, original=test)


def on_other_releases(tests: list[pytest.Item]) -> Iterator[pytest.Item]:
    """The copies of tests that releases/versions.py asks for."""
    for release in versions.RELEASES:
        for test in tests:
            if release.repeats(steps.place_of(test)[0], test.name):
                name = f"{test.name}[{release.version}]"
                copy = ApartTest.from_parent(test.parent, name=name, original=test, environment=release.environment)
                copy.add_marker(pytest.mark.step(release.step, release.part), append=False)
                copy.add_marker(pytest.mark.reads("Tests/Python/releases/*"))
                yield copy
