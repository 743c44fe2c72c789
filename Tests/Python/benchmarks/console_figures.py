"""Measures the web console with many clusters, and prints one line per figure.

  scripts/python -m benchmarks.console_figures MUSTER [--clusters 1000] [--streams 1000] [--log URL]

Without --log it first creates a log of clusters with nine nodes and four groups, which takes a while.
"""
import argparse
import calendar
import contextlib
import hashlib
import http.client
import json
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from serving.browser import Browser
from fixtures.patience import free_ports, wait_for

# There are no heartbeats. The long lease keeps the nodes up.
POLICY = {"lease": "1800000", "heartbeatInterval": "600000", "removalDelay": "14400000", "observationAgeMax": "1800000"}
CAPABILITIES = {"startsAfterAdd": True, "seed": "raft", "learnersMax": 2, "demote": True, "transfer": True}


def facts(clusters: int) -> Iterator[str]:
    """The messages of services and operators about the clusters, as lines for `muster publish lines`."""
    number = 0
    for place in range(clusters):
        name = f"c{place:04}"
        nodes = [{"node": f"n{n}", "store": hashlib.md5(f"{name}{n}".encode()).hexdigest(), "start": "1"} for n in range(1, 10)]
        groups = [f"g{group}" for group in range(1, 5)]
        members = [{"node": node["node"], "store": node["store"], "role": "voter", "match": "100", "contactAge": "0"} for node in nodes]
        view = {"confirmed": True, "changePermitted": True, "pending": False, "commit": "100", "firstIndex": "1",
                "version": {"term": "1", "index": "5"}, "members": members}
        said: list[tuple[str, dict[str, Any]]] = [
            ("configureRequested", {"request": f"p{place}", "principal": "test", "reason": "", "validFor": "600000", "policy": POLICY})]
        said += [("nodeUp", {**node, "boot": node["store"][::-1], "role": "voter", "blank": False, "groupsVersion": "1",
                             "groups": [{"group": group, "applied": "100", "capabilities": CAPABILITIES} for group in groups]}) for node in nodes]
        # The first view of a leader is not sufficient for a proof.
        said += [("groupObserved", {**leader, "groups": [{"group": group, "term": "1", "state": "leader", "applied": "100",
                                                          "leader": leader["node"], "view": view}]}) for leader, group in [*zip(nodes, groups)] * 2]
        for kind, data in said:
            number += 1
            yield json.dumps({"specversion": "1.0", "id": f"e-{number}", "source": "/test", "type": f"muster.{kind}.v1",
                              "time": "2026-01-01T00:00:00Z", "datacontenttype": "application/json", "data": {"cluster": name, **data}})


def memory(process: int) -> float:
    """The memory of a process in MB."""
    status = pathlib.Path(f"/proc/{process}/status").read_text()
    return int(next(line for line in status.splitlines() if line.startswith("VmRSS")).split()[1]) / 1024


def ask(port: int, path: str) -> tuple[int, bytes]:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=300)) as connection:
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer.status, answer.read()


def is_ready(port: int) -> bool:
    with contextlib.suppress(OSError, http.client.HTTPException):
        return ask(port, "/readyz")[0] == 200
    return False


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("muster")
    parser.add_argument("--clusters", type=int, default=1000)
    parser.add_argument("--streams", type=int, default=1000)
    parser.add_argument("--log")
    given = parser.parse_args()
    folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-figures-"))
    environment = {**os.environ, "MUSTER_LOG": given.log or f"sqlite:{folder}/muster.db", "MUSTER_AS": "test"}

    def muster(*words: str, **options: Any) -> None:
        subprocess.run([given.muster, *words], check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env=environment, **options)

    processes: list[subprocess.Popen[bytes]] = []

    def start(*words: str) -> subprocess.Popen[bytes]:
        processes.append(subprocess.Popen([given.muster, *words], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env=environment))
        return processes[-1]

    try:
        if not given.log:
            muster("topics", "create", "--partitions", "4")
        start("manager")
        if not given.log:
            (folder / "facts").write_text("\n".join(facts(given.clusters)))
            muster("publish", "lines", str(folder / "facts"))
            muster("wait", "--cluster", f"c{given.clusters - 1:04}", "--for", "group/g4=leader", "--timeout", "10m")
        port = free_ports(1)[0]
        server = start("serve", "--listen", f"127.0.0.1:{port}")
        wait_for("the server", lambda: is_ready(port), 300)
        begin = time.monotonic()
        _, text = ask(port, "/api/v1/status")
        print(f"status of {len(json.loads(text)['clusters'])} clusters, first: {(time.monotonic() - begin) * 1000:.0f} ms")
        with Browser() as page:
            # The first paint shows a field for each cluster and the beginning of the table. Earlier text does not
            # count.
            page.call("Page.addScriptToEvaluateOnNewDocument", source="""
                for (const [name, selector] of [['first', '.map a'], ['whole', 'tbody tr']]) new MutationObserver((_, self) => {
                    if (document.querySelectorAll(selector).length < %d) return;
                    self.disconnect();
                    requestAnimationFrame(() => setTimeout(() => { window[name] = performance.now(); }));
                }).observe(document, {childList: true, subtree: true})""" % given.clusters)
            paints: dict[str, list[float]] = {"first": [], "whole": []}
            for _ in range(6):
                page.open("about:blank")
                page.open(f"http://127.0.0.1:{port}/")
                page.until("all clusters", lambda: page.run("window.whole"), 300)
                for name, times in paints.items():
                    times.append(page.run(f"window.{name}"))
            for name, times in paints.items():
                print(f"{name} paint: {times[0]:.0f} ms after the start of the server, then median {sorted(times[1:])[2]:.0f} ms")
            page.open(f"http://127.0.0.1:{port}/#/c0000")
            page.shows("Latest decisions", 60)
            delays = []
            for turn in range(10):
                page.run("""void (window.seen = new Promise(done => new MutationObserver((_, self) => {
                    if (document.querySelector('main').innerText.includes('%s')) { self.disconnect(); done(Date.now()); }
                }).observe(document.querySelector('main'), {childList: true, subtree: true, characterData: true})))""" % f"turn {turn}")
                muster("publish", "node-up", "--cluster", "c0000", "--node", f"turn {turn}", "--store", f"{turn:032x}")
                seen = page.run("window.seen")
                rows_of = subprocess.run([given.muster, "log", "--cluster", "c0000", "-n", "1", "-o", "json"], capture_output=True, text=True,
                                         env=environment, check=True).stdout
                decided = time.strptime(json.loads(rows_of)["time"][:19], "%Y-%m-%dT%H:%M:%S")
                fraction = float("0" + json.loads(rows_of)["time"][19:-1])
                delays.append(seen - 1000 * (calendar.timegm(decided) + fraction))
            print(f"decision to page: median {sorted(delays)[5]:.0f} ms, longest {max(delays):.0f} ms")
        before = memory(server.pid)
        streams = [socket.create_connection(("127.0.0.1", port)) for _ in range(given.streams)]
        for stream in streams:
            stream.sendall(b"GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n")
        for stream in streams:
            stream.settimeout(60)
            assert b"200 OK" in stream.recv(4096)
        print(f"memory: {before:.0f} MB, with {len(streams)} streams {memory(server.pid):.0f} MB")
        for stream in streams:
            stream.close()
    finally:
        for process in reversed(processes):
            process.terminate()
            process.wait(60)
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    main()
