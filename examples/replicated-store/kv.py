"""A small replicated key-value store on PySyncObj, a Raft library.

  kv.py NODE ADDRESS FOLDER [ADDRESS OF ANOTHER MEMBER ...]

Serves clients at ADDRESS (HOST:PORT) and other members at the next port. PUT /values/KEY answers after a majority has
stored the value, GET /values/KEY reads it, and GET /values reads all. The paths /status, /members and /leader are for hooks.
"""
import http.server
import json
import os
import pathlib
import sys
import threading
import time

import pysyncobj
import pysyncobj.batteries
import pysyncobj.journal

LIMIT = 5  # seconds for one entry


def raft_address(address: str) -> str:
    host, port = address.rsplit(":", 1)
    return f"{host}:{int(port) + 1}"


def client_address(address: str) -> str:
    host, port = address.rsplit(":", 1)
    return f"{host}:{int(port) - 1}"


def record_vote(folder: pathlib.Path, term: int, address: str) -> None:
    """Stores that this member voted for `address` in `term`, before its server starts for the first time.

    A member that lost its disk has forgotten its votes. Without this record it could vote twice.
    """
    folder.mkdir(parents=True, exist_ok=True)
    journal = pysyncobj.journal.createJournal(str(folder / "journal"))
    if term > journal.getCurrentTerm():
        journal.setCurrentTerm(term, raft_address(address))
    for name in ("journal.meta", "."):
        file = os.open(folder / name, os.O_RDONLY)
        os.fsync(file)
        os.close(file)


class Store:
    def __init__(self, node: str, address: str, folder: pathlib.Path, others: list[str]):
        self.address = address
        self.values = pysyncobj.batteries.ReplDict()
        # The node and the disk of each member, by its client address.
        self.names = pysyncobj.batteries.ReplDict()
        self.reads = pysyncobj.batteries.ReplCounter()
        self.lock = threading.Lock()
        self.seen: tuple[int, list[str]] = (0, [])
        self.version = 0
        self.heard: dict[str, float] = {}
        folder.mkdir(parents=True, exist_ok=True)
        own = raft_address(address)
        self.raft = pysyncobj.SyncObj(own, [raft_address(each) for each in others], pysyncobj.SyncObjConf(
            dynamicMembershipChange=True, journalFile=str(folder / "journal"), fullDumpFile=str(folder / "snapshot"),
            bindAddress=own, maxBindRetries=1, connectionRetryTime=0.5, commandsWaitLeader=False, leaderFallbackTimeout=5,
            raftMinTimeout=1, raftMaxTimeout=2), consumers=[self.values, self.names, self.reads])
        # Without its port for other members, the server ends. It would answer clients and never get any data.
        self.raft.waitBinded()
        threading.Thread(target=self.introduce, args=(node,), daemon=True).start()

    def introduce(self, node: str) -> None:
        """Tells the others the node's name, unless they know it. A member that was added has a name with its disk."""
        while self.address not in self.names.rawData():
            try:
                self.names.setdefault(self.address, {"node": node}, sync=True, timeout=LIMIT)
            except pysyncobj.SyncObjException:
                time.sleep(0.2)

    def members(self) -> list[str]:
        return sorted([self.address, *(client_address(each.address) for each in self.raft.otherNodes)])

    def confirm(self) -> None:
        """Commits an entry. Then a majority follows the leader, and this server has all earlier entries."""
        self.reads.inc(sync=True, timeout=LIMIT)

    def status(self) -> dict:
        leader = self.raft._getLeader()
        state = {"leader": client_address(leader.address) if leader else None, "term": self.raft.raftCurrentTerm,
                 "applied": self.raft.raftLastApplied, "names": self.names.rawData(), "members": self.members(),
                 "leads": self.raft._isLeader()}
        if state["leads"]:
            with self.lock:
                state["view"] = self.view()
        return state

    def view(self) -> dict | None:
        """What only the leader knows; None if no majority answers."""
        before, start = (self.raft.raftCurrentTerm, self.members()), self.raft.raftCommitIndex
        try:
            self.confirm()
        except pysyncobj.SyncObjException:
            return None
        now, status = (self.raft.raftCurrentTerm, self.members()), self.raft.getStatus()
        if before != now or not self.raft._isLeader():
            return None
        # This configuration is committed. Its version is the first entry after which it was seen.
        if self.seen != now:
            self.seen, self.version = now, status["commit_idx"]
        match = {client_address(each.address): status["match_idx_server_" + each.id] for each in self.raft.otherNodes}
        match[self.address] = status["commit_idx"]
        self.heard.update({each: time.monotonic() for each in match if match[each] > start or each == self.address})
        return {"commit": status["commit_idx"], "version": self.version, "match": match,
                "silence": {each: int((time.monotonic() - self.heard[each]) * 1000) for each in match if each in self.heard}}

    def change(self, begin, *words) -> None:
        """Changes the members, and returns when the change is committed."""
        done = pysyncobj.syncobj.AsyncResult()
        begin(*words, callback=done.onResult)
        if not done.event.wait(LIMIT):
            raise TimeoutError("the change is not committed yet")
        if done.error == pysyncobj.FAIL_REASON.REQUEST_DENIED:
            raise PermissionError("another change is not committed yet")
        if done.error != pysyncobj.FAIL_REASON.SUCCESS:
            raise pysyncobj.SyncObjException(done.error)

    def add(self, address: str, node: str, store: str) -> None:
        self.names.set(address, {"node": node, "store": store}, sync=True, timeout=LIMIT)
        if address not in self.members():
            self.change(self.raft.addNodeToCluster, raft_address(address))

    def hand_over(self, address: str) -> None:
        """Lets another member lead. It would lose its election if `view` wrote an entry meanwhile, so that has to wait."""
        with self.lock:
            self.change(self.raft.transferLeadership, raft_address(address))
            end = time.monotonic() + LIMIT
            while self.raft._isLeader() and time.monotonic() < end:
                time.sleep(0.05)

    def remove(self, address: str) -> None:
        if address in self.members():
            self.change(self.raft.removeNodeFromCluster, raft_address(address))


class Handler(http.server.BaseHTTPRequestHandler):
    store: Store

    def do_GET(self) -> None:
        if self.path == "/status":
            return self.answer(200, self.store.status())
        self.attempt(self.read)

    def read(self) -> object:
        self.store.confirm()
        values = self.store.values.rawData()
        return values if self.path == "/values" else values.get(self.path.removeprefix("/values/"))

    def do_PUT(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path == "/members":
            self.attempt(lambda: self.store.add(**body))
        elif self.path == "/leader":
            self.attempt(lambda: self.store.hand_over(body))
        elif self.path == "/stop":
            self.server.shutdown()
            self.answer(200, None)
        else:
            self.attempt(lambda: self.store.values.set(self.path.removeprefix("/values/"), body, sync=True, timeout=LIMIT))

    def do_DELETE(self) -> None:
        self.attempt(lambda: self.store.remove(self.path.removeprefix("/members/")))

    def attempt(self, action) -> None:
        try:
            self.answer(200, action())
        except PermissionError as problem:
            self.answer(409, str(problem))
        except (pysyncobj.SyncObjException, TimeoutError) as problem:
            self.answer(503, str(problem))

    def answer(self, code: int, value: object) -> None:
        body = json.dumps(value).encode()
        self.send_response(code)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_) -> None:
        pass


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    own_host, own_port = sys.argv[2].rsplit(":", 1)
    server = http.server.ThreadingHTTPServer((own_host, int(own_port)), Handler)
    Handler.store = Store(sys.argv[1], sys.argv[2], pathlib.Path(sys.argv[3]), sys.argv[4:])
    server.daemon_threads = False
    server.serve_forever()
    server.server_close()
    # Everything that was acknowledged is in the files, so the other threads may end at any point.
    os._exit(0)
