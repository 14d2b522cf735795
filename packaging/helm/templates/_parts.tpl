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
{{- /* Flux appends +DIGEST to the version, which a label cannot hold. */ -}}
{{- $version := printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." -}}
{{- $chart := dict "app.kubernetes.io/version" $root.Chart.AppVersion "helm.sh/chart" $version -}}
{{ merge (include "faultline.selector" . | fromYaml) $chart ($root.Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{/* A third item is merged over it: (list . "chaosd" (dict "namespace" "crdb")). */}}
{{- define "faultline.metadata" -}}
{{- $metadata := dict "name" (include "faultline.name" .) "namespace" (index . 0).Release.Namespace "labels" (include "faultline.labels" . | fromYaml) -}}
{{- range rest (rest .) }}{{ $metadata = mergeOverwrite $metadata . }}{{ end -}}
{{ toYaml $metadata }}
{{- end }}

{{/* "true" if exporter.args or exporter.extraEnv has this setting: (list . "recorder.dir"). */}}
{{- define "faultline.user-sets" -}}
{{- $exporter := (index . 0).Values.exporter -}}
{{- $flag := index . 1 -}}
{{- $variable := $flag | upper | replace "." "_" | replace "-" "_" -}}
{{- $pattern := printf `"--%s[="]|"FAULTLINE_%s"` (regexQuoteMeta $flag) $variable -}}
{{- if list $exporter.args $exporter.extraEnv | toJson | regexMatch $pattern }}true{{ end -}}
{{- end }}

{{/* The ConfigMap for reservations. Empty: the user has named a place for them, which stays in use. */}}
{{- define "faultline.reservations" -}}
{{- if not (or (include "faultline.user-sets" (list . "reservations.dir")) (include "faultline.user-sets" (list . "reservations.configmap"))) -}}
{{ include "faultline.name" (list . "reservations") }}
{{- end -}}
{{- end }}

{{- define "faultline.nodes" -}}
{{ .Values.cockroachdb.namespace | default .Release.Namespace }}
{{- end }}

{{/* The value of the label `cluster`. The default differs for each release in a Kubernetes cluster. */}}
{{- define "faultline.cluster" -}}
{{ .Values.cockroachdb.cluster | default (printf "%s/%s" .Release.Namespace .Release.Name) }}
{{- end }}

{{- define "faultline.node-labels" -}}
{{ .Values.cockroachdb.podLabels | default (dict "app.kubernetes.io/name" "cockroachdb") | toYaml }}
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
{{- /* An emptyDir that is not listed keeps cluster-autoscaler from removing the pod's machine. */}}
{{- $scratch := dict "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" (eq (index . 1) "exporter" | ternary "tmp,faultline-recorder" "tmp") }}
annotations:
  {{- merge (dict) ($own.podAnnotations | default dict) ($all.podAnnotations | default dict) $scratch | toYaml | nindent 2 }}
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
  {{- include "faultline.metadata" (initial .) | nindent 2 }}
  {{- with $service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $service.type }}
  type: {{ . }}
  {{- end }}
  {{- if eq (index . 1) "exporter" }}
  # An exporter that starts during an outage is not ready, and must still be able to say why.
  publishNotReadyAddresses: true
  {{- end }}
  selector:
    {{- include "faultline.selector" . | nindent 4 }}
  ports:
    - {name: http, port: {{ index . 2 }}, targetPort: http}
{{- end }}

{{/* A volume with one key of a Secret: (list "VOLUME" "SECRET" "KEY"). */}}
{{- define "faultline.secret-volume" -}}
- name: {{ index . 0 }}
  secret:
    secretName: {{ index . 1 | quote }}
    defaultMode: 0440
    items: [{key: {{ index . 2 }}, path: {{ index . 2 }}}]
{{- end }}

{{/* The names under which pods call a part's Service, separated by commas. */}}
{{- define "faultline.hosts" -}}
{{- $root := index . 0 -}}
{{- $name := include "faultline.name" . -}}
{{- $qualified := printf "%s.%s" $name $root.Release.Namespace -}}
{{ $name }},{{ $qualified }},{{ $qualified }}.svc,{{ $qualified }}.svc.{{ $root.Values.clusterDomain | default "cluster.local" }}
{{- end }}
