"""Real controllers of Kafka (KRaft) on loopback, with voters that can change. KAFKA_HOME names an unpacked Apache Kafka."""
import base64
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile

from fixtures.neighbours import Neighbours
from fixtures.patience import PATIENCE, free_ports

HOME = pathlib.Path(os.environ.get("KAFKA_DISTRIBUTION") or os.environ.get("KAFKA_HOME", "/nonexistent"))
CLUSTER = "MkU3OEVBNTcwNTJENDM2Qg"
LOG = "__cluster_metadata-0"
LOGGING = """appender.out.type = Console
appender.out.name = out
appender.out.layout.type = PatternLayout
appender.out.layout.pattern = [%d] %p %m%n
rootLogger.level = WARN
rootLogger.appenderRef.out.ref = out
"""


class Controller:
    """A controller with the listeners CONTROLLER and, with `has_two`, ADMIN. With `is_broker` it is a combined server."""

    def __init__(self, kraft, number, has_two=False, is_broker=False):
        self.kraft, self.number, self.name = kraft, number, f"controller-{number}"
        self.has_two, self.is_broker = has_two, is_broker
        self.address, self.admin, self.broker = (f"127.0.0.1:{port}" for port in free_ports(3))
        self.advertised = self.address
        # The id for --initial-controllers. Kafka's tools take a leading hyphen for an option.
        self.first_id = base64.urlsafe_b64encode(b"\x10" + os.urandom(15)).decode()[:22]
        self.data = kraft.folder / self.name / "kafka" / "data"
        # A broker takes every folder in its directory for a partition.
        kraft.neighbours.plant(self.data, folders_inside=not is_broker)
        # The directory of a broker's partitions.
        self.partitions = self.data
        self.settings = kraft.folder / f"{self.name}.properties"
        self.process = None
        # Further settings.
        self.more = {}

    def configure(self):
        others = [f"ADMIN://{self.admin}"] * self.has_two + [f"PLAINTEXT://{self.broker}"] * self.is_broker
        values = {
            "process.roles": "broker,controller" if self.is_broker else "controller", "node.id": self.number,
            "metadata.log.dir": self.data, "log.dirs": self.partitions,
            "listeners": ",".join([f"CONTROLLER://{self.address}", *others]),
            "advertised.listeners": ",".join([f"CONTROLLER://{self.advertised}", *others]),
            "controller.listener.names": "CONTROLLER,ADMIN" if self.has_two else "CONTROLLER",
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,ADMIN:PLAINTEXT",
            "controller.quorum.bootstrap.servers": ",".join(each.address for each in self.kraft.controllers if not isinstance(each, Broker)),
            "num.network.threads": 2, "num.io.threads": 2, "log.cleaner.dedupe.buffer.size": 2**22,
            "offsets.topic.replication.factor": 1, "offsets.topic.num.partitions": 1, **self.more}
        self.settings.write_text("".join(f"{name}={value}\n" for name, value in values.items()))

    def formatting(self, *options):
        """The command that formats the disk."""
        self.configure()
        return self.kraft.java("kafka.tools.StorageTool", "format", "--cluster-id", CLUSTER, "--config", self.settings, *options)

    def format(self, *options):
        self.kraft.run(self.formatting(*options))

    def start(self):
        self.configure()
        with open(self.kraft.folder / f"{self.name}.txt", "ab") as output:
            self.process = subprocess.Popen(self.kraft.java("kafka.Kafka", self.settings), stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def lose_disk(self):
        """Leaves a volume without the files of Kafka and of the agent."""
        self.kill()
        self.kraft.neighbours.lose(self.data)

    def listens(self, address=None):
        assert self.process.poll() is None, f"{self.name} has ended"
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", int((address or self.address).split(":")[1]))) == 0

    def directory_id(self):
        lines = (self.data / "meta.properties").read_text().splitlines()
        return next(line.removeprefix("directory.id=") for line in lines if line.startswith("directory.id="))


class Broker(Controller):
    """A server that is only a broker. It has no agent."""

    def __init__(self, kraft):
        super().__init__(kraft, len(kraft.controllers) + 1, is_broker=True)
        kraft.controllers.append(self)
        self.more = {"process.roles": "broker", "listeners": f"PLAINTEXT://{self.broker}", "advertised.listeners": f"PLAINTEXT://{self.broker}"}


class Kraft:
    """Controllers and their folders. The end of the context stops them, and checks the files of other programs around their data."""

    def __init__(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        (self.folder / "log4j2.properties").write_text(LOGGING)
        self.controllers, self.founders, self.neighbours = [], [], Neighbours(self.folder)

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        for controller in self.controllers:
            controller.kill()
        if kind:
            print(self.said(), file=sys.stderr)
        try:
            self.neighbours.check()
        finally:
            shutil.rmtree(self.folder, ignore_errors=True)

    def said(self):
        return "".join(f"== Kafka's {path.name}\n{path.read_text()[-3000:]}" for path in sorted(self.folder.glob("controller-*.txt")))

    def java(self, *words):
        return ["java", "-Xms64m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
                f"-Dlog4j2.configurationFile={self.folder}/log4j2.properties", "-cp", f"{HOME}/libs/*", *map(str, words)]

    def run(self, command, given=""):
        done = subprocess.run(command, input=given, capture_output=True, text=True, timeout=PATIENCE, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def tool(self, name, *words, given=""):
        """Runs one of Kafka's tools, and returns what it prints."""
        return self.run(self.java(f"org.apache.kafka.tools.{name}", *words), given)

    def new(self, **kind):
        self.controllers.append(Controller(self, len(self.controllers) + 1, **kind))
        return self.controllers[-1]

    def initial(self):
        """The options that format the disk of a founder."""
        return "--initial-controllers", ",".join(f"{each.number}@{each.address}:{each.first_id}" for each in self.founders)

    def found(self, *founders):
        """Formats the first voters."""
        self.founders = founders
        for each in founders:
            each.format(*self.initial())

    def voters(self, asked):
        """The voters' directory ids by number, as Kafka's own tool lists them."""
        lines = self.tool("MetadataQuorumCommand", "--bootstrap-controller", asked.address, "describe", "--status").splitlines()
        listed = next(line.removeprefix("CurrentVoters:") for line in lines if line.startswith("CurrentVoters:"))
        return {each["id"]: each["directoryId"] for each in json.loads(listed)}
