"""Tests `muster serve`: the API, requests, bad input, certificates, proxies, and pages that stay open when the server stops."""
import contextlib
import http.client
import json
import os
import re
import select
import socket
import ssl
import subprocess
import sys
import time
import unittest
from collections.abc import Iterator
from typing import Any

import pytest
from serving.browser import Browser
from benchmarks.console_figures import facts
from fixtures.patience import PATIENCE, STORY_LIMIT, wait_for
from serving.reverse_proxy import reverse_proxy
from serving.served import TOKEN, WAIT, Server, World
from fixtures import built

pytestmark = pytest.mark.step("http-api", "serving")

MUSTER = str(built.MUSTER)


def lasting(value: Any) -> Any:
    """A result without values that change by themselves."""
    passing = {"age", "left", "unreached", "silent", "contact", "match", "committed", "lag", "observed", "waiting", "waitingSince",
               "recordsRead", "newest", "oneMoreFailure", "asOf"}
    if isinstance(value, dict):
        return {key: lasting(each) for key, each in value.items() if key not in passing}
    return [lasting(each) for each in value] if isinstance(value, list) else value


class ServeTests(unittest.TestCase):
    world: World

    @classmethod
    def setUpClass(cls) -> None:
        cls.world = World(MUSTER)

    @classmethod
    def tearDownClass(cls) -> None:
        cls.world.close()

    def catch_up(self) -> None:
        """Waits until the server has read all decisions so far. It follows the journal with a delay."""
        def newest(status: str) -> int:
            return int(json.loads(status)["clusters"][0]["seq"])

        wanted = newest(self.world.muster("clusters", "-o", "json"))
        wait_for(f"the server has read decision {wanted}", lambda: newest(self.world.server.get("/api/v1/clusters")[1]) >= wanted)

    def test_answers_are_those_of_the_command_line(self) -> None:
        queries = ("nodes", "groups", "status", "clusters", "policy", "removals", "changes", "commands", "proposals",
                   "node/n1", "why/n1", "at/3", "diff/1/5")

        def of_command_line() -> dict[str, Any]:
            # The commands that `why` suggests name the cluster if the question does, as the one to the server does.
            options = {"why/n1": ["--cluster", "c"]}
            return {query: lasting(json.loads(self.world.muster(*query.split("/"), *options.get(query, []), "-o", "json")))
                    for query in queries}

        def of_server(query: str) -> Any:
            status, text, headers = self.world.server.get(f"/api/v1/{query}?cluster=c")
            self.assertEqual((status, headers["Content-Type"]), (200, "application/json"), text)
            return lasting(json.loads(text))

        def answers_at_rest() -> tuple[dict[str, Any], dict[str, Any]] | None:
            """None if the cluster has changed meanwhile. What the server answers is no reason to ask again."""
            before = of_command_line()
            self.catch_up()
            # The server keeps its answers for less than a second, and follows the heartbeats with a delay.
            time.sleep(2)
            served = {query: of_server(query) for query in queries}
            return (served, before) if of_command_line() == before else None

        self.assertEqual(*wait_for("the cluster is at rest", answers_at_rest))
        rows = [json.loads(line) for line in self.world.muster("log", "-o", "jsonl").splitlines()]
        some = json.loads(self.world.server.get("/api/v1/log?cluster=c&from=3&limit=4")[1])
        self.assertEqual(some, [row for row in rows if 3 <= int(row["seq"]) < 7])

    def test_rows_can_be_skipped_without_a_limit(self):
        def names(query):
            return [each["node"] for each in json.loads(self.world.server.get(f"/api/v1/nodes?cluster=c{query}")[1])["nodes"]]

        _, *rest = names("")
        self.assertEqual(names("&skip=1"), rest)

    def test_rows_come_in_parts(self) -> None:
        # The history of n1 needs more than two decisions.
        self.world.muster("hold", "n1", "--for", "1h", "--reason", "test")
        self.world.muster("release", "n1", "--reason", "test")
        self.catch_up()
        for path, rows in (("nodes", "nodes"), ("at/5", "nodes"), ("diff/1/5", "changes"), ("why/n1", "decisions")):
            with self.subTest(path=path):
                whole = json.loads(self.world.server.get(f"/api/v1/{path}?cluster=c")[1])[rows]
                found, parts, query = [], 0, "?cluster=c&limit=2"
                while query:
                    _, text, headers = self.world.server.get(f"/api/v1/{path}{query}")
                    found += json.loads(text)[rows]
                    parts += 1
                    query = (headers.get("Link") or "").partition("<")[2].partition(">")[0]
                # Compare only the names of nodes. Their state may change between two requests.
                self.assertEqual([row.get("node", row) for row in found], [row.get("node", row) for row in whole])
                self.assertEqual(parts, (len(whole) + 1) // 2)
                self.assertGreater(parts, 1)

    def test_a_history_comes_in_parts(self) -> None:
        whole = [json.loads(line) for line in self.world.muster("log", "-o", "jsonl").splitlines()]
        found, query = [], "?cluster=c&limit=3"
        while query:
            _, text, headers = self.world.server.get(f"/api/v1/log{query}")
            part = json.loads(text)
            self.assertLessEqual(len({row["seq"] for row in part}), 3)
            found += part
            query = (headers.get("Link") or "").partition("<")[2].partition(">")[0]
        self.assertGreater(int(whole[-1]["seq"]), 3, "one part is not enough")
        self.assertEqual(found[:len(whole)], whole)
        self.assertEqual(len(json.loads(self.world.server.get("/api/v1/managers")[1])["managers"]), 1)

    def test_errors_say_what_is_wrong(self) -> None:
        for path, status, words in (("nodes?cluster=nobody", 404, "no cluster"), ("node/n9?cluster=c", 404, "no node"),
                                    ("nodes?colour=red", 400, "colour"), ("at/tomorrow?cluster=c", 400, "not a valid point in the past"),
                                    ("nodes?cluster=%00", 400, "U+0000"), ("groups/x", 400, "unexpected argument"), ("nothing", 404, "there is nothing at")):
            with self.subTest(path=path):
                found, text, headers = self.world.server.get("/api/v1/" + path)
                self.assertEqual((found, headers["Content-Type"]), (status, "application/problem+json"), text)
                self.assertIn(words, json.loads(text)["detail"])
                self.assertNotIn(str(self.world.folder), text)

    def test_requests_need_a_token_and_are_their_owners(self) -> None:
        world = self.world
        self.assertEqual(world.server.ask("POST", "/api/v1/hold/n2", "{}")[0], 401)
        self.assertEqual(world.post("hold/n2", token="wrong-wrong-wrong-wrong")[0], 401)
        plain = {"Authorization": f"Bearer {TOKEN}", "Content-Type": "text/plain"}
        self.assertEqual(world.server.ask("POST", "/api/v1/hold/n2", "{}", plain)[0], 415)
        foreign = {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json", "Origin": "http://evil.example"}
        self.assertEqual(world.server.ask("POST", "/api/v1/hold/n2", "{}", foreign)[0], 403)

        status, dry = world.post("hold/n2", cluster="c", **{"dry-run": True})
        self.assertEqual((status, dry["outcome"]), (200, "possible"), dry)
        status, done = world.post("hold/n2", cluster="c", reason="new disk", id="hold-1", **{"for": "1h"})
        self.assertEqual((status, done["outcome"]), (200, "completed"), done)
        # Only a server that has read the decision knows the id.
        self.catch_up()
        status, again = world.post("hold/n2", cluster="c", reason="new disk", id="hold-1", **{"for": "1h"})
        self.assertEqual((status, again["seq"] if "seq" in again else None), (200, None), again)
        held = json.loads(world.muster("why", done["seq"], "-o", "json"))["decisions"]
        self.assertEqual(held[-1]["principal"], "alice")
        self.assertRegex(held[-1]["sender"], "which has authenticated alice$")
        status, old = world.post("release/n2", cluster="c", **{"if-version": 1})
        self.assertEqual((status, old["refusal"]["code"]), (409, "changed"), old)
        self.assertEqual(world.post("release/n2", cluster="c")[0], 200)
        status, refused = world.post("remove/n1", cluster="c")
        self.assertEqual((status, refused["refusal"]["code"]), (409, "floor"), refused)
        self.assertEqual(world.post("remove/n1", cluster="c", colour="red")[0], 400)

    def events(self, **headers: str) -> Iterator[tuple[str, list[dict[str, Any]]]]:
        return self.world.server.events("c", **headers)

    def test_decisions_are_streamed_and_a_stream_goes_on_where_it_was(self) -> None:
        # The server has answered before the decision is made, so the stream contains this decision.
        with self.world.server.stream("c") as answer:
            self.world.muster("hold", "n3", "--for", "1h", "--reason", "test")
            heads = [next(head for head, rows in answer if (rows[0]["event"], rows[0].get("node")) == ("nodeHeld", "n3"))]
        self.world.muster("release", "n3", "--reason", "test")
        rows = [json.loads(line) for line in self.world.muster("log", "-o", "jsonl").splitlines()]
        _, first = next(self.events(Last_Event_ID=heads[0]))
        later = [row["seq"] for row in rows if int(row["offset"]) >= int(heads[0])]
        self.assertEqual(first[0]["seq"], later[0], "the first decision that was missed")
        # All decisions, including those before the start of the server.
        stream = self.events(Last_Event_ID="0")
        told = [row for _ in range(int(rows[-1]["seq"])) for row in next(stream)[1]]
        self.assertEqual(told[:len(rows)], rows)
        self.assertEqual(next(self.events(Last_Event_ID="nonsense"))[0], "reset")

    # Bad input

    def test_bad_input_gets_its_status(self) -> None:
        server, long = self.world.server, b"x" * 40_000
        host = b"Host: localhost\r\n"
        for what, data, status in (
                ("no host", b"GET / HTTP/1.1\r\n\r\n", b"400"), ("two hosts", b"GET / HTTP/1.1\r\n" + host * 2 + b"\r\n", b"400"),
                ("rebound name", b"GET / HTTP/1.1\r\nHost: evil.example\r\n\r\n", b"421"),
                ("long header", b"GET / HTTP/1.1\r\n" + host + b"X: " + long + b"\r\n\r\n", b"431"),
                ("long address", b"GET /" + long + b" HTTP/1.1\r\n" + host + b"\r\n", b"414"),
                ("dots", b"GET /../../etc/passwd HTTP/1.1\r\n" + host + b"\r\n", b"404"),
                ("encoded dots", b"GET /%2e%2e/%2e%2e/etc/passwd HTTP/1.1\r\n" + host + b"\r\n", b"404"),
                ("broken escape", b"GET /%zz HTTP/1.1\r\n" + host + b"\r\n", b"400"),
                ("proxy", b"GET http://example.com/ HTTP/1.1\r\n" + host + b"\r\n", b"400"),
                ("long body", b"POST /api/v1/hold/n1 HTTP/1.1\r\n" + host + b"Content-Length: 99999999\r\n\r\n", b"413"),
                ("long body in parts", b"POST /api/v1/hold/n1 HTTP/1.1\r\n" + host + f"Authorization: Bearer {TOKEN}\r\n".encode()
                 + b"Content-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n"
                 + (b"4000\r\n" + b"x" * 0x4000 + b"\r\n") * 9 + b"0\r\n\r\n", b"413"),
                ("two lengths", b"POST /api/v1/hold/n1 HTTP/1.1\r\n" + host + b"Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n", b"400"),
                ("other site", b"GET /api/v1/nodes HTTP/1.1\r\n" + host + b"Sec-Fetch-Site: cross-site\r\n\r\n", b"403"),
                ("text for a number", b"GET /api/v1/log?limit=many HTTP/1.1\r\n" + host + b"\r\n", b"400"),
                ("method", b"BREW / HTTP/1.1\r\n" + host + b"\r\n", b"405")):
            with self.subTest(what):
                answer = server.raw(data)
                self.assertTrue(answer.startswith((b"HTTP/1.1 " + status, b"HTTP/1.0 " + status)), answer[:300])
        # A TLS client gets no successful answer from a port without TLS.
        self.assertNotIn(b"200", server.raw(b"\x16\x03\x01\x00\xa5\r\n\r\n"))
        self.assertEqual(server.get("/livez")[0], 200)

    def test_slow_and_many_clients_hold_up_nobody(self) -> None:
        server, manager = self.world.server, self.world.manager
        with contextlib.ExitStack() as open_connections:
            def connect(port: int, data: bytes) -> socket.socket:
                connection = open_connections.enter_context(socket.create_connection(("127.0.0.1", port)))
                connection.sendall(data)
                return connection

            # Clients that do not read the answer.
            for _ in range(100):
                connect(server.port, b"GET /api/v1/openapi.json HTTP/1.1\r\nHost: localhost\r\n\r\n" * 20)
            self.assertEqual(server.get("/livez")[0], 200)
            # Incomplete headers and an incomplete body. The servers dismiss them after 15 s, however slow the machine is.
            slow = [connect(port, b"GET / HTTP/1.1\r\nHost: local") for port in (server.port, manager.port) for _ in range(1000)]
            half = connect(server.port, b"POST /api/v1/hold/n1 HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                           + f"Authorization: Bearer {TOKEN}\r\nContent-Length: 100\r\n\r\n{{".encode())
            for each in (server, manager):
                # A server that waited for slow clients would dismiss this one before it answers the next.
                last = connect(each.port, b"GET / HTTP/1.1\r\nHost: local")
                self.assertEqual(each.get("/livez")[0], 200)
                dismissed = select.poll()
                dismissed.register(last, select.POLLIN)
                self.assertFalse(dismissed.poll(0))
                self.assertEqual(each.get("/metrics")[0], 200)
            self.assertEqual(server.get("/api/v1/nodes?cluster=c")[0], 200)
            # The manager still makes decisions.
            self.world.muster("hold", "n3", "--for", "1h", "--reason", "test")
            self.world.muster("release", "n3", "--reason", "test")
            for connection in (slow[0], slow[-1], half):
                connection.settimeout(PATIENCE)
                self.assertIn(b"408", connection.recv(1000))
                self.assertEqual(connection.recv(1000), b"")

    def test_a_thousand_pages_need_one_reader_of_the_log(self) -> None:
        server = self.world.server

        def readers() -> int:
            folder = f"/proc/{server.process.pid}/fd"
            count = 0
            for each in os.listdir(folder):
                with contextlib.suppress(FileNotFoundError):
                    count += str(self.world.file) in os.readlink(f"{folder}/{each}")
            return count

        self.assertEqual(server.get("/api/v1/nodes?cluster=c")[0], 200)
        before = readers()
        self.assertGreater(before, 0)
        with contextlib.ExitStack() as streams:
            pages = [streams.enter_context(socket.create_connection(("127.0.0.1", server.port), timeout=PATIENCE)) for _ in range(1000)]
            for page in pages:
                page.sendall(b"GET /api/v1/events?cluster=c HTTP/1.1\r\nHost: localhost\r\n\r\n")
            for page in pages:
                self.assertIn(b"200 OK", page.recv(4096))
            self.world.muster("hold", "n1", "--for", "1h", "--reason", "test")
            for page in pages:
                told = b""
                while b"nodeHeld" not in told:
                    part = page.recv(65536)
                    self.assertTrue(part, told)
                    told += part
            # The reader of the query above may have been open at the first count.
            self.assertLessEqual(readers(), before)
        self.world.muster("release", "n1", "--reason", "test")

    def test_it_waits_for_a_log_that_does_not_exist_yet(self) -> None:
        environment = {**self.world.environment, "MUSTER_LOG": f"sqlite:{self.world.folder}/later.db"}
        for more in ([], ["--allow-requests", "--tokens", str(self.world.tokens)]):
            with self.subTest(more):
                server = Server(MUSTER, self.world.folder, environment, "serve", *more)
                manager = None
                try:
                    wait_for("it names the log", lambda: "later.db" in self.said(server))
                    self.assertFalse((self.world.folder / "later.db").exists())
                    manager = Server(MUSTER, self.world.folder, environment, "manager")
                    server.wait()
                    self.assertEqual(server.get("/api/v1/status")[0], 200)
                finally:
                    codes = [each.end() for each in (server, manager) if each]
                self.assertEqual(codes, [0, 0])
                for file in self.world.folder.glob("later.db*"):
                    file.unlink()

    def said(self, server: Server) -> str:
        """Why the server is not ready, and whether it is alive."""
        with contextlib.suppress(OSError, http.client.HTTPException):
            self.assertEqual(server.get("/livez")[0], 200)
            status, text, _ = server.get("/readyz?verbose")
            self.assertEqual(status, 503, text)
            return text
        return ""

    def test_a_port_that_is_taken_is_said(self) -> None:
        taken = subprocess.run([MUSTER, "serve", "--listen", f"127.0.0.1:{self.world.server.port}"], capture_output=True, text=True,
                               timeout=PATIENCE, env=self.world.environment)
        self.assertEqual((taken.returncode, "Address already in use" in taken.stderr), (1, True), taken.stderr)

    def test_https_with_certificates_of_clients(self) -> None:
        folder = self.world.folder
        for name in ("server", "client"):
            subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=localhost",
                            "-addext", "subjectAltName=DNS:localhost", "-keyout", folder / f"{name}.key", "-out", folder / f"{name}.pem"],
                           check=True, capture_output=True)
        server = self.world.start("serve", "--listen-certificate", str(folder / "server.pem"), "--listen-key",
                                  str(folder / "server.key"), "--listen-authority", str(folder / "client.pem"), "--listen-path", "/ops")
        trust = ssl.create_default_context(cafile=str(folder / "server.pem"))

        def get(path: str) -> int:
            connection = http.client.HTTPSConnection("localhost", server.port, timeout=PATIENCE, context=trust)
            with contextlib.closing(connection):
                connection.request("GET", path)
                return connection.getresponse().status

        def is_up() -> bool:
            with contextlib.suppress(OSError):
                return get("/ops/readyz") == 200
            return False

        wait_for("the server", is_up)
        self.assertEqual(get("/ops/api/v1/nodes?cluster=c"), 403)
        trust.load_cert_chain(folder / "client.pem", folder / "client.key")
        self.assertEqual(get("/ops/api/v1/nodes?cluster=c"), 200)
        self.assertEqual(server.end(), 0)

    # Pages

    def check_news(self, page: Browser, reason: str) -> None:
        """The page shows a new hold. The reason tells it from earlier holds, which the page shows too."""
        self.assertNotIn(reason, page.text())
        self.world.muster("hold", "n2", "--for", "1h", "--reason", reason)
        page.shows(reason)
        self.world.muster("release", "n2", "--reason", "test")

    def test_the_console_works_behind_proxies(self) -> None:
        own = self.world.start("serve", "--listen-path", "/ops/muster").wait()
        try:
            for server, path, strips in ((self.world.server, "/any/place", True), (own, "/ops/muster", False)):
                with self.subTest(strips=strips), reverse_proxy(server.port, path, strips) as port, Browser() as page:
                    page.open(f"http://127.0.0.1:{port}{path}/#/c")
                    page.shows("Nodes and groups")
                    page.until("the page is live", lambda: page.run("document.getElementById('link').textContent") == "live")
                    self.check_news(page, f"through the proxy at {path}")
                    own_address = (f"http://127.0.0.1:{port}{path}/", "about:", "data:")
                    self.assertEqual([url for url in page.requests if not url.startswith(own_address)], [])
                    self.assertEqual(page.complaints, [])
        finally:
            self.assertEqual(own.end(), 0)

    def test_a_page_outlives_its_server(self) -> None:
        server = self.world.start("serve").wait()
        with Browser() as page:
            page.open(f"http://127.0.0.1:{server.port}/#/c")
            page.shows("Nodes and groups")
            self.assertEqual(server.end(), 0)
            page.shows("The server does not answer. This is the state of")
            self.assertIn("n3", page.text())
            server = self.world.start("serve", port=server.port).wait()
            page.until("the state is new again", lambda: page.run("document.getElementById('stale').hidden"))
            self.check_news(page, "after a restart")
        self.assertEqual(server.end(), 0)

    def test_without_a_manager_all_clusters_are_shown_the_least_healthy_first(self) -> None:
        world = World(MUSTER, members=False)
        try:
            # The leaders of the second cluster reach only four of the nine voters.
            lines = [re.sub(r'("node": "n[5-9]"[^}]*"contactAge": )"0"', r'\1"9999999999"', line) if '"cluster": "c0001"' in line else line
                     for line in facts(3)]
            (world.folder / "facts").write_text("\n".join(lines))
            world.muster("publish", "lines", str(world.folder / "facts"))
            for cluster in ("c0000", "c0001", "c0002"):
                world.muster("wait", "--cluster", cluster, "--for", "group/g4=leader", "--for", f"cluster/{cluster}=configured", *WAIT)
            self.assertEqual(world.manager.end(), 0)
            world.manager = world.start("serve").wait()
            with Browser() as page:
                page.open(f"http://127.0.0.1:{world.manager.port}/")
                page.shows("c0002")
                names = page.run("[...document.querySelectorAll('tbody tr')].map(row => row.dataset.key)")
                self.assertEqual([name for name in names if name != "c"], ["c0001", "c0000", "c0002"])
        finally:
            world.close()

    # The OpenAPI document

    def check_description(self, world: World, *options: str) -> None:
        """Sends requests according to the OpenAPI document and checks the answers."""
        done = subprocess.run(
            [sys.executable, "-m", "schemathesis.cli", "run", f"http://127.0.0.1:{world.server.port}/api/v1/openapi.json",
             "--checks", "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance",
             "--exclude-path", "/events", "--max-examples", "3", "--seed", "1", "--phases", "fuzzing",
             "--suppress-health-check", "too_slow", "--request-timeout", str(PATIENCE),
             "--header", f"Authorization: Bearer {TOKEN}", *options],
            # The tool writes files to its working directory.
            capture_output=True, text=True, timeout=STORY_LIMIT, cwd=world.folder)
        self.assertEqual(done.returncode, 0, done.stdout[-6000:] + done.stderr[-2000:])

    def test_queries_get_what_the_description_says(self) -> None:
        self.check_description(self.world, "--include-method", "GET")

    def test_requests_get_what_the_description_says(self) -> None:
        # These requests change the log, so they get a separate one.
        world = World(MUSTER, members=False)
        self.addCleanup(world.close)
        self.check_description(world, "--include-method", "POST")
