#!/usr/bin/env python3
"""Runs a command with the etcd of another Debian release. MUSTER_TEST_ETCD names its directory.

  on_debian_etcd.py RELEASE COMMAND [ARGUMENT...]      RELEASE is the name of a release, such as trixie or sid

apt downloads the packages. Nothing is installed: they are unpacked in a temporary directory.
"""
import os
import pathlib
import subprocess
import sys
import tempfile

import debian_packages


def main() -> int:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory(prefix="muster-etcd-") as folder:
        programs = debian_packages.unpack(sys.argv[1], ["etcd-server", "etcd-client"], pathlib.Path(folder)) / "usr/bin"
        subprocess.run([programs / "etcd", "--version"], check=True, stdout=sys.stderr)
        return subprocess.call(sys.argv[2:], env={**os.environ, "MUSTER_TEST_ETCD": str(programs)})


if __name__ == "__main__":
    sys.exit(main())
