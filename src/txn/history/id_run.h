// SPDX-License-Identifier: Apache-2.0
// Sorted ids that are read without copying them, for the inner loops of a diff.
// Threads: one.
#pragma once

#include <algorithm>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/table/fragment.h"

namespace braid::history {

/// The ids of a fragment or a list. Where it reads many in a row, the fragment decodes whole pages
/// and keeps them, so that the other runs of a diff find them decoded.
class IdRun {
 public:
  explicit IdRun(std::shared_ptr<const table::Fragment> file) : fragment_(std::move(file)) {}
  /// The texts outlive the run.
  explicit IdRun(std::vector<std::string_view> ids) : listed_(std::move(ids)) {}
  IdRun(const IdRun&) = delete;
  IdRun& operator=(const IdRun&) = delete;

  /// Moves to the first id that is not below `target`. Call it first.
  Status seek(std::string_view target) {
    if (fragment_ == nullptr) {
      batch_rows_ = listed_.size();
      place_.row =
          static_cast<std::size_t>(std::ranges::lower_bound(listed_, target) - listed_.begin());
      return read();
    }
    table::FragmentCursor cursor(fragment_);
    BRAID_TRY(cursor.seek(target));
    ordinal_ = sought_ = cursor.ordinal();
    return enter(cursor.place());
  }
  Status next() {
    ++ordinal_;
    if (++place_.row < batch_rows_ || fragment_ == nullptr) return read();
    return enter({place_.batch + 1, 0});
  }
  /// As seek(), but only forwards, and by steps if that is near.
  Status advance_to(std::string_view target) {
    for (std::uint32_t steps = 0; valid() && id_ < target; ++steps) {
      if (steps == kStepsPerSeek) return seek(target);
      BRAID_TRY(next());
    }
    return Unit{};
  }

  bool valid() const { return place_.row < batch_rows_; }
  /// Until the run moves.
  std::string_view id() const { return id_; }
  const std::shared_ptr<const table::Fragment>& fragment() const { return fragment_; }
  table::FragmentPlace place() const { return place_; }
  std::uint32_t ordinal() const { return ordinal_; }

 private:
  static constexpr std::uint32_t kStepsPerSeek = 16;
  static constexpr std::uint32_t kStepsBeforeKeeping = 256;

  Status enter(table::FragmentPlace at) {
    place_ = at;
    batch_rows_ = 0;
    if (at.batch == fragment_->batch_count()) return Unit{};
    BRAID_ASSIGN(batch_rows_, fragment_->batch_rows(at.batch));
    return read();
  }
  Status read() {
    if (fragment_ == nullptr) {
      if (valid()) id_ = listed_[place_.row];
    } else if (ordinal_ - sought_ < kStepsBeforeKeeping) {
      BRAID_ASSIGN(id_, fragment_->text(place_, table::IdColumn::id, scratch_));
    } else {
      BRAID_ASSIGN(id_, fragment_->text(place_, table::IdColumn::id));
    }
    return Unit{};
  }

  std::shared_ptr<const table::Fragment> fragment_;
  std::vector<std::string_view> listed_;
  table::FragmentPlace place_;
  std::size_t batch_rows_ = 0;
  std::uint32_t ordinal_ = 0;
  std::uint32_t sought_ = 0;
  std::string_view id_;
  std::string scratch_;
};

/// Each id of several runs once, ascending.
class IdUnion {
 public:
  /// A fragment that was added before is ignored.
  Status add(std::unique_ptr<IdRun> run, std::string_view first_id) {
    if (run->fragment() != nullptr && !fragments_.insert(run->fragment()).second) return Unit{};
    BRAID_TRY(run->seek(first_id));
    if (!run->valid()) return Unit{};
    runs_.push_back(std::move(run));
    sink_last();
    return Unit{};
  }

  /// Returns the part of `ids` that it has filled.
  Result<std::span<const std::string>> fill(std::span<std::string> ids) {
    std::size_t count = 0;
    for (; count < ids.size() && !runs_.empty(); ++count) {
      const std::string& id = ids[count] = runs_.back()->id();
      do {
        BRAID_TRY(runs_.back()->next());
        sink_last();
      } while (!runs_.empty() && runs_.back()->id() == id);
    }
    return std::span<const std::string>(ids.first(count));
  }

 private:
  void sink_last() {
    const auto last = std::prev(runs_.end());
    if (!(*last)->valid()) {
      runs_.pop_back();
    } else if (last != runs_.begin() && last[-1]->id() < (*last)->id()) {
      const auto stays = [&](const auto& run) { return run->id() >= (*last)->id(); };
      std::rotate(std::partition_point(runs_.begin(), std::prev(last), stays), last, runs_.end());
    }
  }

  /// By their current ids, descending.
  std::vector<std::unique_ptr<IdRun>> runs_;
  std::set<std::shared_ptr<const table::Fragment>> fragments_;
};

}  // namespace braid::history
