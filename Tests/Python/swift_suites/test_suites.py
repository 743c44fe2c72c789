"""Runs the Swift tests: a step for each test target, and further steps for their slow suites and for Kafka."""
import os
import re

import pytest
from fixtures.built import ROOT
from fixtures.programs import succeed

# It runs in real time, so it cannot share a process with simulations.
STORY = "DevStoryTests"
# The suites that go through all scripts or all released logs once more, or run the simulator.
SWEEPS = ("MusterScenarioTests[.](PrintedAdvice|ScriptJournal|ContinuedChanges)Tests|ReleasedTests[.]BacktestTests"
          "|CommandTests[.](Simulating|SimulatedLog|Dev)Tests")
COMMANDS_ON_KAFKA = "^CommandTests[.](Health|History|HoldingBack|JoinStory|Keeping|Looking|Request|Sentence)Tests"
# The targets that are not in the part `quick`. That of RabbitMQ needs Erlang.
LATER = {"MusterRabbitTests": "ci", "BenchmarkTests": "simulation", "MusterSimulationTests": "simulation"}
TARGETS = sorted(path.name for path in (ROOT / "Tests").glob("*Tests") if path.is_dir())


@pytest.fixture
def run(swift_tests):
    def run(pattern: str, skip: str | None = None, **variables: str) -> None:
        options = ["--skip", skip] if skip else []
        if only := os.environ.get("MUSTER_TEST_ONLY"):
            names = (re.sub(r"[][\\.^$*+?(){}|]", r"\\\g<0>", name) for name in only.split("/", 1))
            pattern = f"^(?=.*(?:{pattern})).*" + "/`?".join(names)
        output = succeed(*swift_tests, "--filter", pattern, *options, **variables)
        assert re.search(r"Test run with [1-9]\d* tests?", output), "it ran no test"

    return run


def target(name: str):
    marks = [pytest.mark.step(name, LATER.get(name, "quick")), pytest.mark.reads(f"Tests/{name}/*", "Tests/MusterWireTests/golden/*")]
    if any("MUSTER_LONG" in path.read_text() for path in (ROOT / "Tests" / name).rglob("*.swift")):
        marks.append(pytest.mark.long)
    return pytest.param(name, marks=marks)


@pytest.mark.parametrize("name", [target(name) for name in TARGETS])
def test_target(run, name):
    run(f"^{name}[.]", skip=f"{STORY}|{SWEEPS}")


@pytest.mark.step("earlier-releases", "ci")
@pytest.mark.reads("Tests/ReleasedTests/*")
def test_the_data_of_earlier_releases(run):
    run("^ReleasedTests[.]", skip=f"{SWEEPS}|BadLogTests", MUSTER_TEST_FROZEN="earlier")


@pytest.mark.step("story", "program")
@pytest.mark.reads("Tests/MusterSimulationTests/*")
def test_the_story_of_the_demo(run):
    run(STORY)


@pytest.mark.step("sweeps", "simulation")
@pytest.mark.reads("Tests/MusterScenarioTests/*", "Tests/ReleasedTests/*", "Tests/CommandTests/*")
@pytest.mark.long
def test_the_sweeps(run):
    run(SWEEPS, MUSTER_TEST_SWEEPS="1", MUSTER_TEST_FROZEN="all")


@pytest.mark.step("kafka-contract", "kafka")
@pytest.mark.reads("Tests/MusterLogTests/*")
@pytest.mark.kafka
def test_the_log_on_kafka(run):
    run("^MusterLogTests[.]")


@pytest.mark.step("kafka-commands", "kafka")
@pytest.mark.reads("Tests/CommandTests/*")
@pytest.mark.kafka
@pytest.mark.long
def test_the_commands_on_kafka(run):
    if "MUSTER_LONG" in os.environ:
        # Each scene that can run on both logs does so.
        run("^CommandTests[.]", MUSTER_TEST_SWEEPS="1")
    else:
        run(COMMANDS_ON_KAFKA, MUSTER_TEST_LOG="kafka")
