{{- define "muster.manager.settings" -}}
log: {{ .Values.manager.kafka | default "sqlite:/var/lib/muster/muster.db" | quote }}
{{- $all := ternary "[::]" "0.0.0.0" .Values.ipv6 }}
serve-log: "{{ $all }}:6878"
{{- /* Every pod has /dev/shm in memory. An emptyDir would make `kubectl drain` ask for an option. */}}
{{- $access := include "muster.managerMakesSecrets" . | empty | ternary "/etc/muster/access" "/dev/shm/access" }}
access: {{ $access }}
{{- if .Values.access.tlsSecret }}
listen-certificate: /etc/muster/tls/tls.crt
listen-key: /etc/muster/tls/tls.key
gate-authority: /etc/muster/tls/ca.crt
{{- else }}
listen-certificate: {{ $access }}/certificate
listen-key: {{ $access }}/key
{{- end }}
{{- if include "muster.managerMakesSecrets" . }}
gate-secrets: {{ include "muster.manager" . }}
gate-credential:
  {{- range $pod, $node := include "muster.nodes" . | fromJson }}
  - {{ print $pod "=" $node | quote }}
  {{- end }}
{{- if .Values.access.existingSecret }}
gate-seed: /etc/muster/seed/seed
{{- end }}
{{- if include "muster.hasGate" . }}
gate-webhooks: {{ include "muster.manager" . }}.{{ .Release.Namespace }}
{{- end }}
{{- end }}
gate: "{{ $all }}:{{ .Values.gate.port }}"
gate-cluster: {{ quote .Release.Name }}
gate-secret: {{ $access }}/gate
gate-hold: {{ .Values.gate.hold }}
{{- if .Values.etcd.enabled }}
gate-set: {{ include "muster.set" . }}
gate-probe: etcd
gate-budget: {{ not (empty (include "muster.hasBudget" .)) }}
{{- with .Values.etcd.policy }}
gate-policy:
  {{- range $key, $value := . }}
  - {{ print $key "=" $value | quote }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- $name := include "muster.manager" . }}
{{- $labels := include "muster.labels" (list . "muster") }}
{{- $own := .Values.manager }}
{{- $makesSecrets := include "muster.managerMakesSecrets" . }}
{{- $settings := mergeOverwrite (include "muster.manager.settings" . | fromYaml) $own.settings | toPrettyJson }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
data:
  muster.json: {{ b64enc $settings }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  # A manager without its log still explains its refusals, and has metrics.
  publishNotReadyAddresses: true
  ports:
    - {name: log, port: 6878}
    - {name: gate, port: {{ .Values.gate.port }}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ $name }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
        {{- with $own.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        muster/settings: {{ print $settings .Values.access | sha256sum }}
        {{- with $own.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "muster.pod" (list . $own) | nindent 6 }}
      serviceAccountName: {{ $name }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {muster/cluster: {{ quote .Release.Name }}}
      containers:
        - name: muster
          {{- include "muster.container" (list . $own) | nindent 10 }}
          command: [muster, manager]
          env:
            - {name: MUSTER_CONFIG, value: /etc/muster/settings/muster.json}
          ports:
            - {name: log, containerPort: 6878}
            - {name: gate, containerPort: {{ .Values.gate.port }}}
          readinessProbe:
            httpGet: {scheme: HTTPS, port: 6878, path: /readyz}
            periodSeconds: 3
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {scheme: HTTPS, port: 6878, path: /livez}
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - {name: data, mountPath: /var/lib/muster}
            - {name: settings, mountPath: /etc/muster/settings, readOnly: true}
            {{- if not $makesSecrets }}
            - {name: access, mountPath: /etc/muster/access, readOnly: true}
            {{- end }}
            {{- if .Values.access.existingSecret }}
            - {name: seed, mountPath: /etc/muster/seed, readOnly: true}
            {{- end }}
            {{- if .Values.access.tlsSecret }}
            - {name: tls, mountPath: /etc/muster/tls, readOnly: true}
            {{- end }}
            {{- if $own.filesSecret }}
            - {name: files, mountPath: /etc/muster/files, readOnly: true}
            {{- end }}
      volumes:
        - {name: settings, secret: {secretName: {{ $name }}, defaultMode: 0440}}
        {{- if not $makesSecrets }}
        - {name: access, secret: {secretName: {{ $name }}-access, defaultMode: 0440}}
        {{- end }}
        {{- with .Values.access.existingSecret }}
        - {name: seed, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- with .Values.access.tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- with $own.filesSecret }}
        - {name: files, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- if $own.kafka }}
        - {name: data, emptyDir: {}}
        {{- end }}
  {{- if not $own.kafka }}
  {{- include "muster.claim" $own.storage | nindent 2 }}
  {{- end }}
