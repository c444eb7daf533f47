// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/predicate_check.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "base/env/cap.h"

namespace braid::commit {
namespace {

// Of change sets, for all predicates together: others wait while they are decoded.
constexpr env::Cap kBytesMax{std::size_t{256} << 10, 200, env::Beyond::kConflicts};

/// What the records have made of rows of the table; nullopt: it cannot be told. `bytes_left`: how
/// much more may be decoded.
std::optional<std::vector<table::RowImage>> rows_written(const std::vector<Position>& positions,
                                                         TableId table,
                                                         const table::ChangeSource& changes,
                                                         const schema::Schema& schema,
                                                         std::size_t& bytes_left) {
  std::vector<table::RowImage> out;
  for (const Position position : positions) {
    const auto bytes = changes.changes_at(position);
    if (!bytes || (*bytes)->size() > bytes_left) return std::nullopt;
    bytes_left -= (*bytes)->size();
    auto decoded = table::decode_change_set(**bytes, schema);
    if (!decoded) return std::nullopt;
    const auto written =
        std::find_if(decoded->tables.begin(), decoded->tables.end(),
                     [&](const table::TableChanges& of) { return of.table == table; });
    // Its rows are in fragments.
    if (written == decoded->tables.end()) return std::nullopt;
    for (table::RowChange& change : written->rows) {
      if (change.kind != table::ChangeKind::remove) out.push_back(std::move(change.row));
    }
  }
  return out;
}

}  // namespace

std::string met_predicate(const RecentWrites& recent, const table::Footprint& footprint,
                          BranchIncarnation branch, Since range, const table::ChangeSource& changes,
                          const schema::Schema& schema) {
  std::size_t bytes_left = kBytesMax();
  for (const table::Predicate& predicate : footprint.predicates) {  // C20
    if (!recent.may_concern(predicate, branch, range.since)) continue;
    auto positions = recent.writes_to(predicate.table, branch, range.since);
    if (positions) std::erase_if(*positions, [&](Position at) { return at > range.up_to; });
    if (positions && positions->empty()) continue;
    const auto rows = positions && predicate.may_mean
                          ? rows_written(*positions, predicate.table, changes, schema, bytes_left)
                          : std::nullopt;
    if (rows && (rows->empty() || !predicate.may_mean(*rows))) continue;
    return "rows of table " + std::to_string(predicate.table.value);
  }
  return {};
}

}  // namespace braid::commit
