"""Runs the commands of docs/raft/engines/kubernetes.md as they are written, and compares their output."""
import pytest
from guides.scenes import guide

from in_kubernetes import chart_case

pytestmark = pytest.mark.step("guide-kubernetes", "kubernetes")


class GuideTests(chart_case.ChartCase):
    def test_the_commands_print_what_is_shown(self):
        self.reader().follow(guide("kubernetes"))
