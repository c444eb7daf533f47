// SPDX-License-Identifier: Apache-2.0
#include "storage/table/mutation_builder.h"

#include <algorithm>
#include <unordered_set>

#include <fmt/format.h>

#include "base/env/cap.h"
#include "base/util/assert.h"
#include "base/util/text_order.h"
#include "base/value/value_codec.h"
#include "storage/schema/bindings.h"
#include "storage/state/keys.h"
#include "storage/table/conflict_terms.h"
#include "storage/table/edge_tables.h"
#include "storage/table/effects.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/endpoint_ids.h"
#include "storage/table/kept_keys.h"
#include "storage/table/large_values.h"
#include "storage/table/numbered_rows.h"
#include "storage/table/row_filter.h"
#include "storage/table/stored_vectors.h"

namespace braid::table {
namespace {

using state::Direction;

// Of so many removed nodes of a table, each one's edges are noted as read; of more, all edges.
constexpr env::Cap kNodesNotedMax{4'096, 2, env::Beyond::kConflicts};

// About so many rows are gone over in the time of one look-up of a node's edges. Fewer look-ups
// than the least are made without asking how many rows there are: delta rows are not counted.
constexpr std::uint64_t kRowsALookUp = 32;
constexpr std::size_t kLookUpsMin = 1'024;

const std::string& end_of(const RowImage& edge, Direction direction) {
  return direction == Direction::kOut ? edge.src : edge.dst;
}

/// Returns the ends whose types are still unknown.
UnknownEndpoints resolve_endpoint_keys(const schema::Schema& schema, RowWrite& row,
                                       UnknownEndpoints unknown) {
  const schema::EdgeType* edge = schema.edge_type(row.type->id);
  resolve_endpoint_key(schema, true, row.src, edge, unknown);
  resolve_endpoint_key(schema, false, row.dst, edge, unknown);
  if (edge->id != row.type->id) row.type = edge;
  return unknown;
}

}  // namespace

MutationBuilder::MutationBuilder(const Image& image, const Options& options)
    : image_(image),
      plan_(options.is_bound && !image.schema().bindings().empty() ? &image.schema().bindings()
                                                                   : nullptr),
      warnings_(options.warnings),
      vectors_(options.vectors),
      hash_(options.hash_salt),
      marker_(image, options.hash_salt) {}

MutationBuilder::Table& MutationBuilder::table_of(TableId table) {
  Table& found = tables_[table];
  if (found.type != nullptr) return found;
  found.type = type_of(image_.schema(), table);
  BRAID_ASSERT(found.type != nullptr);
  found.is_edge = edge_type_of(image_.schema(), table) != nullptr;
  return found;
}

const MutationBuilder::Pending& MutationBuilder::pending(TableId table) const {
  static const Pending kNone;
  const auto found = tables_.find(table);
  return found == tables_.end() ? kNone : found->second.rows;
}

void MutationBuilder::read_key(TableId table, std::string_view id) {
  if (tables_read_.contains(table)) return;  // whoever writes to it matters anyhow
  footprint_.keys.push_back(state::row_version_prefix(table, image_.branch(), id));
}

void MutationBuilder::read_existence(TableId table, std::string_view id) {
  if (!tables_read_.contains(table))
    footprint_.add_partial(state::row_version_prefix(table, image_.branch(), id));
}

void MutationBuilder::read_edges(TableId table, std::string_view node, Direction direction,
                                 std::optional<Term> type) {
  std::string key = state::adjacency_endpoint_prefix(direction, table, image_.branch(), node);
  if (type) return footprint_.add_partial(std::move(key), type);
  footprint_.keys.push_back(std::move(key));
}

Status MutationBuilder::step() {
  constexpr std::uint64_t kRowsBetweenPolls = 64;
  return ++steps_ % kRowsBetweenPolls == 0 && poll_ ? poll_() : Unit{};
}

Status MutationBuilder::expect(TableId table_id, std::size_t rows, std::size_t edits,
                               std::shared_ptr<const NumberedRows> stored) {
  Table& table = table_of(table_id);
  table.expected_rows = rows;
  table.edited.reserve(edits);
  // Only a lookup records the nodes that could hide an edge.
  if (stored == nullptr || (table.is_edge && image_.is_restricted())) return Unit{};
  // Branches share the numbering of equal files, but a row's stamp is where its branch pinned it.
  BRAID_ASSIGN(const auto fragments, FragmentRows::ordered_fragments(image_, table_id));
  const auto is_same = [](const PinnedFragment& left, const PinnedFragment& right) {
    return left.position == right.position && left.pin->object == right.pin->object;
  };
  if (std::ranges::equal(fragments, stored->base()->fragments(), is_same))
    table.stored = std::move(stored);
  return Unit{};
}

Result<std::optional<StoredRow>> MutationBuilder::stored_row(const Table& table,
                                                             std::string_view id,
                                                             Reading reading) const {
  if (table.stored == nullptr) return image_.row(table.type->id, id, reading);
  const RowNumber number = table.stored->find(id);
  BRAID_TRY(table.stored->base()->damage());
  if (number == kNoRow) return std::optional<StoredRow>();
  if (table.stored->delta(number) != nullptr) return image_.row(table.type->id, id, reading);
  BRAID_ASSIGN(StoredRow stored, table.stored->base()->read(number, reading));
  return std::optional(std::move(stored));
}

MutationBuilder::Row MutationBuilder::row_at(Table& table, std::size_t position) {
  auto& [id, now] = table.rows[position];
  return {position, id, now, table.before[position]};
}

std::optional<MutationBuilder::Row> MutationBuilder::known(Table& table, std::string_view id) {
  const auto found = table.rows.find(id);
  if (found == table.rows.end()) return std::nullopt;
  return row_at(table, static_cast<std::size_t>(found - table.rows.begin()));
}

MutationBuilder::Row MutationBuilder::enter(Table& table, std::string_view id,
                                            std::optional<StoredRow> stored) {
  table.rows.reserve(table.expected_rows);
  table.before.reserve(table.expected_rows);
  table.rows.add(std::string(id));
  Before& before = table.before.emplace_back();
  before.ordinal = kNoOrdinal;
  if (stored) {
    before.stamp = stored->stamp;
    before.row = std::move(stored->row);
  }
  return row_at(table, table.rows.size() - 1);
}

// T17: from the image only what no statement has looked at.
Result<MutationBuilder::Row> MutationBuilder::row_of(Table& table, std::string_view id,
                                                     Reading reading) {
  BRAID_TRY(step());
  if (const auto row = known(table, id)) return *row;
  BRAID_ASSIGN(auto stored, stored_row(table, id, reading));
  const bool is_there = stored.has_value();
  if (is_there) BRAID_TRY(load_checked_values(image_.schema(), *table.type, stored->row));
  const Row row = enter(table, id, std::move(stored));
  if (is_there) row.now = row.before.row;
  return row;
}

const schema::NodeType* MutationBuilder::embedding_type(TableId table) const {
  const schema::NodeType* const type = image_.schema().node_type(table);
  return type == nullptr || type->embeds.empty() ? nullptr : type;
}

Status MutationBuilder::assign_vectors(NodeWrite write) {
  constexpr std::uint64_t kPlacesBytesMax = std::uint64_t{64} << 20;
  if (stored_vectors_ == nullptr) {
    const auto poll = [own = poll_]() -> Status { return own ? own() : Unit{}; };
    stored_vectors_ = std::make_shared<StoredVectors>(image_, kPlacesBytesMax, poll);
  }
  write.stored = stored_vectors_.get();
  BRAID_TRY(assign_embedded_vectors(write, vectors_, counts_.vector_gaps));
  return Unit{};
}

Status MutationBuilder::insert(const RowWrite& row) {
  RowWrite write = row;
  if (row.is_edge) resolve_endpoint_keys(image_.schema(), write, {});
  RowImage made;
  BRAID_TRY(make_row(write, made));
  Table& table = table_of(row.type->id);
  table.has_unchecked_endpoints = true;
  BRAID_ASSIGN(const Row found, claim_id(table, write, made.id));
  return put(table, found, write, made, Successor::kSameEnds);
}

Result<std::optional<std::string>> MutationBuilder::create(RowWrite& row, bool is_move) {
  RowImage made;
  BRAID_TRY(make_row(row, made));
  Table& table = table_of(row.type->id);
  if (!row.id && !row.type->is_keyed() && plan_ == nullptr && !image_.is_restricted() &&
      embedding_type(row.type->id) == nullptr) {
    BRAID_TRY(add_fresh(table, row, std::move(made)));
    return std::optional<std::string>();
  }
  BRAID_ASSIGN(const Row found, claim_id(table, row, made.id));
  if (found.now) return std::optional(std::move(made.id));
  const Successor other = row.id ? Successor::kAnyEnds : Successor::kSameEnds;
  BRAID_TRY(put(table, found, row, made, is_move ? Successor::kMovedEdge : other));
  return std::optional<std::string>();
}

Result<MutationBuilder::Row> MutationBuilder::claim_id(Table& table, const RowWrite& write,
                                                       std::string_view id) {
  // Nobody else can write a row whose id was drawn for it.
  if (write.id || write.type->is_keyed()) read_key(write.type->id, id);
  // Checked now, because removing the new row again would cascade to the edges of the hidden one.
  BRAID_ASSIGN(const bool is_hidden, image_.hides(write.type->id, id));
  if (is_hidden) return exists_already(write, id);
  BRAID_ASSIGN(const Row found, row_of(table, id));
  if (found.now && !write.type->is_keyed()) return exists_already(write, id);
  return found;
}

Status MutationBuilder::put(Table& table, Row found, RowWrite& write, RowImage& made,
                            Successor successor) {
  const bool may_move = successor != Successor::kSameEnds;
  const bool is_stored = found.before.stamp != Position{};
  const RowImage* const other = found.now ? &*found.now : is_stored ? &found.before.row : nullptr;
  if (other != nullptr && !may_move && (other->src != made.src || other->dst != made.dst)) {
    return other_ends(write, *other);
  }
  found.before.ordinal = write.ordinal;
  if (found.now) {
    note_assigned(table, found, write.assigned, nullptr);
    if (is_stored) table.notes[found.position].use.flags |= RowUse::kAsserted;
  } else if (is_stored && successor != Successor::kMovedEdge) {
    table.notes[found.position].is_recreated = true;
  } else if (is_stored && image_.notes_assignments(*table.type)) {
    // Its copied properties cannot be told from those that were set after the move.
    table.notes[found.position].assign_all(*table.type, made);
  }
  if (const schema::NodeType* const node = embedding_type(write.type->id)) {
    // make_row() has taken these.
    write.fresh_id = made.id;
    for (auto& [index, value] : write.assigned) value = made.values[index];
    BRAID_TRY(assign_vectors({*node, found.now ? &*found.now : nullptr, write.assigned}));
    BRAID_TRY(make_row(write, made));
  }
  if (found.now) {
    for (const auto& [index, value] : write.assigned) {
      found.now->values[index] = std::move(made.values[index]);
    }
    return Unit{};
  }
  if (found.before.is_out_of_hash) BRAID_TRY(bring_back(table, found.before));
  if (table.is_edge && !is_stored) table.unindexed_edges.push_back(found.position);
  found.now = std::move(made);
  return Unit{};
}

Status MutationBuilder::insert_resolving_endpoints(const RowWrite& row) {
  const schema::EdgeType* const edge = image_.schema().edge_type(row.type->id);
  if (edge == nullptr || edge->table_count == 1) return insert(row);
  const auto exists = [this](TableId nodes, std::string_view id) -> Result<bool> {
    read_key(nodes, id);
    const Pending& rows = pending(nodes);
    if (const auto found = rows.find(id); found != rows.end()) return found->second.has_value();
    BRAID_ASSIGN(const auto stored, image_.find(nodes, id));
    return stored.has_value();
  };
  RowWrite resolved = row;
  const UnknownEndpoints unknown =
      resolve_endpoint_keys(image_.schema(), resolved, {.source = true, .target = true});
  BRAID_ASSIGN(
      resolved.type,
      choose_edge_table(image_.schema(), resolved, unknown, exists,
                        R"(create the edge in Cypher, or load it with "from_type" and "to_type")"));
  return insert(resolved);
}

Status MutationBuilder::bring_back(const Table& table, Before& before) {
  BRAID_ASSIGN(auto stored, image_.whole().row(table.type->id, before.row.id));
  BRAID_ASSERT(stored.has_value());
  before.row = std::move(stored->row);
  before.is_out_of_hash = false;
  hash_.replace(*table.type, table.is_edge, nullptr, &before.row);
  return Unit{};
}

Status MutationBuilder::remove(TableId table, std::string_view id) {
  const std::string one(id);  // it may be the row's own, which goes
  return remove_all(table, std::span(&one, 1));
}

Status MutationBuilder::remove_all(TableId table_id, std::span<const std::string> ids) {
  Table& table = table_of(table_id);
  Nodes gone;
  for (const std::string& id : ids) {
    read_key(table_id, id);
    BRAID_ASSIGN(const Row row, row_of(table, id, Reading::kReferences));
    if (!row.now) continue;
    BRAID_TRY(take_away(table, row));
    gone.push_back(id);
  }
  if (table.is_edge || gone.empty()) return Unit{};
  const schema::Schema& schema = image_.schema();
  for (const schema::EdgeType& type : schema.edge_types()) {
    Directions directions;
    if (schema.from_type(type).id == table_id) directions.push_back(Direction::kOut);
    if (schema.to_type(type).id == table_id) directions.push_back(Direction::kIn);
    if (directions.empty()) continue;
    BRAID_TRY(remove_edges(type, directions, gone, table.removed <= kNodesNotedMax()));  // T18
  }
  return Unit{};
}

Status MutationBuilder::take_away(Table& table, Row row) {
  row.now.reset();
  table.removed += 1;
  if (row.before.stamp == Position{} || row.before.is_out_of_hash) return Unit{};
  // Many may go: of what is gone, only where it was is kept.
  BRAID_TRY(load_hashed_values(*table.type, &row.before.row, nullptr));
  hash_.replace(*table.type, table.is_edge, &row.before.row, nullptr);
  row.before.row.values = {};
  row.before.is_out_of_hash = true;
  return Unit{};
}

Status MutationBuilder::remove_edges(const schema::EdgeType& type, const Directions& directions,
                                     const Nodes& nodes, bool by_node) {
  Table& edges = table_of(type.id);
  if (!by_node) read_table(type.id);
  for (const std::size_t position : std::exchange(edges.unindexed_edges, {})) {
    BRAID_TRY(step());
    const std::optional<RowImage>& edge = edges.rows[position].second;
    if (!edge) continue;
    edges.new_edges[0].emplace(edge->src, position);
    edges.new_edges[1].emplace(edge->dst, position);
  }
  for (const Direction direction : directions) {
    for (const std::string_view node : nodes) {
      BRAID_TRY(step());
      BRAID_TRY(remove_new_edges(edges, node, direction));
      if (!by_node) continue;
      read_edges(type.id, node, direction);
    }
  }
  if (!edges.is_unwritten) {
    BRAID_ASSIGN(edges.is_unwritten, image_.never_written(type.id));
  }
  if (*edges.is_unwritten) return Unit{};
  BRAID_ASSIGN(const bool scans, is_scan_less(type.id, nodes.size() * directions.size()));
  if (scans) return remove_by_scan(edges, directions, nodes);
  for (const Direction direction : directions) {
    for (const std::string_view node : nodes) {
      BRAID_TRY(step());
      BRAID_TRY(remove_stored_edges(edges, node, direction));
    }
  }
  return Unit{};
}

Status MutationBuilder::remove_new_edges(Table& edges, std::string_view node, Direction direction) {
  const auto [begin, end] = edges.new_edges[direction == Direction::kOut ? 0 : 1].equal_range(node);
  for (auto edge = begin; edge != end; ++edge) {
    const Row row = row_at(edges, edge->second);
    // One that was removed and made again may have other ends by now.
    if (row.now && end_of(*row.now, direction) == node) BRAID_TRY(take_away(edges, row));
  }
  return Unit{};
}

Status MutationBuilder::remove_stored_edges(Table& edges, std::string_view node,
                                            Direction direction) {
  const TableId table = edges.type->id;
  return image_.whole().edges(table, node, direction, [&](const AdjacentEdge& edge) -> Status {
    BRAID_TRY(step());
    const auto row = known(edges, edge.id);
    if (row && !row->now) return Unit{};
    read_key(table, edge.id);
    if (row) {
      BRAID_TRY(take_away(edges, *row));
      return Unit{};
    }
    BRAID_ASSIGN(StoredRow stored, image_.read(table, edge.pointer));
    BRAID_TRY(take_away(edges, enter(edges, edge.id, std::move(stored))));
    return Unit{};
  });
}

Status MutationBuilder::remove_by_scan(Table& edges, const Directions& directions,
                                       const Nodes& nodes) {
  const TableId table = edges.type->id;
  const std::unordered_set<std::string_view> gone(nodes.begin(), nodes.end());
  const auto remove = [&](const StoredRow& edge) -> Status {
    BRAID_TRY(step());
    const bool loses_an_end = std::any_of(
        directions.begin(), directions.end(),
        [&](Direction direction) { return gone.contains(end_of(edge.row, direction)); });
    if (!loses_an_end) return Unit{};
    const auto row = known(edges, edge.row.id);
    if (row && !row->now) return Unit{};
    read_key(table, edge.row.id);
    BRAID_TRY(take_away(edges, row ? *row : enter(edges, edge.row.id, edge)));
    return Unit{};
  };
  return image_.whole().scan(table, remove);
}

Result<bool> MutationBuilder::is_scan_less(TableId edges, std::size_t look_ups) const {
  if (look_ups < kLookUpsMin) return false;
  BRAID_ASSIGN(const auto fragments, image_.fragments(edges));
  std::uint64_t rows = 0;
  for (const PinnedFragment& fragment : fragments) rows += fragment.pin->summary.rows;
  return rows <= look_ups * kRowsALookUp;
}

Status MutationBuilder::settle(Table& table, Row row, PendingRows::Table& out) {
  BRAID_TRY(step());
  const schema::RecordType& type = *table.type;
  const auto& [position, id, now, before] = row;
  const bool was_there = before.stamp != Position{};
  RowChange change{ChangeKind::insert, before.stamp, {}};
  if (!now) {
    if (!was_there) return Unit{};
    change.kind = ChangeKind::remove;
    out.removes = true;
    change.row = {std::string(id), before.row.src, before.row.dst, {}};
    change.row.values.resize(type.properties.size());
    BRAID_ASSIGN(const bool is_hidden, image_.hides(type.id, id));
    if (!is_hidden) (table.is_edge ? counts_.edges_deleted : counts_.nodes_deleted) += 1;
  } else {
    const bool has_moved = was_there && note_move(type.id, before.row, *now, moved_);
    const bool is_changed = !was_there || has_moved || !same_values(*now, before.row);
    if (const auto note = table.notes.find(position); note != table.notes.end()) {
      if (is_changed) note->second.add_changes(type, before.row, *now);
      marker_.add_row(type, std::move(note->second), *now, before.stamp);
    }
    if (!is_changed) return Unit{};
    BRAID_TRY(load_hashed_values(type, was_there ? &before.row : nullptr, &*now));
    hash_.replace(type, table.is_edge, was_there ? &before.row : nullptr, &*now);
    if (was_there && all_unique_tuples(type, before.row) != all_unique_tuples(type, *now))
      table.changes_tuples = true;
    change.row = *std::move(now);
    if (was_there) {
      change.kind = ChangeKind::update;
      if (type.is_schemaless) note_kept_keys(before.row, change);
      (table.is_edge ? counts_.edges_updated : counts_.nodes_updated) += 1;
    } else {
      (table.is_edge ? counts_.edges_inserted : counts_.nodes_inserted) += 1;
    }
    BRAID_TRY(validate_row({type, change, before.ordinal}, poll_));
  }
  out.changes.push_back(std::move(change));
  out.ordinals.push_back(before.ordinal);
  return Unit{};
}

Result<BuiltChanges> MutationBuilder::finish() && {
  if (plan_ != nullptr) BRAID_TRY(bind_to_plan());
  PendingRows pending(image_);
  pending.watch(poll_);
  bool is_searched = false;
  for (auto& [id, table] : tables_) {
    PendingRows::Table rows;
    rows.type = table.type;
    // T18 keeps the ends of every other edge. Row rules also record which ends are visible.
    rows.are_endpoints_checked = !table.has_unchecked_endpoints && !image_.is_restricted();
    rows.changes.reserve(table.rows.size());
    rows.ordinals.reserve(table.rows.size());
    const auto id_at = [&all = table.rows](std::size_t at) -> std::string_view {
      return all[at].first;
    };
    for (const std::size_t position : base::order_of_texts(table.rows.size(), id_at))
      BRAID_TRY(settle(table, row_at(table, position), rows));
    BRAID_TRY(settle_edited(table, rows));
    rows.updates_keep_tuples = !table.changes_tuples;
    is_searched = is_searched || !table.type->uniques.empty() || rows.removes ||
                  (table.is_edge && !rows.are_endpoints_checked);
    table = {};
    if (!rows.changes.empty()) pending.add_table(id, std::move(rows));
  }
  if (is_searched) pending.index();
  BuiltChanges out;
  out.footprint = std::move(footprint_);
  out.moved = std::move(moved_);
  for (const EdgeMove& move : out.moved) {
    if (!move.old_src.empty()) pending.note_old_source(move.table, move.id, move.old_src);
  }
  BRAID_TRY(validate_image(pending, out.footprint, {}, EdgesOfRemoved::kRemovedToo));  // T7 T18
  out.footprint.tables.insert(out.footprint.tables.end(), tables_read_.begin(), tables_read_.end());
  for (auto& [id, table] : std::move(pending).take()) {
    out.changes.tables.push_back({id, std::move(table.changes)});
  }
  out.changes.hash_parts = hash_.parts();
  out.terms = written_terms(hash_.labels(), out, image_.schema());
  out.counts = counts_;
  const std::uint64_t salt = marker_.salt();
  BRAID_TRY(std::move(marker_).finish(out));
  BRAID_TRY(mark_newly_ruled(image_, salt, out.changes, out.marks));
  return out;
}

}  // namespace braid::table
