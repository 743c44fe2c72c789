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
