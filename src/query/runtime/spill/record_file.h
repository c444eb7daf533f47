// SPDX-License-Identifier: Apache-2.0
// Records in an unnamed temporary file, which counts against the limits on disk space.
// Layer: runtime. Threads: one.
#pragma once

#include <string>

#include "base/env/record_sorter.h"
#include "query/runtime/context.h"
#include "query/runtime/spill/record.h"

namespace braid::runtime::spill {

/// A record in a file has a length and a count, and each value at least a type and a length.
constexpr std::size_t encoded_bytes_min(std::size_t values) { return 12 + 5 * values; }

/// Consecutive records, by their offsets in a file.
struct Extent {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
};

class RecordFile final : public env::SpillFile {
 public:
  /// The profile shows the bytes at `op`.
  RecordFile(Context& context, const algebra::Operator& op);
  ~RecordFile() override { context_.spilling.file_bytes -= size(); }
  RecordFile(const RecordFile&) = delete;
  RecordFile& operator=(const RecordFile&) = delete;

  Result<std::uint64_t> append(std::string_view bytes) override;
  Status add(const Record& record);

 private:
  friend class RecordReader;
  Context& context_;
  const algebra::Operator& op_;
};

class RecordReader {
 public:
  RecordReader(const RecordFile& file, Extent extent) : file_(&file), rest_(extent) {}

  void seek(Extent extent) { rest_ = extent; }
  std::uint64_t offset() const { return rest_.begin; }
  bool is_done() const { return rest_.begin == rest_.end; }
  /// Its values are charged to the budget. Requires: !is_done().
  Result<Record> next();

 private:
  Result<std::string_view> read(std::uint64_t size);

  const RecordFile* file_;
  Extent rest_;
  std::string block_;
  std::uint64_t block_offset_ = 0;
};

}  // namespace braid::runtime::spill
