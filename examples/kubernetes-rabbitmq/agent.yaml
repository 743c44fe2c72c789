# Adds the agent and the label of the gate to the pods of the brokers:
#
#   kubectl patch statefulset mq-server --patch-file agent.yaml
#
# With RabbitMQ's operator, put it under spec.override.statefulSet of the RabbitmqCluster.
spec:
  template:
    metadata:
      labels: {muster/cluster: mq}
      annotations:
        muster/node: rabbit@{pod}.mq-nodes.default
        # A broker with a classic queue has its only copy, so it may stop only with this:
        # muster/risk-protected: "true"
    spec:
      containers:
        - name: rabbitmq
        - name: muster
          # The target `rabbitmq` of docker/Dockerfile. It runs as the user of the pod, like the broker.
          image: localhost/muster-rabbitmq
          imagePullPolicy: IfNotPresent
          resources:
            requests: {cpu: 200m, memory: 256Mi}
            limits: {cpu: 200m, memory: 256Mi}
          # A container that has ended would take the broker out of its services. At the end of the pod, the agent
          # reports for as long as the broker runs.
          command:
            - bash
            - -c
            - |
              trap 'while (: </dev/tcp/localhost/25672) 2>/dev/null; do sleep 1; done; kill $!; wait; exit' TERM
              while :; do
                muster agent & wait
                sleep 5 & wait
              done
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: MUSTER_LOG, value: "https://mq-muster.default.svc:6878"}
            - {name: MUSTER_CREDENTIAL, value: /etc/muster/agent/credential}
            - {name: MUSTER_CLUSTER, value: mq}
            - {name: MUSTER_RABBITMQ, value: rabbit@$(POD).mq-nodes.default}
            - {name: MUSTER_RABBITMQ_COOKIE, value: /var/lib/rabbitmq/.erlang.cookie}
            - {name: MUSTER_DATA, value: /var/lib/rabbitmq/mnesia}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: rabbitmq-erlang-cookie, mountPath: /var/lib/rabbitmq}
            - {name: persistence, mountPath: /var/lib/rabbitmq/mnesia}
            - {name: muster, mountPath: /etc/muster/agent/credential, subPathExpr: $(POD), readOnly: true}
            - {name: muster, mountPath: /etc/muster/agent/authority, subPath: authority, readOnly: true}
      volumes:
        - {name: muster, secret: {secretName: mq-muster-agents, optional: true}}
