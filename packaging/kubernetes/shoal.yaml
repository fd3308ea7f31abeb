# Generated from packaging/helm/shoal with values.yaml, which explains how to apply this file. Do not edit it in the repository.
# Outside kube-system, GKE admits a pod of a system class only if a quota names that class.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
spec:
  hard: {pods: 1G}
  scopeSelector:
    matchExpressions: [{scopeName: PriorityClass, operator: In, values: [system-node-critical]}]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
data:
  daemon.toml: |
    [daemon]
    metrics-listen = ["0.0.0.0:9190","[::]:9190"]
    mirror-clients = ["lo","cni0","cbr0","kube-bridge","veth*","cali*","cilium_host","lxc*","eni*","gke*","azv*","antrea-gw0","ovn-k8s-mp0"]
    mirror-listen = ["0.0.0.0:9180","[::]:9180"]
    mirror-upstream = ["*","https://huggingface.co"]
    no-rpc-port = true
    rpc-socket = "/var/lib/shoal/control/rpc.sock"
    watch-dir = "/var/lib/shoal/watch"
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
    rollingUpdate: {maxUnavailable: 10%}
  template:
    metadata:
      labels: {app.kubernetes.io/name: shoal}
      annotations:
        kubectl.kubernetes.io/default-container: daemon
        checksum/configuration: 9bd37bc581fb8bfa1ce97cee8794892c7215b8bade0fa73d809c79c566101c3e
        prometheus.io/path: /metrics
        prometheus.io/port: "9190"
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
      priorityClassName: system-node-critical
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
      tolerations: [{"operator":"Exists"}]
      # The daemon finishes running pulls for 60 s, and then saves its state.
      terminationGracePeriodSeconds: 90
      initContainers:
        # The kubelet creates a hostPath as root.
        - name: state-folder
          image: shoal:0.7.0
          imagePullPolicy: IfNotPresent
          command:
            - /usr/bin/shoal
            - node
            - prepare
            - /var/lib/shoal
            - /var/lib/shoal/control
            - /var/lib/shoal/node
            - /var/lib/shoal/watch
            - /var/lib/shoal/downloads
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            runAsGroup: 0
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL], add: [CHOWN, DAC_OVERRIDE]}
          volumeMounts:
            - {name: state, mountPath: /var/lib/shoal}
      containers:
        - name: daemon
          image: shoal:0.7.0
          imagePullPolicy: IfNotPresent
          command: [/usr/bin/shoal, daemon, --config, /etc/shoal/daemon.toml]
          args:
            - --rpc-host-name=shoal-mirror
            - --rpc-host-name=shoal-mirror.$(NAMESPACE)
            - --rpc-host-name=shoal-mirror.$(NAMESPACE).svc
            - --rpc-host-name=shoal-mirror.$(NAMESPACE).svc.cluster.local
          env:
            - {name: SHOAL_FLEET, value: /run/fleet/fleet.toml}
            - {name: SHOAL_RPC, value: "unix:/var/lib/shoal/control/rpc.sock"}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: SHOAL_DAEMON_MIRROR_FREE_PERCENT, value: "20"}
          ports:
            - {name: peers, containerPort: 6881, hostPort: 6881, protocol: TCP}
            - {name: mirror, containerPort: 9180, hostPort: 9180, protocol: TCP}
            - {name: metrics, containerPort: 9190, hostPort: 9190, protocol: TCP}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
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
          resources: {"limits":{"memory":"2Gi"},"requests":{"cpu":"100m","memory":"128Mi"}}
          volumeMounts:
            - {name: state, mountPath: /var/lib/shoal}
            - {name: configuration, mountPath: /etc/shoal, readOnly: true}
            - {name: fleet, mountPath: /run/fleet, readOnly: true}
            - {name: secrets, mountPath: /run/credentials, readOnly: true}
        - name: agent
          image: shoal:0.7.0
          imagePullPolicy: IfNotPresent
          command:
            - /usr/bin/shoal
            - node
            - run
            - --node-name=$(NODE_NAME)
          env:
            - {name: SHOAL_FLEET, value: /run/fleet/fleet.toml}
            - {name: SHOAL_RPC, value: "unix:/var/lib/shoal/control/rpc.sock"}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: HF_ENDPOINT, value: "https://huggingface.co"}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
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
      volumes:
        - name: state
          hostPath: {path: /var/lib/shoal, type: DirectoryOrCreate}
        - name: status
          emptyDir: {medium: Memory}
        - name: configuration
          configMap: {name: shoal}
        - name: fleet
          secret:
            secretName: shoal-fleet
            defaultMode: 0440
            items: [{key: fleet.toml, path: fleet.toml}]
        - name: secrets
          secret: {secretName: shoal, optional: true, defaultMode: 0440}
