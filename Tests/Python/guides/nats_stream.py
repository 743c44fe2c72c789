"""Creates the stream `audit` with its only replica on the server n3. It runs on a machine of the guide for NATS."""
import json
import socket
import ssl
import sys
from typing import BinaryIO


def ask(client: BinaryIO, subject: str, body: str = "") -> dict:
    client.write(f"PUB {subject} answer {len(body)}\r\n{body}\r\n".encode())
    client.flush()
    header = next(line for line in client if line.startswith(b"MSG"))
    return json.loads(client.read(int(header.split()[-1])))


def main() -> None:
    plain = socket.create_connection(("127.0.0.1", 4222), 60)
    plain.recv(65536)
    client = ssl.create_default_context(cafile="/etc/nats/ca.pem").wrap_socket(plain, server_hostname="127.0.0.1").makefile("rwb")
    client.write(b'CONNECT {"user": "app", "pass": "PASSWORD"}\r\nSUB answer 1\r\n')
    if ask(client, "$JS.API.STREAM.CREATE.audit", json.dumps({"name": "audit", "placement": {"tags": ["n3"]}}))["cluster"]["leader"] != "n3":
        sys.exit("the stream is on another server")
    # The guide's stream demands no tag.
    for answer in (ask(client, "$JS.API.STREAM.UPDATE.audit", json.dumps({"name": "audit"})), ask(client, "audit", "a message")):
        if "error" in answer:
            sys.exit(answer["error"])


if __name__ == "__main__":
    main()
