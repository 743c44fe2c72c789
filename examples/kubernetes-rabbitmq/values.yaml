# The manager and the gate for an existing RabbitMQ. The cluster has no policy, so Muster changes no queue.
# The names are those of a RabbitmqCluster `mq` in the namespace `default`; the release is `mq`, too.
etcd:
  enabled: false
gate:
  statefulSet: mq-server
  node: rabbit@{pod}.mq-nodes.default
