"""Which streams are only files that a deletion has left on one server?

A server that misses the deletion of a stream, for example with a full disk, keeps its folder. NATS 2.9 restores the stream from it at
each start, but never gives it other replicas. Such a leftover needs no protection.

Reading the log of the meta group is slow, so the evidence comes in two steps. Each must last for SECONDS_OF_DOUBT:

1. All members list their streams, and only one has this stream. That server and this one are current with the leader of the meta group.
2. In addition, the log does not assign the stream, and its account has JetStream.

A listed stream with one replica is never suspected, because it looks like a healthy one. Each node follows the streams of all servers,
because the leader's agent checks the removal of another server.
"""
import dataclasses
import time

import assignments
import memory
import server
from memory import SECONDS_OF_DOUBT, SUSPECTS
from survey import Look, Survey, peer_id

WARNINGS_MAX = 5


@dataclasses.dataclass
class Suspect:
    """A stream that only one server has."""
    holder: str
    alone_since: float
    unassigned_since: float | None = None
    is_proved: bool = False


def on_server(peer: str, survey: Survey, look: Look) -> set[str]:
    """The keys of the leftovers on a server. Notes the evidence for later runs."""
    own, start, now = peer_id(survey.client.info["server_name"]), survey.client.info["server_id"], time.time()
    last = server.recall(SUSPECTS)
    earlier = {key: Suspect(**fields) for key, fields in last.get("streams", {}).items()}
    remembered = memory.missing_keys() | {key for key, suspect in earlier.items() if suspect.holder == own}
    have_all_listed = {survey.leader, *survey.followers} <= look.keys()
    suspects, due = {}, {}
    for key, holder in lone_streams(own, look, remembered).items():
        is_known = last.get("start") == start and key in earlier and earlier[key].holder == holder
        suspect = earlier[key] if is_known else Suspect(holder, now)
        is_current = {own, holder} <= survey.current
        # A member that falls silent after the proof has already shown that it has no copy.
        if suspect.is_proved or is_current and have_all_listed:
            suspects[key] = suspect
            if is_current and now - suspect.alone_since >= SECONDS_OF_DOUBT:
                due[key] = suspect
    if due:
        suspects |= compared_with_log(due, survey, now)
    if suspects or earlier:
        server.note(SUSPECTS, {"start": start, "streams": {key: dataclasses.asdict(each) for key, each in suspects.items()}})
    return {key for key in due if suspects[key].is_proved and suspects[key].holder == peer}


def lone_streams(own: str, look: Look, remembered: set[str]) -> dict[str, str]:
    """The server of each replicated stream that no other one lists, and of each stream that is only a folder on this disk."""
    found = {key: own for key in remembered.difference(*look.values()) if memory.has_files(key)}
    for peer, copies in look.items():
        replicated = {key for key, copy in copies.items() if copy.kind == "stream" and copy.storage == "disk" and copy.wanted > 1}
        found |= dict.fromkeys(replicated.difference(*(look[other] for other in look if other != peer)), peer)
    return found


def compared_with_log(suspects: dict[str, Suspect], survey: Survey, now: float) -> dict[str, Suspect]:
    """The suspects after the second step. One that fails it begins again with the first."""
    found = {key: Suspect(suspect.holder, now) for key, suspect in suspects.items()}
    try:
        assigned, accounts = assignments.read().streams, survey.account_names()
    except (ValueError, TimeoutError):
        return found
    for key, suspect in suspects.items():
        account, _, name = key.rpartition("/")
        if account in accounts and (account, name) not in assigned:
            since = now if suspect.unassigned_since is None else suspect.unassigned_since
            found[key] = dataclasses.replace(suspect, unassigned_since=since, is_proved=now - since >= SECONDS_OF_DOUBT)
    return found


def warnings(own: str, survey: Survey) -> list[str]:
    """Names the leftovers of the last survey, so that the warnings stay between two surveys."""
    last = server.recall(SUSPECTS)
    # While the server was stopped or behind, a client may have created the stream again.
    if last.get("start") != survey.client.info["server_id"] or own not in survey.current:
        return []
    suspects = {key: Suspect(**fields) for key, fields in last.get("streams", {}).items()}
    keys = sorted(key for key, suspect in suspects.items() if suspect.is_proved and suspect.holder == own)
    return [f"{memory.folder_of(key)} is left over from a deleted stream, and is not protected; delete it while the server is stopped"
            for key in keys[:WARNINGS_MAX]]
