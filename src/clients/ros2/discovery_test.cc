// SPDX-License-Identifier: Apache-2.0
#include "clients/ros2/discovery.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/env/memory_file_system.h"
#include "support/sim_time.h"

namespace braid::ros2 {
namespace {

constexpr const char* kMulticastOff = "<AllowMulticast>false</AllowMulticast>";
constexpr const char* kLoopbackInterface = R"(<NetworkInterface address="127.0.0.1"/>)";
constexpr const char* kMulticastOn = "<General><AllowMulticast>true</AllowMulticast></General>";

/// No test here starts a participant.
class Discovery : public testing::Test {
 protected:
  DdsConfiguration configured(const DiscoveryVariables& variables) {
    const auto configuration = dds_configuration(variables, env_);
    EXPECT_TRUE(configuration);
    return configuration ? *configuration : DdsConfiguration{};
  }
  bool has(const DiscoveryVariables& variables, std::string_view part) {
    return configured(variables).text.find(part) != std::string::npos;
  }
  /// The variable that is refused.
  std::string refused(const DiscoveryVariables& variables) {
    const auto configuration = dds_configuration(variables, env_);
    if (configuration || configuration.error().code() != ErrorCode::bad_request) return "";
    return *configuration.error().detail("variable");
  }

  env::MemoryFileSystem files_;
  env::ManualClock clock_;
  env::SeededRandom random_{1};
  env::ManualWorkers workers_{clock_};
  env::Env env_{files_, clock_, random_, workers_};
};

TEST_F(Discovery, NothingIsSetThenTheRangeIsTheSubnet) {
  EXPECT_EQ(configured({}).text, configured({.localhost_only = "0", .range = "SUBNET"}).text);
  EXPECT_FALSE(has({}, "AllowMulticast"));
  EXPECT_FALSE(has({}, "Interface"));
  EXPECT_FALSE(has({}, "Peer"));
  EXPECT_TRUE(has({}, "<ParticipantIndex>auto</ParticipantIndex>"));
  EXPECT_TRUE(configured({.cyclonedds_uri = "dds.xml"}).text.ends_with(",dds.xml"));
}

TEST_F(Discovery, StaticPeersThenTheyAreAddedToTheSubnetAndToLocalhost) {
  const std::string peers = R"(<Peer address="robot.example"/><Peer address="192.0.2.7"/></Peers>)";
  EXPECT_TRUE(has({.static_peers = "robot.example;192.0.2.7;"}, "<Peers>" + peers));
  const DiscoveryVariables local{.range = "LOCALHOST", .static_peers = "robot.example;192.0.2.7"};
  EXPECT_TRUE(has(local, R"(<Peers><Peer address="127.0.0.1"/>)" + peers));
  EXPECT_TRUE(has(local, kMulticastOff));
  EXPECT_EQ(configured(local).warning, "");
}

TEST_F(Discovery, OffThenNoParticipantSharesItsTag) {
  const DiscoveryVariables off{.range = "OFF", .static_peers = "robot.example"};
  EXPECT_TRUE(has(off, kMulticastOff));
  EXPECT_TRUE(has(off, "<Tag>"));
  EXPECT_FALSE(has(off, "Peer"));
  EXPECT_NE(configured(off).text, configured(off).text);
  EXPECT_NE(configured(off).warning, "");
}

TEST_F(Discovery, SystemDefaultThenNothingIsAdded) {
  const DdsConfiguration configuration =
      configured({.range = "SYSTEM_DEFAULT", .static_peers = "a", .cyclonedds_uri = "dds.xml"});
  EXPECT_EQ(configuration.text, "dds.xml");
  EXPECT_NE(configuration.warning, "");
}

TEST_F(Discovery, LocalhostOnlyThenItOverridesTheRangeAndThePeers) {
  EXPECT_TRUE(has({"1"}, kLoopbackInterface));
  EXPECT_TRUE(has({"1"}, kMulticastOff));
  EXPECT_EQ(configured({"1"}).warning, "");
  for (const char* const range : {"SUBNET", "LOCALHOST", "OFF", "SYSTEM_DEFAULT"}) {
    const DdsConfiguration configuration = configured({"1", range, "robot.example"});
    EXPECT_EQ(configuration.text, configured({"1"}).text);
    EXPECT_NE(configuration.warning, "");
  }
}

TEST_F(Discovery, ARestrictionThenItFollowsTheUri) {
  for (const DiscoveryVariables& variables : {DiscoveryVariables{"1", "", "", kMulticastOn},
                                              {"", "LOCALHOST", "", kMulticastOn},
                                              {"", "OFF", "", kMulticastOn}}) {
    EXPECT_TRUE(configured(variables).text.starts_with(kMulticastOn));
    EXPECT_TRUE(has(variables, kMulticastOff));
  }
}

TEST_F(Discovery, TheUriSelectsAnotherInterfaceThenLocalhostOnlyRefusesIt) {
  const std::string other =
      R"(<General><Interfaces><NetworkInterface name="eth0"/></Interfaces></General>)";
  ASSERT_TRUE(env::replace_file(files_, "/dds.xml", other));
  for (const std::string& uri : std::vector<std::string>{
           other, "file:///dds.xml", std::string(kMulticastOn) + ", /dds.xml", "/absent.xml",
           "<gen><int><net autodetermine='true'/></int></gen>",
           "<General><NetworkInterfaceAddress>lon0</NetworkInterfaceAddress></General>"})
    EXPECT_EQ(refused({"1", "", "", uri}), "CYCLONEDDS_URI") << uri;
  ASSERT_TRUE(env::replace_file(files_, "/dds.xml", "<!-- " + other + " -->"));
  EXPECT_TRUE(has({"1", "", "", "/dds.xml"}, kLoopbackInterface));
  EXPECT_FALSE(has({"1", "", "", "<Gen><Int><Net name='lo'/></Int></Gen>"}, kLoopbackInterface));
}

TEST_F(Discovery, AnUndefinedValueThenItIsRefused) {
  for (const char* const value : {"true", "2", " 1"})
    EXPECT_EQ(refused({.localhost_only = value}), "ROS_LOCALHOST_ONLY");
  for (const char* const value : {"localhost", "LOCAL", "1"})
    EXPECT_EQ(refused({.localhost_only = "1", .range = value}), "ROS_AUTOMATIC_DISCOVERY_RANGE");
  for (const char* const value : {"a,b", "a; b", "a\"/>", "${HOME}"})
    EXPECT_EQ(refused({.static_peers = value}), "ROS_STATIC_PEERS");
}

}  // namespace
}  // namespace braid::ros2
