"""The settings of a server that the hooks have not started. ZooKeeper does not tell them, so they are read from its zoo.cfg."""
import contextlib
import dataclasses
import os
import pathlib
import re
import time

from server import DATA, SETTINGS

# ZooKeeper writes a new dynamic file, and names it in zoo.cfg within this time.
SECONDS_OF_REWRITE = 2
# The kernel rounds the start of a process down, and Java needs longer than this before it reads a file.
SECONDS_BEFORE_READING = 0.05


def settings_in(file: pathlib.Path) -> dict[str, str]:
    """As in Java, the last line with a key counts."""
    return dict(re.findall(r"^[ \t]*([\w.]+)[ \t]*[=: ][ \t]*(.*?)[ \t]*$", file.read_text(encoding="latin-1"), re.MULTILINE))


@dataclasses.dataclass(frozen=True)
class Founder:
    file: pathlib.Path
    # The start of its process, in seconds since the boot; None if the hooks cannot see the process.
    start: float | None
    # Where the relative paths in the file begin.
    working_folder: pathlib.Path = pathlib.Path("/")

    def is_edited(self) -> bool:
        """Whether the file has changed since the server has read it. ZooKeeper's own rewrite does not count."""
        if self.start is None:
            return False
        changed = self.file.stat().st_mtime
        with contextlib.suppress(KeyError, OSError):
            if 0 <= changed - os.path.getmtime(settings_in(self.file)["dynamicConfigFile"]) < SECONDS_OF_REWRITE:
                return False
        boot = time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)
        return changed > boot + self.start + SECONDS_BEFORE_READING


def folders() -> list[pathlib.Path]:
    """Its dataDir, and its dataLogDir if that is another folder."""
    found = find()
    logs = pathlib.Path(settings_in(found.file).get("dataLogDir", DATA)) if found else DATA
    if found and not logs.is_absolute():
        logs = (found.working_folder / logs).resolve()
    return [DATA] if logs.resolve() == DATA.resolve() else [DATA, logs]


def find() -> Founder | None:
    """The server that runs on the agent's data directory. Without its process, the setting `founder-config` names the file."""
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError, KeyError, ValueError):
            *_, main_class, argument = os.fsdecode((process / "cmdline").read_bytes()).rstrip("\0").split("\0")
            if not main_class.endswith(".QuorumPeerMain") or process.stat().st_uid not in (0, os.geteuid(), DATA.stat().st_uid):
                continue
            file = (process / "cwd" / argument).resolve()
            if DATA.samefile(process / "cwd" / settings_in(file)["dataDir"]):
                ticks = int((process / "stat").read_text().rpartition(")")[2].split()[19])
                return Founder(file, ticks / os.sysconf("SC_CLK_TCK"), process / "cwd")
    named = SETTINGS.get("founder-config", "")
    return Founder(pathlib.Path(named), None) if os.path.isfile(named) and os.access(named, os.R_OK) else None
