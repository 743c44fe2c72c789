"""Which replicas of consumers have stopped catching up?

After elections, a follower in NATS 2.9 can disagree with its leader about the term of an entry that it has already compacted. It then asks for
the same entries for ever, also after a restart. Changes of the leader end that. The system account may not ask for them, so a person has to.

The state of a consumer is small. So a replica has stalled if it stays behind although it answers and has the messages of the stream.
"""
import shlex
import time

import server
from server import STATE
from streams import Group
from survey import Look, is_in_contact

# For the name of each consumer that this server leads: since when a replica has been behind.
NOTE = STATE / "stalls.json"
SECONDS_TO_CATCH_UP = 45
WARNINGS_MAX = 5


def note(own: str, groups: dict[str, Group], look: Look) -> None:
    earlier, now, behind = server.recall(NOTE), time.time(), {}
    for key, copy in look[own].items():
        if copy.kind != "consumer" or copy.leader != own:
            continue
        stream = groups[key.rpartition("/")[0]]
        able = [peer for peer, follower in copy.others.items() if is_in_contact(follower) and stream.members.get(peer)]
        if not all(map(groups[key].members.get, able)):
            behind[copy.name] = earlier.get(copy.name, now)
    if behind != earlier:
        server.note(NOTE, behind)


def warnings() -> list[str]:
    stalled = sorted(name for name, since in server.recall(NOTE).items() if time.time() - since >= SECONDS_TO_CATCH_UP)
    return [warning(name) for name in stalled[:WARNINGS_MAX]]


def warning(name: str) -> str:
    account, stream, consumer = name.rsplit("/", 2)
    return (f"a replica of the consumer {name} does not catch up; as a user of the account {account}, run "
            f"`nats consumer cluster step-down {shlex.join([stream, consumer])}`, and repeat that if this notice returns")
