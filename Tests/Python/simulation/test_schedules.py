"""Runs the simulator on the kept seeds, and on a few others."""
import pytest
from fixtures.programs import succeed

from simulation import seeds


@pytest.mark.step("kept-seeds", "ci")
@pytest.mark.parametrize("modes", seeds.BY_MODES)
def test_schedules_that_have_shown_a_fault_pass(simulator, modes):
    *others, last = map(str, seeds.BY_MODES[modes])
    kept = ["--kept", ",".join(others)] if others else []
    succeed(simulator, "simulate", *modes.split(), *kept, "--seed", last)


@pytest.mark.step("schedules", "simulation")
@pytest.mark.parametrize(("modes", "count"), [("", 150), ("--copies", 16), ("--stops", 40), ("--liars", 16), ("--disks", 16),
                                              ("--lists", 100)])
def test_further_schedules_pass(simulator, seed, modes, count):
    succeed(simulator, "simulate", *modes.split(), "--seed", seed, "--schedules", count, "--jobs", 2)
