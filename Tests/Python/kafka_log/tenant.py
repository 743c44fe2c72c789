"""An installation of Muster with its own user and topics on secure brokers. It uses the librdkafka of the package."""
import contextlib
import re
import subprocess
import urllib.error
import urllib.request
import uuid

from fixtures.muster import Muster
from fixtures.patience import PATIENCE, free_ports, wait_for
from releases.fetching import packaged_librdkafka

from kafka_log.credentials import PASSWORD
from kafka_log.secure_brokers import SecureBrokers, write_properties


class Tenant(Muster):
    def __init__(self, brokers: SecureBrokers) -> None:
        super().__init__()
        self.prefix = self.user = f"t{uuid.uuid4().hex[:8]}"
        self.ports: dict[str, int] = {}
        self.password, self.properties = self.folder / "password", self.folder / "client.properties"
        brokers.add_manager(self.user, self.prefix)
        self.password.write_text(PASSWORD)
        self.login = brokers.login(self.user) | {"sasl.password": None, "sasl.password.file": self.password}
        self.use(self.login)
        with packaged_librdkafka() as library:
            self.environment |= library | {"MUSTER_CLUSTER": "orders", "MUSTER_KAFKA_PROPERTIES": str(self.properties)}

    def __enter__(self):
        return self

    def use(self, properties: dict[str, object]) -> None:
        write_properties(self.properties, properties)
        self.servers = properties["bootstrap.servers"]
        self.environment["MUSTER_LOG"] = f"kafka://{self.servers}/{self.prefix}"

    def begin(self, *policy: str, partitions: int = 1) -> None:
        self.run("topics", "create", "--partitions", str(partitions))
        self.serve("manager", "manager", "--allow-short-removal-delay")
        self.run("configure", "--membership", "events", "--sync", "none", "--timeout", f"{PATIENCE}s", *policy)

    def serve(self, name: str, *words: object) -> subprocess.Popen[bytes]:
        (self.ports[name],) = free_ports(1)
        self.start(name, [self.program, *words, "--listen", f"127.0.0.1:{self.ports[name]}"])
        self.until_ready(name)
        return self.processes[-1]

    def page(self, name: str, path: str) -> str:
        with contextlib.suppress(urllib.error.URLError):
            try:
                answer = urllib.request.urlopen(f"http://127.0.0.1:{self.ports[name]}/{path}", timeout=PATIENCE)
            except urllib.error.HTTPError as refusal:
                answer = refusal
            with answer:
                return answer.read().decode()
        return ""

    def faults(self, name: str) -> list[str]:
        return re.findall(r'muster_kafka_fault\{cause="(\w+)"\} 1', self.page(name, "metrics"))

    def output(self, name: str) -> str:
        return (self.folder / f"{name}.txt").read_text()

    def until_ready(self, name: str) -> None:
        wait_for(f"{name} is ready", lambda: self.page(name, "readyz") == "ok\n")

    def until_said(self, name: str, text: str, times: int = 1) -> None:
        wait_for(f"{name} says {text}", lambda: self.output(name).count(text) >= times)

    def join(self, node: str) -> None:
        self.run("publish", "node-up", "--node", node)
        self.wait("orders", f"node/{node}=member")
