// SPDX-License-Identifier: Apache-2.0
// The JSON bodies of the OpenAI embeddings API.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::embedding {

using Vectors = std::vector<Value::Vector>;

/// An empty model is omitted.
std::string encode_request(std::span<const std::string_view> texts, std::string_view model,
                           std::optional<std::size_t> dimensions);

/// Returns `count` finite vectors in the order of the texts. `type_error` if a vector has another
/// size, and `unavailable` for any other defect. Errors do not quote the body.
Result<Vectors> decode_response(std::string_view body, std::size_t count, std::size_t dimensions);

/// The message of an error response; empty if it has none.
std::string decode_error_message(std::string_view body);

}  // namespace braid::embedding
