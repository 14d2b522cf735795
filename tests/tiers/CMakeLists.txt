# The steps of the three tiers, which tools/test hands to CTest. steps.cmake explains the options.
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
# These two steps of the quick tier fill every core, and would never find room among a hundred small steps. So those wait for them.
set(after_quick AFTER ctest page)
set(integration LOAD 2 NEEDS conda-tools ${after_quick})
set(on_release GROUP integration STARTS release ${integration})
# The Docker Engine needs the processor itself, so only steps of the lowest priority may fill every core beside its tests.
set(with_engine LOAD 3 ENGINE NEEDS engine ${after_quick} AFTER asan plain-cmake)
set(docker GROUP docker STARTS release ${with_engine})

# These steps run when another one needs them.
set(tier preparation)
step(basic-packages COMMAND tools/install_deps demo basic)
step(packages AFTER basic-packages COMMAND tools/install_deps build test)
step(npm NEEDS basic-packages AFTER packages COMMAND tools/build page npm e2e)
step(conda-tools IF "command -v micromamba || ! echo micromamba is not installed" COMMAND tools/testing/conda_tools)
step(demo-build COMPUTES NEEDS basic-packages AFTER packages COMMAND tools/build demo)
compile_step(helper-build demo "nethold chaosd_crashing" NEEDS ctest-build)
compile_step(oracle-build demo oracle NEEDS ctest-build AFTER helper-build ctest)
# It turns the tests on for the oracle, because configuring the folder later would disturb the tests that install from it. So would
# packages that `engine` installs later.
step(release-build COMPUTES IDLE LOAD 3 NEEDS packages npm AFTER demo-build ctest engine
  COMMAND sh -c "cmake --preset release ${with_tests} && tools/build programs")
step(fresh-oracle-build COMPUTES IDLE NEEDS release-build COMMAND cmake --build build/release --parallel ${compilers} --target oracle)
step(engine ENGINE NEEDS packages COMMAND tools/engine/base_image)
step(engine-stop COMMAND tools/engine/dockerd stop build/docker)
set_tests_properties(engine-stop PROPERTIES FIXTURES_CLEANUP engine)

set(tier quick)
compile_step(ctest-build demo quick_tests NEEDS demo-build npm)
step(e2e-main GROUP e2e STARTS demo LOAD 3 COMMAND env "FAULTLINE_E2E_JOURNEYS=node is killed|browser reported" ${browser})
step(ctest COMPUTES LOAD 9 NEEDS ctest-build COMMAND ${ctest} build/demo -L ${units})
step(page LOAD 4 NEEDS npm AFTER ctest-build COMMAND ${vitest})

# Each area has one journey with the real programs here, and the oracle tests its rules in virtual time. The longest come first.
set(tier submission)
step(e2e-quorum GROUP e2e STARTS demo LOAD 3 AFTER e2e-main
  COMMAND env "FAULTLINE_E2E_JOURNEYS=healthy cluster|loss of quorum|browser reported" ${browser})
pytest_steps(OPTIONS GROUP journeys STARTS demo LOAD 3 FILES
  integration/cli/test_demo.py integration/cli/test_cli.py integration/outages/test_quorum_loss.py integration/cli/test_up.py)
# A browser takes more than a core, so two at once would starve the programs that they watch.
step(e2e-lesson GROUP e2e STARTS demo LOAD 3 ${after_quick} AFTER e2e-quorum COMMAND npm --prefix tests/e2e run lesson)
step(e2e-walk GROUP e2e STARTS demo LOAD 3 ${after_quick} AFTER e2e-lesson COMMAND npm --prefix tests/e2e run walk)
set(in_docker GROUP areas STARTS demo ${with_engine} NEEDS helper-build)
set(area GROUP areas STARTS demo ${integration})
area_step(compose integration/docker/test_compose.py OPTIONS ${in_docker} ONLY "two_of_three_cards or another_user or container_of_chaosd")
area_step(up-containers integration/docker/test_up_containers.py OPTIONS ${in_docker} ONLY "consent or one_command")
area_step(alert-drills integration/alerts/test_alert_drill.py OPTIONS ${area} ONLY "a_starter_rule")
area_step(rolling-restart integration/maintenance/test_rolling_restart.py OPTIONS ${area})
area_step(scenarios integration/scenarios/test_steps.py OPTIONS ${area})
area_step(reports integration/reports/test_reports.py OPTIONS ${area})
area_step(docker-runtime integration/docker/test_docker_runtime.py OPTIONS ${in_docker})
area_step(machines integration/docker/test_machines.py OPTIONS ${in_docker} AFTER oracle-build ONLY "cut_off and (kill or isolate)")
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
# It installs from the folder in which the other steps compile.
area_step(packaging integration/packaging/test_install.py integration/packaging/test_compose_file.py
  OPTIONS ${area} NEEDS helper-build AFTER oracle-build)
step(contracts LOAD 3 NEEDS ctest-build ${after_quick} COMMAND ${ctest} build/demo/tests -LE "${units}|^oracle$")
step(alerts IDLE NEEDS packages AFTER demo-build COMMAND tools/checks/check_alerts)
step(oracle IDLE NEEDS oracle-build COMMAND ${ctest} build/demo/tests/oracle --parallel 1)
step(rules-together COMPUTES IDLE NEEDS packages npm conda-tools AFTER oracle-build COMMAND tools/lint --together)
step(gcc-syntax COMPUTES IDLE NEEDS packages AFTER oracle-build COMMAND tools/checks/check_gcc)

# This tier runs every other file of tests, on the programs of a release.
set(tier release)
step(e2e-rest GROUP e2e STARTS demo LOAD 3 ${after_quick} AFTER e2e-main e2e-walk
  COMMAND env "FAULTLINE_E2E_JOURNEYS=^(?!.*(${main_in_browser}))" ${browser})
step(e2e-main-button GROUP e2e STARTS demo LOAD 3 ${after_quick} AFTER e2e-rest COMMAND npm --prefix tests/e2e run main-button)
step(e2e-long-walk GROUP e2e STARTS demo LOAD 3 ${after_quick} AFTER e2e-main-button COMMAND bash -c
  "FAULTLINE_E2E_SEED=\${FAULTLINE_E2E_SEED:-$SRANDOM} npm --prefix tests/e2e run walk -- 4 8")
step(e2e-saved-scenario GROUP e2e STARTS demo LOAD 3 COMMAND npm --prefix tests/e2e run saved-scenario)
compile_step(asan-build asan tests NEEDS packages npm AFTER release-build)
step(asan COMPUTES LOAD 9 NEEDS asan-build COMMAND ${ctest} build/asan -LE oracle)
step(asan-oracle IDLE NEEDS asan-build COMMAND ${ctest} build/asan/tests/oracle --parallel 1)
# A sweep exits with 1 by right, so a sanitizer's finding gets another code.
foreach(preset asan tsan)
  compile_step(${preset}-proxy-build ${preset} "faultline crdbsim faultline-exporter faultline-chaosd"
    NEEDS packages AFTER release-build)
  step(${preset}-proxy GROUP sanitized-proxy STARTS release LOAD 4 NEEDS ${preset}-proxy-build
    COMMAND env FAULTLINE_BUILD=${root}/build/${preset} ASAN_OPTIONS=exitcode=66 UBSAN_OPTIONS=exitcode=66 ${pytest} tests/integration/proxy)
endforeach()
# The oracle has one thread, so its tests are shared among four processes.
foreach(shard 0 1 2 3)
  step(fresh-oracle-${shard} GROUP fresh-oracle IDLE NEEDS fresh-oracle-build
    COMMAND env GTEST_TOTAL_SHARDS=4 GTEST_SHARD_INDEX=${shard} FAULTLINE_ORACLE_HISTORIES=3000 bash -c
    "FAULTLINE_ORACLE_SEED=\${FAULTLINE_ORACLE_SEED:-$SRANDOM} build/release/tests/oracle/oracle")
endforeach()
step(rules COMPUTES IDLE NEEDS packages npm AFTER conda-tools release-build COMMAND tools/lint)
step(plain-cmake COMPUTES LOAD 9 NEEDS basic-packages npm COMMAND sh -c
  "cmake -B build/plain && cmake --build build/plain --parallel ${compilers} &&
   ctest --test-dir build/plain --output-on-failure -L contract")
foreach(share 1 2 3 4)
  step(crash-matrix-${share} ${docker}
    COMMAND env FAULTLINE_MATRIX=sample FAULTLINE_MATRIX_SHARE=${share}/4 ${pytest} tests/integration/docker/test_crash_matrix.py)
endforeach()
pytest_steps(OPTIONS STARTS release COMPUTES LOAD 11 ENGINE NEEDS engine FILES integration/docker/test_container.py)
pytest_steps(OPTIONS GROUP compose-from-source STARTS release COMPUTES LOAD 11 ENGINE NEEDS engine
  FILES integration/docker/test_compose_from_source.py)
# It breaks the helper's image on purpose, so no other test may use the Engine meanwhile.
pytest_steps(OPTIONS GROUP docker STARTS release LOAD 11 ENGINE NEEDS engine FILES integration/docker/test_package_unit.py)
# Its cgroup comes before other programs, so only steps without deadlines run meanwhile.
step(pods STARTS release COMPUTES LOAD 12 ENGINE NEEDS engine conda-tools IF "tools/kubernetes check"
  COMMAND setpriv --pdeathsig TERM tools/kubernetes test tests/pods)
step(tools COMPUTES IDLE NEEDS packages npm AFTER release-build COMMAND ${pytest} tests/tools)
# The chaosd of each stack takes the nodes of every stack for its targets, so only one stack runs at a time.
pytest_steps(OPTIONS ${docker} AFTER tests/integration/docker/test_compose.py FILES integration/docker/test_compose_rebuilding.py)
# The longest files are named, so that they begin first.
pytest_steps(OPTIONS ${docker} FILES
  integration/docker/test_machines.py integration/docker/test_node_containers.py integration/docker/test_disk_throttle.py integration/docker/test_compose.py
  integration/docker/test_network_faults.py integration/docker/test_several_hosts.py integration/docker/test_*.py)
# These may call Ninja in the folder in which the oracle compiles.
pytest_steps(OPTIONS ${on_release} AFTER fresh-oracle-build FILES integration/packaging/test_*.py)
pytest_steps(OPTIONS ${on_release} FILES
  states contract/simulator kubernetes caddy integration/alerts/test_*.py integration/manual/test_*.py integration/scenarios/test_*.py
  integration/outages/test_*.py integration/maintenance/test_*.py integration/*/test_*.py integration/test_*.py)

set(tier on-request)
step(unit NEEDS packages COMMAND tools/testing/unit_tests)
step(changed-page NEEDS npm COMMAND ${vitest} --changed)
compile_step(tsan-build tsan tests NEEDS packages)
step(tsan NEEDS tsan-build COMMAND ${ctest} build/tsan -L "unit|scenario")
step(podman STARTS release ENGINE NEEDS engine COMMAND ${pytest} -m podman tests/integration/docker)
step(matrix STARTS release ENGINE NEEDS engine COMMAND env FAULTLINE_MATRIX=all ${pytest} tests/integration/docker/test_crash_matrix.py)
step(states STARTS release NEEDS packages COMMAND env FAULTLINE_STATES=all ${pytest} tests/states)
step(installations STARTS release NEEDS packages COMMAND ${pytest} -m installation tests/integration/packaging)
step(pictures STARTS release COMMAND npm --prefix tests/e2e run pictures)
step(fuzz-api STARTS release COMMAND tools/testing/fuzz_api)
compile_step(fuzz-build fuzz fuzzers NEEDS packages)
# New inputs and crashes stay in build/fuzz; copy the interesting ones into tests/fuzz/corpus.
foreach(name journal docker kubernetes body selector input relay)
  step(fuzz-${name} GROUP fuzz COMPUTES NEEDS fuzz-build COMMAND sh -c "mkdir -p build/fuzz/corpus/${name} &&
    build/fuzz/bin/fuzz_${name} -max_total_time=\${FAULTLINE_FUZZ_SECONDS:-600} -max_len=4096 -timeout=10 -print_final_stats=1 \
      -artifact_prefix=build/fuzz/${name}- build/fuzz/corpus/${name} tests/fuzz/corpus/${name}")
endforeach()
