// SPDX-License-Identifier: Apache-2.0
#include "txn/history/diff_candidates.h"

#include <algorithm>

#include "base/env/cap.h"
#include "txn/commit/committed_rows.h"
#include "txn/commit/replay.h"
#include "txn/history/ancestry_index.h"
#include "txn/history/outlines.h"

namespace braid::history {
namespace {

/// An entry of a set of strings, without its text.
constexpr std::uint64_t kIdEntryBytes = 80;

Position position_of(const Revision& commit) { return commit ? commit->position : Position{}; }

/// Calls `visit(outline, is on the path of to)`, newest first, while it returns true. Returns the
/// common first-parent ancestor, unless it was stopped.
template <class Visit>
Result<Position> walk_to_common_ancestor(Outlines outlines, const CommitView& earlier,
                                         const CommitView& later, const Visit& visit) {
  Position from = position_of(earlier.branch.head);
  Position to = position_of(later.branch.head);
  for (bool continues = true; continues && from != to;) {
    const bool is_forward = from < to;
    Position& newer = is_forward ? to : from;
    BRAID_ASSIGN(const OutlinePointer commit, outlines.at(newer));
    BRAID_ASSIGN(continues, visit(*commit, is_forward));
    newer = commit->parent;
  }
  return from;
}

/// The commits of a side that its base lacks, if no others can make a row differ between the two.
struct OwnCommits {
  std::vector<CommitSpan> spans;
  /// The merges among them that only combine the others' changes.
  std::set<Position> clean_merges;
};

/// A conflict can undo a change that the base has, and no commit of the side then writes that row.
Result<bool> brings_part_of(const AncestryIndex& index, const MergeFacts& merge,
                            const Lineage& base) {
  const CommitSpan at{merge.merge.branch, {merge.merge.position.value - 1}, merge.merge.position};
  BRAID_ASSIGN(const auto brought, index.marks(table::MarkKind::kBrought, {}, 0, at));
  for (const table::Mark& mark : brought) {
    BRAID_ASSIGN(const Position known, index.newest(base, mark.origin.branch));
    if (known != Position{}) return true;
  }
  return false;
}

// The paths over first parents are the same commits if the base is on that of the side. Otherwise
// they reach back to the first fork, however often the two have merged since.
Result<std::optional<OwnCommits>> own_commits_of(const Store& store, const manifest::Root& root,
                                                 const CommitView& from, const CommitView& to) {
  const Lineage base = lineage_of(from.branch);
  const Lineage side = lineage_of(to.branch);
  const auto has_base = [&](const CommitPlace& step) { return step.branch == base.front().branch; };
  if (base.empty() || side.empty()) return std::optional<OwnCommits>();
  const auto step = std::ranges::find_if(side, has_base);
  if ((step != side.end() && step->position >= base.front().position) ||
      !from.image.schema().shares_types_with(to.image.schema()))
    return std::optional<OwnCommits>();
  const AncestryIndex index(store, root);
  BRAID_ASSIGN(const bool is_ancestor, index.contains(side, base.front()));
  BRAID_ASSIGN(const bool is_covered, is_ancestor ? index.covers(side, base) : Result<bool>(false));
  if (!is_covered) return std::optional<OwnCommits>();
  OwnCommits own;
  BRAID_ASSIGN(own.spans, index.own_commits(side, base));
  for (const CommitSpan& span : own.spans) {
    BRAID_ASSIGN(const auto merges, index.merges_in(span));
    for (const MergeFacts& merge : merges) {
      if (merge.is_clean) own.clean_merges.insert(merge.merge.position);
      BRAID_ASSIGN(const bool may_hide_a_change,
                   merge.is_clean ? Result<bool>(false) : brings_part_of(index, merge, base));
      if (may_hide_a_change) return std::optional<OwnCommits>();
    }
  }
  return std::optional(std::move(own));
}

/// Calls `visit(outline)` while it returns true.
template <class Visit>
Status walk_own_commits(Outlines outlines, const OwnCommits& own, const Visit& visit) {
  return walk_spans(own.spans, [&](Position position) -> Result<std::optional<Position>> {
    BRAID_ASSIGN(const OutlinePointer commit, outlines.at(position));
    BRAID_ASSIGN(const bool continues,
                 own.clean_merges.contains(position) ? Result<bool>(true) : visit(*commit));
    return continues ? std::optional(commit->parent) : std::nullopt;
  });
}

/// By the tags of its sections, because cleanup may have removed the list of moved edges.
bool changes_only_rows(const log::Record& record) {
  return std::ranges::none_of(record.sections, [](const log::Section& section) {
    return section.tag == state::number_of(state::SectionTag::schema) ||
           section.tag == state::number_of(state::SectionTag::moved_edges);
  });
}

/// Moves a cursor forward to the first row whose id is not below `id`, by steps if that is near.
Status advance_to(table::FragmentCursor& cursor, std::string_view id) {
  constexpr int kStepsPerSeek = 12;
  for (int steps = 0; cursor.valid() && cursor.id() < id; ++steps) {
    if (steps == kStepsPerSeek) return cursor.seek(id);
    BRAID_TRY(cursor.next());
  }
  return Unit{};
}

/// False if each row with such a net change is also in another commit. A row that is removed and
/// inserted again counts as updated.
bool may_cause(const WrittenRows::Files& files, std::span<const RowChange::Kind> kinds) {
  const auto has = [&](RowChange::Kind kind) {
    if (kind == RowChange::Kind::kInserted) return files.counts.inserted > 0;
    return files.counts.removed > 0 ||
           (kind == RowChange::Kind::kUpdated && files.counts.updated > 0);
  };
  return kinds.empty() || !files.is_plain_change || std::ranges::any_of(kinds, has);
}

}  // namespace

Status ChargedIds::insert(std::string_view id) {
  const std::size_t before = ids_.size();
  ids_.emplace_hint(ids_.end(), id);
  return memory_.grow(ids_.size() == before ? 0 : kIdEntryBytes + id.size());
}

Status ChargedIds::insert_all(const table::Image& image, schema::TypeRef type) {
  if (!type) return Unit{};
  return image.uncached().scan(
      type->id, [&](const table::StoredRow& stored) { return insert(stored.row.id); });
}

void IdMerge::add(std::size_t tag, std::shared_ptr<const ChargedIds> set) {
  const auto first = set->ids().lower_bound(first_id_);
  if (first != set->ids().end())
    sources_.emplace(Entry(*first, tag), Source{std::move(set), first, {}});
}

Status IdMerge::add(std::size_t tag, std::shared_ptr<const table::Fragment> fragment) {
  table::FragmentCursor cursor(fragment);
  BRAID_TRY(cursor.seek(first_id_));
  if (!cursor.valid()) return Unit{};
  Entry first(cursor.id(), tag);
  sources_.emplace(std::move(first), Source{nullptr, {}, std::move(cursor), std::move(fragment)});
  return Unit{};
}

Status IdMerge::advance_lowest(std::string_view at_least) {
  auto node = sources_.extract(sources_.begin());
  Source& source = node.mapped();
  if (std::optional<table::FragmentCursor>& cursor = source.in_fragment) {
    BRAID_TRY(cursor->next());
    BRAID_TRY(advance_to(*cursor, at_least));
    if (!cursor->valid()) return Unit{};
    node.key().first = cursor->id();
  } else {
    const std::set<std::string>& ids = source.set->ids();
    if (++source.in_set != ids.end() && *source.in_set < at_least)
      source.in_set = ids.lower_bound(std::string(at_least));
    if (source.in_set == ids.end()) return Unit{};
    node.key().first = *source.in_set;
  }
  sources_.insert(sources_.begin(), std::move(node));
  return Unit{};
}

Result<std::optional<IdMerge::Entry>> IdMerge::next() {
  if (sources_.empty()) return std::optional<Entry>();
  Entry lowest = sources_.begin()->first;
  while (!sources_.empty() && sources_.begin()->first == lowest) BRAID_TRY(advance_lowest());
  return std::optional(std::move(lowest));
}

Status IdMerge::skip_to(std::string_view id) {
  while (!sources_.empty() && sources_.begin()->first.first < id) BRAID_TRY(advance_lowest(id));
  return Unit{};
}

Result<std::vector<std::string>> IdMerge::sample(std::uint64_t step) const {
  std::vector<std::string> ids;
  for (const auto& [entry, source] : sources_) {
    if (source.set != nullptr) {
      std::uint64_t count = 0;
      for (const std::string& id : source.set->ids()) {
        if (++count % step == 0) ids.push_back(id);
      }
      continue;
    }
    for (std::uint64_t row = step - 1; row < source.fragment->rows(); row += step) {
      BRAID_ASSIGN(const auto place, source.fragment->place_of(static_cast<std::uint32_t>(row)));
      BRAID_ASSIGN(ids.emplace_back(), source.fragment->id_at(place));
    }
  }
  std::ranges::sort(ids);
  return ids;
}

Result<std::optional<std::string>> IdMerge::next_shared(const Store& store,
                                                        std::span<const std::size_t> groups,
                                                        std::vector<std::size_t>& tags) {
  tags.clear();
  while (!sources_.empty()) {
    BRAID_TRY(store.step_row());
    const Entry& lowest = sources_.begin()->first;
    const auto other = std::ranges::find_if(sources_, [&](const auto& source) {
      return groups[source.first.second] != groups[lowest.second];
    });
    if (other == sources_.end()) break;
    if (other->first.first != lowest.first) {
      BRAID_TRY(advance_lowest(other->first.first));
      continue;
    }
    std::string id = lowest.first;
    while (!sources_.empty() && sources_.begin()->first.first == id) {
      tags.push_back(sources_.begin()->first.second);
      BRAID_TRY(advance_lowest());
    }
    return std::optional(std::move(id));
  }
  return std::optional<std::string>();
}

Result<WrittenRows> WrittenRows::between(const Store& store, const manifest::Root& root,
                                         const CommitView& from, const CommitView& to,
                                         std::uint64_t id_bytes_max) {
  WrittenRows rows(store, from, to);
  BRAID_TRY(rows.add_commits(root, id_bytes_max, false));
  return rows;
}

Result<WrittenRows> WrittenRows::for_merge(const Store& store, const manifest::Root& root,
                                           const CommitView& from, const CommitView& to,
                                           std::uint64_t id_bytes_max) {
  BRAID_ASSIGN(const auto own, own_commits_of(store, root, from, to));
  if (!own || !to.uncommitted.empty()) return between(store, root, from, to, id_bytes_max);
  WrittenRows rows(store, from, to);
  rows.common_ = &from.image.schema();
  const auto add = [&](const CommitOutline& commit) -> Result<bool> {
    BRAID_TRY(rows.add_commit(root, commit, true));
    rows.limit_ids(id_bytes_max);
    return true;
  };
  BRAID_TRY(walk_own_commits({store, root}, *own, add));
  const auto is_known = [&](const auto& entry) {
    return table::type_of(to.image.schema(), entry.first) != nullptr;
  };
  // A merge may have moved the rows of another branch's table into one of these.
  if (std::ranges::all_of(rows.extents_, is_known)) return rows;
  return between(store, root, from, to, id_bytes_max);
}

void WrittenRows::limit_ids(std::uint64_t id_bytes_max) {
  if (id_bytes_ <= id_bytes_max) return;
  for (const auto& entry : std::exchange(written_, {})) unknown_.insert(entry.first);
  id_bytes_ = 0;
}

Result<WrittenRows> WrittenRows::for_diff(const Store& store, const manifest::Root& root,
                                          const CommitView& from, const CommitView& to) {
  WrittenRows rows(store, from, to);
  BRAID_TRY(
      rows.add_commits(root, store.budget ? store.budget->bytes_max() / 4 : UINT64_MAX, true));
  return rows;
}

// Under one schema, a merge changes only rows in which its sides differ, though in another way.
Result<WrittenRows> WrittenRows::for_preview(const Store& store, const manifest::Root& root,
                                             const CommitView& from, const CommitView& to) {
  if (from.branch.catalog != to.branch.catalog || &from.image.schema() != &to.image.schema()) {
    WrittenRows all(store, from, to);
    for (const schema::TypeRef type : schema::types_of(to.image.schema()))
      all.unknown_.insert(type->id);
    return all;
  }
  BRAID_ASSIGN(WrittenRows rows, for_diff(store, root, from, to));
  for (auto& entry : rows.written_) {
    for (Files& files : entry.second.in_files) files.is_plain_change = false;
  }
  return rows;
}

Status WrittenRows::add_commits(const manifest::Root& root, std::uint64_t id_bytes_max,
                                bool may_scan) {
  const auto add = [&](const CommitOutline& commit, bool is_forward) -> Result<bool> {
    BRAID_TRY(add_commit(root, commit, is_forward));
    if (may_scan) BRAID_TRY(forget_large_parts());
    limit_ids(id_bytes_max);
    return true;
  };
  BRAID_ASSIGN(const Position common, walk_to_common_ancestor({*store_, root}, *from_, *to_, add));
  if (common != Position{}) common_ = &from_->version().as_of(common).catalog->schema();
  for (const table::ChangeSet& changes : to_->uncommitted) {
    hash_change_.reset();
    common_ = &from_->image.schema();
    for (const table::TableChanges& table : changes.tables) {
      extents_[table.table].rows += table.rows.size();
      extents_[table.table].removed += table.rows.size();
      for (const table::RowChange& change : table.rows)
        BRAID_TRY(add_id(table.table, change.row.id));
    }
  }
  return Unit{};
}

Result<bool> WrittenRows::is_large_part(TableId table, std::uint64_t ids) const {
  constexpr env::Cap kIdsMin{16'384, 2, env::Beyond::kSpills};
  constexpr std::uint64_t kScannedRowsPerId = 32;
  if (ids < kIdsMin()) return false;
  BRAID_ASSIGN(const std::uint64_t rows, rows_in_fragments(to_->image, table));
  return rows <= ids * kScannedRowsPerId;
}

Status WrittenRows::forget_large_parts() {
  for (auto& [table, rows] : written_) {
    if (rows.in_records == nullptr || table::type_of(to_->image.schema(), table) == nullptr)
      continue;
    BRAID_ASSIGN(const bool is_large, is_large_part(table, rows.in_records->ids().size()));
    if (!is_large) continue;
    id_bytes_ -= rows.in_records->bytes();
    rows = {};
    unknown_.insert(table);
  }
  return Unit{};
}

Result<bool> WrittenRows::prefers_scan(schema::TypeRef from, schema::TypeRef to) const {
  if (needs_scan(from, to)) return true;
  if (!to.is_edge) return false;
  // add_edges_of_hidden_nodes() looks up each written node.
  const schema::Schema& schema = to_->image.schema();
  std::uint64_t lookups = 0;
  for (const TableId nodes : {schema.from_type(*to.edge()).id, schema.to_type(*to.edge()).id})
    lookups += to_->image.may_hide(nodes) ? extent(nodes).rows : 0;
  return is_large_part(to->id, lookups);
}

Result<bool> WrittenRows::exceed(const Store& store, const manifest::Root& root,
                                 const CommitView& from, const CommitView& to,
                                 std::uint64_t rows_max, std::uint64_t file_bytes_max) {
  std::uint64_t rows = 0;
  std::uint64_t file_bytes = 0;
  const auto is_within = [&] { return rows <= rows_max && file_bytes <= file_bytes_max; };
  const auto add = [&](const CommitOutline& commit, bool = true) -> Result<bool> {
    for (const manifest::TableCounts& counts : commit.counts)
      rows += counts.inserted + counts.updated + counts.removed;
    file_bytes += commit.file_bytes;
    return is_within();
  };
  BRAID_ASSIGN(const auto own, own_commits_of(store, root, from, to));
  if (own) {
    BRAID_TRY(walk_own_commits({store, root}, *own, add));
  } else {
    BRAID_TRY(walk_to_common_ancestor({store, root}, from, to, add));
  }
  return !is_within();
}

WrittenRows::Extent WrittenRows::extent(TableId table) const {
  const auto found = extents_.find(table);
  return found == extents_.end() ? Extent{} : found->second;
}

const WrittenRows::Written* WrittenRows::written(TableId table) const {
  const auto found = written_.find(table);
  return found == written_.end() || unknown_.contains(table) ? nullptr : &found->second;
}

Status WrittenRows::add_commit(const manifest::Root& root, const CommitOutline& commit,
                               bool is_forward) {
  for (const manifest::TableCounts& counts : commit.counts) {
    Extent& sum = extents_[counts.table];
    sum.rows += counts.inserted + counts.updated + counts.removed;
    sum.removed += is_forward ? counts.removed : counts.inserted;
  }
  if (!commit.rows) return add_record(root, commit.position, is_forward);
  for (const auto& [table, id] : commit.rows->ids) {
    if (!unknown_.contains(table)) BRAID_TRY(add_id(table, id));
  }
  add_hash_change(commit.rows->hash_parts, is_forward);
  return Unit{};
}

Status WrittenRows::add_record(const manifest::Root& root, Position position, bool is_forward) {
  BRAID_TRY(store_->step_commit());
  BRAID_ASSIGN(const log::Record record, log::read_one(store_->log, position));
  BRAID_ASSIGN(const commit::CommitRecord commit, commit::decode_commit(record, store_->graph));
  if (!commit.meta) return commit::does_not_follow(record.position, "parent");
  const bool is_reduced = commit::is_reduced(record, state::SectionTag::changes);
  if (is_forward) BRAID_TRY(add_marked(record, commit.marks));
  // A schema change may alter the hash of a table without writing its rows.
  bool is_needed = commit.meta->catalog == record.position;
  for (const manifest::TableCounts& counts : commit.meta->tables) {
    if (is_reduced) unknown_.insert(counts.table);
    is_needed = is_needed || !unknown_.contains(counts.table);
  }
  if (!is_needed) return Unit{};
  if (is_reduced || std::ranges::any_of(record.sections, &log::Section::replaced))
    hash_change_.reset();
  if (is_reduced) return Unit{};
  BRAID_ASSIGN(const table::ChangeSet changes,
               commit::inline_rows_of(record, root.catalogs->schema_at(commit.meta->catalog)));
  for (const table::TableChanges& table : changes.tables) {
    if (unknown_.contains(table.table)) continue;
    for (const table::RowChange& change : table.rows) BRAID_TRY(add_id(table.table, change.row.id));
  }
  add_files(root, commit, is_forward && changes_only_rows(record));
  add_hash_change(changes.hash_parts, is_forward);
  return Unit{};
}

void WrittenRows::add_hash_change(std::span<const table::HashPart> parts, bool is_forward) {
  if (!hash_change_) return;
  for (const table::HashPart& part : parts) {
    if (is_forward) {
      hash_change_->add({part.table, part.property}, part.delta);
    } else {
      hash_change_->remove({part.table, part.property}, part.delta);
    }
  }
}

Status WrittenRows::add_id(TableId table, std::string_view id) {
  std::shared_ptr<ChargedIds>& ids = written_[table].in_records;
  if (ids == nullptr) ids = std::make_shared<ChargedIds>(*store_);
  id_bytes_ -= ids->bytes();
  Status added = ids->insert(id);
  id_bytes_ += ids->bytes();
  return added;
}

Status WrittenRows::add_marked(const log::Record& record, const std::vector<table::Mark>& marks) {
  const bool is_reduced = commit::is_reduced(record, state::SectionTag::marks);
  for (const table::Mark& mark : marks) {
    if (mark.table == TableId{} || (mark.id.empty() && !is_reduced)) continue;
    Extent& sum = extents_[mark.table];
    ++sum.rows;
    ++sum.removed;
    if (is_reduced) unknown_.insert(mark.table);
    if (!unknown_.contains(mark.table)) BRAID_TRY(add_id(mark.table, mark.id));
  }
  return Unit{};
}

void WrittenRows::add_files(const manifest::Root& root, const commit::CommitRecord& commit,
                            bool is_plain_change) {
  if (commit.pins.empty()) return;
  for (const manifest::TableCounts& counts : commit.meta->tables) {
    Files files{{}, root.catalogs->at(commit.meta->catalog)->schema(), counts, is_plain_change};
    for (const table::Pin& pin : commit.pins) {
      if (pin.table != counts.table) continue;
      if (!root.layers->names(pin.object)) unknown_.insert(pin.table);
      files.pins.push_back(pin);
    }
    if (!unknown_.contains(counts.table))
      written_[counts.table].in_files.push_back(std::move(files));
  }
}

bool WrittenRows::needs_scan(schema::TypeRef from, schema::TypeRef to) const {
  if (unknown_.contains(to->id) || (from && unknown_.contains(from->id))) return true;
  if (common_ == nullptr) return false;
  if (to_->image.may_hide(to->id) || (from && from_->image.may_hide(from->id))) {
    // Under another schema, the same rules may select other rows.
    if (from_->version().position != to_->version().position) return true;
    if (to.is_edge && !unknown_.empty()) return true;
  }
  return has_replaced_values(from, to);
}

bool WrittenRows::has_replaced_values(schema::TypeRef from, schema::TypeRef to) const {
  if (common_ == nullptr) return false;
  const schema::RecordType* const common = table::type_of(*common_, to->id);
  if (!from || from->id != to->id) {
    return common != nullptr || (from && table::type_of(*common_, from->id) != nullptr);
  }
  if (common == nullptr) return false;
  const schema::Pairing pairing = schema::pair_properties(*from.record, *to.record);
  for (std::size_t i = 0; i < pairing.size(); ++i) {
    const PropertyId later = to->properties[i].id;
    const PropertyId earlier = pairing[i] ? from->properties[*pairing[i]].id : PropertyId{};
    if (earlier != later &&
        (common->property(earlier) != nullptr || common->property(later) != nullptr))
      return true;
  }
  return false;
}

Status WrittenRows::add_candidates(schema::TypeRef from, schema::TypeRef to, std::size_t tag,
                                   IdMerge& ids, std::span<const RowChange::Kind> kinds) const {
  if (needs_scan(from, to)) {
    if (from) BRAID_TRY(add_stored_ids(*store_, from_->image, from->id, tag, ids));
    return add_stored_ids(*store_, to_->image, to->id, tag, ids);
  }
  // Under row rules, an update can also hide or reveal a row.
  if (store_->rows != nullptr || (from && from->id != to->id)) kinds = {};
  BRAID_TRY(add_written(to->id, tag, ids, kinds));
  if (from && from->id != to->id) BRAID_TRY(add_written(from->id, tag, ids));
  if (!to.is_edge || common_ == nullptr || !to_->image.may_hide(to->id)) return Unit{};
  auto edges = std::make_shared<ChargedIds>(*store_);
  BRAID_TRY(add_edges_of_hidden_nodes(*to.edge(), *edges));
  ids.add(tag, std::move(edges));
  return Unit{};
}

Status WrittenRows::add_written(TableId table, std::size_t tag, IdMerge& ids,
                                std::span<const RowChange::Kind> kinds) const {
  const auto found = written_.find(table);
  if (found == written_.end()) return Unit{};
  if (found->second.in_records != nullptr) ids.add(tag, found->second.in_records);
  for (const Files& files : found->second.in_files) {
    if (!may_cause(files, kinds)) continue;
    for (const table::Pin& pin : files.pins) {
      if (pin.summary.last_id < ids.first_id()) continue;
      BRAID_TRY(store_->step_commit());
      BRAID_ASSIGN(auto fragment, commit::open_pinned(pin, files.schema, store_->fragments));
      BRAID_TRY(ids.add(tag, std::move(fragment)));
    }
  }
  return Unit{};
}

Result<std::uint64_t> rows_in_fragments(const table::Image& image, TableId table) {
  BRAID_ASSIGN(const auto fragments, image.fragments(table));
  std::uint64_t rows = 0;
  for (const table::PinnedFragment& pinned : fragments) rows += pinned.pin->summary.rows;
  return rows;
}

Status add_stored_ids(const Store& store, const table::Image& image, TableId table, std::size_t tag,
                      IdMerge& ids) {
  auto unflushed = std::make_shared<ChargedIds>(store);
  BRAID_TRY(image.uncached().delta_rows(
      table, [&](std::string_view id, Position, const table::RowPlace* place) {
        return place == nullptr || id < ids.first_id() ? Status(Unit{}) : unflushed->insert(id);
      }));
  ids.add(tag, std::move(unflushed));
  BRAID_ASSIGN(const auto fragments, image.fragments(table));
  for (const table::PinnedFragment& pinned : fragments) {
    BRAID_ASSIGN(auto fragment, image.open(pinned));
    BRAID_TRY(ids.add(tag, std::move(fragment)));
  }
  return Unit{};
}

Status WrittenRows::add_edges_of_hidden_nodes(const schema::EdgeType& type,
                                              ChargedIds& edges) const {
  const schema::Schema& schema = to_->image.schema();
  const auto add = [&](const table::AdjacentEdge& edge) { return edges.insert(edge.id); };
  for (const auto& [nodes, direction] :
       {std::pair(schema.from_type(type).id, state::Direction::kOut),
        std::pair(schema.to_type(type).id, state::Direction::kIn)}) {
    if (!to_->image.may_hide(nodes)) continue;
    IdMerge written;
    BRAID_TRY(add_written(nodes, 0, written));
    for (;;) {
      BRAID_TRY(store_->step_row());
      BRAID_ASSIGN(const auto entry, written.next());
      if (!entry) break;
      const std::string& node = entry->first;
      BRAID_ASSIGN(const auto earlier, from_->image.whole().find(nodes, node));
      if (!earlier) continue;  // the edges of a new node were written too
      BRAID_ASSIGN(const bool was_visible, from_->image.is_visible(nodes, node, *earlier));
      BRAID_ASSIGN(const bool is_hidden, to_->image.hides(nodes, node));
      if (was_visible == is_hidden)
        BRAID_TRY(to_->image.whole().edges(type.id, node, direction, add));
    }
  }
  return Unit{};
}

}  // namespace braid::history
