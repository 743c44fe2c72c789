"""Compares the files in docker/ with the program and the repository. It needs no container engine."""
import json
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile
import unittest

import pytest
import yaml

from fixtures.patience import PATIENCE
from fixtures.built import MUSTER
from guides.books import both_books

pytestmark = pytest.mark.step("docker-files", "program")

ROOT = pathlib.Path(__file__).resolve().parents[3]


def help_of(*words):
    done = subprocess.run([MUSTER, *words, "--help"], capture_output=True, text=True, timeout=PATIENCE)
    return done.stdout if done.returncode == 0 else None


class DockerTests(unittest.TestCase):
    def setUp(self):
        text = (ROOT / "docker/Dockerfile").read_text()
        self.lines = re.sub(r"\\\n", " ", text).splitlines()
        self.compose = yaml.safe_load((ROOT / "docker/compose.yaml").read_text())

    def words(self, instruction):
        return [line.split()[1:] for line in self.lines if line.startswith(instruction + " ")]

    def installed(self):
        """The packages of each stage."""
        return [set(re.search(r"--no-install-recommends +(.*?) +&&", line)[1].split())
                for line in self.lines if "apt-get install" in line]

    def test_what_is_copied_exists_and_is_all_that_the_package_names(self):
        copied = {words[0] for words in self.words("COPY") if not words[0].startswith("--from")}
        for path in copied:
            self.assertTrue((ROOT / path).exists(), path)
        package = (ROOT / "Package.swift").read_text()
        tops = {path.split("/")[0] for path in re.findall(r'(?:path|in|under): "(\w[^"]*)"', package)} | {"Sources", "Tests"}
        self.assertEqual(set(), tops - copied)

    def test_the_copied_files_are_enough_to_install_the_package(self):
        with tempfile.TemporaryDirectory() as name:
            source = pathlib.Path(name) / "src"
            for *paths, _ in self.words("COPY"):
                for path in paths:
                    (source / path).parent.mkdir(parents=True, exist_ok=True)
                    (shutil.copytree if (ROOT / path).is_dir() else shutil.copy)(ROOT / path, source / path)
            subprocess.run([source / "packaging/install", MUSTER, f"{name}/root"], check=True, timeout=PATIENCE)
            for path in re.findall(r'\$\(SOURCE\)/([^"]+)', (source / "packaging/debian/rules").read_text()):
                self.assertTrue((source / path).exists(), path)

    def test_the_image_is_small_and_not_roots(self):
        stages = self.words("FROM")
        self.assertIn("slim", stages[1][0])
        # All later stages are based on this one, and the default target is the same image.
        self.assertEqual({words[0] for words in stages[2:]}, {stages[1][-1]})
        self.assertEqual(stages[-1], [stages[1][-1]])
        self.assertEqual([words[0] for words in self.words("USER")], ["10001", *["root", "10001"] * 2])

    def test_the_health_check_of_the_broker_only_connects(self):
        kind, *command = self.compose["services"]["kafka"]["healthcheck"]["test"]
        self.assertEqual(kind, "CMD")
        with socket.socket() as broker:
            broker.bind(("127.0.0.1", 0))
            there = [word.replace("localhost/9092", f"127.0.0.1/{broker.getsockname()[1]}") for word in command]
            self.assertNotEqual(there, command)
            # The image has bash, because Kafka's scripts need it.
            self.assertNotEqual(subprocess.run(there, capture_output=True, timeout=PATIENCE).returncode, 0)
            broker.listen()
            self.assertEqual(subprocess.run(there, capture_output=True, timeout=PATIENCE).returncode, 0)

    def test_every_command_and_flag_is_the_programs(self):
        settings = subprocess.run([MUSTER, "config", "show", "--origin", "-o", "json"], capture_output=True, text=True,
                                  timeout=PATIENCE).stdout + both_books("reference/commands.md")
        commands = [service["command"] for service in self.compose["services"].values() if "build" in service]
        commands += [json.loads(" ".join(words)) for words in self.words("CMD")]
        for command in commands:
            words = command[:1] if command[0] != "demo" else command[:2]
            text = help_of(*words)
            self.assertIsNotNone(text, command)
            for word in command[1:]:
                if word.startswith("--") and word != "--":
                    self.assertRegex(text, rf"(?m)^ +(-\w, )?{word}\b")
        for name, service in self.compose["services"].items():
            for variable in service.get("environment", {}):
                if variable.startswith("MUSTER_"):
                    self.assertIn(variable, set(re.findall(r"MUSTER_\w+", settings)), name)

    def test_the_story_of_etcd_is_a_service_whose_image_has_its_programs(self):
        service = self.compose["services"]["etcd"]
        self.assertEqual((service["command"][:2], service["build"]["target"]), (["demo", "etcd"], "etcd"))
        self.assertEqual(self.installed()[-1], {"etcd-server", "etcd-client"})
        # The directory is on the volume of the image, which belongs to its user.
        self.assertIn(service["command"][service["command"].index("--folder") + 1], [words[0] for words in self.words("VOLUME")])

    def test_the_services_fit_together(self):
        services = self.compose["services"]
        self.assertEqual({profile for service in services.values() for profile in service["profiles"]},
                         {"embedded", "kafka", "fourth", "demo", "etcd"})
        stages = {words[-1] for words in self.words("FROM")}
        for name, service in services.items():
            if target := service.get("build", {}).get("target"):
                self.assertIn(target, stages, name)
        for name, service in services.items():
            if "build" in service:
                folder = ROOT / "docker" / service["build"]["context"]
                self.assertTrue((folder / service["build"]["dockerfile"]).is_file(), name)
            for volume in service.get("volumes", []):
                self.assertIn(volume.split(":")[0], self.compose["volumes"])
            for port in service.get("ports", []):
                self.assertTrue(port.startswith("127.0.0.1:"), "open to the network")
        (server,) = re.findall(r"kafka://([^/]+)/", services["manager"]["environment"]["MUSTER_LOG"])
        self.assertIn(f"INSIDE://{server}", services["kafka"]["environment"]["KAFKA_ADVERTISED_LISTENERS"])
