"""Tests that the agent of a blank node reports what its hook checkStart says, for the engines besides etcd. No server runs."""
import unittest

import pytest
from fixtures.built import MUSTER
from fixtures.muster import Muster
from fixtures.patience import closed_port, wait_for

pytestmark = pytest.mark.step("start-check", "program")

HOOKS = {
    "observe": """echo '{"blank":true}'""",
    "startMember": "exit 1",
    "checkStart": '[ -e "$(dirname "$0")/installed" ] || { echo "$MUSTER_NODE has no program" >&2; exit 78; }',
}
# What `kafka-storage.sh format` writes.
FORMATTED = "version=1\nnode.id=4\ncluster.id=q1Sh-9_ISia_zwGINzRvyQ\ndirectory.id=JEXY6aqzQY-32P5TStzaFg\n"


class StartCheckTests(unittest.TestCase):
    def setUp(self) -> None:
        self.muster = self.enterContext(Muster())
        self.data, self.hooks = self.muster.folder / "data", self.muster.folder / "hooks"
        self.data.mkdir()
        self.hooks.mkdir(mode=0o755)
        for name, text in HOOKS.items():
            (self.hooks / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.hooks / name).chmod(0o755)

    def assert_is_checked(self, node: str, *options: str) -> None:
        self.muster.start("agent", [MUSTER, "agent", "--cluster", "kv", "--node", node, "--data", self.data,
                                    "--hooks", self.hooks, *options])
        self.muster.wait("kv", f"node/{node}=up")

        def is_reported() -> bool:
            return f"{node} has no program" in self.muster.run("status", check=False).stdout

        self.assertTrue(is_reported(), "the node is never known without its problem")
        (self.hooks / "installed").touch()
        wait_for("the problem ends", lambda: not is_reported(), every=0.5)

    def test_a_store_with_hooks(self) -> None:
        self.assert_is_checked("n4")

    def test_a_controller_of_kafka(self) -> None:
        (self.data / "meta.properties").write_text(FORMATTED)
        self.assert_is_checked("controller-4", "--kafka-controller", f"127.0.0.1:{closed_port()}")

    def test_a_broker_of_rabbitmq(self) -> None:
        cookie = self.muster.folder / "cookie"
        cookie.write_text("TESTCOOKIE")
        cookie.chmod(0o400)
        self.assert_is_checked("rabbit4@localhost", "--rabbitmq", "rabbit4@localhost", "--rabbitmq-cookie", cookie,
                               "--rabbitmq-port", str(closed_port()))

    def test_etcd_listens_only_at_an_ip_address(self) -> None:
        url = f"http://127.0.0.1:{closed_port()}"
        done = self.muster.run("agent", "--cluster", "kv", "--node", "e4", "--data", str(self.data), "--etcd", url, "--etcd-peer", url,
                               "--etcd-listen", "localhost", check=False)
        self.assertEqual(done.returncode, 64)
        self.assertIn("--etcd-listen needs an IP address", done.stderr)
