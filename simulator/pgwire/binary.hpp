#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "simulator/sql/catalog.hpp"

namespace faultline::sim::pgwire {

/// Returns the type that stands for a parameter which the client has declared with this id.
/// It is `unknown` if the client leaves the choice to the server. Throws 0A000.
[[nodiscard]] sql::Type parameter_type(std::uint32_t oid);

/// Returns the value of a parameter in the protocol's text format. Throws 22P02 or 22007.
[[nodiscard]] sql::Value from_text_format(std::string_view text, std::uint32_t oid);
/// Returns the value of a parameter in the protocol's binary format. Throws 22P03.
[[nodiscard]] sql::Value from_binary(std::string_view bytes, std::uint32_t oid);

/// Returns a cell that is not NULL in the protocol's binary format.
[[nodiscard]] std::string to_binary(const sql::Value& value, sql::Type type);

}  // namespace faultline::sim::pgwire
