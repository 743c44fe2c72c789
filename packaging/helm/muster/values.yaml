# The target `etcd` of docker/Dockerfile, in your registry. Without etcd, the default target is enough.
image: ""
imagePullSecrets: []

# The user and group of all pods. Set it to null where the platform assigns one.
user: 10001

manager:
  # kafka://HOST:PORT/PREFIX, or empty for SQLite on a volume.
  kafka: ""
  # Options of `muster manager`, such as `kafka` with the properties of librdkafka. They are kept in a Secret.
  settings: {}
  # A Secret whose files appear in /etc/muster/files, such as Kafka's certificates.
  filesSecret: ""
  # A volume that is bound to one machine keeps the manager away while that machine is drained.
  storage: {size: 4Gi, className: ""}
  resources:
    requests: {cpu: 50m, memory: 128Mi}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podLabels: {}
  podAnnotations: {}

gate:
  # Without the gate, the chart has no objects outside of its namespace, and only the budget protects the pods.
  enabled: true
  # While Muster is away, Fail refuses to stop a running pod unless etcd.budget covers that stop. Ignore allows it without a proof.
  failurePolicy: Fail
  # The API server must reach this port of the manager's pod. Private clusters of GKE allow 10250.
  port: 6879
  # A pod that does not come back is held for so long. Its removal delay begins afterwards.
  hold: 15m
  # Without etcd: the existing StatefulSet, the names of its nodes, and how many of its pods get a credential.
  statefulSet: ""
  node: "{pod}"
  pods: 7

etcd:
  enabled: true
  size: 3
  # A Secret with ca.crt, tls.crt and tls.key, for servers and clients. Empty: no TLS. Choose at the installation.
  tlsSecret: ""
  # A PodDisruptionBudget. Kubernetes evicts no pod that has two budgets, so turn it off if you keep one of your own.
  budget: true
  # Options of `muster configure`, such as `removal-delay: 10m`. One that you take out keeps its last value.
  policy: {}
  # Options of `muster agent`, and etcd's own variables.
  settings: {}
  env:
    ETCD_AUTO_COMPACTION_RETENTION: 1h
    # A member that returns does not force an election.
    ETCD_PRE_VOTE: "true"
  # A Secret whose files appear in /etc/muster/files, such as the one for `etcd-password-file`.
  filesSecret: ""
  # Whether no two members may share a machine.
  onePerNode: true
  storage: {size: 8Gi, className: ""}
  resources:
    requests: {cpu: 100m, memory: 256Mi}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podLabels: {}
  podAnnotations: {}

# It cannot change after the installation.
clusterDomain: cluster.local
# Whether the first address of a pod is one of IPv6.
ipv6: false

# A PrometheusRule with Muster's alerts, and ServiceMonitors for Muster and etcd. They need the Prometheus operator.
monitoring:
  enabled: false
  labels: {}

# NetworkPolicies that open etcd's port for peers only to its members.
networkPolicy:
  enabled: false
  # Who may reach etcd and Muster's log, as in `from` of a NetworkPolicy. Include Prometheus. Empty: all pods of the namespace.
  clients: []

# The secrets between the manager, the agents and the API server. What you do not name here is made once.
access:
  # A Secret whose key `seed` has at least 32 random characters. The credentials follow from it.
  existingSecret: ""
  # A Secret with ca.crt, tls.crt and tls.key for RELEASE-muster.NAMESPACE.svc, such as one from cert-manager.
  tlsSecret: ""
  # The same as values. With them, a running agent does not see a new seed or authority until its pod is deleted.
  seed: ""
  certificate: ""
  key: ""
  authority: ""
