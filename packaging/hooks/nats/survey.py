"""Asks all servers what they have stored."""
import dataclasses
import functools
import hashlib
import string

import removal
from client import PATIENCE, Client
from server import Json

PING = "$SYS.REQ.SERVER.PING.JSZ"
# How many consumers a slow server lists in a second.
CONSUMERS_PER_SECOND = 2000


@functools.cache
def peer_id(name: str) -> str:
    """NATS derives it from the name of a server."""
    digits = string.digits + string.ascii_uppercase + string.ascii_lowercase
    return "".join(digits[byte % 62] for byte in hashlib.sha256(name.encode()).digest()[:8])


def is_in_contact(follower: Json) -> bool:
    return not follower.get("offline") and 0 < follower["active"] < 5e9


def has_reached_leader(follower: Json) -> bool:
    """Whether it has acknowledged all entries of the Raft log that its leader has applied."""
    return is_in_contact(follower) and bool(follower["current"])


@dataclasses.dataclass(frozen=True, slots=True)
class Extent:
    """Consecutive messages of a stream, and their size."""
    first: int
    last: int
    byte_count: int

    def contradicts(self, other: "Extent") -> bool:
        return (self.first, self.last) == (other.first, other.last) and self.byte_count != other.byte_count


@dataclasses.dataclass(slots=True)
class Copy:
    """What one server has of a stream or of a durable consumer."""
    kind: str
    # The name for people.
    name: str
    storage: str
    wanted: int
    # The leader and the other members, as this server knows them.
    leader: str
    others: dict[str, Json]
    # The last message of a stream, or the number of a consumer's last delivery. None if the server does not tell.
    position: int | None
    # For a stream that keeps its messages whether they were read or not: the first one.
    first: int | None = None
    # For a consumer: the last delivery up to which all are acknowledged.
    acknowledged: int = 0
    # For a stream with any retention: the first message, or the next one if it is empty.
    oldest: int = 0
    # For a stream that has messages and no gaps. Replicas with gaps may have deleted different messages so far.
    extent: Extent | None = None
    # For a stream: the bytes that it uses or reserves of the server's limit.
    room: int = 0
    # For a stream: its consumers on this server, durable or not, that a removal may delete or reset.
    suspects: list[removal.Suspect] = dataclasses.field(default_factory=list)

    @property
    def lacks_replicas(self) -> bool:
        return len(self.others) + 1 < self.wanted


# The copies of each server. The key of a copy is ACCOUNT/STREAM or ACCOUNT/STREAM/CONSUMER, with the id of the account.
Look = dict[str, dict[str, Copy]]


def placement(detail: Json) -> tuple[str, dict[str, Json]]:
    cluster = detail.get("cluster") or {}
    return peer_id(cluster.get("leader", "")), {each["peer"]: each for each in cluster.get("replicas", [])}


def stream_copy(account: Json, detail: Json) -> Copy:
    config, state = detail["config"], detail["state"]
    storage = "memory" if config["storage"] == "memory" else "disk"
    first = state["first_seq"] if state["messages"] else state["last_seq"] + 1
    is_consecutive = 0 < state["messages"] == state["last_seq"] - first + 1
    return Copy("stream", f"{account['name']}/{detail['name']}", storage, config["num_replicas"], *placement(detail),
                position=state["last_seq"], first=first if config["retention"] == "limits" else None,
                oldest=first, extent=Extent(first, state["last_seq"], state["bytes"]) if is_consecutive else None,
                room=max(state["bytes"], config.get("max_bytes", 0)))


def consumer_storage(stream: Copy, config: Json) -> str:
    return "memory" if config.get("mem_storage") else stream.storage


def consumer_copy(stream: Copy, detail: Json, server: Json) -> Copy:
    config, (leader, others) = detail["config"], placement(detail)
    # Before 2.10, a follower tells the position that it had when it was started or last led.
    tells = leader == peer_id(server["name"]) or not server["ver"].startswith("2.9.")
    return Copy("consumer", f"{stream.name}/{detail['name']}", consumer_storage(stream, config),
                config.get("num_replicas") or stream.wanted, leader, others,
                position=detail["delivered"]["consumer_seq"] if tells else None, acknowledged=detail["ack_floor"]["consumer_seq"])


def suspect(stream: Copy, detail: Json, server: Json) -> removal.Suspect:
    own = frozenset([peer_id(server["name"])])
    return removal.Suspect(f"{stream.name}/{detail['name']}", bool(detail["config"].get("durable_name")),
                           holders=own.union(placement(detail)[1]), stream_holders=own.union(stream.others),
                           is_in_memory=consumer_storage(stream, detail["config"]) == "memory")


def suspects_in(look: Look) -> list[removal.Suspect]:
    return [each for peer in sorted(look) for copy in look[peer].values() for each in copy.suspects]


def copies_in(answer: Json) -> dict[str, Copy]:
    found = {}
    for account in answer["data"].get("account_details", []):
        for detail in account.get("stream_detail", []):
            key = f"{account['id']}/{detail['name']}"
            found[key] = stream_copy(account, detail)
            for consumer in detail.get("consumer_detail", []):
                if consumer["config"].get("durable_name"):
                    found[f"{key}/{consumer['name']}"] = consumer_copy(found[key], consumer, answer["server"])
                if removal.is_suspect(consumer["config"], detail["config"]):
                    found[key].suspects.append(suspect(found[key], consumer, answer["server"]))
    return found


class Survey:
    """The servers of the meta group that answer now."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.size: int = client.state().get("meta_cluster", {}).get("cluster_size", 0)
        # The leader of the meta group, and its followers as it reports them.
        self.leader: str | None = None
        self.followers: dict[str, Json] = {}
        # The followers that the leader has called current in one of its answers.
        self.current: set[str] = set()
        # The version of each server with JetStream that has answered.
        self.versions: dict[str, str] = {}
        # For each server, the ids of its accounts with JetStream at the last look.
        self.accounts: dict[str, list[str]] = {}
        # For each server, the limit of each storage at the last look.
        self.limits: dict[str, dict[str, int]] = {}
        answers = self.call_roll() if self.size else {}
        self.answering = {peer for peer in answers if self.is_member(peer)}
        self.consumer_count: int = sum(answers[peer].get("consumers", 0) for peer in self.answering)

    def call_roll(self) -> dict[str, Json]:
        """The answers of the servers with JetStream. It does not wait for those that the leader has not heard lately."""
        answers = {}
        for answer in self.client.answers(PING, {}):
            if peer := self.note(answer):
                answers[peer] = answer["data"]
            awaited = {peer for peer, each in self.followers.items() if is_in_contact(each)} - set(answers)
            if not awaited if self.leader else len(answers) >= self.size:
                break
        return answers

    def note(self, answer: Json) -> str | None:
        """Takes what the leader says of the meta group. Returns the id of the server; None if it has no JetStream."""
        if not (meta := answer.get("data", {}).get("meta_cluster")):
            return None
        name = answer["server"]["name"]
        self.versions[peer_id(name)] = answer["server"]["ver"]
        if meta.get("leader") == name:
            self.leader, self.size = peer_id(name), meta["cluster_size"]
            self.followers = {each["peer"]: each for each in meta.get("replicas", [])}
            self.current |= {peer_id(name), *(peer for peer, each in self.followers.items() if has_reached_leader(each))}
        return peer_id(name)

    def is_member(self, peer: str) -> bool:
        """A removed server may still run, with copies that are out of date. Without a leader, every server may be a member."""
        return self.leader in (None, peer) or peer in self.followers

    def account_names(self) -> dict[str, str]:
        """The name of each account, by its id. They differ where an operator signs the accounts."""
        return {each["id"]: each["name"] for each in self.client.state(accounts=True, limit=1 << 30).get("account_details", [])}

    def reaches_majority(self) -> bool:
        return len(self.answering) * 2 > self.size

    def unreached(self, own: str, members: set[str]) -> set[str]:
        """The members whose answers have not come. NATS passes a message over one route only, so each answer proves a direct one.

        The list of routes proves nothing: it keeps a dead route until several pings have failed.
        """
        # The roll call has not waited for the followers that the leader misses, so only the leader reports them.
        unawaited = {peer for peer, each in self.followers.items() if not is_in_contact(each) and own != self.leader}
        return members - self.answering - unawaited - {own} if own in members else set()

    def look(self, with_consumers: bool) -> Look:
        """The copies of the servers. One that does not list them in time is left out."""
        found: Look = {}
        patience = PATIENCE + with_consumers * self.consumer_count / CONSUMERS_PER_SECOND
        options = {"streams": True, "consumer": with_consumers, "config": True, "limit": 1 << 30}
        for answer in self.client.answers(PING, options, patience):
            if (peer := self.note(answer)) and peer in self.answering:
                found[peer] = copies_in(answer)
                self.accounts[peer] = [each["id"] for each in answer["data"].get("account_details", [])]
                limits = answer["data"].get("config", {})
                self.limits[peer] = {"disk": limits.get("max_storage", 0), "memory": limits.get("max_memory", 0)}
            if len(found) == len(self.answering):
                break
        return found
