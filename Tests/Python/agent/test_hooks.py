"""Runs the tests that import the modules of hooks.

These modules read the environment when they are imported, and have the same names for different engines. So each file
needs a process of its own.
"""
import pytest
from runner import apart

pytestmark = [pytest.mark.step("hooks", "quick"), pytest.mark.unbuilt]


@pytest.mark.parametrize("file", ["test_nats_hook.py", "test_zookeeper_hidden_server.py", "test_zookeeper_links.py"])
def test_the_hooks_judge_the_answers_of_servers(file):
    apart.run(f"agent/{file}")
