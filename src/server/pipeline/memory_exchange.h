// SPDX-License-Identifier: Apache-2.0
// An exchange without a connection, for an InnerRequest.
// Layer: pipeline. Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "server/pipeline/call.h"

namespace braid::server {

class MemoryExchange final : public net::Exchange {
 public:
  /// `request` must outlive this object.
  MemoryExchange(net::RequestHead request_head, const InnerRequest& request, Cancellation cancelled)
      : head_(std::move(request_head)), request_(request), cancellation_(std::move(cancelled)) {}

  InnerResponse take_response() { return std::move(response_); }

  const net::RequestHead& head() const override { return head_; }
  Result<std::size_t> read(char* out, std::size_t size) override {
    const std::size_t count = request_.body.copy(out, size, offset_);
    offset_ += count;
    return count;
  }
  /// Replaces an unfinished response, so that a late error is not lost.
  Status send(int status, const net::Headers& headers, std::string_view body) override {
    BRAID_TRY(begin(status, headers));
    return write(body);
  }
  Status begin(int status, const net::Headers& /*headers*/) override {
    response_ = {status, ""};
    return Unit{};
  }
  Status write(std::string_view bytes) override {
    if (response_.status < 400 &&
        response_.body.size() + bytes.size() > request_.response_bytes_max) {
      return Error(ErrorCode::resource_limit, "the response is too large; ask for fewer rows")
          .with("resource", "response_bytes")
          .with("limit", request_.response_bytes_max);
    }
    response_.body += bytes;
    return Unit{};
  }
  Status finish() override { return Unit{}; }
  const Cancellation& cancellation() const override { return cancellation_; }
  bool pause(std::uint32_t /*milliseconds*/) override { return false; }

 private:
  net::RequestHead head_;
  const InnerRequest& request_;
  Cancellation cancellation_;
  std::size_t offset_ = 0;
  InnerResponse response_ = {};
};

}  // namespace braid::server
