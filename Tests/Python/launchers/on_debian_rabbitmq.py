#!/usr/bin/env python3
"""Runs a command with the RabbitMQ of another Debian release. MUSTER_TEST_RABBITMQ names the directory of its programs.

  on_debian_rabbitmq.py RELEASE COMMAND [ARGUMENT...]      RELEASE is the name of a release, such as trixie

apt downloads the packages. Nothing is installed: they are unpacked in a temporary directory, which is the root directory of these
programs. They see the processes and temporary files of this system. If MUSTER_TEST_RELEASES names a directory, the packages are
unpacked there, and later runs use them again.
"""
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile

import debian_packages

SHARED = ["/proc", "/dev", tempfile.gettempdir()]


def write_programs(root: pathlib.Path, folder: pathlib.Path) -> None:
    """Writes a program for each one of RabbitMQ, which runs it with another root directory."""
    mounts = "; ".join(f'mount --rbind {shlex.quote(path)} "$0"{shlex.quote(path)}' for path in SHARED)
    for path in SHARED:
        (root / path[1:]).mkdir(parents=True, exist_ok=True)
    (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
    folder.mkdir()
    for program in [root / "usr/bin/epmd", root / "usr/bin/erl", root / "usr/bin/erl_call", *(root / "usr/lib/rabbitmq/bin").iterdir()]:
        path = folder / program.name
        path.write_text("#!/bin/sh\nexec unshare --user --map-root-user --mount sh -ec "
                        f"""'{mounts}; exec chroot "$0" "$@"' {shlex.quote(str(root))} /{program.relative_to(root)} "$@"\n""")
        path.chmod(0o755)


def prepare(release: str, folder: pathlib.Path) -> pathlib.Path:
    """Unpacks the release, unless an earlier run has completed that. Returns the directory of its programs."""
    programs, mark = folder / "programs", folder / "version"
    if not mark.exists():
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        # The shell and the basic tools belong to every system, so rabbitmq-server does not depend on them.
        root = debian_packages.unpack(release, ["rabbitmq-server", "base-files", "coreutils", "dash"], folder, with_dependencies=True)
        write_programs(root, programs)
        mark.write_text(" ".join(path.name for path in (root / "usr/lib/rabbitmq/lib").iterdir()))
    print(mark.read_text(), file=sys.stderr)
    return programs


def main() -> int:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory(prefix="muster-rabbitmq-") as name:
        folder = pathlib.Path(os.environ.get("MUSTER_TEST_RELEASES", name)).resolve() / f"rabbitmq-{sys.argv[1]}"
        return subprocess.call(sys.argv[2:], env={**os.environ, "MUSTER_TEST_RABBITMQ": str(prepare(sys.argv[1], folder))})


if __name__ == "__main__":
    sys.exit(main())
