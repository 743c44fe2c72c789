"""The wrapper on a terminal, under systemd, as the first process of a container, and on the other kinds of log."""
import contextlib
import json
import os
import pathlib
import pty
import re
import signal
import subprocess
import uuid

import pytest
from confluent_kafka import Consumer, TopicPartition
from etcd import systemd_machines
from etcd.systemd_machines import SHARED, Site
from fixtures.built import ROOT
from fixtures.patience import PATIENCE, closed_port, free_ports, wait_for

from wrapping.wrappers import Wrappers, answers, data_in, http_server, state_of

pytestmark = pytest.mark.step("run-surroundings", "program")

GUIDE = (ROOT / "docs/guides/run.md").read_text()


def block(language: str) -> str:
    return re.search(rf"(?ms)^```{language}\n(.*?)^```", GUIDE)[1]


def test_on_a_terminal_the_program_reads_its_input_and_gets_ctrl_c_after_the_pause(web):
    keyboard, terminal = pty.openpty()
    script = 'trap "exit 7" INT; echo $$ >$ROOT/pid; while read -r line; do echo "$line" >>$ROOT/typed; done'
    words = ["setsid", "--ctty", web.program, "run", "--node", "w1", "--stop-pause", "1h", "--", "sh", "-c", script]
    process = subprocess.Popen(words, stdin=terminal, stdout=terminal, stderr=terminal, env=web.environment)
    web.processes.append(process)
    typed = web.folder / "typed"

    def type_line(line: str) -> None:
        os.write(keyboard, f"{line}\n".encode())
        wait_for(f"the program has read {line}", lambda: typed.exists() and line in typed.read_text())

    type_line("first")
    web.shows("w1", ready=True)
    child = int((web.folder / "pid").read_text())
    os.write(keyboard, b"\x1a")
    wait_for("Ctrl-Z stops both", lambda: state_of(child) == state_of(process.pid) == "T")
    process.send_signal(signal.SIGCONT)
    type_line("second")

    os.write(keyboard, b"\x03")
    web.shows("w1", notReady="unready")
    type_line("third")
    os.write(keyboard, b"\x03")
    assert process.wait(PATIENCE) == 7
    web.shows("w1", membership="removed")
    for end in (keyboard, terminal):
        os.close(end)


def test_by_default_a_follower_has_dropped_the_node_before_its_program_gets_the_signal(web):
    web.wrap("w1")
    script = "trap 'cp $ROOT/loaded $ROOT/seen; exit' TERM; echo set; sleep 1000 & wait"
    web.start("w2", [web.program, "run", "--node", "w2", "--address", "127.0.0.1:2", "--check", "true", "--", "sh", "-c", script])
    wrapper, loaded = web.processes[-1], web.folder / "loaded"
    web.start("follow", [web.program, "follow", "--each", "{node}", "--to", web.folder / "list", "--then", "cp $ROOT/list $ROOT/loaded"])
    wait_for("the proxy has both", lambda: loaded.exists() and loaded.read_text() == "w1\nw2\n")
    wrapper.terminate()
    wrapper.wait(PATIENCE)
    assert (web.folder / "seen").read_text() == "w1\n"


def test_the_entry_point_of_the_guide_works_as_the_first_process(web):
    machine = ["unshare", "--map-root-user", "--pid", "--fork", "--mount-proc", "--kill-child"]
    if subprocess.run([*machine, "true"], check=False).returncode:
        pytest.skip("it needs the permission to create namespaces")
    port = free_ports(1)[0]
    entry = json.loads(re.search(r"(?m)^ENTRYPOINT (.*)", block("dockerfile"))[1])
    web.environment |= {"PATH": f"{web.program.parent}:{os.environ['PATH']}", "ADDRESS": f"127.0.0.1:{port}"}
    orphan = '(sleep 0 &); exec "$@"'
    web.start("container", [*machine, *entry, "sh", "-c", orphan, "sh", *http_server(port)])
    container, name = web.processes[-1], os.uname().nodename
    web.shows(name, ready=True)

    def children(process: object) -> list[int]:
        return [int(each) for file in pathlib.Path(f"/proc/{process}/task").glob("*/children") for each in file.read_text().split()]

    (first,) = children(container.pid)
    assert pathlib.Path(f"/proc/{first}/comm").read_text() == "muster\n"
    wait_for("no orphan is left unreaped", lambda: all(state_of(child) != "Z" for child in children(first)))
    os.kill(first, signal.SIGTERM)
    assert container.wait(PATIENCE) == 143
    web.shows(name, membership="removed")


@pytest.mark.step("run-systemd", "systemd")
def test_the_unit_of_the_guide_restarts_its_program_and_pauses_before_a_stop(web):
    if reason := systemd_machines.lack():
        pytest.skip(reason)
    # The unit shares the manager's log as another user.
    for file in [web.folder, *web.folder.glob("muster.db*")]:
        file.chmod(0o777)
    with Site(web.folder, web.program) as site:
        machine = site.machine_with_muster(5)
        machine.write("/etc/systemd/system/web.service", block("ini"))
        machine.write("/etc/muster/web.env", f"MUSTER_LOG=sqlite:{SHARED}/muster.db\n")
        machine.run("hostname w1; systemctl daemon-reload; systemctl enable --now web")
        first = web.shows("w1", ready=True)
        server = re.search(r"is started process=(\d+)", machine.said())[1]
        machine.run(f"kill -9 {server}")
        wait_for("systemd has restarted it", lambda: web.shows("w1", ready=True)["process"] != first["process"])

        machine.run("systemctl stop web")
        assert machine.state("web") == "inactive"
        web.shows("w1", membership="removed")
        unready, down = (next(record for record in reversed(web.records("w1")) if record.get("notReady") == reason)
                         for reason in ("unready", "notMember"))
        assert web.facts("nodeUnready", "w1")[-1]["reason"] == "it stops"
        assert "by signal 15" in web.facts("nodeDown", "w1")[-1]["reason"]
        assert int(down["at"]) - int(unready["at"]) > 1000


def test_over_https_the_credential_of_a_node_is_enough_and_an_outage_stops_nothing():
    web, port = Wrappers(), free_ports(1)[0]
    web.environment["MUSTER_SERVE_LOG"] = f"127.0.0.1:{port}"
    with web:
        def access(node: str) -> list[object]:
            file = web.folder / f"{node}.credential"
            file.write_text(web.run("token", "create", "--node", node, "--cluster", "web").stdout)
            return ["--log", f"https://127.0.0.1:{port}", "--credential", file]

        web.disk("n1", a="first")
        founder = web.keep("n1", *access("n1"))
        web.shows("n1", ready=True)
        options = access("n2")
        second = web.keep("n2", *options)
        web.shows("n2", ready=True)
        assert data_in(web.folder / "n2") == {"a": "first"}

        web.current.kill()
        founder.says("the log takes no heartbeats")
        assert second.stop() == 143
        again = web.keep("n2", *options)
        child = again.child()
        wait_for("it has loaded its libraries", lambda: state_of(child) == "S")
        assert sorted(os.listdir(f"/proc/{child}/fd")) == ["0", "1", "2"]
        web.__enter__()
        web.shows("n2", ready=True, address=again.address)
        assert state_of(founder.child()) != "Z"


@pytest.mark.step("run-kafka", "kafka")
def test_on_kafka_a_server_joins_and_leaves_and_starts_without_a_broker(kafka):
    web, prefix = Wrappers(), f"run-{uuid.uuid4().hex}"
    web.environment["MUSTER_LOG"] = f"kafka://{kafka}/{prefix}"
    with web, contextlib.closing(Consumer({"bootstrap.servers": kafka, "group.id": prefix})) as consumer:
        topic = f"{prefix}.members"
        consumer.assign([TopicPartition(topic, number, 0) for number in consumer.list_topics(topic, PATIENCE).topics[topic].partitions])

        def publishes(**fields: object) -> None:
            def is_next() -> bool:
                message = consumer.poll(1)
                return bool(message) and fields.items() <= json.loads(message.value()).items()

            wait_for(f"a record has {fields}", is_next, every=0)

        node = web.serve("w1")
        publishes(node="w1", ready=True)
        assert node.stop() == 143
        publishes(node="w1", membership="removed")

        alone = web.serve("w2", "--log", f"kafka://127.0.0.1:{closed_port()}/muster")
        wait_for("it serves", lambda: answers(alone.port))
        assert alone.stop() == 143
