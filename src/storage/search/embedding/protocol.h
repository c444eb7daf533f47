// SPDX-License-Identifier: Apache-2.0
// The URLs and JSON bodies of the embedding APIs.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::embedding {

using Vectors = std::vector<Value::Vector>;

/// kTei: Hugging Face's Text Embeddings Inference.
enum class Api : std::uint8_t { kOpenAi, kOllama, kTei, kGemini };

/// kOpenAi, unless the path of the URL is that of another API's own route.
Api api_of(std::string_view url);

struct Request {
  std::string url;
  std::string body;
};

/// What a request asks for besides the vectors. An endpoint may reject either field.
struct Wishes {
  std::optional<std::size_t> dimensions;
  /// That a text which is too long be refused, if the provider is known to have such a field.
  bool whole_texts = true;
};

/// An empty model is omitted. `bad_request` if the model must be in the URL and does not fit there.
Result<Request> encode_request(Api api, std::string_view url,
                               std::span<const std::string_view> texts, std::string_view model,
                               const Wishes& wishes);

/// Reads the response of any of the APIs, and returns `count` finite vectors in the order of the
/// texts. `type_error` if a vector has another size, and `unavailable` for any other defect, with
/// the detail kTextIndex if it concerns the numbers of one text. Errors do not quote the body.
Result<Vectors> decode_response(std::string_view body, std::size_t count, std::size_t dimensions);
inline constexpr const char* kTextIndex = "index";

/// The message of an error response, in UTF-8; empty if it has none.
std::string decode_error_message(std::string_view body);

}  // namespace braid::embedding
