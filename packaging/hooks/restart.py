"""Starts the server again after a crash or a reboot, if the hooks have started it without a service manager.

The rules are those of an enabled unit with Restart=on-failure: a server that a person has stopped stays down until the next boot.
An observation decides, because only the agent knows whether the node is still a member.
"""
import contextlib
import pathlib
import re
import shlex
import time
from collections.abc import Callable

import server
import service
from server import MEMBERS, NODE, STATE
from service import Service

# The boot in which the server has last run.
BOOT = STATE / "boot.json"
SECONDS_BETWEEN_STARTS = 10


def review(own: Service, is_listening: bool, is_removed: Callable[[], bool]) -> list[str]:
    """Starts the server if that is due, and returns warnings. `is_removed` asks the engine, and is false while it has no leader."""
    if not service.needs_watcher() or not service.RUN.exists():
        return []
    command = f"`setsid -f sh {shlex.quote(str(service.WATCH))}` as the agent's user"
    if service.is_watched():
        return []
    if service.process():
        note_start()
        return [("the hooks would not restart this server after a crash; if a service manager runs it, give them the settings `start` "
                 f"and `stop`; otherwise stop it with a permit, and run {command}")]
    if is_listening or NODE not in MEMBERS or not own.has_data():
        return []
    if not has_crashed(own) and not has_rebooted():
        return [f"the server was stopped, so the hooks leave it alone; to start it, run {command}"]
    if not has_just_started() and not is_removed():
        try:
            start()
        except OSError as error:
            return [f"the server cannot be restarted: {error}"]
    return []


def start() -> None:
    """A stop that comes meanwhile waits, so that it finds the process."""
    with service.scripts_locked():
        if service.RUN.exists() and not service.process():
            service.launch()
            server.comes_true(service.process, 3)


def has_crashed(own: Service) -> bool:
    return service.WATCHED.exists() or bool(own.failed_start and re.search(own.failed_start, server.read(service.START_LOG), re.MULTILINE))


def has_just_started() -> bool:
    return service.LOCK.exists() and 0 <= time.time() - service.LOCK.stat().st_mtime < SECONDS_BETWEEN_STARTS


def has_rebooted() -> bool:
    last, now = server.recall(BOOT), present_boot()
    return any(last[key] != now[key] for key in last.keys() & now.keys())


def note_start() -> None:
    """The server runs, so an earlier crash or reboot is no reason to undo its next stop."""
    with contextlib.suppress(OSError):
        if not service.is_watched():
            service.WATCHED.unlink(missing_ok=True)
        if server.recall(BOOT) != present_boot():
            # On a full disk, no note is better than that of the boot before.
            BOOT.unlink(missing_ok=True)
            server.note(BOOT, present_boot(), is_durable=True)


def present_boot() -> server.Json:
    """A container that starts again has the same kernel, but another first process. That process may be hidden from the agent."""
    boot = {"kernel": server.read(pathlib.Path("/proc/sys/kernel/random/boot_id")).strip()}
    with contextlib.suppress(OSError):
        boot["firstProcess"] = pathlib.Path("/proc/1/stat").read_text().rpartition(")")[2].split()[19]
    return boot
