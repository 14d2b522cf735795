# The defaults match CockroachDB's own chart: `helm install cockroachdb cockroachdb/cockroachdb`.
cockroachdb:
  # Value of the label `cluster` in all metrics. Each cluster needs its own. Default: NAMESPACE/RELEASE.
  cluster: ""
  # Namespace of the nodes. Default: the namespace of this release.
  namespace: ""
  # SQL addresses. The other nodes are found through gossip. The default is looked up in `namespace`.
  sql: [cockroachdb-public:26257]
  # HTTP addresses. Default: found over SQL.
  http: []
  # SQL user, and the Secret with its password under the key `password`. Default: no password.
  user: root
  passwordSecret: ""
  # Secret with a postgresql:// URL under the key `url`, instead of `sql` and `user`. It is read at startup.
  urlSecret: ""
  # Secret with ca.crt, tls.crt and tls.key, such as cockroachdb-client-secret; or with ca.crt,
  # client.USER.crt and client.USER.key. Default: an insecure cluster.
  certsSecret: ""
  # A Secret or a ConfigMap with the CA's certificate under `caKey`, if `certsSecret` does not have it.
  caSecret: ""
  caConfigMap: ""
  caKey: ca.crt
  # Name in the certificate of the nodes' HTTP ports, if that is not their host. The CockroachDB
  # operator's chart serves root's client certificate there, so it needs root.
  httpCertName: ""
  # Labels of the nodes' pods, for `gate` and `serviceMonitor.nodes`. Default: app.kubernetes.io/name: cockroachdb.
  podLabels: {}
  # For `gate`: names of the nodes' pods without their last part, such as [cockroachdb]. Default: the
  # StatefulSets with `podLabels`; if Helm finds none, NAME for the address NAME-public in `sql`.
  podNames: []

exporter:
  image: faultline-exporter:0.10.0
  # More flags, such as --collector.probe for test writes that show what clients experience.
  args: []
  # Requires a token to reserve and release nodes: `operator` in the Secret RELEASE-exporter-tokens.
  # Without tokens, no other pod can do so.
  tokens: true
  # The same with a Secret of your own, which has lines "operator TOKEN" under the key `tokens`.
  tokensSecret: ""
  # Secret with a web config under the key `web.yml`, for a login or TLS. See docs/reference/helm.md.
  webConfigSecret: ""
  # If the web config has a login: Secret with the `username` and `password` for chaosd and the ServiceMonitor.
  loginSecret: ""
  # If the web config has TLS: Secret with tls.crt, tls.key and ca.crt for RELEASE-exporter.NAMESPACE.svc.
  # It is mounted at /run/exporter/tls. The web UI, chaosd and the ServiceMonitor get only ca.crt.
  tlsSecret: ""
  # With chaosd: size of the volume for reports and recordings, of the class chaosd.storageClassName.
  # If it is "", or without chaosd, they are lost with the pod.
  storage: 1Gi
  resources:
    requests: {cpu: 20m, memory: 32Mi}
    limits: {memory: 256Mi}

# Blocks evictions and deletions of a pod until its node is safe to stop (docs/KUBERNETES.md). It needs Kubernetes 1.28.
# It adds a second pod with the values of `exporter`, and a disruption budget for the two.
gate:
  # "off"; warn, which only reports what would be blocked; or enforce, which also sets exporter.tokens.
  mode: "off"
  # By default Helm generates the gate's certificate. With Argo CD, let cert-manager issue it, or name a
  # Secret with tls.crt and tls.key for RELEASE-gate.NAMESPACE.svc. A renewal needs no restart.
  certManager: false
  tlsSecret: ""
  # The CA of that Secret, as PEM. Default: its ca.crt, if Helm can read it.
  caBundle: ""
  # The token that tells the API server's reviews from forged ones: 32 to 63 lower-case letters and
  # digits. By default Helm generates it. Set it with Argo CD.
  token: ""
  # If pods of several regions have the same name and namespace: the DNS suffix of this region's hosts.
  domain: ""
  # Two ways to admit only the API server: a Secret with the ca.crt of its client certificate, and
  # the `from` of a NetworkPolicy, such as [{ipBlock: {cidr: 10.0.0.0/28}}]. That policy opens port 8095.
  clientCaSecret: ""
  allowFrom: []

# Breaks nodes on request, through Chaos Mesh. Only use it where an outage is acceptable.
chaosd:
  enabled: false
  image: faultline-chaosd:0.10.0
  # Pods are targets if their StatefulSet, CrdbCluster or namespace has this label with the value "true".
  label: io.faultline.target
  # Adds a ClusterRole to read Kubernetes' nodes, so that disk faults are refused on machines other than amd64.
  readNodes: false
  # Secret of your own instead of RELEASE-tokens: the token file under the key `tokens`, and two of
  # its tokens under `viewer` and `operator`, without a line break.
  tokensSecret: ""
  args: []
  # Size of the volume for the journal, which chaosd needs to revert faults after a crash.
  storage: 100Mi
  storageClassName: ""
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 256Mi}

# The web UI. It injects faults only after a login, or with the operator's token. With chaosd and
# without a login, it listens on the pod's loopback, which only `kubectl port-forward` reaches.
page:
  enabled: true
  # Exposes the web UI's Service, with the user faultline and the password in the Secret RELEASE-login.
  # It is also on if `host` is not localhost, or `service.type` is not ClusterIP.
  # For another user, set FAULTLINE_USER and FAULTLINE_PASSWORD_HASH in `extraEnv`.
  login: false
  # The same with a Secret of your own, which has the password's bcrypt hash under the key `hash`.
  loginSecret: ""
  image: faultline-page:0.10.0
  # The host:port at which browsers open it. The default suits `kubectl port-forward`.
  host: localhost:8088
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 128Mi}

# The Prometheus whose alerts the exporter compares with each outage (docs/ALERT_DRILLS.md).
prometheus:
  # Its URL, such as http://prometheus-operated.monitoring:9090. Default: no alerts are read.
  address: ""
  # Labels of this cluster's alerts, such as cluster="crdb/faultline". Default: all alerts.
  match: ""
  # Secret with its `username` and `password`.
  loginSecret: ""
  # Secret with a bearer token under the key `token`, and one with lines of headers under `headers`.
  tokenSecret: ""
  headersSecret: ""
  # How far its rules look into the past, such as 1m for Mimir. Default: what the server shows.
  evaluationDelay: ""
  # For https: Secret with its CA under the key ca.crt, and one with a client's tls.crt and tls.key.
  caSecret: ""
  certSecret: ""

# These two need the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 15s
  # Also scrape the nodes' own metrics. Turn it off if your Prometheus has them, with the same label `cluster`.
  nodes: true
  # Scrapes the nodes without verifying their certificate. Prometheus cannot verify root's.
  nodesInsecureSkipVerify: false
  # Labels by which your Prometheus selects it, such as release: prometheus.
  labels: {}
prometheusRule:
  enabled: false
  # Also the alerts on the nodes' own metrics.
  nodes: true
  # Where alerts link to. Default: Prometheus' external label `runbooks`, or else the web UI's /runbooks.
  runbooksUrl: ""
  labels: {}

# Objects are named RELEASE-PART, RELEASE-nameOverride-PART or fullnameOverride-PART.
nameOverride: ""
fullnameOverride: ""
commonLabels: {}
# The DNS domain of the Kubernetes cluster, for callers that use the full name of a Service.
clusterDomain: cluster.local
# The ServiceAccount of chaosd.
serviceAccount:
  annotations: {}

# For all pods. `exporter`, `chaosd` and `page` each take these too, and then use their own; labels,
# annotations and podSecurityContext are merged. Each also takes extraEnv, extraVolumes,
# extraVolumeMounts, service.type and service.annotations.
imagePullSecrets: []
imagePullPolicy: ""
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
# On OpenShift set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  seccompProfile: {type: RuntimeDefault}
# Added to the containers' own: no capabilities, and a read-only root file system.
securityContext: {}
