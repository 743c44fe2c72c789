"""Machines that run a real systemd, each in namespaces of its own. They need root.

A machine has its own /etc, /var and /usr/local, which survive a reboot, and sees the programs of this machine read-only. It knows
only the units for D-Bus, polkit and those that a test installs. Its network is a bridge that leads nowhere else.
"""
import contextlib
import os
import pathlib
import shutil
import subprocess
import tempfile
from typing import Self

from fixtures.built import ROOT
from fixtures.patience import PATIENCE, wait_for

UNITS = pathlib.Path("/usr/lib/systemd/system")
SERVICES = ["dbus.service", "dbus.socket", "polkit.service", "etcd.service"]
TARGETS = ["basic", "sysinit", "multi-user", "sockets", "network", "network-online", "shutdown", "local-fs", "paths", "slices",
           "swap", "timers"]
SETTINGS = ["passwd", "group", "nsswitch.conf", "ld.so.cache", "os-release", "alternatives", "dbus-1"]
ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
# The folder that all machines share.
SHARED = "/srv/shared"

# $1 is the folder of the machine, $2 the shared folder, and the rest are further folders with libraries.
BOOT = f"""
own=$1 shared=$2 root=$1/root
shift 2
mount --bind "$root" "$root"
mount -t overlay overlay -o "ro,lowerdir=$own/usr:/usr" "$root/usr"
mount --bind "$own/local" "$root/usr/local"
mount --bind "$own/units" "$root{UNITS}"
mount -t tmpfs -o ro tmpfs "$root/usr/lib/systemd/system-generators"
for folder; do mkdir -p "$root$folder"; mount --bind -o ro "$folder" "$root$folder"; done
mount --bind "$shared" "$root{SHARED}"
mount -t proc proc "$root/proc"
mount --bind -o ro "$root/proc/sys" "$root/proc/sys"
mount -t sysfs -o ro sysfs "$root/sys"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
for folder in run dev; do mount -t tmpfs -o mode=755 tmpfs "$root/$folder"; done
for device in null zero full random urandom; do cp -a "/dev/$device" "$root/dev"; done
mkdir "$root/dev/pts"
mount -t devpts -o newinstance devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
cd "$root"
pivot_root . mnt
umount --lazy /mnt
exec setpriv --bounding-set -sys_boot,-sys_time,-sys_module,-sys_rawio env container=muster-test /usr/lib/systemd/systemd \\
    --unit=multi-user.target
"""


def own_cgroup() -> pathlib.Path | None:
    """The folder of this process in the hierarchy of version 2; None if there is none."""
    mounts = [line.split() for line in pathlib.Path("/proc/self/mounts").read_text().splitlines()]
    top = next((words[1] for words in mounts if words[2] == "cgroup2"), None)
    lines = pathlib.Path("/proc/self/cgroup").read_text().splitlines()
    return top and pathlib.Path(top + next(line[3:] for line in lines if line.startswith("0::")))


def lack() -> str | None:
    """Why no machine can run here; None if one can."""
    if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "--net", "true"], capture_output=True, check=False).returncode:
        return "it needs root with the permission to create namespaces"
    group = own_cgroup()
    return None if group and os.access(group, os.W_OK) else "it needs a writable cgroup of version 2"


class Network:
    """A network namespace, which a process keeps alive."""

    def __init__(self) -> None:
        self.holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if not self.holder.stdout.readline():
            raise OSError("no network namespace can be created")
        self.enter = ["nsenter", f"--net=/proc/{self.holder.pid}/ns/net"]
        self.ip("link set lo up")

    def ip(self, *commands: str) -> None:
        subprocess.run([*self.enter, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True, env=ENVIRONMENT)

    def close(self) -> None:
        self.holder.communicate()


class Machine:
    """A machine with the address 10.0.0.NUMBER."""

    def __init__(self, site: "Site", number: int) -> None:
        self.site, self.address = site, f"10.0.0.{number}"
        self.folder = site.folder / str(number)
        self.root = self.folder / "root"
        self.group = own_cgroup() / f"{site.folder.name}-{number}"
        self.process, self.init = None, None
        self.create_files()
        self.network = Network()
        site.bridge.ip(f"link add port{number} type veth peer name eth0 netns {self.network.holder.pid}",
                       f"link set port{number} master bridge0 up")
        self.network.ip(f"address add {self.address}/24 dev eth0", "link set eth0 up")

    def create_files(self) -> None:
        for name in ("usr/bin", "local/bin", "units/sockets.target.wants"):
            (self.folder / name).mkdir(parents=True)
        for name in ("usr", "proc", "sys", "run", "dev", "mnt", "root", "tmp", "var/tmp", "var/log", "var/lib", SHARED[1:],
                     "etc/systemd/system", "etc/polkit-1/rules.d", "etc/default"):
            (self.root / name).mkdir(parents=True)
        for name in ("bin", "sbin", "lib", "lib64"):
            (self.root / name).symlink_to(f"usr/{name}")
        (self.root / "var/run").symlink_to("/run")
        subprocess.run(["cp", "-a", *(f"/etc/{name}" for name in SETTINGS), self.root / "etc"], check=True)
        for name in SERVICES + [f"{target}.target" for target in TARGETS]:
            shutil.copy(UNITS / name, self.folder / "units")
        (self.folder / "units/sockets.target.wants/dbus.socket").symlink_to("../dbus.socket")
        self.write("/etc/machine-id", os.urandom(16).hex() + "\n")
        self.write("/etc/hosts", "127.0.0.1 localhost\n")
        self.write("/etc/systemd/system/service.d/output.conf", "[Service]\nStandardOutput=append:/var/log/units\n")

    def path(self, path: str) -> pathlib.Path:
        return self.root / path.lstrip("/")

    def write(self, path: str, text: str) -> None:
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.path(path).write_text(text)

    def boot(self) -> None:
        self.group.mkdir()
        # The machine ends with this process.
        namespaces = ["setpriv", "--pdeathsig", "KILL", "unshare", "--cgroup", "--mount", "--pid", "--uts", "--ipc", "--fork",
                      "--kill-child"]
        self.process = subprocess.Popen(
            ["sh", "-ec", 'echo $$ >"$0/cgroup.procs"; exec "$@"', self.group, *self.network.enter, *namespaces,
             "sh", "-ec", BOOT, "boot", self.folder, self.site.shared, *self.site.libraries],
            stdin=subprocess.DEVNULL, env=ENVIRONMENT)
        self.init = wait_for("systemd runs", self.find_init)
        wait_for("the machine has booted", lambda: self.run("systemctl is-active multi-user.target", check=False).returncode == 0)

    def find_init(self) -> int | None:
        if self.process.poll() is not None:
            raise OSError(f"the machine did not boot: {self.process.returncode}")
        for line in self.group.glob("init.scope/cgroup.procs"):
            for number in line.read_text().split():
                with contextlib.suppress(OSError):
                    status = pathlib.Path(f"/proc/{number}/status").read_text()
                    if f"\nPPid:\t{self.process.pid}\n" in status:
                        return int(number)
        return None

    def switch_off(self) -> None:
        """Ends all processes at once, like a power failure."""
        if not self.process:
            return
        self.process.kill()
        self.process.wait()
        self.process, self.init = None, None
        wait_for("all processes have ended", lambda: "populated 0" in (self.group / "cgroup.events").read_text())
        for folder, _, _ in os.walk(self.group, topdown=False):
            os.rmdir(folder)

    def reboot(self) -> None:
        self.switch_off()
        self.boot()

    @property
    def enter(self) -> list[str]:
        """The words before a command that is to run on the machine."""
        return ["nsenter", f"--target={self.init}", "--mount", "--pid", "--net", "--uts", "--ipc"]

    def run(self, script: str, check: bool = True) -> subprocess.CompletedProcess:
        """Runs shell commands as root."""
        done = subprocess.run([*self.enter, "sh", "-ec", script], capture_output=True, text=True, timeout=PATIENCE, env=ENVIRONMENT, check=False)
        if check and done.returncode != 0:
            raise AssertionError(f"{self.address}: {script}: {done.returncode}\n{done.stdout}{done.stderr}")
        return done

    def state(self, unit: str) -> str:
        return self.run(f"systemctl is-active {unit}", check=False).stdout.strip()

    def said(self) -> str:
        log = self.path("/var/log/units")
        return f"== {self.address}\n{log.read_text(errors='replace')[-5000:] if log.exists() else ''}"


class Site:
    """Machines in one network. The end of the context switches them off and deletes their files."""

    def __init__(self, shared: pathlib.Path, program: pathlib.Path) -> None:
        """`shared` is the folder that machines see as SHARED. They get the libraries of `program`."""
        self.shared, self.program = shared, program
        linked = subprocess.run(["ldd", program], capture_output=True, text=True, check=True).stdout.split()
        folders = {pathlib.Path(word).parent for word in linked if word.startswith("/")}
        self.libraries = [folder for folder in folders if not folder.resolve().is_relative_to("/usr")]
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-machines-"))
        self.bridge = Network()
        self.bridge.ip("link add bridge0 type bridge", "link set bridge0 up")
        self.machines: list[Machine] = []

    def new_machine(self, number: int = 0) -> Machine:
        """A machine that is switched off."""
        self.machines.append(Machine(self, number or len(self.machines) + 1))
        return self.machines[-1]

    def machine_with_muster(self, number: int = 0) -> Machine:
        """A running machine with the files of Muster's package."""
        machine, package = self.new_machine(number), self.folder / "package"
        if not package.exists():
            subprocess.run([ROOT / "packaging/install", self.program, package], check=True, capture_output=True)
        shutil.copytree(package, machine.folder, copy_function=os.link, dirs_exist_ok=True)
        shutil.copytree(package / UNITS.relative_to("/"), machine.folder / "units", dirs_exist_ok=True)
        machine.boot()
        machine.run("systemd-sysusers muster.conf; mkdir /etc/muster")
        return machine

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        for machine in self.machines:
            if kind:
                print(machine.said())
            machine.switch_off()
            machine.network.close()
        self.bridge.close()
        shutil.rmtree(self.folder)
