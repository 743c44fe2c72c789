"""The long searches. A random one has a new seed in each run of `scripts/test --search`."""
import itertools
import os
import re

import pytest
from fixtures.built import BUILD
from fixtures.programs import succeed, succeed_in_python
from simulation import seeds

from searches import reach

pytestmark = pytest.mark.timeout(8 * 3600)


def search(name: str) -> pytest.MarkDecorator:
    return pytest.mark.step(name, "search")


def simulations():
    """Four modes describe the world, and run in every combination. The others add one kind of actor, and run beside each other mode."""
    def simulation(modes, count, kept=(), prefix="simulation"):
        name = "-".join([prefix, *modes])
        return pytest.param(modes, count, kept, marks=search(name), id=name)

    placements, actors = ("placed", "bad-nodes"), ("stops", "copies", "disks", "liars")
    for mode in (*placements, "weak"):
        yield simulation([mode], 10_000, seeds.ORDINARY)
    for mode in actors:
        yield simulation([mode], 20_000 if mode == "stops" else 5000, prefix="simulation-many")
    for world in itertools.product(("", "rough"), ("", *placements), ("", "weak")):
        if len(modes := list(filter(None, world))) > 1:
            yield simulation(modes, 5000)
    for pair in (*itertools.product(("rough", *placements, "weak"), actors), *itertools.combinations(actors, 2)):
        yield simulation(pair, 1000)


@pytest.fixture
def simulate(simulator, seed):
    def simulate(modes, count, kept) -> str:
        options = [f"--{mode}" for mode in modes] + (["--kept", ",".join(kept)] if kept else [])
        return succeed(simulator, "simulate", *options, "--seed", seed, "--schedules", count, "--jobs", 2)

    return simulate


@search("simulation-long")
def test_ordinary_and_rough_schedules_pass_and_reach_every_situation(simulate):
    ordinary = simulate([], 100_000, seeds.ORDINARY)
    rough = simulate(["rough"], 10_000, seeds.ROUGH)
    assert reach.missed(ordinary, reach.COMMON) is None
    assert reach.missed(rough, reach.ALL) is None
    assert reach.unreached(ordinary, rough) is None


@pytest.mark.parametrize(("modes", "count", "kept"), list(simulations()))
def test_schedules_of_other_modes_pass(simulate, modes, count, kept):
    simulate(modes, count, kept)


@search("deliberate-bugs")
def test_the_simulator_finds_each_deliberate_bug(tmp_path):
    succeed_in_python("searches.deliberate_bugs", tmp_path)


@search("generated-documents")
@pytest.mark.reads("Tests/MusterWireTests/*")
def test_the_reader_agrees_with_the_schemas_on_generated_documents(swift_tests, seed, tmp_path):
    output = succeed_in_python("project.generate", "--seed", seed, tmp_path / "generated", *swift_tests,
                               "--filter", "^MusterWireTests[.]GeneratedDocument")
    assert re.search(r"Test run with [1-9]", output)


@search("damaged-logs")
def test_a_damaged_log_is_read_correctly_or_refused(muster, seed):
    succeed_in_python("searches.damage", muster, "--variants", 1000, "--seed", seed)


@search("specification")
@pytest.mark.unbuilt
@pytest.mark.reads("docs/internals/spec/*")
@pytest.mark.skipif("TLA_HOME" not in os.environ, reason="it needs TLA_HOME, a folder with `tlc`")
def test_the_specification_holds():
    succeed_in_python("searches.specification", f"{os.environ['TLA_HOME']}/tlc")


@search("fuzz")
def test_no_random_input_stops_a_reader(seed):
    succeed(BUILD / "muster-fuzz", "--inputs", 1_000_000, "--jobs", 2, "--seed", seed)


@search("fuzz-coverage")
def test_no_guided_input_stops_a_reader(seed):
    succeed("scripts/fuzz", "--runs", 1_000_000, "--seed", seed)
