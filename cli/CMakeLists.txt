set(FAULTLINE_SCENARIO_FILE ${PROJECT_SOURCE_DIR}/schema/scenario.schema.json)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${FAULTLINE_SCENARIO_FILE})
file(READ ${FAULTLINE_SCENARIO_FILE} FAULTLINE_SCENARIO_SCHEMA)
configure_file(scenario/scenario_schema.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/scenario_schema.cpp @ONLY)

faultline_library(faultline_cli
  SOURCES
    program/installation.cpp faults/node_ids.cpp
    faults/fault_order.cpp doctor/from_here.cpp doctor/grants.cpp program/guide.cpp program/program.cpp scenario/scenario_file.cpp scenario/scenario_values.cpp program/session.cpp program/settings.cpp
    ${CMAKE_CURRENT_BINARY_DIR}/scenario_schema.cpp
    client/api.cpp client/direct_source.cpp client/event_poll.cpp client/exporter_source.cpp client/fault_watch.cpp
    commands/advice.cpp maintenance/steady_yes.cpp view/advice_text.cpp
    client/interrupt.cpp client/run_watch.cpp
    commands/can_i.cpp commands/completion.cpp commands/consent.cpp commands/direct_flags.cpp commands/doctor.cpp
    commands/fault.cpp commands/flags.cpp commands/heal.cpp commands/manual.cpp commands/plan.cpp commands/reports.cpp
    commands/reverting.cpp commands/run.cpp commands/scenario_run.cpp commands/status.cpp
    commands/run_files.cpp commands/run_preview.cpp
    application/command.cpp application/definition.cpp application/history.cpp application/http_check.cpp application/keeper.cpp
    application/output.cpp application/pulse.cpp application/sql_access.cpp application/sql_check.cpp application/trial.cpp
    commands/demo.cpp commands/launch_flags.cpp commands/up.cpp
    launch/child.cpp launch/cluster_access.cpp launch/demo_cluster.cpp launch/folders.cpp launch/left_faults.cpp launch/ports.cpp
    launch/process_id.cpp launch/readiness.cpp launch/run_record.cpp launch/state_folder.cpp launch/supervisor.cpp launch/wiring.cpp
    commands/helper_image.cpp commands/scenarios.cpp scenario/scenario_library.cpp doctor/wiring_checks.cpp client/with_judgement.cpp
    containers/attached.cpp containers/container.cpp containers/discovery.cpp containers/engine.cpp containers/helper_image.cpp containers/name_keeper.cpp
    containers/wiring.cpp
    doctor/checks.cpp view/fault_text.cpp view/live_text.cpp view/manifests.cpp
    client/node_choice.cpp view/plan_text.cpp view/report_text.cpp scenario/schema_check.cpp view/status_text.cpp
    maintenance/stop_answer.cpp view/table.cpp view/words.cpp doctor/range_checks.cpp
  LINKS faultline_common faultline_exporter chaosd_engine)

faultline_program(cli OUTPUT faultline SOURCES main.cpp LINKS faultline_cli)

# The build folder looks like an installation: see installation.hpp.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/faultline)
foreach(shared scenarios examples docs/runbooks Caddyfile)
  get_filename_component(name ${shared} NAME)
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${shared} ${PROJECT_BINARY_DIR}/share/faultline/${name} SYMBOLIC)
endforeach()
