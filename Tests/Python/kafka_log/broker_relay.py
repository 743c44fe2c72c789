"""A link to a single Kafka broker on which a chosen request is delayed."""
import contextlib
import socket
import threading


def frames(connection):
    """The requests or answers, each with its length."""
    with connection.makefile("rb") as stream:
        while length := stream.read(4):
            yield length + stream.read(int.from_bytes(length, "big"))


class BrokerRelay:
    def __init__(self, broker):
        host, _, port = broker.rpartition(":")
        self.broker, self.listener = (host, int(port)), socket.create_server(("127.0.0.1", 0))
        own = self.listener.getsockname()
        self.servers = f"{own[0]}:{own[1]}"
        # The broker's answers name its address. A client stays on this link only if they have the relay's port.
        self.advertised, self.replacement = (host.encode() + number.to_bytes(4, "big") for number in (int(port), own[1]))
        self.marks = ()
        self.holds, self.is_released = threading.Event(), threading.Event()

    def __enter__(self):
        threading.Thread(target=self.accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.release()
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def hold(self, *marks):
        """Delays the next request that has all these texts, and the later ones of its connection."""
        self.marks = marks

    def release(self):
        self.is_released.set()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.pass_requests, args=[self.listener.accept()[0]], daemon=True).start()

    def pass_requests(self, client):
        with contextlib.suppress(OSError), client, socket.create_connection(self.broker) as broker:
            threading.Thread(target=self.pass_answers, args=[broker, client], daemon=True).start()
            for request in frames(client):
                if self.marks and all(mark.encode() in request for mark in self.marks):
                    self.holds.set()
                    self.is_released.wait()
                broker.sendall(request)
            broker.shutdown(socket.SHUT_RDWR)

    def pass_answers(self, broker, client):
        with contextlib.suppress(OSError):
            for answer in frames(broker):
                client.sendall(answer.replace(self.advertised, self.replacement))
            client.shutdown(socket.SHUT_RDWR)
