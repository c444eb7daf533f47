// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_empty_tables.h"

#include <algorithm>
#include <cstdint>

#include "base/value/document.h"
#include "storage/table/image.h"
#include "storage/table/schemaless_row.h"

namespace braid::write {
namespace {

const std::string& stated_name(const table::EmptiedType& stated) {
  return stated.type->is_schemaless ? stated.label : stated.type->name;
}

/// An edge type has a table for each pair of endpoint types.
std::vector<const schema::RecordType*> tables_of_stated(const schema::Schema& schema,
                                                        const table::EmptiedType& stated) {
  const schema::EdgeType* const edge = schema.edge_type(stated.type->id);
  if (edge == nullptr) return {stated.type};
  std::vector<const schema::RecordType*> all;
  for (const schema::EdgeType& each : schema.tables_of(*edge)) all.push_back(&each);
  return all;
}

bool has_any_property(const table::RowImage& row, const std::vector<std::string>& names) {
  return std::ranges::any_of(names, [&](const std::string& name) {
    return columnar::find_member(table::schemaless_properties(row), name) != nullptr;
  });
}

/// With `properties`, only a schemaless row that has one of them counts.
Result<bool> has_stored_rows(const LoadTarget& target, const table::EmptiedType& stated,
                             const std::vector<std::string>& properties = {}) {
  table::OverwrittenLabels labels;
  labels.add(stated);
  const table::Image image = target.image();
  std::uint64_t seen = 0;
  const auto look = [&](const table::StoredRow& stored) -> Result<base::Visit> {
    const bool is_found = !stated.type->is_schemaless ||
                          (labels.matches(stored.row) &&
                           (properties.empty() || has_any_property(stored.row, properties)));
    if (is_found) return base::Visit::kStop;
    BRAID_TRY(target.limits.poll(++seen));
    return base::Visit::kContinue;
  };
  for (const schema::RecordType* type : tables_of_stated(target.schema, stated)) {
    BRAID_ASSIGN(const bool has_row, image.scan_until(type->id, look));
    if (has_row) return true;
  }
  return false;
}

/// Requires: the table states a type.
Result<table::EmptiedType> type_to_empty(const LoadTarget& target, const StatedTable& input) {
  if (input.types.size() == 1) return input.types.front();
  BRAID_ASSIGN(const bool has_edges, has_stored_rows(target, input.types.back()));
  if (!has_edges) return input.types.front();
  BRAID_ASSIGN(const bool has_nodes, has_stored_rows(target, input.types.front()));
  if (!has_nodes) return input.types.back();
  return Error(ErrorCode::bad_request, "the table is empty, and its name means nodes and edges")
      .with("file", input.name)
      .with("type", stated_name(input.types.front()))
      .with("remedy", "use a format with columns, such as CSV with a header");
}

/// Without a schema, any name is a label and any line is a header, even an error message.
Status check_schemaless(const LoadTarget& target, const StatedTable& input,
                        const table::EmptiedType& emptied) {
  BRAID_ASSIGN(const bool has_rows, has_stored_rows(target, emptied));
  if (!has_rows) {
    const bool is_edge = target.schema.edge_type(emptied.type->id) != nullptr;
    const std::string what = is_edge ? "edge has the type " : "node has the label ";
    return target.bad_rows.warn({"empty_table",
                                 "the table deletes nothing, because no " + what + emptied.label,
                                 input.name});
  }
  if (input.unchecked_columns.empty()) return Unit{};
  BRAID_ASSIGN(const bool is_header, has_stored_rows(target, emptied, input.unchecked_columns));
  if (is_header) return Unit{};
  return Error(ErrorCode::bad_request,
               "the table has no rows, and none of its columns is a property of " + emptied.label)
      .with("file", input.name)
      .with("remedy", "check that the file is the intended one, or give a file without columns");
}

/// Whether rows of another table overwrite the type in any case.
bool is_overwritten_by_rows(const LoadTarget& target, const std::vector<StatedTable>& tables,
                            const table::EmptiedType& stated) {
  if (!stated.type->is_schemaless) {
    return std::ranges::any_of(tables_of_stated(target.schema, stated), [&](const auto* type) {
      return target.rows.types().contains(type);
    });
  }
  return std::ranges::any_of(tables, [&](const StatedTable& other) {
    return !other.is_empty && other.types == std::vector{stated};
  });
}

}  // namespace

Status settle_empty_tables(const LoadTarget& target, const std::vector<StatedTable>& tables) {
  for (const StatedTable& input : tables) {
    const auto is_overwritten = [&](const table::EmptiedType& stated) {
      return is_overwritten_by_rows(target, tables, stated);
    };
    if (!input.is_empty || std::ranges::any_of(input.types, is_overwritten)) continue;
    if (target.options.allow_empty && !input.types.empty()) {
      BRAID_ASSIGN(const table::EmptiedType emptied, type_to_empty(target, input));
      if (emptied.type->is_schemaless) BRAID_TRY(check_schemaless(target, input, emptied));
      target.rows.add_emptied(emptied);
      continue;
    }
    const std::string message =
        input.types.empty() ? "the table has no rows and names no type, so it deletes nothing; "
                              "with <type> and <allow_empty> it empties a type"_refs
                            : "the table has no rows, so " + stated_name(input.types.front()) +
                                  " is unchanged; <allow_empty> deletes its rows"_refs;
    BRAID_TRY(target.bad_rows.warn({"empty_table", message, input.name}));
  }
  return Unit{};
}

}  // namespace braid::write
