// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/spill/sorter.h"

#include <algorithm>

#include "query/runtime/spill/limits.h"

namespace braid::runtime::spill {

Sorter::Sorter(Context& context, const algebra::Operator& op, std::size_t keys, Keys kept,
               std::span<const algebra::Sort::Key> directions)
    : context_(context),
      op_(op),
      keys_(keys),
      kept_(kept),
      directions_(directions),
      // A run is sorted without polling for cancellation, so it must be short.
      bytes_max_(std::min(memory_share(context), std::uint64_t{32} << 20U)),
      memory_(context.budget) {}

Status Sorter::add(const Record& record) {
  if (!sorter_) {
    // The writer's buffer can have twice the capacity that it uses.
    const std::uint64_t third = bytes_max_ / 3;
    writer_.emplace(sorter_.emplace(
        env::RecordSorter::Limits{
            .resident_bytes = third, .buffer_bytes = third, .has_ranges = false},
        [this] { return std::make_shared<RecordFile>(context_, op_); }));
  }
  // Shared parts of a value are written, and read back, once for each use.
  const std::uint64_t decoded = total_bytes(record);
  if (decoded > RecordFile::kBlockBytes) BRAID_TRY(context_.budget.check_room(decoded));
  bytes_.clear();
  for (std::size_t i = 0; i < keys_; ++i) {
    const std::size_t begin = bytes_.size();
    if (!directions_.empty() && record[i].is_null()) {
      bytes_ += directions_[i].nulls_first ? '\0' : '\xFF';
      continue;
    }
    append_key(record[i], bytes_);
    if (directions_.empty() || !directions_[i].descending) continue;
    for (char& byte : std::span(bytes_).subspan(begin)) byte = static_cast<char>(~byte);
  }
  const std::size_t key_size = bytes_.size();
  encode(std::span(record).subspan(kept_ == Keys::kKept ? 0 : keys_), bytes_);
  encoded_bytes_ += bytes_.size();
  decoded_bytes_ += decoded;
  BRAID_TRY(memory_.resize(std::min(bytes_max_, decoded_bytes_ + 3 * encoded_bytes_)));
  const std::string_view all = bytes_;
  BRAID_TRY(writer_->add({all.substr(0, key_size), count_++, all.substr(key_size)}));
  return context_.budget.step();
}

Status Sorter::add_rows(std::span<const ColumnPointer> columns, std::size_t rows) {
  for (std::size_t row = 0; row < rows; ++row) BRAID_TRY(add(record_of(columns, row)));
  return Unit{};
}

Status Sorter::sort() {
  if (!writer_) return Unit{};
  BRAID_TRY(writer_->flush());
  writer_.reset();
  BRAID_TRY(sorter_->finish([this] { return context_.budget.poll(); }));
  cursor_ = sorter_->cursor();
  BRAID_TRY(advance(false));
  return Unit{};
}

Result<Record> Sorter::advance(bool skips_equal) {
  Record record = std::move(front_);
  if (skips_equal) bytes_ = cursor_->record().key;
  for (;;) {
    BRAID_ASSIGN(const bool has_record, cursor_->next());
    if (!has_record) break;
    if (!skips_equal || cursor_->record().key != bytes_) {
      BRAID_ASSIGN(front_, decode(cursor_->record().payload, context_.budget));
      return record;
    }
    BRAID_TRY(context_.budget.step());
  }
  clear();
  return record;
}

Result<std::vector<Record>> Sorter::next_batch() {
  std::vector<Record> out;
  for (std::uint64_t bytes = 0;
       !is_done() && out.size() < context_.batch_rows() && bytes < bytes_max_ / 2;) {
    BRAID_ASSIGN(out.emplace_back(), next());
    bytes += total_bytes(out.back());
  }
  return out;
}

void Sorter::clear() {
  cursor_.reset();
  writer_.reset();
  sorter_.reset();
  front_ = {};
  std::string().swap(bytes_);
  encoded_bytes_ = decoded_bytes_ = 0;
  memory_.clear();
}

}  // namespace braid::runtime::spill
