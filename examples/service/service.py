#!/usr/bin/env python3
"""A node that serves one file: service.py BROKERS PREFIX CLUSTER NODE FOLDER [HOST]. Ctrl-C leaves the cluster; SIGTERM only stops."""
import atexit
import functools
import http.client
import http.server
import json
import pathlib
import signal
import sys
import threading
import urllib.request
import uuid

from confluent_kafka import Consumer, Producer, TopicPartition  # type: ignore[import-untyped]

brokers, prefix, cluster, node, folder, host = [*sys.argv[1:], "127.0.0.1"][:6]
data, process = pathlib.Path(folder, "data"), uuid.uuid4().hex
server = http.server.ThreadingHTTPServer((host, 0), functools.partial(http.server.SimpleHTTPRequestHandler, directory=folder))
threading.Thread(target=server.serve_forever, daemon=True).start()
producer = Producer({"bootstrap.servers": brokers, "enable.idempotence": True, "partitioner": "murmur2_random"})
consumer = Consumer({"bootstrap.servers": brokers, "group.id": node, "enable.auto.commit": False})


def publish(kind: str, **more: object) -> None:
    headers = {"ce_specversion": "1.0", "ce_id": uuid.uuid4().hex, "ce_source": f"/{cluster}", "ce_type": f"muster.{kind}.v1"}
    producer.produce(f"{prefix}.events", json.dumps({"cluster": cluster, "node": node, "process": process, **more}), cluster, headers=headers,
                     on_delivery=lambda error, _: error and sys.exit(str(error)))
    producer.flush()


def copy(command: str, source_address: str, may_overwrite: bool) -> None:
    if data.exists() and not may_overwrite:
        return publish("nodeUp", address=address, blank=False)
    try:
        with urllib.request.urlopen(f"http://{source_address}/data", timeout=30) as source:
            data.with_suffix(".new").write_bytes(source.read())
        data.with_suffix(".new").replace(data)
        publish("synced", command=command)
    except (OSError, http.client.HTTPException) as error:
        publish("syncFailed", command=command, reason=str(error))


# Read all members, but only new commands: an old one would overwrite the data.
for topic, end in (f"{prefix}.members", 0), (f"{prefix}.commands", 1):
    for number in consumer.list_topics(topic, timeout=30).topics[topic].partitions:
        offsets = consumer.get_watermark_offsets(TopicPartition(topic, number))
        consumer.incremental_assign([TopicPartition(topic, number, offsets[end])])
address = f"{host}:{server.server_port}"
publish("nodeUp", address=address, blank=not data.exists())
atexit.register(publish, "nodeDown")
signal.signal(signal.SIGTERM, lambda *_: sys.exit())

views: dict[str, dict[str, str]] = {}
commands: set[str] = set()
is_leaving = False
while not is_leaving or "memberSince" in views.get(node, {}):
    try:
        record = consumer.poll(1)
        if record is None or record.error() or (value := json.loads(record.value() or "{}")).get("cluster") != cluster:
            continue
        if value.get("action") == "syncGroup" and value.get("process") == process and value["command"] not in commands:
            commands.add(value["command"])
            copy(value["command"], value["address"], value["overwrite"])
        elif "seq" in value and int(value["seq"]) >= int(views.get(value["node"], value)["seq"]):
            views[value["node"]] = value
            if value.get("process") == process and value["synced"]:
                data.touch()  # A founder begins with an empty file.
            members = sorted((int(view["memberSince"]), name) for name, view in views.items() if "memberSince" in view)
            print(f"version {value['version']}:", *(name for _, name in members), flush=True)
    except KeyboardInterrupt:
        publish("nodeLeaving")
        is_leaving = True
