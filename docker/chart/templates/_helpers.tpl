{{/* Rejects combinations of values that the schema cannot express. */}}
{{- define "dsfm.check" -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" .Release.Name) }}
{{- fail (printf "the release name is '%s'; accepted: up to 52 characters of a-z, 0-9 and '-', starting with a letter" .Release.Name) }}
{{- end }}
{{- range list "node" "data-directory" "bootstrap" "listen" "members" "tls" }}
{{- if hasKey $.Values.config . }}
{{- fail (printf "config.%s is set by the chart; remove it, and see values.yaml for the values that control it" .) }}
{{- end }}
{{- end }}
{{- if hasKey .Values.config "shards" }}
{{- fail "config.shards is set by the chart; move the map to the value shards" }}
{{- end }}
{{- $groups := list }}
{{- range .Values.shards }}{{ $groups = append $groups (default .name .group) }}{{ end }}
{{- if and $groups (not (has .Values.config.group $groups)) }}
{{- fail (printf "config.group is '%s'; accepted: one of the groups in shards, %v" .Values.config.group $groups) }}
{{- end }}
{{- if (.Values.config.api).address }}
{{- fail "config.api.address is set by the chart; remove it, and set api.enabled" }}
{{- end }}
{{- if and .Values.config.api (not (.Values.api).enabled) }}
{{- fail "config.api is set, but the API port is off; set api.enabled" }}
{{- end }}
{{- $pods := include "dsfm.pods" . | splitList " " }}
{{- range .Values.join }}
{{- if not (has . (rest $pods)) }}
{{- fail (printf "join has '%s'; accepted: pods from %v, so raise replicas first" . (rest $pods)) }}
{{- end }}
{{- end }}
{{- range $pod, $priority := .Values.leaderPriorities }}
{{- if and $priority (not (has $pod $pods)) }}
{{- fail (printf "leaderPriorities has '%s'; accepted: pods from %v" $pod $pods) }}
{{- end }}
{{- end }}
{{- if and .Values.externalAddresses (ne (len .Values.externalAddresses) (len $pods)) }}
{{- fail (printf "externalAddresses has %d entries; accepted: none, or one for each of the %d replicas" (len .Values.externalAddresses) (len $pods)) }}
{{- end }}
{{- if and (not .Values.tls.secret) (or .Values.tls.secretPerNode (eq .Values.tls.clientCertificates "required")) }}
{{- fail "tls.secret is empty, but other tls values are set; set it to the name of the Secret" }}
{{- end }}
{{- end }}

{{/* The names of all pods, separated by spaces. */}}
{{- define "dsfm.pods" -}}
{{- range $i := until (int .Values.replicas) }}{{ if $i }} {{ end }}{{ $.Release.Name }}-{{ $i }}{{ end }}
{{- end }}

{{/* The configuration file. Takes the root context, and the pods to leave out of `members`. */}}
{{- define "dsfm.config" -}}
{{- $root := index . 0 }}
{{- $without := index . 1 }}
{{- include "dsfm.check" $root }}
{{- toYaml (omit $root.Values.config "api") }}
data-directory: /var/lib/dsfm/data
bootstrap: never
listen: 0.0.0.0
{{- /* Inline, so that the checksum of the configuration covers the map. */}}
{{- with $root.Values.shards }}
shards: {{- toYaml . | nindent 2 }}
{{- end }}
{{- if ($root.Values.api).enabled }}
api: {{- toYaml (merge (dict "address" "0.0.0.0:6100") (default dict $root.Values.config.api)) | nindent 2 }}
{{- end }}
{{- if $root.Values.tls.secret }}
tls:
  certificate: /etc/dsfm-tls/${node}.pem
  key: /etc/dsfm-tls/${node}.key
  trust: /etc/dsfm-tls/{{ ternary "${node}-ca" "ca" $root.Values.tls.secretPerNode }}.pem
  client-certificates: {{ $root.Values.tls.clientCertificates }}
{{- end }}
members:
{{- range $i, $pod := include "dsfm.pods" $root | splitList " " }}
{{- if not (has $pod $without) }}
{{- $host := printf "%s.%s%s" $pod $root.Release.Name $root.Values.hostSuffix }}
  - {node: {{ $pod }}, raft-address: '{{ $host }}:7000', client-address: '{{ $host }}:8000', http-address: '{{ $host }}:9000'
  {{- with get (default dict $root.Values.leaderPriorities) $pod }}, leader-priority: {{ int . }}{{ end }}
  {{- with $root.Values.externalAddresses }}, external-address: '{{ index . $i }}'{{ end }}}
{{- end }}
{{- end }}
{{- end }}

{{/* The parts of a pod's spec that the nodes and the Jobs share. */}}
{{- define "dsfm.pod" -}}
# The variables that Kubernetes derives from a Service's name could collide with DSFM's own.
enableServiceLinks: false
{{- with .Values.podSecurityContext }}
securityContext: {{- toYaml . | nindent 2 }}
{{- end }}
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $key }}
{{ toYaml (dict $key .) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The user's constraints, and one for zones unless they include it. `--reuse-values` may leave zoneSpread unset. */}}
{{- define "dsfm.spread" -}}
{{- $key := "topology.kubernetes.io/zone" }}
{{- $constraints := default list .Values.topologySpreadConstraints }}
{{- $mode := default "preferred" .Values.zoneSpread }}
{{- range $constraints }}
{{- if eq (toString .topologyKey) $key }}{{ $mode = "none" }}{{ end }}
{{- end }}
{{- if ne $mode "none" }}
{{- $otherwise := ternary "DoNotSchedule" "ScheduleAnyway" (eq $mode "required") }}
{{- $selector := dict "matchLabels" (dict "app" .Release.Name) }}
{{- $constraints = append $constraints (dict "topologyKey" $key "maxSkew" 1 "whenUnsatisfiable" $otherwise "labelSelector" $selector) }}
{{- end }}
{{- with $constraints }}{{ toYaml . }}{{ end }}
{{- end }}

{{- define "dsfm.containerSecurity" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "dsfm.image" -}}
image: {{ .Values.image | quote }}
{{- with .Values.imagePullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
{{- end }}

{{- define "dsfm.mounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if .Values.tls.secret }}
- {name: tls, mountPath: /etc/dsfm-tls, readOnly: true}
{{- end }}
{{- end }}

{{- define "dsfm.volumes" -}}
- name: config
  configMap: {name: {{ .Release.Name }}}
- name: tmp
  emptyDir: {}
{{- if .Values.tls.secretPerNode }}
- name: tls
  projected:
    sources:
      {{- range $i, $pod := include "dsfm.pods" . | splitList " " }}
      - secret:
          name: {{ $.Values.tls.secret }}-{{ $i }}
          items:
            - {key: tls.crt, path: {{ $pod }}.pem}
            - {key: tls.key, path: {{ $pod }}.key}
            - {key: ca.crt, path: {{ $pod }}-ca.pem}
      {{- end }}
{{- else if .Values.tls.secret }}
- name: tls
  secret: {secretName: {{ .Values.tls.secret | quote }}}
{{- end }}
{{- end }}
