// SPDX-License-Identifier: Apache-2.0
#include "txn/history/written_rows.h"

#include "txn/commit/committed_rows.h"
#include "txn/commit/replay.h"

namespace braid::history {
namespace {

/// An entry of a set of strings, without its text.
constexpr std::uint64_t kIdEntryBytes = 80;

Position position_of(const Revision& commit) { return commit ? commit->position : Position{}; }

}  // namespace

Status IdSet::insert(std::string_view id) {
  const std::size_t before = ids_.size();
  ids_.emplace_hint(ids_.end(), id);
  return memory_.grow(ids_.size() == before ? 0 : kIdEntryBytes + id.size());
}

Status IdSet::insert_all(const table::Image& image, schema::TypeRef type) {
  if (!type) return Unit{};
  return image.uncached().scan(
      type->id, [&](const table::StoredRow& stored) { return insert(stored.row.id); });
}

void IdMerge::add(std::size_t tag, std::shared_ptr<const IdSet> set) {
  const auto first = set->ids().lower_bound(first_id_);
  if (first != set->ids().end())
    sources_.emplace(Entry(*first, tag), Source{std::move(set), first, {}});
}

Status IdMerge::add(std::size_t tag, std::shared_ptr<const table::Fragment> fragment) {
  table::FragmentCursor cursor(std::move(fragment));
  BRAID_TRY(cursor.seek(first_id_));
  if (!cursor.valid()) return Unit{};
  Entry first(cursor.id(), tag);
  sources_.emplace(std::move(first), Source{nullptr, {}, std::move(cursor)});
  return Unit{};
}

Result<std::optional<IdMerge::Entry>> IdMerge::next() {
  if (sources_.empty()) return std::optional<Entry>();
  Entry lowest = sources_.begin()->first;
  while (!sources_.empty() && sources_.begin()->first == lowest) {
    auto node = sources_.extract(sources_.begin());
    Source& source = node.mapped();
    if (std::optional<table::FragmentCursor>& cursor = source.in_fragment) {
      BRAID_TRY(cursor->next());
      if (!cursor->valid()) continue;
      node.key().first = cursor->id();
    } else {
      if (++source.in_set == source.set->ids().end()) continue;
      node.key().first = *source.in_set;
    }
    sources_.insert(std::move(node));
  }
  return std::optional(std::move(lowest));
}

Result<WrittenRows> WrittenRows::between(const Store& store, const manifest::Root& root,
                                         const CommitView& from, const CommitView& to,
                                         std::uint64_t id_bytes_max) {
  WrittenRows rows(store, from, to);
  Revision newer = from.branch.head;
  Revision older = to.branch.head;
  while (newer != older) {
    BRAID_TRY(store.step_commit());
    if (position_of(newer) < position_of(older)) std::swap(newer, older);
    BRAID_ASSIGN(const log::Record record, log::read_one(store.log, newer->position));
    BRAID_TRY(rows.add_commit(root, record));
    if (rows.id_bytes_ > id_bytes_max) {
      for (const auto& [table, written] : std::exchange(rows.written_, {}))
        rows.unknown_.insert(table);
      rows.id_bytes_ = 0;
    }
    BRAID_ASSIGN(const CommitLinks links, links_of(record));
    newer = links.first_parent();
  }
  if (newer) rows.common_ = &from.version().as_of(newer->position).catalog->schema();
  return rows;
}

Status WrittenRows::add_commit(const manifest::Root& root, const log::Record& record) {
  BRAID_ASSIGN(const commit::CommitRecord commit, commit::decode_commit(record, store_->graph));
  if (!commit.meta) return commit::does_not_follow(record.position, "parent");
  if (commit::is_reduced(record, state::SectionTag::changes)) {
    for (const manifest::TableCounts& counts : commit.meta->tables) unknown_.insert(counts.table);
    return Unit{};
  }
  const auto schema = root.catalogs->at(commit.meta->catalog)->schema();
  BRAID_ASSIGN(const table::ChangeSet changes, commit::inline_rows_of(record, *schema));
  for (const table::TableChanges& table : changes.tables) {
    if (unknown_.contains(table.table)) continue;
    std::shared_ptr<IdSet>& ids = written_[table.table].in_records;
    if (ids == nullptr) ids = std::make_shared<IdSet>(*store_);
    id_bytes_ -= ids->bytes();
    for (const table::RowChange& change : table.rows) BRAID_TRY(ids->insert(change.row.id));
    id_bytes_ += ids->bytes();
  }
  for (const table::Pin& pin : commit.pins) {
    if (!root.layers->names(pin.object)) unknown_.insert(pin.table);
    if (!unknown_.contains(pin.table)) written_[pin.table].pins.emplace_back(pin, schema);
  }
  return Unit{};
}

bool WrittenRows::needs_scan(schema::TypeRef from, schema::TypeRef to) const {
  if (unknown_.contains(to->id) || (from && unknown_.contains(from->id))) return true;
  if (common_ == nullptr) return false;
  if (to_->image.may_hide(to->id) || (from && from_->image.may_hide(from->id))) {
    // Under another schema, the same rules may select other rows.
    if (from_->branch.catalog != to_->branch.catalog) return true;
    if (to.is_edge && !unknown_.empty()) return true;
  }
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
                                   IdMerge& ids) const {
  if (needs_scan(from, to)) {
    if (from) BRAID_TRY(add_stored(from_->image, from->id, tag, ids));
    return add_stored(to_->image, to->id, tag, ids);
  }
  BRAID_TRY(add_written(to->id, tag, ids));
  if (from && from->id != to->id) BRAID_TRY(add_written(from->id, tag, ids));
  if (!to.is_edge || common_ == nullptr || !to_->image.may_hide(to->id)) return Unit{};
  auto edges = std::make_shared<IdSet>(*store_);
  BRAID_TRY(add_edges_of_hidden_nodes(*to.edge(), *edges));
  ids.add(tag, std::move(edges));
  return Unit{};
}

Status WrittenRows::add_written(TableId table, std::size_t tag, IdMerge& ids) const {
  const auto found = written_.find(table);
  if (found == written_.end()) return Unit{};
  if (found->second.in_records != nullptr) ids.add(tag, found->second.in_records);
  for (const auto& [pin, schema] : found->second.pins) {
    if (pin.summary.last_id < ids.first_id()) continue;
    BRAID_TRY(store_->step_commit());
    BRAID_ASSIGN(auto fragment, commit::open_pinned(pin, schema, store_->fragments));
    BRAID_TRY(ids.add(tag, std::move(fragment)));
  }
  return Unit{};
}

Status WrittenRows::add_stored(const table::Image& image, TableId table, std::size_t tag,
                               IdMerge& ids) const {
  auto unflushed = std::make_shared<IdSet>(*store_);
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

Status WrittenRows::add_edges_of_hidden_nodes(const schema::EdgeType& type, IdSet& edges) const {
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
