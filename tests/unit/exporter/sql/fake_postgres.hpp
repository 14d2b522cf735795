#pragma once

#include <cstdint>
#include <string>
#include <thread>

#include "tests/unit/common/net/loopback_socket.hpp"

namespace faultline::test {

/// A fake PostgreSQL server: it accepts every login, and answers a statement with the messages of
/// `answer` again and again until the client hangs up.
class FakePostgres {
 public:
  explicit FakePostgres(std::string answer) : answer_(std::move(answer)) {
    thread_ = std::thread([this] { serve(); });
  }
  ~FakePostgres() {
    socket_.end();
    thread_.join();
  }
  FakePostgres(const FakePostgres&) = delete;
  FakePostgres& operator=(const FakePostgres&) = delete;

  [[nodiscard]] std::string address() const { return "127.0.0.1:" + socket_.port(); }

  /// A message of the protocol: its type, its length, its body.
  static std::string message(char type, const std::string& body) {
    return type + number(static_cast<std::uint32_t>(body.size() + 4), 4) + body;
  }
  /// The description of a row with one column of text.
  static std::string row_description() {
    const std::string column = std::string{"c\0", 2} + number(0, 4) + number(0, 2) + number(25, 4) +
                               number(0xffff, 2) + number(0xffffffff, 4) + number(0, 2);
    return message('T', number(1, 2) + column);
  }
  static std::string row(const std::string& text) {
    return message('D', number(1, 2) + number(static_cast<std::uint32_t>(text.size()), 4) + text);
  }

 private:
  static std::string number(std::uint32_t value, int bytes) {
    std::string text;
    for (int i = bytes - 1; i >= 0; --i) text += static_cast<char>(value >> (8 * i) & 0xffU);
    return text;
  }

  void serve() {
    for (int peer; (peer = socket_.accept()) >= 0;) {
      char buffer[4096];
      ::recv(peer, buffer, sizeof buffer, 0);
      const std::string welcome = message('R', number(0, 4)) + message('Z', "I");
      ::send(peer, welcome.data(), welcome.size(), MSG_NOSIGNAL);
      if (::recv(peer, buffer, sizeof buffer, 0) > 0) {
        const auto head = row_description();
        ::send(peer, head.data(), head.size(), MSG_NOSIGNAL);
        while (::send(peer, answer_.data(), answer_.size(), MSG_NOSIGNAL) > 0) {
        }
      }
      ::close(peer);
    }
  }

  const std::string answer_;
  LoopbackSocket socket_;
  std::thread thread_;
};

}  // namespace faultline::test
