#!/usr/bin/env python3
"""Runs a command with RabbitMQ of two releases from conda-forge, for brokers that are upgraded.

  on_conda_rabbitmq.py RELEASE NEXT COMMAND [ARGUMENT...]

MUSTER_TEST_RABBITMQ names the directory with the programs of the first release, and MUSTER_TEST_RABBITMQ_NEXT that of the second one.
Without `micromamba`, the command does not run.
"""
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile


def install(release: str, folder: pathlib.Path) -> pathlib.Path:
    """Installs a release with its Erlang. Returns the directory with a program for each one of them."""
    root, programs = folder / release, folder / f"programs-{release}"
    subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", root, "--channel", "conda-forge", "--override-channels",
                    f"rabbitmq-server={release}"], check=True, stdout=subprocess.DEVNULL)
    programs.mkdir()
    erlang = root / "lib/erlang/bin"
    for program in [erlang / "epmd", erlang / "erl_call", *(root / "lib/rabbitmq/sbin").glob("rabbitmq*")]:
        path = programs / program.name
        path.write_text(f"#!/bin/sh\nPATH={shlex.quote(str(erlang))}:$PATH exec {shlex.quote(str(program))} \"$@\"\n")
        path.chmod(0o755)
    return programs


def main() -> int:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    if not shutil.which("micromamba"):
        print("skipped: there is no micromamba")
        return 0
    with tempfile.TemporaryDirectory(prefix="muster-rabbitmq-") as name:
        old, new = (str(install(release, pathlib.Path(name))) for release in sys.argv[1:3])
        return subprocess.call(sys.argv[3:], env={**os.environ, "MUSTER_TEST_RABBITMQ": old, "MUSTER_TEST_RABBITMQ_NEXT": new})


if __name__ == "__main__":
    sys.exit(main())
