// SPDX-License-Identifier: Apache-2.0
#include "txn/write/claims.h"

#include <algorithm>
#include <unordered_set>

#include "base/env/main_thread.h"

namespace braid::write {
namespace {

/// How often a waiter checks for its cancellation.
constexpr std::int64_t kClaimPollNs = 10'000'000;
/// How often it looks at the claims unasked. They may have been granted, or have got other ranks.
constexpr std::int64_t kClaimRescanNs = 250'000'000;

}  // namespace

bool ClaimTable::was_written(std::span<const table::Term> terms, Position since) const {
  const env::Lock lock(mutex_);
  return std::ranges::any_of(
      terms, [&](table::Term term) { return written_[term % kWrittenSlots] > since; });
}

std::uint64_t ClaimTable::next_age() {
  const env::Lock lock(mutex_);
  return ++arrivals_;
}

std::size_t ClaimTable::waiting() const {
  const env::Lock lock(mutex_);
  return waiters_.size();
}

Claimant::Rank Claimant::enter() {
  const std::uint64_t arrival = ++table_->arrivals_;
  if (!index_) {
    auto& all = kind_ == Kind::kRequest ? table_->requests_ : table_->transactions_;
    all.push_back(this);
    index_ = all.size() - 1;
  }
  is_on_main_thread_ = env::acts_for_main_thread();
  if (age() == 0) seniority_ = {arrival, arrival};
  return {arrival, arrival};
}

void Claimant::add(table::Term term, bool is_exclusive, Rank rank, std::int64_t now_ns) {
  if (held_.size() >= kClaimsMax && !held_.contains(term)) return;
  const auto [entry, is_new] = held_.try_emplace(term, Held{rank, kPending, is_exclusive});
  if (is_new) fresh_.push_back(term);
  Held& held = entry->second;
  if (!held.is_reserved || !is_exclusive) return;
  held = {held.until_ns > now_ns ? held.rank : rank, kPending, true};
}

void Claimant::drop_unwanted() {
  std::unordered_set<table::Term> wanted(wanted_.exclusive.begin(), wanted_.exclusive.end());
  wanted.insert(wanted_.shared.begin(), wanted_.shared.end());
  const auto drop = [&](table::Term term) {
    return !wanted.contains(term) && held_.erase(term) > 0;
  };
  if (std::erase_if(fresh_, drop) > 0) wake_dependants();
}

bool Claimant::claim(ClaimTerms terms, bool is_rerun) {
  if (kind_ == Kind::kRequest) {
    terms.shared.insert(terms.shared.end(), terms.exclusive.begin(), terms.exclusive.end());
    terms.exclusive.clear();
  }
  const std::int64_t now_ns = table_->clock_.steady_ns();
  const env::Lock lock(table_->mutex_);
  const Rank rank = enter();
  if (kind_ == Kind::kRequest) {
    // It keeps its place for a further attempt on the same rows.
    const bool is_same = !wanted_.empty() && whole_.until_ns > now_ns &&
                         std::ranges::all_of(terms.shared, [&](auto t) { return has_shared(t); });
    whole_ = {is_same ? whole_.rank : rank};
    if (!is_same) wake_dependants();
  }
  std::swap(wanted_, terms);
  is_sorted_ = false;
  if (kind_ == Kind::kTransaction) {
    if (is_rerun) {
      drop_unwanted();
    } else {
      fresh_.clear();
    }
    for (const table::Term term : wanted_.exclusive) add(term, true, rank, now_ns);
    for (const table::Term term : wanted_.shared) add(term, false, rank, now_ns);
  }
  return must_wait(now_ns);
}

bool Claimant::reserve(std::vector<table::Term> terms, std::uint64_t age, std::int64_t limit_ns,
                       bool may_wait) {
  const std::int64_t now_ns = table_->clock_.steady_ns();
  const env::Lock lock(table_->mutex_);
  const Rank rank = enter();
  seniority_.first = age;
  reserved_ns_ = limit_ns;
  limit_ns_ = std::max(limit_ns_, limit_ns);
  wanted_ = {std::move(terms), {}};
  for (const table::Term term : wanted_.exclusive)
    held_.try_emplace(term, Held{rank, kPending, true, true});
  if (may_wait) return must_wait(now_ns);
  grant(now_ns);
  return false;
}

bool Claimant::must_wait(std::int64_t now_ns) {
  if (!has_given_up_) find_blockers(now_ns);
  if (!blockers_.empty()) {
    blockers_.clear();  // only a waiter hears that they end
    return true;
  }
  grant(now_ns);
  return false;
}

bool Claimant::has_shared(table::Term term) {
  if (!std::exchange(is_sorted_, true)) std::ranges::sort(wanted_.shared);
  return std::ranges::binary_search(wanted_.shared, term);
}

std::int64_t Claimant::transaction_blocks(const Claimant& transaction, Claimant& request,
                                          std::int64_t now_ns) {
  const auto blocks = [&](const Held& held) {
    return held.is_exclusive && held.rank < request.whole_.rank && held.until_ns > now_ns;
  };
  if (transaction.held_.size() < request.wanted_.shared.size() / 16) {
    for (const auto& [term, held] : transaction.held_) {
      if (blocks(held) && request.has_shared(term)) return held.until_ns;
    }
    return 0;
  }
  for (const table::Term term : request.wanted_.shared) {
    const auto found = transaction.held_.find(term);
    if (found != transaction.held_.end() && blocks(found->second)) return found->second.until_ns;
  }
  return 0;
}

std::int64_t Claimant::blocked_until(Claimant& other, std::int64_t now_ns) {
  if (kind_ == Kind::kRequest) return transaction_blocks(other, *this, now_ns);
  const auto claim_of_other = [&](table::Term term) -> const Held* {
    if (other.kind_ == Kind::kRequest) return other.has_shared(term) ? &other.whole_ : nullptr;
    const auto found = other.held_.find(term);
    return found == other.held_.end() ? nullptr : &found->second;
  };
  for (const auto* const terms : {&wanted_.exclusive, &wanted_.shared}) {
    for (const table::Term term : *terms) {
      const Held* const theirs = claim_of_other(term);
      if (theirs == nullptr || theirs->until_ns <= now_ns) continue;
      const auto own = held_.find(term);
      if (own != held_.end() && theirs->rank < own->second.rank &&
          (theirs->is_exclusive || own->second.is_exclusive))
        return theirs->until_ns;
    }
  }
  return 0;
}

std::int64_t Claimant::find_blockers(std::int64_t now_ns) {
  blockers_.clear();
  std::int64_t next_ns = kPending;
  const auto look_at = [&](const std::vector<Claimant*>& others) {
    for (Claimant* const other : others) {
      if (other == this || (is_on_main_thread_ && other->is_on_main_thread_)) continue;
      const std::int64_t until_ns = blocked_until(*other, now_ns);
      if (until_ns == 0) continue;
      blockers_.push_back(other);
      next_ns = std::min(next_ns, until_ns);
    }
  };
  look_at(table_->transactions_);
  if (kind_ == Kind::kTransaction) look_at(table_->requests_);
  return next_ns;
}

// The depth is at most the number of waiters.
bool Claimant::find_cycle(const Claimant* start, std::vector<Claimant*>& path,
                          std::uint64_t search) {
  if (std::exchange(searched_, search) == search) return false;
  path.push_back(this);
  for (Claimant* const blocker : blockers_) {
    if (blocker == start || blocker->find_cycle(start, path, search)) return true;
  }
  path.pop_back();
  return false;
}

void Claimant::break_cycles() {
  for (std::vector<Claimant*> cycle; find_cycle(this, cycle, ++table_->arrivals_); cycle.clear()) {
    Claimant& oldest = **std::ranges::min_element(cycle, {}, &Claimant::seniority_);
    oldest.promote();
    oldest.blockers_.clear();
    oldest.is_told_ = true;
    oldest.told_.notify_one();
  }
}

void Claimant::promote() {
  whole_.rank = seniority_;
  for (auto& [term, held] : held_) held.rank = seniority_;
}

void Claimant::grant(std::int64_t now_ns) {
  const bool is_reservation = reserved_ns_ != 0;
  const std::int64_t limit_ns = is_reservation ? std::exchange(reserved_ns_, 0) : limit_ns_;
  if (is_reservation) promote();
  whole_.until_ns = now_ns + limit_ns;
  if (kind_ == Kind::kRequest) return;
  for (const auto* const terms : {&wanted_.exclusive, &wanted_.shared}) {
    for (const table::Term term : *terms) {
      const auto own = held_.find(term);
      if (own != held_.end() && own->second.until_ns == kPending)
        own->second.until_ns = whole_.until_ns;
    }
  }
  if (first_until_ns_ != kPending) return;
  first_limit_ns_ = limit_ns;
  first_until_ns_ = whole_.until_ns;
  if (is_reservation) waited_ns_ = 0;
}

Status Claimant::wait(const std::function<Status()>& check, std::int64_t time_ns_max) {
  const env::Clock& clock = table_->clock_;
  const std::int64_t began_ns = clock.steady_ns();
  const env::Lock lock(table_->mutex_);
  table_->waiters_.push_back(this);
  Status outcome = Unit{};
  // A simulated clock may stand still, so the time that it has slept counts too.
  std::int64_t slept_ns = 0;
  std::int64_t passed_ns = 0;
  for (std::int64_t rescan_ns = 0; outcome && !has_given_up_; outcome = check()) {
    passed_ns = std::max(clock.steady_ns() - began_ns, slept_ns);
    const std::int64_t now_ns = began_ns + passed_ns;
    if (std::exchange(is_told_, false) || rescan_ns == 0 || now_ns >= rescan_ns) {
      rescan_ns = std::min(find_blockers(now_ns), now_ns + kClaimRescanNs);
      if (blockers_.empty()) break;
      break_cycles();
    }
    has_given_up_ = passed_ns >= time_ns_max;
    if (!is_told_ && !has_given_up_ && !told_.wait_for(table_->mutex_, kClaimPollNs))
      slept_ns += kClaimPollNs;
  }
  std::erase(table_->waiters_, this);
  blockers_.clear();
  waited_ns_ += passed_ns;
  grant(clock.steady_ns());
  return outcome;
}

void Claimant::skip_wait() {
  const std::int64_t now_ns = table_->clock_.steady_ns();
  const env::Lock lock(table_->mutex_);
  grant(now_ns);
}

void Claimant::wake_dependants() {
  for (Claimant* const waiter : table_->waiters_) {
    if (std::erase(waiter->blockers_, this) == 0 || !waiter->blockers_.empty()) continue;
    waiter->is_told_ = true;
    waiter->told_.notify_one();
  }
}

void Claimant::note_commit(Position position) {
  const env::Lock lock(table_->mutex_);
  const auto note = [&](table::Term term) {
    Position& slot = table_->written_[term % ClaimTable::kWrittenSlots];
    slot = std::max(slot, position);
  };
  std::ranges::for_each(wanted_.exclusive, note);
  std::ranges::for_each(wanted_.shared, note);
}

void Claimant::release() {
  if (age() == 0) return;
  std::unordered_map<table::Term, Held> freed_later;
  const env::Lock lock(table_->mutex_);
  const std::optional<std::size_t> index = std::exchange(index_, std::nullopt);
  if (!index) return;
  auto& all = kind_ == Kind::kRequest ? table_->requests_ : table_->transactions_;
  if (all.back() != this) all.back()->index_ = index;
  all[*index] = all.back();
  all.pop_back();
  freed_later.swap(held_);
  wake_dependants();
}

std::int64_t Claimant::needed_ns(std::int64_t began_ns) const {
  const std::int64_t now_ns = table_->clock_.steady_ns();
  const bool has_lapsed = first_until_ns_ <= now_ns;
  // Counting only the time after the lapse keeps a thread that waits for itself from doubling it.
  const std::int64_t own_ns = now_ns - (has_lapsed ? first_until_ns_ : began_ns) - waited_ns_;
  return (has_lapsed ? first_limit_ns_ : 0) + (2 * std::max<std::int64_t>(own_ns, 0));
}

}  // namespace braid::write
