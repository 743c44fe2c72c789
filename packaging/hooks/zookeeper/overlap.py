"""Keeps planned stops and the catching up of a voter apart, on releases where they can lose writes together.

Before 3.9.3, a voter acknowledges the writes that are under way at the end of its catching up before it has stored them, also with snapshots.
Such a write has one copy less than a majority. It is lost if that voter is interrupted, and the servers that have it miss the next election.

A stop can supply each part of that. So a majority is not enough here: a working voter goes only if no other one is away or may stop,
because each of those will catch up.
"""
import json
import os
import time
from collections.abc import Iterable

import server
from client import release, zxid
from ensemble import address_in
from server import NODE, OWN, STATE, TRY_AGAIN, end

FIRST_SAFE_RELEASE = (3, 9, 3)
DANGER = "ZooKeeper before 3.9.3 can lose its newest writes if servers fail while a voter catches up"
WARNING = f"{DANGER}, so only one voter at a time may be away; upgrade to 3.9.4 or later"
RELEASE = STATE / "release.json"
# `since` is when the run `start` of the own server was first seen without a leader.
NOTE = STATE / "leaderless.json"
# A server that has had no leader for longer is taken to be stuck, and may need a restart.
SECONDS_TO_CATCH_UP = 60


def is_affected(addresses: Iterable[str]) -> bool:
    """Whether the own server or one of these has such a release. Only those with a leader tell."""
    return is_own_affected() or any(found and found < FIRST_SAFE_RELEASE for found in map(release, addresses))


def review() -> list[str]:
    """The warning about the own server, which has a leader. Its release is noted, so that a late answer cannot lift a refusal."""
    if (found := release(OWN)) and (found < FIRST_SAFE_RELEASE) != is_own_affected():
        server.note(RELEASE, {"isAffected": found < FIRST_SAFE_RELEASE})
    return [WARNING] if is_own_affected() else []


def is_own_affected() -> bool:
    return bool(server.recall(RELEASE).get("isAffected"))


def require_no_permits(voters: dict[str, str]) -> None:
    """Ends the hook while another voter may stop. `voters` has their lines, by their numbers."""
    others = [node for node in json.loads(os.environ.get("MUSTER_PERMITTED", "[]")) if node != NODE]
    if others and is_affected(map(address_in, voters.values())):
        end(TRY_AGAIN, f"{DANGER}; wait for the end of the permit of {', '.join(others)}")


def require_all_present(voters: dict[str, str], synced: set[str]) -> None:
    """Ends the hook unless a working voter may go."""
    working = {number: line for number, line in voters.items() if number in synced}
    away = [address_in(line) for number, line in voters.items() if number not in synced]
    if away and is_affected(map(address_in, working.values())):
        end(TRY_AGAIN, f"{DANGER}; first let these voters catch up, or remove them: {', '.join(away)}")
    require_no_permits(working)


def note_leaderless(start: int | None) -> float:
    """Notes that the own server runs without a leader. Returns for how many seconds it has done so."""
    note = server.recall(NOTE)
    if not note or note["start"] != start:
        note = {"start": start, "since": time.time()}
        server.note(NOTE, note)
    return abs(time.time() - float(note["since"]))


def forget_leaderless() -> None:
    NOTE.unlink(missing_ok=True)


def require_not_catching_up(start: int | None) -> None:
    """Ends the hook if the own server, which runs without a leader, may be catching up with the leader of the others."""
    if note_leaderless(start) < SECONDS_TO_CATCH_UP and is_affected(server.OTHERS) and any(map(zxid, server.OTHERS)):
        end(TRY_AGAIN, f"{DANGER}; the server of {NODE} may be doing so now, so ask again in a minute")
