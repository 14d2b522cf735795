{{- $mode := include "faultline.gate-mode" . }}
{{- if $mode }}
{{- $gate := .Values.gate }}
{{- $part := list . "gate" }}
{{- $name := include "faultline.name" $part }}
{{- if semverCompare "<1.28.0-0" .Capabilities.KubeVersion.Version }}
{{- fail "gate.mode needs Kubernetes 1.28 or later, which can tell a rollout from a deletion by hand" }}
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
---
# Unlike the exporter's Service, it has only pods that listen: a failed call lets an eviction pass.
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
# Kubernetes asks each replica, and a pod goes if neither denies it. If it chose one of them, then
# for 40 seconds after the loss of a machine, half of the evictions would meet no answer and pass.
# The two webhooks without a prefix go to any replica. The one that fails closed must get a decision,
# because the others ignore a replica that crashes or hangs during a review.
webhooks:
  {{- range $prefix, $port := dict "exporter." 443 "second." 444 "" 445 }}
  {{- $path := empty $prefix | ternary "/present" "/review" }}
  {{- $closed := and (eq $mode "enforce") (empty $prefix) }}
  # An eviction does not carry its pod's labels, so failing closed would hold up all other pods too.
  - name: {{ $prefix }}evictions.gate.faultline.io
    failurePolicy: Ignore
    {{- include "faultline.webhook" (list $ $ca $port $path) | nindent 4 }}
    rules:
      - {operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods/eviction]}
  # A rollout ignores disruption budgets, so it must wait while no replica answers.
  - name: {{ $prefix }}rollouts.gate.faultline.io
    failurePolicy: {{ $closed | ternary "Fail" "Ignore" }}
    {{- include "faultline.webhook" (list $ $ca $port ($closed | ternary "/review" $path)) | nindent 4 }}
    rules:
      - {operations: [DELETE], apiGroups: [""], apiVersions: [v1], resources: [pods]}
    objectSelector:
      matchLabels:
        {{- include "faultline.node-labels" $ | nindent 8 }}
      matchExpressions:
        - {key: io.faultline.gate, operator: NotIn, values: ["off"]}
    matchConditions:
      - name: by-the-statefulset-controller
        expression: >-
          request.userInfo.username in
          ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
      # As in the exporter, so that a broken rollout can be rolled back even without one.
      - name: the-database-runs
        expression: >-
          !has(oldObject.metadata.deletionTimestamp) &&
          !(oldObject.status.phase in ['Succeeded', 'Failed']) &&
          has(oldObject.status.containerStatuses) &&
          oldObject.status.containerStatuses.exists(c, has(c.state.running)) &&
          !oldObject.status.containerStatuses.exists(c, c.name in ['db', 'cockroachdb'] && !has(c.state.running))
  {{- end }}
{{- else }}
{{- /* With a new CA, a rollback to the earlier one would leave evictions unchecked for a minute. */}}
{{- $secret := lookup "v1" "Secret" .Release.Namespace (include "faultline.name" (list . "gate")) }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $secret) .Release.Name }}
{{ include "faultline.gate-certificate" (list . $secret.data) }}
{{- end }}
{{- end }}
