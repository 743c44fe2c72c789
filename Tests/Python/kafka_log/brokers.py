"""Kafka brokers for one test run. Tests can kill, stop, pause and restart them."""
import atexit
import contextlib
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import threading
import time

import confluent_kafka
from confluent_kafka import KafkaException
from confluent_kafka.admin import AdminClient

from fixtures.patience import PATIENCE

HOME = os.environ.get("KAFKA_HOME")
LIMIT = PATIENCE


class Brokers:
    """Brokers that the programs in KAFKA_HOME start.

    `end` or the end of this process stops them, even if a test was interrupted.
    """

    def __init__(self, count=3, folder=None, *settings):
        self.count = count
        self.folder = pathlib.Path(folder or tempfile.mkdtemp(prefix="muster-brokers-"))
        atexit.register(self.end)
        started = self.tool("kafka-start", "--brokers", count, "--dir", self.folder,
                            *(word for setting in settings for word in ("--set", setting)))
        self.servers = started.split()[0]
        self.admin = AdminClient({"bootstrap.servers": self.servers, "log_level": 0})

    @staticmethod
    def tool(name, *arguments):
        """Runs a program from KAFKA_HOME.

        Processes that it leaves running must not keep a pipe of this process open.
        """
        with tempfile.TemporaryFile("w+") as output:
            done = subprocess.run([f"{os.environ['KAFKA_HOME']}/{name}", *map(str, arguments)], stdin=subprocess.DEVNULL, stdout=output,
                                  stderr=subprocess.STDOUT, timeout=2 * LIMIT)
            output.seek(0)
            said = output.read()
        if done.returncode:
            raise RuntimeError(f"{name} {arguments}: {done.returncode}\n{said[-2000:]}")
        return said

    def pid(self, number):
        return int((self.folder / f"{number}.pid").read_text())

    def kill(self, *numbers):
        """Kills the brokers at the same time. Acknowledged records are in their files."""
        ended = [self.pid(number) for number in numbers]
        for pid in ended:
            # After a full disk, the broker has already ended.
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        limit = time.monotonic() + LIMIT
        while any(map(self.runs, ended)):
            if time.monotonic() > limit:
                raise TimeoutError(f"{ended} do not end")
            time.sleep(0.01)
        for number in numbers:
            (self.folder / f"{number}.pid").unlink()

    @staticmethod
    def runs(pid):
        """Whether the process runs. A zombie does not count."""
        try:
            return pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")")[-1].split()[0] not in "ZX"
        except OSError:
            return False

    def start(self, number):
        """Starts the broker again. `wait` returns when it serves requests."""
        self.tool("kafka-broker", self.folder, number)

    def serves(self, number):
        """Whether it has served requests since its start."""
        return "Transition from STARTING to STARTED" in self.said(number)

    def said(self, number):
        """The broker's output since its start."""
        return (self.folder / f"{number}.log").read_text(errors="replace")

    def wait(self):
        self.tool("kafka-wait", self.folder, LIMIT)

    def mend(self):
        """Restores all brokers after a failed test."""
        for number in range(1, self.count + 1):
            if not (self.folder / f"{number}.pid").exists():
                self.start(number)
            else:
                self.go_on(number)
        self.wait()

    def pause(self, number):
        os.kill(self.pid(number), signal.SIGSTOP)

    def go_on(self, number):
        os.kill(self.pid(number), signal.SIGCONT)

    def end(self):
        """Stops everything. It can be called repeatedly."""
        atexit.unregister(self.end)
        self.kill(*(number for number in range(1, self.count + 1) if (self.folder / f"{number}.pid").exists()))
        shutil.rmtree(self.folder, ignore_errors=True)

    def topics(self):
        """All topics. If a client does not leave an unavailable broker, a new client asks again."""
        limit = time.monotonic() + LIMIT
        while True:
            try:
                # Short, because another client may be quicker.
                return self.admin.list_topics(timeout=5).topics
            except KafkaException:
                if time.monotonic() > limit:
                    raise
                self.admin = AdminClient({"bootstrap.servers": self.servers, "log_level": 0})

    def partitions(self, topic):
        limit = time.monotonic() + LIMIT
        while topic not in (found := self.topics()) or not found[topic].partitions:
            if time.monotonic() > limit:
                raise TimeoutError(f"there is no topic {topic}")
            time.sleep(0.05)
        return found[topic].partitions

    def leader(self, topic, partition):
        """The number of the partition's leader."""
        limit = time.monotonic() + LIMIT
        while (leader := self.partitions(topic)[partition].leader) < 1:
            if time.monotonic() > limit:
                raise TimeoutError(f"{topic} {partition} has no leader")
            time.sleep(0.05)
        return leader

    def wait_until_whole(self, prefix):
        """Waits until all replicas of the prefix's topics are in sync."""
        limit = time.monotonic() + LIMIT
        while True:
            topics = self.topics()
            lame = [f"{name} {number}" for name, topic in topics.items() if name.startswith(prefix)
                    for number, partition in topic.partitions.items() if len(partition.isrs) < self.count]
            if not lame:
                return
            if time.monotonic() > limit:
                raise TimeoutError(f"not in sync: {lame[:5]}")
            time.sleep(0.1)


class Sender:
    """Publishes events like a service that keeps unacknowledged ones, and stores the ids of acknowledged ones."""

    HEADERS = [("content-type", "application/cloudevents+json")]

    def __init__(self, log, login=None):
        self.log = log
        self.acknowledged, self.failed = set(), []
        self.producer = confluent_kafka.Producer({
            "bootstrap.servers": log.servers, "enable.idempotence": True, "partitioner": "murmur2_random",
            "message.timeout.ms": 1000 * LIMIT, "linger.ms": 0, "log_level": 0, **(login or {})})

    def send(self, event, topic="events"):
        """Sends an event. Only facts are counted, not heartbeats."""
        def delivered(error, _):
            if error:
                self.failed.append((event["id"], str(error)))
            elif topic == "events":
                self.acknowledged.add(event["id"])

        self.producer.produce(f"{self.log.prefix}.{topic}", key=event["data"]["cluster"].encode(), value=json.dumps(event),
                              headers=self.HEADERS, on_delivery=delivered)
        self.producer.poll(0)

    def wait(self):
        """Waits until all events are acknowledged."""
        left = self.producer.flush(LIMIT)
        if left or self.failed:
            raise AssertionError(f"{left} events were not acknowledged in time; failed: {self.failed[:3]}")


class Ticker:
    """Repeats an action in a thread until its context ends, and then raises the error of the action."""

    def __init__(self, interval, action):
        self.interval, self.action = interval, action
        self.over, self.problem = threading.Event(), None
        self.thread = threading.Thread(target=self.run)

    def run(self):
        try:
            while not self.over.wait(self.interval):
                self.action()
        except Exception as problem:  # raised at the end of the context
            self.problem = problem

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, kind, *_):
        self.over.set()
        self.thread.join()
        if self.problem and not kind:
            raise self.problem
