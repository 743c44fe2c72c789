"""Installs the chart with etcd and TLS, and disturbs it while a client writes."""
import base64
import ssl
import time
import urllib.request

import pytest
import yaml
from fixtures.built import ROOT

from in_kubernetes.etcd_case import INSTALL, EtcdCase, QuorumWatch

pytestmark = pytest.mark.step("kubernetes-etcd", "kubernetes")


class EtcdTests(EtcdCase):
    def test_the_cluster_survives_planned_work_and_losses(self):
        self.install_with_tls()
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
        self.check_writes(5)
        self.lose_everything()

    def install_with_tls(self):
        self.install(self.with_tls())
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

    def allowed_evictions(self):
        return self.api.get("/apis/policy/v1/namespaces/default/poddisruptionbudgets/kv-etcd")["status"]["disruptionsAllowed"]

    def resize(self):
        first = self.uid("kv-etcd-0")
        self.upgrade("etcd.size=5")
        self.settle("grown", 5)
        volume = self.kubelet.pods["kv-etcd-4"].volumes["data"]
        self.until("the budget of five voters", lambda: self.allowed_evictions() == 2)
        self.muster("pause", "--reason", "test")
        self.upgrade("etcd.size=3")
        self.until("the budget does not count on the surplus pods", lambda: self.allowed_evictions() == 1)
        self.muster("resume")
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
        self.assertIn("failed calling webhook", self.api.attempt("kubectl delete pod kv-etcd-4").stderr)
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

    def lose_everything(self):
        self.api.run("kubectl delete pvc --all --wait=false; kubectl label pods --all muster/cluster-; kubectl delete pods --all")
        self.until("all nodes are new", lambda: [node["membership"] for node in self.query("nodes").get("nodes", [])] == ["known"] * 5)
        time.sleep(10)
        self.assertEqual([self.signal(number, "0", "etcd") for number in range(5)], [[]] * 5, "no second cluster is formed")
        self.api.run("helm uninstall kv")
        self.until("all pods are gone", lambda: not self.api.get("pods")["items"])

    def test_the_defaults_work_and_the_values_are_checked(self):
        for wrong in ("etcd.size=2", "etcd.sise=3", "gate.hold=5", "image=", "etcd.enabled=false", "user=0", "etcd.env.ETCD_FORCE_NEW_CLUSTER=on",
                      "etcd.policy.removal-dely=10m", "etcd.policy.lease=10", "etcd.policy.voters-min=5", "etcd.settings.etcd-usr=root",
                      "etcd.settings.log-level=loud", "clusterDomain="):
            self.assertNotEqual(self.api.attempt(f"{INSTALL} --set {wrong}").returncode, 0, wrong)
        rendered = yaml.safe_load_all(self.api.run(INSTALL.replace("install", "template") + " --set monitoring.enabled=true"))
        (rules,) = [each["spec"] for each in rendered if each and each["kind"] == "PrometheusRule"]
        self.assertEqual(rules, yaml.safe_load((ROOT / "packaging/prometheus/muster-alerts.yaml").read_text()))
        self.assertIn("not ready", self.api.attempt(f"{INSTALL} --set image=localhost/missing --wait --timeout 10s").stderr)
        self.api.run("helm uninstall kv --wait; kubectl delete pods --all --force; kubectl delete persistentvolumeclaims --all")
        self.api.run(f"{INSTALL} --wait")
        self.until("three voters", lambda: self.is_settled("kv-etcd", 3))
        volumes = [volume for pod in self.api.get("pods")["items"] for volume in pod["spec"]["volumes"]]
        self.assertFalse([volume for volume in volumes if "emptyDir" in volume], "a drain needs no option")
        self.tell("installed with the default values")
        token = base64.b64decode(self.api.get("secrets/kv-muster-access")["data"]["reader"]).decode()
        scrape = urllib.request.Request(f"https://{self.kubelet.pods['kv-muster-0'].address}:6878/metrics", headers={"Authorization": f"Bearer {token}"})
        with urllib.request.urlopen(scrape, context=ssl._create_unverified_context()) as answer:
            self.assertIn(b'cluster="kv"', answer.read())
        machine = self.api.get("pods/kv-etcd-1")["spec"]["nodeName"]
        self.until("a drain", lambda: not self.api.attempt(f"kubectl drain {machine}").returncode)
        self.until("the pod is on another machine", lambda: self.is_settled("kv-etcd", 3))
        self.upgrade("etcd.settings.etcd-user=root,etcd.settings.etcd-password-file=/missing")
        self.until("status names a rollout that is stuck", lambda: "kv-etcd-2 has not returned from its stop" in self.status()[1])
        self.api.run("helm rollback kv")
        self.until("the rollback has mended it", lambda: self.is_settled("kv-etcd", 3) and self.status()[0] == 0)
        self.assertNotEqual(self.api.get("pods/kv-etcd-1")["spec"]["nodeName"], machine)
        self.api.run("kubectl scale statefulset kv-etcd --replicas=0")
        self.until("etcd is shut down", lambda: len(self.api.get("pods")["items"]) == 1)
