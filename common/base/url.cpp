#include "common/base/url.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <boost/url/url.hpp>

namespace faultline {

namespace urls = boost::urls;

std::string percent_encoded(std::string_view text) {
  return urls::encode(text, urls::unreserved_chars - '~');  // A shell would expand a tilde.
}

std::optional<std::string> percent_decoded(std::string_view text, Plus plus) {
  const auto checked = urls::make_pct_string_view(text);
  if (!checked) return std::nullopt;
  return checked->decode({plus == Plus::space});
}

std::optional<std::vector<QueryItem>> parse_query(std::string_view text, Plus plus) {
  if (!urls::make_pct_string_view(text)) return std::nullopt;
  urls::url url;
  url.set_encoded_query(text);  // The setter escapes what the parser would refuse.
  std::vector<QueryItem> items;
  for (const auto& item : url.params({plus == Plus::space})) {
    if (!item.key.empty() || item.has_value)
      items.push_back({item.key, item.value, item.has_value});
  }
  return items;
}

std::optional<HttpUrl> parse_http_url(std::string_view text) {
  const bool is_https = text.starts_with("https://");
  if (!is_https && !text.starts_with("http://")) return std::nullopt;
  text.remove_prefix(text.find('/') + 2);
  const auto authority = text.substr(0, text.find_first_of("/?#"));
  const auto host_at = authority.rfind('@') + 1;
  const auto login = authority.substr(0, host_at == 0 ? 0 : host_at - 1);
  if (!urls::make_pct_string_view(login)) return std::nullopt;
  urls::url url;
  url.set_encoded_userinfo(login);
  // Boost 1.81 refuses a name that begins like an address, such as 10.0.0.1.nip.io.
  const std::string host{authority.substr(host_at)};
  const bool has_port = host.find(':', host.rfind(']') + 1) != std::string::npos;
  const auto endpoint = has_port ? host : host + (is_https ? ":443" : ":80");
  const std::string rest{text.substr(authority.size())};
  return HttpUrl{is_https, url.user(), url.password(), host, endpoint, rest};
}

}  // namespace faultline
