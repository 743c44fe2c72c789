"""Disturbs the chart's etcd with what Kubernetes' own controllers do, while a client writes."""
import json
import time

import pytest

from in_kubernetes.chart_case import CHART
from in_kubernetes.etcd_case import QUICK, EtcdCase

HOLD_SECONDS = 25
SIDECAR = {"name": "sidecar", "image": "localhost/missing", "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}}


@pytest.mark.step("kubernetes-gate", "kubernetes")
class GateTests(EtcdCase):
    def test_no_pod_goes_at_the_cost_of_the_quorum(self):
        """Without the budget, only the gate protects."""
        variables = ",".join(f"etcd.env.V{number}=x" for number in range(300))
        self.install(f"{self.with_tls()} --set gate.hold={HOLD_SECONDS}s,etcd.budget=false,{variables}")
        with self.watched():
            self.evict_a_successor_whose_kubelet_hangs()
            self.replace_the_terminating_pod()
            self.guard_a_pending_voter()
            self.bring_the_password_after_auth_enable()

    def evict_a_successor_whose_kubelet_hangs(self):
        first = self.kubelet.pods["kv-etcd-1"]
        self.until("the first eviction", lambda: self.evict("kv-etcd-1")[0] == 201)
        self.until("its successor runs", lambda: self.kubelet.pods.get("kv-etcd-1", first) is not first and self.etcd(1).runs("etcd"))
        self.etcd(1).pod.machine.hangs = True
        self.until("the second eviction", lambda: self.evict("kv-etcd-1")[0] == 201)
        end = time.monotonic() + 2 * HOLD_SECONDS
        while time.monotonic() < end:
            self.assertEqual(self.evict("kv-etcd-2")[0], 429)
            time.sleep(1)
        self.assertTrue(self.etcd(1).runs("etcd"))
        self.assertIn("quorumAfter", self.muster("permit", "kv-etcd-2", "--dry-run"))
        self.tell("a pod that stays terminating keeps the others from going")

    def replace_the_terminating_pod(self):
        before, machine = self.members(), self.machine_of("kv-etcd-1")
        self.kubelet.machines[machine].is_dead = True
        self.until("its permit ends", lambda: not any("heldUntil" in node for node in self.query("nodes")["nodes"]))
        self.api.run(f"kubectl delete pvc data-kv-etcd-1 --wait=false; kubectl delete node {machine}; kubectl delete pod kv-etcd-1 --force")
        self.settle("the member of the lost machine is replaced")
        self.assertNotEqual(self.members()["kv-etcd-1"], before["kv-etcd-1"])

    def guard_a_pending_voter(self):
        def change_containers(entry):
            self.api.run(f"kubectl patch statefulset kv-etcd --patch '{json.dumps({'spec': {'template': {'spec': {'containers': [entry]}}}})}'")

        def is_pending_voter():
            status = self.api.get("pods/kv-etcd-2").get("status", {})
            return status.get("phase") == "Pending" and any(each["ready"] for each in status.get("containerStatuses", []))

        change_containers(SIDECAR)
        self.until("a pending pod votes", is_pending_voter)
        self.until("it counts", lambda: self.evict("kv-etcd-0", "?dryRun=All")[0] == 201)
        self.assertEqual(len(self.signal(0, "STOP", "etcd")), 1)
        self.assertIn("denied the request", self.api.attempt("kubectl delete pod kv-etcd-2").stderr)
        self.signal(0, "CONT", "etcd")
        change_containers({"name": "sidecar", "$patch": "delete"})
        self.settle("the sidecar is taken out again")

    def bring_the_password_after_auth_enable(self):
        before, self.client.password = self.uids(), "secret"
        for words in ("user add root:secret", "user grant-role root root", "auth enable"):
            self.assertEqual(self.etcd(0).execute("etcdctl", *words.split()).returncode, 0, words)
        self.until("the agents are refused", lambda: "--etcd-user" in self.status()[1])
        self.api.run("kubectl create secret generic kv-files --from-literal=password=secret")
        self.upgrade("etcd.filesSecret=kv-files,etcd.settings.etcd-user=root,etcd.settings.etcd-password-file=/etc/muster/files/password --force-conflicts")
        self.settle("all pods have the password")
        self.assertFalse(self.uids() & before)
        self.until("the cluster is well", lambda: self.status()[0] == 0)


@pytest.mark.step("kubernetes-machines", "kubernetes")
class MachineTests(EtcdCase):
    def test_muster_is_not_in_the_way_of_a_repair(self):
        self.api.run("kubectl cordon w3 w4 w5")
        self.install()
        with self.watched():
            self.let_another_budget_refuse()
            self.refuse_what_cannot_change()
            self.roll_a_broken_rollout_back()
            self.miss_the_declared_size()
            self.drain_the_machine_of_the_manager()
            self.lose_the_machine_of_the_manager()

    def let_another_budget_refuse(self):
        self.api.run("kubectl create pdb own --selector=statefulset.kubernetes.io/pod-name=kv-etcd-0 --min-available=1")
        self.assertIn("PodDisruptionBudget", self.evict("kv-etcd-0")[1])
        self.assertEqual(self.evict("kv-etcd-1", "?dryRun=All")[0], 429)
        self.api.run("kubectl delete pdb own")
        self.settle("the unused permit has ended")
        self.assertIn("the pod kv-etcd-0 was not deleted", self.muster("log", "-o", "jsonl"))

    def refuse_what_cannot_change(self):
        before = self.uids()
        for value in ("etcd.tlsSecret=kv-tls", "clusterDomain=example.org"):
            self.assertIn("a running etcd cannot change", self.api.attempt(f"helm upgrade kv {CHART} --reuse-values --set {value}").stderr)
            rendered = self.api.run(f"helm template kv {CHART} {QUICK} --set image=localhost/muster-etcd,{value} --show-only templates/etcd.yaml")
            self.assertIn("a running etcd cannot change", self.api.attempt("kubectl apply --server-side --force-conflicts -f -", rendered).stderr)
        self.assertEqual(self.uids(), before)

    def roll_a_broken_rollout_back(self):
        last = self.uid("kv-etcd-2")
        self.upgrade("etcd.env.ETCD_HEARTBEAT_INTERVAL=wrong")
        self.until("a server does not start", lambda: self.uid("kv-etcd-2") not in (None, last) and "ETCD_HEARTBEAT_INTERVAL" in (self.folder / "kv-etcd-2.etcd.log").read_text())
        self.api.run("helm rollback kv")
        self.settle("the rollout is rolled back")

    def miss_the_declared_size(self):
        self.upgrade("etcd.size=4")
        self.until("status names it", lambda: "declares 4 voters, and has 3: kv-etcd-3 is not heard" in self.status()[1])
        self.assertEqual(self.status()[0], 3)
        self.upgrade("etcd.size=3")
        self.until("the cluster is well", lambda: self.status()[0] == 0)

    def drain_the_machine_of_the_manager(self):
        """As with local volumes, its pods find no other machine."""
        machine = self.machine_of("kv-muster-0")
        self.api.run(f"kubectl cordon w0 w1 w2; kubectl drain {machine} --pod-selector app.kubernetes.io/name=muster; kubectl drain {machine}")
        self.assertEqual(len(self.client.ready()), 2)
        status, reason = self.evict(self.client.ready()[0].name)
        self.assertEqual(status, 429, reason)
        self.assertIn("disruption budget", reason)
        self.keeps_writing()
        self.api.run("kubectl uncordon w0 w1 w2")
        self.settle("the drained machine is back")

    def lose_the_machine_of_the_manager(self):
        machine = self.machine_of("kv-muster-0")
        self.api.run("kubectl uncordon w3 w4 w5")
        self.kubelet.machines[machine].is_dead = True
        self.until("Kubernetes notices it", lambda: "NotReady" in self.api.run(f"kubectl get node {machine}"))
        self.api.run(f"kubectl taint node {machine} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute")
        self.until("its pods are gone", lambda: all(pod["spec"].get("nodeName") != machine for pod in self.api.get("pods")["items"]))
        self.settle("the pods of the dead machine have moved")
