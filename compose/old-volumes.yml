# Runs the nodes on volumes without a release line in their names. COCKROACH_IMAGE must be the image that wrote them: see
# docs/reference/compose.md.
#
#   COCKROACH_IMAGE=… docker compose -f compose/docker-compose.yml -f compose/old-volumes.yml up -d

services:
  crdb-1:
    image: ${COCKROACH_IMAGE:?set it to the image that wrote the old volumes}
    volumes: ["crdb-1:/cockroach/cockroach-data"]
  crdb-2:
    volumes: ["crdb-2:/cockroach/cockroach-data"]
  crdb-3:
    volumes: ["crdb-3:/cockroach/cockroach-data"]
  crdb-4:
    volumes: ["crdb-4:/cockroach/cockroach-data"]
  crdb-5:
    volumes: ["crdb-5:/cockroach/cockroach-data"]
  crdb-6:
    volumes: ["crdb-6:/cockroach/cockroach-data"]
  crdb-wal:
    volumes:
      - crdb-wal:/cockroach/cockroach-data
      - ${FAULTLINE_SECOND_DISK:-/dev/shm/faultline-second-disk}:/cockroach/second-disk
  secure-1:
    volumes: ["secure-1:/cockroach/cockroach-data"]
  secure-2:
    volumes: ["secure-2:/cockroach/cockroach-data"]
  secure-3:
    volumes: ["secure-3:/cockroach/cockroach-data"]

volumes:
  crdb-1:
  crdb-2:
  crdb-3:
  crdb-4:
  crdb-5:
  crdb-6:
  crdb-wal:
  secure-1:
  secure-2:
  secure-3:
