{{- define "muster.manager" -}}
{{- if gt (len .Release.Name) 45 }}{{ fail "the name of the release may have 45 characters" }}{{ end -}}
{{ .Release.Name }}-muster
{{- end }}

{{- define "muster.host" -}}
{{ include "muster.manager" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The StatefulSet whose pods the gate guards. */}}
{{- define "muster.set" -}}
{{- if .Values.etcd.enabled -}}
{{ .Release.Name }}-etcd
{{- else -}}
{{ required "without etcd, gate.statefulSet names the pods to guard" .Values.gate.statefulSet }}
{{- end -}}
{{- end }}

{{/* The following are "true" or empty. An upgrade with --reuse-values lacks the defaults of newer values. */}}
{{- define "muster.hasGate" -}}
{{- if dig "enabled" true .Values.gate }}true{{ end -}}
{{- end }}

{{- define "muster.hasBudget" -}}
{{- if and .Values.etcd.enabled (dig "budget" true .Values.etcd) }}true{{ end -}}
{{- end }}

{{/*
Whether the manager fills the Secrets. The chart does that itself only if it comes to the same result each time: if the
values have everything, or if Helm can look into the cluster for what it has made before.
*/}}
{{- define "muster.managerMakesSecrets" -}}
{{- $access := .Values.access }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace (print (include "muster.manager" .) "-access") }}
{{- if or $access.existingSecret $access.tlsSecret -}}
true
{{- else if and $access.seed $access.certificate -}}
{{- else if $stored -}}
{{- if dig "metadata" "annotations" "muster/filled-by-manager" "" $stored }}true{{ end -}}
{{- else if not (lookup "v1" "Secret" .Release.Namespace "") -}}
true
{{- end -}}
{{- end }}

{{/* The pods that get a credential, each with the name of its node, as JSON. */}}
{{- define "muster.nodes" -}}
{{- $nodes := dict }}
{{- range until (max .Values.gate.pods (ternary 7 1 .Values.etcd.enabled) | int) }}
{{- $pod := printf "%s-%d" (include "muster.set" $) . }}
{{- $_ := set $nodes $pod (replace "{pod}" $pod $.Values.gate.node) }}
{{- end }}
{{- toJson $nodes }}
{{- end }}

{{/* The URL of a member for its peers. etcd keeps it in its data. */}}
{{- define "muster.peerURL" -}}
{{ ternary "http" "https" (empty .Values.etcd.tlsSecret) }}://$(MUSTER_NODE).{{ include "muster.set" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:2380
{{- end }}

{{- define "muster.fixedValues" -}}
a running etcd cannot change between TLS and no TLS (etcd.tlsSecret), or to another clusterDomain; install a second release, and copy the keys with `etcdctl make-mirror`
{{- end }}

{{/* Takes the root and a name. */}}
{{- define "muster.labels" -}}
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/name: {{ last . }}
{{- end }}

{{/* What all pods have. Takes the root and the values of the pod. */}}
{{- define "muster.pod" -}}
# A service named muster or etcd would set variables of these programs.
enableServiceLinks: false
imagePullSecrets: {{ toJson (first .).Values.imagePullSecrets }}
nodeSelector: {{ toJson (last .).nodeSelector }}
tolerations: {{ toJson (last .).tolerations }}
{{- with (last .).priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
securityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
  fsGroupChangePolicy: OnRootMismatch
  {{- with (first .).Values.user }}
  runAsUser: {{ int . }}
  runAsGroup: {{ int . }}
  fsGroup: {{ int . }}
  {{- end }}
{{- end }}

{{/* The same for their containers. */}}
{{- define "muster.container" -}}
image: {{ (first .).Values.image | quote }}
resources: {{ toJson (last .).resources }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "muster.claim" -}}
volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: {{ .size }}}}
      {{- with .className }}
      storageClassName: {{ quote . }}
      {{- end }}
{{- end }}
