"""Lets people, faults and clients work on a real engine under Muster's care, all at random, and judges the outcome by the engine."""
import argparse
import datetime
import pathlib
import random
import shutil
import signal
import sys
import tempfile
import threading
import time
import traceback

from fixtures.built import ROOT
from fixtures.patience import wait_for

from trial import machines
from trial.clients import Clients
from trial.engines import ENGINES
from trial.faults import Faults, choose_kinds
from trial.installation import Installation
from trial.judge import Judge
from trial.people import Person
from trial.timeline import Timeline

# The decisions that the timeline shows.
SHOWN = ("commandIssued", "sagaStarted", "sagaStalled", "nodeJoined", "nodeRemoved", "nodeDown", "nodeReleased")
# After the faults, the cluster has this many seconds to become well. The advice is followed when it has been the same for a while.
CALMING, WAIT_BEFORE_ADVICE = 330, 25
# The most seconds that a trial may need beside those of its faults.
OVERTIME = 1000


class Trial:
    def __init__(self, arguments: argparse.Namespace, room: machines.Room):
        self.seed, self.seconds = arguments.seed, arguments.minutes * 60
        self.timeline = Timeline(room.logs / "timeline.txt")
        self.installation = Installation(ENGINES[arguments.engine], room, self.timeline, self.chance("set-up"))
        self.judge, self.clients = Judge(self.installation), Clients(self.installation, self.chance("clients"))
        self.faults_end, self.writes_end, self.watch_ends = threading.Event(), threading.Event(), threading.Event()

    def chance(self, purpose: str) -> random.Random:
        """Each actor has its own numbers, so that its choices depend little on the speed of the others."""
        return random.Random(f"{self.seed} {purpose}")

    def person(self, name: str) -> Person:
        return Person(name, self.installation, self.judge, self.clients, self.chance(name), self.faults_end)

    def begin(self, work, *arguments) -> threading.Thread:
        def guarded():
            try:
                work(*arguments)
            except TimeoutError as error:
                self.judge.find(f"the trial cannot go on: {error}")
            except Exception:  # noqa: BLE001 - a trial with a dead actor must not pass
                self.judge.find(f"the trial itself has failed: {traceback.format_exc()}")
        thread = threading.Thread(target=guarded, daemon=True)
        thread.start()
        return thread

    def run_within_limit(self) -> None:
        thread = self.begin(self.run)
        thread.join(self.seconds + OVERTIME)
        if thread.is_alive():
            self.judge.find(f"the trial has not ended within {self.seconds + OVERTIME:.0f} s")
        for end in (self.faults_end, self.writes_end, self.watch_ends):
            end.set()

    def run(self) -> None:
        self.installation.start()
        wait_for("the founders have formed their cluster", self.installation.engine.has_formed, every=2)
        wait_for("the clients have their data", self.clients.fill, every=1)
        self.begin(self.judge.watch, self.watch_ends)
        wait_for("Muster knows the founders", lambda: self.judge.whole_since and self.members() >= 3, every=2)
        writers = [self.begin(self.clients.keep_writing, self.writes_end, self.judge.note_attempt),
                   self.begin(self.clients.come_and_go, self.writes_end), self.begin(self.clients.keep_consuming, self.writes_end)]
        self.disturb()
        self.timeline.note("fault", "all faults have ended")
        if not self.judge.findings:
            self.calm_down()
        self.writes_end.set()
        for thread in writers:
            thread.join()
        if not self.judge.findings:
            self.judge.check_stores_accept_writes(self.clients)
            self.judge.check_journal()
        self.judge.check_writes(self.clients)
        self.judge.check_consumers(self.clients)
        self.judge.check_foreign_files()

    def members(self) -> int:
        return sum(each["members"] for each in self.installation.query("status").get("clusters", []))

    def disturb(self) -> None:
        kinds = choose_kinds(self.chance("kinds"))
        self.timeline.note("set-up", f"the faults are {', '.join(kinds)}")
        faults = [Faults(self.installation, self.judge, self.clients, kinds, self.chance(f"faults {number}"), self.faults_end) for number in range(2)]
        actors = [self.person("one"), self.person("two"), *faults]
        threads, began = [self.begin(each.run) for each in actors], time.monotonic()
        while time.monotonic() - began < self.seconds and not self.judge.findings:
            time.sleep(1)
            if self.judge.is_only_observing and time.monotonic() - began > min(self.seconds / 6, 40):
                self.judge.is_only_observing = False
                self.installation.let_muster_act()
        self.faults_end.set()
        for thread in threads:
            thread.join()

    def calm_down(self) -> None:
        """`muster status` has to become well, by itself or by its advice, and the engine has to be whole then."""
        person, end = self.person("three"), time.monotonic() + CALMING
        well_since, advised = None, time.monotonic()
        while time.monotonic() < end or well_since:
            status, now = self.installation.query("status"), time.monotonic()
            # A change may wait for a quarter of an hour, for example until an unstable node counts again.
            is_busy = any(each["changes"] or each["removals"] for each in status.get("clusters", []))
            well_since = (well_since or now) if status.get("isWell") and not (is_busy and now < end - CALMING / 2) else None
            if well_since and not is_busy:
                self.clients.end_risks()
            if well_since and self.judge.last_whole > well_since and now - well_since > 10:
                return
            # While somebody has a permit, the absence of that server is planned, and only a notice.
            if well_since and now - well_since > 20 and person.end_unused_permits():
                well_since = None
            if well_since and now - well_since > 60:
                self.judge.find(f"status is well, but the engine is not whole: {self.judge.broken}; away: {' '.join(self.judge.away_since)}")
                return
            if not well_since and now - advised > WAIT_BEFORE_ADVICE:
                person.follow_advice()
                advised = time.monotonic()
            time.sleep(2)
        sentences = " | ".join(each["sentence"] for each in status.get("problems", []))
        self.judge.find(f"status does not become well, and the engine is {'' if self.judge.whole_since else 'not '}whole: {sentences}")

    def keep_evidence(self) -> None:
        for decision in self.installation.decisions():
            if decision["event"] in SHOWN:
                self.timeline.note("muster", decision["sentence"], datetime.datetime.fromisoformat(decision["time"]).timestamp())
        self.timeline.sort_file()
        for command in ("status", "nodes", "groups", "changes", "log --since 1d"):
            (self.installation.room.logs / f"{command.split()[0]}.txt").write_text(self.installation.muster(command).stdout)
        self.installation.manager.power_off()
        shutil.copytree(self.installation.manager.disk.folder, self.installation.room.logs / "log")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("muster", type=lambda text: pathlib.Path(text).resolve(), help="the built program")
    parser.add_argument("engine", choices=ENGINES)
    parser.add_argument("--seed", type=int, required=True)
    parser.add_argument("--minutes", type=float, default=3, help="how long the faults last")
    parser.add_argument("--logs", type=pathlib.Path, help="a new folder for the logs; without it, they are kept only after a failure")
    arguments = parser.parse_args()
    machines.enter_namespaces()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    logs = arguments.logs or pathlib.Path(tempfile.mkdtemp(prefix="muster-trial-"))
    (logs / "room").mkdir(parents=True)
    trial = Trial(arguments, machines.Room(arguments.muster, ROOT / "packaging", logs.resolve() / "room", logs.resolve()))
    trial.run_within_limit()
    trial.keep_evidence()
    timeline, writes = trial.timeline, sum(len(store.keys) for store in trial.clients.stores)
    print(f"{arguments.engine}, seed {arguments.seed}: {time.time() - timeline.began:.0f} s, {timeline.count('fault')} faults, "
          f"{timeline.count('person')} actions of people, {timeline.count('engine')} changes of voters, {writes} acknowledged writes")
    trial.judge.excuse_open_cases()
    print(trial.judge.tally)
    if trial.judge.findings:
        print(timeline.screen(until=trial.judge.findings[0][0]), *(f"FAILED: {text}" for _, text in trial.judge.findings), f"The logs are in {logs}.", sep="\n")
        return 1
    if not arguments.logs:
        machines.run(f"umount --lazy {logs}/room")
        shutil.rmtree(logs)
    return 0


if __name__ == "__main__":
    sys.exit(main())
