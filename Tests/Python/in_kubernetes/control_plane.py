"""Kubernetes' own API server, controllers and scheduler, with kubectl and Helm. They run in the network namespace of the test."""
import contextlib
import json
import os
import pathlib
import secrets
import ssl
import subprocess
import urllib.error
import urllib.request

from fixtures.built import ROOT
from fixtures.patience import PATIENCE, wait_for
from releases import fetching
from releases.versions import KUBERNETES
from runner import apart

ADDRESS = "10.90.0.1"
PROGRAMS = pathlib.Path(os.environ.get("MUSTER_TEST_KUBERNETES", "/nonexistent"))
PACKAGES = [f"kubernetes-server={KUBERNETES}", f"kubernetes-client={KUBERNETES}", "kubernetes-helm=4.2.0", "etcd"]
CONTROLLERS = ("statefulset,disruption,garbagecollector,serviceaccount,persistentvolume-binder,pvc-protection,pv-protection,"
               "root-ca-cert-publisher,namespace,nodelifecycle,taint-eviction-controller,podgc")


@contextlib.contextmanager
def programs():
    """Fetches the programs, which is impossible in the network of a test."""
    yield {"MUSTER_TEST_KUBERNETES": str(fetching.from_conda(*PACKAGES))}


def make_network() -> None:
    apart.require(apart.MACHINE)
    for line in ("link set lo up", "link add pods address 02:00:00:00:00:01 type bridge", f"address add {ADDRESS}/16 dev pods", "link set pods up"):
        subprocess.run(["ip", *line.split()], check=True)


def certificate(folder: pathlib.Path, names: str) -> None:
    """Writes ca.crt, and tls.crt with tls.key for servers and clients."""
    folder.mkdir(exist_ok=True)
    request = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "90"]
    own = f"-subj /O=test -CA ca.crt -CAkey ca.key -keyout tls.key -out tls.crt -addext basicConstraints=CA:false -addext subjectAltName={names}"
    for words in ("-subj /CN=authority -keyout ca.key -out ca.crt", own):
        subprocess.run(request + words.split(), cwd=folder, check=True, capture_output=True)


class ControlPlane:
    def __init__(self, folder: pathlib.Path):
        self.folder, self.token, self.processes = folder, secrets.token_hex(16), []
        self.environment = {"PATH": f"{pathlib.Path(__file__).parent}:{PROGRAMS}/bin:{os.environ['PATH']}", "HOME": str(folder),
                            "KUBECONFIG": str(folder / "kubeconfig"), "REAL_KUBECTL": f"{PROGRAMS}/bin/kubectl"}
        certificate(folder, f"IP:{ADDRESS}")
        self.tls = ssl.create_default_context(cafile=folder / "ca.crt")
        (folder / "tokens.csv").write_text(f"{self.token},admin,1,system:masters\n")
        for line in (f"set-cluster t --server https://{ADDRESS}:6443 --certificate-authority {folder}/ca.crt", f"set-credentials t --token {self.token}",
                     "set-context t --cluster t --user t", "use-context t"):
            self.run(f"kubectl config {line}")

    def __enter__(self):
        self.start("etcd --data-dir etcd --unsafe-no-fsync")
        self.start(f"""kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address {ADDRESS} --advertise-address {ADDRESS}
            --endpoint-reconciler-type none --tls-cert-file tls.crt --tls-private-key-file tls.key --token-auth-file tokens.csv
            --authorization-mode RBAC --service-account-key-file tls.key --service-account-signing-key-file tls.key
            --service-account-issuer https://{ADDRESS} --service-cluster-ip-range 10.90.200.0/24 --disable-admission-plugins TaintNodesByCondition""")
        wait_for("the API server", lambda: not self.attempt("kubectl get --raw /readyz").returncode, every=1)
        common = "--kubeconfig kubeconfig --secure-port 0 --leader-elect=false"
        self.start(f"kube-controller-manager {common} --use-service-account-credentials --controllers {CONTROLLERS} --node-monitor-grace-period 30s")
        # The stand-in binds a volume at once. A scheduler that misses this would try its pod again only after five minutes.
        self.start(f"kube-scheduler {common} --pod-max-in-unschedulable-pods-duration 10s")
        wait_for("the controllers", lambda: self.get("serviceaccounts/default"), every=0.5)
        print(self.run("kubectl version; helm version --short"), flush=True)
        return self

    def __exit__(self, *_):
        for process in self.processes:
            process.kill()
            process.wait()
        for volume in self.folder.glob("disks/*"):
            self.run(f"umount --lazy {volume}")

    def start(self, line: str) -> None:
        with open(self.folder / f"{line.split()[0]}.out", "w") as log:
            self.processes.append(subprocess.Popen(line.split(), cwd=self.folder, env=self.environment, stdout=log, stderr=log))

    def attempt(self, line: str, text: str = "") -> subprocess.CompletedProcess:
        return subprocess.run(["sh", "-ec", line], input=text, cwd=ROOT, env=self.environment, capture_output=True, text=True, timeout=PATIENCE, check=False)

    def run(self, line: str, text: str = "") -> str:
        done = self.attempt(line, text)
        assert done.returncode == 0, f"{line}: {done.stdout}{done.stderr}"
        return done.stdout

    def ask(self, method: str, path: str, body: dict | None = None) -> tuple[int, dict]:
        """A relative path is in the namespace `default`."""
        path = path if path.startswith("/") else f"/api/v1/namespaces/default/{path}"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        request = urllib.request.Request(f"https://{ADDRESS}:6443{path}", body and json.dumps(body).encode(), headers, method=method)
        try:
            with urllib.request.urlopen(request, context=self.tls, timeout=PATIENCE) as answer:
                return answer.status, json.load(answer)
        except urllib.error.HTTPError as error:
            return error.code, json.load(error)

    def get(self, path: str) -> dict:
        """Empty if there is no such object."""
        status, found = self.ask("GET", path)
        return found if status == 200 else {}
