#include "common/input/secret.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <format>
#include <map>
#include <mutex>
#include <string_view>
#include <system_error>
#include <utility>

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/files.hpp"
#include "common/base/log.hpp"
#include "common/base/renewed.hpp"
#include "common/base/text.hpp"
#include "common/base/utf8.hpp"
#include "common/input/text.hpp"

namespace faultline {

Result<Secret> input::read_secret(const std::string& path, SecretKind kind) {
  const auto text = read_text_file(path);
  if (!text) return text.error();
  const auto lines = split(*text, '\n');
  const auto has_text = [](std::string_view line) { return !without_blanks_after(line).empty(); };
  const auto first = std::ranges::find_if(lines, has_text);
  if (first == lines.end()) {
    return Error{ErrorCode::invalid, "is empty; use a file that contains the secret"};
  }
  if (kind == SecretKind::token && words_in(*first).size() != 1) {
    return Error{ErrorCode::invalid, "must have the token and nothing else in its first line"};
  }
  if (const auto more = std::find_if(std::next(first), lines.end(), has_text);
      more != lines.end()) {
    make_logger("files").warn("the secret is the first line; another is not used",
                              {{"path", path}, {"line", more - lines.begin() + 1}});
  }
  auto secret = kind == SecretKind::token ? words_in(*first).front() : without_blanks_after(*first);
  // Text that was copied from a web page may begin with a zero-width space.
  if (secret.starts_with("\u200B")) secret.remove_prefix(std::string_view{"\u200B"}.size());
  return Secret{std::string{secret}};
}

Result<RenewedSecret> RenewedSecret::from_file(const std::string& flag, const std::string& path) {
  const auto kind =
      flag.ends_with("token-file") ? input::SecretKind::token : input::SecretKind::password;
  auto value = Renewed<Secret>::create({path}, [flag, path, kind]() -> Result<Secret> {
    auto read = input::read_secret(path, kind);
    if (read) return read;
    return Error{ErrorCode::invalid, "--" + flag + ": " + path + " " + read.error().message,
                 "--" + flag};
  });
  if (!value) return value.error();
  RenewedSecret secret;
  secret.value_ = std::move(value).value();
  return secret;
}

}  // namespace faultline

namespace faultline::input {

Result<std::string> keep_if_pipe(const std::string& path) {
  std::error_code ignored;
  if (!std::filesystem::is_fifo(path, ignored)) return path;
  static std::mutex mutex;
  static std::map<std::string, std::string> copies;
  const std::scoped_lock lock{mutex};
  if (copies.contains(path)) return copies.at(path);
  const auto text = read_text_file(path);
  if (!text) return text.error();
  Descriptor copy{::memfd_create("secret", MFD_CLOEXEC)};
  // libpq refuses a key that other users may read.
  if (!copy || ::fchmod(copy.get(), 0600) != 0 || !write_all(copy, *text)) return unreadable(errno);
  return copies[path] = std::format("/proc/{}/fd/{}", ::getpid(), copy.release());
}

std::string pem_problem(const std::string& path, const std::string& reported) {
  std::error_code no_regular_file;
  if (std::filesystem::file_size(path, no_regular_file) > kFileBytesMax) return reported;
  const auto bytes = read_file(path);
  if (!bytes) return reported;
  if (!bytes->contains("-----BEGIN "))
    return reported + (valid_utf8(*bytes) == *bytes ? "" : ", and it is not UTF-8 text");
  if (!bytes->contains("\n") && bytes->contains("\r")) return "its lines end in CR, not in LF";
  if (bytes->contains("\xC2\xA0")) return "it has no-break spaces";
  return reported;
}

}  // namespace faultline::input
