"""The fixtures and hooks of all tests."""
import contextlib
import json
import os
import pathlib
import unittest

import pytest
from fixtures import built, images, patience
from runner import apart, processes, steps

# agent/test_hooks.py runs each of these in a process of its own.
collect_ignore = ["agent/test_nats_hook.py", "agent/test_zookeeper_hidden_server.py", "agent/test_zookeeper_links.py"]


def pytest_configure() -> None:
    # Some tests start modules of this folder as programs.
    os.environ["PYTHONPATH"] = str(built.TESTS)


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    if apart.is_inside():
        return
    items[:] = [*map(apart.replaced, items), *apart.on_other_releases(items)]
    if path := os.environ.get(steps.CHOICE):
        by_id = {item.nodeid: item for item in items}
        items[:] = [by_id[name] for name in json.loads(pathlib.Path(path).read_text())]


def pytest_runtest_setup(item: pytest.Item) -> None:
    if steps.needs_kafka(item) and "MUSTER_TEST_KAFKA" not in os.environ:
        pytest.skip("it needs Java 17, and in KAFKA_HOME an unpacked release from https://kafka.apache.org/downloads")
    if item.get_closest_marker("image") and not images.are_current():
        pytest.skip("it needs the images of the step `image`")


@pytest.fixture(scope="session", autouse=True)
def own_state_folder(tmp_path_factory):
    """`muster verify` remembers its audits there, and not in the home folder."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_STATE_HOME", str(tmp_path_factory.mktemp("state")))
        yield


@pytest.fixture(scope="module", autouse=True)
def no_process_is_left():
    # The first process of a namespace takes all others with it.
    with contextlib.nullcontext() if os.getpid() == 1 else processes.none_may_be_left():
        yield
        # pytest does not call these.
        unittest.doModuleCleanups()


@pytest.fixture(scope="module", autouse=True)
def ports_are_released():
    """Each reserved port takes a file descriptor, and one process runs many files."""
    earlier = set(patience.OWN)
    yield
    for port in set(patience.OWN) - earlier:
        patience.OWN.pop(port).close()


@pytest.fixture(scope="session")
def muster() -> pathlib.Path:
    """The built program."""
    return built.MUSTER


@pytest.fixture(scope="session")
def simulator() -> pathlib.Path:
    """The built simulator."""
    return built.BUILD / "muster-simulate"


@pytest.fixture(scope="session")
def kafka() -> str:
    """The address of a broker that all tests share. Each test uses topics of its own."""
    return os.environ["MUSTER_TEST_KAFKA"]


@pytest.fixture(scope="session")
def seed() -> str:
    return os.environ.get("MUSTER_TEST_SEED", "1")


@pytest.fixture(scope="session")
def swift_tests() -> list[str]:
    """The command that runs the Swift tests. They are built only for tests with this fixture."""
    return [str(built.BUILD / "musterPackageTests.xctest"), "--testing-library", "swift-testing"]
