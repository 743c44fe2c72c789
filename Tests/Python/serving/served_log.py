"""A log that is served over HTTPS on loopback, with its credentials and its clients."""
import contextlib
import hashlib
import http.client
import json
import os
import pathlib
import re
import ssl
import subprocess
import uuid
from typing import Any

from fixtures.patience import PATIENCE, free_ports, wait_for
from fixtures.scratch import scratch_folder

ROOT = pathlib.Path(__file__).resolve().parents[3]
GUIDE = "".join((ROOT / "docs" / page).read_text() for page in ("guides/sqlite-https.md", "guides/backup.md", "reference/api.md"))
STRUCTURED, BATCH = "application/cloudevents+json", "application/cloudevents-batch+json"
WAIT = ["--timeout", f"{PATIENCE}s"]


def script(title: str) -> str:
    """The commands in a section of the manual."""
    return re.search(r"(?ms)^```sh\n(.*?)^```", GUIDE.split(f"## {title}")[1])[1]


def event(kind: str, cluster: str = "c", **data: Any) -> dict[str, Any]:
    return {"specversion": "1.0", "id": uuid.uuid4().hex, "source": "/test", "type": f"muster.{kind}.v1", "data": {"cluster": cluster, **data}}


def identity(node: str) -> dict[str, str]:
    disk = hashlib.md5(node.encode()).hexdigest()
    return {"node": node, "store": disk, "start": "1", "boot": disk}


def node_up(node: str, cluster: str = "c") -> dict[str, Any]:
    return event("nodeUp", cluster, **identity(node), role="voter", blank=True, groupsVersion="1", groups=[])


def token_of(credential: pathlib.Path) -> str:
    return re.search(r"(?m)^token: (.*)", credential.read_text())[1]


class ServedLog(contextlib.ExitStack):
    """The end of the context ends its processes and deletes its files."""

    def __init__(self, program: str, log: str = "sqlite:muster.db") -> None:
        super().__init__()
        self.program = program
        self.folder = self.enter_context(scratch_folder("muster-https-"))
        self.access = self.folder / "muster.db.access"
        self.environment = {**os.environ, "MUSTER_LOG": log}
        self.port = free_ports(1)[0]
        self.url = f"https://127.0.0.1:{self.port}"

    # Processes

    def start(self, name: str, *words: object, **variables: str) -> subprocess.Popen:
        with open(self.folder / f"{name}.txt", "ab") as output:
            process = subprocess.Popen([str(word) for word in words], stdin=subprocess.DEVNULL, stdout=output, stderr=output, cwd=self.folder,
                                       env={**self.environment, **variables})
        self.callback(self.kill, process)
        return process

    @staticmethod
    def kill(process: subprocess.Popen) -> None:
        process.kill()
        process.wait(PATIENCE)

    def said(self, name: str) -> str:
        return (self.folder / f"{name}.txt").read_text()

    def serve(self, command: str, *options: object, port: int = 0) -> subprocess.Popen:
        """Starts `manager` or `serve`, and waits until it is ready."""
        process = self.start(command, self.program, command, "--serve-log", f"127.0.0.1:{port or self.port}", *options)

        def is_ready() -> bool:
            assert process.poll() is None, self.said(command)
            with contextlib.suppress(OSError):
                return self.ask(None, "GET", "/readyz", port=port)[0] == 200
            return False

        wait_for("the server is ready", is_ready)
        return process

    def muster(self, *words: object, by: pathlib.Path | None = None, code: int | None = 0) -> subprocess.CompletedProcess:
        """Runs a command on the log itself, or over HTTPS with the credential `by`."""
        variables = {"MUSTER_LOG": self.url, "MUSTER_CREDENTIAL": str(by)} if by else {}
        done = subprocess.run([self.program, *map(str, words)], capture_output=True, text=True, timeout=PATIENCE, cwd=self.folder,
                              env={**self.environment, **variables}, check=False)
        assert code in (None, done.returncode), f"{words}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done

    def credential(self, role: str, name: str, *options: str, cluster: str = "c") -> pathlib.Path:
        path = self.folder / f"{name}.credential"
        place = ["--cluster", cluster] if role in ("node", "observer") else []
        path.write_text(self.muster("token", "create", f"--{role}", name, *place, *options).stdout)
        return path

    def certificate(self, name: str, *options: object) -> pathlib.Path:
        """Makes NAME.pem and NAME.key."""
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
                        "-subj", f"/CN={name}", "-addext", "subjectAltName=IP:127.0.0.1", *map(str, options),
                        "-out", f"{name}.pem", "-keyout", f"{name}.key"], check=True, capture_output=True, cwd=self.folder)
        return self.folder / f"{name}.pem"

    # HTTP

    def connect(self, port: int = 0) -> http.client.HTTPSConnection:
        context = ssl.create_default_context(cafile=self.access / "certificate.pem")
        return http.client.HTTPSConnection("127.0.0.1", port or self.port, timeout=PATIENCE, context=context)

    def send(self, by: pathlib.Path | None, method: str, path: str, body: Any = None, headers: dict[str, str] | None = None,
             port: int = 0) -> http.client.HTTPSConnection:
        """Sends a request on a connection of its own, and does not wait for the answer."""
        connection = self.connect(port)
        self.callback(connection.close)
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        own = {"Authorization": f"Bearer {token_of(by)}"} if by else {}
        connection.connect()
        # A refusal may come before the body is sent.
        with contextlib.suppress(ConnectionError, ssl.SSLEOFError):
            connection.request(method, path, data, {**({"Content-Type": "application/json"} if headers is None else headers), **own})
        return connection

    def ask(self, *request: Any, **more: Any) -> tuple[int, Any]:
        """The status, and the document if the answer is JSON."""
        with contextlib.closing(self.send(*request, **more)) as connection, connection.getresponse() as answer:
            return answer.status, json.load(answer) if "json" in answer.headers.get("Content-Type", "") else None

    def publish(self, by: pathlib.Path | None, events: Any, query: str = "") -> tuple[int, Any]:
        return self.ask(by, "POST", f"/api/v1/publish{query}", events, {"Content-Type": BATCH if isinstance(events, list) else STRUCTURED})

    def records(self, by: pathlib.Path, topic: str) -> list[dict[str, Any]]:
        """The records of the first partition that a credential sees."""
        found, position = [], {"topic": topic, "partition": 0, "offset": "0"}
        while True:
            status, answer = self.ask(by, "POST", "/log/v1/fetch", {"positions": [position], "max": 500})
            assert status == 200 and "failure" not in answer, answer
            for batch in answer.get("batches", []):
                found, position = found + batch["records"], batch["next"]
            if answer.get("atEnd"):
                return found
