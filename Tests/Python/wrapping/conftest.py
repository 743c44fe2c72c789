import sys

import pytest

from wrapping.wrappers import Wrappers


@pytest.fixture
def web():
    with Wrappers() as wrappers:
        yield wrappers
        # pytest shows this only after a failure.
        print(wrappers.decided(), wrappers.said(), file=sys.stderr)
