#!/usr/bin/env python3
"""Tests that another Swift package can use MusterClient and MusterManager by the git URL of this repository.

  test_external_package.py
"""
import pathlib
import shutil
import subprocess
import tempfile
import unittest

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
# Runs a manager and a node's lease in one process until the membership contains the node.
PROGRAM = """\
import MusterClient
import MusterManager

let log = "sqlite:" + CommandLine.arguments[1] + "/muster.db"
let manager = try await Manager(log: log)
let managing = Task { try await manager.run() }
// The manager begins the journal, without which nobody can open the log.
var opened: Cluster?
while opened == nil {
    try await Task.sleep(for: .milliseconds(50))
    opened = try? await Cluster("orders", log: log)
}
let orders = opened!
try await orders.withLease(of: Node("n1", data: CommandLine.arguments[1] + "/n1")) { lease in
    try lease.report([GroupReport("g1", .leader, term: 7, leader: "n1", applied: 1)])
    for try await membership in orders.memberships() {
        guard let node = membership.node("n1"), node.status == .up else { continue }
        print("\\(membership.cluster): \\(node.name) is \\(node.status)")
        break
    }
}
await orders.close()
managing.cancel()
try await managing.value
"""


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
    def test_a_package_that_depends_on_the_repository_builds_and_runs(self):
        folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        self.addCleanup(shutil.rmtree, folder)
        repository, package, data = (folder / name for name in ("muster", "orders", "data"))
        for each in (repository, package / "Sources/orders", data):
            each.mkdir(parents=True)
        publish(repository)
        (package / "Package.swift").write_text(MANIFEST.replace("URL", repository.as_uri()))
        (package / "Sources/orders/main.swift").write_text(PROGRAM)
        # A separate cache, which is deleted with the directory.
        build = ("swift", "build", "--cache-path", folder / "cache")
        run(*build, cwd=package)
        program = pathlib.Path(run(*build, "--show-bin-path", cwd=package).strip()) / "orders"
        self.assertIn("orders: n1 is up", run(program, data, cwd=package))


if __name__ == "__main__":
    unittest.main()
