// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/stored_result.h"

#include "base/util/warnings.h"
#include "txn/commit/returned_rows.h"
#include "txn/history/history.h"
#include "txn/merge/stored_cells.h"

namespace braid::merge {

std::string stored_result(const history::Store& store, const MergeResult& result,
                          bool names_source) {
  constexpr std::size_t kConflictsMax = 512;
  if (result.conflicts.empty() && result.combined.empty() && result.warnings.empty() &&
      !result.undo && (names_source || !result.source))
    return {};
  MergeResult kept{.base = result.base,
                   .source = result.source,
                   .combined = result.combined,
                   .warnings = result.warnings,
                   .undo = result.undo};
  if (kept.undo) {  // the log has only pseudonyms
    for (std::string& actor : kept.undo->built_on.actors) {
      std::string principal = store.names.principal_of(store.graph, actor);
      if (history::signer_of(store, principal)) actor = std::move(principal);
    }
  }
  for (std::size_t count = std::min(result.conflicts.size(), kConflictsMax);; count /= 2) {
    kept.conflicts.assign(result.conflicts.begin(),
                          result.conflicts.begin() + static_cast<std::ptrdiff_t>(count));
    kept.unlisted_conflicts = result.unlisted_conflicts + result.conflicts.size() - count;
    QueryResult table;
    put_stored(kept, table.rows.emplace_back());
    table.columns.resize(table.rows.front().size());
    commit::ReturnedRowsWriter rows;
    rows.add("merge", table);
    if (!rows.empty() || (count == 0 && kept.combined.empty()))
      return rows.encode({.has_other_data = true});
    if (count == 0) kept.combined.clear();
  }
}

Status read_stored_result(const history::Store& store, const log::Record& record,
                          MergeResult& result) {
  const std::string* const body = record.section(state::number_of(state::SectionTag::returned));
  if (commit::is_reduced(record, state::SectionTag::returned) ||
      (body != nullptr && record.position < store.roots.get()->layers->erased_at())) {
    result.warnings.push_back(base::note(
        "rows_unavailable",
        "the key is committed, but cleanup or an erasure has removed the details of its result"));
    return Unit{};
  }
  if (body == nullptr) return Unit{};
  BRAID_ASSIGN(const commit::ReturnedRows stored, commit::decode_returned_rows(*body));
  const auto table = stored.results.find("merge");
  if (table == stored.results.end() || table->second.rows.empty()) return Unit{};
  std::span<const Value> cells = table->second.rows.front();
  take_stored(result, cells);
  if (!result.undo) return Unit{};
  for (std::string& actor : result.undo->built_on.actors)
    actor = history::signer_of(store, actor).value_or(actor);
  return Unit{};
}

}  // namespace braid::merge
