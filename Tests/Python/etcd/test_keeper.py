"""Tests that a real etcd of `--etcd-run` survives reloads, restarts and wrong settings of its agent."""
import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import unittest

import pytest
from fixtures import built
from fixtures.patience import PATIENCE, free_ports, wait_for
from serving.served_log import WAIT, ServedLog

pytestmark = pytest.mark.step("etcd-keeper", "etcd")

MUSTER = str(built.MUSTER)
WRONG_USAGE = 64
# An address for documentation. No machine has it, so etcd cannot listen there.
NOT_HERE = "192.0.2.1"


def is_running(process: int) -> bool:
    with contextlib.suppress(OSError):
        return "State:\tZ" not in pathlib.Path(f"/proc/{process}/status").read_text()
    return False


class KeeperTests(unittest.TestCase):
    def setUp(self) -> None:
        self.log = self.enterContext(ServedLog(MUSTER))
        self.log.serve("manager")
        self.client, peer = (f"http://127.0.0.1:{port}" for port in free_ports(2))
        self.data, self.file = self.log.folder / "e1", self.log.folder / "agent.yaml"
        self.settings = (f"cluster: kv\nnode: e1\ndata: {self.data}\netcd: {self.client}\netcd-peer: {peer}\n"
                         f"etcd-run: {shutil.which('etcd')}\netcd-founder: e1\n")
        self.file.write_text(self.settings)
        self.data.mkdir()
        self.strangers = [self.data / f"muster-{name}.new" for name in ("start", "stop", "kept")]
        for path in self.strangers:
            path.write_text(path.name)
        self.keeper = self.start()
        wait_for("etcd takes a value", lambda: self.etcdctl("put", "kept", "yes"))
        self.log.muster("wait", "--for", "node/e1=member", *WAIT)
        self.starts = self.events().count("nodeStarted")

    def start(self, *words: str, name: str = "keeper", **variables: str) -> subprocess.Popen:
        return self.log.start(name, MUSTER, "agent", "--config", self.file, *words, **variables)

    def stop(self, number: int = signal.SIGTERM) -> None:
        self.keeper.send_signal(number)
        self.assertEqual(self.keeper.wait(PATIENCE), 0)

    def started(self, kind: str) -> list[int]:
        """The processes of the server or the agent that keepers have started."""
        return [int(each) for each in re.findall(rf"the {kind} is started process=(\d+)", self.log.said("keeper"))]

    def kill_servers(self) -> None:
        for server in filter(is_running, self.started("server")[-1:]):
            os.kill(server, signal.SIGKILL)

    def etcdctl(self, *words: str) -> str:
        done = subprocess.run(["etcdctl", "--endpoints", self.client, "--command-timeout=1s", *words], capture_output=True, text=True, check=False)
        return done.stdout.strip()

    def wait_until_it_serves(self) -> None:
        def serves() -> bool:
            self.assertIsNone(self.keeper.poll(), self.log.said("keeper")[-2000:])
            return self.etcdctl("get", "kept", "--print-value-only") == "yes"

        wait_for("etcd serves its data", serves)

    def events(self) -> list[str]:
        return [json.loads(line)["event"] for line in self.log.muster("log", "-o", "jsonl").stdout.splitlines()]

    def wait_for_next_start(self) -> None:
        wait_for("the agent announces a start", lambda: self.events().count("nodeStarted") > self.starts)
        self.starts += 1

    def test_only_a_stop_of_its_own_keeper_stops_the_server(self) -> None:
        (server,) = self.started("server")
        # `systemctl kill` sends the signal to all processes of a unit.
        for process in (self.keeper.pid, server):
            os.kill(process, signal.SIGHUP)
        wait_for("a process is started", lambda: len(self.started("agent") + self.started("server")) > 2)
        self.assertEqual(self.started("server"), [server])
        self.wait_for_next_start()

        self.stop(signal.SIGALRM)
        self.assertFalse(is_running(self.started("agent")[-1]))
        self.keeper = self.start("--leave")
        self.wait_for_next_start()
        self.stop(signal.SIGALRM)
        self.keeper = self.start()
        self.wait_for_next_start()

        # These are started by mistake, and must not take the server.
        second = self.start(name="second")
        wait_for("the second keeper works", lambda: "the agent has ended" in self.log.said("second"))
        second.terminate()
        second.wait(PATIENCE)
        self.log.muster("agent", "--config", self.file, "--redy", code=WRONG_USAGE)

        self.assertTrue(is_running(server))
        self.assertEqual(self.started("server"), [server])
        self.assertNotIn("nodeStopAnnounced", self.events())
        self.assertNotIn("has requested the removal", self.log.said("keeper"))
        self.stop()
        wait_for("the stop is announced", lambda: "nodeStopAnnounced" in self.events())
        self.assertFalse(is_running(server))
        self.assertEqual([path.read_text() for path in self.strangers], [path.name for path in self.strangers])

    def test_an_adopted_server_starts_again_after_a_crash(self) -> None:
        self.stop(signal.SIGALRM)
        self.keeper = self.start()
        wait_for("it is adopted", lambda: "is adopted" in self.log.said("keeper"))
        self.kill_servers()
        wait_for("it is started", lambda: len(self.started("server")) == 2)
        self.wait_until_it_serves()

    def test_a_server_with_data_starts_whatever_is_wrong_with_the_agent(self) -> None:
        wait_for("the settings are stored", (self.data / "muster-kept").exists)
        mistakes = {
            "an unknown key": (self.settings.replace("etcd-peer", "etcd-pear"), [], {}),
            "no YAML": (self.settings + "zone: [a\n", [], {}),
            "an unknown option": (self.settings, ["--beat-evry=1s"], {}),
            "a wrong value": (self.settings, [], {"MUSTER_BEAT_EVERY": "often"}),
            "a variable that is not allowed": (self.settings, [], {"ETCD_DATA_DIR": "elsewhere"}),
            "a missing program": (self.settings.replace("etcd-run: ", "etcd-run: /missing"), [], {}),
            "an address of another machine": (self.settings + f"etcd-listen: {NOT_HERE}\n", [], {}),
            "a wrong log": (self.settings, ["--log=sqlight:muster.db"], {}),
        }
        for mistake, (settings, words, variables) in mistakes.items():
            with self.subTest(mistake):
                self.stop()
                self.file.write_text(settings)
                self.keeper = self.start(*words, **variables)
                self.wait_until_it_serves()

        # Release 4 has not stored its settings. The agent works as soon as the mistake is corrected.
        self.stop()
        (self.data / "muster-kept").unlink()
        self.file.write_text("zone: [a\n" + self.settings)
        self.keeper = self.start()
        self.wait_until_it_serves()
        self.starts = self.events().count("nodeStarted")
        self.file.write_text(self.settings)
        self.wait_for_next_start()

        # Without data, a mistake ends the command.
        self.stop()
        shutil.rmtree(self.data / "member")
        self.log.muster("agent", "--config", self.file, "--beat-evry=1s", code=WRONG_USAGE)
