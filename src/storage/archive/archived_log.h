// SPDX-License-Identifier: Apache-2.0
// A commit log whose older records are in the archive. It reads from position 1, wherever the live
// log begins. An archive file counts only once a truncation record names it, and the files that it
// replaces are deleted only after the live log has been truncated.
// Threads: as CommitLog. One thread at a time writes and deletes archive files.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "storage/archive/record_file.h"

namespace braid::archive {

/// The archive as one truncation record describes it.
struct Generation {
  /// The position of that record; 0 if the log was never truncated.
  Position record;
  Manifest manifest;
  mutable RecordCache cache;
};

struct Removed {
  std::uint64_t files = 0;
  std::uint64_t bytes = 0;
  bool has_spared = false;
};

class ArchivedLog final : public log::CommitLog {
  struct Key {
    explicit Key() = default;
  };

 public:
  /// `graph_path` is the parent of the archive's folder, which need not exist. `corrupt` if the
  /// live log is truncated and has no record that names the archive.
  static Result<std::unique_ptr<ArchivedLog>> open(env::Env& env, std::string_view graph_path,
                                                   std::unique_ptr<log::CommitLog> live);
  ArchivedLog(Key /*key*/, Folder place, std::unique_ptr<log::CommitLog> below)
      : folder_(std::move(place)), live_(std::move(below)) {}

  const Folder& folder() const { return folder_; }
  log::CommitLog& live() const { return *live_; }
  std::shared_ptr<const Generation> generation() const BRAID_EXCLUDES(mutex_);
  /// Switches to the newest truncation record of the live log. Call it after appending one.
  Status adopt_newest() const;
  /// Runs `work`, and again if it failed and a truncation has replaced the files in the meantime.
  Status with_generation(const std::function<Status(const Generation&)>& work) const;
  /// Truncates the live log behind the archive, and deletes the archive files that the newest
  /// record does not name. Safe to repeat. Requires: no append has an unknown outcome.
  /// `spares_images`: keeps the images that a reader may still be reading in parts.
  Result<Removed> remove_replaced(bool spares_images = false);
  /// Reports each archive file that is missing or altered.
  void verify_files(const std::function<void(const Error&)>& found) const;

  Status read(Position first, Position last, const log::RecordVisitor& visit) const override;
  Position first() const override { return Position{1}; }
  /// Keeps the records that are not archived.
  Status truncate_below(Position keep_from) override;
  Result<log::LogTail> refresh() override;
  Status verify() const override;

  GraphId graph() const override { return live_->graph(); }
  log::LogTail tail() const override { return live_->tail(); }
  using CommitLog::append;
  log::AppendResult append(Position first, std::span<const log::RecordDraft> group,
                           std::int64_t time_ms, const Work& work) override {
    return live_->append(first, group, time_ms, work);
  }
  Result<log::LogTail> recover() override { return live_->recover(); }
  void show(Position last) override { live_->show(last); }
  std::int64_t clock_ms() const override { return live_->clock_ms(); }
  std::int64_t wall_ms() const override { return live_->wall_ms(); }
  Result<Position> start_segment() override { return live_->start_segment(); }
  Status seal() override { return live_->seal(); }
  std::optional<Position> withheld() override { return live_->withheld(); }
  void confirm(Position last, const base::Digest& hash) override { live_->confirm(last, hash); }
  Status close() override { return live_->close(); }

 private:
  /// Adopts the first truncation record whose archive reaches `up_to`; false if there is none.
  Result<bool> adopt_covering(Position up_to) const BRAID_EXCLUDES(mutex_);
  Status find_newest() const;
  bool has_gap() const;

  const Folder folder_;
  const std::unique_ptr<log::CommitLog> live_;
  mutable env::Mutex mutex_;
  mutable std::shared_ptr<const Generation> generation_ BRAID_GUARDED_BY(mutex_) =
      std::make_shared<Generation>();
};

/// Null unless the log is an ArchivedLog.
const ArchivedLog* archive_of(const log::CommitLog& log);
ArchivedLog* archive_of(log::CommitLog& log);
/// The position of the newest image; 0 if there is none. A state store that is behind it must be
/// loaded from the image, because the records in between may no longer replay.
Position image_position(const log::CommitLog& log);

}  // namespace braid::archive
