"""A connection to the system account of NATS, with TLS and login. Debian has no client for Python."""
import json
import secrets
import socket

from server import SETTINGS, Json, split, tls


class Client:
    def __init__(self, address: str) -> None:
        self.socket = socket.create_connection(split(address), 3)
        self.info = json.loads(self.socket.makefile().readline().removeprefix("INFO") or "{}")
        if context := tls():
            self.socket = context.wrap_socket(self.socket, server_hostname=split(address)[0])
        elif self.info.get("tls_required"):
            raise PermissionError(f"{address} requires TLS; set tls-authority")
        self.lines = self.socket.makefile("rb")
        login = {"user": SETTINGS["user"], "pass": SETTINGS["password"], "verbose": False, "name": "muster"}
        self.socket.sendall(f"CONNECT {json.dumps(login)}\r\n".encode())

    def request(self, subject: str, body: Json) -> Json:
        text, inbox = json.dumps(body), secrets.token_hex(8)
        self.socket.sendall(f"SUB _INBOX.{inbox} {inbox}\r\nPUB {subject} _INBOX.{inbox} {len(text)}\r\n{text}\r\n".encode())
        for line in self.lines:
            if line.startswith(b"MSG"):
                return dict(json.loads(self.lines.read(int(line.split()[-1]))))
            if line.startswith(b"-ERR"):
                raise PermissionError(f"NATS answers {line.decode().strip()}")
            if line.startswith(b"PING"):
                self.socket.sendall(b"PONG\r\n")
        raise ConnectionError("NATS has closed the connection")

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
