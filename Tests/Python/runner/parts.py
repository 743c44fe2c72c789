"""The parts of the tests, in the order in which they run. Each is one run of pytest."""
import dataclasses

# Seconds for one wait, where several virtual machines of Java or Erlang start at once, or whole machines do.
SLOW_SERVERS = 240


@dataclasses.dataclass(frozen=True)
class Part:
    name: str
    # How many tests run at a time. Most tests wait, but their servers use processor time meanwhile.
    jobs: int
    # The purpose for scripts/setup.
    setup: str = "test-all"
    # Replaces the limit in fixtures/patience.py.
    patience: int | None = None


QUICK = Part("quick", 3, "test")
CI = Part("ci", 3, "test-ci")
ALL = [
    QUICK,
    CI,
    Part("program", 4),
    Part("serving", 4),
    Part("simulation", 2, "test"),
    # More clusters than these starve two cores for longer than the short leases of the stories.
    Part("etcd", 4),
    Part("systemd", 4, patience=SLOW_SERVERS),
    Part("kafka", 4, patience=SLOW_SERVERS),
    Part("kafka-production", 3, patience=SLOW_SERVERS),
    Part("controllers", 2, patience=SLOW_SERVERS),
    Part("nats", 4, patience=SLOW_SERVERS),
    Part("zookeeper", 2, patience=SLOW_SERVERS),
    Part("rabbitmq", 3, patience=SLOW_SERVERS),
    Part("guides", 4, patience=SLOW_SERVERS),
    Part("trials", 2, patience=SLOW_SERVERS),
    Part("image", 1, "test-package"),
    Part("package", 3, "test-package", SLOW_SERVERS),
    Part("kubernetes", 3, patience=SLOW_SERVERS),
    Part("etcd-releases", 6),
    Part("nats-releases", 4, patience=SLOW_SERVERS),
    Part("zookeeper-releases", 3, patience=SLOW_SERVERS),
    Part("rabbitmq-releases", 3, patience=SLOW_SERVERS),
]
SEARCH = Part("search", 3, patience=SLOW_SERVERS)
BY_NAME = {part.name: part for part in (*ALL, SEARCH)}
