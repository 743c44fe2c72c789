"""Tests packaging/: the installed files, completions, manual pages, systemd units, and messages to systemd."""
import contextlib
import functools
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import sqlite3
import subprocess
import tempfile
import unittest

import pytest
from fixtures.patience import PATIENCE, closed_port, wait_for
from fixtures.built import MUSTER
from guides.books import both_books

pytestmark = [pytest.mark.step("packaging", "program"), pytest.mark.reads("docs/*guides/alerts.md", "CHANGELOG.md")]

ROOT = pathlib.Path(__file__).resolve().parents[3]
UNITS = ["muster-manager.service", "muster-agent@.service", "muster-serve.service"]


def run(*words, **options):
    return subprocess.run(words, capture_output=True, text=True, timeout=PATIENCE, **options)


@functools.cache
def installed():
    """A temporary directory with the installed files, for all tests."""
    folder = tempfile.TemporaryDirectory(prefix="muster-installed-")
    unittest.addModuleCleanup(folder.cleanup)
    unittest.addModuleCleanup(installed.cache_clear)
    done = run(ROOT / "packaging/install", MUSTER, folder.name)
    if done.returncode:
        raise AssertionError(done.stderr)
    return folder.name


class Folder:
    """A temporary directory. `root` contains hard links to the installed files, which a test must not change."""

    def __enter__(self):
        self.path = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        self.root = self.path / "root"
        shutil.copytree(installed(), self.root, copy_function=os.link)
        self.environment = {**os.environ, "MUSTER_LOG": f"sqlite:{self.path}/muster.db",
                            "PATH": f"{self.root}/usr/bin:{os.environ['PATH']}"}
        return self

    def __exit__(self, *_):
        shutil.rmtree(self.path)


# Typed text, and some of the completions of its last word.
OFFERS = [("muster manag", {"manager"}), ("muster agent --etcd-p", {"--etcd-peer", "--etcd-password-file"}),
          ("muster completion ", {"bash", "zsh", "fish"}), ("muster node ", {"n-one"}), ("muster why n-", {"n-one"})]
# Runs zsh in a terminal. Arguments: the directory with the completions, a file for the result, and the typed text.
ZSH = """
zmodload zsh/zpty
# Who asks only for what would match adds nothing.
begin='
fpath=('$1' $fpath)
autoload -Uz compinit; compinit -u -D
compadd () {
    if [[ ${@[1,(i)(-|--)]} == *-(O|A|D)\\ * ]]; then builtin compadd "$@"; return; fi
    typeset -a found
    builtin compadd -A found "$@"
    (( $#found )) && print -rl -- $found >>'$2'
    builtin compadd "$@"
}
'
zpty shell zsh -f -i
zpty -w shell $begin
# What is typed before it reads would be lost.
zpty -w shell "print rea''dy"
zpty -r shell shown '*ready*'
zpty -w -n shell $3$'\t'
# What it shows is read until its end, which comes with ours.
while zpty -r shell shown; do :; done
"""


class Known:
    """A log with one known node. Use it as a context."""

    def __init__(self, folder):
        self.folder = folder

    def __enter__(self):
        environment = self.folder.environment
        run(MUSTER, "topics", "create", env=environment)
        self.manager = subprocess.Popen([MUSTER, "manager"], env=environment, stderr=subprocess.DEVNULL)
        try:
            said = run(MUSTER, "publish", "node-up", "--cluster", "orders", "--node", "n-one", "--store", "0" * 31 + "1",
                       "--group-on", "id=g1", env=environment)
            if said.returncode:
                raise AssertionError(said.stderr)
            wait_for("the node is known", lambda: run(MUSTER, "nodes", "-o", "name", env=environment).stdout == "n-one\n")
        except BaseException:
            self.__exit__()
            raise

    def __exit__(self, *_):
        self.manager.terminate()
        self.manager.wait(timeout=PATIENCE)


class InstallTests(unittest.TestCase):
    def test_everything_lies_where_it_is_looked_for_and_nothing_else(self):
        with Folder() as folder:
            files = {str(path.relative_to(folder.root)) for path in folder.root.rglob("*") if path.is_file()}
            pages = {name for name in files if name.startswith("usr/share/man/")}
            self.assertEqual(files - pages, {
                "usr/bin/muster", "usr/share/bash-completion/completions/muster", "usr/share/zsh/vendor-completions/_muster",
                "usr/share/fish/vendor_completions.d/muster.fish", "usr/lib/sysusers.d/muster.conf",
                "usr/share/muster/muster-alerts.yaml", "usr/share/muster/muster-dashboard.json", "usr/share/muster/nginx.conf",
                "usr/share/muster/nginx-log.conf",
                "usr/share/muster/Caddyfile", "usr/share/muster/alerts.md", "usr/libexec/muster/keep-agent-data",
                "usr/libexec/muster/spare-servers", "usr/libexec/muster/muster-demo",
                "usr/lib/systemd/system/muster-server@.service", "usr/share/muster/hooks/muster-server.rules",
                *(f"usr/share/muster/{path.relative_to(ROOT / 'packaging')}" for engine in ("etcd", "rabbitmq", "nats", "zookeeper")
                  for path in (ROOT / "packaging/hooks" / engine).rglob("*") if path.is_file() and path.suffix != ".pyc"),
                *(f"usr/lib/systemd/system/{unit}" for unit in UNITS)})
            for page in ("man1/muster.1", "man1/muster-manager.1", "man1/muster-agent.1", "man5/muster.yaml.5"):
                self.assertIn(f"usr/share/man/{page}", pages)
            commands = re.findall(r"(?m)^### `muster (.*)`$", both_books("reference/commands.md"))
            self.assertGreater(len(commands), 40)
            for command in commands:
                self.assertIn(f"usr/share/man/man1/muster-{command.replace(' ', '-')}.1", pages)
            hooks = ("default", "checkStart", "checkStop", "guardUnit", "mayStart", "prepareNode", "startMember", "stopMember")
            for path in folder.root.rglob("*"):
                if path.is_file():
                    is_program = str(path.relative_to(folder.root)).startswith(("usr/bin/", "usr/libexec/")) or path.name in hooks
                    self.assertEqual(path.stat().st_mode & 0o777, 0o755 if is_program else 0o644, path)

    def test_the_installed_alerts_link_to_the_installed_runbook(self):
        with Folder() as folder:
            links = re.findall(r"runbook_url: file://(/\S+)#(\S+)", (folder.root / "usr/share/muster/muster-alerts.yaml").read_text())
            self.assertGreater(len(links), 10)
            for place, section in links:
                titles = re.findall(r"(?m)^## (\S+)$", (folder.root / place[1:]).read_text())
                self.assertIn(section, [title.lower() for title in titles])

    def test_every_page_is_read_without_a_warning(self):
        with Folder() as folder:
            pages = sorted((folder.root / "usr/share/man").rglob("*.[15]"))
            self.assertGreater(len(pages), 40)
            for page in pages:
                done = run("groff", "-ww", "-man", "-Tutf8", page)
                self.assertEqual((done.returncode, done.stderr), (0, ""), page.name)
                self.assertIn("muster", done.stdout)

    def test_a_real_bash_completes_from_what_is_installed(self):
        with Folder() as folder, Known(folder):
            script = folder.root / "usr/share/bash-completion/completions/muster"
            self.assertEqual(run("bash", "-n", script).returncode, 0)
            for line, wanted in OFFERS:
                self.assertLessEqual(wanted, self.bash(folder, script, line), line)

    def bash(self, folder, script, line):
        """The completions that bash offers for the last word."""
        words = " ".join(f"'{word}'" for word in line.split(" "))
        driver = f"""
            source {script}
            function_of=$(complete -p muster | sed -n 's/.*-F \\([^ ]*\\) .*/\\1/p')
            COMP_WORDS=({words}); COMP_CWORD=$((${{#COMP_WORDS[@]}} - 1)); COMP_LINE="{line}"; COMP_POINT=${{#COMP_LINE}}
            "$function_of" muster
            printf '%s\\n' "${{COMPREPLY[@]}}"
        """
        done = run("bash", "--noprofile", "--norc", "-c", driver, env=folder.environment)
        self.assertEqual(done.stderr, "")
        return {word.strip() for word in done.stdout.splitlines()}

    @unittest.skipUnless(shutil.which("fish"), "there is no fish here")
    def test_a_real_fish_completes_from_what_is_installed(self):
        with Folder() as folder, Known(folder):
            script = folder.root / "usr/share/fish/vendor_completions.d/muster.fish"
            self.assertEqual(run("fish", "--no-execute", script).returncode, 0)
            for line, wanted in OFFERS:
                done = run("fish", "--no-config", "-c", f"source {script}; complete -C '{line}'", env=folder.environment)
                self.assertEqual(done.stderr, "")
                self.assertLessEqual(wanted, {word.split("\t")[0] for word in done.stdout.splitlines()}, line)

    @unittest.skipUnless(shutil.which("zsh"), "there is no zsh here")
    def test_a_real_zsh_completes_from_what_is_installed(self):
        with Folder() as folder, Known(folder):
            script = folder.root / "usr/share/zsh/vendor-completions/_muster"
            self.assertEqual(run("zsh", "-n", script).returncode, 0)
            driver = folder.path / "driver.zsh"
            driver.write_text(ZSH)
            for number, (line, wanted) in enumerate(OFFERS):
                offers = folder.path / f"offers-{number}"
                offers.touch()
                shell = subprocess.Popen(["zsh", "-f", driver, script.parent, offers, line], env=folder.environment,
                                         stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
                try:
                    wait_for(f"{line}: {wanted}", lambda: wanted <= set(offers.read_text().split("\n")))
                finally:
                    shell.terminate()
                    shell.wait(timeout=PATIENCE)


# Runs a program that cannot see /proc/sys.
SANDBOX = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c",
           'mount -t proc -o subset=pid proc /proc && test ! -e /proc/sys && exec "$0" "$@"']


class UnitTests(unittest.TestCase):
    def text(self, unit):
        return (ROOT / "packaging/systemd" / unit).read_text()

    def test_systemd_takes_the_units_and_finds_them_hardened(self):
        with Folder() as folder:
            for unit, instance, most in [(UNITS[0], UNITS[0], 20), (UNITS[1], "muster-agent@n1.service", 30), (UNITS[2], UNITS[2], 20)]:
                path = folder.path / instance
                # The program is in the temporary directory, not in /usr/bin.
                path.write_text(self.text(unit).replace("/usr/bin/muster", str(folder.root / "usr/bin/muster")))
                done = run("systemd-analyze", "verify", "--man=no", "--recursive-errors=no", path)
                self.assertEqual((done.returncode, done.stdout + done.stderr), (0, ""), unit)
                done = run("systemd-analyze", "security", "--offline=true", f"--threshold={most}", "--no-pager", path)
                self.assertEqual(done.returncode, 0, done.stdout[-400:])

    def test_the_data_of_agents_is_outside_the_directory_that_systemd_gives_to_the_manager(self):
        places = {unit: re.findall(r"(?m)^(?:StateDirectory=|WorkingDirectory=/var/lib/)(.*)$", self.text(unit)) for unit in UNITS}
        self.assertEqual(places, {UNITS[0]: ["muster"] * 2, UNITS[1]: ["muster-agent/%i"] * 2, UNITS[2]: ["muster"] * 2})
        # An agent of an earlier release continues in its directory.
        self.assertIn("\nReadWritePaths=-/var/lib/muster/%i\n", self.text(UNITS[1]))
        with Folder() as folder:
            for path in ("etc/muster/agent-old.yaml", "etc/muster/agent-new.yaml", "etc/muster/muster.yaml", "var/lib/muster/old/muster-node",
                         "var/lib/muster/dev/file"):
                (folder.root / path).parent.mkdir(parents=True, exist_ok=True)
                (folder.root / path).touch()
            for _ in range(2):
                done = run(folder.root / "usr/libexec/muster/keep-agent-data", folder.root)
                self.assertEqual((done.returncode, done.stderr), (0, ""))
            (file,) = (path for path in (folder.root / "etc/systemd").rglob("*") if path.is_file())
            self.assertEqual(file.parent.name, "muster-agent@old.service.d")
            self.assertIn("\n[Service]\nWorkingDirectory=/var/lib/muster/old\n", file.read_text())

    def test_the_hooks_for_systemd_write_settings_and_call_systemctl_for_their_node_only(self):
        hooks = ROOT / "packaging/hooks/etcd"
        with Folder() as folder:
            data, tools = folder.root / "data", folder.root / "tools"
            for place in (data / "etcd", tools):
                place.mkdir(parents=True)
            for name in ("muster-node", "etcd/snapshot.db"):
                (data / name).write_text("mark")
            (tools / "systemctl").write_text(f"#!/bin/sh\n[ $1 = show ] || echo \"$@\" >>{tools}/called\n")
            (tools / "systemctl").chmod(0o755)
            given = {"PATH": f"{tools}:/usr/bin:/bin", "MUSTER_DATA": str(data), "MUSTER_NODE": "e4", "MUSTER_ETCD_NAME": "e4",
                     "MUSTER_ETCD_CLIENT_URL": "http://10.0.0.4:2379", "MUSTER_ETCD_PEER_URL": "http://10.0.0.4:2380",
                     "MUSTER_ETCD_INITIAL_CLUSTER": "e1=http://10.0.0.1:2380,e4=http://10.0.0.4:2380"}

            def hook(name, **more):
                return subprocess.run([hooks / name], env={**given, **more}, capture_output=True, text=True, timeout=PATIENCE).returncode

            self.assertEqual([hook(name) for name in ("startMember", "stopMember", "prepareNode")], [0, 0, 0])
            self.assertEqual((tools / "called").read_text(),
                             "start --no-block etcd@e4.service\n" + 2 * "stop etcd@e4.service\n")
            self.assertEqual(sorted(path.name for path in data.rglob("*")),
                             ["etcd", "muster-etcd.env", "muster-etcd.state", "muster-node", "snapshot.db"])
            self.assertIn("ETCD_INITIAL_CLUSTER=e1=http://10.0.0.1:2380,e4=http://10.0.0.4:2380\n", (data / "muster-etcd.env").read_text())
            for name, more in (("startMember", {"MUSTER_NODE": "e4 x"}), ("stopMember", {"MUSTER_NODE": "$(e4)"}),
                               ("startMember", {"MUSTER_ETCD_INITIAL_CLUSTER": "e1=http://10.0.0.1:2380\nETCD_NAME=other"})):
                self.assertEqual(hook(name, **more), 78)
            self.assertEqual((tools / "called").read_text().count("\n"), 3)

    def test_systemd_takes_the_unit_for_etcd_with_the_file_of_each_installation(self):
        hooks = ROOT / "packaging/hooks/etcd"
        for drop_in in (None, *hooks.glob("installations/*")):
            with self.subTest(drop_in), tempfile.TemporaryDirectory() as folder:
                text = (hooks / "etcd@.service").read_text() + (drop_in.read_text() if drop_in else "")
                unit = pathlib.Path(folder, "etcd@e4.service")
                unit.write_text(re.sub(r"/usr(/local)?/bin/etcd", "/bin/true", text))
                done = run("systemd-analyze", "verify", "--man=no", "--recursive-errors=no", unit)
                self.assertEqual((done.returncode, done.stdout + done.stderr), (0, ""))

    def test_an_agent_may_start_and_stop_the_unit_that_its_hooks_name_and_no_other(self):
        hooks = ROOT / "packaging/hooks/etcd"
        rule = (hooks / "muster-etcd.rules").read_text()
        units, verbs = re.findall(r"/(\^.*?\$)/\.test", rule)
        (user,) = re.findall(r"(?m)^User=(.*)$", self.text(UNITS[1]))
        self.assertIn(f'subject.user === "{user}"', rule)
        for name in ("startMember", "stopMember", "checkStart"):
            (verb,) = re.findall(r'systemctl (?:--\S+ )?([a-z-]+) (?:--\S+ )?"\$unit"', (hooks / name).read_text())
            self.assertRegex(verb, verbs)
        (unit,) = re.findall(r"(?m)^unit=(.*)", (hooks / "unit.sh").read_text())
        self.assertRegex(unit.replace("$MUSTER_NODE", "e4.example.test"), units)
        for unit in ("ssh.service", "etcd@e4.service.service2", "muster-manager.service"):
            self.assertNotRegex(unit, units)
        for verb in ("restart", "kill", "set-property"):
            self.assertNotRegex(verb, verbs)

    @unittest.skipUnless(os.geteuid() == 0, "only root can make users, also in a folder")
    def test_systemd_makes_the_user_that_the_units_run_as(self):
        with Folder() as folder:
            (folder.root / "etc").mkdir()
            done = run("systemd-sysusers", f"--root={folder.root}", "muster.conf")
            self.assertEqual(done.returncode, 0, done.stderr)
            homes = {line.split(":")[0]: line.split(":")[5] for line in (folder.root / "etc/passwd").read_text().splitlines()}
            for unit in UNITS:
                (user,) = re.findall(r"(?m)^User=(.*)$", self.text(unit))
                self.assertEqual(homes[user], "/var/lib/muster")

    def test_every_option_of_a_unit_is_the_programs(self):
        for unit in UNITS:
            (line,) = re.findall(r"(?m)^ExecStart=/usr/bin/muster (.*)$", self.text(unit))
            words = line.split()
            text = run(MUSTER, words[0], "--help").stdout + run(MUSTER, "options").stdout
            for word in words[1:]:
                if word.startswith("--"):
                    self.assertRegex(text, rf"(?m)^ +(-\w, )?{word}\b", unit)

    def test_what_starting_again_would_not_mend_is_not_started_again(self):
        for unit, wanted in zip(UNITS, ({64}, {6, 64}, {64})):
            (statuses,) = re.findall(r"(?m)^RestartPreventExitStatus=(.*)$", self.text(unit))
            self.assertEqual({int(status) for status in statuses.split()}, wanted, unit)
            (command,) = re.findall(r"(?m)^ExecStart=/usr/bin/muster (\S+)", self.text(unit))
            # The settings contain a mistake. They are in the directory where the unit looks for them.
            with Folder() as folder:
                (folder.path / "slip.yaml").write_text("lgo: sqlite:muster.db\n")
                done = run(MUSTER, command, "--config", folder.path / "slip.yaml", env=folder.environment)
                self.assertEqual(done.returncode, 64, done.stderr)
                self.assertIn('unknown key "lgo"', done.stderr)
        self.assertRegex(run(MUSTER, "agent", "--help").stdout, r"(?m)^ +6 +refused")


class NotifyTests(unittest.TestCase):
    def notified(self, folder, name, words, expected_end=0):
        """Starts the program with this notification socket and checks its messages."""
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as ear:
            ear.bind("\0" + name[1:] if name.startswith("@") else name)
            ear.settimeout(PATIENCE)
            process = subprocess.Popen([MUSTER, *words], env={**folder.environment, "NOTIFY_SOCKET": name},
                                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            try:
                self.assertIn("READY=1", ear.recv(4096).decode().splitlines())
                process.send_signal(signal.SIGTERM)
                said = []
                while "STOPPING=1" not in said:
                    said = ear.recv(4096).decode().splitlines()
                self.assertEqual(process.wait(timeout=PATIENCE), expected_end)
                ear.setblocking(False)
                self.assertRaises(BlockingIOError, ear.recv, 4096)
            finally:
                process.kill()
                process.wait()

    def test_console_manager_agent_and_observer_say_when_they_are_ready_and_when_they_stop(self):
        with Folder() as folder:
            hooks = folder.path / "hooks"
            hooks.mkdir(mode=0o755)
            # The log does not exist yet.
            self.notified(folder, str(folder.path / "serve"), ["serve", "--listen", "127.0.0.1:0"])
            self.notified(folder, str(folder.path / "notify"), ["manager"])
            self.notified(folder, f"@muster-test-{os.getpid()}", ["manager"])
            self.notified(folder, str(folder.path / "agent"), [
                "agent", "--cluster", "orders", "--node", "n1", "--data", folder.path / "n1", "--hooks", hooks])
            self.notified(folder, str(folder.path / "watch"), [
                "agent", "--cluster", "orders", "--watch", f"n1=tcp://127.0.0.1:{closed_port()}"])

    def test_the_word_ready_waits_for_room_in_the_queue_of_the_service_manager(self):
        with Folder() as folder, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as ear, \
                socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as other:
            name = str(folder.path / "notify")
            ear.bind(name)
            ear.settimeout(PATIENCE)
            other.setblocking(False)
            with self.assertRaises(BlockingIOError):
                while True:
                    other.sendto(b"another service", name)
            process = subprocess.Popen([MUSTER, "manager"], env={**folder.environment, "NOTIFY_SOCKET": name},
                                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            try:
                # The manager makes decisions, so it was ready before.
                wait_for("it decides", lambda: run(MUSTER, "configure", "--cluster", "c", "--voters-min", "1",
                                                   env=folder.environment).returncode == 0)
                heard = []
                while not any(word.startswith("READY=1") for word in heard):
                    heard.append(ear.recv(4096).decode())
                self.assertIn("another service", heard)
            finally:
                process.terminate()
                process.wait(timeout=PATIENCE)

    @unittest.skipUnless(os.geteuid() == 0, "only root can mount what the unit mounts")
    def test_managers_with_and_without_a_view_of_the_boot_id_keep_each_other_s_leases(self):
        # This option of a unit would hide the boot id.
        self.assertNotRegex((ROOT / "packaging/systemd/muster-manager.service").read_text(), "(?m)^ProcSubset=")
        with Folder() as folder:
            self.assertEqual(run(MUSTER, "topics", "create", env=folder.environment).returncode, 0)
            base = sqlite3.connect(folder.path / "muster.db", isolation_level=None, timeout=PATIENCE)
            self.addCleanup(base.close)
            # A manager that stalls loses its lease rightly, so only leases that had not expired count. A manager renews its own
            # lease of two seconds just before it deletes others, and that tells the time.
            base.execute("CREATE TABLE dropped (member TEXT)")
            base.execute("CREATE TRIGGER t AFTER DELETE ON leases WHEN abs(old.expires - (SELECT max(expires) FROM leases)) < 1500 "
                         "BEGIN INSERT INTO dropped VALUES (old.member); END")
            managers = [subprocess.Popen([*sandbox, MUSTER, "manager"], env=folder.environment, stderr=subprocess.DEVNULL)
                        for sandbox in ([], SANDBOX)]
            try:
                seen = {}

                def are_renewed():
                    for member, boot, expires in base.execute("SELECT member, boot, expires FROM leases"):
                        seen.setdefault((member, boot != ""), set()).add(expires)
                    return len(seen) == 2 and all(len(times) > 3 for times in seen.values())

                wait_for("both leases are renewed", are_renewed)
                self.assertEqual({has_boot for _, has_boot in seen}, {True, False})
                self.assertEqual(base.execute("SELECT * FROM dropped").fetchall(), [])
            finally:
                for manager in managers:
                    manager.kill()
                    manager.wait(timeout=PATIENCE)

    @unittest.skipUnless(os.geteuid() == 0, "only root can mount what the unit mounts")
    def test_a_manager_without_a_view_of_the_boot_id_ignores_the_lease_of_another_boot(self):
        with Folder() as folder:
            self.assertEqual(run(MUSTER, "topics", "create", env=folder.environment).returncode, 0)
            with contextlib.closing(sqlite3.connect(folder.path / "muster.db")) as base, base:
                base.execute("INSERT INTO leases VALUES ('muster', 'dead', '', 900000000000)")
            process = subprocess.Popen([*SANDBOX, MUSTER, "manager"], env=folder.environment, stderr=subprocess.DEVNULL)
            try:
                # The clusters are in all partitions.
                for cluster in "abcdefgh":
                    wait_for(f"{cluster} is decided", lambda: run(
                        MUSTER, "configure", "--cluster", cluster, "--voters-min", "1", "--timeout", "5m",
                        env=folder.environment).returncode == 0)
            finally:
                process.kill()
                process.wait(timeout=PATIENCE)

    def test_a_socket_that_nobody_reads_changes_nothing(self):
        with Folder() as folder:
            done = subprocess.Popen([MUSTER, "manager"], stderr=subprocess.DEVNULL,
                                    env={**folder.environment, "NOTIFY_SOCKET": str(folder.path / "nobody")})
            try:
                # The topics exist before the manager says that it is ready. Its decisions come afterwards.
                wait_for("it decides", lambda: run(MUSTER, "configure", "--cluster", "c", "--voters-min", "1",
                                                   env=folder.environment).returncode == 0)
            finally:
                done.terminate()
                self.assertEqual(done.wait(timeout=PATIENCE), 0)


@pytest.mark.step("chart-schema", "ci")
class ChartTests(unittest.TestCase):
    def options(self, *words):
        return re.findall(r"(?m)^  (?:-., |    )--([a-z-]+)", run(MUSTER, *words).stdout)

    def test_the_schema_knows_the_options_of_the_program(self):
        """It refuses any other name at `helm install`."""
        schema = json.loads((ROOT / "packaging/helm/muster/values.schema.json").read_text())
        # `pause` has the options of every request.
        policy = {*self.options("configure", "--help")} - {*self.options("pause", "--help"), "file"}
        # These are for clusters without Raft.
        policy -= {"membership", "liveness", "sync"}
        self.assertEqual(set(schema["properties"]["etcd"]["properties"]["policy"]["properties"]), policy)
        errands = {"help", "version", "check", "change-running", "founders", "ports", "ready", "force-new-cluster"}
        for command in ("manager", "agent"):
            known = {*self.options(command, "--help"), *self.options("options")} - errands
            self.assertEqual(set(schema["definitions"][f"{command}Option"]["enum"]), known)

    def test_the_schema_knows_the_forms_of_their_values(self):
        definitions = json.loads((ROOT / "packaging/helm/muster/values.schema.json").read_text())["definitions"]
        forms = {"TIME": "time", "COUNT": "count", "PORT": "count", "URL": "url", "HOST:PORT": "hostAndPort", "": "switch"}
        text = "".join(run(MUSTER, *words).stdout for words in (("manager", "--help"), ("agent", "--help"), ("options",)))
        options = re.findall(r"(?m)^  (?:-., |    )--([a-z-]+)(?: ([A-Z]\S*))?(.*(?:\n {8,}[^ -].*)*)", text)
        wanted = {}
        for name, form, explanation in options:
            if words := re.search(r"\((\w+(?:, \w+)+);", " ".join(explanation.split())):
                wanted[name] = {"enum": words[1].split(", ")}
            elif form in forms:
                wanted[name] = {"$ref": f"#/definitions/{forms[form]}"}
        known = {*definitions["managerOption"]["enum"], *definitions["agentOption"]["enum"]}
        self.assertEqual(definitions["settings"]["properties"], {name: form for name, form in wanted.items() if name in known})
