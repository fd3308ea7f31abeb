{{- define "shoal.operatorEnv" -}}
- {name: SHOAL_FLEET, value: /run/fleet/fleet.toml}
- {name: HOME, value: /var/lib/shoal}
{{- if .Values.extraCaCerts }}
- {name: SSL_CERT_FILE, value: /etc/shoal/ca.crt}
{{- end }}
{{- end }}

{{- define "shoal.operatorMounts" -}}
- {name: state, mountPath: /var/lib/shoal}
- {name: configuration, mountPath: /etc/shoal, readOnly: true}
# `publish` writes its records beside the keys, so the Secrets' files are mounted into writable directories.
- {name: fleet-directory, mountPath: /run/fleet}
- {name: operator-directory, mountPath: /run/fleet/operator}
- {name: fleet, mountPath: /run/fleet/fleet.toml, subPath: fleet.toml, readOnly: true}
{{- range list "admin.token" "root.key" "publisher.key" "publisher.pub" }}
- {name: operator, mountPath: /run/fleet/operator/{{ . }}, subPath: {{ . }}, readOnly: true}
{{- end }}
{{- end }}

{{- define "shoal.operatorVolumes" -}}
- {name: state, emptyDir: {}}
- {name: fleet-directory, emptyDir: {}}
- {name: operator-directory, emptyDir: {}}
- name: configuration
  configMap: {name: shoal}
{{ include "shoal.fleetVolume" . }}
- name: operator
  secret: {secretName: {{ include "shoal.operatorSecret" . }}, defaultMode: 0440}
{{- end }}

{{- if include "shoal.operatorSecret" . }}
{{- $image := include "shoal.image" (list . "shoal") }}
{{- $hasZone := .Values.node.zone }}
# A daemon that seeds what `shoal publish` publishes in its container. It shares its node's network with that node's daemon.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shoal-publisher
  labels: {app.kubernetes.io/name: shoal-publisher}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: shoal-publisher}
  template:
    metadata:
      labels: {app.kubernetes.io/name: shoal-publisher}
    spec:
      {{- include "shoal.hostPod" . | nindent 6 }}
      {{- include "shoal.placement" (list . .Values.publisher) | nindent 6 }}
      {{- with .Values.publisher.serviceAccountName }}
      serviceAccountName: {{ . }}
      {{- end }}
      containers:
        - name: publisher
          image: {{ .Values.publisher.image | default $image }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/usr/bin/shoal, daemon, "--listen=0.0.0.0:6882", "--listen=[::]:6882", --no-rpc-port, --rpc-socket=/var/lib/shoal/control.sock]
          {{- if $hasZone }}
          args: [--zone-file=/run/node/zone]
          {{- end }}
          workingDir: /var/lib/shoal
          env:
            {{- include "shoal.operatorEnv" . | nindent 12 }}
            - {name: STATE_DIRECTORY, value: /var/lib/shoal}
            - {name: SHOAL_RPC, value: "unix:/var/lib/shoal/control.sock"}
            - {name: HF_ENDPOINT, value: {{ quote .Values.mirror.hub }}}
            {{- range .Values.publisher.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: peers, containerPort: 6882, hostPort: 6882, protocol: TCP}
          {{- include "shoal.unprivileged" . | nindent 10 }}
          readinessProbe:
            exec:
              command: [/usr/bin/shoal, status]
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.publisher.resources }}
          volumeMounts:
            {{- include "shoal.operatorMounts" . | nindent 12 }}
            {{- if $hasZone }}
            - {name: node-zone, mountPath: /run/node, readOnly: true}
            {{- end }}
            {{- range .Values.publisher.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- include "shoal.operatorVolumes" . | nindent 8 }}
        {{- if $hasZone }}
        # The node's agent writes the zone here, and nothing else.
        - name: node-zone
          hostPath: {path: {{ .Values.daemon.hostPath }}/node, type: DirectoryOrCreate}
        {{- end }}
        {{- range .Values.publisher.volumes }}
        - {{ toJson . }}
        {{- end }}
{{- with .Values.publisher.renewSchedule }}
---
# A new node cannot get a release whose head has expired.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: shoal-renew
  labels: {app.kubernetes.io/name: shoal-renew}
spec:
  schedule: {{ quote . }}
  concurrencyPolicy: Replace
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      # A head outlives several failed runs, and a retry would renew the other channels again.
      backoffLimit: 0
      template:
        metadata:
          labels: {app.kubernetes.io/name: shoal-renew}
        spec:
          {{- include "shoal.hostPod" $ | nindent 10 }}
          {{- include "shoal.placement" (list $ $.Values.publisher) | nindent 10 }}
          restartPolicy: Never
          containers:
            {{- range $index, $channel := $.Values.channels }}
            - name: channel-{{ $index }}
              image: {{ $image }}
              imagePullPolicy: {{ $.Values.image.pullPolicy }}
              command: [/usr/bin/shoal, channel, renew, {{ quote $channel.name }}]
              workingDir: /var/lib/shoal
              env:
                {{- include "shoal.operatorEnv" $ | nindent 16 }}
              {{- include "shoal.unprivileged" $ | nindent 14 }}
              resources:
                requests: {cpu: 10m, memory: 32Mi}
              volumeMounts:
                {{- include "shoal.operatorMounts" $ | nindent 16 }}
            {{- end }}
          volumes:
            {{- include "shoal.operatorVolumes" $ | nindent 12 }}
{{- end }}
{{- end }}
