"""What the tests of the chart share."""
import concurrent.futures
import json
import pathlib
import shutil
import tempfile
import time
import unittest

import pytest
from fixtures import images
from fixtures.built import ROOT
from fixtures.patience import wait_for
from guides.reader import Reader, Terminal
from runner import apart

from in_kubernetes import control_plane
from in_kubernetes.kubelet import Kubelet

CHART = "packaging/helm/muster"
IMAGES: dict[str, pathlib.Path] = {}


@pytest.mark.image
@pytest.mark.unbuilt
@pytest.mark.apart(namespaces=apart.MACHINE, environment=control_plane.programs)
class ChartCase(unittest.TestCase):
    release = ""

    def setUp(self):
        control_plane.make_network()
        IMAGES.update({f"localhost/{root.name}": root for root in images.ROOTS.iterdir()})
        self.began = time.monotonic()
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="muster-kubernetes-")))
        self.api = self.enterContext(control_plane.ControlPlane(self.folder))
        self.kubelet = self.enterContext(Kubelet(self.api, IMAGES))

    def reader(self) -> Reader:
        """The reader of a guide, in a folder with the chart. The image has been built."""
        desk = self.folder / "desk"
        shutil.copytree(ROOT / CHART, desk / CHART)
        terminal = self.enterContext(Terminal(["env", "--chdir", str(desk)], self.api.environment | {"IMAGE": "localhost/muster-etcd"}))
        return Reader({"": terminal})

    def tell(self, text: str) -> None:
        print(f"{time.monotonic() - self.began:6.1f} s  {text}", flush=True)

    def until(self, what: str, fact):
        try:
            return wait_for(what, fact, every=1)
        except TimeoutError:
            print(self.api.run("kubectl get pods,pvc -o wide; kubectl get events | tail -n 30"), self.muster("status"), self.muster("log")[-8000:])
            for path in sorted(self.folder.glob("*.log")):
                print(path.name, path.read_text()[-3000:], sep="\n")
            raise

    def muster(self, *words: str) -> str:
        """Runs a command in the manager's pod. Empty if that does not run."""
        pod = self.kubelet.pods.get(f"{self.release}-muster-0")
        return pod.containers["muster"].execute("muster", *words).stdout if pod and pod.containers["muster"].is_running else ""

    def query(self, *words: str) -> dict:
        return json.loads(self.muster(*words, "-o", "json") or "{}")

    def events(self, *kinds: str) -> list[dict]:
        return [event for event in map(json.loads, self.muster("log", "-o", "jsonl").splitlines()) if event["event"] in kinds]

    def uid(self, pod: str) -> str | None:
        return self.api.get(f"pods/{pod}").get("metadata", {}).get("uid")

    def is_settled(self, name: str, size: int) -> bool:
        """Whether the pods of the set are new and ready, and Muster has nothing to do."""
        found = self.api.get(f"/apis/apps/v1/namespaces/default/statefulsets/{name}")
        status = found["status"]
        if status.get("observedGeneration") != found["metadata"]["generation"]:
            return False
        if any(status.get(key) != size for key in ("replicas", "readyReplicas", "updatedReplicas")):
            return False
        members = [node for node in self.query("nodes").get("nodes", []) if node["membership"] not in ("removed", "known")]
        is_calm = all(node["membership"] == "member" and "heldUntil" not in node for node in members)
        return len(members) == size and is_calm and self.evict(f"{name}-0", "?dryRun=All")[0] == 201

    def evict(self, pod: str, query: str = "", **more) -> tuple[int, str]:
        status, answer = self.api.ask("POST", f"pods/{pod}/eviction{query}", {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}, **more})
        return status, answer.get("message", "")

    def evict_three_at_once(self, name: str) -> None:
        self.until("each pod may go", lambda: all(self.evict(f"{name}-{number}", "?dryRun=All")[0] == 201 for number in range(3)))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            answers = sorted(pool.map(self.evict, [f"{name}-{number}" for number in range(3)]))
        self.assertEqual([status for status, _ in answers], [201, 429, 429], answers)
        self.tell(f"one of three evictions is allowed; {answers[1][1]}")
