"""Tests the rights, the credentials, the limits and the CloudEvents of a log that is served over HTTPS."""
import base64
import concurrent.futures
import contextlib
import gzip
import http.client
import json
import pathlib
import re
import shutil
import subprocess
import unittest
import uuid

import jsonschema
import pytest
from cloudevents.core.bindings import http as binding
from cloudevents.core.v1.event import CloudEvent
from fixtures import built
from fixtures.patience import PATIENCE, free_ports, wait_for

from serving.served_log import (
    BATCH,
    STRUCTURED,
    WAIT,
    ServedLog,
    event,
    identity,
    node_up,
    script,
    token_of,
)

pytestmark = pytest.mark.step("https", "serving")

MUSTER = str(built.MUSTER)
TOPICS = ["events", "heartbeats", "requests", "journal", "commands", "members", "snapshots", "quarantine"]
PERSONS = {"reader", "operator"}
ROLES = {"node", "observer", *PERSONS}
OLD_TOKEN = "t0ken-of-carol-0123456789"


def start_of(topic: str, **more: object) -> dict:
    return {"positions": [{"topic": topic, "partition": 0, "offset": "0"}], **more}


class ServedCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.log = cls.enterClassContext(ServedLog(MUSTER))
        (cls.log.folder / "tokens").write_text(f"carol {OLD_TOKEN}\n")
        cls.manager = cls.log.serve("manager", "--partitions", "1", "--tokens", "tokens", "--allow-requests", "--log-level", "debug",
                                    "--listen", "127.0.0.1:0", "--listen-authority", cls.log.certificate("authority"))
        cls.log.muster("configure", "--cluster", "c", *WAIT)
        cls.reader = cls.log.credential("reader", "rita")

    def tearDown(self) -> None:
        self.assertIsNone(self.manager.poll(), self.log.said("manager")[-3000:])

    def wait_until_known(self, node: str, cluster: str = "c") -> None:
        wait_for(f"{node} is known", lambda: any(each["key"] == f"{cluster}/{node}" for each in self.log.records(self.reader, "members")))


class RightsTests(ServedCase):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.clients = {"node": cls.log.credential("node", "n1"), "observer": cls.log.credential("observer", "probe"), "reader": cls.reader,
                       "operator": cls.log.credential("operator", "alice"), "nobody": None, "revoked": cls.log.credential("operator", "bob")}
        cls.log.muster("token", "revoke", "bob")

    def check(self, allowed: set[str], *request: object, passed: tuple[int, ...] = (200,)) -> None:
        for role, credential in self.clients.items():
            with self.subTest(role=role, request=request):
                status, answer = self.log.ask(credential, *request)
                if request[1] == "/log/v1/append" and status == 200 and (failure := answer["receipts"][0].get("failure")):
                    status = 403 if failure["kind"] == "forbidden" else 500
                self.assertIn(status, passed if role in allowed else (403,) if role in ROLES else (401,), answer)

    def test_every_role_against_every_path(self) -> None:
        for allowed, paths in [(set(self.clients), ["/livez", "/readyz"]), (ROLES, ["/", "/api/v1/", "/api/v1/openapi.json"]),
                               (PERSONS, ["/metrics", "/readyz?verbose", "/api/v1/server"])]:
            for path in paths:
                self.check(allowed, "GET", path)
        described = self.log.ask(self.reader, "GET", "/api/v1/")[1]["paths"]
        self.assertGreater(len(described), 50)
        del described["/publish"]
        for path, methods in described.items():
            path = "/api/v1" + re.sub("{.*?}", "1", path)
            request = (PERSONS, "GET", path) if "get" in methods else ({"operator"}, "POST", path, {"cluster": "c", "dry-run": True})
            self.check(*request, passed=(200, 400, 404, 409))
        for operation, allowed in {"facts": ROLES, "topics": PERSONS, "report": PERSONS}.items():
            self.check(allowed, "POST", f"/log/v1/{operation}", {})

    def test_every_role_against_reading_every_topic(self) -> None:
        for topic in TOPICS:
            for operation in ("range", "offset", "held", "record", "fetch"):
                readers = {"members": ROLES, "commands": {"node", *PERSONS}}.get(topic, PERSONS)
                # The end of this topic shows every client whether a manager runs.
                allowed = ROLES if (topic, operation) == ("snapshots", "range") else readers
                self.check(allowed, "POST", f"/log/v1/{operation}", start_of(topic))

    def test_every_role_against_writing_every_topic(self) -> None:
        opinion = {"node": "n1", "observer": "somebody", "reason": ""}
        for topic, sent, allowed in [
            ("events", node_up("n1"), {"node"}), ("events", node_up("n2"), set()), ("events", node_up("n1", "other"), set()),
            ("heartbeats", event("heartbeat", **identity("n1")), {"node"}), ("heartbeats", event("heartbeat", **identity("n2")), set()),
            ("heartbeats", event("groupObserved", **identity("n2"), groups=[]), set()),
            ("events", event("nodeReportedUp", **opinion), {"observer"}), ("events", event("nodeReportedDown", **opinion), {"observer"}),
            ("events", event("nodeReportedDown", "other", **opinion), set()),
            ("requests", event("cancelRequested", request="r1", principal="somebody", reason="", node="n1"), {"operator"}),
            *((topic, node_up("n1"), set()) for topic in TOPICS[3:]),
        ]:
            self.check(allowed, "POST", "/log/v1/append", {"records": [{"topic": topic, "partition": 0, "value": json.dumps(sent)}]})
            if topic in TOPICS[:3]:
                self.check(allowed, "POST", "/api/v1/publish", sent, {"Content-Type": STRUCTURED})
        written = self.log.records(self.reader, "events") + self.log.records(self.reader, "requests")
        self.assertNotIn("somebody", json.dumps(written))

    def test_a_node_sees_only_the_members_of_its_cluster(self) -> None:
        for node, cluster in (("near", "c"), ("far", "cc")):
            self.log.publish(self.log.credential("node", node, cluster=cluster), node_up(node, cluster))
            self.wait_until_known(node, cluster)
        far = next(each for each in self.log.records(self.reader, "members") if each["key"] == "cc/far")
        for role in ("node", "observer"):
            self.assertEqual({each["key"].split("/")[0] for each in self.log.records(self.clients[role], "members")}, {"c"})
            self.assertNotIn("record", self.log.ask(self.clients[role], "POST", "/log/v1/record", {"positions": [far]})[1])
        self.assertEqual(self.log.ask(self.reader, "POST", "/log/v1/record", {"positions": [far]})[1]["record"], far)

    def test_the_journal_names_who_was_authenticated(self) -> None:
        self.log.publish(self.log.credential("node", "named"), {**node_up("named"), "authenticated": "the boss"})
        self.wait_until_known("named")
        self.log.muster("hold", "named", "-c", "c", "--as", "the boss", *WAIT, by=self.clients["operator"])
        self.log.ask(self.log.credential("operator", "dora"), "POST", "/api/v1/release/named", {"cluster": "c", "timeout": WAIT[1]})
        told = self.log.muster("log", "-c", "c", "--node", "named", "-o", "jsonl", by=self.reader).stdout
        ids = {each["name"]: each["id"] for each in json.loads(self.log.muster("token", "list", "-o", "json").stdout)["credentials"]}
        self.assertIn(f"authenticated as node named of c, credential {ids['named']}", told)
        self.assertIn(f"authenticated as operator alice, credential {ids['alice']}", told)
        self.assertIn(f"authenticated as operator dora, credential {ids['dora']}", told)
        self.assertNotIn("the boss", told)
        self.log.muster("verify", "--strict", by=self.reader)

    def test_a_password_of_a_browser_only_reads(self) -> None:
        login = base64.b64encode(f"any:{token_of(self.clients['operator'])}".encode()).decode()
        headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}
        self.assertEqual(self.log.ask(None, "GET", "/api/v1/clusters", None, headers)[0], 200)
        self.assertEqual(self.log.ask(None, "POST", "/api/v1/pause", {"cluster": "c"}, headers)[0], 401)


class CredentialTests(ServedCase):
    def changed(self, text: str, encoding: str = "utf-8") -> pathlib.Path:
        path = self.log.folder / f"{uuid.uuid4()}.credential"
        path.write_bytes(text.encode(encoding))
        return path

    def test_no_token_is_kept_or_printed(self) -> None:
        credential = self.log.credential("operator", "secretive")
        token = token_of(credential)
        runs = [self.log.muster("pause", "-c", "c", *WAIT, by=credential), self.log.muster("token", "list", "-o", "json"),
                self.log.muster("config", "show", by=credential), self.log.muster("token", "revoke", token, code=5),
                self.log.muster("nodes", by=pathlib.Path(credential.read_text()), code=7), self.log.muster("nodes", by=self.changed(f"tokn: {token}"), code=7),
                self.log.muster("nodes", "--log", f"https://a:{token}@127.0.0.1:{self.log.port}", code=64)]
        self.assertNotIn(token, "".join(run.stdout + run.stderr for run in runs))
        files = [path for path in self.log.folder.rglob("*") if path.is_file() and path.suffix != ".credential"]
        self.assertEqual([path for path in files if token.encode() in path.read_bytes()], [])
        self.assertEqual({path.stat().st_mode & 0o077 for path in (self.log.access, *self.log.access.iterdir())}, {0})

    def test_a_revocation_ends_streams_and_waiting_readers(self) -> None:
        credential = self.log.credential("reader", "leaver")
        stream = self.log.send(credential, "GET", "/api/v1/events").getresponse()
        self.assertEqual(stream.readline(), b"retry: 1000\n")
        idle = self.log.send(credential, "GET", "/api/v1/events?cluster=idle").getresponse()
        waiting = self.log.send(credential, "POST", "/log/v1/fetch", start_of("members", wait="20000"))
        self.log.muster("token", "revoke", "leaver")
        self.log.publish(self.log.credential("node", "later"), node_up("later"))
        for read in (stream.read, idle.read, lambda: waiting.getresponse().read()):
            try:
                rest = read()
            except (OSError, http.client.HTTPException) as error:
                rest = getattr(error, "partial", b"")
            self.assertNotIn(b"later", rest)
        self.assertIn("unknown or revoked", self.log.muster("nodes", by=credential, code=7).stderr)

    def test_the_server_is_always_verified(self) -> None:
        token = f"token: {token_of(self.reader)}\n"
        wrong = base64.b64encode(bytes(32)).decode()
        for text, words in [(token, "fingerprint or authority"), (f"{token}fingerprint: sha256//{wrong}", "does not have the fingerprint"),
                            (f"{token}authority: authority.pem", "fingerprint or authority")]:
            self.assertIn(words, self.log.muster("nodes", by=self.changed(text), code=4).stderr)
        self.log.muster("nodes", by=self.changed(f"{token}fingerprint:"), code=7)
        self.log.muster("nodes", "--log", self.log.url.replace("https", "http"), by=self.reader, code=64)
        self.log.muster("nodes", by=self.changed(f"{token}authority: muster.db.access/certificate.pem"))

    def test_a_client_certificate_counts_with_its_authority_and_its_name(self) -> None:
        text = self.log.credential("node", "certified", "--certificate-name", "client").read_text()
        signed = ("-CA", "authority.pem", "-CAkey", "authority.key")
        for name, options, code in [("client", (), 7), ("other", signed, 7), ("client", signed, 0)]:
            self.log.certificate(name, *options)
            self.log.muster("publish", "node-up", "-c", "c", "--node", "certified", "--store", "1" * 32,
                            by=self.changed(text.replace("client.", f"{name}.")), code=code)
        self.log.muster("token", "create", "--reader", "x", "--certificate-name", "client", code=6)
        self.log.muster("token", "revoke", "certified")
        self.log.muster("doctor", by=self.changed(text), code=7)

    def test_the_file_of_tokens_names_operators(self) -> None:
        carol = self.changed(self.reader.read_text().replace(token_of(self.reader), OLD_TOKEN))
        self.log.muster("pause", "-c", "c", *WAIT, by=carol)
        self.assertIn(self.log.ask(carol, "POST", "/api/v1/resume", {"cluster": "c"})[0], (200, 202))
        (self.log.folder / "tokens").write_text("")
        self.log.muster("nodes", by=carol, code=7)

    def test_a_credential_is_read_as_editors_save_it(self) -> None:
        text = self.reader.read_text()
        for saved, encoding in [(text.replace("\n", "\r\n"), "utf-16"), (text.replace("token: ", ""), "utf-8-sig"),
                                (re.sub("token: (.*)", r'  TOKEN = "\1" ', text), "utf-8")]:
            self.log.muster("nodes", by=self.changed(saved, encoding))

    def test_credentials_that_are_created_at_once_all_count(self) -> None:
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            made = list(pool.map(lambda number: self.log.credential("node", f"m{number}"), range(16)))
        self.assertEqual({self.log.ask(each, "POST", "/log/v1/facts", {})[0] for each in made}, {200})

    def test_a_damaged_list_lets_clients_wait(self) -> None:
        file = self.log.access / "credentials.jsonl"
        whole = file.read_text()
        file.write_text(whole[:-20])
        self.log.muster("nodes", by=self.reader, code=4)
        self.assertIn("is damaged", self.log.muster("token", "create", "--reader", "x", code=1).stderr)
        file.write_text(whole)
        self.log.muster("nodes", by=self.reader)

    def test_a_credential_works_before_it_has_reached_all_servers(self) -> None:
        shutil.copytree(self.log.access, self.log.folder / "copy")
        port = free_ports(1)[0]
        self.addCleanup(self.log.kill, self.log.serve("serve", "--access", "copy", port=port))
        new = self.log.credential("reader", "new")
        self.log.muster("nodes", "--log", f"https://127.0.0.1:{port}", by=new, code=7)
        self.log.muster("nodes", "--log", self.log.url + f",127.0.0.1:{port}" * 20, by=new)

    def test_what_needs_the_log_itself_says_so(self) -> None:
        for words in (["manager"], ["topics", "create"], ["serve", "--serve-log", "127.0.0.1:0", "--access", "other"]):
            self.assertIn("behind the server", self.log.muster(*words, by=self.reader, code=64).stderr)


class PublishingTests(ServedCase):
    def test_curl_as_in_the_guide_and_once_more(self) -> None:
        self.log.credential("node", "n1")
        shutil.copy(self.log.access / "certificate.pem", self.log.folder)
        (self.log.folder / "event.json").write_text(json.dumps(node_up("n1"), indent=2))
        for _ in range(2):
            subprocess.run(["sh", "-ec", script("Publish").replace("https://manager:6878", self.log.url)], cwd=self.log.folder, check=True,
                           capture_output=True, timeout=PATIENCE, env={**self.log.environment, "no_proxy": "*"})
        self.log.publish(self.log.credential("node", "next"), node_up("next"))
        self.wait_until_known("next")
        self.assertEqual(len(self.log.muster("log", "--node", "n1", "--event", "nodeStarted", "-o", "jsonl").stdout.splitlines()), 1)

    def test_the_official_package_in_all_three_modes(self) -> None:
        described = self.log.ask(self.reader, "GET", "/api/v1/")[1]["paths"]["/publish"]["post"]
        for mode in ("binary", "structured", "batched"):
            sent = node_up(mode)
            made = CloudEvent({"id": f"{mode} 100 % é", "source": "/test", "type": sent["type"], "datacontenttype": "application/json"}, sent["data"])
            message = binding.to_binary_event(made) if mode == "binary" else binding.to_structured_event(made)
            body, headers = (b"[%b]" % message.body, {"content-type": BATCH}) if mode == "batched" else (message.body, message.headers)
            status, receipts = self.log.ask(self.log.credential("node", mode), "POST", "/api/v1/publish", body, headers)
            self.assertEqual((status, receipts[0]["id"]), (200, made.get_id()), receipts)
            jsonschema.validate(json.loads(body), described["requestBody"]["content"][headers["content-type"]]["schema"])
            jsonschema.validate(receipts, described["responses"]["200"]["content"]["application/json"]["schema"])
            self.wait_until_known(mode)

    def test_base64_other_types_quotes_and_gzip(self) -> None:
        def encoded(sent: dict) -> tuple[bytes, dict[str, str]]:
            data = base64.b64encode(json.dumps(sent.pop("data")).encode()).decode()
            return json.dumps(sent | {"data_base64": data, "datacontenttype": "text/json"}).encode(), {"Content-Type": STRUCTURED}

        def quoted(sent: dict) -> tuple[bytes, dict[str, str]]:
            headers = {f"ce-{name}": f'"{value}"' for name, value in sent.items() if name != "data"}
            return json.dumps(sent["data"]).encode(), headers | {"Content-Type": 'application/vnd.node+json; charset="utf-8"'}

        def packed(sent: dict) -> tuple[bytes, dict[str, str]]:
            text = json.dumps([sent]).encode()
            return gzip.compress(text[:20]) + gzip.compress(text[20:]), {"Content-Type": BATCH, "Content-Encoding": "gzip"}

        for form in (encoded, quoted, packed):
            sent, node = node_up(form.__name__), self.log.credential("node", form.__name__)
            status, receipts = self.log.ask(node, "POST", "/api/v1/publish", *form(dict(sent)))
            self.assertEqual((status, receipts[0]["id"]), (200, sent["id"]), receipts)
            self.wait_until_known(form.__name__)
        body, headers = packed(node_up("packed"))
        for bad, coding, status in ((body[:-4], "gzip", 400), (b"[]", "gzip", 400), (body, "br", 415), (gzip.compress(bytes(200 << 20)), "gzip", 413)):
            self.assertEqual(self.log.ask(node, "POST", "/api/v1/publish", bad, headers | {"Content-Encoding": coding})[0], status)

    def test_a_bad_record_of_an_agent_fails_alone(self) -> None:
        events = [event("fromALaterRelease"), node_up("other"), node_up("mixed"), {**node_up("mixed"), "subject": ""}]
        events[3]["subject"] = "x" * (65_536 - len(json.dumps(events[3], separators=(",", ":"))))
        records = [{"topic": "events", "partition": 0, "value": json.dumps(each, separators=(",", ":"))} for each in events]
        receipts = self.log.ask(self.log.credential("node", "mixed"), "POST", "/log/v1/append", {"records": records})[1]["receipts"]
        self.assertEqual([each.get("failure", {}).get("kind") for each in receipts], ["unreadable", "forbidden", None, "tooLarge"])
        self.wait_until_known("mixed")

    def test_a_report_is_a_fact_or_evidence(self) -> None:
        node, report = self.log.credential("node", "reporter"), event("groupObserved", **identity("reporter"), groups=[])
        self.assertEqual([self.log.publish(node, report, query)[1][0]["topic"] for query in ("", "?topic=heartbeats")], ["events", "heartbeats"])

    def test_a_bad_event_gets_its_reason_and_nothing_is_published(self) -> None:
        node, good = self.log.credential("node", "bad"), node_up("bad")
        before = self.log.records(self.reader, "events")
        for events, status, words in [
            ([good, event("nodeUp", node="bad", store="no id")], 400, "/1/data"), ([good, {**good, "type": "nodeUp"}], 400, "/1/type"),
            ([good, node_up("other")], 403, "at /1"), ({**good, "specversion": "0.3"}, 400, "specversion"), (b'{"id": ', 400, "at byte"),
            (event("decision"), 400, "no inputs"), (b"", 400, "byte 0"), ([good] * 257, 413, "256 events"),
            ({**good, "subject": "x" * 70_000}, 413, "65536"), ([{**good, "subject": "x" * 70_000}], 413, "65536"),
        ]:
            found, answer = self.log.publish(node, events)
            self.assertEqual(found, status, answer)
            self.assertIn(words, answer["detail"])
        self.assertIn("ce-specversion is missing", self.log.ask(node, "POST", "/api/v1/publish", good["data"], {"ce-id": "1"})[1]["detail"])
        self.assertEqual(self.log.ask(node, "POST", "/api/v1/publish", good, {"Content-Type": "text/plain"})[0], 415)
        self.assertEqual((self.log.records(self.reader, "events"), self.log.records(self.reader, "quarantine")), (before, []))


class LimitTests(ServedCase):
    def assert_others_are_heard(self) -> None:
        self.assertEqual(self.log.publish(self.log.credential("node", "good"), event("heartbeat", **identity("good")))[0], 200)

    def test_a_large_body_is_refused_before_it_is_sent(self) -> None:
        self.assertEqual(self.log.ask(self.reader, "POST", "/api/v1/publish", None, {"Content-Length": str((1 << 20) + 1)})[0], 413)

    def test_a_flood_is_refused_and_a_program_of_muster_slows_down(self) -> None:
        node, beat = self.log.credential("node", "loud"), event("heartbeat", **identity("loud"))
        wait_for("the rate is exceeded", lambda: self.log.publish(node, [beat] * 256)[0] == 429, every=0)
        self.assert_others_are_heard()
        before = len(self.log.records(self.reader, "heartbeats"))
        (self.log.folder / "beats").write_text(f"{json.dumps(beat)}\n" * 1000)
        self.log.muster("publish", "lines", "beats", by=node)
        self.assertEqual(len(self.log.records(self.reader, "heartbeats")), before + 1000)

    def test_a_client_that_reads_nothing_uses_up_only_its_own_connections(self) -> None:
        slow = self.log.credential("reader", "slow")
        with contextlib.ExitStack() as streams:
            statuses = [streams.enter_context(contextlib.closing(self.log.send(slow, "GET", "/api/v1/events"))).getresponse().status
                        for _ in range(34)]
            self.assertEqual(statuses, [200] * 32 + [429] * 2)
            self.assert_others_are_heard()

    def test_absurd_questions_get_answers(self) -> None:
        most = str(2**64 - 1)
        questions = [{"positions": [{"topic": "journal", "partition": partition, "offset": offset}]}
                     for partition in (0, -1, 2**31 - 1) for offset in (most, str(2**63))]
        questions += [start_of("journal", **{name: value}) for name in ("max", "wait", "since") for value in (0, 2**32 - 1, str(2**63 - 1), "-1")]
        for question in [*questions, {}, [], {"positions": start_of("journal")["positions"] * 2}, {"records": [{"topic": "events", "partition": 0}]}]:
            for operation in ("range", "offset", "held", "record", "fetch", "append"):
                self.assertIn(self.log.ask(self.reader, "POST", f"/log/v1/{operation}", question)[0], (200, 400), (operation, question))
