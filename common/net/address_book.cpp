#include "common/net/address_book.hpp"

#include <algorithm>

#include <arpa/inet.h>
#include <netdb.h>
#include <sys/socket.h>

#include "common/base/text.hpp"
#include "common/net/names_file.hpp"

namespace faultline::net {

namespace {

constexpr std::ptrdiff_t kLookupsAtOnceMax = 8;

bool is_port(std::string_view text) { return parse_integer<std::uint16_t>(text).value_or(0) > 0; }

/// Numeric addresses, IPv4 first.
Result<AddressBook::Addresses> look_up(const std::string& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* list = nullptr;
  if (const int code = ::getaddrinfo(host.c_str(), nullptr, &hints, &list); code != 0) {
    // Also without /etc/hosts (RFC 6761).
    if (host == "localhost") return AddressBook::Addresses{"127.0.0.1"};
    return Error{ErrorCode::unavailable, ::gai_strerror(code)};
  }
  std::vector<std::string> v4;
  std::vector<std::string> v6;
  for (const addrinfo* item = list; item != nullptr; item = item->ai_next) {
    char text[NI_MAXHOST];
    if (::getnameinfo(item->ai_addr, item->ai_addrlen, text, sizeof text, nullptr, 0,
                      NI_NUMERICHOST) != 0) {
      continue;
    }
    (item->ai_family == AF_INET ? v4 : v6).emplace_back(text);
  }
  ::freeaddrinfo(list);
  v4.insert(v4.end(), v6.begin(), v6.end());
  if (v4.empty()) return Error{ErrorCode::unavailable, "the name has no address"};
  return v4;
}

}  // namespace

bool is_numeric(const std::string& host) {
  in6_addr buffer{};
  return ::inet_pton(AF_INET, host.c_str(), &buffer) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), &buffer) == 1;
}

bool Endpoint::is_loopback() const {
  return host == "localhost" || host == "::1" || (host.starts_with("127.") && is_numeric(host));
}

Result<Endpoint> parse_endpoint(std::string_view text) {
  constexpr std::string_view kUnix = "unix:";
  if (text.starts_with(kUnix)) {
    text.remove_prefix(kUnix.size());
    while (text.starts_with("//")) text.remove_prefix(1);
    if (!text.starts_with('/')) {
      return Error{ErrorCode::invalid,
                   "a unix socket needs an absolute path, such as unix:/run/x.sock"};
    }
    return Endpoint{{}, {}, std::string{text}};
  }
  const auto colon = text.rfind(':');
  const auto bad = [&] {
    return Error{ErrorCode::invalid,
                 "\"" + std::string{text} + "\" is not an address; use host:port"};
  };
  if (colon == std::string_view::npos || colon == 0) return bad();
  std::string_view host = text.substr(0, colon);
  const std::string_view port = text.substr(colon + 1);
  if (host.starts_with('[') && host.ends_with(']')) {
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    return bad();  // An IPv6 address without brackets: the port would be a guess.
  }
  if (host.empty() || !is_port(port) || host.find_first_of(" /@?") != std::string_view::npos) {
    return bad();
  }
  return Endpoint{std::string{host}, std::string{port}, {}};
}

AddressBook::AddressBook() : AddressBook(Options{look_up}) {}

AddressBook::~AddressBook() {
  // All at once, so that none begins a lookup while another is joined.
  for (auto& thread : threads_) thread.request_stop();
}

Result<AddressBook::Addresses> AddressBook::resolve(const std::string& host, Deadline deadline) {
  if (is_numeric(host)) return std::vector<std::string>{host};
  if (const auto address = address_in_names_file(host)) {
    if (!address->empty()) return std::vector<std::string>{*address};
    return Error{ErrorCode::unavailable, host + " has no address that can be reached from here"};
  }
  std::unique_lock lock(mutex_);
  const auto now = std::chrono::steady_clock::now();
  Entry& entry = entries_[host];
  entry.keep_until = now + options_.forget_after;
  if (entry.next_lookup <= now && !entry.is_being_looked_up) wake_a_thread(now);
  ++entry.callers_waiting;
  if (deadline > now) changed_.wait_until(lock, deadline, [&] { return entry.looked_up; });
  --entry.callers_waiting;
  if (!entry.looked_up) return Error{ErrorCode::timeout, "looking up " + host + " takes too long"};
  if (entry.addresses.empty()) {
    return Error{ErrorCode::unavailable, "cannot look up " + host + ": " + entry.error};
  }
  auto addresses = entry.addresses;
  for (const auto& address : entry.silent) {
    if (std::erase(addresses, address) > 0) addresses.push_back(address);
  }
  return addresses;
}

void AddressBook::try_last(const std::string& host, const std::string& address) {
  const std::lock_guard lock(mutex_);
  const auto name = entries_.find(host);
  if (name == entries_.end()) return;
  Entry& entry = name->second;
  std::erase_if(entry.silent, [&](const std::string& one) {
    return one == address || std::ranges::count(entry.addresses, one) == 0;
  });
  entry.silent.push_back(address);
}

void AddressBook::wake_a_thread(SteadyTime now) {
  changed_.notify_all();
  const auto is_due = [&](const auto& name) { return name.second.next_lookup <= now; };
  const auto threads = std::ssize(threads_);
  if (threads < kLookupsAtOnceMax && threads < std::ranges::count_if(entries_, is_due)) {
    threads_.emplace_back([this](const std::stop_token& stop) { run(stop); });
  }
}

AddressBook::Entries::iterator AddressBook::next_due() {
  const auto first = std::ranges::min_element(entries_, {}, [](const auto& name) {
    return name.second.is_being_looked_up ? SteadyTime::max() : name.second.next_lookup;
  });
  return first == entries_.end() || first->second.is_being_looked_up ? entries_.end() : first;
}

void AddressBook::store(Entries::iterator name, Result<Addresses> found) {
  const auto now = std::chrono::steady_clock::now();
  Entry& entry = name->second;
  entry.looked_up = true;
  entry.is_being_looked_up = false;
  entry.next_lookup = now + options_.refresh_every;
  if (found) {
    entry.addresses = std::move(found).value();
    entry.keep_until = now + options_.forget_after;
  } else {
    entry.error = found.error().message;
    if (now > entry.keep_until && entry.callers_waiting == 0) entries_.erase(name);
  }
  changed_.notify_all();
}

void AddressBook::run(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (!stop.stop_requested()) {
    const auto now = std::chrono::steady_clock::now();
    const auto due = next_due();
    const auto next =
        due == entries_.end() ? now + options_.refresh_every : due->second.next_lookup;
    if (next > now) {
      changed_.wait_until(lock, stop, next, [&] {
        const auto first = next_due();
        return first != entries_.end() && first->second.next_lookup < next;
      });
      continue;
    }
    due->second.is_being_looked_up = true;  // So no other thread erases it.
    lock.unlock();  // The lookup may take long; the book stays readable meanwhile.
    auto found = options_.look_up(due->first);
    lock.lock();
    store(due, std::move(found));
  }
}

}  // namespace faultline::net
