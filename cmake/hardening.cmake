# Optimised builds get the flags of Debian's `hardening=+all`, because chaosd holds the Docker socket and both daemons read from
# the network. tests/integration/packaging/test_hardening.py checks the shipped programs.
if(NOT CMAKE_BUILD_TYPE MATCHES "Rel" OR FAULTLINE_SANITIZE)
  return()
endif()

add_compile_options(-fPIE -fstack-protector-strong -fstack-clash-protection -Wformat -Werror=format-security)
add_link_options(-pie LINKER:-z,relro,-z,now,-z,noexecstack)
if(NOT CMAKE_CXX_FLAGS MATCHES "_FORTIFY_SOURCE")  # A packager's own level wins.
  add_compile_options(-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
endif()
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_compile_options(-fcf-protection)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  add_compile_options(-mbranch-protection=standard)
endif()
