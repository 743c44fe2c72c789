"""What goes wrong on the machines. Each fault ends by itself, at the latest when the trial calms down."""
import random
import signal
import threading
import time

from trial.clients import Clients
from trial.installation import Installation
from trial.judge import Judge
from trial.machines import Disk, Machine

OF_NODES = ("kill_server", "freeze_server", "kill_agent", "freeze_agent", "power_off", "cut_off", "cut_one_link", "slow_link", "fill_disk")
OF_DISKS = ("empty_disk", "unmount_disk", "set_back_disk")
OF_MANAGER = ("kill_manager", "take_log_away")


def choose_kinds(chance: random.Random) -> list[str]:
    """The kinds of faults of one trial. With only a few kinds, each comes often, and so do their sequences."""
    return chance.sample(OF_NODES + OF_MANAGER, chance.choice((1, 2, 4, 11))) + chance.sample(OF_DISKS, chance.choice((1, 2, 3)))


class Faults:
    # Two lost disks can take all copies of a write, whatever Muster does. So the next one waits until the engine is whole again.
    disk_at_risk = threading.Lock()
    last_disk_fault = 0.0

    def __init__(self, installation: Installation, judge: Judge, clients: Clients, kinds: list[str], chance: random.Random, is_over: threading.Event):
        self.installation, self.judge, self.chance, self.is_over = installation, judge, chance, is_over
        self.clients, self.kinds, self.program = clients, kinds, installation.engine.program

    def run(self) -> None:
        # Muster changes little while several faults last, so some of the pauses are long.
        while not self.is_over.wait(self.chance.uniform(5, 25) * self.chance.choice((1, 1, 3))):
            kind, seconds = self.chance.choice(self.kinds), self.chance.choice((3, 10, 20, 45, 70))
            if kind in OF_DISKS:
                self.wait_for_spare_disk()
            machines = sorted(self.installation.machines, key=lambda each: self.chance.random() / self.weight(each))
            with self.installation.take([self.installation.manager] if kind in OF_MANAGER else machines) as machine:
                if machine is None:
                    continue
                self.installation.faulty.add(machine)
                if kind in OF_DISKS:
                    self.risk_disk(getattr(self, kind), machine, seconds)
                else:
                    getattr(self, kind)(machine, seconds)
                self.installation.faulty.discard(machine)

    def weight(self, machine: Machine) -> int:
        """Most faults meet a machine that the clients need: a voter, and above all one with the only copy of a store."""
        if any(store.home == (machine, machine.disk) for store in list(self.clients.stores)):
            return 9
        return 3 if any(machine.name in group.voters for group in list(self.judge.groups.values())) else 1

    def tell(self, text: str) -> None:
        self.installation.timeline.note("fault", text)

    def last(self, seconds: float, text: str) -> None:
        self.tell(f"{text} for {seconds} s")
        self.is_over.wait(seconds)

    def kill_server(self, machine: Machine, _: float) -> None:
        self.tell(f"the server of {machine} is killed")
        machine.signal(self.program, signal.SIGKILL)

    def kill_agent(self, machine: Machine, _: float) -> None:
        self.tell(f"the agent of {machine} is killed")
        machine.signal("muster", signal.SIGKILL)

    def kill_manager(self, machine: Machine, _: float) -> None:
        self.tell("the manager is killed")
        machine.shell("kill -KILL $(cat /run/manager.pid)")

    def freeze(self, machine: Machine, program: str, seconds: float, text: str) -> None:
        machine.signal(program, signal.SIGSTOP)
        self.last(seconds, text)
        machine.signal(program, signal.SIGCONT)

    def freeze_server(self, machine: Machine, seconds: float) -> None:
        self.freeze(machine, self.program, seconds, f"the server of {machine} is frozen")

    def freeze_agent(self, machine: Machine, seconds: float) -> None:
        self.freeze(machine, "muster", seconds, f"the agent of {machine} is frozen")

    def power_off(self, machine: Machine, seconds: float) -> None:
        machine.power_off()
        self.last(seconds, f"{machine} is off")
        machine.boot()

    def take_log_away(self, manager: Machine, seconds: float) -> None:
        with self.installation.room.partition(manager, self.installation.machines, is_complete=True):
            self.last(seconds, "no agent reaches the log")

    def cut_off(self, machine: Machine, seconds: float) -> None:
        reaches_log = self.chance.random() < 0.5
        others = [each for each in self.installation.room.machines if each is not machine and not (reaches_log and each is self.installation.manager)]
        with self.installation.room.partition(machine, others, is_complete=True):
            self.last(seconds, f"{machine} reaches {'only the log' if reaches_log else 'nobody'}")

    def cut_one_link(self, machine: Machine, seconds: float) -> None:
        other = self.chance.choice([each for each in self.installation.machines if each is not machine])
        with self.installation.room.partition(machine, [other], is_complete=False):
            self.last(seconds, f"{machine} and {other} do not reach each other")

    def slow_link(self, machine: Machine, seconds: float) -> None:
        machine.throttle("1500kbit")
        self.last(2 * seconds, f"the link to {machine} is slow")
        machine.throttle(None)

    def fill_disk(self, machine: Machine, seconds: float) -> None:
        machine.disk.leave_free(0)
        self.last(seconds, f"the disk of {machine} is full")
        machine.disk.leave_free(1000)

    def can_spare_disk(self) -> bool:
        # A group of two needs both disks for its majority.
        can_spare_one = self.judge.whole_since and all(len(group.voters) != 2 for group in list(self.judge.groups.values()))
        return bool(can_spare_one) and self.judge.last_whole > Faults.last_disk_fault + 10

    def wait_for_spare_disk(self) -> None:
        """A busy engine is seldom whole at a given moment, so most faults of disks would be left out."""
        for _ in range(30):
            if self.can_spare_disk() or self.is_over.wait(1):
                return

    def risk_disk(self, fault, machine: Machine, seconds: float) -> None:
        if self.can_spare_disk() and not self.is_over.is_set() and self.disk_at_risk.acquire(blocking=False):
            fault(machine, seconds)
            Faults.last_disk_fault = time.monotonic()
            self.disk_at_risk.release()

    def boot_with(self, machine: Machine, disk: Disk) -> None:
        machine.power_off()
        machine.disk = disk
        machine.boot()

    def empty_disk(self, machine: Machine, seconds: float) -> None:
        machine.power_off()
        self.last(min(seconds, 45), f"{machine} has lost its disk, and is off")
        self.boot_with(machine, Disk(self.installation.room))

    def unmount_disk(self, machine: Machine, seconds: float) -> None:
        volume = machine.disk
        self.boot_with(machine, Disk(self.installation.room))
        self.last(seconds, f"{machine} runs without its volume")
        self.boot_with(machine, volume)

    def set_back_disk(self, machine: Machine, seconds: float) -> None:
        machine.signal(None, signal.SIGSTOP)
        snapshot = Disk(self.installation.room, copy_of=machine.disk)
        machine.signal(None, signal.SIGCONT)
        self.is_over.wait(seconds)
        # A server that has forgotten its votes and entries can make any engine lose writes while another one is behind.
        if self.judge.whole_since and self.installation.taken == {machine}:
            self.tell(f"{machine} is set back by {seconds} s")
            self.boot_with(machine, snapshot)
