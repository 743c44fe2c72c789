#!/usr/bin/env python3
"""Runs a command with another release of etcd. MUSTER_TEST_ETCD names its directory.

  on_etcd.py SOURCE COMMAND [ARGUMENT...]      SOURCE is a release of Debian, such as sid, or a version from conda-forge

Nothing is installed: the programs are unpacked in a temporary directory.
"""
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

import debian_packages
from step import leave_out


def unpack(source: str, folder: pathlib.Path) -> pathlib.Path:
    """Returns the directory with etcd and etcdctl."""
    if not source[0].isdigit():
        return debian_packages.unpack(source, ["etcd-server", "etcd-client"], folder) / "usr/bin"
    if not shutil.which("micromamba"):
        leave_out("there is no micromamba")
    subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", folder / "etcd", "--channel", "conda-forge",
                    "--override-channels", f"etcd={source}"], check=True, stdout=subprocess.DEVNULL)
    return folder / "etcd/bin"


def main() -> int:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory(prefix="muster-etcd-") as folder:
        programs = unpack(sys.argv[1], pathlib.Path(folder))
        subprocess.run([programs / "etcd", "--version"], check=True, stdout=sys.stderr)
        return subprocess.call(sys.argv[2:], env={**os.environ, "MUSTER_TEST_ETCD": str(programs)})


if __name__ == "__main__":
    sys.exit(main())
