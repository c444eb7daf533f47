// SPDX-License-Identifier: Apache-2.0
// A state store in shared storage that starts with only the heads of the archive's image. It copies
// any other range of keys from the image when that range is first read, so opening a graph does not
// take longer as the image grows (docs/decisions/0058).
//
// The entries that are copied late never change (S3), so the order does not matter. A later packing
// has all of them too, except for old versions of domain entries.
// Threads: as State.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/archive/archived_log.h"
#include "storage/archive/entry_file.h"
#include "storage/state/state.h"

namespace braid::recovery {

/// What a LazyState has copied. It is stored with the entries, in the same batch.
struct CopiedKeys {
  /// The truncation record of the first image, and its archive::last_reduction().
  Position record;
  Position reduction;
  bool has_key_files = false;
  /// Disjoint ranges that do not touch: from the key up to, but not including, the value.
  std::map<std::string, std::string, std::less<>> ranges = {};

  /// The first key from `from` on that is not copied.
  std::string first_missing(std::string_view from) const;
  void add(std::string begin, std::string end);
  bool is_complete() const;

  std::string encode() const;
  static Result<CopiedKeys> decode(std::string_view bytes);
};

class LazyState final : public state::State {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// Whether the image and the key files are large enough to gain by it.
  static bool is_worthwhile(const archive::Manifest& manifest);
  /// Moves the empty `store` to the position of the newest image, in one batch.
  static Status start(state::State& store, const archive::ArchivedLog& log);
  /// Returns `store` itself if it has all entries, and null if the log's images no longer serve it.
  /// `log` outlives all reads.
  static Result<std::shared_ptr<state::State>> resume(std::shared_ptr<state::State> store,
                                                      const archive::ArchivedLog& log);
  LazyState(Token token, std::shared_ptr<state::State> store, const archive::ArchivedLog& log,
            CopiedKeys copied);

  /// Reads from the log's newest image from now on. False if that lacks entries which this store
  /// has not copied. It then goes on with the older image, for as long as that exists.
  bool follow_archive() const BRAID_EXCLUDES(mutex_);
  /// Copies all entries whose keys begin with `prefix`.
  Status copy(std::string_view prefix = {}) const;
  /// Copies some more entries. False once the store has all.
  Result<bool> copy_some() const;

  state::Applied applied() const override { return store_->applied(); }
  Status apply(const std::vector<state::StateWrite>& writes,
               const state::Applied& applied) override;
  Status erase(const std::vector<std::string>& keys) override;
  Result<std::optional<std::string>> get(std::string_view key) const override;
  Result<std::optional<std::pair<std::string, std::string>>> seek(
      std::string_view from, std::string_view prefix) const override;
  Status scan(std::string_view from, std::string_view prefix,
              const state::EntryVisitor& visit) const override;
  Status scan_uncached(std::string_view from, std::string_view prefix,
                       const state::EntryVisitor& visit) const override;
  Result<std::optional<std::string>> key_before(std::string_view end,
                                                std::string_view prefix) const override;
  Status flush() override { return store_->flush(); }
  Status purge() override { return store_->purge(); }
  Status checkpoint(std::string_view directory) override;

 private:
  using Scan = Status (State::*)(std::string_view, std::string_view,
                                 const state::EntryVisitor&) const;

  Status scan_with(Scan scan_store, std::string_view from, std::string_view prefix,
                   const state::EntryVisitor& visit) const;
  /// Copies what the range needs at its beginning. Returns up to where the store has all entries.
  Result<std::string> reach(const std::string& begin, const std::string& end) const;
  Status copy_range(std::string begin, const std::string& end) const;
  std::string first_missing(std::string_view from) const BRAID_EXCLUDES(mutex_);
  Status copy_key_files() const BRAID_EXCLUDES(copy_mutex_);
  /// Copies the part of the image with this key, and more after many calls.
  Status copy_at(const std::string& key) const BRAID_EXCLUDES(copy_mutex_);
  Status copy_parts_at(const std::string& key) const BRAID_REQUIRES(copy_mutex_);
  Status store_batch(std::vector<state::StateWrite> batch) const BRAID_EXCLUDES(apply_mutex_);
  /// Stores the last batch of a copy together with its outcome.
  Status finish_copy(std::vector<state::StateWrite> batch, CopiedKeys next) const
      BRAID_REQUIRES(copy_mutex_);
  CopiedKeys copied() const BRAID_EXCLUDES(mutex_);

  const std::shared_ptr<state::State> store_;
  const archive::ArchivedLog& log_;
  mutable std::atomic<bool> is_complete_{false};
  mutable env::Mutex copy_mutex_;  // held across requests, and taken before the others
  /// The parts of the image with this name.
  mutable std::pair<std::string, archive::ImageParts> parts_ BRAID_GUARDED_BY(copy_mutex_);
  mutable std::uint64_t copy_count_ BRAID_GUARDED_BY(copy_mutex_) = 0;
  mutable env::Mutex apply_mutex_;  // a State takes one batch at a time
  mutable env::Mutex mutex_;
  mutable CopiedKeys copied_ BRAID_GUARDED_BY(mutex_);
  mutable archive::FileRef image_ BRAID_GUARDED_BY(mutex_);
};

/// Null unless the state is a LazyState.
const LazyState* lazy_of(const state::State& state);

}  // namespace braid::recovery
