// SPDX-License-Identifier: Apache-2.0
#include "txn/history/diff.h"

#include <algorithm>
#include <tuple>

#include "base/util/coding.h"
#include "base/value/base64.h"
#include "base/value/convert.h"
#include "base/value/value_codec.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/history.h"
#include "txn/history/shown_rows.h"

namespace braid::history {
namespace {

/// Of the label and of the id in a DiffPosition.
constexpr std::size_t kPositionTextBytes = 128;

RowState state_of(const TypedRow& side) {
  return {side.row->src, side.row->dst, object_of(side.row->values, *side.type.record)};
}

Result<std::optional<table::RowImage>> row_at(const table::Image& image, schema::TypeRef type,
                                              const std::optional<table::RowPointer>& pointer,
                                              const std::string& id) {
  if (!pointer) return std::optional<table::RowImage>();
  BRAID_ASSIGN(table::StoredRow stored, image.read(type->id, *pointer));
  if (stored.row.id == id) return std::optional(std::move(stored.row));
  return Error(ErrorCode::corrupt, "the state names a row that the log does not hold")
      .with("id", id)
      .with("position", pointer->stamp.value);
}

template <class T>
bool admits(const std::vector<T>& wanted, const T& one) {
  return wanted.empty() || std::ranges::find(wanted, one) != wanted.end();
}

bool has_shown_type(const RowDiff& row, const std::vector<std::string>& names) {
  const auto has_label = [&](const std::optional<RowState>& side) {
    return side && std::ranges::find_first_of(side->labels, names) != side->labels.end();
  };
  return admits(names, row.type) || has_label(row.before) || has_label(row.after);
}

std::uint64_t sorted_entry_bytes(const std::pair<std::string, std::string>& entry) {
  return 2 * sizeof(entry) + entry.first.size() + entry.second.size();
}

Status check_type_names(const DiffSelection& selection, const schema::Schema& from,
                        const schema::Schema& to) {
  if (from.is_schemaless() || to.is_schemaless()) return Unit{};
  for (const std::string& name : selection.types) {
    const auto has_it = [&](const schema::Schema& schema) {
      return schema.node_type(name) != nullptr || schema.edge_type(name) != nullptr;
    };
    if (has_it(from) || has_it(to)) continue;
    return Error(ErrorCode::bad_request, "neither schema has a type with this name")
        .with("type", name);
  }
  return Unit{};
}

}  // namespace

std::optional<RowDiff> compare_rows(const TypedRow& before, const TypedRow& after,
                                    const schema::Pairing& properties) {
  if (before.row == nullptr && after.row == nullptr) return std::nullopt;
  if (after.type->is_schemaless)
    return compare_schemaless_rows(*after.type.record, after.type.is_edge, before.row, after.row);
  RowDiff diff{RowChange::Kind::kUpdated, after.type->name, after.type.is_edge,
               (after.row != nullptr ? after.row : before.row)->id};
  if (before.row == nullptr) {
    diff.kind = RowChange::Kind::kInserted;
  } else if (after.row == nullptr) {
    diff.kind = RowChange::Kind::kDeleted;
  } else {
    for (std::size_t i = 0; i < properties.size(); ++i) {
      const schema::Property& property = after.type->properties[i];
      const Value was = properties[i] ? columnar::convert_exactly(
                                            before.row->values[*properties[i]], property.type.kind)
                                      : Value();
      if (columnar::same_value(was, after.row->values[i])) continue;
      diff.changed.push_back(property.name);
      diff.changed_before.push_back(properties[i] ? before.type->properties[*properties[i]].name
                                                  : "");
    }
    const bool has_moved = before.row->src != after.row->src || before.row->dst != after.row->dst;
    if (diff.changed.empty() && !has_moved) return std::nullopt;
  }
  if (before.row != nullptr) diff.before = state_of(before);
  if (after.row != nullptr) diff.after = state_of(after);
  return diff;
}

std::uint64_t memory_of(const RowDiff& row) {
  std::uint64_t bytes =
      sizeof(row) + row.type.size() + row.id.size() + 2 * sizeof(std::string) * row.changed.size();
  for (const std::optional<RowState>* side : {&row.before, &row.after}) {
    if (!*side) continue;
    const RowState& state = **side;
    bytes += state.from.size() + state.to.size() + base::memory_of(state.properties);
    for (const std::string& label : state.labels) bytes += sizeof(std::string) + label.size();
  }
  return bytes;
}

std::string DiffPosition::text() const {
  if (rows == 0) return {};
  base::ByteWriter writer;
  writer.varint(group);
  writer.bytes(label);
  writer.bytes(id);
  writer.varint(rows);
  std::string out;
  columnar::append_base64(out, writer.view());
  return out;
}

Result<DiffPosition> DiffPosition::parse(std::string_view text) {
  if (text.empty()) return DiffPosition{};
  const std::string bytes = columnar::parse_base64(text).value_or("");
  base::ByteReader reader(bytes);
  DiffPosition position{reader.varint(), std::string(reader.bytes()), std::string(reader.bytes()),
                        reader.varint()};
  if (reader.finish("position") && position.rows != 0) return position;
  return Error(ErrorCode::bad_request, "this is not a position in a diff")
      .with("field", "position")
      .with("remedy", "start again from the first page");
}

Status DiffCursor::read(const Store& store, const manifest::Root& root, const Revision& from,
                        const Revision& to, const DiffSelection& selection, const Visitor& visit) {
  BRAID_ASSIGN(const CommitView earlier, view_of(store, root, from));
  BRAID_ASSIGN(const CommitView later, view_of(store, root, to));
  BRAID_TRY(check_type_names(selection, earlier.image.schema(), later.image.schema()));
  const std::uint64_t id_bytes_max = store.budget ? store.budget->bytes_max() / 4 : UINT64_MAX;
  BRAID_ASSIGN(const WrittenRows written,
               WrittenRows::between(store, root, earlier, later, id_bytes_max));
  DiffCursor cursor(store, earlier, later, written, selection);
  Diff& summary = cursor.summary_;
  if (from) summary.from = from->id;
  if (to) summary.to = to->id;
  summary.schema = schema::list_changes(earlier.image.schema(), later.image.schema());
  std::erase_if(summary.schema,
                [&](const SchemaChange& change) { return !admits(selection.types, change.type); });
  BRAID_TRY(cursor.resume(selection.position));
  return visit(cursor);
}

DiffCursor::DiffCursor(const Store& store, const CommitView& earlier, const CommitView& later,
                       const WrittenRows& written, const DiffSelection& selection)
    : store_(store), earlier_(earlier), later_(later), written_(written), selection_(selection) {
  const std::vector<schema::TypeRef> before = schema::types_of(earlier.image.schema());
  const std::vector<schema::TypeRef> after = schema::types_of(later.image.schema());
  const schema::Pairing pairing = schema::pair_types(before, after);
  std::vector<Table> tables;
  for (std::size_t i = 0; i < after.size(); ++i) {
    const schema::TypeRef was = pairing[i] ? before[*pairing[i]] : schema::TypeRef{};
    const schema::TypeRef is = after[i];
    const bool is_named =
        admits(selection.shown_types, is->name) &&
        (admits(selection.types, is->name) || (was && admits(selection.types, was->name)));
    if (!(is.is_edge ? selection.has_edges : selection.has_nodes) ||
        !(is_named || is->is_schemaless))
      continue;
    tables.push_back(
        {was, is, was ? schema::pair_properties(*was.record, *is.record) : schema::Pairing()});
  }
  const bool is_by_name = selection.order == DiffSelection::Order::kName;
  const auto name_of_table = [](const Table& table) {
    return std::tie(table.after.is_edge, table.after->name);
  };
  if (is_by_name) std::ranges::stable_sort(tables, {}, name_of_table);
  for (Table& table : tables) {
    if (!is_by_name || groups_.empty() ||
        name_of_table(groups_.back().front()) != name_of_table(table))
      groups_.emplace_back();
    groups_.back().push_back(std::move(table));
  }
}

Status DiffCursor::resume(std::string_view text) {
  if (text.empty()) return Unit{};
  BRAID_ASSIGN(position_, DiffPosition::parse(text));
  group_ = position_.group;
  label_ = position_.label;
  first_id_ = position_.id;
  BRAID_TRY(skip(std::exchange(position_.rows, 0)));
  return Unit{};
}

bool DiffCursor::is_by_label() const {
  return selection_.order == DiffSelection::Order::kName && later_schema().is_schemaless();
}

Result<IdMerge> DiffCursor::candidates(const std::string& first_id) const {
  IdMerge ids(first_id);
  const Group& group = groups_[group_];
  for (std::size_t i = 0; i < group.size(); ++i)
    BRAID_TRY(written_.add_candidates(group[i].before, group[i].after, i, ids));
  return ids;
}

Result<std::optional<DiffCursor::Found>> DiffCursor::compare(const Table& table,
                                                             const std::string& id,
                                                             bool with_states) const {
  std::optional<table::RowPointer> was;
  if (table.before) {
    BRAID_ASSIGN(was, earlier_.image.find(table.before->id, id));
  }
  BRAID_ASSIGN(const auto is, later_.image.find(table.after->id, id));
  RowChange::Kind kind = is ? RowChange::Kind::kInserted : RowChange::Kind::kDeleted;
  if (was && is) kind = RowChange::Kind::kUpdated;
  if ((!was && !is) || !admits(selection_.kinds, kind)) return std::optional<Found>();
  const bool is_schemaless = table.after->is_schemaless;
  if (!with_states && !is_schemaless && kind != RowChange::Kind::kUpdated)
    return std::optional(Found{&table, {kind, table.after->name, table.after.is_edge, id}});
  BRAID_ASSIGN(const auto old_row, row_at(earlier_.image, table.before, was, id));
  BRAID_ASSIGN(const auto new_row, row_at(later_.image, table.after, is, id));
  const auto has_type = [&](const std::optional<table::RowImage>& side) {
    return side && table::has_label_or_type(*side, selection_.types);
  };
  if (is_schemaless && !selection_.types.empty() && !has_type(old_row) && !has_type(new_row))
    return std::optional<Found>();
  std::optional<RowDiff> row =
      compare_rows({table.before, old_row ? &*old_row : nullptr},
                   {table.after, new_row ? &*new_row : nullptr}, table.properties);
  if (!row || !has_shown_type(*row, selection_.shown_types)) return std::optional<Found>();
  set_endpoint_types(later_schema(), table.after->id, *row);
  return std::optional(Found{&table, *std::move(row)});
}

Result<std::optional<DiffCursor::Found>> DiffCursor::next_among(IdMerge& ids,
                                                                bool with_states) const {
  for (;;) {
    BRAID_TRY(store_.step_row());
    BRAID_ASSIGN(const auto entry, ids.next());
    if (!entry) return std::optional<Found>();
    auto found = compare(groups_[group_][entry->second], entry->first, with_states);
    if (!found || *found) return found;
  }
}

Status DiffCursor::sort_later_labels() {
  sorted_memory_ = Charge(store_);
  is_all_sorted_ = true;
  BRAID_ASSIGN(IdMerge ids, candidates({}));
  for (;;) {
    BRAID_ASSIGN(std::optional<Found> found, next_among(ids, false));
    if (!found) return Unit{};
    if (label_ && found->row.type <= *label_) continue;
    const auto added = sorted_.emplace(std::move(found->row.type), std::move(found->row.id)).first;
    BRAID_TRY(sorted_memory_.grow(sorted_entry_bytes(*added)));
    if (sorted_.size() <= std::max<std::size_t>(selection_.sorted_rows_max, 1)) continue;
    sorted_memory_.release(sorted_entry_bytes(sorted_.extract(std::prev(sorted_.end())).value()));
    is_all_sorted_ = false;
  }
}

// The rest of the current label is read in storage order. One pass then sorts the rows that follow.
Result<std::optional<DiffCursor::Found>> DiffCursor::next_in_group(bool with_states) {
  if (sorted_.empty() && !is_all_sorted_) {
    while (label_ || !is_by_label()) {
      if (!ids_) {
        BRAID_ASSIGN(ids_, candidates(first_id_));
      }
      BRAID_ASSIGN(std::optional<Found> found, next_among(*ids_, with_states));
      if (!is_by_label() || (found && found->row.type == label_)) return found;
      if (!found) break;
    }
    ids_.reset();
    BRAID_TRY(sort_later_labels());
  }
  if (sorted_.empty()) return std::optional<Found>();
  const auto [label, id] = std::move(sorted_.extract(sorted_.begin()).value());
  label_ = label;
  first_id_ = id + '\0';
  BRAID_TRY(store_.step_row());
  return compare(groups_[group_].front(), id, with_states);
}

Status DiffCursor::look_ahead(bool with_states) {
  while (!head_ && group_ < groups_.size()) {
    BRAID_ASSIGN(head_, next_in_group(with_states));
    if (head_) break;
    ++group_;
    first_id_.clear();
    ids_.reset();
    label_.reset();
    is_all_sorted_ = false;
  }
  return Unit{};
}

Result<std::optional<RowDiff>> DiffCursor::take(bool with_states) {
  BRAID_TRY(look_ahead(with_states));
  std::optional<Found> found = std::exchange(head_, std::nullopt);
  if (found && with_states && !found->row.before && !found->row.after) {
    BRAID_ASSIGN(found, compare(*found->table, found->row.id, true));
  }
  if (!found) return std::optional<RowDiff>();
  const std::string_view label =
      std::string_view(found->row.type).substr(0, is_by_label() ? kPositionTextBytes : 0);
  const std::string_view id =
      std::string_view(found->row.id)
          .substr(0, label.size() < kPositionTextBytes ? kPositionTextBytes : 0);
  if (position_.group != group_ || position_.label != label || position_.id != id)
    position_ = {group_, std::string(label), std::string(id)};
  ++position_.rows;
  return std::optional(std::move(found->row));
}

Result<std::vector<RowDiff>> DiffCursor::next(std::uint64_t limit) {
  page_memory_ = Charge(store_);
  BRAID_TRY(store_.poll());
  std::vector<RowDiff> rows;
  while (rows.size() < limit) {
    BRAID_ASSIGN(std::optional<RowDiff> row, take(true));
    if (!row) break;
    BRAID_TRY(page_memory_.grow(memory_of(*row)));
    rows.push_back(*std::move(row));
  }
  return rows;
}

Result<std::uint64_t> DiffCursor::skip(std::uint64_t count) {
  for (std::uint64_t skipped = 0; skipped < count; ++skipped) {
    BRAID_ASSIGN(const std::optional<RowDiff> row, take(false));
    if (!row) return skipped;
  }
  return count;
}

Result<bool> DiffCursor::has_more() {
  BRAID_TRY(look_ahead(false));
  return head_.has_value();
}

Result<std::vector<TypeChange>> DiffCursor::totals() const {
  DiffSelection whole = selection_;
  whole.order = DiffSelection::Order::kSchema;
  DiffCursor all(store_, earlier_, later_, written_, whole);
  TypeTotals sums;
  for (;;) {
    BRAID_ASSIGN(const std::optional<RowDiff> row, all.take(false));
    if (!row) return std::move(sums).take();
    sums.count(row->type, row->is_edge, row->kind);
  }
}

Result<Diff> DiffCursor::rest() {
  Diff diff = summary_;
  TypeTotals sums;
  for (;;) {
    BRAID_ASSIGN(std::optional<RowDiff> row, take(true));
    if (!row) break;
    BRAID_TRY(store_.keep(memory_of(*row)));
    sums.count(row->type, row->is_edge, row->kind);
    diff.rows.push_back(*std::move(row));
  }
  diff.totals = std::move(sums).take();
  return diff;
}

DiffCursor::Visitor collect_into(Diff& diff, bool totals_only) {
  return [&diff, totals_only](DiffCursor& cursor) -> Status {
    if (totals_only) {
      diff = cursor.summary();
      BRAID_ASSIGN(diff.totals, cursor.totals());
    } else {
      BRAID_ASSIGN(diff, cursor.rest());
    }
    return Unit{};
  };
}

Result<Diff> diff_commits(const Store& store, const manifest::Root& root, const Revision& from,
                          const Revision& to, const DiffOptions& options) {
  Diff diff;
  BRAID_TRY(DiffCursor::read(store, root, from, to, {.types = options.types},
                             collect_into(diff, options.totals_only)));
  return diff;
}

}  // namespace braid::history
