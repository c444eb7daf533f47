// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/spill/record_file.h"

#include <algorithm>
#include <cstring>

#include "base/env/spill_space.h"
#include "query/runtime/spill/limits.h"

namespace braid::runtime::spill {

RecordFile::~RecordFile() {
  context_.spilling.file_bytes -= written_;
  env::spill_space().bytes_used -= written_;
}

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
  if (!file_) {
    BRAID_ASSIGN(file_, env::FileHandle::temporary());
  }
  const std::uint64_t offset = std::exchange(written_, size());
  context_.spilling.file_bytes += pending_.size();
  context_.measured[&op_].spilled_bytes += pending_.size();
  env::SpillSpace& space = env::spill_space();
  const std::uint64_t used = space.bytes_used += pending_.size();
  if (used > space.bytes_max) {
    return Error(ErrorCode::unavailable,
                 "other queries are using the space for temporary files; try again later")
        .with("resource", "total_query_temporary_bytes")
        .with("limit", space.bytes_max.load());
  }
  BRAID_TRY(file_->write_at(offset, pending_));
  pending_.clear();
  return Unit{};
}

Result<std::string_view> RecordReader::read(std::uint64_t size) {
  const std::uint64_t at = rest_.begin;
  if (at < block_offset_ || at + size > block_offset_ + block_.size()) {
    BRAID_ASSIGN(block_,
                 file_->file_->read_at(at, std::min(std::max(size, kBlockBytes), rest_.end - at)));
    block_offset_ = at;
    if (block_.size() < size)
      return Error(ErrorCode::io_error, "a temporary file of the query is truncated");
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
