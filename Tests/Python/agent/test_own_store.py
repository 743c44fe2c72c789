"""Tests the example of a store with hooks of its own, and `muster agent --check` with ten mistakes in these hooks."""
import contextlib
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest
import urllib.request

import pytest
from fixtures.patience import PATIENCE, free_ports, wait_for
from fixtures.scratch import scratch_folder
from fixtures.built import MUSTER

pytestmark = pytest.mark.step("own-store", "program")

ROOT = pathlib.Path(__file__).resolve().parents[3]
EXAMPLE = ROOT / "examples/replicated-store"
LIMIT = "60s"

# Each mistake: the hook that breaks a promise, a part of the sentence about it, and the changed lines of the program.
MISTAKES = {
    "an exit code hides an effect": (
        "addMember", "hides an effect",
        'ask(OWN, "PUT", "/members", {"address": subject(), "node": command["node"], "store": command["store"]})\n',
        'ask(OWN, "PUT", "/members", {"address": subject(), "node": command["node"], "store": command["store"]})\n'
        '    raise End(RETRY, "the answer was lost")\n'),
    "a second run fails": (
        "removeMember", "the second run",
        "    for address in [address for address, name in names.items() if name[\"node\"] == command[\"node\"]]:\n",
        "    if command[\"node\"] not in [names[address][\"node\"] for address in ask(OWN, \"GET\", \"/status\")[\"members\"]]:\n"
        "        raise End(FINAL, \"there is no such member\")\n"
        "    for address in [address for address, name in names.items() if name[\"node\"] == command[\"node\"]]:\n"),
    "data is left behind": ("prepareNode", "left data behind", "shutil.rmtree(FOLDER, ignore_errors=True)", '(FOLDER / "journal.meta").unlink(missing_ok=True)'),
    "the agent's files are deleted": (
        "prepareNode", "deleted files of the agent", "shutil.rmtree(FOLDER, ignore_errors=True)", "[shutil.rmtree(each) if each.is_dir() else each.unlink() for each in DATA.iterdir()]"),
    "the server dies with its hook": ("startMember", "ended with its hook", ", start_new_session=True", ""),
    "a member is stopped": ("stopMember", "member of the group", "    refuse_member(command)\n    if is_running():", "    if is_running():"),
    "a success without effect": ("transferLeadership", "had no effect", 'ask(OWN, "PUT", "/leader", to)', "return"),
    "another node is removed": (
        "removeMember", "check-3", "if name[\"node\"] == command[\"node\"]]:\n", "if address != OWN]:\n"),
    "a number has the wrong type": ("observe", "/groups/0/term", '"term": str(status["term"] if has_joined else 0)', '"term": [status["term"]]'),
    "the view is missing": ("observe", "no view", 'if status.get("view") and', "if False and"),
}


def install(folder, changes=()):
    """Installs the hooks of the example, with these changes of the text."""
    hooks = folder / "hooks"
    hooks.mkdir(mode=0o755)
    shutil.copy(EXAMPLE / "kv.py", hooks)
    text = (EXAMPLE / "hook").read_text()
    for old, new in changes:
        if old not in text:
            raise AssertionError(f"the program does not contain {old!r}")
        text = text.replace(old, new)
    (hooks / "default").write_text(f"#!{sys.executable}\n" + text.split("\n", 1)[1])
    (hooks / "default").chmod(0o755)
    return hooks


def check(hooks, folder, *more):
    """Runs `muster agent --check`, and returns its exit code and its findings."""
    done = subprocess.run([MUSTER, "agent", "--check", "--hooks", hooks, "--hook-limit", LIMIT, "-o", "json", *more], capture_output=True,
                          text=True, env={**os.environ, "TMPDIR": str(folder)}, timeout=1200)
    if not done.stdout:
        raise AssertionError(done.stderr)
    return done.returncode, json.loads(done.stdout)["findings"]


def servers(folder):
    """The ids of the store's processes that use the folder."""
    found = []
    for place in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        try:
            words = place.read_text()
        except OSError:
            continue
        if str(folder) in words and "kv.py" in words:
            found.append(int(place.parent.name))
    return found


class CheckTests(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(scratch_folder("muster-own-store-"))

    def test_the_hooks_of_the_example_are_ready_and_nothing_is_left(self):
        code, findings = check(install(self.folder), self.folder)
        self.assertEqual(code, 0, findings)
        self.assertEqual({each["hook"] for each in findings}, {
            "observe", "startMember", "addMember", "transferLeadership", "removeMember", "stopMember", "prepareNode"})
        self.assertEqual([path.name for path in self.folder.iterdir()], ["hooks"])
        self.assertEqual(servers(self.folder), [])

    def test_a_running_server_takes_part_and_is_left_as_it_was(self):
        hooks = install(self.folder, [("def start_first(", "def start_nothing("), ('"startFirst": start_first, ', "")])
        (port,) = free_ports(2, in_a_row=True)[:1]
        address, data = f"127.0.0.1:{port}", self.folder / "n1"
        server = subprocess.Popen([sys.executable, hooks / "kv.py", "n1", address, data / "kv"], stderr=subprocess.DEVNULL)
        self.addCleanup(server.wait, PATIENCE)
        self.addCleanup(server.kill)

        def status():
            self.assertIsNone(server.poll(), "the server has ended")
            with contextlib.suppress(OSError), urllib.request.urlopen(f"http://{address}/status", timeout=PATIENCE) as answer:
                return json.load(answer)

        before = wait_for("the server leads", lambda: (found := status()) and found["leads"] and found["names"] and found)
        files = {path.name for path in data.iterdir()}
        code, findings = check(hooks, self.folder, "--change-running", "--node", "n1", "--data", data, "--address", address)
        self.assertEqual((code, {each["verdict"] for each in findings}), (0, {"ready"}), findings)
        self.assertIn("removeMember", {each["hook"] for each in findings})
        self.assertIsNone(server.poll())
        after = status()
        self.assertEqual([after[name] for name in ("leads", "members")], [before[name] for name in ("leads", "members")])
        self.assertGreater(after["applied"], before["applied"])
        self.assertEqual({path.name for path in data.iterdir()}, files)
        self.assertEqual(len(servers(self.folder)), 1)

    def test_three_founders_are_ready(self):
        code, findings = check(install(self.folder), self.folder, "--founders", "3")
        self.assertEqual(code, 0, findings)

    def test_three_founders_that_stay_alone_are_the_fault_of_their_hook(self):
        hooks = install(self.folder, [("other_members(command).values())", "[])")])
        code, findings = check(hooks, self.folder, "--founders", "3")
        self.assertEqual((code, [each["hook"] for each in findings if each["verdict"] == "broken"]), (3, ["startFirst"]), findings)

    def test_each_of_ten_mistakes_is_found(self):
        for name, (hook, sentence, old, new) in MISTAKES.items():
            with self.subTest(name):
                place = self.folder / re.sub(r"\W", "-", name)
                place.mkdir(mode=0o755)
                code, findings = check(install(place, [(old, new)]), place)
                self.assertEqual(code, 3, findings)
                broken = [each for each in findings if each["verdict"] == "broken"]
                found = [each for each in broken if each["hook"] in (hook, "startFirst") and sentence in each["sentence"]]
                self.assertTrue(found, findings)
                self.assertIn(str(place / "hooks/default"), found[0]["input"])
                self.assertEqual({each["hook"] for each in broken} - {hook, "startFirst"}, set(), "a hook without a mistake is blamed")
                self.assertEqual(servers(place), [])


def run_example(case, muster, *more, **variables):
    """Runs the whole example, and checks that no acknowledged write is lost."""
    done = subprocess.run([sys.executable, EXAMPLE / "run", muster, *more], capture_output=True, text=True, timeout=1200,
                          env={**os.environ, **variables})
    case.assertEqual(done.returncode, 0, done.stdout + done.stderr)
    written = re.search(r"all five members have all (\d+) acknowledged writes", done.stdout)
    case.assertIsNotNone(written, done.stdout)
    case.assertGreater(int(written[1]), 20)


class ExampleTests(unittest.TestCase):
    def test_a_group_grows_and_replaces_a_lost_node_and_loses_no_write(self):
        run_example(self, MUSTER)

    def test_a_server_ends_if_its_port_for_members_is_taken(self):
        port, taken = free_ports(2, in_a_row=True)
        with tempfile.TemporaryDirectory() as folder, socket.create_server(("127.0.0.1", taken)):
            done = subprocess.run([sys.executable, EXAMPLE / "kv.py", "n1", f"127.0.0.1:{port}", folder], capture_output=True, text=True,
                                  timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn("BindError", done.stderr)

    def test_a_swift_program_takes_the_place_of_the_agent(self):
        run_example(self, MUSTER, MUSTER.parent / "EmbeddedAgent")
