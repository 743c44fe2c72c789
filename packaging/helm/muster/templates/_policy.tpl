{{- /* The rules of `muster configure`, so that Helm refuses a policy that the manager would refuse. */ -}}

{{- /* A count as it is, or a time such as "1m 30s" in milliseconds. */ -}}
{{- define "muster.number" -}}
{{- $units := dict "" 1 "ms" 1 "s" 1000 "m" 60000 "h" 3600000 "d" 86400000 }}
{{- $sum := 0 }}
{{- range regexFindAll "[0-9]+ ?[a-z]*" (kindIs "string" . | ternary (toString .) (int64 . | toString)) -1 }}
{{- $sum = add $sum (mul (regexFind "[0-9]+" . | atoi) (get $units (regexFind "[a-z]+" .))) }}
{{- end }}
{{- $sum }}
{{- end }}

{{- define "muster.checkPolicy" -}}
{{- $policy := deepCopy .Values.etcd.policy }}
{{- /* After an upgrade, what the values leave out keeps its last value, which only the manager knows. */}}
{{- if .Release.IsInstall }}
{{- $defaults := dict "voters-min" 3 "voters-max" 7 "heartbeat-interval" "3s" "lease" "10s" "removal-delay" "5m"
      "observation-interval" "2s" "observation-age-max" "5s" "backoff-min" "1s" "backoff-max" "1m" }}
{{- range $name, $value := $defaults }}
{{- if not (hasKey $policy $name) }}{{ $_ := set $policy $name $value }}{{ end }}
{{- end }}
{{- end }}

{{- /* Each row: an option, how many times it has to be as large as another one, and that other one. */}}
{{- range list (list "voters-max" 1 "voters-min") (list "voters-max" 1 "replicas") (list "lease" 2 "heartbeat-interval")
      (list "removal-delay" 3 "lease") (list "observation-age-max" 1 "observation-interval") (list "backoff-max" 1 "backoff-min") }}
{{- if and (hasKey $policy (first .)) (hasKey $policy (last .)) }}
{{- $large := get $policy (first .) }}
{{- $small := get $policy (last .) }}
{{- if lt (include "muster.number" $large | int64) (mul (index . 1) (include "muster.number" $small)) }}
{{- $times := eq (index . 1) 1 | ternary "" (printf "%d times " (index . 1)) }}
{{- fail (printf "etcd.policy: %s (%v) must be at least %s%s (%v)" (first .) $large $times (last .) $small) }}
{{- end }}
{{- end }}
{{- end }}

{{- $allowsShortDelay := eq "true" (get .Values.manager.settings "allow-short-removal-delay" | toString) }}
{{- $highest := dict "voters-max" 99 "disk-use-max" 100 }}
{{- $mayBeZero := list "trust-delay" "replicas" "moves-per-node-max" }}
{{- range $name, $value := omit $policy "automation" "join" "promotion" "removal" "replacement" "placement" "join-policy" "listed" "listed-none" }}
{{- $number := include "muster.number" $value | int64 }}
{{- if and (eq $number 0) (not (has $name $mayBeZero)) }}
{{- fail (printf "etcd.policy: %s must be more than 0" $name) }}
{{- else if and (hasKey $highest $name) (gt $number (get $highest $name | int64)) }}
{{- fail (printf "etcd.policy: %s must be at most %v" $name (get $highest $name)) }}
{{- else if and (eq $name "removal-delay") (lt $number 60000) (not $allowsShortDelay) }}
{{- fail "etcd.policy: removal-delay must be at least 1m, so that a restart removes no member" }}
{{- end }}
{{- end }}
{{- end }}
