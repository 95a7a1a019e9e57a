{{- /* Pods in maintenance are never ready, so a budget would block every drain. */ -}}
{{- if not .Values.maintenance -}}
# Drains and the rollout script evict a pod only while all other pods are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: {{ .Release.Name }}}
{{- end }}
