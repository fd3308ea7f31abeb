{{- $image := include "shoal.image" (list . "shoal") }}
{{- $containerd := .Values.containerd }}
{{- $otherHostsDirs := without $containerd.otherHostsDirs $containerd.hostsDir }}
{{- $usesNodeResolver := include "shoal.usesNodeResolver" . }}
{{- $usesApi := or $usesNodeResolver (include "shoal.readsNode" .) }}
{{- if hasPrefix "system-" (.Values.daemon.priorityClassName | default "") -}}
# Outside kube-system, GKE admits a pod of a system class only if a quota names that class.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
spec:
  hard: {pods: 1G}
  scopeSelector:
    matchExpressions: [{scopeName: PriorityClass, operator: In, values: [{{ .Values.daemon.priorityClassName }}]}]
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
data:
  daemon.toml: |
    {{- include "shoal.daemonConfig" . | nindent 4 }}
  {{- with .Values.extraCaCerts }}
  ca.crt: {{ quote . }}
  {{- end }}
---
# Each pod reaches the mirror of its own node, also while that node is still preheating.
apiVersion: v1
kind: Service
metadata:
  name: shoal-mirror
  labels: {app.kubernetes.io/name: shoal}
spec:
  internalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: shoal}
  ports:
    - {name: mirror, port: 80, targetPort: mirror, protocol: TCP}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: shoal}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: {{ .Values.daemon.maxUnavailable }}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: shoal}
      annotations:
        kubectl.kubernetes.io/default-container: daemon
        checksum/configuration: {{ print (include "shoal.daemonConfig" .) .Values.extraCaCerts | sha256sum }}
        {{- with .Values.daemon.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      hostNetwork: true
      dnsPolicy: {{ if $usesNodeResolver }}Default{{ else }}ClusterFirstWithHostNet{{ end }}
      {{- include "shoal.pod" . | nindent 6 }}
      {{- if $usesApi }}
      serviceAccountName: shoal
      {{- end }}
      {{- with .Values.daemon.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- include "shoal.placement" (list . .Values.daemon) | nindent 6 }}
      # The daemon finishes running pulls for 60 s, and then saves its state.
      terminationGracePeriodSeconds: 90
      initContainers:
        # The kubelet creates a hostPath as root.
        - name: state-folder
          image: {{ $image }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - /usr/bin/shoal
            - node
            - prepare
            - /var/lib/shoal
            - /var/lib/shoal/control
            - /var/lib/shoal/node
            - /var/lib/shoal/watch
            - /var/lib/shoal/downloads
            {{- range .Values.channels }}
            - /var/lib/shoal/downloads/{{ replace "/" "-" .name }}
            {{- end }}
          {{- include "shoal.root" . | nindent 10 }}
          volumeMounts:
            - {name: state, mountPath: /var/lib/shoal}
      containers:
        - name: daemon
          image: {{ $image }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/usr/bin/shoal, daemon, --config, /etc/shoal/daemon.toml]
          args:
            - --rpc-host-name=shoal-mirror
            - --rpc-host-name=shoal-mirror.$(NAMESPACE)
            - --rpc-host-name=shoal-mirror.$(NAMESPACE).svc
            - --rpc-host-name=shoal-mirror.$(NAMESPACE).svc.cluster.local
            {{- range get .Values.daemon.config "rpc-host-name" | default list }}
            - --rpc-host-name={{ . }}
            {{- end }}
          env:
            - {name: SHOAL_FLEET, value: /run/fleet/fleet.toml}
            - {name: SHOAL_RPC, value: "unix:{{ include "shoal.socket" . }}"}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            {{- if .Values.extraCaCerts }}
            - {name: SSL_CERT_FILE, value: /etc/shoal/ca.crt}
            {{- end }}
            - {name: SHOAL_DAEMON_MIRROR_FREE_PERCENT, value: {{ .Values.mirror.freePercent | quote }}}
            {{- range .Values.daemon.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: peers, containerPort: 6881, hostPort: 6881, protocol: TCP}
            - {name: mirror, containerPort: 9180, hostPort: 9180, protocol: TCP}
            - {name: metrics, containerPort: 9190, hostPort: 9190, protocol: TCP}
          {{- include "shoal.unprivileged" . | nindent 10 }}
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            failureThreshold: 300
            periodSeconds: 2
          # Pulls that wait for a frozen daemon go to their registry once it is killed.
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
            terminationGracePeriodSeconds: 5
          readinessProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
          {{- $resources := deepCopy (.Values.daemon.resources | default dict) }}
          {{- if and (dig "yield" false (.Values.daemon.config | default dict)) (eq (dig "requests" "cpu" "" $resources | toString) "100m") }}
          {{- $_ := set $resources.requests "cpu" "10m" }}
          {{- end }}
          resources: {{ toJson $resources }}
          volumeMounts:
            - {name: state, mountPath: /var/lib/shoal}
            - {name: configuration, mountPath: /etc/shoal, readOnly: true}
            - {name: fleet, mountPath: /run/fleet, readOnly: true}
            - {name: secrets, mountPath: /run/credentials, readOnly: true}
            {{- if .Values.channels }}
            - {name: node-mounts, mountPath: /run/shoal-node/mountinfo, readOnly: true}
            {{- end }}
        - name: agent
          image: {{ $image }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - /usr/bin/shoal
            - node
            - run
            {{- if $containerd.enabled }}
            - --hosts-dir={{ $containerd.hostsDir }}
            {{- with $containerd.configFile }}
            - --containerd-config={{ . }}
            {{- end }}
            {{- end }}
            {{- range .Values.channels }}
            {{- if not .assigned }}
            - --follow={{ .name }}
            {{- end }}
            {{- end }}
            {{- if include "shoal.assignsChannels" . }}
            - --host-labels
            {{- end }}
            {{- range concat .Values.preheat.images .Values.preheat.models }}
            - {{ print "--preheat=" . | quote }}
            {{- end }}
            {{- with .Values.node.startupTaint }}
            - --taint={{ . }}
            {{- end }}
            {{- if .Values.node.releaseLabels }}
            - --labels
            {{- end }}
            {{- if .Values.node.zone }}
            - --zone-file=/var/lib/shoal/node/zone
            {{- end }}
            {{- if $usesNodeResolver }}
            - --tracker-service=$(NAMESPACE)/shoal-tracker
            {{- end }}
            - --node-name=$(NODE_NAME)
          env:
            - {name: SHOAL_FLEET, value: /run/fleet/fleet.toml}
            - {name: SHOAL_RPC, value: "unix:{{ include "shoal.socket" . }}"}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: HF_ENDPOINT, value: {{ quote .Values.mirror.hub }}}
            {{- if .Values.extraCaCerts }}
            - {name: SSL_CERT_FILE, value: /etc/shoal/ca.crt}
            {{- end }}
            {{- with .Values.preheat.hubTokenSecret }}
            - {name: HF_TOKEN, valueFrom: {secretKeyRef: {name: {{ . }}, key: token}}}
            {{- end }}
            {{- if .Values.preheat.pullSecret }}
            - {name: REGISTRY_AUTH_FILE, value: /run/registries/.dockerconfigjson}
            {{- end }}
          {{- include (ternary "shoal.root" "shoal.unprivileged" (or $containerd.enabled (ne $usesNodeResolver ""))) . | nindent 10 }}
          # The pod's events show this command's output, which says what the node waits for.
          readinessProbe:
            exec:
              command: [/usr/bin/shoal, node, status]
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: status, mountPath: /run/shoal}
            - {name: state, mountPath: /var/lib/shoal}
            - {name: configuration, mountPath: /etc/shoal, readOnly: true}
            - {name: fleet, mountPath: /run/fleet, readOnly: true}
            - {name: secrets, mountPath: /run/credentials, readOnly: true}
            {{- if $containerd.enabled }}
            {{- with $containerd.configFile }}
            - {name: containerd, mountPath: {{ dir . }}, readOnly: true}
            {{- end }}
            - {name: containerd-hosts, mountPath: {{ $containerd.hostsDir }}}
            {{- range $index, $path := $otherHostsDirs }}
            - {name: other-hosts-{{ $index }}, mountPath: {{ $path }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- if .Values.preheat.pullSecret }}
            - {name: registries, mountPath: /run/registries, readOnly: true}
            {{- end }}
            {{- if $usesApi }}
            - {name: service-account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
            {{- end }}
      volumes:
        - name: state
          hostPath: {path: {{ .Values.daemon.hostPath }}, type: DirectoryOrCreate}
        {{- if .Values.channels }}
        # The kubelet's mounts show which releases pods use through a subPath.
        - name: node-mounts
          hostPath: {path: /proc/1/mountinfo, type: File}
        {{- end }}
        - name: status
          emptyDir: {medium: Memory}
        - name: configuration
          configMap: {name: shoal}
        {{- include "shoal.fleetVolume" . | nindent 8 }}
        - name: secrets
          secret: {secretName: shoal, optional: true, defaultMode: 0440}
        {{- if $containerd.enabled }}
        {{- with $containerd.configFile }}
        - name: containerd
          hostPath: {path: {{ dir . }}, type: DirectoryOrCreate}
        {{- end }}
        - name: containerd-hosts
          hostPath: {path: {{ $containerd.hostsDir }}, type: DirectoryOrCreate}
        {{- range $index, $path := $otherHostsDirs }}
        - name: other-hosts-{{ $index }}
          hostPath: {path: {{ $path }}, type: DirectoryOrCreate}
        {{- end }}
        {{- end }}
        {{- with .Values.preheat.pullSecret }}
        - name: registries
          secret: {secretName: {{ . }}, defaultMode: 0440}
        {{- end }}
        {{- if $usesApi }}
        # Only the agent gets the token.
        - name: service-account
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
