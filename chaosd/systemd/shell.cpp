#include "chaosd/systemd/shell.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <format>

#include "common/base/printable.hpp"
#include "common/base/shell_word.hpp"
#include "common/base/spawn.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos::systemd {

namespace {

using namespace std::chrono_literals;

constexpr auto kSilenceLimit = 30s;  // The script gives each of its commands 15 s.
constexpr auto kRetryAfter = 1s;
constexpr auto kRetryAfterRefusal = 60s;  // Many refused logins could get this machine banned.
constexpr std::size_t kReplyBytesMax = 1U << 20U;

bool is_refusal(std::string_view text) {
  return text.contains("Permission denied") || text.contains("sudo");
}

}  // namespace

Reply Reply::of(std::string_view text) {
  Reply reply;
  for (const auto line : split(text, '\n')) {
    const auto equals = line.find('=');
    if (equals != std::string_view::npos)
      reply.lines.emplace_back(line.substr(0, equals), line.substr(equals + 1));
  }
  return reply;
}

std::vector<std::string> Reply::all(std::string_view name) const {
  std::vector<std::string> values;
  for (const auto& [key, value] : lines) {
    if (key == name) values.push_back(value);
  }
  return values;
}

std::string Reply::operator[](std::string_view name) const {
  const auto found = std::ranges::find(lines, name, &decltype(lines)::value_type::first);
  return found == lines.end() ? "" : found->second;
}

std::int64_t Reply::number(std::string_view name) const {
  return parse_integer((*this)[name]).value_or(0);
}

std::vector<std::string> shell_command(const std::string& destination) {
  const std::string as_root =
      "[ `id -u` = 0 ] && exec bash --norc -s; exec sudo -n -- bash --norc -s";
  if (destination.empty()) return {"sh", "-c", as_root};
  // These come before ~/.ssh/config. Nobody could answer a prompt, and no agent or port is shared.
  return {"ssh",
          "-Tax",
          "-oBatchMode=yes",
          "-oStrictHostKeyChecking=yes",
          "-oClearAllForwardings=yes",
          "-oControlMaster=no",
          "-oRemoteCommand=none",
          "-oConnectTimeout=10",
          "-oServerAliveInterval=3",
          "-oServerAliveCountMax=3",
          "--",
          destination,
          "sh -c " + shell_word(as_root)};
}

std::string explain_refusal(const std::string& destination, std::string_view printed) {
  std::string last = "the connection was closed";
  for (auto line : split(printed, '\n')) {
    while (line.ends_with('\r') || line.ends_with('.')) line.remove_suffix(1);
    if (!line.empty()) last = printable(line.substr(0, 200));
  }
  if (last.contains("Host key verification failed")) {
    return std::format("its host key is unknown or has changed; check it with `ssh {}`",
                       destination);
  }
  if (last.contains("sudo")) {
    return std::format(
        "Faultline needs root there ({}); let the user run `sudo bash` without a password", last);
  }
  if (!last.contains("Permission denied")) return last;
  return std::format("{}; `ssh {}` must work without a prompt, so add its key to ssh-agent", last,
                     destination);
}

Result<Reply> Shell::call(const std::vector<std::string>& words, Deadline deadline) {
  const std::unique_lock lock{mutex_, deadline};
  if (!lock) return Error{ErrorCode::timeout, "it does not respond"};
  // An idle shell says nothing, so this one has ended.
  pollfd idle{socket_.get(), POLLIN, 0};
  if (!awaited_since_ && ::poll(&idle, 1, 0) > 0) close();
  if (!socket_) {
    if (failure_ && std::chrono::steady_clock::now() < retry_at_) return *failure_;
    if (auto opened = open(); !opened) return opened.error();
  }
  if (awaited_since_) {
    if (auto earlier = receive(deadline); !earlier) return earlier;
  }
  std::string line = std::format("call {}", ++calls_);
  for (const auto& word : words) line += " " + shell_word(word);
  if (auto sent = send(line + "\n"); !sent) return sent.error();
  return receive(deadline);
}

void Shell::forget_failure() {
  if (const std::unique_lock lock{mutex_, std::try_to_lock}) failure_.reset();
}

Status Shell::open() {
  calls_ = 0;
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return lose(std::strerror(errno));
  socket_ = Descriptor{ends[0]};
  const Descriptor theirs{ends[1]};
  const auto command = shell_command(destination_);
  // In its own session it survives the Ctrl-C after which chaosd reverts its faults.
  const Spawned spawned = spawn_program({.argv = ExecList{command},
                                         .group = SpawnRequest::Group::own_session,
                                         .default_signals = {SIGPIPE},
                                         .unblocks_signals = true,
                                         .input = theirs.get(),
                                         .output = theirs.get(),
                                         .errors = theirs.get(),
                                         .closes_other_files = true});
  child_ = spawned.pid;
  if (spawned.error != 0)
    return lose(std::format("cannot run {}: {}", command.front(), std::strerror(spawned.error)));
  // If it has ended already, receive() finds out why.
  (void)send(std::string{machine_script()} + "printf '\\nend=0\\n'\n");
  return kDone;
}

void Shell::close() {
  socket_.reset();
  // A local sudo cannot be killed. It ends with its input.
  if (child_ > 0) ::waitpid(child_, nullptr, ::kill(child_, SIGKILL) == 0 ? 0 : WNOHANG);
  child_ = 0;
  received_.clear();
  awaited_since_.reset();
}

Error Shell::lose(const std::string& why) {
  Error error{ErrorCode::unavailable, why};
  failure_.reset();
  if (calls_ == 0) failure_ = error;
  retry_at_ =
      std::chrono::steady_clock::now() + (is_refusal(why) ? kRetryAfterRefusal : kRetryAfter);
  close();
  return error;
}

Status Shell::send(std::string_view text) {
  awaited_since_ = std::chrono::steady_clock::now();
  // The socket is empty, and holds far more than the script.
  const auto sent = ::send(socket_.get(), text.data(), text.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  if (sent == std::ssize(text)) return kDone;
  return Error{ErrorCode::unavailable, "the connection was closed"};
}

Result<Reply> Shell::receive(Deadline deadline) {
  const auto give_up_at = awaited_since_.value_or(SteadyTime{}) + kSilenceLimit;
  const auto end = std::format("\nend={}\n", calls_);
  while (!received_.contains(end)) {
    pollfd wait{socket_.get(), POLLIN, 0};
    if (::poll(&wait, 1, poll_ms(std::min<Deadline>(deadline, give_up_at))) <= 0) {
      const auto now = std::chrono::steady_clock::now();
      if (now >= give_up_at) return lose("it does not respond");
      if (now >= deadline) return Error{ErrorCode::timeout, "it does not respond"};
      continue;
    }
    std::array<char, 8192> bytes{};
    const auto count = ::read(socket_.get(), bytes.data(), bytes.size());
    if (count <= 0)
      return lose(explain_refusal(destination_, calls_ == 0 ? received_ : std::string{}));
    received_.append(bytes.data(), static_cast<std::size_t>(count));
    if (received_.size() > kReplyBytesMax) return lose("its reply is larger than 1 MiB");
  }
  awaited_since_.reset();
  return Reply::of(std::exchange(received_, {}));
}

}  // namespace faultline::chaos::systemd
