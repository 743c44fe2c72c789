"""Machines for a trial. Each has its own network, processes and file system, so nothing that happens on it reaches the host."""
import contextlib
import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time

import pytest
from fixtures.built import ROOT
from fixtures.neighbours import FILES, Neighbours
from fixtures.patience import wait_for

# Where each machine has the volume with the data of its server.
DATA = "/var/lib/store"
# The address of the trial itself, and so of the clients.
OUTSIDE = "10.91.0.254"
PATH = "/usr/sbin:/usr/bin:/sbin:/bin"
UNSHARE = ["unshare", "--net", "--pid", "--mount-proc", "--fork", "--kill-child"]


def run(line: str) -> None:
    subprocess.run(["sh", "-ec", line], check=True)


def require_namespaces() -> None:
    if os.geteuid() != 0 or not shutil.which("ip") or subprocess.run([*UNSHARE, "true"], capture_output=True, check=False).returncode:
        pytest.skip("it needs root, namespaces and the program ip")


def enter_namespaces() -> None:
    """Runs this program again with its own network, mounts and processes. Nothing outlives it."""
    if os.getpid() == 1:
        run(f"ip link set lo up; ip link add room address 02:00:00:00:00:fe type bridge; ip address add {OUTSIDE}/24 dev room; ip link set room up")
        return
    require_namespaces()
    environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    os.execvpe("unshare", [*UNSHARE, sys.executable, *sys.orig_argv[1:]], environment)


class Disk:
    """A small file system, with files of other programs on it."""

    def __init__(self, room: "Room", copy_of: "Disk | None" = None):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="disk-", dir=room.folder))
        run(f"mount -t tmpfs -o size=1200m,mode=700 disk {self.folder}")
        if copy_of:
            run(f"cp -a --sparse=always {copy_of.folder}/. {self.folder}")
        self.neighbours = Neighbours(self.folder)
        for name in FILES:
            self.neighbours.write(self.folder / name)

    def leave_free(self, megabytes: int) -> None:
        """Shrinks or grows the disk so that this much is free."""
        used = shutil.disk_usage(self.folder).used
        subprocess.run(["mount", "-o", f"remount,size={used + megabytes * 2**20 + 65536}", self.folder], capture_output=True, check=False)


class Machine:
    def __init__(self, room: "Room", name: str, number: int):
        self.room, self.name, self.number, self.address = room, name, number, f"10.91.0.{number}"
        home, self.logs = room.folder / name, room.logs / name
        self.root, self.network = home / "root", home / "network"
        self.disk = Disk(room)
        self.boot_process: subprocess.Popen | None = None
        # Since when no packet of another machine has reached it; None if they do.
        self.cut_off_since: float | None = None
        run(f"""mkdir -p {self.root} {home}/changes {home}/work {self.logs}; touch {self.network}
            mount -t overlay -o lowerdir={room.image}:/,upperdir={home}/changes,workdir={home}/work root {self.root}
            unshare --net={self.network} true
            ip link add {name} type veth peer name eth0 address 02:00:00:00:00:{number:02x} netns {self.network}
            ip link set {name} master room up""")
        self.in_network(f"ip link set lo up; ip address add {self.address}/24 dev eth0; ip link set eth0 up")

    def __str__(self) -> str:
        return self.name

    def in_network(self, line: str) -> None:
        subprocess.run(["nsenter", f"--net={self.network}", "sh", "-ec", line], check=True)

    def write(self, path: str, text: str, mode: int = 0o644) -> None:
        file = self.root / path.lstrip("/")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(mode)

    def install_unit(self, name: str, script: str) -> None:
        self.write(f"/etc/units/{name}", script + "\n")

    def boot(self) -> None:
        root = self.root
        lines = [f"hostname {self.name}", f"mkdir -p {root}{DATA}", f"mount -t proc proc {root}/proc", f"mount -t sysfs -o ro sysfs {root}/sys",
                 *(f"mount -t tmpfs memory {root}/{place}" for place in ("run", "dev")), f"mkdir {root}/dev/shm",
                 *(f"touch {root}/dev/{name}; mount --bind /dev/{name} {root}/dev/{name}" for name in ("null", "zero", "random", "urandom")),
                 f"ln -s /proc/self/fd {root}/dev/fd", f"mount --bind {self.logs} {root}/var/log", f"mount --bind {self.disk.folder} {root}{DATA}",
                 *(f"mkdir -p {root}{folder}; mount --bind -o ro {folder} {root}{folder}" for folder in self.room.shared),
                 f"exec chroot {root} systemctl boot"]
        words = ["nsenter", f"--net={self.network}", "unshare", "--pid", "--mount", "--uts", "--fork", "sh", "-ec", "\n".join(lines)]
        with (self.logs / "boot.log").open("a") as log:
            self.boot_process = subprocess.Popen(words, env={"PATH": PATH}, stdin=subprocess.DEVNULL, stderr=log)
        wait_for(f"{self} boots", lambda: self.processes("sleep"))

    @property
    def first_process(self) -> int | None:
        with contextlib.suppress(OSError, ValueError, AttributeError):
            parent = self.boot_process.pid
            return int(pathlib.Path(f"/proc/{parent}/task/{parent}/children").read_text())
        return None

    def power_off(self) -> None:
        process, first = self.boot_process, self.first_process
        if process and first:
            os.kill(first, signal.SIGKILL)
            process.wait()
        self.boot_process = None

    def processes(self, program: str | None = None) -> dict[int, str]:
        """The state of each process with that name, such as T for a stopped one."""
        found = {}
        with contextlib.suppress(OSError):
            own = os.readlink(f"/proc/{self.first_process}/ns/pid")
            for folder in pathlib.Path("/proc").glob("[0-9]*"):
                with contextlib.suppress(OSError):
                    name, _, rest = (folder / "stat").read_text().partition("(")[2].rpartition(") ")
                    if program in (None, name) and rest[0] != "Z" and os.readlink(folder / "ns/pid") == own:
                        found[int(folder.name)] = rest[0]
        return found

    def runs(self, program: str) -> bool:
        """Whether it has such a process that is not frozen."""
        return any(state != "T" for state in self.processes(program).values())

    def signal(self, program: str | None, number: int) -> None:
        for process in self.processes(program):
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, number)

    def execute(self, words: list[str], seconds: float = 90, given: str = "") -> subprocess.CompletedProcess:
        """Runs a command on the machine. It fails if the machine is off, or if the time is over."""
        inside = ["nsenter", f"--target={self.first_process}", "--mount", "--pid", "--net", "--uts", "--root", "--wd"]
        return subprocess.run([*inside, "timeout", "--signal=KILL", str(seconds), *words], env={"PATH": PATH, "HOME": "/etc/muster", "LANG": "C.UTF-8"},
                              input=given, capture_output=True, text=True, check=False)

    def shell(self, line: str) -> subprocess.CompletedProcess:
        return self.execute(["sh", "-c", line])

    def throttle(self, rate: str | None) -> None:
        """Limits what the machine receives."""
        run(f"tc qdisc replace dev {self.name} root " + (f"tbf rate {rate} burst 64kb latency 300ms" if rate else "pfifo"))


class Room:
    """The machines of one trial, and the network between them."""

    def __init__(self, muster: pathlib.Path, packaging: pathlib.Path, folder: pathlib.Path, logs: pathlib.Path):
        self.folder, self.logs, self.image = folder, logs, folder / "image"
        self.machines: list[Machine] = []
        # Folders of the host that the machines read, and that may be on another file system than its root.
        self.shared: list[pathlib.Path] = []
        # How many faults drop the packets from one machine to another.
        self.cuts: dict[tuple[Machine, Machine], int] = {}
        # Since when they have been dropped, by the names of the two machines.
        self.cut_since: dict[tuple[str, str], float] = {}
        run(f"""mount -t tmpfs room {folder}
            {shlex.quote(str(packaging / 'install'))} {shlex.quote(str(muster))} {self.image}
            install -D -m 755 {shlex.quote(str(ROOT / 'Tests/Python/trial/systemctl'))} {self.image}/usr/bin/systemctl""")
        # Five agents run their hooks all the time. Compiled modules save a third of that processor time.
        run(f"/usr/bin/python3 -m compileall -q --invalidation-mode checked-hash {self.image}/usr/share/muster")

    def add(self, name: str) -> Machine:
        self.machines.append(Machine(self, name, len(self.machines) + 1))
        hosts = "127.0.0.1 localhost\n" + "".join(f"{each.address} {each.name}\n" for each in self.machines)
        for each in self.machines:
            each.write("/etc/hosts", hosts)
        return self.machines[-1]

    @contextlib.contextmanager
    def partition(self, one: Machine, others: list[Machine], is_complete: bool):
        """Packets between them go to a hardware address that nobody has, so they vanish without an error."""
        pairs = [pair for other in others for pair in ((one, other), (other, one))]
        for sender, receiver in pairs:
            self.cuts[sender, receiver] = self.cuts.get((sender, receiver), 0) + 1
            sender.in_network(f"ip neighbour replace {receiver.address} lladdr 02:00:00:00:ff:ff nud permanent dev eth0")
            self.cut_since.setdefault((sender.name, receiver.name), time.monotonic())
        one.cut_off_since = time.monotonic() if is_complete else None
        try:
            yield
        finally:
            one.cut_off_since = None
            for sender, receiver in pairs:
                self.cuts[sender, receiver] -= 1
                if not self.cuts[sender, receiver]:
                    self.cut_since.pop((sender.name, receiver.name), None)
                    sender.in_network(f"ip neighbour delete {receiver.address} dev eth0 2>/dev/null || true")
