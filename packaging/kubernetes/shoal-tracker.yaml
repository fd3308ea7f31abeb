# Generated from packaging/helm/shoal with values.yaml, which explains how to apply this file. Do not edit it in the repository.
apiVersion: v1
kind: ConfigMap
metadata:
  name: shoal-tracker
  labels: {app.kubernetes.io/name: shoal-tracker}
data:
  shoal-tracker.toml: |
    interval = "30s"
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shoal-tracker
  labels: {app.kubernetes.io/name: shoal-tracker}
  # Followers refuse a channel whose history starts again.
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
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
    - {name: http, port: 6969, targetPort: http, nodePort: 30969, protocol: TCP}
    - {name: udp, port: 6969, targetPort: udp, nodePort: 30969, protocol: UDP}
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
        checksum/configuration: 732c138f4f405a1442ed5bd2d7bd38431052804266ada2315a7ff2da2d945e6b
        prometheus.io/path: /metrics
        prometheus.io/port: "6969"
        prometheus.io/scrape: "true"
    spec:
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: kubernetes.io/os
                operator: In
                values:
                - linux
              - key: kubernetes.io/arch
                operator: In
                values:
                - amd64
                - arm64
              - key: eks.amazonaws.com/compute-type
                operator: NotIn
                values:
                - fargate
              - key: type
                operator: NotIn
                values:
                - virtual-kubelet
      nodeSelector: {"shoal-tracker":"true"}
      containers:
        - name: tracker
          image: shoal-tracker:0.7.0
          imagePullPolicy: IfNotPresent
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
          # Without a token, a fleet's tracker reports only that it answers, so a failing disk causes no restart.
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {"limits":{"memory":"1Gi"},"requests":{"cpu":"100m","memory":"64Mi"}}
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
          secret:
            secretName: shoal-fleet
            defaultMode: 0440
            items: [{key: fleet.toml, path: fleet.toml}]
        - name: secrets
          secret: {secretName: shoal-tracker, optional: true, defaultMode: 0440}
