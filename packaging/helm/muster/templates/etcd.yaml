{{- if .Values.etcd.enabled }}
{{- $name := include "muster.set" . }}
{{- $labels := include "muster.labels" (list . "etcd") }}
{{- $own := .Values.etcd }}
{{- $scheme := ternary "http" "https" (empty $own.tlsSecret) }}
{{- $domain := printf "%s-peers.%s.svc.%s" $name .Release.Namespace .Values.clusterDomain }}
{{- $hasAllCredentials := include "muster.managerMakesSecrets" . }}
{{- include "muster.checkPolicy" . }}
{{- $least := int (dig "voters-min" 3 $own.policy) }}
{{- $most := int (dig "voters-max" 7 $own.policy) }}
{{- if or (lt (int $own.size) $least) (gt (int $own.size) $most) }}
{{- fail (printf "etcd.size is %v, but etcd.policy allows %d to %d voters" $own.size $least $most) }}
{{- end }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if and (not (include "muster.hasGate" .)) (le (mul 2 $own.size) (int64 (dig "spec" "replicas" 0 $running))) }}
{{- fail "without the gate, the pods that stay must be a majority of the present ones; lower etcd.size in two steps" }}
{{- end }}
{{- range dig "spec" "template" "spec" "containers" list $running }}
{{- range .env }}
{{- if and (eq .name "MUSTER_ETCD_PEER") (ne .value (include "muster.peerURL" $)) }}{{ fail (include "muster.fixedValues" $) }}{{ end }}
{{- end }}
{{- end }}
# The manager adds the key `formed`. From then on no empty volume forms a cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    - {name: client, port: 2379}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
spec:
  selector: {{- $labels | nindent 4 }}
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  # The pods do not know the size, so a new size restarts none.
  replicas: {{ $own.size }}
  serviceName: {{ $name }}-peers
  # No pod is ready without a majority.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
        muster/cluster: {{ quote .Release.Name }}
        {{- with $own.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with $own.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "muster.pod" (list . $own) | nindent 6 }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 40
      {{- if $own.onePerNode }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- $labels | nindent 18 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $labels | nindent 14 }}
      containers:
        - name: etcd
          {{- include "muster.container" (list . $own) | nindent 10 }}
          command: [muster, agent]
          args:
            - --log=https://{{ include "muster.host" . }}:6878
            - --credential=/etc/muster/agent/{{ if $hasAllCredentials }}$(MUSTER_NODE){{ else }}credential{{ end }}
            - --cluster={{ .Release.Name }}
            - --etcd-run=/usr/bin/etcd
            - --etcd-listen=0.0.0.0
            {{- range until 3 }}
            - --etcd-founder={{ $name }}-{{ . }}
            - --etcd-other={{ $scheme }}://{{ $name }}-{{ . }}.{{ $domain }}:2379
            {{- end }}
          # The probe reads these, too.
          env:
            - {name: MUSTER_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: MUSTER_DATA, value: /var/lib/muster}
            - {name: MUSTER_ETCD_FORMED, valueFrom: {configMapKeyRef: {name: {{ $name }}, key: formed, optional: true}}}
            - {name: MUSTER_ETCD, value: "{{ $scheme }}://$(MUSTER_NODE).{{ $domain }}:2379"}
            - {name: MUSTER_ETCD_PEER, value: {{ include "muster.peerURL" . | quote }}}
            - {name: ETCDCTL_ENDPOINTS, value: $(MUSTER_ETCD)}
            {{- if $own.tlsSecret }}
            {{- range list "MUSTER_TLS_AUTHORITY" "ETCD_TRUSTED_CA_FILE" "ETCD_PEER_TRUSTED_CA_FILE" "ETCDCTL_CACERT" }}
            - {name: {{ . }}, value: /etc/muster/tls/ca.crt}
            {{- end }}
            {{- range list "MUSTER_TLS_CERTIFICATE" "ETCD_CERT_FILE" "ETCD_PEER_CERT_FILE" "ETCDCTL_CERT" }}
            - {name: {{ . }}, value: /etc/muster/tls/tls.crt}
            {{- end }}
            {{- range list "MUSTER_TLS_KEY" "ETCD_KEY_FILE" "ETCD_PEER_KEY_FILE" "ETCDCTL_KEY" }}
            - {name: {{ . }}, value: /etc/muster/tls/tls.key}
            {{- end }}
            - {name: ETCD_CLIENT_CERT_AUTH, value: "true"}
            - {name: ETCD_PEER_CLIENT_CERT_AUTH, value: "true"}
            {{- end }}
            {{- range $key, $value := $own.settings }}
            - {name: MUSTER_{{ $key | upper | replace "-" "_" }}, value: {{ quote $value }}}
            {{- end }}
            {{- range $key, $value := $own.env }}
            - {name: {{ quote $key }}, value: {{ quote $value }}}
            {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
          # The pod leaves its service before its server stops.
          lifecycle: {preStop: {sleep: {seconds: 3}}}
          # There is no liveness probe: it would stop a voter without asking the gate.
          readinessProbe:
            exec: {command: [muster, agent, --ready]}
            periodSeconds: 3
            timeoutSeconds: 6
          volumeMounts:
            - {name: data, mountPath: /var/lib/muster}
            {{- if $hasAllCredentials }}
            # A single file would stay empty if the pod started before the manager.
            - {name: agents, mountPath: /etc/muster/agent, readOnly: true}
            {{- else }}
            - {name: agents, mountPath: /etc/muster/agent/credential, subPathExpr: $(MUSTER_NODE), readOnly: true}
            - {name: agents, mountPath: /etc/muster/agent/authority, subPath: authority, readOnly: true}
            {{- end }}
            {{- if $own.tlsSecret }}
            - {name: tls, mountPath: /etc/muster/tls, readOnly: true}
            {{- end }}
            {{- if $own.filesSecret }}
            - {name: files, mountPath: /etc/muster/files, readOnly: true}
            {{- end }}
      volumes:
        # A server with data starts without its credential.
        - {name: agents, secret: {secretName: {{ include "muster.manager" . }}-agents, defaultMode: 0440, optional: true}}
        {{- with $own.tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- with $own.filesSecret }}
        - {name: files, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
  {{- include "muster.claim" $own.storage | nindent 2 }}
{{- end }}
