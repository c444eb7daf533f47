// SPDX-License-Identifier: Apache-2.0
// A DDS reader that uses the topic and type names of ROS 2.
// Layer: ros2. Threads: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::ros2 {

inline constexpr const char* kStringType = "std_msgs/msg/String";

struct SubscriptionOptions {
  std::string topic;
  std::string type = kStringType;
  std::uint32_t domain_id = 0;
  bool is_best_effort = false;
  bool is_transient_local = false;
  std::int32_t queue_size = 10'000;
};

struct Message {
  /// A string may be invalid UTF-8.
  Value data;
  /// Set by the publisher, and the same in each delivery.
  std::int64_t source_time_ns = 0;
};

std::vector<std::string> supported_types();

class Subscription {
 public:
  /// `configuration`: DdsConfiguration::text.
  static Result<std::unique_ptr<Subscription>> open(const SubscriptionOptions& options,
                                                    const std::string& configuration);
  virtual ~Subscription() = default;
  virtual Result<std::optional<Message>> take(int wait_ms) = 0;
  /// Whether a publisher with an incompatible QoS has appeared since the last call.
  virtual bool saw_incompatible_publisher() = 0;
};

}  // namespace braid::ros2
