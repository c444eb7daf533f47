// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/cross_modal/transaction_claims.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <span>

#include "engine/core/graph_core.h"
#include "engine/statements/session/deferred_reads.h"
#include "txn/write/retry.h"

namespace braid::engine {
namespace {

constexpr std::int64_t kReservationNsMin = 1'000'000'000;
constexpr std::int64_t kReservationNsMax = 60'000'000'000;
/// Longer than the first pauses of a driver between its attempts.
constexpr std::int64_t kNextAttemptNs = 10'000'000'000;

// The entries about all transactions with one first statement, whatever its parameters are. Each
// key is an offset from the hash of that statement.
/// A next attempt has had the same parameters, so the other two entries are not needed.
constexpr std::uint64_t kRepeatsParametersKey = 1;
/// The terms that have caused conflicts.
constexpr std::uint64_t kConflictsKey = 2;
/// What they claim after two conflicts about one term.
constexpr std::uint64_t kAnyParametersKey = 3;

bool shares_term(std::span<const table::Term> terms, const std::vector<table::Term>& sorted) {
  return std::ranges::any_of(
      terms, [&](table::Term term) { return std::ranges::binary_search(sorted, term); });
}

/// What the transactions that have lost a conflict leave for their next attempts. Threads: any.
class LostAttempts {
 public:
  struct Entry {
    /// Sorted.
    std::vector<table::Term> terms = {};
    std::uint64_t age = 0;
    std::int64_t limit_ns = 0;
    /// Going ahead of the others has not been enough for an attempt.
    bool must_wait = false;
    std::int64_t expiry_ns = 0;
  };

  /// Several clients may send the same transaction, so an entry is not used up.
  std::optional<Entry> find(std::uint64_t attempts, std::int64_t now_ns) const {
    const env::Lock lock(mutex_);
    const auto found = entries_.find(attempts);
    if (found == entries_.end() || found->second.expiry_ns <= now_ns) return std::nullopt;
    return found->second;
  }

  /// The terms come in the order of their importance.
  void add(std::uint64_t attempts, Entry lost, std::int64_t now_ns) {
    const env::Lock lock(mutex_);
    std::erase_if(entries_, [&](const auto& each) { return each.second.expiry_ns <= now_ns; });
    if (entries_.size() >= kEntriesMax && !entries_.contains(attempts)) return;
    Entry& entry = entries_[attempts];
    lost.terms.insert(lost.terms.end(), entry.terms.begin(), entry.terms.end());
    lost.terms.resize(std::min(lost.terms.size(), kTermsMax));
    std::ranges::sort(lost.terms);
    entry = {{lost.terms.begin(), std::unique(lost.terms.begin(), lost.terms.end())},
             entry.age == 0 ? lost.age : entry.age,
             std::max(entry.limit_ns, lost.limit_ns),
             entry.must_wait || lost.must_wait,
             std::max(entry.expiry_ns, lost.expiry_ns)};
  }

  /// After a commit, so that a steady stream of equal transactions does not stay the oldest.
  void set_age(std::uint64_t attempts, std::uint64_t age) {
    const env::Lock lock(mutex_);
    if (const auto found = entries_.find(attempts); found != entries_.end())
      found->second.age = age;
  }

  // Whether a transaction that began with this statement has ended without a write.
  void note_reader(std::uint64_t statement) { readers_[statement % readers_.size()] = statement; }
  bool has_reader(std::uint64_t statement) const {
    return readers_[statement % readers_.size()] == statement;
  }

  static constexpr std::size_t kTermsMax = 1'024;

 private:
  static constexpr std::size_t kEntriesMax = 4'096;

  mutable env::Mutex mutex_;
  std::map<std::uint64_t, Entry> entries_ BRAID_GUARDED_BY(mutex_);
  std::array<std::atomic<std::uint64_t>, 4'096> readers_ = {};
};

}  // namespace

Result<bool> TransactionClaims::begin(const QueryText& query, const Parameters& parameters) {
  const env::Clock& clock = core_.env().clock;
  began_ns_ = clock.steady_ns();
  statement_ = base::xxh3_128(query.text, base::xxh3_128(options_.actor).low).low;
  on_branch_ = base::xxh3_128(options_.branch, statement_).low;
  attempts_ = on_branch_ + hash_of_parameters(parameters);
  auto& all = core_.slot<LostAttempts>();
  std::uint64_t key = attempts_;
  std::optional<LostAttempts::Entry> lost = all.find(key, *began_ns_);
  if (lost) {
    all.add(on_branch_ + kRepeatsParametersKey, {.expiry_ns = *began_ns_ + kReservationNsMax},
            *began_ns_);
  } else if (!all.find(on_branch_ + kRepeatsParametersKey, *began_ns_)) {
    key = on_branch_ + kAnyParametersKey;
    lost = all.find(key, *began_ns_);
  }
  // It may only be going to read.
  if (!lost || !core_.enter(write::Method::apply, options_)) return false;
  followed_ = key;
  BRAID_ASSIGN(write::Claimant* const own, claimant());
  // With other parameters, it may be about other rows.
  const bool may_wait = lost->must_wait || (key == attempts_ && !all.has_reader(statement_));
  if (own->reserve(std::move(lost->terms), lost->age, lost->limit_ns, may_wait)) BRAID_TRY(wait());
  began_ns_ = clock.steady_ns();
  return true;
}

Result<write::Claimant*> TransactionClaims::claimant() {
  if (is_abandoned_) return static_cast<write::Claimant*>(nullptr);
  if (claimant_) return &*claimant_;
  BRAID_ASSIGN(const write::Writer* const writer, core_.writer());
  return &claimant_.emplace(writer->claims(), write::Claimant::Kind::kTransaction);
}

Status TransactionClaims::wait() {
  if (!claimant_) return Unit{};
  const auto gateway = core_.enter(write::Method::apply, options_);
  if (!gateway) {
    claimant_->skip_wait();
    return gateway.error();
  }
  write::Retry patience(*gateway, options_);
  patience.observe({options_.time_ms_max, options_.cancellation});
  return patience.wait_for(*claimant_);
}

Result<TransactionClaims::Rows> TransactionClaims::claim(write::ClaimTerms terms, bool is_rerun,
                                                         Position snapshot) {
  if (terms.empty() && !is_rerun) return Rows::kCurrent;
  const std::vector<table::Term> rows = terms.exclusive;
  const std::size_t kept = std::min(rows.size(), LostAttempts::kTermsMax - written_.size());
  written_.insert(written_.end(), rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(kept));
  BRAID_ASSIGN(write::Claimant* const own, claimant());
  if (own == nullptr) return Rows::kCurrent;
  const bool must_wait = own->claim(std::move(terms), is_rerun);
  if (must_wait) BRAID_TRY(wait());
  if (!own->table().was_written(rows, snapshot)) return Rows::kCurrent;
  return must_wait ? Rows::kAwaited : Rows::kMayBeStale;
}

void TransactionClaims::abandon() {
  is_abandoned_ = true;
  if (claimant_) claimant_->release();
}

std::uint64_t TransactionClaims::bytes() const {
  constexpr std::uint64_t kClaimBytes = 80;
  return claimant_ ? claimant_->size() * kClaimBytes : 0;
}

void TransactionClaims::end_as_reader() {
  if (has_begun()) core_.slot<LostAttempts>().note_reader(statement_);
  abandon();
}

void TransactionClaims::end(bool has_committed) {
  if (has_committed && followed_ && claimant_)
    core_.slot<LostAttempts>().set_age(*followed_, claimant_->table().next_age());
  abandon();
}

// Types and labels stop the most writers, so they are claimed only if no single row explains the
// conflict.
void TransactionClaims::end_after_conflict(const table::Footprint& read, BranchIncarnation branch,
                                           Position snapshot, bool is_about_rows) {
  abandon();
  if (!began_ns_ || !claimant_ || !is_about_rows) return;
  write::ClaimTable& table = claimant_->table();
  std::vector<table::Term> terms = std::move(written_);
  std::ranges::copy(write::terms_of_keys(read, branch), std::back_inserter(terms));
  std::ranges::sort(terms);
  terms.erase(std::unique(terms.begin(), terms.end()), terms.end());
  const auto unchanged = std::ranges::partition(
      terms, [&](table::Term term) { return table.was_written({&term, 1}, snapshot); });
  std::vector<table::Term> causes(terms.begin(), unchanged.begin());
  if (causes.empty()) {
    causes = write::terms_of_scans(read, branch);
    terms.insert(terms.begin(), causes.begin(), causes.end());
  }
  const std::uint64_t age = claimant_->age() != 0 ? claimant_->age() : table.next_age();
  const std::int64_t limit_ns =
      std::clamp(claimant_->needed_ns(*began_ns_), kReservationNsMin, kReservationNsMax);
  auto& all = core_.slot<LostAttempts>();
  const std::int64_t now_ns = core_.env().clock.steady_ns();
  const std::int64_t expiry_ns = now_ns + kNextAttemptNs;
  const auto has_cause = [&](std::uint64_t key) {
    const auto earlier = all.find(on_branch_ + key, now_ns);
    return earlier && shares_term(causes, earlier->terms);
  };
  if (followed_ != attempts_) {
    if (has_cause(kConflictsKey)) {
      const bool must_wait = followed_ && has_cause(kAnyParametersKey);
      all.add(on_branch_ + kAnyParametersKey, {terms, age, limit_ns, must_wait, expiry_ns}, now_ns);
    }
    // The next conflict comes only at the end of the next attempt.
    all.add(on_branch_ + kConflictsKey, {.terms = causes, .expiry_ns = expiry_ns + limit_ns},
            now_ns);
  }
  all.add(attempts_, {std::move(terms), age, limit_ns, followed_ == attempts_, expiry_ns}, now_ns);
}

}  // namespace braid::engine
