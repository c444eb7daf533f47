// SPDX-License-Identifier: Apache-2.0
// The steps of a Transfer that remove the rows which the origin has erased or hides.
#include <algorithm>
#include <map>
#include <utility>

#include "engine/admin/clone/stored_ids.h"
#include "engine/admin/clone/transfer.h"
#include "engine/admin/erase/erased_entity.h"
#include "engine/admin/erase/eraser.h"
#include "engine/core/label_keys.h"
#include "engine/core/maintenance.h"
#include "storage/schema/printer.h"
#include "storage/table/marks.h"
#include "storage/table/row_cursor.h"
#include "storage/table/row_hash.h"
#include "txn/clone/erased_ids.h"
#include "txn/clone/received_write.h"
#include "txn/history/history.h"

namespace braid::engine {
namespace {

/// Adds the rows of the image that the list of ids in the stream lacks.
Status add_unlisted_rows(const history::Store& store, const table::Image& image,
                         const clones::Stream& stream, std::set<TableRow>& rows) {
  const clones::Stream::Write& frames = stream.writes().front();
  BRAID_ASSIGN(const clones::WriteHead head, read_head(stream, frames));
  const Result<schema::Catalog> catalog = schema::decode_catalog(head.after);
  if (!catalog || catalog->text() != schema::print(image.schema().document()))
    return clones::damaged_stream("its list of ids is for another schema");
  std::size_t position = 0;
  for (const schema::TypeRef type : schema::types_of(image.schema())) {
    clones::SentRows listed(store, stream, frames, position++, type);
    BRAID_TRY(listed.next());
    BRAID_ASSIGN(const table::TableParts parts, table::TableParts::of(image, type->id));
    table::RowCursor own(image, parts);
    BRAID_TRY(own.seek(""));
    while (own.valid()) {
      while (listed.valid() && listed.id() < own.id()) BRAID_TRY(listed.next());
      if (listed.id() != own.id()) rows.emplace(type->id, own.id());
      BRAID_TRY(own.next());
    }
  }
  return Unit{};
}

/// A row of the clone whose id the origin has erased.
struct ErasedRowInClone {
  /// The time of its last erasure, by the origin's clock.
  std::int64_t erased_ms = 0;
  /// The earliest record or file of the clone that has the id.
  Position first = table::kNoLimit;
};

Result<std::map<TableRow, ErasedRowInClone>> find_erased_rows(const history::Store& store,
                                                              const manifest::Root& root,
                                                              const clones::Stream& stream) {
  const std::map<TableId, clones::TableNames> tables = clones::names_of_tables(root);
  std::map<std::pair<TableId, clones::IdHash>, std::int64_t> erased;
  for (std::uint64_t offset : stream.erased_ids()) {
    BRAID_ASSIGN(const std::string bytes, stream.payload_at(offset));
    BRAID_ASSIGN(const clones::ErasedIds list, clones::decode_erased_ids(bytes));
    for (const auto& [table, names] : tables) {
      if (!names.overlaps(list.table)) continue;
      for (const clones::IdHash& hash : list.hashes) erased[{table, hash}] = list.time_ms;
    }
  }
  std::map<TableRow, ErasedRowInClone> rows;
  if (erased.empty()) return rows;
  const std::uint64_t salt = table::content_hash_salt(store.graph);
  BRAID_TRY(visit_placed_ids(store, root, [&](TableId table, std::string_view id, IdPlace at) {
    for (const clones::IdHash& hash :
         {clones::hash_of_erased_id(salt, id),
          clones::hash_of_marked_row(table::row_mark_hash(salt, id))}) {
      const auto found = erased.find({table, hash});
      if (found == erased.end()) continue;
      ErasedRowInClone& row = rows[{table, std::string(id)}];
      row = {std::max(row.erased_ms, found->second), std::min(row.first, at.position)};
    }
  }));
  return rows;
}

Result<bool> image_has_row(const table::Image& image, TableId table, std::string_view id) {
  if (table::type_of(image.schema(), table) == nullptr) return false;
  BRAID_ASSIGN(const auto found, image.find(table, id));
  return found.has_value();
}

/// Adds the stored rows that the image lacks, unless that could change one of these commits:
/// it has written the row, or an edge has left the row and would be erased with it.
Status add_absent_rows(const history::Store& store, const manifest::Root& root,
                       const table::Image& image, std::span<const OwnCommit> commits,
                       std::set<TableRow>& rows) {
  std::set<Position> own;
  for (const OwnCommit& each : commits) own.insert(each.commit.position);
  std::map<TableRow, bool> is_needed;
  Status status = Unit{};
  BRAID_TRY(visit_placed_ids(store, root, [&](TableId table, std::string_view id, IdPlace at) {
    const Result<bool> is_present = image_has_row(image, table, id);
    if (!is_present) status = is_present.error();
    if (!is_present || *is_present) return;
    is_needed[{table, std::string(id)}] |=
        own.contains(at.position) || (at.is_former_endpoint && !own.empty());
  }));
  for (const auto& [row, stays] : is_needed) {
    if (!stays) rows.insert(row);
  }
  return status;
}

/// Returns the time at which one of these commits has created the row, if the one at `first` has.
Result<std::optional<std::int64_t>> time_of_own_creation(const history::Store& store,
                                                         const manifest::Root& root,
                                                         std::span<const OwnCommit> commits,
                                                         const TableRow& row, Position first) {
  using Time = std::optional<std::int64_t>;
  const auto own = std::ranges::lower_bound(
      commits, first, {}, [](const OwnCommit& each) { return each.commit.position; });
  if (own == commits.end() || own->commit.position != first) return Time();
  BRAID_ASSIGN(const history::CommitView before, history::view_of(store, root, own->parent));
  BRAID_ASSIGN(const bool is_older, image_has_row(before.image, row.first, row.second));
  if (is_older) return Time();
  BRAID_ASSIGN(const log::Record record, log::read_one(store.log, first));
  return Time(record.time_ms);
}

/// The id of the survivor of each absorbed row, in the tables of `rows`.
Result<std::multimap<HashedRow, std::string>> survivors_beside(const manifest::Root& root,
                                                               const std::set<TableRow>& rows) {
  std::multimap<HashedRow, std::string> survivors;
  const auto note = [&](std::string_view key, std::string_view value) -> Status {
    BRAID_ASSIGN(const auto marks, table::marks_of_entry(key, value));
    for (const table::Mark& mark : marks) {
      const table::JoinEnd end = table::JoinEnd::decode(mark.detail);
      if (end.is_absorbed && end.is_earlier)
        survivors.emplace(HashedRow(mark.table, mark.row), end.other_id);
    }
    return Unit{};
  };
  std::set<TableId> tables;
  for (const TableRow& row : rows) tables.insert(row.first);
  for (const TableId each : tables) {
    BRAID_TRY(visit_state(
        *root.state,
        table::mark_kind_prefix(each, manifest::kMainIncarnation, table::MarkKind::kJoined), note));
  }
  return survivors;
}

/// Adds the rows that these commits have created and that one of `rows` has absorbed, directly or
/// not. The origin has never had them, so it cannot list them.
Status add_own_absorbed_rows(const history::Store& store,
                             const std::shared_ptr<const manifest::Root>& root,
                             std::span<const OwnCommit> commits, std::set<TableRow>& rows) {
  if (commits.empty()) return Unit{};
  BRAID_ASSIGN(const auto survivors, survivors_beside(*root, rows));
  if (survivors.empty()) return Unit{};
  const std::uint64_t salt = table::content_hash_salt(store.graph);
  std::map<TableRow, Position> absorbed;
  BRAID_TRY(visit_placed_ids(store, *root, [&](TableId table, std::string_view id, IdPlace at) {
    if (!survivors.contains({table, table::row_mark_hash(salt, id)})) return;
    Position& first = absorbed.emplace(TableRow(table, id), at.position).first->second;
    first = std::min(first, at.position);
  }));
  const table::Image head =
      history::image_of(store, root, *root->branch(manifest::kMainIncarnation));
  std::multimap<TableRow, TableRow> forms;
  for (const auto& [row, first] : absorbed) {
    BRAID_ASSIGN(const auto created_ms, time_of_own_creation(store, *root, commits, row, first));
    BRAID_ASSIGN(const bool is_back, image_has_row(head, row.first, row.second));
    if (!created_ms || is_back) continue;
    const HashedRow hashed(row.first, table::row_mark_hash(salt, row.second));
    for (auto [at, end] = survivors.equal_range(hashed); at != end; ++at)
      forms.emplace(TableRow(row.first, at->second), row);
  }
  for (std::vector<TableRow> pending(rows.begin(), rows.end()); !pending.empty();) {
    const TableRow survivor = std::move(pending.back());
    pending.pop_back();
    for (auto [at, end] = forms.equal_range(survivor); at != end; ++at) {
      if (rows.insert(at->second).second) pending.push_back(at->second);
    }
  }
  return Unit{};
}

}  // namespace

// A row is new work, and stays, if the clone has first stored its id after the erasure, in a commit
// that the origin has never had.
Result<std::set<TableRow>> Transfer::rows_to_erase(const OriginAnswer& answer) const {
  const clones::Reply& reply = answer.reply;
  const std::int64_t now_ms = core_.env().clock.now_ms();
  const bool clocks_agree = began_ms_ <= reply.now_ms && reply.now_ms <= now_ms;
  const std::int64_t lead_ms = clocks_agree ? 0 : now_ms - reply.now_ms;
  BRAID_ASSIGN(const auto root, core_.root());
  BRAID_ASSIGN(const std::vector<OwnCommit> unmerged, unmerged_commits(store_, *root, state_));
  std::vector<OwnCommit> unsent = unmerged;
  // After a killed transfer or a restore, the origin may have later commits than the state says.
  Position sent = state_.sent;
  for (const OwnCommit& own : unsent) {
    if (own.commit.id == reply.base) sent = std::max(sent, own.commit.position);
  }
  std::erase_if(unsent, [&](const OwnCommit& own) { return own.commit.position <= sent; });
  BRAID_ASSIGN(const auto erased, find_erased_rows(store_, *root, *answer.stream));
  std::set<TableRow> rows;
  for (const auto& [row, found] : erased) {
    BRAID_ASSIGN(const auto created_ms,
                 time_of_own_creation(store_, *root, unsent, row, found.first));
    if (!created_ms || *created_ms - lead_ms <= found.erased_ms) rows.insert(row);
  }
  BRAID_TRY(add_own_absorbed_rows(store_, root, unsent, rows));
  if (answer.stream->writes().empty()) return rows;
  // The origin has no list for some erasure, and has sent the ids of the rows that remain.
  const CommitId shared =
      reply.base == state_.base ? state_.shared : reply.base.value_or(CommitId{});
  BRAID_ASSIGN(const history::Revision commit, history::find_by_prefix(*root, shared.to_string()));
  BRAID_ASSIGN(const history::CommitView view, history::view_of(store_, *root, commit));
  BRAID_TRY(add_unlisted_rows(store_, view.image, *answer.stream, rows));
  BRAID_TRY(add_absent_rows(store_, *root, view.image, unmerged, rows));
  return rows;
}

// An erasure also takes each edge that has ever ended at one of the nodes, and the origin may have
// kept such an edge. So the next download is whole.
Status Transfer::erase_own_rows(const std::set<TableRow>& rows, std::string purpose) {
  if (rows.empty()) return Unit{};
  state_.rules = kUnsettledRules;
  state_.must_expire = true;
  BRAID_TRY(store_state());
  EraseOptions erasure{.actor = options_.actor, .purpose = std::move(purpose), .if_exists = true};
  std::vector<TableId> tables;
  {
    BRAID_ASSIGN(const auto root, core_.root());
    const std::map<TableId, clones::TableNames> names = clones::names_of_tables(*root);
    for (const auto& [table, id] : rows) {
      const clones::TableNames& type = names.at(table);
      const std::string& name = *type.names.begin();
      erasure.rows.push_back({name.empty() ? std::string(kAnyLabel) : name, id, type.is_edge});
      tables.push_back(table);
    }
  }
  BRAID_TRY(Eraser::erase_from(core_, erasure, tables));
  return Unit{};
}

Status Transfer::follow_erasures(const OriginAnswer& answer) {
  const bool is_followed = answer.is(clones::Reply::Kind::kErased);
  if (!is_followed && answer.stream->erased_ids().empty()) return Unit{};
  BRAID_TRY(delete_rebase_branch());
  BRAID_ASSIGN(const std::set<TableRow> rows, rows_to_erase(answer));
  BRAID_TRY(erase_own_rows(rows, "The origin has erased these rows"));
  if (!is_followed) return Unit{};
  // An origin that sends its ids may have lost an erasure, and then has rows that the clone lacks.
  if (!answer.stream->writes().empty()) state_.rules = kUnsettledRules;
  state_.erased_at = Position{answer.reply.erased_at};
  state_.must_expire = true;
  return store_state();
}

Status Transfer::erase_absent_rows() {
  std::set<TableRow> rows;
  {
    BRAID_ASSIGN(const auto root, core_.root());
    const table::Image head =
        history::image_of(store_, root, *root->branch(manifest::kMainIncarnation));
    BRAID_TRY(add_absent_rows(store_, *root, head, {}, rows));
  }
  return erase_own_rows(rows, "The origin has erased, hidden or deleted these rows");
}

Status Transfer::expire_history() {
  CleanupOptions options;
  options.keep_commits = 1;
  options.actor = options_.actor;
  BRAID_ASSIGN(const CleanupReport report, run_cleanup(core_, options));
  state_.must_expire = report.lacked_space || report.kept_for_reader || !report.held_by.empty();
  const Position erased_at = store_.roots.get()->layers->erased_at();
  BRAID_ASSIGN(const std::optional<Position> reader, core_.oldest_reader());
  const bool has_old_reader = (reader && *reader < erased_at) ||
                              std::ranges::any_of(store_.roots.held(), [&](const auto& root) {
                                return root->layers->erased_at() < erased_at;
                              });
  state_.must_expire = state_.must_expire || has_old_reader;
  BRAID_TRY(store_state());
  if (!report.lacked_space && !has_old_reader) return Unit{};
  return Error(has_old_reader ? ErrorCode::busy : ErrorCode::no_space,
               "the rows are transferred, but files with erased or hidden rows may remain")
      .with("cause", has_old_reader ? "a reader still has an earlier snapshot" : "the disk is full")
      .with("remedy", "repeat the command");
}

}  // namespace braid::engine
