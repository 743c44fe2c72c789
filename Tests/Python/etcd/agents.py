"""Agents of a real etcd's members, for tests and demos."""
import contextlib
import json
import os
import shutil
import signal
import threading
import time
import urllib.request

from etcd.etcd_cluster import NO_ANSWER, EtcdCluster
from fixtures.patience import PATIENCE, wait_for

# The beginning of each hook. A test can add shell code: the hook reads a file with this name once and runs it.
BEGINNING = """#!/bin/sh
set -eu
meeting="$MUSTER_DATA/../meet-$MUSTER_ACTION"
if mv "$meeting" "$meeting.met" 2>/dev/null; then . "$meeting.met"; fi
"""
HOOKS = {
    "startMember": """
# Starts the node's etcd in its own session, so that it continues after the agent.
setsid etcd --name "$MUSTER_ETCD_NAME" --data-dir "$MUSTER_DATA/etcd" --log-level warn \\
    --listen-client-urls "$MUSTER_ETCD_CLIENT_URL" --advertise-client-urls "$MUSTER_ETCD_CLIENT_URL" \\
    --listen-peer-urls "$MUSTER_ETCD_PEER_URL" --initial-advertise-peer-urls "$MUSTER_ETCD_PEER_URL" \\
    --initial-cluster "$MUSTER_ETCD_INITIAL_CLUSTER" --initial-cluster-state existing \\
    --heartbeat-interval 50 --election-timeout 500 >>"$MUSTER_DATA/../$MUSTER_ETCD_NAME.log" 2>&1 </dev/null &
echo $! >"$MUSTER_DATA/muster-etcd.pid"
""",
    "stopMember": """
if [ -e "$MUSTER_DATA/muster-etcd.pid" ]; then
    process=$(cat "$MUSTER_DATA/muster-etcd.pid")
    # Wait until it has ended, because it may still write to its directory. A zombie has no working directory.
    while kill "$process" 2>/dev/null && [ -e "/proc/$process/cwd/." ]; do sleep 0.05; done
    rm "$MUSTER_DATA/muster-etcd.pid"
fi
""",
    "prepareNode": """
# The agent has taken the data away, unless it could not prove whose it is.
rm -rf "$MUSTER_DATA/etcd/member"
""",
}


def post(url, path, body, timeout=PATIENCE):
    """Sends a request to the JSON API of etcd and returns the answer."""
    request = urllib.request.Request(f"{url}/v3/{path}", json.dumps(body).encode(), {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=timeout) as answer:
        return json.loads(answer.read())


class Members(EtcdCluster):
    """An etcd cluster with its data in the agents' data directories, and with hooks that start more members."""

    def __init__(self, count=3):
        super().__init__(count)
        self.hooks = self.folder / "hooks"
        self.hooks.mkdir(mode=0o755)
        for name, text in HOOKS.items():
            path = self.hooks / name
            # Hooks have their own PATH.
            path.write_text(BEGINNING + text.replace("setsid etcd", f"setsid {shutil.which('etcd')}"))
            path.chmod(0o755)

    def agent_folder(self, server):
        """The option --data of the server's agent."""
        return server.folder.parent

    def hook_process(self, server):
        """The process id that a hook has stored; None if there is none."""
        path = self.agent_folder(server) / "muster-etcd.pid"
        return int(path.read_text()) if path.exists() else None

    def kill(self, server):
        """Kills the server at once, whoever started it."""
        if server.process:
            server.kill()
        elif process := self.hook_process(server):
            os.kill(process, signal.SIGKILL)

    def __exit__(self, *all):
        for server in self.servers:
            if process := self.hook_process(server):
                try:
                    os.kill(process, signal.SIGKILL)
                except ProcessLookupError:
                    pass
        super().__exit__(*all)

    def voters(self):
        """All members, according to one of them: the name, and whether it is a voter."""
        for server in self.servers:
            try:
                # Short, because another server may answer.
                members = post(server.client, "cluster/member/list", {}, timeout=2)["members"]
            except NO_ANSWER:
                continue
            return {each.get("name", ""): not each.get("isLearner", False) for each in members}
        return {}

    def agent(self, muster, cluster, server, *more, client=None):
        """The command line of the server's agent. `client` replaces the server's client URL."""
        others = [word for each in self.servers if each is not server for word in ("--etcd-other", each.client)]
        return [muster, "agent", "--cluster", cluster, "--node", server.name, "--data", self.agent_folder(server),
                "--hooks", self.hooks, "--etcd", client or server.client, "--etcd-peer", server.peer, *others,
                "--beat-every", "1s", "--observe-every", "500ms", "--log-level", "info", *more]


class Writer:
    """A client that writes to any server that answers, and stores all acknowledged writes. Use it as a context."""

    def __init__(self, members):
        self.members, self.acknowledged, self.refused = members, {}, 0
        self.longest = 0.0
        self.ending = threading.Event()
        self.thread = threading.Thread(target=self.work)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.ending.set()
        self.thread.join()

    def work(self):
        import base64
        number, at, last = 0, 0, time.monotonic()
        while not self.ending.is_set():
            number += 1
            key, value = f"write/{number}", str(number)
            encoded = {"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(value.encode()).decode()}
            try:
                # A client that does not wait long goes on with the next server.
                post(self.members.servers[at % len(self.members.servers)].client, "kv/put", encoded, timeout=1)
                self.acknowledged[key] = value
                self.longest = max(self.longest, time.monotonic() - last)
                last = time.monotonic()
            except (*NO_ANSWER, ValueError):
                self.refused += 1
                at += 1
            self.ending.wait(0.005)

    def missing(self):
        """The acknowledged writes that do not exist. There must be none."""
        import base64
        start = base64.b64encode(b"write/").decode()
        end = base64.b64encode(b"write0").decode()

        def read():
            for server in self.members.servers:
                with contextlib.suppress(*NO_ANSWER):
                    return post(server.client, "kv/range", {"key": start, "range_end": end})
            return None

        # During an election no server answers.
        found = wait_for("a server answers", read)
        there = {base64.b64decode(each["key"]).decode(): base64.b64decode(each["value"]).decode()
                 for each in found.get("kvs", [])}
        return [key for key, value in self.acknowledged.items() if there.get(key) != value]
