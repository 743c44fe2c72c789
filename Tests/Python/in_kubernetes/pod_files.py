"""The volumes and variables of a pod, as a kubelet prepares them."""
import base64
import os
import pathlib
import re
import time

from in_kubernetes.control_plane import ADDRESS, ControlPlane


def expand(text: str, variables: dict[str, str]) -> str:
    return re.sub(r"\$\((\w+)\)", lambda found: variables.get(found[1], found[0]), text)


def variables(api: ControlPlane, pod: dict, container: dict) -> dict[str, str]:
    found = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/", "KUBERNETES_SERVICE_HOST": ADDRESS, "KUBERNETES_SERVICE_PORT": "6443"}
    for each in container.get("env", []):
        match each.get("valueFrom"):
            case None:
                found[each["name"]] = expand(each["value"], found)
            case {"fieldRef": {"fieldPath": "metadata.name"}}:
                found[each["name"]] = pod["metadata"]["name"]
            case {"configMapKeyRef": {"name": name, "key": key, "optional": True}}:
                if value := api.get(f"configmaps/{name}").get("data", {}).get(key):
                    found[each["name"]] = value
            case other:
                raise NotImplementedError(other)
    return found


def volume(api: ControlPlane, pod: dict, source: dict, own: pathlib.Path) -> pathlib.Path:
    """Volumes belong to root. Only `fsGroup` lets the pod use them."""
    group = pod["spec"]["securityContext"].get("fsGroup", 0)
    folder = own / "volumes" / source["name"]
    match source:
        case {"persistentVolumeClaim": {"claimName": claim}}:
            folder = api.folder / "disks" / api.get(f"persistentvolumeclaims/{claim}")["metadata"]["uid"]
            if not folder.exists():
                # A file system of its own, so that it can be full.
                folder.mkdir(parents=True)
                api.run(f"mount -t tmpfs -o size=1g volume {folder}")
                (folder / "lost+found").mkdir(0o700)
        case {"emptyDir": _}:
            folder.mkdir(parents=True)
        case {"secret": secret}:
            project_secret(api, secret, folder, group)
        case {"projected": _}:
            _, made = api.ask("POST", f"serviceaccounts/{pod['spec']['serviceAccountName']}/token", {"spec": {"expirationSeconds": 7200}})
            project({"token": made["status"]["token"].encode(), "namespace": b"default", "ca.crt": (api.folder / "ca.crt").read_bytes()}, folder, 0o640, group)
        case other:
            raise NotImplementedError(other)
    os.chown(folder, 0, group)
    folder.chmod(0o2775)
    return folder


def project_secret(api: ControlPlane, secret: dict, folder: pathlib.Path, group: int) -> None:
    encoded = api.get(f"secrets/{secret['secretName']}").get("data", {})
    files = {key: base64.b64decode(value) for key, value in encoded.items()}
    if not folder.exists() or files != {path.name: path.read_bytes() for path in (folder / "..data").iterdir()}:
        project(files, folder, secret["defaultMode"], group)


def project(files: dict[str, bytes], folder: pathlib.Path, mode: int, group: int) -> None:
    """Each file is a link through the link `..data`, so all change at once."""
    version = folder / f"..{time.time_ns()}"
    version.mkdir(parents=True)
    for name, content in files.items():
        (version / name).write_bytes(content)
        (version / name).chmod(mode)
        os.chown(version / name, 0, group)
    (folder / "..next").symlink_to(version.name)
    (folder / "..next").rename(folder / "..data")
    for name in files:
        if not (folder / name).is_symlink():
            (folder / name).symlink_to(f"..data/{name}")
