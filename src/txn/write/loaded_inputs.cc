// SPDX-License-Identifier: Apache-2.0
#include "txn/write/loaded_inputs.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "storage/schema/schemaless.h"
#include "txn/write/refresh_load.h"
#include "txn/write/row_numbers.h"

namespace braid::write {
namespace {

/// The tables in which rows of one kind may come from several inputs.
std::set<TableId> shared_tables(const std::vector<Supplier>& inputs) {
  std::map<RowKind, std::size_t> counts;
  for (const Supplier& input : inputs) {
    for (const auto& entry : input.columns) ++counts[entry.first];
  }
  std::set<TableId> tables;
  for (const auto& [kind, count] : counts) {
    if (count > 1 || (kind.label != 0 && counts.contains({kind.table}))) tables.insert(kind.table);
  }
  return tables;
}

Result<std::vector<Supplier>> inputs_of(const PlannedRows& load, std::uint64_t salt) {
  const LoadRows& rows = load.rows;
  std::map<InputName, Supplier> inputs;
  std::set<std::pair<std::size_t, TableId>> seen;
  std::size_t ordinal = 0;
  for (std::size_t block = 0; block < rows.block_count(); ++block) {
    const std::size_t file = rows.file_of_block(block);
    Supplier& input = inputs[InputName::of(salt, load.places[file].path)];
    const auto table = load.tables.find(file);
    for (const LoadRows::TypeRows& part : rows.types_in(block)) {
      (ordinal < load.stated_rows ? input.rows : input.created_nodes) += part.rows;
      ordinal += part.rows;
      const schema::RecordType& type = *part.type;
      if (!seen.emplace(file, type.id).second) continue;
      if (!type.is_schemaless || table == load.tables.end() || !table->second.has_one_label) {
        input.columns[{type.id}];
      } else if (const InputOptions& options = table->second.options;
                 options.create_nodes && !part.is_edge &&
                 std::ranges::count(seen, file, &std::pair<std::size_t, TableId>::first) > 1) {
        input.columns[kind_of_created(salt, type, options.from_type)];
        input.columns[kind_of_created(salt, type, options.to_type)];
      } else {
        BRAID_ASSIGN(const LoadRows::BlockRows packed, rows.block(block));
        std::size_t first = 0;
        while (&packed.packed->type(first) != &type) ++first;
        table::RowWrite row;
        packed.packed->read(first, row);
        input.columns[kinds_of(salt, row).front()];
      }
    }
  }
  std::vector<Supplier> all;
  for (auto& [name, input] : inputs) {
    input.name = name;
    all.push_back(std::move(input));
  }
  return all;
}

}  // namespace

std::string final_id_of(const table::RowWrite& row) {
  if (!row.type->is_keyed()) return row.id.value_or(row.fresh_id);
  Result<std::string> id = table::id_of(row);
  return id ? *std::move(id) : std::string();
}

RowKind kind_of_created(std::uint64_t salt, const schema::RecordType& type,
                        const std::string& label) {
  return {type.id,
          type.is_schemaless ? table::row_mark_hash(salt, label.empty() ? "Node" : label) : 0};
}

std::vector<RowKind> kinds_of(std::uint64_t salt, const table::RowWrite& row) {
  if (!row.type->is_schemaless) return {{row.type->id}};
  table::RowImage image;
  image.values.resize(row.type->properties.size());
  for (const auto& [index, value] : row.assigned) {
    if (index == schema::kLabelsProperty) image.values[index] = value;
  }
  return kinds_of(salt, *row.type, image);
}

Status LoadedInputs::record(commit::MutationBatch& batch) {
  if (load_.refresh != nullptr) {
    load_.refresh->set_request(batch.request_digest);
    return Unit{};
  }
  BRAID_ASSIGN(inputs_, inputs_of(load_, salt_));
  batch.context.trace_id = input_trace(inputs_);
  if (!batch.context.trace_id) inputs_.clear();
  return Unit{};
}

Result<std::vector<table::Mark>> LoadedInputs::marks() const {
  // More rows would slow the load down noticeably.
  constexpr std::size_t kRowsMax = 250'000;
  const LoadRows& rows = load_.rows;
  const std::set<TableId> tables = shared_tables(inputs_);
  std::vector<std::size_t> blocks;
  std::size_t count = 0;
  for (std::size_t block = 0; block < rows.block_count() && !tables.empty(); ++block) {
    const std::size_t before = count;
    for (const LoadRows::TypeRows& part : rows.types_in(block))
      count += tables.contains(part.type->id) ? part.rows : 0;
    if (count > before) blocks.push_back(block);
  }
  std::vector<table::Mark> marks;
  if (count > kRowsMax || inputs_.size() >= UINT8_MAX) return marks;
  std::map<TableId, std::vector<std::pair<std::uint64_t, std::uint8_t>>> numbers;
  table::RowWrite row;
  for (const std::size_t block : blocks) {
    const InputName name = InputName::of(salt_, load_.places[rows.file_of_block(block)].path);
    const auto number = std::ranges::find(inputs_, name, &Supplier::name) - inputs_.begin() + 1;
    BRAID_ASSIGN(const LoadRows::BlockRows read, rows.block(block));
    for (std::size_t i = 0; i < read.packed->size(); ++i) {
      if (!tables.contains(read.packed->type(i).id)) continue;
      read.packed->read(i, row);
      numbers[row.type->id].emplace_back(table::row_mark_hash(salt_, final_id_of(row)),
                                         static_cast<std::uint8_t>(number));
    }
  }
  for (auto& [table, each] : numbers)
    marks.push_back(
        {table::MarkKind::kSupplied, table, 0, {}, encode_row_numbers(std::move(each))});
  return marks;
}

}  // namespace braid::write
