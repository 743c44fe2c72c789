"""What a trial needs to know about an engine. An adapter asks only the engine, and never Muster."""
import abc
import dataclasses
import random
import re

from agent.ordinary_stores import FILES
from fixtures.built import ROOT

from trial.machines import DATA, Machine, Room

PASSWORD = "trial-password"
# The trial goes on with another server after this many seconds, as a client does.
HURRY = 3
# Only the first disks of the founders get this file.
FOUNDED = "founded"


class Unavailable(OSError):
    """The engine has given no answer, or not the wanted one."""


@dataclasses.dataclass(frozen=True)
class Group:
    """A replicated group as its leader sees it. It has the names of machines."""

    voters: tuple[str, ...]
    # Whether all its members follow the leader, and have caught up.
    is_whole: bool
    learners: tuple[str, ...] = ()
    # Whether only the engine chooses its members.
    is_internal: bool = False
    # Whether a server can leave it only after its stop, and counts until then with any disk.
    is_left_after_stop: bool = False


def block_of_guide(guide: str, language: str) -> str:
    """The first block of that language, without the lines for TLS."""
    text = re.search(rf"```{language}\n(.*?)```", (ROOT / f"docs/raft/engines/{guide}.md").read_text(), re.DOTALL)[1]
    return "".join(line for line in text.replace("PASSWORD", PASSWORD).splitlines(keepends=True) if not re.match(r"\s*(tls|ssl|serverCnxn)", line))


class Engine(abc.ABC):
    # The name of the server's process, and the units that can run it.
    program: str
    units: str
    # The kinds of stores that clients make. The first is replicated, "single" has one copy, and "transient" promises nothing.
    kinds: tuple[str, ...] = ("replicated",)
    # Options of `muster configure`.
    policy = ""
    # The requests that apply besides `add` and `remove`. One that stands twice is sent twice as often.
    requests: tuple[str, ...] = ("replace", "replace")
    # Muster need not know of a cut link that is younger than this many seconds.
    link_grace = 40

    def __init__(self, room: Room, machines: list[Machine], founders: list[Machine], chance: random.Random):
        self.room, self.machines, self.founders, self.chance = room, machines, founders, chance
        # The options that the seed has chosen.
        self.options: list[str] = []
        # Whether the engine changes the members of its groups by itself.
        self.reconciles = False
        self.chooses("zones")

    def chooses(self, option: str, is_offered: bool = True) -> bool:
        if self.chance.random() < 0.5 and is_offered:
            self.options.append(option)
        return option in self.options

    def node(self, machine: Machine) -> str:
        """Its name in Muster."""
        return machine.name

    @abc.abstractmethod
    def install(self, machine: Machine) -> str:
        """Sets the machine up as the guide says. Returns the options of its agent."""

    def install_founder(self, machine: Machine, engine: str, command: str) -> None:
        """The unit of a server that ran before Muster. After its first start, it has the condition that guardUnit gives it in the guide."""
        (machine.disk.folder / FOUNDED).touch()
        machine.write(f"/etc/{engine}/mayStart", (ROOT / f"packaging/hooks/{engine}/mayStart").read_text())
        machine.install_unit("founder", f"rm {DATA}/{FOUNDED} 2>/dev/null || sh /etc/{engine}/mayStart {DATA} || exit 0\nexec {command}")

    def install_hooks(self, machine: Machine, engine: str, common: str, port: int, more: str = "") -> str:
        """The set-up of an engine with installed hooks."""
        if FILES != FILES.parent and FILES not in self.room.shared:
            self.room.shared.append(FILES)
        machine.write(f"/etc/{engine}/common.conf", common)
        machine.write(f"/etc/{engine}/password", PASSWORD + "\n")
        services = "start = systemctl start muster-server\nstop = systemctl stop muster-server founder\n"
        machine.write(f"/etc/muster/{engine}.conf", block_of_guide(engine, "ini") + services + more)
        machine.install_unit("muster-server", f"[ -e {DATA}/muster-state/run ] || exit 0\nexec sh {DATA}/muster-state/run")
        return f"--address {machine.address}:{port} --hooks /usr/share/muster/hooks/{engine}"

    def zone(self, machine: Machine) -> str:
        """The option of its agent."""
        return f"--zone z{machine.number % 3}" if "zones" in self.options else ""

    def has_formed(self) -> bool:
        """Whether clients may begin. Most engines refuse them until then."""
        return True

    def create(self, machine: Machine, store: str, kind: str) -> str | None:
        """Makes a queue, a stream or a folder of keys. For a single copy, returns the name of its machine."""
        return None

    def delete(self, machine: Machine, store: str) -> None:
        """Deletes a store, where the engine has them."""

    @abc.abstractmethod
    def write(self, machine: Machine, store: str, key: str, padding: str) -> None:
        """Returns only if the write is acknowledged."""

    @abc.abstractmethod
    def read(self, machine: Machine, store: str) -> set[str]:
        """All keys of the store."""

    def consume(self, machine: Machine, store: str) -> None:
        """Lets the consumers of the store acknowledge a message, where the engine keeps their positions."""

    def positions(self, machine: Machine, store: str) -> dict[str, int]:
        """For each consumer of the store, the message up to which it has acknowledged all."""
        return {}

    @abc.abstractmethod
    def groups(self) -> dict[str, Group]:
        """The groups that have a leader. Each other one that is known to exist has no voters, and is not whole."""

    @abc.abstractmethod
    def remove_by_hand(self, machine: Machine) -> None:
        """Takes a member out with the engine's own means."""

    def follow(self, advice: str) -> bool:
        """Does what the advice says about the engine's settings or tools. Returns whether it says anything."""
        return False
