"""Gets other releases of engines and libraries. Each context yields the variables by which the harness finds the release.

Nothing is installed. The files are kept in .build/releases, or in the folder that MUSTER_TEST_RELEASES names.
"""
import contextlib
import fcntl
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator

import pytest
from fixtures import broker
from fixtures.built import ROOT

from releases import debian_packages

DEBIAN = {"Debian 13": "trixie", "Debian sid": "sid"}
Variables = Iterator[dict[str, str]]


def kept(name: str, fetch: Callable[[pathlib.Path], object]) -> pathlib.Path:
    """The files that `fetch` has put into FOLDER/files. Tests that run at the same time may need the same ones."""
    folder = pathlib.Path(os.environ.get("MUSTER_TEST_RELEASES", ROOT / ".build/releases")).resolve() / name
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "complete").exists():
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            fetch(folder)
            (folder / "complete").touch()
    return folder / "files"


def from_conda(*packages: str) -> pathlib.Path:
    def fetch(folder: pathlib.Path) -> None:
        if not shutil.which("micromamba"):
            pytest.skip("it needs micromamba")
        subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", folder / "files", "--channel", "conda-forge",
                        "--override-channels", *packages], check=True, stdout=subprocess.DEVNULL)

    return kept(packages[0].replace("=", "-"), fetch)


def from_debian(version: str, source: str, *packages: str, with_dependencies: bool = False) -> pathlib.Path:
    """The first package must have this version. Its source may have moved on."""
    def fetch(folder: pathlib.Path) -> None:
        debian_packages.unpack(DEBIAN[source], list(packages), folder, with_dependencies)
        (package,) = folder.glob(f"apt/cache/archives/{packages[0]}_*.deb")
        assert version in package.name, f"{source} has {package.name}, not {version}; update the table of versions"
        shutil.rmtree(folder / "apt")

    return kept(f"{packages[0]}-{version}", fetch)


@contextlib.contextmanager
def etcd(version: str, source: str) -> Variables:
    if source in DEBIAN:
        programs = from_debian(version, source, "etcd-server", "etcd-client") / "usr/bin"
    else:
        programs = from_conda(f"etcd={version}") / "bin"
    yield {"MUSTER_TEST_ETCD": str(programs)}


@contextlib.contextmanager
def nats(version: str, source: str) -> Variables:
    yield {"MUSTER_TEST_STORE": str(from_debian(version, source, "nats-server"))}


@contextlib.contextmanager
def zookeeper(version: str, source: str) -> Variables:
    yield {"MUSTER_TEST_STORE": str(from_debian(version, source, "libzookeeper-java", with_dependencies=True))}


@contextlib.contextmanager
def rabbitmq(version: str, source: str = "conda-forge", variable: str = "MUSTER_TEST_RABBITMQ") -> Variables:
    """The variable names a folder with a script for each program of RabbitMQ and its Erlang."""
    commands = debian_rabbitmq(version, source) if source in DEBIAN else conda_rabbitmq(version)
    with tempfile.TemporaryDirectory(prefix="muster-rabbitmq-") as folder:
        for name, command in commands.items():
            script = pathlib.Path(folder, name)
            script.write_text(f'#!/bin/sh\n{command} "$@"\n')
            script.chmod(0o755)
        yield {variable: folder}


def conda_rabbitmq(version: str) -> dict[str, str]:
    root = from_conda(f"rabbitmq-server={version}")
    erlang = root / "lib/erlang/bin"
    programs = [erlang / "epmd", erlang / "erl", erlang / "erl_call", *(root / "lib/rabbitmq/sbin").glob("rabbitmq*")]
    return {each.name: f"PATH={shlex.quote(str(erlang))}:$PATH exec {shlex.quote(str(each))}" for each in programs if each.exists()}


def debian_rabbitmq(version: str, source: str) -> dict[str, str]:
    """These programs have another root directory. They see the processes and temporary files of this system."""
    # The shell and the basic tools belong to every system, so rabbitmq-server does not depend on them.
    root = from_debian(version, source, "rabbitmq-server", "base-files", "coreutils", "dash", with_dependencies=True)
    shared = ["/proc", "/dev", tempfile.gettempdir()]
    for path in shared:
        (root / path[1:]).mkdir(parents=True, exist_ok=True)
    if not (root / "etc/hosts").exists():
        (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
    mounts = "; ".join(f'mount --rbind {shlex.quote(path)} "$0"{shlex.quote(path)}' for path in shared)
    enter = f"""exec unshare --user --map-root-user --mount sh -ec '{mounts}; exec chroot "$0" "$@"' {shlex.quote(str(root))}"""
    programs = [root / "usr/bin/epmd", root / "usr/bin/erl", root / "usr/bin/erl_call", *(root / "usr/lib/rabbitmq/bin").iterdir()]
    return {each.name: f"{enter} /{each.relative_to(root)}" for each in programs}


def older_kafka(version: str, _source: str) -> contextlib.AbstractContextManager[dict[str, str]]:
    line = version.rpartition(".")[0]
    if not pathlib.Path(os.environ["KAFKA_HOME"], f"libs-{line}").is_dir():
        pytest.skip(f"it needs Kafka {line} in KAFKA_HOME")
    return broker.running(line)


@contextlib.contextmanager
def librdkafka(version: str, _source: str) -> Variables:
    """The library is that of Confluent's client for Python."""
    def fetch(folder: pathlib.Path) -> None:
        subprocess.run([sys.executable, "-m", "pip", "install", "--disable-pip-version-check", "--no-deps", "--only-binary", ":all:",
                        "--target", folder / "files", f"confluent-kafka=={version}"], check=True)
        (library,) = (folder / "files/confluent_kafka.libs").glob("librdkafka-*")
        (folder / "files/librdkafka.so.1").symlink_to(library)

    paths = [str(kept(f"librdkafka-{version}", fetch)), os.environ.get("LD_LIBRARY_PATH")]
    yield {"LD_LIBRARY_PATH": ":".join(filter(None, paths)), "MUSTER_TEST_LIBRDKAFKA": version}


def packaged_librdkafka(*_: str) -> contextlib.AbstractContextManager[dict[str, str]]:
    folder = subprocess.check_output([ROOT / "scripts/librdkafka"], text=True).strip()
    return contextlib.nullcontext({"LD_LIBRARY_PATH": folder, "MUSTER_TEST_LIBRDKAFKA": folder.rpartition("-")[2]})
