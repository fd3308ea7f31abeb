{{/* The argument is (list $ NAME). Flux appends "+COMMIT" to the version of a chart from Git. */}}
{{- define "shoal.image" -}}
{{- $root := first . -}}
{{- $registry := required "set image.registry to the location of the images shoal and shoal-tracker" $root.Values.image.registry -}}
{{ $registry }}/{{ last . }}:{{ $root.Values.image.tag | default ($root.Chart.Version | splitList "+" | first) }}
{{- end }}

{{/* Settings of every pod. */}}
{{- define "shoal.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* The tracker hands out the address that it sees, so all peers use their node's network. */}}
{{- define "shoal.hostPod" -}}
hostNetwork: true
dnsPolicy: ClusterFirstWithHostNet
{{ include "shoal.pod" . }}
{{- end }}

{{/*
Is empty if the daemon uses the cluster's DNS. A new node needs images before it reaches that, so by default the daemon uses the
node's resolver, and the agent writes the tracker's address to the pod's /etc/hosts.
*/}}
{{- define "shoal.usesNodeResolver" -}}
{{- $namesService := list .Values.mirror .Values.daemon.config .Values.daemon.env | toJson | regexMatch "://[^/\"]+\\.svc\\b" }}
{{- $default := ternary "Default" "" (and .Values.containerd.enabled (not $namesService)) }}
{{- if eq (.Values.daemon.dnsPolicy | default $default) "Default" }}true{{ end }}
{{- end }}

{{/* Is empty if the agent does not read its Node. */}}
{{- define "shoal.readsNode" -}}
{{- if or .Values.node.zone .Values.node.startupTaint .Values.node.releaseLabels (include "shoal.assignsChannels" .) }}true{{ end }}
{{- end }}

{{/* An affinity that also excludes the nodes which lack an image, or have no network or disk of their own. The argument is (list $ AFFINITY). */}}
{{- define "shoal.affinity" -}}
{{- $ours := list
  (dict "key" "kubernetes.io/os" "operator" "In" "values" (list "linux"))
  (dict "key" "kubernetes.io/arch" "operator" "In" "values" (first .).Values.image.architectures)
  (dict "key" "eks.amazonaws.com/compute-type" "operator" "NotIn" "values" (list "fargate"))
  (dict "key" "type" "operator" "NotIn" "values" (list "virtual-kubelet")) }}
{{- $affinity := last . | default dict | deepCopy }}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- /* A node must match only one of the terms, so each gets the expressions. */}}
{{- $terms := dig "nodeAffinity" $required "nodeSelectorTerms" list $affinity | default (list dict) }}
{{- range $terms }}
{{- $_ := set . "matchExpressions" (concat $ours (.matchExpressions | default list)) }}
{{- end }}
{{- dict "nodeAffinity" (dict $required (dict "nodeSelectorTerms" $terms)) | mergeOverwrite $affinity | toYaml }}
{{- end }}

{{/* Where a pod runs. The argument is (list $ ITS-VALUES). */}}
{{- define "shoal.placement" -}}
affinity: {{- include "shoal.affinity" (list (first .) (last .).affinity) | nindent 2 }}
{{- with (last .).nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- $tolerations := (last .).tolerations | default list }}
{{- /* Nodes cannot lose their start-up taint without these pods. */}}
{{- with (first .).Values.node.startupTaint }}
{{- $tolerations = append $tolerations (dict "key" . "operator" "Exists") }}
{{- end }}
{{- with $tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end }}

{{- define "shoal.unprivileged" -}}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* For the containers that change files which root owns. */}}
{{- define "shoal.root" -}}
securityContext:
  runAsNonRoot: false
  runAsUser: 0
  runAsGroup: 0
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL], add: [CHOWN, DAC_OVERRIDE]}
{{- end }}

{{/* A map of options as TOML. Helm's toToml would write 5 as 5.0. */}}
{{- define "shoal.toml" -}}
{{- range $key, $value := . }}
{{ $key }} = {{ toRawJson $value }}
{{- end }}
{{- end }}

{{- define "shoal.fleetSecret" -}}
{{ .Values.fleet.existingSecret | default "shoal-fleet" }}
{{- end }}

{{- define "shoal.fleetVolume" -}}
- name: fleet
  secret:
    secretName: {{ include "shoal.fleetSecret" . }}
    defaultMode: 0440
    items: [{key: fleet.toml, path: fleet.toml}]
{{- end }}

{{/* Is empty if there is no publisher. */}}
{{- define "shoal.operatorSecret" -}}
{{- if and .Values.channels .Values.publisher.enabled -}}
{{ ternary .Values.fleet.operatorSecret "shoal-operator" (ne .Values.fleet.existingSecret "") }}
{{- end -}}
{{- end }}

{{/* The daemon has no control port, because other programs on a node use 9091. */}}
{{- define "shoal.socket" -}}
{{ get .Values.daemon.config "rpc-socket" | default "/var/lib/shoal/control/rpc.sock" }}
{{- end }}

{{- define "shoal.daemonConfig" -}}
{{- $config := dict
  "watch-dir" "/var/lib/shoal/watch"
  "rpc-socket" (include "shoal.socket" .)
  "no-rpc-port" (not (hasKey .Values.daemon.config "rpc-listen"))
  "metrics-listen" (list "0.0.0.0:9190" "[::]:9190")
  "mirror-upstream" (concat (list "*" .Values.mirror.hub) .Values.mirror.upstreams)
  "mirror-listen" (list "0.0.0.0:9180" "[::]:9180")
  "mirror-clients" .Values.mirror.clients }}
{{- with .Values.mirror.cacheSize }}
{{- $_ := set $config "mirror-cache-size" . }}
{{- end }}
{{- if .Values.node.zone }}
{{- $_ := set $config "zone-file" "/var/lib/shoal/node/zone" }}
{{- end -}}
[daemon]
{{- include "shoal.toml" (mergeOverwrite $config .Values.daemon.config) }}
{{- end }}

{{/*
A new key pair in minisign's format, as JSON with `secret` and `public`. Helm can compute a public key only for a certificate.
In DER, the seed follows 16 bytes of PKCS #8, and the public key follows the header of an Ed25519 SubjectPublicKeyInfo (RFC 8410).
*/}}
{{- define "shoal.newKey" -}}
{{- $key := genPrivateKey "ed25519" }}
{{- $certificate := (genSelfSignedCertWithKey "shoal" nil nil 1 $key).Cert }}
{{- $armor := "-----[A-Z ]+-----|\\s" }}
{{- $seed := regexReplaceAll $armor $key "" | b64dec | substr 16 48 }}
{{- $public := regexReplaceAll $armor $certificate "" | b64dec | splitList (b64dec "MCowBQYDK2VwAyEA") | last | substr 0 32 }}
{{- $id := randBytes 8 | b64dec }}
{{- $secret := print "Ed\x00\x00B2" (repeat 48 "\x00") $id $seed $public (repeat 32 "\x00") }}
{{- dict "secret" (b64enc $secret) "public" (print "Ed" $id $public | b64enc) | toJson }}
{{- end }}

{{- define "shoal.newSecret" -}}
shoal-secret-{{ randBytes 32 | sha256sum }}
{{- end }}

{{- define "shoal.assignsChannels" -}}
{{- range .Values.channels }}{{ if .assigned }}true{{ end }}{{ end }}
{{- end }}
