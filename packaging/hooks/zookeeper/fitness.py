"""The setting by which Muster judges a newcomer: its release."""
import contextlib
import glob
import re
import zipfile

from config import SERVICE
from server import Json

PROPERTIES = "META-INF/maven/org.apache.zookeeper/zookeeper/pom.properties"


def settings(answer: dict[str, str] | None) -> Json:
    """The member `settings` of an observation. `answer` is that to `srvr`, which is empty without a leader, and None without a server."""
    if answer == {}:
        return {}
    found = re.match(r"\d+\.\d+\.\d+", installed_version() if answer is None else answer.get("Zookeeper version", ""))
    return {"settings": [{"kind": "release", "name": "release", **({"value": found[0]} if found else {})}]}


def installed_version() -> str:
    """That of the archive in the command of the server; empty if the command names none. Java starts too slowly to be asked."""
    for pattern in ":".join(SERVICE.program).split(":"):
        for path in glob.glob(pattern):
            if re.search(r"/zookeeper(-[\d.]+)?\.jar$", path):
                return version_of(path)
    return ""


def version_of(path: str) -> str:
    with contextlib.suppress(OSError, KeyError, zipfile.BadZipFile), zipfile.ZipFile(path) as archive:
        if found := re.search(rb"^version=([\d.]+)", archive.read(PROPERTIES), re.MULTILINE):
            return found[1].decode()
    return ""
