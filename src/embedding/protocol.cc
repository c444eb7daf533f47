// SPDX-License-Identifier: Apache-2.0
#include "embedding/protocol.h"

#include <cmath>
#include <cstdint>
#include <limits>

#include <fmt/format.h>
#include <simdjson.h>

#include "columnar/value_text.h"

namespace braid::embedding {
namespace {

Error invalid_response(std::string_view defect) {
  return Error(ErrorCode::unavailable, fmt::format("the response is invalid: {}", defect))
      .with("remedy", "check that the URL is that of an OpenAI-compatible API; most end in /v1");
}

Result<Value::Vector> decode_vector(simdjson::dom::element item, std::size_t dimensions) {
  simdjson::dom::array numbers;
  if (item["embedding"].get(numbers) != simdjson::SUCCESS)
    return invalid_response("an item has no array \"embedding\"");
  Value::Vector vector;
  vector.reserve(numbers.size());
  for (const simdjson::dom::element element : numbers) {
    double number = 0;
    if (element.get(number) != simdjson::SUCCESS ||
        std::abs(number) > double{std::numeric_limits<float>::max()})
      return invalid_response("a component is not a finite 32-bit number");
    vector.push_back(static_cast<float>(number));
  }
  if (vector.size() == dimensions) return vector;
  return Error(ErrorCode::type_error,
               fmt::format("the model returns {} dimensions, but the property is a Vector({})",
                           vector.size(), dimensions))
      .with("expected", dimensions)
      .with("actual", vector.size())
      .with("remedy", "use another model, or declare the property with the model's size");
}

}  // namespace

std::string encode_request(std::span<const std::string_view> texts, std::string_view model,
                           std::optional<std::size_t> dimensions) {
  std::string body = R"({"input":[)";
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (i > 0) body += ',';
    columnar::append_json_string(body, texts[i]);
  }
  body += ']';
  if (!model.empty()) {
    body += R"(,"model":)";
    columnar::append_json_string(body, model);
  }
  if (dimensions) body += fmt::format(R"(,"dimensions":{})", *dimensions);
  body += '}';
  return body;
}

Result<Vectors> decode_response(std::string_view body, std::size_t count, std::size_t dimensions) {
  const simdjson::padded_string padded(body);
  simdjson::dom::parser parser;
  simdjson::dom::array items;
  if (parser.parse(padded)["data"].get(items) != simdjson::SUCCESS)
    return invalid_response("it is not a JSON object with an array \"data\"");
  if (items.size() != count)
    return invalid_response(fmt::format("it has {} vectors for {} texts", items.size(), count));
  Vectors vectors(count);
  for (const simdjson::dom::element item : items) {
    std::uint64_t index = 0;
    if (item["index"].get(index) != simdjson::SUCCESS || index >= count || !vectors[index].empty())
      return invalid_response("an \"index\" is missing, repeated or out of range");
    BRAID_ASSIGN(vectors[index], decode_vector(item, dimensions));
  }
  return vectors;
}

std::string decode_error_message(std::string_view body) {
  const simdjson::padded_string padded(body);
  simdjson::dom::parser parser;
  const auto document = parser.parse(padded);
  for (const char* const path : {"/error/message", "/error", "/message", "/detail"}) {
    std::string_view message;
    if (document.at_pointer(path).get(message) == simdjson::SUCCESS) return std::string(message);
  }
  return {};
}

}  // namespace braid::embedding
