"""Runs the benchmarks at a tiny size. Their figures mean nothing then, but each benchmark checks its own work."""
import re

import pytest
from fixtures.built import BUILD, MUSTER
from fixtures.programs import succeed, succeed_in_python

FIGURE = re.compile(r"\| at (least|most) ")


@pytest.mark.step("benchmarks", "simulation")
def test_the_benchmarks_print_figures():
    assert FIGURE.search(succeed(BUILD / "muster-benchmarks", "--divide", 200))


@pytest.mark.step("benchmarks-kafka", "kafka")
def test_the_benchmarks_on_kafka_print_figures(kafka):
    assert FIGURE.search(succeed_in_python("kafka_log.benchmark_broker", BUILD / "muster-benchmarks", "--divide", 2000, "--long"))


@pytest.mark.step("benchmarks", "simulation")
def test_the_benchmark_of_the_wrapper_prints_figures():
    output = succeed_in_python("benchmarks.wrapper_figures", MUSTER, "--seconds", 1, "--rounds", 1)
    assert len(re.findall(r"(?m)^\| .* \d+(?:\.\d+)? (?:MB|ms) ", output)) == 4


@pytest.mark.step("benchmarks-follow", "serving")
def test_the_benchmark_of_followers_prints_figures(muster):
    sizes = ("--rounds", 1, "--followers", 2, "--members", 10)
    assert succeed_in_python("benchmarks.follow_figures", muster, *sizes).count(" ms (") == 5


@pytest.mark.step("benchmarks-wide", "serving")
def test_the_wide_benchmark_prints_figures(muster):
    output = succeed_in_python("benchmarks.wide_figures", muster, "--backend", "SQLite", "--divide", 200)
    assert len(re.findall(r"(?m)^\| SQLite.* \d+ (?:MB|ms) \|", output)) == 10
    assert re.search(r"(?m)^\| `why n2` (\| \d+ / \d+ ){3}\|", output)


@pytest.mark.step("benchmarks-managers", "kafka")
def test_the_benchmark_of_managers_prints_figures(muster, kafka):
    output = succeed_in_python("benchmarks.manager_figures", muster, "--divide", 200)
    assert len(re.findall(r"(?m)^\| .* \| \d", output)) == 16
