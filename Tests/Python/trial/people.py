"""What operators do. They follow the manual, and they believe what Muster answers."""
import concurrent.futures
import contextlib
import math
import random
import re
import threading
import time

from trial.clients import NO_ANSWER, Clients
from trial.installation import Installation
from trial.judge import Judge
from trial.machines import Machine
from trial.risks import gives_up, gives_up_consumers

DONE, REFUSED, TIMED_OUT = 0, 6, 8
UPGRADE = """#!/bin/sh
echo "$MUSTER_NODE" >{file}.new && mv {file}.new {file}
while [ -e {file} ]; do sleep 1; done
"""


def advice_in(status: dict) -> tuple[list[str], list[str]]:
    """The problems and the notices, each on one line with its steps. Older releases have no findings."""
    if "findings" not in status:
        return [each["sentence"] for each in status.get("problems", [])], [each["sentence"] for each in status.get("notices", [])]
    problems, notices = [], []
    for finding in status["findings"]:
        line = "; ".join([finding["cause"], *(each["sentence"] for each in finding["effects"] + finding["actions"])])
        (notices if finding["severity"] == "notice" else problems).append(line)
    return problems, notices


class Person:
    def __init__(self, name: str, installation: Installation, judge: Judge, clients: Clients, chance: random.Random, is_over: threading.Event):
        self.name, self.installation, self.judge, self.clients, self.chance, self.is_over = name, installation, judge, clients, chance, is_over
        self.engine = installation.engine

    def run(self) -> None:
        while not self.is_over.wait(self.chance.uniform(3, 15)):
            actions = [self.restart, self.restart, self.long_work, self.upgrade, self.remove_by_hand]
            if not self.judge.is_only_observing:
                actions += [self.add, self.add, self.remove, self.follow_advice, self.follow_advice]
                actions += [getattr(self, each) for each in self.engine.requests]
            self.chance.choice(actions)()

    def tell(self, text: str) -> None:
        self.installation.timeline.note("person", f"{self.name} {text}")

    def muster(self, line: str, seconds: float = 90) -> int:
        done = self.installation.muster(f"{line} --as {self.name}", seconds)
        self.tell(f"runs `{line}`: exit {done.returncode}: {(done.stdout or done.stderr).strip().partition(chr(10))[0]}")
        return done.returncode

    def shuffled(self, are_members: bool) -> list[Machine]:
        voters = {name for group in list(self.judge.groups.values()) for name in group.voters}
        machines = [each for each in self.installation.machines if (each.name in voters) == are_members]
        return self.chance.sample(machines, len(machines))

    def nodes(self, are_members: bool) -> list[str]:
        return [self.engine.node(each) for each in self.shuffled(are_members)]

    def add(self) -> None:
        for node in self.nodes(are_members=False)[:1]:
            self.muster(f"add {node} --timeout 10s")

    def remove(self) -> None:
        for node in self.nodes(are_members=True)[:1]:
            self.muster(f"remove {node} --timeout 10s")

    def replace(self) -> None:
        for old, new in list(zip(self.nodes(are_members=True), self.nodes(are_members=False), strict=False))[:1]:
            self.muster(f"replace {old} --with {new} --timeout 10s")

    def transfer(self) -> None:
        for node in self.nodes(are_members=True)[:1]:
            self.muster(f"transfer {next(iter(self.judge.groups), '')} {node} --timeout 10s")

    def drain(self) -> None:
        with self.installation.take(self.shuffled(are_members=True)) as machine:
            if machine:
                self.muster(f"drain {self.engine.node(machine)} --timeout 10s")
                self.end_drain(self.engine.node(machine))

    def end_drain(self, node: str) -> None:
        self.is_over.wait(self.chance.uniform(10, 50))
        self.insist(f"release {node}")

    def remove_by_hand(self) -> None:
        """A careful person does this only to a whole group of more than three, while nothing else happens."""
        members = self.shuffled(are_members=True)
        if len(members) <= 3 or not self.judge.whole_since or self.installation.taken:
            return
        with self.installation.take(members) as machine, contextlib.suppress(*NO_ANSWER):
            if machine is None or any(store.home and store.home[0] is machine for store in self.clients.stores):
                return
            self.tell(f"removes {machine} with the engine's own tool")
            try:
                self.judge.changed_by_hand = math.inf
                self.engine.remove_by_hand(machine)
            finally:
                self.judge.changed_by_hand = time.monotonic()

    def restart(self) -> None:
        """One restart, as soon as it is permitted or late."""
        with self.permit(self.new_name()) as machine:
            if machine:
                self.is_over.wait(self.chance.choice((0, 0, 25)))
                self.stop_and_start(machine)

    def long_work(self) -> None:
        """A stop that comes late, and a second one."""
        with self.permit(self.new_name()) as machine:
            if not machine:
                return
            self.is_over.wait(self.chance.uniform(5, 30))
            if self.chance.random() < 0.5:
                self.stop_and_start(machine, is_last=False)
            self.stop_and_start(machine)

    def new_name(self) -> str:
        return f"work-{self.chance.randrange(10**6)}"

    def repair(self, advised: str) -> None:
        """A restart with the permit that `status` has advised."""
        node = advised.split()[1]
        options = "--already-down --reason crash" * ("--already-down" in advised)
        with self.permit("repair", options, [self.installation.machine(node)]) as machine:
            if machine:
                self.stop_and_start(machine)

    def upgrade(self) -> None:
        """`muster upgrade` of two nodes. Its program names the node in a file, and waits until this person has restarted it."""
        manager = self.installation.manager
        manager.write(f"/etc/muster/upgrade-{self.name}", UPGRADE.format(file=f"/var/log/upgrade-{self.name}"), 0o755)
        wish = manager.logs / f"upgrade-{self.name}"
        with self.installation.take(self.shuffled(True)) as first, self.installation.take(self.shuffled(True)) as second:
            nodes = [self.engine.node(each) for each in (first, second) if each]
            if not nodes:
                return
            name = f"u{self.chance.randrange(10**6)}"
            line = f"upgrade {' '.join(nodes)} --id {name} --run /etc/muster/upgrade-{self.name} --timeout 1m --settle 3s"
            with concurrent.futures.ThreadPoolExecutor() as pool:
                run = pool.submit(self.muster, line, 240)
                while not run.done():
                    time.sleep(0.2)
                    if wish.exists():
                        machine = self.installation.machine(wish.read_text().strip())
                        self.judge.note_permit(machine.name, time.monotonic() - 5)
                        self.stop_and_start(machine)
                        wish.unlink()
            # An upgrade that has stopped keeps its permit.
            if run.result():
                self.end_unused_permits(name)

    def insist(self, line: str) -> None:
        """Repeats a request while the manager does not answer."""
        for _ in range(20):
            if self.muster(f"{line} --timeout 20s") in (DONE, REFUSED):
                return

    @contextlib.contextmanager
    def permit(self, name: str, options: str = "", among: list[Machine] | None = None):
        """Gives a machine whose server Muster has permitted to stop, and finishes the permit afterwards. None after a refusal."""
        with self.installation.take(among or self.shuffled(are_members=True)) as machine:
            asked = time.monotonic()
            if not machine or self.muster(f"permit {self.engine.node(machine)} --name {name} {options} --for 4m --timeout 30s"):
                yield None
                return
            self.judge.note_permit(machine.name, asked)
            yield machine
        self.insist(f"finish {self.engine.node(machine)} --name {name} --settle 3s --no-wait")

    def stop_and_start(self, machine: Machine, is_last: bool = True) -> None:
        seconds, reboots = self.chance.choice((0, 5, 20)), self.chance.random() < 0.5
        self.tell(f"{'shuts down' if reboots else 'stops the server of'} {machine} for {seconds} s")
        machine.shell(f"systemctl stop {self.engine.units}" + " agent" * reboots)
        if reboots:
            machine.power_off()
        self.is_over.wait(seconds)
        if is_last:
            self.judge.permitted.pop(machine.name, None)
        if reboots:
            machine.boot()
        else:
            machine.shell(f"systemctl start {self.engine.units}")

    def follow_advice(self) -> None:
        problems, notices = advice_in(self.installation.query("status"))
        # While faults last, the later advice would be outdated before its turn.
        for problem in problems[:None if self.is_over.is_set() else 3]:
            self.follow(problem)
        for notice in notices:
            # Data is given up only in the end, when no disk returns any more.
            if "--risk-group" in notice and problems and self.is_over.is_set():
                self.follow(notice)
            elif kept := re.match(r"([^:]+): its old data is kept.* delete the folder (\S+/muster-aside/\d+)$", notice):
                self.tell(f"reads, and does: {notice}")
                for machine in filter(None, map(self.installation.machine, kept[1].split())):
                    machine.shell(f"rm -rf {kept[2]}")
            else:
                self.use_engine(notice)

    def end_unused_permits(self, word: str = "") -> bool:
        """Runs the release that `status` advises for each permit whose owner has ended the work. Returns whether there was one."""
        _, notices = advice_in(self.installation.query("status"))
        lines = re.findall(r"will not stop \S+ any more, run `muster (release [^`]+)`", " ".join(each for each in notices if word in each))
        for line in lines:
            self.insist(line)
        return bool(lines)

    def use_engine(self, sentence: str) -> bool:
        with contextlib.suppress(*NO_ANSWER):
            if self.delete_remains(sentence) | self.engine.follow(sentence):
                self.tell(f"reads, and does: {sentence}")
                return True
        return False

    def delete_remains(self, sentence: str) -> bool:
        """Deletes the queues that the advice names. The judge still looks for the writes of those that no client has deleted."""
        again = re.findall(r"if a client was deleting the queue (\w+), delete it again at the broker ([\w@]+)", sentence)
        named = [(name, node) for name, node in again if name in self.installation.deleted]
        named += re.findall(r"it has no messages; delete (\w+) at the broker ([\w@]+)", sentence)
        for name, node in named:
            self.engine.delete(self.installation.machine(node), name)
        return bool(named)

    def follow(self, sentence: str) -> None:
        """Runs the first request of an advice as it is written, or else the restart that it names."""
        if self.use_engine(sentence):
            return
        if found := re.search(r"the broker (\S+) .* queues of its own, such as ([^;]+);", sentence):
            self.tell(f"reads, and does: {sentence}")
            self.empty_and_delete(self.installation.machine(found[1]), found[2].split())
            return
        if found := re.search(r"(\w+@\w+): [^;]* may not know, such as ([^;]+);.* `(touch [^`]+)`", sentence):
            if self.is_over.is_set():
                self.tell(f"reads, and does: {sentence}")
                peers = re.search(r"all brokers except (.+?)\. Then", sentence)
                self.start_apart(self.installation.machine(found[1]), found[3], found[2].split(), peers[1].split() if peers else [])
            return
        if found := re.search(r"(\w+@\w+): [^;]* index of the classic queue (\w+) .*? move only the folder (\S+)", sentence):
            self.tell(f"reads, and does: {sentence}")
            self.give_up_folder(self.installation.machine(found[1]), found[2], found[3])
            return
        if self.is_over.is_set() and self.start_stopped(sentence):
            return
        for line in re.findall(r"`muster ([^`]+)`", sentence):
            line = line.replace("NODE", next(iter(self.nodes(are_members=False)), "NODE"))
            if line.split()[0] in ("node", "nodes", "why", "changes", "groups", "removals", "doctor", "log", "placement", "managers", "manager"):
                continue
            self.tell(f"reads: {sentence}")
            if "--risk-" in line:
                line = line.replace("NAME", next(iter(reversed(re.findall(r"\b(?:single|replicated|stream|transient)\d+", sentence))), "NAME"))
            if line.startswith("permit "):
                self.repair(line)
                return
            self.run_advised(line, sentence)
            if line.startswith("drain ") and not self.is_over.is_set():
                self.end_drain(line.split()[1])
            return
        # Faults that still last would undo work on a machine.
        if self.is_over.is_set() and (step := re.search(r"(?<!do not )\b(re)?start (it|its|the)\b[^;]*", sentence)):
            self.work_on_machine(sentence, step[0])

    def run_advised(self, line: str, advice: str) -> None:
        """Runs a request, and notes which writes it has given up. A refused request gives up nothing."""
        code = self.muster(f"{line} --timeout 10s")
        if code not in (DONE, TIMED_OUT):
            return
        for store in list(self.clients.stores):
            store.are_consumers_given_up |= gives_up_consumers(line, store.name, advice)
            if gives_up(line, store.name, advice):
                store.risked_until = time.monotonic() if code == DONE else math.inf

    def give_up_folder(self, machine: Machine, name: str, folder: str) -> None:
        """A fault has damaged the only copy of this store."""
        for store in self.clients.stores:
            store.is_given_up |= store.name == name
        machine.shell(f"systemctl stop {self.engine.units}; mv {folder} $(mktemp -d); systemctl start {self.engine.units}")

    def start_stopped(self, sentence: str) -> bool:
        """The first step after the loss of a majority. Returns whether it has brought a server back."""
        step = re.search(r"; start ((?:[\w@-]+\d )+)again", sentence)
        named = map(self.installation.machine, step[1].split() if step else ())
        stopped = [each for each in named if each and not each.processes(self.engine.program)]
        for machine in stopped:
            self.tell(f"reads: {sentence}; and starts the server of {machine}")
            machine.shell(f"systemctl start {self.engine.units}")
            time.sleep(2)
        return any(each.processes(self.engine.program) for each in stopped)

    def start_apart(self, machine: Machine, permission: str, names: list[str], peers: list[str]) -> None:
        """Starts a server that reaches only these peers. Without any, it fetches the data that only this server may have."""
        side = [machine, *map(self.installation.machine, peers)]
        waiting = [each for each in self.clients.stores if each.name in names]
        with self.engine.room.partition(machine, [each for each in self.engine.machines if each not in side], False):
            machine.shell(f"{permission}; systemctl restart {self.engine.units}")
            deadline = time.monotonic() + 120
            while waiting and time.monotonic() < deadline:
                time.sleep(5)
                with contextlib.suppress(*NO_ANSWER):
                    waiting[-1].is_given_up |= {*waiting[-1].keys} <= self.engine.read(machine, waiting[-1].name) and not peers
                    waiting.pop()

    def empty_and_delete(self, machine: Machine, names: list[str]) -> None:
        """A store that lacks acknowledged writes stays for the judge."""
        for name in names:
            with contextlib.suppress(*NO_ANSWER):
                for store in [each for each in self.clients.stores if each.name == name]:
                    store.is_given_up |= {*store.keys} <= self.engine.read(machine, name)
                self.engine.delete(machine, name)

    def work_on_machine(self, sentence: str, step: str) -> None:
        named = (self.installation.machine(word) for word in re.findall(r"[\w@-]+", sentence))
        if machine := next(filter(None, named), None):
            units = "agent" if re.search("agent|process|right one", step) else self.engine.units
            if re.search("agents? and (its )?server", step):
                units += f" {self.engine.units}"
            # A restart in place of a start would end a slow start again and again.
            verb = "start" if step == "start it" else "restart"
            self.tell(f"reads: {sentence}; and {verb}s {units} on {machine}")
            machine.shell(f"systemctl {verb} {units}")
