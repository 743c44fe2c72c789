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
        ca: {secret: {name: {{ $name }}-access, key: authority}}
{{- end }}
