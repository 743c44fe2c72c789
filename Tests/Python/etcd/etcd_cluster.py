"""A real etcd cluster in its own directory, on free ports of the loopback interface.

As a program it prints each server's name, client URL, peer URL and pid. SIGTERM or SIGINT stops the servers:
  scripts/python -m etcd.etcd_cluster [COUNT]

MUSTER_TEST_ETCD names a directory with another etcd than the one on the PATH, for all tests that use this file.
"""
import contextlib
import http.client
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import urllib.request

from fixtures.neighbours import Neighbours
from fixtures.patience import PATIENCE, free_ports, wait_for

# The default of etcdctl is 5 s. If a busy machine needs longer, etcd carries out the change nevertheless, and refuses its
# repetition. Longer waits are no use: a change that is lost in an election is never answered.
ETCDCTL_LIMIT = "--command-timeout=60s"
# The errors of a request to a server that does not run, hangs, or ends in the middle of its answer.
NO_ANSWER = (OSError, http.client.HTTPException)

if "MUSTER_TEST_ETCD" in os.environ:
    os.environ["PATH"] = f"{os.environ['MUSTER_TEST_ETCD']}:{os.environ['PATH']}"


class Server:
    """One etcd server, running or stopped."""

    def __init__(self, folder, name):
        client, peer = free_ports(2)
        self.name, self.folder, self.log = name, folder / name, folder / f"{name}.log"
        self.client, self.peer = f"http://127.0.0.1:{client}", f"http://127.0.0.1:{peer}"
        self.process = None
        # Additional options of every start.
        self.options = []

    def start(self, members, state, *more):
        """Starts the server with these members. `state` is "new" or "existing", `more` are additional options."""
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                ["etcd", "--name", self.name, "--data-dir", self.folder, "--log-level", "warn",
                 "--listen-client-urls", self.client, "--advertise-client-urls", self.client,
                 "--listen-peer-urls", self.peer, "--initial-advertise-peer-urls", self.peer,
                 "--initial-cluster", ",".join(f"{each.name}={each.peer}" for each in members),
                 "--initial-cluster-state", state, "--heartbeat-interval", "50", "--election-timeout", "500", *self.options, *more],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def is_healthy(self):
        """Whether the server answers and knows a leader."""
        try:
            # Short, because tests ask again.
            with urllib.request.urlopen(f"{self.client}/health", timeout=2) as answer:
                return b'"true"' in answer.read()
        except NO_ANSWER:
            return False

    def signal(self, number):
        self.process.send_signal(number)

    def kill(self):
        """Kills the server, like a power failure."""
        if self.process:
            self.process.kill()
            self.process.wait()
            self.process = None


class EtcdCluster:
    """Servers named PREFIX1, PREFIX2 and so on. The end of the context stops them, checks that their neighbours are
    untouched, and deletes their data.
    """

    def __init__(self, count=3, prefix="e"):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-etcd-"))
        self.neighbours = Neighbours(self.folder)
        self.prefix = prefix
        self.servers = []
        for _ in range(count):
            self.new_server()

    def new_server(self):
        """An additional server that is not started and not a member."""
        server = Server(self.folder, f"{self.prefix}{len(self.servers) + 1}")
        # Each server has a folder of its own above its data directory, like /var/lib of a machine.
        server.folder /= "etcd"
        self.neighbours.plant(server.folder)
        self.servers.append(server)
        return server

    def __enter__(self):
        for server in self.servers:
            server.start(self.servers, "new")
        try:
            for server in self.servers:
                wait_for(f"{server.name} is healthy", server.is_healthy)
        except TimeoutError:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for server in self.servers:
            server.kill()
        try:
            self.neighbours.check()
        finally:
            shutil.rmtree(self.folder, ignore_errors=True)

    @property
    def endpoints(self):
        return ",".join(server.client for server in self.servers if server.process)

    def control(self, *arguments):
        """Runs etcdctl and returns its output."""
        return subprocess.run(
            ["etcdctl", "--endpoints", self.endpoints, ETCDCTL_LIMIT, *arguments], check=True, timeout=PATIENCE,
            env={**os.environ, "ETCDCTL_API": "3"}, capture_output=True, text=True).stdout

    def leader(self):
        """The server that leads. During an election, it waits for the result."""
        return wait_for("somebody leads", self.current_leader)

    def current_leader(self):
        """The server that reports itself as leader; None if there is none."""
        for server in self.servers:
            with contextlib.suppress(*NO_ANSWER):
                # Short, because a server may hang, and another one leads then.
                with urllib.request.urlopen(f"{server.client}/metrics", timeout=2) as answer:
                    if "\netcd_server_is_leader 1\n" in answer.read().decode():
                        return server
        return None


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with EtcdCluster(int(sys.argv[1]) if len(sys.argv) > 1 else 3) as cluster:
        for server in cluster.servers:
            print(server.name, server.client, server.peer, server.process.pid, flush=True)
        with contextlib.suppress(KeyboardInterrupt):
            signal.pause()


if __name__ == "__main__":
    main()
