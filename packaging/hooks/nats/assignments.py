"""Which streams and consumers has the meta group assigned to which servers?

Servers list only their own copies, and the system account may not ask for the streams of other accounts. So no answer of NATS tells of
a stream that was created just before its only server died. The log of the meta group does, on the disk of every other server.
"""
import json
import time

import barrier
import metalog
import removal
import s2
from server import Json
from streams import Group
from survey import Survey

# The first byte of a change.
ASSIGN_STREAM, ASSIGN_CONSUMER, REMOVE_STREAM, REMOVE_CONSUMER, ASSIGN_PACKED_CONSUMER, UPDATE_STREAM = 0, 1, 2, 3, 9, 11
# The server may be writing a record or a snapshot just now.
PAUSES = (0.1, 0.4)


class Assignments:
    """The state of the meta group. The key of a stream is its account and its name."""

    def __init__(self, entries: list[metalog.Entry]) -> None:
        self.streams: dict[tuple[str, str], Json] = {}
        self.consumers: dict[tuple[str, str], dict[str, Json]] = {}
        for kind, content in entries:
            if kind == metalog.SNAPSHOT:
                self.restore(json.loads(s2.unpack(content)) if content else [])
            else:
                self.change(content[0], content[1:])

    def restore(self, snapshot: list[Json]) -> None:
        self.streams = {(account(each), each["stream"]["name"]): each for each in snapshot}
        self.consumers = {key: {each["name"]: each for each in stream.get("Consumers") or []} for key, stream in self.streams.items()}

    def change(self, action: int, content: bytes) -> None:
        item = json.loads(s2.unpack(content) if action == ASSIGN_PACKED_CONSUMER else content)
        if action in (ASSIGN_STREAM, UPDATE_STREAM):
            self.streams[account(item), item["stream"]["name"]] = item
        elif action == REMOVE_STREAM:
            self.streams.pop((account(item), item["stream"]["name"]), None)
            self.consumers.pop((account(item), item["stream"]["name"]), None)
        elif action in (ASSIGN_CONSUMER, ASSIGN_PACKED_CONSUMER):
            self.consumers.setdefault((account(item), item["stream"]), {})[item["name"]] = item
        elif action == REMOVE_CONSUMER:
            self.consumers.get((account(item), item["stream"]), {}).pop(item["name"], None)
        else:
            raise ValueError(f"it has a change of the unknown kind {action}")

    def only_on(self, peer: str, others: set[str], account_names: dict[str, str]) -> dict[str, Group]:
        """The streams and durable consumers with a copy on the disk of that server, and none on the others."""
        found = {}
        for (owner, name), stream in self.streams.items():
            if stream["stream"]["storage"] == "memory":
                continue
            items = {name: ("stream", stream)}
            for consumer_name, consumer in self.consumers.get((owner, name), {}).items():
                if consumer["consumer"].get("durable_name") and not consumer["consumer"].get("mem_storage"):
                    items[f"{name}/{consumer_name}"] = ("consumer", consumer)
            for path, (kind, item) in items.items():
                if peer in holders(item) and not holders(item) & others:
                    found[f"{owner}/{path}"] = Group(kind, f"{account_names.get(owner, owner)}/{path}", {peer: True}, size=1, wanted=1)
        return found

    def suspects(self, account_names: dict[str, str]) -> list[removal.Suspect]:
        """The consumers that a removal may delete or reset, also those on silent servers."""
        found = []
        for (owner, name), stream in self.streams.items():
            for consumer_name, consumer in self.consumers.get((owner, name), {}).items():
                if removal.is_suspect(consumer["consumer"], stream["stream"]):
                    path, is_durable = f"{account_names.get(owner, owner)}/{name}/{consumer_name}", consumer["consumer"].get("durable_name")
                    found.append(removal.Suspect(path, bool(is_durable), holders(consumer), holders(stream)))
        return found


def holders(item: Json) -> frozenset[str]:
    return frozenset(item["group"]["peers"] or [])


def account(item: Json) -> str:
    return str(item["client"].get("svc") or item["client"]["acc"])


def at_stake(peer: str, survey: Survey) -> tuple[dict[str, Group], list[removal.Suspect]]:
    """The groups of which no other server that answers has a copy, by their keys, and the consumers that a removal may harm.

    Raises ValueError if the log cannot be read.
    """
    others, names = survey.answering - {peer}, survey.account_names()
    assigned = read()
    try:
        return assigned.only_on(peer, others, names), assigned.suspects(names)
    except (LookupError, TypeError) as problem:
        raise ValueError(f"the log of the meta group has an assignment of an unknown format: {problem}") from problem


def read() -> Assignments:
    """What the log on this server's disk says. Raises ValueError if it cannot be read."""
    pauses = list(PAUSES)
    while True:
        try:
            (folder,) = barrier.places()
            return Assignments(metalog.entries(folder))
        except (OSError, ValueError, LookupError, TypeError) as problem:
            if not pauses:
                raise ValueError(f"the log of the meta group cannot be read: {problem}") from problem
            time.sleep(pauses.pop(0))
