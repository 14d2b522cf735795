# What `cmake --install` puts under its prefix, and the Debian packages of it: `cpack --config build/release/CPackConfig.cmake`,
# or `make release` for all artefacts. debian/complete adds what only packages have.

include(GNUInstallDirs)
set(data ${CMAKE_INSTALL_DATADIR}/faultline)
set(helpers lib/faultline-chaosd)  # Not LIBDIR, which may name an architecture: the unit has this path.

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_VENDOR Faultline)
set(CPACK_PACKAGE_CONTACT "Faultline maintainers <maintainers@users.noreply.github.com>")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_SOURCE_DIR}/debian/complete.cmake)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_GROUPING IGNORE)
set(CPACK_COMPONENTS_ALL)
set(CPACK_DEBIAN_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PACKAGE_PRIORITY optional)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
execute_process(COMMAND dpkg --print-architecture OUTPUT_VARIABLE architecture OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)

# A program of a package takes GCC's libraries from a folder of that package. No other installation has that folder.
function(_find_libraries_in target folder)
  set_target_properties(${target} PROPERTIES INSTALL_RPATH $ORIGIN/${folder}/gcc BUILD_WITH_INSTALL_RPATH ON)
endfunction()

# _package(component NAME name SUMMARY text TEXT text [ARCHITECTURE all] [TARGET target] [DEPENDS ...] [RECOMMENDS ...] [SUGGESTS ...])
# A service is what has a unit: it also gets /etc/default/NAME, a user and the scripts of debian/.
macro(_package component)
  cmake_parse_arguments(ARG "" "NAME;SUMMARY;TEXT;ARCHITECTURE;TARGET;DEPENDS;RECOMMENDS;SUGGESTS" "" ${ARGN})
  string(TOUPPER ${component} id)
  list(APPEND CPACK_COMPONENTS_ALL ${component})
  if(NOT ARG_ARCHITECTURE)
    set(ARG_ARCHITECTURE ${architecture})
  endif()
  set(CPACK_DEBIAN_${id}_PACKAGE_NAME ${ARG_NAME})
  set(CPACK_DEBIAN_${id}_PACKAGE_ARCHITECTURE ${ARG_ARCHITECTURE})
  # With hyphens, so that faultline-*.deb is all of them.
  set(CPACK_DEBIAN_${id}_FILE_NAME ${ARG_NAME}-${PROJECT_VERSION}-${ARG_ARCHITECTURE}.deb)
  string(REGEX REPLACE "\n +" "\n" ARG_TEXT "${ARG_TEXT}")
  set(CPACK_DEBIAN_${id}_DESCRIPTION "${ARG_SUMMARY}\n${ARG_TEXT}")
  set(CPACK_DEBIAN_${id}_PACKAGE_DEPENDS "${ARG_DEPENDS}")
  set(CPACK_DEBIAN_${id}_PACKAGE_RECOMMENDS "${ARG_RECOMMENDS}")
  set(CPACK_DEBIAN_${id}_PACKAGE_SUGGESTS "${ARG_SUGGESTS}")
  if(ARG_TARGET)
    _find_libraries_in(${ARG_TARGET} ../lib/${ARG_NAME})
    install(TARGETS ${ARG_TARGET} COMPONENT ${component})
    install(CODE "
      set(program \"$<TARGET_FILE:${ARG_TARGET}>\")
      set(man_dir \"${CMAKE_INSTALL_MANDIR}\")
      set(data_dir \"${CMAKE_INSTALL_DATADIR}\")
      include(\"${CMAKE_CURRENT_SOURCE_DIR}/manuals.cmake\")" COMPONENT ${component})
  endif()
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/systemd/${ARG_NAME}.service)
    set(SERVICE ${ARG_NAME})
    foreach(script postinst prerm postrm conffiles)
      configure_file(debian/${script}.in ${ARG_NAME}/${script} @ONLY)
      file(CHMOD ${CMAKE_CURRENT_BINARY_DIR}/${ARG_NAME}/${script}
        PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
      list(APPEND CPACK_DEBIAN_${id}_PACKAGE_CONTROL_EXTRA ${CMAKE_CURRENT_BINARY_DIR}/${ARG_NAME}/${script})
    endforeach()
  endif()
endmacro()

_package(cli NAME faultline TARGET cli DEPENDS ca-certificates
  RECOMMENDS "faultline-exporter, faultline-chaosd, faultline-page, faultline-simulator"
  SUMMARY "command line for CockroachDB resilience tests"
  TEXT "faultline says whether a CockroachDB node can be stopped, injects faults
    through faultline-chaosd, and runs scenarios that prove what a cluster
    survives. Its commands demo and up start the recommended packages' programs.")
install(DIRECTORY ${PROJECT_SOURCE_DIR}/scenarios DESTINATION ${data} COMPONENT cli FILES_MATCHING PATTERN *.yaml)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/examples DESTINATION ${data} COMPONENT cli USE_SOURCE_PERMISSIONS
  FILES_MATCHING PATTERN *.yaml PATTERN *.sql PATTERN *.sh PATTERN *.py PATTERN __pycache__ EXCLUDE)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/schema DESTINATION ${data} COMPONENT cli
  FILES_MATCHING PATTERN *.json PATTERN *.yaml PATTERN fixtures EXCLUDE)
install(FILES ${PROJECT_SOURCE_DIR}/prometheus/rules/demo.rules.yml DESTINATION ${data} COMPONENT cli)
install(FILES ${PROJECT_SOURCE_DIR}/compose/tutorial.yml DESTINATION ${data}/compose COMPONENT cli)
# After the files that the manual links to.
install(CODE "
  set(source_dir \"${PROJECT_SOURCE_DIR}\")
  set(work_dir \"${CMAKE_CURRENT_BINARY_DIR}\")
  set(doc_dir \"${CMAKE_INSTALL_DOCDIR}\")
  set(data_dir \"${data}\")
  include(\"${CMAKE_CURRENT_SOURCE_DIR}/install_docs.cmake\")" COMPONENT cli)

_package(exporter NAME faultline-exporter TARGET exporter DEPENDS "adduser, ca-certificates"
  SUMMARY "Prometheus exporter for the health of CockroachDB clusters"
  TEXT "It shows which nodes are up, which ranges have lost their quorum, and which
    nodes can be stopped. By default it only reads.")
install(FILES ${PROJECT_SOURCE_DIR}/prometheus/rules/faultline.rules.yml ${PROJECT_SOURCE_DIR}/prometheus/rules/cockroachdb.rules.yml
  ${PROJECT_SOURCE_DIR}/prometheus/rules/survival.rules.yml
  ${PROJECT_SOURCE_DIR}/prometheus/alertmanager.yml DESTINATION ${data}/prometheus COMPONENT exporter)
install(FILES ${PROJECT_SOURCE_DIR}/grafana/dashboards/faultline.json DESTINATION ${data}/grafana COMPONENT exporter)

_package(chaosd NAME faultline-chaosd TARGET chaosd DEPENDS "adduser, ca-certificates" RECOMMENDS faultline-exporter
  SUGGESTS "docker.io | docker-ce, docker-cli | docker-ce-cli"
  SUMMARY "injects faults into CockroachDB nodes and reverts them"
  TEXT "It stops, pauses, isolates and slows down nodes in containers that have
    opted in. Every fault ends by itself. Do not start it where an outage is not
    acceptable.")
_find_libraries_in(nethold ../faultline-chaosd)
install(TARGETS nethold DESTINATION ${helpers} COMPONENT chaosd)
install(PROGRAMS debian/helper_image DESTINATION ${helpers} COMPONENT chaosd)
# Where `faultline` looks for the helper.
file(CREATE_LINK ../../${helpers}/faultline-nethold ${CMAKE_CURRENT_BINARY_DIR}/faultline-nethold SYMBOLIC)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/faultline-nethold DESTINATION libexec/faultline COMPONENT chaosd)

_package(page NAME faultline-page ARCHITECTURE all DEPENDS "adduser, caddy" RECOMMENDS faultline-exporter
  SUMMARY "web page of Faultline"
  TEXT "It shows a CockroachDB cluster live, with its faults and their effects on
    one time axis. It is served by Caddy, together with faultline-exporter and
    faultline-chaosd.")
install(DIRECTORY ${PROJECT_SOURCE_DIR}/dashboard/dist/ DESTINATION ${data}/page COMPONENT page)
install(FILES ${PROJECT_SOURCE_DIR}/Caddyfile DESTINATION ${data} COMPONENT page)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs/runbooks DESTINATION ${data} COMPONENT page)

if(TARGET crdbsim)
  _package(simulator NAME faultline-simulator
    SUMMARY "simulated CockroachDB node for the demo of Faultline"
    TEXT "crdbsim answers like a node of CockroachDB, and loses and regains quorum
      like one. It is not a database. faultline demo starts a cluster of it.")
  _find_libraries_in(crdbsim ../lib/faultline-simulator)
  install(TARGETS crdbsim COMPONENT simulator)
endif()

# In no package, because each has a copyright file of its own (debian/complete).
install(CODE "
  set(source_dir \"${PROJECT_SOURCE_DIR}\")
  set(licence_dir \"${data}/licences\")
  include(\"${CMAKE_CURRENT_SOURCE_DIR}/install_licences.cmake\")" COMPONENT licences)

include(CPack)
