#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

// People type URLs with characters that RFC 3986 wants escaped, such as [ and |. These functions
// accept them, as curl does. A % that is not followed by two hexadecimal digits gives nullopt.

namespace faultline {

/// Says what a + stands for. Forms and the queries of HTTP write a space so.
enum class Plus { plus, space };

/// Encodes one part of a URL.
[[nodiscard]] std::string percent_encoded(std::string_view text);

/// Decodes one part of a URL.
[[nodiscard]] std::optional<std::string> percent_decoded(std::string_view text,
                                                         Plus plus = Plus::plus);

/// Holds one decoded parameter of a query.
struct QueryItem {
  std::string name;
  std::string value;
  bool has_value = true;  ///< False if there is no = after the name.
};

/// Returns the parameters in the part of a URL after "?", in order.
[[nodiscard]] std::optional<std::vector<QueryItem>> parse_query(std::string_view text,
                                                                Plus plus = Plus::space);

/// Holds the parts of http[s]://[USER[:PASSWORD]@]HOST[:PORT][REST].
struct HttpUrl {
  bool is_https = false;
  std::string user;
  std::string password;
  std::string host;      ///< With the port, if the URL has one.
  std::string endpoint;  ///< Always with a port.
  std::string rest;      ///< The path, the query and the fragment, as they were written.
};

/// Does not check the host and the port, which net::parse_endpoint does.
[[nodiscard]] std::optional<HttpUrl> parse_http_url(std::string_view text);

}  // namespace faultline
