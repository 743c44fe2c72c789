"""Which consumers does NATS delete or reset when a server is removed, even if all other servers are healthy?

The leader of the meta group places every consumer anew whose stream had a replica on the removed server. Before 2.15:

- It deletes a consumer without `durable_name` that has any replica there. With retention by interest, the unread messages go too.
- It gives a durable consumer all servers of its stream, whatever number of replicas the consumer wants. The new replicas are empty. If
  they are a majority, they can elect one of themselves, and the consumer begins again with the first message. A join has the same effect
  on a stream that lacks a replica.

Later releases keep the number of replicas, and delete a consumer only with its last replica.

Example: the stream `orders` is on n1, n2 and n3, and its durable consumer `reader` only on n1. When n4 replaces n3, `reader` is on n1, n2
and n4. Only n1 knows its position, and n2 and n4 do not need its vote.
"""
import dataclasses
import re
from collections.abc import Iterable

from server import Json

KINDS = DELETED, RESET = "non-durable consumer", "under-replicated consumer"
FIRST_RELEASE_THAT_MOVES_CONSUMERS = (2, 15)
# In nanoseconds. NATS deletes a consumer that is not durable after this time without a client, unless it asks for more.
USUAL_INACTIVE_THRESHOLD = 5 * 10**9


def moves_consumers(versions: Iterable[str]) -> bool:
    """Any server may lead at the time of the removal, so the oldest release counts."""
    releases = [tuple(map(int, re.findall(r"\d+", version)[:2])) for version in versions]
    return min(releases, default=()) >= FIRST_RELEASE_THAT_MOVES_CONSUMERS


def is_suspect(config: Json, stream_config: Json) -> bool:
    """Whether the settings of a consumer expose something that is worth keeping."""
    if stream_config["num_replicas"] == 1:
        # The stream itself keeps its server, and whoever gives it up loses its consumers anyway.
        return False
    if config.get("durable_name"):
        return bool(0 < config.get("num_replicas", 0) < stream_config["num_replicas"])
    # Watchers and other passing readers have to expect the end of their consumers, and would prevent every removal.
    keeps_position = config["ack_policy"] != "none" and config.get("inactive_threshold", 0) > USUAL_INACTIVE_THRESHOLD
    return bool(keeps_position or stream_config["retention"] == "interest")


@dataclasses.dataclass(frozen=True)
class Suspect:
    """A consumer with such settings, and the ids of the servers that have it and its stream."""
    name: str
    is_durable: bool
    holders: frozenset[str]
    stream_holders: frozenset[str]
    is_in_memory: bool = False

    @property
    def kind(self) -> str:
        return RESET if self.is_durable else DELETED

    @property
    def storage(self) -> str:
        """It is "memory" if a restart loses the position. A durable consumer has a group of its own, which tells that."""
        return "memory" if self.is_in_memory and not self.is_durable and len(self.holders) == 1 else "disk"

    def needed_servers(self, is_moved: bool) -> set[str]:
        """The servers whose removal would delete or reset it."""
        if not self.is_durable:
            return set() if is_moved and len(self.holders) > 1 else set(self.holders)
        if is_moved or self.holders >= self.stream_holders:
            return set()
        return {peer for peer in self.stream_holders if self.could_be_outvoted(self.holders - {peer}, len(self.stream_holders))}

    def is_reset_by_join(self) -> bool:
        """Whether it could begin again if its stream got a further server."""
        return self.is_durable and self.could_be_outvoted(self.holders, len(self.stream_holders) + 1)

    def could_be_outvoted(self, staying: frozenset[str], size: int) -> bool:
        # A single replica has no Raft log, so it would also vote for an empty one.
        return len(self.holders) == 1 or len(staying) * 2 < size
