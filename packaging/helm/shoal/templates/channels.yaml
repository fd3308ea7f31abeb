{{- $directories := dict }}
{{- range $channel := .Values.channels }}
{{- $directory := replace "/" "-" $channel.name }}
{{- if hasKey $directories $directory }}
{{- fail (printf "the channels %s and %s would have the same directory" (get $directories $directory) $channel.name) }}
{{- end }}
{{- $_ := set $directories $directory $channel.name }}
{{- range $namespace := $channel.namespaces }}
---
# Unlike a hostPath, a local volume takes mount options, and the kubelet never creates its directory.
apiVersion: v1
kind: PersistentVolume
metadata:
  name: shoal.{{ $namespace }}.{{ $directory }}
  labels: {app.kubernetes.io/name: shoal}
spec:
  accessModes: [ReadOnlyMany]
  # Kubernetes requires a size, and does not enforce it.
  capacity: {storage: 1Mi}
  storageClassName: ""
  persistentVolumeReclaimPolicy: Retain
  claimRef: {namespace: {{ quote $namespace }}, name: shoal-{{ $directory }}}
  local: {path: {{ $.Values.daemon.hostPath }}/downloads/{{ $directory }}}
  mountOptions: [ro]
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/os, operator: In, values: [linux]}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shoal-{{ $directory }}
  namespace: {{ quote $namespace }}
  labels: {app.kubernetes.io/name: shoal}
spec:
  accessModes: [ReadOnlyMany]
  storageClassName: ""
  volumeName: shoal.{{ $namespace }}.{{ $directory }}
  resources:
    requests: {storage: 1Mi}
{{- end }}
{{- end }}
