"""Follows docs/raft/engines/kubernetes-reference.md after the loss of most volumes, and of all."""
import pytest
from guides.scenes import guide

from in_kubernetes.etcd_case import EtcdCase

pytestmark = pytest.mark.step("kubernetes-recovery", "kubernetes")


class RecoveryTests(EtcdCase):
    def follow(self, heading):
        self.person.follow(guide("kubernetes-reference"), heading)

    def lose_volumes(self, *numbers):
        pods = " ".join(f"kv-etcd-{number}" for number in numbers)
        claims = " ".join(f"data-kv-etcd-{number}" for number in numbers)
        self.api.run(f"kubectl delete pvc {claims} --wait=false; kubectl label pods {pods} muster/cluster-; kubectl delete pods {pods}")
        self.until("status says it", lambda: "quorumLost" in self.status()[1] and all(pod in self.kubelet.pods for pod in pods.split()))

    def kept(self):
        return [self.etcd(number).execute("etcdctl", "get", "kept", "--print-value-only").stdout.strip() for number in range(3)]

    def test_each_procedure_leads_to_three_voters(self):
        self.install()
        self.person = self.reader()
        self.assertEqual(self.etcd(2).execute("etcdctl", "put", "kept", "yes").returncode, 0)
        self.go_on_with_the_last_volume()
        self.restore_a_snapshot()
        self.begin_again()

    def go_on_with_the_last_volume(self):
        self.assertEqual(self.etcd(2).execute("muster", "agent", "--force-new-cluster").returncode, 6)
        self.lose_volumes(0, 1)
        self.follow("Go on with the last volume")
        self.settle("recovered from the last volume")
        self.assertEqual(self.kept(), ["yes"] * 3)

    def restore_a_snapshot(self):
        self.follow("Take a snapshot")
        self.follow("Restore a snapshot")
        self.settle("restored from a snapshot")
        self.assertEqual(self.kept(), ["yes"] * 3)
        self.until("the cluster is well", lambda: self.status()[0] == 0)

    def begin_again(self):
        self.lose_volumes(0, 1, 2)
        self.follow("Begin again after all volumes are lost")
        self.settle("installed anew")
        self.assertEqual(self.kept(), [""] * 3)
