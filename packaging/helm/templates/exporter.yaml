{{- $part := list . "exporter" }}
{{- $crdb := .Values.cockroachdb }}
{{- $ca := include "faultline.ca" . | fromYaml }}
{{- $sql := join "," $crdb.sql }}
{{- if and (eq $sql "cockroachdb-public:26257") (ne (include "faultline.nodes" .) .Release.Namespace) }}
{{- $sql = printf "cockroachdb-public.%s:26257" $crdb.namespace }}
{{- end }}
{{- /* A folder that the user has named stays in use. Only faults have reports to keep. */}}
{{- $records := not (include "faultline.user-sets" (list . "recorder.dir")) }}
{{- $claims := and $records .Values.chaosd.enabled .Values.exporter.storage }}
{{- $reservations := include "faultline.reservations" . }}
{{- $tokens := include "faultline.exporter-tokens" . }}
{{- $gate := include "faultline.gate-mode" . }}
{{- /* The gate's second replica is an exporter that only the API server calls. */}}
{{- $root := . }}
{{- range $second := empty $gate | not | ternary (list false true) (list false) }}
{{- with $root }}
{{- $claims := and $claims (not $second) }}
{{- $prometheus := and (not $second) (.Values.prometheus).address | empty | ternary dict .Values.prometheus }}
{{- $selector := include "faultline.replica-selector" (list . $second) | fromYaml }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "faultline.metadata" (list . ($second | ternary "gate" "exporter")) | nindent 2 }}
spec:
  replicas: 1
  # Two exporters can share a ConfigMap, but neither a volume nor a folder of reservations.
  strategy:
    {{- if or $second (and $reservations (not $claims)) }}
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
    {{- else if and $claims (hasPrefix "v3." .Capabilities.HelmVersion.Version) }}
    # With maxUnavailable: 1, Helm 3 would not wait for the pod.
    type: Recreate
    {{- else }}
    # Server-side apply cannot change the default type to Recreate.
    type: RollingUpdate
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
    {{- end }}
  selector:
    matchLabels:
      {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      {{- mergeOverwrite (include "faultline.pod-metadata" $part | fromYaml) (dict "labels" $selector) | toYaml | nindent 6 }}
    spec:
      serviceAccountName: {{ include "faultline.name" $part }}
      # Kubernetes would fill this in, and keep it in a rollback to a release without the account.
      serviceAccount: {{ include "faultline.name" $part }}
      automountServiceAccountToken: true
      {{- $pod := include "faultline.pod" $part | fromYaml }}
      {{- if $gate }}
      {{- $pod = merge $pod (include "faultline.apart-from" (list . (not $second)) | fromYaml) }}
      {{- end }}
      {{- toYaml $pod | nindent 6 }}
      containers:
        - name: exporter
          {{- include "faultline.container" $part | nindent 10 }}
          args:
            - --web.listen-address=0.0.0.0:8095
            - --web.allow-host={{ include "faultline.hosts" $part }}
            - --web.allow-host={{ include "faultline.hosts" (list . "page") }}
            {{- if $records }}
            - --recorder.dir=/var/lib/faultline-recorder
            {{- end }}
            - --web.allow-origin=http://{{ .Values.page.host }}
            - --web.allow-origin=https://{{ .Values.page.host }}
            {{- if not $crdb.urlSecret }}
            - {{ printf "--cockroach.sql=%s" $sql | quote }}
            - {{ printf "--cockroach.user=%s" $crdb.user | quote }}
            {{- end }}
            {{- with $crdb.http }}
            - --cockroach.http={{ join "," . }}
            {{- end }}
            {{- if $crdb.passwordSecret }}
            - --cockroach.password-file=/run/cockroachdb/password/password
            {{- end }}
            {{- if $ca }}
            - --cockroach.certs-dir=/run/cockroachdb/certs
            {{- end }}
            {{- with $crdb.httpCertName }}
            - {{ printf "--cockroach.http-cert-name=%s" . | quote }}
            {{- end }}
            {{- if .Values.chaosd.enabled }}
            - --chaosd.address={{ include "faultline.name" (list . "chaosd") }}:8096
            - --chaosd.token-file=/run/faultline/viewer
            {{- end }}
            {{- /* A flag, so that an image without tokens refuses to start instead of staying open. */}}
            {{- if $tokens }}
            - --web.token-file=/run/exporter/tokens/tokens
            {{- end }}
            {{- if .Values.exporter.webConfigSecret }}
            - --web.config.file=/run/exporter/web/web.yml
            {{- end }}
            {{- with $prometheus.address }}
            - {{ printf "--prometheus.address=%s" . | quote }}
            {{- end }}
            {{- with $prometheus.match }}
            - {{ printf "--prometheus.match=%s" . | quote }}
            {{- end }}
            {{- if $prometheus.loginSecret }}
            - --prometheus.password-file=/run/prometheus/login/password
            {{- end }}
            {{- if $prometheus.tokenSecret }}
            - --prometheus.token-file=/run/prometheus/token/token
            {{- end }}
            {{- if $prometheus.headersSecret }}
            - --prometheus.headers-file=/run/prometheus/headers/headers
            {{- end }}
            {{- with $prometheus.evaluationDelay }}
            - {{ printf "--prometheus.evaluation-delay=%s" . | quote }}
            {{- end }}
            {{- if $prometheus.caSecret }}
            - --prometheus.ca-file=/run/prometheus/ca/ca.crt
            {{- end }}
            {{- if $prometheus.certSecret }}
            - --prometheus.cert-file=/run/prometheus/cert/tls.crt
            - --prometheus.key-file=/run/prometheus/cert/tls.key
            {{- end }}
            {{- if $gate }}
            {{- include "faultline.gate-args" . | nindent 12 }}
            {{- end }}
            {{- range .Values.exporter.args }}
            - {{ . | quote }}
            {{- end }}
            {{- if $second }}
            - --no-collector.probe
            {{- end }}
          env:
            - {name: FAULTLINE_ORIGIN_SETTING, value: page.host}
            {{- with $reservations }}
            - {name: FAULTLINE_RESERVATIONS_CONFIGMAP, value: {{ quote . }}}
            {{- end }}
            {{- if $gate }}
            - {name: OWN_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: FAULTLINE_GATE_CONFIGMAP, value: {{ include "faultline.name" (list . "gate") | quote }}}
            {{- end }}
            {{- with $crdb.urlSecret }}
            - name: COCKROACH_URL
              valueFrom:
                secretKeyRef: {name: {{ quote . }}, key: url}
            {{- end }}
            {{- with $prometheus.loginSecret }}
            - name: FAULTLINE_PROMETHEUS_USER
              valueFrom:
                secretKeyRef: {name: {{ quote . }}, key: username}
            {{- end }}
            {{- with .Values.exporter.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8095}
            {{- if $gate }}
            - {name: {{ $second | ternary "second-gate" "gate" }}, containerPort: 10250}
            {{- end }}
          {{- if eq $gate "enforce" }}
          # It answers the reviews that are under way, or that reach it before the Service has changed.
          lifecycle:
            preStop:
              exec: {command: [sleep, "20"]}
          {{- end }}
          {{- /* The kubelet cannot take a password or a certificate from a Secret. */}}
          {{- $protected := include "faultline.exporter-web-config" . }}
          livenessProbe:
            {{ if $protected }}tcpSocket: {port: http}{{ else }}httpGet: {path: /-/healthy, port: http}{{ end }}
            periodSeconds: 10
            # On a busy machine a restart does not help.
            timeoutSeconds: 10
            failureThreshold: 6
          {{- /* The gate opens its port when it can decide. */}}
          readinessProbe:
            {{ if $gate }}tcpSocket: {port: 10250}{{ else if $protected }}tcpSocket: {port: http}{{ else }}httpGet: {path: /-/ready, port: http}{{ end }}
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if $records }}
            - {name: faultline-recorder, mountPath: /var/lib/faultline-recorder}
            {{- end }}
            {{- if $crdb.passwordSecret }}
            - {name: password, mountPath: /run/cockroachdb/password, readOnly: true}
            {{- end }}
            {{- if $ca }}
            - {name: certs, mountPath: /run/cockroachdb/certs, readOnly: true}
            {{- end }}
            {{- if .Values.chaosd.enabled }}
            - {name: tokens, mountPath: /run/faultline, readOnly: true}
            {{- end }}
            {{- if $tokens }}
            - {name: faultline-tokens, mountPath: /run/exporter/tokens, readOnly: true}
            {{- end }}
            {{- if .Values.exporter.webConfigSecret }}
            - {name: faultline-web, mountPath: /run/exporter/web, readOnly: true}
            {{- end }}
            {{- if .Values.exporter.tlsSecret }}
            - {name: faultline-tls, mountPath: /run/exporter/tls, readOnly: true}
            {{- end }}
            {{- if $gate }}
            - {name: faultline-gate, mountPath: /run/exporter/gate, readOnly: true}
            {{- end }}
            {{- range list "login" "token" "headers" "ca" "cert" }}
            {{- if get $prometheus (print . "Secret") }}
            - {name: faultline-prometheus-{{ . }}, mountPath: /run/prometheus/{{ . }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- with .Values.exporter.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if $claims }}
        - name: faultline-recorder
          persistentVolumeClaim: {claimName: {{ include "faultline.name" $part }}}
        {{- else if $records }}
        - name: faultline-recorder
          emptyDir: {}
        {{- end }}
        {{- if $crdb.passwordSecret }}
        - name: password
          secret: {secretName: {{ $crdb.passwordSecret | quote }}, defaultMode: 0440}
        {{- end }}
        {{- if or $crdb.caSecret $crdb.caConfigMap }}
        - name: certs
          projected:
            defaultMode: 0440
            sources:
              {{- with $crdb.certsSecret }}
              - secret: {name: {{ quote . }}}
              {{- end }}
              # Last, so that it replaces a ca.crt of the client's Secret. The CA's key stays out.
              {{- range $kind, $source := $ca }}
              - {{ $kind }}:
                  name: {{ quote $source.name }}
                  items: [{key: {{ quote $source.key }}, path: ca.crt}]
              {{- end }}
        {{- else if $crdb.certsSecret }}
        - name: certs
          secret: {secretName: {{ $crdb.certsSecret | quote }}, defaultMode: 0440}
        {{- end }}
        {{- if .Values.chaosd.enabled }}
        {{- include "faultline.secret-volume" (list "tokens" (include "faultline.chaosd-tokens-secret" .) "viewer") | nindent 8 }}
        {{- end }}
        {{- if $tokens }}
        {{- include "faultline.secret-volume" (list "faultline-tokens" (include "faultline.exporter-tokens-secret" .) "tokens") | nindent 8 }}
        {{- end }}
        {{- with .Values.exporter.webConfigSecret }}
        {{- include "faultline.secret-volume" (list "faultline-web" . "web.yml") | nindent 8 }}
        {{- end }}
        {{- with .Values.exporter.tlsSecret }}
        - name: faultline-tls
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
        {{- if $gate }}
        {{- include "faultline.gate-volume" . | nindent 8 }}
        {{- end }}
        {{- with $prometheus.loginSecret }}
        {{- include "faultline.secret-volume" (list "faultline-prometheus-login" . "password") | nindent 8 }}
        {{- end }}
        {{- with $prometheus.tokenSecret }}
        {{- include "faultline.secret-volume" (list "faultline-prometheus-token" . "token") | nindent 8 }}
        {{- end }}
        {{- with $prometheus.headersSecret }}
        {{- include "faultline.secret-volume" (list "faultline-prometheus-headers" . "headers") | nindent 8 }}
        {{- end }}
        {{- with $prometheus.caSecret }}
        {{- include "faultline.secret-volume" (list "faultline-prometheus-ca" . "ca.crt") | nindent 8 }}
        {{- end }}
        {{- with $prometheus.certSecret }}
        - name: faultline-prometheus-cert
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
        {{- range .Values.exporter.extraVolumes }}
        {{- /* A claim may allow only one machine, and holds what the exporter alone records. */}}
        {{- list (and $second (hasKey . "persistentVolumeClaim") | ternary (dict "name" .name "emptyDir" dict) .) | toYaml | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
---
{{ include "faultline.service" (append $part 8095) }}
{{- if $claims }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "faultline.metadata" $part | nindent 2 }}
  annotations:
    # Like chaosd's journal, the reports outlive the release, and an upgrade that forgets a value.
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.chaosd.storageClassName }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.exporter.storage }}
{{- end }}
