"""The list `web` with its manager, and nodes that `muster run` wraps."""
import contextlib
import dataclasses
import json
import os
import pathlib
import re
import sqlite3
import subprocess
import sys
import urllib.request
from typing import Any

from fixtures.fleet import rows
from fixtures.muster import Muster
from fixtures.patience import PATIENCE, free_ports, wait_for

Record = dict[str, Any]
IDLE = ("sleep", "1000")
# The folder of each node is also known by its port.
COPY = 'cp -a "$ROOT/$MUSTER_SOURCE_PORT/." "$MUSTER_COPY_TO"'


def http_server(port: int) -> tuple[str, ...]:
    return sys.executable, "-m", "http.server", "--bind", "127.0.0.1", str(port)


def answers(port: int) -> bool:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with contextlib.suppress(OSError), opener.open(f"http://127.0.0.1:{port}/", timeout=PATIENCE):
        return True
    return False


def state_of(process: int) -> str:
    """The letter that `ps` shows; Z also for a process that is gone."""
    with contextlib.suppress(OSError):
        return pathlib.Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[0]
    return "Z"


def data_in(folder: pathlib.Path) -> dict[str, str]:
    return {path.name: path.read_text() for path in folder.iterdir() if path.is_file() and not path.name.startswith("muster-")}


@dataclasses.dataclass
class Wrapped:
    process: subprocess.Popen[bytes]
    output: pathlib.Path
    port: int

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.port}"

    def said(self) -> str:
        return self.output.read_text()

    def says(self, part: str) -> None:
        wait_for(f"{self.output.name} has: {part}", lambda: part in self.said(), every=0.02)

    def children(self) -> list[int]:
        """The processes of its program so far."""
        return [int(number) for number in re.findall(r"is started process=(\d+)", self.said())]

    def child(self) -> int:
        return int(wait_for("the program is started", self.children, every=0.02)[-1])

    def end(self) -> int:
        return self.process.wait(PATIENCE)

    def stop(self) -> int:
        self.process.terminate()
        return self.end()


class Wrappers(Muster):
    def __init__(self) -> None:
        super().__init__()
        self.environment |= {"MUSTER_CLUSTER": "web", "ROOT": str(self.folder)}
        self.file = self.folder / "muster.db"

    def wrap(self, node: str, *options: object, program: tuple[object, ...] = IDLE, port: int = 0, check: str | None = "true",
             pause: str = "0s") -> Wrapped:
        port = port or free_ports(1)[0]
        name = f"{node}-{len(self.processes)}"
        self.start(name, [self.program, "run", "--node", node, "--address", f"127.0.0.1:{port}", "--stop-pause", pause,
                          *(["--check", check] if check else []), *map(str, options), "--", *map(str, program)])
        return Wrapped(self.processes[-1], self.folder / f"{name}.txt", port)

    def serve(self, node: str, *options: object, pause: str = "0s") -> Wrapped:
        """An HTTP server with an HTTP check."""
        port = free_ports(1)[0]
        return self.wrap(node, *options, program=http_server(port), port=port, check=f"http://127.0.0.1:{port}/", pause=pause)

    def disk(self, name: str, **files: str) -> pathlib.Path:
        folder = self.folder / name
        folder.mkdir(exist_ok=True)
        for file, text in files.items():
            (folder / file).write_text(text)
        return folder

    def keep(self, node: str, *options: object, disk: str = "", copy: str = COPY, program: tuple[object, ...] = IDLE,
             port: int = 0) -> Wrapped:
        """A node with data, in the folder with the name of the node or `disk`."""
        folder, port = self.disk(disk or node), port or free_ports(1)[0]
        (self.folder / str(port)).unlink(missing_ok=True)
        (self.folder / str(port)).symlink_to(folder)
        return self.wrap(node, "--data", folder, "--copy", copy, *options, program=program, port=port)

    def found(self, node: str = "n1") -> Wrapped:
        """The founder, whose data is the file `a`."""
        self.disk(node, a="first")
        founder = self.keep(node)
        self.shows(node, ready=True)
        return founder

    def shorten_removal_delay(self) -> None:
        self.run("configure", "--membership", "events", "--removal-delay", "1s")

    def begin_log(self, name: str) -> None:
        """Goes on with a manager on another file."""
        self.current.terminate()
        self.current.wait(PATIENCE)
        self.file = self.folder / name
        self.environment["MUSTER_LOG"] = f"sqlite:{self.file}"
        self.__enter__()

    def records(self, node: str, cluster: str = "web") -> list[Record]:
        """All that `members` has said of the node."""
        said = [json.loads(value) for _, value in rows(self.file, "members") if value]
        return [record for record in said if (record["cluster"], record["node"]) == (cluster, node)]

    def shows(self, node: str, cluster: str = "web", **fields: object) -> Record:
        """Waits until the newest record of the node has these values."""
        def fitting() -> list[Record]:
            return [record for record in self.records(node, cluster)[-1:] if all(record.get(key) == fields[key] for key in fields)]

        return dict(wait_for(f"{node} has {fields}", fitting, every=0.02)[0])

    @contextlib.contextmanager
    def outage(self) -> Any:
        """The log takes no event."""
        with contextlib.closing(sqlite3.connect(self.file, timeout=PATIENCE, isolation_level=None)) as base:
            base.execute("BEGIN IMMEDIATE")
            yield


def signal_all(number: int, *processes: int) -> None:
    for process in processes:
        os.kill(process, number)
