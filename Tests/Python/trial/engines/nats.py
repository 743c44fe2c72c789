"""NATS JetStream with the installed hooks. MUSTER_TEST_STORE names the files of another release than the installed one."""
import base64
import contextlib
import json
import re
import secrets
import socket

from agent.ordinary_stores import FILES

from trial.machines import DATA, Machine

from .base import HURRY, PASSWORD, Engine, Group, Unavailable, block_of_guide

SERVER = FILES / "usr/sbin/nats-server"
# Only this error says that a message is missing. A stream without a leader answers with another one.
NO_MESSAGE_FOUND = 10037
CONSUMER_NOT_FOUND = 10014


class Connection:
    def __init__(self, machine: Machine, user: str, seconds: float = HURRY):
        self.socket = socket.create_connection((machine.address, 4222), seconds)
        self.stream, self.inbox = self.socket.makefile("rwb"), f"answer.{secrets.token_hex(8)}"
        self.stream.write(f"CONNECT {json.dumps({'user': user, 'pass': PASSWORD, 'verbose': False})}\r\nSUB {self.inbox} 1\r\n".encode())

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.stream.close()
        self.socket.close()

    def send(self, subject: str, body: object = None) -> None:
        text = "" if body is None else json.dumps(body)
        self.stream.write(f"PUB {subject} {self.inbox} {len(text)}\r\n{text}\r\n".encode())

    def answer(self) -> dict:
        return json.loads(self.message()[1])

    def message(self) -> tuple[str | None, bytes]:
        """The subject for a reply, and the content."""
        self.stream.flush()
        for line in self.stream:
            if line.startswith(b"PING"):
                self.stream.write(b"PONG\r\n")
                self.stream.flush()
            if line.startswith(b"MSG"):
                words = line.decode().split()
                return words[3] if len(words) == 5 else None, self.stream.read(int(words[-1]))
        raise Unavailable("the connection is closed")


def ask(machine: Machine, subject: str, body: object = None, user: str = "app") -> dict:
    with contextlib.closing(Connection(machine, user)) as connection:
        connection.send(subject, body)
        answer = connection.answer()
    if "error" in answer:
        raise Unavailable(answer["error"].get("description"))
    return answer


def machine_of(server: str) -> str | None:
    """A server that has not been heard since the leader started has no name."""
    return found[0] if (found := re.match(r"m\d", server)) else None


def group(cluster: dict) -> Group:
    if not cluster.get("leader"):
        return Group((), False)
    replicas = cluster.get("replicas") or []
    voters = tuple(map(machine_of, [cluster["leader"], *(each["name"] for each in replicas)]))
    if None in voters:
        return Group((), False)
    return Group(voters, all(each.get("current") and not each.get("offline") for each in replicas))


class Nats(Engine):
    program, units, kinds = "nats-server", "founder muster-server", ("replicated", "replicated", "single", "transient")

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.common, self.login = block_of_guide("nats", "conf"), ""
        if self.chooses("routes with a login"):
            self.common = self.common.replace("cluster {", f'cluster {{\n  authorization {{ user: route, password: "{PASSWORD}" }}')
            self.login = f"route:{PASSWORD}@"

    def install(self, machine: Machine) -> str:
        if machine in self.founders:
            routes = json.dumps([f"nats://{self.login}{each.address}:6222" for each in self.founders])
            text = self.common.replace("$MUSTER_ROUTES", routes).replace("$MUSTER_ROUTE", f'"{machine.address}:6222"').replace("$MUSTER_DATA", f'"{DATA}"')
            machine.write("/etc/nats/nats.conf", f'server_name: {machine.name}\nlisten: "{machine.address}:4222"\n{text}')
            self.install_founder(machine, "nats", f"{SERVER} -c /etc/nats/nats.conf")
        return self.install_hooks(machine, "nats", self.common, 4222, f"program = {SERVER}\n")

    def create(self, machine: Machine, store: str, kind: str) -> str | None:
        settings = {"name": store, "subjects": [store], "num_replicas": 1 if kind == "single" else 3, "storage": "memory" if kind == "transient" else "file"}
        made = ask(machine, f"$JS.API.STREAM.CREATE.{store}", settings)
        if self.chance.random() < 0.5 or kind == "replicated":
            with contextlib.suppress(OSError):
                ask(machine, f"$JS.API.CONSUMER.DURABLE.CREATE.{store}.reader", {"stream_name": store, "config": {"durable_name": "reader", "ack_policy": "explicit"}})
        return machine_of(made["cluster"]["leader"]) if kind == "single" else None

    def delete(self, machine: Machine, store: str) -> None:
        try:
            ask(machine, f"$JS.API.STREAM.DELETE.{store}")
        except Unavailable as error:
            if "not found" not in str(error):
                raise

    def write(self, machine: Machine, store: str, key: str, padding: str) -> None:
        ask(machine, store, [key, padding])

    def read(self, machine: Machine, store: str) -> set[str]:
        last, keys = ask(machine, f"$JS.API.STREAM.INFO.{store}")["state"]["last_seq"], set()
        with contextlib.closing(Connection(machine, "app", 30)) as connection:
            for number in range(1, last + 1):
                connection.send(f"$JS.API.STREAM.MSG.GET.{store}", {"seq": number})
                answer = connection.answer()
                if "message" in answer:
                    keys.add(json.loads(base64.b64decode(answer["message"]["data"]))[0])
                elif answer["error"].get("err_code") != NO_MESSAGE_FOUND:
                    raise Unavailable(answer["error"].get("description"))
        return keys

    def consume(self, machine: Machine, store: str) -> None:
        for consumer in self.positions(machine, store):
            with contextlib.closing(Connection(machine, "app")) as connection:
                connection.send(f"$JS.API.CONSUMER.MSG.NEXT.{store}.{consumer}")
                if not (reply := connection.message()[0]):
                    raise Unavailable("the consumer delivers no message")
                connection.send(reply)
                connection.message()

    def positions(self, machine: Machine, store: str) -> dict[str, int]:
        with contextlib.closing(Connection(machine, "app")) as connection:
            connection.send(f"$JS.API.CONSUMER.INFO.{store}.reader")
            answer = connection.answer()
        if error := answer.get("error"):
            if error.get("err_code") == CONSUMER_NOT_FOUND:
                return {}
            raise Unavailable(error.get("description"))
        # During an election, a server may answer with the settings and an empty state.
        if not answer.get("cluster", {}).get("leader"):
            raise Unavailable("the consumer has no leader")
        return {"reader": answer["ack_floor"]["stream_seq"]}

    def groups(self) -> dict[str, Group]:
        states = {}
        for machine in self.machines:
            with contextlib.suppress(OSError):
                if machine.runs(self.program):
                    with contextlib.closing(Connection(machine, "muster", 1)) as connection:
                        server = json.loads(connection.stream.readline().removeprefix(b"INFO"))
                        connection.send(f"$SYS.REQ.SERVER.{server['server_id']}.JSZ", {"streams": True, "config": True})
                        states[server["server_name"]] = connection.answer().get("data", {})
        groups, stored = {"meta": Group((), False)}, {}
        for server, state in states.items():
            if state.get("meta_cluster", {}).get("leader") == server:
                groups["meta"] = group(state["meta_cluster"])
            for stream in (each for account in state.get("account_details", []) for each in account.get("stream_detail", [])):
                stored.setdefault(stream["name"], []).append(stream["state"]["messages"])
                # A new leader does not list the replicas that it has not heard yet.
                if stream.get("cluster", {}).get("leader") == server and len((led := group(stream["cluster"])).voters) >= stream["config"]["num_replicas"]:
                    groups[stream["name"]] = led
        for name, counts in stored.items():
            # The leader calls a replica current while its messages are still being copied.
            known = groups.get(name, Group((), False))
            groups[name] = Group(known.voters, known.is_whole and len(counts) >= len(known.voters) and max(counts) - sorted(counts)[-len(known.voters)] < 20)
        return groups

    def remove_by_hand(self, machine: Machine) -> None:
        other = self.chance.choice([each for each in self.machines if each is not machine and each.runs(self.program)])
        with contextlib.closing(Connection(machine, "muster")) as connection:
            name = json.loads(connection.stream.readline().removeprefix(b"INFO"))["server_name"]
        ask(other, "$JS.API.SERVER.REMOVE", {"peer": name}, "muster")

    def follow(self, advice: str) -> bool:
        consumers = re.findall(r"`nats consumer cluster step-down (\S+) (\S+)`", advice)
        for stream, consumer in consumers:
            running = [each for each in self.machines if each.runs(self.program)]
            ask(self.chance.choice(running or self.machines), f"$JS.API.CONSUMER.LEADER.STEPDOWN.{stream}.{consumer}")
        return bool(consumers)
