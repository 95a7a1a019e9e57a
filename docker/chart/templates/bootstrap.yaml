{{- if and .Values.bootstrap .Release.IsInstall (not .Values.maintenance) -}}
# Founds the group if all nodes are empty, and does nothing if the group exists.
{{- /* Not a post-install hook: `helm install --wait` runs hooks once the pods are ready, and that needs the group. */}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-bootstrap
spec:
  ttlSecondsAfterFinished: 60
  template:
    spec:
      {{- include "dsfm.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      restartPolicy: OnFailure
      containers:
        - name: bootstrap
          {{- include "dsfm.image" . | nindent 10 }}
          command: [dsfm, bootstrap, --deadline, {{ int .Values.startupSeconds }}s, --config, /etc/dsfm/node.yaml]
          env:
            - {name: DSFM_NODE, value: {{ .Release.Name }}-0}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 512Mi}
          {{- include "dsfm.containerSecurity" . | nindent 10 }}
          volumeMounts:
            - {name: config, mountPath: /etc/dsfm, readOnly: true}
            {{- include "dsfm.mounts" . | nindent 12 }}
      volumes: {{- include "dsfm.volumes" . | nindent 8 }}
{{- end }}
