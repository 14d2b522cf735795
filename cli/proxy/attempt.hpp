#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/proxy/proxy.hpp"

namespace faultline::cli::proxy {

/// The user's command, and those around it.
struct Commands {
  std::string url;  ///< As the user gave it. `before` and `check` get this one.
  std::vector<std::string> command;
  std::string before;  ///< For a shell; empty: there is none.
  std::string check;
  std::string rival;
  milliseconds timeout{0};      ///< For each command; 0: there is none.
  bool watches_server = false;  ///< The server is asked what it did during the command.
  bool uses_terminal = true;    ///< Otherwise their output is kept.
};

/// Says how one run of the commands has ended.
struct Attempt {
  std::optional<int> code;  ///< That of the check, or else of the command. Empty: cannot tell.
  int command_code = 0;
  std::string sentence;     ///< What the code rests on, or why there is none.
  std::string output = {};  ///< The end of what the others wrote, without passwords.
  std::string command_output = {};
  std::string last = {};  ///< Whose `output` it is, such as "--check".
  bool has_hung = false;  ///< The command has run into its timeout, and nothing else went wrong.
  std::string hint = {};  ///< Says that the command failed because it needs CockroachDB, if so.
  std::optional<ServerActivity> server = {};  ///< Known with `watches_server`, if the server says.
  ClientFault::Additions additions = {};

  [[nodiscard]] bool has_passed() const { return code == 0 && command_code == 0; }
};

/// Runs `before`, the command with the fault, and `check`; `rival` runs before each error 40001.
/// They end when `interrupt` is readable. A fault that keeps a log goes on doing so afterwards.
[[nodiscard]] Attempt attempt(Proxy& proxy, const Commands& commands,
                              const std::optional<ProxyFault>& fault, int interrupt);

}  // namespace faultline::cli::proxy
