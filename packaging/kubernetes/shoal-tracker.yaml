# The tracker: one pod, whose swarms outlive it, at port 6969 of the node that has this label: kubectl label node NODE shoal-tracker=true
# Its URL is http://NODE:6969/announce, and inside the cluster also http://shoal-tracker:6969/announce.
# It needs the fleet file (docs/fleet.md), and notices when the secret is replaced:
#   shoal init --tracker http://NODE:6969/announce -o fleet && kubectl create secret generic shoal-fleet --from-file=fleet/fleet.toml
# Prometheus must send fleet/operator/read.token as its bearer token.
# Other secrets, all of them optional: kubectl create secret generic shoal-tracker --from-literal=shoal-tracker.admin-token=TOKEN
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shoal-tracker
  labels: {app.kubernetes.io/name: shoal-tracker}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shoal-tracker
  labels: {app.kubernetes.io/name: shoal-tracker}
data:
  # Every option: examples/shoal-tracker.toml
  shoal-tracker.toml: |
    interval = "30s"
---
# Only for torrents and channels that name port 30969 of the tracker's node. New ones should name port 6969.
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
    - {name: http, port: 6969, targetPort: http, nodePort: 30969, protocol: TCP}
    - {name: udp, port: 6969, targetPort: udp, nodePort: 30969, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata:
  name: shoal-tracker
  labels: {app.kubernetes.io/name: shoal-tracker}
spec:
  # The tracker hands out the address that it sees. Headless, because kube-proxy may replace that by one of the overlay network.
  clusterIP: None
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
        prometheus.io/scrape: "true"
        prometheus.io/port: "6969"
        prometheus.io/path: /metrics
    spec:
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      # Manifests name the tracker's address, so it must stay on its node.
      nodeSelector: {shoal-tracker: "true"}
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: tracker
          image: shoal-tracker:0.3.0
          env:
            - {name: SHOAL_FLEET, value: /run/fleet/fleet.toml}
          ports:
            - {name: http, containerPort: 6969, hostPort: 6969, protocol: TCP}
            - {name: udp, containerPort: 6969, hostPort: 6969, protocol: UDP}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          startupProbe:
            httpGet: {path: /healthz, port: http}
            failureThreshold: 60
            periodSeconds: 1
          livenessProbe:
            tcpSocket: {port: http}
            periodSeconds: 10
          readinessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: state, mountPath: /var/lib/shoal-tracker}
            - {name: configuration, mountPath: /etc/shoal-tracker, readOnly: true}
            - {name: fleet, mountPath: /run/fleet, readOnly: true}
            - {name: secrets, mountPath: /run/credentials, readOnly: true}
      volumes:
        - name: state
          persistentVolumeClaim: {claimName: shoal-tracker}
        - name: configuration
          configMap: {name: shoal-tracker}
        - name: fleet
          secret: {secretName: shoal-fleet, defaultMode: 0440}
        - name: secrets
          secret: {secretName: shoal-tracker, optional: true, defaultMode: 0440}
