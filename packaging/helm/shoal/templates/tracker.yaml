{{- $persistence := .Values.tracker.persistence }}
{{- $persistent := or $persistence.enabled $persistence.existingClaim .Values.channels }}
{{- $config := include "shoal.toml" .Values.tracker.config | trim }}
{{- if and $persistent (not $persistence.existingClaim) -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shoal-tracker
  labels: {app.kubernetes.io/name: shoal-tracker}
  # Followers refuse a channel whose history starts again.
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOnce]
  {{- with $persistence.storageClass }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ $persistence.size }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shoal-tracker
  labels: {app.kubernetes.io/name: shoal-tracker}
data:
  shoal-tracker.toml: |
    {{- $config | nindent 4 }}
{{- with .Values.tracker.nodePort }}
---
# Only for torrents and channels that name this port of the tracker's node. New ones should name port 6969.
apiVersion: v1
kind: Service
metadata:
  name: shoal-tracker-node-port
  labels: {app.kubernetes.io/name: shoal-tracker}
spec:
  type: NodePort
  externalTrafficPolicy: Local
  selector: {app.kubernetes.io/name: shoal-tracker}
  ports:
    - {name: http, port: 6969, targetPort: http, nodePort: {{ . }}, protocol: TCP}
    - {name: udp, port: 6969, targetPort: udp, nodePort: {{ . }}, protocol: UDP}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: shoal-tracker
  labels: {app.kubernetes.io/name: shoal-tracker, app.kubernetes.io/component: metrics}
spec:
  # The tracker hands out the address that it sees. Headless, because kube-proxy may replace that by one of the overlay network.
  clusterIP: None
  # Resolvers would cache the absence of the name while the tracker starts.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: shoal-tracker}
  ports:
    - {name: http, port: 6969, targetPort: http, protocol: TCP}
    - {name: udp, port: 6969, targetPort: udp, protocol: UDP}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shoal-tracker
  labels: {app.kubernetes.io/name: shoal-tracker}
spec:
  replicas: 1
  # Two of them must not use one database.
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: shoal-tracker}
  template:
    metadata:
      labels: {app.kubernetes.io/name: shoal-tracker}
      annotations:
        checksum/configuration: {{ sha256sum $config }}
        {{- with .Values.tracker.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "shoal.hostPod" . | nindent 6 }}
      {{- include "shoal.placement" (list . .Values.tracker) | nindent 6 }}
      containers:
        - name: tracker
          image: {{ include "shoal.image" (list . "shoal-tracker") }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            - {name: SHOAL_FLEET, value: /run/fleet/fleet.toml}
          ports:
            - {name: http, containerPort: 6969, hostPort: 6969, protocol: TCP}
            - {name: udp, containerPort: 6969, hostPort: 6969, protocol: UDP}
          {{- include "shoal.unprivileged" . | nindent 10 }}
          startupProbe:
            httpGet: {path: /healthz, port: http}
            failureThreshold: 60
            periodSeconds: 1
          # Without a token, a fleet's tracker reports only that it answers, so a failing disk causes no restart.
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.tracker.resources }}
          volumeMounts:
            - {name: state, mountPath: /var/lib/shoal-tracker}
            - {name: configuration, mountPath: /etc/shoal-tracker, readOnly: true}
            - {name: fleet, mountPath: /run/fleet, readOnly: true}
            - {name: secrets, mountPath: /run/credentials, readOnly: true}
      volumes:
        - name: state
          {{- if $persistent }}
          persistentVolumeClaim: {claimName: {{ $persistence.existingClaim | default "shoal-tracker" }}}
          {{- else }}
          emptyDir: {}
          {{- end }}
        - name: configuration
          configMap: {name: shoal-tracker}
        {{- include "shoal.fleetVolume" . | nindent 8 }}
        - name: secrets
          secret: {secretName: shoal-tracker, optional: true, defaultMode: 0440}
