"""A log on Kafka with the default partitions, whose managers and publishers are measured."""
import json
import pathlib
import subprocess
import time
import uuid
from collections.abc import Iterable

from confluent_kafka import Consumer, Producer, TopicPartition
from fixtures.patience import PATIENCE, wait_for

from benchmarks.measured_log import Event, MeasuredLog


def peak_megabytes(process: subprocess.Popen[bytes]) -> int:
    return int(pathlib.Path(f"/proc/{process.pid}/status").read_text().split("VmHWM:")[1].split()[0]) >> 10


class SharedLog(MeasuredLog):
    def begin(self) -> None:
        """It has no manager yet."""
        self.run("topics", "create")
        self.managers: list[subprocess.Popen[bytes]] = []
        self.producer = Producer({"bootstrap.servers": self.broker, "enable.idempotence": True, "partitioner": "murmur2_random",
                                  "queue.buffering.max.messages": 1 << 20, "log_level": 0})
        self.consumer = Consumer({"bootstrap.servers": self.broker, "group.id": self.prefix, "log_level": 0})
        self.callback(self.consumer.close)
        self.partitions = list(self.consumer.list_topics(f"{self.prefix}.events", PATIENCE).topics[f"{self.prefix}.events"].partitions)

    def add_manager(self) -> subprocess.Popen[bytes]:
        self.managers.append(self.start(f"manager-{len(self.managers)}", self.program, "manager"))
        return self.managers[-1]

    def wait_shared(self, count: int) -> None:
        def shares() -> list[int]:
            return [len(each["partitions"]) for each in json.loads(self.run("managers", "-o", "json").output)["managers"]]

        wait_for("the managers have equal shares", lambda: shares() == [len(self.partitions) // count] * count, every=0.5)

    def send(self, events: Iterable[Event], keyed: bool = True, pause: float = 0) -> int:
        """Returns their number."""
        run, start, count = uuid.uuid4().hex[:8], time.monotonic(), 0
        for count, (kind, cluster, node, more) in enumerate(events, 1):
            event = {"specversion": "1.0", "id": f"{run}-{count}", "source": "/bench", "type": f"muster.{kind}.v1",
                     "data": {"cluster": cluster, "node": node, **more}}
            topic = f"{self.prefix}.{'heartbeats' if kind == 'heartbeat' else 'events'}"
            self.producer.produce(topic, json.dumps(event), cluster if keyed else None)
            if pause:
                time.sleep(max(0, start + count * pause - time.monotonic()))
        if self.producer.flush(4 * PATIENCE):
            raise RuntimeError("the broker has not taken all events")
        return count

    def records(self, topic: str) -> int:
        places = [TopicPartition(f"{self.prefix}.{topic}", number) for number in self.partitions]
        return sum(self.consumer.get_watermark_offsets(place, PATIENCE)[1] for place in places)

    def wait_records(self, topic: str, count: int) -> None:
        wait_for(f"{topic} has {count} records", lambda: self.records(topic) >= count, every=0.2)

    def wait_commands(self, count: int) -> None:
        self.wait_records("commands", count)

    def read_commands(self, form: str) -> list[str]:
        words = ["kcat", "-C", "-e", "-q", "-b", str(self.broker), "-t", f"{self.prefix}.commands", "-f", f"{form}\n"]
        return subprocess.check_output(words, text=True, timeout=PATIENCE).splitlines()

    def command_times(self) -> list[int]:
        return sorted(map(int, self.read_commands("%T")))

    def rate_of_commands(self) -> float:
        """Without the first fifth."""
        times = self.command_times()
        warm = times[len(times) // 5:]
        return 1000 * len(warm) / max(1, warm[-1] - warm[0])
