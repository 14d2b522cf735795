// Since C++20 a program compiles std::string itself instead of calling libstdc++. As a part of the
// optimised library, this gives the rest of the simulator a fast one (cmake/compile_time.cmake).
#include <string>

template class std::basic_string<char>;  // NOLINT(bugprone-std-namespace-modification)
