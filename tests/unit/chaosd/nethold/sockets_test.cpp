#include "chaosd/nethold/sockets.hpp"

#include <gtest/gtest.h>

namespace faultline::nethold {
namespace {

TEST(Sockets, AConnectionThatNoRuleRedirectedHasNoDestination) {
  boost::asio::io_context io;
  const tcp::acceptor listener{io, {boost::asio::ip::address_v4::loopback(), 0}};
  tcp::socket client{io};
  client.connect(listener.local_endpoint());
  EXPECT_FALSE(original_destination(client.native_handle(), {26257}).has_value());
}

}  // namespace
}  // namespace faultline::nethold
