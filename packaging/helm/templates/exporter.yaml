{{- $part := list . "exporter" }}
{{- $crdb := .Values.cockroachdb }}
{{- $ca := include "faultline.ca" . | fromYaml }}
{{- $sql := join "," $crdb.sql }}
{{- if and (eq $sql "cockroachdb-public:26257") (ne (include "faultline.nodes" .) .Release.Namespace) }}
{{- $sql = printf "cockroachdb-public.%s:26257" $crdb.namespace }}
{{- end }}
{{- /* A folder that the user has named stays in use. Only faults have reports to keep. */}}
{{- $records := list .Values.exporter.args .Values.exporter.extraEnv | toJson | regexMatch `"--recorder\.dir|"FAULTLINE_RECORDER_DIR"` | not }}
{{- $claims := and $records .Values.chaosd.enabled .Values.exporter.storage }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "faultline.metadata" $part | nindent 2 }}
spec:
  replicas: 1
  {{- if $claims }}
  # The old pod must release the volume first. Server-side apply cannot change the type to Recreate.
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  {{- end }}
  selector:
    matchLabels:
      {{- include "faultline.selector" $part | nindent 6 }}
  template:
    metadata:
      {{- include "faultline.pod-metadata" $part | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      {{- include "faultline.pod" $part | nindent 6 }}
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
            {{- if .Values.chaosd.enabled }}
            - --chaosd.address={{ include "faultline.name" (list . "chaosd") }}:8096
            - --chaosd.token-file=/run/faultline/viewer
            {{- end }}
            {{- range .Values.exporter.args }}
            - {{ . | quote }}
            {{- end }}
          {{- if or $crdb.urlSecret .Values.exporter.extraEnv }}
          env:
            {{- with $crdb.urlSecret }}
            - name: COCKROACH_URL
              valueFrom:
                secretKeyRef: {name: {{ quote . }}, key: url}
            {{- end }}
            {{- with .Values.exporter.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
          ports:
            - {name: http, containerPort: 8095}
          {{- include "faultline.probes" . | nindent 10 }}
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
        - name: tokens
          secret:
            secretName: {{ include "faultline.name" (list . "tokens") }}
            defaultMode: 0440
            items: [{key: viewer, path: viewer}]
        {{- end }}
        {{- with .Values.exporter.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
---
{{ include "faultline.service" (append $part 8095) }}
{{- if $claims }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "faultline.metadata" $part | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.chaosd.storageClassName }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.exporter.storage }}
{{- end }}
