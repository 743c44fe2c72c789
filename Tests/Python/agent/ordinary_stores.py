"""Real servers of ZooKeeper and NATS with TLS and login. Their founders are set up without Muster's hooks."""
import base64
import contextlib
import hashlib
import json
import logging
import os
import pathlib
import re
import secrets
import socket
import ssl
import subprocess
import urllib.parse
import zipfile

from kazoo.client import KazooClient

ROOT = pathlib.Path(__file__).resolve().parents[3]
PASSWORD = secrets.token_hex(8)
# The root of the engine's files. A launcher names that of another release.
FILES = pathlib.Path(os.environ.get("MUSTER_TEST_STORE", "/"))
logging.getLogger("kazoo").setLevel(logging.CRITICAL)


def class_path():
    """The hooks' own class path. The archive of ZooKeeper names its libraries by absolute paths, so those of its release come first."""
    own = re.findall(r'"([\w-]+)"', re.search(r"JARS = .* in \((.*)\)", (ROOT / "packaging/hooks/zookeeper/config.py").read_text())[1])
    folder = FILES / "usr/share/java"
    with zipfile.ZipFile(folder / "zookeeper.jar") as archive:
        manifest = re.sub(r"\r?\n ", "", archive.read("META-INF/MANIFEST.MF").decode())
    named = re.findall(r"/usr/share/java/(\S+)\.jar", manifest)
    return ":".join(f"{folder}/{name}.jar" for name in [*named, *reversed(own)])


class Engine:
    # The names of the members without a vote.
    observers = ()

    def __init__(self, folder):
        self.folder = folder
        self.certificate, self.key = folder / "cert.pem", folder / "key.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=test", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", self.key, "-out", self.certificate], check=True, capture_output=True)
        (folder / "ca.pem").write_text(self.certificate.read_text())
        (folder / "both.pem").write_text(self.key.read_text() + self.certificate.read_text())
        (folder / "password").write_text(PASSWORD + "\n")
        digest = base64.b64encode(hashlib.sha1(f"super:{PASSWORD}".encode()).digest()).decode()
        # The settings are those of "nats.md" or "zookeeper.md".
        guide = (ROOT / f"docs/raft/engines/{self.name}.md").read_text().replace(f"/etc/{self.name}/", f"{folder}/")
        guide = guide.replace("DIGEST", digest).replace("PASSWORD", PASSWORD)
        self.common = re.search(r"```conf\n(.*?)```", guide, re.DOTALL)[1] + self.more
        (folder / "common.conf").write_text(self.common)
        self.settings = re.search(r"```ini\n(.*?)```", guide, re.DOTALL)[1]


class ZooKeeper(Engine):
    name = group = "zookeeper"
    more = "preAllocSize=1024\n"
    # What the founders have beside the common settings.
    of_founders = "reconfigEnabled=true\nforceSnapshotSync=true\n"

    @property
    def program(self):
        return f"java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp {class_path()} org.apache.zookeeper.server.quorum.QuorumPeerMain"

    def founder(self, node, founders):
        (node.data / "myid").write_text(f"{founders.index(node) + 1}\n")
        servers = "".join(f"server.{place}=127.0.0.1:{each.port + 1}:{each.port + 2}{':observer' * (each.name in self.observers)}\n"
                          for place, each in enumerate(founders, 1))
        (node.home / "zoo.cfg").write_text(f"{self.common}dataDir={node.data}\n{self.of_founders}standaloneEnabled=false\n"
                                           f"secureClientPort={node.port}\nsecureClientPortAddress=127.0.0.1\n{servers}")
        return [*self.program.split(), node.home / "zoo.cfg"]

    @contextlib.contextmanager
    def connect(self, node):
        # The callers try again, with another server.
        client = KazooClient(node.address, timeout=4, use_ssl=True, ca=self.certificate, certfile=self.certificate, keyfile=self.key)
        client.start(timeout=3)  # as above
        try:
            yield client
        finally:
            client.stop()
            client.close()

    def prepare(self, client):
        client.ensure_path("/orders")

    def write(self, client, text):
        # A write without an answer does not count as acknowledged.
        client.create_async(f"/orders/{text}").get(timeout=3)

    def read(self, client):
        client.sync("/orders")
        return set(client.get_children("/orders"))

    def size(self, node, role="participant"):
        with self.connect(node) as client:
            return client.get("/zookeeper/config")[0].decode().count(f":{role}")


class Nats(Engine):
    name, group, more, program = "nats", "meta", "", str(FILES / "usr/sbin/nats-server")
    # The user and the password for routes.
    route_login = ()

    def founder(self, node, founders):
        login = ":".join(urllib.parse.quote(each, safe="") for each in self.route_login) + "@" * bool(self.route_login)
        routes = json.dumps([f"nats://{login}127.0.0.1:{each.port + 1}" for each in founders])
        text = self.common.replace("$MUSTER_ROUTES", routes).replace("$MUSTER_ROUTE", f'"127.0.0.1:{node.port + 1}"')
        text = text.replace("$MUSTER_DATA", f'"{node.data}"')
        (node.home / "nats.conf").write_text(f'server_name: old-{node.name}\nlisten: "{node.address}"\n{text}{node.own_settings}')
        return [self.program, "-c", node.home / "nats.conf"]

    @contextlib.contextmanager
    def connect(self, node, user="app", patience=3):
        with socket.create_connection(("127.0.0.1", node.port), patience) as plain:
            info = json.loads(plain.recv(65536).removeprefix(b"INFO"))
            context = ssl.create_default_context(cafile=self.certificate)
            with context.wrap_socket(plain, server_hostname="127.0.0.1") as secure, secure.makefile("rwb") as client:
                client.info, client.inbox = info, f"answer.{secrets.token_hex(8)}"
                client.write(f"CONNECT {json.dumps({'user': user, 'pass': PASSWORD, 'verbose': False})}\r\nSUB {client.inbox} 1\r\n".encode())
                yield client

    def ask(self, client, subject, body=None):
        self.send(client, subject, body)
        return self.answer(client)

    def send(self, client, subject, body):
        text = "" if body is None else json.dumps(body)
        client.write(f"PUB {subject} {client.inbox} {len(text)}\r\n{text}\r\n".encode())

    def answer(self, client):
        client.flush()
        for line in client:
            if line.startswith(b"-ERR"):
                raise PermissionError(line.decode())
            if line.startswith(b"PING"):
                client.write(b"PONG\r\n")
                client.flush()
            if line.startswith(b"MSG"):
                answer = json.loads(client.read(int(line.split()[-1])))
                if "error" in answer:
                    raise ConnectionError(answer["error"])
                return answer
        raise ConnectionError("closed")

    def prepare(self, client, name="orders", replicas=3, **more):
        return self.ask(client, f"$JS.API.STREAM.CREATE.{name}", {"name": name, "subjects": [name], "num_replicas": replicas, **more})

    def write(self, client, text):
        self.ask(client, "orders", text)

    def read(self, client):
        last = self.ask(client, "$JS.API.STREAM.INFO.orders")["state"]["last_seq"]
        found = set()
        for first in range(1, last + 1, 50):
            numbers = range(first, min(first + 50, last + 1))
            for number in numbers:
                self.send(client, "$JS.API.STREAM.MSG.GET.orders", {"seq": number})
            found |= {json.loads(base64.b64decode(self.answer(client)["message"]["data"])) for _ in numbers}
        return found

    def size(self, node):
        return self.meta_group(node)["cluster_size"]

    def meta_group(self, node):
        with self.connect(node, "muster") as client:
            return self.ask(client, "$SYS.REQ.SERVER.PING.JSZ", {"leader_only": True})["data"]["meta_cluster"]

    def stored(self, node, name):
        """How many messages of the stream the server of the node has."""
        with self.connect(node, "muster", patience=20) as client:
            state = self.ask(client, f"$SYS.REQ.SERVER.{client.info['server_id']}.JSZ", {"streams": True})["data"]
        streams = [stream for account in state.get("account_details", []) for stream in account.get("stream_detail", [])]
        return sum(stream["state"]["messages"] for stream in streams if stream["name"] == name)
