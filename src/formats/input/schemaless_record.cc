// SPDX-License-Identifier: Apache-2.0
#include "formats/input/schemaless_record.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/value/document.h"
#include "base/value/value_codec.h"
#include "base/value/value_text.h"
#include "formats/input/document_reader.h"
#include "storage/schema/schemaless.h"

namespace braid::load {
namespace {

class SchemalessRecord {
 public:
  using Fault = std::optional<RecordFault>;

  SchemalessRecord(JsonCursor& cursor, const ValueContext& context, LoadRow& row)
      : cursor_(cursor), context_(context), row_(row) {}

  Fault read(const schema::Schema& schema) {
    JsonToken record;
    if (!cursor_.value(record)) return malformed();
    if (record.kind != JsonToken::Kind::object)
      return wrong_shape(record, "a record must be an object");
    for (bool first = true;; first = false) {
      JsonToken name;
      const JsonCursor::Step step = cursor_.member(first, name);
      if (step == JsonCursor::Step::fault) return malformed();
      if (step == JsonCursor::Step::end && first) return wrong_shape(record, "the record is empty");
      if (step == JsonCursor::Step::end) break;
      if (Fault fault = read_field(name)) return fault;
    }
    row_.is_edge = seen_[kEdge].has_value();
    if (Fault fault = check_fields(record)) return fault;
    if (!row_.id) take_id_from_data();
    if (row_.is_edge) {
      row_.edge_type = &schema.edge_types().front();
      row_.assigned.emplace_back(schema::kTypeProperty, std::move(names_.front()));
    } else {
      std::ranges::sort(names_);
      row_.node_type = &schema.node_types().front();
      row_.assigned.emplace_back(schema::kLabelsProperty,
                                 Value::List(names_.begin(), std::ranges::unique(names_).begin()));
    }
    row_.assigned.emplace_back(schema::kPropertiesProperty, std::move(data_));
    return std::nullopt;
  }

 private:
  enum Field : std::uint8_t {
    kId,
    kData,
    kLabels,
    kType,
    kEdge,
    kFrom,
    kTo,
    kFromType,
    kToType,
    kStamp
  };
  static constexpr std::array<std::string_view, 10> kFields = {
      "id", "data", "labels", "type", "edge", "from", "to", "from_type", "to_type", "stamp"};

  RecordFault malformed() const {
    return {ErrorCode::parse_error, cursor_.fault().what, cursor_.fault().at, 0, field_, "JSON"};
  }

  RecordFault expected(const JsonToken& token, const std::string& what) const {
    return {ErrorCode::type_error,
            "expected " + what,
            token.begin,
            token.end - token.begin,
            field_,
            what};
  }

  RecordFault wrong_shape(const JsonToken& token, std::string message) const {
    RecordFault fault = expected(token, "a node or an edge");
    fault.message = std::move(message);
    fault.remedy = R"(a node is {"id": "ann", "labels": ["Person"], "data": {"name": "Ann"}}, )"
                   R"(an edge {"edge": "KNOWS", "from": "ann", "to": "bob"})";
    return fault;
  }

  Fault read_field(const JsonToken& name) {
    cursor_.string(name, field_);
    const auto index =
        static_cast<std::size_t>(std::ranges::find(kFields, field_) - kFields.begin());
    if (index == kFields.size())
      return wrong_shape(name, "unknown field; properties belong in \"data\"");
    if (std::exchange(seen_[index], name)) {
      return RecordFault{ErrorCode::parse_error,
                         "the name occurs twice in one object",
                         name.begin,
                         name.end - name.begin,
                         field_,
                         "each name once"};
    }
    JsonToken token;
    if (!cursor_.value(token)) return malformed();
    switch (static_cast<Field>(index)) {
      case kId: return read_id(token, row_.id.emplace());
      case kFrom: return read_id(token, row_.from);
      case kTo: return read_id(token, row_.to);
      case kData: return read_data(token);
      case kLabels: return read_labels(token);
      case kType:
      case kEdge: return read_name(token, names_.emplace_back());
      case kStamp: return read_name(token, row_.stamp);
      case kFromType:
      case kToType: break;
    }
    std::string unused;  // an id alone identifies a node
    return read_name(token, unused);
  }

  Fault read_name(const JsonToken& token, std::string& out) {
    if (token.kind == JsonToken::Kind::string) cursor_.string(token, out);
    if (out.empty()) return expected(token, "a string that is not empty");
    name_bytes_ += out.size();
    if (name_bytes_ <= columnar::kValueBytesMax) return std::nullopt;
    return RecordFault{
        ErrorCode::resource_limit, "a value may have at most 64 MiB", token.begin, 1, field_,
        "at most 64 MiB"};
  }

  Fault read_id(const JsonToken& token, std::string& out) const {
    if (token.kind == JsonToken::Kind::string) cursor_.string(token, out);
    if (token.kind == JsonToken::Kind::number && !token.fractional) out = cursor_.raw(token);
    if (out.empty()) return expected(token, "an integer, or a string that is not empty");
    return std::nullopt;
  }

  Fault read_labels(JsonToken token) {
    if (token.kind != JsonToken::Kind::array) return expected(token, "an array of strings");
    for (bool first = true;; first = false) {
      const JsonCursor::Step step = cursor_.element(first);
      if (step == JsonCursor::Step::end) return std::nullopt;
      if (step == JsonCursor::Step::fault || !cursor_.value(token)) return malformed();
      if (Fault fault = read_name(token, names_.emplace_back())) return fault;
    }
  }

  Fault read_data(const JsonToken& token) {
    if (token.kind != JsonToken::Kind::object) return expected(token, "an object");
    const std::optional<ValueProblem> found = read_properties(cursor_, token, data_, &context_);
    if (!found) return std::nullopt;
    return RecordFault{
        found->code, found->message,  found->token.begin, found->token.end - found->token.begin,
        field_,      found->expected, found->remedy};
  }

  Fault check_fields(const JsonToken& record) {
    for (std::size_t field = kLabels; field < kFields.size(); ++field) {
      const std::optional<JsonToken>& given = seen_[field];
      const bool is_misplaced = given && (field >= kEdge && field != kStamp) != row_.is_edge;
      const bool is_missing = !given && row_.is_edge && (field == kFrom || field == kTo);
      if (!is_misplaced && !is_missing) continue;
      field_ = kFields[field];
      if (!given) return wrong_shape(record, R"(an edge needs "from" and "to")");
      return wrong_shape(*given, row_.is_edge
                                     ? "an edge cannot have this field"
                                     : "only an edge has this field; give its type in \"edge\"");
    }
    return std::nullopt;
  }

  /// Records of typed graphs have their id in `data`. `id` stays a property, and `@id` does not.
  void take_id_from_data() {
    const Value::Object& data = *data_.as<Value::Object>();
    const Value* const marked = columnar::find_member(data, "@id");
    const Value* const id = marked != nullptr ? marked : columnar::find_member(data, "id");
    if (id == nullptr) return;
    if (const auto* text = id->as<std::string>(); text != nullptr && !text->empty())
      row_.id = *text;
    if (id->is<std::int64_t>() || id->is<std::uint64_t>())
      columnar::append_json(row_.id.emplace(), *id);
    // pandas writes 1.0 for the integers of a column that has had a missing value.
    if (const auto* real = id->as<double>();
        real != nullptr && std::abs(*real) < 0x1p53 && *real == std::trunc(*real))
      row_.id = std::to_string(static_cast<std::int64_t>(*real));
    if (marked == nullptr || !row_.id) return;
    Value::Object rest = data;
    rest.values[static_cast<std::size_t>(marked - data.values.data())] = Value();
    data_ = std::move(rest);
  }

  JsonCursor& cursor_;
  const ValueContext& context_;
  LoadRow& row_;
  std::string field_;
  /// The name token of each field that the record has.
  std::array<std::optional<JsonToken>, kFields.size()> seen_;
  /// The labels, or the edge type.
  std::vector<std::string> names_;
  std::size_t name_bytes_ = 0;
  Value data_ = Value::Object();
};

}  // namespace

std::optional<RecordFault> read_schemaless_record(const schema::Schema& schema, JsonCursor& cursor,
                                                  const ValueContext& context, LoadRow& row) {
  return SchemalessRecord(cursor, context, row).read(schema);
}

}  // namespace braid::load
