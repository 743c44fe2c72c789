"""Builds docker/Dockerfile with buildah, and runs the image.

No registry is asked. Both base images are made from debootstrap, and the one for Swift gets the toolchain of this machine.
"""
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import pytest
from fixtures import debian_root, images
from fixtures.built import ROOT
from fixtures.images import BUILD

pytestmark = [pytest.mark.step("image", "image"), pytest.mark.unbuilt, pytest.mark.timeout(7200)]

# What the toolchain needs. The official image contains it.
FOR_SWIFT = "binutils gcc git libc6-dev libcurl4 libedit2 libncurses6 libsqlite3-0 libstdc++-12-dev libxml2 tzdata"


class ImageTests(unittest.TestCase):
    @classmethod
    def buildah(cls, *words: object) -> str:
        place = ["--root", cls.folder / "root", "--runroot", cls.folder / "run", "--storage-driver", "overlay"]
        done = subprocess.run(["buildah", *map(str, [*place, *words])], env={**os.environ, "BUILDAH_ISOLATION": "chroot"},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        if done.returncode:
            raise AssertionError(f"buildah {words[0]}: exit {done.returncode}\n{done.stdout[-4000:]}\n{done.stderr[-4000:]}")
        return done.stdout.strip()

    @classmethod
    def setUpClass(cls) -> None:
        debian_root.require("buildah")
        digest = images.digest_of_sources()
        images.STAMP.unlink(missing_ok=True)
        # The usual folder of the tests is in memory.
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="muster-image-", dir="/var/tmp")))
        lines = (ROOT / "docker/Dockerfile").read_text().splitlines()
        swift, debian = [f"docker.io/library/{line.split()[1]}" for line in lines if line.startswith("FROM ") and ":" in line]
        base = cls.buildah("from", "scratch")
        cls.buildah("add", base, debian_root.archive("bookworm"), "/")
        cls.buildah("config", "--env", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", base)
        # As in the official image, no package starts its service.
        cls.buildah("run", base, "sh", "-ec", "printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod 755 /usr/sbin/policy-rc.d")
        cls.buildah("commit", base, debian)
        cls.buildah("run", base, "sh", "-ec", f"apt-get update; apt-get install -y --no-install-recommends {FOR_SWIFT}")
        cls.buildah("config", "--env", "PATH=/toolchain/bin:/usr/sbin:/usr/bin:/sbin:/bin", base)
        cls.buildah("commit", "--rm", base, swift)
        toolchain = pathlib.Path(shutil.which("swift")).resolve().parents[1]
        BUILD.mkdir(parents=True, exist_ok=True)
        # The steps for Kubernetes run pods from these folders.
        roots = images.ROOTS
        shutil.rmtree(roots, ignore_errors=True)
        roots.mkdir()
        for target in ("muster", "etcd", "rabbitmq"):
            name = "muster" if target == "muster" else f"muster-{target}"
            cls.buildah("build", "--pull-never", "--layers", "--volume", f"{toolchain}:/toolchain:ro", "--volume", f"{BUILD}:/src/.build",
                        "--file", ROOT / "docker/Dockerfile", "--target", target, "--tag", f"localhost/{name}", ROOT)
            cls.unpack(cls.buildah("from", "--pull-never", f"localhost/{name}"), roots / name)
        broker = cls.buildah("from", "--pull-never", debian)
        cls.buildah("run", broker, "sh", "-ec", "apt-get update; apt-get install -y --no-install-recommends rabbitmq-server")
        cls.unpack(broker, roots / "rabbitmq")
        images.STAMP.write_text(digest)
        cls.container = cls.buildah("from", "--pull-never", "localhost/muster")
        cls.settings = json.loads(cls.buildah("inspect", "--type", "image", "localhost/muster"))["OCIv1"]["config"]

    @classmethod
    def unpack(cls, container: str, folder: pathlib.Path) -> None:
        subprocess.run(["cp", "--archive", cls.buildah("mount", container), folder], check=True)
        cls.buildah("rm", container)

    def inside(self, *words: str) -> str:
        """Runs a command as the user of the image, with a volume that belongs to this user."""
        (volume,) = self.settings["Volumes"]
        data = self.folder / "data"
        data.mkdir(exist_ok=True)
        os.chown(data, int(self.settings["User"]), -1)
        return self.buildah("run", "--volume", f"{data}:{volume}", self.container, *words)

    def test_it_has_no_toolchain_and_does_not_run_as_root(self) -> None:
        self.assertEqual(self.inside("sh", "-c", "id -un; command -v swift gcc || true"), "muster")

    def test_a_new_volume_has_no_files_that_would_count_as_data(self) -> None:
        self.assertEqual(self.buildah("run", self.container, "ls", "-A", "/var/lib/muster"), "")

    def test_it_adds_and_removes_a_node_and_the_volume_keeps_the_log(self) -> None:
        muster = self.settings["Entrypoint"]
        self.inside(*muster, "dev", "--folder", "/var/lib/muster")
        log = ("--log", "sqlite:/var/lib/muster/muster.db")
        events = [json.loads(line) for line in self.inside(*muster, "log", *log, "-o", "jsonl").splitlines()]
        changes = [(event["event"], event.get("node")) for event in events]
        self.assertLess(changes.index(("memberAdded", "n4")), changes.index(("memberRemoved", "n1")))
        self.assertEqual(json.loads(self.inside(*muster, "verify", *log, "-o", "json"))["findings"], [])
