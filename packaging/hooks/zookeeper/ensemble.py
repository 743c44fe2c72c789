"""The configuration of an ensemble, and whether Muster can change it."""
import concurrent.futures
import contextlib
import dataclasses
import time
from typing import Any

import server
from client import session, zxid
from server import STATE, Refusal

PORTS = "2181 2888 3888"
# The error of ZooKeeper that kazoo does not know. Without a class for it, a request never ends.
RECONFIG_DISABLED = -123
# No configuration has this version, because the first epoch is 1.
IMPOSSIBLE_VERSION = 1
OBSTACLE = STATE / "obstacle.json"
LINES = STATE / "lines.json"
SECONDS_BETWEEN_PROBES = 20
WEIGHTS = ("the ensemble has groups or weights, and Muster can count only simple majorities, so it neither changes the members nor "
           "permits a stop; take the lines group.N and weight.N out of the configuration")


@dataclasses.dataclass(frozen=True)
class Ensemble:
    # The line of each server, by its number.
    lines: dict[str, str]
    version: int
    has_weights: bool

    @classmethod
    def read(cls, client: Any) -> "Ensemble":
        pairs = (line.partition("=") for line in client.get("/zookeeper/config")[0].decode().splitlines())
        values = {key.strip(): value.strip() for key, _, value in pairs}
        lines = {key.removeprefix("server."): value for key, value in values.items() if key.startswith("server.")}
        return cls(lines, int(values.get("version", "0"), 16), any(key.startswith(("group", "weight")) for key in values))


def entry(address: str) -> str:
    """The line of a voter."""
    peers = f"{address.rpartition(':')[0]}:{server.port(address, 1, PORTS)}:{server.port(address, 2, PORTS)}:participant"
    return peers if server.tls() else f"{peers};{address}"


def with_role(line: str, is_voter: bool) -> str:
    peers, semicolon, clients = line.partition(";")
    return f"{peers.rpartition(':')[0]}:{'participant' if is_voter else 'observer'}{semicolon}{clients}"


def votes(line: str) -> bool:
    return line.partition(";")[0].endswith(":participant")


def networks_in(line: str) -> list[tuple[str, int, int]]:
    """The host, the quorum port and the election port of the server with this line, in each of its networks."""
    networks = (each.rsplit(":", 2) for each in line.partition(";")[0].rpartition(":")[0].split("|"))
    return [(host, int(quorum_port), int(election_port)) for host, quorum_port, election_port in networks]


def address_in(line: str) -> str:
    """The address for clients of the server with this line. Of several networks, it is in the first."""
    clients = line.partition(";")[2]
    host, port, _ = networks_in(line)[0]
    # The line has only the port without TLS.
    if clients and not server.tls():
        return f"{host}:{clients.rpartition(':')[2]}"
    return f"{host}:{port - server.port(':0', 1, PORTS)}"


def reconfigure(client: Any, lines: dict[str, str], version: int) -> None:
    """ZooKeeper adds a single server only if that has a port without TLS, so it gets the whole list."""
    from kazoo import exceptions  # type: ignore

    disabled = exceptions.EXCEPTIONS.setdefault(RECONFIG_DISABLED, type("ReconfigDisabledError", (exceptions.ZookeeperError,), {}))
    members = ",".join(f"server.{number}={line}" for number, line in lines.items())
    try:
        client.reconfig_async(None, None, members or None, version).get(timeout=30)
    except disabled as error:
        raise reconfig_disabled() from error
    except exceptions.NoAuthError as error:
        raise Refusal(f"the user {server.SETTINGS['user']} must be allowed to change /zookeeper/config") from error


def reconfig_disabled(who: str = "the leader") -> Refusal:
    return Refusal(f"{who} runs without reconfigEnabled=true, so the members of ZooKeeper cannot be changed; "
                   "set it on all servers, and restart them one at a time, each with a permit")


def probe(address: str) -> Ensemble:
    """Raises a refusal if this server or its leader stands in the way of changes. It changes nothing in ZooKeeper."""
    from kazoo import exceptions

    with session(address) as client:
        ensemble = Ensemble.read(client)
        server.note(LINES, ensemble.lines)
        if ensemble.has_weights:
            raise Refusal(WEIGHTS)
        # The leader checks its setting before the version.
        with contextlib.suppress(exceptions.BadVersionError, exceptions.ReconfigInProcessError):
            reconfigure(client, {}, IMPOSSIBLE_VERSION)
    # A follower without the setting ignores every new configuration, and so also the first one that has a version.
    if ensemble.version == 0:
        raise reconfig_disabled(f"the server at {address}")
    return ensemble


def recent_voters() -> dict[str, str]:
    """The lines of the voters at the last probe. Reading them anew would need a leader, and a write."""
    return {number: line for number, line in server.recall(LINES).items() if votes(line)}


def probe_all(address: str) -> None:
    """The same for all members that have a leader."""
    from kazoo import exceptions

    try:
        others = set(map(address_in, probe(address).lines.values())) - {address}
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda other: zxid(other) and probe(other), others))
    except (OSError, exceptions.KazooException) as error:
        server.end(server.TRY_AGAIN, f"a server has not told whether its members can be changed: {error!r}")


def recent_obstacle(addresses: list[str], start: int | None = None) -> str | None:
    """What a probe of these servers has found lately. Each probe is a write, and a line in the leader's log."""
    from_before = server.recall(OBSTACLE)
    if from_before.get("of") == [addresses, start] and 0 <= time.time() - from_before["at"] < SECONDS_BETWEEN_PROBES:
        return str(from_before["text"]) or None
    from kazoo import exceptions

    text, earlier = "", from_before.get("text") or None
    if not (working := list(filter(zxid, addresses))):
        return earlier
    try:
        for address in working:
            probe(address)
    except Refusal as refusal:
        text = str(refusal)
    except (OSError, exceptions.KazooException):
        # An election has interrupted it. Each change probes again.
        return earlier
    server.note(OBSTACLE, {"of": [addresses, start], "at": time.time(), "text": text})
    return text or None
