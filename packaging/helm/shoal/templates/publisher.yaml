{{- if include "shoal.operatorSecret" . }}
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
      containers:
        - name: publisher
          image: {{ include "shoal.image" (list . "shoal") }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/usr/bin/shoal, daemon, --listen=0.0.0.0:6882, --no-rpc-port, --rpc-socket=/var/lib/shoal/control.sock]
          workingDir: /var/lib/shoal
          env:
            - {name: SHOAL_FLEET, value: /run/fleet/fleet.toml}
            - {name: SHOAL_RPC, value: "unix:/var/lib/shoal/control.sock"}
            - {name: HOME, value: /var/lib/shoal}
            - {name: HF_ENDPOINT, value: {{ quote .Values.mirror.hub }}}
            {{- if .Values.extraCaCerts }}
            - {name: SSL_CERT_FILE, value: /etc/shoal/ca.crt}
            {{- end }}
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
            - {name: state, mountPath: /var/lib/shoal}
            - {name: configuration, mountPath: /etc/shoal, readOnly: true}
            # `publish` writes its records beside the keys, so the Secrets' files are mounted into writable directories.
            - {name: fleet-directory, mountPath: /run/fleet}
            - {name: operator-directory, mountPath: /run/fleet/operator}
            - {name: fleet, mountPath: /run/fleet/fleet.toml, subPath: fleet.toml, readOnly: true}
            {{- range list "admin.token" "root.key" "publisher.key" "publisher.pub" }}
            - {name: operator, mountPath: /run/fleet/operator/{{ . }}, subPath: {{ . }}, readOnly: true}
            {{- end }}
            {{- range .Values.publisher.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: state, emptyDir: {}}
        - {name: fleet-directory, emptyDir: {}}
        - {name: operator-directory, emptyDir: {}}
        - name: configuration
          configMap: {name: shoal}
        {{- include "shoal.fleetVolume" . | nindent 8 }}
        - name: operator
          secret: {secretName: {{ include "shoal.operatorSecret" . }}, defaultMode: 0440}
        {{- range .Values.publisher.volumes }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
