// SPDX-License-Identifier: Apache-2.0
#include "txn/load/loaded_inputs.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "storage/schema/schemaless.h"
#include "txn/history/source_trace.h"
#include "txn/load/refresh_load.h"
#include "txn/load/row_numbers.h"
#include "txn/load/source_readings.h"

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

/// The tables that a load has read at one location, for one kind of rows.
class ReadLocation {
 public:
  explicit ReadLocation(const StatedInput& first)
      : reading_(first.reading), head_(first.learned.head) {
    reading_.options = tabular::other_options(reading_.options);
  }

  bool has(const StatedInput& table) const {
    return table.reading.kind == reading_.kind && table.reading.location == reading_.location &&
           tabular::other_options(table.reading.options) == reading_.options;
  }
  void add(const StatedInput& input) {
    const tabular::LearnedReading& table = input.learned;
    for (tabular::Option& each : tabular::reading_options(input.reading.options))
      given_.insert(std::move(each));
    // A number stays if it stands for different names.
    if (table.head != head_) head_ = reading_.options;
    applied_.insert(table.applied.begin(), table.applied.end());
    needs_sections_ = needs_sections_ || table.needs_section || !table.table.options.empty();
    tables_.push_back(table.table);
  }
  Reading reading() const {
    tabular::StoredOptions stored{head_};
    if (reading_.is_frame()) tabular::erase_option(stored.head, "extended_json");
    if (needs_sections_) stored.tables = tables_;
    stored.compact();
    // The given options replace those in the source's head, and then leave it with the applied
    // ones.
    stored.head.insert(stored.head.end(), given_.begin(), given_.end());
    for (const auto& [name, value] : applied_)
      stored.head.emplace_back(tabular::kApplied, fmt::format("{}={}", name, value));
    return {reading_.kind, reading_.location, stored.list()};
  }

 private:
  Reading reading_;
  SourceOptions head_;
  std::set<tabular::Option> given_;
  std::set<tabular::Option> applied_;
  std::vector<tabular::TableOptions> tables_;
  bool needs_sections_ = false;
};

GroupedInputs groups_of(const PlannedRows& load, const std::string& source) {
  GroupedInputs grouped;
  std::map<std::vector<std::string_view>, std::size_t> numbers;
  std::map<std::size_t, std::vector<ReadLocation>> locations;
  for (std::size_t file = 0; file < load.places.size(); ++file) {
    const InputPlace& place = load.places[file];
    const Reading& reading = place.stated.reading;
    const std::string& name = place.stated.source.empty() ? source : place.stated.source;
    std::vector<std::string_view> key{name};
    if (name.empty()) key = {name, reading.location};
    if (name.empty() && !reading.is_frame())
      key.insert(key.end(),
                 {option_in(reading.options, "table"), option_in(reading.options, "type")});
    const auto [number, is_new] = numbers.try_emplace(std::move(key), numbers.size());
    if (is_new) grouped.inputs.push_back({.source = {.name = name, .has_one_type = true}});
    grouped.input_of_file.push_back(number->second);
    Supplier& input = grouped.inputs[number->second];
    input.is_terminated = place.is_terminated.value_or(false) && (is_new || input.is_terminated);
    if (is_new) input.source.header = place.header;
    std::vector<ReadLocation>& own = locations[number->second];
    const auto found =
        std::ranges::find_if(own, [&](const ReadLocation& each) { return each.has(place.stated); });
    (found == own.end() ? own.emplace_back(place.stated) : *found).add(place.stated);
    if (place.is_in_set || !load.tables.contains(file)) input.source.has_one_type = false;
  }
  for (const auto& [number, own] : locations) {
    for (const ReadLocation& each : own)
      grouped.inputs[number].source.readings.push_back(each.reading());
  }
  return grouped;
}

Result<table::RowWrite> first_row_of(const LoadRows& rows, std::size_t block,
                                     const schema::RecordType& type) {
  BRAID_ASSIGN(const LoadRows::BlockRows packed, rows.block(block));
  std::size_t first = 0;
  while (&packed.packed->type(first) != &type) ++first;
  table::RowWrite row;
  packed.packed->read(first, row);
  return row;
}

LoadTrace::Mode traced_mode(table::WriteMode mode) {
  if (mode == table::WriteMode::append) return LoadTrace::Mode::kAppend;
  return mode == table::WriteMode::overwrite ? LoadTrace::Mode::kOverwrite
                                             : LoadTrace::Mode::kUpdate;
}

}  // namespace

Result<GroupedInputs> grouped_inputs(const PlannedRows& load, std::uint64_t salt,
                                     const std::string& source) {
  const LoadRows& rows = load.rows;
  GroupedInputs grouped = groups_of(load, source);
  std::set<std::pair<std::size_t, TableId>> seen;
  std::size_t ordinal = 0;
  for (std::size_t block = 0; block < rows.block_count(); ++block) {
    const std::size_t file = rows.file_of_block(block);
    Supplier& input = grouped.inputs[grouped.input_of_file[file]];
    const auto table = load.tables.find(file);
    const bool has_one_label = table != load.tables.end() && table->second.has_one_label;
    for (const LoadRows::TypeRows& part : rows.types_in(block)) {
      const bool is_stated = ordinal < load.stated_rows;
      (is_stated ? input.rows : input.created_nodes) += part.rows;
      ordinal += part.rows;
      const schema::RecordType& type = *part.type;
      if (!seen.emplace(file, type.id).second) continue;
      if (!type.is_schemaless || !has_one_label) input.columns[{type.id}];
      if (type.is_schemaless && !has_one_label && is_stated) input.source.has_one_type = false;
      if (type.is_schemaless && has_one_label && !is_stated) {
        input.columns[kind_of_created(salt, type, table->second.options.from_type)];
        input.columns[kind_of_created(salt, type, table->second.options.to_type)];
      } else if (is_stated) {
        BRAID_ASSIGN(const table::RowWrite row, first_row_of(rows, block, type));
        input.source.types.emplace(RowFields(row).label());
        if (has_one_label) input.columns[kinds_of(salt, row).front()];
      }
    }
  }
  return grouped;
}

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
  BRAID_ASSIGN(grouped_, grouped_inputs(load_, salt_));
  std::vector<std::string> names;
  for (const Supplier& input : grouped_.inputs) {
    const Source& source = input.source;
    const std::string& name = source.name.empty() ? source.readings.front().location : source.name;
    if (!source.is_nameless() && std::ranges::count(names, name) == 0) names.push_back(name);
  }
  LoadTrace trace{traced_mode(load_.mode)};
  if (names.empty()) grouped_.inputs.clear();
  trace.inputs = grouped_.inputs;
  batch.context.trace_id = history::source_trace(trace.encode(), names);
  const bool is_long = batch.context.trace_id->size() > commit::kBatchTextBytesMax;
  const bool is_first_with_options =
      std::ranges::any_of(grouped_.inputs, has_stored_options, &Supplier::source) &&
      !load_.places.front().stated.finds_options;
  if (is_long || is_first_with_options) marked_trace_ = *batch.context.trace_id;
  if (is_long) batch.context.trace_id = history::source_trace({}, names);
  if (marked_trace_.size() <= table::MarkCollector::kBytesMax) return Unit{};
  return Error(ErrorCode::resource_limit, "the load has too many sources")
      .with("limit", table::MarkCollector::kBytesMax)
      .with("remedy", "name the directory of the files, or a pattern in quotes");
}

Result<std::vector<table::Mark>> LoadedInputs::marks() const {
  // More rows would slow the load down noticeably.
  constexpr std::size_t kRowsMax = 250'000;
  const LoadRows& rows = load_.rows;
  const std::set<TableId> tables = shared_tables(grouped_.inputs);
  std::vector<std::size_t> blocks;
  std::size_t count = 0;
  for (std::size_t block = 0; block < rows.block_count() && !tables.empty(); ++block) {
    const std::size_t before = count;
    for (const LoadRows::TypeRows& part : rows.types_in(block))
      count += tables.contains(part.type->id) ? part.rows : 0;
    if (count > before) blocks.push_back(block);
  }
  std::vector<table::Mark> marks;
  if (!marked_trace_.empty())
    marks.push_back({.kind = table::MarkKind::kSupplied, .detail = marked_trace_});
  if (count > kRowsMax || grouped_.inputs.size() >= UINT8_MAX) return marks;
  std::map<TableId, std::vector<std::pair<std::uint64_t, std::uint8_t>>> numbers;
  table::RowWrite row;
  for (const std::size_t block : blocks) {
    const std::size_t number = grouped_.input_of_file[rows.file_of_block(block)] + 1;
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
