// SPDX-License-Identifier: Apache-2.0
// One JSON record as a typed row (docs/inputs/jsonl.md).
//
// Two forms: {"type": T, "data": {…}} and {"edge": E, "from": id, "to": id, "data": {…}}, members
// in any order, `data` optional. In `data` stand properties and, unless the type has a property of
// that name, `id`: the identity, optional. A type with a property `id` takes `@id` instead. For a
// keyed type an identity that is given must be the text of the key. The identity may instead be
// given as `id` beside `data`.
//
// Invariants
//   J3  A row is accepted only whole: every member known and given once, every value of its type.
//   J9  What a record comes to does not depend on those before it.
// Layer: load.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/value/json_text.h"
#include "braid/error.h"
#include "formats/input/load_row.h"
#include "formats/input/value_context.h"
#include "formats/input/value_reader.h"
#include "storage/schema/schema.h"

namespace braid::load {

/// What is wrong with a record, and where in its text.
struct RecordFault {
  ErrorCode code = ErrorCode::parse_error;
  std::string message;
  std::size_t at = 0;
  std::size_t length = 0;
  /// The property (`tags[2]` for an element of it) or member; empty: none.
  std::string field;
  std::string expected;
  /// What to do about it; empty: no advice.
  std::string remedy = {};
};

class RecordParser {
 public:
  /// `schema` outlives the parser and its rows; its identities are assigned. Without `names_keyed`,
  /// a keyed row whose text gives no identity has none.
  explicit RecordParser(const schema::Schema& schema, bool names_keyed = true,
                        ValueOptions values = {})
      : schema_(schema), names_keyed_(names_keyed), values_(std::move(values)) {}

  /// Fills `row`, but for its line and byte, from the record at the front of the text. Requires:
  /// UTF-8.
  std::optional<RecordFault> parse(std::string_view text, LoadRow& row);
  /// Where the last record that was parsed without a fault ends.
  std::size_t end() const { return end_; }
  /// Each has the line that the row had when it was passed to parse().
  const Warnings& warnings() const { return warnings_; }

 private:
  using Kind = JsonToken::Kind;

  /// How a record was written: all of its text but its values, and where each of these goes.
  struct Form {
    struct Part {
      enum class Goal : std::uint8_t { from, to, id, property };
      Goal goal = Goal::from;
      std::size_t property = 0;
      /// Of the value.
      std::size_t begin = 0;
      std::size_t end = 0;
      /// Between the value before it and this one.
      std::string before;
    };
    const schema::RecordType* type = nullptr;
    const schema::NodeType* node_type = nullptr;
    const schema::EdgeType* edge_type = nullptr;
    table::UnknownEndpoints unknown_endpoints;
    std::vector<Part> parts;
    std::string after;
  };

  void begin(std::string_view text, LoadRow& row);
  /// False if the record has another form than the one that was learned, or a fault.
  bool read_alike();
  bool read_part(const Form::Part& part);
  /// From the record that was read.
  void learn_form();
  // False: fault_ says why.
  bool read_record();
  bool read_member(const JsonToken& name);
  bool read_type(const JsonToken& name, bool is_edge);
  /// Of the name in `text_of_type_`; nullptr: there is none.
  const schema::RecordType* find_type(bool is_edge);
  bool read_string_member(const JsonToken& name, std::optional<JsonToken>& at, std::string& out);
  bool read_endpoint(std::optional<JsonToken>& at, std::string& out);
  /// Converts an integer or a composite key to the node's id, once the edge's table is known.
  bool normalize_endpoint(bool is_from);
  /// Converts an OmniGraph endpoint, or reports one that seems to be.
  bool apply_id_style(bool is_from);
  /// Whether the id that the record gives is its key.
  bool check_id(const std::string& key);
  bool read_identity(const JsonToken& name);
  bool skip_data(const JsonToken& name);
  bool check_members();
  /// Selects the edge's table as far as `from_type` and `to_type` determine it.
  bool apply_endpoint_types();
  bool read_data();
  bool read_data_member(const JsonToken& name);
  /// Of the name in `field_`.
  std::optional<std::size_t> find_property();
  bool read_property(const JsonToken& name, std::size_t index);
  std::optional<ValueProblem> read_value_of(std::size_t property, Value& out);
  bool identify();
  /// Whether anybody looks at the text of the row's key, or compares it.
  bool wants_key() const { return names_keyed_ || row_->id.has_value(); }
  /// Checks every member of the key; `out` is its text if somebody wants it.
  bool key_of_row(std::string& out);

  bool syntax_fault();
  bool type_fault(const JsonToken& token, std::string message, std::string expected);
  bool repeated(const JsonToken& name);
  bool unknown(const JsonToken& name, std::string expected);
  bool value_fault(ValueProblem problem, const std::string& property);
  std::size_t extent(const JsonToken& token) const;

  const schema::Schema& schema_;
  const bool names_keyed_;
  const ValueOptions values_;
  Warnings warnings_;
  /// The last type that was found: the next record has it, too, mostly.
  const schema::NodeType* last_node_type_ = nullptr;
  const schema::EdgeType* last_edge_type_ = nullptr;
  /// The property behind the last one that was found: it comes next, mostly.
  std::size_t next_property_ = 0;
  // Of the record being parsed.
  std::string_view text_;
  JsonCursor cursor_{std::string_view()};
  LoadRow* row_ = nullptr;
  const schema::RecordType* type_ = nullptr;
  RecordFault fault_;
  std::string field_;
  std::string text_of_type_;
  std::size_t end_ = 0;
  std::optional<JsonToken> type_at_;
  std::optional<JsonToken> from_at_;
  std::optional<JsonToken> to_at_;
  std::optional<JsonToken> from_type_at_;
  std::optional<JsonToken> to_type_at_;
  std::string from_type_;
  std::string to_type_;
  std::optional<JsonToken> data_at_;
  /// Where a `data` begins that came before the type; nothing once it is read.
  std::optional<std::size_t> data_left_;
  std::optional<JsonToken> id_at_;
  /// In which record a property was last assigned, and where: no clearing between records.
  struct Assigned {
    std::uint64_t record = 0;
    JsonToken at;
    std::size_t position = 0;
  };
  std::vector<Assigned> assigned_;
  std::uint64_t record_ = 0;
  /// Most records of a file are written alike.
  Form form_;
  /// So many records of other forms come before the next is learned from; more where that was in
  /// vain. None is learned from the first: many texts have only one.
  std::size_t unlearned_ = 1;
  std::size_t patience_ = 0;
};

}  // namespace braid::load
