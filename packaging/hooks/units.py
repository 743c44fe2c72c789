"""Whether systemd would do the right thing with the server at the next boot.

The unit of a founder must not start without its data, and muster-server@ must start. Only root can change a unit, so the hooks raise an
alarm with the command that does it. They examine the units in the setting `stop`, and the unit whose process listens at the node's address.
"""
import contextlib
import os
import pathlib
import re
import shlex
import subprocess
import sys
import time
from collections.abc import Callable

import server
import service
from server import OWN, SETTINGS, STATE

NOTE = STATE / "units.json"
SECONDS_BETWEEN_REVIEWS = 10
PROPERTIES = "Id,LoadState,ActiveState,UnitFileState,MainPID,ExecCondition"
Unit = dict[str, str]


def alarms(folders: Callable[[], list[pathlib.Path]]) -> list[str]:
    """`folders` finds the folders in which a founder has its data."""
    if server.IS_CHECK or not os.path.isdir("/run/systemd/system"):
        return []
    note = server.recall(NOTE)
    if not 0 <= time.time() - note.get("at", 0) < SECONDS_BETWEEN_REVIEWS:
        # While systemd does not answer, the last result stays.
        with contextlib.suppress(OSError, ValueError, subprocess.SubprocessError):
            note["alarms"] = unguarded(folders()) + disabled()
        server.note(NOTE, {**note, "at": time.time()})
    return list(note.get("alarms", []))


def unguarded(folders: list[pathlib.Path]) -> list[str]:
    program = pathlib.Path(sys.argv[0]).absolute().with_name("guardUnit")
    flaws = {}
    for unit in filter(is_in_use, of_founder()):
        if not is_guarded(unit, folders):
            flaws[unit["Id"]] = "would also start the server without its data"
        elif has_outdated_guard(unit, program.with_name("mayStart")):
            flaws[unit["Id"]] = "has an outdated guard and may start the server without a part of its data"
    return [f"the unit {name} {flaw}, which can lose acknowledged writes; "
            f"run `{shlex.join([str(program), name, *map(str, folders)])}` as root on this machine" for name, flaw in sorted(flaws.items())]


def disabled() -> list[str]:
    if not service.RUN.exists():
        return []
    return [f"nothing starts the server after a reboot; run `systemctl enable {shlex.quote(unit['Id'])}` as root on this machine"
            for unit in map(show, named_in("start")) if unit["UnitFileState"] == "disabled"]


def is_in_use(unit: Unit) -> bool:
    """An init script has a generated unit."""
    return unit["LoadState"] == "loaded" and (unit["ActiveState"] == "active" or unit["UnitFileState"] in ("enabled", "generated"))


def is_guarded(unit: Unit, folders: list[pathlib.Path]) -> bool:
    call = re.search(r"argv\[\]=[^;]*mayStart (.*?) ;", unit["ExecCondition"])
    # systemd prints the arguments without quotes. Each is an absolute path.
    checked = re.split(" (?=/)", call[1]) if call else []
    return set(map(os.path.realpath, folders)) <= set(map(os.path.realpath, checked))


def has_outdated_guard(unit: Unit, shipped: pathlib.Path) -> bool:
    """guardUnit gives the unit a copy of mayStart, which an upgrade of Muster does not renew. An unreadable copy proves nothing."""
    copy = re.search(r" (/\S+/muster-mayStart) ", unit["ExecCondition"])
    try:
        return copy is not None and commands_in(pathlib.Path(copy[1])) != commands_in(shipped)
    except OSError:
        return False


def commands_in(script: pathlib.Path) -> list[bytes]:
    return [line for line in map(bytes.strip, script.read_bytes().splitlines()) if line and not line.startswith(b"#")]


def of_founder() -> list[Unit]:
    found = [show(name) for name in named_in("stop") - named_in("start") if not name.startswith("muster-")]
    process = None if service.process() else listening_process()
    if process and (name := re.search(r":/system\.slice/(?:.*/)?(.+\.service)$", server.read(process / "cgroup"), re.MULTILINE)):
        unit = show(name[1])
        # A server that was started by hand may be in the unit of sshd. The unit of an init script has no main process.
        if unit["MainPID"] in (process.name, "0"):
            found.append(unit)
    return found


def named_in(setting: str) -> set[str]:
    """The units in the setting `start` or `stop`, if it is a plain call of systemctl."""
    call = re.fullmatch(rf"(?:\S*/)?systemctl +{setting} +(.*)", SETTINGS.get(setting, ""))
    words = shlex.split(call[1]) if call else []
    return {word.removesuffix(".service") + ".service" for word in words if not word.startswith("-")}


def listening_process() -> pathlib.Path | None:
    """Its folder in /proc."""
    if inode := server.listener(OWN):
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if any(os.readlink(file) == f"socket:[{inode}]" for file in (process / "fd").iterdir()):
                    return process
    return None


def show(name: str) -> Unit:
    answer = subprocess.run(["systemctl", "show", "--property", PROPERTIES, name], capture_output=True, text=True, timeout=2, check=True)
    unit = dict.fromkeys(PROPERTIES.split(","), "")
    for line in answer.stdout.splitlines():
        key, _, value = line.partition("=")
        # Each condition has a line of its own.
        unit[key] = unit.get(key, "") + value
    return unit
