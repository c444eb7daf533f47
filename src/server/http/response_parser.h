// SPDX-License-Identifier: Apache-2.0
// Parses one HTTP/1.1 response incrementally.
// Layer: http. Threads: one at a time.
#pragma once

#include <memory>
#include <string>

#include "server/http/exchange.h"

namespace braid::net {

struct ParsedResponse {
  int status = 0;
  Headers headers;
  /// The caller may remove what it has used.
  std::string body;
  bool has_head = false;
  bool is_chunked = false;
  bool is_complete = false;
  bool keeps_alive = false;
};

class ResponseParser {
 public:
  /// `response` must outlive the parser.
  static std::unique_ptr<ResponseParser> create(ParsedResponse& response);
  virtual ~ResponseParser() = default;
  /// Removes what it consumes from `input`.
  virtual Status parse(std::string& input) = 0;
};

}  // namespace braid::net
