"""The parts of an etcd test: a manager, agents, a writing client, delayed calls, and killed processes."""
import contextlib
import datetime
import re
import sys
import time

from etcd.agents import Members, Writer
from etcd.passage import Meeting, Passages
from fixtures.patience import PATIENCE, wait_for
from etcd.harness import EtcdMuster

DELAY = 8
WRITES_MIN = 100
TIMES = ["--heartbeat-interval", "500ms", "--lease", "2500ms", "--observation-interval", "500ms", "--observation-age-max", "2500ms",
         "--removal-delay", f"{DELAY}s", "--trust-delay", "1s", "--backoff-min", "500ms",
         "--change-limit", "5s", "--transfer-limit", "5s"]
# Longer than the lease, the removal delay and all other delays together.
AGES = DELAY + 2.5 + 8
# The measured times of a test, with the events that mark them. The first event counts.
MOMENTS = [("detected", ("nodeDown", "driftDetected")), ("decided", ("sagaStarted", "removalPlanned", "removalCancelled")),
           ("commanded", ("commandIssued",))]


class Story:
    """One etcd cluster with agents, a manager and a writing client. Use it as a context.

    `least` is the minimum number of voters. Tests in which nothing may be removed set it low, so that a removal would be
    possible.
    """

    def __init__(self, name, count=3, least=3, log=None, has_passages=False, stabilization="1s"):
        self.name, self.least, self.has_passages, self.stabilization = name, least, has_passages, stabilization
        self.etcd, self.muster, self.passages, self.ways = Members(count), EtcdMuster(log), Passages(), {}
        self.writer = Writer(self.etcd)
        self.times = []
        # Whether the test itself changes the members.
        self.is_meddled_with = False

    def __enter__(self):
        try:
            self.etcd.__enter__()
            self.muster.__enter__()
            self.writer.__enter__()
            self.opened = time.time()
            for server in self.etcd.servers:
                if self.has_passages:
                    self.ways[server.name] = self.passages.before(server)
                self.beside(server)
            wait_for("the cluster is known", lambda: self.muster.run("nodes", "--cluster", "kv", check=False).returncode == 0)
            self.muster.wait("kv", *[f"node/{server.name}=member" for server in self.etcd.servers], "group/etcd=leader")
            self.known = time.time()
            self.muster.run("configure", "--cluster", "kv", "--voters-min", str(self.least),
                            "--stabilization", self.stabilization, *TIMES)
            self.muster.wait("kv", "group/etcd=healthy")
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        self.fault()
        return self

    def fault(self):
        """The measured event happens now."""
        self.began, self.end, self.ended = time.time(), None, None

    def founding(self):
        """Measures how the servers are found, from the start of their agents."""
        self.began, self.end, self.ended = self.opened, "all members", self.known
        first = next(row["time"] for row in self.muster.journal() if row["event"] == "leaderObserved")
        self.times.append(("seen", datetime.datetime.fromisoformat(first).timestamp() - self.opened))

    def over(self, what="done"):
        """The measured event was handled."""
        self.end, self.ended = what, time.time()

    def moments(self):
        """The times from the event until it was detected, decided and commanded, from the journal, and until the end.
        """
        rows = [(datetime.datetime.fromisoformat(row["time"]).timestamp() - self.began, row["event"]) for row in self.muster.journal()]
        found = [(what, next((at for at, event in rows if at >= 0 and event in events), None)) for what, events in MOMENTS]
        if self.ended:
            found.append((self.end, self.ended - self.began))
        return [(what, at) for what, at in found if at is not None]

    def meet(self, action, text):
        """Adds shell code to the next hook for this action. Its variable `$meeting` contains the returned path."""
        place = self.etcd.folder / f"meet-{action}"
        place.with_suffix(".new").write_text(text + "\n")
        place.with_suffix(".new").rename(place)
        return place

    def begun(self):
        """The ids of all commands that agents have begun."""
        texts = [self.muster.text_of(name) for name in self.muster.agents]
        return [command for text in texts for command in re.findall(r"carries out \w+ command=(\S+)", text)]

    def __exit__(self, kind, *rest):
        if self.writer.thread.ident:
            if not kind:
                # On a busy machine, the client may be slower than the story. `check` reports too few writes.
                with contextlib.suppress(TimeoutError):
                    wait_for("enough writes", lambda: len(self.writer.acknowledged) >= WRITES_MIN)
            self.writer.__exit__()
        try:
            if not kind:
                self.check()
        except BaseException:
            kind = sys.exc_info()[0]
            raise
        finally:
            self.passages.__exit__()
            try:
                self.muster.__exit__(kind, *rest)
            finally:
                self.etcd.__exit__()

    def check(self):
        missing = self.writer.missing()
        if missing or len(self.writer.acknowledged) < WRITES_MIN:
            raise AssertionError(f"{self.name}: {len(missing)} of {len(self.writer.acknowledged)} writes are gone: {missing[:3]}")
        self.muster.run("verify")
        drifts = [row["sentence"] for row in self.muster.journal() if row["event"] == "driftDetected"]
        if drifts and not self.is_meddled_with:
            raise AssertionError(f"{self.name}: what Muster did itself is taken for others' doing: {drifts}")
        times = ", ".join(f"{what} {seconds:.1f} s" for what, seconds in self.moments() + self.times)
        print(f"{self.name}: {times or 'nothing was commanded'}; {len(self.writer.acknowledged)} writes, longest gap "
              f"{self.writer.longest:.2f} s", file=sys.stderr, flush=True)

    def beside(self, server):
        self.muster.beside(self.etcd, server, "--beat-every", "500ms", client=self.ways.get(server.name))

    def note(self, what, since):
        self.times.append((what, time.monotonic() - since))

    def lose(self, server):
        """Kills etcd and the agent of a machine at the same time."""
        self.etcd.kill(server)
        self.muster.kill_agent(server.name)

    def members(self):
        return self.etcd.voters()

    def wait_members(self, *names, seconds=PATIENCE):
        """Waits until etcd's list contains exactly these members, all as voters."""
        wait_for(f"{self.name}: the members {names}", lambda: self.members() == dict.fromkeys(names, True), seconds=seconds)

    def actions(self):
        """The issued commands in order, without repetitions.

        For some seconds after a voter was away or a leader was elected, etcd refuses changes. Such a command had no
        effect and is issued again.
        """
        return list(dict.fromkeys(self.muster.issued()))


class Deaths:
    """Kills agents during commands and restarts them. Create this object before the first request."""

    def __init__(self, story, calls, hooks):
        self.story, self.died = story, 0
        self.meetings = {action: [story.passages.expect(Meeting(action, is_done)) for is_done in (False, True)] for action in calls}
        for action in hooks:
            story.meet(action, 'kill -9 "$PPID" $$')

    def twice(self, action):
        """Kills the agent that sends the command to etcd: first before etcd receives it, then after etcd carried it
        out.
        """
        for meeting in self.meetings[action]:
            meeting.wait()
            self.story.muster.kill_agent(meeting.server.name)
            meeting.lost = True
            meeting.go.set()
            self.died += 1
            self.story.beside(meeting.server)

    def twice_here(self, action, server):
        """Kills the node's own agent while its hook runs: first together with the hook, then without it."""
        for is_last in (False, True):
            wait_for(f"{action} kills its agent", lambda: self.story.muster.agents[server.name].poll() is not None)
            self.died += 1
            if not is_last:
                self.story.meet(action, 'kill -9 "$PPID"')
            # The server may be gone now. A passage would accept a connection to it, which a stopped server does not.
            self.story.ways.pop(server.name, None)
            self.story.beside(server)

    def check(self, case):
        """Checks that no command was begun twice, even if its agent was killed."""
        begun = self.story.begun()
        case.assertGreaterEqual(len(begun), self.died)
        case.assertEqual(len(begun), len(set(begun)), "a command was carried out twice")
        # Commands that etcd did not receive were issued again only after an observation showed no effect.
        found = [row for row in self.story.muster.journal() if row["event"] == "doubtResolved" and "no effect" in row["sentence"]]
        case.assertGreaterEqual(len(found), len(self.meetings))
