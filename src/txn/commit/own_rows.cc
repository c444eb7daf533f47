// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/own_rows.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "txn/commit/committed_rows.h"
#include "txn/commit/record.h"

namespace braid::commit {
namespace {

std::span<const table::PinnedFragment> pinned_in(const table::Layers& layers, TableId table,
                                                 BranchIncarnation branch) {
  const auto found = layers.tables().find({table, branch});
  if (found == layers.tables().end()) return {};
  return found->second->pinned;
}

Result<bool> pin_has_row(const table::Pin& pin, std::string_view id,
                         const std::shared_ptr<const schema::Schema>& schema,
                         const table::FragmentSource& fragments) {
  if (!pin.may_have(id)) return false;
  BRAID_ASSIGN(const auto fragment, open_pinned(pin, schema, fragments));
  BRAID_ASSIGN(const auto place, fragment->find(id));
  return place.has_value();
}

class OwnRows {
 public:
  OwnRows(const PreparedChange& change, const manifest::Root& root,
          const table::FragmentSource& fragments)
      : change_(change),
        schema_(root.catalogs->at(change.token.catalog)->schema()),
        fragments_(fragments) {
    for (const table::Pin& pin : change.pins) steps_max_ += 2 * pin.summary.rows;
  }

  /// The table in which the record touches them, if any.
  Result<std::optional<TableId>> touched_by(const log::Record& record, const GraphId& graph) {
    constexpr std::optional<TableId> kNone;
    BRAID_ASSIGN(const bool has_rows, changes_rows(record));
    if (!has_rows) return kNone;
    BRAID_ASSIGN(const CommitRecord commit, decode_commit(record, graph));
    if (commit.meta->branch != change_.token.branch) return kNone;
    BRAID_ASSIGN(const table::ChangeSet changes, inline_rows_of(record, *schema_));
    for (const table::TableChanges& written : changes.tables) {
      if (!is_relied_on(written.table)) continue;
      for (const table::RowChange& row : written.rows) {
        BRAID_ASSIGN(const bool is_touched, touches(written.table, row));
        if (is_touched) return std::optional(written.table);
      }
    }
    for (const table::Pin& pin : commit.pins) {
      if (!is_relied_on(pin.table)) continue;
      BRAID_ASSIGN(const bool is_touched, touches(pin));
      if (is_touched) return std::optional(pin.table);
    }
    return kNone;
  }

 private:
  bool is_relied_on(TableId table) const {
    const std::vector<TableId>& tables = change_.built.footprint.tables;
    return std::find(tables.begin(), tables.end(), table) != tables.end() ||
           std::ranges::count(change_.built.footprint.predicates, table, &table::Predicate::table) >
               0;
  }

  bool is_looked_for(TableId table, const table::RowChange& other) const {
    return other.kind != table::ChangeKind::remove &&
           std::ranges::any_of(change_.built.footprint.predicates, [&](const auto& each) {
             return each.table == table && each.may_mean({&other.row, 1});
           });
  }

  // C21. A row that the load looked for is in its files, or was there when it was prepared: as the
  // end of an edge, or with the values that it wants.
  Result<bool> touches(TableId table, const table::RowChange& other) {
    if (++steps_ > steps_max_ || is_looked_for(table, other)) return true;
    const bool was_present = other.kind != table::ChangeKind::insert &&
                             other.previous <= change_.built_on.value_or(change_.token.based_on);
    if (was_present && change_.reliance == Reliance::kOwnAndPresentRows) return true;
    BRAID_ASSIGN(const bool is_own, has_row(table, other.row.id));
    if (is_own || other.kind != table::ChangeKind::remove) return is_own;
    return has_edge_at(table, other.row.id);
  }

  Result<bool> touches(const table::Pin& others) {
    BRAID_ASSIGN(auto fragment, open_pinned(others, schema_, fragments_));
    table::FragmentCursor cursor(std::move(fragment));
    BRAID_TRY(cursor.seek(""));
    while (cursor.valid()) {
      BRAID_ASSIGN(table::FragmentRow row, cursor.row());
      BRAID_ASSIGN(const bool is_touched,
                   touches(others.table, {table::kind_of(row), row.previous, std::move(row.row)}));
      if (is_touched) return true;
      BRAID_TRY(cursor.next());
    }
    return false;
  }

  Result<bool> has_row(TableId table, std::string_view id) {
    for (const table::Pin& pin : change_.pins) {
      if (pin.table != table || !pin.may_have(id)) continue;
      ++steps_;
      BRAID_ASSIGN(const bool has, pin_has_row(pin, id, schema_, fragments_));
      if (has) return true;
    }
    return false;
  }

  Result<bool> has_edge_at(TableId table, std::string_view node) {
    for (const table::Pin& pin : change_.pins) {
      const schema::EdgeType* const edge = schema_->edge_type(pin.table);
      if (edge == nullptr) continue;
      for (const auto& [end, direction] :
           {std::pair{schema_->from_type(*edge).id, state::Direction::kOut},
            std::pair{schema_->to_type(*edge).id, state::Direction::kIn}}) {
        if (end != table) continue;
        ++steps_;
        BRAID_ASSIGN(const auto adjacency, fragments_.edges(pin, {schema_, edge}));
        std::vector<std::uint32_t> scratch;
        BRAID_ASSIGN(const auto edges, adjacency->edges_of(node, direction, scratch));
        if (!edges.empty()) return true;
      }
    }
    return false;
  }

  const PreparedChange& change_;
  const std::shared_ptr<const schema::Schema> schema_;
  const table::FragmentSource& fragments_;
  std::uint64_t steps_ = 0;
  std::uint64_t steps_max_ = kLookStepsMin;
};

}  // namespace

Result<std::string> touched_own_row(const PreparedChange& change, const log::CommitLog& log,
                                    const manifest::Root& root,
                                    const table::FragmentSource& fragments) {
  OwnRows rows(change, root, fragments);
  std::optional<TableId> touched;
  const auto look = [&](const log::Record& record) -> Status {
    if (touched) return Unit{};
    BRAID_ASSIGN(touched, rows.touched_by(record, log.graph()));
    return Unit{};
  };
  BRAID_TRY(log.read(change.token.based_on.next(), root.position, look));
  return touched ? "rows of table " + std::to_string(touched->value) : std::string();
}

bool is_short_look(const PreparedChange& change, const manifest::Root& root) {
  const Position since = change.token.based_on;
  if (root.position.value > since.value + kShortLookRecordsMax) return false;
  std::uint64_t rows = 0;
  for (const TableId table : change.built.footprint.tables) {
    for (const table::PinnedFragment& pinned :
         pinned_in(*root.layers, table, change.token.branch)) {
      if (pinned.position > since) rows += pinned.pin->summary.rows;
    }
  }
  return rows <= kShortLookPinnedRowsMax;
}

bool may_be_pinned_after(Position since, std::string_view key, const table::Layers& layers,
                         const std::shared_ptr<const schema::Schema>& schema,
                         const table::FragmentSource& fragments) {
  const auto row = state::decode_row_key(std::string(key) + state::version_suffix(since));
  if (!row) return true;
  for (const table::PinnedFragment& pinned : pinned_in(layers, row->table, row->branch)) {
    if (pinned.position <= since) continue;
    const Result<bool> has = pin_has_row(*pinned.pin, row->id, schema, fragments);
    if (!has || *has) return true;
  }
  return false;
}

}  // namespace braid::commit
