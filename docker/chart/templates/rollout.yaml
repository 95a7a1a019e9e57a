{{- if .Values.rollout.image -}}
{{- $name := printf "%s-rollout" .Release.Name -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ .Release.Name }}], verbs: [get]}
  {{- $pods := include "dsfm.pods" . | splitList " " | toJson }}
  - {apiGroups: [''], resources: [pods], resourceNames: {{ $pods }}, verbs: [get, delete]}
  - {apiGroups: [''], resources: [pods/exec, pods/eviction], resourceNames: {{ $pods }}, verbs: [get, create]}
  - {apiGroups: [''], resources: [pods], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
{{- /* A pod that is joining or in maintenance is not ready until the operator acts, so the script would wait in vain. */}}
{{- if not (or .Values.join .Values.maintenance) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 0
  template:
    spec:
      {{- include "dsfm.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      restartPolicy: Never
      containers:
        - name: rollout
          image: {{ .Values.rollout.image | quote }}
          command:
            - bash
            - -c
            {{- /* Kubernetes expands $(NAME) in a command, and turns $$ into $. */}}
            - {{ .Files.Get "rollout" | replace "$" "$$" | toJson }}
            - rollout
          args: [--timeout, '{{ int .Values.rollout.timeoutSeconds }}', {{ .Release.Name }}]
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 256Mi}
          {{- include "dsfm.containerSecurity" . | nindent 10 }}
          env: [{name: HOME, value: /tmp}]
          volumeMounts: [{name: tmp, mountPath: /tmp}]
      volumes: [{name: tmp, emptyDir: {}}]
{{- end }}
{{- end }}
