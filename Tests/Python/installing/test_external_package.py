"""Tests that another Swift package can use MusterClient and MusterManager by the git URL of this repository."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import pytest
from fixtures import fleet
from fixtures.patience import PATIENCE, wait_for
from fixtures.built import MUSTER

pytestmark = pytest.mark.step("external-package", "package")

ROOT = pathlib.Path(__file__).resolve().parents[3]
MANIFEST = """\
// swift-tools-version: 6.2
import PackageDescription

let package = Package(
    name: "orders",
    dependencies: [.package(url: "URL", from: "1.0.0")],
    targets: [
        .executableTarget(
            name: "orders",
            dependencies: [
                .product(name: "MusterClient", package: "muster"),
                .product(name: "MusterManager", package: "muster"),
            ])
    ])
"""
# Runs a manager. When n4 has joined, it requests the removal of n3.
PROGRAM = """\
import MusterClient
import MusterManager

let log = "sqlite:" + CommandLine.arguments[1]
let manager = try await Manager(log: log)
let managing = Task { try await manager.run() }
// The manager begins the journal, without which nobody can open the log.
var opened: Cluster?
while opened == nil {
    try await Task.sleep(for: .milliseconds(50))
    opened = try? await Cluster("c", log: log)
}
let orders = opened!
for try await membership in orders.memberships() where membership.node("n4")?.standing == .member {
    if membership.group("g")?.voters.count == 4 { break }
}
// The new voter counts when it has been healthy for a while.
while try await orders.ask(.remove("n3"), because: "retired", as: "test").outcome != .completed {
    try await Task.sleep(for: .milliseconds(200))
}
print("voters:", try await orders.membership().group("g")?.voters ?? [])
await orders.close()
managing.cancel()
try await managing.value
"""
POLICY = ["--join-policy", "open", "--trust-delay", "100ms", "--stabilization", "400ms", "--lease", "60s", "--observation-age-max", "60s"]


def run(*words, cwd, seconds=1200):
    done = subprocess.run(words, cwd=cwd, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=seconds)
    if done.returncode:
        raise AssertionError(f"{' '.join(map(str, words))}: exit {done.returncode}\n{done.stdout[-8000:]}")
    return done.stdout


def publish(repository):
    """Creates a repository with the current files, released as 1.0.0."""
    for name in run("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", cwd=ROOT).split("\0"):
        if name and (ROOT / name).is_file():
            (repository / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, repository / name)
    run("git", "init", "--quiet", cwd=repository)
    run("git", "add", "--all", cwd=repository)
    run("git", "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "--quiet", "--no-gpg-sign", "-m", "Release",
        cwd=repository)
    run("git", "tag", "1.0.0", cwd=repository)


class ExternalPackageTests(unittest.TestCase):
    def test_a_package_that_depends_on_the_repository_adds_and_removes_a_node(self):
        folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        self.addCleanup(shutil.rmtree, folder)
        repository, package, data = (folder / name for name in ("muster", "orders", "data"))
        for each in (repository, package / "Sources/orders", data):
            each.mkdir(parents=True)
        publish(repository)
        (package / "Package.swift").write_text(MANIFEST.replace("URL", repository.as_uri()))
        (package / "Sources/orders/main.swift").write_text(PROGRAM)
        # A separate cache, which is deleted with the directory.
        build = ("swift", "build", "--cache-path", folder / "cache", "--disable-index-store", "-debug-info-format", "none")
        run(*build, cwd=package)
        program = pathlib.Path(run(*build, "--show-bin-path", cwd=package).strip()) / "orders"
        self.assertIn('voters: ["n1", "n2", "n4"]', self.with_nodes(program, data))

    def with_nodes(self, program, data):
        """Runs the program beside three simulated voters and a new node, and returns its output."""
        file = data / "muster.db"
        environment = {**os.environ, "MUSTER_LOG": f"sqlite:{file}", "MUSTER_CLUSTER": "c"}
        subprocess.run([MUSTER, "topics", "create", "--partitions", "1"], env=environment, check=True)
        with subprocess.Popen([program, file], cwd=data, stdout=subprocess.PIPE, text=True) as service:
            nodes = fleet.Fleet(MUSTER, file, dict.fromkeys(("n1", "n2", "n3"), "voter"), environment)
            try:
                wait_for("a journal", lambda: fleet.rows(file, "journal"))
                subprocess.run([MUSTER, "configure", *POLICY], env=environment, check=True)
                nodes.thread.start()
                for node in ("n1", "n2", "n3", "n4"):
                    nodes.start(node)
                output = service.communicate(timeout=PATIENCE)[0]
            finally:
                service.kill()
                nodes.close()
        self.assertEqual(nodes.members, dict.fromkeys(("n1", "n2", "n4"), "voter"))
        return output
