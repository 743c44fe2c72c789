"""A cluster whose members follow from events, with its manager."""
import json
import shlex
import uuid

from fixtures.muster import Muster
from fixtures.patience import wait_for

DISK = "0123456789abcdef0123456789abcdef"


class Orders(Muster):
    def __init__(self, *policy: str, kafka: str | None = None) -> None:
        super().__init__()
        self.policy, self.prefix = policy, f"orders-{uuid.uuid4().hex}"
        self.environment["MUSTER_CLUSTER"] = "orders"
        if kafka:
            self.environment["MUSTER_LOG"] = f"kafka://{kafka}/{self.prefix}"

    def __enter__(self):
        super().__enter__()
        if self.policy:
            self.run("configure", *self.policy)
        return self

    def publish(self, kind: str, node: str, *more: str) -> None:
        self.run("publish", kind, "--node", node, *more)

    def join(self, *nodes: str) -> None:
        for node in nodes:
            self.publish("node-up", node)
            self.publish("synced", node)
        self.wait("orders", *(f"node/{node}=member" for node in nodes))

    def published(self, count: int) -> list[str]:
        """The topic `commands`, when it has at least so many different ones."""
        def read() -> list[str]:
            rows = {row["id"]: row for row in self.ask("topics", "commands")["commands"]}.values()
            return [f"{row['action']} {row['node']} {row.get('source') or row['version']}" for row in rows]

        return wait_for(f"{count} commands are published", lambda: len(found := read()) >= count and found)


def finding(muster: Muster, code: str) -> dict:
    def find() -> dict | None:
        status = json.loads(muster.run("status", "-o", "json", check=False).stdout)
        return next((each for each in status["findings"] if each["code"] == code), None)

    return wait_for(f"status finds {code}", find)


def follow(muster: Muster, action: dict) -> None:
    muster.run(*shlex.split(action["command"])[1:], "--no-wait")


def serve(orders: Orders, *options: str) -> None:
    orders.start("serve", [orders.program, "serve", *options])
    wait_for("the server listens", lambda: "://127.0.0.1" in (orders.folder / "serve.txt").read_text())
