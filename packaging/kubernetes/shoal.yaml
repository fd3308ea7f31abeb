# The daemon on every node: content is in the node's /var/lib/shoal/downloads, where pods mount it with a hostPath of their own.
# It needs the fleet file (docs/fleet.md), and notices when the secret is replaced:
#   shoal init --tracker http://NODE:6969/announce -o fleet && kubectl create secret generic shoal-fleet --from-file=fleet/fleet.toml
# Prometheus must send fleet/operator/read.token as its bearer token.
# Other secrets, all of them optional: kubectl create secret generic shoal --from-literal=shoal.rpc-auth=USER:PASSWORD
apiVersion: v1
kind: ConfigMap
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
data:
  # Every option: examples/shoal-daemon.toml
  daemon.toml: |
    [daemon]
    # Torrents and magnet links that are put here are added on this node.
    watch-dir = "/var/lib/shoal/watch"
    # For probes and Prometheus. The control port stays on the node's loopback.
    metrics-listen = ["0.0.0.0:9190"]
    # To mirror registries and model hubs (docs/mirror.md), remove the next two comment signs and restart the pods. The mirror listens on the
    # node's 127.0.0.1:9180, which only the container runtime and pods with hostNetwork reach. Its cache is below the node's /var/lib/shoal.
    # mirror-upstream = ["https://registry.example"]
    # mirror-cache-size = "50GiB"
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
    rollingUpdate: {maxUnavailable: 10%}
  template:
    metadata:
      labels: {app.kubernetes.io/name: shoal}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9190"
        prometheus.io/path: /metrics
    spec:
      # Nodes serve each other over their own links, at their own addresses.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # A hostPath belongs to root where kubelet makes it.
        - name: state-folder
          image: busybox:1.36
          command: [sh, -c, "mkdir -p /state/watch && chown 65532:65532 /state /state/watch"]
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL], add: [CHOWN, DAC_OVERRIDE]}
          volumeMounts:
            - {name: state, mountPath: /state}
      containers:
        - name: daemon
          image: shoal:0.3.0
          env:
            - {name: SHOAL_FLEET, value: /run/fleet/fleet.toml}
          ports:
            - {name: peers, containerPort: 6881, hostPort: 6881, protocol: TCP}
            - {name: metrics, containerPort: 9190, hostPort: 9190, protocol: TCP}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          # Name your channel here. The kubelet repeats the command until the daemon follows it, so the pod is not ready before the
          # channel exists. Its current release is then in the node's /var/lib/shoal/downloads/app-stable/current.
          # Without a channel, use httpGet: {path: /healthz, port: metrics}
          startupProbe:
            exec:
              command: [/usr/bin/shoal, follow, app/stable]
            failureThreshold: 17280
            periodSeconds: 5
            timeoutSeconds: 30
          livenessProbe:
            tcpSocket: {port: metrics}
            periodSeconds: 30
          readinessProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 10
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: state, mountPath: /var/lib/shoal}
            - {name: configuration, mountPath: /etc/shoal, readOnly: true}
            - {name: fleet, mountPath: /run/fleet, readOnly: true}
            - {name: secrets, mountPath: /run/credentials, readOnly: true}
      volumes:
        - name: state
          hostPath: {path: /var/lib/shoal, type: DirectoryOrCreate}
        - name: configuration
          configMap: {name: shoal}
        - name: fleet
          secret: {secretName: shoal-fleet, defaultMode: 0440}
        - name: secrets
          secret: {secretName: shoal, optional: true, defaultMode: 0440}
