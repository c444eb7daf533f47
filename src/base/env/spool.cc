// SPDX-License-Identifier: Apache-2.0
#include "base/env/spool.h"

#include <algorithm>

#include "base/util/references.h"

namespace braid::env {

Status SpaceCharge::grow(std::uint64_t bytes) {
  bytes_ += bytes;
  const std::uint64_t limit = spill_space().bytes_max;
  if (spill_space().bytes_used.fetch_add(bytes) + bytes <= limit) return Unit{};
  const Error error = refusal_.value_or(
      bytes_ > limit
          ? Error(ErrorCode::resource_limit, "the upload exceeds the space for temporary files")
                .with("remedy", "send less, or see <serve.max_temp_space> of <@serve>"_refs)
          : Error(ErrorCode::unavailable,
                  "other requests are using the space for temporary files; try again later"));
  return error.with("resource", "total_query_temporary_bytes").with("limit", limit);
}

Result<FileHandle> Spool::copy_to_file(const Source& source, std::shared_ptr<SpaceCharge> space) {
  Spool copy(0, std::move(space));
  BRAID_TRY(copy.flush());
  BRAID_TRY(copy.append_all(source));
  return *std::move(copy.file_);
}

Status Spool::write(std::string_view bytes) {
  if (!file_) {
    BRAID_ASSIGN(file_, FileHandle::temporary(directory_));
  }
  if (space_ != nullptr && !bytes.empty()) BRAID_TRY(space_->grow(bytes.size()));
  BRAID_TRY(file_->write_at(file_bytes_, bytes));
  file_bytes_ += bytes.size();
  return Unit{};
}

Status Spool::append(std::string_view bytes) {
  if (buffer_.size() + bytes.size() > buffer_bytes_max_) {
    BRAID_TRY(write(buffer_));
    buffer_.clear();
    if (bytes.size() > buffer_bytes_max_) return write(bytes);
  }
  buffer_ += bytes;
  return Unit{};
}

Status Spool::append_all(const Source& source) {
  constexpr std::size_t kCopyBytes = std::size_t{256} << 10U;
  for (const auto piece = std::make_unique_for_overwrite<char[]>(kCopyBytes);;) {
    BRAID_ASSIGN(const std::size_t count, source(piece.get(), kCopyBytes));
    if (count == 0) return Unit{};
    BRAID_TRY(append({piece.get(), count}));
  }
}

Result<std::string> Spool::read_at(std::uint64_t offset, std::size_t size_bytes) const {
  if (offset >= file_bytes_) return buffer_.substr(offset - file_bytes_, size_bytes);
  std::string bytes(std::min(size_bytes, size() - offset), '\0');
  BRAID_TRY(read(offset, bytes.data(), bytes.size()));
  return bytes;
}

Result<std::size_t> Spool::read(std::uint64_t& offset, char* out, std::size_t size_bytes) const {
  std::size_t count = 0;
  if (offset < file_bytes_) {
    const std::size_t stored = std::min(size_bytes, file_bytes_ - offset);
    BRAID_ASSIGN(count, file_->read_at(offset, out, stored));
    if (count < stored) return Error(ErrorCode::io_error, "a temporary file is truncated");
  }
  if (count < size_bytes)
    count += buffer_.copy(out + count, size_bytes - count, offset + count - file_bytes_);
  offset += count;
  return count;
}

}  // namespace braid::env
