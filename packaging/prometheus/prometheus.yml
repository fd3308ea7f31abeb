# What Prometheus needs to know of a fleet. Copy the parts into /etc/prometheus/prometheus.yml; the rules and the dashboards
# for Grafana expect these two job names.
global:
  scrape_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # The file holds a token of the tracker: a fleet's read.token, or else the one that the tracker's log names.
  - job_name: shoal-tracker
    authorization: {credentials_file: /etc/prometheus/read.token}
    static_configs:
      - targets: ["tracker.fleet:6969"]

  # Each daemon with metrics-listen = ["0.0.0.0:9190"] in its configuration. In a closed fleet, add the same authorization.
  - job_name: shoal
    static_configs:
      - targets: ["node1.fleet:9190", "node2.fleet:9190"]
