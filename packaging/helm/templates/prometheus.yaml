{{- range $name := ternary (list "exporter" "chaosd") (list "exporter") .Values.chaosd.enabled }}
{{- if $.Values.serviceMonitor.enabled }}
{{- $part := list $ $name }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "faultline.metadata" (append $part (pick $.Values.serviceMonitor "labels")) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "faultline.selector" $part | nindent 6 }}
  endpoints:
    - port: http
      interval: {{ $.Values.serviceMonitor.interval }}
      {{- with (get $.Values $name).loginSecret }}
      basicAuth:
        username: {name: {{ quote . }}, key: username}
        password: {name: {{ quote . }}, key: password}
      {{- end }}
      {{- with (get $.Values $name).tlsSecret }}
      scheme: https
      tlsConfig:
        ca:
          secret: {name: {{ quote . }}, key: ca.crt}
        serverName: {{ include "faultline.exporter-tls-name" $ }}
      {{- end }}
      relabelings:
        # Every alert rule needs it.
        - targetLabel: cluster
          replacement: {{ include "faultline.cluster" $ | quote }}
{{- end }}
{{- end }}
{{- if and .Values.serviceMonitor.enabled .Values.serviceMonitor.nodes }}
---
# The nodes' own metrics, which the exporter does not repeat.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "faultline.metadata" (list . "nodes" (pick .Values.serviceMonitor "labels")) | nindent 2 }}
spec:
  namespaceSelector:
    matchNames: [{{ include "faultline.nodes" . | quote }}]
  selector:
    matchLabels:
      {{- include "faultline.node-labels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      path: /_status/vars
      # A virtualised cluster may otherwise serve only the metrics of its default virtual cluster,
      # and from v26.3 a cluster setting can hide metrics that the alerts need.
      params: {cluster: [system], visibility: [all]}
      interval: {{ .Values.serviceMonitor.interval }}
      {{- $certName := .Values.cockroachdb.httpCertName | default "localhost" }}
      {{- if .Values.serviceMonitor.nodesInsecureSkipVerify }}
      scheme: https
      tlsConfig:
        insecureSkipVerify: true
      {{- else if eq $certName "root" }}
      {{- fail "Prometheus cannot verify root's client certificate on the nodes' HTTP ports; set serviceMonitor.nodesInsecureSkipVerify=true to scrape them unverified, or serviceMonitor.nodes=false" }}
      {{- else if include "faultline.ca" . }}
      scheme: https
      tlsConfig:
        ca:
          {{- include "faultline.ca" . | nindent 10 }}
        # Pods are scraped by IP address. CockroachDB's charts and operators put this name into every node's certificate.
        serverName: {{ quote $certName }}
      {{- end }}
      relabelings:
        - targetLabel: cluster
          replacement: {{ include "faultline.cluster" . | quote }}
        # A pod keeps its name, and not its address.
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
{{- end }}
{{- if .Values.prometheusRule.enabled }}
{{- $runbooks := .Values.prometheusRule.runbooksUrl | default "" | trimSuffix "/" }}
{{- $runbooks = $runbooks | default (printf "{{ or $externalLabels.runbooks \"http://%s/runbooks\" }}" .Values.page.host) }}
{{- $groups := list }}
{{- range $file := .Values.prometheusRule.nodes | default false | ternary (list "faultline" "cockroachdb") (list "faultline") }}
{{- $rules := printf "files/%s.rules.yml" $file | $.Files.Get | replace `{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}` $runbooks | fromYaml }}
{{- $groups = concat $groups $rules.groups }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "faultline.metadata" (list . "alerts" (pick .Values.prometheusRule "labels")) | nindent 2 }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
