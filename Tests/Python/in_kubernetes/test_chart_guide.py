#!/usr/bin/env python3
"""Runs the commands of docs/guides/kubernetes.md as they are written, and compares their output.

  test_chart_guide.py IMAGES
"""
import chart_case
from scenes import guide


class GuideTests(chart_case.ChartCase):
    def test_the_commands_print_what_is_shown(self):
        self.reader().follow(guide("kubernetes"))


if __name__ == "__main__":
    chart_case.main()
