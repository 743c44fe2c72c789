"""Finds the processes that tests have started, by a mark in their environment.

The mark of a test file begins with the mark of its run. So a run finds all of its processes, and none of another clone.
"""
import contextlib
import os
import pathlib
import signal
import uuid
from collections.abc import Iterator

from fixtures.patience import wait_for

MARK = "MUSTER_TEST_RUN"


def marked() -> dict[int, str]:
    """The ids and the programs of the other processes that have the mark of this one."""
    mark = f"{MARK}={os.environ[MARK]}".encode()
    found = {}
    for folder in pathlib.Path("/proc").glob("[0-9]*"):
        # A process may end meanwhile. A zombie has no environment.
        with contextlib.suppress(OSError):
            if mark in (folder / "environ").read_bytes():
                found[int(folder.name)] = (folder / "comm").read_text().strip()
    found.pop(os.getpid(), None)
    return found


@contextlib.contextmanager
def own_mark() -> Iterator[None]:
    """Marks the processes that start inside, and kills them at the end."""
    outer = os.environ.get(MARK, "")
    os.environ[MARK] = f"{outer}/{uuid.uuid4().hex}"
    try:
        yield
    finally:
        for process in marked():
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)
        os.environ[MARK] = outer


@contextlib.contextmanager
def none_may_be_left() -> Iterator[None]:
    with own_mark():
        yield
        with contextlib.suppress(TimeoutError):
            wait_for("the processes end", lambda: not marked())
        left = marked()
        assert not left, f"tests of this file left processes behind: {', '.join(left.values())}"
