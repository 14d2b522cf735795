{{- if .Values.page.enabled }}
{{- $part := list . "page" }}
{{- $access := include "faultline.page-access" . }}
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
            - name: FAULTLINE_PASSWORD_HASH
              valueFrom:
                secretKeyRef: {name: {{ include "faultline.name" (list . "login") }}, key: hash}
            {{- end }}
            - {name: FAULTLINE_PAGE, value: /srv/page}
            - {name: FAULTLINE_RUNBOOKS, value: /srv/runbooks}
            - {name: FAULTLINE_EXPORTER, value: "{{ include "faultline.name" (list . "exporter") }}:8095"}
            {{- if .Values.chaosd.enabled }}
            - {name: FAULTLINE_CHAOSD, value: "{{ include "faultline.name" (list . "chaosd") }}:8096"}
            - name: FAULTLINE_CHAOS_TOKEN
              valueFrom:
                secretKeyRef: {name: {{ include "faultline.name" (list . "tokens") }}, key: operator}
            {{- end }}
            - {name: XDG_DATA_HOME, value: /tmp/data}
            - {name: XDG_CONFIG_HOME, value: /tmp/config}
            {{- with .Values.page.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8088}
          {{- /* The kubelet probes the pod's address, so a page on loopback would never be ready. */}}
          {{- if ne $access "loopback" }}
          readinessProbe:
            tcpSocket: {port: http}
          {{- end }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- with .Values.page.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with .Values.page.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
---
{{ include "faultline.service" (append $part 8088) }}
{{- end }}
