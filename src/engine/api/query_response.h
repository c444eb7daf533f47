// SPDX-License-Identifier: Apache-2.0
// Runs a read and sends its rows in the format that the request accepts.
// Layer: api. Threads: that of the call.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/warning.h"
#include "engine/api/request.h"
#include "engine/statements/result_types.h"
#include "engine/statements/script.h"

namespace braid::api {

struct StatementText {
  std::string_view text;
  /// Selects one query of a .gq text.
  std::string name = {};
  Language language = Language::kGq;
  Parameters parameters = {};
  /// The `query_name` of the response.
  std::string shown_name = {};

  Result<engine::Script> script() const {
    return engine::Script::of({text, name, language}, parameters);
  }
};

/// `vectors` of a request, and `omitted_vectors` of its response.
shape::Field vectors_field();
shape::Field omitted_vectors_field();
bool omits_vectors(const Call& call);
/// Omits the vectors of a whole response if the request asks for that.
void apply_vectors_field(const Call& call, Value::Object& body);

/// The request fields that reply_with_rows() reads.
shape::Fields read_option_fields();
shape::Fields limit_fields();
shape::Fields read_shape();
std::vector<std::string> row_media_types();

struct Read {
  Call& call;
  const StatementText& statement;
  Snapshot snapshot;
  QueryOptions options;
};

/// Writes the JSON text of a read directly: a Value would copy each column name for each row.
class RowWriter {
 public:
  explicit RowWriter(const Read& read);
  virtual ~RowWriter() = default;

  /// Called first. It may rename the columns.
  virtual void name_columns(std::vector<std::string>& /*columns*/) {}
  /// The members `graph_commit_id` and `version`.
  virtual void append_state(std::string& out, const Snapshot& snapshot) const;
  virtual void append_row(std::string& out, const std::vector<std::string>& columns,
                          const std::vector<Value>& row) const;

 private:
  bool is_typed_;
  bool has_safe_integers_;
};

/// Reads the options of the request, and calls Call::reply_rows() for the last statement.
Status reply_with_rows(Call& call, StatementText statement);
Result<engine::TypedResult> run_read(const Read& read);
/// Sends bytes in the format that the request accepts.
Status send_rows(const Read& read, RowWriter& writer);
/// The same JSON through Call::reply(), unless the request chooses how values are spelled.
Status reply_rows_as_value(const Read& read);
/// Call::reply_typed(), without the vectors if the request omits them.
Status reply_with_typed(Call& call, Value::Object& head, engine::TypedResult rows);
shape::Field rows_unavailable_field();
/// Adds `row_count`, `columns`, any `warnings`, and `rows`.
void add_rows(Value::Object& body, QueryResult result, const std::vector<Warning>& warnings = {});

}  // namespace braid::api
