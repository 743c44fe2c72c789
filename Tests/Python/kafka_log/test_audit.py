"""`muster verify` remembers a log on Kafka, whichever brokers its URL names."""
import concurrent.futures

import confluent_kafka
import pytest
from confluent_kafka.admin import AdminClient
from fixtures.patience import PATIENCE, wait_for
from lifecycle.orders import Orders

pytestmark = [pytest.mark.step("kafka-audit", "kafka"), pytest.mark.kafka]


def test_an_honest_log_passes_and_a_new_one_in_its_place_fails(kafka):
    admin = AdminClient({"bootstrap.servers": kafka})
    with Orders(kafka=kafka) as orders:
        orders.join("n1")
        assert "not proved" in orders.ask("verify")["end"]
        orders.run("backup", f"{orders.folder}/older")

        for batch in "ab":
            with concurrent.futures.ThreadPoolExecutor() as pool:
                joining = pool.submit(orders.join, *(f"{batch}{number}" for number in range(8)))
                while not joining.done():
                    assert orders.ask("verify")["verdict"].startswith("intact")
                joining.result()
            orders.current.kill()
            orders.start("manager", [orders.program, "manager"])
            orders.current = orders.processes[-1]
        orders.join("last")
        orders.current.terminate()
        orders.current.wait()

        events = f"{orders.prefix}.events"
        partitions = admin.list_topics(events, PATIENCE).topics[events].partitions
        ends = [confluent_kafka.TopicPartition(events, number, confluent_kafka.OFFSET_END) for number in partitions]
        for done in admin.delete_records(ends).values():
            done.result(PATIENCE)
        orders.environment["MUSTER_LOG"] = f"kafka://{kafka},{kafka}/{orders.prefix}"
        audit = orders.ask("verify")
        assert audit["verdict"].startswith("intact") and "the audit of" in audit["end"] and audit["inputs"]["gone"] > 0

        def topics() -> list[str]:
            return [name for name in admin.list_topics(timeout=PATIENCE).topics if name.startswith(orders.prefix)]

        for done in admin.delete_topics(topics()).values():
            done.result(PATIENCE)
        wait_for("the topics are gone", lambda: not topics())
        orders.run("restore", f"{orders.folder}/older")
        assert orders.run("verify", check=False).returncode == 9
        orders.run("verify", "--accept-new-history")
        orders.run("verify")
