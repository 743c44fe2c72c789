"""Tests the installed hooks with real servers of ZooKeeper and NATS, and with the settings of their guides."""
import contextlib
import itertools
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import threading
import unittest
import warnings

import pytest
from fixtures import released, status_answer
from fixtures.built import MUSTER
from fixtures.neighbours import Neighbours
from fixtures.patience import PATIENCE, free_ports, wait_for
from fixtures.scratch import scratch_folder

from agent.ordinary_stores import PASSWORD, ROOT, Nats, ZooKeeper

# The setting `stop`. It ends the server that the hooks have started, or else that of a founder.
STOP = """for number in $(cat "$MUSTER_STATE/lock" "$MUSTER_DATA/../pid" 2>/dev/null); do
    if grep -qzxF "MUSTER_DATA=$MUSTER_DATA" "/proc/$number/environ" 2>/dev/null; then kill "$number"; fi
done
"""
# The last release whose servers got a copy of the operator's settings.
RELEASE_WITH_COPIES = released.RELEASES[4]


class Node:
    def __init__(self, folder, name):
        self.name, self.home, self.port = name, folder / name, free_ports(3, in_a_row=True)[0]
        self.data, self.address = self.home / "data", f"127.0.0.1:{self.port}"
        self.agent = self.server = None
        # What a founder has beside the common settings.
        self.own_settings = ""

    def processes(self):
        """Its server and its hooks."""
        for path in pathlib.Path("/proc").glob("[0-9]*/environ"):
            with contextlib.suppress(OSError):
                if f"MUSTER_DATA={self.data}".encode() in path.read_bytes().split(b"\0"):
                    yield int(path.parent.name)

    def kill(self):
        if self.agent:
            self.agent.kill()
            self.agent.wait()
        self.kill_server()

    def kill_server(self):
        while numbers := list(self.processes()):
            with contextlib.suppress(ProcessLookupError):
                os.kill(numbers[0], signal.SIGKILL)


def eventually(what, action):
    """The result of an action that fails while a group has no leader."""
    def attempt():
        with contextlib.suppress(Exception):
            return [action()]
    return wait_for(what, attempt, every=0.5)[0]


class Servers:
    """Real servers with the installed hooks, their agents and a manager."""

    def run(self, result=None):
        """The logs of a test that fails are printed while its servers still run."""
        name = self._testMethodName
        setattr(self, name, self.explained()(getattr(self, name)))
        return super().run(result)

    def setUp(self):
        # kazoo leaves the sockets of lost servers to the collector.
        warnings.simplefilter("ignore", ResourceWarning)
        self.folder = self.enterContext(scratch_folder("muster-store-"))
        self.engine, self.neighbours, self.nodes = self.kind(self.folder), Neighbours(self.folder), {}
        subprocess.run([ROOT / "packaging/install", MUSTER, self.folder / "root"], check=True, capture_output=True)
        self.hooks = self.folder / "root/usr/share/muster/hooks" / self.engine.name
        (self.folder / "stop").write_text(STOP)
        stop = f"sh {self.folder}/stop"
        (self.hooks / "settings").write_text(f"{self.engine.settings}ports = 0 1 2\nprogram = {self.engine.program}\nstop = {stop}\n")
        (self.hooks / "settings").chmod(0o644)
        self.environment = os.environ | {"MUSTER_LOG": f"sqlite:{self.folder}/log.db", "MUSTER_CLUSTER": "c", "TMPDIR": str(self.folder)}

    def edit_common(self, old, new):
        """Changes the operator's file, and the settings of the founders that start from now on."""
        self.assertIn(old, self.engine.common)
        self.engine.common = self.engine.common.replace(old, new)
        (self.folder / "common.conf").write_text(self.engine.common)

    @contextlib.contextmanager
    def released_hooks(self):
        """The hooks of an earlier release are installed meanwhile. Agents have to be started again after each change."""
        present = self.hooks.rename(self.folder / "present-hooks")
        archive = subprocess.check_output(["git", "archive", RELEASE_WITH_COPIES, "packaging/hooks"], cwd=ROOT)
        subprocess.run(["tar", "-x", "--no-same-owner"], cwd=self.folder, input=archive, check=True)
        shutil.copytree(self.folder / "packaging/hooks" / self.engine.name, self.hooks)
        shutil.copy(present / "settings", self.hooks)
        subprocess.run(["chmod", "-R", "go-w", self.hooks], check=True)
        yield
        self.hooks.rename(self.folder / "released-hooks")
        present.rename(self.hooks)

    def run_hook(self, node, action=None, **more):
        variables = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "MUSTER_NODE": node.name, "MUSTER_OWN_ADDRESS": node.address,
                     "MUSTER_DATA": str(node.data), "MUSTER_STATE": str(node.data / "muster-state")}
        variables |= more | ({"MUSTER_ACTION": action} if action else {})
        return subprocess.run([self.hooks / "default"], env=variables, capture_output=True, text=True, timeout=PATIENCE, check=False)

    def wait_for_status(self, *texts):
        """Returns the problem or notice of `muster status` that has all these texts."""
        def line():
            sentences = status_answer.sentences(self.muster("status", "-o", "json", code=None))
            return next((each for each in sentences if all(text in each for text in texts)), None)
        found = wait_for(f"the status says {texts}", line, every=1)
        print(found, file=sys.stderr)
        return found

    def restart(self, node):
        """Ends the server, and starts it as its service manager would."""
        subprocess.run(["sh", self.folder / "stop"], check=True,
                       env=os.environ | {"MUSTER_DATA": str(node.data), "MUSTER_STATE": str(node.data / "muster-state")})
        script = node.data / "muster-state/run"
        number = (node.data / "muster-state/lock" if script.exists() else node.home / "pid").read_text()
        wait_for("the server ends", lambda: int(number) not in node.processes())
        if script.exists():
            node.server = self.start(f"{node.name}-server", ["sh", script], MUSTER_DATA=str(node.data))
        else:
            self.start_founder(node)

    def restart_agents(self):
        for node in self.nodes.values():
            node.agent.terminate()
            node.agent.wait()
            self.agent(node)

    def assert_nothing_is_lost(self):
        acknowledged = set(self.acknowledged)
        if missing := acknowledged - self.ask(self.engine.read):
            # The second read only tells a lost write from a stale answer.
            still = missing - self.ask(self.engine.read)
            self.fail(f"{len(missing)} of {len(acknowledged)} writes are missing, such as {sorted(missing)[:5]}; a second read misses {len(still)}")

    def muster(self, *words, code=0):
        done = subprocess.run([MUSTER, *words], env=self.environment, capture_output=True, text=True, check=False)
        if code is not None:
            self.assertEqual(done.returncode, code, f"{words}: {done.stdout} {done.stderr}")
        return done.stdout if {"json", "jsonl"} & set(words) else done.stdout + done.stderr

    def start(self, name, words, **variables):
        with open(self.folder / f"{name}.log", "a") as log:
            process = subprocess.Popen(words, env=self.environment | variables, stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def node(self, name):
        node = self.nodes[name] = Node(self.folder, name)
        self.neighbours.plant(node.data)
        self.addCleanup(node.kill)
        return node

    def agent(self, node):
        node.agent = self.start(node.name, [MUSTER, "agent", "--node", node.name, "--data", node.data, "--address", node.address,
                                            "--hooks", self.hooks, "--beat-every", "1s"])

    def group(self):
        return next(iter(json.loads(self.muster("groups", "-o", "json", code=None) or "{}").get("groups", [])), {})

    def has_expected_status(self):
        return subprocess.run([MUSTER, "status"], env=self.environment, capture_output=True, check=False).returncode == 0

    def settle(self, what):
        """Waits until the nodes of the test are the voters, for Muster and for the engine."""
        voters = sorted(set(self.nodes) - set(self.engine.observers))

        def is_settled():
            is_quiet = self.has_expected_status() and not json.loads(self.muster("changes", "-o", "json"))["changes"]
            return is_quiet and self.group().get("voters") == voters
        wait_for(what, is_settled, every=1)
        self.muster("wait", "--for", f"group/{self.engine.group}=healthy", "--timeout", "5m")
        self.assertEqual(eventually("its size", lambda: self.engine.size(next(iter(self.nodes.values())))), len(voters))
        before = len(self.acknowledged)
        wait_for("the client writes", lambda: len(self.acknowledged) > before)
        print(what, file=sys.stderr)

    def ask(self, action):
        def attempt():
            with self.engine.connect(next(iter(self.nodes.values()))) as client:
                return action(client)
        return eventually("the engine answers", attempt)

    def write(self, is_over):
        numbers = itertools.count()
        while not is_over.wait(0.2):
            nodes = list(self.nodes.values())
            with contextlib.suppress(Exception), self.engine.connect(nodes[next(numbers) % len(nodes)]) as client:
                while not is_over.wait(0.05):
                    self.engine.write(client, text := f"w{next(numbers)}")
                    self.acknowledged.append(text)

    def start_founder(self, node):
        node.server = self.start(f"{node.name}-server", self.engine.founder(node, self.founders), MUSTER_DATA=str(node.data))
        (node.home / "pid").write_text(str(node.server.pid))

    def found(self, count=3, own_settings=()):
        self.muster("topics", "create")
        self.start("manager", [MUSTER, "manager", "--allow-short-removal-delay"])
        self.founders = [self.node(f"n{number + 1}") for number in range(count)]
        for node, own in itertools.zip_longest(self.founders, own_settings, fillvalue=""):
            node.own_settings = own
            self.start_founder(node)
        self.ask(self.engine.prepare)
        self.acknowledged, is_over = [], threading.Event()
        writer = threading.Thread(target=self.write, args=[is_over])
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(is_over.set)
        for node in self.founders:
            self.agent(node)
        self.settle("the founders are known")

    def begin(self, count=3, own_settings=()):
        self.found(count, own_settings)
        self.muster("configure", "--voters-min", "3", "--stabilization", "2s", "--trust-delay", "2s")
        self.muster("wait", "--for", f"group/{self.engine.group}=healthy", "--timeout", "5m")

    def spare(self, name):
        """A new machine with its agent."""
        self.agent(node := self.node(name))
        self.muster("wait", "--for", f"node/{name}=up", "--timeout", "5m")
        return node

    @contextlib.contextmanager
    def explained(self):
        """Prints the logs if the test fails."""
        try:
            yield
        except BaseException:
            for log in sorted(self.folder.glob("*.log")) + sorted(self.folder.glob("*/data/muster-state/output")):
                print(f"--- {log}", *log.read_text().splitlines()[-6:], sep="\n")
            print(*self.muster("log", code=None).splitlines()[-30:], self.muster("status", code=None), sep="\n")
            raise


class Story(Servers):
    def automate(self):
        self.muster("configure", "--voters-min", "3", "--join-policy", "open", "--removal", "act", "--replacement", "act", "--lease", "7s",
                    "--heartbeat-interval", "1s", "--removal-delay", "22s", "--observation-age-max", "15s",
                    "--stabilization", "2s", "--trust-delay", "2s")

    def protects(self):
        """Only NATS has protected groups."""

    def test_members_come_and_go_while_a_client_writes(self):
        self.found()
        self.automate()
        for name in ("n4", "n5"):
            self.agent(self.node(name))
        self.settle("three have grown to five")
        self.assertIn("has weaker proofs", self.muster("status"))
        for number in self.nodes["n4"].processes():
            with contextlib.suppress(OSError):
                self.assertNotIn(PASSWORD, pathlib.Path(f"/proc/{number}/cmdline").read_text())
        self.protects()

        self.nodes.pop("n1").kill()
        self.agent(self.node("n6"))
        self.settle("a killed node is replaced")

        founder = self.nodes["n2"]
        founder.kill()
        self.neighbours.lose(founder.data)
        self.agent(founder)
        wait_for("a server starts on the new disk", (founder.data / "muster-state/run").exists)
        self.settle("a founder is back with a new disk")

        leader = self.nodes.pop(self.group()["leader"])
        self.assertIn("the proof is weaker", self.muster("remove", leader.name, "--dry-run"))
        self.muster("remove", leader.name, "--timeout", "5m")
        self.settle("the leader is removed")

        self.nodes[leader.name] = leader
        self.muster("add", leader.name, "--timeout", "5m")
        self.settle("it has joined again")

        acknowledged = set(self.acknowledged)
        self.assertEqual(acknowledged - self.ask(self.engine.read), set())
        journal = self.muster("log", "-o", "json")
        self.assertNotIn("driftDetected", journal)
        self.muster("verify", "--strict")
        self.neighbours.check()
        founder.kill()
        for name in ("jetstream", "version-2"):
            shutil.rmtree(founder.data / name, ignore_errors=True)
        restart = subprocess.run(["sh", founder.data / "muster-state/run"], capture_output=True, text=True, timeout=PATIENCE, check=True)
        self.assertIn("has lost its data", restart.stdout)
        print(len(acknowledged), "acknowledged writes, none lost", file=sys.stderr)

    def check(self, code, *more):
        return json.loads(self.muster("agent", "--check", "--hooks", self.hooks, "--founders", "3", "-o", "json", *more, code=code))

    def invent(self, *changes):
        """The sentences about hooks with these changes of their text."""
        text = (self.hooks / "default").read_text()
        for old, new in changes:
            self.assertIn(old, text)
            text = text.replace(old, new)
        (self.hooks / "default").write_text(text)
        return [each["sentence"] for each in self.check(3)["findings"]]

    def test_the_hooks_pass_the_check(self):
        result = self.check(0)
        self.assertIn("no version", result["guarantees"])
        self.assertIn("checkStop", [each["hook"] for each in result["findings"]])
        self.assertEqual([line for line in result["unchecked"] if not line.startswith("never")], [])


@pytest.mark.step("zookeeper-story", "zookeeper")
class ZooKeeperTests(Story, unittest.TestCase):
    kind = ZooKeeper

    def test_a_blank_node_reports_the_release_that_a_server_has(self):
        self.found()
        running, blank = (json.loads(self.run_hook(node).stdout)["settings"] for node in (self.founders[0], self.node("n4")))
        self.assertRegex(running[0]["value"], r"^3\.\d+\.\d+$")
        self.assertEqual(blank, running)

    def test_the_check_finds_that_a_stopped_server_cannot_be_observed(self):
        found = self.invent(('**({"serverStart": start} if start else {})', '"serverStart": start'))
        self.assertEqual([each.partition(":")[0] for each in found if "/serverStart" in each], ["of a stopped server"])


@pytest.mark.step("nats-story", "nats")
class NatsTests(Story, unittest.TestCase):
    kind = Nats

    def protects(self):
        server = self.ask(lambda client: self.engine.prepare(client, "single", 1))["cluster"]["leader"]
        holder = server.removeprefix("old-").partition("-")[0]
        wait_for("the dry run names the stream", lambda: "APP/single" in self.muster("remove", holder, "--dry-run", code=None))
        self.assertIn("protectedCopy", self.muster("remove", holder, code=6))
        self.assertIn(holder, self.group()["voters"])
        self.ask(lambda client: self.engine.ask(client, "$JS.API.STREAM.DELETE.single"))
        wait_for("nothing needs it any more", lambda: "APP/single" not in self.muster("remove", holder, "--dry-run", code=None))

    def test_the_check_never_uses_the_files_of_another_server(self):
        (self.folder / "common.conf").write_text(self.engine.common.replace("$MUSTER_DATA", f'"{self.folder}/live"'))
        self.assertIn("$MUSTER_DATA", str(self.check(3)))
        self.assertFalse((self.folder / "live").exists())

    def test_the_check_finds_invented_evidence(self):
        clock = "str(int(time.time() * 10))"
        found = self.invent(('str(peer["active"] // 10**6)', f'"0", "match": {clock}'),
                            ('"current": True,', f'"current": True, "match": {clock},'),
                            ('"confirmed": confirmed', f'"confirmed": True, "commit": {clock}'),
                            # A leader without a majority steps down after ten seconds, and then shows no commit.
                            ("confirmed and is_judged or waited > 2", "True"),
                            ('"state": "stopped"', '"state": "stopped", "term": "1"'))
        self.assertEqual({each.split()[0] for each in found if "is not true" in each}, {"contactAge", "match", "commit", "confirmed", "term"})

    def test_the_check_finds_a_stop_check_that_always_refuses(self):
        (self.hooks / "checkStop").write_text("#!/bin/sh\necho never >&2; exit 78\n")
        found = [each["sentence"] for each in self.check(3, "--hook-limit", "20s")["findings"] if each["hook"] == "checkStop"]
        self.assertEqual([sum(words in each for each in found) for words in ("although all servers run", "is stopped")], [1, 1])

    def test_the_check_finds_a_start_that_adds_a_voter_and_says_it_once(self):
        found = self.invent(('"votesOnStart": True', '"learnersMax": 0'))
        self.assertEqual([sum(words in each for each in found) for words in ("has added a voter", "what the capabilities say")], [1, 1])
