"""Tests the web console in a real browser, on a cluster that changes and after `muster dev`."""
import json
import os
import pathlib
import re
import sqlite3
import subprocess
import unittest

import pytest
from serving.browser import Browser
from fixtures.patience import PATIENCE, free_ports, wait_for
from fixtures.scratch import scratch_folder
from lifecycle.orders import Orders, serve
from serving.served import TOKEN, WAIT, World
from fixtures import built

pytestmark = pytest.mark.step("console", "serving")

MUSTER = str(built.MUSTER)
# An existing folder for pictures of the pages.
PICTURES = pathlib.Path(os.environ["MUSTER_TEST_PICTURES"]) if "MUSTER_TEST_PICTURES" in os.environ else None
STRANGER = "<script>alert(1)<b>"


class PageCase(unittest.TestCase):
    browser: Browser

    def click(self, selector: str) -> None:
        self.browser.until(selector, lambda: self.browser.run(
            f"(element => element && (element.click(), true))(document.querySelector({json.dumps(selector)}))"))

    def picture(self, name: str) -> None:
        if PICTURES:
            self.browser.picture(str(PICTURES / f"{name}.png"))


class LiveTests(PageCase):
    """The test controls the nodes, so each state lasts until the page has shown it."""

    def test_an_open_page_shows_a_new_node_and_a_countdown_and_cancels_the_removal(self) -> None:
        world = World(MUSTER)
        self.addCleanup(world.close)
        page = self.browser = self.enterContext(Browser())
        page.open(f"http://127.0.0.1:{world.server.port}/#/c?token={TOKEN}")
        page.shows("Nodes and groups")
        self.assertNotIn("n4", page.text())
        world.nodes.start("n4")
        page.shows("n4")
        world.lose("n3")
        page.until("the removal of n3 is counted down", lambda: page.run("document.querySelector('#removals [data-key=n3] .bar') !== null"))
        page.until("the finding has its code", lambda: page.run("document.querySelector('.finding[data-key=memberDown]') !== null"))
        page.shows("Muster acts")
        self.picture("removal")
        self.click("#removals [data-do=cancel][data-node=n3]")

        def cancelled() -> list[tuple[str, str]]:
            """Only by a request. Another node may have stalled during the short lease, and its return cancels its removal."""
            rows = map(json.loads, world.muster("log", "--event", "removalCancelled", "-o", "jsonl").splitlines())
            return [(row["node"], row["principal"]) for row in rows if row.get("principal")]

        self.assertEqual(wait_for("the removal is cancelled", cancelled), [("n3", "alice")])
        page.until("the countdown is over", lambda: page.run("document.querySelector('#removals [data-key=n3] .bar') === null"))
        self.assertEqual(page.complaints, [])


class ListTests(PageCase):
    """A list with the members n1 and n2, on an open page."""

    def setUp(self) -> None:
        self.orders = self.enterContext(Orders())
        for number in 1, 2:
            self.start(number)
            self.orders.publish("synced", f"n{number}")
        self.orders.wait("orders", "node/n2=member")
        address = f"127.0.0.1:{free_ports(1)[0]}"
        serve(self.orders, "--listen", address)
        self.url = f"http://{address}/#/orders"
        self.browser = self.enterContext(Browser())
        self.browser.open(self.url)
        self.until_bars(n1="ready", n2="joining ready")

    def start(self, number: int, rack: str = "a") -> None:
        self.orders.publish("node-up", f"n{number}", "--address", f"127.0.0.{number}:8080", "--label", f"rack={rack}")

    def until_bars(self, **wanted: str) -> None:
        """Waits until each node has these bars, from left to right."""
        def bars() -> dict[str, str]:
            rects = sorted(self.browser.run("[...document.querySelectorAll('.timeline rect[data-node]')].filter(each => each.getBBox().width > 0)"
                                            ".map(each => [each.x.baseVal.value, each.dataset.node, each.classList[0]])"))
            return {node: " ".join(kind for _, own, kind in rects if own == node) for _, node, _ in rects}

        self.browser.until(f"the timeline has {wanted}", lambda: bars() == wanted)

    def test_it_shows_who_is_ready_and_who_was(self) -> None:
        page, orders = self.browser, self.orders
        self.start(3, rack=STRANGER)
        self.until_bars(n1="ready", n2="joining ready", n3="joining")
        orders.publish("synced", "n3")
        orders.run("drain", "n2", "--reason", "new disk")
        orders.run("release", "n2")
        orders.publish("node-down", "n1")
        told = {"n1": "ready failed", "n2": "joining ready withheld ready", "n3": "joining ready"}
        self.until_bars(**told)
        page.shows("no: down")
        rows = page.run("[...document.querySelectorAll('table.list tbody tr')].map(row => [...row.cells].slice(0, 4).map(cell => cell.innerText.trim()))")
        self.assertEqual(rows, [["n2", "yes", "127.0.0.2:8080", "rack=a"], ["n3", "yes", "127.0.0.3:8080", f"rack={STRANGER}"],
                                ["n1", "no: down", "127.0.0.1:8080", "rack=a"]])
        self.picture("list")

        orders.run("remove", "n1")
        page.open(self.url + "/history")
        page.shows("Membership after decision")
        self.until_bars(**told)
        self.assertEqual(page.run("document.querySelectorAll('.timeline .mark.good').length >= 3"), True, "each join has a mark")
        self.assertTrue(page.run("document.querySelector('tr[data-key=n1]').classList.contains('removed')"))
        self.picture("list-history")
        page.resize(390, 800, "dark")
        page.open(self.url)
        page.shows("Who was ready when")
        page.shows("127.0.0.2:8080")
        self.assertEqual(page.run("document.documentElement.scrollWidth"), 390)
        self.picture("small-list")
        self.assertEqual(page.complaints, [])

    def test_a_blocked_removal_does_not_count_down(self) -> None:
        page, orders = self.browser, self.orders
        clocks = "document.querySelectorAll('#removals [data-key=n2] :is(.bar, time[data-form=until])').length"
        orders.publish("node-down", "n2")
        page.until("the removal is counted down", lambda: page.run(clocks) == 2)
        orders.run("hold", "n2", "--for", "1h", "--reason", "new disk")
        page.shows("its delay starts again afterwards")
        self.assertEqual(page.run(clocks), 0)
        orders.run("release", "n2")
        page.until("the removal is counted down again", lambda: page.run(clocks) == 2)


class StoryTests(PageCase):
    """The page opens after the story of `muster dev --raft`, whose short deadlines do not wait for a browser."""

    def setUp(self) -> None:
        self.folder = self.enterContext(scratch_folder("muster-console-"))
        self.dev = subprocess.Popen([MUSTER, "dev", "--raft", "--stay", "--folder", str(self.folder), "--listen", "127.0.0.1:0"],
                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.addCleanup(self.end)
        assert self.dev.stdout
        self.said = ""
        while "Try next" not in self.said:
            line = self.dev.stdout.readline()
            self.assertTrue(line, f"dev ended: {self.said}")
            self.said += line
        self.url = re.findall(r"http://\S+", self.said)[0]
        # From now on, no node becomes silent because the machine is busy.
        self.muster("configure", "--lease", "1h", "--observation-age-max", "1h", "--removal-delay", "4h", *WAIT)
        self.muster("wait", "--for", "group/g1=healthy", "--for", "group/g2=healthy", *WAIT)
        self.browser = self.enterContext(Browser())

    def end(self) -> None:
        self.dev.terminate()
        self.said += self.dev.communicate(timeout=PATIENCE)[0]
        self.assertIn(self.dev.returncode, (0, 143), self.said)

    def muster(self, *words: str) -> str:
        done = subprocess.run([MUSTER, *words, "--log", f"sqlite:{self.folder}/muster.db"], capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, f"{words}: {done.stdout}{done.stderr}")
        return done.stdout

    def test_the_console_shows_the_story_and_takes_part_in_it(self) -> None:
        page = self.browser
        page.open(self.url)
        page.shows("1 cluster")
        page.until("the token is out of the address", lambda: "token" not in page.run("location.href"))
        self.go_by_keyboard(page)
        page.until("n4 is out", lambda: page.run("document.querySelector('tr.removed[data-key=n4]') !== null"))
        page.shows("3 of 3 nodes up")
        # The token of the address opens requests.
        held = page.run("import('./api.js').then(api => api.post(['hold', 'n1'], {cluster: 'dev', 'dry-run': true}, sessionStorage.getItem('token')))")
        self.assertEqual(held["outcome"], "possible", held)

        self.muster("publish", "node-up", "--cluster", "dev", "--node", STRANGER, "--store", "5" * 32)
        page.shows(STRANGER)
        self.go_back_in_time(page)
        self.try_a_change(page)
        page.open(self.url.split("#")[0] + "#/dev/node/" + page.run(f"encodeURIComponent({json.dumps(STRANGER)})"))
        page.shows("is in no group")
        self.mention_what_is_in_quarantine(page)
        self.name_who_asked(page)
        self.name_who_remains(page)
        self.show_findings_as_text(page)
        self.lose_the_log(page)

        self.fit_small_screens(page)
        own = self.url.split("#")[0]
        strangers = {url for url in page.requests if not url.startswith((own, "data:", "about:"))}
        self.assertEqual(strangers, set())
        self.assertEqual(page.complaints, [])

    def mention_what_is_in_quarantine(self, page: Browser) -> None:
        with sqlite3.connect(self.folder / "muster.db", timeout=PATIENCE, isolation_level=None) as base:
            base.execute("INSERT INTO records (topic, partition, offset, time, value) SELECT topic, partition, max(offset) + 1, max(time), 'rubbish' "
                         "FROM records WHERE topic = 'events' GROUP BY partition LIMIT 1")
        page.open(self.url.split("#")[0] + "#/")
        page.shows("1 input could not be read")

    def name_who_asked(self, page: Browser) -> None:
        held = json.loads(self.muster("hold", "n2", "--for", "1h", "--reason", "disk check", "--as", "ann", "-o", "json"))["seq"]
        for view, title in (("dev/node/n2", "Latest events"), (f"dev/history?at={held}", f"Why decision {held}")):
            page.open(self.url.split("#")[0] + "#/" + view)
            # The earlier view stays until this one is loaded.
            page.shows(title)
            page.shows("asked by ann")
            page.shows("ann (claimed by ")
            times = page.run("[...document.querySelectorAll('.feed li > span time')].map(each => each.textContent)")
            self.assertTrue(times)
            for text in times:
                self.assertRegex(text, r"^(\d{4}-\d\d-\d\d )?\d\d:\d\d:\d\d UTC$")
        self.muster("release", "n2", "--as", "ann")

    def name_who_remains(self, page: Browser) -> None:
        """The voters after a change have names, whatever the change is."""
        for change in ("removeVoter", "replaceVoter", "demote"):
            proof = {"group": "g", "change": change, "node": "n2", "voters": ["n1", "n2", "n3"], "healthy": ["n1", "n2", "n3"], "needed": 2,
                     "votersAfter": 2, "healthyAfter": 2, "neededAfter": 2, "verdict": "allowed"}
            names = page.run("import('./parts.js').then(parts => [...parts.proof(" + json.dumps(proof) +
                             ").querySelectorAll('dd:last-child .vote')].map(each => each.textContent))")
            self.assertEqual(names, ["n1", "n3"], change)

    def show_findings_as_text(self, page: Browser) -> None:
        self.muster("hold", "n2", "--for", "1h", "--reason", f"{STRANGER} `{STRANGER}`")
        page.open(self.url.split("#")[0] + "#/dev")
        text = page.until("the hold is a finding", lambda: page.run("document.querySelector('.finding[data-key=held]')?.textContent"))
        self.assertEqual(text.count(STRANGER), 2)
        self.muster("release", "n2")

    def lose_the_log(self, page: Browser) -> None:
        """While the log does not answer, the page is not called live."""
        page.open(self.url.split("#")[0] + "#/dev")
        page.until("the page is up to date", lambda: page.run("document.getElementById('link').textContent") == "live")
        page.run("void (window.answer = window.fetch, window.fetch = async () => new Response('{\"detail\": \"the log is away\"}', {status: 503}))")
        page.shows("the log is away")
        self.assertEqual(page.run("document.getElementById('link').textContent"), "no answer")
        page.run("void (window.fetch = window.answer)")
        page.until("the page is up to date again", lambda: page.run("document.getElementById('link').textContent") == "live")

    def go_by_keyboard(self, page: Browser) -> None:
        for key in "/dev":
            page.press(key)
        self.assertEqual(page.run("[document.activeElement.id, document.activeElement.value]"), ["filter", "dev"])
        for _ in range(10):
            page.press("Tab")
            if page.run("document.activeElement.getAttribute('href')") == "#/dev":
                break
        page.press("Enter")
        page.shows("Nodes and groups")
        page.until("who uses a screen reader hears the new heading", lambda: page.run("document.activeElement.textContent") == "dev")

    def fit_small_screens(self, page: Browser) -> None:
        page.resize(390, 800, "dark")
        for view, text in (("", "1 cluster"), ("dev", "Nodes and groups"), ("dev/history?at=100&with=60", "What changed"),
                           ("dev/try?do=remove&node=n2", "can lose none"), ("dev/node/n4", "What happened")):
            with self.subTest(view=view):
                page.open("about:blank")
                page.open(self.url.split("#")[0] + "#/" + view)
                page.shows(text)
                self.assertEqual(page.run("document.documentElement.scrollWidth"), 390)
                self.picture("small-" + (view.split("?")[0].replace("/", "-") or "clusters"))

    def go_back_in_time(self, page: Browser) -> None:
        log = [json.loads(line) for line in self.muster("log", "--node", "n4", "-o", "jsonl").splitlines()]
        down = next(row["seq"] for row in log if row["event"] == "nodeDown")
        self.click("nav.tabs a[href$='history']")
        page.shows("Membership after decision")
        page.run(f"document.getElementById('seq').value = {down}, "
                 "document.getElementById('seq').dispatchEvent(new Event('input', {bubbles: true}))")
        page.shows(f"Why decision {down}")
        page.shows("n4 is down, last heard")
        self.assertIn(f"at={down}", page.run("location.href"))
        self.assertFalse(page.run("document.querySelector('tr[data-key=n4]').classList.contains('removed')"))
        self.assertGreater(page.run("document.querySelectorAll('.timeline .down').length"), 0, "the timeline shows that it was down")
        self.picture("history")
        page.run("document.getElementById('seq').focus()")
        page.press("ArrowRight")
        page.shows(f"Why decision {int(down) + 1}")
        page.open(page.run("location.href.split('#')[0]") + f"#/dev/history?at={down}&with=1")
        page.shows(f"What changed from decision 1 to {down}")

    def try_a_change(self, page: Browser) -> None:
        self.click("nav.tabs a[href$='try']")
        page.shows("Choose a node")
        page.run("(field => { field.value = 'n3'; field.dispatchEvent(new Event('change', {bubbles: true})); })"
                 "(document.querySelector('select[name=node]'))")
        page.shows("but it must keep 3")
        page.until("the proofs of both groups are drawn", lambda: page.run("document.querySelectorAll('.proof').length === 2"))
        votes = page.run("[...document.querySelectorAll('.proof')].map(each => each.querySelectorAll('.vote').length)")
        self.assertEqual(votes, [5, 5], "three voters before, two after, in both groups")
        self.picture("proof")
        flags = page.run("[...document.querySelectorAll('label.flag input')].map(each => each.dataset.key)")
        self.assertEqual(flags, ["below-floor", "while-frozen", "damped", "held", "risk-protected"], "those of the command")
        page.run("document.querySelector('[data-key=below-floor]').click()")
        page.shows("remove n3: possible")
