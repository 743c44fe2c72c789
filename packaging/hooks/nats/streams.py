"""The streams and consumers that NATS places itself, and which of their copies count.

A stream's copy is filled outside of its Raft log, so its leader calls an empty replica current. Only STREAM.INFO corrects that, and
the system account may not ask for it. So each server is asked what it has stored. Its copy counts if it has reached the last message
that any server had at the beginning of the survey.
"""
import dataclasses
import hashlib
import string
import time

from client import Client
from server import Json

# A follower learns of the last commit with the next heartbeat, which comes each second.
PATIENCE = 1.5
EVERYTHING = {"consumer": True, "config": True, "limit": 1 << 30}


def peer_id(name: str) -> str:
    """NATS derives it from the name of a server."""
    digits = string.digits + string.ascii_uppercase + string.ascii_lowercase
    return "".join(digits[byte % 62] for byte in hashlib.sha256(name.encode()).digest()[:8])


def is_in_contact(peer: Json) -> bool:
    return not peer.get("offline") and 0 < peer["active"] < 5e9


def is_current(peer: Json) -> bool:
    """Whether a follower keeps up with its leader's log. Under load it is always some entries behind."""
    return is_in_contact(peer) and (peer["current"] or peer.get("lag", 0) < 100)


@dataclasses.dataclass
class Group:
    """A Raft group of NATS."""
    kind: str
    name: str
    # For the id of each member, whether its copy counts.
    members: dict[str, bool]
    # How many members it has when it is complete.
    size: int
    storage: str = "disk"

    @property
    def needed(self) -> int:
        return self.size // 2 + 1

    def protected(self) -> Json:
        return {"name": self.name, "kind": self.kind, "storage": self.storage, "needed": self.needed,
                "members": [{"id": peer, "current": counts} for peer, counts in self.members.items()]}

    def effect(self, peer: str, is_restart: bool) -> str | None:
        """What it suffers without a member; None if it goes on working."""
        others = sum(counts for other, counts in self.members.items() if other != peer)
        if peer not in self.members or others >= self.needed:
            return None
        if self.size > self.needed:
            return "majority" if is_restart or self.members[peer] else "shortage"
        return "pause" if is_restart and (self.storage == "disk" or others) else "loss"


def streams_in(state: Json) -> dict[str, Json]:
    return {f"{account['name']}/{stream['name']}": stream
            for account in state.get("account_details", []) for stream in account.get("stream_detail", [])}


def copies_in(state: Json) -> dict[tuple[str, str], Json]:
    """A server's copies, by the names of their stream and their durable consumer. That of a stream itself is empty."""
    found = {}
    for name, stream in streams_in(state).items():
        found[name, ""] = stream
        found.update({(name, each["name"]): each for each in stream.get("consumer_detail", []) if each["config"].get("durable_name")})
    return found


class Survey:
    """What the servers say now about the groups with a member on one of them."""

    def __init__(self, client: Client, subject: str) -> None:
        self.client, self.subject = client, subject
        self.size = client.state().get("meta_cluster", {}).get("cluster_size", 0)
        # The leader of the meta group, and its followers as it reports them.
        self.leader: str | None = None
        self.followers: dict[str, Json] = {}
        answers = self.ask_all() if self.size else {}
        # A removed server may still run, with copies that are out of date.
        members = {peer: answer for peer, answer in answers.items() if self.leader in (None, peer) or peer in self.followers}
        self.server_ids = {peer: answer["server"]["id"] for peer, answer in members.items()}
        self.copies = {peer: copies_in(answer["data"]) for peer, answer in members.items()}

    def ask_all(self) -> dict[str, Json]:
        """The answers of the servers with JetStream. It does not wait for those that the leader has not heard lately."""
        answers = {}
        for answer in self.client.answers("$SYS.REQ.SERVER.PING.JSZ", EVERYTHING):
            if meta := answer.get("data", {}).get("meta_cluster"):
                name = answer["server"]["name"]
                answers[peer_id(name)] = answer
                if meta.get("leader") == name:
                    self.leader, self.size = peer_id(name), meta["cluster_size"]
                    self.followers = {each["peer"]: each for each in meta.get("replicas", [])}
            awaited = {peer for peer, each in self.followers.items() if is_in_contact(each)} - set(answers)
            if not awaited if self.leader else len(answers) >= self.size:
                break
        return answers

    def reaches_majority(self) -> bool:
        """Whether the server answers, and so do most others."""
        return self.subject in self.copies and len(self.copies) * 2 > self.size

    def meta_group(self, leaves: bool) -> Group | None:
        """As its leader reports it; None without one. After a removal it is smaller."""
        if self.leader is None:
            return None
        members = {peer: is_current(each) and peer in self.copies for peer, each in self.followers.items()}
        return Group("meta group", "meta group", {self.leader: True, **members}, self.size - 1 if leaves else self.size)

    def groups(self) -> list[Group]:
        keys = list(self.copies[self.subject])
        behind = self.unfinished({stream for stream, _ in keys})
        return [self.group(key, behind) for key in keys]

    def unfinished(self, streams: set[str]) -> set[tuple[str, str]]:
        """The servers and streams whose copies do not reach the stream's last message in time."""
        reached = {(peer, name): copies[name, ""]["state"]["last_seq"]
                   for peer, copies in self.copies.items() for name in streams if (name, "") in copies}
        goals = {name: max(reached.get((peer, name), 0) for peer in self.copies) for name in streams}
        behind = {(peer, name) for (peer, name), last in reached.items() if last < goals[name]}
        limit = time.monotonic() + PATIENCE
        while behind and time.monotonic() < limit:
            time.sleep(0.15)
            for peer in {peer for peer, _ in behind}:
                answer = next(self.client.answers(f"$SYS.REQ.SERVER.{self.server_ids[peer]}.JSZ", {"streams": True, "limit": 1 << 30}), {})
                stored = streams_in(answer.get("data", {}))
                behind -= {(peer, name) for name, stream in stored.items() if stream["state"]["last_seq"] >= goals.get(name, 0)}
        return behind

    def group(self, key: tuple[str, str], behind: set[tuple[str, str]]) -> Group:
        """Its members are those that its leader lists. During an election, the stored messages alone decide which of them count."""
        stream, consumer = key
        holders = {peer: copies[key] for peer, copies in self.copies.items() if key in copies}
        leader = next((peer for peer, copy in holders.items() if peer_id(copy.get("cluster", {}).get("leader", "")) == peer
                       and (peer == self.subject or copy["cluster"].get("replicas"))), None)
        source = leader or self.subject
        follows = {each["peer"]: leader is None or is_current(each) for each in holders[source].get("cluster", {}).get("replicas", [])}
        members = {peer: is_led and peer in holders and (peer, stream) not in behind for peer, is_led in {**follows, source: True}.items()}
        config, of_stream = holders[source]["config"], self.copies[source][stream, ""]["config"]
        is_in_memory = of_stream["storage"] == "memory" or config.get("mem_storage")
        return Group("consumer" if consumer else "stream", f"{stream}/{consumer}" if consumer else stream, members,
                     max(len(members), config.get("num_replicas") or of_stream["num_replicas"]), "memory" if is_in_memory else "disk")
