// SPDX-License-Identifier: Apache-2.0
#include "txn/history/diff.h"

#include <algorithm>
#include <utility>

#include "base/value/convert.h"
#include "base/value/value_codec.h"
#include "storage/table/schemaless_row.h"
#include "txn/commit/committed_rows.h"
#include "txn/commit/replay.h"
#include "txn/history/history.h"
#include "txn/history/shown_rows.h"

namespace braid::history {
namespace {

Position position_of(const Revision& commit) { return commit ? commit->position : Position{}; }

RowState state_of(const TypedRow& side) {
  return {side.row->src, side.row->dst, object_of(side.row->values, *side.type.record)};
}

Result<std::optional<table::StoredRow>> row_in(const table::Image& image, schema::TypeRef type,
                                               const std::string& id) {
  if (!type) return std::optional<table::StoredRow>();
  return image.row(type->id, id);
}

Status check_type_names(const DiffOptions& options, const schema::Schema& from,
                        const schema::Schema& to) {
  if (to.is_schemaless()) return Unit{};
  for (const std::string& name : options.types) {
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

Result<WrittenRows> WrittenRows::between(const Store& store, const manifest::Root& root,
                                         const CommitView& from, const CommitView& to) {
  WrittenRows rows(from, to);
  Revision newer = from.branch.head;
  Revision older = to.branch.head;
  while (newer != older) {
    if (position_of(newer) < position_of(older)) std::swap(newer, older);
    BRAID_ASSIGN(const log::Record record, log::read_one(store.log, newer->position));
    BRAID_TRY(rows.add_commit(store, root, record));
    BRAID_ASSIGN(const CommitLinks links, links_of(record));
    newer = links.first_parent();
  }
  if (newer) rows.common_ = &from.version().as_of(newer->position).catalog->schema();
  return rows;
}

Status WrittenRows::add_commit(const Store& store, const manifest::Root& root,
                               const log::Record& record) {
  BRAID_ASSIGN(const commit::CommitRecord commit, commit::decode_commit(record, store.graph));
  if (!commit.meta) return commit::does_not_follow(record.position, "parent");
  if (commit::is_reduced(record, state::SectionTag::changes)) {
    for (const manifest::TableCounts& counts : commit.meta->tables) unknown_.insert(counts.table);
    return Unit{};
  }
  const auto schema = root.catalogs->at(commit.meta->catalog)->schema();
  BRAID_ASSIGN(table::ChangeSet changes, commit::inline_rows_of(record, *schema));
  for (table::TableChanges& table : changes.tables) {
    std::set<std::string>& ids = written_[table.table];
    for (table::RowChange& change : table.rows) ids.insert(ids.end(), std::move(change.row.id));
  }
  for (const table::Pin& pin : commit.pins) {
    if (!root.layers->names(pin.object)) unknown_.insert(pin.table);
    if (unknown_.contains(pin.table)) continue;
    BRAID_ASSIGN(auto fragment, commit::open_pinned(pin, schema, store.fragments));
    std::set<std::string>& ids = written_[pin.table];
    table::FragmentCursor cursor(std::move(fragment));
    BRAID_TRY(cursor.seek(""));
    while (cursor.valid()) {
      ids.emplace_hint(ids.end(), cursor.id());
      BRAID_TRY(cursor.next());
    }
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

Result<std::set<std::string>> WrittenRows::candidates(schema::TypeRef from,
                                                      schema::TypeRef to) const {
  std::set<std::string> ids;
  if (needs_scan(from, to)) {
    BRAID_TRY(add_all_ids(from_->image, from, ids));
    BRAID_TRY(add_all_ids(to_->image, to, ids));
    return ids;
  }
  if (const auto found = written_.find(to->id); found != written_.end()) ids = found->second;
  if (from && from->id != to->id) {
    if (const auto found = written_.find(from->id); found != written_.end())
      ids.insert(found->second.begin(), found->second.end());
  }
  if (to.is_edge && common_ != nullptr && to_->image.may_hide(to->id))
    BRAID_TRY(add_edges_of_hidden_nodes(*to.edge(), ids));
  return ids;
}

Status WrittenRows::add_edges_of_hidden_nodes(const schema::EdgeType& type,
                                              std::set<std::string>& ids) const {
  const schema::Schema& schema = to_->image.schema();
  const auto add = [&](const table::AdjacentEdge& edge) -> Status {
    ids.emplace(edge.id);
    return Unit{};
  };
  for (const auto& [nodes, direction] :
       {std::pair(schema.from_type(type).id, state::Direction::kOut),
        std::pair(schema.to_type(type).id, state::Direction::kIn)}) {
    const auto written = written_.find(nodes);
    if (written == written_.end()) continue;
    for (const std::string& node : written->second) {
      BRAID_ASSIGN(const bool was_hidden, from_->image.hides(nodes, node));
      BRAID_ASSIGN(const bool is_hidden, to_->image.hides(nodes, node));
      if (was_hidden != is_hidden)
        BRAID_TRY(to_->image.whole().edges(type.id, node, direction, add));
    }
  }
  return Unit{};
}

Status add_all_ids(const table::Image& image, schema::TypeRef type, std::set<std::string>& ids) {
  if (!type) return Unit{};
  return image.uncached().scan(type->id, [&](const table::StoredRow& stored) -> Status {
    ids.insert(ids.end(), stored.row.id);
    return Unit{};
  });
}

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

Result<Diff> diff_commits(const Store& store, const manifest::Root& root, const Revision& from,
                          const Revision& to, const DiffOptions& options,
                          const std::function<Status()>& interrupted) {
  BRAID_ASSIGN(const CommitView earlier, view_of(store, root, from));
  BRAID_ASSIGN(const CommitView later, view_of(store, root, to));
  BRAID_TRY(check_type_names(options, earlier.image.schema(), later.image.schema()));
  BRAID_ASSIGN(const WrittenRows written, WrittenRows::between(store, root, earlier, later));
  const auto is_wanted = [&](const std::string& name) {
    return options.types.empty() || std::ranges::find(options.types, name) != options.types.end();
  };
  const bool filters_rows = later.image.schema().is_schemaless() && !options.types.empty();
  const auto is_wanted_row = [&](const std::optional<table::StoredRow>& stored) {
    return stored && table::has_label_or_type(stored->row, options.types);
  };
  TypeTotals totals;
  Diff diff;
  if (from) diff.from = from->id;
  if (to) diff.to = to->id;
  diff.schema = schema::list_changes(earlier.image.schema(), later.image.schema());
  std::erase_if(diff.schema, [&](const SchemaChange& change) { return !is_wanted(change.type); });
  const std::vector<schema::TypeRef> before = schema::types_of(earlier.image.schema());
  const std::vector<schema::TypeRef> after = schema::types_of(later.image.schema());
  const schema::Pairing pairing = schema::pair_types(before, after);
  for (std::size_t i = 0; i < after.size(); ++i) {
    const schema::TypeRef was = pairing[i] ? before[*pairing[i]] : schema::TypeRef{};
    if (!filters_rows && !is_wanted(after[i]->name) && !(was && is_wanted(was->name))) continue;
    const schema::Pairing properties =
        was ? schema::pair_properties(*was.record, *after[i].record) : schema::Pairing();
    BRAID_ASSIGN(const std::set<std::string> ids, written.candidates(was, after[i]));
    for (const std::string& id : ids) {
      if (interrupted) BRAID_TRY(interrupted());
      BRAID_ASSIGN(const auto old_row, row_in(earlier.image, was, id));
      BRAID_ASSIGN(const auto new_row, row_in(later.image, after[i], id));
      if (filters_rows && !is_wanted_row(old_row) && !is_wanted_row(new_row)) continue;
      std::optional<RowDiff> row =
          compare_rows({was, old_row ? &old_row->row : nullptr},
                       {after[i], new_row ? &new_row->row : nullptr}, properties);
      if (!row) continue;
      totals.count(row->type, row->is_edge, row->kind);
      set_endpoint_types(later.image.schema(), after[i]->id, *row);
      if (!options.totals_only) diff.rows.push_back(*std::move(row));
    }
  }
  diff.totals = std::move(totals).take();
  return diff;
}

}  // namespace braid::history
