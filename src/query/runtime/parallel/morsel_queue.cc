// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/parallel/morsel_queue.h"

#include <algorithm>

namespace braid::runtime {
namespace {

constexpr std::size_t kMorselsPerThread = 8;
constexpr std::size_t kResultsPerMorsel = 32;

}  // namespace

// The first morsel is small, because it runs before any other thread starts.
MorselQueue::MorselQueue(const Options& options, double work_per_row)
    : options_(options),
      morsel_rows_(1 + static_cast<std::uint64_t>(static_cast<double>(options.morsel_work) / 8 /
                                                  std::max(work_per_row, 4.0))) {}

void MorselQueue::add(Batch input, std::optional<std::uint64_t> scanned) {
  const env::Lock lock(mutex_);
  const std::uint64_t size = scanned.value_or(input.size);
  if (size == 0 || has_ended_) return;
  inputs_.push_back({0, std::move(input), {0, size}, scanned.has_value()});
  progress_.rows_left += size;
  changed_.notify_all();
}

void MorselQueue::end_input() {
  const env::Lock lock(mutex_);
  has_ended_ = true;
  changed_.notify_all();
}

void MorselQueue::set_threads(std::size_t threads) {
  const env::Lock lock(mutex_);
  threads_ = threads;
}

void MorselQueue::stop() {
  const env::Lock lock(mutex_);
  is_stopped_ = true;
  changed_.notify_all();
}

MorselQueue::Progress MorselQueue::progress() const {
  const env::Lock lock(mutex_);
  return progress_;
}

bool MorselQueue::can_work(std::optional<Morsel>& own) {
  if (own) return results_[own->number - first_].ready.size() < kResultsPerMorsel;
  if (inputs_.empty() || results_.size() >= kMorselsPerThread * threads_) return false;
  RowRange& rest = inputs_.front().range;
  std::uint64_t end = rest.begin + morsel_rows_;
  if (morsel_rows_ >= options_.batch_rows) end -= end % options_.batch_rows;
  own = inputs_.front();
  own->number = first_ + results_.size();
  own->range.end = rest.begin = std::min(end, rest.end);
  progress_.rows_left -= own->range.end - own->range.begin;
  if (rest.begin == rest.end) inputs_.pop_front();
  results_.emplace_back();
  return true;
}

Result<MorselQueue::Turn> MorselQueue::wait_for_turn(std::optional<Morsel>& own,
                                                     Combiner::Rest& result) {
  const env::Lock lock(mutex_);
  for (;; changed_.wait(mutex_)) {
    for (; !results_.empty(); results_.pop_front(), ++first_) {
      Results& oldest = results_.front();
      if (!oldest.ready.empty()) {
        result = std::move(oldest.ready.front());
        oldest.ready.pop_front();
        if (oldest.ready.size() == kResultsPerMorsel / 2) changed_.notify_all();
        return Turn::deliver;
      }
      if (!oldest.outcome) break;
      BRAID_TRY(*oldest.outcome);
      changed_.notify_all();
    }
    // Input is fetched ahead, so that the other threads do not wait for it.
    if (!has_ended_ && inputs_.size() < 4 * (threads_ - 1)) return Turn::add_input;
    if (can_work(own)) return Turn::work;
    if (results_.empty()) return Turn::add_input;
  }
}

bool MorselQueue::wait_for_work(std::optional<Morsel>& own) {
  const env::Lock lock(mutex_);
  for (; !is_stopped_; changed_.wait(mutex_)) {
    if (can_work(own)) return true;
    if (!own && has_ended_ && inputs_.empty()) break;
  }
  return false;
}

void MorselQueue::put(const Morsel& morsel, Combiner::Rest result) {
  const env::Lock lock(mutex_);
  results_[morsel.number - first_].ready.push_back(std::move(result));
  if (morsel.number == first_) changed_.notify_all();
}

void MorselQueue::finish(const Morsel& morsel, Status outcome, std::uint64_t work) {
  const env::Lock lock(mutex_);
  if (!outcome) {
    inputs_.clear();
    has_ended_ = true;
  }
  results_[morsel.number - first_].outcome = std::move(outcome);
  rows_done_ += morsel.range.end - morsel.range.begin;
  progress_.work_done += work;
  const double work_per_row =
      std::max(static_cast<double>(progress_.work_done) / static_cast<double>(rows_done_), 1.0);
  progress_.work_left = work_per_row * static_cast<double>(progress_.rows_left);
  const auto fitting =
      static_cast<std::uint64_t>(static_cast<double>(options_.morsel_work) / work_per_row);
  morsel_rows_ = std::clamp<std::uint64_t>(fitting, 1, 2 * rows_done_);
  changed_.notify_all();
}

}  // namespace braid::runtime
