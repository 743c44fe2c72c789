"""Installs the chart as tools do that only render it, while a client writes."""
import base64
import json
import pathlib
import subprocess

import pytest
import yaml

from in_kubernetes import control_plane
from in_kubernetes.chart_case import CHART, IMAGES
from in_kubernetes.etcd_case import QUICK, EtcdCase

RENDER = f"helm template kv {CHART} --set image=localhost/muster-etcd"
APPLY = "| kubectl apply --server-side -f -"
NAMED = "--set access.existingSecret=kv-seed,access.tlsSecret=kv-gate"
USUAL = ("--set networkPolicy.enabled=true,etcd.priorityClassName=high,manager.priorityClassName=high,"
         "etcd.podLabels.team=a,manager.podLabels.team=a,etcd.podAnnotations.note=b,manager.podAnnotations.note=b")


@pytest.mark.step("kubernetes-rendering", "kubernetes")
class RenderingTests(EtcdCase):
    def secrets(self):
        return [self.api.get(f"secrets/kv-muster-{name}").get("data") for name in ("access", "agents")]

    def test_the_manager_makes_the_secrets_once(self):
        self.assertEqual(self.api.run(RENDER), self.api.run(RENDER))
        self.install(APPLY, RENDER)
        with self.watched():
            self.render_again()
            self.use_a_secret_with_slashes()
            self.name_the_secrets()
            self.ask_for_a_policy_that_is_refused()

    def render_again(self):
        before = self.secrets(), self.uids(), self.uid("kv-muster-0")
        self.api.run(f"{RENDER} {QUICK} {APPLY}")
        self.assertEqual(self.api.run(f"{RENDER} {QUICK} | kubectl diff --server-side -f -"), "")
        self.assertEqual((self.secrets(), self.uids(), self.uid("kv-muster-0")), before)
        self.api.run(f"{RENDER} {QUICK} --show-only templates/access.yaml | kubectl replace -f -")
        self.until("the replaced Secrets are filled again", lambda: self.secrets() == before[0])
        self.evict_three_at_once("kv-etcd")
        self.settle("the gate works after the chart was rendered again")

    def use_a_secret_with_slashes(self):
        secret = "0123456789/abcdef/0123456789"
        self.api.ask("PATCH", "secrets/kv-muster-access", {"data": {"gate": base64.b64encode(secret.encode()).decode()}})
        self.api.run("kubectl delete pod kv-muster-0")
        self.until("the gate answers", lambda: not self.api.attempt("kubectl delete pod kv-etcd-0 --dry-run=server").returncode)
        self.assertIn(f"/admit/{secret}", self.api.run("kubectl get validatingwebhookconfigurations -o yaml"))

    def name_the_secrets(self):
        tls, before = self.folder / "gate-tls", self.uids()
        control_plane.certificate(tls, "DNS:kv-muster.default.svc")
        self.api.run(f"""cd {tls}; kubectl create secret generic kv-gate --from-file=ca.crt --from-file=tls.crt --from-file=tls.key
            kubectl create secret generic kv-seed --from-literal=seed=$(openssl rand -hex 32); kubectl create priorityclass high --value=1000""")
        self.api.run(f"{RENDER} {QUICK} {NAMED} {APPLY}")
        self.until("the agents get the authority", lambda: base64.b64decode(self.secrets()[1]["authority"]) == (tls / "ca.crt").read_bytes())
        self.until("a new permit", lambda: "done after" in self.muster("permit", "kv-etcd-0", "--for", "5s"))
        self.settle("the agents use the named secrets")
        self.assertEqual(self.uids(), before)
        self.api.run(f"{RENDER} {QUICK} {NAMED} {USUAL} {APPLY}")
        self.settle("the pods have labels, annotations and a priority")
        for pod in self.api.get("pods")["items"]:
            self.assertEqual((pod["metadata"]["labels"]["team"], pod["metadata"]["annotations"]["note"], pod["spec"]["priority"]), ("a", "b", 1000))
        self.assertEqual(len(self.api.run("kubectl get networkpolicies -o name").split()), 2)

    def ask_for_a_policy_that_is_refused(self):
        manager = self.kubelet.pods["kv-muster-0"]
        self.api.run(f"{RENDER} {QUICK} {NAMED} {USUAL} --set-string 'manager.settings.gate-policy[0]=removal-delay=1s' {APPLY}")
        self.until("the manager has started again", lambda: self.kubelet.pods.get("kv-muster-0", manager) is not manager)
        self.until("status names it", lambda: "the policy of kv-etcd is not accepted" in self.muster("status", "-o", "json"))

    def test_the_switches_add_and_take_away_objects(self):
        def kinds(values):
            return [each["kind"] for each in yaml.safe_load_all(self.api.run(f"{RENDER} --set {values}")) if each]

        self.assertEqual(kinds("monitoring.enabled=true,etcd.tlsSecret=kv-tls").count("ServiceMonitor"), 2)
        self.assertEqual([kind for kind in kinds("gate.enabled=false") if kind.startswith(("Validating", "Cluster"))], [])
        self.assertNotIn("PodDisruptionBudget", kinds("etcd.budget=false"))
        self.api.run(f"helm install kv {CHART} --set image=localhost/missing,gate.enabled=false,etcd.size=7")
        self.assertIn("in two steps", self.api.attempt(f"helm upgrade kv {CHART} --reuse-values --set etcd.size=3").stderr)

    def test_helm_refuses_the_values_that_muster_refuses(self):
        for value in ("etcd.settings.hook-limit=soon", "etcd.settings.role=leader", "manager.settings.allow-requests=maybe", "etcd.policy.leese=10s"):
            self.assertIn(value.rpartition(".")[2].partition("=")[0], self.api.attempt(f"helm install kv {CHART} --set image=any,{value}").stderr)
        program = [IMAGES["localhost/muster-etcd"] / "usr/bin/muster", "--log", f"sqlite:{self.folder}/policies.db"]
        manager = self.enterContext(subprocess.Popen([*program, "manager"], stderr=subprocess.DEVNULL))
        self.addCleanup(manager.terminate)
        self.until("the log exists", lambda: not subprocess.run([*program, "managers"], capture_output=True, check=False).returncode)
        verdicts = set()
        for number, (name, value) in enumerate(self.policies()):
            by_muster = subprocess.run([*program, "configure", "--cluster", f"c{number}", f"--{name}", value], capture_output=True, text=True, check=False)
            by_helm = self.api.attempt(f"{RENDER} --set 'etcd.policy.{name}={value}'")
            is_refused = "etcd.policy:" in by_helm.stderr
            self.assertEqual(is_refused, bool(by_muster.returncode), f"{name}={value}: {by_helm.stderr}{by_muster.stdout}{by_muster.stderr}")
            verdicts.add(is_refused)
        self.assertEqual(verdicts, {True, False})

    def policies(self):
        """Each count and time at zero and very high, and the values on both sides of each limit."""
        schema = json.loads(pathlib.Path(CHART, "values.schema.json").read_text())["properties"]["etcd"]["properties"]["policy"]["properties"]
        extremes = {"#/definitions/count": ("0", "101"), "#/definitions/time": ("0", "1h")}
        yield from ((name, value) for name, form in schema.items() for value in extremes.get(form.get("$ref"), ()))
        limits = {"voters-min": "7 8", "voters-max": "2 3 99 100", "replicas": "7 8", "disk-use-max": "100", "heartbeat-interval": "5s 5001ms",
                  "lease": "5999ms 6s 1m40s 101s", "removal-delay": "59s 1m", "observation-interval": "5s 6s", "observation-age-max": "1s 2s",
                  "backoff-min": "60s 61s", "backoff-max": "999ms 1s"}
        yield from ((name, value) for name, values in limits.items() for value in values.split())
