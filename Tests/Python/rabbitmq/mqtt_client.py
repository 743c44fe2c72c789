"""As much of MQTT 3.1.1 as a test of retained messages needs. Each packet is shorter than 128 bytes."""
import contextlib
import socket
from collections.abc import Iterator

from fixtures.patience import PATIENCE

CONNECT, PUBLISH_RETAINED, SUBSCRIBE = 0x10, 0x33, 0x82
PACKET_ID = b"\0\1"


def field(text: str) -> bytes:
    return len(text.encode()).to_bytes(2) + text.encode()


def receive(link: socket.socket) -> bytes:
    """The body of the next packet."""
    with link.makefile("rb", buffering=0) as stream:
        def read(count: int) -> bytes:
            return b"".join(stream.read(1) or b"" for _ in range(count))

        _, length = read(2)
        return read(length)


def ask(link: socket.socket, kind: int, body: bytes) -> bytes:
    link.sendall(bytes([kind, len(body)]) + body)
    return receive(link)


@contextlib.contextmanager
def session(port: int) -> Iterator[socket.socket]:
    with socket.create_connection(("127.0.0.1", port), PATIENCE) as link:
        # Version 4, a login and a clean session, and no keep-alive.
        answer = ask(link, CONNECT, field("MQTT") + b"\4\xc2\0\0" + field("test") + field("guest") + field("guest"))
        assert answer == b"\0\0", answer
        yield link


def retain(port: int, topic: str, text: str) -> None:
    with session(port) as link:
        assert ask(link, PUBLISH_RETAINED, field(topic) + PACKET_ID + text.encode()) == PACKET_ID


def retained(port: int, topic: str) -> str:
    """Waits for the message that a new subscriber gets."""
    with session(port) as link:
        ask(link, SUBSCRIBE, PACKET_ID + field(topic) + b"\0")
        return receive(link).removeprefix(field(topic)).decode()
