// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/spill/record_file.h"

#include <algorithm>
#include <cstring>

#include "query/runtime/spill/limits.h"

namespace braid::runtime::spill {

RecordFile::RecordFile(Context& context, const algebra::Operator& op)
    : SpillFile(std::make_shared<env::SpaceCharge>(
          Error(ErrorCode::unavailable,
                "other queries are using the space for temporary files; try again later"))),
      context_(context),
      op_(op) {}

Result<std::uint64_t> RecordFile::append(std::string_view bytes) {
  BRAID_TRY(context_.budget.step(1 + (bytes.size() / 64)));
  BRAID_TRY(check_disk_room(context_, bytes.size()));
  BRAID_ASSIGN(const std::uint64_t offset, SpillFile::append(bytes));
  context_.spilling.file_bytes += bytes.size();
  context_.measured[&op_].spilled_bytes += bytes.size();
  return offset;
}

Status RecordFile::add(const Record& record) {
  std::string bytes(sizeof(std::uint64_t), '\0');
  encode(record, bytes);
  const std::uint64_t length = bytes.size() - sizeof length;
  std::memcpy(bytes.data(), &length, sizeof length);
  BRAID_TRY(append(bytes));
  return Unit{};
}

Result<std::string_view> RecordReader::read(std::uint64_t size) {
  const std::uint64_t at = rest_.begin;
  if (at < block_offset_ || at + size > block_offset_ + block_.size()) {
    BRAID_ASSIGN(
        block_, file_->read(at, std::min(std::max(size, RecordFile::kBlockBytes), rest_.end - at)));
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
  return decode(bytes, file_->context_.budget);
}

}  // namespace braid::runtime::spill
