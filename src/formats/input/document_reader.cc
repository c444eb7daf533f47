// SPDX-License-Identifier: Apache-2.0
#include "formats/input/document_reader.h"

#include <algorithm>
#include <charconv>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/document.h"
#include "base/value/document_text.h"
#include "base/value/value_codec.h"

namespace braid::load {
namespace {

class DocumentReader {
 public:
  using Problem = std::optional<ValueProblem>;

  DocumentReader(JsonCursor& cursor, bool is_extended, const ValueContext* context)
      : cursor_(cursor), is_extended_(is_extended), context_(context) {}

  Problem run(const JsonToken& token, Value& out) {
    if (Problem found = read(token, 0, out)) return found;
    // Each byte of text counts for at most 8, so most documents are plainly within the limits.
    if (!is_deep_ && cursor_.position() - token.begin < columnar::kValueBytesMax / 8)
      return std::nullopt;
    const Status valid = columnar::check_document(out);
    if (valid) return std::nullopt;
    return refuse(valid.error().code(), valid.error().message(), token);
  }

 private:
  // These only bound the reader's stack and memory. Wrappers can double both numbers.
  static constexpr std::size_t kTextDepthMax = 2 * columnar::kDocumentDepthMax;
  static constexpr std::size_t kTextValuesMax = 2 * columnar::kValueBytesMax / 8;

  static ValueProblem refuse(ErrorCode code, std::string message, const JsonToken& token,
                             std::string remedy = {}) {
    return {code, std::move(message), "JSON", token, std::nullopt, std::move(remedy)};
  }

  ValueProblem malformed() const {
    const JsonFault& fault = cursor_.fault();
    return refuse(ErrorCode::parse_error, fault.what, {.begin = fault.at, .end = fault.at});
  }

  bool next_value(JsonToken& token) {
    return is_extended_ ? cursor_.value_or_non_finite(token) : cursor_.value(token);
  }

  Problem read(const JsonToken& token, std::size_t depth, Value& out) {
    if (++values_ > kTextValuesMax)
      return refuse(ErrorCode::resource_limit, "a value may have at most 64 MiB", token);
    switch (token.kind) {
      case JsonToken::Kind::null: out = Value(); return std::nullopt;
      case JsonToken::Kind::boolean: out = cursor_.raw(token) == "true"; return std::nullopt;
      case JsonToken::Kind::string: out = cursor_.string(token); return std::nullopt;
      case JsonToken::Kind::number: return read_number(token, out);
      case JsonToken::Kind::array:
      case JsonToken::Kind::object: break;
    }
    is_deep_ = is_deep_ || depth >= columnar::kDocumentDepthMax;
    if (depth > kTextDepthMax) {
      return refuse(ErrorCode::resource_limit,
                    fmt::format("a stored value may nest lists and objects at most {} deep",
                                columnar::kDocumentDepthMax),
                    token);
    }
    return token.kind == JsonToken::Kind::array ? read_array(depth, out) : read_object(depth, out);
  }

  template <class Integer>
  static bool parse_as(std::string_view text, Value& out) {
    Integer number = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc())
      return false;
    out = number;
    return true;
  }

  Problem read_number(const JsonToken& token, Value& out) {
    const std::string_view text = cursor_.raw(token);
    if (!token.fractional &&
        (parse_as<std::int64_t>(text, out) || parse_as<std::uint64_t>(text, out)))
      return std::nullopt;
    cursor_.seek(token.begin);
    return read_value(cursor_, {.kind = columnar::ScalarKind::f64, .enum_values = {}}, out,
                      context_);
  }

  Problem read_array(std::size_t depth, Value& out) {
    Value::List list;
    for (;;) {
      const JsonCursor::Step step = cursor_.element(list.empty());
      if (step == JsonCursor::Step::end) break;
      JsonToken token;
      if (step == JsonCursor::Step::fault || !next_value(token)) return malformed();
      if (Problem found = read(token, depth + 1, list.emplace_back())) return found;
    }
    out = std::move(list);
    return std::nullopt;
  }

  Problem read_object(std::size_t depth, Value& out) {
    Value::Object object;
    const std::size_t first_key = keys_.size();
    for (;;) {
      JsonToken token;
      const JsonCursor::Step step = cursor_.member(object.names.empty(), token);
      if (step == JsonCursor::Step::end) break;
      keys_.push_back(token);
      if (step == JsonCursor::Step::fault || !next_value(token)) return malformed();
      if (object.names.emplace_back(cursor_.string(keys_.back())).starts_with('$'))
        may_have_wrapper_ = true;
      Value& value = object.values.emplace_back();
      if (Problem found = read(token, depth + 1, value)) return found;
      if (!is_extended_ || depth > 0 || !std::exchange(may_have_wrapper_, false)) continue;
      Result<Value> unwrapped = columnar::from_extended_json(value);
      if (!unwrapped) {
        return refuse(
            ErrorCode::type_error, unwrapped.error().message(), token,
            R"(correct the value, or write {"$object": {...}} to store the object as it is)");
      }
      value = *std::move(unwrapped);
    }
    columnar::sort_members(object);
    if (object.names.size() != keys_.size() - first_key) return repeated_key(first_key);
    keys_.resize(first_key);
    out = std::move(object);
    return std::nullopt;
  }

  /// Requires: two keys from `index` on are equal.
  ValueProblem repeated_key(std::size_t index) const {
    std::set<std::string> seen;
    while (seen.insert(cursor_.string(keys_[index])).second) ++index;
    return refuse(ErrorCode::parse_error, "the name occurs twice in one object", keys_[index],
                  "remove one of the two members");
  }

  JsonCursor& cursor_;
  bool is_extended_;
  const ValueContext* context_;
  bool may_have_wrapper_ = false;
  bool is_deep_ = false;
  std::size_t values_ = 0;
  /// The keys of all objects that are being read, outermost first.
  std::vector<JsonToken> keys_;
};

}  // namespace

std::optional<ValueProblem> read_document(JsonCursor& cursor, const JsonToken& token, Value& out,
                                          const ValueContext* context) {
  return DocumentReader(cursor, false, context).run(token, out);
}

std::optional<ValueProblem> read_properties(JsonCursor& cursor, const JsonToken& token, Value& out,
                                            const ValueContext* context) {
  return DocumentReader(cursor, true, context).run(token, out);
}

}  // namespace braid::load
