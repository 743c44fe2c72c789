"""Unmodified web servers as members, and steady requests to them."""
import collections
import http.client
import subprocess
import sys
import threading
from typing import Self

from fixtures.patience import PATIENCE, free_ports, wait_for

from following.web import Web


class Servers:
    """Each server answers with its name."""

    def __init__(self, web: Web, *names: str) -> None:
        self.web = web
        self.ports = dict(zip(names, free_ports(len(names)), strict=True))
        self.wrappers: dict[str, subprocess.Popen] = {}
        for name in names:
            (web.folder / name).mkdir()
            (web.folder / name / "index.html").write_text(name)
            self.start(name)

    def address(self, name: str) -> str:
        return f"127.0.0.1:{self.ports[name]}"

    def start(self, name: str) -> None:
        server = [sys.executable, "-m", "http.server", "--bind", "127.0.0.1", "--directory", self.web.folder / name, str(self.ports[name])]
        self.web.start(name, [self.web.program, "run", "--node", name, "--address", self.address(name), "--", *server])
        self.wrappers[name] = self.web.processes[-1]

    def restart(self, name: str) -> None:
        self.wrappers[name].terminate()
        self.wrappers[name].wait(timeout=PATIENCE)
        self.start(name)


class Client:
    """Sends one request after another to a proxy, each on a new connection, until the end of the context."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.answers: list[str] = []
        self.lost: collections.Counter[str] = collections.Counter()
        self.has_ended = threading.Event()
        self.thread = threading.Thread(target=self.run)

    def __enter__(self) -> Self:
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.has_ended.set()
        self.thread.join()

    def ask(self) -> str:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)
        try:
            connection.request("GET", "/")
            answer = connection.getresponse()
            if answer.status != 200:
                raise http.client.HTTPException(answer.status)
            return answer.read().decode()
        finally:
            connection.close()

    def run(self) -> None:
        while not self.has_ended.wait(0.01):
            try:
                self.answers.append(self.ask())
            except (OSError, http.client.HTTPException) as error:
                self.lost[repr(error)] += 1

    def wait_served_by(self, *names: str) -> None:
        start = len(self.answers)
        wait_for(f"just {names} answer", lambda: len(new := self.answers[start:]) >= 20 and set(new[-20:]) == set(names))
