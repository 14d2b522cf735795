#include "common/pgwire/client_fault.hpp"

#include <gtest/gtest.h>

namespace faultline {
namespace {

TEST(ClientFault, OneSeedGivesTheSameHits) {
  const auto hits_with = [](std::uint32_t seed) {
    ClientFault fault{{.percent = 50, .seed = seed}};
    std::string hits;
    while (hits.size() < 64) hits += fault.offer("") ? 'x' : '.';
    return hits;
  };
  EXPECT_EQ(hits_with(1), hits_with(1));
  EXPECT_NE(hits_with(1), hits_with(2));
}

TEST(ClientFault, AQuietClientIsIdleUntilItConnectsAgain) {
  ClientFault fault{{}};
  fault.note_hit({"psql", std::chrono::minutes{1}});
  fault.note_login("shop");
  EXPECT_EQ(fault.hits(), (ClientHits{.connections = 1, .idle = 1, .applications = {"psql"}}));
  fault.note_login("psql");
  EXPECT_EQ(fault.hits(), (ClientHits{.connections = 1, .applications = {"psql"}}));
}

TEST(ClientFault, WhatMayBeOurOwnCountsOnlyOnceAnApplicationClaimsIt) {
  ClientFault fault{{}};
  for (int i = 0; i < 3; ++i) fault.note_hit({std::nullopt, {}, "10.0.0.1"});
  fault.doubt("10.0.0.1");
  fault.note_login("shop", "10.0.0.2");
  EXPECT_EQ(fault.hits(), (ClientHits{.unread = 3}));
  for (int i = 0; i < 3; ++i) fault.note_login("shop", "10.0.0.1");
  EXPECT_EQ(fault.hits(), (ClientHits{.connections = 1, .unread = 2, .applications = {"shop"}}));
}

}  // namespace
}  // namespace faultline
