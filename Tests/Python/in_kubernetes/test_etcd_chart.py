#!/usr/bin/env python3
"""Installs the chart with etcd and TLS, and disturbs it while a client writes.

  test_etcd_chart.py IMAGES
"""
import base64
import contextlib
import json
import ssl
import threading
import time
import urllib.request

import chart_case
import control_plane
import yaml
from chart_case import CHART
from step import ROOT

INSTALL = f"helm install kv {CHART} --set image=localhost/muster-etcd"
QUICK = "--set etcd.policy.trust-delay=3s,etcd.policy.stabilization=3s"


class Client(threading.Thread):
    """Writes to any ready pod, as through the service."""

    def __init__(self, kubelet, folder):
        super().__init__(daemon=True)
        self.kubelet, self.acknowledged, self.clusters, self.is_over = kubelet, 0, set(), threading.Event()
        self.pause_max = 0.0
        self.tls = ssl.create_default_context(cafile=folder / "ca.crt")
        self.tls.check_hostname = False
        self.tls.load_cert_chain(folder / "tls.crt", folder / "tls.key")

    def ready(self):
        return [pod for pod in list(self.kubelet.pods.values()) if "etcd" in pod.containers and pod.containers["etcd"].is_ready]

    def call(self, pod, path, limit=60, **texts):
        body = json.dumps({name: base64.b64encode(text.encode()).decode() for name, text in texts.items()}).encode()
        with urllib.request.urlopen(f"https://{pod.address}:2379/v3/{path}", body, context=self.tls, timeout=limit) as answer:
            return json.load(answer)

    def run(self):
        turn, last = 0, time.monotonic()
        while not self.is_over.wait(0.1):
            pods = self.ready()
            try:
                answer = self.call(pods[turn % len(pods)], "kv/put", 1, key=f"k/{self.acknowledged}", value="v")
            except (OSError, ZeroDivisionError):
                turn += 1
                continue
            self.clusters.add(answer["header"]["cluster_id"])
            self.acknowledged += 1
            self.pause_max, last = max(self.pause_max, time.monotonic() - last), time.monotonic()


class EtcdTests(chart_case.ChartCase):
    release = "kv"

    def etcd(self, number):
        return self.kubelet.pods[f"kv-etcd-{number}"].containers["etcd"]

    def signal(self, number, name, program):
        """Signals the children of the pod's first process that have this name."""
        line = f"for id in $(cat /proc/1/task/*/children); do if grep -qx {program} /proc/$id/comm; then kill -{name} $id; echo $id; fi; done"
        return self.etcd(number).execute("sh", "-c", line).stdout.split()

    def members(self):
        return {each.get("name"): each["ID"] for each in self.client.call(self.client.ready()[0], "cluster/member/list")["members"]}

    def settle(self, what, size=3):
        self.until(what, lambda: self.is_settled("kv-etcd", size))
        self.keeps_writing()
        self.assertEqual(sorted(self.members()), [f"kv-etcd-{number}" for number in range(size)])
        self.tell(f"{what}: {self.client.acknowledged} writes, longest pause {self.client.pause_max:.1f} s")
        self.client.pause_max = 0

    def keeps_writing(self):
        before = self.client.acknowledged
        self.until("the client writes", lambda: self.client.acknowledged > before + 5)

    def upgrade(self, value):
        self.api.run(f"helm upgrade kv {CHART} --reuse-values --set {value}")

    def delete(self, pod, with_volume=False):
        if with_volume:
            self.api.run(f"kubectl delete pvc data-{pod} --wait=false")
        self.until(f"{pod} may go", lambda: not self.api.attempt(f"kubectl delete pod {pod}").returncode)

    def test_the_cluster_survives_planned_work_and_losses(self):
        self.install()
        watch = QuorumWatch(self)
        watch.start()
        self.delete_a_pod_and_a_volume()
        self.evict_three_at_once("kv-etcd")
        self.settle("the evicted pod is back")
        self.roll_out_beside_a_broken_member()
        self.fill_a_volume()
        self.resize()
        self.lose_the_manager()
        self.assertEqual(watch.end(), [], "planned work has left no majority running")
        self.restart_everything()
        self.check_writes()
        self.lose_everything()

    def install(self):
        tls = self.folder / "etcd-tls"
        control_plane.certificate(tls, "DNS:*.kv-etcd-peers.default.svc.cluster.local,DNS:kv-etcd-peers.default.svc.cluster.local,DNS:kv-etcd.default.svc")
        self.api.run(f"cd {tls}; kubectl create secret generic kv-tls --from-file=ca.crt --from-file=tls.crt --from-file=tls.key")
        self.api.run("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted")
        self.api.run(f"{INSTALL} --set etcd.tlsSecret=kv-tls {QUICK}")
        self.client = Client(self.kubelet, tls)
        self.client.start()
        self.addCleanup(self.client.is_over.set)
        self.settle("installed")
        self.assertEqual(self.etcd(0).execute("etcdctl", "get", "k/0").stdout.split(), ["k/0", "v"])
        credentials = {self.etcd(number).execute("cat", "/etc/muster/agent/credential").stdout for number in range(3)}
        self.assertEqual(len(credentials), 3)
        self.assertEqual(self.evict("kv-etcd-1", deleteOptions={"dryRun": ["All"]})[0], 201)
        self.assertEqual(self.events("nodeHeld"), [], "dry runs have no effect")

    def delete_a_pod_and_a_volume(self):
        before = self.members()
        self.delete("kv-etcd-0")
        self.settle("a deleted pod is back")
        self.assertEqual(self.members(), before)
        self.delete("kv-etcd-0", with_volume=True)
        self.settle("the first founder has a new volume")
        self.assertNotEqual(self.members()["kv-etcd-0"], before["kv-etcd-0"])

    def roll_out_beside_a_broken_member(self):
        self.assertEqual(len(self.signal(0, "STOP", "etcd")), 1)
        self.until("the others are needed", lambda: "quorum" in self.evict("kv-etcd-2", "?dryRun=All")[1])
        pods, refusals = [self.uid(f"kv-etcd-{number}") for number in range(3)], len(self.events("requestRejected"))
        self.upgrade("etcd.env.ROLLOUT=second")
        self.until("the rollout is refused", lambda: "deletions.gate.muster" in self.api.run("kubectl get events"))
        for _ in range(10):
            self.assertEqual(self.evict("kv-etcd-1")[0], 429)
        self.keeps_writing()
        self.assertEqual([self.uid(f"kv-etcd-{number}") for number in range(3)], pods)
        self.assertEqual(len(self.events("requestRejected")), refusals)
        self.delete("kv-etcd-0")
        self.settle("the rollout has gone on after the repair")
        self.assertFalse({self.uid(f"kv-etcd-{number}") for number in range(3)} & set(pods))

    def fill_a_volume(self):
        before, ballast = self.members(), self.kubelet.pods["kv-etcd-1"].volumes["data"] / "ballast"
        self.assertIn("No space left", self.api.attempt(f"cat /dev/zero >{ballast}").stderr)
        self.until("status names the disk", lambda: "MB are free" in self.muster("status", "-o", "json"))
        self.delete("kv-etcd-1")
        self.until("the others are needed", lambda: "quorum" in self.evict("kv-etcd-2", "?dryRun=All")[1])
        self.keeps_writing()
        ballast.unlink()
        self.settle("a pod with a full volume has room again")
        self.assertEqual(self.members(), before)

    def resize(self):
        first = self.uid("kv-etcd-0")
        self.upgrade("etcd.size=5")
        self.settle("grown", 5)
        volume = self.kubelet.pods["kv-etcd-4"].volumes["data"]
        self.upgrade("etcd.size=3")
        self.settle("shrunk")
        for node in ("kv-etcd-3", "kv-etcd-4"):
            order = [event["event"] for event in self.events("nodeRemoved", "nodeStopAnnounced") if event["node"] == node]
            self.assertEqual(order, ["nodeRemoved", "nodeStopAnnounced"])
        self.assertTrue((volume / "member").exists())
        self.upgrade("etcd.size=5")
        self.settle("grown with the old volumes", 5)
        self.assertEqual((self.kubelet.pods["kv-etcd-4"].volumes["data"], self.uid("kv-etcd-0")), (volume, first))
        self.assertEqual(self.query("verify")["findings"], [])

    def lose_the_manager(self):
        servers = [self.signal(number, "0", "etcd") for number in range(4)]
        self.api.run("kubectl scale statefulset kv-muster --replicas=0; kubectl delete pvc data-kv-muster-0")
        self.assertEqual(self.evict("kv-etcd-4")[0], 500)
        self.assertEqual(len(self.signal(1, "KILL", "muster")), 1)
        self.api.run("kubectl label pod kv-etcd-4 muster/cluster-; kubectl delete pod kv-etcd-4")
        self.until("a pod is ready without Muster", lambda: not self.api.attempt("kubectl wait --for=condition=Ready pod/kv-etcd-4").returncode)
        self.api.run("kubectl scale statefulset kv-muster --replicas=1")
        self.settle("a new manager with an empty log has taken over", 5)
        self.until("the policy is back", lambda: self.events("policyConfigured"))
        self.assertEqual([self.signal(number, "0", "etcd") for number in range(4)], servers)

    def restart_everything(self):
        before = self.members()
        self.api.run("kubectl label pods --all muster/cluster-; kubectl delete pods --all --force")
        self.settle("all pods were killed at once", 5)
        self.assertEqual(self.members(), before)
        self.until("the cluster is well", lambda: not self.kubelet.pods["kv-muster-0"].containers["muster"].execute("muster", "status").returncode)

    def check_writes(self):
        self.client.is_over.set()
        self.client.join()
        self.assertEqual(self.client.clusters, {self.api.get("configmaps/kv-etcd")["data"]["formed"]})
        for number in range(5):
            found = self.client.call(self.etcd(number).pod, "kv/range", key="k/", range_end="k0")["kvs"]
            keys = {base64.b64decode(each["key"]).decode() for each in found}
            self.assertEqual({f"k/{each}" for each in range(self.client.acknowledged)} - keys, set())
        self.tell(f"all five members have all {self.client.acknowledged} acknowledged writes")

    def lose_everything(self):
        self.api.run("kubectl delete pvc --all --wait=false; kubectl label pods --all muster/cluster-; kubectl delete pods --all")
        self.until("all nodes are new", lambda: [node["membership"] for node in self.query("nodes").get("nodes", [])] == ["known"] * 5)
        time.sleep(10)
        self.assertEqual([self.signal(number, "0", "etcd") for number in range(5)], [[]] * 5, "no second cluster is formed")
        self.api.run("helm uninstall kv")
        self.until("all pods are gone", lambda: not self.api.get("pods")["items"])

    def test_the_defaults_work_and_the_values_are_checked(self):
        for wrong in ("etcd.size=2", "etcd.sise=3", "gate.hold=5", "image=", "etcd.enabled=false", "user=0", "etcd.env.ETCD_FORCE_NEW_CLUSTER=on"):
            self.assertNotEqual(self.api.attempt(f"{INSTALL} --set {wrong}").returncode, 0, wrong)
        rendered = yaml.safe_load_all(self.api.run(INSTALL.replace("install", "template") + " --set monitoring.enabled=true"))
        (rules,) = [each["spec"] for each in rendered if each and each["kind"] == "PrometheusRule"]
        self.assertEqual(rules, yaml.safe_load((ROOT / "packaging/prometheus/muster-alerts.yaml").read_text()))
        self.api.run(INSTALL)
        self.until("three voters", lambda: self.is_settled("kv-etcd", 3))
        self.tell("installed with the default values")
        token = base64.b64decode(self.api.get("secrets/kv-muster-access")["data"]["reader"]).decode()
        scrape = urllib.request.Request(f"https://{self.kubelet.pods['kv-muster-0'].address}:6878/metrics", headers={"Authorization": f"Bearer {token}"})
        with urllib.request.urlopen(scrape, context=ssl._create_unverified_context()) as answer:
            self.assertIn(b'cluster="kv"', answer.read())
        machine = self.api.get("pods/kv-etcd-1")["spec"]["nodeName"]
        self.until("a drain", lambda: not self.api.attempt(f"kubectl drain {machine}").returncode)
        self.until("the pod is on another machine", lambda: self.is_settled("kv-etcd", 3))
        self.assertNotEqual(self.api.get("pods/kv-etcd-1")["spec"]["nodeName"], machine)
        self.recover_from_the_last_volume()
        self.api.run("kubectl scale statefulset kv-etcd --replicas=0")
        self.until("etcd is shut down", lambda: len(self.api.get("pods")["items"]) == 1)

    def recover_from_the_last_volume(self):
        self.assertEqual(self.etcd(2).execute("etcdctl", "put", "kept", "yes").returncode, 0)
        self.assertEqual(self.etcd(2).execute("muster", "agent", "--force-new-cluster").returncode, 6)
        self.api.run("kubectl delete pvc data-kv-etcd-0 data-kv-etcd-1 --wait=false; kubectl label pods kv-etcd-0 kv-etcd-1 muster/cluster-")
        self.api.run("kubectl delete pods kv-etcd-0 kv-etcd-1")
        self.until("status says it", lambda: "quorumLost" in self.muster("status", "-o", "json"))
        self.assertEqual(self.etcd(2).execute("muster", "agent", "--force-new-cluster").returncode, 0)
        self.until("three voters again", lambda: self.is_settled("kv-etcd", 3))
        self.assertEqual(self.etcd(0).execute("etcdctl", "get", "kept").stdout.split(), ["kept", "yes"])
        self.tell("recovered from the last volume")


class QuorumWatch(threading.Thread):
    """Notes when etcd's own list has no majority of voters with a running server. It does not depend on the speed of the machine."""

    def __init__(self, case):
        super().__init__(daemon=True)
        self.case, self.losses, self.looks, self.is_over = case, [], 0, threading.Event()

    def run(self):
        voters = set()
        while not self.is_over.wait(0.3):
            running = {pod.name: pod for pod in list(self.case.kubelet.pods.values()) if "etcd" in pod.containers and pod.containers["etcd"].runs("etcd")}
            for pod in running.values():
                with contextlib.suppress(OSError):
                    voters = {each.get("name") for each in self.case.client.call(pod, "cluster/member/list", 0.5)["members"] if not each.get("isLearner")}
                    break
            if voters and len(voters & running.keys()) * 2 <= len(voters):
                self.losses.append((sorted(voters), sorted(running)))
            self.looks += bool(voters)

    def end(self):
        assert self.is_alive() and self.looks, "the watch has failed"
        self.is_over.set()
        self.join()
        return self.losses


if __name__ == "__main__":
    chart_case.main()
