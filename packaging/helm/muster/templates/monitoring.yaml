{{- if .Values.monitoring.enabled }}
{{- $name := include "muster.manager" . }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{ toJson .Values.monitoring.labels }}
spec: {{- .Files.Get "alerts.yaml" | nindent 2 }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "muster.labels" (list . "muster") | nindent 6 }}
  endpoints:
    - port: log
      scheme: https
      authorization:
        credentials: {name: {{ $name }}-access, key: reader}
      tlsConfig:
        serverName: {{ include "muster.host" . }}
        ca: {secret: {name: {{ $name }}-agents, key: authority}}
{{- if .Values.etcd.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "muster.set" . }}
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "muster.labels" (list . "etcd") | nindent 6 }}
  endpoints:
    - port: client
      {{- with .Values.etcd.tlsSecret }}
      scheme: https
      tlsConfig:
        serverName: {{ include "muster.set" $ }}.{{ $.Release.Namespace }}.svc
        ca: {secret: {name: {{ quote . }}, key: ca.crt}}
        cert: {secret: {name: {{ quote . }}, key: tls.crt}}
        keySecret: {name: {{ quote . }}, key: tls.key}
      {{- end }}
{{- end }}
{{- end }}
