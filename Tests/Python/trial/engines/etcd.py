"""etcd, run by its agents."""
import base64
import contextlib
import json
import os
import pathlib
import ssl
import urllib.error
import urllib.request

from trial.machines import DATA, Machine, run

from .base import FOUNDED, HURRY, PASSWORD, Engine, Group, Unavailable

# A member that is so many entries behind has caught up, because the clients go on writing.
SLACK = 50
PROGRAMS = pathlib.Path(os.environ.get("MUSTER_TEST_ETCD", "/usr/bin")).resolve()


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class Etcd(Engine):
    program, units, requests = "etcd", "agent", ("replace", "replace", "transfer")

    def __init__(self, *arguments):
        super().__init__(*arguments)
        if "MUSTER_TEST_ETCD" in os.environ:
            self.room.shared.append(PROGRAMS)
        self.scheme, self.tls = "http", None
        # The token of each server, once logins are on.
        self.tokens: dict[Machine, str] | None = None
        self.chooses("logins")
        if self.chooses("TLS"):
            names = ",".join(f"IP:{each.address}" for each in self.machines)
            folder = self.room.folder
            run(f"openssl req -x509 -newkey rsa:2048 -nodes -subj /O=trial -addext subjectAltName={names} "
                f"-keyout {folder}/key.pem -out {folder}/cert.pem 2>/dev/null")
            self.scheme, self.tls = "https", ssl.create_default_context(cafile=folder / "cert.pem")
            self.tls.load_cert_chain(folder / "cert.pem", folder / "key.pem")

    def install(self, machine: Machine) -> str:
        options = f"--etcd-run {PROGRAMS}/etcd --etcd {self.url(machine)} --etcd-peer {self.url(machine, 2380)}"
        options += "".join(f" --etcd-other {self.url(each)}" for each in self.founders if each is not machine)
        before = ""
        if self.tls:
            options += " --tls-authority /etc/etcd/cert.pem --tls-certificate /etc/etcd/cert.pem --tls-key /etc/etcd/key.pem"
            for name in ("cert.pem", "key.pem"):
                machine.write(f"/etc/etcd/{name}", (self.room.folder / name).read_text())
            files = {"CERT_FILE": "cert", "KEY_FILE": "key", "TRUSTED_CA_FILE": "cert"}
            before = "".join(f"export ETCD_{side}{name}=/etc/etcd/{file}.pem\n" for side in ("", "PEER_") for name, file in files.items())
        if "logins" in self.options:
            options += " --etcd-user root --etcd-password-file /etc/etcd/password"
            machine.write("/etc/etcd/password", PASSWORD + "\n")
            before += "export ETCD_BCRYPT_COST=4\n"
        if machine in self.founders:
            (machine.disk.folder / FOUNDED).touch()
            before += f"if rm {DATA}/{FOUNDED} 2>/dev/null; then timeout 10 {self.founding(machine)}; fi\n"
        machine.write("/etc/muster/before-agent", before)
        return options

    def founding(self, machine: Machine) -> str:
        """The command with which a founder has run before it got an agent."""
        members = ",".join(f"{each.name}={self.url(each, 2380)}" for each in self.founders)
        client, peer = self.url(machine), self.url(machine, 2380)
        return (f"etcd --name {machine} --data-dir {DATA} --initial-cluster {members} --listen-client-urls {client} --advertise-client-urls {client} "
                f"--listen-peer-urls {peer} --initial-advertise-peer-urls {peer}")

    def url(self, machine: Machine, port: int = 2379) -> str:
        return f"{self.scheme}://{machine.address}:{port}"

    def post(self, machine: Machine, path: str, seconds: float, body: dict, token: str = "") -> dict:
        request = urllib.request.Request(f"{self.url(machine)}/v3/{path}", json.dumps(body).encode(), {"Authorization": token} if token else {})
        with urllib.request.urlopen(request, timeout=seconds, context=self.tls) as answer:
            return json.load(answer)

    def ask(self, machine: Machine, path: str, seconds: float = HURRY, **body) -> dict:
        if self.tokens is None:
            return self.post(machine, path, seconds, body)
        # A server forgets its tokens when it restarts.
        with contextlib.suppress(KeyError, urllib.error.HTTPError):
            return self.post(machine, path, seconds, body, self.tokens[machine])
        self.tokens[machine] = self.post(machine, "auth/authenticate", seconds, {"name": "root", "password": PASSWORD})["token"]
        return self.post(machine, path, seconds, body, self.tokens[machine])

    def has_formed(self) -> bool:
        if "logins" not in self.options:
            return True
        steps = {"user/add": {"name": "root", "password": PASSWORD}, "role/add": {"name": "root"}, "user/grant": {"user": "root", "role": "root"}, "enable": {}}
        for path, body in steps.items():
            # An earlier attempt may have done this step. The login below shows whether all have succeeded.
            with contextlib.suppress(OSError):
                self.post(self.founders[0], f"auth/{path}", HURRY, body)
        with contextlib.suppress(OSError):
            self.post(self.founders[0], "auth/authenticate", HURRY, steps["user/add"])
            self.tokens = {}
        return self.tokens is not None

    def write(self, machine: Machine, store: str, key: str, padding: str) -> None:
        self.ask(machine, "kv/put", key=encoded(f"{store}/{key}"), value=encoded(padding))

    def read(self, machine: Machine, store: str) -> set[str]:
        found = self.ask(machine, "kv/range", 30, key=encoded(f"{store}/"), range_end=encoded(f"{store}0"), keys_only=True)
        return {base64.b64decode(each["key"]).decode().partition("/")[2] for each in found.get("kvs", [])}

    def leader(self) -> tuple[Machine, dict[str, dict]]:
        """The leader, and the status of each server that answers."""
        states = {}
        for machine in self.machines:
            with contextlib.suppress(OSError):
                if machine.runs(self.program):
                    states[machine.name] = self.ask(machine, "maintenance/status", 1)
        for machine in self.machines:
            if (state := states.get(machine.name)) and state.get("leader") == state["header"]["member_id"]:
                return machine, states
        raise Unavailable("no leader")

    def members(self, leader: Machine) -> list[tuple[str, dict]]:
        names = {self.url(each, 2380): each.name for each in self.machines}
        members = self.ask(leader, "cluster/member/list")["members"]
        # Only a leader with a majority answers this read.
        self.ask(leader, "kv/range", key=encoded("any"))
        return [(names[each["peerURLs"][0]], each) for each in members]

    def groups(self) -> dict[str, Group]:
        leader, states = self.leader()
        members, least = self.members(leader), int(states[leader.name]["raftIndex"]) - SLACK

        def has_caught_up(name, member):
            state = states.get(name)
            return state and state["header"]["member_id"] == member["ID"] and state.get("leader") and int(state["raftIndex"]) >= least

        voters = tuple(name for name, member in members if not member.get("isLearner"))
        learners = tuple(name for name, member in members if member.get("isLearner"))
        return {"etcd": Group(voters, all(has_caught_up(*each) for each in members), learners)}

    def remove_by_hand(self, machine: Machine) -> None:
        leader, _ = self.leader()
        self.ask(leader, "cluster/member/remove", ID=dict(self.members(leader))[machine.name]["ID"])
