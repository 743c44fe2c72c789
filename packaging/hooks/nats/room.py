"""The limits of a server's stores, and how much of them its replicated streams need. With less, a successor never completes their copies."""
import re
import time
from collections.abc import Iterable

import server
import syntax
from server import STATE, Json
from survey import Copy

NEEDS = STATE / "needed-room.json"
# For each storage: the name of its limit, and the spellings of that name.
LIMITS = {"disk": ("max_file_store", "max_file(_store)?"), "memory": ("max_memory_store", "max_mem(_store|ory_store)?")}
# The journal keeps each change of a need, and a work queue fills and empties all the time. So a need falls only after this time.
SECONDS_OF_PEAK = 3600


def note(copies: Iterable[Copy], limits: dict[str, int]) -> None:
    """Remembers what these copies of the own server need. A server with the same limits always fits."""
    used, now, peaks = dict.fromkeys(LIMITS, 0), int(time.time()), server.recall(NEEDS)
    for copy in copies:
        if copy.wanted > 1:
            used[copy.storage] += copy.room
    for storage, count in used.items():
        needed, peak = min(rounded(count), limits[storage]), peaks.get(storage)
        if not peak or needed > peak["bytes"] or not 0 <= now - peak["since"] < SECONDS_OF_PEAK:
            peaks[storage] = {"bytes": needed, "since": now}
    server.note(NEEDS, peaks)


def rounded(count: int) -> int:
    """Upwards to whole MiB, and by at most a quarter beyond that."""
    step = 1 << max(20, count.bit_length() - 3)
    return -(-count // step) * step


def settings(document: syntax.Document) -> list[Json]:
    """A limit that the file does not set has no value: NATS derives it from the machine."""
    found, peaks = [], server.recall(NEEDS)
    for storage, (name, spellings) in LIMITS.items():
        setting: Json = {"kind": "limit", "name": name}
        limit = byte_count(syntax.find(document.settings, "jetstream", spellings))
        if limit is not None:
            setting["value"] = limit
        if needed := peaks.get(storage, {}).get("bytes"):
            setting["atLeast"] = needed
        found.append(setting)
    return found


def byte_count(value: object) -> int | None:
    """NATS reads 1K as 1000 bytes, and 1KB, 1Ki and 1KiB as 1024."""
    if not (found := re.fullmatch(r"(\d+)(?:([kmgtp])(b|ib?)?)?", str(value).lower())):
        return None
    power = "kmgtp".index(found[2]) + 1 if found[2] else 0
    count: int = int(found[1]) * (1024 if found[3] else 1000) ** power
    return count
