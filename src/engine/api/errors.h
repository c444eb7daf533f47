// SPDX-License-Identifier: Apache-2.0
// An error as a JSON object. base::http_error() makes one with a specific status, such as 415.
// Layer: api. Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "braid/value.h"
#include "engine/api/route.h"

namespace braid::api {

/// Details whose names start with `http_` are for the transport, and are left out.
Value::Object error_object(const Error& error);
/// Its members.
std::vector<Field> error_fields();

/// Whether the request had made some of its commits before it failed.
bool has_partial_effects(const Error& error);
/// `shown`, which replaces `cause`, with all that `cause` says about the request's commits.
Error with_effects_of(const Error& cause, Error shown);
std::uint64_t detail_number(const Error& error, std::string_view name, std::uint64_t fallback = 0);
/// Null without a span.
Value span_of(const Error& error, bool has_length);
/// Writes each byte that is not UTF-8 as an escape, such as \xff.
std::string valid_utf8(std::string text);

}  // namespace braid::api
