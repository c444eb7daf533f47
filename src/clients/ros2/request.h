// SPDX-License-Identifier: Apache-2.0
// Converts a message to the body and the idempotency key of a request.
// Layer: ros2. Threads: pure; any thread.
#pragma once

#include <string>

#include "clients/ros2/subscription.h"

namespace braid::ros2 {

struct RequestOptions {
  std::string query;
  std::string branch = "main";
  std::string parameter = "data";
  bool has_json_parameters = false;
  bool is_keyed_by_content = false;
  std::string key_field;
};

struct Request {
  std::string key;
  std::string body;
};

/// An error concerns only this message.
Result<Request> make_request(const RequestOptions& options, const std::string& topic,
                             const Message& message);

}  // namespace braid::ros2
