// SPDX-License-Identifier: Apache-2.0
// The one who writes a file log: appends groups, seals, goes on to the next segment, recovers.
//
// Invariants
//   L3, L6 (log.h): a frame is written in one piece and synced before the next one, and before
//       anyone is told.
//   L13 After a failed write or sync nothing more is written to that file but the marker that ends
//       it: what survived is written again, to another file, before it is served (E2).
//   L14 A new segment's name is durable before a `continued` frame, or any frame of its own
//       session, relies on it.
//   L16 Only an append, whose caller has shown all before it, or the end of the session writes a
//       frame behind a group that was not shown: it would prove the group to followers.
//   L17 A session writes into no file that had a second name when the session began.
//   L19 A frame counts as written only if, after the write, the file still had its name. Else a
//       segment that the writer has not ended gets it back, with all that was written to it. Ended
//       ones, and bytes that others write into the very file, are not watched; nor is anything
//       between two frames.
// Threads: one lock over everything that writes; the background jobs take it too. Readers do not.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/env/env.h"
#include "base/env/failpoints.h"
#include "base/env/mutex.h"
#include "storage/log/log_reader.h"
#include "storage/log/segment_maker.h"

namespace braid::log {

struct LogOptions {
  /// Segments start at this size and grow with the log, up to the maximum; multiples of 4 KiB.
  std::uint64_t segment_bytes_min = std::uint64_t{1} << 20;
  std::uint64_t segment_bytes_max = std::uint64_t{64} << 20;
  GroupLimits group;
  /// A log idle for so long has its last group sealed, and recovers by itself if that failed; 0:
  /// never.
  std::int64_t seal_idle_ms = 50;
  /// Groups are dated by the wall clock however far it is from the last one's time.
  bool accept_clock = false;
  /// Of the database; nullptr: none is ever hit.
  env::Failpoints* failpoints = nullptr;
  /// The path of the end mark (end_mark.h); empty for none.
  std::string end_mark = {};
};
/// `bad_request` for options that contradict each other.
Status validate(const LogOptions& options);

/// Counted since the log was opened.
struct LogStats {
  std::uint64_t records = 0;
  std::uint64_t groups = 0;
  std::uint64_t markers = 0;
  std::uint64_t bytes_written = 0;
  /// Of segment files; directories not included.
  std::uint64_t syncs = 0;
  std::uint64_t segments_started = 0;
  std::uint64_t files_made = 0;
  std::uint64_t recoveries = 0;
};

class LogWriter {
 public:
  /// `reader` gets what becomes durable.
  LogWriter(env::Env& env, std::string directory, GraphId graph, const LogOptions& options,
            LogReader& reader);
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  /// Makes the first segment. The directory exists and holds no log.
  Status create(const std::vector<std::string>& names);
  /// Begins a session on a log that was surveyed.
  Status start(const Survey& survey);

  AppendResult append(Position first, std::span<const RecordDraft> group, std::int64_t time_ms,
                      const CommitLog::Work& work);
  Result<LogTail> recover();
  void show(Position last);
  Result<Position> start_segment();
  Status truncate_below(Position keep_from);
  Status seal();
  Status close();
  LogStats stats() const;

 private:
  // log_writer.cc
  FrameHeader next_header(FrameKind kind) const BRAID_REQUIRES(mutex_);
  /// `work`: see CommitLog::append().
  Status write_frame(const EncodedFrame& frame, const CommitLog::Work& work = nullptr)
      BRAID_REQUIRES(mutex_);
  Status write_marker(FrameKind kind, std::string_view payload = {}) BRAID_REQUIRES(mutex_);
  /// The first frame of a session, before any other. After a recovery it waits, as any frame, until
  /// what was found is shown.
  Status open_session() BRAID_REQUIRES(mutex_);
  /// What proves the last group to followers, if nothing does yet.
  Status prove_last() BRAID_REQUIRES(mutex_);
  bool is_last_shown() const BRAID_REQUIRES(mutex_);
  /// Keeps the mutex while it waits, so that no further group comes. `unavailable` on a timeout.
  Status wait_until_shown() BRAID_REQUIRES(mutex_);
  /// Durably drops the segments below the position, and returns the names of their files.
  Result<std::vector<std::string>> mark_truncated(Position keep_from) BRAID_EXCLUDES(mutex_);
  Status mark_clean_stop() BRAID_EXCLUDES(mutex_);
  /// After that has failed: once more, if a segment had to be put back.
  Status restore_and_stop(const Error& failure) BRAID_EXCLUDES(mutex_);
  /// What may be used when the disk is full.
  enum class Room : std::uint8_t { kFree, kReserve };
  Status make_room(std::uint64_t bytes, Room room) BRAID_REQUIRES(mutex_);
  Status switch_segment(std::uint64_t bytes_min, Room room) BRAID_REQUIRES(mutex_);
  Result<FreshFile> take_file(std::uint64_t bytes_min, Room room) BRAID_REQUIRES(mutex_);
  /// A group is written only while a reserve could hold it after a crash, and then a record that
  /// makes room.
  Status keep_reserve(std::uint64_t frame_bytes, Room room) BRAID_REQUIRES(mutex_);
  std::uint64_t next_segment_bytes() const BRAID_REQUIRES(mutex_);
  Status poison(Error cause) BRAID_REQUIRES(mutex_);
  /// kUnknown, as for every append until the caller has the log recovered.
  AppendResult leave_unknown() BRAID_REQUIRES(mutex_);
  Status check_usable() const BRAID_REQUIRES(mutex_);
  /// Whether a group of this time may be written here and now.
  Status check_surroundings(std::int64_t time_ms) const BRAID_REQUIRES(mutex_);
  LogTail tail() const BRAID_REQUIRES(mutex_);
  void look_ahead() BRAID_REQUIRES(mutex_);
  env::NextStep seal_step();

  // log_recovery.cc
  /// Makes the log usable again, if it is not. Who may try again and again leaves the reserve
  /// alone.
  Status mend(Room room) BRAID_REQUIRES(mutex_);
  SegmentHeader new_header(const WalkState& at, const FreshFile& fresh,
                           std::uint32_t initial_frames) const BRAID_REQUIRES(mutex_);
  /// `io_error` also if `path` no longer leads to the file (L19).
  Status write_and_sync(env::File& file, const std::string& path, std::uint64_t offset,
                        std::string_view bytes, const CommitLog::Work& work = nullptr)
      BRAID_REQUIRES(mutex_);
  /// Puts copies of the open files in the place of those of unended_ that have lost their names
  /// (L19). Whether this call has finished that for any.
  Result<bool> restore_segments() BRAID_REQUIRES(mutex_);
  /// `io_error` if one of unended_ has lost its name.
  Status check_names() const BRAID_REQUIRES(mutex_);
  /// All of unended_ but the last have their `continued` frames by now, unless others have their
  /// names: then `io_error`.
  Status forget_ended() BRAID_REQUIRES(mutex_);
  /// Writes header and frames, syncs, gives the file its name, makes the name durable.
  Status install(FreshFile& fresh, const SegmentHeader& header, std::string_view frames,
                 bool& was_named) BRAID_REQUIRES(mutex_);
  void begin_segment(std::shared_ptr<const SegmentFile> segment, std::shared_ptr<env::File> file)
      BRAID_REQUIRES(mutex_);
  Status resume_clean(const Survey& survey) BRAID_REQUIRES(mutex_);
  Status rebuild_tail(const Survey& survey, Room room) BRAID_REQUIRES(mutex_);
  Status end_segment(const SegmentFile& segment, const WalkState& place, Position next,
                     const base::Digest& hash) BRAID_REQUIRES(mutex_);
  Status remove_leftovers(const std::vector<std::string>& names);

  env::Env& env_;
  const std::string directory_;
  const GraphId graph_;
  const LogOptions options_;
  LogReader& reader_;
  SegmentMaker maker_;

  mutable env::Mutex mutex_;
  Epoch epoch_ BRAID_GUARDED_BY(mutex_);
  SegmentTable table_ BRAID_GUARDED_BY(mutex_);
  std::shared_ptr<env::File> file_ BRAID_GUARDED_BY(mutex_);
  struct Unended {
    std::shared_ptr<env::File> file;
    /// As it was made: it is cut before it is ended.
    std::uint64_t segment_bytes = 0;
  };
  /// By their paths: the last segment, and while the next begins those that lack their end. Not one
  /// whose name may be that of this writer's next file by now.
  std::map<std::string, Unended> unended_ BRAID_GUARDED_BY(mutex_);
  /// One of them was seen without its name, and is not durably back yet.
  bool is_restore_owed_ BRAID_GUARDED_BY(mutex_) = false;
  /// Where the next frame goes, in the last segment of table_.
  WalkState at_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t bytes_total_ BRAID_GUARDED_BY(mutex_) = 0;
  /// Why no more may be written to this file (L13).
  std::optional<Error> poisoned_ BRAID_GUARDED_BY(mutex_);
  /// How long the seal job waits until it recovers the log, so that what was acknowledged reaches
  /// followers although nobody appends; 0: it has not seen yet that the log failed.
  std::int64_t mend_delay_ms_ BRAID_GUARDED_BY(mutex_) = 0;
  /// Why an append was answered kUnknown, until its caller has recovered.
  std::optional<Error> doubt_ BRAID_GUARDED_BY(mutex_);
  bool is_closed_ BRAID_GUARDED_BY(mutex_) = false;
  bool is_session_open_ BRAID_GUARDED_BY(mutex_) = true;
  /// The last position that the owner of the log shows.
  std::atomic<std::uint64_t> shown_{0};
  /// The seal job has nothing to do before more is shown.
  std::atomic<bool> waits_for_show_{false};
  /// Where this writer began to write to the segment, and how much of the next one it has asked for
  /// since.
  std::uint64_t spare_from_ BRAID_GUARDED_BY(mutex_) = 0;
  std::uint64_t spare_due_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  /// The seal job will look at the log again by itself.
  bool is_seal_due_ BRAID_GUARDED_BY(mutex_) = false;
  /// Groups that were appended, and how many when the seal job looked last; that is its alone.
  std::atomic<std::uint64_t> appends_count_{0};
  std::uint64_t appends_seen_ = 0;
  LogStats stats_ BRAID_GUARDED_BY(mutex_);

  // Last: they stop before anything that their steps use goes away.
  std::unique_ptr<env::Job> maker_job_;
  std::unique_ptr<env::Job> seal_job_;
};

}  // namespace braid::log
