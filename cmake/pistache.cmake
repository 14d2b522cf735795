# Pistache's async.h names a member that does not exist, in a template that is never used. Compilers from Clang 19 and GCC 15 on
# refuse that, and so does clang-tidy whatever the compiler is. All get a copy of the header with the right name.
find_file(PISTACHE_ASYNC_H pistache/async.h HINTS ${PISTACHE_INCLUDE_DIRS} REQUIRED)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PISTACHE_ASYNC_H})
file(READ ${PISTACHE_ASYNC_H} header)
string(REGEX REPLACE "this->chain_(;[ \n]*core->state = State::Fulfilled;[ \n]*for \\(const auto& req : chainCore)" "chainCore\\1"
  header "${header}")
# C++23 deprecates std::aligned_storage, and Clang says so even in a system header.
string(PREPEND header "#pragma GCC diagnostic push\n#pragma GCC diagnostic ignored \"-Wdeprecated-declarations\"\n")
string(APPEND header "#pragma GCC diagnostic pop\n")
set(corrected ${PROJECT_BINARY_DIR}/corrected/pistache/async.h)
file(WRITE ${corrected}.new "${header}")
file(COPY_FILE ${corrected}.new ${corrected} ONLY_IF_DIFFERENT)
set_property(TARGET PkgConfig::PISTACHE PROPERTY INTERFACE_INCLUDE_DIRECTORIES ${PROJECT_BINARY_DIR}/corrected ${PISTACHE_INCLUDE_DIRS})
