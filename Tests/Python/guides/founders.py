"""NATS, ZooKeeper and Kafka on machines with systemd, as they run before Muster comes."""
import base64
import hashlib
import pathlib
import shutil

from etcd.etcd_machines import Authority
from etcd.systemd_machines import UNITS, Machine
from fixtures.patience import wait_for
from kafka_controllers.kraft_cluster import CLUSTER, HOME, LOGGING

KAFKA_LIBRARIES = (HOME / "libs").resolve()
ZOOKEEPER_LIBRARIES = ":".join(f"/usr/share/java/{name}.jar" for name in ("zookeeper", "slf4j-simple", "netty-codec", "netty-resolver"))


def install_program(machine: Machine, name: str, command: str) -> None:
    file = machine.folder / "local/bin" / name
    file.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
    file.chmod(0o755)


def install_unit(machine: Machine, name: str, command: str) -> None:
    """The unit runs as the user of the same name."""
    (machine.folder / f"units/{name}.service").write_text(
        f"[Service]\nUser={name}\nExecStart={command}\nSuccessExitStatus=143\n[Install]\nWantedBy=multi-user.target\n")


def install_java(machine: Machine) -> None:
    """A Java that needs little memory and processor time."""
    for settings in pathlib.Path("/etc").glob("java-*"):
        shutil.copytree(settings, machine.path(str(settings)), symlinks=True)
    install_program(machine, "java", "/usr/bin/java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData")


def wait_for_port(machines: list[Machine], port: int) -> None:
    wait_for(f"the servers listen at {port}", lambda: all(each.run(f"ss -Hlnt sport {port}").stdout for each in machines), every=1)


def install_nats(machine: Machine, authority: Authority) -> None:
    shutil.copy(UNITS / "nats-server.service", machine.folder / "units")
    authority.issue(machine, "/etc/nats/cert.pem", "/etc/nats/key.pem")
    shutil.copy(authority.certificate, machine.path("/etc/nats/ca.pem"))
    machine.run("chown -R nats /etc/nats")


def found_nats(machines: list[Machine], common: str) -> None:
    """`common` has the settings of the guide."""
    common = common.replace("$MUSTER_ROUTES", str([f"nats://{each.address}:6222" for each in machines])).replace("$MUSTER_DATA", "/var/lib/nats")
    for number, machine in enumerate(machines, 1):
        own = f"server_name: n{number}\nserver_tags: [n{number}]\n"
        machine.write("/etc/nats-server.conf", own + common.replace("$MUSTER_ROUTE", f'"{machine.address}:6222"'))
        machine.run("systemctl enable --now nats-server")


def install_zookeeper(machine: Machine, authority: Authority) -> None:
    install_java(machine)
    authority.issue(machine, "/etc/zookeeper/cert.pem", "/etc/zookeeper/key.pem")
    shutil.copy(authority.certificate, machine.path("/etc/zookeeper/ca.pem"))
    machine.run("cd /etc/zookeeper; cat key.pem cert.pem >both.pem; mkdir conf /var/lib/zookeeper; chown -R zookeeper: . /var/lib/zookeeper")


def found_zookeeper(machines: list[Machine], common: str) -> None:
    """`common` has the settings of the guide."""
    common = common.replace("DIGEST", base64.b64encode(hashlib.sha1(b"super:PASSWORD").digest()).decode())
    common += "dataDir=/var/lib/zookeeper\nsecureClientPort=2181\nreconfigEnabled=true\nstandaloneEnabled=false\nforceSnapshotSync=true\n"
    common += "".join(f"server.{number}={each.address}:2888:3888\n" for number, each in enumerate(machines, 1))
    for number, machine in enumerate(machines, 1):
        machine.write("/var/lib/zookeeper/myid", f"{number}\n")
        machine.write("/etc/zookeeper/conf/zoo.cfg", common)
        install_unit(machine, "zookeeper", f"java -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp {ZOOKEEPER_LIBRARIES} "
                                           "org.apache.zookeeper.server.quorum.QuorumPeerMain /etc/zookeeper/conf/zoo.cfg")
        machine.run("chown -R zookeeper: /etc/zookeeper /var/lib/zookeeper/myid; systemctl enable --now zookeeper")
    wait_for_port(machines, 3888)


def install_kafka(machines: list[Machine], are_brokers: bool) -> None:
    """Each machine gets the settings of a controller, with the ids 1, 2 and so on. The machines must see KAFKA_LIBRARIES."""
    java = f"java -Dlog4j2.configurationFile=/etc/kafka/log4j2.properties -cp '{KAFKA_LIBRARIES}/*'"
    for number, machine in enumerate(machines, 1):
        settings = {
            "process.roles": "controller" + ",broker" * are_brokers, "node.id": number, "log.dirs": "/var/lib/kafka/metadata",
            "listeners": f"CONTROLLER://{machine.address}:9093" + f",PLAINTEXT://{machine.address}:9092" * are_brokers,
            "controller.listener.names": "CONTROLLER", "controller.quorum.bootstrap.servers": ",".join(f"{each.address}:9093" for each in machines),
            "offsets.topic.replication.factor": 1, "offsets.topic.num.partitions": 1, "log.cleaner.dedupe.buffer.size": 2**22}
        machine.write("/etc/kafka/server.properties", "".join(f"{name}={value}\n" for name, value in settings.items()))
        machine.write("/etc/kafka/log4j2.properties", LOGGING)
        install_java(machine)
        install_program(machine, "kafka-storage.sh", f"{java} kafka.tools.StorageTool")
        install_program(machine, "kafka-topics.sh", f"{java} org.apache.kafka.tools.TopicCommand")
        install_unit(machine, "kafka", f"{java} kafka.Kafka /etc/kafka/server.properties")
        machine.run("systemd-sysusers --inline 'u kafka -'")


def found_kafka(machines: list[Machine]) -> None:
    voters = ",".join(f"{number}@{each.address}:9093:AAAA{number}{'B' * 16}A" for number, each in enumerate(machines, 1))
    for machine in machines:
        machine.run(f"kafka-storage.sh format --cluster-id {CLUSTER} --config /etc/kafka/server.properties --initial-controllers {voters}")
    for machine in machines:
        machine.run("chown -R kafka: /var/lib/kafka; systemctl enable --now kafka")
    wait_for_port(machines, 9093)
