"""A small cluster with its manager and console. Both are processes of muster on free ports of this machine."""
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from typing import Any

from fixtures import fleet
from fixtures.patience import PATIENCE, free_ports, wait_for

TOKEN = "t0ken-of-alice-0123456789"
# No node becomes silent and no view becomes old, however busy the machine is.
LEASE = "1h"
POLICY = ["--lease", LEASE, "--heartbeat-interval", "1500ms", "--observation-interval", "500ms", "--observation-age-max", "1h",
          "--stabilization", "300ms", "--removal-delay", "4h", "--voters-min", "3"]
WAIT = ["--timeout", f"{PATIENCE}s"]


class Server:
    """A process of muster that listens on a port of this machine."""

    def __init__(self, muster: str, folder: pathlib.Path, environment: dict[str, str], *words: str, port: int = 0) -> None:
        self.port = port or free_ports(1)[0]
        self.output = open(folder / f"{words[0]}-{self.port}.txt", "w+b")
        self.process = subprocess.Popen([muster, *words, "--listen", f"127.0.0.1:{self.port}"], stdin=subprocess.DEVNULL,
                                        stdout=self.output, stderr=self.output, env=environment)

    def wait(self) -> "Server":
        wait_for(f"port {self.port} is ready", self.is_ready)
        return self

    def is_ready(self) -> bool:
        if self.process.poll() is not None:
            self.output.seek(0)
            raise AssertionError(self.output.read().decode())
        with contextlib.suppress(OSError, http.client.HTTPException):
            return self.get("/readyz")[0] == 200
        return False

    def ask(self, method: str, path: str, body: str | None = None, headers: dict[str, str] | None = None) -> tuple[int, str, Any]:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)
        try:
            connection.request(method, path, body, headers or {})
            answer = connection.getresponse()
            return answer.status, answer.read().decode(), answer.headers
        finally:
            connection.close()

    def get(self, path: str, **headers: str) -> tuple[int, str, Any]:
        return self.ask("GET", path, headers={key.replace("_", "-"): value for key, value in headers.items()})

    @contextlib.contextmanager
    def stream(self, cluster: str, **headers: str) -> Iterator[Iterator[tuple[str, list[dict[str, Any]]]]]:
        """The decisions of a cluster from now on: the id of each event and its rows. The stream is open at the beginning."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)) as connection:
            connection.request("GET", f"/api/v1/events?cluster={cluster}",
                               headers={key.replace("_", "-"): value for key, value in headers.items()})
            with connection.getresponse() as answer:
                assert (answer.status, answer.headers["Content-Type"]) == (200, "text/event-stream"), answer.status
                yield self.read(answer)

    @staticmethod
    def read(answer: http.client.HTTPResponse) -> Iterator[tuple[str, list[dict[str, Any]]]]:
        while line := answer.readline().decode().rstrip("\n"):
            if line.startswith("id: "):
                yield line[4:], json.loads(answer.readline().decode()[6:])
                answer.readline()
            elif line.startswith(("retry", ":", "event: reset")):
                if line.startswith("event"):
                    yield "reset", []
                while answer.readline().strip():
                    pass

    def events(self, cluster: str, **headers: str) -> Iterator[tuple[str, list[dict[str, Any]]]]:
        """The same as `stream`, opened when the first event is asked for."""
        with self.stream(cluster, **headers) as events:
            yield from events

    def raw(self, data: bytes) -> bytes:
        """The answer to raw bytes."""
        with socket.create_connection(("127.0.0.1", self.port), timeout=PATIENCE) as connection:
            # The server may answer and close the connection before it has read everything.
            with contextlib.suppress(ConnectionError):
                connection.sendall(data)
            answer = b""
            with contextlib.suppress(ConnectionError):
                while part := connection.recv(65536):
                    answer += part
                    if b"\r\n\r\n" in answer:
                        break
            return answer

    def end(self) -> int:
        self.process.terminate()
        code = self.process.wait(PATIENCE)
        self.output.close()
        return code


class World:
    """A log with a manager and a console. With `members`, it has a cluster c with the voters n1 to n3."""

    def __init__(self, program: str, members: bool = True) -> None:
        self.program = program
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-serve-"))
        self.file = self.folder / "muster.db"
        self.environment = {**os.environ, "MUSTER_LOG": f"sqlite:{self.file}", "MUSTER_CLUSTER": "c", "MUSTER_AS": "test"}
        self.muster("topics", "create", "--partitions", "1")
        self.manager = self.start("manager", "--allow-short-removal-delay").wait()
        self.nodes = fleet.Fleet(program, self.file, {"n1": "voter", "n2": "voter", "n3": "voter"}, self.environment, slower=5)
        self.muster("configure", *POLICY, *WAIT)
        if members:
            self.nodes.thread.start()
            for node in ("n1", "n2", "n3"):
                self.nodes.start(node)
            self.muster("wait", "--for", "group/g=healthy", *WAIT)
        self.tokens = self.folder / "tokens"
        self.tokens.write_text(f"# who may ask\r\nalice {TOKEN}\r\n", encoding="utf-8-sig")
        self.server = self.start("serve", "--allow-requests", "--tokens", str(self.tokens)).wait()

    def start(self, *words: str, port: int = 0) -> Server:
        return Server(self.program, self.folder, self.environment, *words, port=port)

    def lose(self, node: str) -> None:
        """Ends a node and waits until it is down. The lease is short only meanwhile."""
        self.nodes.die(node)

        def is_down_without_a_freeze() -> bool:
            self.muster("configure", "--lease", "4s", *WAIT)
            self.muster("wait", "--for", f"node/{node}=down", "--for", "cluster/c=thawed", *WAIT)
            self.muster("configure", "--lease", LEASE, *WAIT)
            return not json.loads(self.muster("clusters", "-o", "json"))["clusters"][0].get("frozen")

        # A stall of the other nodes freezes removals, and the thaw takes a lease.
        wait_for(f"{node} is down, and removals are not frozen", is_down_without_a_freeze)
        for other in self.nodes.up:
            self.muster("wait", "--for", f"node/{other}=up", *WAIT)

    def close(self) -> None:
        codes = self.server.end(), self.manager.end()
        self.nodes.close()
        shutil.rmtree(self.folder, ignore_errors=True)
        assert codes == (0, 0), codes

    def muster(self, *words: str) -> str:
        done = subprocess.run([self.program, *words], capture_output=True, text=True, timeout=PATIENCE, env=self.environment)
        assert done.returncode == 0, f"{words}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def post(self, path: str, token: str = TOKEN, **options: Any) -> tuple[int, Any]:
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
        status, text, _ = self.server.ask("POST", f"/api/v1/{path}", json.dumps(options), headers)
        return status, json.loads(text)
