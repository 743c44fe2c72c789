"""What the guides tell their readers to have before the first step, on throwaway machines with Muster's package."""
import contextlib
import pathlib
import shutil
import tempfile
from collections.abc import Callable

from etcd.etcd_machines import ETCDCTL, Authority, certify, found, plant
from etcd.systemd_machines import ENVIRONMENT, SHARED, UNITS, Machine, Site
from fixtures.built import ROOT
from fixtures.neighbours import Neighbours
from fixtures.patience import wait_for

from guides import founders
from guides.reader import Reader, Terminal
from guides.transcript import Page

# The page and the heading of each task that has no page with its name. Without a heading, the task is the whole page.
TASKS = {
    "agents": ("raft/reference/agent", "Start an agent by hand"),
    "console": ("guides/operate", "Use the console and the API"),
    "copies": ("raft/guides/maintenance", "A node has started with an empty disk"),
    "etcd-recovery": ("raft/engines/etcd-reference", "Recover from a lost majority"),
    "etcd-rejoin": ("raft/engines/etcd-reference", "Let an old member join again"),
    "existing-etcd": ("raft/engines/etcd", ""),
    "managers": ("guides/kafka", "Run managers as services"),
    "operate": ("guides/operate", "Check a list, and change it"),
    "operations": ("raft/guides/operate", "Check a cluster, and make a change"),
    "upgrading": ("raft/guides/maintenance", "Restart and upgrade nodes"),
}


def guide(name: str) -> Page:
    folder = next((each for each in ("raft/engines", "raft/guides") if (ROOT / f"docs/{each}/{name}.md").exists()), "guides")
    page, task = TASKS.get(name, (f"{folder}/{name}", ""))
    return Page(ROOT / f"docs/{page}.md", task)


class Scene(contextlib.ExitStack):
    """Machines with a terminal each. ssh and the package registries are stand-ins."""

    def __init__(self, muster: pathlib.Path) -> None:
        super().__init__()
        self.site = self.enter_context(Site(pathlib.Path(self.enter_context(tempfile.TemporaryDirectory())), muster))
        self.neighbours = Neighbours(self.site.folder)
        self.machines: dict[str, Machine] = {}
        self.reader = Reader({})

    def add(self, name: str, number: int) -> Machine:
        """The prompt `$` belongs to the first machine."""
        self.machines[name] = machine = self.site.machine_with_muster(number)
        for program in ("ssh", "scp", "sshd"):
            shutil.copy(ROOT / "Tests/Python/guides/ssh", machine.folder / "local/bin" / program)
        # The machine has the programs of all packages already.
        (machine.folder / "local/bin/apt-get").symlink_to("/bin/true")
        machine.write("/etc/systemd/system/ssh.socket", f"[Socket]\nListenStream={SHARED}/{name}.socket\nAccept=yes\n")
        machine.write("/etc/systemd/system/ssh@.service", "[Service]\nExecStart=/usr/local/bin/sshd\nStandardInput=socket\n")
        machine.write("/etc/systemd/system/ssh@.service.d/output.conf", "[Service]\nStandardOutput=socket\n")
        machine.run(f"hostname {name}; systemctl daemon-reload; systemctl start ssh.socket")
        for each in self.machines.values():
            each.write("/etc/hosts", "127.0.0.1 localhost\n" + "".join(f"{other.address} {host}\n" for host, other in self.machines.items()))
        terminal = self.enter_context(Terminal(machine.enter, ENVIRONMENT | {"HOME": "/srv", "USER": "root", "LANG": "C.UTF-8"}))
        terminal.type("cd /srv")
        self.reader.terminals = {"": terminal} | self.reader.terminals | {name: terminal}
        return machine


def one_machine(scene: Scene) -> None:
    scene.add("desk", 1)


def two_members(scene: Scene) -> None:
    """The cluster `orders`, whose members follow from events."""
    one_machine(scene)
    scene.reader.run(guide("publish").steps(1, 2))


def two_machines(scene: Scene) -> None:
    scene.add("manager", 9)
    scene.add("n1", 1)


def running_etcd(scene: Scene) -> None:
    """Three members with TLS, of which e1 leads, and a fourth machine with certificates."""
    scene.add("manager", 9)
    authority = Authority(scene.site.folder, "ca")
    machines = [scene.add(f"e{number}", number) for number in range(1, 5)]
    for machine in machines:
        # The guides show the leader, so a stall of a busy host should cause no election.
        machine.write("/etc/systemd/system/etcd.service.d/calm.conf", "[Service]\nEnvironment=ETCD_ELECTION_TIMEOUT=5000\n")
        machine.run("install -d -m 700 -o etcd -g etcd /var/lib/etcd")
        certify(machine, authority)
    found(machines[:3], scene.neighbours)
    endpoints = ",".join(f"https://{each.address}:2379" for each in machines[1:3])
    machines[0].run(f"{ETCDCTL} --endpoints {endpoints} move-leader $({ETCDCTL} member list | grep ' e1,' | cut -d , -f 1)")


def running_rabbitmq(scene: Scene) -> None:
    """Three brokers with Debian's unit. The queue `orders` was declared when the cluster had only the first."""
    scene.add("manager", 9)
    first, *others = machines = [scene.add(f"mq{number}", number) for number in range(1, 4)]
    for machine in machines:
        shutil.copy(UNITS / "rabbitmq-server.service", machine.folder / "units")
        machine.write("/var/lib/rabbitmq/.erlang.cookie", "GUIDE")
        machine.write("/etc/rabbitmq/rabbitmq-env.conf", "SERVER_ADDITIONAL_ERL_ARGS='+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none'\n")
        machine.write("/etc/rabbitmq/rabbitmq.conf", "cluster_formation.classic_config.nodes.1 = rabbit@mq1\n")
        machine.run("mkdir /var/log/rabbitmq /var/lib/rabbitmq/mnesia; chmod 400 /var/lib/rabbitmq/.erlang.cookie\n"
                    "chown -R rabbitmq: /var/lib/rabbitmq /var/log/rabbitmq; systemctl enable rabbitmq-server")
    first.run("""systemctl start rabbitmq-server
        HOME=/var/lib/rabbitmq /usr/lib/rabbitmq/bin/rabbitmqctl eval 'rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, <<"orders">>),
            true, false, [{<<"x-queue-type">>, longstr, <<"quorum">>}], none, <<"guest">>).'""")
    for machine in others:
        machine.run("systemctl start rabbitmq-server")


def machines_for_hooks(scene: Scene, engine: str, install: Callable[[Machine, Authority], None]) -> list[Machine]:
    """Four machines with the engine, and one on which the reader has saved the guide's files. Returns the three founders."""
    manager = scene.add("manager", 9)
    manager.write("/srv/common.conf", guide(engine).block("conf"))
    manager.write(f"/srv/{engine}.conf", guide(engine).block("ini"))
    authority = Authority(scene.site.folder, "ca")
    machines = [scene.add(f"{engine[0]}{number}", number) for number in range(1, 5)]
    for machine in machines:
        install(machine, authority)
    for machine in machines[:3]:
        plant(scene.neighbours, machine, f"/var/lib/{engine}", engine)
    return machines[:3]


def running_nats(scene: Scene) -> None:
    founders.found_nats(machines_for_hooks(scene, "nats", founders.install_nats), guide("nats").block("conf"))


def running_zookeeper(scene: Scene) -> None:
    founders.found_zookeeper(machines_for_hooks(scene, "zookeeper", founders.install_zookeeper), guide("zookeeper").block("conf"))


def running_controllers(scene: Scene) -> None:
    """Three of Kafka's controllers, and a fourth machine whose disk is not formatted."""
    scene.site.libraries.append(founders.KAFKA_LIBRARIES)
    scene.add("manager", 9)
    machines = [scene.add(f"k{number}", number) for number in range(1, 5)]
    founders.install_kafka(machines, are_brokers=False)
    for machine in machines:
        plant(scene.neighbours, machine, "/var/lib/kafka/metadata", "kafka")
    founders.found_kafka(machines[:3])


def running_brokers(count: int) -> Callable[[Scene], None]:
    """Two machines for managers, and Kafka on the machines broker1, broker2 and so on."""
    def prepare(scene: Scene) -> None:
        scene.site.libraries.append(founders.KAFKA_LIBRARIES)
        scene.add("m1", 8)
        scene.add("m2", 9)
        machines = [scene.add(f"broker{number}", number) for number in range(1, count + 1)]
        founders.install_kafka(machines, are_brokers=True)
        founders.found_kafka(machines)
        founders.wait_for_port(machines, 9092)

    return prepare


def after(name: str, last_step: int) -> Callable[[Scene], None]:
    """The scene that the first steps of another guide leave."""
    def prepare(scene: Scene) -> None:
        SCENES[name](scene)
        scene.reader.run(guide(name).steps(*range(1, last_step + 1)))

    return prepare


def etcd_without_majority(scene: Scene) -> None:
    after("existing-etcd", 4)(scene)
    for name in ("e2", "e3"):
        scene.machines[name].switch_off()
    scene.machines["manager"].run("muster wait --for node/e2=down --for node/e3=down --timeout 5m")


def nats_without_a_disk(scene: Scene) -> None:
    """n3 has started without the disk that has the only replica of a stream."""
    after("nats", 4)(scene)
    manager, machine = scene.machines["manager"], scene.machines["n3"]
    shutil.copy(ROOT / "Tests/Python/guides/nats_stream.py", machine.path("/srv"))
    machine.run("python3 /srv/nats_stream.py; systemctl disable nats-server")
    wait_for("Muster knows the stream", lambda: "APP/audit" in manager.run("muster log -o jsonl").stdout, every=2)
    machine.switch_off()
    scene.neighbours.lose(machine.path("/var/lib/nats"))
    shutil.chown(machine.path("/var/lib/nats"), "nats")
    machine.boot()
    wait_for("Muster misses the copy", lambda: "lastCopyMissing" in manager.run("muster status", check=False).stdout, every=2)


# The guides whose transcripts are tested.
SCENES = {
    "existing-etcd": running_etcd,
    "audit": one_machine,
    "agents": after("existing-etcd", 1),
    "console": two_members,
    "etcd-recovery": etcd_without_majority,
    "etcd-rejoin": after("existing-etcd", 6),
    "sqlite-https": two_machines,
    "operations": after("existing-etcd", 3),
    "rabbitmq": running_rabbitmq,
    "run": one_machine,
    "data": one_machine,
    "operate": one_machine,
    "backup": one_machine,
    "upgrading": after("existing-etcd", 3),
    "copies": nats_without_a_disk,
    "kafka-controllers": running_controllers,
    "managers": running_brokers(1),
    "monitoring": two_members,
    "nats": running_nats,
    "placement": one_machine,
    "zookeeper": running_zookeeper,
}
# The guides whose scenes need KAFKA_HOME.
WITH_KAFKA = ("kafka-controllers", "managers")
