// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/row_files.h"

#include <algorithm>
#include <utility>

#include "base/env/cap.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

constexpr env::Cap kFileRowsMax{std::uint64_t{1} << 19U, 4, env::Beyond::kSpills};
constexpr std::uint64_t kFileBatchBytesMax = std::uint64_t{16} << 20U;

std::uint64_t stored_bytes_of(const std::vector<Value>& values) {
  std::uint64_t bytes = sizeof(std::uint64_t) * values.size();
  for (const Value& value : values) {
    if (const auto* const object = value.as<Value::Object>()) {
      for (const std::string& name : object->names) bytes += name.size();
      bytes += stored_bytes_of(object->values);
    } else if (const auto* const list = value.as<Value::List>()) {
      bytes += stored_bytes_of(*list);
    } else {
      bytes += base::memory_of(value) - sizeof(Value);
    }
  }
  return bytes;
}

}  // namespace

history::Store for_helper_thread(history::Store store) {
  if (store.budget) store.budget = std::make_shared<base::Budget>(*store.budget, Cancellation());
  return store;
}

std::uint64_t stored_bytes(const table::RowImage& row) {
  return row.id.size() + row.src.size() + row.dst.size() + stored_bytes_of(row.values);
}

RowFiles::RowFiles(const history::Store& store, const write::Writer* writer,
                   const schema::RecordType& type, std::uint64_t memory_bytes,
                   table::TableSize& size, const table::PieceWriter::Begin& begin)
    : writer_(writer),
      memory_bytes_max_(memory_bytes),
      format_{.batch_bytes = std::min(kFileBatchBytesMax, memory_bytes / 4), .with_previous = true},
      memory_(store),
      files_{table::PieceWriter(begin, {&size, kFileRowsMax()}),
             table::PieceWriter(begin, {&size, kFileRowsMax()})} {
  const write::FragmentCost cost(type);
  memory_per_row_ = cost.per_row;
  memory_per_byte_ = cost.per_packed_byte;
}

Status RowFiles::append(table::RowChange change) {
  const bool is_removed = change.kind == table::ChangeKind::remove;
  constexpr std::uint64_t kRowsPerCheck = 4'096;
  if (writer_ != nullptr && rows_++ % kRowsPerCheck == 0) BRAID_TRY(writer_->check_open());
  const table::RowImage& row = change.row;
  const std::uint64_t weight = memory_per_row_ + row.id.size() + row.src.size() + row.dst.size() +
                               memory_per_byte_ * stored_bytes_of(row.values);
  format_.with_removed = is_removed;
  BRAID_ASSIGN(table::FragmentTarget* const file,
               files_[is_removed ? 1 : 0].next_row(format_, weight));
  const std::uint64_t both_bytes = files_[0].weight() + files_[1].weight();
  BRAID_TRY(write::grow_to(memory_, std::min({both_bytes, memory_bytes_max_, kFileBatchBytesMax})));
  BRAID_TRY(file->append({std::move(change.row), change.previous, {}, is_removed}));
  if (both_bytes < memory_bytes_max_) return Unit{};
  return std::ranges::max_element(files_, {}, &table::PieceWriter::weight)->flush();
}

Status RowFiles::finish(std::vector<table::Pin>& pins) {
  for (table::PieceWriter& files : files_) BRAID_TRY(files.finish(pins));
  memory_.release(memory_.bytes());
  return Unit{};
}

}  // namespace braid::merge
