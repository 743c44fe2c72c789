"""A list without data, and the programs that follow it."""
import json
import pathlib
import subprocess
import uuid

from fixtures.patience import PATIENCE, wait_for
from lifecycle.orders import Orders


class Web(Orders):
    def __init__(self, *policy: str, kafka: str | None = None) -> None:
        super().__init__(*policy, kafka=kafka)
        self.environment["MUSTER_CLUSTER"] = "web"
        self.file = self.folder / "web.inc"

    def say(self, *events: tuple[str, str, dict]) -> None:
        """Publishes events as a service would. Each has its type, its node and further fields."""
        lines = [json.dumps({"specversion": "1.0", "id": uuid.uuid4().hex, "source": "/web", "type": f"muster.{kind}.v1",
                             "data": {"cluster": "web", "node": node, **more}}) for kind, node, more in events]
        subprocess.run([self.program, "publish", "lines", "-"], input="\n".join(lines), text=True, env=self.environment,
                       capture_output=True, timeout=PATIENCE, check=True)

    def up(self, *nodes: str, **more: object) -> None:
        self.say(*(("nodeUp", node, {"keepsData": False, "address": f"{node}:80", **more}) for node in nodes))

    def follow(self, *options: object, name: str = "follow") -> subprocess.Popen:
        self.start(name, [self.program, "follow", *options])
        return self.processes[-1]

    def text(self, name: str = "follow.txt") -> str:
        path = self.folder / name
        return path.read_text() if path.exists() else ""

    def wait_lines(self, *lines: str, file: pathlib.Path | None = None) -> None:
        name = (file or self.file).name
        wait_for(f"{name} has {lines}", lambda: self.text(name).splitlines() == list(lines), every=0.02)

    def wait_said(self, words: str, name: str = "follow.txt") -> None:
        wait_for(f"{name} says {words}", lambda: words in self.text(name))
