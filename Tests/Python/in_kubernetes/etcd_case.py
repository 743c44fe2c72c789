"""What the tests of the chart with etcd share: a client that writes all the time, and a watch over the quorum."""
import base64
import contextlib
import json
import ssl
import threading
import time
import urllib.error
import urllib.request

from in_kubernetes import chart_case, control_plane
from in_kubernetes.chart_case import CHART

INSTALL = f"helm install kv {CHART} --set image=localhost/muster-etcd"
QUICK = "--set etcd.policy.trust-delay=3s,etcd.policy.stabilization=3s"


class Client(threading.Thread):
    """Writes to any ready pod, as through the service."""

    def __init__(self, kubelet, folder):
        super().__init__(daemon=True)
        self.kubelet, self.acknowledged, self.clusters, self.is_over = kubelet, 0, set(), threading.Event()
        self.pause_max = 0.0
        # The password of root, once etcd asks for it.
        self.password, self.token, self.tls = "", "", None
        if folder.exists():
            self.tls = ssl.create_default_context(cafile=folder / "ca.crt")
            self.tls.check_hostname = False
            self.tls.load_cert_chain(folder / "tls.crt", folder / "tls.key")

    def ready(self):
        return [pod for pod in list(self.kubelet.pods.values()) if "etcd" in pod.containers and pod.containers["etcd"].is_ready
                and pod.containers["etcd"].is_running and not pod.is_gone]

    def post(self, pod, path, limit, body):
        url = f"{'https' if self.tls else 'http'}://{pod.address}:2379/v3/{path}"
        request = urllib.request.Request(url, json.dumps(body).encode(), {"Authorization": self.token} if self.token else {})
        with urllib.request.urlopen(request, context=self.tls, timeout=limit) as answer:
            return json.load(answer)

    def call(self, pod, path, limit=60, **texts):
        body = {name: base64.b64encode(text.encode()).decode() for name, text in texts.items()}
        try:
            return self.post(pod, path, limit, body)
        except urllib.error.HTTPError:
            if not self.password:
                raise
        # etcd refuses a login that brings an old token.
        self.token = ""
        self.token = self.post(pod, "auth/authenticate", limit + 5, {"name": "root", "password": self.password})["token"]
        return self.post(pod, path, limit, body)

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


class EtcdCase(chart_case.ChartCase):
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

    def with_tls(self):
        """Makes the Secret for etcd, and returns the option that names it."""
        tls = self.folder / "etcd-tls"
        control_plane.certificate(tls, "DNS:*.kv-etcd-peers.default.svc.cluster.local,DNS:kv-etcd-peers.default.svc.cluster.local,DNS:kv-etcd.default.svc")
        self.api.run(f"cd {tls}; kubectl create secret generic kv-tls --from-file=ca.crt --from-file=tls.crt --from-file=tls.key")
        return "--set etcd.tlsSecret=kv-tls"

    def install(self, options="", command=INSTALL):
        self.api.run("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted")
        self.api.run(f"{command} {QUICK} {options}")
        self.client = Client(self.kubelet, self.folder / "etcd-tls")
        self.client.start()
        self.addCleanup(self.client.is_over.set)
        self.settle("installed")

    @contextlib.contextmanager
    def watched(self):
        """No write may be lost by the work in the body, and a majority has to run all the time."""
        watch = QuorumWatch(self)
        watch.start()
        self.addCleanup(watch.is_over.set)
        yield
        self.assertEqual(watch.end(), [], "no majority has run")
        self.check_writes(3)

    def uids(self):
        return {self.uid(f"kv-etcd-{number}") for number in range(3)}

    def machine_of(self, pod):
        return self.api.get(f"pods/{pod}")["spec"]["nodeName"]

    def status(self):
        """The exit code of `muster status`, and its problems in one line."""
        done = self.kubelet.pods["kv-muster-0"].containers["muster"].execute("muster", "status", "-o", "json")
        return done.returncode, done.stdout

    def check_writes(self, size):
        self.client.is_over.set()
        self.client.join()
        self.assertEqual(self.client.clusters, {self.api.get("configmaps/kv-etcd")["data"]["formed"]})
        for number in range(size):
            found = self.client.call(self.etcd(number).pod, "kv/range", key="k/", range_end="k0")["kvs"]
            keys = {base64.b64decode(each["key"]).decode() for each in found}
            self.assertEqual({f"k/{each}" for each in range(self.client.acknowledged)} - keys, set())
        self.tell(f"all members have all {self.client.acknowledged} acknowledged writes")
