// SPDX-License-Identifier: Apache-2.0
#include "txn/history/diff.h"

#include <algorithm>
#include <tuple>

#include "base/util/coding.h"
#include "base/value/base64.h"
#include "base/value/convert.h"
#include "base/value/value_codec.h"
#include "storage/table/large_values.h"
#include "storage/table/row_filter.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/history.h"
#include "txn/history/property_totals.h"
#include "txn/history/row_pairs.h"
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
  BRAID_ASSIGN(table::StoredRow stored,
               image.read(type->id, *pointer, table::Reading::kReferences));
  if (stored.row.id == id) return std::optional(std::move(stored.row));
  return Error(ErrorCode::corrupt, "the state names a row that the log does not hold")
      .with("id", id)
      .with("position", pointer->stamp.value);
}

template <class T>
bool admits(const std::vector<T>& wanted, const T& one) {
  return wanted.empty() || std::ranges::find(wanted, one) != wanted.end();
}

Result<std::optional<DiffCursor::Endpoint>> endpoint_in(const table::Image& image,
                                                        const schema::NodeType& type,
                                                        const std::string& id) {
  BRAID_ASSIGN(const FoundRow pointer, image.find(type.id, id));
  if (!pointer) return std::optional<DiffCursor::Endpoint>();
  BRAID_ASSIGN(const RowColumns columns, RowColumns::of(image, type.id, *pointer));
  table::RowImage row{id, {}, {}, std::vector<Value>(type.properties.size())};
  for (std::size_t i = 0; i < row.values.size(); ++i) {
    const columnar::PropertyType& stored = type.properties[i].type;
    const bool may_be_large =
        stored.shape == columnar::Shape::list || stored.shape == columnar::Shape::vector ||
        stored.kind == columnar::ScalarKind::blob || stored.kind == columnar::ScalarKind::json;
    if (may_be_large && !type.is_schemaless) continue;
    BRAID_ASSIGN(row.values[i], columns.value(i));
  }
  DiffCursor::Endpoint node{table::shown_type_name(type, row), id, {}};
  node.state.properties =
      type.is_schemaless ? table::schemaless_properties(row) : object_of(row.values, type);
  if (type.is_schemaless) node.state.labels = table::labels_or_type(row);
  return std::optional(std::move(node));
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

/// The selected rows of a group of tables that differ, by id. The cheapest tests come first.
class SelectedRows {
 public:
  SelectedRows(const DiffCursor& cursor, std::vector<std::unique_ptr<RowPairs>> tables)
      : earlier_(cursor.earlier_.image),
        later_(cursor.later_.image),
        selection_(cursor.selection_),
        withholding_(cursor.withholding_.get()),
        tables_(std::move(tables)) {}

  /// Moves to the next row for which `wants(type())` holds; false at the end.
  template <class Wants>
  Result<bool> next(const Wants& wants) {
    for (;;) {
      if (current_ != nullptr) std::exchange(current_, nullptr)->pop();
      for (const std::unique_ptr<RowPairs>& pairs : tables_) {
        BRAID_ASSIGN(const bool has_row, pairs->fill());
        if (has_row && (current_ == nullptr || pairs->id() < current_->id()))
          current_ = pairs.get();
      }
      if (current_ == nullptr) return false;
      BRAID_ASSIGN(const bool is_found, is_selected(wants));
      if (is_found) return true;
    }
  }

  /// From now on, next() adds each updated row to `totals`, unless that is null.
  void count_in(PropertyTotals* totals) { by_property_ = totals; }
  const RowPairs& row() const { return *current_; }
  RowChange::Kind kind() const {
    if (!current_->before()) return RowChange::Kind::kInserted;
    return current_->after() ? RowChange::Kind::kUpdated : RowChange::Kind::kDeleted;
  }
  /// RowDiff::type.
  const std::string& type() const {
    const schema::TypeRef declared = current_->types().after;
    return declared->is_schemaless ? joined_labels_ : declared->name;
  }

 private:
  template <class Wants>
  Result<bool> is_selected(const Wants& wants) {
    if (!admits(selection_.kinds, kind())) return false;
    const PairedTable& types = current_->types();
    if (withholding_ != nullptr && kind() == RowChange::Kind::kDeleted) {
      BRAID_ASSIGN(const FoundRow was,
                   withholding_->earlier_without.find(types.before->id, current_->id()));
      BRAID_ASSIGN(const FoundRow is,
                   withholding_->later_with.find(types.after->id, current_->id()));
      if (!was && is) return false;  // it is withheld in both
    }
    const bool is_update = kind() == RowChange::Kind::kUpdated;
    if (!is_update && !types.after->is_schemaless) return wants(type());
    RowColumns was;
    RowColumns is;
    if (const FoundRow& found = current_->before()) {
      BRAID_ASSIGN(was, RowColumns::of(earlier_, types.before->id, *found));
    }
    if (const FoundRow& found = current_->after()) {
      BRAID_ASSIGN(is, RowColumns::of(later_, types.after->id, *found));
    }
    if (types.after->is_schemaless) {
      BRAID_ASSIGN(const bool is_named,
                   read_labels(current_->after() ? is : was, is_update ? &was : nullptr));
      if (!is_named) return false;
    }
    if (!wants(type())) return false;
    if (is_update && by_property_ != nullptr)
      BRAID_TRY(by_property_->add(type(), *current_, was, is));
    return is_update ? current_->differ(was, is) : Result<bool>(true);
  }

  /// Sets type(), and returns whether the selection admits the labels.
  Result<bool> read_labels(const RowColumns& newest, const RowColumns* replaced) {
    const bool is_edge = current_->types().after.is_edge;
    labels_.clear();
    BRAID_TRY(newest.labels(labels_));
    joined_labels_.clear();
    for (const std::string_view label : labels_) {
      if (!joined_labels_.empty()) joined_labels_ += ':';
      joined_labels_ += label;
    }
    const bool is_shown = admits(selection_.shown_types, joined_labels_);
    if (is_shown && selection_.types.empty()) return true;
    if (!is_shown && selection_.has_exact_types) return false;
    if (replaced != nullptr) BRAID_TRY(replaced->labels(labels_));
    const auto has_one_of = [&](const std::vector<std::string>& names) {
      return names.empty() || std::ranges::find_first_of(labels_, names) != labels_.end();
    };
    return has_one_of(selection_.types) &&
           (is_shown || (!is_edge && has_one_of(selection_.shown_types)));
  }

  const table::Image& earlier_;
  const table::Image& later_;
  const DiffSelection& selection_;
  const DiffCursor::Withholding* withholding_;
  std::vector<std::unique_ptr<RowPairs>> tables_;
  RowPairs* current_ = nullptr;
  PropertyTotals* by_property_ = nullptr;
  std::vector<std::string_view> labels_;
  std::string joined_labels_;
};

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

struct DiffCursor::Owner {
  using Views = std::unique_ptr<const std::pair<CommitView, CommitView>>;
  Owner(const Store& store, Views both, WrittenRows rows, const DiffSelection& selection)
      : views(std::move(both)),
        written(std::move(rows)),
        cursor(store, views->first, views->second, written, selection) {}

  Views views;
  WrittenRows written;
  DiffCursor cursor;
};

Status DiffCursor::read(const Store& store, const manifest::Root& root, const Revision& from,
                        const Revision& to, const DiffSelection& selection, const Visitor& visit) {
  BRAID_ASSIGN(const auto cursor, open(store, root, from, to, selection));
  return visit(*cursor);
}

Result<std::shared_ptr<DiffCursor>> DiffCursor::open(const Store& store, const manifest::Root& root,
                                                     const Revision& from, const Revision& to,
                                                     const DiffSelection& selection,
                                                     const table::Image* merged) {
  BRAID_ASSIGN(CommitView first, view_of(store, root, from));
  BRAID_ASSIGN(CommitView second, view_of(store, root, to));
  if (merged != nullptr) second.image = *merged;
  return open(store, root, std::move(first), std::move(second), selection, merged != nullptr);
}

Result<std::shared_ptr<DiffCursor>> DiffCursor::open(const Store& store, const manifest::Root& root,
                                                     CommitView first, CommitView second,
                                                     const DiffSelection& selection,
                                                     bool is_merged) {
  const Revision from = first.branch.head;
  const Revision to = second.branch.head;
  std::unique_ptr<Withholding> withholding;
  if (selection.deletes_withheld_rows && store.rows != nullptr &&
      first.image.filter()->last_withheld() != Position{}) {
    withholding = std::make_unique<Withholding>(Withholding{
        first.image, second.image.restricted(store.row_filter(store, second.version()))});
    first.image = first.image.restricted(store.row_filter(store, first.version()));
  }
  auto views = std::make_unique<Owner::Views::element_type>(std::move(first), std::move(second));
  const auto& [earlier, later] = *views;
  BRAID_TRY(check_type_names(selection, earlier.image.schema(), later.image.schema()));
  BRAID_ASSIGN(WrittenRows written, is_merged
                                        ? WrittenRows::for_preview(store, root, earlier, later)
                                        : WrittenRows::for_diff(store, root, earlier, later));
  const auto owner =
      std::make_shared<Owner>(store, std::move(views), std::move(written), selection);
  DiffCursor& cursor = owner->cursor;
  cursor.withholding_ = std::move(withholding);
  Diff& summary = cursor.summary_;
  if (from) summary.from = from->id;
  if (to) summary.to = to->id;
  summary.schema = schema::list_changes(earlier.image.schema(), later.image.schema());
  std::erase_if(summary.schema,
                [&](const SchemaChange& change) { return !admits(selection.types, change.type); });
  BRAID_TRY(cursor.resume(selection.position));
  return std::shared_ptr<DiffCursor>(owner, &cursor);
}

DiffCursor::DiffCursor(const Store& store, const CommitView& earlier, const CommitView& later,
                       const WrittenRows& written, const DiffSelection& selection)
    : store_(store), earlier_(earlier), later_(later), written_(written), selection_(selection) {
  const std::vector<schema::TypeRef> before = schema::types_of(earlier.image.schema());
  const std::vector<schema::TypeRef> after = schema::types_of(later.image.schema());
  const schema::Pairing pairing = schema::pair_types(before, after);
  std::vector<PairedTable> tables;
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
  const auto name_of_table = [](const PairedTable& table) {
    return std::tie(table.after.is_edge, table.after->name);
  };
  if (is_by_name) std::ranges::stable_sort(tables, {}, name_of_table);
  for (PairedTable& table : tables) {
    if (!is_by_name || groups_.empty() ||
        name_of_table(groups_.back().front()) != name_of_table(table))
      groups_.emplace_back();
    groups_.back().push_back(std::move(table));
  }
}

DiffCursor::~DiffCursor() = default;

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
  if (selection_.has_exact_types && selection_.shown_types.size() == 1) return false;
  return selection_.order == DiffSelection::Order::kName && later_schema().is_schemaless();
}

Result<std::unique_ptr<SelectedRows>> DiffCursor::rows_of(const Group& group,
                                                          const std::string& first_id) const {
  std::vector<std::unique_ptr<RowPairs>> tables;
  for (const PairedTable& types : group) {
    tables.push_back(std::make_unique<RowPairs>(store_, earlier_.image, later_.image, types));
    BRAID_TRY(tables.back()->start(written_, first_id, selection_.kinds));
  }
  return std::make_unique<SelectedRows>(*this, std::move(tables));
}

Status DiffCursor::sort_later_labels() {
  sorted_memory_ = Charge(store_);
  is_all_sorted_ = true;
  BRAID_ASSIGN(const auto rows, rows_of(groups_[group_], {}));
  // Ids ascend, so a full set has no place for another row of its last label.
  const auto has_place = [&](const std::string& type) {
    return (!label_ || type > *label_) && (is_all_sorted_ || type < sorted_.rbegin()->first);
  };
  for (;;) {
    BRAID_ASSIGN(const bool has_row, rows->next(has_place));
    if (!has_row) return Unit{};
    const auto added = sorted_.emplace(rows->type(), rows->row().id()).first;
    BRAID_TRY(sorted_memory_.grow(sorted_entry_bytes(*added)));
    if (sorted_.size() <= std::max<std::size_t>(selection_.sorted_rows_max, 1)) continue;
    sorted_memory_.release(sorted_entry_bytes(sorted_.extract(std::prev(sorted_.end())).value()));
    is_all_sorted_ = false;
  }
}

// The rest of the current label is read in storage order. One pass then sorts the rows that follow.
Result<std::optional<DiffCursor::Found>> DiffCursor::next_in_group() {
  if (sorted_.empty() && !is_all_sorted_) {
    if (label_ || !is_by_label()) {
      if (!rows_) {
        BRAID_ASSIGN(rows_, rows_of(groups_[group_], first_id_));
      }
      const auto is_due = [&](const std::string& type) { return !is_by_label() || type == label_; };
      BRAID_ASSIGN(const bool has_row, rows_->next(is_due));
      if (has_row) {
        const RowPairs& row = rows_->row();
        return std::optional(
            Found{&row.types(), rows_->type(), row.id(), row.before(), row.after()});
      }
      if (!is_by_label()) return std::optional<Found>();
    }
    rows_.reset();
    BRAID_TRY(sort_later_labels());
  }
  if (sorted_.empty()) return std::optional<Found>();
  const auto [label, id] = std::move(sorted_.extract(sorted_.begin()).value());
  label_ = label;
  first_id_ = id + '\0';
  BRAID_TRY(store_.step_row());
  Found found{&groups_[group_].front(), label, id};
  if (found.types->before) {
    BRAID_ASSIGN(found.before, earlier_.image.find(found.types->before->id, id));
  }
  BRAID_ASSIGN(found.after, later_.image.find(found.types->after->id, id));
  return std::optional(std::move(found));
}

Status DiffCursor::look_ahead() {
  while (!head_ && group_ < groups_.size()) {
    BRAID_ASSIGN(head_, next_in_group());
    if (head_) break;
    ++group_;
    first_id_.clear();
    rows_.reset();
    label_.reset();
    is_all_sorted_ = false;
  }
  return Unit{};
}

Result<std::optional<DiffCursor::Found>> DiffCursor::pass() {
  BRAID_TRY(look_ahead());
  std::optional<Found> found = std::exchange(head_, std::nullopt);
  if (!found) return found;
  const std::string_view label =
      std::string_view(found->type).substr(0, is_by_label() ? kPositionTextBytes : 0);
  const std::string_view id = std::string_view(found->id).substr(
      0, label.size() < kPositionTextBytes ? kPositionTextBytes : 0);
  if (position_.group != group_ || position_.label != label || position_.id != id)
    position_ = {group_, std::string(label), std::string(id)};
  ++position_.rows;
  return found;
}

Result<std::optional<RowDiff>> DiffCursor::take() {
  BRAID_ASSIGN(const std::optional<Found> found, pass());
  if (!found) return std::optional<RowDiff>();
  last_table_ = found->types;
  const auto& [before, after, properties] = *found->types;
  BRAID_ASSIGN(auto was, row_at(earlier_.image, before, found->before, found->id));
  BRAID_ASSIGN(auto is, row_at(later_.image, after, found->after, found->id));
  if (was && is && before->layout() == after->layout())
    BRAID_TRY(table::load_values(*after.record, *was, *is));
  if (was) BRAID_TRY(table::load_values(*was));
  if (is) BRAID_TRY(table::load_values(*is));
  std::optional<RowDiff> row =
      compare_rows({before, was ? &*was : nullptr}, {after, is ? &*is : nullptr}, properties);
  if (!row) {
    return Error(ErrorCode::corrupt, "two versions of a row have equal values but different bytes")
        .with("id", found->id);
  }
  if (withholding_ != nullptr && was) {
    BRAID_ASSIGN(const FoundRow shown, withholding_->earlier_without.find(before->id, found->id));
    if (!shown && is) row = compare_rows({}, {after, &*is}, properties);
    if (!shown && row) row->before.reset();
  }
  if (row) set_endpoint_types(later_schema(), after->id, *row);
  return row;
}

Result<std::vector<DiffCursor::Endpoint>> DiffCursor::endpoints_of(RowDiff& edge) const {
  std::vector<Endpoint> nodes;
  const auto add = [&](bool is_source, const std::string& id, std::string& name) -> Status {
    const auto type_in = [&](const CommitView& view, schema::TypeRef edges) {
      const schema::Schema& types = view.image.schema();
      return is_source ? &types.from_type(*edges.edge()) : &types.to_type(*edges.edge());
    };
    const schema::NodeType& type = *type_in(later_, last_table_->after);
    if (!type.is_schemaless) name = type.name;
    BRAID_ASSIGN(std::optional<Endpoint> node, endpoint_in(later_.image, type, id));
    if (!node && last_table_->before) {
      BRAID_ASSIGN(node, endpoint_in(earlier_.image, *type_in(earlier_, last_table_->before), id));
    }
    if (!node) return Unit{};
    if (!type.is_schemaless) node->type = name;  // it may have been renamed
    nodes.push_back(*std::move(node));
    return Unit{};
  };
  for (std::optional<RowState>* const side : {&edge.before, &edge.after}) {
    if (!*side) continue;
    RowState& state = **side;
    BRAID_TRY(add(true, state.from, state.from_type));
    BRAID_TRY(add(false, state.to, state.to_type));
  }
  return nodes;
}

Result<std::vector<RowDiff>> DiffCursor::next(std::uint64_t limit) {
  page_memory_ = Charge(store_);
  BRAID_TRY(store_.poll());
  std::vector<RowDiff> rows;
  while (rows.size() < limit) {
    BRAID_ASSIGN(std::optional<RowDiff> row, take());
    if (!row) break;
    BRAID_TRY(page_memory_.grow(memory_of(*row)));
    rows.push_back(*std::move(row));
  }
  return rows;
}

Result<std::uint64_t> DiffCursor::skip(std::uint64_t count) {
  for (std::uint64_t skipped = 0; skipped < count; ++skipped) {
    BRAID_ASSIGN(const std::optional<Found> row, pass());
    if (!row) return skipped;
  }
  return count;
}

Result<bool> DiffCursor::has_more() {
  BRAID_TRY(look_ahead());
  return head_.has_value();
}

Result<std::vector<TypeChange>> DiffCursor::totals(PropertyTotals* by_property) const {
  DiffSelection whole = selection_;
  whole.order = DiffSelection::Order::kSchema;
  const DiffCursor all(store_, earlier_, later_, written_, whole);
  TypeTotals sums;
  for (const Group& group : all.groups_) {
    BRAID_ASSIGN(const auto rows, rows_of(group, {}));
    rows->count_in(by_property);
    for (;;) {
      BRAID_ASSIGN(const bool has_row, rows->next([](const std::string&) { return true; }));
      if (!has_row) break;
      sums.count(rows->type(), group.front().after.is_edge, rows->kind());
    }
  }
  return std::move(sums).take();
}

Result<Diff> DiffCursor::rest() {
  Diff diff = summary_;
  TypeTotals sums;
  for (;;) {
    BRAID_ASSIGN(std::optional<RowDiff> row, take());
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
