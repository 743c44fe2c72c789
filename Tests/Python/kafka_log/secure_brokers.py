"""Brokers as companies run them: TLS, logins and ACLs, and Kafka's own defaults for the replication of topics."""
import os
import pathlib
import tempfile
from unittest import mock

from confluent_kafka import admin
from fixtures.patience import PATIENCE, closed_port, free_ports

from kafka_log.brokers import Brokers
from kafka_log.credentials import PASSWORD, Authority, Issuer

SECURITY = "org.apache.kafka.common.security"
# The anonymous user of ADMIN may do everything. ASTRAY advertises an address at which nobody listens.
LISTENERS = {"ADMIN": "PLAINTEXT", "ASTRAY": "PLAINTEXT", "TLS": "SSL", "MUTUAL": "SSL", "LOGIN": "SASL_SSL", "CONTROLLER": "PLAINTEXT"}
SCRAM = {"SCRAM-SHA-256": admin.ScramMechanism.SCRAM_SHA_256, "SCRAM-SHA-512": admin.ScramMechanism.SCRAM_SHA_512}


class SecureBrokers(Brokers):
    def __init__(self, count: int = 1, *settings: str) -> None:
        self.count, self.settings = count, settings
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-brokers-"))
        self.ports = {name: free_ports(count, in_a_row=True) for name in LISTENERS}
        self.servers, self.nowhere = self.address("ADMIN"), f"127.0.0.1:{closed_port()}"
        self.authority = Authority(self.folder)
        self.issuer = Issuer(self.authority.key)

    def __enter__(self):
        for name, value in ("version", "4.3"), ("brokers", self.count), ("port", self.ports["ADMIN"][0]):
            (self.folder / name).write_text(str(value))
        try:
            for number in range(1, self.count + 1):
                file = self.folder / f"{number}.properties"
                file.write_text(self.properties(number) + "\n".join(self.settings))
                self.tool("kafka-tool", "kafka.tools.StorageTool", "format", "--cluster-id", "MkU3OEVBNTcwNTJENDM2Qk", "--config", file)
            self.mend()
        except BaseException:
            self.__exit__()
            raise
        self.admin = admin.AdminClient({"bootstrap.servers": self.servers, "log_level": 0})
        return self

    def __exit__(self, *_) -> None:
        self.end()
        self.issuer.shutdown()
        self.issuer.server_close()

    def address(self, listener: str) -> str:
        return ",".join(f"127.0.0.1:{port}" for port in self.ports[listener])

    def properties(self, number: int) -> str:
        listeners = {name: f"127.0.0.1:{ports[number - 1]}" for name, ports in self.ports.items()}
        return f"""
            process.roles=broker,controller
            node.id={number}
            log.dirs={self.folder}/{number}
            controller.quorum.voters={",".join(f"{each}@127.0.0.1:{port}" for each, port in enumerate(self.ports["CONTROLLER"], 1))}
            listeners={",".join(map("://".join, listeners.items()))}
            advertised.listeners={",".join(map("://".join, (listeners | {"ASTRAY": self.nowhere}).items()))}
            listener.security.protocol.map={",".join(map(":".join, LISTENERS.items()))}
            controller.listener.names=CONTROLLER
            inter.broker.listener.name=ADMIN
            offsets.topic.replication.factor={self.count}
            offsets.topic.num.partitions=2
            group.initial.rebalance.delay.ms=0
            num.network.threads=2
            num.io.threads=2
            log.cleaner.dedupe.buffer.size=4194304
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            ssl.keystore.type=PEM
            ssl.keystore.location={self.authority.issue("broker", self.folder / f"{number}.pem")}
            ssl.truststore.type=PEM
            ssl.truststore.location={self.authority.certificate}
            ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/
            listener.name.mutual.ssl.client.auth=required
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
            listener.name.login.plain.sasl.jaas.config={SECURITY}.plain.PlainLoginModule required user_muster="{PASSWORD}";
            listener.name.login.scram-sha-256.sasl.jaas.config={SECURITY}.scram.ScramLoginModule required;
            listener.name.login.scram-sha-512.sasl.jaas.config={SECURITY}.scram.ScramLoginModule required;
            listener.name.login.oauthbearer.sasl.jaas.config={SECURITY}.oauthbearer.OAuthBearerLoginModule required;
            listener.name.login.oauthbearer.sasl.server.callback.handler.class={SECURITY}.oauthbearer.OAuthBearerValidatorCallbackHandler
            sasl.oauthbearer.jwks.endpoint.url={self.issuer.url}/keys
            sasl.oauthbearer.expected.audience=kafka
            sasl.oauthbearer.expected.issuer={self.issuer.url}
            """

    def start(self, number: int) -> None:
        with mock.patch.dict(os.environ, JAVA_TOOL_OPTIONS=f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={self.issuer.url}/keys"):
            super().start(number)

    def stop(self, number: int) -> None:
        self.tool("kafka-stop", self.folder, number)

    def restart(self, number: int = 1) -> None:
        self.stop(number)
        self.start(number)
        self.wait()

    def set_password(self, user: str, password: str = PASSWORD) -> None:
        for mechanism in SCRAM.values():
            change = admin.UserScramCredentialUpsertion(user, admin.ScramCredentialInfo(mechanism, 4096), password.encode())
            self.admin.alter_user_scram_credentials([change])[user].result(PATIENCE)

    def allow(self, user: str, prefix: str, *operations: str, kind: str = "TOPIC", permission: str = "ALLOW") -> None:
        rights = [admin.AclBinding(kind, prefix, "PREFIXED", f"User:{user}", "*", each, permission) for each in operations]
        for done in self.admin.create_acls(rights).values():
            done.result(PATIENCE)

    def add_manager(self, user: str, prefix: str) -> None:
        self.set_password(user)
        self.allow(user, prefix, "READ", "WRITE", "CREATE", "DESCRIBE_CONFIGS")
        self.allow(user, prefix, "READ", kind="GROUP")

    def set_quota(self, user: str, bytes_per_second: int) -> None:
        self.tool("kafka-tool", "configs", "--bootstrap-server", self.servers, "--alter", "--user", user,
                  "--add-config", f"producer_byte_rate={bytes_per_second},consumer_byte_rate={bytes_per_second}")

    def set_topic(self, topic: str, name: str, value: object) -> None:
        entry = admin.ConfigEntry(name, str(value), incremental_operation=admin.AlterConfigOpType.SET)
        for done in self.admin.incremental_alter_configs([admin.ConfigResource("TOPIC", topic, incremental_configs=[entry])]).values():
            done.result(PATIENCE)

    def tls(self, listener: str) -> dict[str, object]:
        """The properties of librdkafka for a listener, without a user."""
        return {"bootstrap.servers": self.address(listener), "security.protocol": LISTENERS[listener],
                "ssl.ca.location": str(self.authority.certificate)}

    def login(self, user: str, mechanism: str = "SCRAM-SHA-512") -> dict[str, object]:
        return self.tls("LOGIN") | {"sasl.mechanism": mechanism, "sasl.username": user, "sasl.password": PASSWORD}


def write_properties(file: pathlib.Path, properties: dict[str, object]) -> pathlib.Path:
    file.write_text("".join(f"{name}={value}\n" for name, value in properties.items() if value is not None))
    return file
