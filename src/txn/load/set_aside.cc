// SPDX-License-Identifier: Apache-2.0
#include "txn/load/set_aside.h"

#include <map>
#include <string>

#include <fmt/format.h>

#include "storage/table/schemaless_row.h"
#include "storage/table/validators.h"
#include "txn/load/loaded_inputs.h"

namespace braid::write {
namespace {

/// Reports the bad rows if they fail the load, and returns the first.
Status end_rejections(const BadRows& bad_rows, Status searched) {
  if (bad_rows.failure() == nullptr) return searched;
  bad_rows.report();
  return *bad_rows.failure();
}

}  // namespace

Status reject_repeated_keys(PlannedRows& load, const RowTest& is_repeated) {
  std::map<std::size_t, std::uint64_t> counts;
  const auto visit = [&](table::RowWrite& row, table::UnknownEndpoints) -> Status {
    BRAID_TRY(load.limits.poll(row.ordinal));
    const std::string id = final_id_of(row);
    BRAID_ASSIGN(const bool is_bad, is_repeated(row.type->id, id));
    if (!is_bad || load.bad_rows.is_rejected(row.ordinal)) return Unit{};
    const std::size_t file = load.rows.file_of(row.ordinal);
    ++counts[file];
    // The id of a matched row means nothing to its user.
    const PlannedTable* const input = load.table_in(file);
    const std::string subject = input != nullptr && input->has_matched_ids
                                    ? "the key of this row"
                                    : table::cited_row(*row.type, id);
    return load.bad_rows.reject(
        load.rows, row.ordinal,
        table::row_error(ErrorCode::key_conflict, subject + " occurs twice with different values",
                         *row.type, row.ordinal, id)
            .with("remedy",
                  "add <rejects FILE> to apply the other rows, and to keep the earlier version of "
                  "this one"_refs));
  };
  for (const bool of_edges : {false, true})
    BRAID_TRY(end_rejections(load.bad_rows, load.rows.for_each(of_edges, visit)));
  for (const auto& [file, count] : counts) {
    BRAID_TRY(load.bad_rows.warn(
        {"rejected_rows", fmt::format("{} rows repeat a key; their earlier version stays", count),
         load.rows.files()[file]}));
  }
  return Unit{};
}

Status reject_orphan_edges(PlannedRows& load, const schema::Schema& schema,
                           const RowTest& is_leaving) {
  const auto visit = [&](table::RowWrite& row, table::UnknownEndpoints) -> Status {
    BRAID_TRY(load.limits.poll(row.ordinal));
    if (load.bad_rows.is_rejected(row.ordinal)) return Unit{};
    const schema::EdgeType& edge = *schema.edge_type(row.type->id);
    for (const bool is_source : {true, false}) {
      const std::string& id = is_source ? row.src : row.dst;
      BRAID_ASSIGN(const bool is_orphan,
                   is_leaving((is_source ? schema.from_type(edge) : schema.to_type(edge)).id, id));
      if (!is_orphan) continue;
      const Error error =
          Error(ErrorCode::constraint_violation,
                fmt::format(R"(the edge refers to the node "{}", which has left its file)", id))
              .with("constraint", "endpoint")
              .with("row", row.ordinal)
              .with("remedy", "add <rejects FILE> to delete the edge with its node"_refs);
      if (!load.bad_rows.skips()) return load.rows.locate(error);
      return load.bad_rows.reject(load.rows, row.ordinal, error);
    }
    return Unit{};
  };
  return load.rows.for_each(true, visit);
}

}  // namespace braid::write
