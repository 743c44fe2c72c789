"""Reads a stream from its first message with AMQP 0-9-1, which RabbitMQ's management API cannot do."""
import socket
import struct

from fixtures.patience import PATIENCE, wait_for

METHOD, HEADER, BODY = 1, 2, 3
CONNECTION, CHANNEL, BASIC = 10, 20, 60


def short(text):
    return bytes([len(text)]) + text


def long(content):
    return struct.pack(">I", len(content)) + content


class Connection:
    """A connection of the user guest with one channel."""

    def __init__(self, link):
        self.link, self.input = link, link.makefile("rb")
        link.sendall(b"AMQP\0\0\x09\x01")
        self.receive(METHOD)
        self.call(0, CONNECTION, 11, long(b"") + short(b"PLAIN") + long(b"\0guest\0guest") + short(b"en_US"))
        self.send(0, CONNECTION, 31, struct.pack(">HIH", 1, 131072, 0))
        self.call(0, CONNECTION, 40, short(b"/") + short(b"") + b"\0")
        self.call(1, CHANNEL, 10, short(b""))

    def send(self, channel, kind, method, arguments):
        self.link.sendall(struct.pack(">BH", METHOD, channel) + long(struct.pack(">HH", kind, method) + arguments) + b"\xce")

    def call(self, *words):
        self.send(*words)
        self.receive(METHOD)

    def receive(self, expected):
        kind, _, size = struct.unpack(">BHI", self.input.read(7))
        content = self.input.read(size + 1)[:-1]
        is_close = kind == METHOD and struct.unpack_from(">HH", content) in ((CONNECTION, 50), (CHANNEL, 40))
        if kind != expected or is_close:
            raise AssertionError(f"the broker has sent {content[:300]}")
        return content

    def next_message(self):
        delivery = self.receive(METHOD)
        (size,) = struct.unpack_from(">Q", self.receive(HEADER), 4)
        body = b""
        while len(body) < size:
            body += self.receive(BODY)
        tag = 5 + delivery[4]
        self.send(1, BASIC, 80, delivery[tag:tag + 8] + b"\0")
        return body.decode()


def read_stream(address, name, last):
    """The texts of the messages of a stream, up to the one with the text `last`. The broker must have a replica."""
    with socket.create_connection(address, timeout=PATIENCE) as link:
        connection = Connection(link)
        connection.call(1, BASIC, 10, struct.pack(">IHB", 0, 100, 0))
        from_first = long(short(b"x-stream-offset") + b"S" + long(b"first"))
        connection.call(1, BASIC, 20, b"\0\0" + short(name.encode()) + short(b"") + b"\0" + from_first)
        with connection.input:
            return list(iter(connection.next_message, last))


def read_stream_once_served(address, name, last):
    """The same for a broker that may just have started. RabbitMQ starts its replicas of streams a moment later."""
    def attempt():
        try:
            return [read_stream(address, name, last)]
        except AssertionError as refusal:
            if "replica on the local node" not in str(refusal):
                raise
        return None
    return wait_for(f"the broker serves its replica of {name}", attempt, every=0.5)[0]
