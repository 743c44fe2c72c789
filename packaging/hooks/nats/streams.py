"""The streams and consumers that NATS places itself, and which of their copies count.

A stream's copy is filled outside of its Raft log, so its leader calls an empty replica current. Only STREAM.INFO corrects that, and
the system account may not ask for it. So each server is asked what it has stored. The goal of a group is the highest position of its
members at the first look. A copy counts if that look or a later one shows it there. Everything else is behind.

Example: n1 has 3,000 messages, and the new replicas on n2 and n3 have 500. Only n1 counts. If n1 falls silent, n2 and n3 may elect a
leader among themselves. They still do not count, because the last known position of a silent member is a part of the goal.
"""
import dataclasses
import time

import divergence
import removal
from server import Json
from survey import Copy, Look, Survey, has_reached_leader, is_in_contact

# The pauses before further looks. A follower learns of the last commit with the next heartbeat, which comes each second.
PAUSES = (0.1, 0.2, 0.4, 0.8)
# Large lists take long. After this time, only the first of these looks is made.
SECONDS_MAX = 4
# A follower whose Raft log is further behind could not acknowledge new messages at once.
LAG_MAX = 100
# The last known position of each stream on each server.
Positions = dict[str, dict[str, int]]


@dataclasses.dataclass
class Group:
    """A Raft group of NATS."""
    kind: str
    name: str
    # For the id of each member, whether its copy counts.
    members: dict[str, bool]
    # How many members it has when it is complete.
    size: int
    wanted: int
    storage: str = "disk"

    @property
    def needed(self) -> int:
        return self.size if self.kind in removal.KINDS else self.size // 2 + 1

    def effect(self, peer: str, is_restart: bool) -> str | None:
        """What it suffers without a member; None if it goes on working."""
        others = sum(counts for other, counts in self.members.items() if other != peer)
        if peer not in self.members or others >= self.needed:
            return None
        if self.size > self.needed:
            return "majority" if is_restart or self.members[peer] else "shortage"
        return "pause" if is_restart and (self.storage == "disk" or others) else "loss"


class Proof:
    """Collects the evidence for the copies of one group."""

    def __init__(self, key: str, subject: str, survey: Survey, look: Look, known: Positions) -> None:
        self.key = key
        holders = {peer: copies[key] for peer, copies in look.items() if key in copies}
        self.leader = leader_of(holders, subject)
        source = self.leader or (subject if subject in holders else next(iter(holders)))
        self.copy = holders[source]
        listed = {source, *self.copy.others}
        members = sorted(filter(survey.is_member, listed))
        self.group = Group(self.copy.kind, self.copy.name, dict.fromkeys(members, False), max(len(listed), self.copy.wanted),
                           self.copy.wanted, self.copy.storage)
        positions = [holders[peer].position if peer in holders else known.get(key, {}).get(peer) for peer in members]
        self.goal = max((each for each in positions if each is not None), default=0)
        # Without a leader, a member with an unknown position may be ahead of all others.
        self.is_goal_known = self.leader is not None or None not in positions
        # The first message of each copy when it was seen at the goal. Limits only ever raise it.
        self.beginnings: dict[str, int] = {}
        self.take(look)

    def awaits(self, look: Look) -> bool:
        """Whether a further look may prove another copy."""
        return any(peer in look for peer, counts in self.group.members.items() if not counts)

    def take(self, look: Look) -> None:
        leading = look.get(self.leader or "", {}).get(self.key)
        for peer, counts in self.group.members.items():
            if self.is_goal_known and not counts and (copy := look.get(peer, {}).get(self.key)):
                self.group.members[peer] = self.has_reached_goal(peer, copy, leading) and self.follows(peer, leading)

    def has_reached_goal(self, peer: str, copy: Copy, leading: Copy | None) -> bool:
        if copy.position is None:
            # The state of a consumer is in its Raft log, so the index there is a position too.
            return leading is not None and peer in leading.others and has_reached_leader(leading.others[peer])
        if copy.position < self.goal or copy.acknowledged < self.copy.acknowledged:
            return False
        if copy.first is None or leading is None or leading.first is None:
            return True
        return self.beginnings.setdefault(peer, copy.first) <= leading.first

    def follows(self, peer: str, leading: Copy | None) -> bool:
        if self.leader in (None, peer):
            return True
        follower = leading.others.get(peer) if leading else None
        return follower is not None and is_in_contact(follower) and (follower["current"] or follower.get("lag", 0) < LAG_MAX)


def leader_of(holders: dict[str, Copy], subject: str) -> str | None:
    """The leader of the group to which the subject belongs. A deposed one may not know it yet, but has lost its followers."""
    leaders = [peer for peer, copy in holders.items() if copy.leader == peer and (peer == subject or subject in copy.others)]
    return max(leaders, key=lambda peer: sum(map(is_in_contact, holders[peer].others.values())), default=None)


def is_outsider(subject: str, key: str, look: Look) -> bool:
    """Whether the copy on a server follows a leader whose group is complete without that server.

    A volume that returns after its server was replaced still has such copies, and takes them for members.
    """
    own = look.get(subject, {}).get(key)
    if own is None or own.leader == subject:
        return False
    leading = look.get(own.leader, {}).get(key)
    return leading is not None and leading.leader == own.leader and subject not in leading.others and not leading.lacks_replicas


def groups_of(subject: str, survey: Survey, look: Look, known: Positions) -> dict[str, Group]:
    """The groups with a member on a server, by their keys. The others may know of one that the server has not created yet."""
    keys = {key for peer, copies in look.items() for key, copy in copies.items()
            if peer == subject or copy.leader == peer and subject in copy.others}
    proofs = {key: Proof(key, subject, survey, look, known) for key in keys if not is_outsider(subject, key, look)}
    began = time.monotonic()
    for pause in PAUSES:
        awaited = [proof for proof in proofs.values() if proof.awaits(look)]
        is_late = time.monotonic() - began > SECONDS_MAX and pause != PAUSES[0]
        if is_late or not awaited and survey.answering <= survey.current:
            break
        time.sleep(pause)
        later = survey.look(with_consumers=any(proof.group.kind == "consumer" for proof in awaited))
        for proof in awaited:
            if proof.is_goal_known:
                proof.take(later)
            elif proof.key in later.get(subject, {}):
                # A new group elects its first leader within a moment.
                proofs[proof.key] = Proof(proof.key, subject, survey, later, known)
    groups = {key: proof.group for key, proof in proofs.items()}
    for key, diverged in divergence.find(look).items():
        if group := groups.get(key):
            group.members = {peer: counts and peer not in diverged for peer, counts in group.members.items()}
    require_messages(groups)
    return groups


def require_messages(groups: dict[str, Group]) -> None:
    """A consumer works only on a server that has the messages of its stream."""
    for key, group in groups.items():
        if group.kind == "consumer" and (stream := groups.get(key.rpartition("/")[0])):
            group.members = {peer: counts and stream.members.get(peer, False) for peer, counts in group.members.items()}


def without(groups: dict[str, Group], stream_keys: set[str]) -> dict[str, Group]:
    """The groups other than these streams and their consumers."""
    return {key: group for key, group in groups.items() if (key.rpartition("/")[0] if group.kind == "consumer" else key) not in stream_keys}


def meta_group(survey: Survey, leaves: bool) -> Group:
    """As its leader reports it. After a removal it is smaller."""
    members = {peer: peer in survey.current and peer in survey.answering for peer in {*survey.current, *survey.followers}}
    size = survey.size - 1 if leaves else survey.size
    return Group("meta group", "meta group", members, size, size)


def entry(group: Group) -> Json:
    """The group as an element of `protected`, without its name."""
    return {"kind": group.kind, "storage": group.storage, "needed": group.needed, "wanted": group.wanted, "proved": True,
            "members": [{"id": peer, "current": counts} for peer, counts in group.members.items()]}
