{{/* Names and labels of one part: (list . "exporter"). */}}
{{- define "faultline.name" -}}
{{- $root := index . 0 -}}
{{- $prefix := list $root.Release.Name $root.Values.nameOverride | compact | join "-" -}}
{{ printf "%s-%s" ($root.Values.fullnameOverride | default $prefix) (index . 1) | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- define "faultline.selector" -}}
app.kubernetes.io/name: faultline
app.kubernetes.io/instance: {{ (index . 0).Release.Name | quote }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end }}

{{- define "faultline.labels" -}}
{{- $root := index . 0 -}}
{{- $chart := dict "app.kubernetes.io/version" $root.Chart.AppVersion "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version) -}}
{{ merge (include "faultline.selector" . | fromYaml) $chart ($root.Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{- define "faultline.metadata" -}}
name: {{ include "faultline.name" . }}
labels:
  {{- include "faultline.labels" . | nindent 2 }}
{{- end }}

{{- define "faultline.nodes" -}}
{{ .Values.cockroachdb.namespace | default .Release.Namespace }}
{{- end }}

{{/* Where the certificate of the nodes' CA is, as {secret|configMap: {name, key}}. Empty: the cluster is insecure. */}}
{{- define "faultline.ca" -}}
{{- $crdb := .Values.cockroachdb -}}
{{- if and $crdb.caSecret $crdb.caConfigMap }}
{{- fail "set only one of cockroachdb.caSecret and cockroachdb.caConfigMap" }}
{{- end }}
{{- $key := $crdb.caKey | default "ca.crt" -}}
{{- if $crdb.caConfigMap -}}
{{ dict "configMap" (dict "name" $crdb.caConfigMap "key" $key) | toYaml }}
{{- else if $crdb.caSecret -}}
{{ dict "secret" (dict "name" $crdb.caSecret "key" $key) | toYaml }}
{{- else if $crdb.certsSecret -}}
{{ dict "secret" (dict "name" $crdb.certsSecret "key" "ca.crt") | toYaml }}
{{- end }}
{{- end }}

{{/* The metadata of a part's pods. */}}
{{- define "faultline.pod-metadata" -}}
{{- $all := (index . 0).Values -}}
{{- $own := get $all (index . 1) -}}
labels:
  {{- merge (include "faultline.selector" . | fromYaml) ($own.podLabels | default dict) ($all.podLabels | default dict) ($all.commonLabels | default dict) | toYaml | nindent 2 }}
{{- with merge (dict) ($own.podAnnotations | default dict) ($all.podAnnotations | default dict) }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* Where and as whom a part's pod runs. A value of the part replaces that of the chart. */}}
{{- define "faultline.pod" -}}
{{- $all := (index . 0).Values -}}
{{- $own := get $all (index . 1) -}}
securityContext:
  {{- $security := $all.podSecurityContext | default (dict "runAsNonRoot" true "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001 "seccompProfile" (dict "type" "RuntimeDefault")) | deepCopy }}
  {{- range $key, $value := $own.podSecurityContext }}{{ $_ := set $security $key $value }}{{ end }}
  {{- toYaml $security | nindent 2 }}
{{- with concat (($all.global).imagePullSecrets | default list) ($own.imagePullSecrets | default $all.imagePullSecrets | default list) }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "string" . }}{{ quote . }}{{ else }}{{ quote .name }}{{ end }}
  {{- end }}
{{- end }}
{{- range $key := list "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" "priorityClassName" }}
{{- with get $own $key | default (get $all $key) }}
{{ dict $key . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{/* What the containers of all parts have. */}}
{{- define "faultline.container" -}}
{{- $all := (index . 0).Values -}}
{{- $own := get $all (index . 1) -}}
{{- $capabilities := dict "drop" (list "ALL") -}}
{{- /* The Caddy binary of the page's image does not start without it. */ -}}
{{- if eq (index . 1) "page" }}{{ $_ := set $capabilities "add" (list "NET_BIND_SERVICE") }}{{ end -}}
image: {{ $own.image | quote }}
{{- with $own.imagePullPolicy | default $all.imagePullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
resources:
  {{- toYaml $own.resources | nindent 2 }}
securityContext:
  {{- $security := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" $capabilities }}
  {{- range $key, $value := $own.securityContext | default $all.securityContext }}{{ $_ := set $security $key $value }}{{ end }}
  {{- toYaml $security | nindent 2 }}
{{- end }}

{{/* (list . "exporter" 8095) */}}
{{- define "faultline.service" -}}
{{- $service := (get (index . 0).Values (index . 1)).service | default dict -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "faultline.metadata" . | nindent 2 }}
  {{- with $service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $service.type }}
  type: {{ . }}
  {{- end }}
  selector:
    {{- include "faultline.selector" . | nindent 4 }}
  ports:
    - {name: http, port: {{ index . 2 }}, targetPort: http}
{{- end }}

{{/* Health checks on the port "http". */}}
{{- define "faultline.probes" -}}
livenessProbe:
  httpGet: {path: /-/healthy, port: http}
  periodSeconds: 10
readinessProbe:
  httpGet: {path: /-/healthy, port: http}
  periodSeconds: 5
{{- end }}

{{/* The names under which pods call a part's Service, separated by commas. */}}
{{- define "faultline.hosts" -}}
{{- $root := index . 0 -}}
{{- $name := include "faultline.name" . -}}
{{- $qualified := printf "%s.%s" $name $root.Release.Namespace -}}
{{ $name }},{{ $qualified }},{{ $qualified }}.svc,{{ $qualified }}.svc.{{ $root.Values.clusterDomain | default "cluster.local" }}
{{- end }}

{{/*
Who can open the page. Its Caddy adds the operator's token to requests, so with chaosd it never
listens on the pod's address without a login.
  own-login  page.extraEnv sets Caddy's user.
  login      The chart makes a password: on request, or because other values publish the page.
  loopback   Only `kubectl port-forward` reaches it, which Kubernetes authorises.
  open       Without chaosd the page can only read.
*/}}
{{- define "faultline.page-access" -}}
{{- $page := .Values.page -}}
{{- $env := dict -}}
{{- range $page.extraEnv }}{{ $_ := set $env .name (or .value .valueFrom) }}{{ end -}}
{{- $local := regexMatch `^(localhost|127\.0\.0\.1|\[::1\])(:[0-9]+)?$` $page.host -}}
{{- $published := or (not $local) (ne (($page.service).type | default "ClusterIP") "ClusterIP") (hasKey $env "FAULTLINE_BIND") -}}
{{- if $env.FAULTLINE_USER -}}
own-login
{{- else if or $page.login (and .Values.chaosd.enabled $published) -}}
{{- if hasKey $env "FAULTLINE_USER" }}{{ fail "the empty FAULTLINE_USER in page.extraEnv would turn the login off; remove it" }}{{ end -}}
login
{{- else if .Values.chaosd.enabled -}}
loopback
{{- else -}}
open
{{- end -}}
{{- end }}
