# docs/kubernetes.md explains the chart. Install it once per cluster, because it uses the nodes' ports.

image:
  # Where the images `shoal` and `shoal-tracker` are, such as registry.example/team. This is the only required value.
  registry: ""
  # The default is the chart's version.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []
  # Those for which you have built the images. Other nodes get no pod.
  architectures: [amd64, arm64]

fleet:
  # A Secret with the `fleet.toml` of `shoal init`, and with `read.token` for the ServiceMonitor. By default the chart generates the
  # Secrets shoal-fleet and shoal-operator. Set this if a tool renders the chart without access to the cluster, as Argo CD does.
  existingSecret: ""
  # For the publisher of an existing fleet: a Secret with admin.token, root.key, publisher.key and publisher.pub.
  operatorSecret: ""

# PEM certificates of private authorities that sign your registries or your hub.
extraCaCerts: ""

mirror:
  # The model hub. Every registry with HTTPS is mirrored without being listed.
  hub: https://huggingface.co
  # More hubs, and registries that need HTTP or another server, each as URL or NAME=URL, such as docker.io=https://harbor.example/v2/PROJECT.
  # s3://BUCKET/PREFIX mirrors an object store, whose key and endpoint belong in daemon.env.
  upstreams: []
  # Such as 200GiB. By default the cache takes at most half of the space that other files leave.
  cacheSize: ""
  # The cache shrinks, and old releases are deleted, to keep this much of the disk free. By default the kubelet deletes images below 15 %, and evicts pods below 10 %.
  freePercent: 20
  # Besides containerd, the mirror serves only these networks, and the clients behind these interfaces of its node. The defaults are
  # the node itself, and the interfaces through which common network plugins connect a node's pods.
  clients: [lo, cni0, cbr0, kube-bridge, "veth*", "cali*", cilium_host, "lxc*", "eni*", "gke*", "azv*", antrea-gw0, ovn-k8s-mp0]

containerd:
  # Add the mirror to containerd's hosts.toml files. Turn this off for another container runtime.
  enabled: true
  hostsDir: /etc/containerd/certs.d
  # Later directories of containerd's config_path. The registries that they configure bypass the mirror.
  otherHostsDirs: [/etc/docker/certs.d]
  # The agent reads this file for its advice while containerd has not used the mirror. "" turns that off.
  configFile: /etc/containerd/config.toml

# Every node follows these channels. Each of the namespaces, which must exist, gets a read-only claim, here shoal-llm-prod.
#   - name: llm/prod
#     namespaces: [inference]
# With `assigned: true`, only the nodes that 'shoal channel assign' selects follow it. A node's label label.shoal/NAME gives it the label NAME.
channels: []

preheat:
  # Every node caches these when its pod starts, such as registry.example/team/app:v1 and hf://org/model.
  images: []
  models: []
  # For private content: a Secret of the type kubernetes.io/dockerconfigjson, and one with the key `token`.
  pullSecret: ""
  hubTokenSecret: ""

node:
  # Give each daemon and the publisher its node's label topology.kubernetes.io/zone, so that little traffic crosses between zones.
  zone: true
  # The next two let the agent change its own Node.
  # The key of a taint with which new nodes register. It is removed once the node has everything in `preheat` and `channels`.
  startupTaint: ""
  # Label each node with its release of each channel, as in channel.shoal/llm-prod=7.
  releaseLabels: false

daemon:
  # The node's directory for the state, the cache and the releases.
  hostPath: /var/lib/shoal
  # More keys of examples/shoal-daemon.toml, such as {limit-up: 5Gbit/s}.
  config: {}
  # More variables, such as https_proxy.
  env: []
  # With Default, the daemon resolves names as its node does. ClusterFirstWithHostNet also finds Services, but depends on the cluster's DNS.
  # "" chooses the latter if a URL in `mirror`, `daemon.config` or `daemon.env` has ".svc", or if containerd.enabled is false.
  dnsPolicy: ""
  # For a system class, the chart adds the ResourceQuota that GKE requires.
  priorityClassName: system-node-critical
  tolerations: [{operator: Exists}]
  nodeSelector: {}
  # Every affinity applies in addition to the chart's own, which excludes the nodes that cannot run the pod.
  affinity: {}
  podAnnotations: {}
  maxUnavailable: 10%
  # The request is the pod's weight beside other pods. With `config: {yield: true}`, the default of 100m becomes 10m.
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 2Gi}

tracker:
  # More keys of examples/shoal-tracker.toml.
  config: {interval: 30s}
  # The tracker needs a volume only for channels, and gets one if any are listed.
  persistence:
    enabled: false
    # The default is the cluster's default class.
    storageClass: ""
    existingClaim: ""
    size: 1Gi
  # Also serve this node port, for torrents that name it; 0: none.
  nodePort: 0
  tolerations: []
  nodeSelector: {}
  affinity: {}
  podAnnotations: {}
  resources:
    requests: {cpu: 100m, memory: 64Mi}
    limits: {memory: 1Gi}

# If channels are listed, this pod has the operator's keys, and you run `shoal publish` in it.
publisher:
  enabled: true
  # When a CronJob renews the channels' heads, which expire after seven days, and their roots. "" turns it off.
  renewSchedule: "17 3 * * *"
  # To read S3 with a role: an existing ServiceAccount that has it, and the full name of an image with /usr/bin/shoal and `aws`.
  serviceAccountName: ""
  image: ""
  # For example, a claim with the content to publish.
  volumes: []
  volumeMounts: []
  # More variables, such as HF_TOKEN.
  env: []
  tolerations: []
  nodeSelector: {}
  affinity: {}
  resources:
    requests: {cpu: 10m, memory: 64Mi}

monitoring:
  # These two need the Prometheus Operator.
  serviceMonitor: false
  alerts: false
  # A ConfigMap with the label grafana_dashboard, which Grafana's sidecar loads.
  dashboards: false
  # For all three, such as the labels by which your Prometheus selects them.
  labels: {}
