"""An error of Kafka keeps its cause up to `status`, `doctor`, /readyz, the metrics and the logs."""
import json
import re

import pytest
from fixtures.patience import PATIENCE, wait_for

from kafka_log.secure_brokers import SecureBrokers
from kafka_log.tenant import Tenant

pytestmark = [pytest.mark.step("kafka-causes", "kafka-production"), pytest.mark.kafka]


@pytest.fixture(scope="module")
def broker():
    with SecureBrokers() as broker:
        yield broker


@pytest.fixture
def tenant(broker):
    with Tenant(broker) as tenant:
        tenant.begin("--removal-delay", "1s")
        yield tenant


def answer(tenant: Tenant, *words: str) -> str:
    done = tenant.run(*words, check=False)
    return " ".join((done.stdout + done.stderr).split())


def failed_checks(tenant: Tenant) -> list[tuple[str, str]]:
    checks = json.loads(tenant.run("doctor", "--write", "-o", "json", check=False).stdout)["checks"]
    assert [each["verdict"] for each in checks if each["check"] == "log"] == ["failed"]
    return [(each["check"], each["sentence"]) for each in checks if each["verdict"] == "failed"]


def check_is_named(tenant: Tenant, cause: str, summary: str, is_ready: bool) -> None:
    wait_for("the metrics name it", lambda: cause in tenant.faults("manager"))
    readiness = tenant.page("manager", "readyz?verbose")
    assert (summary in readiness, readiness.startswith("ok")) == (True, is_ready), readiness
    tenant.until_said("manager", summary)
    wait_for("status names it", lambda: summary in answer(tenant, "status"))
    assert summary in answer(tenant, "doctor")
    status = json.loads(tenant.run("status", "-o", "json", check=False).stdout)
    # A quota only delays the records.
    assert (status["isWell"], status["clusters"][0]["health"] == "well") == (cause == "quota",) * 2


def test_three_stock_brokers_give_three_replicas_and_too_few_in_sync_are_named():
    summary = "too few replicas of Kafka are in sync"
    with SecureBrokers(3) as brokers, Tenant(brokers) as tenant:
        # This user sees the brokers' default of one replica.
        tenant.use({"bootstrap.servers": brokers.servers})
        tenant.begin()
        assert len(brokers.partitions(f"{tenant.prefix}.journal")[0].replicas) == 3
        assert "journal min.insync.replicas 2" in answer(tenant, "topics", "describe")
        # Two of the brokers have to run, because they are controllers too.
        for topic in "journal", "events":
            brokers.set_topic(f"{tenant.prefix}.{topic}", "min.insync.replicas", 3)
        brokers.stop(3)
        check_is_named(tenant, "replicas", summary, is_ready=False)
        assert [check for check, _ in failed_checks(tenant)] == ["log"]
        assert summary in answer(tenant, "publish", "node-up", "--node", "n1")
        brokers.start(3)
        tenant.until_ready("manager")
        tenant.join("n1")


def test_topics_get_three_replicas_while_one_of_three_brokers_is_down():
    with SecureBrokers(3) as brokers, Tenant(brokers) as tenant:
        tenant.use({"bootstrap.servers": brokers.servers})
        brokers.stop(3)
        wait_for("two brokers are listed", lambda: len(brokers.admin.list_topics(timeout=PATIENCE).brokers) == 2)
        tenant.run("topics", "create", "--partitions", "1")
        assert len(brokers.partitions(f"{tenant.prefix}.journal")[0].replicas) == 3
        assert "journal min.insync.replicas 2" in answer(tenant, "topics", "describe")

        tenant.environment["MUSTER_LOG"] += "-two"
        tenant.run("topics", "create", "--partitions", "1", "--replication", "2")
        brokers.set_topic(f"{tenant.prefix}-two.journal", "min.insync.replicas", 1)
        wait_for("the advice begins with a third replica", lambda: "3 replicas, and only then" in answer(tenant, "topics", "check"))


def test_a_permission_that_is_taken_away(broker, tenant):
    broker.allow(tenant.user, f"{tenant.prefix}.commands", "WRITE", permission="DENY")
    tenant.join("n1")
    check_is_named(tenant, "permission", "an ACL of Kafka is missing", is_ready=False)


def test_doctor_checks_the_right_to_the_consumer_group(broker, tenant):
    def verdicts(*options: str) -> list[str]:
        checks = tenant.ask("doctor", *options)["checks"]
        return [each["verdict"] for each in checks if "consumer group" in each["sentence"]]

    assert verdicts() == ["ok"]
    for group, denied in ("visible", "READ"), ("hidden", "ALL"):
        broker.allow(tenant.user, f"{tenant.prefix}.{group}", denied, kind="GROUP", permission="DENY")
        wait_for("the right is missing", lambda group=group: "grant Read" in answer(tenant, "doctor", "--manager-group", group))
        assert verdicts("--manager-group", group) == ["warning"]
    assert "takes over" not in tenant.output("manager")


def test_a_record_that_is_too_large(broker, tenant):
    broker.set_topic(f"{tenant.prefix}.members", "max.message.bytes", 100)
    tenant.join("n1")
    check_is_named(tenant, "recordSize", "Kafka refuses a record as too large", is_ready=True)


def test_a_quota(broker, tenant):
    broker.set_quota(tenant.user, 700)
    # The operator is another user.
    tenant.environment |= {"MUSTER_LOG": f"kafka://{broker.servers}/{tenant.prefix}", "MUSTER_KAFKA_SECURITY_PROTOCOL": "PLAINTEXT"}
    summary = "a quota of Kafka slows this user down"
    tenant.until_said("manager", summary)
    broker.set_quota(tenant.user, 1 << 30)
    tenant.until_ready("manager")
    check_is_named(tenant, "quota", summary, is_ready=True)


def test_an_advertised_address_that_cannot_be_reached(broker, tenant):
    summary = "a broker cannot be reached at the address that it advertises"
    tenant.use({"bootstrap.servers": broker.address("ASTRAY")})
    assert re.search(f"{summary}.*{broker.nowhere}", answer(tenant, "status"))
    ((_, sentence),) = failed_checks(tenant)
    assert summary in sentence


def test_a_query_shares_its_clients(tenant):
    """One client reads the journal. A command that says whether inputs wait needs a second one, with another isolation level."""
    tenant.join("n1")
    for command, clients in ("clusters", 1), ("nodes", 2), ("status", 2):
        assert tenant.run(command, "-X", "debug=broker").stderr.count("librdkafka: INIT") == clients


def test_the_log_of_a_manager_tells_of_takeovers_and_removals(tenant):
    for node in "n1", "n2":
        tenant.join(node)
    tenant.until_said("manager", "n2 has joined")
    tenant.processes[0].kill()
    tenant.serve("successor", "manager", "--allow-short-removal-delay")
    tenant.until_said("successor", "this manager works on partition 0")
    tenant.run("remove", "n2")
    tenant.until_said("successor", "n2 was removed (request)")
