"""Runs the commands of guides as they are written, and compares their output. It needs root.

With MUSTER_REWRITE=1, output that differs is written to the guide. Review the difference.
"""
import pytest
from etcd import systemd_machines
from fixtures.built import ROOT

from guides.scenes import SCENES, WITH_KAFKA, Scene, guide

# The scenes of other guides begin with commands or settings of these.
BEGINNINGS = ("existing-etcd", "nats", "publish", "zookeeper")


def of_guide(name: str):
    pages = [str(guide(page).path.relative_to(ROOT)) for page in (name, *BEGINNINGS)]
    needs = [pytest.mark.kafka] if name in WITH_KAFKA else []
    return pytest.param(name, marks=[pytest.mark.step(f"guide-{name}", "guides"), pytest.mark.reads(*pages), *needs])


@pytest.mark.parametrize("name", [of_guide(name) for name in SCENES])
def test_the_commands_print_what_is_shown(muster, name):
    if reason := systemd_machines.lack():
        pytest.skip(reason)
    with Scene(muster) as scene:
        SCENES[name](scene)
        scene.reader.follow(guide(name))
        scene.neighbours.check()
