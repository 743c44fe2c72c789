{{- /* Everything that follows from the seed and the certificate. Only one template can know their random values. */ -}}
{{- $name := include "muster.manager" . }}
{{- $host := include "muster.host" . }}
{{- $webhook := dict "root" . }}
{{- if and .Values.access.certificate (not (and .Values.access.key .Values.access.authority)) }}
{{- fail "access.certificate needs access.key and access.authority" }}
{{- end }}
{{- if include "muster.managerMakesSecrets" . }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-access
  annotations: {muster/filled-by-manager: "true"}
{{- $given := dict }}
{{- range $key, $value := pick .Values.access "seed" "certificate" "key" "authority" }}
{{- if $value }}{{ $_ := set $given $key (b64enc $value) }}{{ end }}
{{- end }}
{{- with $given }}
data: {{ toJson . }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-agents
{{- else }}
{{- $access := dict }}
{{- $stored := (lookup "v1" "Secret" .Release.Namespace (print $name "-access")).data | default dict }}
{{- range $key, $given := pick .Values.access "seed" "certificate" "key" "authority" }}
{{- $_ := set $access $key ($given | default (get $stored $key | b64dec)) }}
{{- end }}
{{- $seed := $access.seed | default (randAlphaNum 48) }}
{{- if not $access.certificate }}
{{- $authority := genCA "authority" 3650 }}
{{- $own := genSignedCert $name (list "127.0.0.1") (list $host "localhost") 3650 $authority }}
{{- $access = dict "certificate" $own.Cert "key" $own.Key "authority" $authority.Cert }}
{{- end }}
{{- $secret := print "gate " $seed | sha256sum }}
{{- $holders := dict "reader" (dict "role" "reader" "name" "reader") }}
{{- range $pod, $node := include "muster.nodes" . | fromJson }}
{{- $_ := set $holders $pod (dict "role" "node" "name" $node "cluster" $.Release.Name) }}
{{- end }}
{{- $tokens := dict }}
{{- $grants := list }}
{{- range $key, $holder := $holders }}
{{- $token := print "mst_" (print "token " $key " " $seed | sha256sum) }}
{{- $_ := set $tokens $key $token }}
{{- $hash := sha256sum $token }}
{{- $grants = append $grants (merge (dict "id" (trunc 12 $hash) "created" 0 "sha256" $hash) $holder | toJson) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-access
data:
  seed: {{ b64enc $seed }}
  certificate: {{ b64enc $access.certificate }}
  key: {{ b64enc $access.key }}
  authority: {{ b64enc $access.authority }}
  gate: {{ b64enc $secret }}
  reader: {{ b64enc $tokens.reader }}
  credentials.jsonl: {{ join "\n" $grants | b64enc }}
---
# Each pod mounts only the file with its name.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-agents
data:
  authority: {{ b64enc $access.authority }}
  {{- range $pod, $token := omit $tokens "reader" }}
  {{ $pod }}: {{ printf "token: %s\nauthority: authority\n" $token | b64enc }}
  {{- end }}
{{- $webhook = dict "root" . "secret" $secret "authority" $access.authority }}
{{- end }}
{{- if include "muster.hasGate" . }}
---
{{ include "muster.webhooks" $webhook }}
{{- end }}
