// A program compiles these templates itself, and without optimisation they take a quarter of its
// time. This file is optimised and linked first, so the linker takes its copies of their functions
// (cmake/compile_time.cmake).
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.hpp"

// NOLINTBEGIN(bugprone-std-namespace-modification)
template class std::basic_string<char>;
template class std::basic_string_view<char>;
template class std::vector<std::string>;
template class std::vector<faultline::NodeId>;
template class std::set<faultline::NodeId>;
// NOLINTEND(bugprone-std-namespace-modification)
