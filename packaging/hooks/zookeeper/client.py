"""Connections to ZooKeeper, with TLS and login."""
import contextlib
import logging
import re
import socket
from collections.abc import Iterator
from typing import Any

from server import SETTINGS, split, tls


def ask(address: str, word: str) -> list[str] | None:
    """The lines that answer a command of four letters; None if no server listens."""
    try:
        connection = socket.create_connection(split(address), 2)
    except ConnectionRefusedError:
        return None
    if context := tls():
        connection = context.wrap_socket(connection, server_hostname=split(address)[0])
    with connection:
        connection.sendall(word.encode())
        return [line.strip() for line in connection.makefile()]


def status(address: str) -> dict[str, str] | None:
    """The answer to `srvr`. It is empty without a leader, and None if no server listens."""
    lines = ask(address, "srvr")
    return None if lines is None else dict(line.split(": ", 1) for line in lines if ": " in line)


def release(address: str) -> tuple[int, ...] | None:
    """Such as (3, 8, 0), or (0,) if it has another form. Only a server that has a leader tells it."""
    with contextlib.suppress(OSError):
        if text := (status(address) or {}).get("Zookeeper version"):
            found = re.match(r"(\d+)\.(\d+)\.(\d+)", text)
            return tuple(map(int, found.groups())) if found else (0,)
    return None


def synced_followers(leader: str) -> int | None:
    """How many voters follow the leader, by its own count; None if its settings do not allow `mntr`."""
    counts = [line.split()[1] for line in ask(leader, "mntr") or [] if line.startswith("zk_synced_followers\t")]
    return int(counts[0]) if counts else None


def zxid(address: str) -> int:
    """The last entry of a server that has a leader, at least 1; 0 for others."""
    with contextlib.suppress(OSError):
        if last := (status(address) or {}).get("Zxid"):
            return max(1, int(last, 16))
    return 0


@contextlib.contextmanager
def session(address: str) -> Iterator[Any]:
    """A new session is a write, so a majority has just answered the leader."""
    # Most observations need no session, and this import takes longer than they do.
    from kazoo.client import KazooClient  # type: ignore
    from kazoo.handlers.threading import SequentialThreadingHandler  # type: ignore

    def connect(address: tuple[str, int], timeout: float, **_: object) -> socket.socket:
        # kazoo itself does not check the name in the certificate.
        connection, context = socket.create_connection(address, timeout), tls()
        return context.wrap_socket(connection, server_hostname=host) if context else connection

    logging.disable(logging.CRITICAL)
    host, handler = split(address)[0], SequentialThreadingHandler()
    handler.create_connection, handler.timeout_exception = connect, TimeoutError
    client = KazooClient(address, timeout=6, handler=handler, auth_data=[("digest", f"{SETTINGS['user']}:{SETTINGS['password']}")])
    client.start(timeout=3)
    try:
        yield client
    finally:
        client.stop()
