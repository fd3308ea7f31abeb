{{- if not .Values.fleet.existingSecret }}
{{- /*
The files of `shoal init`. Existing Secrets are reused as they are, and outlive the release, because the nodes' state depends on them.
*/}}
{{- $fleet := (lookup "v1" "Secret" .Release.Namespace "shoal-fleet").data }}
{{- $operator := (lookup "v1" "Secret" .Release.Namespace "shoal-operator").data }}
{{- if not (or $fleet $operator) }}
  {{- $operator = dict "admin.token" (include "shoal.newSecret" . | b64enc) }}
  {{- range $name := list "root" "publisher" }}
    {{- $key := include "shoal.newKey" $ | fromJson }}
    {{- $_ := printf "untrusted comment: minisign secret key without a password\n%s\n" $key.secret | b64enc | set $operator (print $name ".key") }}
    {{- $_ := printf "untrusted comment: minisign public key\n%s\n" $key.public | b64enc | set $operator (print $name ".pub") }}
  {{- end }}
{{- end }}
{{- if not $fleet }}
  {{- $readToken := include "shoal.newSecret" . }}
  {{- $file := dict
    "format" 1
    "trackers" (list (printf "http://shoal-tracker.%s.svc:6969/announce" .Release.Namespace))
    "secrets" (list (include "shoal.newSecret" .))
    "root-keys" (list (get $operator "root.pub" | b64dec | trim | splitList "\n" | last))
    "operator-token-sha256" (get $operator "admin.token" | b64dec | trim | sha256sum)
    "read-token-sha256" (sha256sum $readToken) }}
  {{- $fleet = dict "fleet.toml" (print (include "shoal.toml" $file | trim) "\n" | b64enc) "read.token" (b64enc $readToken) }}
{{- end }}
{{- range $name, $data := dict "shoal-fleet" $fleet "shoal-operator" $operator }}
{{- if $data }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {app.kubernetes.io/name: shoal}
  annotations: {helm.sh/resource-policy: keep}
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
