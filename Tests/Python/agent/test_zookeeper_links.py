"""Which voters the ZooKeeper hooks report as unreached. Sockets on the loopback interface stand for the servers."""
import importlib
import os
import pathlib
import select
import socket
import sys
import tempfile
import threading
import unittest
from unittest import mock

from fixtures.patience import closed_port

HOOKS = pathlib.Path(__file__).resolve().parents[3] / "packaging/hooks/zookeeper"


class LinkTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        os.environ.update(MUSTER_NODE="n1", MUSTER_DATA=cls.enterClassContext(tempfile.TemporaryDirectory()))
        sys.dont_write_bytecode = True
        sys.path.insert(0, str(HOOKS))
        cls.links, cls.ensemble, cls.server = map(importlib.import_module, ("links", "ensemble", "server"))

    def setUp(self):
        self.links.NOTE.unlink(missing_ok=True)
        self.listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.open, self.closed = self.listener.getsockname()[1], closed_port()
        self.follower, self.dead = (f"127.0.0.1:{self.closed}:{port}" for port in (self.open, self.closed))

    def unreached(self, *others, role="participant"):
        """The own server has the number 1."""
        self.server.note(self.ensemble.LINES, {str(number): f"{each}:{role}" for number, each in enumerate([self.dead, *others], 1)})
        return self.links.unreached("1")

    def test_only_the_election_port_must_accept(self):
        self.assertEqual(self.unreached(self.follower, f"127.0.0.1:{self.open}:{self.open}", self.dead), ["4"])

    def test_a_silent_quorum_port_is_a_fault(self):
        # A listener with a full queue drops further attempts.
        with socket.create_server(("127.0.0.1", 0), backlog=0) as full, socket.create_connection(full.getsockname()):
            self.assertEqual(self.unreached(f"127.0.0.1:{full.getsockname()[1]}:{self.open}"), ["2"])

    def test_an_unknown_name_is_a_fault(self):
        with mock.patch("socket.getaddrinfo", side_effect=socket.gaierror):
            self.assertEqual(self.unreached(self.follower), ["2"])

    def test_a_lookup_that_hangs_is_not_awaited(self):
        with mock.patch("socket.getaddrinfo", side_effect=lambda *_, **__: threading.Event().wait()):
            self.assertEqual(self.unreached(self.follower), ["2"])

    def test_one_of_several_networks_is_enough(self):
        self.assertEqual(self.unreached(f"{self.dead}|{self.follower}"), [])

    def test_observers_are_left_out(self):
        self.assertEqual(self.unreached(self.dead, role="observer"), [])

    def test_the_server_gets_no_connection(self):
        self.assertEqual(self.unreached(self.follower), [])
        self.assertEqual(select.select([self.listener], [], [], 0.3)[0], [])

    def test_the_result_stays_until_the_next_check(self):
        with mock.patch("time.time", return_value=1000) as clock:
            self.assertEqual([self.unreached(self.dead), self.unreached(self.follower)], [["2"], ["2"]])
            clock.return_value += self.links.SECONDS_BETWEEN_CHECKS
            self.assertEqual(self.unreached(self.follower), [])
