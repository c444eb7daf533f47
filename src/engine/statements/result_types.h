// SPDX-License-Identifier: Apache-2.0
// The types of a result's columns in Arrow and Parquet (docs/inputs/arrow.md).
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/columns/arrow/builder.h"
#include "base/value/type.h"
#include "braid/graph.h"
#include "braid/warning.h"
#include "engine/statements/query_cache.h"

namespace braid::engine {

/// For each column, the type that its language knows without the rows. Missing ones are unknown.
using StaticTypes = std::vector<std::optional<columnar::PropertyType>>;

StaticTypes static_types_of(const CompiledQuery& compiled);

struct TypedResult {
  QueryResult result;
  StaticTypes types = {};
  /// Those of braid/query_warnings.h.
  std::vector<Warning> warnings = {};
};
/// As Snapshot::query(). Ignores the name and language of the options.
Result<TypedResult> query_with_types(const Snapshot& snapshot, const QueryText& query,
                                     const Parameters& parameters, const QueryOptions& options);
/// What a statement or its transaction has written. The head of the branch lacks staged names, and
/// those that a commit has removed.
enum class Wrote : std::uint8_t { kNothing, kCommit, kStaged };
inline Wrote wrote(const Receipt& receipt) {
  return receipt.commit ? Wrote::kCommit : Wrote::kNothing;
}
inline Wrote staged_if(bool has_writes) { return has_writes ? Wrote::kStaged : Wrote::kNothing; }
/// As query_warnings(). Positions do not count the lines that an adapter has put before the text.
std::vector<Warning> read_warnings(const Snapshot& snapshot, std::string_view text,
                                   const Parameters& parameters, Language language,
                                   std::uint32_t added_lines);
/// As mutation_warnings(), after the statement has run.
std::vector<Warning> write_warnings(const Graph& graph, std::string_view text,
                                    const Parameters& parameters, const MutateOptions& options,
                                    Wrote what, std::uint32_t added_lines = 0);
/// Completes the rows that a write, or a statement of a transaction, has returned.
TypedResult with_types(QueryResult rows, const Graph& graph, const QueryText& query,
                       const Parameters& parameters, std::string_view branch, Wrote what);

/// Chooses a column's type: the static one if all values fit it, and otherwise the narrowest that
/// holds them exactly. Json stands for JSON text.
class ColumnTypeChoice {
 public:
  ColumnTypeChoice(const StaticTypes& types, std::size_t column);

  void add(const Value& cell);
  /// Adds an array of scalars that are not all null.
  void add(const columnar::arrow::Array& array, columnar::ScalarKind kind);

  columnar::PropertyType type() const;
  /// Whether some values are temporal ones that become ISO 8601 text.
  bool has_temporal_text() const;

 private:
  void add_scalar(const Value& value);
  void add_integer(std::int64_t number);
  bool fits_shape(const columnar::PropertyType& type) const;
  bool fits_kind(columnar::ScalarKind kind) const;
  columnar::ScalarKind narrowest_kind() const;

  std::optional<columnar::PropertyType> static_;
  unsigned kinds_ = 0;
  bool has_lists_ = false;
  bool has_scalars_ = false;
  bool are_lists_vectors_ = true;
  /// Of the signed integers, and 0.
  std::int64_t min_ = 0;
  std::int64_t max_ = 0;
};

std::vector<columnar::PropertyType> choose_column_types(const TypedResult& rows);

// These require that the type was chosen for a column with this value.
/// The value in the representation of the type. A Json value stays as it is.
Value as_column_type(const columnar::PropertyType& type, const Value& value);
columnar::arrow::DataType arrow_type_of_column(const columnar::PropertyType& type);
Status append_cell(columnar::arrow::ArrayBuilder& builder, const columnar::PropertyType& type,
                   const Value& value);

}  // namespace braid::engine
