// SPDX-License-Identifier: Apache-2.0
// Tests the versions that a row has in other commits, for withheld_rows.h.
// Layer: core. Threads: one; a RowPositions that is not changed may be read by any.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/persistent_map.h"
#include "storage/table/commit_footprint.h"
#include "storage/table/row_filter.h"
#include "txn/history/row_pairs.h"

namespace braid::engine {

/// The row rules of one caller.
struct CallerRules {
  /// It has no rules itself.
  const history::Store& store;
  /// These test the values of one version. The first is for the image's schema.
  std::shared_ptr<const table::RowFilter> own;
  std::function<std::shared_ptr<const table::RowFilter>(const table::SchemaVersion&)> of_schema;
  /// Whether the rules for a table of that schema read one of the cells.
  std::function<bool(const table::SchemaVersion&, TableId, std::span<const table::CellName>)>
      reads_any;
};

/// For each row, the commit that has hidden it. A copy shares its entries.
class RowPositions {
 public:
  using Ids = base::PersistentMap<std::string, Position, std::hash<std::string_view>>;

  const Ids& of(TableId table) const {
    static const Ids kNone;
    const auto found = tables_.find(table);
    return found == tables_.end() ? kNone : found->second;
  }
  /// 0 if it is not here.
  Position find(TableId table, std::string_view id) const {
    const Position* const found = of(table).find(id);
    return found == nullptr ? Position{} : *found;
  }
  /// 0 removes the row. Returns whether anything has changed.
  bool set(TableId table, const std::string& id, Position commit) {
    if (find(table, id) == commit) return false;
    if (commit == Position{}) {
      tables_[table].erase(id);
    } else {
      tables_[table].put(id, commit);
    }
    newest_ = std::max(newest_, commit);
    return true;
  }
  std::size_t size() const {
    std::size_t rows = 0;
    for (const auto& entry : tables_) rows += entry.second.size();
    return rows;
  }
  /// No row has a later commit.
  Position newest() const { return newest_; }

 private:
  std::map<TableId, Ids> tables_;
  Position newest_;
};

struct JudgedVersion {
  /// 0 if there is no such row.
  Position stamp;
  bool is_hidden = false;

  bool exists() const { return stamp != Position{}; }
};

/// Tests the rows of one type in one image, without the endpoints of edges. The type may be one of
/// another schema. The arguments outlive the reader.
class VersionReader {
 public:
  VersionReader(const history::Store& store, const table::Image& image,
                std::shared_ptr<const table::RowFilter> filter, schema::TypeRef type);
  VersionReader(const CallerRules& rules, const history::CommitView& view, schema::TypeRef type)
      : VersionReader(rules.store, view.image, rules.of_schema(view.version()), type) {}

  /// Requires: the ids ascend, also from call to call.
  Result<std::vector<JudgedVersion>> find(std::span<const std::string> ids);

 private:
  /// One answer for each row that exists.
  Result<std::vector<bool>> test(TableId table, std::span<const history::FoundRow> found) const;

  const table::Image& image_;
  std::shared_ptr<const table::RowFilter> filter_;
  std::vector<std::pair<TableId, std::unique_ptr<history::TableReader>>> tables_;
};

/// The tables of another schema that may hold the rows of a type. A conversion keeps the ids of
/// rows, and a merge may give a type another id.
std::vector<schema::TypeRef> counterparts_in(const schema::Schema& other, schema::TypeRef type);

Status visit_id_blocks(history::IdMerge& ids,
                       const std::function<Status(std::span<const std::string>)>& visit);

/// Whether the table was written, and the ids of those rows are not known.
inline bool lacks_written_ids(const history::WrittenRows& written, TableId table) {
  return written.extent(table).rows > 0 && written.written(table) == nullptr;
}

/// 0 for the empty graph.
inline Position head_position(const history::CommitView& view) {
  return view.branch.head.value_or(manifest::CommitRef{}).position;
}

/// The commit, or else its nearest ancestor over first parents that has not expired.
Result<history::CommitView> kept_view(const history::Store& store, const manifest::Root& root,
                                      Position commit);

/// Adds the rows of these types that the commits after `after` deleted while the rules hid them. It
/// follows the first parents of `up_to`, and may fail with `history_reclaimed` if that has expired.
Status add_hidden_deletions(const CallerRules& rules, const manifest::Root& root,
                            std::span<const schema::TypeRef> types, Position after, Position up_to,
                            RowPositions& deleted);

/// Whether the last version that `main` has had of a row is hidden, or may have expired.
Result<bool> may_have_ended_hidden(const CallerRules& rules, const manifest::Root& root,
                                   schema::TypeRef type, const std::string& id);

}  // namespace braid::engine
