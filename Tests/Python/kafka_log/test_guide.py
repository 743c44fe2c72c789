"""Follows the guide to Kafka in production."""
import os
import subprocess

import pytest
from fixtures.built import ROOT
from guides.reader import Reader, Terminal
from guides.transcript import Page
from releases.fetching import packaged_librdkafka
from runner import apart

from kafka_log.credentials import PASSWORD
from kafka_log.secure_brokers import SECURITY, SecureBrokers, write_properties

pytestmark = [pytest.mark.step("guide-kafka", "kafka-production"), pytest.mark.kafka,
              pytest.mark.apart(namespaces=apart.MACHINE, environment=packaged_librdkafka)]
TOOLS = {"configs": "configs", "topics": "topics", "acls": "org.apache.kafka.tools.AclCommand"}


def test_the_commands_print_what_is_shown(muster, tmp_path):
    apart.require(apart.MACHINE)
    (tmp_path / "hosts").write_text(f"127.0.0.1 localhost broker1 broker2 {os.uname().nodename}\n")
    subprocess.run(["mount", "--bind", tmp_path / "hosts", "/etc/hosts"], check=True)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    brokers = SecureBrokers(3, "super.users=User:ANONYMOUS;User:admin")
    brokers.ports["LOGIN"][0] = 9093
    with brokers, Terminal([], os.environ | {"PATH": f"{muster.parent}:{os.environ['PATH']}"}) as terminal:
        brokers.set_password("admin")
        write_properties(brokers.folder / "admin.properties", {
            "security.protocol": "SASL_SSL", "ssl.truststore.type": "PEM", "ssl.truststore.location": "ca.pem", "sasl.mechanism": "SCRAM-SHA-512",
            "sasl.jaas.config": f'{SECURITY}.scram.ScramLoginModule required username="admin" password="{PASSWORD}";'})
        terminal.type(f"cd {brokers.folder}")
        for name, tool in TOOLS.items():
            terminal.type(f'kafka-{name}.sh() {{ "$KAFKA_HOME/kafka-tool" {tool} "$@"; }}')
        Reader({"": terminal}).follow(Page(ROOT / "docs/guides/kafka.md", "Connect Muster to your brokers"))
