set(FAULTLINE_SCENARIO_FILE ${PROJECT_SOURCE_DIR}/schema/scenario.schema.json)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${FAULTLINE_SCENARIO_FILE})
file(READ ${FAULTLINE_SCENARIO_FILE} FAULTLINE_SCENARIO_SCHEMA)
configure_file(scenario/scenario_schema.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/scenario_schema.cpp @ONLY)

faultline_library(faultline_cli
  SOURCES
    capture/capture.cpp capture/redactor.cpp
    client/direct_source.cpp client/evidence_wait.cpp client/exporter_source.cpp client/interrupt.cpp client/node_choice.cpp
    client/cluster_identity.cpp client/source_choice.cpp client/heartbeat.cpp client/watches.cpp
    commands/advice.cpp commands/can_i.cpp commands/consent.cpp commands/demo.cpp commands/doctor.cpp
    commands/documentation.cpp commands/fault.cpp commands/flags.cpp commands/heal.cpp commands/launch_flags.cpp commands/plan.cpp
    commands/proxy.cpp commands/record.cpp commands/release.cpp commands/reports.cpp commands/rolling_restart.cpp commands/run.cpp commands/run_files.cpp
    commands/scenario_run.cpp commands/scenarios.cpp commands/status.cpp commands/up.cpp commands/waiting.cpp
    containers/container.cpp containers/discovery.cpp containers/engine.cpp containers/helper_image.cpp containers/name_keeper.cpp
    containers/wiring.cpp
    doctor/assumptions.cpp doctor/checks.cpp doctor/from_here.cpp
    faults/fault_order.cpp faults/manifests.cpp faults/node_ids.cpp
    launch/rule_files.cpp
    launch/child.cpp launch/cluster_access.cpp launch/demo_cluster.cpp launch/demo_prometheus.cpp launch/folders.cpp
    launch/left_faults.cpp launch/ports.cpp launch/readiness.cpp launch/run_record.cpp launch/state_folder.cpp launch/supervisor.cpp launch/wiring.cpp
    machines/node_units.cpp
    maintenance/steady_yes.cpp maintenance/stop_answer.cpp
    program/cluster_flags.cpp program/context.cpp program/daemons.cpp
    program/guide.cpp program/help.cpp program/known_names.cpp program/installation.cpp program/output_file.cpp program/program.cpp program/session.cpp program/settings.cpp
    proxy/attempt.cpp proxy/control.cpp proxy/dialect_watch.cpp proxy/fault_request.cpp proxy/name_patterns.cpp proxy/proxy.cpp proxy/sweep.cpp proxy/upstream.cpp
    proxy/authentication.cpp proxy/client_tls.cpp proxy/reaction.cpp proxy/repeat_line.cpp proxy/summary.cpp proxy/survey.cpp proxy/url_options.cpp proxy/variables.cpp proxy/write_catalog.cpp
    proxy/host_choice.cpp
    proxy/other_writers.cpp proxy/same_database.cpp proxy/user_code.cpp
    restart/node_state.cpp restart/obstacles.cpp restart/placeholders.cpp restart/restart_process.cpp restart/restart_progress.cpp
    restart/batch_choice.cpp restart/restart_tracker.cpp restart/rolling_restart.cpp restart/run_reservations.cpp
    scenario/mistakes.cpp scenario/scenario_file.cpp
    view/advice_text.cpp view/plan_text.cpp view/report_text.cpp view/restart_text.cpp view/status_text.cpp view/table.cpp view/words.cpp
    view/survival_document.cpp
    workload/check_attempts.cpp workload/command.cpp workload/definition.cpp workload/history.cpp workload/keeper.cpp
    workload/secret_forms.cpp workload/sql_access.cpp workload/trial.cpp
    ${CMAKE_CURRENT_BINARY_DIR}/scenario_schema.cpp
  LINKS faultline_common faultline_exporter faultline_relay chaosd_engine chaosd_units PkgConfig::LIBIDN)

faultline_program(cli OUTPUT faultline SOURCES main.cpp LINKS faultline_cli)

# The build folder looks like an installation: see program/installation.hpp.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/faultline)
foreach(shared scenarios examples docs/runbooks Caddyfile prometheus/rules/demo.rules.yml)
  get_filename_component(name ${shared} NAME)
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${shared} ${PROJECT_BINARY_DIR}/share/faultline/${name} SYMBOLIC)
endforeach()
