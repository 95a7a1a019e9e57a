apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  node.yaml: |
    {{- include "dsfm.config" (list . .Values.join) | nindent 4 }}
  {{- /* A joining node must list itself, but the others refuse to start with a member that the group has not added. */}}
  {{- range $pod := .Values.join }}
  {{ $pod }}.join.yaml: |
    {{- include "dsfm.config" (list $ (without $.Values.join $pod)) | nindent 4 }}
  {{- end }}
  {{- with .Values.shards }}
  shards.yaml: |
    {{- toYaml (dict "shards" .) | nindent 4 }}
  {{- end }}
  {{- with .Values.tokenKeys }}
  token-keys: {{ . | quote }}
  {{- end }}
