# Three CockroachDB nodes and Faultline. Works with docker-compose 1.29 and Compose v2, so it has no top-level
# name, no start_interval and no inline configs. For settings see docs/reference/compose.md.
#
#   docker compose -f compose/docker-compose.yml up -d           then http://localhost:8088
#   … --profile five --profile observability up -d               five nodes; Prometheus, Alertmanager, Grafana
#   … --profile six up -d                                        six nodes in three regions; a node is dead after 45 s
#   … --profile secure up -d                                     a secure cluster as well, at http://localhost:8089
#   … --profile wal-failover up -d                               one more node, with a second disk

x-node: &node
  image: ${COCKROACH_IMAGE:-cockroachdb/cockroach:v25.4.21}  # Without a licence, it is throttled after 7 days: see docs/reference/compose.md.
  # "no", because otherwise Docker restarts a killed node and ends the fault early.
  restart: "no"
  stop_grace_period: 60s  # Enough time to drain.
  networks: [cluster]
  # chaosd only breaks containers with this label. It is not the default one, which users put on their own nodes.
  labels: ["io.faultline.${FAULTLINE_NAME_PREFIX:-}compose-target=true"]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 2g  # CockroachDB derives its limits for SQL and for Go from it.
  pids_limit: 1024
  healthcheck:
    # Without ready=1, which is only 200 after `init`. With bash, because not every CockroachDB image has curl.
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /health HTTP/1.0\r\n\r\n' >&3 &&
        read -r -t 2 line <&3 && [[ $$line == *' 200 '* ]]
    interval: 2s
    timeout: 3s
    retries: 30

x-ours: &ours
  restart: unless-stopped
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 256m
  pids_limit: 128

x-tool: &tool
  restart: unless-stopped
  profiles: [observability]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 512m
  pids_limit: 256

services:
  crdb-1:
    <<: *node
    container_name: ${FAULTLINE_NAME_PREFIX:-}crdb-1
    hostname: crdb-1
    command: [start, --insecure, --store=/cockroach/cockroach-data, "--listen-addr=0.0.0.0:26257", "--http-addr=0.0.0.0:8080",
              "--advertise-addr=crdb-1:26257", "--join=crdb-1:26257,crdb-2:26257,crdb-3:26257",
              "--locality=region=eu,zone=a"]
    volumes: ["${FAULTLINE_DISKS:-}crdb-1-v25.4:/cockroach/cockroach-data"]

  crdb-2:
    <<: *node
    container_name: ${FAULTLINE_NAME_PREFIX:-}crdb-2
    hostname: crdb-2
    command: [start, --insecure, --store=/cockroach/cockroach-data, "--listen-addr=0.0.0.0:26257", "--http-addr=0.0.0.0:8080",
              "--advertise-addr=crdb-2:26257", "--join=crdb-1:26257,crdb-2:26257,crdb-3:26257",
              "--locality=region=eu,zone=b"]
    volumes: ["${FAULTLINE_DISKS:-}crdb-2-v25.4:/cockroach/cockroach-data"]

  crdb-3:
    <<: *node
    container_name: ${FAULTLINE_NAME_PREFIX:-}crdb-3
    hostname: crdb-3
    command: [start, --insecure, --store=/cockroach/cockroach-data, "--listen-addr=0.0.0.0:26257", "--http-addr=0.0.0.0:8080",
              "--advertise-addr=crdb-3:26257", "--join=crdb-1:26257,crdb-2:26257,crdb-3:26257",
              "--locality=region=eu,zone=c"]
    volumes: ["${FAULTLINE_DISKS:-}crdb-3-v25.4:/cockroach/cockroach-data"]

  # With five nodes, CockroachDB can replace the replicas of a dead node, except those of its system ranges, which have five.
  crdb-4:
    <<: *node
    profiles: [five, six]
    container_name: ${FAULTLINE_NAME_PREFIX:-}crdb-4
    hostname: crdb-4
    command: [start, --insecure, --store=/cockroach/cockroach-data, "--listen-addr=0.0.0.0:26257", "--http-addr=0.0.0.0:8080",
              "--advertise-addr=crdb-4:26257", "--join=crdb-1:26257,crdb-2:26257,crdb-3:26257",
              "--locality=region=us,zone=a"]
    volumes: ["${FAULTLINE_DISKS:-}crdb-4-v25.4:/cockroach/cockroach-data"]

  crdb-5:
    <<: *node
    profiles: [five, six]
    container_name: ${FAULTLINE_NAME_PREFIX:-}crdb-5
    hostname: crdb-5
    command: [start, --insecure, --store=/cockroach/cockroach-data, "--listen-addr=0.0.0.0:26257", "--http-addr=0.0.0.0:8080",
              "--advertise-addr=crdb-5:26257", "--join=crdb-1:26257,crdb-2:26257,crdb-3:26257",
              "--locality=region=us,zone=b"]
    volumes: ["${FAULTLINE_DISKS:-}crdb-5-v25.4:/cockroach/cockroach-data"]

  # With six nodes, it can replace all replicas.
  crdb-6:
    <<: *node
    profiles: [six]
    container_name: ${FAULTLINE_NAME_PREFIX:-}crdb-6
    hostname: crdb-6
    command: [start, --insecure, --store=/cockroach/cockroach-data, "--listen-addr=0.0.0.0:26257", "--http-addr=0.0.0.0:8080",
              "--advertise-addr=crdb-6:26257", "--join=crdb-1:26257,crdb-2:26257,crdb-3:26257",
              "--locality=region=ap,zone=a"]
    volumes: ["${FAULTLINE_DISKS:-}crdb-6-v25.4:/cockroach/cockroach-data"]
    depends_on:
      # So that `up -d` fails if the time could not be set.
      time-until-store-dead: {condition: service_completed_successfully}

  # With a second disk, where it writes its log while the first one stalls: compare a stall of this node with one of crdb-2.
  crdb-wal:
    <<: *node
    profiles: [wal-failover]
    container_name: ${FAULTLINE_NAME_PREFIX:-}crdb-wal
    hostname: crdb-wal
    command: [start, --insecure, --store=/cockroach/cockroach-data, --wal-failover=path=/cockroach/second-disk,
              --log-dir=, --logtostderr=INFO,  # No log files: a node that waits for one on its stalled disk blocks in spite of the failover.
              "--listen-addr=0.0.0.0:26257", "--http-addr=0.0.0.0:8080",
              "--advertise-addr=crdb-wal:26257", "--join=crdb-1:26257,crdb-2:26257,crdb-3:26257",
              "--locality=region=eu,zone=d"]
    environment: {COCKROACH_ENGINE_MAX_SYNC_DURATION_DEFAULT: 40s}  # As CockroachDB's documentation recommends with WAL failover.
    volumes:
      - ${FAULTLINE_DISKS:-}crdb-wal-v25.4:/cockroach/cockroach-data
      - ${FAULTLINE_SECOND_DISK:-crdb-wal-second-disk-v25.4}:/cockroach/second-disk

  # Runs once. Also succeeds if the cluster is already initialized.
  init:
    image: ${COCKROACH_IMAGE:-cockroachdb/cockroach:v25.4.21}
    restart: "no"
    networks: [cluster]
    entrypoint: [bash, -c]
    command:
      - |
        for attempt in {1..30}; do
          said=$$(/cockroach/cockroach init --insecure --host=crdb-1:26257 2>&1) && exit 0
          [[ $$said == *"already been initialized"* ]] && exit 0
          sleep 1
        done
        echo "$$said" >&2
        exit 1
    labels: {io.faultline.role: init}
    depends_on:
      crdb-1: {condition: service_healthy}
      crdb-2: {condition: service_healthy}
      crdb-3: {condition: service_healthy}

  # Runs once. Shortens the time after which the cluster declares a node dead and re-replicates its ranges; the default is 5 minutes.
  # Current releases allow 25 s or more. Older ones, such as v23.1, refuse less than 1m15s, and then get that.
  time-until-store-dead:
    image: ${COCKROACH_IMAGE:-cockroachdb/cockroach:v25.4.21}
    profiles: [six]
    restart: "no"
    networks: [cluster]
    entrypoint: [bash, -c]
    command:
      - |
        setting=server.time_until_store_dead value=45s
        while ((SECONDS < 60)); do
          if said=$$(timeout 20 /cockroach/cockroach sql --insecure --host=crdb-1:26257 -e "SET CLUSTER SETTING $$setting = '$$value'" 2>&1); then
            echo "$$setting is $$value."
            exit 0
          fi
          if [[ $$value == 45s && $$said == *1m15s* ]]; then
            echo "This release refuses $$value for $$setting, so it gets its minimum."
            value=1m15s
          fi
          sleep 1
        done
        echo "$$setting could not be set to $$value: $${said:-crdb-1 did not respond}" >&2
        exit 1
    labels: {io.faultline.role: init}
    depends_on:
      init: {condition: service_completed_successfully}

  # Runs once. Creates the tokens of the services below, unless they exist. It also builds chaosd's image: two services that build
  # one tag collide in containerd's image store.
  secrets:
    image: ${FAULTLINE_CHAOSD_IMAGE:-faultline-chaosd:0.10.0}
    build:
      context: ..
      dockerfile: compose/images/Dockerfile
      target: chaosd
    restart: "no"
    user: "10001:10001"
    network_mode: none
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    entrypoint: [make_secrets]
    volumes:
      - chaosd-secrets:/secrets/chaosd
      - exporter-secrets:/secrets/exporter
      - page-secrets:/secrets/page
    labels: {io.faultline.role: secrets}

  exporter: &exporter
    <<: *ours
    image: ${FAULTLINE_EXPORTER_IMAGE:-faultline-exporter:0.10.0}
    build:
      context: ..
      dockerfile: compose/images/Dockerfile
      target: exporter
    user: "10001:10001"
    networks: [cluster, control]
    # Every flag has a variable. As a map, because the secure cluster's exporter changes some of them.
    environment: &exporter-flags
      FAULTLINE_WEB_LISTEN_ADDRESS: "0.0.0.0:8095"
      FAULTLINE_WEB_TOKEN_FILE: /run/faultline/tokens
      FAULTLINE_WEB_ALLOW_HOST: exporter
      FAULTLINE_WEB_ALLOW_ORIGIN: "http://localhost:${FAULTLINE_PORT:-8088},http://127.0.0.1:${FAULTLINE_PORT:-8088},${FAULTLINE_ORIGIN:-http://localhost:8088}"
      FAULTLINE_ORIGIN_SETTING: FAULTLINE_ORIGIN
      FAULTLINE_COCKROACH_SQL: "crdb-1:26257,crdb-2:26257,crdb-3:26257"
      FAULTLINE_COCKROACH_HTTP: "crdb-1:8080,crdb-2:8080,crdb-3:8080"
      FAULTLINE_COLLECTOR_PROBE: "true"
      FAULTLINE_WEB_ENABLE_COUNTER: "true"
      FAULTLINE_COLLECTOR_TABLES: "true"
      FAULTLINE_COLLECTOR_CLUSTER_LOG: "true"
      FAULTLINE_CHAOSD_ADDRESS: "chaosd:8096"
      FAULTLINE_CHAOSD_TOKEN_FILE: /run/faultline/token
      # Only the profile observability has this name. Without it, no alerts are shown.
      FAULTLINE_PROMETHEUS_ADDRESS: "${FAULTLINE_PROMETHEUS_ADDRESS:-http://prometheus.faultline.invalid:9090}"
      FAULTLINE_PROMETHEUS_MATCH: "${FAULTLINE_PROMETHEUS_MATCH:-}"
      FAULTLINE_PROMETHEUS_OPTIONAL: "true"
      FAULTLINE_RECORDER_DIR: /var/lib/faultline  # Reports and the recording survive a restart.
    volumes: ["exporter-secrets:/run/faultline:ro", "exporter-state:/var/lib/faultline"]
    labels: {io.faultline.role: exporter}
    healthcheck: {test: [CMD, http_probe, "8095", /-/healthy], interval: 5s, timeout: 3s, retries: 12}
    depends_on:
      secrets: {condition: service_completed_successfully}

  # Runs once. Shows which faults the kernel supports, and builds the image of chaosd's helpers.
  nethold:
    image: ${FAULTLINE_NETHOLD_IMAGE:-faultline-nethold:0.10.0}
    build:
      context: ..
      dockerfile: compose/images/Dockerfile
      target: nethold
    command: [probe]
    restart: "no"
    network_mode: none
    read_only: true
    cap_drop: [ALL]
    cap_add: [NET_ADMIN]
    security_opt: ["no-new-privileges:true"]
    labels: {io.faultline.role: probe}

  # Uses the Docker socket, which is equivalent to root on this machine. Therefore only Caddy and the exporter can
  # connect to it, it has no outgoing network, and no capabilities. To run it without root, set
  # FAULTLINE_CHAOSD_USER=10001:<group of the socket>.
  chaosd: &chaosd
    <<: *ours
    image: ${FAULTLINE_CHAOSD_IMAGE:-faultline-chaosd:0.10.0}
    user: ${FAULTLINE_CHAOSD_USER:-0:0}
    security_opt: ["no-new-privileges:true", "label=disable"]  # SELinux denies the socket to a container with a label.
    stop_grace_period: 30s  # It takes up to 20 s to revert its faults.
    networks: [control]
    environment: &chaosd-flags
      FAULTLINE_WEB_LISTEN_ADDRESS: "0.0.0.0:8096"
      FAULTLINE_WEB_TOKEN_FILE: /run/faultline/tokens
      FAULTLINE_WEB_ALLOW_HOST: "chaosd:8096,localhost:${FAULTLINE_PORT:-8088},127.0.0.1:${FAULTLINE_PORT:-8088},${FAULTLINE_HOST:-localhost:8088}"
      FAULTLINE_WEB_ALLOW_ORIGIN: "http://localhost:${FAULTLINE_PORT:-8088},http://127.0.0.1:${FAULTLINE_PORT:-8088},${FAULTLINE_ORIGIN:-http://localhost:8088}"
      FAULTLINE_ORIGIN_SETTING: FAULTLINE_ORIGIN
      FAULTLINE_RUNTIME: docker
      FAULTLINE_DOCKER_HOST: unix:///var/run/docker.sock
      FAULTLINE_DOCKER_LABEL: &label io.faultline.${FAULTLINE_NAME_PREFIX:-}compose-target
      FAULTLINE_DOCKER_HELPER_IMAGE: "${FAULTLINE_NETHOLD_IMAGE:-faultline-nethold:0.10.0}"
      FAULTLINE_EXPORTER_ADDRESS: "exporter:8095"
      FAULTLINE_STATE_DIR: /var/lib/faultline
    volumes:
      - ${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock
      - chaosd-state:/var/lib/faultline
      - chaosd-secrets:/run/faultline:ro
    labels: {io.faultline.role: chaosd}
    healthcheck: {test: [CMD, http_probe, "8096", /-/healthy], interval: 5s, timeout: 3s, retries: 12}
    depends_on:
      secrets: {condition: service_completed_successfully}
      watchdog: {condition: service_started}  # So that it stops after chaosd.

  # Reverts the faults if chaosd's container is killed or paused.
  watchdog: &watchdog
    <<: *ours
    image: ${FAULTLINE_CHAOSD_IMAGE:-faultline-chaosd:0.10.0}
    user: ${FAULTLINE_CHAOSD_USER:-0:0}
    security_opt: ["no-new-privileges:true", "label=disable"]
    stop_grace_period: 45s
    network_mode: none
    environment: {FAULTLINE_DOCKER_LABEL: *label}
    command: [--watchdog, --state-dir=/var/lib/faultline, "--docker.helper-image=${FAULTLINE_NETHOLD_IMAGE:-faultline-nethold:0.10.0}"]
    volumes: ["${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock", "chaosd-state:/var/lib/faultline"]
    labels: {io.faultline.role: watchdog}
    healthcheck: {disable: true}
    depends_on:
      secrets: {condition: service_completed_successfully}

  # The only published port, on loopback.
  page: &page
    <<: *ours
    image: ${FAULTLINE_PAGE_IMAGE:-faultline-page:0.10.0}
    build:
      context: ..
      dockerfile: compose/images/page.Dockerfile
      args:
        CADDY_IMAGE: ${CADDY_IMAGE:-caddy:2.11}
        NODE_IMAGE: ${NODE_IMAGE:-node:26-bookworm-slim}
    user: "10001:10001"
    # The Caddy binary of this image does not start without it.
    cap_add: [NET_BIND_SERVICE]
    tmpfs: [/tmp, "/data:uid=10001,gid=10001", "/config:uid=10001,gid=10001"]
    networks: [control, door]
    ports: ["127.0.0.1:${FAULTLINE_PORT:-8088}:8088"]
    entrypoint: [sh, -c]
    command:
      - >-
        FAULTLINE_CHAOS_TOKEN=$$(cat /run/faultline/token) FAULTLINE_VIEWER_TOKEN=$$(cat /run/faultline/viewer)
        FAULTLINE_EXPORTER_TOKEN=$$(cat /run/faultline/exporter) exec caddy run --config /etc/caddy/Caddyfile --adapter caddyfile
    environment: &page-settings
      FAULTLINE_SITE_ADDRESS: "${FAULTLINE_SITE_ADDRESS:-http://:8088}"
      FAULTLINE_OPEN: "${FAULTLINE_SITE_ADDRESS:-true}"  # Only "true" opens it, so another address needs a login.
      FAULTLINE_BIND: "0.0.0.0"
      FAULTLINE_PAGE: /srv/page
      FAULTLINE_RUNBOOKS: /srv/runbooks
      FAULTLINE_EXPORTER: "exporter:8095"
      FAULTLINE_CHAOSD: "chaosd:8096"
      FAULTLINE_USER:
      FAULTLINE_PASSWORD_HASH:
      XDG_DATA_HOME: /data
      XDG_CONFIG_HOME: /config
    volumes: ["page-secrets:/run/faultline:ro"]
    labels: {io.faultline.role: page}
    depends_on:
      exporter: {condition: service_healthy}
      chaosd: {condition: service_healthy}

  # A secure cluster, set up as docs/PRODUCTION.md says, with its own exporter, chaosd and web UI. `--profile secure up -d secure-page` starts it alone.
  # Runs once. Creates the certificates: one for all nodes, root's, and that of the user faultline, which only the exporter gets.
  secure-certs:
    image: ${COCKROACH_IMAGE:-cockroachdb/cockroach:v25.4.21}
    profiles: [secure]
    restart: "no"
    network_mode: none
    cap_drop: [ALL]
    cap_add: [CHOWN]
    security_opt: ["no-new-privileges:true"]
    entrypoint: [bash, -euc]
    command:
      - |
        [[ -e /client/client.faultline.key ]] && exit
        rm -f /certs/* /ca/* /client/*
        make() { /cockroach/cockroach cert "$$@" --certs-dir=/certs --ca-key=/ca/ca.key; }
        make create-ca
        make create-node secure-1 secure-2 secure-3 localhost 127.0.0.1
        make create-client root
        make create-client faultline
        cp /certs/ca.crt /certs/client.faultline.crt /client/
        cp /certs/client.faultline.key /client/key
        rm /certs/client.faultline.*
        chown 10001:10001 /client/key
        mv /client/key /client/client.faultline.key
    volumes: ["secure-ca:/ca", "secure-certs:/certs", "secure-client:/client"]
    labels: {io.faultline.role: secrets}

  secure-1: &secure-node
    <<: *node
    profiles: [secure]
    container_name: ${FAULTLINE_NAME_PREFIX:-}secure-1
    hostname: secure-1
    command: [start, --certs-dir=/certs, --store=/cockroach/cockroach-data, "--listen-addr=0.0.0.0:26257", "--http-addr=0.0.0.0:8080",
              "--advertise-addr=secure-1:26257", "--join=secure-1:26257,secure-2:26257,secure-3:26257"]
    labels: ["io.faultline.${FAULTLINE_NAME_PREFIX:-}secure-target=true"]
    volumes: ["secure-1-v25.4:/cockroach/cockroach-data", "secure-certs:/certs:ro"]
    healthcheck: {test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/26257"], interval: 2s, timeout: 3s, retries: 30}
    depends_on:
      secure-certs: {condition: service_completed_successfully}

  secure-2:
    <<: *secure-node
    container_name: ${FAULTLINE_NAME_PREFIX:-}secure-2
    hostname: secure-2
    command: [start, --certs-dir=/certs, --store=/cockroach/cockroach-data, "--listen-addr=0.0.0.0:26257", "--http-addr=0.0.0.0:8080",
              "--advertise-addr=secure-2:26257", "--join=secure-1:26257,secure-2:26257,secure-3:26257"]
    volumes: ["secure-2-v25.4:/cockroach/cockroach-data", "secure-certs:/certs:ro"]

  secure-3:
    <<: *secure-node
    container_name: ${FAULTLINE_NAME_PREFIX:-}secure-3
    hostname: secure-3
    command: [start, --certs-dir=/certs, --store=/cockroach/cockroach-data, "--listen-addr=0.0.0.0:26257", "--http-addr=0.0.0.0:8080",
              "--advertise-addr=secure-3:26257", "--join=secure-1:26257,secure-2:26257,secure-3:26257"]
    volumes: ["secure-3-v25.4:/cockroach/cockroach-data", "secure-certs:/certs:ro"]

  # Runs once. The grants are those of docs/PRODUCTION.md; CREATEDB is for the probe.
  secure-init:
    image: ${COCKROACH_IMAGE:-cockroachdb/cockroach:v25.4.21}
    profiles: [secure]
    restart: "no"
    networks: [cluster]
    entrypoint: [bash, -c]
    command:
      - |
        grant="GRANT SYSTEM VIEWCLUSTERMETADATA, VIEWACTIVITYREDACTED, VIEWCLUSTERSETTING TO faultline;"
        # Before v23.2, these privileges may not open the tables that the exporter reads.
        [[ $$(/cockroach/cockroach version) =~ Tag:\ +v(22|23\.1)\. ]] && grant="GRANT admin TO faultline;"
        for attempt in {1..30}; do
          said=$$(/cockroach/cockroach init --certs-dir=/certs --host=secure-1:26257 2>&1) || [[ $$said == *"already been initialized"* ]] &&
          said=$$(/cockroach/cockroach sql --certs-dir=/certs --host=secure-1:26257 -e "
            CREATE USER IF NOT EXISTS faultline;
            $$grant
            ALTER USER faultline CREATEDB;" 2>&1) && exit 0
          sleep 1
        done
        echo "$$said" >&2
        exit 1
    volumes: ["secure-certs:/certs:ro"]
    labels: {io.faultline.role: init}
    depends_on:
      secure-1: {condition: service_healthy}
      secure-2: {condition: service_healthy}
      secure-3: {condition: service_healthy}

  secure-exporter:
    <<: *exporter
    profiles: [secure]
    # A tag of its own, because it builds the image, too: it may be started without the other exporter.
    image: ${FAULTLINE_EXPORTER_IMAGE:-faultline-exporter:0.10.0-secure}
    environment:
      <<: *exporter-flags
      FAULTLINE_WEB_ALLOW_HOST: secure-exporter
      FAULTLINE_WEB_ALLOW_ORIGIN: "http://localhost:${FAULTLINE_SECURE_PORT:-8089},http://127.0.0.1:${FAULTLINE_SECURE_PORT:-8089}"
      FAULTLINE_COCKROACH_SQL: "secure-1:26257,secure-2:26257,secure-3:26257"
      FAULTLINE_COCKROACH_HTTP: "secure-1:8080,secure-2:8080,secure-3:8080"
      FAULTLINE_COCKROACH_USER: faultline
      FAULTLINE_COCKROACH_CERTS_DIR: /certs
      FAULTLINE_COLLECTOR_CLUSTER_LOG: "false"
      FAULTLINE_CHAOSD_ADDRESS: "secure-chaosd:8096"
      FAULTLINE_PROMETHEUS_ADDRESS: ""  # Prometheus watches the other cluster.
      FAULTLINE_PROMETHEUS_MATCH: ""
    volumes: ["exporter-secrets:/run/faultline:ro", "secure-client:/certs:ro", "secure-exporter-state:/var/lib/faultline"]
    depends_on:
      secrets: {condition: service_completed_successfully}
      secure-init: {condition: service_completed_successfully}

  secure-chaosd:
    <<: *chaosd
    profiles: [secure]
    environment:
      <<: *chaosd-flags
      FAULTLINE_WEB_ALLOW_HOST: "secure-chaosd:8096,localhost:${FAULTLINE_SECURE_PORT:-8089},127.0.0.1:${FAULTLINE_SECURE_PORT:-8089}"
      FAULTLINE_WEB_ALLOW_ORIGIN: "http://localhost:${FAULTLINE_SECURE_PORT:-8089},http://127.0.0.1:${FAULTLINE_SECURE_PORT:-8089}"
      FAULTLINE_DOCKER_LABEL: &secure-label io.faultline.${FAULTLINE_NAME_PREFIX:-}secure-target
      FAULTLINE_EXPORTER_ADDRESS: "secure-exporter:8095"
    volumes:
      - ${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock
      - secure-chaosd-state:/var/lib/faultline
      - chaosd-secrets:/run/faultline:ro
    depends_on:
      secrets: {condition: service_completed_successfully}
      nethold: {condition: service_started}
      secure-watchdog: {condition: service_started}

  secure-watchdog:
    <<: *watchdog
    profiles: [secure]
    environment: {FAULTLINE_DOCKER_LABEL: *secure-label}
    volumes: ["${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock", "secure-chaosd-state:/var/lib/faultline"]

  secure-page:
    <<: *page
    profiles: [secure]
    image: ${FAULTLINE_PAGE_IMAGE:-faultline-page:0.10.0-secure}
    ports: ["127.0.0.1:${FAULTLINE_SECURE_PORT:-8089}:8088"]
    environment:
      <<: *page-settings
      FAULTLINE_SITE_ADDRESS: "http://:8088"
      FAULTLINE_OPEN: "true"
      FAULTLINE_EXPORTER: "secure-exporter:8095"
      FAULTLINE_CHAOSD: "secure-chaosd:8096"
    depends_on:
      secure-exporter: {condition: service_healthy}
      secure-chaosd: {condition: service_healthy}

  prometheus:
    <<: *tool
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.17.1}
    networks:
      cluster: {aliases: [prometheus.faultline.invalid]}
      tools: {}
    ports: ["127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"]
    environment: {FAULTLINE_RUNBOOKS_URL: "${FAULTLINE_RUNBOOKS_URL:-http://localhost:8088/runbooks}"}
    volumes:
      - ../prometheus:/etc/prometheus:ro
      - prometheus:/prometheus
    labels: {io.faultline.role: prometheus}

  alertmanager:
    <<: *tool
    image: ${ALERTMANAGER_IMAGE:-prom/alertmanager:v0.35.1}
    command: [--config.file=/etc/alertmanager/alertmanager.yml, --storage.path=/alertmanager]
    networks: [cluster, tools]
    ports: ["127.0.0.1:${ALERTMANAGER_PORT:-9093}:9093"]
    volumes: ["../prometheus/alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro"]
    labels: {io.faultline.role: alertmanager}

  grafana:
    <<: *tool
    image: ${GRAFANA_IMAGE:-grafana/grafana:13.4.1}
    networks: [tools]
    ports: ["127.0.0.1:${GRAFANA_PORT:-3000}:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"  # Read-only, on loopback.
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"  # No default password.
      FAULTLINE_PROMETHEUS_URL: http://prometheus:9090
    volumes: ["../grafana/provisioning:/etc/grafana/provisioning:ro", "../grafana/dashboards:/var/lib/grafana/dashboards:ro"]
    labels: {io.faultline.role: grafana}

networks:
  cluster:   # CockroachDB and its clients.
  control:   # For chaosd, without other routes.
    internal: true
  door:      # A published port needs a network that is not internal.
  tools:

volumes:
  # A store is named after the release line of the default image, because CockroachDB only opens those of the line before its own.
  crdb-1-v25.4:
  crdb-2-v25.4:
  crdb-3-v25.4:
  crdb-4-v25.4:
  crdb-5-v25.4:
  crdb-6-v25.4:
  crdb-wal-v25.4:
  crdb-wal-second-disk-v25.4:
  secure-1-v25.4:
  secure-2-v25.4:
  secure-3-v25.4:
  secure-ca:
  secure-certs:
  secure-client:
  secure-chaosd-state:
  secure-exporter-state:
  chaosd-state:
  exporter-state:
  chaosd-secrets:
  exporter-secrets:
  page-secrets:
  prometheus:
