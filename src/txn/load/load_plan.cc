// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_plan.h"

#include <algorithm>
#include <atomic>
#include <cstring>

#include "storage/table/edge_tables.h"

namespace braid::write {
namespace {

/// Also adds the tables of an edge table's endpoints.
TablePlan& planned_table(LoadPlan& plan, const schema::RecordType& type) {
  TablePlan& table = plan.tables[type.id];
  if (table.type != nullptr) return table;
  const schema::Schema& schema = plan.image.schema();
  table.type = &type;
  table.edge = schema.edge_type(type.id);
  if (table.edge == nullptr) return table;
  table.sources = &planned_table(plan, schema.from_type(*table.edge));
  table.targets = &planned_table(plan, schema.to_type(*table.edge));
  return table;
}

void plan_loaded_rows(LoadPlan& plan) {
  // A table whose rows are spread more thinly is sorted, so that few tables read each block.
  constexpr std::uint64_t kReadsPerRowMax = 8;
  std::map<TableId, std::uint64_t> rows_read;
  std::size_t ordinal = 0;
  for (std::size_t block = 0; block < plan.rows.block_count(); ++block) {
    std::uint64_t block_rows = 0;
    for (const LoadRows::TypeRows& part : plan.rows.types_in(block)) block_rows += part.rows;
    for (const LoadRows::TypeRows& part : plan.rows.types_in(block)) {
      TablePlan& table = planned_table(plan, *part.type);
      table.blocks.push_back({block, part.rows});
      table.rows += part.rows;
      if (!plan.options.build.is_derived(ordinal)) table.keeps_rows = false;
      ordinal += part.rows;
      table.named_rows += part.named;
      table.packed_bytes += part.bytes;
      rows_read[part.type->id] += block_rows;
    }
  }
  for (auto& [id, table] : plan.tables) {
    table.needs_sort = table.named_rows > 0 || rows_read[id] > kReadsPerRowMax * table.rows;
    if (table.edge == nullptr) continue;
    for (const TablePlan* nodes : {table.sources, table.targets})
      plan.tables.at(nodes->type->id).references += table.rows;
  }
}

Status plan_overwrite(LoadPlan& plan) {
  const schema::Schema& schema = plan.image.schema();
  for (const table::EmptiedType& emptied : plan.rows.emptied()) {
    TablePlan& table = planned_table(plan, *emptied.type);
    table.is_overwritten = true;
    table.keeps_rows = false;
    table.overwritten_labels.add(emptied);
  }
  for (auto& [id, table] : plan.tables) {
    if (table.rows == 0 && !table.is_overwritten && !table.may_lose_edges) continue;
    table.is_overwritten = true;
    if (table.edge == nullptr || table.keeps_rows) continue;
    for (const schema::EdgeType& other : schema.tables_of(*table.edge)) {
      planned_table(plan, other).is_overwritten = true;
      planned_table(plan, other).keeps_rows = false;
    }
  }
  if (!schema.is_schemaless()) return Unit{};
  const auto add_labels = [&](table::RowWrite& row, table::UnknownEndpoints) -> Status {
    if (plan.options.build.is_derived(row.ordinal)) return Unit{};
    plan.tables.at(row.type->id).overwritten_labels.add(row);
    return Unit{};
  };
  BRAID_TRY(plan.rows.for_each(false, add_labels));
  return plan.rows.for_each(true, add_labels);
}

void plan_moves(LoadPlan& plan) {
  for (auto& [id, table] : plan.tables) {
    if (table.edge == nullptr || table.named_rows == 0 || !table::can_change_table(*table.edge))
      continue;
    for (const schema::EdgeType& other : plan.image.schema().tables_of(*table.edge)) {
      if (other.id != id) planned_table(plan, other).may_lose_edges = true;
    }
  }
}

/// About how many keys of usual size the unique values of a table add to the footprint.
std::uint64_t unique_key_count(const TablePlan& table) {
  constexpr std::uint64_t kUsualValueBytes = 128;
  const std::uint64_t constraints = table.type->uniques.size();
  // A schemaless row has few of the labels.
  return std::max(table.rows, table.packed_bytes / kUsualValueBytes) *
         (table.type->is_schemaless ? std::min<std::uint64_t>(constraints, 1) : constraints);
}

void plan_cardinalities(LoadPlan& plan) {
  const schema::Schema& schema = plan.image.schema();
  for (const schema::EdgeType& edge : schema.edge_types()) {
    const auto sources = plan.tables.find(schema.from_type(edge).id);
    if (!edge.cardinality.limits() || sources == plan.tables.end()) continue;
    const auto counted = table::tables_with_same_source(schema, edge);
    if (counted.front() != &edge) continue;
    const bool is_written = std::ranges::any_of(
        counted, [&](const schema::EdgeType* each) { return plan.tables.contains(each->id); });
    if (is_written || edge.cardinality.min > 0) sources->second.limited_edges.push_back(&edge);
    if (!is_written) continue;
    for (const schema::EdgeType* each : counted) planned_table(plan, *each).counted_as = &edge;
  }
}

}  // namespace

void TablePlan::make_key(std::string_view id, std::string& key) const {
  if (key.size() != kPrefixBytes + id.size()) key.resize(kPrefixBytes + id.size());
  const std::uint32_t prefix = __builtin_bswap32(number);
  std::memcpy(key.data(), &prefix, kPrefixBytes);
  id.copy(key.data() + kPrefixBytes, id.size());
}

Status LoadPlan::make() {
  const bool overwrites = options.build.mode == table::WriteMode::overwrite;
  plan_loaded_rows(*this);
  if (options.build.derived != nullptr) {
    for (const auto& [id, edges] : options.build.derived->removed)
      planned_table(*this, *image.schema().edge_type(id)).may_lose_edges = true;
  }
  if (overwrites) BRAID_TRY(plan_overwrite(*this));
  if (options.build.mode == table::WriteMode::replace) plan_moves(*this);
  plan_cardinalities(*this);
  std::uint64_t keys = 0;
  for (auto& [id, table] : tables) {
    table.number = static_cast<std::uint32_t>(by_number.size());
    by_number.push_back(&table);
    if (table.named_rows + table.references > 0 || table.is_overwritten ||
        table.counted_as != nullptr || table.may_lose_edges || !table.type->uniques.empty()) {
      BRAID_ASSIGN(table.stored, table::TableParts::of(image, id));
    }
    if ((table.is_overwritten || table.may_lose_edges) && table.stored.versions > 0)
      table.needs_sort = true;
    if (table.is_overwritten) continue;
    if (overwrites) {  // a conflict fails an overwrite, so it has keys whenever they fit
      keys += std::min(table.references, table.stored.versions);
    } else {
      keys += table.named_rows + unique_key_count(table) +
              (table.stored.versions > 0 ? table.references : 0);
    }
  }
  has_keys = keys <= options.keys_max;
  return Unit{};
}

const TablePlan* LoadPlan::find(TableId table) const {
  const auto found = tables.find(table);
  return found == tables.end() ? nullptr : &found->second;
}

Status LoadPlan::run(std::size_t count, const std::function<Status(std::size_t)>& task) const {
  std::vector<Status> statuses(count, Unit{});
  std::atomic<bool> has_failed = false;
  options.build.crew.run(count, [&](std::size_t i) {
    if (has_failed) return;
    statuses[i] = options.go_on();
    if (statuses[i]) statuses[i] = task(i);
    if (!statuses[i]) has_failed = true;
  });
  for (Status& status : statuses) BRAID_TRY(std::move(status));
  return Unit{};
}

}  // namespace braid::write
