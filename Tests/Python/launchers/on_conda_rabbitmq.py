#!/usr/bin/env python3
"""Runs a command with a release of RabbitMQ from conda-forge, or with two for brokers that are upgraded.

  on_conda_rabbitmq.py RELEASE [NEXT] COMMAND [ARGUMENT...]      a release is a number, such as 4.2.5

MUSTER_TEST_RABBITMQ names the directory with the programs of the first release, and MUSTER_TEST_RABBITMQ_NEXT that of the second one.
If MUSTER_TEST_RELEASES names a directory, the releases are installed there, and later runs use them again.
Without `micromamba`, the command does not run.
"""
import fcntl
import itertools
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile

from step import leave_out


def install(release: str, folder: pathlib.Path) -> pathlib.Path:
    """Installs a release with its Erlang, unless an earlier run has completed that. Returns the directory with a program for each one of them."""
    root, programs, mark = folder / "files", folder / "programs", folder / "version"
    if mark.exists():
        return programs
    shutil.rmtree(folder, ignore_errors=True)
    programs.mkdir(parents=True)
    subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", root, "--channel", "conda-forge", "--override-channels",
                    f"rabbitmq-server={release}"], check=True, stdout=subprocess.DEVNULL)
    erlang = root / "lib/erlang/bin"
    for program in [erlang / "epmd", erlang / "erl", erlang / "erl_call", *(root / "lib/rabbitmq/sbin").glob("rabbitmq*")]:
        if program.exists():
            path = programs / program.name
            path.write_text(f"#!/bin/sh\nPATH={shlex.quote(str(erlang))}:$PATH exec {shlex.quote(str(program))} \"$@\"\n")
            path.chmod(0o755)
    mark.write_text(release)
    return programs


def main() -> int:
    releases = list(itertools.takewhile(re.compile(r"[\d.]+").fullmatch, sys.argv[1:3]))
    command = sys.argv[1 + len(releases):]
    if not releases or not command:
        sys.exit(__doc__)
    if not shutil.which("micromamba"):
        leave_out("there is no micromamba")
    with tempfile.TemporaryDirectory(prefix="muster-rabbitmq-") as name:
        folder = pathlib.Path(os.environ.get("MUSTER_TEST_RELEASES", name)).resolve()
        folder.mkdir(parents=True, exist_ok=True)
        # Steps that run at the same time may need the same release.
        with open(folder / "rabbitmq.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            programs = [str(install(release, folder / f"rabbitmq-{release}")) for release in releases]
        return subprocess.call(command, env={**os.environ, **dict(zip(["MUSTER_TEST_RABBITMQ", "MUSTER_TEST_RABBITMQ_NEXT"], programs))})


if __name__ == "__main__":
    sys.exit(main())
