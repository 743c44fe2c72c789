{{- $own := .Values.networkPolicy | default dict }}
{{- if $own.enabled }}
{{- $clients := $own.clients | default (list (dict "podSelector" dict)) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "muster.manager" . }}
spec:
  podSelector:
    matchLabels: {{- include "muster.labels" (list . "muster") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # No selector describes the API server.
    - ports: [{port: gate}]
    - ports: [{port: log}]
      from: {{ append $clients (dict "podSelector" (dict "matchLabels" (dict "muster/cluster" .Release.Name))) | toJson }}
{{- if .Values.etcd.enabled }}
{{- $labels := include "muster.labels" (list . "etcd") }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "muster.set" . }}
spec:
  podSelector:
    matchLabels: {{- $labels | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: client}, {port: peer}]
      from:
        - podSelector:
            matchLabels: {{- $labels | nindent 14 }}
    - ports: [{port: client}]
      from: {{ toJson $clients }}
    # While Muster cannot see the cluster, its gate counts only the pods to which it can connect.
    - ports: [{port: client}]
      from:
        - podSelector:
            matchLabels: {{- include "muster.labels" (list . "muster") | nindent 14 }}
{{- end }}
{{- end }}
