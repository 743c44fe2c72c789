"""Kafka's controllers. A write is a record in their log: the credential of a user. KAFKA_HOME names an unpacked Apache Kafka."""
import contextlib
import logging
import re
import socket
import struct

from confluent_kafka import KafkaException, admin
from kafka_controllers.kraft_cluster import CLUSTER, HOME, LOG, LOGGING

from trial.machines import DATA, Machine

from .base import FOUNDED, HURRY, Engine, Group, Unavailable

JAVA = (f"java -Xms64m -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Dlog4j2.configurationFile=/etc/kafka/log4j2.properties "
        f"-cp '{HOME.resolve()}/libs/*'")
FORMAT = f"{JAVA} kafka.tools.StorageTool format --cluster-id {CLUSTER} --config /etc/kafka/server.properties"
# DescribeQuorum in version 0, for the one partition of the controllers' log.
DESCRIBE = struct.pack(">hhihb", 55, 0, 1, -1, 0) + bytes([2, len(LOG) - 1]) + LOG[:-2].encode() + bytes([2, 0, 0, 0, 0, 0, 0, 0])


class Kafka(Engine):
    program, units = "java", "kafka"

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.room.shared.append(HOME.resolve())
        # Clients reach the controllers through a broker, which no fault meets. It forgets their log at each start.
        self.broker = self.room.add("broker")
        self.configure(self.broker, "broker", f"listeners=PLAINTEXT://{self.broker.address}:9092\nlog.cleaner.enable=false")
        self.broker.install_unit("kafka", f"rm -rf {DATA}/{LOG}; {FORMAT} --ignore-formatted --no-initial-controllers\nexec {JAVA} kafka.Kafka /etc/kafka/server.properties")
        self.broker.boot()
        self.client = admin.AdminClient({"bootstrap.servers": f"{self.broker.address}:9092", "log_level": 0}, logger=logging.getLogger("trial"))

    def node(self, machine: Machine) -> str:
        return f"controller-{machine.number}"

    def configure(self, machine: Machine, role: str, more: str) -> None:
        controllers = ",".join(f"{each.address}:9093" for each in self.machines)
        machine.write("/etc/kafka/log4j2.properties", LOGGING)
        machine.write("/etc/kafka/server.properties", f"process.roles={role}\nnode.id={machine.number}\nlog.dirs={DATA}\n"
                      f"controller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers={controllers}\n{more}\n")

    def install(self, machine: Machine) -> str:
        self.configure(machine, "controller", f"listeners=CONTROLLER://{machine.address}:9093")
        if machine in self.founders:
            (machine.disk.folder / FOUNDED).touch()
        founders = ",".join(f"{each.number}@{each.address}:9093:{'A' * 4}{each.number}{'B' * 16}A" for each in self.founders)
        # The guide has the operator format each new disk, and start the controller on it.
        machine.install_unit("kafka", f"""
            if rm {DATA}/{FOUNDED} 2>/dev/null; then {FORMAT} --initial-controllers {founders}; fi
            [ -e {DATA}/meta.properties ] || {FORMAT} --no-initial-controllers
            exec {JAVA} kafka.Kafka /etc/kafka/server.properties""")
        return f"--kafka-controller {machine.address}:9093"

    def write(self, machine: Machine, store: str, key: str, padding: str) -> None:
        mechanism = admin.ScramCredentialInfo(admin.ScramMechanism.SCRAM_SHA_256, 4096)
        user = admin.UserScramCredentialUpsertion(f"{store}.{key}", mechanism, b"password", salt=f"salt{padding}".encode())
        try:
            for answer in self.client.alter_user_scram_credentials([user], request_timeout=HURRY).values():
                answer.result()
        except KafkaException as error:
            raise Unavailable(error.args[0].str()) from error

    def read(self, machine: Machine, store: str) -> set[str]:
        self.broker.shell("systemctl restart kafka")
        try:
            users = self.client.describe_user_scram_credentials(request_timeout=120).result()
        except KafkaException as error:
            raise Unavailable(error.args[0].str()) from error
        return {name.removeprefix(f"{store}.") for name in users if name.startswith(f"{store}.")}

    def describe(self, machine: Machine) -> Group:
        with socket.create_connection((machine.address, 9093), 1) as connection, connection.makefile("rb") as answer:
            connection.sendall(struct.pack(">i", len(DESCRIBE)) + DESCRIBE)
            # The length, the header, an error code, and the name of the topic come before the partition.
            partition = answer.read(int.from_bytes(answer.read(4), "big"))[5 + 2 + 2 + len(LOG) - 2 + 1:]
        if len(partition) < 23 or partition[4:6] != b"\0\0":
            raise Unavailable(f"{machine} does not lead")
        committed, count = struct.unpack(">qB", partition[14:23])
        voters = [struct.unpack_from(">iq", partition, 23 + 13 * place) for place in range(count - 1)]
        return Group(tuple(f"m{number}" for number, _ in voters), all(end >= max(0, committed - 20) for _, end in voters))

    def groups(self) -> dict[str, Group]:
        for machine in self.machines:
            with contextlib.suppress(OSError):
                if machine.runs(self.program) and not machine.cut_off_since:
                    return {"controllers": self.describe(machine)}
        raise Unavailable("no leader")

    def remove_by_hand(self, machine: Machine) -> None:
        directory = re.findall(r"directory\.id=(\S+)", (machine.disk.folder / "meta.properties").read_text())
        done = self.broker.shell(f"{JAVA} org.apache.kafka.tools.MetadataQuorumCommand --bootstrap-server {self.broker.address}:9092 "
                                 f"remove-controller --controller-id {machine.number} --controller-directory-id={''.join(directory)}")
        if done.returncode:
            raise Unavailable(done.stderr)
