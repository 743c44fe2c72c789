"""Tests a record batch that was damaged on a broker's disk. Readers must report its position."""
import json
import os
import struct
import subprocess
import unittest

import pytest
import confluent_kafka

from kafka_log.brokers import Brokers
from fixtures.patience import PATIENCE
from fixtures.built import MUSTER

pytestmark = [pytest.mark.step("kafka-bad-batches", "kafka"), pytest.mark.kafka]

# Positions in a batch of the current format: the checksum, the bytes that it covers, and the records.
CHECKSUM, COVERED, RECORDS = 17, 21, 61
# CRC-32C, with reversed bits.
POLYNOMIAL = 0x82F63B78


def checksum(data):
    table = []
    for byte in range(256):
        for _ in range(8):
            byte = byte >> 1 ^ (POLYNOMIAL if byte & 1 else 0)
        table.append(byte)
    value = 0xFFFFFFFF
    for byte in data:
        value = table[(value ^ byte) & 0xFF] ^ value >> 8
    return value ^ 0xFFFFFFFF


def batches(data):
    """The start, the end and the first offset of each batch."""
    start = 0
    while start + RECORDS <= len(data):
        offset, length = struct.unpack_from(">qi", data, start)
        if length <= 0:
            return
        yield start, start + 12 + length, offset
        start += 12 + length


class BadBatchTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.brokers = Brokers(1, None, "group.initial.rebalance.delay.ms=0")
        cls.addClassCleanup(cls.brokers.end)

    def muster(self, log, *words, seconds=PATIENCE):
        return subprocess.run([MUSTER, *words], env={**os.environ, "MUSTER_LOG": f"kafka://{self.brokers.servers}/{log}"},
                              capture_output=True, text=True, timeout=seconds)

    def damage(self, topic, offset, is_sealed):
        """Overwrites the end of the batch with that offset.

        With `is_sealed`, the checksum is corrected, so that only decompression fails.
        """
        (file,) = self.brokers.folder.rglob(f"{topic}-0/00000000000000000000.log")
        data = bytearray(file.read_bytes())
        (place,) = [(start, end) for start, end, first in batches(data) if first == offset]
        start, end = place
        data[start + RECORDS + 4:end] = b"\xff" * (end - start - RECORDS - 4)
        if is_sealed:
            struct.pack_into(">I", data, start + CHECKSUM, checksum(data[start + COVERED:end]))
        file.write_bytes(data)

    def test_a_damaged_batch_is_named_with_its_topic_partition_and_offset(self):
        logs = {"sealed": True, "open": False}
        for log in logs:
            done = self.muster(log, "topics", "create", "--partitions", "1")
            self.assertEqual(done.returncode, 0, done.stderr)
            producer = confluent_kafka.Producer({"bootstrap.servers": self.brokers.servers, "compression.type": "lz4", "log_level": 0})
            for number in range(3):
                event = {"specversion": "1.0", "id": str(number), "source": "/test", "type": "muster.heartbeat.v1", "data": "x" * 3000}
                producer.produce(f"{log}.events", json.dumps(event), partition=0,
                                 headers={"content-type": "application/cloudevents+json"})
                self.assertEqual(producer.flush(PATIENCE), 0)
        self.brokers.tool("kafka-stop", self.brokers.folder, 1)
        for log, is_sealed in logs.items():
            self.damage(f"{log}.events", 1, is_sealed)
        self.brokers.start(1)
        self.brokers.wait()
        for log in logs:
            with self.subTest(log):
                done = self.muster(log, "manager")
                self.assertNotEqual(done.returncode, 0)
                self.assertRegex(done.stderr, f"{log}\\.events, partition 0, offset 1")
