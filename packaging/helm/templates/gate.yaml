{{- $mode := include "faultline.gate-mode" . }}
{{- if $mode }}
{{- $gate := .Values.gate }}
{{- $part := list . "gate" }}
{{- $name := include "faultline.name" $part }}
{{- if semverCompare "<1.28.0-0" .Capabilities.KubeVersion.Version }}
{{- fail "gate.mode needs Kubernetes 1.28 or later, whose webhooks have match conditions" }}
{{- end }}
{{- if and (eq $mode "enforce") (not (or (include "faultline.reservations" .) (include "faultline.user-sets" (list . "reservations.configmap")))) }}
{{- fail "gate.mode=enforce keeps reservations in a ConfigMap; remove your own --reservations.dir" }}
{{- end }}
{{- if and $gate.certManager $gate.tlsSecret }}
{{- fail "set only one of gate.certManager and gate.tlsSecret" }}
{{- end }}
{{- $ca := $gate.caBundle | default "" | b64enc }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace (include "faultline.gate-secret" .)).data | default dict }}
{{- if $gate.tlsSecret }}
{{- $ca = $ca | default (get $data "ca.crt") | required "Helm cannot read ca.crt from gate.tlsSecret; give the CA's certificate in gate.caBundle" }}
{{- else if not $gate.certManager }}
{{- if not $data }}
{{- $issuer := genCA "faultline-gate-ca" 3650 }}
{{- $issued := genSignedCert "faultline-gate" nil (list (printf "%s.%s.svc" $name .Release.Namespace)) 3650 $issuer }}
{{- $data = dict "ca.crt" (b64enc $issuer.Cert) "tls.crt" (b64enc $issued.Cert) "tls.key" (b64enc $issued.Key) }}
{{- end }}
{{- $ca = get $data "ca.crt" }}
{{ include "faultline.gate-certificate" (list . $data) }}
{{- end }}
{{- $tokenPart := list . "gate-token" }}
{{- $known := lookup "v1" "Secret" .Release.Namespace (include "faultline.name" $tokenPart) }}
{{- $token := $gate.token | default (dig "data" "token" "" $known | b64dec) | default (randAlphaNum 40 | lower) }}
---
# Only a review with this token in its path can reserve a node. It is kept when the release is upgraded.
apiVersion: v1
kind: Secret
metadata:
  {{- include "faultline.metadata" $tokenPart | nindent 2 }}
data:
  token: {{ b64enc $token }}
---
# Unlike the exporter's Service, it has only pods that listen.
apiVersion: v1
kind: Service
metadata:
  {{- include "faultline.metadata" $part | nindent 2 }}
spec:
  selector:
    {{- include "faultline.gate-selector" . | nindent 4 }}
  ports:
    # Only the pods that have a port of that name get its calls, so one certificate serves all three.
    - {name: gate, port: 443, targetPort: gate}
    - {name: second, port: 444, targetPort: second-gate}
    - {name: either, port: 445, targetPort: 10250}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "faultline.metadata" $part | nindent 2 }}
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "faultline.gate-selector" . | nindent 6 }}
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [faultline, faultline-gate]}
---
# The replicas write the data: which pods they delay, and whether they can decide.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "faultline.metadata" $part | nindent 2 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ $name }}.{{ .Release.Namespace }}
  labels:
    {{- include "faultline.labels" $part | nindent 4 }}
  annotations:
    # AKS would extend each namespaceSelector, after which an upgrade or a rollback fails with a conflict.
    admissions.enforcer/disabled: "true"
    {{- if $gate.certManager }}
    cert-manager.io/inject-ca-from: {{ .Release.Namespace }}/{{ $name }}
    {{- end }}
  {{- with (lookup "v1" "Namespace" "" .Release.Namespace).metadata }}
  # This object is in no namespace. If it outlived the exporter's, it would block every rollout.
  ownerReferences:
    - {apiVersion: v1, kind: Namespace, name: {{ quote .name }}, uid: {{ quote .uid }}}
  {{- end }}
# Kubernetes asks each replica, and a pod goes if neither denies it. Those webhooks fail open, so that
# other pods never depend on the gate. The two without a prefix go to any replica, and match only the
# database's pods. When enforcing, they fail closed. Kubernetes then prints their URL, so it has no token.
webhooks:
  {{- $labelled := list }}
  {{- range $key, $value := include "faultline.node-labels" . | fromYaml }}
  {{- $labelled = append $labelled (printf "%q in oldObject.metadata.labels && oldObject.metadata.labels[%q] == %q" $key $key (toString $value)) }}
  {{- end }}
  {{- range $prefix, $port := dict "exporter." 443 "second." 444 "" 445 }}
  {{- $path := empty $prefix | ternary "/review" (print "/review/" $token) }}
  {{- $policy := and (eq $mode "enforce") (empty $prefix) | ternary "Fail" "Ignore" }}
  - name: {{ $prefix }}evictions.gate.faultline.io
    failurePolicy: {{ $policy }}
    {{- include "faultline.webhook" (list $ $ca $port $path) | nindent 4 }}
    rules:
      - {operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods/eviction]}
    {{- if not $prefix }}
    # An eviction carries nothing of its pod but the name.
    matchConditions:
      - name: a-database-pod
        expression: {{ include "faultline.has-pod-name" (list $ "request.name") | quote }}
    {{- end }}
  - name: {{ $prefix }}deletions.gate.faultline.io
    failurePolicy: {{ $policy }}
    {{- include "faultline.webhook" (list $ $ca $port $path) | nindent 4 }}
    rules:
      - {operations: [DELETE, UPDATE], apiGroups: [""], apiVersions: [v1], resources: [pods]}
    objectSelector:
      matchExpressions:
        - {key: io.faultline.gate, operator: NotIn, values: ["off"]}
    matchConditions:
      - name: a-deletion-or-a-new-image
        expression: >-
          request.operation == 'DELETE' ||
          object.spec.containers.map(c, c.image) != oldObject.spec.containers.map(c, c.image)
      - name: a-database-pod
        expression: >-
          {{ include "faultline.has-pod-name" (list $ "oldObject.metadata.name") }} ||
          has(oldObject.metadata.labels) && {{ join " && " $labelled }}
          {{- if not $prefix }} &&
          has(oldObject.metadata.ownerReferences) && oldObject.metadata.ownerReferences.exists(o, o.kind == 'StatefulSet')
          {{- end }}
      - name: not-ending-already
        expression: >-
          !has(oldObject.metadata.deletionTimestamp) && !(oldObject.status.phase in ['Succeeded', 'Failed'])
      # These act on a lost machine, a preemption, a deleted owner or namespace, or an injected fault.
      # If the controllers share one user, only that of namespaces deletes pods without naming them.
      - name: a-voluntary-stop
        expression: >-
          !request.userInfo.username.matches('^system:(node:.*|kube-scheduler|serviceaccount:(.*:chaos-controller-manager|kube-system:(node-controller|pod-garbage-collector|generic-garbage-collector|namespace-controller)))$') &&
          (request.userInfo.username != 'system:kube-controller-manager' || has(request.name))
      {{- if not $prefix }}
      # As in the exporter, so that a broken rollout can be rolled back even without one.
      - name: the-database-runs
        expression: >-
          has(oldObject.status.containerStatuses) &&
          oldObject.status.containerStatuses.exists(c, has(c.state.running)) &&
          !oldObject.status.containerStatuses.exists(c, c.name in ['db', 'cockroachdb'] && !has(c.state.running))
      {{- end }}
  {{- end }}
{{- else }}
{{- /* With a new CA, a rollback to the earlier one would block drains and rollouts for a minute. */}}
{{- $secret := lookup "v1" "Secret" .Release.Namespace (include "faultline.name" (list . "gate")) }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $secret) .Release.Name }}
{{ include "faultline.gate-certificate" (list . $secret.data) }}
{{- end }}
{{- end }}
