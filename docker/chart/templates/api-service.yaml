{{- if (.Values.api).enabled -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-api
  labels: {app: {{ .Release.Name }}}
spec:
  # Every node accepts every call, so this Service balances connections over the ready pods.
  type: {{ default "ClusterIP" .Values.api.serviceType }}
  selector: {app: {{ .Release.Name }}}
  ports:
    - {name: api, port: 6100, targetPort: api}
{{- end }}
