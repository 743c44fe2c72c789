"""May a member start that has its streams, but not the log of the meta group?

NATS deletes that log when the disk is full. The server then votes for any candidate. Together with a member that is behind, it can elect a
leader that does not know the newest streams. While the other members have a leader without it, that leader sends it the log instead.

A service manager cannot ask for a leader. So each observation that finds one renews a permission, which is a file that is valid for a
minute. A person gives the same permission with an empty file. mayStart has its own copy of the condition.
"""
import contextlib
import shlex
import time
from collections.abc import Callable

import barrier
import server
from server import DATA, MEMBERS, NODE, STATE

# Without this file, NATS begins a new log.
EVIDENCE = "jetstream/*/_js_/_meta_/peers.idx"
PERMISSION = STATE / "start-without-meta-log"
START_CONDITION = f"ls {shlex.quote(str(DATA))}/{EVIDENCE} || find {shlex.quote(str(PERMISSION))} -mmin -1 | grep ."


def is_lost() -> bool:
    places = barrier.places()
    return bool(places) and not any(DATA.glob(EVIDENCE)) and not any(place.is_file() for place in places)


def review(has_leader: Callable[[], bool]) -> list[str]:
    """Renews or withdraws the permission, and returns warnings. `has_leader` asks for a confirmed leader that lists this server."""
    if not is_lost() or NODE not in MEMBERS:
        withdraw()
        return []
    cause = "the server has lost its log of the meta group, which NATS deletes when the disk is full"
    if has_leader():
        server.note(PERMISSION, {"leaderSeen": time.time()})
        return [f"{cause}; make room if needed, and restart the server"]
    if server.read(PERMISSION):
        withdraw()
    return [(f"{cause}; it may start when the other members have a leader. If all servers that have the log run and elect none, "
             f"run `touch {shlex.quote(str(PERMISSION))}` and restart this server within a minute, which can lose streams")]


def withdraw() -> None:
    with contextlib.suppress(OSError):
        PERMISSION.unlink()
