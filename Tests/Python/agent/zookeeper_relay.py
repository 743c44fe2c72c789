"""A link from a follower of ZooKeeper to its leader that breaks at the end of the catching up."""
import contextlib
import socket
import struct
import threading

# The last packet of the catching up: its type, and no zxid, data or login.
UP_TO_DATE = struct.pack(">iqii", 12, -1, -1, -1)


class Relay:
    """Passes connections from one port of the loopback interface to another. Once it is broken, it passes nothing any more."""

    def __init__(self, port, target):
        self.listener, self.target = socket.create_server(("127.0.0.1", port)), target
        self.is_armed = self.is_broken = False
        threading.Thread(target=self.accept, daemon=True).start()

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.serve, args=[self.listener.accept()[0]], daemon=True).start()

    def serve(self, follower):
        with contextlib.suppress(OSError), follower, socket.create_connection(("127.0.0.1", self.target)) as leader:
            threading.Thread(target=self.forward, args=[follower, leader], daemon=True).start()
            self.forward(leader, follower)

    def forward(self, source, sink):
        recent = b""
        with contextlib.suppress(OSError):
            while (data := source.recv(65536)) and not self.is_broken:
                recent = recent[-len(UP_TO_DATE):] + data
                if self.is_armed and UP_TO_DATE in recent:
                    self.is_broken = True
                    break
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)
