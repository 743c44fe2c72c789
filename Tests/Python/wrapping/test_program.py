"""The life of a wrapped program: its start, its signals and its end."""
import json
import os
import pathlib
import signal
import socket
import subprocess
import time

import pytest
from fixtures.patience import PATIENCE, closed_port, free_ports, wait_for

from wrapping.wrappers import answers, http_server, state_of

pytestmark = pytest.mark.step("run", "quick")


def test_a_server_is_ready_while_it_runs_and_down_when_it_is_killed(web):
    node = web.serve("w1", "--label", "tier=front", "--label", "note=a,b=c", "--zone", "z1")
    record = web.shows("w1", ready=True)
    assert answers(node.port)
    assert (record["address"], record["zone"], record["labels"]) == (node.address, "z1", {"tier": "front", "note": "a,b=c"})
    (up,) = web.facts("nodeUp", "w1")
    assert (up["lease"], up["ready"], up["keepsData"]) == ("3000", False, False)

    os.kill(node.child(), signal.SIGKILL)
    assert node.end() == 137
    assert len(node.children()) == 1
    web.shows("w1", notReady="down", membership="member")
    assert "by signal 9" in web.run("why", "w1", "--all").stdout


def test_a_program_keeps_its_streams_arguments_and_exit_code_but_gets_no_secrets(web):
    secrets = {"MUSTER_KAFKA_SASL_PASSWORD": "hidden", "MUSTER_CREDENTIAL": "/hidden", "MUSTER_ETCD_PASSWORD_FILE": "/hidden"}
    script = 'cat; printf "[%s]" "$@"; env; echo own words >&2; exit 42'
    done = subprocess.run([web.program, "run", "--", "sh", "-c", script, "sh", "", "--help", "a b"], input="typed\n", text=True,
                          capture_output=True, env=web.environment | secrets | {"DB_PASSWORD": "its own"}, timeout=PATIENCE, check=False)
    assert done.returncode == 42
    assert done.stdout.startswith("typed\n[][--help][a b]")
    assert "DB_PASSWORD=its own" in done.stdout
    assert "hidden" not in done.stdout
    assert "own words" in done.stderr
    assert web.facts("nodeDown", socket.gethostname())[0]["reason"] == "its program has ended with exit code 42"


def test_a_program_inherits_no_file_of_muster(web):
    web.disk("n1", a="first")
    child = web.keep("n1").child()
    wait_for("it has loaded its libraries", lambda: state_of(child) == "S")
    assert sorted(os.listdir(f"/proc/{child}/fd")) == ["0", "1", "2"]


def test_a_program_gets_the_files_that_the_shell_has_opened(web):
    done = subprocess.run(["bash", "-c", '"$MUSTER" run -- cat <(echo settings)'], env=web.environment, capture_output=True,
                          text=True, timeout=PATIENCE, check=True)
    assert done.stdout == "settings\n"


def test_a_stop_first_ends_the_readiness_and_a_node_without_data_leaves(web):
    node = web.serve("w1", pause="1h")
    web.shows("w1", ready=True)
    node.process.terminate()
    web.shows("w1", notReady="unready")
    assert answers(node.port)
    # The second signal cuts the pause short.
    assert node.stop() == 143
    web.shows("w1", membership="removed")


def test_the_signal_follows_the_pause_and_a_node_with_data_only_goes_down(web):
    web.disk("n1", a="first")
    node = web.keep("n1", "--stop-pause", "500ms", program=("sh", "-c", "trap 'exit 0' TERM; echo set; sleep 1000 & wait"))
    web.shows("n1", ready=True)
    node.says("set\n")
    asked = time.monotonic()
    assert node.stop() == 0
    assert time.monotonic() - asked >= 0.5
    web.shows("n1", notReady="down", membership="member")
    assert not web.facts("nodeLeaving", "n1")


def test_other_signals_reach_the_program(web):
    names = ["HUP", "USR1", "USR2", "QUIT", "WINCH", "ALRM"]
    traps = "".join(f"trap 'echo got {name}' {name}; " for name in names)
    node = web.wrap("w1", program=("sh", "-c", traps + "echo set; while :; do sleep 1000 & wait; done"))
    node.says("set\n")
    for name in names:
        node.process.send_signal(signal.Signals[f"SIG{name}"])
        node.says(f"got {name}")
    web.shows("w1", ready=True)


def test_a_killed_wrapper_ends_its_program_and_what_that_has_started(web):
    node = web.wrap("w1", program=("sh", "-c", "trap '' TERM; sleep 1000 & echo $! >$ROOT/inner; echo set; wait"))
    node.says("set\n")
    processes = [node.child(), int((web.folder / "inner").read_text())]
    node.process.kill()
    wait_for("they have ended", lambda: all(state_of(process) == "Z" for process in processes))


def test_beside_a_server_the_node_is_ready_only_while_the_port_is_open(web):
    port = free_ports(1)[0]
    node = web.wrap("w1", "--check-every", "50ms", program=(), port=port, check=None)
    web.shows("w1", notReady="unready")
    web.start("server", http_server(port))
    web.shows("w1", ready=True)
    web.processes[-1].kill()
    web.shows("w1", notReady="unready")
    assert "refused" in web.facts("nodeUnready", "w1")[-1]["reason"]
    assert node.stop() == 0
    web.shows("w1", membership="removed")


def test_an_http_check_fails_with_the_status_of_an_error(web):
    port, page = free_ports(1)[0], web.disk("pages", health="ok") / "health"
    web.wrap("w1", "--check-every", "50ms", program=(*http_server(port), "-d", page.parent), port=port,
             check=f"http://127.0.0.1:{port}/health")
    web.shows("w1", ready=True)
    page.unlink()
    web.shows("w1", notReady="unready")


@pytest.mark.parametrize(("results", "events"), [("110", 0), ("100", 0), ("110000", 2), ("11110000", 3)])
def test_a_few_results_in_a_row_decide_and_a_flapping_check_causes_few_events(web, results, events):
    count = web.folder / "count"
    count.touch()
    cases = "|".join(str(place) for place, result in enumerate(results) if result == "0")
    check = f"n=$(wc -c <{count}); echo >>{count}; case $((n % {len(results)})) in {cases}) exit 1; esac"
    node = web.wrap("w1", "--check-every", "20ms", "--lease", "10s", check=check)
    wait_for("many checks have run", lambda: count.stat().st_size > 50)
    falls = node.said().count("is not ready:")
    # The passes that a return needs double, until the check has too few in a row.
    assert falls == events


def test_a_program_starts_and_runs_on_without_the_log(web):
    with web.outage():
        node = web.serve("w1")
        wait_for("it serves", lambda: answers(node.port))
    web.shows("w1", ready=True)
    with web.outage():
        assert answers(node.port)
        os.kill(node.child(), signal.SIGKILL)
        assert node.end() == 137
    assert "the log has not taken the stop" in node.said()


def test_a_named_log_may_come_later(web):
    node = web.wrap("w1", "--log", f"sqlite:{web.folder}/later.db")
    node.child()
    node.says("does not exist")
    assert not (web.folder / "later.db").exists()
    web.begin_log("later.db")
    web.shows("w1", ready=True)


def test_the_settings_of_an_agent_do_not_count(web):
    folder = web.disk("etcd")
    (web.folder / "agent.yaml").write_text(json.dumps({"data": str(folder), "node": "e1"}))
    web.environment["MUSTER_DATA"] = str(folder)
    web.run("run", "--config", web.folder / "agent.yaml", "--", "true")
    assert not list(folder.iterdir())
    assert web.facts("nodeUp", socket.gethostname())[0]["keepsData"] is False


@pytest.mark.parametrize(("words", "code", "part"), [
    ([], 4, "--log"),
    (["--log", "ftp://x"], 64, "not the URL of a log"),
    (["--address", "8080"], 64, "HOST:PORT"),
    (["--address", "0.0.0.0:80"], 64, "names no machine"),
    (["--check", "htp://127.0.0.1"], 64, "--check"),
    (["--lease", "999ms"], 64, "--lease"),
    (["--log", "memory:", "--label", "a b=c"], 64, "label"),
    (["--copy", "true"], 64, "--data"),
    (["--address", "127.0.0.1:1", "--data", "missing"], 64, "no folder missing"),
    (["--", "no-such-program"], 64, "no-such-program"),
])
def test_a_mistake_starts_nothing_and_creates_nothing(muster, tmp_path: pathlib.Path, words, code, part):
    environment = {name: value for name, value in os.environ.items() if name != "MUSTER_LOG"}
    done = subprocess.run([muster, "run", "--cluster", "web", *words, "--", "touch", "ran"], cwd=tmp_path, env=environment,
                          capture_output=True, text=True, timeout=PATIENCE, check=False)
    assert (done.returncode, part in done.stderr) == (code, True), done.stderr
    assert not list(tmp_path.iterdir())


def test_a_server_that_never_listens_is_never_ready(web):
    node = web.wrap("w1", port=closed_port(), check=None)
    web.shows("w1", notReady="unready")
    node.stop()
    web.shows("w1", membership="removed")
    assert not any(record["ready"] for record in web.records("w1"))
