"""Tests that the Debian package and the tar archive install and work on Debian 12, 13 and sid without Swift, and keep the user's files.

The test installs a minimal Debian in a temporary directory. This needs root permissions, debootstrap and the network.
"""
import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import pytest
from fixtures import debian_root
from fixtures.patience import PATIENCE, free_ports
from guides.reader import Reader, Terminal
from guides.transcript import Page
from fixtures.images import PROGRAM
from releases import versions

pytestmark = [
    pytest.mark.step("debian-package", "package"),
    pytest.mark.image,
    pytest.mark.unbuilt,
    pytest.mark.reads("docs/*guides/alerts.md", "CHANGELOG.md"),
]

ROOT = pathlib.Path(__file__).resolve().parents[3]
PACKAGE = ARCHIVE = ""
LOG = "sqlite:/var/lib/muster/muster.db"


def run(*words, seconds=600, **options):
    done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL, text=True,
                          timeout=seconds, **options)
    if done.returncode:
        raise AssertionError(f"{' '.join(map(str, words))}: exit {done.returncode}\n{done.stdout[-8000:]}")
    return done.stdout


def setUpModule():
    global PACKAGE, ARCHIVE
    debian_root.require("lintian")
    output = unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="muster-test-"))
    # With fast compression, which saves time.
    made = subprocess.check_output([ROOT / "packaging/deb", "--program", PROGRAM, "--output", output], text=True,
                                   env={**os.environ, "DPKG_DEB_COMPRESSOR_TYPE": "gzip", "DPKG_DEB_COMPRESSOR_LEVEL": "1"})
    PACKAGE, ARCHIVE = made.splitlines()


def digests(folder):
    """The mode and the content hash of each file in the directory."""
    return {str(path.relative_to(folder)): (oct(path.stat().st_mode), hashlib.sha256(path.read_bytes()).hexdigest())
            for path in sorted(folder.rglob("*")) if path.is_file()}


class TemporaryFolderTests(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        self.addCleanup(shutil.rmtree, self.folder)


class PackageTests(TemporaryFolderTests):
    def test_lintian_finds_no_error(self):
        done = subprocess.run(["lintian", "--allow-root", "--fail-on", "error", PACKAGE], capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_archive_installs_the_content_of_the_package_and_removes_it(self):
        run("dpkg-deb", "--extract", PACKAGE, self.folder / "package")
        # The archive may be unpacked by a user with a strict umask.
        run("tar", "--extract", "--no-same-permissions", "--file", ARCHIVE, "--directory", self.folder, umask=0o077)
        (install,) = self.folder.glob("muster-*/install")
        system = self.folder / "system"
        users = {"etc/muster/muster.yaml": f"log: {LOG}\n", "var/lib/muster/muster.db": "a log", "usr/share/man/man1/other.1": "a page",
                 "usr/bin/muster": "an older program"}
        for name, text in users.items():
            (system / name).parent.mkdir(parents=True, exist_ok=True)
            (system / name).write_text(text)
        before = digests(system)
        del before["usr/bin/muster"]
        # The second installation replaces the files of the first one, and deletes one that the new version does not
        # have.
        run(install, "system", cwd=self.folder)
        (system / "usr/share/man/man1/muster-gone.1").write_text("a page of the older version")
        with (system / "usr/share/doc/muster/installed-files").open("a") as files:
            files.write("./usr/share/man/man1/muster-gone.1\n")
        run(install, system)
        after = digests(system)
        del after["usr/share/doc/muster/installed-files"]
        self.assertEqual(after, {**before, **digests(self.folder / "package")})
        run(install, "--remove", system)
        self.assertEqual(digests(system), before)
        again = subprocess.run([install, "--remove", system], capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual((again.returncode, again.stdout), (1, ""))
        self.assertIn("there is no Muster", again.stderr)

    def test_a_program_that_is_no_muster_is_refused(self):
        for program, said in (("/bin/true", "is not muster"), (self.folder / "nothing", "nothing")):
            done = subprocess.run([ROOT / "packaging/deb", "--program", program, "--output", self.folder],
                                  capture_output=True, text=True, timeout=PATIENCE)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(said, done.stderr)
        self.assertEqual(list(self.folder.iterdir()), [])


class Debian12Tests(TemporaryFolderTests):
    """A Debian in a directory. Its processes have their own mounts, so nothing is mounted when it is deleted."""

    name = "bookworm"

    def setUp(self):
        super().setUp()
        self.debian = self.folder / "debian"
        self.debian.mkdir()
        run("tar", "--extract", "--file", debian_root.archive(self.name), "--directory", self.debian)
        shutil.copy("/etc/resolv.conf", self.debian / "etc/resolv.conf")
        # This machine may use a snapshot of the archive. Its apt then knows that the dates are old.
        (self.debian / "etc/apt/apt.conf.d/50dates").write_text(run("apt-config", "dump", "Acquire::Check-Valid-Until", "Acquire::Check-Date"))

    def entrance(self):
        """The words before a command that is to run in the Debian, and its environment."""
        proxies = {name: value for name, value in os.environ.items() if name.lower().endswith("_proxy")}
        return (["unshare", "--mount", "--pid", "--fork", "--kill-child", "--root", self.debian, "--mount-proc"],
                {**proxies, "PATH": "/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "LC_ALL": "C.UTF-8",
                 "DEBIAN_FRONTEND": "noninteractive"})

    def inside(self, command, seconds=600):
        """Runs a shell command in the Debian, as root."""
        words, environment = self.entrance()
        return run(*words, "/bin/sh", "-ec", command, seconds=seconds, env=environment)

    def apt(self, words):
        # With this PATH, the packages' scripts use the systemctl of the test.
        return self.inside(f"apt-get -y -o DPkg::Path=$PATH {words}")

    def older_package(self):
        """The package with a lower version number."""
        content = self.folder / "older"
        run("dpkg-deb", "--raw-extract", PACKAGE, content)
        control = content / "DEBIAN/control"
        control.write_text(re.sub(r"(?m)^Version: .*$", "Version: 0.0.1-1", control.read_text()))
        run("dpkg-deb", "--root-owner-group", "-Zgzip", "-z1", "--build", content, self.debian / "tmp/older.deb")

    def pretend_systemd_runs(self):
        """Lets the packages' scripts see a running systemd, with a systemctl that records its calls."""
        (self.debian / "run/systemd/system").mkdir(parents=True)
        systemctl = self.debian / "usr/local/sbin/systemctl"
        systemctl.write_text('#!/bin/sh\necho "$@" >>/tmp/systemctl\n')
        systemctl.chmod(0o755)

    def told_systemd(self):
        told = self.debian / "tmp/systemctl"
        lines = [line for line in told.read_text().splitlines() if "muster" in line and not line.startswith("list-units")]
        told.unlink()
        return lines

    def serve(self):
        """Asks the API over TLS, with the libraries of this Debian."""
        (port,) = free_ports(1)
        key, certificate = self.debian / "tmp/key.pem", self.debian / "tmp/certificate.pem"
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=muster", "-addext", "subjectAltName=IP:127.0.0.1",
            "-keyout", key, "-out", certificate)
        shutil.copy(self.debian / "var/lib/muster/muster.db", self.debian / "tmp/served.db")
        words = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--root", self.debian, "--mount-proc", "/usr/bin/muster", "serve",
                 "--log", "sqlite:/tmp/served.db", "--listen", f"127.0.0.1:{port}", "--listen-certificate", "/tmp/certificate.pem",
                 "--listen-key", "/tmp/key.pem"]
        with subprocess.Popen(words, stdin=subprocess.DEVNULL) as server:
            try:
                answer = run("curl", "--silent", "--fail", "--retry", "60", "--retry-delay", "1", "--retry-all-errors", "--cacert", certificate,
                             f"https://127.0.0.1:{port}/api/v1/clusters")
            finally:
                server.kill()
        self.assertIn('"clusters"', answer)

    def test_the_guide_installs_and_removes_it(self):
        shutil.copy(PACKAGE, self.debian)
        with Terminal(*self.entrance()) as terminal:
            Reader({"n1": terminal}).follow(Page(ROOT / "docs/installing.md"))

    def test_it_is_installed_runs_is_upgraded_and_is_removed(self):
        shutil.copy(PACKAGE, self.debian / "tmp/muster.deb")
        self.older_package()
        self.inside("if command -v swift || command -v muster; then exit 1; fi; apt-get -q update")
        self.apt("install /tmp/older.deb")
        version = run(PROGRAM, "--version")
        self.assertEqual(self.inside("muster --version"), version)
        self.assertIn("run a manager", self.inside("zcat /usr/share/man/man1/muster-manager.1.gz"))
        self.assertIn("muster", self.inside("bash -c '. /usr/share/bash-completion/completions/muster; complete -p muster'"))
        # This message comes from muster-demo, so that program is installed and starts.
        self.assertIn("there is no program etcd", self.inside("muster demo etcd 2>&1 || true"))
        wants = self.debian / "etc/systemd/system/multi-user.target.wants"
        self.assertEqual(list(wants.glob("muster*")), [], "it was enabled by itself")

        self.inside("install -d -o muster -g muster /var/lib/muster")
        self.inside("runuser -u muster -- muster dev --folder /var/lib/muster", seconds=600)
        self.assertRegex(self.inside(f"runuser -u muster -- muster log --log {LOG}"), r"(?s) n4 is added .* n1 is removed because it stayed down")
        self.serve()
        libraries = self.inside("dpkg-query -W 'libsqlite3*' 'libmicrohttpd*' 'libgnutls*'")
        for release in versions.RELEASES:
            if isinstance(self, DebianSidTests) and (release.step, release.source) == ("debian-package", "Debian sid"):
                self.assertIn(release.version, libraries, "update the table of versions")
        (self.debian / "etc/muster/muster.yaml").write_text(f"log: {LOG}\n")
        self.inside("systemctl enable muster-manager.service muster-agent@n1.service")
        self.assertEqual(len(list(wants.glob("muster*"))), 2)
        owned = [self.debian / "var/lib/muster", self.debian / "etc/muster"]
        before = [digests(folder) for folder in owned]
        self.assertIn("muster.db", before[0])

        self.pretend_systemd_runs()
        self.apt("install /tmp/muster.deb")
        self.assertEqual(self.told_systemd(), ["try-restart muster-manager.service muster-serve.service muster-agent@*.service"])
        self.assertNotEqual(self.inside("dpkg-query -W -f '${Version}' muster"), "0.0.1-1")
        self.assertEqual([digests(folder) for folder in owned], before)

        self.apt("remove muster")
        self.assertEqual(self.told_systemd(), ["stop muster-manager.service muster-serve.service muster-agent@*.service"])
        self.assertFalse((self.debian / "usr/bin/muster").exists())
        self.assertEqual([digests(folder) for folder in owned], before)

        self.apt("purge muster")
        self.assertEqual([digests(folder) for folder in owned], before)
        self.assertEqual(self.inside("find /usr /etc/systemd -name '*muster*'"), "")


class Debian13Tests(Debian12Tests):
    name = "trixie"


class DebianSidTests(Debian12Tests):
    name = "sid"
