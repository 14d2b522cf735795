{{- if .Values.page.enabled }}
{{- $part := list . "page" }}
{{- $access := include "faultline.page-access" . }}
{{- /* The variables that come from Secrets, unless page.extraEnv sets them. */}}
{{- $secrets := dict }}
{{- if eq $access "login" }}
{{- $_ := set $secrets "FAULTLINE_PASSWORD_HASH" (dict "name" (include "faultline.page-login-secret" .) "key" "hash") }}
{{- end }}
{{- if and .Values.chaosd.enabled (eq $access "loopback") }}
{{- $_ := set $secrets "FAULTLINE_VIEWER_TOKEN" (dict "name" (include "faultline.chaosd-tokens-secret" .) "key" "viewer") }}
{{- else if .Values.chaosd.enabled }}
{{- $_ := set $secrets "FAULTLINE_CHAOS_TOKEN" (dict "name" (include "faultline.chaosd-tokens-secret" .) "key" "operator") }}
{{- end }}
{{- range .Values.page.extraEnv }}{{ $_ := unset $secrets .name }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "faultline.metadata" $part | nindent 2 }}
spec:
  replicas: 1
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
        - name: caddy
          {{- include "faultline.container" $part | nindent 10 }}
          env:
            - {name: FAULTLINE_SITE_ADDRESS, value: "http://:8088"}
            - {name: FAULTLINE_BIND, value: {{ eq $access "loopback" | ternary "127.0.0.1" "0.0.0.0" }}}
            {{- if eq $access "login" }}
            - {name: FAULTLINE_USER, value: faultline}
            {{- end }}
            - {name: FAULTLINE_PAGE, value: /srv/page}
            - {name: FAULTLINE_RUNBOOKS, value: /srv/runbooks}
            - {name: FAULTLINE_EXPORTER, value: {{ include "faultline.exporter-address" . | quote }}}
            {{- if .Values.exporter.tlsSecret }}
            - {name: SSL_CERT_FILE, value: /run/exporter/tls/ca.crt}
            {{- end }}
            {{- if .Values.chaosd.enabled }}
            - {name: FAULTLINE_CHAOSD, value: "{{ include "faultline.name" (list . "chaosd") }}:8096"}
            {{- end }}
            {{- range $variable, $source := $secrets }}
            - name: {{ $variable }}
              valueFrom:
                secretKeyRef: {{ toJson $source }}
            {{- end }}
            - {name: XDG_DATA_HOME, value: /tmp/data}
            - {name: XDG_CONFIG_HOME, value: /tmp/config}
            {{- with .Values.page.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8088}
          readinessProbe:
            {{- if eq $access "loopback" }}
            # The kubelet cannot connect to loopback, and the image has no HTTP client.
            # This looks for a listening TCP socket (state 0A) instead, on port 8088 (1F98).
            exec:
              command: [sh, -c, 'case "$(cat /proc/net/tcp)" in *":1F98 00000000:0000 0A"*) ;; *) exit 1 ;; esac']
            timeoutSeconds: 5
            {{- else }}
            tcpSocket: {port: http}
            {{- end }}
          {{- with $secrets }}
          # Caddy reads its variables once, so it is restarted when a Secret no longer matches them.
          # A checksum on the pod would miss the Secrets that change outside the chart.
          livenessProbe:
            exec:
              command:
                - sh
                - -c
                - |
                  {{- range $variable, $source := . }}
                  [ "$(cat /run/faultline-page/{{ $source.key }})" = "$(printf %s "${{ $variable }}")" ] ||
                    { echo "the Secret {{ $source.name }} has changed"; exit 1; }
                  {{- end }}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          {{- end }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if $secrets }}
            - {name: faultline-page-secrets, mountPath: /run/faultline-page, readOnly: true}
            {{- end }}
            {{- if .Values.exporter.tlsSecret }}
            - {name: faultline-tls, mountPath: /run/exporter/tls, readOnly: true}
            {{- end }}
            {{- with .Values.page.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with $secrets }}
        - name: faultline-page-secrets
          projected:
            sources:
              {{- range . }}
              - secret: {name: {{ quote .name }}, items: [{key: {{ .key }}, path: {{ .key }}}]}
              {{- end }}
        {{- end }}
        {{- with .Values.exporter.tlsSecret }}
        {{- include "faultline.secret-volume" (list "faultline-tls" . "ca.crt") | nindent 8 }}
        {{- end }}
        {{- with .Values.page.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
---
{{ include "faultline.service" (append $part 8088) }}
{{- end }}
