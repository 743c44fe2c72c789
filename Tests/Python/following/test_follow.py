"""`muster follow` keeps a file and a command up to date."""
import json
import os
import shlex
import stat
import urllib.error
import urllib.request

import pytest
from fixtures.built import ROOT
from fixtures.patience import PATIENCE, free_ports, wait_for
from guides.reader import Reader, Terminal
from guides.transcript import Page
from lifecycle.orders import serve

from following.web import Web

pytestmark = pytest.mark.step("follow", "quick")


def test_once_prints_the_ready_members_by_name():
    with Web() as web:
        assert web.run("follow", "--once", check=False).returncode == 5
        web.up("c", "a", "drained", "unready", "down", labels={"tier": "gold"})
        web.up("b")
        web.say(("nodeUnready", "unready", {}), ("nodeDown", "down", {}))
        web.run("drain", "drained")
        wait_for("three are ready", lambda: web.run("follow", "--once").stdout == "a:80\nb:80\nc:80\n")
        assert web.run("follow", "--once", "--where", "tier=gold", "--each", "{node} {label.tier}").stdout == "a gold\nc gold\n"
        whole = json.loads(web.run("follow", "--once", "--format", "json").stdout)
        assert whole["version"] == "6"
        assert whole["members"][0] == {"node": "a", "address": "a:80", "host": "a", "port": 80, "zone": "",
                                       "labels": {"tier": "gold"}, "silent": False}


def test_without_a_file_each_list_is_printed_whole_with_its_version():
    with Web() as web:
        web.up("a")
        web.wait("web", "node/a=member")
        web.follow()
        web.wait_said("# version 1\na:80\n")
        web.up("b")
        web.wait_said("# version 1\na:80\n# version 2\na:80\nb:80\n")


def test_a_file_is_replaced_only_if_it_differs_and_keeps_its_mode():
    with Web() as web:
        web.up("a")
        web.wait("web", "node/a=member")
        real = web.folder / "real.inc"
        real.write_text("server a:80;\n")
        real.chmod(0o640)
        web.file.symlink_to(real)
        first = real.stat().st_ino
        web.follow("--each", "server {address};", "--to", web.file, "--then", f"echo $MUSTER_LIST_VERSION >>{web.folder}/runs")
        web.wait_lines("1", file=web.folder / "runs")
        assert real.stat().st_ino == first
        web.up("unready", ready=False)
        web.wait("web", "node/unready=member")
        web.up("b")
        web.wait_lines("1", "3", file=web.folder / "runs")
        assert real.read_text() == "server a:80;\nserver b:80;\n"
        assert real.stat().st_ino != first and stat.S_IMODE(real.stat().st_mode) == 0o640 and web.file.is_symlink()
        assert not list(web.folder.glob(".*.new"))


def test_a_refused_file_leaves_the_last_good_one_and_a_failed_command_is_repeated():
    with Web() as web:
        web.up("a")
        folder = shlex.quote(str(web.folder))
        web.follow("--to", web.file, "--validate", '! grep -q bad "$MUSTER_LIST_FILE"', "--command-limit", "500ms",
                   "--then", f"cd {folder}; test -e hung || {{ touch hung; sleep 60; }}; cat >got")
        web.wait_said("has not ended within 500 ms")
        wait_for("the command has run again", lambda: '"a:80"' in web.text("got"))
        web.up("bad")
        web.wait_said("stays as it is, because the command of --validate has ended with 1")
        assert web.text("web.inc") == "a:80\n" and "bad" not in web.text("got")
        web.up("c")
        web.say(("nodeLeaving", "bad", {}))
        web.wait_lines("a:80", "c:80")


def test_the_text_of_a_node_stays_text():
    with Web() as web:
        web.up("a")
        web.up("evil", address="x:80; return 200")
        web.up("shell", labels={"note": f"$(touch {web.folder}/ran)"})
        web.follow("--each", "server {address};", "--to", web.file, "--then", f"cat >{web.folder}/got")
        web.wait_lines("server a:80;", "server shell:80;")
        wait_for("the command has the label as JSON", lambda: "$(touch" in web.text("got"))
        web.up("b")
        web.wait_lines("server a:80;", "server b:80;", "server shell:80;")
        assert web.text().count("evil is left out") == 1
        assert not (web.folder / "ran").exists()


def test_an_empty_list_replaces_a_file_only_if_that_is_allowed():
    with Web() as web:
        other = web.folder / "other.inc"
        other.write_text("old:80\n")
        web.follow("--to", web.file)
        web.follow("--to", other, "--allow-empty", name="allowing")
        web.wait_said("no node of web", "allowing.txt")
        assert other.read_text() == "old:80\n"
        web.up("a")
        web.wait_lines("a:80")
        web.wait_lines("a:80", file=other)
        web.say(("nodeDown", "a", {}))
        web.wait_lines(file=other)
        web.wait_said("the list is empty")
        assert web.run("follow", "--once", "--to", web.file, check=False).returncode == 3
        assert web.text("web.inc") == "a:80\n"


def test_in_a_mass_silence_only_the_silent_members_stay():
    with Web() as web:
        web.up("heard", "down", "left", "drained")
        web.run("drain", "drained")
        web.say(("nodeDown", "down", {}), ("nodeLeaving", "left", {}))
        web.follow("--to", web.file)
        web.up("s1", "s2", "s3", lease="1000")
        wait_for("all three are silent", lambda: sum(node["status"] != "up" for node in web.ask("nodes")["nodes"]) == 4)
        web.wait_said("most members are silent")
        web.wait_lines("heard:80", "s1:80", "s2:80", "s3:80")
        web.up("n1", "n2")
        web.wait_lines("heard:80", "n1:80", "n2:80")
        assert web.text().count("most members are silent") == 1


def test_a_burst_of_a_thousand_changes_gives_a_few_reloads():
    with Web() as web:
        web.up("a")
        web.follow("--to", web.file, "--then", f"echo >>{web.folder}/runs")
        web.wait_lines("a:80")
        names = [f"n{number:04}" for number in range(1000)]
        web.up(*names)
        web.wait_lines("a:80", *(f"{name}:80" for name in names))
        assert len(web.text("runs").splitlines()) <= 12


@pytest.mark.parametrize(("options", "cause"), [
    (["--each", "{adress}"], "{adress}"), (["--validate", "true"], "--to"), (["--to", "/missing/web.inc"], "does not exist"),
    (["--format", "json", "--each", "x"], "contradict"), (["--where", "a b=c"], "key of a label")])
def test_a_mistake_is_named_before_the_log_is_opened(options, cause):
    web = Web()
    done = web.run("follow", *options, check=False)
    os.rmdir(web.folder)
    assert done.returncode == 64 and cause in done.stderr


def test_serve_offers_the_same_list_to_prometheus():
    with Web() as web:
        (port,) = free_ports(1)
        web.up("a", labels={"tier": "gold"})
        web.up("b")
        web.wait("web", "node/b=member")
        web.start("serve", [web.program, "serve", "--listen", f"127.0.0.1:{port}"])
        web.wait_said("serving", "serve.txt")

        def get(query: str) -> tuple[int, str]:
            try:
                with urllib.request.urlopen(f"http://127.0.0.1:{port}/api/v1/targets?{query}", timeout=PATIENCE) as answer:
                    return answer.status, answer.read().decode()
            except urllib.error.HTTPError as error:
                with error:
                    return error.code, ""

        assert get("cluster=web") == (200, web.run("follow", "--once", "--format", "prometheus").stdout)
        assert [group["targets"] for group in json.loads(get("cluster=web&where=tier=gold")[1])] == [["a:80"]]
        assert get("cluster=web&where=tier=iron&allow-empty=true") == (200, "[]\n")
        assert [get(query)[0] for query in ("cluster=web&where=tier=iron", "cluster=shop", "")] == [503, 404, 400]


@pytest.mark.step("follow-credential", "serving")
def test_with_the_credential_of_a_node_it_says_once_that_the_managers_are_away():
    with Web() as web:
        port, = free_ports(1)
        serve(web, "--serve-log", f"127.0.0.1:{port}")
        wait_for("the server has its key", (web.folder / "muster.db.access/server").exists)
        credential = web.folder / "w1.credential"
        credential.touch(0o600)
        credential.write_text(web.run("token", "create", "--cluster", "web", "--node", "w1").stdout)
        web.up("w1", "w2")
        web.follow("--to", web.file, "--log", f"https://127.0.0.1:{port}", "--credential", credential)
        web.wait_lines("w1:80", "w2:80")
        web.current.kill()
        wait_for("it misses the managers", lambda: "no manager runs" in web.text())
        web.start("manager", [web.program, "manager"])
        web.wait_said("a manager runs again")
        assert web.text().count("no manager runs") == 1
        web.wait_lines("w1:80", "w2:80")


def test_the_guide_works(muster, tmp_path):
    with Terminal([], os.environ | {"PATH": f"{muster.parent}:{os.environ['PATH']}"}) as terminal:
        terminal.type(f"cd {tmp_path}")
        try:
            Reader({"": terminal}).follow(Page(ROOT / "docs/guides/follow.md"))
        finally:
            terminal.type("kill $(jobs -p); wait")
