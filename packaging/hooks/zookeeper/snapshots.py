"""Whether the servers of an ensemble must catch up by whole snapshots, and whether they do.

A leader normally sends a follower only the entries that it lacks. Before 3.9.3, the follower takes the leader's epoch before it applies them.
If the link breaks between the two, it wins the next election with its old data, and the others truncate their logs. In 3.9.3, it applies
them, but leaves them out of what it sends when it leads. A snapshot is applied and stored before the epoch, and has no such gap.

The leader's setting decides, and each voter may come to lead. Only its own machine can tell what a server runs with, so the hooks there
keep a znode for it, its mark. The hooks of the other machines read the marks.
"""
import concurrent.futures
import contextlib
import time
from collections.abc import Iterable
from typing import Any

import config
import founder
import server
import service
from client import release, session
from ensemble import Ensemble, address_in
from server import OWN, STATE, Refusal

SETTING = "forceSnapshotSync"
LINE = f"{SETTING}=true"
FIRST_SAFE_RELEASE = (3, 9, 4)
DANGER = "ZooKeeper before 3.9.4 can lose acknowledged writes when a server catches up"
# Each advice to use the setting has it. The agent cuts a warning at 500 bytes.
CAUTION = ("the remedy sends all data to each server after an election, and no leader is found if that takes longer than "
           "initLimit times tickTime, so with much data also raise initLimit on all servers")
MARKS = "/muster/snapshots/"
# `start` identifies a run of the server, and `isForced` says whether it has the setting. `isNeeded` is from the review at the time `at`.
NOTE = STATE / "snapshots.json"
SECONDS_BETWEEN_REVIEWS = 30


def are_needed(lines: Iterable[str]) -> bool:
    """Whether one of these servers has an affected release. While one does not tell, the earlier answer stays."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        releases = list(pool.map(release, map(address_in, lines)))
    if any(each and each < FIRST_SAFE_RELEASE for each in releases):
        return True
    return None in releases and bool(server.recall(NOTE).get("isNeeded", not any(releases)))


def prepare_join(lines: Iterable[str]) -> None:
    server.note(NOTE, {"isNeeded": are_needed(lines)})


def settings() -> list[str]:
    """For a server that the hooks start."""
    return [LINE] if server.recall(NOTE).get("isNeeded", True) else []


def are_forced_in(values: dict[str, str]) -> bool:
    return values.get(SETTING, "").lower() == "true"


def note_of_this_run(listener: int | None) -> server.Json:
    """The first look at a run of the server counts, because a later edit of its file has no effect on it."""
    note = server.recall(NOTE)
    if service.process():
        start, is_forced = service.LOCK.stat().st_mtime, are_forced_in(founder.settings_in(config.FILE))
    elif (found := founder.find()) and found.start is not None:
        start, is_forced = found.start, are_forced_in(founder.settings_in(found.file)) and not found.is_edited()
    else:
        return note_of_hidden_run(note, listener, has_line=found is not None and are_forced_in(founder.settings_in(found.file)))
    return note if note.get("start") == [listener, start] else {**note, "start": [listener, start], "isForced": is_forced, "at": 0}


def note_of_hidden_run(note: server.Json, listener: int | None, has_line: bool) -> server.Json:
    """Without the process, its start time is unknown. A run has the setting only if the line was already there during the run before."""
    is_same_run = note.get("start") == [listener]
    is_forced = has_line and bool(note.get("isForced" if is_same_run else "hasLine"))
    new = {**note, "start": [listener], "isForced": is_forced, "hasLine": has_line}
    return note if new == note else {**new, "at": 0}


def note_stop() -> None:
    """The server does not listen, so the next one that answers is another run."""
    if (note := server.recall(NOTE)).get("start") == [None]:
        server.note(NOTE, {**note, "start": None})


def review(number: str, listener: int | None) -> str | None:
    """Keeps the mark of the own server true. Returns an alarm if the server lacks the setting and needs it."""
    note = note_of_this_run(listener)
    if not 0 <= time.time() - note["at"] < SECONDS_BETWEEN_REVIEWS:
        from kazoo import exceptions  # type: ignore

        # If an election interrupts this, the next observation repeats it.
        with contextlib.suppress(OSError, exceptions.KazooException), session(OWN) as client:
            note["isNeeded"] = are_needed(Ensemble.read(client).lines.values())
            set_mark(client, number, note["isForced"])
            note["at"] = time.time()
        server.note(NOTE, note)
    if note["isForced"] or not note.get("isNeeded"):
        return None
    edit = missing_edit()
    step = f"{edit}, and then restart the server with a permit" if edit else f"restart the server with a permit, so that it runs with {LINE}"
    return f"{DANGER}; {CAUTION}; {step}"


def set_mark(client: Any, number: str, is_forced: bool) -> None:
    if is_forced:
        client.ensure_path(MARKS + number)
    elif client.exists(MARKS + number):
        client.delete(MARKS + number)


def missing_edit() -> str | None:
    """What a person has to do so that the next start of the own server has the setting."""
    if service.process():
        return None
    if found := founder.find():
        return None if are_forced_in(founder.settings_in(found.file)) else f"add the line {LINE} to {found.file}"
    if named := server.SETTINGS.get("founder-config"):
        return f"correct the hooks' setting `founder-config`, because {named} cannot be read"
    return f"add the line {LINE} to the server's zoo.cfg, and name that file in the hooks' setting `founder-config`"


def require(working: dict[str, str], restarting: str | None = None) -> None:
    """Raises a refusal unless these voters can catch up safely. The restart that gives a server the setting is allowed."""
    if not are_needed(working.values()):
        return
    if restarting and (edit := missing_edit()):
        raise Refusal(f"{DANGER}; {CAUTION}; {edit}, and ask again")
    with session(OWN) as client:
        unmarked = [number for number in working if not client.exists(MARKS + number)]
    if unmarked and restarting not in unmarked:
        addresses = ", ".join(address_in(working[number]) for number in unmarked)
        raise Refusal(f"{DANGER}; {CAUTION}; restart these servers with {LINE}, while their agents run: {addresses}")
