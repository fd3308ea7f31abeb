# The chart's values for shoal.yaml and shoal-tracker.yaml. Those files suit clusters that were set up without Helm: they keep the
# tracker on one node, with a volume, do not change containerd's files, and know no zones. For other settings, use `helm template`.
#
# Put your registry before the images' names in both files, and then run:
#   kubectl label node NODE shoal-tracker=true
#   shoal init --tracker http://NODE:6969/announce -o fleet
#   kubectl create secret generic shoal-fleet --from-file=fleet/fleet.toml
#   kubectl apply -f shoal-tracker.yaml -f shoal.yaml
# Prometheus must send fleet/operator/read.token as its bearer token.

image:
  registry: registry.example # check.sh removes it.
fleet:
  existingSecret: shoal-fleet
containerd:
  enabled: false
node:
  zone: false
daemon:
  podAnnotations: {prometheus.io/scrape: "true", prometheus.io/port: "9190", prometheus.io/path: /metrics}
tracker:
  podAnnotations: {prometheus.io/scrape: "true", prometheus.io/port: "6969", prometheus.io/path: /metrics}
  nodeSelector: {shoal-tracker: "true"}
  nodePort: 30969
  persistence: {enabled: true}
