"""What earlier observations of this node have seen of the meta group, the streams and the consumers."""
import dataclasses
import pathlib
import time

import divergence
import endangered
import room
import server
from server import DATA, STATE
from streams import Group, Positions, without
from survey import Look, Survey

POSITIONS, GROUPS, MEMBER = STATE / "positions.json", STATE / "groups.json", STATE / "member.json"
META_GROUP, SUSPECTS = STATE / "meta-group.json", STATE / "suspected-leftovers.json"
MISSING = STATE / "missing.json"
# How long a server with a leader must not list a group before the group counts as deleted.
SECONDS_OF_DOUBT = 10
# Listing consumers is much work for the servers. Beyond this number, each thousand adds a second between two surveys.
CONSUMERS_WITHOUT_PAUSE = 2000


def is_survey_due(consumer_count: int) -> bool:
    pause = (consumer_count - CONSUMERS_WITHOUT_PAUSE) / 1000
    return not GROUPS.exists() or not 0 <= time.time() - GROUPS.stat().st_mtime < pause


def member_id() -> str | None:
    """The id with which a server last ran on this disk. Muster forgets it while the node has another disk."""
    return server.recall(MEMBER).get("id")


def note_member_id(peer: str) -> None:
    if member_id() != peer:
        server.note(MEMBER, {"id": peer}, is_durable=True)


def meta_members(survey: Survey) -> set[str]:
    """Only the leader lists the members, so its last list counts while it does not answer."""
    if survey.leader is None:
        return set(server.recall(META_GROUP).get("members", []))
    members = {survey.leader, *survey.followers}
    server.note(META_GROUP, {"members": sorted(members)})
    return members


def positions() -> Positions:
    return server.recall(POSITIONS)


def note_positions(survey: Survey, look: Look) -> None:
    """A server keeps its last position until it tells another one or is removed."""
    known, present = positions(), Positions()
    for peer, copies in look.items():
        for key, copy in copies.items():
            if copy.kind == "stream" and copy.storage == "disk" and copy.position is not None:
                earlier = {other: last for other, last in known.get(key, {}).items() if survey.is_member(other)}
                present.setdefault(key, earlier)[peer] = copy.position
    server.note(POSITIONS, present)


def with_missing(groups: dict[str, Group], survey: Survey, look: Look, leftovers: set[str]) -> dict[str, Group]:
    """The groups, and those of the last observation whose end is not certain yet. Leftovers and their consumers are left out.

    A server lists fewer groups while it starts, and none of an account that has lost JetStream by a mistake in the settings.
    """
    last, start, now = server.recall(GROUPS), survey.client.info["server_id"], time.time()
    missed_since = last.get("missedSince", {}) if last.get("start") == start and survey.leader else {}
    kept, missing = dict(groups), {}
    for key, fields in last.get("groups", {}).items():
        # A group that only other servers have has moved.
        if key in groups or any(key in copies for copies in look.values()):
            continue
        since = min(now, missed_since.get(key, now))
        if now - since < SECONDS_OF_DOUBT or has_files(key):
            kept[key], missing[key] = Group(**fields), since
    kept = without(kept, leftovers)
    note = {"start": start, "missedSince": missing, "groups": {key: dataclasses.asdict(group) for key, group in kept.items()}}
    server.note(GROUPS, note, is_durable=kept.keys() != last.get("groups", {}).keys())
    # A short note of its own, because that of the groups can have megabytes.
    if missing or MISSING.exists():
        server.note(MISSING, missing)
    return kept


def missing_keys() -> set[str]:
    """The groups that no server has listed at the last observation, and whose end was not certain."""
    return set(server.recall(MISSING))


def group_keys() -> set[str]:
    """The groups of this server at the last observation."""
    return set(server.recall(GROUPS).get("groups", {}))


def only_replicas() -> list[str]:
    """The streams on disk that no other server had at the last observation."""
    groups = [Group(**fields) for fields in server.recall(GROUPS).get("groups", {}).values()]
    return sorted(group.name for group in groups if group.kind == "stream" and group.storage == "disk" and len(group.members) == 1)


def has_files(key: str) -> bool:
    """Whether it is a stream that is still on the disk. NATS deletes the files with the stream."""
    return (folder_of(key) / "meta.inf").exists()


def folder_of(key: str) -> pathlib.Path:
    account, _, stream = key.rpartition("/")
    return DATA / "jetstream" / account / "streams" / stream


def forget() -> None:
    POSITIONS.unlink(missing_ok=True)
    GROUPS.unlink(missing_ok=True)
    MISSING.unlink(missing_ok=True)
    SUSPECTS.unlink(missing_ok=True)
    MEMBER.unlink(missing_ok=True)
    META_GROUP.unlink(missing_ok=True)
    divergence.NOTE.unlink(missing_ok=True)
    endangered.NOTE.unlink(missing_ok=True)
    room.NEEDS.unlink(missing_ok=True)
