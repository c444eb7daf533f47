// SPDX-License-Identifier: Apache-2.0
#include "storage/search/embedding/protocol.h"

#include <bit>
#include <cmath>
#include <limits>

#include <fmt/format.h>
#include <simdjson.h>

#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/utf8.h"
#include "base/value/base64.h"
#include "base/value/value_text.h"
#include "storage/search/embedding/prefixes.h"

namespace braid::embedding {
namespace {

using Json = simdjson::dom::element;

constexpr std::string_view kGeminiModels = "models/";

/// Each begins with a comma.
std::string optional_fields(const Provider& provider, const Inputs& inputs, const Wishes& wishes) {
  std::string fields;
  if (wishes.size) fields += fmt::format(R"(,"{}":{})", provider.size_field, inputs.dimensions);
  if (wishes.role && !provider.role_field.empty() && !known_prefixes(inputs.model)) {
    fields += fmt::format(R"(,"{}":"{}")", provider.role_field,
                          provider.roles[static_cast<std::size_t>(inputs.role)]);
  }
  if (wishes.whole_texts && !provider.whole_text_field.empty())
    fields += fmt::format(",{}", provider.whole_text_field);
  return fields;
}

Result<Request> encode_gemini_request(const Route& route, const Inputs& inputs,
                                      std::string_view fields) {
  std::string_view model = inputs.model.empty() ? model_in(route) : inputs.model;
  if (model.starts_with(kGeminiModels)) model.remove_prefix(kGeminiModels.size());
  if (model.empty() || !base::is_alphanumeric_or("-_.", model)) {
    return Error(ErrorCode::bad_request, fmt::format("\"{}\" is not a Gemini model's name", model))
        .with("remedy", "name a model such as gemini-embedding-001");
  }
  std::string body = R"({"requests":[)";
  for (std::size_t i = 0; i < inputs.texts.size(); ++i) {
    body += fmt::format(R"({}{{"model":"models/{}","content":{{"parts":[{{"text":)",
                        i > 0 ? "," : "", model);
    columnar::append_json_string(body, inputs.texts[i]);
    body.append("}]}").append(fields).push_back('}');
  }
  const std::string_view path = before_query(route.url);
  return Request{fmt::format("{}{}:batchEmbedContents{}", path.substr(0, path.rfind('/') + 1),
                             model, query_of(route.url)),
                 body + "]}"};
}

Error invalid_response(std::string_view defect) {
  return Error(ErrorCode::unavailable, fmt::format("the response is invalid: {}", defect))
      .with("remedy", "check the URL; most end in /v1");
}

Error invalid_numbers(std::size_t index) {
  return Error(ErrorCode::unavailable, "a component is not a finite 32-bit number")
      .with(kTextIndex, index);
}

/// The first of these members that `json` has, or else `json` itself.
Json unwrapped(Json json, const char* first, const char* second) {
  Json member;
  for (const char* const name : {first, second}) {
    if (json[name].get(member) == simdjson::SUCCESS) return member;
  }
  return json;
}

/// An array of numbers, or little-endian 32-bit numbers in base64.
Result<Value::Vector> decode_numbers(Json json, std::size_t index) {
  Value::Vector vector;
  if (std::string_view text; json.get(text) == simdjson::SUCCESS) {
    const auto bytes = columnar::parse_base64(text);
    if (!bytes || bytes->size() % sizeof(float) != 0)
      return invalid_response("a vector is not 32-bit numbers in base64");
    for (base::ByteReader reader(*bytes); reader.remaining() > 0;) {
      vector.push_back(std::bit_cast<float>(reader.u32()));
      if (!std::isfinite(vector.back())) return invalid_numbers(index);
    }
    return vector;
  }
  simdjson::dom::array numbers;
  if (json.get(numbers) != simdjson::SUCCESS) return invalid_response("an item has no vector");
  vector.reserve(numbers.size());
  for (const Json element : numbers) {
    if (element.is_array())
      return invalid_response("it has a vector for each token; turn on the server's pooling");
    double number = 0;
    if (element.get(number) != simdjson::SUCCESS ||
        std::abs(number) > double{std::numeric_limits<float>::max()})
      return invalid_numbers(index);
    vector.push_back(static_cast<float>(number));
  }
  return vector;
}

Result<Value::Vector> decode_vector(Json item, std::size_t index, std::size_t dimensions) {
  BRAID_ASSIGN(Value::Vector vector, decode_numbers(unwrapped(item, "embedding", "values"), index));
  if (vector.size() == dimensions) return vector;
  return Error(ErrorCode::type_error,
               fmt::format("the model returns {} dimensions, but the property is a Vector({})",
                           vector.size(), dimensions))
      .with("expected", dimensions)
      .with("actual", vector.size())
      .with("remedy", "use another model, or declare the property with the model's size");
}

bool has_index(Json item) {
  Json index;
  return item["index"].get(index) == simdjson::SUCCESS && !index.is_null();
}

}  // namespace

Result<Request> encode_request(const Route& route, const Inputs& inputs, const Wishes& wishes) {
  const std::string fields = optional_fields(provider_of(route, inputs.model), inputs, wishes);
  if (route.api == Api::kGemini) return encode_gemini_request(route, inputs, fields);
  std::string body = route.api == Api::kTei ? R"({"inputs":[)" : R"({"input":[)";
  for (std::size_t i = 0; i < inputs.texts.size(); ++i) {
    if (i > 0) body += ',';
    columnar::append_json_string(body, inputs.texts[i]);
  }
  body += ']';
  if (!inputs.model.empty() && route.api != Api::kTei) {
    body += R"(,"model":)";
    columnar::append_json_string(body, inputs.model);
  }
  const std::string_view url = route.url;
  const bool is_base = route.api == Api::kOpenAi && !path_ends_with(url, "/embeddings");
  return Request{
      fmt::format("{}{}{}", before_query(url), is_base ? "/embeddings" : "", query_of(url)),
      body + fields + '}'};
}

Result<Vectors> decode_response(std::string_view body, std::size_t count, std::size_t dimensions) {
  const simdjson::padded_string padded(body);
  simdjson::dom::parser parser;
  Json document;
  simdjson::dom::array items;
  if (parser.parse(padded).get(document) != simdjson::SUCCESS ||
      unwrapped(document, "data", "embeddings").get(items) != simdjson::SUCCESS)
    return invalid_response("it is not JSON with an array of vectors");
  if (items.size() != count)
    return invalid_response(fmt::format("it has {} vectors for {} texts", items.size(), count));
  bool is_indexed = false;
  for (const Json item : items) is_indexed = is_indexed || has_index(item);
  Vectors vectors(count);
  std::size_t position = 0;
  for (const Json item : items) {
    std::uint64_t index = is_indexed ? 0 : position++;  // Gemini omits an index that is 0
    if ((has_index(item) && item["index"].get(index) != simdjson::SUCCESS) || index >= count ||
        !vectors[index].empty())
      return invalid_response("an \"index\" is missing, repeated or out of range");
    BRAID_ASSIGN(vectors[index], decode_vector(item, index, dimensions));
  }
  return vectors;
}

std::string decode_error_message(std::string_view body) {
  const simdjson::padded_string padded(body);
  simdjson::dom::parser parser;
  Json document;
  if (parser.parse(padded).get(document) != simdjson::SUCCESS) {
    const bool is_prose = body.find_first_of("<{[") != 0 && base::utf8_end(body) == body.size();
    return is_prose ? std::string(body.substr(0, body.find_first_of("\r\n"))) : std::string();
  }
  for (const char* const path : {"/error/message", "/0/error/message", "/error", "/error/0",
                                 "/message", "/detail", "/detail/0/msg"}) {
    std::string_view message;
    if (document.at_pointer(path).get(message) == simdjson::SUCCESS) return std::string(message);
  }
  return {};
}

}  // namespace braid::embedding
