"""Unpacks packages of another Debian release into a directory. Nothing is installed."""
import os
import pathlib
import subprocess

KEYS = "/usr/share/keyrings/debian-archive-keyring.gpg"
MIRROR = "http://deb.debian.org/debian"


def unpack(release: str, packages: list[str], folder: pathlib.Path, with_dependencies: bool = False) -> pathlib.Path:
    """Unpacks the packages of a release, such as trixie or sid, and returns the directory with their files."""
    # apt keeps its lists of this release in the folder, and thinks that nothing is installed.
    apt, files = folder / "apt", folder / "files"
    for name in ("state/lists/partial", "cache/archives/partial", "sources.list.d"):
        (apt / name).mkdir(parents=True)
    files.mkdir()
    (apt / "status").touch()
    (apt / "sources.list").write_text(f"deb [signed-by={KEYS}] {MIRROR} {release} main\n")
    (apt / "apt.conf").write_text(f'Dir::State "{apt}/state";\nDir::State::status "{apt}/status";\nDir::Cache "{apt}/cache";\n'
                                  f'Dir::Etc::sourcelist "{apt}/sources.list";\nDir::Etc::sourceparts "{apt}/sources.list.d";\n'
                                  'APT::Sandbox::User "root";\n')
    archives = apt / "cache/archives"
    download = ["install", "--download-only", "--yes", "--no-install-recommends"] if with_dependencies else ["download"]
    for words in (["update"], [*download, *packages]):
        subprocess.run(["apt-get", "-qq", *words], cwd=archives, env={**os.environ, "APT_CONFIG": f"{apt}/apt.conf"}, check=True)
    for package in archives.glob("*.deb"):
        subprocess.run(["dpkg-deb", "--extract", package, files], check=True)
    return files
