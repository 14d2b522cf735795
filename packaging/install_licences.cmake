# Installs our licence in `licence_dir`, and those of the code that is part of the programs and the page.
cmake_path(ABSOLUTE_PATH licence_dir BASE_DIRECTORY "${CMAKE_INSTALL_PREFIX}/")
file(INSTALL "${source_dir}/LICENSE" DESTINATION "${licence_dir}")
set(copyright "${licence_dir}/copyright")
execute_process(COMMAND "${source_dir}/tools/bundle" licences programs page
  OUTPUT_FILE "$ENV{DESTDIR}${copyright}" RESULT_VARIABLE failed)
if(failed)
  # They are read from Debian's packages. On another distribution you can still install for yourself.
  file(REMOVE "$ENV{DESTDIR}${copyright}")
  message(WARNING "The licences of the libraries were not found. Add them before you pass this installation on.")
else()
  list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${copyright}")
endif()
