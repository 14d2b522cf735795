{{- if .Values.chaosd.enabled }}
{{- $part := list . "chaosd" }}
# A StatefulSet, so that there are never two over one journal.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "faultline.metadata" $part | nindent 2 }}
spec:
  replicas: 1
  serviceName: {{ include "faultline.name" $part }}
  selector:
    matchLabels:
      {{- include "faultline.selector" $part | nindent 6 }}
  template:
    metadata:
      {{- include "faultline.pod-metadata" $part | nindent 6 }}
    spec:
      serviceAccountName: {{ include "faultline.name" $part }}
      # All faults are undone before it ends.
      terminationGracePeriodSeconds: 60
      {{- include "faultline.pod" $part | nindent 6 }}
      containers:
        - name: chaosd
          {{- include "faultline.container" $part | nindent 10 }}
          args:
            - --web.listen-address=0.0.0.0:8096
            - --web.token-file=/run/faultline/tokens
            - --web.allow-host={{ include "faultline.hosts" $part }}
            - --web.allow-host={{ include "faultline.hosts" (list . "page") }}
            - --web.allow-host={{ .Values.page.host }}
            # By its address it is called by the kubelet's probes and by Prometheus.
            - --web.allow-host=$(POD_IP)
            - --web.allow-origin=http://{{ .Values.page.host }}
            - --web.allow-origin=https://{{ .Values.page.host }}
            - --runtime=kubernetes
            - --kubernetes.namespace={{ include "faultline.nodes" . }}
            - --kubernetes.label={{ .Values.chaosd.label }}
            - --exporter.address={{ include "faultline.exporter-address" . }}
            {{- if .Values.exporter.loginSecret }}
            - --exporter.user=$(EXPORTER_USER)
            - --exporter.password-file=/run/exporter/login/password
            {{- end }}
            {{- if .Values.exporter.tlsSecret }}
            - --exporter.ca-file=/run/exporter/tls/ca.crt
            {{- end }}
            - --state-dir=/var/lib/faultline
            {{- range .Values.chaosd.args }}
            - {{ . | quote }}
            {{- end }}
          env:
            - {name: FAULTLINE_ORIGIN_SETTING, value: page.host}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            {{- with .Values.exporter.loginSecret }}
            - name: EXPORTER_USER
              valueFrom:
                secretKeyRef: {name: {{ quote . }}, key: username}
            {{- end }}
            # Uninstalling deletes this Role, and with it all faults.
            - name: FAULTLINE_KUBERNETES_OWNER_ROLE
              value: {{ include "faultline.name" $part | quote }}
            {{- with .Values.chaosd.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8096}
          livenessProbe:
            httpGet: {path: /-/healthy, port: http}
            periodSeconds: 10
          # Not /-/ready: a StatefulSet does not replace an unready pod, so no upgrade could repair it.
          readinessProbe:
            httpGet: {path: /-/healthy, port: http}
            periodSeconds: 5
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: state, mountPath: /var/lib/faultline}
            - {name: tokens, mountPath: /run/faultline, readOnly: true}
            {{- if .Values.exporter.loginSecret }}
            - {name: faultline-login, mountPath: /run/exporter/login, readOnly: true}
            {{- end }}
            {{- if .Values.exporter.tlsSecret }}
            - {name: faultline-tls, mountPath: /run/exporter/tls, readOnly: true}
            {{- end }}
            {{- with .Values.chaosd.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- include "faultline.secret-volume" (list "tokens" (include "faultline.chaosd-tokens-secret" .) "tokens") | nindent 8 }}
        {{- with .Values.exporter.loginSecret }}
        {{- include "faultline.secret-volume" (list "faultline-login" . "password") | nindent 8 }}
        {{- end }}
        {{- with .Values.exporter.tlsSecret }}
        {{- include "faultline.secret-volume" (list "faultline-tls" . "ca.crt") | nindent 8 }}
        {{- end }}
        {{- with .Values.chaosd.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.chaosd.storageClassName }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.chaosd.storage }}
---
{{ include "faultline.service" (append $part 8096) }}
{{- end }}
