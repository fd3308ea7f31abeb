{{- $labels := merge (dict "app.kubernetes.io/name" "shoal") .Values.monitoring.labels }}
{{- if .Values.monitoring.serviceMonitor }}
---
apiVersion: v1
kind: Service
metadata:
  name: shoal-metrics
  labels: {app.kubernetes.io/name: shoal, app.kubernetes.io/component: metrics}
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: shoal}
  ports:
    - {name: http, port: 9190, targetPort: metrics, protocol: TCP}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: shoal
  labels: {{ toJson $labels }}
spec:
  # The alerts and dashboards expect the jobs shoal and shoal-tracker.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {app.kubernetes.io/component: metrics}
    matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [shoal, shoal-tracker]}]
  endpoints:
    - port: http
      authorization:
        credentials: {name: {{ include "shoal.fleetSecret" . }}, key: read.token}
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: instance}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: shoal
  labels: {{ toJson $labels }}
spec: {{- .Files.Get "files/alerts.yml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboards }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shoal-dashboards
  labels: {{ merge (dict "grafana_dashboard" "1") $labels | toJson }}
data: {{- (.Files.Glob "files/grafana/*.json").AsConfig | nindent 2 }}
{{- end }}
