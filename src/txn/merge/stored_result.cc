// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/stored_result.h"

#include <type_traits>

#include "base/util/warnings.h"
#include "txn/commit/returned_rows.h"
#include "txn/history/history.h"

namespace braid::merge {
namespace {

template <class T, template <class...> class Of>
constexpr bool kIsInstance = false;
template <template <class...> class Of, class... Arguments>
constexpr bool kIsInstance<Of<Arguments...>, Of> = true;

/// The stored members of a struct, in their stored order.
template <class T>
auto stored_members(T& x) {
  using Plain = std::remove_const_t<T>;
  if constexpr (std::is_same_v<Plain, ConflictResolution>) {
    return std::tie(x.conflict, x.choice, x.value);
  } else if constexpr (std::is_same_v<Plain, MergeConflict>) {
    return std::tie(x.id, x.kind, x.type, x.is_edge, x.row, x.property, x.base, x.ours, x.theirs,
                    x.message, x.resolution, x.can_keep_both, x.ours_takes_back,
                    x.theirs_takes_back, x.subject, x.ours_deletes, x.theirs_deletes, x.can_join,
                    x.suggested_rule);
  } else if constexpr (std::is_same_v<Plain, CombinedProperty::Example>) {
    return std::tie(x.row, x.base, x.ours, x.theirs, x.result);
  } else if constexpr (std::is_same_v<Plain, CombinedProperty>) {
    return std::tie(x.type, x.is_edge, x.property, x.rule, x.rows, x.examples);
  } else if constexpr (std::is_same_v<Plain, UndoReport>) {
    auto& work = x.built_on;
    return std::tie(work.actors, work.commits, work.commit_count, work.relied, work.branches);
  } else {
    return std::tie(x.base, x.source, x.conflicts, x.unlisted_conflicts, x.combined, x.warnings,
                    x.undo);
  }
}

/// Flattens it into the cells of one row. A list or an optional value begins with its size.
template <class T>
void put_stored(const T& x, std::vector<Value>& cells) {
  if constexpr (std::is_same_v<T, Value>) {
    cells.push_back(x);
  } else if constexpr (std::is_base_of_v<std::string, T>) {
    cells.emplace_back(std::string(x));
  } else if constexpr (std::is_same_v<T, CommitId>) {
    cells.emplace_back(x.to_string());
  } else if constexpr (std::is_scalar_v<T>) {
    cells.emplace_back(static_cast<std::int64_t>(x));
  } else if constexpr (kIsInstance<T, std::optional>) {
    put_stored(x.has_value(), cells);
    if (x) put_stored(*x, cells);
  } else if constexpr (kIsInstance<T, std::vector>) {
    put_stored(x.size(), cells);
    for (const auto& each : x) put_stored(each, cells);
  } else {
    std::apply([&](const auto&... each) { (put_stored(each, cells), ...); }, stored_members(x));
  }
}

template <class Plain>
Plain take_cell(std::span<const Value>& cells) {
  const Value* const cell = cells.empty() ? nullptr : &cells.front();
  cells = cells.subspan(cell == nullptr ? 0 : 1);
  if constexpr (std::is_same_v<Plain, Value>) {
    return cell == nullptr ? Value() : *cell;
  } else {
    const Plain* const held = cell == nullptr ? nullptr : cell->as<Plain>();
    return held == nullptr ? Plain() : *held;
  }
}

template <class T>
void take_stored(T& x, std::span<const Value>& cells) {
  if constexpr (std::is_same_v<T, Value> || std::is_same_v<T, std::string>) {
    x = take_cell<T>(cells);
  } else if constexpr (std::is_same_v<T, CommitId>) {
    x.ulid = Ulid::parse(take_cell<std::string>(cells)).value_or(Ulid());
  } else if constexpr (std::is_scalar_v<T>) {
    x = static_cast<T>(take_cell<std::int64_t>(cells));
  } else if constexpr (kIsInstance<T, std::optional>) {
    if (take_cell<std::int64_t>(cells) != 0) take_stored(x.emplace(), cells);
  } else if constexpr (kIsInstance<T, std::vector>) {
    for (auto left = take_cell<std::int64_t>(cells); left > 0 && !cells.empty(); --left) {
      if constexpr (std::is_same_v<T, std::vector<Warning>>) {
        x.push_back(Warning::received(take_cell<std::string>(cells)));
      } else {
        take_stored(x.emplace_back(), cells);
      }
    }
  } else {
    std::apply([&](auto&... each) { (take_stored(each, cells), ...); }, stored_members(x));
  }
}

}  // namespace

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
