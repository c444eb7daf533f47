// SPDX-License-Identifier: Apache-2.0
#include "engine/core/row_security/row_names.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "storage/schema/schemaless.h"
#include "storage/table/schemaless_row.h"
#include "txn/commit/committed_rows.h"
#include "txn/history/branches.h"

namespace braid::engine {
namespace {

class RowNameReader {
 public:
  RowNameReader(const history::Store& store, std::shared_ptr<const manifest::Root> root,
                RowNames& names)
      : store_(store), root_(std::move(root)), names_(names) {}

  /// The data files of all versions, and the unflushed rows of `main` and of the other branches.
  Status read_stored(const manifest::Branch& main) {
    const table::Image head = history::image_of(store_, root_, main).uncached();
    for (const schema::TypeRef type : schema::types_of(head.schema())) {
      BRAID_TRY(head.delta_rows(
          type->id, [&](std::string_view, Position stamp, const table::RowPlace* place) -> Status {
            if (place == nullptr || names_.missing.empty()) return Unit{};
            BRAID_ASSIGN(const table::StoredRow stored, head.read(type->id, {stamp, *place}));
            add_row(stored.row);
            return Unit{};
          }));
    }
    for (const table::PinnedFragment& pinned : root_->layers->all())
      BRAID_TRY(add_file(*pinned.pin));
    std::set<Position> seen;
    for (const manifest::Branch* const branch : root_->branches.unordered()) {
      history::Revision at = branch->head;
      while (at && !names_.missing.empty() && seen.insert(at->position).second) {
        BRAID_ASSIGN(const log::Record record, log::read_one(store_.log, at->position));
        BRAID_ASSIGN(const history::CommitLinks links, history::links_of(record));
        if (links.meta.branch == manifest::kMainIncarnation) break;
        BRAID_TRY(add_commit(record));
        at = links.first_parent();
      }
    }
    return Unit{};
  }

  /// False if cleanup has removed some of the rows from their records.
  Result<bool> read_commits_after(Position position) {
    const auto visit = [&](const log::Record& record) -> Result<base::Visit> {
      BRAID_ASSIGN(const bool is_commit, commit::changes_rows(record));
      BRAID_ASSIGN(const bool is_whole, is_commit ? add_commit(record) : Result<bool>(true));
      return is_whole ? base::Visit::kContinue : base::Visit::kStop;
    };
    BRAID_ASSIGN(const bool is_stopped,
                 store_.log.read_until(position.next(), root_->position, visit));
    return !is_stopped;
  }

 private:
  Result<bool> add_commit(const log::Record& record) {
    if (commit::is_reduced(record, state::SectionTag::changes)) return false;
    BRAID_ASSIGN(const commit::CommitRecord commit, commit::decode_commit(record, store_.graph));
    if (!commit.meta) return true;
    const schema::Schema& schema = root_->catalogs->schema_at(commit.meta->catalog);
    if (!schema.is_schemaless()) return true;
    BRAID_ASSIGN(const table::ChangeSet changes, commit::inline_rows_of(record, schema));
    for (const table::TableChanges& written : changes.tables) {
      for (const table::RowChange& change : written.rows) {
        if (change.kind != table::ChangeKind::remove) add_row(change.row);
      }
    }
    for (const table::Pin& pin : commit.pins) {
      if (!root_->layers->names(pin.object)) return false;
      BRAID_TRY(add_file(pin));
    }
    return true;
  }

  Status add_file(const table::Pin& pin) {
    const std::shared_ptr<const schema::Schema> schema(names_.catalog, &names_.catalog->schema());
    if (names_.missing.empty() || table::type_of(*schema, pin.table) == nullptr ||
        !files_.insert(pin.object).second)
      return Unit{};
    BRAID_ASSIGN(const auto fragment, commit::open_pinned(pin, schema, store_.fragments));
    table::FragmentCursor cursor(fragment);
    BRAID_TRY(cursor.seek(""));
    std::vector<std::string_view> labels;
    for (; cursor.valid() && !names_.missing.empty(); labels.clear()) {
      BRAID_ASSIGN(const bool is_removed, cursor.is_removed());
      if (!is_removed) BRAID_TRY(fragment->labels(cursor.place(), labels));
      const auto is_news = [&](std::string_view label) {
        return !names_.found.contains(label) || names_.missing.contains(label);
      };
      if (std::ranges::any_of(labels, is_news)) {
        BRAID_ASSIGN(const table::FragmentRow stored, cursor.row());
        add_row(stored.row);
      }
      BRAID_TRY(cursor.next());
    }
    return Unit{};
  }

  void add_row(const table::RowImage& row) {
    for (const std::string& label : table::labels_or_type(row)) {
      const auto [properties, is_new] = names_.found.try_emplace(label);
      if (is_new) ++names_.found_count;
      const auto missing = names_.missing.find(label);
      if (missing == names_.missing.end()) continue;
      for (const std::string& name : table::schemaless_properties(row).names) {
        if (properties->second.insert(name).second) ++names_.found_count;
        missing->second.erase(name);
      }
      if (missing->second.empty()) names_.missing.erase(missing);
    }
  }

  const history::Store& store_;
  const std::shared_ptr<const manifest::Root> root_;
  RowNames& names_;
  std::set<std::string> files_;
};

}  // namespace

Status update_row_names(const Graph& graph, RowNames& names) {
  BRAID_ASSIGN(GraphCore* const core, Permit(graph).core({need::all_branches()}));
  BRAID_ASSIGN(const auto root, core->root());
  if (root->position == names.read_up_to) return Unit{};
  BRAID_ASSIGN(const auto* const main, history::find_branch(*root, manifest::kMainBranch));
  names.catalog = root->catalogs->at(main->catalog)->catalog;
  if (names.catalog->schema().is_schemaless() && !names.missing.empty()) {
    RowNameReader reader(core->store(), root, names);
    const bool can_follow = names.read_up_to != Position{} && names.read_up_to < root->position;
    BRAID_ASSIGN(const bool has_followed,
                 can_follow ? reader.read_commits_after(names.read_up_to) : Result<bool>(false));
    if (!has_followed) BRAID_TRY(reader.read_stored(*main));
  }
  names.read_up_to = root->position;
  return Unit{};
}

}  // namespace braid::engine
