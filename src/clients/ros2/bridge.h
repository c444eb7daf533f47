// SPDX-License-Identifier: Apache-2.0
// Sends the messages of a topic to a stored query, one at a time and in order.
// Layer: ros2. Threads: one.
#pragma once

#include <string>

#include "clients/ros2/request.h"
#include "clients/ros2/subscription.h"

namespace braid::ros2 {

struct BridgeOptions {
  std::string graph_url;
  SubscriptionOptions subscription;
  RequestOptions request;
  bool stops_on_refusal = false;
};

/// Runs until a stop signal or an error. Prints one JSON line for each message that it received.
Status run_bridge(const BridgeOptions& options);

}  // namespace braid::ros2
