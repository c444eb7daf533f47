// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/spill/sorter.h"

#include <algorithm>

#include "query/datum/compare.h"
#include "query/runtime/spill/limits.h"

namespace braid::runtime::spill {
namespace {

/// A run is sorted without polling for cancellation, so it must be short.
constexpr std::uint64_t kRunBytesMax = std::uint64_t{32} << 20U;

}  // namespace

Sorter::Sorter(Context& context, const algebra::Operator& op, std::size_t keys,
               std::span<const algebra::Sort::Key> directions)
    : context_(context),
      op_(op),
      keys_(keys),
      directions_(directions),
      bytes_max_(std::min(memory_share(context), kRunBytesMax)),
      memory_(context.budget) {}

std::weak_ordering Sorter::compare(const Record& left, const Record& right) const {
  if (directions_.empty()) return order_prefix(left, right, keys_);
  for (std::size_t i = 0; i < keys_; ++i) {
    if (left[i].is_null() != right[i].is_null()) {
      return left[i].is_null() == directions_[i].nulls_first ? std::weak_ordering::less
                                                             : std::weak_ordering::greater;
    }
    const std::weak_ordering ordering = datum::order(left[i], right[i]);
    if (ordering != 0) return directions_[i].descending ? 0 <=> ordering : ordering;
  }
  return std::weak_ordering::equivalent;
}

bool Sorter::Input::is_after(const Input& other) const {
  const std::weak_ordering ordering = sorter.compare(record, other.record);
  return ordering == 0 ? reader.offset() > other.reader.offset() : ordering > 0;
}

Status Sorter::add(Record record) {
  const std::uint64_t bytes = total_bytes(record);
  buffer_bytes_ += bytes;
  largest_record_ = std::max(largest_record_, bytes);
  BRAID_TRY(memory_.grow(own_bytes(record)));
  buffer_.push_back(std::move(record));
  return buffer_bytes_ < bytes_max_ ? context_.budget.step() : write_run();
}

Status Sorter::add_rows(std::span<const ColumnPointer> columns, std::size_t rows) {
  for (std::size_t row = 0; row < rows; ++row) BRAID_TRY(add(record_of(columns, row)));
  return Unit{};
}

void Sorter::sort_buffer() {
  std::stable_sort(buffer_.begin(), buffer_.end(), [this](const Record& left, const Record& right) {
    return compare(left, right) < 0;
  });
}

Status Sorter::write_run() {
  sort_buffer();
  if (file_ == nullptr) file_ = std::make_unique<RecordFile>(context_, op_);
  const std::uint64_t begin = file_->size();
  for (const Record& record : std::exchange(buffer_, {})) BRAID_TRY(file_->append(record));
  runs_.push_back({begin, file_->size()});
  buffer_bytes_ = 0;
  memory_.clear();
  return file_->flush();
}

Status Sorter::sort() {
  if (!has_spilled()) {
    sort_buffer();
    unread_ = buffer_.size();
    return Unit{};
  }
  if (!buffer_.empty()) BRAID_TRY(write_run());
  const std::size_t fan_in =
      std::max<std::size_t>(bytes_max_ / (kBlockBytes + 2 * largest_record_), 2);
  while (runs_.size() > fan_in) BRAID_TRY(merge_pass(fan_in));
  return open(runs_);
}

Status Sorter::merge_pass(std::size_t fan_in) {
  auto merged = std::make_unique<RecordFile>(context_, op_);
  const std::vector<Extent> runs = std::exchange(runs_, {});
  for (std::size_t first = 0; first < runs.size(); first += fan_in) {
    BRAID_TRY(open(std::span(runs).subspan(first, std::min(fan_in, runs.size() - first))));
    const std::uint64_t begin = merged->size();
    while (!heap_.empty()) {
      BRAID_ASSIGN(const Record record, next_merged());
      BRAID_TRY(merged->append(record));
    }
    runs_.push_back({begin, merged->size()});
  }
  file_ = std::move(merged);
  return file_->flush();
}

Status Sorter::open(std::span<const Extent> runs) {
  BRAID_TRY(memory_.resize(runs.size() * kBlockBytes));
  for (const Extent& run : runs) {
    RecordReader reader(*file_, run);
    BRAID_ASSIGN(Record record, reader.next());
    heap_.push(std::make_unique<Input>(Input{*this, std::move(reader), std::move(record)}));
  }
  return Unit{};
}

Result<Record> Sorter::next_merged() {
  Input& input = *heap_.front();
  Record record = std::move(input.record);
  const bool has_record = !input.reader.is_done();
  if (has_record) {
    BRAID_ASSIGN(input.record, input.reader.next());
  }
  heap_.update_front(has_record);
  return record;
}

const Record& Sorter::peek() const {
  return has_spilled() ? heap_.front()->record : buffer_[buffer_.size() - unread_];
}

Result<Record> Sorter::next() {
  Result<Record> record = has_spilled()
                              ? next_merged()
                              : Result<Record>(std::move(buffer_[buffer_.size() - unread_--]));
  if (is_done()) clear();
  return record;
}

Result<Record> Sorter::next_distinct() {
  BRAID_ASSIGN(Record first, next());
  while (!is_done() && compare(first, peek()) == 0) BRAID_TRY(next());
  return first;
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
  buffer_ = std::vector<Record>();
  buffer_bytes_ = largest_record_ = unread_ = 0;
  heap_ = {};
  runs_.clear();
  file_.reset();
  memory_.clear();
}

}  // namespace braid::runtime::spill
