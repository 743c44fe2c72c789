"""A connection to the system account of NATS, with TLS and login. Debian has no client for Python."""
import gzip
import json
import secrets
import socket
from collections.abc import Iterator

from server import SETTINGS, Json, split, tls

PATIENCE = 3.0
# The list of many consumers is larger than what NATS keeps for a client, unless it is compressed.
HEADERS = "NATS/1.0\r\nAccept-Encoding: gzip\r\n\r\n"


class Client:
    def __init__(self, address: str) -> None:
        self.socket = socket.create_connection(split(address), PATIENCE)
        self.info = json.loads(self.socket.makefile().readline().removeprefix("INFO") or "{}")
        if context := tls():
            self.socket = context.wrap_socket(self.socket, server_hostname=split(address)[0])
        elif self.info.get("tls_required"):
            raise PermissionError(f"{address} requires TLS; set tls-authority")
        self.received = bytearray()
        login = {"user": SETTINGS["user"], "pass": SETTINGS["password"], "verbose": False, "headers": True, "name": "muster"}
        self.socket.sendall(f"CONNECT {json.dumps(login)}\r\n".encode())

    def request(self, subject: str, body: Json) -> Json:
        for answer in self.answers(subject, body):
            return answer
        raise TimeoutError(f"NATS does not answer {subject}")

    def answers(self, subject: str, body: Json, patience: float = PATIENCE) -> Iterator[Json]:
        """The answers of all servers, until nothing has come for `patience` seconds."""
        # The API of JetStream ignores a request of the system account that has headers.
        headers = HEADERS if subject.startswith("$SYS.") else ""
        text, inbox = headers + json.dumps(body), secrets.token_hex(8)
        publish = f"HPUB {subject} _INBOX.{inbox} {len(headers)}" if headers else f"PUB {subject} _INBOX.{inbox}"
        self.socket.settimeout(patience)
        self.socket.sendall(f"SUB _INBOX.{inbox} {inbox}\r\n{publish} {len(text)}\r\n{text}\r\n".encode())
        while True:
            try:
                line = self.line()
            except TimeoutError:
                return
            if line.startswith(("MSG", "HMSG")):
                words = line.split()
                payload = self.take(int(words[-1]))[int(words[-2]) if words[0] == "HMSG" else 0:]
                # Answers to an earlier request may come late.
                if words[2] == inbox:
                    yield dict(json.loads(gzip.decompress(payload) if payload.startswith(b"\x1f\x8b") else payload))
            elif line.startswith("-ERR"):
                raise PermissionError(f"NATS answers {line}")
            elif line.startswith("PING"):
                self.socket.sendall(b"PONG\r\n")

    def line(self) -> str:
        while (length := self.received.find(b"\n") + 1) == 0:
            self.receive()
        return self.take(length).decode().strip()

    def take(self, count: int) -> bytes:
        while len(self.received) < count:
            self.receive()
        taken = bytes(self.received[:count])
        del self.received[:count]
        return taken

    def receive(self) -> None:
        if not (more := self.socket.recv(1 << 16)):
            raise ConnectionError("NATS has closed the connection")
        self.received += more

    def state(self, **options: object) -> Json:
        """What this server says of its JetStream."""
        return dict(self.request(f"$SYS.REQ.SERVER.{self.info.get('server_id')}.JSZ", options)["data"])

    def peers(self) -> list[Json] | None:
        """The other members of the meta group; None if this server does not lead it."""
        meta = self.state().get("meta_cluster", {})
        return meta.get("replicas", []) if meta.get("leader") == self.info["server_name"] else None


def connect(address: str) -> Client | None:
    """None if no server listens."""
    try:
        return Client(address)
    except (ConnectionRefusedError, ConnectionResetError):
        return None
