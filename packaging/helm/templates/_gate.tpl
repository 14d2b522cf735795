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

{{/* The labels that both replicas have. An exporter of an earlier chart has them too, and so answers during the upgrade. */}}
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

{{- define "faultline.gate-args" -}}
- --gate.mode={{ include "faultline.gate-mode" . }}
- --gate.cert-file=/run/exporter/gate/tls.crt
- --gate.key-file=/run/exporter/gate/tls.key
- --gate.namespace={{ include "faultline.nodes" . }}
- --gate.own-pod={{ .Release.Namespace }}/$(OWN_POD)
{{- range $key, $value := include "faultline.node-labels" . | fromYaml }}
- {{ printf "--gate.pod-label=%s=%s" $key $value | quote }}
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
