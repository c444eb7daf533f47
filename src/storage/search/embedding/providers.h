// SPDX-License-Identifier: Apache-2.0
// What differs between the providers of embeddings. providers.cc has one profile for each.
// Threads: pure functions.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace braid::embedding {

/// The form of a request. kTei: Hugging Face's Text Embeddings Inference.
enum class Api : std::uint8_t { kOpenAi, kOllama, kTei, kGemini };

/// Some models embed a question differently from the texts that it is to find.
enum class Role : std::uint8_t { kDocument, kQuery };

/// What a provider does with a text that is too long for the model.
enum class LongText : std::uint8_t {
  kRefused,           ///< always
  kRefusedWithField,  ///< if the request has Provider::whole_text_field; otherwise it is shortened
  kShortened,         ///< each text beyond Provider::whole_bytes is tested
  kUnknown,           ///< a text is tested if it is the longest so far
};

struct Provider {
  /// The first profile applies that has one of these: the end of the URL's path or of its host, or
  /// the beginning of the model's name.
  using Signs = std::array<std::string_view, 2>;
  Signs paths = {};
  Signs hosts = {};
  Signs models = {};
  /// For a server that also answers under /v1: a route that reveals it by this member of its JSON.
  std::string_view info_path = {};
  std::string_view info_member = {};

  Api api = Api::kOpenAi;
  std::string_view size_field = "dimensions";
  /// Empty if there is none. Its values are in the order of Role.
  std::string_view role_field = {};
  std::array<std::string_view, 2> roles = {};
  LongText long_text = LongText::kUnknown;
  /// As JSON, with its value; may be empty.
  std::string_view whole_text_field = {};
  /// No model of the provider shortens a text of this size.
  std::size_t whole_bytes = 100;
};

std::span<const Provider> providers();

struct Route {
  Api api = Api::kOpenAi;
  std::string url;
};

/// Its API is kOpenAi, unless the path is that of another API's own route.
Route route_of(std::string_view url);
const Provider& provider_of(const Route& route, std::string_view model);

// The parts of a URL.
/// Without the query and without final slashes.
std::string_view before_query(std::string_view url);
std::string_view query_of(std::string_view url);
bool path_ends_with(std::string_view url, std::string_view end);
/// The model that a route of Gemini names; empty for other routes.
std::string_view model_in(const Route& route);

}  // namespace braid::embedding
