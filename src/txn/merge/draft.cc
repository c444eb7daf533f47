// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/draft.h"

#include <algorithm>
#include <utility>

#include "storage/manifest/hidden_branch.h"
#include "storage/schema/default_value.h"
#include "storage/schema/evolution.h"
#include "storage/schema/named_rules.h"
#include "storage/state/keys.h"
#include "storage/table/effects.h"
#include "storage/table/large_values.h"
#include "storage/table/validators.h"
#include "txn/merge/merged_rows.h"
#include "txn/merge/schema_step.h"
#include "txn/write/working_memory.h"

namespace braid::merge {

std::uint64_t memory_of(const table::RowImage& row) {
  std::uint64_t bytes = row.id.size() + row.src.size() + row.dst.size();
  for (const Value& value : row.values) bytes += base::memory_of(value);
  return bytes;
}

bool has_new_required(const schema::RecordType& before, const schema::RecordType& after) {
  if (schema::has_new_value_constraint(before, after)) return true;
  return std::ranges::any_of(after.properties, [&](const schema::Property& property) {
    return !property.type.nullable && before.property(property.id) == nullptr;
  });
}

Status check_values(const schema::RecordType& type, const table::RowImage& row,
                    const history::Store& store) {
  for (std::size_t i = 0; i < row.values.size(); ++i)
    BRAID_TRY(table::check_assigned(type, i, row.values[i]));
  const table::RowChange change{table::ChangeKind::insert, {}, row};
  return table::validate_row({type, change, table::kNoOrdinal}, [&store] { return store.poll(); });
}

Draft::Draft(const history::Store& store, const MergedRows& merged)
    : Draft(store, merged.image(kOurs), merged.schema()) {
  merged_ = &merged;
}

Status Draft::recheck_source(TableId edge_table, const std::string& node) {
  rechecked_sources_[edge_table].insert(node);
  return hold(2 * sizeof(std::string) + node.size());
}

bool Draft::empty() const {
  const auto is_empty = [](const auto& entry) { return entry.second.empty(); };
  return std::ranges::all_of(tables_, is_empty) &&
         std::ranges::all_of(rechecked_sources_, is_empty);
}

void Draft::clear() {
  tables_.clear();
  rechecked_sources_.clear();
  keys_read_.clear();
  memory_.release(memory_.bytes());
}

const schema::Bindings* Draft::plan() const {
  if (schema_.bindings().empty()) return nullptr;
  const auto root = store_.roots.get();
  const manifest::Branch* const branch = root->branch(stored_.branch());
  return branch != nullptr && manifest::is_of_refresh(branch->name) ? nullptr : &schema_.bindings();
}

std::vector<table::NodeFinder*> Draft::finders() {
  const table::NodeFinder::Limits limits{table::content_hash_salt(store_.graph),
                                         write::working_bytes(store_) / 16,
                                         [&store = store_] { return store.poll(); }};
  if (finders_.empty()) {
    finders_.emplace_back(stored_.whole(), limits);
    if (merged_ != nullptr) finders_.emplace_back(merged_->image(kTheirs), limits);
  }
  std::vector<table::NodeFinder*> all;
  all.reserve(finders_.size());
  for (table::NodeFinder& finder : finders_) all.push_back(&finder);
  return all;
}

Status Draft::adopt_schema() {
  const schema::Schema& before = stored_.schema();
  if (&before == &schema_) return Unit{};
  const SchemaStep step(before, schema_);
  for (const schema::TypeRef type : schema::types_of(before))
    BRAID_TRY(adopt_table(*type.record, type.is_edge, step));
  for (const schema::EdgeType& edge : schema_.edge_types()) {
    if (step.tightens_cardinality(edge.id)) new_cardinalities_.insert(edge.id);
  }
  return Unit{};
}

// The state keys a unique index by the ordinal of its constraint. The newest entry of a tuple is
// trusted only if that row still has the tuple (T5), so an ordinal may change its meaning, provided
// that every row with a tuple is written again.
bool keeps_unique_index(const schema::RecordType& before, const schema::RecordType& after,
                        std::uint32_t constraint) {
  if (constraint >= before.uniques.size()) return false;
  return std::ranges::equal(before.uniques[constraint], after.uniques[constraint],
                            [&](const schema::Member& a, const schema::Member& b) {
                              if (a.kind != schema::Member::Kind::property || b.kind != a.kind)
                                return a.kind == b.kind && a.name == b.name;
                              const schema::Property& was = before.properties[a.property];
                              const schema::Property& is = after.properties[b.property];
                              return was.id == is.id && was.type.kind == is.type.kind;
                            });
}

bool Draft::is_index_kept(TableId table, std::uint32_t constraint) const {
  const schema::RecordType* const before = table::type_of(stored_.schema(), table);
  return before != nullptr &&
         keeps_unique_index(*before, *table::type_of(schema_, table), constraint);
}

Status Draft::adopt_table(const schema::RecordType& before, bool is_edge, const SchemaStep& step) {
  const schema::RecordType* const after = table::type_of(schema_, before.id);
  if (after == &before) return Unit{};
  const TableStep change = step.of(before.id);
  if (!change.needs_scan()) return Unit{};
  depend_on(before.id);
  return stored_.uncached().scan(before.id, [&](const table::StoredRow& stored) -> Status {
    BRAID_TRY(store_.step_row());
    if (change.drops_values) hash_.drop(before, is_edge, stored.row, after);
    if (after == nullptr) return Unit{};
    const table::RowImage converted = table::convert_row(stored.row, before, *after);
    const bool is_reindexed =
        std::ranges::any_of(table::uniques_for(*after, converted), [&](std::uint32_t i) {
          return std::ranges::binary_search(change.new_indexes, i) &&
                 table::unique_tuple(*after, after->uniques[i], converted).has_value();
        });
    if (is_reindexed || change.changes_endpoints ||
        (change.tightens_values && !check_values(*after, converted, store_))) {
      BRAID_ASSIGN(Row* const row, enter(before.id, stored.row.id, stored));
      row->is_rechecked = true;
      row->is_reindexed = is_reindexed;
    }
    return Unit{};
  });
}

Status Draft::hold(std::uint64_t bytes) {
  BRAID_TRY(memory_.grow(bytes));
  if (!is_full()) return Unit{};
  return Error(ErrorCode::resource_limit, "the rows that the merge must hold do not fit in memory")
      .with("resource", "memory_bytes")
      .with("limit", bytes_max_);
}

Status Draft::note_key(TableId table, std::string key) {
  if (tables_read_.contains(table)) return store_.step_row();
  return hold(sizeof(std::string) + keys_read_.emplace_back(std::move(key)).size());
}

Result<Draft::Row*> Draft::enter(TableId table, const std::string& id,
                                 std::optional<table::StoredRow> stored) {
  const auto [found, is_new] = tables_[table].try_emplace(id);
  Row& row = found->second;
  if (!is_new) return &row;
  // The row is there before and after, and again as a change.
  BRAID_TRY(hold(sizeof(Rows::value_type) + sizeof(table::RowChange) + id.size() +
                 (stored ? 2 * memory_of(stored->row) : 0)));
  if (merged_ == nullptr && is_stored(table)) {
    BRAID_TRY(note_key(table, state::row_version_prefix(table, stored_.branch(), id)));
    if (stored) {
      stored->row =
          table::convert_row(std::move(stored->row), *table::type_of(stored_.schema(), table),
                             *table::type_of(schema_, table));
    }
  }
  if (stored) {
    row.after = stored->row;
    schema::fill_defaults(*table::type_of(schema_, table), row.after->values);
    row.before = std::move(stored);
  }
  return &row;
}

Result<Draft::Row*> Draft::row(TableId table, const std::string& id) {
  Rows& known = tables_[table];
  if (const auto found = known.find(id); found != known.end()) return &found->second;
  std::optional<table::StoredRow> stored;
  if (merged_ != nullptr) {
    BRAID_ASSIGN(MaybeRow merged, merged_->row(table, id));
    if (merged) stored = table::StoredRow{{}, *std::move(merged)};
  } else if (is_stored(table)) {
    BRAID_ASSIGN(stored, &schema_ == &stored_.schema() ? table::brief_row(stored_, table, id)
                                                       : stored_.row(table, id));
  }
  return enter(table, id, std::move(stored));
}

Result<MaybeRow> Draft::peek(TableId table, const std::string& id) {
  const Rows& known = tables_[table];
  if (const auto found = known.find(id); found != known.end()) return found->second.after;
  if (merged_ != nullptr) return merged_->row(table, id);
  if (!is_stored(table)) return MaybeRow();
  BRAID_ASSIGN(auto stored, stored_.row(table, id));
  if (!stored) return MaybeRow();
  const schema::RecordType& type = *table::type_of(schema_, table);
  table::RowImage row =
      table::convert_row(std::move(stored->row), *table::type_of(stored_.schema(), table), type);
  schema::fill_defaults(type, row.values);
  return MaybeRow(std::move(row));
}

Result<bool> Draft::exists(TableId table, const std::string& id) {
  const Rows& known = tables_[table];
  if (const auto found = known.find(id); found != known.end())
    return found->second.after.has_value();
  if (merged_ != nullptr) return merged_->exists(table, id);
  if (!is_stored(table)) return false;
  BRAID_TRY(note_key(table, state::row_version_prefix(table, stored_.branch(), id)));
  BRAID_ASSIGN(const auto pointer, stored_.find(table, id));
  return pointer.has_value();
}

Result<std::vector<std::string>> Draft::stored_edges(TableId table, const std::string& node,
                                                     state::Direction direction) {
  if (merged_ != nullptr) return merged_->edges(table, node, direction);
  std::vector<std::string> ids;
  if (!is_stored(table)) return ids;
  BRAID_TRY(
      note_key(table, state::adjacency_endpoint_prefix(direction, table, stored_.branch(), node)));
  BRAID_TRY(stored_.edges(table, node, direction, [&](const table::AdjacentEdge& edge) -> Status {
    ids.emplace_back(edge.id);
    return store_.step_row();
  }));
  return ids;
}

Result<std::optional<std::string>> Draft::stored_holder(TableId table, std::uint32_t constraint,
                                                        const std::string& tuple) {
  if (merged_ != nullptr) {
    // If there are several, they are all in the draft.
    BRAID_ASSIGN(const auto holders, merged_->holders(table, constraint, tuple));
    return holders.empty() ? std::optional<std::string>() : holders.front();
  }
  if (!is_index_kept(table, constraint)) return std::optional<std::string>();
  BRAID_TRY(
      note_key(table, state::unique_version_prefix(table, stored_.branch(), constraint, tuple)));
  return stored_.unique_holder(table, constraint, tuple);
}

Result<FinishedRows> Draft::finish() && {
  ChangeSummary summary;
  std::vector<table::TableChanges> changes;
  for (auto& [table, rows] : tables_) {
    const schema::TypeRef type{table::type_of(schema_, table), schema_.edge_type(table) != nullptr};
    for (auto& [id, row] : rows) {
      if (!row.is_changed() && !(row.is_reindexed && row.after)) continue;
      if (changes.empty() || changes.back().table != table) changes.push_back({table, {}});
      table::RowImage* const before = row.before ? &row.before->row : nullptr;
      table::RowImage* const after = row.after ? &*row.after : nullptr;
      BRAID_TRY(table::load_hashed_values(*type.record, before, after));
      hash_.replace(*type.record, type.is_edge, before, after);
      changes.back().rows.push_back(summary.add(type, row.before, std::move(row.after)));
    }
  }
  FinishedRows out = std::move(summary).finish();
  out.built.changes.tables = std::move(changes);
  out.memory = std::move(memory_);
  out.built.changes.hash_parts = hash_.parts();
  out.built.footprint.keys = std::move(keys_read_);
  out.built.footprint.tables.assign(tables_read_.begin(), tables_read_.end());
  if (!finders_.empty()) finders_.front().add_reads(out.built.footprint);
  return out;
}

}  // namespace braid::merge
