"""Real nginx and HAProxy on loopback, with the followers of the guide. Neither repeats a request, which would hide a loss."""
import shlex
import socket

from fixtures.built import ROOT
from fixtures.patience import free_ports, wait_for
from guides.transcript import Page

from following.web import Web


def options_of_guide(web: Web, proxy: str) -> list[str]:
    """The options of `muster follow` for this proxy, with the files in the test's folder, and without the reload."""
    line = Page(ROOT / "docs/guides/follow.md", proxy).block("sh").replace("\\\n", "")
    line = line.replace(f"/etc/{proxy.lower()}", str(web.folder)).replace("haproxy -c", "/usr/sbin/haproxy -c")
    words = shlex.split(line.removeprefix("muster follow"))
    return words[:words.index("--then")]


def wait_until_it_listens(port: int) -> int:
    def listens() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    wait_for(f"port {port} is open", listens)
    return port


def start_nginx(web: Web) -> int:
    (port,), folder = free_ports(1), web.folder
    temporary = " ".join(f"{kind}_temp_path {folder}/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (folder / "nginx.conf").write_text(f"""
        daemon off; pid {folder}/nginx.pid; error_log stderr; events {{}}
        http {{
            access_log off; {temporary}
            upstream web {{ include {folder}/web.inc; }}
            server {{ listen 127.0.0.1:{port}; location / {{ proxy_pass http://web; proxy_next_upstream off; }} }}
        }}""")
    nginx = f"/usr/sbin/nginx -e stderr -c {folder}/nginx.conf"
    options = options_of_guide(web, "nginx")
    web.run("follow", "--once", *options)
    web.start("nginx", nginx.split())
    wait_until_it_listens(port)
    web.follow(*options, "--then", f"{nginx} -s reload", name="follow-nginx")
    return port


def start_haproxy(web: Web) -> int:
    (port,), folder = free_ports(1), web.folder
    (folder / "haproxy.cfg").write_text(f"""
        defaults
            mode http
            balance roundrobin
            retries 0
            timeout connect 30s
            timeout client 30s
            timeout server 30s
        frontend web
            bind 127.0.0.1:{port}
            default_backend web
""")
    haproxy = f"/usr/sbin/haproxy -f {folder}/haproxy.cfg"
    options = options_of_guide(web, "HAProxy")
    web.run("follow", "--once", *options)
    web.start("haproxy", [*haproxy.split(), "-f", folder / "web.cfg", "-W", "-db"])
    wait_until_it_listens(port)
    web.follow(*options, "--then", f"kill -USR2 {web.processes[-1].pid}", name="follow-haproxy")
    return port
