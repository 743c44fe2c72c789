"""Which voters this machine could not reach in an election.

Followers exchange nothing while they have a leader, so ZooKeeper does not notice a broken link between them. The hooks try the two ports
that an election needs. The election port must accept. Only a leader listens at its quorum port, so a refusal is a good answer there.
"""
import contextlib
import socket
import struct
import threading
import time

import server
from ensemble import networks_in, recent_voters
from server import STATE

NOTE = STATE / "links.json"
SECONDS_BETWEEN_CHECKS = 5
# For all voters together.
PATIENCE = 1.0


def unreached(own: str) -> list[str]:
    """The numbers of the other voters that have failed the last check."""
    note = server.recall(NOTE)
    if not 0 <= time.time() - note.get("at", 0) < SECONDS_BETWEEN_CHECKS:
        others = {number: line for number, line in recent_voters().items() if number != own}
        note = {"unreached": sorted(others.keys() - reached(others)), "at": time.time()}
        server.note(NOTE, note)
    return list(note["unreached"])


def reached(lines: dict[str, str]) -> set[str]:
    """The servers that answer in time, in at least one of their networks."""
    found = set()

    def check(number: str, host: str, quorum_port: int, election_port: int) -> None:
        with contextlib.suppress(OSError, UnicodeError):
            knock(host, election_port)
            with contextlib.suppress(ConnectionRefusedError):
                knock(host, quorum_port)
            found.add(number)

    # The lookup of a name has no time limit, so the hook must be able to end before these threads.
    threads = [threading.Thread(target=check, args=(number, *network), daemon=True)
               for number, line in lines.items() for network in networks_in(line)]
    for thread in threads:
        thread.start()
    limit = time.monotonic() + PATIENCE
    for thread in threads:
        thread.join(limit - time.monotonic())
    return found.copy()


def knock(host: str, port: int) -> None:
    """Raises an error unless the port accepts. A reset replaces the last packet of the handshake, so the server sees and logs nothing."""
    addresses = socket.getaddrinfo(host.strip("[]"), port, type=socket.SOCK_STREAM)
    # Java takes the first address, and prefers IPv4.
    family, *_, address = min(addresses, key=lambda each: each[0] != socket.AF_INET)
    with socket.socket(family) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 0)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        connection.settimeout(PATIENCE)
        connection.connect(address)
