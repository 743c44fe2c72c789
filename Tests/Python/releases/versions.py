"""The releases of other software that Muster supports, each with the part or step that runs on it.

As a program it writes the two pages VERSIONS.md. `scripts/test` takes its steps for these releases from here.
"""
import dataclasses
import fnmatch
from collections.abc import Callable

from fixtures.built import ROOT

from releases import fetching

KUBERNETES = "1.34.3"


@dataclasses.dataclass(frozen=True)
class Release:
    version: str
    source: str
    step: str
    # For a release of Debian 12: its package.
    package: str = ""
    # For a step that repeats other tests: its part, the function that gets the release, and patterns of those steps or tests.
    part: str = ""
    fetch: Callable | None = None
    patterns: tuple[str, ...] = ()

    def repeats(self, step: str, test: str) -> bool:
        return any(pattern == step or fnmatch.fnmatch(f"{step}:{test}", pattern) for pattern in self.patterns)

    def environment(self):
        return self.fetch(self.version, self.source)


@dataclasses.dataclass(frozen=True)
class System:
    title: str
    releases: list[Release]
    notes: str


def fetched(fetch: Callable, version: str, source: str, *patterns: str) -> Release:
    engine = fetch.__name__
    return Release(version, source, f"{engine}-{version}", part=f"{engine}-releases", fetch=fetch, patterns=patterns)


def library(package: str, oldest: str, newest: str) -> list[Release]:
    return [Release(oldest, "Debian 12", "debian-package", package), Release(newest, "Debian sid", "debian-package")]


# The whole suites. Tests under systemd use the installed release, and some tests of RabbitMQ are about the store Mnesia.
ETCD = ("etcd-two-of-five", "etcd-stories", "etcd-agents", "etcd-blame", "etcd-disks", "etcd-health", "etcd-keeper", "etcd-kept",
        "etcd-operations", "etcd-permits", "etcd-returning-disks", "etcd-servers", "etcd-settings", "etcd-watch", "cut-link-etcd")
RABBITMQ = ("rabbitmq-story", "rabbitmq-advice", "rabbitmq-copies", "rabbitmq-replacement")
NATS = ("nats-story", "nats-consumers", "nats-copies", "nats-setups", "nats-stops")
ZOOKEEPER = ("zookeeper-story", "zookeeper-catching-up", "zookeeper-setups", "zookeeper-stops")
ETCD_SMOKE = ("etcd-stories:*a_leader_is_removed", "etcd-stories:*comes_back_with_an_empty_disk")

SYSTEMS = [
    System("etcd", [
        fetched(fetching.etcd, "3.4.3", "conda-forge", *ETCD_SMOKE),
        Release("3.4.23", "Debian 12", "etcd", "etcd-server"),
        fetched(fetching.etcd, "3.5.16", "Debian 13", *ETCD_SMOKE),
        # This release accepts a new member while a voter is away.
        fetched(fetching.etcd, "3.5.30", "Debian sid", *ETCD),
    ], """\
The agent also knows the functions of 3.6, which is not tried. Beside a later release, `muster status` says that the
agent does not know it. A release that writes no `.snap` files cannot work: the agent [proves votes](engines/etcd-reference.md#a-listed-voter-has-no-vote) with them.

Use 3.5.31, 3.6.12 or later if you can. In earlier releases, `member update` turns a learner into a voter in the member
list, but not in Raft. Muster never does that. Since 3.5.30 and 3.6.11, a group of four or more can get a new member
before a lost one leaves."""),
    System("Kafka as the log", [
        Release("3.9.2", "`KAFKA_HOME`", "kafka-3.9-contract", part="kafka", fetch=fetching.older_kafka, patterns=("kafka-contract",)),
        Release("4.3.1", "`KAFKA_HOME`", "kafka"),
    ], "[Managed services](guides/kafka.md#managed-services) are not tried, but a broker with their limits is."),
    System("Kafka's controllers", [
        Release("4.3.1", "`KAFKA_HOME`", "kafka-real-controllers"),
    ], """\
They need a dynamic quorum (`kraft.version=1`), which Kafka has since 3.9. The step `demo-kafka` also checks that a
static quorum of 3.9.2 is refused; a dynamic one of 3.9 is not tried.
If a controller does not know a request of the agent, `muster status` names it."""),
    System("RabbitMQ", [
        Release("3.10.5", "conda-forge", "rabbitmq-smoke"),
        Release("3.10.8", "Debian 12", "rabbitmq", "rabbitmq-server"),
        fetched(fetching.rabbitmq, "3.12.13", "conda-forge", "rabbitmq-smoke"),
        fetched(fetching.rabbitmq, "3.13.7", "conda-forge", "rabbitmq-smoke"),
        # The first line whose queues have members without a vote by default.
        fetched(fetching.rabbitmq, "4.0.5", "Debian 13", "rabbitmq-smoke"),
        Release("4.1.3", "conda-forge", "rabbitmq-upgrade"),
        fetched(fetching.rabbitmq, "4.2.4", "conda-forge", "rabbitmq-smoke"),
        Release("4.2.5", "conda-forge", "rabbitmq-upgrade"),
        fetched(fetching.rabbitmq, "4.3.6", "Debian sid", *RABBITMQ),
    ], """\
The step `rabbitmq-upgrade` upgrades running brokers from 4.1.3 to 4.2.5, and then moves them to the store Khepri. If a
broker lacks a function that the agent needs, `muster status` names it.

Two repairs overwrite Ra's state, and run only where they are tested. The agent raises a leader's query counter on 3.10, 3.12, 3.13 and 4.0.
The repair of a stream coordinator without a majority exists for 3.10 and 4.3."""),
    System("NATS", [
        Release("2.9.10", "Debian 12", "nats", "nats-server"),
        fetched(fetching.nats, "2.10.27", "Debian 13", "nats-story:*come_and_go*", "nats-consumers"),
        fetched(fetching.nats, "2.15.1", "Debian sid", *NATS),
    ], """\
Use 2.10.27 or later, because 2.9.10 can [lose a message](engines/nats-reference.md#replicas-with-different-messages).
The lines between 2.10 and 2.15 are not tried. Nor are gateways and leaf nodes.

The hooks log in with a user and a password, so they cannot work with an operator and JWTs, or with a system account that has only NKeys.
They cannot work with `handshake_first: true` either, because they await the server's greeting before TLS."""),
    System("ZooKeeper", [
        Release("3.8.0", "Debian 12", "zookeeper", "zookeeper"),
        fetched(fetching.zookeeper, "3.9.3", "Debian 13", "zookeeper-story:*come_and_go*"),
        fetched(fetching.zookeeper, "3.9.6", "Debian sid", *ZOOKEEPER),
    ], "The tests use TLS for clients and between the servers, and a login by digest. SASL is not tried."),
    System("Kubernetes", [Release(KUBERNETES, "conda-forge", "kubernetes-etcd")], """\
The API server, the controllers, the scheduler and Helm 4.2.0 are real. The kubelet, volumes and DNS are stand-ins. The operators of
RabbitMQ and Prometheus are not tried."""),
    System("librdkafka", [
        Release("2.0.2", "Debian 12", "kafka-clients", "librdkafka1"),
        Release("2.8.0", "Muster's package", "kafka-packaged-client", part="kafka", fetch=fetching.packaged_librdkafka,
                patterns=("kafka-contract", "kafka-clients", "kafka-topics", "kafka-bad-batches")),
        Release("2.16.0", "PyPI, `confluent-kafka`", "kafka-new-client", part="kafka", fetch=fetching.librdkafka, patterns=("kafka-clients",)),
    ], "2.0.2 has no OAuth, and cannot log in to Kafka 4 with SCRAM.\nManagers use the classic group protocol. `group.protocol` cannot be set."),
    System("SQLite", library("libsqlite3-0", "3.40.1", "3.53.4"), """\
Before 3.51.3, except 3.50.7 and 3.44.6, two checkpoints at the same time can damage a file. Muster runs only one. Let
no other program write to the log."""),
    System("libmicrohttpd", library("libmicrohttpd12", "0.9.75", "1.0.10"), """\
It serves the console and `--listen`. The [examples for proxies](reference/api.md#behind-a-proxy) run with the nginx
and the Caddy of Debian 12."""),
    System("GnuTLS", library("libgnutls30", "3.7.9", "3.8.13"), "libmicrohttpd uses it for HTTPS."),
]
RELEASES = [release for system in SYSTEMS for release in system.releases]
FETCHED = {release.step: release for release in RELEASES if release.fetch}

OF_RAFT = ("etcd", "Kafka's controllers", "RabbitMQ", "NATS", "ZooKeeper", "Kubernetes")

BEGINNING = """\
# Supported versions

A release is supported if a test runs on it. Each table has the oldest and the newest release of each line that the tests
can get. Other releases are not tried. `scripts/test NAME` repeats a part or a step. [Raft stores](raft/VERSIONS.md) have their own page.

The package is built on Debian 12. The step `debian-package` installs, uses, upgrades and removes it on Debian 12, 13 and
sid. Ubuntu is not tried."""

BEGINNING_OF_RAFT = """\
# Supported versions of the engines

As on [the main page](../VERSIONS.md), a release is supported if a test runs on it. The tables begin with etcd 3.4 and RabbitMQ 3.10.

The suite of an engine runs on the release of Debian 12, which belongs to the oldest line, and on the newest release.
The other releases get a short test. Tests under systemd, and those of RabbitMQ's partitions and identities, run only on
Debian 12's release. The tests of RabbitMQ's planned stops and slow links run on 4.2.5."""


def page(beginning: str, systems: list[System]) -> str:
    parts = [beginning]
    for system in systems:
        rows = [f"| {release.version} | {release.source} | `{release.step}` |" for release in system.releases]
        parts += [f"## {system.title}", "\n".join(["| release | from | part or step |", "|---|---|---|", *rows]), system.notes]
    return "\n\n".join(parts) + "\n"


def pages() -> dict[str, str]:
    """The texts by their paths in the repository."""
    return {
        "docs/VERSIONS.md": page(BEGINNING, [system for system in SYSTEMS if system.title not in OF_RAFT]),
        "docs/raft/VERSIONS.md": page(BEGINNING_OF_RAFT, [system for system in SYSTEMS if system.title in OF_RAFT]),
    }


if __name__ == "__main__":
    for path, text in pages().items():
        (ROOT / path).write_text(text)
