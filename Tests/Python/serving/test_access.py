"""Tests how clients and proxies reach `muster serve`: addresses, TLS, headers, and the examples for nginx and Caddy."""
import contextlib
import http.client
import os
import pathlib
import re
import shutil
import socket
import ssl
import subprocess
import threading
import unittest
from collections.abc import Callable, Iterator

import pytest
from fixtures.patience import PATIENCE, free_ports, wait_for
from serving.served import TOKEN, Server, World
from fixtures import built

pytestmark = pytest.mark.step("access", "serving")

ROOT = pathlib.Path(__file__).resolve().parents[3]
MUSTER = str(built.MUSTER)
NAME = "muster.example.com"


class AccessCase(unittest.TestCase):
    world: World

    @classmethod
    def setUpClass(cls) -> None:
        cls.world = World(MUSTER, members=False)
        cls.folder = cls.world.folder

    @classmethod
    def tearDownClass(cls) -> None:
        cls.world.close()

    def serve(self, *words: str) -> Server:
        server = self.world.start("serve", "--allow-requests", "--tokens", str(self.world.tokens), *words)
        self.addCleanup(server.end)
        return server

    @classmethod
    def certificate(cls, name: str, *options: str) -> pathlib.Path:
        """Creates a certificate with its key in the same file, and replaces an older one at once."""
        new = cls.folder / f"{name}.new"
        parts = [cls.folder / f"{name}.{part}" for part in ("crt", "key")]
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", f"/CN={name}", "-addext",
                        f"subjectAltName=DNS:localhost,DNS:{NAME}", *options, "-out", parts[0], "-keyout", parts[1]],
                       check=True, capture_output=True)
        new.write_text("".join(part.read_text() for part in parts))
        return new.rename(cls.folder / f"{name}.pem")


class ListeningTests(AccessCase):
    def check_addresses(self, name: str, hosts: list[str], *before: str) -> None:
        """Starts a console on a name, and asks it at each address."""
        port = free_ports(1)[0]
        # Only the name localhost is known to stay on this machine.
        choice = [] if name == "localhost" else ["--allow-anonymous"]
        process = subprocess.Popen([*before, MUSTER, "serve", "--listen", f"{name}:{port}", *choice], env=self.world.environment,
                                   stderr=subprocess.PIPE, text=True)
        try:
            assert process.stderr is not None
            self.assertIn(f"http://{name}:{port}/", process.stderr.readline())
            for host in hosts:
                with contextlib.closing(http.client.HTTPConnection(host, port, timeout=PATIENCE)) as connection:
                    connection.request("GET", "/livez")
                    self.assertEqual(connection.getresponse().status, 200, host)
        finally:
            process.terminate()
            self.assertEqual(process.wait(PATIENCE), 0)
            if process.stderr:
                process.stderr.close()

    def test_localhost_is_every_address_that_it_has_here(self) -> None:
        hosts = ["127.0.0.1"]
        with contextlib.suppress(OSError), socket.create_server(("::1", 0), family=socket.AF_INET6):
            hosts.append("::1")
        self.check_addresses("localhost", hosts)

    @unittest.skipUnless(os.geteuid() == 0, "only root can replace /etc/hosts for one program")
    def test_a_name_with_two_addresses_is_both(self) -> None:
        file = self.folder / "hosts"
        file.write_text("127.0.0.1 twice.test\n127.0.0.2 twice.test\n")
        self.check_addresses("twice.test", ["127.0.0.1", "127.0.0.2"], "unshare", "--mount", "sh", "-c",
                             f'mount --bind {file} /etc/hosts && exec "$0" "$@"')

    def test_headers_of_any_size_get_an_answer(self) -> None:
        server = self.world.server
        for size in (*range(1000, 20_000, 1000), *range(20_000, 140_000, 4000)):
            for what, part in (("one", b"Cookie: " + b"x" * size + b"\r\n"), ("many", b"X-Some: value\r\n" * (size // 15))):
                with self.subTest(what, size=size):
                    answer = server.raw(b"GET /api/v1/server HTTP/1.1\r\nHost: localhost\r\n" + part + b"\r\n")
                    status = answer[9:12]
                    if size <= 16_000:
                        self.assertEqual(status, b"200")
                    elif size >= 17_000:
                        self.assertEqual(status, b"431")

    def test_a_page_that_the_client_has_is_not_sent_again(self) -> None:
        status, text, headers = self.world.server.get("/")
        tag, length = headers["ETag"], headers["Content-Length"]
        self.assertEqual((status, length), (200, str(len(text.encode()))))
        for known in (tag, f"W/{tag}", f'"other", W/{tag}', f'"other",{tag}', "*"):
            with self.subTest(known):
                status, text, headers = self.world.server.get("/", If_None_Match=known)
                self.assertEqual((status, text, headers["ETag"]), (304, "", tag))
                self.assertIn(headers["Content-Length"], (None, length))
        for other in ('"other"', tag.strip('"'), f'"{tag}'):
            self.assertEqual(self.world.server.get("/", If_None_Match=other)[0], 200, other)


class EncryptionTests(AccessCase):
    def context(self, **limits: ssl.TLSVersion) -> ssl.SSLContext:
        context = ssl.create_default_context()
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        # Old versions need this in OpenSSL 3.
        context.set_ciphers("ALL:@SECLEVEL=0")
        for name, version in limits.items():
            setattr(context, name, version)
        return context

    def connect(self, server: Server, context: ssl.SSLContext) -> ssl.SSLSocket:
        return context.wrap_socket(socket.create_connection(("127.0.0.1", server.port), timeout=PATIENCE))

    def shown(self, server: Server) -> bytes | None:
        with contextlib.suppress(OSError), self.connect(server, self.context()) as connection:
            return connection.getpeercert(binary_form=True)
        return None

    @staticmethod
    def der(path: pathlib.Path) -> bytes:
        return ssl.PEM_cert_to_DER_cert(re.findall("-----BEGIN CERT.*?END CERTIFICATE-----", path.read_text(), re.S)[0])

    def status(self, server: Server, context: ssl.SSLContext) -> int:
        with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", server.port, timeout=PATIENCE, context=context)) as connection:
            connection.request("GET", "/api/v1/server")
            return connection.getresponse().status

    def test_old_versions_of_tls_are_refused(self) -> None:
        path = self.certificate("versions")
        server = self.serve("--listen-certificate", str(path))
        wait_for("the server", lambda: self.shown(server) is not None)
        for version, works in ((ssl.TLSVersion.TLSv1, False), (ssl.TLSVersion.TLSv1_1, False), (ssl.TLSVersion.TLSv1_2, True),
                               (ssl.TLSVersion.TLSv1_3, True)):
            with self.subTest(version):
                context = self.context(minimum_version=version, maximum_version=version)
                if works:
                    self.assertEqual(self.status(server, context), 200)
                else:
                    self.assertRaises(ssl.SSLError, self.status, server, context)

    def test_a_renewed_certificate_is_used_without_a_restart(self) -> None:
        path = self.certificate("renewed")
        server = self.serve("--listen-certificate", str(path))
        first = self.der(path)
        renewed = self.certificate("next")
        second = self.der(renewed)
        wait_for("the server", lambda: self.shown(server) == first)
        with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", server.port, timeout=PATIENCE, context=self.context())) as older:
            def ask() -> tuple[int, bytes]:
                older.request("GET", "/livez")
                with older.getresponse() as answer:
                    answer.read()
                    return answer.status, older.sock.getpeercert(binary_form=True)

            def is_renewed() -> bool:
                # The connection stays open only while it is used. A new one would show the second certificate.
                is_new = self.shown(server) == second
                self.assertEqual(ask(), (200, first))
                return is_new

            self.assertEqual(ask(), (200, first))
            renewed.rename(path)
            wait_for("the new certificate", is_renewed)
        path.write_text("no certificate")
        wait_for("the warning", lambda: "keeps the old ones" in pathlib.Path(server.output.name).read_text())
        self.assertEqual(self.shown(server), second)

    def test_only_certificates_for_clients_open_the_console(self) -> None:
        path = self.certificate("server")
        purposes = {"any": [], "client": ["-addext", "extendedKeyUsage=clientAuth"], "other": ["-addext", "extendedKeyUsage=serverAuth"]}
        clients = {name: self.certificate(name, *options) for name, options in purposes.items()}
        trusted = self.folder / "trusted.pem"
        trusted.write_text("".join((self.folder / f"{name}.crt").read_text() for name in clients))
        server = self.serve("--listen-certificate", str(path), "--listen-authority", str(trusted))
        wait_for("the server", lambda: self.shown(server) is not None)
        self.assertEqual(self.status(server, self.context()), 403)
        for name, status in (("any", 200), ("client", 200), ("other", 403)):
            with self.subTest(name):
                context = self.context()
                context.load_cert_chain(clients[name])
                self.assertEqual(self.status(server, context), status)


class ProxyTests(AccessCase):
    """The examples in packaging/proxies, with the ports and files of the test."""

    @contextlib.contextmanager
    def nginx(self, change: Callable[[str], str], server: Server) -> Iterator[int]:
        program = shutil.which("nginx", path=f"{os.environ['PATH']}:/usr/sbin")
        if not program:
            self.skipTest("there is no nginx here")
        port, folder = free_ports(1)[0], self.folder / "nginx"
        folder.mkdir(exist_ok=True)
        path = self.certificate("proxy")
        site = (ROOT / "packaging/proxies/nginx.conf").read_text()
        for old, new in (("listen 443 ssl", f"listen 127.0.0.1:{port} ssl"), ("/etc/ssl/muster.pem", str(path)),
                         ("/etc/ssl/muster.key", str(path)), ("127.0.0.1:6878", f"127.0.0.1:{server.port}")):
            self.assertIn(old, site)
            site = site.replace(old, new)
        places = "".join(f"{name}_temp_path {folder}/{name}; " for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        user = "user root; " if os.geteuid() == 0 else ""
        (folder / "nginx.conf").write_text(f"{user}daemon off; pid {folder}/pid; error_log stderr; events {{}}\n"
                                           f"http {{ access_log off; {places}\n{change(site)}}}\n")
        with self.running([program, "-p", str(folder), "-e", "stderr", "-c", str(folder / "nginx.conf")], port):
            yield port

    @contextlib.contextmanager
    def running(self, words: list[str], port: int, **environment: str) -> Iterator[None]:
        process = subprocess.Popen(words, env={**os.environ, **environment}, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

        def answers() -> bool:
            self.assertIsNone(process.poll(), f"{words[0]} has ended")
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), timeout=PATIENCE):
                return True
            return False

        try:
            wait_for(words[0], answers)
            yield
        finally:
            process.terminate()
            process.wait(PATIENCE)

    def check(self, port: int) -> None:
        """Uses the console through the proxy, as a browser does."""
        context = ssl.create_default_context()
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        host = f"{NAME}:{port}"

        def request(method: str, path: str, body: str | None = None) -> http.client.HTTPResponse:
            connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=PATIENCE, context=context)
            # The server name of TLS selects the site in Caddy.
            connection.sock = context.wrap_socket(socket.create_connection(("127.0.0.1", port), timeout=PATIENCE), server_hostname=NAME)
            connections.callback(connection.close)
            connection.request(method, path, body, {
                "Host": host, "Origin": f"https://{host}", "Sec-Fetch-Site": "same-origin", "Authorization": f"Bearer {TOKEN}",
                "Content-Type": "application/json"})
            return connection.getresponse()

        # Caddy ends only after its connections.
        with contextlib.ExitStack() as connections:
            self.assertEqual(request("GET", "/").status, 200)
            with request("GET", "/api/v1/events?cluster=c") as events:
                self.assertEqual(events.status, 200)
                self.assertIn(b"retry", events.readline())
                self.assertEqual(events.readline(), b"\n")
                answers: list[int] = []
                change = threading.Thread(target=lambda: answers.append(
                    request("POST", "/api/v1/configure", '{"cluster": "c", "voters-min": "1"}').status))
                change.start()
                # A proxy that collects events would forward this one when it has several kilobytes.
                while not (line := events.readline()).startswith(b"id: "):
                    self.assertIn(line, (b":\n", b"\n"))
                change.join(PATIENCE)
                self.assertEqual(answers, [200])

    def test_nginx(self) -> None:
        server = self.serve("--listen-name", NAME).wait()
        with self.nginx(str, server) as port:
            self.check(port)

    def test_nginx_that_drops_the_port_is_trusted_with_it(self) -> None:
        def change(site: str) -> str:
            self.assertIn("Host $http_host;", site)
            return site.replace("Host $http_host;", "Host $host; proxy_set_header X-Forwarded-Host $http_host;")

        with self.nginx(change, self.serve("--listen-name", NAME, "--listen-proxy", "127.0.0.0/8").wait()) as port:
            self.check(port)

    def test_caddy(self) -> None:
        program = shutil.which("caddy")
        if not program:
            self.skipTest("there is no caddy here")
        server, port = self.serve("--listen-name", NAME).wait(), free_ports(1)[0]
        path = self.certificate("proxy")
        site = (ROOT / "packaging/proxies/Caddyfile").read_text()
        for old, new in ((f"\n{NAME} {{", f"\n{NAME}:{port} {{\n\tbind 127.0.0.1\n\ttls {path} {path}"),
                         ("127.0.0.1:6878", f"127.0.0.1:{server.port}")):
            self.assertIn(old, site)
            site = site.replace(old, new)
        file = self.folder / "Caddyfile"
        file.write_text("{\n\tadmin off\n\tauto_https off\n}\n" + site)
        with self.running([program, "run", "--adapter", "caddyfile", "--config", str(file)], port, HOME=str(self.folder)):
            self.check(port)
