// SPDX-License-Identifier: Apache-2.0
#include "formats/input/document_reader.h"

#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/document.h"
#include "base/value/document_text.h"
#include "base/value/json_reader.h"
#include "base/value/value_codec.h"

namespace braid::load {
namespace {

/// Sorts names and refuses repeated ones.
struct DocumentRules {
  using Problem = std::optional<ValueProblem>;
  // These only bound the reader's stack and memory. Wrappers can double both numbers.
  static constexpr std::size_t kTextDepthMax = 2 * columnar::kDocumentDepthMax;
  static constexpr std::size_t kTextValuesMax = 2 * columnar::kValueBytesMax / 8;

  JsonCursor& cursor;
  bool is_extended;
  const ValueContext* context;
  bool allows_non_finite = is_extended;
  bool may_have_wrapper = false;
  bool is_deep = false;
  std::size_t values = 0;
  /// The keys of all objects that are being read, outermost first.
  std::vector<JsonToken> keys = {};

  static ValueProblem refuse(ErrorCode code, std::string message, const JsonToken& token,
                             std::string remedy = {}) {
    return {code, std::move(message), "JSON", token, std::nullopt, std::move(remedy)};
  }

  Problem run(const JsonToken& token, Value& out) {
    if (Problem found = columnar::JsonReader(cursor, *this).read_rest(token, out)) return found;
    // Each byte of text counts for at most 8, so most documents are plainly within the limits.
    if (!is_deep && cursor.position() - token.begin < columnar::kValueBytesMax / 8)
      return std::nullopt;
    const Status valid = columnar::check_document(out);
    if (valid) return std::nullopt;
    return refuse(valid.error().code(), valid.error().message(), token);
  }

  Problem on_value(const JsonToken& token, std::size_t depth) {
    if (++values > kTextValuesMax)
      return refuse(ErrorCode::resource_limit, "a value may have at most 64 MiB", token);
    if (depth < columnar::kDocumentDepthMax || !token.is_bracket()) return std::nullopt;
    is_deep = true;
    if (depth <= kTextDepthMax) return std::nullopt;
    return refuse(ErrorCode::resource_limit,
                  fmt::format("a stored value may nest lists and objects at most {} deep",
                              columnar::kDocumentDepthMax),
                  token);
  }

  Problem read_float(const JsonToken& token, Value& out) const {
    cursor.seek(token.begin);
    return read_value(cursor, {.kind = columnar::ScalarKind::f64, .enum_values = {}}, out, context);
  }

  Problem on_member(Value::Object& object, const JsonToken& name, const JsonToken& token,
                    std::size_t depth) {
    keys.push_back(name);
    if (object.names.back().starts_with('$')) may_have_wrapper = true;
    if (!is_extended || depth > 0 || !std::exchange(may_have_wrapper, false)) return std::nullopt;
    Result<Value> unwrapped = columnar::from_extended_json(object.values.back());
    if (!unwrapped) {
      return refuse(
          ErrorCode::type_error, unwrapped.error().message(), token,
          R"(correct the value, or write {"$object": {...}} to store the object as it is)");
    }
    object.values.back() = *std::move(unwrapped);
    return std::nullopt;
  }

  Problem on_object(Value::Object& object, std::size_t /*depth*/) {
    std::size_t index = keys.size() - object.names.size();
    columnar::sort_members(object);
    if (index + object.names.size() == keys.size()) {
      keys.resize(index);
      return std::nullopt;
    }
    std::set<std::string> seen;
    while (seen.insert(cursor.string(keys[index])).second) ++index;
    return refuse(ErrorCode::parse_error, "the name occurs twice in one object", keys[index],
                  "remove one of the two members");
  }
};

}  // namespace

std::optional<ValueProblem> read_document(JsonCursor& cursor, const JsonToken& token, Value& out,
                                          const ValueContext* context) {
  return DocumentRules{cursor, false, context}.run(token, out);
}

std::optional<ValueProblem> read_properties(JsonCursor& cursor, const JsonToken& token, Value& out,
                                            const ValueContext* context) {
  return DocumentRules{cursor, true, context}.run(token, out);
}

}  // namespace braid::load
