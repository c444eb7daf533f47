// SPDX-License-Identifier: Apache-2.0
// The URLs and JSON bodies of the embedding APIs.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"
#include "storage/search/embedding/providers.h"

namespace braid::embedding {

using Vectors = std::vector<Value::Vector>;

struct Request {
  std::string url;
  std::string body;
};

/// Which of its provider's optional fields a request has. An endpoint may reject each.
struct Wishes {
  bool size = true;
  bool role = true;
  bool whole_texts = true;
};

struct Inputs {
  std::span<const std::string_view> texts = {};
  /// An empty one is omitted.
  std::string_view model = {};
  std::size_t dimensions = 0;
  Role role = Role::kDocument;
};

/// `bad_request` if the model must be in the URL and does not fit there.
Result<Request> encode_request(const Route& route, const Inputs& inputs, const Wishes& wishes);

/// Reads the response of any of the APIs, and returns `count` finite vectors in the order of the
/// texts. `type_error` if a vector has another size, and `unavailable` for any other defect, with
/// the detail kTextIndex if it concerns the numbers of one text. Errors do not quote the body.
Result<Vectors> decode_response(std::string_view body, std::size_t count, std::size_t dimensions);
inline constexpr const char* kTextIndex = "index";

/// The message of an error response, in UTF-8; empty if it has none.
std::string decode_error_message(std::string_view body);

}  // namespace braid::embedding
