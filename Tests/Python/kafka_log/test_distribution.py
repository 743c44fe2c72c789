"""Tests the scripts in Tests/Support/kafka with an official distribution of Kafka.

FOLDER contains the jars of Apache Kafka. The test creates bin/kafka-server-start.sh and bin/kafka-storage.sh for them,
which start like the official ones.
"""
import os
import pathlib
import subprocess
import tempfile
import unittest

import pytest
from fixtures.patience import PATIENCE

pytestmark = [pytest.mark.step("kafka-packed", "kafka"), pytest.mark.kafka]

TOOLS = pathlib.Path(__file__).parents[2] / "Support" / "kafka"
JARS = pathlib.Path(os.environ.get("KAFKA_DISTRIBUTION") or os.environ.get("KAFKA_HOME", ""), "libs").resolve()
PROGRAMS = {"kafka-server-start.sh": "kafka.Kafka", "kafka-storage.sh": "kafka.tools.StorageTool"}


class DistributionTests(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = pathlib.Path(folder.name, "kafka")
        (self.home / "bin").mkdir(parents=True)
        for name, entry in PROGRAMS.items():
            program = self.home / "bin" / name
            program.write_text(f'#!/bin/sh\nexec java ${{KAFKA_HEAP_OPTS:-}} -cp "{JARS}/*" {entry} "$@"\n')
            program.chmod(0o755)

    def tool(self, name, *arguments):
        done = subprocess.run(
            [TOOLS / name, *map(str, arguments)], stdout=subprocess.PIPE, text=True, timeout=PATIENCE, check=True,
            env={**os.environ, "KAFKA_DISTRIBUTION": str(self.home)})
        return done.stdout.split()

    def test_a_broker_is_started_killed_brought_back_and_ended(self):
        servers, folder = self.tool("kafka-start", "--dir", self.home / "data", "--set", "num.io.threads=2")
        try:
            first = pathlib.Path(folder, "1.pid").read_text()
            self.tool("kafka-stop", folder, 1, "--kill")
            self.assertFalse(pathlib.Path("/proc", first).exists())
            self.tool("kafka-broker", folder, 1)
            self.tool("kafka-wait", folder)
            listed = subprocess.run(["kcat", "-L", "-b", servers, "-m", "5"], capture_output=True, text=True, check=True)
            self.assertIn("1 brokers:", listed.stdout)
            self.assertNotEqual(pathlib.Path(folder, "1.pid").read_text(), first)
        finally:
            self.tool("kafka-stop", folder, "--delete")
        self.assertFalse(pathlib.Path(folder).exists())
