// SPDX-License-Identifier: Apache-2.0
// Several inputs may give one row different columns. A refresh of one input then replaces only the
// columns of that input.
// Layer: load.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "braid/input.h"
#include "formats/input/text_rows.h"
#include "storage/table/change_builder.h"
#include "txn/load/suppliers.h"

namespace braid::write {

/// Equal for a loaded row and a stored one that it would leave unchanged, or else different.
std::uint64_t content_of(const table::RowWrite& row);
std::uint64_t content_of(const schema::RecordType& type, const table::RowImage& row);
std::uint64_t hash_of_cell(std::string_view name, const Value& value);

/// Requires: a typed row has the property.
void set_property(table::RowWrite& row, const std::string& name, Value value);

/// Add to Supplier::columns.
void add_columns(std::uint64_t salt, const table::RowWrite& row, std::set<std::uint64_t>& columns);
void add_columns(std::uint64_t salt, const schema::RecordType& type, const table::RowImage& row,
                 std::set<std::uint64_t>& columns);

/// The names of properties, by their values in Supplier::columns.
using ColumnNames = std::map<std::uint64_t, std::string>;
void add_column_names(std::uint64_t salt, const table::RowWrite& row, ColumnNames& names);
/// The end of the doubt about a dropped column, if one of `added` may be its new name.
std::string rename_advice(const std::string& dropped, const ColumnNames& added,
                          const InputOptions& options, bool has_other_files);

/// The suppliers of one stored row.
struct RowSuppliers {
  using List = std::vector<const Supplier*>;
  /// The inputs of the refresh that have the row, as they are now.
  List now = {};
  /// The inputs of the refresh that had it, as they were.
  List earlier = {};
  List others = {};
};

class SuppliedValues {
 public:
  /// All outlive it.
  SuppliedValues(std::uint64_t salt, const schema::Schema& schema, const schema::RecordType& type,
                 const table::RowImage& stored, const RowSuppliers& suppliers);

  /// Whether the stored row has values or labels that the refresh must leave.
  bool has_kept() const { return !kept_columns_.empty() || !kept_labels_.empty(); }
  /// Gives them to the loaded row.
  void add_kept(table::RowWrite& row) const;
  /// For a row that is not loaded: the row with only those. Nullopt if it loses no value.
  std::optional<load::LoadRow> remainder() const;
  /// The properties that it loses because no input has their column any longer.
  const std::vector<std::string_view>& dropped() const { return dropped_; }

 private:
  bool has_column(const RowSuppliers::List& suppliers, std::uint64_t column) const;
  /// Whether the value is a computed vector, which the load keeps as long as its text stays.
  bool is_computed(std::size_t position) const;

  const schema::Schema& schema_;
  const schema::RecordType& type_;
  const table::RowImage& stored_;
  std::vector<RowKind> kinds_;
  /// Positions in the row's values, or in its schemaless properties.
  std::vector<std::size_t> kept_columns_;
  std::vector<std::string> kept_labels_;
  std::vector<std::string_view> dropped_;
  bool loses_values_ = false;
};

}  // namespace braid::write
