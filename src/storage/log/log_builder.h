// SPDX-License-Identifier: Apache-2.0
// Writes existing records as the segments of a new file log, with one sync for each segment. The
// directory is not a valid log before finish().
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/env/env.h"
#include "storage/log/segment_walk.h"

namespace braid::log {

class LogBuilder {
 public:
  /// `directory` exists and is empty. `start` is the record before the first one.
  LogBuilder(env::Env& env, std::string directory, GraphId graph, const LogTail& start);

  /// The record keeps its position, hash and time. `corrupt` unless it continues the chain.
  Status append(const Record& record);
  /// Ends the log as a clean stop does, and makes it durable.
  Status finish();

 private:
  FrameHeader next_frame(FrameKind kind) const;
  Status write_frame(const EncodedFrame& frame);
  Status write_group();
  Status write_buffer();
  Status begin_segment();
  Status end_segment(FrameKind marker);

  env::Env& env_;
  const std::string directory_;
  const GraphId graph_;
  /// The last record that append() took.
  LogTail last_;
  /// The place after the last encoded frame.
  WalkState at_;
  SegmentHeader header_;
  std::unique_ptr<env::File> file_;
  /// Frames that end at `at_` and are not written yet.
  std::string buffer_;
  /// Records of one time, which share a frame.
  std::vector<RecordDraft> group_;
  std::size_t group_bytes_ = 0;
};

/// `corrupt` {position} unless the record follows `last`; then it becomes `last`.
Status continue_chain(LogTail& last, const Record& record);

}  // namespace braid::log
