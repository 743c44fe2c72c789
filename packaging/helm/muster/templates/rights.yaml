{{- $name := include "muster.manager" . }}
{{- $set := include "muster.set" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, list]}
  - {apiGroups: [apps], resources: [statefulsets/status], resourceNames: [{{ $set }}], verbs: [patch]}
  {{- if .Values.etcd.enabled }}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $set }}], verbs: [get]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $set }}], verbs: [patch]}
  {{- end }}
  {{- if include "muster.hasBudget" . }}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], resourceNames: [{{ $set }}], verbs: [patch]}
  {{- end }}
  {{- if include "muster.managerMakesSecrets" . }}
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ $name }}-access, {{ $name }}-agents], verbs: [get, patch]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
{{- if and (include "muster.managerMakesSecrets" .) (include "muster.hasGate" .) }}
{{- $webhooks := printf "%s.%s" $name .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $webhooks }}
rules:
  - {apiGroups: [admissionregistration.k8s.io], resources: [validatingwebhookconfigurations], resourceNames: [{{ $webhooks }}], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $webhooks }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $webhooks }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
