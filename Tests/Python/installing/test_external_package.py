"""Tests that another Swift package can use MusterClient and MusterManager by the git URL of this repository."""
import pathlib
import shutil
import subprocess

import pytest
from lifecycle.test_main_job import check_swift_service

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


def test_a_service_that_depends_on_the_repository_founds_copies_joins_and_leaves(kafka, tmp_path):
    repository, package = tmp_path / "muster", tmp_path / "orders"
    repository.mkdir()
    publish(repository)
    shutil.copytree(ROOT / "examples/swift-service", package / "Sources/orders")
    (package / "Package.swift").write_text(MANIFEST.replace("URL", repository.as_uri()))
    # A separate cache, which is deleted with the directory.
    build = ("swift", "build", "--cache-path", tmp_path / "cache", "--disable-index-store", "-debug-info-format", "none")
    run(*build, cwd=package)
    check_swift_service(pathlib.Path(run(*build, "--show-bin-path", cwd=package).strip()) / "orders", kafka)
