// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/spill/record_file.h"

#include <algorithm>
#include <cstring>

#include "query/runtime/spill/limits.h"

namespace braid::runtime::spill {

RecordFile::RecordFile(Context& context, const algebra::Operator& op)
    : context_(context),
      op_(op),
      spool_(0, std::make_shared<env::SpaceCharge>(Error(
                    ErrorCode::unavailable,
                    "other queries are using the space for temporary files; try again later"))) {}

Status RecordFile::append(const Record& record) {
  // Shared parts of a value are written, and read back, once for each use.
  if (const std::uint64_t bytes = total_bytes(record); bytes > kBlockBytes)
    BRAID_TRY(context_.budget.check_room(bytes));
  const std::size_t header = pending_.size();
  pending_.append(sizeof(std::uint64_t), '\0');
  encode(record, pending_);
  const std::uint64_t length = pending_.size() - header - sizeof(std::uint64_t);
  std::memcpy(&pending_[header], &length, sizeof length);
  return pending_.size() < kBlockBytes ? Status(Unit{}) : flush();
}

Status RecordFile::flush() {
  if (pending_.empty()) return Unit{};
  BRAID_TRY(context_.budget.poll());
  BRAID_TRY(check_disk_room(context_, pending_.size()));
  BRAID_TRY(spool_.append(pending_));
  context_.spilling.file_bytes += pending_.size();
  context_.measured[&op_].spilled_bytes += pending_.size();
  pending_.clear();
  return Unit{};
}

Result<std::string_view> RecordReader::read(std::uint64_t size) {
  const std::uint64_t at = rest_.begin;
  if (at < block_offset_ || at + size > block_offset_ + block_.size()) {
    BRAID_ASSIGN(block_,
                 file_->spool_.read_at(at, std::min(std::max(size, kBlockBytes), rest_.end - at)));
    block_offset_ = at;
  }
  rest_.begin += size;
  return std::string_view(block_).substr(at - block_offset_, size);
}

Result<Record> RecordReader::next() {
  std::uint64_t length = 0;
  BRAID_ASSIGN(const std::string_view header, read(sizeof length));
  std::memcpy(&length, header.data(), header.size());
  BRAID_ASSIGN(const std::string_view bytes, read(length));
  Record record = decode(bytes);
  datum::Budget& budget = file_->context_.budget;
  for (const Datum& value : record) BRAID_TRY(value.charge(budget));
  BRAID_TRY(budget.step());
  return record;
}

}  // namespace braid::runtime::spill
