"""Runs the processes of the profile kafka of docker/compose.yaml without Docker, in a network of their own."""
import graphlib
import json
import os
import pathlib
import re
import subprocess
import urllib.request

import pytest
import yaml
from fixtures import images
from fixtures.built import MUSTER, ROOT
from fixtures.patience import PATIENCE, wait_for
from kafka_log.brokers import Brokers
from runner import apart

pytestmark = [pytest.mark.kafka, pytest.mark.apart(namespaces=apart.MACHINE)]


class Compose:
    """Each service has its name as a host, and a folder as its volume. The end of the namespace ends the processes."""

    def __init__(self, folder: pathlib.Path, uses_images: bool) -> None:
        apart.require(apart.MACHINE)
        services = yaml.safe_load((ROOT / "docker/compose.yaml").read_text())["services"]
        self.services = {name: each for name, each in services.items() if {"kafka", "fourth"} & {*each["profiles"]}}
        self.folder, self.uses_images = folder, uses_images
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        (folder / "hosts").write_text("".join(f"127.0.0.{number} {name}\n" for number, name in enumerate(["localhost", *self.services], 1)))
        subprocess.run(["mount", "--bind", folder / "hosts", "/etc/hosts"], check=True)
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)

    def up(self) -> None:
        needs = {name: each.get("depends_on", {}) for name, each in self.services.items() if "kafka" in each["profiles"]}
        for name in graphlib.TopologicalSorter(needs).static_order():
            for other, need in needs[name].items():
                self.wait_until(other, need["condition"])
            if name == "kafka":
                self.start_broker()
            else:
                self.start(name)

    def wait_until(self, name: str, condition: str) -> None:
        if condition == "service_healthy":
            wait_for(f"{name} is healthy", lambda: subprocess.call(self.services[name]["healthcheck"]["test"][1:]) == 0, every=1)
        elif condition == "service_completed_successfully":
            assert self.processes[name].wait(PATIENCE) == 0

    def start_broker(self) -> None:
        """Kafka's image turns variables into settings."""
        folder = self.folder / "kafka"
        folder.mkdir()
        variables = self.services["kafka"]["environment"] | {"KAFKA_LOG_DIRS": folder / "1"}
        (folder / "version").write_text("4.3")
        (folder / "1.properties").write_text("".join(
            f"{name.removeprefix('KAFKA_').lower().replace('_', '.')}={value}\n" for name, value in variables.items()))
        Brokers.tool("kafka-tool", "kafka.tools.StorageTool", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qk", "-c", folder / "1.properties")
        Brokers.tool("kafka-broker", folder, 1)

    def start(self, name: str) -> None:
        service = self.services[name]
        folder = self.folder / service.get("volumes", [name])[0].split(":")[0]
        folder.mkdir(exist_ok=True)
        program = [*images.entrance("muster", str(folder), str(folder)), "muster"] if self.uses_images else [MUSTER]
        variables = os.environ | service["environment"] | {"PATH": f"{pathlib.Path(MUSTER).parent}:{os.environ['PATH']}"}
        for _ in range(service.get("deploy", {}).get("replicas", 1)):
            with (self.folder / f"{name}.txt").open("a") as output:
                self.processes[name] = subprocess.Popen([*program, *service["command"]], cwd=folder, env=variables, stdout=output)

    def tallies(self) -> list[str]:
        """The lines of the client."""
        return (self.folder / "client.txt").read_text().splitlines()


def ask(what: str) -> list[dict]:
    try:
        with urllib.request.urlopen(f"http://localhost:6878/api/v1/{what}", timeout=PATIENCE) as answer:
            return json.load(answer)[what]
    except OSError:
        return []


def until_served_by(compose: Compose, *names: str) -> None:
    wait_for(f"{names} are up", lambda: [*names] == [
        each["node"] for each in ask("nodes") if (each["membership"], each["status"]) == ("member", "up")])
    earlier = len(compose.tallies())
    served = "200 requests: " + ", ".join(rf"\d+ by {name}" for name in names) + "; 0 lost"
    wait_for(f"only {names} answer the client", lambda: any(re.fullmatch(served, line) for line in compose.tallies()[earlier:]))


def play(compose: Compose) -> None:
    compose.up()
    until_served_by(compose, "n1", "n2", "n3")
    steady = len(compose.tallies())
    wait_for("two managers work", lambda: len(ask("managers")) == 2)
    compose.start("n4")
    until_served_by(compose, "n1", "n2", "n3", "n4")
    compose.processes["n1"].kill()
    until_served_by(compose, "n2", "n3", "n4")
    compose.start("n1")
    until_served_by(compose, "n1", "n2", "n3", "n4")
    assert all(line.endswith("; 0 lost") and "differs" not in line for line in compose.tallies()[steady:]), compose.tallies()
    # A second `up` runs these again.
    for name in "topics", "policy":
        compose.start(name)
        compose.wait_until(name, "service_completed_successfully")


@pytest.mark.step("compose", "kafka-production")
def test_the_profile_shows_the_whole_product(tmp_path):
    play(Compose(tmp_path, uses_images=False))


@pytest.mark.step("compose-images", "package")
@pytest.mark.image
def test_the_images_have_what_the_profile_needs(tmp_path):
    play(Compose(tmp_path, uses_images=True))
