"""ZooKeeper with the installed hooks."""
import base64
import contextlib
import hashlib
import re
import socket

from agent.ordinary_stores import class_path
from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError

from trial.machines import DATA, Machine

from .base import HURRY, PASSWORD, Engine, Group, Unavailable, block_of_guide

OF_FOUNDERS = "reconfigEnabled=true\nstandaloneEnabled=false\nforceSnapshotSync=true\n"


class ZooKeeper(Engine):
    program, units = "java", "founder muster-server"

    def __init__(self, *arguments):
        super().__init__(*arguments)
        digest = base64.b64encode(hashlib.sha1(f"super:{PASSWORD}".encode()).digest()).decode()
        self.common = block_of_guide("zookeeper", "conf").replace("DIGEST", digest) + "preAllocSize=1024\n"
        self.observers = self.founders[3:] if self.founders[3:] and self.chooses("observers") else []

    def install(self, machine: Machine) -> str:
        server = f"java -Xmx192m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp {class_path()} org.apache.zookeeper.server.quorum.QuorumPeerMain"
        if machine in self.founders:
            (machine.disk.folder / "myid").write_text(f"{machine.number}\n")
            lines = "".join(f"server.{each.number}={each.address}:2888:3888{':observer' * (each in self.observers)};{each.address}:2181\n"
                            for each in self.founders)
            machine.write("/etc/zookeeper/zoo.cfg", f"{self.common}dataDir={DATA}\n{OF_FOUNDERS}{lines}")
            self.install_founder(machine, "zookeeper", f"{server} /etc/zookeeper/zoo.cfg")
        return self.install_hooks(machine, "zookeeper", self.common, 2181, f"program = {server}\n")

    @contextlib.contextmanager
    def session(self, machine: Machine):
        client = KazooClient(f"{machine.address}:2181", auth_data=[("digest", f"super:{PASSWORD}")])
        try:
            client.start(HURRY)
            yield client
        except (KazooException, KazooTimeoutError) as error:
            raise Unavailable(repr(error)) from error
        finally:
            client.stop()
            client.close()

    def write(self, machine: Machine, store: str, key: str, padding: str) -> None:
        with self.session(machine) as client:
            client.create_async(f"/{store}/{key}", padding.encode(), makepath=True).get(timeout=HURRY)

    def read(self, machine: Machine, store: str) -> set[str]:
        with self.session(machine) as client:
            client.sync_async(f"/{store}").get(timeout=HURRY)
            return set(client.get_children_async(f"/{store}").get(timeout=HURRY))

    def mode(self, machine: Machine) -> str | None:
        """A server has a mode only while it is in step with a leader."""
        if machine.runs(self.program):
            with contextlib.suppress(OSError, TypeError), socket.create_connection((machine.address, 2181), 1) as connection:
                connection.sendall(b"srvr")
                return re.search(r"Mode: (\w+)", connection.makefile().read())[1]
        return None

    def members(self, machine: Machine) -> list[tuple[str, str, str]]:
        """The number, the machine and the role of each."""
        with self.session(machine) as client:
            text = client.get_async("/zookeeper/config").get(timeout=HURRY)[0].decode()
        names = {each.address: each.name for each in self.machines}
        return [(number, names[address], role) for number, address, role in re.findall(r"server\.(\d+)=([\d.]+):\d+:\d+:(\w+)", text)]

    def groups(self) -> dict[str, Group]:
        modes = {each.name: self.mode(each) for each in self.machines}
        leader = next((each for each in self.machines if modes[each.name] == "leader"), None)
        if not leader:
            raise Unavailable("no leader")
        members = self.members(leader)
        voters = tuple(name for _, name, role in members if role == "participant")
        learners = tuple(name for _, name, role in members if role == "observer")
        return {"zookeeper": Group(voters, all(modes[name] for _, name, _ in members), learners)}

    def remove_by_hand(self, machine: Machine) -> None:
        numbers = [number for number, name, _ in self.members(machine) if name == machine.name]
        with self.session(machine) as client:
            client.reconfig_async(None, ",".join(numbers), None, -1).get(timeout=HURRY)
