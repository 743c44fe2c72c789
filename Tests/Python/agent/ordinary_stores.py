"""Real servers of ZooKeeper and NATS with TLS and login. Their founders are set up without Muster's hooks."""
import base64
import contextlib
import hashlib
import json
import logging
import pathlib
import re
import secrets
import socket
import ssl
import subprocess

from kazoo.client import KazooClient

ROOT = pathlib.Path(__file__).resolve().parents[3]
PASSWORD = secrets.token_hex(8)
logging.getLogger("kazoo").setLevel(logging.CRITICAL)


class Engine:
    def __init__(self, folder):
        self.folder = folder
        self.certificate, self.key = folder / "cert.pem", folder / "key.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=test", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", self.key, "-out", self.certificate], check=True, capture_output=True)
        (folder / "ca.pem").write_text(self.certificate.read_text())
        (folder / "both.pem").write_text(self.key.read_text() + self.certificate.read_text())
        (folder / "password").write_text(PASSWORD + "\n")
        digest = base64.b64encode(hashlib.sha1(f"super:{PASSWORD}".encode()).digest()).decode()
        guide = (ROOT / f"docs/guides/{self.name}.md").read_text().replace(f"/etc/{self.name}/", f"{folder}/")
        guide = guide.replace("DIGEST", digest).replace("PASSWORD", PASSWORD)
        self.common = re.search(r"```conf\n(.*?)```", guide, re.DOTALL)[1] + self.more
        (folder / "common.conf").write_text(self.common)
        self.settings = re.search(r"```ini\n(.*?)```", guide, re.DOTALL)[1]


class ZooKeeper(Engine):
    name = group = "zookeeper"
    more = "preAllocSize=1024\n"
    jars = ":".join(f"/usr/share/java/{name}.jar" for name in ("zookeeper", "slf4j-simple", "netty-codec", "netty-resolver"))
    program = f"java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp {jars} org.apache.zookeeper.server.quorum.QuorumPeerMain"

    def founder(self, node, founders):
        (node.data / "myid").write_text(f"{founders.index(node) + 1}\n")
        servers = "".join(f"server.{place}=127.0.0.1:{each.port + 1}:{each.port + 2}\n" for place, each in enumerate(founders, 1))
        (node.home / "zoo.cfg").write_text(f"{self.common}dataDir={node.data}\nreconfigEnabled=true\nstandaloneEnabled=false\n"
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

    def size(self, node):
        with self.connect(node) as client:
            return client.get("/zookeeper/config")[0].count(b":participant")


class Nats(Engine):
    name, group, more, program = "nats", "meta", "", "/usr/sbin/nats-server"

    def founder(self, node, founders):
        routes = json.dumps([f"nats://127.0.0.1:{each.port + 1}" for each in founders])
        text = self.common.replace("$MUSTER_ROUTES", routes).replace("$MUSTER_ROUTE", f'"127.0.0.1:{node.port + 1}"')
        text = text.replace("$MUSTER_DATA", f'"{node.data}"')
        (node.home / "nats.conf").write_text(f'server_name: old-{node.name}\nlisten: "{node.address}"\n{text}')
        return [self.program, "-c", node.home / "nats.conf"]

    @contextlib.contextmanager
    def connect(self, node, user="app"):
        with socket.create_connection(("127.0.0.1", node.port), 3) as plain:
            plain.recv(65536)
            context = ssl.create_default_context(cafile=self.certificate)
            with context.wrap_socket(plain, server_hostname="127.0.0.1") as secure, secure.makefile("rwb") as client:
                client.write(f"CONNECT {json.dumps({'user': user, 'pass': PASSWORD, 'verbose': False})}\r\nSUB answer.{id(client)} 1\r\n".encode())
                yield client

    def ask(self, client, subject, body=None):
        text = "" if body is None else json.dumps(body)
        client.write(f"PUB {subject} answer.{id(client)} {len(text)}\r\n{text}\r\n".encode())
        client.flush()
        for line in client:
            if line.startswith(b"PING"):
                client.write(b"PONG\r\n")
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
        messages = (self.ask(client, "$JS.API.STREAM.MSG.GET.orders", {"seq": number})["message"] for number in range(1, last + 1))
        return {json.loads(base64.b64decode(each["data"])) for each in messages}

    def size(self, node):
        with self.connect(node, "muster") as client:
            return self.ask(client, "$SYS.REQ.SERVER.PING.JSZ", {"leader_only": True})["data"]["meta_cluster"]["cluster_size"]
