# Three CockroachDB nodes, with the names, ports and flags of CockroachDB's own tutorial for Docker.
# The containers have no Faultline labels. With Docker Desktop and rootless Docker, Faultline
# reaches the nodes through their published ports. See docs/UP.md. With FAULTLINE_DISKS=/mnt/ their
# stores are /mnt/roach1 and so on, where docs/FAULTS.md mounts disks that can be stalled.
#
#   docker compose -f compose/tutorial.yml up -d
#   faultline up --containers 'roach*'

x-node: &node
  image: ${COCKROACH_IMAGE:-cockroachdb/cockroach:v25.4.21}
  networks: [roachnet]

services:
  roach1:
    <<: *node
    container_name: roach1
    hostname: roach1
    command: >-
      start --insecure --join=roach1:26357,roach2:26357,roach3:26357
      --advertise-addr=roach1:26357 --listen-addr=roach1:26357
      --sql-addr=roach1:26257 --http-addr=roach1:8080
    ports: ["127.0.0.1:${ROACH_PORT:-26257}:26257", "127.0.0.1:${ROACH_HTTP_PORT:-8080}:8080"]
    volumes: ["${FAULTLINE_DISKS:-}roach1:/cockroach/cockroach-data"]

  roach2:
    <<: *node
    container_name: roach2
    hostname: roach2
    command: >-
      start --insecure --join=roach1:26357,roach2:26357,roach3:26357
      --advertise-addr=roach2:26357 --listen-addr=roach2:26357
      --sql-addr=roach2:26258 --http-addr=roach2:8081
    ports: ["127.0.0.1:${ROACH2_PORT:-26258}:26258", "127.0.0.1:${ROACH2_HTTP_PORT:-8081}:8081"]
    volumes: ["${FAULTLINE_DISKS:-}roach2:/cockroach/cockroach-data"]

  roach3:
    <<: *node
    container_name: roach3
    hostname: roach3
    command: >-
      start --insecure --join=roach1:26357,roach2:26357,roach3:26357
      --advertise-addr=roach3:26357 --listen-addr=roach3:26357
      --sql-addr=roach3:26259 --http-addr=roach3:8082
    ports: ["127.0.0.1:${ROACH3_PORT:-26259}:26259", "127.0.0.1:${ROACH3_HTTP_PORT:-8082}:8082"]
    volumes: ["${FAULTLINE_DISKS:-}roach3:/cockroach/cockroach-data"]

  # Runs once. Also succeeds if the cluster is already initialized.
  init:
    <<: *node
    container_name: roach-init
    entrypoint: [bash, -c]
    command:
      - |
        for attempt in {1..60}; do
          said=$$(/cockroach/cockroach init --insecure --host=roach1:26357 2>&1) && exit 0
          [[ $$said == *"already been initialized"* ]] && exit 0
          sleep 1
        done
        echo "$$said" >&2
        exit 1
    depends_on: [roach1, roach2, roach3]

networks:
  roachnet:

volumes:
  roach1:
  roach2:
  roach3:
