// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/timers.h"

#include <algorithm>

#include "base/util/coding.h"
#include "txn/commit/record_time.h"

namespace braid::domain {
namespace {

/// A restarted timer ends at most this much too early.
constexpr std::int64_t kRestartAgeMsMax = 60'000;

Result<std::int64_t> restart_time_ms(const commit::DecideContext& context) {
  BRAID_ASSIGN(const std::int64_t past_ms, context.times->last_past_ms());
  return std::max(past_ms, context.time_ms - kRestartAgeMsMax);
}

/// A timer is restarted only if it is shorter than the error of the clock. That makes the two
/// corrections undo each other: what a slow clock restarts, the next correct clock restarts again.
Result<std::optional<Timer>> restart_timer(const commit::DecideContext& context,
                                           std::string_view scope, std::string_view entry,
                                           const Timer& timer, std::int64_t now_ms,
                                           std::int64_t restart_ms) {
  const std::optional<Timer> unchanged;
  BRAID_ASSIGN(const auto position, context.view.written_at(scope, entry));
  if (!position) return unchanged;
  BRAID_ASSIGN(const auto written, context.times->of(*position));
  if (!written) return unchanged;
  const std::int64_t set_ms = timer.set_ms != 0 ? timer.set_ms : written->now_ms;
  const std::int64_t duration_ms = std::max<std::int64_t>(timer.due_ms - set_ms, 0);
  if (timer.due_ms > now_ms) {
    const bool was_fast = set_ms > now_ms && restart_ms + duration_ms < set_ms;
    return was_fast ? std::optional(Timer{restart_ms + duration_ms, restart_ms}) : unchanged;
  }
  const std::int64_t commit_ms = written->commit_ms;
  const bool was_slow = written->now_ms + log::kClockSkewMs < commit_ms &&
                        timer.due_ms < commit_ms && commit_ms <= now_ms;
  return was_slow ? std::optional(Timer{commit_ms + duration_ms, commit_ms}) : unchanged;
}

}  // namespace

bool is_clock_behind(const commit::DecideContext& context) {
  return context.times != nullptr && context.times->current().is_behind();
}

Result<std::optional<Timer>> correct_timer(const commit::DecideContext& context,
                                           std::string_view scope, std::string_view entry,
                                           const Timer& timer) {
  const bool is_due = timer.due_ms <= context.time_ms;
  if (context.times == nullptr || timer.due_ms == 0 || is_due == is_clock_behind(context))
    return std::optional<Timer>();
  std::int64_t restart_ms = 0;
  if (!is_due) {
    BRAID_ASSIGN(restart_ms, restart_time_ms(context));
  }
  return restart_timer(context, scope, entry, timer, context.time_ms, restart_ms);
}

Result<std::optional<IndexedTimers::Progress>> IndexedTimers::load() const {
  BRAID_ASSIGN(const auto stored, entries_.get(key_));
  if (!stored) return std::optional<Progress>();
  base::ByteReader in(*stored);
  const auto time_ms = [&in] { return static_cast<std::int64_t>(in.varint()); };
  Progress progress{time_ms(), time_ms(), time_ms(), in.varint(), std::string(in.bytes())};
  BRAID_TRY(in.finish("the progress of a check of timers"));
  return std::optional(std::move(progress));
}

Result<std::int64_t> IndexedTimers::begin() {
  const std::int64_t now_ms = context_.time_ms;
  if (!is_clock_behind(context_)) return now_ms;
  const std::int64_t commit_ms = context_.times->current().commit_ms;
  BRAID_ASSIGN(progress_, load());
  const bool is_ordered = progress_ && progress_->used_ms <= now_ms + log::kClockSkewMs;
  if (is_ordered && progress_->commit_ms == commit_ms) {
    // If this is another jump ahead, its timers must restart after those that were set before it.
    if (!has_more_suspects() && now_ms - progress_->used_ms > kRestartAgeMsMax)
      progress_->restart_ms = progress_->used_ms;
    progress_->used_ms = std::max(progress_->used_ms, now_ms);
  } else {
    BRAID_ASSIGN(std::int64_t restart_ms, restart_time_ms(context_));
    if (progress_) {
      const std::int64_t known_ms = is_ordered ? progress_->used_ms : progress_->restart_ms;
      if (known_ms <= now_ms) restart_ms = std::max(restart_ms, known_ms);
    }
    progress_ = Progress{commit_ms, now_ms, restart_ms};
  }
  return progress_->used_ms;
}

Result<std::vector<std::string>> IndexedTimers::next_suspects(std::span<OrderedSet* const> indexes,
                                                              std::size_t limit) {
  std::vector<std::string> keys;
  if (!progress_ || progress_->index == kChecked) return keys;
  Progress& progress = *progress_;
  // A check that is resumed must also be finished, even if nothing is left.
  has_advanced_ = !progress.from.empty();
  std::string not_due;
  put_ordered(not_due, static_cast<std::uint64_t>(progress.used_ms) + 1);
  for (; progress.index < indexes.size(); ++progress.index, progress.from.clear()) {
    OrderedSet& index = *indexes[progress.index];
    BRAID_TRY(index.scan(std::max(progress.from, not_due), [&](std::string_view key) {
      keys.emplace_back(key);
      return keys.size() < limit;
    }));
    has_advanced_ = has_advanced_ || !keys.empty();
    if (keys.size() < limit) continue;
    progress.from = keys.back() + '\0';
    return keys;
  }
  progress.index = kChecked;
  return keys;
}

Result<std::optional<Timer>> IndexedTimers::correct(std::string_view entry, const Timer& timer) {
  const std::optional<Timer> unchanged;
  if (context_.times == nullptr || timer.due_ms == 0) return unchanged;
  if (progress_) {
    const std::int64_t now_ms = progress_->used_ms;
    if (timer.due_ms <= now_ms || (timer.set_ms != 0 && timer.set_ms <= now_ms)) return unchanged;
    return restart_timer(context_, scope_, entry, timer, now_ms, progress_->restart_ms);
  }
  if (timer.due_ms > context_.time_ms) return unchanged;
  if (!behind_until_ms_) {
    BRAID_ASSIGN(const auto stored, load());
    behind_until_ms_ = stored ? stored->commit_ms : 0;
  }
  if (timer.due_ms >= *behind_until_ms_) return unchanged;
  return restart_timer(context_, scope_, entry, timer, context_.time_ms, 0);
}

void IndexedTimers::save() {
  if (!progress_ || (entries_.empty() && !has_advanced_)) return;
  base::ByteWriter out;
  for (const std::int64_t time_ms :
       {progress_->commit_ms, progress_->used_ms, progress_->restart_ms})
    out.varint(static_cast<std::uint64_t>(time_ms));
  out.varint(progress_->index);
  out.bytes(progress_->from);
  entries_.put(key_, std::move(out).take());
}

}  // namespace braid::domain
