{{/* Who may call which part, and with which Secret. A condition is "true" or empty. */}}

{{/* Whether the chart gives the exporter tokens. A token file that the user has named stays in use. */}}
{{- define "faultline.exporter-tokens" -}}
{{- $wanted := or .Values.exporter.tokens .Values.exporter.tokensSecret (eq (include "faultline.gate-mode" .) "enforce") -}}
{{- if and $wanted (not (include "faultline.user-sets" (list . "web.token-file"))) }}true{{ end -}}
{{- end }}

{{- define "faultline.exporter-tokens-secret" -}}
{{ .Values.exporter.tokensSecret | default (include "faultline.name" (list . "exporter-tokens")) }}
{{- end }}

{{- define "faultline.chaosd-tokens-secret" -}}
{{ .Values.chaosd.tokensSecret | default (include "faultline.name" (list . "tokens")) }}
{{- end }}

{{- define "faultline.page-login-secret" -}}
{{ .Values.page.loginSecret | default (include "faultline.name" (list . "login")) }}
{{- end }}

{{/* Whether the exporter has a web config, and so may ask for a login, TLS or a client's certificate. */}}
{{- define "faultline.exporter-web-config" -}}
{{- if or .Values.exporter.webConfigSecret (include "faultline.user-sets" (list . "web.config.file")) -}}
true
{{- else if or .Values.exporter.loginSecret .Values.exporter.tlsSecret -}}
{{- fail "exporter.loginSecret and exporter.tlsSecret protect nothing without a web config; also set exporter.webConfigSecret" -}}
{{- end -}}
{{- end }}

{{/* The name that the exporter's certificate must have. */}}
{{- define "faultline.exporter-tls-name" -}}
{{ include "faultline.name" (list . "exporter") }}.{{ .Release.Namespace }}.svc
{{- end }}

{{/* Where the page and chaosd call the exporter. */}}
{{- define "faultline.exporter-address" -}}
{{- if .Values.exporter.tlsSecret -}}
https://{{ include "faultline.exporter-tls-name" . }}:8095
{{- else -}}
{{ include "faultline.name" (list . "exporter") }}:8095
{{- end -}}
{{- end }}

{{/*
Who can open the page. With chaosd it never listens on the pod's address without a login.
  own-login  page.extraEnv sets Caddy's user.
  login      The chart sets it: on request, or because other values publish the page.
  loopback   Only `kubectl port-forward` reaches it, and faults need the link with the token.
  open       Without chaosd, it offers other pods no more than the exporter's Service does.
             An empty user in page.extraEnv keeps it open behind a proxy that has the login.
*/}}
{{- define "faultline.page-access" -}}
{{- $page := .Values.page -}}
{{- $env := dict -}}
{{- range $page.extraEnv }}{{ $_ := set $env .name (or .value .valueFrom) }}{{ end -}}
{{- $local := regexMatch `^(localhost|127\.0\.0\.1|\[::1\])(:[0-9]+)?$` $page.host -}}
{{- $published := or (not $local) (ne (($page.service).type | default "ClusterIP") "ClusterIP") -}}
{{- $required := or $page.login $page.loginSecret (and .Values.chaosd.enabled (or $published (hasKey $env "FAULTLINE_BIND"))) -}}
{{- $declined := hasKey $env "FAULTLINE_USER" -}}
{{- if $env.FAULTLINE_USER -}}
own-login
{{- else if and $required $declined -}}
{{- fail "the empty FAULTLINE_USER in page.extraEnv would turn the login off; remove it" -}}
{{- else if or $required (and $published (not $declined)) -}}
login
{{- else if .Values.chaosd.enabled -}}
loopback
{{- else -}}
open
{{- end -}}
{{- end }}
