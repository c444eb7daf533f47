// SPDX-License-Identifier: Apache-2.0
// The configuration of Cyclone DDS that ROS 2's discovery variables stand for.
// Layer: ros2. Threads: any.
#pragma once

#include <string>

#include "base/env/env.h"
#include "braid/result.h"

namespace braid::ros2 {

/// An empty value is the same as an unset one.
struct DiscoveryVariables {
  std::string localhost_only = {};
  std::string range = {};
  std::string static_peers = {};
  std::string cyclonedds_uri = {};

  static DiscoveryVariables from_environment();
};

struct DdsConfiguration {
  /// For dds_create_domain(). It includes CYCLONEDDS_URI.
  std::string text;
  /// Names a variable that another one leaves without effect; empty if there is none.
  std::string warning = {};
};

/// `bad_request` {variable} for a value that ROS 2 does not define, and if CYCLONEDDS_URI selects a
/// network interface that ROS_LOCALHOST_ONLY forbids. It may read the files of CYCLONEDDS_URI.
Result<DdsConfiguration> dds_configuration(const DiscoveryVariables& variables, env::Env& env);

}  // namespace braid::ros2
