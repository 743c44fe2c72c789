"""A container from an unpacked image: the first process of its own namespaces, as the user of the pod, on a read-only root."""
import contextlib
import os
import pathlib
import re
import shlex
import ssl
import subprocess
import time
import urllib.request

from in_kubernetes import pod_files

NAMESPACES = ["--mount", "--pid", "--net", "--uts", "--root", "--wd"]


def read(path: pathlib.Path) -> str:
    """Empty if the process has ended."""
    with contextlib.suppress(OSError):
        return path.read_text()
    return ""


class Container:
    def __init__(self, pod, spec: dict, image: pathlib.Path | None):
        """Without an image, it never starts."""
        self.pod, self.spec, self.image = pod, spec, image
        self.process, self.starts, self.is_ready, self.probed, self.failures = None, 0, False, 0.0, 0
        security = pod.spec["securityContext"]
        self.as_user = ["setpriv", f"--reuid={security['runAsUser']}", f"--regid={security['runAsGroup']}", f"--groups={security['fsGroup']}",
                        "--no-new-privs", "--bounding-set=-all"]

    @property
    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    @property
    def first_process(self) -> int | None:
        with contextlib.suppress(OSError, ValueError):
            return int(pathlib.Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text()) if self.is_running else None
        return None

    def runs(self, program: str) -> bool:
        """Whether its first process has such a child, which is neither stopped nor dead."""
        with contextlib.suppress(OSError):
            children = [child for path in pathlib.Path(f"/proc/{self.first_process}/task").iterdir() for child in read(path / "children").split()]
            return any(re.search(rf"\({program}\) [RSD]", read(pathlib.Path(f"/proc/{child}/stat"))) for child in children)
        return False

    def mounts(self):
        """Source, place, and whether it is read-only."""
        yield self.pod.api.folder / "hosts", "/etc/hosts", True
        for mount in sorted(self.spec.get("volumeMounts", []), key=lambda each: each["mountPath"]):
            part = pod_files.expand(mount.get("subPathExpr", mount.get("subPath", "")), self.variables)
            yield self.pod.volumes[mount["name"]] / part, mount["mountPath"].replace("/var/run/", "/run/"), mount.get("readOnly", False)
        yield self.pod.shared_memory, "/dev/shm", False
        for name in ("null", "zero", "random", "urandom"):
            yield pathlib.Path("/dev", name), f"/dev/{name}", False

    def start(self) -> None:
        self.variables = pod_files.variables(self.pod.api, self.pod.object, self.spec)
        root = self.image
        lines = [f"mount --bind {root} {root}", f"mount -t proc proc {root}/proc", f"hostname {self.pod.name}"]
        for source, place, is_read_only in self.mounts():
            target = f"{root}{place}"
            lines.append(f"mkdir -p {target}" if source.is_dir() else f"mkdir -p {os.path.dirname(target)}; touch {target}")
            lines.append(f"mount --bind {'-o ro' if is_read_only else ''} {source} {target}")
        words = [pod_files.expand(word, self.variables) for word in self.spec["command"] + self.spec.get("args", [])]
        lines += [f"mount -o remount,bind,ro {root}", f"exec chroot {root} {shlex.join(self.as_user + words)}"]
        with open(self.pod.api.folder / f"{self.pod.name}.{self.spec['name']}.log", "a") as log:
            self.process = subprocess.Popen([*self.pod.in_network, "unshare", "--pid", "--mount", "--uts", "--fork", "sh", "-ec", "\n".join(lines)],
                                            env=self.variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.starts, self.is_ready = self.starts + 1, False
        self.write_entrance()

    def write_entrance(self) -> None:
        """Writes the script with which the stand-in for `kubectl exec` enters the pod's first container."""
        if self.spec is not self.pod.spec["containers"][0]:
            return
        variables = shlex.join(f"{name}={value}" for name, value in self.variables.items())
        target = f"$(cat /proc/{self.process.pid}/task/{self.process.pid}/children)"
        script = f'exec env -i {variables} nsenter --target {target} {shlex.join(NAMESPACES + self.as_user)} "$@"\n'
        (self.pod.api.folder / f"{self.pod.name}.exec").write_text(script)

    def signal(self, number: int) -> None:
        if process := self.first_process:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, number)

    def execute(self, *words: str, stdin=subprocess.DEVNULL) -> subprocess.CompletedProcess:
        """Like `kubectl exec`."""
        inside = ["nsenter", f"--target={self.first_process}", *NAMESPACES]
        return subprocess.run([*inside, *self.as_user, *words], env=self.variables, stdin=stdin, capture_output=True, text=True, check=False)

    def probe(self) -> None:
        probe = self.spec.get("readinessProbe")
        if not probe or not self.is_running:
            self.is_ready = self.is_running
        elif time.monotonic() - self.probed >= probe["periodSeconds"]:
            self.probed = time.monotonic()
            self.failures = 0 if self.passes(probe) else self.failures + 1
            self.is_ready = self.failures == 0 or (self.is_ready and self.failures < probe["failureThreshold"])

    def passes(self, probe: dict) -> bool:
        if "exec" in probe:
            return self.execute(*probe["exec"]["command"]).returncode == 0
        get = probe["httpGet"]
        url = f"{get['scheme'].lower()}://{self.pod.address}:{get['port']}{get['path']}"
        try:
            with urllib.request.urlopen(url, context=ssl._create_unverified_context(), timeout=probe["timeoutSeconds"]):
                return True
        except OSError:
            return False

    def status(self) -> dict:
        return {"name": self.spec["name"], "image": self.spec["image"], "imageID": "", "ready": self.is_ready, "restartCount": max(0, self.starts - 1),
                "state": {"running": {}} if self.is_running else {"waiting": {"reason": "CrashLoopBackOff" if self.image else "ImagePullBackOff"}}}
