"""Runs the benchmarks at a tiny size. Their figures mean nothing then, but each benchmark checks its own work."""
import re

import pytest
from fixtures.built import BUILD
from fixtures.programs import succeed, succeed_in_python

FIGURE = re.compile(r"\| at (least|most) ")


@pytest.mark.step("benchmarks", "simulation")
def test_the_benchmarks_print_figures():
    assert FIGURE.search(succeed(BUILD / "muster-benchmarks", "--divide", 200))


@pytest.mark.step("benchmarks-kafka", "kafka")
def test_the_benchmarks_on_kafka_print_figures(kafka):
    assert FIGURE.search(succeed_in_python("kafka_log.benchmark_broker", BUILD / "muster-benchmarks", "--divide", 2000, "--long"))
