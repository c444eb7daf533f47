// SPDX-License-Identifier: Apache-2.0
// The commit log in S3 or PostgreSQL. Each group is one conditional write.
// An entry is acknowledged only if it follows this writer's previous entry in the back end, and
// only in a slot that was never truncated. Threads: as CommitLog.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>

#include "braid/storage.h"
#include "storage/remote/log_history.h"
#include "storage/remote/single_flight.h"
#include "storage/remote/writer_lease.h"

namespace braid::shared {

class SharedLog final : public log::CommitLog {
 public:
  struct Parts {
    env::Env env;
    store::Stores stores;
    LogMirror& mirror;
    /// Whether commits are dated by the back end's clock, if it has one.
    bool uses_store_clock = true;
    /// Called by truncate_below() with the new first position.
    std::function<Status(Position)> on_truncated = {};
    /// Called with a loss_note() before it is sent to the back end.
    std::function<void(std::string_view)> on_loss = {};
  };

  /// A follower.
  SharedLog(Parts parts, EntryHeader head);
  /// The writer. It renews the lease in the background.
  SharedLog(Parts parts, const HeldLease& lease);

  GraphId graph() const override { return graph_; }
  log::LogTail tail() const override;
  using CommitLog::append;
  log::AppendResult append(Position first, std::span<const log::RecordDraft> group,
                           std::int64_t time_ms, const Work& work) override;
  Result<log::LogTail> recover() override;
  void show(Position last) override;
  Status read(Position first, Position last, const log::RecordVisitor& visit) const override;
  std::int64_t clock_ms() const override;
  std::int64_t wall_ms() const override;
  Status truncate_below(Position keep_from) override;
  Position first() const override;
  /// Asks the back end whether this is still the writer.
  Status seal() override;
  Result<log::LogTail> refresh() override;
  Status verify() const override { return history_.verify(head()); }
  Status close() override;

  EntryHeader head() const;
  /// Succeeds while no other writer can have committed. Sends a request only if renewals are late.
  Status check_lease();
  /// Fails unless the back end has this writer's last entry. One request.
  Status check_head();
  Result<WriterLease> describe_lease();
  bool has_waiting_writer();
  /// Waits until the group in flight is shown, because followers may already see it. False if the
  /// outcome of an append is unknown.
  bool await_shown();
  /// The size of this machine's copies of the entries that are not truncated.
  std::uint64_t cached_bytes() const { return parts_.mirror.size_bytes(); }
  /// Tells a writer which bundles exist. It writes none before. `stored`: list_checkpoints().
  void note_bundles(const std::vector<store::ObjectInfo>& stored);
  /// The next entry carries it.
  void raise_format(std::uint32_t format);

  /// For a new graph: appends at most kEntryRecordsMax records of another log.
  Status append_copies(std::span<const log::Record> records);
  /// Marks a new graph as ready and releases the lease.
  Status finish_creation();

 private:
  /// Whether the log has moved a moment ago, so that a refresh will probably find more.
  bool is_busy() const;
  Status check_writer() const;
  EntryHeader next_header() const;
  log::AppendResult put(EntryHeader header, std::span<const log::RecordDraft> records = {},
                        std::span<const std::int64_t> times_ms = {}) BRAID_REQUIRES(append_mutex_);
  /// Whether the log continues with an entry of this writer, which it then adopts. An error leaves
  /// the outcome unknown.
  Result<bool> send(EntryHeader header, std::string_view bytes, bool is_doubtful)
      BRAID_REQUIRES(append_mutex_);
  /// As send(), for a write to the next slot that was refused, repeated or late.
  Result<bool> resolve() BRAID_REQUIRES(append_mutex_);
  void advance(EntryHeader header, std::string_view bytes) BRAID_REQUIRES(append_mutex_);
  Status settle() BRAID_REQUIRES(append_mutex_);
  Error depose(const Lease& successor);
  Status check_no_successor();
  Status check_nothing_lost();
  /// `error` comes from looking for this writer's entry in `slot`.
  Error end_if_lost(const Error& error, store::Slot slot);
  bool has_seen_loss() const BRAID_REQUIRES(mutex_);
  Status renew();
  env::NextStep renewal_step();
  void wake_sweeper();
  env::NextStep sweep_step();
  void extend_lease(std::int64_t from_ns);
  void read_store_clock();
  /// The wall time at which the monotonic clock began.
  std::int64_t clock_origin_ms() const;
  /// Whether this machine's clock was set since the store's was last read.
  bool has_clock_jumped() const;

  const Parts parts_;
  const GraphId graph_;
  /// Absent in a follower.
  std::optional<Lease> own_;
  /// Null if the store reads many entries with one request. Appends lock append_mutex_ for it.
  const std::unique_ptr<LogBundles> bundles_;
  mutable LogHistory history_;
  /// Of a follower: when a refresh last found new entries, and how many records they had.
  std::atomic<std::int64_t> moved_at_ns_{env::kNever};
  std::atomic<std::uint64_t> moved_records_{0};
  /// When describe_lease() last found the log at this handle's head.
  std::atomic<std::int64_t> described_at_ns_{env::kNever};
  SingleFlight renewals_;
  std::atomic<std::uint64_t> renewal_count_{0};
  std::atomic<std::int64_t> valid_until_ns_{0};
  std::atomic<std::int64_t> clock_offset_ms_{0};
  std::atomic<std::int64_t> clock_origin_ms_{0};
  std::atomic<std::int64_t> waiter_check_ns_{0};
  std::atomic<bool> has_waiter_{false};

  env::Mutex append_mutex_;  // held across requests, and taken before mutex_
  /// An append after this time follows a pause.
  std::int64_t pause_from_ns_ BRAID_GUARDED_BY(append_mutex_) = 0;
  mutable env::Mutex mutex_;
  env::CondVar settled_;
  EntryHeader head_ BRAID_GUARDED_BY(mutex_);
  std::uint32_t format_ BRAID_GUARDED_BY(mutex_) = 0;
  Position sent_ BRAID_GUARDED_BY(mutex_);
  Position shown_ BRAID_GUARDED_BY(mutex_);
  /// Why the outcome of the last write is unknown.
  std::optional<Error> doubt_ BRAID_GUARDED_BY(mutex_);
  /// The last entry at the previous renewal. Only renewals use it.
  store::Slot checked_;
  /// Why this writer will never append again.
  std::optional<Error> ended_ BRAID_GUARDED_BY(mutex_);
  /// The count of renewals at which sweeper_ runs next, and at which it includes the readers' keys.
  std::atomic<std::uint64_t> next_sweep_{0};
  std::uint64_t next_full_sweep_ = 0;
  /// Deletes old versions of the lease. Only renewer_ starts it, in a bucket with versioning.
  std::unique_ptr<env::Job> sweeper_;
  std::unique_ptr<env::Job> renewer_;
};

}  // namespace braid::shared
