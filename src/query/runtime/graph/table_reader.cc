// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/table_reader.h"

#include <algorithm>

#include "query/runtime/graph/virtual_edges.h"
#include "query/runtime/planning.h"

namespace braid::runtime {
namespace {

Error missing_row(std::string_view id) {
  return Error(ErrorCode::corrupt, "an edge or index refers to a row that does not exist")
      .with("id", std::string(id));
}

// Finding the edges of one node opens every piece and its adjacency file.
bool has_many_pieces(const table::Image& image, TableId edges) {
  constexpr std::size_t kPiecesMin = 3;
  const auto fragments = image.fragments(edges);
  return fragments && fragments->size() >= kPiecesMin;
}

}  // namespace

bool LookupMeter::is_view_due(TableId table, std::uint64_t lookups, const ReadContext& context) {
  // A view also reads all rows that are not flushed yet, and these are not counted.
  constexpr double kUnflushedRows = 4096;
  count_ += lookups;
  if (count_ < next_check_) return false;
  next_check_ = 2 * count_;
  const table::Image& image = context.source.image;
  if (worth_ == 0) {
    double rows = kUnflushedRows + flushed_rows(image, table);
    if (const schema::EdgeType* const edge = image.schema().edge_type(table)) {
      rows += flushed_rows(image, image.schema().from_type(*edge).id);
      rows += flushed_rows(image, image.schema().to_type(*edge).id);
      are_slow_ = has_remote_fragments(context.source, table) ||
                  has_remote_fragments(context.source, image.schema().from_type(*edge).id) ||
                  has_many_pieces(image, table);
    }
    worth_ = rows / context.options.rows_per_lookup;
  }
  return context.source.views.are_many({table, static_cast<double>(count_), worth_, are_slow_},
                                       image, context.source.keeps_image);
}

TableReader::TableReader(std::size_t position, ReadContext& context)
    : context_(context), first_(first_element(position)), memory_(context.budget) {
  const schema::Schema& schema = context.source.image.schema();
  const std::size_t node_types = schema.node_types().size();
  if (position == virtual_table_position(schema)) {
    type_ = edge_type_ = &virtual_edge_type();
    return;
  }
  if (position < node_types) {
    type_ = &schema.node_types()[position];
  } else {
    type_ = edge_type_ = &schema.edge_types()[position - node_types];
  }
  rows_ = context.source.views.cached_rows(type_->id);
}

Result<const table::NumberedRows*> TableReader::numbered() {
  if (rows_ != nullptr) return rows_.get();
  auto rows = context_.source.views.rows(context_.source.image, type_->id,
                                         [this] { return context_.budget.poll(); });
  context_.has_unfinished_view = !rows;
  BRAID_ASSIGN(rows_, std::move(rows));
  if (locals_ == nullptr || locals_->by_id.empty()) return rows_.get();
  aliases_ = table::RowMap<table::RowNumber>(
      std::min<std::size_t>(rows_->end(), 1024 * locals_->by_id.size()));
  numbers_.assign(locals_->rows.size(), table::kNoRow);
  for (const auto& [id, element] : locals_->by_id) {
    const Local& entry = local(element);
    const table::RowNumber number = locate(id, entry.pointer ? &*entry.pointer : nullptr);
    if (number == table::kNoRow) return missing_row(id);
    aliases_.set(number, row_number(element) + 1);
    numbers_[row_number(element)] = number;
  }
  return rows_.get();
}

Status TableReader::count_lookup(std::size_t lookups) {
  if (rows_ == nullptr && meter_.is_view_due(type_->id, lookups, context_)) BRAID_TRY(numbered());
  return Unit{};
}

table::RowNumber TableReader::locate(std::string_view id, const table::RowPointer* pointer) {
  const auto* const at = pointer ? std::get_if<table::FragmentPointer>(&pointer->place) : nullptr;
  if (at == nullptr) return rows_->find(id);
  for (const table::RowBlock& block : rows_->base()->blocks()) {
    if (block.source != at->fragment || block.batch != at->place.batch) continue;
    const auto row = block.first + static_cast<table::RowNumber>(at->place.row);
    if (rows_->is_live(row)) return row;
  }
  return rows_->find(id);
}

Result<Element> TableReader::find(std::string_view id) {
  ++context_.counters.keys_looked_up;
  if (context_.reads) context_.reads->add_row(type_->id, id);
  BRAID_TRY(count_lookup());
  if (rows_ != nullptr) {
    const table::RowNumber row = rows_->find(id);
    return row == table::kNoRow ? kNoElement : element_of(row);
  }
  BRAID_ASSIGN(const auto pointer, context_.source.image.find(type_->id, id));
  return pointer ? adopt(id, &*pointer) : kNoElement;
}

Result<Element> TableReader::adopt(std::string_view id, const table::RowPointer* pointer) {
  ++context_.counters.single_reads;
  if (edge_type_ == nullptr) BRAID_TRY(count_lookup());
  if (rows_ != nullptr) {
    const table::RowNumber row = locate(id, pointer);
    if (row == table::kNoRow) return missing_row(id);
    return element_of(row);
  }
  if (locals_ != nullptr) {
    if (const auto known = locals_->by_id.find(id); known != locals_->by_id.end()) {
      return known->second;
    }
  }
  BRAID_TRY(memory_.grow(sizeof(Local) + 64));
  BRAID_ASSIGN(const Element element, allocate());
  locals_->rows.back() = std::make_unique<Local>();
  Local& entry = local(element);
  if (pointer != nullptr) entry.pointer = *pointer;
  locals_->by_id.emplace(entry.id.emplace(id), element);
  return element;
}

Result<Element> TableReader::allocate() {
  BRAID_TRY(memory_.grow(2 * sizeof(std::unique_ptr<Local>)));
  if (locals_ == nullptr) locals_ = std::make_unique<Locals>();
  locals_->rows.emplace_back();
  return first_ + kLocalBit + static_cast<Element>(locals_->rows.size() - 1);
}

std::string_view TableReader::id(Element element) const {
  return rows_ != nullptr ? rows_->id(number_of(element)) : *local(element).id;
}

std::function<std::string()> TableReader::deferred_id(Element element) const {
  if ((element & kLocalBit) != 0 && locals_ != nullptr)
    return [id = *local(element).id] { return id; };
  return [rows = rows_, number = number_of(element)] { return std::string(rows->id(number)); };
}

Status TableReader::load(Local& entry) {
  const table::Image& image = context_.source.image;
  if (!entry.pointer) {
    BRAID_ASSIGN(entry.pointer, image.find(type_->id, *entry.id));
    if (!entry.pointer) return missing_row(*entry.id);
  }
  const auto* const at = std::get_if<table::FragmentPointer>(&entry.pointer->place);
  if (at == nullptr) {
    BRAID_ASSIGN(table::StoredRow stored,
                 image.read(type_->id, *entry.pointer, table::Reading::kReferences));
    entry.image = std::make_unique<table::RowImage>(std::move(stored.row));
    entry.row = {entry.image.get()};
    return Unit{};
  }
  table::RowBlock& block = locals_->blocks[{at->fragment.get(), at->place.batch}];
  if (block.source == nullptr) {
    block.source = at->fragment;
    block.batch = at->place.batch;
  }
  entry.row = {nullptr, &block, at->place.row};
  return Unit{};
}

void TableReader::plan_read(Element element, std::optional<std::size_t> property,
                            env::ReadAhead::Reads& reads, std::string_view member) const {
  const bool is_local = (element & kLocalBit) != 0;
  if (is_local && (locals_ == nullptr || locals_->rows[row_number(element)] == nullptr)) return;
  if (rows_ != nullptr) {
    if (is_local && row_number(element) >= numbers_.size()) return;
    reads.emplace_back([rows = rows_, number = number_of(element), property,
                        name = std::string(member)] { return rows->load(number, property, name); });
    return;
  }
  reads.emplace_back([&image = context_.source.image.whole(), table = type_->id, property,
                      name = std::string(member), id = *local(element).id,
                      pointer = local(element).pointer]() mutable -> Status {
    if (!pointer) {
      BRAID_ASSIGN(pointer, image.find(table, id));
    }
    const auto* const at = pointer ? std::get_if<table::FragmentPointer>(&pointer->place) : nullptr;
    return at == nullptr ? Status(Unit{}) : at->fragment->load(at->place, property, name);
  });
}

const table::RowBlock& TableReader::block_of(table::RowNumber row) {
  if (last_block_ == nullptr || row - last_block_->first >= last_block_->rows) {
    last_block_ = &rows_->base()->block_of(row);
  }
  return *last_block_;
}

Result<std::span<const std::string_view>> TableReader::unrecorded_labels(Element element) {
  stored_labels_.clear();
  BRAID_ASSIGN(const StoredRow stored, unrecorded_row(element));
  BRAID_TRY(stored.labels(stored_labels_));
  return std::span<const std::string_view>(stored_labels_);
}

void TableReader::record_read(Element element) {
  if (std::exchange(last_recorded_, element) == element) return;
  for (const index::LabelledRows* const rows : covered_) {
    if (rows->contains(number_of(element))) return;
  }
  if (type_->is_schemaless && !unrecorded_labels(element)) stored_labels_.clear();
  context_.reads->add_row(type_->id, id(element), stored_labels_);
  is_covered_ = context_.reads->covers(type_->id);
}

Result<std::optional<table::StoredRow>> TableReader::copy_of(Element element) const {
  if (rows_ != nullptr) {
    const table::RowNumber number = number_of(element);
    if (const table::RowImage* const delta = rows_->delta(number))
      return std::optional(table::StoredRow{rows_->delta_stamp(number), *delta});
    BRAID_ASSIGN(table::StoredRow stored, rows_->base()->read(number, table::Reading::kReferences));
    return std::optional(std::move(stored));
  }
  const std::optional<table::RowPointer>& pointer = local(element).pointer;
  if (!pointer) return std::nullopt;
  BRAID_ASSIGN(table::StoredRow stored,
               context_.source.image.read(type_->id, *pointer, table::Reading::kReferences));
  if (stored.row.id != id(element)) return missing_row(id(element));
  return std::optional(std::move(stored));
}

Result<StoredRow> TableReader::row(Element element) {
  note_read(element);
  return unrecorded_row(element);
}

Result<StoredRow> TableReader::unrecorded_row(Element element) {
  ++context_.counters.single_reads;
  if (rows_ == nullptr) {
    Local& entry = local(element);
    if (entry.row.image == nullptr && entry.row.block == nullptr) BRAID_TRY(load(entry));
    return entry.row;
  }
  const table::RowNumber number = number_of(element);
  if (const table::RowImage* const delta = rows_->delta(number)) return StoredRow{delta};
  const table::RowBlock& block = block_of(number);
  return StoredRow{nullptr, &block, number - block.first};
}

}  // namespace braid::runtime
