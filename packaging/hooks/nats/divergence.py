"""Which replicas of a stream have other messages than the majority?

In NATS 2.9, a leader that was paused can store a message that was never committed, in place of one that its successor has acknowledged.
NATS calls this replica current. When it leads again, clients miss the acknowledged message.

The system account may not read messages, so only sizes are compared. Example: all replicas have the messages 1 to 8, which take 310 bytes on
n2 and n3, and 309 on n1. Then n1 has diverged. A wrong message of the right size goes unnoticed.

The replicas of a busy stream are seldom at the same position. So a finding stays until the replica agrees with another one, is no
longer a member, or has dropped the messages that were compared.
"""
import re

import server
from server import NODE, STATE
from survey import Copy, Look

NOTE = STATE / "diverged.json"
NAMED_MAX = 5
FIRST_RELEASE_WITHOUT_WARNING = (2, 10)
WARNING = "NATS before 2.10 can lose an acknowledged message after the leader of a stream has hung; upgrade to 2.10.27 or later"
# For the key of a stream and the id of a server: the last message that was compared.
Findings = dict[str, dict[str, int]]


def find(look: Look) -> Findings:
    earlier, found = server.recall(NOTE), Findings()
    for key in {key for copies in look.values() for key, copy in copies.items() if copy.kind == "stream"}:
        holders = {peer: copies[key] for peer, copies in look.items() if key in copies}
        if diverged := outvoted(holders) | unrefuted(earlier.get(key, {}), holders):
            found[key] = diverged
    return found


def outvoted(holders: dict[str, Copy]) -> dict[str, int]:
    extents = [copy.extent for copy in holders.values() if copy.extent]
    size = max(len(holders), *(copy.wanted for copy in holders.values()))
    agreed = next((each for each in extents if extents.count(each) * 2 > size), None)
    if agreed is None:
        return {}
    return {peer: agreed.last for peer, copy in holders.items() if copy.extent and copy.extent.contradicts(agreed)}


def unrefuted(earlier: dict[str, int], holders: dict[str, Copy]) -> dict[str, int]:
    sound = [copy.extent for peer, copy in holders.items() if peer not in earlier]

    def stays(peer: str, last: int) -> bool:
        if peer not in holders:
            return any(peer in copy.others for copy in holders.values())
        copy = holders[peer]
        return (copy.extent is None or copy.extent not in sound) and copy.oldest <= last

    return {peer: last for peer, last in earlier.items() if stays(peer, last)}


def note(look: Look) -> None:
    if (found := find(look)) != server.recall(NOTE):
        server.note(NOTE, found)


def warnings(version: str) -> list[str]:
    """The warning about a server of this version. The comparison of sizes can miss the fault, so it does not wait for a finding."""
    release = re.match(r"(\d+)\.(\d+)", version)
    return [WARNING] if release and (int(release[1]), int(release[2])) < FIRST_RELEASE_WITHOUT_WARNING else []


def alarms(own: str) -> list[str]:
    keys = sorted(key for key, diverged in server.recall(NOTE).items() if own in diverged)
    sentence = (f"its replica of {', '.join(keys[:NAMED_MAX])} differs from the others, and may lack acknowledged messages; "
                f"to copy it again, stop the server with a permit, release the permit, and run `muster replace {NODE} --with {NODE}`")
    return [sentence] if keys else []
