// SPDX-License-Identifier: Apache-2.0
// The answers of tools, and pages that fit the result limit for routes that have none of their own.
// Layer: routes. Threads: pure functions.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "braid/value.h"
#include "server/routes/mcp/tool_table.h"
#include "server/routes/routes.h"

namespace braid::routes::mcp {

inline constexpr std::size_t kReadResultBytesMax = std::size_t{96} << 10U;

struct Answer {
  /// As in HTTP. From 400 on, the body is an error.
  int status = 0;
  Value::Object body;
};

Answer failure(int status, const char* code, const std::string& message);
Answer failure(const Error& error);
Answer result_too_large();

/// `limit` and `page_token`.
void add_page_fields(shape::Fields& fields);
/// Cuts the page that these two arguments select from the list that `fetch` returns. Without
/// `limit`, it ends where the result is full. `next_page_token` is set if entries remain.
Answer read_page(const BuiltInTool& tool, Value::Object arguments,
                 const std::function<Answer(const Value::Object&)>& fetch);

/// Shortens what `request_show` or `request_check` cannot divide into pages, and marks the cuts.
void abridge_request(const BuiltInTool& tool, Value::Object& body);

}  // namespace braid::routes::mcp
