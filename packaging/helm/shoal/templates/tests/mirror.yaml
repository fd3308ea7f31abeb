{{- $image := include "shoal.image" (list . "shoal") }}
{{- if .Values.containerd.enabled }}
# containerd silently skips a broken mirror. This pod asks its node's daemon whether its own image came through the mirror.
apiVersion: v1
kind: Pod
metadata:
  name: shoal-test-pull
  annotations: {helm.sh/hook: test}
spec:
  {{- include "shoal.pod" . | nindent 2 }}
  restartPolicy: Never
  {{- include "shoal.placement" (list . .Values.daemon) | nindent 2 }}
  containers:
    - name: test
      image: {{ $image }}
      imagePullPolicy: Always
      command: [/usr/bin/shoal, node, test, /run/start]
      env:
        - {name: SHOAL_RPC, value: "unix:{{ include "shoal.socket" . }}"}
      {{- include "shoal.unprivileged" . | nindent 6 }}
      volumeMounts:
        - {name: start, mountPath: /run/start, readOnly: true}
        - {name: state, mountPath: /var/lib/shoal, readOnly: true}
  volumes:
    - {name: start, emptyDir: {}}
    - name: state
      hostPath: {path: {{ .Values.daemon.hostPath }}, type: Directory}
{{- end }}
---
# An ordinary pod must be able to use the Service. A refusal names the interface that mirror.clients lacks.
apiVersion: v1
kind: Pod
metadata:
  name: shoal-test-service
  annotations: {helm.sh/hook: test}
spec:
  {{- include "shoal.pod" . | nindent 2 }}
  restartPolicy: Never
  {{- include "shoal.placement" (list . .Values.daemon) | nindent 2 }}
  containers:
    - name: test
      image: {{ $image }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command:
        - /usr/bin/curl
        - --no-progress-meter
        - --fail-with-body
        - --max-time
        - "30"
        - --write-out
        - "\\nthe mirror answered this pod with the status %{http_code}\\n"
        # The mirror answers this path itself, and accepts any token for it.
        - --oauth2-bearer
        - test
        - http://shoal-mirror.{{ .Release.Namespace }}.svc/v2/
      {{- include "shoal.unprivileged" . | nindent 6 }}
