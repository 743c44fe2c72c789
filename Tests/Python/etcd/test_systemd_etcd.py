"""Tests `muster setup etcd` and the shipped hooks on machines with a real systemd, polkit and etcd with TLS.

It is skipped without root.
"""
import functools
import json
import re
import shlex
import shutil
import subprocess
import unittest
from collections.abc import Callable

import pytest
from fixtures.built import MUSTER, ROOT
from fixtures.muster import Muster
from fixtures.neighbours import Neighbours
from fixtures.patience import wait_for

from etcd import systemd_machines
from etcd.etcd_machines import ETCDCTL, TLS, Authority, certify, found, plant
from etcd.systemd_machines import SHARED, Machine, Site

pytestmark = pytest.mark.step("etcd-systemd", "systemd")

HOOKS = "/usr/share/muster/hooks/etcd"
SETUP = f"muster setup etcd --cluster kv --log sqlite:{SHARED}/muster.db"
CLIENT = {"tls-authority": "/etc/etcd/ca.pem", "tls-certificate": "/etc/etcd/client.pem", "tls-key": "/etc/etcd/client-key.pem"}
# The last release whose agents had their data in /var/lib/muster, and the last one whose unit was never enabled.
EARLIER = {"29c9f78": "/var/lib/muster", "0af09c1": "/var/lib/muster-agent"}


def on_cluster(test: Callable[["SystemdTests"], None]) -> Callable[["SystemdTests"], None]:
    """Runs a test beside an observed cluster. If it fails, the logs of the manager and the machines are printed."""
    @functools.wraps(test)
    def run(self: "SystemdTests") -> None:
        with Muster() as self.muster, Site(self.muster.folder, MUSTER) as self.site:
            self.neighbours = Neighbours(self.site.folder)
            self.adopt()
            test(self)
            self.neighbours.check()

    return run


@unittest.skipIf(systemd_machines.lack(), systemd_machines.lack())
class SystemdCase(unittest.TestCase):
    def adopt(self) -> None:
        """Starts three members, and lets Muster observe them."""
        # The agents share the manager's log as other users.
        self.muster.folder.chmod(0o777)
        for file in self.muster.folder.glob("muster.db*"):
            file.chmod(0o666)
        self.authority = Authority(self.site.folder, "ca")
        self.old = [self.machine() for _ in range(3)]
        for machine in self.old:
            certify(machine, self.authority)
        found(self.old, self.neighbours)
        for machine in self.old:
            machine.run(SETUP)
        self.muster.wait("kv", "node/e1=member", "node/e2=member", "node/e3=member", "group/etcd=healthy")
        self.muster.run("configure", "--cluster", "kv", "--automation", "observe")

    # Machines

    def machine(self, number: int = 0) -> Machine:
        """A running machine with Muster's package, and Debian's folder for etcd."""
        machine = self.site.machine_with_muster(number)
        machine.write("/etc/systemd/system/muster-agent@.service.d/log.conf", f"[Service]\nReadWritePaths={SHARED}\n")
        machine.run("install -d -m 700 -o etcd -g etcd /var/lib/etcd")
        return machine

    def set_up(self, machine: Machine, name: str, options: str = "", kind: str = "debian", host: str = "") -> None:
        """Prepares a new machine."""
        url = f"https://{host or machine.address}"
        peer = "" if "--etcd-peer" in options else f"--etcd-peer {url}:2380"
        machine.run(f"systemctl mask etcd; {SETUP} --overwrite --installation {kind} --node {name} --etcd {url}:2379 {peer} {options}")

    def prepare_as(self, kind: str, machine: Machine, name: str, host: str, authority: str) -> None:
        """Prepares a machine whose etcd runs as root."""
        shutil.copy(shutil.which("etcd"), machine.folder / "local/bin")
        shutil.copy(self.authority.certificate, machine.path(authority))
        self.set_up(machine, name, kind=kind, host=host)
        self.assertFalse(machine.path("/etc/polkit-1/rules.d/muster-etcd.rules").exists())

    # The cluster

    def members(self) -> dict[str, bool]:
        """Whether each member votes, as etcd says."""
        done = self.old[0].run(f"{ETCDCTL} --command-timeout 60s member list -w json")
        return {each.get("name", ""): not each.get("isLearner") for each in json.loads(done.stdout)["members"]}

    def wait_for_voters(self, *names: str) -> None:
        wait_for(f"{names} are the voters", lambda: self.members() == dict.fromkeys(names, True), every=0.5)

    def wait_for_report(self, name: str, words: str) -> None:
        wait_for(f"status says {words}", lambda: re.search(f"{name}: .*{words}", self.muster.run("status", check=False).stdout), every=0.5)

    def replace(self, old: str, new: str) -> None:
        self.muster.wait("kv", f"node/{new}=up")
        self.muster.request("replace", old, "--with", new)
        self.muster.wait("kv", f"node/{new}=member", f"node/{old}=removed", "group/etcd=healthy")
        self.wait_for_voters("e1", "e2", new)

    def assert_returns(self, machine: Machine, name: str) -> None:
        machine.reboot()
        answers = (f"curl -sf --max-time 5 --cacert /etc/etcd/ca.pem --cert /etc/etcd/client.pem --key /etc/etcd/client-key.pem "
                   f"https://{machine.address}:2379/health")
        self.assertEqual(machine.state(f"etcd@{name}"), "active")
        wait_for(f"{name} works again", lambda: '"true"' in self.old[0].run(answers, check=False).stdout, every=0.5)

    def start_of(self, name: str) -> int:
        return int(self.muster.ask("node", name, "--cluster", "kv")["start"])

    def assert_stays_down(self, machine: Machine, name: str) -> None:
        wait_for(f"{name} is stopped", lambda: machine.state(f"etcd@{name}") == "inactive", every=0.5)
        machine.reboot()
        started = machine.run(f"systemctl show --property ExecMainStartTimestampMonotonic --value etcd@{name}").stdout
        self.assertEqual((machine.state(f"etcd@{name}"), started), ("inactive", "0\n"))


class SystemdTests(SystemdCase):
    @on_cluster
    def test_a_running_member_leaves_only_for_a_machine_that_can_start(self) -> None:
        new = self.machine()
        certify(new, self.authority)
        plant(self.neighbours, new, "/var/lib/etcd/default", "etcd")
        # Only the leader's agent reports the group, so e3 must not lead when its agent stops.
        self.muster.request("transfer", "etcd", "e1")
        self.muster.wait("kv", "change/e1=ended")
        # etcd adds nobody beside a voter that is not healthy. Without its agent e3 counts as such, so it has to leave first.
        self.old[2].run("systemctl stop muster-agent@e3")
        self.muster.wait("kv", "node/e3=down")
        self.set_up(new, "e4", " ".join(f"--{name} {file}" for name, file in CLIENT.items()))
        self.muster.wait("kv", "node/e4=up")
        for options in (["--dry-run"], []):
            done = self.muster.run("replace", "e3", "--with", "e4", *options, check=False)
            self.assertNotEqual(done.returncode, 0, done.stdout)
            self.assertRegex(" ".join((done.stdout + done.stderr).split()), "e3 still runs, and e4 could not start .* no ETCD_PEER_CERT_FILE")
        self.wait_for_report("e4", "needs TLS")
        self.assertEqual(self.members(), {"e1": True, "e2": True, "e3": True})

        new.write("/etc/default/etcd", f"{TLS}\nETCD_QUOTA_BACKEND_BYTES=1000\n")
        wait_for("the quota is refused", lambda: "quota-backend-bytes is 1000" in self.muster.run("add", "e4", "--dry-run", check=False).stdout)
        new.write("/etc/default/etcd", TLS)
        self.set_up(new, "e4", "--etcd-peer https://10.0.0.44:2380")
        self.wait_for_report("e4", "10.0.0.44 is not this machine")
        self.set_up(new, "e4")
        wait_for("the corrected agent has withdrawn its problem",
                 lambda: "10.0.0.44" not in json.dumps(self.muster.ask("node", "e4", "--cluster", "kv").get("problems")), every=1)
        self.muster.request("replace", "e3", "--with", "e4")
        self.wait_for_voters("e1", "e2", "e4")
        self.assert_returns(new, "e4")
        # The command of the guide on restarts.
        new.run("""before=$(systemctl show -p InvocationID etcd@e4); systemctl try-restart etcd 'etcd@e4.*' &&
                   test "$before" != "$(systemctl show -p InvocationID etcd@e4)" """)

        # A member that has lost its data does not start. It is replaced by itself.
        self.muster.run("configure", "--cluster", "kv", "--replacement", "act")
        self.muster.wait("kv", "node/e4=member", "group/etcd=healthy")
        new.switch_off()
        shutil.rmtree(new.path("/var/lib/etcd/default/member"))
        new.boot()
        wait_for("e4 has data again", new.path("/var/lib/etcd/default/member/wal").exists)
        self.wait_for_voters("e1", "e2", "e4")

    @on_cluster
    def test_the_hook_names_what_is_missing(self) -> None:
        new = self.machine()
        certify(new, self.authority)
        new.write("/etc/default/etcd", TLS)
        self.set_up(new, "e4")
        self.authority.issue(new, "/srv/elsewhere.pem", "/srv/elsewhere.key", names="IP:10.0.0.44")
        self.authority.issue(new, "/srv/server.pem", "/srv/server.key", uses="serverAuth")
        Authority(self.site.folder, "other").issue(new, "/srv/other.pem", "/srv/other.key")
        new.run("systemctl stop muster-agent@e4; cp -a /etc /srv/etc")

        def check(**more: str) -> subprocess.CompletedProcess:
            given = {"DATA": "/var/lib/etcd/default", "NODE": "e4", "ETCD_NAME": "e4", "ETCD_DATA_DIR": "/var/lib/etcd/default",
                     "ETCD_CLIENT_URL": "https://10.0.0.4:2379", "ETCD_PEER_URL": "https://10.0.0.4:2380",
                     "ETCD_INITIAL_CLUSTER": "e1=https://10.0.0.1:2380,e4=https://10.0.0.4:2380", **more}
            variables = shlex.join(f"MUSTER_{key}={value}" for key, value in given.items())
            return new.run(f"systemctl daemon-reload; setpriv --reuid etcd --regid etcd --clear-groups env {variables} "
                           f"{HOOKS}/checkStart", check=False)

        def swap(source: str, name: str) -> str:
            return f"cat /srv/{source}.pem >/etc/etcd/{name}.pem; cat /srv/{source}.key >/etc/etcd/{name}-key.pem"

        drop_in = "/etc/systemd/system/etcd@.service.d/debian.conf"
        for mistake, words in [
            ("systemctl disable etcd@e4", "would stay down after a reboot"),
            (f"echo User=muster >>{drop_in}", "runs as muster and the agent as etcd"),
            (f"printf 'ExecStart=\\nExecStart=/usr/local/bin/etcd\\n' >>{drop_in}", "/usr/local/bin/etcd does not run"),
            ("echo ETCD_LISTEN_PEER_URLS=https://10.0.0.1:2380 >>/etc/default/etcd", "would not listen at https://10.0.0.4:2380"),
            ("echo 'ETCD_FORCE_NEW_CLUSTER=\"true\"' >>/etc/default/etcd", "with ETCD_FORCE_NEW_CLUSTER"),
            ("chown root /etc/etcd/peer-key.pem", "etcd cannot read it"),
            ("cat /srv/other.key >/etc/etcd/peer-key.pem", "is not the key of /etc/etcd/peer.pem"),
            (swap("elsewhere", "peer"), "peer.pem is not valid for 10.0.0.4"),
            (swap("server", "server"), "server.pem is not valid for sslclient"),
            (swap("other", "peer"), "no member accepts this one as a peer"),
        ]:
            with self.subTest(mistake):
                self.assertEqual(check().stderr, "")
                new.run(mistake)
                done = check()
                new.run("cp -a /srv/etc/etcd /srv/etc/default /srv/etc/systemd /etc")
                self.assertEqual(done.returncode, 78, done.stderr)
                self.assertIn(words, done.stderr)
        self.assertIn("and the cluster has 9.1", check(ETCD_CLUSTER_VERSION="9.1").stderr)
        new.run("echo 127.0.1.1 e4.example.test >>/etc/hosts")
        self.assertIn("e4.example.test has no address here", check(ETCD_PEER_URL="https://e4.example.test:2380").stderr)
        # With an address to listen at, the check gets as far as the certificate.
        self.assertIn("is not valid for e4.example.test", check(ETCD_PEER_URL="https://e4.example.test:2380", ETCD_LISTEN="0.0.0.0").stderr)
        new.run("systemctl unmask etcd; systemctl enable etcd")
        self.assertIn("etcd.service would run beside", check().stderr)
        new.run("rm /etc/polkit-1/rules.d/muster-etcd.rules; systemctl restart polkit")
        self.assertIn("may not start etcd@e4.service", check().stderr)

    @on_cluster
    def test_machines_of_kubespray_and_kubeadm_with_long_names(self) -> None:
        first, second = self.machine(), self.machine()
        name = "control-plane-5.cluster.example.test"
        for machine in self.site.machines:
            machine.run(f"echo {second.address} {name} >>/etc/hosts")

        # Kubespray gives its folders to the user etcd, and runs the server as root.
        folder = "/etc/ssl/etcd/ssl"
        self.authority.issue(first, f"{folder}/member.pem", f"{folder}/member-key.pem")
        tls = re.sub(r"/etc/etcd/(server|peer)", f"{folder}/member", TLS).replace("/etc/etcd", folder)
        first.write("/etc/etcd.env", tls + (
            "ETCD_DATA_DIR=/var/lib/etcd\nETCD_NAME=etcd4\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd\n"
            "ETCD_LISTEN_CLIENT_URLS=https://10.0.0.4:2379,https://127.0.0.1:2379\nETCD_LISTEN_PEER_URLS=https://10.0.0.4:2380\n"))
        first.run(f"chmod 640 /etc/etcd.env; chown -R etcd {folder}; chmod 700 {folder}")
        plant(self.neighbours, first, "/var/lib/etcd", "etcd")
        self.prepare_as("kubespray", first, "etcd4", first.address, f"{folder}/ca.pem")
        self.replace("e3", "etcd4")
        self.assert_returns(first, "etcd4")

        for kind in ("server", "peer"):
            path = f"/etc/kubernetes/pki/etcd/{kind}"
            self.authority.issue(second, f"{path}.crt", f"{path}.key", names=f"DNS:{name},IP:{second.address},IP:127.0.0.1")
        plant(self.neighbours, second, "/var/lib/etcd", "root")
        self.prepare_as("kubeadm", second, name, name, "/etc/kubernetes/pki/etcd/ca.crt")
        self.replace("etcd4", name)
        self.assert_stays_down(first, "etcd4")
        self.assert_returns(second, name)

        # The removed machine is reused: its agent moves the old data aside from within its sandbox.
        self.muster.request("add", "etcd4")
        self.wait_for_voters("e1", "e2", name, "etcd4")

    @on_cluster
    def test_members_of_earlier_releases_continue_with_the_present_files(self) -> None:
        last = "e3"
        for number, (commit, top) in enumerate(EARLIER.items(), 4):
            name, machine = f"e{number}", self.machine()
            archive = subprocess.run(["git", "archive", f"{commit}:examples/systemd-hooks"], cwd=ROOT, capture_output=True, check=False)
            if archive.returncode:
                self.skipTest(f"the history lacks the released commit {commit}")
            machine.path("/srv/earlier.tar").write_bytes(archive.stdout)
            certify(machine, self.authority, "muster")
            machine.write("/etc/muster/etcd.env", TLS)
            machine.write("/etc/systemd/system/etcd@.service.d/tls.conf", "[Service]\nEnvironmentFile=/etc/muster/etcd.env\n")
            machine.run(f"install -d /etc/muster/hooks; cd /etc/muster/hooks; tar -x --no-same-permissions -f /srv/earlier.tar\n"
                        f"mv etcd@.service /etc/systemd/system; mv muster-etcd.rules /etc/polkit-1/rules.d\n"
                        f"install -d -o muster -g muster {top}/{name}")
            machine.write(f"/etc/muster/agent-{name}.yaml", json.dumps(CLIENT | {
                "cluster": "kv", "log": f"sqlite:{SHARED}/muster.db", "data": f"{top}/{name}", "hooks": "/etc/muster/hooks",
                "etcd": f"https://{machine.address}:2379", "etcd-peer": f"https://{machine.address}:2380"}))
            machine.run(f"systemctl enable --now muster-agent@{name}")
            self.replace(last, name)

            machine.path("/etc/systemd/system/etcd@.service.d/tls.conf").unlink()
            if top == "/var/lib/muster":
                machine.run(f"cp {HOOKS}/installations/earlier-directory.conf /etc/systemd/system/etcd@.service.d")
            machine.run(f"cd {HOOKS}; install checkStart *Member prepareNode *.sh /etc/muster/hooks\n"
                        f"cp etcd@.service /etc/systemd/system; cp muster-etcd.rules /etc/polkit-1/rules.d; systemctl enable etcd@{name}")
            self.assert_returns(machine, name)
            last = name
        start = self.start_of("e4")
        self.assert_stays_down(self.site.machines[3], "e4")
        # Muster stops a removed disk again after each start of its agent.
        wait_for("the agent is back", lambda: self.start_of("e4") > start, every=0.5)
        self.muster.wait("kv", "change/e4=ended")
        self.muster.request("add", "e4")
        self.wait_for_voters("e1", "e2", "e4", "e5")
        self.assertTrue(self.site.machines[3].path("/var/lib/muster/e4/etcd/member/wal").exists())
