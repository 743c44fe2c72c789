{{/* The API server itself selects the pods, so that no other pod depends on Muster, and Muster's own never do. */}}
{{- define "muster.webhooks" -}}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ include "muster.manager" .root }}.{{ .root.Release.Namespace }}
webhooks:
  - name: evictions.gate.muster
    {{- include "muster.webhook" . | nindent 4 }}
    rules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction]}
    # An eviction does not have the labels of its pod.
    matchConditions:
      - name: of-the-set
        expression: request.name.matches('^{{ include "muster.set" .root }}-[0-9]+$')
  - name: deletions.gate.muster
    {{- include "muster.webhook" . | nindent 4 }}
    rules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
    objectSelector:
      matchLabels: {muster/cluster: {{ quote .root.Release.Name }}}
    matchConditions:
      - name: running
        expression: "!has(oldObject.metadata.deletionTimestamp) && oldObject.status.phase == 'Running'"
      # Its namespace, its StatefulSet or its machine is gone already.
      - name: no-cleanup
        expression: >-
          !request.userInfo.username.matches(
          '^system:serviceaccount:kube-system:(namespace-controller|generic-garbage-collector|pod-garbage-collector)$')
{{- end }}

{{- define "muster.webhook" -}}
admissionReviewVersions: [v1]
sideEffects: NoneOnDryRun
failurePolicy: {{ .root.Values.gate.failurePolicy }}
timeoutSeconds: 30
namespaceSelector:
  matchLabels: {kubernetes.io/metadata.name: {{ quote .root.Release.Namespace }}}
clientConfig:
  caBundle: {{ b64enc .authority }}
  service:
    name: {{ include "muster.manager" .root }}
    namespace: {{ quote .root.Release.Namespace }}
    port: {{ .root.Values.gate.port }}
    path: /admit/{{ .secret }}
{{- end }}
