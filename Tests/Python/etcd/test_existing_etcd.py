#!/usr/bin/env python3
"""Follows docs/guides/existing-etcd.md on a real etcd cluster, with the commands and settings of the page.

  test_existing_etcd.py MUSTER      MUSTER is the built program
"""
import pathlib
import re
import shlex
import sys
import unittest

import stoppable
import test_etcd
from agents import Members, post
from etcd_cluster import wait_for
from test_etcd import Muster

GUIDE = (pathlib.Path(__file__).resolve().parents[3] / "docs/guides/existing-etcd.md").read_text()


def step(number: int) -> str:
    return re.split(r"(?m)^## ", GUIDE)[number]


def commands(number: int) -> list[list[str]]:
    """The commands of Muster in a step."""
    lines = "".join(re.findall(r"(?ms)^```sh\n(.*?)^```", step(number))).splitlines()
    found = [shlex.split(line, comments=True)[1:] for line in lines if line.startswith("muster ")]
    if not found:
        raise AssertionError(f"step {number} has no command")
    return found


class ExistingClusterTests(unittest.TestCase):
    def settings(self, number: int, muster: Muster, etcd: Members, name: str) -> pathlib.Path:
        """The settings of an agent as the step has them, for a server of this test."""
        server, old = next(each for each in etcd.servers if each.name == name), etcd.servers[0]
        (text,) = re.findall(r"(?ms)^```yaml\n(.*?)^```", step(number))
        for key, value in {"data": server.folder.parent, "hooks": etcd.hooks, "etcd": server.client, "etcd-peer": server.peer,
                           "etcd-other": old.client, "log": muster.environment["MUSTER_LOG"]}.items():
            text = re.sub(rf"(?m)^{key}: .*", f"{key}: {value}", text)
        # These servers have no TLS. test_systemd_etcd.py follows the page with TLS and with the shipped hooks.
        text = re.sub(r"(?m)^(tls-|credential).*\n", "", text)
        path = muster.folder / f"agent-{name}.yaml"
        path.write_text(text)
        return path

    def start(self, number: int, muster: Muster, etcd: Members, name: str) -> None:
        muster.start(f"agent-{name}", [test_etcd.MUSTER, "agent", "--config", self.settings(number, muster, etcd, name), "--node", name])

    def test_the_steps_of_the_page(self) -> None:
        with Members(3) as etcd, Muster() as muster:
            for name in ("e1", "e2", "e3"):
                self.start(2, muster, etcd, name)
            muster.wait("kv", "node/e1=member", "node/e2=member", "node/e3=member", "group/etcd=healthy")
            for words in commands(2) + commands(3):
                muster.run(*words)
            policy = muster.run("policy", "-o", "yaml").stdout
            self.assertEqual(policy.count(": observe"), 4, policy)
            self.assertNotIn("commandIssued", muster.run("log", "--cluster", "kv").stdout)
            listed = post(etcd.servers[0].client, "cluster/member/list", {})["members"]
            self.assertEqual({each["name"]: each["peerURLs"] for each in listed}, {server.name: [server.peer] for server in etcd.servers})

            etcd.new_server()
            self.start(4, muster, etcd, "e4")
            muster.wait("kv", "node/e4=up")
            etcd.kill(etcd.servers[2])
            for words in commands(4):
                muster.run(*words, *(["--timeout", "5m"] if words[0] == "replace" else []))
            wait_for("e4 has taken the place of e3", lambda: etcd.voters() == {"e1": True, "e2": True, "e4": True})
            for words in commands(5):
                muster.run(*words)
            self.assertNotIn(": observe", muster.run("policy", "-o", "yaml").stdout)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    test_etcd.MUSTER = pathlib.Path(sys.argv.pop()).resolve()
    stoppable.main()
