#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::config {

/// Empty if the text is valid, else what is expected: the end of a sentence, such as
/// "use host:port, such as 127.0.0.1:26257".
using Check = std::function<std::string(const std::string&)>;

/// host:port, with an example that suits the flag.
[[nodiscard]] Check is_endpoint(std::string example);
/// What a browser sends as Origin: scheme://host[:port].
[[nodiscard]] Check is_origin();
/// host or host:port, as in a Host header.
[[nodiscard]] Check is_host(std::string example);
/// One of these words.
[[nodiscard]] Check is_one_of(std::vector<std::string> words);
/// Begins with a slash.
[[nodiscard]] Check is_http_path();
/// A regular file that can be read now. A secret's file needs no check, and may be a pipe.
[[nodiscard]] Check is_readable_file();
/// A directory that exists.
[[nodiscard]] Check is_directory();

/// "30s", "1.5s", "1h30m", "250ms"; a number without a unit is an error.
[[nodiscard]] Result<milliseconds> parse_duration(std::string_view text);

/// Returns the arguments last first, as CLI11 takes them. "--flag=" becomes "--flag" and "",
/// because CLI11 would take the next argument for its value.
[[nodiscard]] std::vector<std::string> words_for_parser(const std::vector<std::string>& arguments);

/// Returns whether the flag names a file whose content is sent to a server as a secret.
[[nodiscard]] bool is_secret_file(std::string_view flag);

/// What main does after reading its flags.
struct Outcome {
  std::optional<int> exit_code;  ///< Empty: go on.
  std::string text;              ///< For stdout when the code is 0 (help, version), else stderr.
  std::string error = {};        ///< What is wrong, without the name of the program; else empty.
};

/// The flags of one program: flag, else FAULTLINE_<FLAG> from the environment, else
/// the value that the variable already has. A wrong value is exit code 2 and one
/// error that names the flag and what is expected. Variables outlive this.
///
///   Options options{"faultline-chaosd", "Breaks nodes on purpose and undoes it."};
///   options.add_address("exporter.address", config.exporter, "The exporter", "127.0.0.1:8095");
///   options.add_switch("collector.gossip", config.gossip, "Read gossip");
///   if (const auto code = options.parse(argc, argv)) return *code;
class Options {
 public:
  Options(std::string program, std::string purpose);
  ~Options();
  Options(const Options&) = delete;
  Options& operator=(const Options&) = delete;

  // Names are without dashes, as "web.listen-address". An empty value is checked
  // only if it was given.
  void add(const std::string& flag, std::string& value, const std::string& help, Check check = {});
  /// One of `words`, in any letter case.
  void add_choice(const std::string& flag, std::string& value, const std::string& help,
                  std::vector<std::string> words);
  /// host:port of an HTTP service, which may be given as http://host:port/.
  void add_address(const std::string& flag, std::string& value, const std::string& help,
                   const std::string& example);
  /// Repeatable, and each one may be a comma list. Giving any replaces the default.
  void add_list(const std::string& flag, std::vector<std::string>& values, const std::string& help,
                Check check = {});
  /// The same with another rule than "at every comma" for what is one item.
  using Split = std::function<std::vector<std::string>(const std::string&)>;
  void add_list(const std::string& flag, std::vector<std::string>& values, const std::string& help,
                Check check, Split split);
  /// --flag and --no-flag; in the environment true or false.
  void add_switch(const std::string& flag, bool& value, const std::string& help);
  void add_duration(const std::string& flag, milliseconds& value, const std::string& help,
                    milliseconds least, milliseconds most);

  /// A whole number.
  void add_number(const std::string& flag, std::int64_t& value, const std::string& help,
                  std::int64_t least, std::int64_t most);

  /// "512MiB"; units are KiB, MiB and GiB.
  void add_bytes(const std::string& flag, std::size_t& value, const std::string& help,
                 std::size_t least, std::size_t most);

  /// What --help says of a flag, with its variable.
  [[nodiscard]] std::string help_of(std::string_view flag) const;

  /// Whether the flag or its variable was given to the last `read` or `parse`.
  [[nodiscard]] bool given(std::string_view flag) const;

  /// The same, on the command line: then it wins over a variable of another flag that contradicts.
  [[nodiscard]] bool given_as_flag(std::string_view flag) const;

  /// Reads, checks, and prints help, version or the complaint. Empty: go on.
  [[nodiscard]] std::optional<int> parse(int argc, const char* const* argv);

  /// The same without printing, and with the environment passed in, for tests.
  using Environment = std::function<std::optional<std::string>(const std::string& name)>;
  [[nodiscard]] Outcome read(const std::vector<std::string>& arguments,
                             const Environment& environment);

  /// FAULTLINE_WEB_LISTEN_ADDRESS for web.listen-address. That of --url is `cockroach`'s own.
  [[nodiscard]] static std::string environment_name(std::string_view flag);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

/// Of CMakeLists.txt, such as "0.1.0": what --version prints after the program's name.
[[nodiscard]] std::string_view program_version();

}  // namespace faultline::config
