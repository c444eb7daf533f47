// SPDX-License-Identifier: Apache-2.0
// Parses HTTP/1.1 requests incrementally, and refuses those whose framing is ambiguous.
// Layer: http. Threads: one at a time.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>

#include "server/http/exchange.h"

namespace braid::net {

inline constexpr std::size_t kHeadBytesMax = std::size_t{64} << 10U;

/// For one request. Each method removes what it consumes from `input`; the next call must get the
/// rest again.
class RequestParser {
 public:
  /// Fills in the method, target, headers and length of `head`, which must outlive the parser.
  static std::unique_ptr<RequestParser> create(RequestHead& head);
  virtual ~RequestParser() = default;

  /// True when the head is complete.
  virtual Result<bool> read_head(std::string_view& input) = 0;
  /// The number of bytes stored; 0 if the request is complete or more input is needed.
  virtual Result<std::size_t> read_body(std::string_view& input, std::span<char> out) = 0;
  virtual bool is_complete() const = 0;
  /// Requires: is_complete().
  virtual bool wants_keep_alive() const = 0;
  virtual bool is_http_1_0() const = 0;
};

std::string_view reason_phrase(int status);

}  // namespace braid::net
