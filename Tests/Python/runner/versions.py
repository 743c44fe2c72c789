#!/usr/bin/env python3
"""The releases of other software that Muster supports, each with the step that runs on it.

As a program it prints docs/VERSIONS.md. `scripts/test` takes its steps for these releases from here.
"""
import dataclasses
import functools

from step import PYTHON, Step, ran_tests

NEW_LIBRDKAFKA = "2.16.0"
DEBIAN = {"Debian 13": "trixie", "Debian sid": "sid"}


@dataclasses.dataclass(frozen=True)
class Release:
    version: str
    source: str
    # The name of a step in steps.py, or a step that exists only for this release.
    step: str | Step
    # For a release of Debian 12: its package.
    package: str = ""

    @property
    def step_name(self) -> str:
        return self.step if isinstance(self.step, str) else self.step.name


@dataclasses.dataclass(frozen=True)
class System:
    title: str
    releases: list[Release]
    notes: str


def launcher(program: str, *words: str) -> str:
    return f"{PYTHON}launchers/{program} {' '.join(words)}"


def etcd(version: str, source: str, test: str) -> Release:
    command = launcher("on_etcd.py", DEBIAN.get(source, version), f"{PYTHON}etcd/{test}")
    return Release(version, source, Step(f"etcd-{version}", command, lanes=3 if test == ETCD_STORIES else 1))


def rabbitmq(version: str, source: str, tests: str = "ReleaseTests") -> Release:
    place = ("on_debian_rabbitmq.py", DEBIAN[source]) if source in DEBIAN else ("on_conda_rabbitmq.py", version)
    command = launcher(*place, f"{PYTHON}rabbitmq/test_rabbitmq.py {{muster}} {tests}")
    return Release(version, source, Step(f"rabbitmq-{version}", command))


def store(engine: str, version: str, source: str, *tests: str) -> Release:
    """A release of an engine with installed hooks. Each test is a program and its arguments."""
    commands = " && ".join(f"{PYTHON}agent/{program} {{muster}} {names}" for program, names in (each.split(" ", 1) for each in tests))
    return Release(version, source, Step(f"{engine}-{version}", launcher("on_debian_store.py", engine, DEBIAN[source], f"sh -c '{commands}'")))


def library(package: str, oldest: str, newest: str) -> list[Release]:
    return [Release(oldest, "Debian 12", "debian-package", package), Release(newest, "Debian sid", "debian-package")]


ETCD_STORIES = "test_etcd_stories.py {muster} two_of_five_are_lost a_leader_is_removed a_node_comes_back_with_an_empty_disk"
NATS_TESTS = ("test_ordinary_stores.py NatsTests -k come_and_go", "test_nats_setups.py -k an_edit -k login -k RemovedServerTests",
              "test_nats_copies.py -k raised -k last_delivery -k snapshot -k encrypted -k without_a_leader")
ZOOKEEPER_TESTS = ("test_ordinary_stores.py ZooKeeperTests -k come_and_go", "test_zookeeper_setups.py -k observer -k without_reconfig",
                   "test_zookeeper_catching_up.py EngineTests HookTests OverlapTests")
KAFKA_3_9 = Step("kafka-3.9-contract", launcher("on_kafka_3_9.py", "{swift_test} --filter ^MusterLogTests[.]Contract"),
                 needs=("kafka",), judge=ran_tests, lanes=4)
NEW_CLIENT = Step("kafka-new-client", launcher("on_new_librdkafka.py", PYTHON + "kafka_log/test_kafka.py {muster} ClientTests"),
                  needs=("kafka",))

SYSTEMS = [
    System("etcd", [
        etcd("3.4.3", "conda-forge", ETCD_STORIES),
        Release("3.4.23", "Debian 12", "etcd-stories", "etcd-server"),
        etcd("3.5.16", "Debian 13", ETCD_STORIES),
        # This release accepts a new member while a voter is away.
        etcd("3.5.30", "Debian sid", "test_operations.py {muster}"),
    ], """\
The agent also knows the functions of 3.6, which is not tried. Beside a later release, `muster status` says that the
agent does not know it.

Use 3.5.31, 3.6.12 or later if you can. In earlier releases, `member update` turns a learner into a voter in the member
list, but not in Raft. Muster never does that. Since 3.5.30 and 3.6.11, a group of four or more can get a new member
before a lost one leaves."""),
    System("Kafka as the log", [
        Release("3.9.2", "`KAFKA_HOME`", KAFKA_3_9),
        Release("4.3.1", "`KAFKA_HOME`", "MusterLogTests"),
    ], "[Managed services](guides/kafka.md#managed-services) are not tried, but a broker with their limits is."),
    System("Kafka's controllers", [
        Release("4.3.1", "`KAFKA_HOME`", "kafka-real-controllers"),
    ], """\
They need a dynamic quorum (`kraft.version=1`), which Kafka has since 3.9. The step `demo-kafka` also checks that a
static quorum of 3.9.2 is refused; a dynamic one of 3.9 is not tried.
If a controller does not know a request of the agent, `muster status` names it."""),
    System("RabbitMQ", [
        rabbitmq("3.10.5", "conda-forge"),
        Release("3.10.8", "Debian 12", "rabbitmq", "rabbitmq-server"),
        rabbitmq("3.12.13", "conda-forge"),
        rabbitmq("3.13.7", "conda-forge"),
        # The first line whose queues have members without a vote by default.
        rabbitmq("4.0.5", "Debian 13", tests=""),
        Release("4.1.3", "conda-forge", "rabbitmq-upgrade"),
        rabbitmq("4.2.4", "conda-forge"),
        Release("4.2.5", "conda-forge", "rabbitmq-upgrade"),
        rabbitmq("4.3.6", "Debian sid"),
    ], """\
The step `rabbitmq-upgrade` upgrades running brokers from 4.1.3 to 4.2.5, and then moves them to the store Khepri. If a
broker lacks a function that the agent needs, `muster status` names it."""),
    System("NATS", [
        Release("2.9.10", "Debian 12", "nats", "nats-server"),
        store("nats", "2.10.27", "Debian 13", *NATS_TESTS),
        store("nats", "2.15.1", "Debian sid", *NATS_TESTS),
    ], """\
Use 2.10.27 or later, because 2.9.10 can [lose a message](guides/nats-reference.md#replicas-with-different-messages).
The lines between 2.10 and 2.15 are not tried. Nor are gateways, leaf nodes and logins with tokens or keys."""),
    System("ZooKeeper", [
        Release("3.8.0", "Debian 12", "zookeeper", "zookeeper"),
        store("zookeeper", "3.9.3", "Debian 13", *ZOOKEEPER_TESTS),
        store("zookeeper", "3.9.6", "Debian sid", *ZOOKEEPER_TESTS),
    ], "The tests use TLS for clients and between the servers, and a login by digest. SASL is not tried."),
    System("Kubernetes", [Release("1.34.3", "conda-forge", "kubernetes-etcd")], """\
The API server, the controllers, the scheduler and Helm 4.2.0 are real. The kubelet, volumes and DNS are stand-ins. The operators of
RabbitMQ and Prometheus are not tried."""),
    System("librdkafka", [
        Release("2.0.2", "Debian 12", "kafka-clients", "librdkafka1"),
        Release(NEW_LIBRDKAFKA, "PyPI, `confluent-kafka`", NEW_CLIENT),
    ], "Managers use the classic group protocol. `group.protocol` cannot be set."),
    System("SQLite", library("libsqlite3-0", "3.40.1", "3.53.4"), """\
Before 3.51.3, except 3.50.7 and 3.44.6, two checkpoints at the same time can damage a file. Muster runs only one. Let
no other program write to the log."""),
    System("libmicrohttpd", library("libmicrohttpd12", "0.9.75", "1.0.10"), """\
It serves the console and `--listen`. The [examples for proxies](guides/console.md#behind-a-proxy) run with the nginx
and the Caddy of Debian 12."""),
    System("GnuTLS", library("libgnutls30", "3.7.9", "3.8.13"), "libmicrohttpd uses it for HTTPS."),
]
RELEASES = [release for system in SYSTEMS for release in system.releases]

BEGINNING = """\
# Supported versions

A release is supported if a test runs on it. Each table has the oldest and the newest release of each line that the tests
can get, from etcd 3.4 and RabbitMQ 3.10 on. Other releases are not tried. `scripts/test STEP` repeats a test.

The package is built on Debian 12. The step `debian-package` installs, uses, upgrades and removes it on Debian 12, 13 and
sid. Ubuntu is not tried."""


def own_steps(system: str) -> list[Step]:
    """The steps that exist only for a release, and whose names begin with the system."""
    return [release.step for release in RELEASES if isinstance(release.step, Step) and release.step.name.startswith(f"{system}-")]


def checked(step: Step) -> Step:
    """The same step, which fails unless its output names the releases that it fetches. A source may have moved on."""
    wanted = [each for each in RELEASES if each.step_name == step.name and not each.package and "KAFKA_HOME" not in each.source]
    return dataclasses.replace(step, judge=functools.partial(judge, step, wanted)) if wanted else step


def judge(step: Step, wanted: list[Release], output: str) -> str | None:
    for release in wanted:
        if release.version not in output:
            return f"it did not run on {release.version} from {release.source}; update versions.py"
    return step.judge(output) if step.judge else None


def page() -> str:
    parts = [BEGINNING]
    for system in SYSTEMS:
        rows = [f"| {release.version} | {release.source} | `{release.step_name}` |" for release in system.releases]
        parts += [f"## {system.title}", "\n".join(["| release | from | step |", "|---|---|---|", *rows]), system.notes]
    return "\n\n".join(parts) + "\n"


if __name__ == "__main__":
    print(page(), end="")
