// SPDX-License-Identifier: Apache-2.0
// The frames in which a clone and its origin talk (docs/formats/clone-stream.md). A receiver
// spools a whole stream and checks every frame before it acts on any.
// Layer: clone. Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/spool.h"
#include "braid/graph_types.h"
#include "txn/history/store.h"

namespace braid::clones {

/// The letters are sent.
enum class Part : char {
  kMessage = 'M',
  kWrite = 'W',
  kRows = 'R',
  kErasedIds = 'E',
  kError = 'X',
  kEnd = 'Z'
};

/// A frame holds at least one whole row.
inline constexpr std::size_t kFrameBytesMax = std::size_t{256} << 20U;
inline constexpr std::size_t kMessageBytesMax = std::size_t{16} << 20U;
/// A clone that has more writes sends several requests.
inline constexpr std::size_t kWritesMax = 1'000;

/// `bad_request`, for a stream that no Braid has written in this form.
Error damaged_stream(std::string_view problem);

class StreamWriter {
 public:
  explicit StreamWriter(ExportSink sink);

  /// `resource_limit`, and the errors of the sink.
  Status add(Part part, std::string_view payload);
  /// The reader of the stream fails with this error.
  Status add_error(const Error& error);
  Status end();
  /// Small frames are collected. This tells whether the sink has any.
  bool has_begun() const { return has_begun_; }

 private:
  Status flush();

  ExportSink sink_;
  std::string pending_;
  std::uint64_t checksum_ = 0;
  bool has_begun_ = false;
};

class Stream {
 public:
  /// The place of a write's frames.
  struct Write {
    std::uint64_t head = 0;
    /// For each table, by its position in the schema: the offset of its first frame, that of a
    /// further frame every few megabytes, and the end of its last frame.
    std::map<std::uint64_t, std::vector<std::uint64_t>> tables = {};
    std::uint64_t rows = 0;
    std::uint64_t bytes = 0;
    std::uint64_t largest_frame_bytes = 0;
  };

  Stream();
  /// `unsupported` for another version; `resource_limit` if the temporary files are full.
  Status append(std::string_view bytes);
  /// Call it after the last byte. Errors: damaged_stream(), and the error that the stream holds.
  Status seal(history::Charge memory = {});

  /// It is empty if the stream has only writes.
  const std::string& message() const { return message_; }
  const std::vector<Write>& writes() const { return writes_; }
  /// The offsets of the frames that list erased rows.
  const std::vector<std::uint64_t>& erased_ids() const { return erased_ids_; }
  /// Reads the payload of the frame at `offset`, and moves that to the next frame.
  Result<std::string> payload_at(std::uint64_t& offset) const;

 private:
  Status check_start() const;
  Status index_frame(Part part, std::string payload, std::uint64_t begin, std::uint64_t end);

  env::Spool spool_;
  std::string message_;
  std::vector<Write> writes_;
  std::vector<std::uint64_t> erased_ids_;
  std::size_t table_count_ = 0;
};

}  // namespace braid::clones
