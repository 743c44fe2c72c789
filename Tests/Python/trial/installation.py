"""An engine on its machines, with agents and a manager that serves its SQLite log over HTTPS."""
import contextlib
import json
import random
import shlex
import subprocess
import threading

from fixtures.patience import wait_for

from trial.engines.base import Engine
from trial.machines import DATA, Machine, Room
from trial.timeline import Timeline

# The default times, shortened so that a trial sees many removals.
POLICY = ("--heartbeat-interval 2s --lease 8s --removal-delay 25s --trust-delay 5s --stabilization 3s --backoff-max 10s --stall-retry 1m "
          "--catch-up-timeout 3m")


class Installation:
    def __init__(self, kind: type[Engine], room: Room, timeline: Timeline, chance: random.Random, size: int = 5):
        self.room, self.timeline = room, timeline
        self.machines = [room.add(f"m{number}") for number in range(1, size + 1)]
        self.manager = room.add("manager")
        self.engine = kind(room, self.machines, self.machines[:chance.choice((3, 3, 4))], chance)
        self.automation = f"--join {chance.choice(('act', 'observe'))}" + "".join(f" --listed {self.engine.node(each)}" for each in self.machines)
        # The machines on which a fault or a person is at work.
        self.taken: set[Machine] = set()
        self.taking = threading.Lock()
        # Those of them on which a fault is at work.
        self.faulty: set[Machine] = set()
        # The queues and streams that a client has begun to delete. Their members leave one by one.
        self.deleted: set[str] = set()

    def start(self) -> None:
        self.manager.write("/etc/muster/muster.yaml", f"log: sqlite:{DATA}/muster.db\nserve-log: {self.manager.address}:6878\n")
        self.manager.install_unit("manager", "exec muster manager --config /etc/muster/muster.yaml --allow-short-removal-delay")
        self.manager.boot()
        wait_for("the manager is ready", lambda: not self.manager.shell(f"curl --insecure --fail https://{self.manager.address}:6878/readyz").returncode)
        for machine in self.machines:
            node = self.engine.node(machine)
            credential = self.muster(f"token create --node {node}").stdout
            machine.write("/etc/muster/credential", credential, 0o600)
            machine.write("/etc/muster/before-agent", "")
            machine.install_unit("agent", f". /etc/muster/before-agent\nexec muster agent --cluster trial --node {node} --data {DATA} "
                                 f"--log https://{self.manager.address}:6878 --credential /etc/muster/credential "
                                 f"{self.engine.zone(machine)} {self.engine.install(machine)}")
            machine.boot()
        options = ", ".join(self.engine.options) or "no options"
        self.timeline.note("set-up", f"{len(self.engine.founders)} founders with {options}")

    def let_muster_act(self) -> None:
        self.timeline.note("person", f"sets the policy, with {' '.join(self.automation.split()[:2])}")
        wait_for("the policy is set", lambda: not self.muster(f"configure {POLICY} {self.automation} {self.engine.policy}").returncode, every=2)

    def muster(self, line: str, seconds: float = 90) -> subprocess.CompletedProcess:
        """Runs a command on the manager's machine."""
        return self.manager.execute(["env", f"MUSTER_LOG=sqlite:{DATA}/muster.db", "MUSTER_CLUSTER=trial", "muster", *shlex.split(line)], seconds)

    def query(self, line: str) -> dict:
        return json.loads(self.muster(f"{line} -o json").stdout or "{}")

    def decisions(self) -> list[dict]:
        return [json.loads(line) for line in self.muster("log --since 1d -o jsonl").stdout.splitlines()]

    def machine(self, name: str) -> Machine | None:
        return next((each for each in self.machines if name in (each.name, self.engine.node(each))), None)

    @contextlib.contextmanager
    def take(self, wanted: list[Machine]):
        """Gives the first of these machines on which nobody is at work; None if there is none."""
        with self.taking:
            machine = next((each for each in wanted if each not in self.taken), None)
            self.taken |= {machine} - {None}
        try:
            yield machine
        finally:
            self.taken.discard(machine)
