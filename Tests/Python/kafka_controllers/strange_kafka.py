"""A simulated controller of Kafka (KRaft), which speaks the requests of Muster's agents. It can answer in many wrong ways."""
import base64
import contextlib
import hashlib
import hmac
import os
import socketserver
import ssl
import struct
import threading
import time

CLUSTER = "MkU3OEVBNTcwNTJENDM2Qk"
SASL_HANDSHAKE, API_VERSIONS, DESCRIBE_CONFIGS, SASL_AUTHENTICATE, DESCRIBE_QUORUM, DESCRIBE_CLUSTER, ADD, REMOVE = 17, 18, 32, 36, 55, 60, 80, 81
VERSIONS = {SASL_HANDSHAKE: (0, 1), API_VERSIONS: (0, 4), DESCRIBE_CONFIGS: (1, 4), SASL_AUTHENTICATE: (0, 2), DESCRIBE_QUORUM: (0, 2),
            DESCRIBE_CLUSTER: (0, 2), ADD: (0, 1), REMOVE: (0, 0)}
NOT_LEADER, TIMED_OUT, INVALID_REQUEST, AUTHENTICATION_FAILED, OTHER_ENDPOINT = 6, 7, 42, 58, 114


def number(value):
    """A number of variable length."""
    out = b""
    while value > 127:
        out, value = out + bytes([value & 127 | 128]), value >> 7
    return out + bytes([value])


def text(value):
    if value is None:
        return number(0)
    value = value.encode() if isinstance(value, str) else value
    return number(len(value) + 1) + value


def listed(parts):
    return number(len(parts) + 1) + b"".join(parts)


def endpoint(name, address):
    host, port = address.rsplit(":", 1)
    return text(name) + text(host) + struct.pack(">H", int(port)) + b"\0"


def directory(name):
    """The 16 bytes of a log directory's id, which Kafka writes as 22 characters."""
    return base64.urlsafe_b64decode(name + "==")


class Reader:
    def __init__(self, data):
        self.data, self.place = data, 0

    def take(self, form):
        found = struct.unpack_from(">" + form, self.data, self.place)
        self.place += struct.calcsize(">" + form)
        return found[0]

    def length(self):
        value = shift = 0
        while True:
            byte = self.take("B")
            value, shift = value | (byte & 127) << shift, shift + 7
            if byte < 128:
                return value

    def bytes(self):
        count = self.length() - 1
        self.place += max(0, count)
        return None if count < 0 else self.data[self.place - count:self.place]

    def old_text(self):
        count = self.take("h")
        self.place += max(0, count)
        return self.data[self.place - count:self.place].decode()


class StrangeKafka:
    """A controller. It leads, unless it has another `leader`. Use it as a context.

    `faults` may contain "silent" (no answers), "static" (the voters cannot change), "broker" (the listener of a broker),
    "combined" (it is a broker too), "old" (it does not know the newest requests), "garbage", "huge" (the size of the
    answer), "late" (changes end with a time-out and have no effect yet), and "joins" (a removed controller makes itself a voter again).
    If it "resigns", it answers changes as if it had lost the leadership after writing them. As "3.9.0" it does not name `kraft.version`.
    With "address" it names ports that do not exist, and while it is "idle" its log does not grow. `users` are the passwords by name;
    none: no login. `tls` is the context of a server with TLS.
    """

    def __init__(self, controller, disk, *faults, cluster=CLUSTER, users=None, mechanism="PLAIN", leader=None, tls=None):
        self.id, self.disk, self.faults, self.cluster = controller, disk, set(faults), cluster
        self.users, self.mechanism, self.leader = users, mechanism, leader or self
        # The names and passwords that were sent with PLAIN.
        self.logins = []
        # The voters and the observers: the number and the id of the directory.
        self.voters, self.observers, self.changes = [(controller, disk)], [], []
        self.began, self.known = time.monotonic(), [self]
        self.shift = 2**16 if "address" in faults else 0
        if leader:
            leader.known.append(self)
            leader.observers.append((controller, disk))
        kafka = self

        class Handler(socketserver.BaseRequestHandler):
            def handle(self):
                # An agent that has refused the server closes its connection.
                with contextlib.suppress(ConnectionError, ssl.SSLError):
                    if not tls:
                        return kafka.serve(self.request)
                    # The first read begins the handshake.
                    with tls.wrap_socket(self.request, server_side=True, do_handshake_on_connect=False) as connection:
                        kafka.serve(connection)

        socketserver.ThreadingTCPServer.allow_reuse_address = True
        self.server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler)
        self.server.daemon_threads = True
        self.port = self.server.server_address[1]
        self.address = f"127.0.0.1:{self.port}"
        # Its listeners by name; the addresses that the voters have for it, if they differ; and those that each addition has named.
        self.listeners, self.listed, self.added = {"CONTROLLER": self.address}, None, []

    def __enter__(self):
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()

    def serve(self, connection):
        login, stream = Login(self), connection.makefile("rb")
        while True:
            head = stream.read(4)
            if len(head) < 4:
                return
            if head[0] == 0x16:
                return  # The begin of TLS: Kafka closes the connection.
            request = Reader(stream.read(struct.unpack(">i", head)[0]))
            key, version, correlation, _ = request.take("h"), request.take("h"), request.take("i"), request.old_text()
            if key != SASL_HANDSHAKE:
                request.length()
            if "silent" in self.faults:
                continue
            if self.users is not None and not login.is_done and key not in (API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE):
                return
            body = login.answer(key, request) if key in (SASL_HANDSHAKE, SASL_AUTHENTICATE) else self.answer(key, version, request)
            answer = struct.pack(">i", correlation) + (b"" if key in (API_VERSIONS, SASL_HANDSHAKE) else b"\0") + body
            if "garbage" in self.faults and key == DESCRIBE_QUORUM:
                answer = answer[:20] + os.urandom(40)
            connection.sendall(struct.pack(">i", 2**31 - 1 if "huge" in self.faults else len(answer)) + answer)

    def answer(self, key, version, request):
        assert VERSIONS[key][0] <= version <= VERSIONS[key][1], (key, version)
        if key == API_VERSIONS:
            known = {each: span for each, span in VERSIONS.items() if not ("old" in self.faults and each >= ADD - 25)}
            # Kafka leaves out features of level 0.
            features = listed([] if self.faults & {"static", "3.9.0"} else [text("kraft.version") + struct.pack(">hh", 1, 1) + b"\0"])
            return (struct.pack(">h", 0) + listed([struct.pack(">hhh", each, *span) + b"\0" for each, span in known.items()])
                    + struct.pack(">i", 0) + number(1) + number(2) + number(len(features)) + features)
        if key == DESCRIBE_CLUSTER:
            if "broker" in self.faults:
                return struct.pack(">ih", 0, OTHER_ENDPOINT) + text("wrong endpoint") + b"\1" + text("") + struct.pack(">i", -1) + listed([]) + b"\0"
            return (struct.pack(">ih", 0, 0) + text(None) + b"\2" + text(self.cluster) + struct.pack(">i", self.leader.id)
                    + listed([struct.pack(">i", each.id) + text("127.0.0.1") + struct.pack(">i", each.port + self.shift) + text(None) + b"\0"
                              for each in self.leader.known])
                    + struct.pack(">i", -2**31) + b"\0")
        if key == DESCRIBE_CONFIGS:
            return self.configs(request)
        if key == DESCRIBE_QUORUM:
            return self.quorum()
        return self.change(key, request)

    def configs(self, request):
        request.length(), request.take("b")
        name = request.bytes().decode()
        if name != str(self.id):
            said = f"Unexpected broker id, expected {self.id} or empty string, but received {name}"
            return struct.pack(">i", 0) + listed([struct.pack(">h", INVALID_REQUEST) + text(said) + b"\4" + text(name) + listed([]) + b"\0"]) + b"\0"
        values = {"process.roles": "broker,controller" if "combined" in self.faults else "controller", "controller.listener.names": ",".join(self.listeners),
                  "listeners": ",".join(f"{name}://{address}" for name, address in self.listeners.items()), "advertised.listeners": None,
                  "controller.quorum.voters": f"{self.id}@{self.address}" if "static" in self.faults else "",
                  "controller.quorum.auto.join.enable": "true" if "joins" in self.faults else "false"}
        entries = [text(key) + text(value) + b"\1\4\0" + listed([]) + b"\2" + text(None) + b"\0" for key, value in values.items()]
        return struct.pack(">i", 0) + listed([struct.pack(">h", 0) + text("") + b"\4" + text(name) + listed(entries) + b"\0"]) + b"\0"

    @property
    def end(self):
        """The end of the log, which grows all the time, as Kafka writes an empty entry every half second."""
        return 100 if "idle" in self.faults else 100 + int((time.monotonic() - self.began) * 2)

    def quorum(self):
        if self.leader is not self:
            part = struct.pack(">ih", 0, NOT_LEADER) + text(None) + struct.pack(">iiq", 0, 0, 0) + listed([]) + listed([]) + b"\0"
            return struct.pack(">h", 0) + text(None) + listed([text("__cluster_metadata") + listed([part]) + b"\0"]) + listed([]) + b"\0"
        now = int(time.time() * 1000)

        def replicas(seats):
            return listed([struct.pack(">i", each) + directory(disk) + struct.pack(">qqq", self.end, now, now) + b"\0" for each, disk in seats])

        part = (struct.pack(">ih", 0, 0) + text(None) + struct.pack(">iiq", self.id, 3, self.end)
                + replicas(self.voters) + replicas(self.observers) + b"\0")
        nodes = [struct.pack(">i", each.id) + listed([endpoint(*pair) for pair in (each.listed or each.listeners).items()]) + b"\0"
                 for each in self.known if (each.id, each.disk) in self.voters]
        return struct.pack(">h", 0) + text(None) + listed([text("__cluster_metadata") + listed([part]) + b"\0"]) + listed(nodes) + b"\0"

    def change(self, key, request):
        cluster = request.bytes().decode()
        limit = request.take("i") if key == ADD else None
        seat = request.take("i"), base64.urlsafe_b64encode(request.data[request.place:request.place + 16]).decode()[:22]
        request.place += 16
        if key == ADD:
            endpoints = [(request.bytes(), request.bytes(), request.take("H"), request.length()) for _ in range(request.length() - 1)]
            self.added.append({name.decode(): f"{host.decode()}:{port}" for name, host, port, _ in endpoints})
        self.changes.append(("add" if key == ADD else "remove", cluster, limit, seat))
        if "late" in self.faults:
            return struct.pack(">ih", 0, TIMED_OUT) + text("The request timed out.") + b"\0"
        if "resigns" in self.faults:
            return struct.pack(">ih", 0, NOT_LEADER) + text(None) + b"\0"
        self.carry_out(key, seat)
        return struct.pack(">ih", 0, 0) + text(None) + b"\0"

    def carry_out(self, key, seat):
        come_from, go_to = (self.observers, self.voters) if key == ADD else (self.voters, self.observers)
        come_from.remove(seat)
        go_to.append(seat)


class Login:
    """The server's part of SASL PLAIN and SCRAM."""

    def __init__(self, kafka):
        self.kafka, self.is_done, self.first = kafka, False, None

    def answer(self, key, request):
        if key == SASL_HANDSHAKE:
            is_known = request.old_text() == self.kafka.mechanism
            name = self.kafka.mechanism.encode()
            return struct.pack(">hi", 0 if is_known else 33, 1) + struct.pack(">h", len(name)) + name
        message = request.bytes()
        said = self.plain(message) if self.kafka.mechanism == "PLAIN" else self.scram(message.decode())
        if said is None:
            return struct.pack(">h", AUTHENTICATION_FAILED) + text("Authentication failed: Invalid username or password") + text(b"") + bytes(9)
        return struct.pack(">h", 0) + text(None) + text(said) + bytes(9)

    def plain(self, message):
        _, name, password = message.decode().split("\0")
        self.kafka.logins.append((name, password))
        self.is_done = self.kafka.users.get(name) == password
        return b"" if self.is_done else None

    def scram(self, message):
        """RFC 5802."""
        kind = "sha256" if self.kafka.mechanism.endswith("256") else "sha512"
        fields = dict(field.split("=", 1) for field in message.removeprefix("n,,").split(","))
        if self.first is None:
            salt, nonce = os.urandom(12), fields["r"] + base64.b64encode(os.urandom(12)).decode()
            self.user = fields["n"].replace("=2C", ",").replace("=3D", "=")
            challenge = f"r={nonce},s={base64.b64encode(salt).decode()},i=4096"
            self.first = message.removeprefix("n,,") + "," + challenge
            self.salted = hashlib.pbkdf2_hmac(kind, self.kafka.users.get(self.user, "").encode(), salt, 4096)
            return challenge.encode()
        whole = f"{self.first},c={fields['c']},r={fields['r']}".encode()
        key = hmac.digest(self.salted, b"Client Key", kind)
        signature = hmac.digest(hashlib.new(kind, key).digest(), whole, kind)
        proof = bytes(a ^ b for a, b in zip(key, signature, strict=True))
        if self.user not in self.kafka.users or base64.b64decode(fields["p"]) != proof:
            return None
        self.is_done = True
        return b"v=" + base64.b64encode(hmac.digest(hmac.digest(self.salted, b"Server Key", kind), whole, kind))
