{{- $name := .Release.Name }}
{{- $scheme := ternary ", scheme: HTTPS" "" (not (empty .Values.tls.secret)) }}
{{- /* The kubelet has no client certificate. */}}
{{- $isMutual := eq .Values.tls.clientCertificates "required" }}
{{- $alive := ternary "tcpSocket: {port: http}" (printf "httpGet: {path: /livez, port: http%s}" $scheme) $isMutual }}
{{- $isMaintenance := not (empty .Values.maintenance) }}
{{- /* Only a restore needs access to the archive. */}}
{{- $archive := ternary (default dict .Values.archive) (dict) $isMaintenance }}
{{- $nodes := list }}
{{- range include "dsfm.pods" . | splitList " " }}
{{- $nodes = append $nodes (printf "%s.%s%s:8000" . $name $.Values.hostSuffix) }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}
  replicas: {{ int .Values.replicas }}
  # Start all pods together, because readiness needs a quorum.
  podManagementPolicy: Parallel
  # A RollingUpdate would delete the highest pod even while a lower one is down. The rollout script replaces the pods
  # instead. The null removes the default that an existing StatefulSet has.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      labels: {app: {{ $name }}}
      annotations:
        # Makes the pods outdated when the configuration changes.
        checksum/config: {{ include "dsfm.config" (list . .Values.join) | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "dsfm.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      {{- /* If the name were only left out after maintenance, the API server would restore it from its deprecated alias. */}}
      {{- with (default dict .Values.archive).serviceAccount }}
      serviceAccountName: {{ ternary . "default" $isMaintenance | quote }}
      {{- end }}
      # Covers the preStop hook and the node's shutdown.
      terminationGracePeriodSeconds: {{ add .Values.stopWaitSeconds .Values.shutdownSeconds }}
      {{- if .Values.onePerMachine }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: {{ $name }}}
      {{- end }}
      {{- with include "dsfm.spread" . }}
      topologySpreadConstraints: {{- . | nindent 8 }}
      {{- end }}
      containers:
        {{- /* The rollout script replaces a pod at once if it has no running container named dsfm. */}}
        - name: {{ ternary "maintenance" "dsfm" $isMaintenance }}
          {{- include "dsfm.image" . | nindent 10 }}
          workingDir: /var/lib/dsfm
          command: [bash, -c]
          args:
            - |
              # Kubernetes updates a ConfigMap's files under running pods. Each pod works with a copy, so that an upgrade
              # reaches neither its probes nor a restarted container.
              if [ ! -e /etc/dsfm/.copied ]; then cp -L /etc/dsfm-latest/* /etc/dsfm && touch /etc/dsfm/.copied || exit; fi
              {{- if $isMaintenance }}
              # Process 1 ignores SIGTERM unless it has a handler.
              trap 'kill $!; exit 0' TERM
              sleep infinity & wait
              {{- else }}
              # Only a pod that is joining the group has a file of its own.
              own=/etc/dsfm/$DSFM_NODE.join.yaml
              if [ -e "$own" ]; then exec dsfm node --join --config "$own" "$@"; fi
              exec dsfm node --config /etc/dsfm/node.yaml "$@"
              {{- end }}
            - dsfm
            {{- range .Values.nodeOptions }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: DSFM_NODE
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: DSFM_JAVA_OPTS, value: {{ .Values.javaOptions | quote }}}
            # Lets CLI commands in the container reach the whole group
            - {name: DSFM_NODES, value: {{ join "," $nodes | quote }}}
            # The root file system is read-only.
            - {name: XDG_CACHE_HOME, value: /var/lib/dsfm/.cache}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with $archive.secret }}
          envFrom: [{secretRef: {name: {{ . | quote }}}}]
          {{- end }}
          ports:
            - {name: nodes, containerPort: 7000}
            - {name: clients, containerPort: 8000}
            - {name: http, containerPort: 9000}
            {{- if (.Values.api).enabled }}
            - {name: api, containerPort: 6100}
            {{- end }}
          {{- if not $isMaintenance }}
          startupProbe:
            {{ $alive }}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: {{ div .Values.startupSeconds 2 }}
          livenessProbe:
            {{ $alive }}
            periodSeconds: 10
            timeoutSeconds: 5
          {{- end }}
          {{- /* It fails during maintenance, so that the disruption budget counts the node as down. */}}
          readinessProbe:
            {{- if $isMutual }}
            exec:
              command: [env, DSFM_JAVA_OPTS=, dsfm, status, --self, --deadline, 5s, --config, /etc/dsfm/node.yaml]
            periodSeconds: 15
            timeoutSeconds: 15
            failureThreshold: 1
            {{- else }}
            httpGet: {path: /readyz, port: http{{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            {{- end }}
          {{- if not $isMaintenance }}
          lifecycle:
            # For `kubectl delete pod`, which ignores the disruption budget. A hook can only delay the stop.
            preStop:
              exec:
                command: [env, DSFM_JAVA_OPTS=, dsfm, safe-to-stop, --deadline, {{ int .Values.stopWaitSeconds }}s, --config, /etc/dsfm/node.yaml]
          {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          {{- include "dsfm.containerSecurity" . | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/dsfm}
            # The disk engine's default directory
            - {name: data, mountPath: /var/tmp, subPath: tables}
            - {name: config, mountPath: /etc/dsfm-latest, readOnly: true}
            - {name: pod-config, mountPath: /etc/dsfm}
            {{- if $archive.volumeClaim }}
            - {name: archive, mountPath: /archive}
            {{- end }}
            {{- include "dsfm.mounts" . | nindent 12 }}
      volumes:
        - name: pod-config
          emptyDir: {}
        {{- with $archive.volumeClaim }}
        - {name: archive, persistentVolumeClaim: {claimName: {{ . | quote }}}}
        {{- end }}
        {{- include "dsfm.volumes" . | nindent 8 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
