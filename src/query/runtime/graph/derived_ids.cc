// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/derived_ids.h"

#include <algorithm>
#include <cstring>

#include "base/value/derived_id.h"
#include "base/value/fields.h"
#include "query/datum/compare.h"
#include "query/runtime/graph/changed_rows.h"
#include "storage/table/row_filter.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/sort_key.h"

namespace braid::runtime {

DerivedIds::DerivedIds(GraphView& graph, const IdBasis& basis, Rekey rekey)
    : graph_(graph), patterns_(graph.schema(), basis), rekey_(std::move(rekey)) {}

void DerivedIds::add_row(Element element, bool is_undirected) {
  Draft& draft = graph_.changes().draft_of(element);
  draft.pattern = static_cast<std::uint32_t>(starts_.size());
  // Between two node types, the schema has chosen the direction.
  rows_.push_back({element, &draft, draft.labels, graph_.table_of(element).type().is_keyed(),
                   is_undirected && table_position(draft.source) == table_position(draft.target),
                   properties_.size()});
}

void DerivedIds::add_property(std::string_view name) {
  Row& row = rows_.back();
  if (row.has_keyed_type && !row.is_edge()) return;  // its key stands for it
  properties_.emplace_back(name, row.draft->assigned.at(name));
  ++row.count;
}

void DerivedIds::end_pattern() {
  const std::span<const Row> rows = std::span(rows_).subspan(starts_.back());
  if (!std::exchange(is_open_id_read_, false) && rows.size() <= UINT8_MAX &&
      !std::ranges::all_of(rows, &Row::has_keyed_type))
    return starts_.push_back(rows_.size());
  for (const Row& row : rows) row.draft->pattern = 0;
  if (!rows.empty()) properties_.resize(rows.front().first);
  rows_.resize(starts_.back());
}

std::span<const DerivedIds::Row> DerivedIds::rows_of(std::uint32_t pattern) const {
  return std::span(rows_).first(starts_[pattern]).subspan(starts_[pattern - 1]);
}

std::span<DerivedIds::Property> DerivedIds::properties_of(const Row& row) {
  return std::span(properties_).subspan(row.first, row.count);
}

std::uint32_t DerivedIds::dependency_of(std::uint32_t pattern) const {
  for (const Row& row : rows_of(pattern)) {
    if (!row.is_edge()) continue;
    for (const Element end : {row.draft->source, row.draft->target}) {
      const Draft* const node = graph_.changes().find(end);
      if (node != nullptr && node->pattern != 0 && node->pattern != pattern) return node->pattern;
    }
  }
  return 0;
}

// Whether the same MERGE would find the row, and could create it on another branch.
bool DerivedIds::may_recur(const Row& row) {
  const Draft& draft = *row.draft;
  if (draft.has_planned_id) return !draft.is_deleted;
  const auto is_kept = [&](const Property& property) {
    return std::is_eq(datum::order(property.second, draft.assigned.at(property.first)));
  };
  const auto is_only_here = [&](Element end) {
    const Draft* const node = graph_.changes().find(end);
    return node != nullptr && node->is_new && node->pattern == 0 && !node->has_given_id &&
           !graph_.table_of(end).type().is_keyed();
  };
  return !draft.is_deleted && std::ranges::all_of(properties_of(row), is_kept) &&
         (draft.labels == row.labels || std::ranges::includes(*draft.labels, *row.labels)) &&
         !(row.is_edge() && (is_only_here(draft.source) || is_only_here(draft.target)));
}

Status DerivedIds::encode_row(const Row& row, char kind, Encoding& out) {
  const schema::RecordType& type = graph_.table_of(row.element).type();
  const auto& filter = graph_.context().source.image.filter();
  out.rows.push_back(&row);
  out.bytes += kind;
  values_.clear();
  for (const auto& [name, value] : properties_of(row)) {
    BRAID_ASSIGN(Value plain, graph_.to_value(value));
    values_.emplace_back(name, std::move(plain));
  }
  patterns_.append_row(
      out.bytes, filter == nullptr ? std::string() : filter->scope(type.id, row.draft->labels),
      type, row.labels, values_);
  return Unit{};
}

Status DerivedIds::encode_node(Element node, std::span<const Row> rows, Encoding& out) {
  const auto created = std::ranges::find(rows, node, &Row::element);
  if (created == rows.end() || created->is_keyed()) {
    const Datum id = graph_.id(node);
    patterns_.append_bound_node(out.bytes, graph_.table_of(node).type(), id.text());
    return Unit{};
  }
  const auto earlier = std::ranges::find(out.rows, &*created);
  if (earlier == out.rows.end()) return encode_row(*created, 'n', out);
  out.bytes += '=';
  out.bytes += static_cast<char>(earlier - out.rows.begin());
  return Unit{};
}

// The nodes come first in `rows`, then the edges along the path.
Status DerivedIds::encode(std::span<const Row> rows, bool is_reversed, Encoding& out) {
  out.bytes.clear();
  out.rows.clear();
  if (!rows.back().is_edge()) return encode_row(rows.back(), 'n', out);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Row& row = rows[is_reversed ? rows.size() - 1 - i : i];
    if (!row.is_edge()) continue;
    BRAID_TRY(encode_row(row, row.is_undirected ? '-' : '>', out));
    const bool is_swapped = is_reversed && row.is_undirected;
    BRAID_TRY(encode_node(is_swapped ? row.draft->target : row.draft->source, rows, out));
    BRAID_TRY(encode_node(is_swapped ? row.draft->source : row.draft->target, rows, out));
  }
  return Unit{};
}

Result<bool> DerivedIds::matches(const Row& row, const table::RowImage& stored) {
  const schema::RecordType& type = graph_.table_of(row.element).type();
  for (const auto& [name, value] : properties_of(row)) {
    const Value* const own = type.is_schemaless
                                 ? columnar::find_field(table::schemaless_properties(stored), name)
                                 : &stored.values[type.property_index(name).value_or(0)];
    if (own == nullptr) return false;
    BRAID_ASSIGN(const Value wanted, graph_.to_value(value));
    std::array<std::string, 2> keys;
    table::append_sort_key(keys[0], wanted);
    table::append_sort_key(keys[1], *own);
    if (keys[0] != keys[1]) return false;
  }
  return row.labels == nullptr || std::ranges::includes(table::labels_or_type(stored), *row.labels);
}

Result<bool> DerivedIds::is_freed(const Row& row, const std::string& id) {
  const std::size_t position = table_position(row.element);
  const TableChanges& changed = graph_.changes().tables[position];
  if (!changed.has_deleted) return false;
  Deleted& deleted = deleted_[position];
  const auto add = [&](Element element, const Draft& draft) -> Status {
    if (draft.is_deleted && !draft.is_new)
      deleted.by_id.emplace(graph_.table_of(element).id(element), &draft);
    return Unit{};
  };
  BRAID_TRY(replay_changes(changed, deleted.log_size, graph_.context().budget, add));
  const auto found = deleted.by_id.find(id);
  return found != deleted.by_id.end() && found->second->has_freed_id();
}

// It records no read. Staging does that for the id that is chosen.
Result<bool> DerivedIds::is_taken(const Row& row, const std::string& id) {
  const TableReader& reader = graph_.table_of(row.element);
  const table::Image& image = graph_.context().source.image;
  // The commit of a transaction would show a deletion and this insertion as one update.
  if (!row.is_edge() && image.branch().value >= table::kPrivateFork) {
    if (!snapshot_) snapshot_ = image.ancestor(1);
    BRAID_ASSIGN(const auto earlier, snapshot_->row(reader.type().id, id));
    BRAID_ASSIGN(const bool is_same, earlier ? matches(row, earlier->row) : Result<bool>(true));
    if (!is_same) return true;
  }
  if (reader.shared_rows() != nullptr && !image.is_restricted()) {
    if (reader.shared_rows()->find(id) == table::kNoRow) return false;
  } else {
    BRAID_ASSIGN(const auto found, image.whole().find(reader.type().id, id));
    if (!found) return false;
  }
  BRAID_ASSIGN(const bool is_free, is_freed(row, id));
  if (!is_free || row.is_edge()) return !is_free;
  // A node that no longer matched the pattern stood for something else.
  BRAID_ASSIGN(const auto stored, image.whole().row(reader.type().id, id));
  BRAID_ASSIGN(const bool is_same, stored ? matches(row, stored->row) : Result<bool>(true));
  return !is_same;
}

bool DerivedIds::is_held(std::uint64_t hash) const {
  const auto holder = holders_.find(hash);
  return holder != holders_.end() &&
         std::ranges::any_of(rows_of(holder->second), [](const Row& row) {
           return !row.is_keyed() && !row.draft->has_freed_id();
         });
}

// All rows take the same attempt, so the id of an edge also determines its endpoints.
Status DerivedIds::assign_ids(const Encoding& encoding, std::uint32_t pattern) {
  BRAID_TRY(graph_.context().budget.step(16 + encoding.bytes.size() / 16));
  ids_.resize(encoding.rows.size());
  for (std::uint64_t attempt = 0; attempt < table::PatternIds::kAttempts; ++attempt) {
    columnar::DerivedId id = patterns_.id_of(encoding.bytes, attempt, ids_.size());
    std::uint64_t hash = 0;
    std::memcpy(&hash, id.hash.data(), sizeof(hash));
    bool is_used = is_held(hash);
    for (; id.position < id.rows && !is_used; ++id.position) {
      ids_[id.position] = id.text();
      BRAID_ASSIGN(is_used, is_taken(*encoding.rows[id.position], ids_[id.position]));
    }
    if (is_used) continue;
    holders_[hash] = pattern;
    for (std::size_t i = 0; i < ids_.size(); ++i) {
      const Row& row = *encoding.rows[i];
      if (row.is_keyed()) continue;
      row.draft->id = ids_[i];
      row.draft->has_given_id = true;
    }
    break;
  }
  return Unit{};
}

Status DerivedIds::derive(std::span<const Row> rows) {
  const std::uint32_t pattern = rows.front().draft->pattern;
  const bool derives = !std::ranges::all_of(rows, &Row::is_keyed) &&
                       std::ranges::all_of(rows, [this](const Row& row) { return may_recur(row); });
  for (const Row& row : rows) {
    row.draft->pattern = 0;
    // For the indexes by id.
    graph_.changes().tables[table_position(row.element)].log.push_back(row.draft->number);
  }
  if (!derives) return Unit{};
  BRAID_TRY(encode(rows, false, forward_));
  const bool has_two_ends = rows.size() > 1 || rows.front().is_undirected;
  if (has_two_ends) BRAID_TRY(encode(rows, true, backward_));
  const bool is_reversed = has_two_ends && backward_.bytes < forward_.bytes;
  BRAID_TRY(assign_ids(is_reversed ? backward_ : forward_, pattern));
  for (const Row& row : rows) {
    if (row.is_keyed() && row.is_edge()) BRAID_TRY(rekey_(row.element, *row.draft));
  }
  return Unit{};
}

void DerivedIds::settle(std::uint32_t pattern) {
  if (pattern >= starts_.size()) {
    is_open_id_read_ = true;
    return;
  }
  // A chain of patterns can be as long as the statement's input, so this does not recurse.
  for (std::vector<std::uint32_t> waiting{pattern}; status_ && !waiting.empty();) {
    if (const std::uint32_t earlier = dependency_of(waiting.back()); earlier != 0) {
      waiting.push_back(earlier);
    } else {
      status_ = derive(rows_of(waiting.back()));
      waiting.pop_back();
    }
  }
}

Status DerivedIds::settle_all() {
  for (std::uint32_t pattern = 1; status_ && pattern < starts_.size(); ++pattern) {
    const std::span<const Row> rows = rows_of(pattern);
    if (rows.front().draft->pattern != 0) status_ = derive(rows);
  }
  return status_;
}

}  // namespace braid::runtime
