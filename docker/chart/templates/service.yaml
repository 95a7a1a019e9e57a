apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {app: {{ .Release.Name }}}
spec:
  # A headless Service gives each pod a stable DNS name, such as {{ .Release.Name }}-0.{{ .Release.Name }}.
  clusterIP: None
  # Nodes must reach each other before any of them can become ready.
  publishNotReadyAddresses: true
  selector: {app: {{ .Release.Name }}}
  ports:
    - {name: nodes, port: 7000}
    - {name: clients, port: 8000}
    - {name: http, port: 9000}
