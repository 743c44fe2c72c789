"""Managers, agents and the console follow renewed credentials. A restart of the broker shows which ones they use."""
import time

import pytest
from fixtures.patience import wait_for

from kafka_log.secure_brokers import SecureBrokers
from kafka_log.tenant import Tenant

pytestmark = [pytest.mark.step("kafka-renewal", "kafka-production"), pytest.mark.kafka]
RENEWED = "the renewed files for Kafka are in use"


def start_all(tenant: Tenant) -> None:
    tenant.begin()
    tenant.serve("console", "serve")
    (tenant.folder / "data").mkdir()
    (tenant.folder / "hooks").mkdir(mode=0o755)
    hook = tenant.folder / "hooks/observe"
    hook.write_text("#!/bin/sh\necho '{\"blank\":true,\"groups\":[]}'\n")
    hook.chmod(0o755)
    tenant.serve("agent", "agent", "--cluster", "kv", "--node", "a1", "--data", tenant.folder / "data", "--hooks", hook.parent)


def check_all_work(tenant: Tenant, node: str) -> None:
    def heartbeats() -> int:
        return next(int(each["records"]) for each in tenant.ask("topics", "list")["topics"] if each["topic"] == "heartbeats")

    tenant.join(node)
    wait_for("the console shows the node", lambda: node in tenant.page("console", "api/v1/nodes?cluster=orders"))
    before = heartbeats()
    wait_for("the agent is heard", lambda: heartbeats() > before)
    for name in tenant.ports:
        tenant.until_ready(name)
    assert [each.poll() for each in tenant.processes] == [None] * 3


def test_a_half_written_certificate_harms_nothing_and_a_renewed_one_is_used():
    with SecureBrokers() as broker, Tenant(broker) as tenant:
        lifetime = 90
        key = broker.authority.issue(tenant.user, tenant.folder / "client.pem", lifetime)
        expiry = time.monotonic() + lifetime + 1
        tenant.use(broker.tls("MUTUAL") | {"ssl.certificate.location": key, "ssl.key.location": key})
        start_all(tenant)
        renewed = broker.authority.issue(tenant.user, tenant.folder / "renewed.pem")
        key.write_text(renewed.read_text()[:-200])
        for name in tenant.ports:
            tenant.until_said(name, "their earlier content stays in use")
            assert "renewal" in tenant.faults(name)
        # The commands of this test need a complete file.
        tenant.environment |= {"MUSTER_KAFKA_SSL_KEY_LOCATION": str(renewed), "MUSTER_KAFKA_SSL_CERTIFICATE_LOCATION": str(renewed)}
        check_all_work(tenant, "first")

        key.write_text(renewed.read_text())
        for name in tenant.ports:
            tenant.until_said(name, RENEWED)
        time.sleep(max(0, expiry - time.monotonic()))
        broker.restart()
        check_all_work(tenant, "second")


def test_a_password_may_change_first_in_its_file_or_first_at_the_broker():
    with SecureBrokers() as broker, Tenant(broker) as tenant:
        start_all(tenant)
        tenant.password.write_text("second-secret\n")
        tenant.until_said("manager", "their earlier content stays in use")
        broker.set_password(tenant.user, "second-secret")
        for name in tenant.ports:
            tenant.until_said(name, RENEWED)

        broker.set_password(tenant.user, "third-secret")
        broker.restart()
        for name in tenant.ports:
            wait_for(f"{name} names the login", lambda name=name: "the login to Kafka fails" in tenant.page(name, "readyz?verbose"))
            assert "login" in tenant.faults(name)
        tenant.until_said("manager", "the login to Kafka fails", times=2)
        tenant.until_said("console", "cannot be used: the login to Kafka fails")
        tenant.password.write_text("third-secret\n")
        check_all_work(tenant, "first")
        assert "-secret" not in tenant.said()
