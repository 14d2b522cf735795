{{- if include "faultline.gate-mode" . }}
{{- $part := list . "gate" }}
{{- $exporter := list . "exporter" }}
{{- $nodes := include "faultline.nodes" . }}
{{- range $space := list $nodes .Release.Namespace | uniq }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "faultline.metadata" (append $part (dict "namespace" $space)) | nindent 2 }}
rules:
  {{- if eq $space $nodes }}
  - {apiGroups: [""], resources: [pods], verbs: [get, list]}
  # To report the label that turns the gate off.
  - {apiGroups: [""], resources: [namespaces], resourceNames: [{{ quote $space }}], verbs: [get]}
  {{- end }}
  {{- if eq $space $.Release.Namespace }}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ include "faultline.name" $part | quote }}], verbs: [get, update]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "faultline.metadata" (append $part (dict "namespace" $space)) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "faultline.name" $part }}
subjects:
  - kind: ServiceAccount
    name: {{ include "faultline.name" $exporter }}
    namespace: {{ $.Release.Namespace | quote }}
{{- end }}
{{- with .Values.gate.allowFrom }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "faultline.metadata" $part | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "faultline.gate-selector" $ | nindent 6 }}
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [faultline, faultline-gate]}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: http}]
    - ports: [{port: 10250}]
      from:
        {{- toYaml . | nindent 8 }}
{{- end }}
{{- end }}
