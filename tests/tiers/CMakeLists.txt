# The steps of the tiers, which tools/test hands to CTest. steps.cmake explains the options.
cmake_minimum_required(VERSION 4.4)
project(tiers NONE)
enable_testing()
file(REAL_PATH ../.. root)
include(steps.cmake)

set(ctest ctest --output-on-failure --no-tests=error --no-label-summary --parallel ${cores} --test-dir)
set(browser npm --prefix tests/e2e test)
set(vitest npm --prefix dashboard test --)
set(main_in_browser "healthy cluster|node is killed|loss of quorum")
set(units "^(unit|scenario)$")

# What each kind of step needs of a core, in percent. The table at the end of a run has the CPU time of each step, without its containers.
set(journey LOAD 40)
set(integration ${journey} NEEDS conda-tools)
set(on_release GROUP integration STARTS release ${integration})
# Linux gives all containers together the share of one session, and every daemon of another test has a session of its own.
set(with_engine LOAD 70 ENGINE NEEDS engine)
set(docker GROUP docker STARTS release ${with_engine})
set(in_browser GROUP e2e STARTS demo LOAD 120)

# These steps run when another one needs them.
set(tier preparation)
step(basic-packages COMMAND tools/install_deps demo basic)
step(packages AFTER basic-packages COMMAND tools/install_deps build test)
step(npm NEEDS basic-packages AFTER packages COMMAND tools/build page npm e2e)
step(conda-tools IF "command -v micromamba || ! echo micromamba is not installed" COMMAND tools/testing/conda_tools)
step(demo-build ALONE NEEDS basic-packages AFTER packages COMMAND tools/build demo)
compile_step(ctest-build demo unit_tests NEEDS demo-build)
compile_step(submission-build demo "tests nethold chaosd_crashing" NEEDS ctest-build)
# After `engine` has installed packages, Ninja would configure the folder again, and so disturb the tests that install from it.
step(release-build ALONE NEEDS packages npm AFTER demo-build engine
  COMMAND sh -c "cmake --preset release ${with_tests} && tools/build programs")
compile_step(new-seeds-build release oracle NEEDS release-build)
compile_step(asan-build asan "quick_tests faultline crdbsim faultline-exporter faultline-chaosd" NEEDS packages npm)
compile_step(asan-oracle-build asan oracle NEEDS asan-build)
compile_step(tsan-proxy-build tsan "faultline crdbsim faultline-exporter faultline-chaosd" NEEDS packages)
compile_step(tsan-build tsan tests NEEDS packages)
compile_step(fuzz-build fuzz fuzzers NEEDS packages)
step(prometheus-3 ALONE COMMAND tests/integration/monitoring/build_prometheus)
step(engine ENGINE NEEDS packages COMMAND tools/engine/base_image)
step(engine-stop COMMAND tools/engine/dockerd stop build/docker)
set_tests_properties(engine-stop PROPERTIES FIXTURES_CLEANUP engine)

set(tier quick)
step(ctest ALONE NEEDS ctest-build npm COMMAND ${ctest} build/demo -L ${units})
step(e2e-main ${in_browser} AFTER ctest COMMAND env "FAULTLINE_E2E_JOURNEYS=node is killed|browser reported" ${browser})
step(page LOAD 80 NEEDS npm AFTER ctest COMMAND ${vitest} --maxWorkers=50%)

# Each area has one journey with the real programs here, and the oracle tests its rules in virtual time. The longest come first.
set(tier submission)
step(oracle IDLE NEEDS submission-build COMMAND ${ctest} build/demo/tests/oracle)
step(alerts IDLE NEEDS packages AFTER demo-build COMMAND tools/checks/check_alerts)
# A step that runs alone would wait for the last of the many small steps, so those wait for it.
set(after_unit AFTER ctest submission-build)
# Two browsers at once would starve the programs that they watch.
step(e2e-quorum ${in_browser} ${after_unit} AFTER e2e-main
  COMMAND env "FAULTLINE_E2E_JOURNEYS=healthy cluster|loss of quorum|browser reported" ${browser})
step(e2e-lesson ${in_browser} AFTER e2e-quorum COMMAND npm --prefix tests/e2e run lesson)
step(e2e-walk ${in_browser} AFTER e2e-lesson COMMAND npm --prefix tests/e2e run walk)
pytest_steps(OPTIONS GROUP journeys STARTS demo ${journey} ${after_unit} FILES
  integration/cli/test_demo.py integration/cli/test_cli.py integration/outages/test_quorum_loss.py integration/cli/test_up.py)
set(in_docker GROUP areas STARTS demo ${with_engine} ${after_unit} NEEDS submission-build)
set(area GROUP areas STARTS demo ${integration} ${after_unit})
area_step(compose integration/docker/test_compose.py OPTIONS ${in_docker} ONLY "two_of_three_cards or another_user or container_of_chaosd")
area_step(up-containers integration/docker/test_up_containers.py OPTIONS ${in_docker} ONLY "consent or one_command")
area_step(alert-drills integration/alerts/test_alert_drill.py OPTIONS ${area} ONLY "a_starter_rule")
area_step(rolling-restart integration/maintenance/test_rolling_restart.py OPTIONS ${area})
area_step(scenarios integration/scenarios/test_steps.py OPTIONS ${area})
area_step(reports integration/reports/test_reports.py OPTIONS ${area})
area_step(docker-runtime integration/docker/test_docker_runtime.py OPTIONS ${in_docker})
area_step(machines integration/docker/test_machines.py OPTIONS ${in_docker} ONLY "cut_off and (kill or isolate)")
area_step(access integration/access/test_second_user.py integration/access/test_password_without_tls.py OPTIONS ${area})
area_step(one-cluster integration/cli/test_one_cluster.py OPTIONS ${area})
area_step(exporter integration/exporter/test_healthy.py integration/exporter/test_stream.py OPTIONS ${area})
area_step(caddy caddy OPTIONS ${area})
area_step(proxy integration/proxy/test_sweep.py OPTIONS ${area} ONLY "a_blind_retry")
area_step(outages integration/outages/test_gateway.py OPTIONS ${area})
area_step(chart kubernetes/test_helm_gate.py OPTIONS ${area})
area_step(guard integration/chaosd/test_chaos_guard.py integration/chaosd/test_watchdog.py OPTIONS ${area})
area_step(probe integration/probe/test_stored_probe.py OPTIONS ${area})
area_step(manual integration/manual/test_manual.py integration/manual/test_manual_paths.py OPTIONS ${area})
area_step(packaging integration/packaging/test_install.py integration/packaging/test_compose_file.py
  OPTIONS ${area} NEEDS submission-build)
step(contracts LOAD 100 NEEDS submission-build npm ${after_unit} COMMAND ${ctest} build/demo/tests -LE "${units}|^oracle$")
step(rules-together ALONE REPEATED_IN release NEEDS packages npm conda-tools ${after_unit} COMMAND tools/lint --together)
step(gcc-syntax ALONE REPEATED_IN release NEEDS packages ${after_unit} COMMAND tools/checks/check_gcc)

# This tier runs every other file of tests, on the programs of a release.
set(tier release)
step(rules ALONE NEEDS packages npm AFTER conda-tools COMMAND tools/lint)
step(tools ALONE NEEDS packages npm COMMAND ${pytest} tests/tools)
step(asan ALONE NEEDS asan-build COMMAND ${ctest} build/asan -LE oracle)
step(e2e-rest ${in_browser} AFTER e2e-main e2e-walk COMMAND env "FAULTLINE_E2E_JOURNEYS=^(?!.*(${main_in_browser}))" ${browser})
step(e2e-main-button ${in_browser} AFTER e2e-rest COMMAND npm --prefix tests/e2e run main-button)
# With this seed, a chapter of the lesson opens just before a press.
step(e2e-long-walk ${in_browser} AFTER e2e-main-button COMMAND env FAULTLINE_E2E_SEED=2866512524 npm --prefix tests/e2e run walk -- 4 8)
step(e2e-saved-scenario ${in_browser} AFTER e2e-long-walk COMMAND npm --prefix tests/e2e run saved-scenario)
# A sweep exits with 1 by right, so a sanitizer's finding gets another code.
set(sanitized_proxy ASAN_OPTIONS=exitcode=66 UBSAN_OPTIONS=exitcode=66 ${pytest} tests/integration/proxy)
step(asan-proxy GROUP sanitized-proxy STARTS release LOAD 80 NEEDS asan-build
  COMMAND env FAULTLINE_BUILD=${root}/build/asan ${sanitized_proxy})
step(tsan-proxy GROUP sanitized-proxy STARTS release LOAD 80 NEEDS tsan-proxy-build
  COMMAND env FAULTLINE_BUILD=${root}/build/tsan ${sanitized_proxy})
foreach(share 1 2 3 4)
  step(crash-matrix-${share} ${docker}
    COMMAND env FAULTLINE_MATRIX=sample FAULTLINE_MATRIX_SHARE=${share}/4 ${pytest} tests/integration/docker/test_crash_matrix.py)
endforeach()
# It breaks the helper's image on purpose, so no other test may use the Engine meanwhile.
pytest_steps(OPTIONS GROUP docker STARTS release ALONE ENGINE NEEDS engine FILES integration/docker/test_package_unit.py)
step(pods STARTS release ALONE ENGINE NEEDS engine conda-tools IF "tools/kubernetes check"
  COMMAND setpriv --pdeathsig TERM tools/kubernetes test tests/pods)

# `make soak` runs these. They search with new seeds, or compile the whole tree once more.
set(tier soak)
string(RANDOM LENGTH 9 ALPHABET 123456789 new_seed)
# The oracle has one thread, so its tests are shared among processes. All begin at the same seed.
foreach(shard 0 1 2 3)
  step(new-seeds-${shard} GROUP new-seeds IDLE NEEDS new-seeds-build
    COMMAND env GTEST_TOTAL_SHARDS=4 GTEST_SHARD_INDEX=${shard} sh -c "FAULTLINE_ORACLE_SEED=\${FAULTLINE_ORACLE_SEED:-${new_seed}} \
      FAULTLINE_ORACLE_HISTORIES=\${FAULTLINE_ORACLE_HISTORIES:-3000} build/release/tests/oracle/oracle")
endforeach()
step(new-walk ${in_browser} COMMAND sh -c
  "FAULTLINE_E2E_SEED=\${FAULTLINE_E2E_SEED:-${new_seed}} npm --prefix tests/e2e run walk -- 4 8")
step(asan-oracle IDLE NEEDS asan-oracle-build COMMAND ${ctest} build/asan/tests/oracle)
step(plain-cmake ALONE NEEDS basic-packages npm COMMAND sh -c
  "cmake -B build/plain && cmake --build build/plain --parallel ${compilers} &&
   ctest --test-dir build/plain --output-on-failure -L contract")
pytest_steps(OPTIONS GROUP container STARTS release ALONE ENGINE NEEDS engine FILES integration/docker/test_container.py)
pytest_steps(OPTIONS GROUP compose-from-source STARTS release ALONE ENGINE NEEDS engine
  FILES integration/docker/test_compose_from_source.py)

# All other files. They come last, because a file gets the first step that names it.
set(tier release)
pytest_steps(OPTIONS GROUP integration STARTS release LOAD 100 NEEDS prometheus-3 FILES integration/monitoring/test_manual_configuration.py)
# The chaosd of each stack takes the nodes of every stack for its targets, so only one stack runs at a time.
pytest_steps(OPTIONS ${docker} AFTER tests/integration/docker/test_compose.py FILES integration/docker/test_compose_rebuilding.py)
# The longest files are named, so that they begin first.
pytest_steps(OPTIONS ${docker} FILES
  integration/docker/test_machines.py integration/docker/test_node_containers.py integration/docker/test_disk_throttle.py integration/docker/test_compose.py
  integration/docker/test_network_faults.py integration/docker/test_several_hosts.py integration/docker/test_*.py)
pytest_steps(OPTIONS ${on_release} FILES
  states contract/simulator kubernetes caddy integration/alerts/test_*.py integration/manual/test_*.py integration/scenarios/test_*.py
  integration/outages/test_*.py integration/maintenance/test_*.py integration/*/test_*.py integration/test_*.py)

set(tier on-request)
step(unit ALONE NEEDS packages COMMAND tools/testing/unit_tests)
step(changed-page LOAD 100 NEEDS npm COMMAND ${vitest} --changed)
step(tsan ALONE NEEDS tsan-build COMMAND ${ctest} build/tsan -L "unit|scenario")
step(podman STARTS release ${with_engine} COMMAND ${pytest} -m podman tests/integration/docker)
step(matrix STARTS release ${with_engine} COMMAND env FAULTLINE_MATRIX=all ${pytest} tests/integration/docker/test_crash_matrix.py)
step(states ALONE STARTS release NEEDS packages COMMAND env FAULTLINE_STATES=all ${pytest} tests/states)
step(installations ALONE STARTS release NEEDS packages COMMAND ${pytest} -m installation tests/integration/packaging)
step(pictures LOAD 120 STARTS release COMMAND npm --prefix tests/e2e run pictures)
step(fuzz-api STARTS release ${journey} COMMAND tools/testing/fuzz_api)
# New inputs and crashes stay in build/fuzz; copy the interesting ones into tests/fuzz/corpus.
foreach(name journal docker kubernetes body selector input relay)
  step(fuzz-${name} GROUP fuzz LOAD 100 NEEDS fuzz-build COMMAND sh -c "mkdir -p build/fuzz/corpus/${name} &&
    build/fuzz/bin/fuzz_${name} -max_total_time=\${FAULTLINE_FUZZ_SECONDS:-600} -max_len=4096 -timeout=10 -print_final_stats=1 \
      -artifact_prefix=build/fuzz/${name}- build/fuzz/corpus/${name} tests/fuzz/corpus/${name}")
endforeach()
