"""Debian's etcd with TLS on machines with systemd, as it runs before Muster comes."""
import pathlib
import shutil
import subprocess

from fixtures.neighbours import Neighbours

from etcd.systemd_machines import Machine

ETCDCTL = "etcdctl --endpoints https://10.0.0.1:2379 --cacert /etc/etcd/ca.pem --cert /etc/etcd/client.pem --key /etc/etcd/client-key.pem"
TLS = """ETCD_CERT_FILE=/etc/etcd/server.pem
ETCD_KEY_FILE=/etc/etcd/server-key.pem
ETCD_TRUSTED_CA_FILE=/etc/etcd/ca.pem
ETCD_CLIENT_CERT_AUTH=true
ETCD_PEER_CERT_FILE=/etc/etcd/peer.pem
ETCD_PEER_KEY_FILE=/etc/etcd/peer-key.pem
ETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/ca.pem
ETCD_PEER_CLIENT_CERT_AUTH=true
"""


class Authority:
    """Signs certificates."""

    KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")

    def __init__(self, folder: pathlib.Path, name: str) -> None:
        self.certificate, self.key = folder / f"{name}.pem", folder / f"{name}.key"
        self.openssl("-subj", f"/CN={name}", "-out", self.certificate, "-keyout", self.key)

    def openssl(self, *words: object) -> None:
        subprocess.run(["openssl", "req", "-x509", *self.KEY, "-days", "100", *words], check=True, capture_output=True)

    def issue(self, machine: Machine, certificate: str, key: str, names: str = "", uses: str = "serverAuth,clientAuth") -> None:
        machine.path(certificate).parent.mkdir(parents=True, exist_ok=True)
        self.openssl("-CA", self.certificate, "-CAkey", self.key, "-subj", "/CN=etcd", "-addext", "basicConstraints=CA:FALSE",
                     "-addext", f"subjectAltName={names or f'IP:{machine.address},IP:127.0.0.1'}", "-addext", f"extendedKeyUsage={uses}",
                     "-out", machine.path(certificate), "-keyout", machine.path(key))


def certify(machine: Machine, authority: Authority, owner: str = "etcd") -> None:
    for name in ("server", "peer", "client"):
        authority.issue(machine, f"/etc/etcd/{name}.pem", f"/etc/etcd/{name}-key.pem")
    shutil.copy(authority.certificate, machine.path("/etc/etcd/ca.pem"))
    machine.run(f"chown -R {owner} /etc/etcd")


def plant(neighbours: Neighbours, machine: Machine, data: str, owner: str) -> None:
    """The neighbours belong to the agent's user, so only the agent's care protects them."""
    neighbours.plant(machine.path(data))
    top = "/".join(data.split("/")[:4])
    machine.run(f"chown -hR {owner}: {top}")


def found(machines: list[Machine], neighbours: Neighbours) -> None:
    """Starts the members e1, e2 and so on with Debian's own unit."""
    members = ",".join(f"e{number}=https://{each.address}:2380" for number, each in enumerate(machines, 1))
    for number, machine in enumerate(machines, 1):
        plant(neighbours, machine, "/var/lib/etcd/default", "etcd")
        client, peer = f"https://{machine.address}:2379", f"https://{machine.address}:2380"
        machine.write("/etc/default/etcd", TLS + (
            f"ETCD_NAME=e{number}\nETCD_INITIAL_CLUSTER={members}\nETCD_LISTEN_CLIENT_URLS={client}\nETCD_ADVERTISE_CLIENT_URLS={client}\n"
            f"ETCD_LISTEN_PEER_URLS={peer}\nETCD_INITIAL_ADVERTISE_PEER_URLS={peer}\n"))
        machine.run("systemctl enable --now --no-block etcd")
    for machine in machines:
        machine.run("systemctl start etcd")
