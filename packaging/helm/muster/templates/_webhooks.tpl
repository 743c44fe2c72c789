{{/*
The API server itself selects the pods, so that no other pod depends on Muster, and Muster's own never do. Takes the root,
and the secret and the authority unless the manager sets them.
*/}}
{{- define "muster.webhooks" -}}
{{- $policy := .root.Values.gate.failurePolicy }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ include "muster.manager" .root }}.{{ .root.Release.Namespace }}
webhooks:
  - name: evictions.gate.muster
    {{- include "muster.webhook" . | nindent 4 }}
    # While Muster is away, the budget decides alone.
    failurePolicy: {{ ternary $policy "Ignore" (empty (include "muster.hasBudget" .root)) }}
    rules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction]}
    # An eviction does not have the labels of its pod.
    matchConditions:
      - name: of-the-set
        expression: request.name.matches('^{{ include "muster.set" .root }}-[0-9]+$')
  # No budget covers deletions, such as those of a rollout.
  - name: deletions.gate.muster
    {{- include "muster.webhook" . | nindent 4 }}
    failurePolicy: {{ $policy }}
    {{- include "muster.deletions" .root | nindent 4 }}
      - name: no-repair
        expression: {{ printf "!(%s)" (include "muster.isRepair" .) | quote }}
  - name: repairs.gate.muster
    {{- include "muster.webhook" . | nindent 4 }}
    failurePolicy: Ignore
    {{- include "muster.deletions" .root | nindent 4 }}
      - name: repair
        expression: {{ include "muster.isRepair" . | quote }}
{{- end }}

{{/*
Whether a deletion must not depend on Muster. Either no container runs, or Kubernetes has lost the machine and has taken back
the condition Ready, or a taint is the cause. Kubernetes does not repeat the deletion for a taint.
*/}}
{{- define "muster.isRepair" -}}
!has(oldObject.status.containerStatuses) || !oldObject.status.containerStatuses.exists(c, has(c.state.running))
|| oldObject.status.containerStatuses.all(c, c.ready)
  && has(oldObject.status.conditions) && oldObject.status.conditions.exists(c, c.type == 'Ready' && c.status != 'True')
|| request.userInfo.username in ['system:serviceaccount:kube-system:node-controller', 'system:kube-controller-manager']
  && has(oldObject.status.conditions)
  && oldObject.status.conditions.exists(c, c.type == 'DisruptionTarget' && has(c.reason) && c.reason == 'DeletionByTaintManager')
{{- end }}

{{- define "muster.deletions" -}}
rules:
  - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
objectSelector:
  matchLabels: {muster/cluster: {{ quote .Release.Name }}}
matchConditions:
  - name: not-terminating
    expression: "!has(oldObject.metadata.deletionTimestamp)"
  # Its namespace, its StatefulSet or its machine is gone already.
  - name: no-cleanup
    expression: >-
      !request.userInfo.username.matches(
      '^system:serviceaccount:kube-system:(namespace-controller|generic-garbage-collector|pod-garbage-collector)$')
{{- end }}

{{- define "muster.webhook" -}}
admissionReviewVersions: [v1]
sideEffects: NoneOnDryRun
# The API server gives the whole request 34 seconds.
timeoutSeconds: 25
namespaceSelector:
  matchLabels: {kubernetes.io/metadata.name: {{ quote .root.Release.Namespace }}}
clientConfig:
  {{- with .authority }}
  caBundle: {{ b64enc . }}
  {{- end }}
  service:
    name: {{ include "muster.manager" .root }}
    namespace: {{ quote .root.Release.Namespace }}
    port: {{ .root.Values.gate.port }}
    {{- with .secret }}
    path: /admit/{{ . }}
    {{- end }}
{{- end }}
