"""Puts the agent and the gate beside a RabbitMQ that runs already, with the commands of the guide. With KAFKA_HOME, the log is on Kafka."""
import os
import re
import signal

import pytest
from fixtures.built import ROOT
from kafka_log import brokers

from in_kubernetes import chart_case
from in_kubernetes.control_plane import ADDRESS

pytestmark = pytest.mark.step("kubernetes-rabbitmq", "kubernetes")

# Its names and volumes are those of RabbitMQ's operator.
BROKERS = """
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: mq-server}
spec:
  replicas: 3
  serviceName: mq-nodes
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: mq}}
  volumeClaimTemplates: [{metadata: {name: persistence}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  template:
    metadata: {labels: {app: mq}}
    spec:
      securityContext: {runAsUser: 999, runAsGroup: 999, fsGroup: 999}
      volumes: [{name: rabbitmq-erlang-cookie, emptyDir: {}}, {name: tmp, emptyDir: {}}]
      containers:
        - name: rabbitmq
          image: localhost/rabbitmq
          command: [sh, -ec, "umask 077; echo TEST >~/.erlang.cookie; exec /usr/lib/rabbitmq/bin/rabbitmq-server"]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: HOME, value: /var/lib/rabbitmq}
            - {name: LANG, value: C.UTF-8}
            - {name: RABBITMQ_NODENAME, value: rabbit@$(POD).mq-nodes.default}
            - {name: RABBITMQ_USE_LONGNAME, value: "true"}
            - {name: RABBITMQ_LOGS, value: "-"}
            - {name: RABBITMQ_LOG_BASE, value: /tmp}
            - {name: RABBITMQ_ENABLED_PLUGINS_FILE, value: /tmp/plugins}
          readinessProbe: {exec: {command: [bash, -c, ": </dev/tcp/127.0.0.1/5672"]}, periodSeconds: 2}
          volumeMounts:
            - {name: rabbitmq-erlang-cookie, mountPath: /var/lib/rabbitmq}
            - {name: persistence, mountPath: /var/lib/rabbitmq/mnesia}
            - {name: tmp, mountPath: /tmp}
"""
QUEUE = """rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, <<"orders">>), true, false, [{<<"x-queue-type">>, longstr, <<"quorum">>}], none, <<"test">>)."""


class RabbitTests(chart_case.ChartCase):
    release = "mq"

    def control(self, number, *words):
        done = self.kubelet.pods[f"mq-server-{number}"].containers["rabbitmq"].execute("/usr/lib/rabbitmq/bin/rabbitmqctl", *words)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def kafka_values(self):
        if not brokers.HOME:
            return ""
        listeners = f"PLAINTEXT://127.0.0.1:9092,PODS://{ADDRESS}:9093"
        settings = [f"listeners={listeners},CONTROLLER://127.0.0.1:9192", f"advertised.listeners={listeners}",
                    "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,PODS:PLAINTEXT,CONTROLLER:PLAINTEXT"]
        brokers.Brokers.tool("kafka-start", "--port", 9092, "--dir", self.folder / "kafka", *(word for each in settings for word in ("--set", each)))
        self.addCleanup(os.kill, int(next((self.folder / "kafka").rglob("*pid")).read_text()), signal.SIGKILL)
        self.tell("the log is on Kafka")
        return f",manager.kafka=kafka://{ADDRESS}:9093/muster"

    def test_brokers_stop_one_at_a_time_and_no_queue_is_changed(self):
        self.api.run("kubectl apply -f -", BROKERS)
        self.until("the brokers run", lambda: self.api.run("kubectl get pods").count("1/1") == 3)
        for number in (1, 2):
            for words in (["stop_app"], ["join_cluster", "rabbit@mq-server-0.mq-nodes.default"], ["start_app"]):
                self.control(number, *words)
        self.control(0, "eval", QUEUE)
        commands = re.findall(r"(?ms)^```sh\n(.*?)^```", (ROOT / "docs/raft/engines/kubernetes-reference.md").read_text())[-1]
        self.api.run(commands.replace("$IMAGE", "localhost/muster" + self.kafka_values()))
        self.until("all brokers have agents", lambda: self.is_settled("mq-server", 3))
        self.evict_three_at_once("mq-server")
        self.until("the broker is back", lambda: self.is_settled("mq-server", 3))
        self.assertEqual([event["event"] for event in self.events("nodeWentAway", "nodeReleased", "commandIssued")], ["nodeWentAway", "nodeReleased"])
