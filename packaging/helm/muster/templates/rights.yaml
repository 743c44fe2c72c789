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
  - {apiGroups: [""], resources: [pods], verbs: [get]}
  {{- if .Values.etcd.enabled }}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $set }}], verbs: [get]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $set }}], verbs: [patch]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
