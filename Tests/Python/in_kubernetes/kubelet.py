"""A stand-in for the kubelets, the volumes, DNS and the proxy of a cluster. The real kubelet would change settings of this machine."""
import dataclasses
import itertools
import os
import pathlib
import signal
import subprocess
import threading
import time

from fixtures.patience import wait_for

from in_kubernetes import pod_files
from in_kubernetes.container import Container
from in_kubernetes.control_plane import ControlPlane


@dataclasses.dataclass
class Machine:
    # Its processes have ended, and its kubelet says nothing.
    is_dead: bool = False
    # Its kubelet neither stops nor reports pods, and their processes go on.
    hangs: bool = False


class Pod(threading.Thread):
    """Each pod has a network namespace with a new address."""

    def __init__(self, api: ControlPlane, pod: dict, number: int, images: dict[str, pathlib.Path], machine: Machine, write_names):
        super().__init__(daemon=True)
        self.has_name, self.write_names = True, write_names
        self.machine, self.refreshed = machine, time.monotonic()
        self.api, self.object, self.spec, self.name = api, pod, pod["spec"], pod["metadata"]["name"]
        self.address, self.is_gone, self.reported = f"10.90.1.{number}", False, None
        self.volumes = {each["name"]: pod_files.volume(api, pod, each, api.folder / f"pod-{number}") for each in self.spec["volumes"]}
        self.shared_memory = pod_files.volume(api, pod, {"name": ".shm", "emptyDir": {}}, api.folder / f"pod-{number}")
        self.containers = {each["name"]: Container(self, each, images.get(each["image"])) for each in self.spec["containers"]}
        self.pause = subprocess.Popen(["unshare", "--net", "sleep", "infinity"])
        wait_for("the network", lambda: os.readlink(f"/proc/{self.pause.pid}/ns/net") != os.readlink("/proc/self/ns/net"), every=0.01)
        self.in_network, self.link = ["nsenter", f"--target={self.pause.pid}", "--net"], f"pod{number}"
        self.connect()

    def connect(self) -> None:
        """The only pod of a service gets the address of the service, too, with the same hardware address each time."""
        addresses, hardware = [self.address], ""
        for service in self.api.get("services")["items"]:
            if f"{service['metadata']['name']}-0" == self.name and self.name.endswith("-muster-0"):
                addresses.append(service["spec"]["clusterIP"])
                hardware = "address 02:00:00:00:00:02"
        outside = f"link add {self.link} type veth peer name eth0 {hardware} netns {self.pause.pid}\nlink set {self.link} master pods up\n"
        inside = "".join(f"address add {address}/16 dev eth0\n" for address in addresses) + "link set lo up\nlink set eth0 up\n"
        subprocess.run(["ip", "-batch", "-"], input=outside, text=True, check=True)
        subprocess.run([*self.in_network, "ip", "-batch", "-"], input=inside, text=True, check=True)

    def run(self) -> None:
        containers = self.containers.values()
        while not self.is_gone and not self.machine.is_dead and (self.machine.hangs or "deletionTimestamp" not in self.object["metadata"]):
            if not self.machine.hangs:
                self.look_after(containers)
            time.sleep(0.5)
        self.is_gone |= self.machine.is_dead
        for container in containers if not self.is_gone else []:
            time.sleep(container.spec.get("lifecycle", {}).get("preStop", {}).get("sleep", {}).get("seconds", 0))
            container.signal(signal.SIGKILL if self.is_gone else signal.SIGTERM)
        limit = time.monotonic() + self.spec["terminationGracePeriodSeconds"]
        while any(container.is_running for container in containers):
            if self.is_gone or time.monotonic() > limit:
                self.kill()
            time.sleep(0.1)
        if not self.machine.is_dead:
            # A connection to an address that nobody has waits for seconds. RabbitMQ 3.10 can hang if its peer returns meanwhile.
            self.has_name = False
            self.write_names()
        subprocess.run(["ip", "link", "delete", self.link], check=True)
        self.pause.kill()
        self.pause.wait()
        if not self.machine.is_dead:
            self.api.ask("DELETE", f"pods/{self.name}", {"gracePeriodSeconds": 0, "preconditions": {"uid": self.object["metadata"]["uid"]}})

    def look_after(self, containers) -> None:
        for container in containers:
            if container.image and not container.is_running:
                time.sleep(min(container.starts, 5))
                container.start()
            container.probe()
        self.report()
        if time.monotonic() - self.refreshed > 10:
            self.refreshed = time.monotonic()
            for each in self.spec["volumes"]:
                if "secret" in each:
                    pod_files.project_secret(self.api, each["secret"], self.volumes[each["name"]], self.spec["securityContext"].get("fsGroup", 0))

    def kill(self) -> None:
        for container in self.containers.values():
            container.signal(signal.SIGKILL)

    def report(self) -> None:
        states = [container.status() for container in self.containers.values()]
        if states != self.reported:
            self.reported = states
            ready = {"type": "Ready", "status": str(all(each["ready"] for each in states)), "lastTransitionTime": time.strftime("%FT%TZ", time.gmtime())}
            phase = "Running" if all(container.starts for container in self.containers.values()) else "Pending"
            status = {"phase": phase, "podIP": self.address, "podIPs": [{"ip": self.address}], "conditions": [ready], "containerStatuses": states}
            self.api.ask("PATCH", f"pods/{self.name}/status", {"metadata": {"uid": self.object["metadata"]["uid"]}, "status": status})


class Kubelet(threading.Thread):
    def __init__(self, api: ControlPlane, images: dict[str, pathlib.Path]):
        super().__init__(daemon=True)
        self.api, self.images, self.pods, self.numbers, self.is_over = api, images, {}, itertools.count(1), threading.Event()
        self.machines = {f"w{number}": Machine() for number in range(6)}
        self.names_lock = threading.Lock()
        (api.folder / "hosts").touch()

    def __enter__(self):
        room = {"cpu": "8", "memory": "8Gi", "pods": "20"}
        for name in self.machines:
            self.api.ask("POST", "/api/v1/nodes", {"metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
                                                   "status": {"capacity": room, "allocatable": room, "conditions": [{"type": "Ready", "status": "True"}]}})
        self.start()
        self.heart = threading.Thread(target=self.beat, daemon=True)
        self.heart.start()
        return self

    def __exit__(self, *_):
        self.is_over.set()
        self.join()
        self.heart.join()
        for pod in self.pods.values():
            pod.is_gone = True
        for pod in self.pods.values():
            pod.join()

    def run(self) -> None:
        while not self.is_over.wait(0.5):
            self.provide_volumes()
            wanted = {pod["metadata"]["name"]: pod for pod in self.api.get("pods")["items"] if "nodeName" in pod["spec"]}
            for name, pod in list(self.pods.items()):
                if name in wanted and wanted[name]["metadata"]["uid"] == pod.object["metadata"]["uid"]:
                    pod.object = wanted[name]
                else:
                    pod.is_gone = True
                    self.pods.pop(name).join()
            for name in wanted.keys() - self.pods.keys():
                if not (machine := self.machines[wanted[name]["spec"]["nodeName"]]).is_dead:
                    self.pods[name] = Pod(self.api, wanted[name], next(self.numbers), self.images, machine, self.write_names)
                    self.write_names()
                    self.pods[name].start()

    def beat(self) -> None:
        while not self.is_over.wait(4):
            ready = {"type": "Ready", "status": "True", "lastHeartbeatTime": time.strftime("%FT%TZ", time.gmtime())}
            for name, machine in self.machines.items():
                if not machine.is_dead:
                    self.api.ask("PATCH", f"/api/v1/nodes/{name}/status", {"status": {"conditions": [ready]}})

    def provide_volumes(self) -> None:
        for claim in self.api.get("persistentvolumeclaims")["items"]:
            if "volumeName" not in claim["spec"]:
                owner = {key: claim["metadata"][key] for key in ("namespace", "name", "uid")}
                self.api.ask("POST", "/api/v1/persistentvolumes", {"metadata": {"name": owner["uid"]}, "spec": {
                    "capacity": {"storage": "100Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/unused"}, "claimRef": owner}})

    def write_names(self) -> None:
        with self.names_lock:
            names = {pod.address: f"{pod.name}.{pod.spec['subdomain']}" for pod in list(self.pods.values()) if pod.has_name}
            names |= {each["spec"]["clusterIP"]: each["metadata"]["name"] for each in self.api.get("services")["items"] if each["spec"]["clusterIP"] != "None"}
            lines = [f"{address} {name}.default.svc.cluster.local {name}.default.svc {name}.default {name.split('.')[0]}" for address, name in names.items()]
            # Pods have the file mounted, and never see it empty.
            with open(self.api.folder / "hosts", "r+") as hosts:
                hosts.write("\n".join(["127.0.0.1 localhost", *lines]).ljust(4096, "\n"))
