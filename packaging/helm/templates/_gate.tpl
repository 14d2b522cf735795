{{/* "warn" or "enforce"; empty if the gate is off. In a values file, YAML reads a plain off as false. */}}
{{- define "faultline.gate-mode" -}}
{{- $mode := (.Values.gate).mode | default "off" -}}
{{- if ne $mode "off" }}{{ $mode }}{{ end -}}
{{- end }}

{{- define "faultline.gate-secret" -}}
{{ .Values.gate.tlsSecret | default (include "faultline.name" (list . (.Values.gate.certManager | default false | ternary "gate-issued" "gate"))) }}
{{- end }}

{{/* The Secret of the certificate that Helm has made: (list . DATA). */}}
{{- define "faultline.gate-certificate" -}}
# Made once for ten years, and kept until the release is uninstalled.
apiVersion: v1
kind: Secret
metadata:
  {{- include "faultline.metadata" (list (index . 0) "gate") | nindent 2 }}
type: kubernetes.io/tls
data:
  {{- toYaml (index . 1) | nindent 2 }}
{{- end }}

{{/* The labels of the exporter's pod, or of the second replica's: (list . IS-SECOND). */}}
{{- define "faultline.replica-selector" -}}
{{- $name := index . 1 | ternary "faultline-gate" "faultline" -}}
{{ set (include "faultline.selector" (list (index . 0) "exporter") | fromYaml) "app.kubernetes.io/name" $name | toYaml }}
{{- end }}

{{/* The labels that both replicas have. */}}
{{- define "faultline.gate-selector" -}}
{{ omit (include "faultline.selector" (list . "exporter") | fromYaml) "app.kubernetes.io/name" | toYaml }}
{{- end }}

{{/* Keeps a pod away from the machine of the other replica, if there are several: (list . IS-SECOND). */}}
{{- define "faultline.apart-from" -}}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "faultline.replica-selector" . | nindent 14 }}
{{- end }}

{{/*
The names of the nodes' pods without their last part, separated by spaces. CockroachDB's charts and
operators call the Service NAME-public if the pods are NAME-0 and so on.
*/}}
{{- define "faultline.pod-names" -}}
{{- $names := .Values.cockroachdb.podNames | default list -}}
{{- if not $names -}}
{{- $labels := include "faultline.node-labels" . | fromYaml -}}
{{- range (lookup "apps/v1" "StatefulSet" (include "faultline.nodes" .) "").items -}}
{{- $own := .spec.template.metadata.labels -}}
{{- if deepEqual $own (merge (dict) $labels $own) }}{{ $names = append $names .metadata.name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $service := .Values.cockroachdb.sql | default list | first | default "" | regexFind `^[a-z0-9][a-z0-9-]*-public\b` -}}
{{ join " " $names | default (trimSuffix "-public" $service) | default "cockroachdb" }}
{{- end }}

{{/* A CEL expression for whether a pod has one of those names, as in the exporter: (list . FIELD). */}}
{{- define "faultline.has-pod-name" -}}
{{- $names := include "faultline.pod-names" (index . 0) | replace "." "[.]" | replace " " "|" -}}
{{ index . 1 }}.matches('^({{ $names }})-([0-9]+|[bcdfghjklmnpqrstvwxz2456789]{5})$')
{{- end }}

{{- define "faultline.gate-args" -}}
- --gate.mode={{ include "faultline.gate-mode" . }}
- --gate.cert-file=/run/exporter/gate/tls.crt
- --gate.key-file=/run/exporter/gate/tls.key
- --gate.token-file=/run/exporter/gate/token
- --gate.namespace={{ include "faultline.nodes" . }}
- --gate.own-pod={{ .Release.Namespace }}/$(OWN_POD)
{{- range $key, $value := include "faultline.node-labels" . | fromYaml }}
- {{ printf "--gate.pod-label=%s=%s" $key $value | quote }}
{{- end }}
{{- range include "faultline.pod-names" . | splitList " " }}
- {{ printf "--gate.pod-name=%s" . | quote }}
{{- end }}
{{- with .Values.gate.domain }}
- {{ printf "--gate.domain=%s" . | quote }}
{{- end }}
{{- if .Values.gate.clientCaSecret }}
- --gate.client-ca-file=/run/exporter/gate/client-ca.crt
{{- end }}
{{- end }}

{{- define "faultline.gate-volume" -}}
- name: faultline-gate
  projected:
    defaultMode: 0440
    sources:
      - secret:
          name: {{ include "faultline.gate-secret" . | quote }}
          items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}]
      - secret:
          name: {{ include "faultline.name" (list . "gate-token") }}
          items: [{key: token, path: token}]
      {{- with .Values.gate.clientCaSecret }}
      - secret:
          name: {{ quote . }}
          items: [{key: ca.crt, path: client-ca.crt}]
      {{- end }}
{{- end }}

{{/* What all webhooks have: (list . CA-IN-BASE64 PORT PATH). */}}
{{- define "faultline.webhook" -}}
{{- $root := index . 0 -}}
admissionReviewVersions: [v1]
sideEffects: NoneOnDryRun
timeoutSeconds: 15
clientConfig:
  service:
    name: {{ include "faultline.name" (list $root "gate") }}
    namespace: {{ $root.Release.Namespace | quote }}
    port: {{ index . 2 }}
    path: {{ index . 3 }}
  {{- with index . 1 }}
  caBundle: {{ . }}
  {{- end }}
namespaceSelector:
  matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: In, values: [{{ include "faultline.nodes" $root | quote }}]}
    - {key: io.faultline.gate, operator: NotIn, values: ["off"]}
{{- end }}
