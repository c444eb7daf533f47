// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/changes.h"

#include <fmt/format.h>

#include "base/util/references.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/schema/evolution.h"
#include "txn/history/history.h"

namespace braid::projection {
namespace {

/// Returns whether anything is left.
bool keep_type(CommitDetail& detail, const std::string& type) {
  std::erase_if(detail.rows, [&](const RowChange& row) {
    return row.type != type && std::ranges::count(row.labels, type) == 0 &&
           (!row.labels_before || std::ranges::count(*row.labels_before, type) == 0);
  });
  std::erase_if(detail.schema, [&](const SchemaChange& change) { return change.type != type; });
  return !detail.rows.empty() || !detail.schema.empty();
}

}  // namespace

Result<LogIndex::Keys> ChangesProjection::keys_of(const manifest::Root& root,
                                                  const LoggedWrite& write) const {
  if (!write.commit.meta) return Keys();
  const manifest::CommitMeta& meta = *write.commit.meta;
  Keys keys{number_key(KeyKind::kSequence, meta.sequence.value),
            text_key(KeyKind::kBranch, write.commit.batch.scope.name)};
  const table::SchemaVersion& version = *root.catalogs->at(meta.catalog);
  const schema::Schema& schema = version.catalog->schema();
  for (const manifest::TableCounts& counts : meta.tables) {
    if (const schema::RecordType* const type = table::type_of(schema, counts.table))
      keys.push_back(text_key(KeyKind::kType, type->name));
  }
  if (version.position != write.record.position) return keys;
  for (const auto& change : schema::list_changes(version.previous->catalog->schema(), schema))
    keys.push_back(text_key(KeyKind::kType, change.type));
  return keys;
}

Status ChangesProjection::read(const manifest::Root& root, const ChangeFilter& filter,
                               const std::function<Result<bool>(Position)>& is_readable,
                               const ProjectionVisitor<CommitDetail>& visit,
                               const Caller* caller) const {
  if (filter.after > root.counters.sequence) {
    return Error(ErrorCode::feed_gap, "the sequence number is beyond the last visible commit")
        .with("after", filter.after.value)
        .with("last", root.counters.sequence.value)
        .with("remedy", "if the graph was restored from a backup, start again from a baseline");
  }
  std::vector<KeyRange> ranges{{number_key(KeyKind::kSequence, filter.after.next().value),
                                number_key(KeyKind::kSequence, UINT64_MAX)}};
  if (!filter.branch.empty()) ranges.push_back(only(text_key(KeyKind::kBranch, filter.branch)));
  // Labels are not indexed: the record of a deletion does not have them.
  if (!filter.type.empty() && !root.catalogs->schema_at(manifest::kFirstCatalog).is_schemaless())
    ranges.push_back(only(text_key(KeyKind::kType, filter.type)));
  return find(root, ranges, Match::kAll, [&](const LoggedWrite& write) -> Result<bool> {
    const auto& meta = write.commit.meta;
    const std::string& branch = write.commit.batch.scope.name;
    if (!meta || manifest::is_of_refresh(branch) ||
        (!filter.branch.empty() && branch != filter.branch))
      return true;
    BRAID_ASSIGN(const bool is_shown, is_readable(write.record.position));
    if (!is_shown) return true;
    const history::Store store = history::with_budget(store_, caller);
    auto detail = history::show_commit(store, root, meta->id.to_string());
    if (!detail && detail.error().code() == ErrorCode::history_reclaimed) {
      return Error(ErrorCode::feed_gap, "the rows of a bulk write are no longer stored")
          .with("sequence", meta->sequence.value)
          .with("branch", branch)
          .with("remedy",
                fmt::format("start again from a baseline, or skip it with <after {}>"_refs,
                            meta->sequence.value));
    }
    if (!detail) return detail.error();
    if (!filter.type.empty() && !keep_type(*detail, filter.type)) return true;
    return visit(*detail);
  });
}

}  // namespace braid::projection
