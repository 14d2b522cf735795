include(${PROJECT_SOURCE_DIR}/cmake/pistache.cmake)

# The API document is part of the program: what it serves is what it was built from.
set(FAULTLINE_OPENAPI_FILE ${PROJECT_SOURCE_DIR}/schema/chaos-api.yaml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${FAULTLINE_OPENAPI_FILE})
file(READ ${FAULTLINE_OPENAPI_FILE} FAULTLINE_OPENAPI)
# In two, as compilers need not take a literal of more than 64 KiB.
string(FIND "${FAULTLINE_OPENAPI}" "\ncomponents:\n" components)
string(SUBSTRING "${FAULTLINE_OPENAPI}" 0 ${components} FAULTLINE_OPENAPI_PATHS)
string(SUBSTRING "${FAULTLINE_OPENAPI}" ${components} -1 FAULTLINE_OPENAPI_COMPONENTS)
configure_file(http/openapi.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp @ONLY)

faultline_library(chaosd_runtime
  SOURCES
    runtime/chaos_clock.cpp runtime/engine_disk.cpp runtime/hosts.cpp runtime/limits.cpp runtime/net_rules.cpp
    runtime/node_command.cpp runtime/ownership_marks.cpp
  LINKS faultline_common)

# Requests to a Docker Engine, which `faultline up` makes as well.
faultline_library(chaosd_engine
  SOURCES docker/docker_engine.cpp docker/docker_host.cpp docker/docker_json.cpp docker/host_gate.cpp docker/node_json.cpp store/digest.cpp
  LINKS chaosd_runtime faultline_http)

# Requests to the units of machines, which `faultline up` makes as well.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS systemd/machine.sh)
file(READ systemd/machine.sh FAULTLINE_MACHINE_SCRIPT)
configure_file(systemd/machine_script.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/machine_script.cpp @ONLY)
faultline_library(chaosd_units
  SOURCES systemd/shell.cpp systemd/unit.cpp systemd/unit_address.cpp systemd/unit_state.cpp ${CMAKE_CURRENT_BINARY_DIR}/machine_script.cpp
  LINKS chaosd_runtime)

# For tests that do not bring their own fault points.
faultline_library(chaosd_fault_points_none SOURCES runtime/fault_point_none.cpp)

faultline_library(chaosd_core
  SOURCES
    experiments/conditions.cpp experiments/experiment.cpp experiments/experiment_book.cpp experiments/experiment_lines.cpp
    experiments/experiment_runner.cpp experiments/experiment_service.cpp experiments/expected_alerts.cpp experiments/metric_query.cpp experiments/schedule.cpp
    experiments/rebuilding.cpp experiments/steps.cpp
    faults/catalogue.cpp faults/disk_faults.cpp faults/fault_params.cpp faults/held_fault.cpp faults/limits_faults.cpp faults/net_change.cpp
    faults/net_faults.cpp faults/overlap.cpp faults/state_faults.cpp
    kubernetes/chaos_mesh.cpp kubernetes/pod_faults.cpp
    lifecycle/chaos_service.cpp lifecycle/container_watch.cpp lifecycle/fault_record.cpp lifecycle/fault_worker.cpp lifecycle/guard.cpp
    lifecycle/journal.cpp lifecycle/ledger.cpp lifecycle/lever.cpp lifecycle/mark_folder.cpp lifecycle/outcome.cpp lifecycle/reconcile.cpp
    lifecycle/journal_follower.cpp lifecycle/old_state.cpp lifecycle/vigil.cpp
    planning/exporter_client.cpp planning/fault_check.cpp planning/plan.cpp planning/plan_desk.cpp planning/rehearsal.cpp
    store/audit.cpp store/durable_file.cpp store/event_feed.cpp store/queued_file.cpp store/saved_lines.cpp
    targets/selection.cpp targets/target_board.cpp
  LINKS chaosd_engine faultline_metrics)

# What talks to others: the runtimes, and the API.
faultline_library(faultline_chaosd
  SOURCES
    config.cpp runtimes.cpp watchdog.cpp
    docker/docker_holds.cpp docker/docker_limits.cpp docker/docker_marks.cpp docker/docker_runtime.cpp docker/holder_json.cpp
    http/api.cpp http/documents.cpp http/experiment_routes.cpp http/fault_routes.cpp http/idempotency.cpp
    http/reply.cpp http/request.cpp http/request_bodies.cpp http/request_reader.cpp http/router.cpp http/server.cpp http/service_routes.cpp
    http/lesson_store.cpp http/target_routes.cpp
    kubernetes/chaos_objects.cpp kubernetes/kubernetes_runtime.cpp kubernetes/node_container.cpp kubernetes/opt_in.cpp
    kubernetes/pod_json.cpp
    metrics/page.cpp
    process/launch.cpp process/pid_file.cpp process/pidfd.cpp process/proc_entry.cpp process/process_file.cpp process/process_runtime.cpp
    process/simulator_holds.cpp process/supervisor.cpp
    systemd/systemd_runtime.cpp systemd/unit_change.cpp systemd/unit_faults.cpp
    ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp
  LINKS chaosd_core chaosd_units PkgConfig::PISTACHE faultline_kubernetes)

add_subdirectory(nethold)

faultline_library(chaosd_main SOURCES main.cpp LINKS faultline_chaosd)
faultline_program(chaosd OUTPUT faultline-chaosd SOURCES runtime/fault_point_none.cpp LINKS chaosd_main)
# For the crash matrix: it dies at a named point.
faultline_program(chaosd_crashing OUTPUT faultline-chaosd-crashing SOURCES runtime/fault_point_crash.cpp LINKS chaosd_main)
set_target_properties(chaosd_crashing PROPERTIES EXCLUDE_FROM_ALL TRUE)
