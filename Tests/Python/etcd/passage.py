"""A proxy between an agent and its etcd. A test can delay, lose or falsify the answer to a call."""
import contextlib
import http.client
import http.server
import threading
import time
import urllib.parse

from fixtures.patience import PATIENCE

CALLS = {"addMember": "/v3/cluster/member/add", "promoteMember": "/v3/cluster/member/promote",
         "removeMember": "/v3/cluster/member/remove", "transferLeadership": "/v3/maintenance/transfer-leadership"}


class Meeting:
    """One expected call. `reached` is set when it arrives. It continues when `go` is set, unless it is `lost`.

    `badly` selects a bad answer: "error" (503), "half" or "late". Such a call does not wait for `go`. etcd receives it only
    if `is_done` is true.
    """

    def __init__(self, action, is_done, badly=None):
        self.action, self.is_done, self.badly, self.lost = action, is_done, badly, False
        self.reached, self.go = threading.Event(), threading.Event()
        self.server = None
        if badly:
            self.go.set()

    def wait(self):
        if not self.reached.wait(PATIENCE):
            raise TimeoutError(f"{self.action}, {'done' if self.is_done else 'not done yet'}: not met within {PATIENCE} s")

    def meet(self, server):
        self.server = server
        self.reached.set()
        self.go.wait(PATIENCE)


class Passages:
    """A proxy for each server, and the expected calls. Each is used once. Use it as a context."""

    def __init__(self):
        self.lock, self.meetings, self.ways = threading.Lock(), [], []

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for meeting in self.meetings:
            meeting.go.set()
        for way in self.ways:
            way.shutdown()
            way.server_close()

    def expect(self, meeting):
        with self.lock:
            self.meetings.append(meeting)
        return meeting

    def take(self, path, is_done):
        with self.lock:
            for meeting in self.meetings:
                if CALLS.get(meeting.action) == path and meeting.is_done == is_done and not meeting.reached.is_set():
                    self.meetings.remove(meeting)
                    return meeting
        return None

    def before(self, server):
        """The URL of the proxy for that server."""
        way = http.server.ThreadingHTTPServer(("127.0.0.1", 0), self.handler(server))
        way.daemon_threads = True
        self.ways.append(way)
        threading.Thread(target=way.serve_forever, daemon=True).start()
        return f"http://127.0.0.1:{way.server_port}"

    def handler(self, server):
        passages, place = self, urllib.parse.urlparse(server.client).netloc

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.do_POST()

            def do_POST(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", "0")))
                if meeting := passages.take(self.path, False):
                    meeting.meet(server)
                    if meeting.lost or meeting.badly:
                        return self.answer_badly(meeting.badly)
                # If etcd or the agent is gone, the other side sees that the connection is closed.
                with contextlib.suppress(OSError, http.client.HTTPException):
                    way = http.client.HTTPConnection(place, timeout=PATIENCE)
                    way.request(self.command, self.path, body, {"Content-Type": "application/json"})
                    answer = way.getresponse()
                    text = answer.read()
                    way.close()
                    if answer.status == 200 and (meeting := passages.take(self.path, True)):
                        meeting.meet(server)
                        if meeting.badly:
                            return self.answer_badly(meeting.badly)
                    self.answer(answer.status, text)

            def answer(self, status, text, length=None):
                self.send_response(status)
                self.send_header("Content-Length", str(length or len(text)))
                self.end_headers()
                self.wfile.write(text)

            def answer_badly(self, how):
                """Sends a bad answer. The connection is closed afterwards."""
                if how == "error":
                    self.answer(503, b"")
                elif how == "half":
                    self.answer(200, b'{"header":', 100)
                elif how == "late":
                    # Twice the time limit of an agent's call.
                    time.sleep(4)

            def log_message(self, *_):
                pass

        return Handler
