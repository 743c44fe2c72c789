#!/usr/bin/env python3
"""Runs a command with NATS or ZooKeeper of another Debian release. MUSTER_TEST_STORE names the directory with its files.

  on_debian_store.py nats|zookeeper RELEASE COMMAND [ARGUMENT...]      RELEASE is, for example, sid

Nothing is installed: the packages are unpacked in a temporary directory.
"""
import os
import pathlib
import subprocess
import sys
import tempfile

import debian_packages

PACKAGES = {"nats": "nats-server", "zookeeper": "libzookeeper-java"}


def main() -> int:
    if len(sys.argv) < 4 or sys.argv[1] not in PACKAGES:
        sys.exit(__doc__)
    engine, release, *command = sys.argv[1:]
    with tempfile.TemporaryDirectory(prefix=f"muster-{engine}-") as folder:
        files = debian_packages.unpack(release, [PACKAGES[engine]], pathlib.Path(folder), with_dependencies=engine == "zookeeper")
        (package,) = pathlib.Path(folder).glob(f"apt/cache/archives/{PACKAGES[engine]}_*.deb")
        subprocess.run(["dpkg-deb", "--show", package], check=True, stdout=sys.stderr)
        return subprocess.call(command, env={**os.environ, "MUSTER_TEST_STORE": str(files)})


if __name__ == "__main__":
    sys.exit(main())
