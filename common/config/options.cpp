#include "common/config/options.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <limits>
#include <ranges>
#include <set>

#include <CLI/CLI.hpp>

#include "common/base/duration_text.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"
#include "common/config/man_page.hpp"
#include "common/input/text.hpp"
#include "common/net/address_book.hpp"
#include "common/net/allowed_host.hpp"

namespace faultline::config {

namespace {

struct Entry {
  std::string flag;
  CLI::Option* option = nullptr;
  /// Takes the given texts; returns the rest of the error when they are invalid.
  std::function<std::string(const std::vector<std::string>&)> take;
};

std::vector<std::string> split_commas(const std::string& text) {
  const auto items = split(text, ',');
  return {items.begin(), items.end()};
}

std::string quoted(const std::string& text) { return "\"" + without_secrets(text) + "\""; }

std::optional<bool> read_bool(const std::string& given) {
  const auto text = lower(given);
  if (text == "true" || text == "1" || text == "yes" || text == "on") return true;
  if (text == "false" || text == "0" || text == "no" || text == "off") return false;
  return std::nullopt;
}

std::string strip_prefix(const std::string& text, std::initializer_list<std::string_view> any_of) {
  for (const auto prefix : any_of) {
    if (text.starts_with(prefix)) return text.substr(prefix.size());
  }
  return text;
}

constexpr std::array<std::pair<std::string_view, unsigned>, 3> kUnits{
    {{"GiB", 30U}, {"MiB", 20U}, {"KiB", 10U}}};

std::string bytes_text(std::size_t bytes) {
  for (const auto& [unit, shift] : kUnits) {
    if (bytes % (std::size_t{1} << shift) == 0) {
      return std::to_string(bytes >> shift) + std::string{unit};
    }
  }
  return std::to_string(bytes);
}

Result<std::size_t> parse_bytes(std::string_view text) {
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  for (const auto& [unit, shift] : kUnits) {
    const bool fits = number <= std::numeric_limits<std::size_t>::max() >> shift;
    if (error == std::errc{} && text == unit && fits) return number << shift;
  }
  return Error{ErrorCode::invalid, "use a size with its unit, such as 512MiB"};
}

}  // namespace

struct Options::Impl {
  Impl(std::string name, std::string purpose) : program(std::move(name)), app(purpose, program) {
    app.set_help_flag("-h,--help", "Print this and exit");
    // CLI11 takes a description without a variable only as a named constant.
    const std::string help = "Print the version and exit";
    version = app.add_flag("--version", help);
    const std::string manual_help = "Print the man page and exit; read it with `man -l -`";
    manual = app.add_flag("--help-man", manual_help);
  }

  CLI::Option* add_option(const std::string& flag, const std::string& help,
                          const std::string& fallback) {
    const std::string text = help + " [" + environment_name(flag) + "]";
    auto* option = app.add_option("--" + flag, text);
    option->type_name("VALUE");
    if (!fallback.empty()) option->default_str(fallback);
    return option;
  }

  /// One value, the last one given. `take` returns what is expected when the text is invalid.
  void add_value(const std::string& flag, const std::string& help, const std::string& fallback,
                 std::function<std::string(const std::string&)> take) {
    auto* option = add_option(flag, help, fallback);
    option->expected(1)->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
    entries.push_back({flag, option, [take](const std::vector<std::string>& texts) {
                         const auto wrong = take(texts.back());
                         return wrong.empty() ? wrong : quoted(texts.back()) + "; " + wrong;
                       }});
  }

  /// A value from `least` to `most`, which `parse` reads and `show` writes.
  template <class T, class Parse, class Show>
  void add_amount(const std::string& flag, T& value, const std::string& help, T least, T most,
                  Parse parse, Show show) {
    add_value(flag, help, show(value), [=, &value](const std::string& text) -> std::string {
      const auto read = parse(text);
      if (!read) return read.error().message;
      if (*read < least || *read > most) return "use " + show(least) + " to " + show(most);
      value = *read;
      return "";
    });
  }

  /// Returns whether the variable of `flag` has a secret for an address that a flag overrules. The
  /// secret was given with the address in the variable beside it, and must go to no other.
  [[nodiscard]] bool is_overruled_secret(const std::string& flag,
                                         const Environment& environment) const {
    if (!is_secret_file(flag)) return false;
    const auto server = flag.substr(0, flag.find('.'));
    const auto addresses = server == "cockroach" ? std::vector<std::string>{"cockroach.sql", "url"}
                                                 : std::vector{server + ".address"};
    std::string in_flags;
    std::string in_variable;
    for (const auto& address : addresses) {
      const auto* option = app.get_option_no_throw("--" + address);
      if (option == nullptr) continue;
      for (const auto& text : option->results()) add_item(in_flags, ",", text);
      if (in_variable.empty()) in_variable = environment(environment_name(address)).value_or("");
    }
    return !in_flags.empty() && !in_variable.empty() && in_flags != in_variable;
  }

  std::string program;
  CLI::App app;
  CLI::Option* version = nullptr;
  CLI::Option* manual = nullptr;
  std::vector<Entry> entries;
  std::set<std::string, std::less<>> given;
};

Options::Options(std::string program, std::string purpose)
    : impl_(std::make_unique<Impl>(std::move(program), std::move(purpose))) {}
Options::~Options() = default;

void Options::add(const std::string& flag, std::string& value, const std::string& help,
                  Check check) {
  impl_->add_value(flag, help, value, [&value, check](const std::string& text) {
    auto wrong = check ? check(text) : std::string{};
    if (wrong.empty()) value = text;
    return wrong;
  });
}

void Options::add_choice(const std::string& flag, std::string& value, const std::string& help,
                         std::vector<std::string> words) {
  impl_->add_value(flag, help, value, [&value, check = is_one_of(std::move(words))](auto text) {
    auto wrong = check(lower(text));
    if (wrong.empty()) value = lower(text);
    return wrong;
  });
}

void Options::add_address(const std::string& flag, std::string& value, const std::string& help,
                          const std::string& example) {
  impl_->add_value(flag, help, value, [&value, example](const std::string& text) -> std::string {
    auto address = strip_prefix(text, {"http://"});
    if (address.size() < text.size() && address.ends_with('/')) address.pop_back();
    if (!address.empty() && !net::parse_endpoint(address)) {
      return "use host:port or http://host:port, such as " + example;
    }
    value = address;
    return "";
  });
}

void Options::add_number(const std::string& flag, std::int64_t& value, const std::string& help,
                         std::int64_t least, std::int64_t most) {
  impl_->add_value(flag, help, std::to_string(value),
                   [&value, least, most](const std::string& text) -> std::string {
                     const auto read = parse_integer(text);
                     if (!read || *read < least || *read > most) {
                       return "use a number from " + std::to_string(least) + " to " +
                              std::to_string(most);
                     }
                     value = *read;
                     return "";
                   });
}

void Options::add_list(const std::string& flag, std::vector<std::string>& values,
                       const std::string& help, Check check) {
  add_list(flag, values, help, std::move(check), split_commas);
}

void Options::add_list(const std::string& flag, std::vector<std::string>& values,
                       const std::string& help, Check check, Split split) {
  std::string fallback;
  for (const auto& value : values) add_item(fallback, ",", value);
  auto* option = impl_->add_option(flag, help + "; repeatable or a comma list", fallback);
  option->expected(1)->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  const auto take = [&values, check, split](const std::vector<std::string>& texts) {
    std::vector<std::string> items;
    for (const auto& text : texts) {
      for (const auto& written : split(text)) {
        const std::string item{input::without_blanks_around(written)};
        if (item.empty()) continue;
        const auto wrong = check ? check(item) : "";
        // Of a password with a comma, an item has only a part, which does not look like one.
        if (!wrong.empty())
          return quoted(without_secrets(text) == text ? item : text) + "; " + wrong;
        items.push_back(item);
      }
    }
    values = std::move(items);
    return std::string{};
  };
  impl_->entries.push_back({flag, option, take});
}

void Options::add_switch(const std::string& flag, bool& value, const std::string& help) {
  const std::string text =
      help + (value ? " (default on)" : " (default off)") + " [" + environment_name(flag) + "]";
  auto* option = impl_->app.add_flag("--" + flag + ",!--no-" + flag, text);
  impl_->entries.push_back({flag, option, [&value](const std::vector<std::string>& texts) {
                              const auto read = read_bool(texts.back());
                              if (!read) return quoted(texts.back()) + "; use true or false";
                              value = *read;
                              return std::string{};
                            }});
}

void Options::add_duration(const std::string& flag, milliseconds& value, const std::string& help,
                           milliseconds least, milliseconds most) {
  impl_->add_amount(
      flag, value, help, least, most, parse_duration,
      +[](milliseconds time) { return duration_text(time, DurationForm::flag); });
}

void Options::add_bytes(const std::string& flag, std::size_t& value, const std::string& help,
                        std::size_t least, std::size_t most) {
  impl_->add_amount(flag, value, help, least, most, parse_bytes, bytes_text);
}

Outcome Options::read(const std::vector<std::string>& arguments, const Environment& environment) {
  const auto complain = [&](const std::string& sentence) {
    return Outcome{2, impl_->program + ": " + sentence + "\n", sentence};
  };
  try {
    impl_->app.parse(words_for_parser(arguments));
  } catch (const CLI::CallForHelp&) {
    return {0, impl_->app.help()};
  } catch (const CLI::ExtrasError&) {
    const auto left = impl_->app.remaining();
    return complain("unknown flag " + (left.empty() ? std::string{} : without_secrets(left[0])) +
                    "; --help lists all flags");
  } catch (const CLI::ParseError& error) {
    return complain(without_secrets(error.what()) + "; see --help");
  }
  if (impl_->version->count() > 0) {
    return {0, impl_->program + " " + std::string{program_version()} + "\n"};
  }
  if (impl_->manual->count() > 0) {
    return {0, troff_head(impl_->program, impl_->app.get_description(), program_version()) +
                   ".SH OPTIONS\n" + troff_options(impl_->app)};
  }
  for (const auto& entry : impl_->entries) {
    std::string given_by = "--" + entry.flag;
    std::vector<std::string> texts = entry.option->results();
    if (texts.empty()) {
      const auto name = environment_name(entry.flag);
      const auto text = environment(name);
      if (!text || text->empty() || impl_->is_overruled_secret(entry.flag, environment)) continue;
      texts = {*text};
      given_by = name + " (for --" + entry.flag + ")";
    }
    impl_->given.insert(entry.flag);
    if (const auto wrong = entry.take(texts); !wrong.empty()) {
      return complain(given_by + " is " + wrong);
    }
  }
  return {};
}

std::string Options::help_of(std::string_view flag) const {
  return impl_->app.get_option("--" + std::string{flag})->get_description();
}

bool Options::given(std::string_view flag) const { return impl_->given.contains(flag); }

bool Options::given_as_flag(std::string_view flag) const {
  return impl_->app.get_option("--" + std::string{flag})->count() > 0;
}

std::optional<int> Options::parse(int argc, const char* const* argv) {
  const auto outcome =
      read({argv + 1, argv + argc}, [](const std::string& name) -> std::optional<std::string> {
        const char* value = std::getenv(name.c_str());
        return value == nullptr ? std::nullopt : std::optional<std::string>{value};
      });
  if (outcome.exit_code == 0) {
    print_out(outcome.text);
    return finish_output(0);
  }
  if (outcome.exit_code) std::fputs(outcome.text.c_str(), stderr);
  return outcome.exit_code;
}

std::string Options::environment_name(std::string_view flag) {
  if (flag == "url") return "COCKROACH_URL";
  std::string name = "FAULTLINE_";
  for (const char c : flag) {
    name +=
        c == '.' || c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  }
  return name;
}

std::vector<std::string> words_for_parser(const std::vector<std::string>& arguments) {
  std::vector<std::string> words;
  for (const auto& word : arguments | std::views::reverse) {
    const bool has_empty_value = word.starts_with("--") && word.find('=') == word.size() - 1;
    if (has_empty_value) words.emplace_back();
    words.push_back(word.substr(0, word.size() - (has_empty_value ? 1 : 0)));
  }
  return words;
}

bool is_secret_file(std::string_view flag) {
  return flag.ends_with("password-file") || flag.ends_with("token-file") ||
         flag.ends_with("headers-file");
}

Check is_endpoint(std::string example) {
  return [example = std::move(example)](const std::string& text) -> std::string {
    return net::parse_endpoint(text) ? "" : "use host:port, such as " + example;
  };
}

Check is_origin() {
  return [](const std::string& text) -> std::string {
    // Anything after the port would silently never match.
    const auto host = strip_prefix(text, {"http://", "https://"});
    const bool has_port = net::without_port(host).size() < host.size();
    const bool good = host.size() < text.size() && !host.empty() &&
                      host.find_first_of("/?#@* ,") == std::string::npos &&
                      (!has_port || net::parse_endpoint(host));
    return good ? "" : "use scheme://host[:port] without a path, such as https://faultline.example";
  };
}

Check is_host(std::string example) {
  return [example = std::move(example)](const std::string& text) -> std::string {
    const bool good = !text.empty() && text.find_first_of("/ *") == std::string::npos;
    return good ? "" : "use host or host:port, such as " + example;
  };
}

Check is_one_of(std::vector<std::string> words) {
  return [words = std::move(words)](const std::string& text) -> std::string {
    if (std::find(words.begin(), words.end(), text) != words.end()) return "";
    return "use " + listed(words, " or ");
  };
}

Check is_http_path() {
  return [](const std::string& text) -> std::string {
    return text.starts_with('/') ? "" : "use a path that begins with /, such as /metrics";
  };
}

Check is_readable_file() {
  return [](const std::string& text) -> std::string {
    std::error_code ignored;
    if (std::filesystem::is_fifo(text, ignored)) return "use a file, because a pipe is read once";
    const bool file = std::filesystem::is_regular_file(text, ignored);
    return file && std::ifstream{text}.good() ? "" : "use a file that exists and can be read";
  };
}

Check is_directory() {
  return [](const std::string& text) -> std::string {
    std::error_code ignored;
    return std::filesystem::is_directory(text, ignored) ? "" : "use a directory that exists";
  };
}

Result<milliseconds> parse_duration(std::string_view text) {
  using Unit = std::pair<std::string_view, double>;
  constexpr std::array kInMs{Unit{"ms", 1}, Unit{"s", 1e3}, Unit{"m", 6e4}, Unit{"h", 3.6e6}};
  constexpr double kMost = 3.2e12;  // A century.
  const Error wrong{ErrorCode::invalid,
                    "use a duration with its unit, such as 250ms, 30s, 5m or 1h30m"};
  double total = 0;
  if (text.empty()) return wrong;
  while (!text.empty()) {
    double number = 0;
    const auto [end, error] =
        std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    const auto unit = std::find_if(kInMs.begin(), kInMs.end(),
                                   [&](const Unit& one) { return text.starts_with(one.first); });
    if (error != std::errc{} || unit == kInMs.end()) return wrong;
    text.remove_prefix(unit->first.size());
    total += number * unit->second;
    if (!(number >= 0 && total <= kMost)) return wrong;  // Also of no number.
  }
  return milliseconds{std::llround(total)};
}

}  // namespace faultline::config
