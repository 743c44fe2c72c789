"""Runs the random trial on each engine."""
import shutil

import pytest
from fixtures.built import ROOT
from fixtures.programs import succeed_in_python

from trial import machines
from trial.engines import ENGINES


def on_each_engine(prefix: str, part: str) -> pytest.MarkDecorator:
    def on(engine: str):
        needs = [pytest.mark.kafka] if engine == "kafka" else []
        return pytest.param(engine, marks=[pytest.mark.step(f"{prefix}-{engine}", part), *needs])

    return pytest.mark.parametrize("engine", [on(engine) for engine in ENGINES])


@pytest.fixture(autouse=True)
def namespaces():
    machines.require_namespaces()


@pytest.fixture
def logs(request):
    """A folder beside the output of the step. The runner deletes temporary ones, also after a failure."""
    folder = ROOT / ".build/logs" / request.node.get_closest_marker("step").args[0]
    shutil.rmtree(folder, ignore_errors=True)
    return folder


@on_each_engine("trial", "trials")
def test_a_short_trial_is_clean(muster, engine, logs):
    succeed_in_python("trial.trial", muster, engine, "--seed", 1, "--minutes", 1 if engine == "etcd" else 3, "--logs", logs)


@on_each_engine("trial-long", "search")
@pytest.mark.timeout(2 * 3600)
def test_a_long_trial_is_clean(muster, engine, seed, logs):
    succeed_in_python("trial.trial", muster, engine, "--seed", seed, "--minutes", 12, "--logs", logs)
