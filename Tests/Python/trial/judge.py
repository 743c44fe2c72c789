"""Judges a trial by what the engine, its processes and its clients show. It knows none of Muster's rules."""
import collections
import threading
import time
from collections.abc import Callable
from typing import TypeVar

from trial.clients import NO_ANSWER, Clients, Store
from trial.engines.base import Group, Unavailable
from trial.installation import Installation
from trial.machines import Disk, Machine
from trial.outage import FAILURES_MIN, Outage
from trial.tally import Tally

# Muster need not know of a fault that is younger than this many seconds.
GRACE = 15
# The pairs of machines between which no packet passes, in both orders.
Cuts = set[tuple[str, str]]
Answer = TypeVar("Answer")


def has_majority(voters: tuple[str, ...], away: set[str], cuts: Cuts) -> bool:
    """Whether one of the voters reaches a majority, and so can be elected."""
    present = [each for each in voters if each not in away]
    return any(2 * sum((candidate, each) not in cuts for each in present) > len(voters) for candidate in present)


def takes_majority(voters: tuple[str, ...], machine: str, away: set[str], cuts: Cuts) -> bool:
    """A group of one or two pauses during a stop, and the answer says so."""
    return len(voters) > 2 and has_majority(voters, away - {machine}, cuts) and not has_majority(voters, away | {machine}, cuts)


def describe_faults(away: set[str], cuts: Cuts) -> str:
    absences = [f"{' '.join(sorted(away))} are away or may stop"] if away else []
    links = [f"{one} does not reach {other}" for one, other in sorted(cuts) if one < other and away.isdisjoint((one, other))]
    return ", and ".join(absences + links)


class Judge:
    def __init__(self, installation: Installation):
        self.installation, self.engine = installation, installation.engine
        self.findings: list[tuple[float, str]] = []
        # The latest voters of each group, and since when all groups have been whole.
        self.groups: dict[str, Group] = {}
        self.whole_since: float | None = None
        self.last_whole = 0.0
        # The groups that were not whole at the latest look.
        self.broken: dict[str, Group] = {}
        # When each group was last seen with a leader.
        self.last_led: dict[str, float] = {}
        # Since when each server has been ended, frozen or cut off.
        self.away_since: dict[str, float] = {}
        # The disk on which each server has last run.
        self.last_disk: dict[str, Disk] = {}
        # The machines that somebody may stop at any moment, with the time of the permit.
        self.permitted: dict[str, float] = {}
        # The running servers that a hook has stopped and that are not judged yet: when, which others were away, and which links were cut.
        self.stopped: dict[str, tuple[float, set[str], Cuts]] = {}
        # For each group without a leader, the permits that would take the majority of its last known voters.
        self.doubtful_permits: dict[str, list[tuple[str, set[str], Cuts]]] = {}
        # When a person has last changed members by hand.
        self.changed_by_hand = -1e9
        self.is_only_observing = True
        # For each store, the latest failed writes that have no excuse.
        self.outages: dict[str, Outage] = collections.defaultdict(Outage)
        self.tally = Tally()

    def find(self, text: str) -> None:
        self.installation.timeline.note("JUDGE", text)
        self.findings.append((time.time(), text))

    def watch(self, is_over: threading.Event) -> None:
        while not is_over.wait(1):
            self.look_at_stops()
            self.look_at_processes()
            try:
                groups = self.engine.groups()
            except NO_ANSWER:
                groups = {}
            for name, group in groups.items():
                if group.voters and name not in self.installation.deleted:
                    self.compare(name, group)
            if groups:
                self.groups = {name: group for name, group in self.groups.items() if name in groups and name not in self.installation.deleted}
            now = time.monotonic()
            self.broken = {name: group for name, group in groups.items() if not group.is_whole or self.away_since.keys() & group.voters}
            is_whole = groups and not self.broken
            self.whole_since, self.last_whole = (self.whole_since or now, now) if is_whole else (None, self.last_whole)

    def known_away(self, at: float) -> set[str]:
        """The servers that Muster could not count on at that time."""
        failed = {name for name, since in list(self.away_since.items()) if since < at - GRACE}
        return failed | {name for name, since in list(self.permitted.items()) if since < at}

    def known_cuts(self, at: float) -> Cuts:
        """The links that are still cut, and that Muster could not count on at that time."""
        return {pair for pair, since in list(self.installation.room.cut_since.items()) if since < at - self.engine.link_grace}

    def look_at_stops(self) -> None:
        now = time.monotonic()
        for machine in self.installation.machines:
            if (sign := machine.logs / "stopped-by-hook").exists():
                at = now - (time.time() - sign.stat().st_mtime)
                sign.unlink()
                if machine.name not in self.away_since:
                    self.installation.timeline.note("muster", f"a hook stops the server of {machine}")
                    self.stopped[machine.name] = now, self.known_away(at), self.known_cuts(at)
        for name, (since, away, cuts) in list(self.stopped.items()):
            # The server may have left its groups just before, and an election may hide that for a while.
            if since < now - GRACE:
                del self.stopped[name]
                # A server with a wrong disk runs but does not vote, so its group may have had no majority before the stop.
                working = {each: group for each, group in self.groups.items() if self.last_led[each] > since - GRACE or group.is_left_after_stop}
                self.check_majorities(working, name, away & {*self.away_since, *self.permitted}, cuts & self.known_cuts(now), "was stopped by Muster")
                self.tally.count("stops by hooks", cases=len(working))
                self.tally.count("stops by hooks", "no leader", len(self.groups) - len(working))

    def look_at_processes(self) -> None:
        now = time.monotonic()
        for machine in self.installation.machines:
            if runs := machine.runs(self.engine.program):
                self.last_disk[machine.name] = machine.disk
            if runs and not machine.cut_off_since:
                self.away_since.pop(machine.name, None)
            else:
                self.away_since.setdefault(machine.name, now)

    def compare(self, name: str, group: Group) -> None:
        before, now = self.groups.get(name), time.monotonic()
        # A change has happened since the previous look. An election can hide it for a while.
        changed = max(self.last_led.get(name, now), now - GRACE)
        self.last_led[name], self.groups[name] = now, group
        for permit in self.doubtful_permits.pop(name, []):
            self.check_majorities({name: group}, *permit, "may stop")
            self.tally.count("permits")
        if not before or group.is_internal:
            return
        if self.is_only_observing and {*before.learners} != {*group.learners} and now - self.changed_by_hand >= GRACE:
            self.find(f"Muster only observes, but the learners of {name} have changed from {before.learners} to {group.learners}")
        if sorted(before.voters) == sorted(group.voters):
            return
        change = f"the voters of {name} have changed from {' '.join(sorted(before.voters))} to {' '.join(sorted(group.voters))}"
        self.installation.timeline.note("engine", change)
        away, cuts = self.known_away(changed), self.known_cuts(changed)
        if now - self.changed_by_hand < GRACE:
            self.tally.count("changes of voters", "changed by hand")
            return
        self.tally.count("changes of voters")
        if self.is_only_observing and not self.engine.reconciles:
            self.find(f"Muster only observes, but {change}")
        elif has_majority(before.voters, away, cuts) and not has_majority(group.voters, away, cuts):
            self.find(f"{change}, which takes its majority: {describe_faults(away, cuts)}")

    def note_permit(self, machine: str, asked: float) -> None:
        """Muster has just permitted the stop of this machine's server."""
        away, cuts = self.known_away(asked) | self.permitted.keys(), self.known_cuts(asked)
        self.permitted[machine] = time.monotonic()
        # The voters may have changed just before the answer.
        time.sleep(3)
        # If the server has not run since its disk was lost, the machine has no vote that a stop could take.
        if any(self.last_disk.get(machine) is not each.disk for each in self.installation.machines if each.name == machine):
            self.tally.count("permits", "lost disk", len(self.groups))
            return
        for name, group in list(self.groups.items()):
            if self.last_led[name] >= asked:
                self.check_majorities({name: group}, machine, away, cuts, "may stop")
            elif takes_majority(group.voters, machine, away, cuts):
                # The voters may have changed just before the group lost its leader. The next leader tells.
                self.doubtful_permits.setdefault(name, []).append((machine, away, cuts))
                continue
            self.tally.count("permits")

    def excuse_open_cases(self) -> None:
        """Counts the cases that still wait for evidence at the end of the trial."""
        self.tally.count("permits", "no leader", sum(map(len, self.doubtful_permits.values())))
        self.tally.count("stops by hooks", "too recent", len(self.stopped) * len(self.groups))

    def check_majorities(self, groups: dict[str, Group], machine: str, away: set[str], cuts: Cuts, what: str) -> None:
        for name, group in groups.items():
            if takes_majority(group.voters, machine, away, cuts):
                self.find(f"{machine} {what}, which takes the majority of {name}: its voters are {' '.join(sorted(group.voters))}, "
                          f"and {describe_faults(away, cuts)}")

    def note_attempt(self, store: Store, error: Exception | None) -> None:
        """A client has tried to write. Without an error, the write was acknowledged."""
        excuse = self.excuse_for_failed_write(store) if error else None
        self.tally.count("attempts to write", excuse)
        outage = self.outages[store.name]
        if error is None or excuse:
            outage.end()
            return
        outage.note_failure(time.monotonic())
        if outage.is_lasting:
            self.find(f"{store.name} has accepted no write for {outage.seconds:.0f} s, although the engine is whole: {error}")
            outage.end()

    def excuse_for_failed_write(self, store: Store) -> str | None:
        # The engine has to serve without Muster, so a fault of the manager is no excuse.
        if self.installation.faulty - {self.installation.manager}:
            return "during a fault"
        if not self.whole_since:
            return "engine not whole"
        return store.excuse_for_absence

    def check_stores_accept_writes(self, clients: Clients) -> None:
        """Call it after the faults, when the status is well."""
        for store in clients.stores:
            self.tally.count("stores at the end", store.excuse_for_absence)
            if store.excuse_for_absence:
                continue
            errors = set()
            for _ in range(FAILURES_MIN):
                try:
                    clients.write(store)
                    break
                except NO_ANSWER as error:
                    errors.add(str(error))
                time.sleep(2)
            else:
                self.find(f"status is well, but {store.name} accepts no write: {'; '.join(sorted(errors))}")

    def check_writes(self, clients: Clients) -> None:
        for store in clients.stores:
            owed = set() if store.is_excused else store.owed_keys
            self.tally.count("acknowledged writes", cases=len(owed))
            self.tally.count("acknowledged writes", store.excuse_for_absence or "risk accepted", len(store.keys) - len(owed))
            if not owed:
                continue
            try:
                missing = owed - self.ask(self.engine.read, clients, store.name)
            except NO_ANSWER as error:
                self.find(f"{store.name} cannot be read: {error}")
                continue
            if not missing:
                continue
            age = time.monotonic() - min(store.keys[key] for key in missing)
            self.find(f"{store.name} has lost {len(missing)} of {len(store.keys)} acknowledged writes, the first {age:.0f} s ago")

    def check_consumers(self, clients: Clients) -> None:
        for store in clients.stores:
            if not store.positions:
                continue
            self.tally.count("consumers", store.excuse_for_consumers, len(store.positions))
            if store.excuse_for_consumers:
                continue
            try:
                harms = store.harms_to_consumers(self.ask(self.engine.positions, clients, store.name))
            except NO_ANSWER as error:
                harms = [f"the consumers of {store.name} do not answer: {error}"]
            for harm in harms:
                self.find(harm)

    def ask(self, question: Callable[[Machine, str], Answer], clients: Clients, store: str) -> Answer:
        """Some servers are no members, and a leader may just be elected."""
        errors = set()
        for _ in range(11):
            try:
                return question(clients.server(), store)
            except NO_ANSWER as error:
                errors.add(str(error))
            time.sleep(2)
        raise Unavailable("; ".join(sorted(errors)))

    def check_foreign_files(self) -> None:
        for machine in self.installation.machines:
            try:
                machine.disk.neighbours.check()
            except AssertionError as error:
                self.find(f"{machine}: {error}")

    def check_journal(self) -> None:
        verdict = self.installation.muster("verify", 600)
        if verdict.returncode:
            self.find(f"the journal does not verify: {verdict.stdout} {verdict.stderr}")
        for _ in range(8):
            before = self.installation.query("status").get("lastDecision")
            time.sleep(12)
            if before == self.installation.query("status").get("lastDecision"):
                return
        self.find("the journal does not come to rest")
