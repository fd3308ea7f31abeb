{{- $changesNode := or .Values.node.startupTaint .Values.node.releaseLabels }}
{{- if or (include "shoal.readsNode" .) (include "shoal.usesNodeResolver" .) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
automountServiceAccountToken: false
{{- end }}
{{- if include "shoal.usesNodeResolver" . }}
---
# The agent looks up the tracker's address.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
rules:
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shoal}
subjects:
  - {kind: ServiceAccount, name: shoal, namespace: {{ quote .Release.Namespace }}}
{{- end }}
{{- if include "shoal.readsNode" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get{{ if $changesNode }}, patch{{ end }}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: shoal}
subjects:
  - {kind: ServiceAccount, name: shoal, namespace: {{ quote .Release.Namespace }}}
{{- if and $changesNode (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
---
# RBAC cannot limit a patch to one node or to some fields.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes]}
  matchConditions:
    - name: is-shoal
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:shoal'
  variables:
    - {name: versions, expression: "[dyn(object), dyn(oldObject)]"}
    - {name: labels, expression: "variables.versions.map(node, node.metadata.?labels.orValue({}))"}
    - {name: taints, expression: "variables.versions.map(node, node.spec.?taints.orValue([]))"}
  validations:
    - message: shoal may change only the node on which it runs
      expression: request.userInfo.extra[?'authentication.kubernetes.io/node-name'].orValue([]) == [object.metadata.name]
    - message: shoal may change only its own labels
      expression: >-
        variables.labels.all(labels, labels.all(key,
          key.startsWith('channel.shoal/') || variables.labels[0][?key] == variables.labels[1][?key]))
    - message: shoal may remove only its start-up taint
      expression: >-
        variables.taints[0] == variables.taints[1] ||
        variables.taints[0] == variables.taints[1].filter(taint, taint.key != '{{ .Values.node.startupTaint }}')
    - message: shoal may change only labels and taints
      expression: >-
        variables.versions.all(node,
          node.spec.all(key, key == 'taints' || variables.versions[0].spec[?key] == variables.versions[1].spec[?key]) &&
          node.metadata.all(key, key in ['labels', 'managedFields', 'resourceVersion'] ||
            variables.versions[0].metadata[?key] == variables.versions[1].metadata[?key]))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: shoal
  labels: {app.kubernetes.io/name: shoal}
spec:
  policyName: shoal
  validationActions: [Deny]
{{- end }}
{{- end }}
