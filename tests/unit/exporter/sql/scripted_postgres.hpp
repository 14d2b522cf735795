#pragma once

#include <array>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/descriptor.hpp"
#include "tests/unit/exporter/sql/fake_postgres.hpp"

namespace faultline::test {

/// Serves one PostgreSQL connection. It reports a version, as libpqxx requires, and replies to each
/// message with the next of `answers`. It hangs up after the last answer.
class ScriptedPostgres {
 public:
  explicit ScriptedPostgres(std::vector<std::string> answers)
      : answers_(std::move(answers)), thread_([this] { serve(); }) {}
  ~ScriptedPostgres() { socket_.end(); }

  [[nodiscard]] const LoopbackSocket& socket() const { return socket_; }
  [[nodiscard]] std::string address() const { return "127.0.0.1:" + socket_.port(); }
  /// Waits for the end of the script, and returns all that the client sent after the login.
  [[nodiscard]] std::string heard() {
    thread_.join();
    return heard_;
  }

  static std::string complete() { return FakePostgres::message('C', std::string{"OK"} + '\0'); }
  static std::string ready() { return FakePostgres::message('Z', "I"); }
  static std::string error(const std::string& sqlstate, const std::string& text = "no") {
    using namespace std::string_literals;
    return FakePostgres::message('E', "SERROR\0C"s + sqlstate + "\0M"s + text + "\0\0"s);
  }

 private:
  void serve() {
    using namespace std::string_literals;
    const Descriptor peer{socket_.accept()};
    const auto reply = [&](const std::string& answer) {
      std::array<char, 4096> bytes{};
      const auto size = ::recv(peer.get(), bytes.data(), bytes.size(), 0);
      ::send(peer.get(), answer.data(), answer.size(), MSG_NOSIGNAL);
      return std::string(bytes.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
    };
    reply(FakePostgres::message('R', "\0\0\0\0"s) +
          FakePostgres::message('S', "server_version\0"s + "13.0.0\0"s) +
          FakePostgres::message('K', "pid.key.") + ready());
    for (const auto& answer : answers_) heard_ += reply(answer);
  }

  LoopbackSocket socket_;
  const std::vector<std::string> answers_;
  std::string heard_;
  std::jthread thread_;
};

}  // namespace faultline::test
