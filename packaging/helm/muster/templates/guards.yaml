{{- /* What protects etcd while Muster is away. */ -}}
{{- if include "muster.hasBudget" . }}
# The manager keeps minAvailable so high that a majority of the voters stays. Until it has set that, no eviction is allowed.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "muster.set" . }}
  labels: {{- include "muster.labels" (list . "etcd") | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "muster.labels" (list . "etcd") | nindent 6 }}
      muster/cluster: {{ quote .Release.Name }}
{{- end }}
{{- if and .Values.etcd.enabled (include "muster.hasGate" .) }}
{{- $name := printf "%s.%s" (include "muster.set" .) .Release.Namespace }}
---
# Tools that only render the chart cannot compare it with the cluster, so the API server does.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
spec:
  # The defaults are written out, because a server-side apply compares this field as a whole.
  matchConstraints:
    matchPolicy: Equivalent
    objectSelector: {}
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [statefulsets], scope: "*", resourceNames: [{{ include "muster.set" . }}]}
  validations:
    - message: {{ include "muster.fixedValues" . | quote }}
      expression: >-
        object.spec.template.spec.containers.filter(c, c.name == 'etcd')[0].env.filter(e, e.name == 'MUSTER_ETCD_PEER').map(e, e.value)
        == oldObject.spec.template.spec.containers.filter(c, c.name == 'etcd')[0].env.filter(e, e.name == 'MUSTER_ETCD_PEER').map(e, e.value)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
