"""One adapter for each engine."""
from .etcd import Etcd
from .kafka import Kafka
from .nats import Nats
from .rabbitmq import RabbitMQ
from .zookeeper import ZooKeeper

ENGINES = {"etcd": Etcd, "kafka": Kafka, "nats": Nats, "rabbitmq": RabbitMQ, "zookeeper": ZooKeeper}
