// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/transactions.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/budget/budget.h"
#include "base/env/env.h"
#include "base/util/coding.h"

namespace braid::server {
namespace {

/// Well below the time that a promotion waits for the users of the old handle.
constexpr std::int64_t kTransactionSweepMs = 50;
constexpr std::uint64_t kOutcomeBytes = 1024;
constexpr std::uint64_t kOutcomesBytesMax = std::uint64_t{16} << 20U;

/// On a local socket, a client can name any actor.
std::string transaction_owner(const Call& call) {
  return call.identity().tenant + '\0' + call.actor() + (call.is_local() ? 'l' : 'n');
}

Error rolled_back_because(std::string_view cause) {
  return {ErrorCode::unavailable,
          fmt::format("the transaction was rolled back because {}; run it again", cause)};
}

Error graph_was_replaced() {
  return rolled_back_because("the graph's writer or configuration has changed");
}

Error transaction_expired(std::string_view state, const char* resource, std::uint64_t limit_ms) {
  return Error(ErrorCode::deadline_exceeded,
               fmt::format("the transaction was {} for too long, and was rolled back", state))
      .with("resource", resource)
      .with("limit", limit_ms);
}

Error too_many_transactions(ErrorCode code, std::string_view subject, std::size_t limit) {
  return Error(code, fmt::format("{} has reached the limit of {} open transactions; retry later",
                                 subject, limit))
      .with("limit", limit);
}

Error transaction_in_doubt(std::string_view cause) {
  return Error(ErrorCode::outcome_unknown, fmt::format("{}; it may have committed", cause))
      .with("remedy", "run the whole transaction again with the same idempotency key");
}

Error commit_unfinished() { return transaction_in_doubt("the transaction's commit has been sent"); }

/// For a request other than a commit. `outcome` is null for an unknown transaction.
Error transaction_not_open(const Result<Receipt>* outcome) {
  if (outcome == nullptr)
    return {ErrorCode::not_found, "the server has no open transaction with this id"};
  if (!outcome->ok()) return outcome->error();
  return Error(ErrorCode::bad_request, "the transaction has committed; begin a new one")
      .with("reason", "committed");
}

}  // namespace

struct Transactions::Entry {
  std::string id;
  std::uint64_t number = 0;
  std::string owner;
  identity::Identity who;
  std::string policy_version;
  std::string graph_name;
  /// Only compared. The handle that began the transaction keeps it alive.
  const cluster::ServedGraph* graph = nullptr;
  std::int64_t began_ns = 0;
  std::uint64_t age_ms_max = 0;
  std::shared_ptr<const Value::Object> metadata;
  std::unique_ptr<engine::ClientTransaction> transaction;

  // The mutex guards these.
  std::int64_t used_ns = 0;
  bool is_in_use = false;
  bool has_reader = false;
  /// Its commit is running, or has returned `outcome_unknown`.
  bool may_have_committed = false;

  std::string listed_id() const { return fmt::format("{:016x}", number); }
  bool is_on(std::string_view tenant, std::string_view name) const {
    return who.tenant == tenant && graph_name == name;
  }
  Status check_unchanged(const Call& call) const {
    if (&call.served() != graph) return graph_was_replaced();
    if (call.policy_version() != policy_version)
      return rolled_back_because("the policy has changed");
    if (call.identity().groups != who.groups || call.identity().attributes != who.attributes)
      return rolled_back_because("the identity has changed");
    return Unit{};
  }
  Error failure(const Status& cause) const {
    return may_have_committed ? commit_unfinished() : cause.error();
  }
};

Transactions::Use::Use(Transactions& owner, std::shared_ptr<Entry> entry)
    : owner_(&owner), entry_(std::move(entry)) {}

Transactions::Use& Transactions::Use::operator=(Use&& other) noexcept {
  Use taken(std::move(other));
  std::swap(owner_, taken.owner_);
  std::swap(entry_, taken.entry_);
  return *this;
}

Transactions::Use::~Use() {
  if (entry_ != nullptr) owner_->release(*entry_);
}

engine::ClientTransaction* Transactions::Use::operator->() const {
  return entry_->transaction.get();
}

void Transactions::Use::set_has_reader(bool has_reader) const {
  const env::Lock lock(owner_->mutex_);
  entry_->has_reader = has_reader;
}

Status Transactions::Use::begin_commit(const Call& call) const {
  const env::Lock lock(owner_->mutex_);
  if (owner_->is_closed_) return rolled_back_because("the server is stopping");
  if (!owner_->open_.contains(entry_->id))
    return transaction_not_open(owner_->find_outcome(call, entry_->id));
  entry_->may_have_committed = true;
  return Unit{};
}

Result<std::string> Transactions::begin(Call& call, engine::ClientTransactionOptions options,
                                        std::uint64_t age_ms_max,
                                        std::shared_ptr<const Value::Object> metadata) {
  const auto entry = std::make_shared<Entry>();
  options.bytes_max = limits_.transaction_bytes_max;
  BRAID_ASSIGN(entry->transaction,
               engine::ClientTransaction::begin(call.graph(), std::move(options)));
  std::array<char, 16> random{};
  env::real_env().random.fill(random.data(), random.size());
  entry->id = base::hex({random.data(), random.size()});
  entry->number = env::real_env().random.u64() | 1U;
  entry->owner = transaction_owner(call);
  entry->who = call.identity();
  entry->policy_version = call.policy_version();
  entry->graph_name = call.graph_name();
  entry->graph = &call.served();
  entry->began_ns = entry->used_ns = clock_.steady_ns();
  entry->age_ms_max = limits_.transaction_age_ms_max;
  if (age_ms_max != 0) entry->age_ms_max = std::min(entry->age_ms_max, age_ms_max);
  entry->metadata = std::move(metadata);
  BRAID_TRY(add(entry));
  return entry->id;
}

Status Transactions::add(const EntryPointer& entry) {
  const env::Lock lock(mutex_);
  if (is_closed_) return Error(ErrorCode::unavailable, "the server is stopping");
  if (entry->who.proof != identity::Identity::Proof::kLocal) {
    if (open_.size() >= limits_.streams_max)
      return too_many_transactions(ErrorCode::unavailable, "the server", limits_.streams_max);
    const auto own = open_counts_.find(entry->owner);
    if (own != open_counts_.end() && own->second >= limits_.actor_requests_max)
      return too_many_transactions(ErrorCode::busy, "this actor", limits_.actor_requests_max);
  }
  if (job_ == nullptr)
    job_ = env::real_env().workers.start("transactions", [this] { return sweep(); });
  open_.emplace(entry->id, entry);
  ++open_counts_[entry->owner];
  has_begun_any_ = true;
  if (!std::exchange(is_sweeping_, true)) job_->wake();
  return Unit{};
}

Transactions::EntryPointer Transactions::find_open(const Call& call, std::string_view id) const {
  const auto found = open_.find(id);
  const bool is_own = found != open_.end() && found->second->owner == transaction_owner(call) &&
                      found->second->graph_name == call.graph_name();
  return is_own ? found->second : nullptr;
}

const Result<Receipt>* Transactions::find_outcome(const Call& call, std::string_view id) const {
  const auto found = ended_.find(id);
  const bool is_own = found != ended_.end() && found->second.owner == transaction_owner(call) &&
                      found->second.graph == call.graph_name();
  return is_own ? &found->second.outcome : nullptr;
}

Status Transactions::check_alive(const Entry& entry) const {
  const auto is_over = [now_ns = clock_.steady_ns()](std::int64_t since_ns, std::uint64_t ms) {
    return std::cmp_greater_equal((now_ns - since_ns) / 1'000'000, ms);
  };
  if (is_over(entry.began_ns, entry.age_ms_max))
    return transaction_expired("open", "transaction_age_ms", entry.age_ms_max);
  if (!entry.is_in_use && !entry.has_reader &&
      is_over(entry.used_ns, limits_.transaction_idle_ms_max))
    return transaction_expired("idle", "transaction_idle_ms", limits_.transaction_idle_ms_max);
  return Unit{};
}

bool Transactions::remove(const Entry& entry) {
  if (open_.erase(entry.id) == 0) return false;
  if (const auto own = open_counts_.find(entry.owner); --own->second == 0) open_counts_.erase(own);
  return true;
}

void Transactions::retire(const Entry& entry, const Result<Receipt>& outcome) {
  if (!remove(entry)) return;
  std::uint64_t bytes = kOutcomeBytes;
  if (outcome) {
    for (const DomainResult& each : outcome->results) bytes += base::memory_of(each.values);
  }
  for (; ended_bytes_ > kOutcomesBytesMax; ended_order_.pop_front()) {
    ended_.erase(ended_order_.front().first);
    ended_bytes_ -= ended_order_.front().second;
  }
  ended_order_.emplace_back(entry.id, bytes);
  ended_bytes_ += bytes;
  ended_.emplace(entry.id, Ended{entry.owner, entry.graph_name, outcome});
}

Result<Transactions::Use> Transactions::use(Call& call, std::string_view id) {
  EntryPointer entry;
  Status usable = Unit{};
  {
    const env::Lock lock(mutex_);
    entry = find_open(call, id);
    if (entry == nullptr) return transaction_not_open(find_outcome(call, id));
    if (entry->is_in_use) {
      return entry->failure(
          Error(ErrorCode::busy, "another request is using the transaction; send one at a time"));
    }
    usable = check_alive(*entry);
    if (usable) usable = entry->check_unchanged(call);
    entry->is_in_use = usable.ok();
    if (!usable) {
      usable = entry->failure(usable);
      retire(*entry, usable.error());
    }
  }
  call.show_transaction(entry->number);
  if (usable) return Use(*this, std::move(entry));
  entry->transaction->interrupt(usable.error());
  return usable.error();
}

void Transactions::release(Entry& entry) {
  const std::int64_t now_ns = clock_.steady_ns();
  const env::Lock lock(mutex_);
  entry.is_in_use = false;
  entry.used_ns = now_ns;
}

void Transactions::end(std::string_view id) {
  EntryPointer entry;
  const env::Lock lock(mutex_);
  if (const auto open = open_.find(id); open != open_.end()) {
    entry = open->second;
    remove(*entry);
  } else if (const auto ended = ended_.find(id); ended != ended_.end()) {
    ended_.erase(ended);
  }
}

Result<Receipt> Transactions::commit(Call& call, std::string_view id) {
  const Result<Use> used = use(call, id);
  {
    const env::Lock lock(mutex_);
    if (const Result<Receipt>* const outcome = find_outcome(call, id)) return *outcome;
    if (!used || !open_.contains(id)) {
      // The other request may be a commit that has not got this far.
      return transaction_in_doubt(find_open(call, id) != nullptr
                                      ? "another request is using the transaction"
                                      : "the server does not remember the transaction");
    }
    used->entry_->may_have_committed = true;
  }
  if (call.field("purpose") != nullptr) (*used)->set_purpose(call.text("purpose"));
  Result<Receipt> receipt = (*used)->commit(call.graph());
  const env::Lock lock(mutex_);
  if (receipt || receipt.error().kind() != ErrorKind::kUnavailable) {
    retire(*used->entry_, receipt);
  } else {
    used->entry_->may_have_committed = receipt.error().code() == ErrorCode::outcome_unknown;
  }
  return receipt;
}

Status Transactions::roll_back(Call& call, std::string_view id) {
  const Error reason = Error(ErrorCode::cancelled, "the transaction was rolled back");
  EntryPointer entry;
  {
    const env::Lock lock(mutex_);
    entry = find_open(call, id);
    if (entry == nullptr) {
      const Result<Receipt>* const outcome = find_outcome(call, id);
      const bool has_failed = outcome != nullptr && !outcome->ok() &&
                              outcome->error().code() != ErrorCode::outcome_unknown;
      return has_failed ? Status(Unit{}) : transaction_not_open(outcome);
    }
    if (entry->may_have_committed) return commit_unfinished();
    retire(*entry, reason);
  }
  entry->transaction->interrupt(reason);
  return Unit{};
}

std::map<std::uint64_t, ServerTransaction> Transactions::list(std::string_view tenant,
                                                              std::string_view graph) const {
  std::map<std::uint64_t, ServerTransaction> found;
  const env::Lock lock(mutex_);
  const std::int64_t now_ns = clock_.steady_ns();
  for (const auto& [id, entry] : open_) {
    if (entry->is_on(tenant, graph))
      found[entry->number] = {.id = entry->listed_id(),
                              .actor = entry->who.actor,
                              .age_ms = (now_ns - entry->began_ns) / 1'000'000,
                              .metadata = entry->metadata};
  }
  return found;
}

bool Transactions::end_listed(std::string_view tenant, std::string_view graph,
                              std::string_view id) {
  const Error reason(ErrorCode::cancelled, "an operator has terminated the transaction");
  EntryPointer entry;
  {
    const env::Lock lock(mutex_);
    for (const auto& [secret, each] : open_) {
      if (each->is_on(tenant, graph) && each->listed_id() == id) entry = each;
    }
    if (entry == nullptr || entry->may_have_committed) return false;
    retire(*entry, reason);
    // The caller may be a cursor of this very transaction, and interrupt() waits for its cursors.
    terminated_.emplace_back(entry, reason);
    job_->wake();
  }
  return true;
}

env::NextStep Transactions::sweep() {
  const std::int64_t listed_ns = clock_.steady_ns();
  auto served = cluster_.graphs();
  std::ranges::sort(served);
  const auto is_replaced = [&](const Entry& entry) {
    return entry.began_ns < listed_ns &&
           !std::ranges::binary_search(
               served, entry.graph, std::less<>(), [](const auto& each) { return each.get(); });
  };
  std::vector<std::pair<EntryPointer, Error>> due;
  {
    const env::Lock lock(mutex_);
    due.swap(terminated_);
    // Short transactions would otherwise wake the job each time.
    is_sweeping_ = std::exchange(has_begun_any_, false) || !open_.empty() || !due.empty();
    if (!is_sweeping_) return env::NextStep::when_woken();
    for (const auto& [id, entry] : open_) {
      if (entry->is_in_use && entry->may_have_committed) continue;
      Status alive = is_replaced(*entry) ? graph_was_replaced() : check_alive(*entry);
      if (alive) alive = entry->transaction->check_usable();
      if (!alive) due.emplace_back(entry, entry->failure(alive));
    }
    for (const auto& [entry, reason] : due) retire(*entry, reason);
  }
  for (const auto& [entry, reason] : due) entry->transaction->interrupt(reason);
  return env::NextStep::after_ms(kTransactionSweepMs);
}

std::size_t Transactions::open_count() const {
  const env::Lock lock(mutex_);
  return open_.size();
}

void Transactions::close() {
  std::map<std::string, EntryPointer, std::less<>> open;
  std::unique_ptr<env::Job> job;
  {
    const env::Lock lock(mutex_);
    is_closed_ = true;
    open.swap(open_);
    for (const auto& [entry, reason] : std::exchange(terminated_, {}))
      open.emplace(entry->id, entry);
    job.swap(job_);
  }
  for (const auto& [id, entry] : open)
    entry->transaction->interrupt(rolled_back_because("the server is stopping"));
}

}  // namespace braid::server
