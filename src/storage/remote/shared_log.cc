// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/shared_log.h"

#include <algorithm>
#include <cstdlib>
#include <system_error>
#include <tuple>
#include <utility>

#include "base/env/crew.h"
#include "base/util/error_reason.h"
#include "storage/log/append_result.h"
#include "storage/remote/log_tail.h"
#include "storage/remote/store/object_log.h"
#include "storage/remote/store/requests.h"

namespace braid::shared {
namespace {

/// Renewals are this many percent of the period apart.
constexpr std::int64_t kRenewalIntervalPercent = 40;
constexpr std::uint64_t kRenewalsPerClockRead = 32;
constexpr std::int64_t kClockJumpMsMin = 20;
constexpr std::int64_t kBusyNs = 10'000'000'000;
/// A tenth of the period allows for clocks that run at different rates.
constexpr std::int64_t kValidNsPerMs = 900'000;
constexpr std::int64_t kWaiterCheckNs = 250'000'000;
/// With attempts that double from an eighth of the period, three begin before the lease ends.
constexpr std::uint32_t kRenewalAttemptShare = 8;
constexpr std::uint32_t kRenewalAttemptMsMin = 100;
constexpr std::uint32_t kRenewalAttemptMsMax = 2000;
constexpr std::uint64_t kRenewalsPerSweep = 3;
constexpr std::uint64_t kRenewalsPerFullSweep = 300;
/// A store that cannot check the predecessor is asked for it before an append that follows a pause,
/// and after one that was slow. In either time it may have been restored or have failed over.
/// A pause lasts as long as four appends, within these limits, so the request adds little load.
constexpr std::int64_t kAppendsPerPause = 4;
constexpr std::int64_t kPauseNsMin = 10'000'000;
constexpr std::int64_t kPauseNsMax = 100'000'000;
constexpr std::int64_t kSlowAppendNs = 1'000'000'000;

Status status_of(const log::AppendResult& result) {
  if (!result.error) return Unit{};
  return *result.error;
}

bool is_loss(const Error& error) {
  return error.code() == ErrorCode::corrupt || error.code() == ErrorCode::not_found;
}

}  // namespace

SharedLog::SharedLog(Parts parts, EntryHeader head)
    : parts_(std::move(parts)),
      graph_(head.stamp.graph),
      bundles_(parts_.stores.log->reads_singly()
                   ? std::make_unique<LogBundles>(parts_.stores, parts_.env.workers, head.storage)
                   : nullptr),
      history_(*parts_.stores.log, parts_.mirror, head.storage, bundles_.get()),
      head_(std::move(head)) {
  parts_.mirror.remove_before(head_.first);
  read_store_clock();
}

SharedLog::SharedLog(Parts parts, const HeldLease& lease)
    : SharedLog(std::move(parts), lease.head) {
  own_ = lease.head.lease;
  checked_ = lease.head.slot;
  extend_lease(lease.since_ns);
  waiter_check_ns_ = lease.since_ns + kWaiterCheckNs;
  parts_.stores.log->rely_on(lease.head.slot, encode_header(lease.head));
  renewer_ = parts_.env.workers.start("lease", [this, is_first = true]() mutable {
    if (!std::exchange(is_first, false)) return renewal_step();
    return env::NextStep::after_ms(own_->period_ms * kRenewalIntervalPercent / 100);
  });
  renewer_->wake();
}

EntryHeader SharedLog::head() const {
  const env::Lock lock(mutex_);
  return head_;
}

log::LogTail SharedLog::tail() const {
  const env::Lock lock(mutex_);
  return head_.tail();
}

Position SharedLog::first() const {
  const env::Lock lock(mutex_);
  return head_.first;
}

std::int64_t SharedLog::clock_ms() const { return std::max(tail().time_ms, wall_ms()); }

std::int64_t SharedLog::wall_ms() const { return parts_.env.clock.now_ms() + clock_offset_ms_; }

std::int64_t SharedLog::clock_origin_ms() const {
  return parts_.env.clock.now_ms() - (parts_.env.clock.steady_ns() / 1'000'000);
}

bool SharedLog::has_clock_jumped() const {
  return std::abs(clock_origin_ms() - clock_origin_ms_) >= kClockJumpMsMin;
}

void SharedLog::read_store_clock() {
  if (!parts_.uses_store_clock) return;
  const std::int64_t origin_ms = clock_origin_ms();
  const std::int64_t before_ms = parts_.env.clock.now_ms();
  const auto store_ms = parts_.stores.log->clock_ms();
  const std::int64_t after_ms = parts_.env.clock.now_ms();
  if (store_ms) clock_origin_ms_ = origin_ms;
  // The smallest offset that agrees with the measurement.
  if (store_ms && *store_ms && before_ms <= after_ms)
    clock_offset_ms_ = **store_ms - std::clamp(**store_ms, before_ms - 1, after_ms + 1);
}

Status SharedLog::read(Position first, Position last, const log::RecordVisitor& visit) const {
  if (const Position kept = this->first(); first < kept) return log::reclaimed(first, kept);
  return history_.read(first, std::min(last, tail().last), visit);
}

bool SharedLog::is_busy() const {
  const std::int64_t moved_at_ns = moved_at_ns_;
  return moved_at_ns != env::kNever && parts_.env.clock.steady_ns() - moved_at_ns < kBusyNs;
}

Result<log::LogTail> SharedLog::refresh() {
  if (own_) return tail();
  const EntryHeader known = head();
  BRAID_ASSIGN(EntryHeader latest, read_tail(*parts_.stores.log, parts_.env.workers, parts_.mirror,
                                             known, is_busy() ? moved_records_ + 1 : 0));
  if (const std::uint64_t added = latest.tail().last.value - known.tail().last.value; added > 0) {
    moved_records_ = is_busy() ? std::max(added, moved_records_ * 3 / 4) : added;
    moved_at_ns_ = parts_.env.clock.steady_ns();
  }
  if (latest.first > known.first) parts_.mirror.remove_before(latest.first);
  const Position next = known.tail().last.next();
  if (next >= latest.first) {
    base::Digest continued = latest.hash_after;
    const Status found =
        history_.read(next, std::min(next, latest.tail().last), [&](const log::Record& record) {
          continued = record.previous_hash;
          return Status(Unit{});
        });
    if (!found && found.error().code() != ErrorCode::history_reclaimed) return found.error();
    if (found && continued != known.hash_after) return lost_entry(known.slot);
  }
  const env::Lock lock(mutex_);
  if (latest.slot > head_.slot) head_ = std::move(latest);
  return head_.tail();
}

// ---- Appending ----------------------------------------------------------------------------------

Status SharedLog::check_writer() const {
  if (!own_) return log::read_only_error();
  const env::Lock lock(mutex_);
  if (ended_) return *ended_;
  return Unit{};
}

void SharedLog::raise_format(std::uint32_t format) {
  const env::Lock lock(mutex_);
  format_ = std::max(format_, format);
}

EntryHeader SharedLog::next_header() const {
  const env::Lock lock(mutex_);
  EntryHeader header = head_.next();
  header.stamp.format = std::max(header.stamp.format, format_);
  return header;
}

void SharedLog::advance(EntryHeader header, std::string_view bytes) {
  parts_.mirror.add(header, bytes);
  parts_.stores.log->rely_on(header.slot, encode_header(header));
  const env::Lock lock(mutex_);
  head_ = std::move(header);
}

Status SharedLog::check_head() {
  const EntryHeader last = head();
  BRAID_ASSIGN(const bool is_there, holds_entry(*parts_.stores.log, last));
  if (is_there) return Unit{};
  if (last.slot.position < first().value) return check_head();  // this writer has truncated it
  BRAID_TRY(check_no_successor());                              // which may have truncated the log
  return end_if_lost(lost_entry(last.slot), last.slot);
}

Result<bool> SharedLog::resolve() {
  store::LogStore& store = *parts_.stores.log;
  const EntryHeader last = head();
  const store::Slot slot = last.next_slot();
  BRAID_ASSIGN(const auto bytes, store.get(slot));
  BRAID_ASSIGN(const bool has_last, holds_entry(store, last));
  // Read last: if it shows no truncation, there was none when the other two were read.
  const auto latest = read_head_after(store, last);
  if (!latest) return end_if_lost(latest.error(), last.slot);
  if (latest->lease.session != own_->session) {
    const Error fenced = depose(latest->lease);
    if (std::ranges::count(latest->takeovers, slot) > 0) return false;
    // The slot may have been free only because it was truncated, or an attempt arrived before.
    if (latest->first.value > slot.position) return fenced;
  }
  if (!has_last && last.slot.position >= latest->first.value) {
    const Error lost = end_if_lost(lost_entry(last.slot), last.slot);
    // This writer's entry must not hide the end of the log from the next one.
    if (!store.checks_predecessor() && latest->slot == slot &&
        latest->lease.session == own_->session)
      std::ignore = parts_.stores.objects->remove(store::key_of_slot(slot));
    return lost;
  }
  if (!bytes) return Error(ErrorCode::unavailable, "the log entry is no longer in the back end");
  BRAID_ASSIGN(EntryHeader header, decode_entry_header(slot, *bytes));
  if (header.lease.session != own_->session) {
    std::ignore = depose(header.lease);
    return false;
  }
  advance(std::move(header), *bytes);
  return true;
}

Result<bool> SharedLog::send(EntryHeader header, std::string_view bytes, bool is_doubtful) {
  store::LogStore& store = *parts_.stores.log;
  const std::int64_t start_ns = parts_.env.clock.steady_ns();
  const store::RequestScope requests;
  BRAID_ASSIGN(const store::Appended appended,
               store.append(header.slot, bytes, encode_header(head())));
  if (appended == store::Appended::kObjectsLost) {
    BRAID_TRY(check_head());
    return end_if_lost(
        Error(ErrorCode::corrupt, "the back end has lost files that this writer has just stored")
            .with("remedy", "open the graph again, and repeat the write"),
        header.slot);
  }
  const std::int64_t end_ns = parts_.env.clock.steady_ns();
  if (!store.checks_predecessor()) {
    const env::Lock lock(mutex_);
    is_doubtful = is_doubtful || requests.has_retried() || end_ns - start_ns >= kSlowAppendNs ||
                  has_seen_loss();
  }
  if (appended != store::Appended::kWritten || is_doubtful || end_ns >= valid_until_ns_)
    return resolve();
  advance(std::move(header), bytes);
  pause_from_ns_ =
      end_ns + std::clamp((end_ns - start_ns) * kAppendsPerPause, kPauseNsMin, kPauseNsMax);
  return true;
}

log::AppendResult SharedLog::put(EntryHeader header, std::span<const log::RecordDraft> records,
                                 std::span<const std::int64_t> times_ms) {
  const std::string bytes = encode_entry(header, records, times_ms);
  {
    const env::Lock lock(mutex_);
    if (doubt_) return log::unknown(log::outcome_unknown_error(*doubt_));
  }
  if (!parts_.stores.log->checks_predecessor() &&
      (records.empty() || parts_.env.clock.steady_ns() >= pause_from_ns_)) {
    const Status follows = check_head();
    if (!follows && follows.error().code() == ErrorCode::fenced)
      return {log::AppendOutcome::kLost, follows.error(), {}, 0};
    if (!follows) return log::refused(follows.error());
  }
  if (!records.empty()) {
    const env::Lock lock(mutex_);
    sent_ = header.tail().last;
  }
  const Result<bool> is_written = send(std::move(header), bytes, false);
  const env::Lock lock(mutex_);
  if (is_written && !*is_written) return {log::AppendOutcome::kLost, ended_, {}, 0};
  // Another thread may have noticed a loss while the entry was on its way.
  if (is_written && !has_seen_loss()) return log::done(head_.tail());
  doubt_ = is_written ? ended_ : is_written.error();
  settled_.notify_all();
  return log::unknown(log::outcome_unknown_error(*doubt_));
}

log::AppendResult SharedLog::append(Position first, std::span<const log::RecordDraft> group,
                                    std::int64_t time_ms, const Work& work) {
  work();
  const env::Lock appending(append_mutex_);
  Status allowed = log::check_group(group, {.records_max = kEntryRecordsMax});
  if (allowed) allowed = check_lease();
  if (!allowed && allowed.error().code() == ErrorCode::fenced)
    return {log::AppendOutcome::kLost, allowed.error(), {}, 0};
  if (!allowed) return log::refused(allowed.error());
  EntryHeader header = next_header();
  if (first.value != header.slot.position) return log::lost(Position{header.slot.position}, first);
  header.time_ms = std::max(header.time_ms, time_ms);
  if (bundles_ == nullptr || !bundles_->count_entry()) return put(std::move(header), group);
  // Beside the append, so that it adds no time; and before the reply, so that a kill does not
  // prevent it.
  const Position kept = header.first;
  std::optional<log::AppendResult> appended;
  env::Crew(parts_.env.workers, 2).run(2, [&](std::size_t task) BRAID_NO_THREAD_ANALYSIS {
    if (task == 0) appended = put(std::move(header), group);
    if (task == 1) bundles_->write(parts_.mirror, kept, first);
  });
  // A successor may have erased rows, and deleted the bundles before this one arrived.
  if (appended && appended->outcome == log::AppendOutcome::kLost) bundles_->withdraw_last();
  return appended.value_or(log::refused(log::closed_error()));
}

void SharedLog::note_bundles(const std::vector<store::ObjectInfo>& stored) {
  if (!own_ || bundles_ == nullptr) return;
  const env::Lock appending(append_mutex_);
  bundles_->start_writing(stored, first(), tail().last);
}

// A marker in the slot makes sure that the attempt can never arrive. If the slot is taken, its
// entry tells the outcome.
Status SharedLog::settle() {
  {
    const env::Lock lock(mutex_);
    if (!doubt_) return Unit{};
    if (has_seen_loss()) return *ended_;
  }
  EntryHeader marker = next_header();
  const std::string bytes = encode_entry(marker);
  // The back end may have come back without its last entries, and a marker would follow a gap.
  BRAID_ASSIGN(const bool has_head, holds_entry(*parts_.stores.log, head()));
  BRAID_TRY(has_head ? send(std::move(marker), bytes, true) : resolve());
  const env::Lock lock(mutex_);
  doubt_.reset();
  sent_ = std::min(sent_, head_.tail().last);
  settled_.notify_all();
  return Unit{};
}

Result<log::LogTail> SharedLog::recover() {
  const env::Lock appending(append_mutex_);
  BRAID_TRY(settle());
  return tail();
}

void SharedLog::show(Position last) {
  const env::Lock lock(mutex_);
  shown_ = std::max(shown_, last);
  settled_.notify_all();
}

bool SharedLog::await_shown() {
  const env::Lock lock(mutex_);
  const Position awaited = sent_;
  while (shown_ < std::min(awaited, sent_) && !doubt_ && !ended_) {
    if (!settled_.wait_for(mutex_, own_->period_ms * kValidNsPerMs)) return false;
  }
  return !doubt_;
}

Status SharedLog::seal() {
  BRAID_TRY(check_writer());
  BRAID_TRY(check_no_successor());
  const env::Lock lock(mutex_);
  if (doubt_) return log::outcome_unknown_error(*doubt_);
  return Unit{};
}

Status SharedLog::truncate_below(Position keep_from) {
  BRAID_TRY(check_lease());
  const Position end = tail().last.next();
  Position kept = std::clamp(keep_from, first(), end);
  if (kept < end) {
    BRAID_ASSIGN(const auto slot, parts_.stores.log->last_up_to({kept.value, UINT32_MAX}));
    if (!slot) return damaged_entry({kept.value, 0}, "is missing");
    kept.value = slot->position;
  }
  {
    const env::Lock appending(append_mutex_);
    EntryHeader marker = next_header();
    if (std::exchange(marker.first, kept) < kept) {
      BRAID_TRY(status_of(put(std::move(marker))));
      if (bundles_ != nullptr) bundles_->restart(parts_.mirror, kept, tail().last.next());
    }
  }
  parts_.mirror.remove_before(kept);
  // The markers of takeovers stay: each blocks a deposed writer that may still be running.
  std::vector<store::Slot> takeovers = head().takeovers;
  if (!parts_.stores.log->checks_predecessor()) {
    BRAID_ASSIGN(takeovers, all_takeovers(*parts_.stores.log, head()));
  }
  BRAID_TRY(parts_.stores.log->remove_before({kept.value, 0}, takeovers));
  return parts_.on_truncated ? parts_.on_truncated(kept) : Status(Unit{});
}

Status SharedLog::append_copies(std::span<const log::Record> records) {
  std::vector<log::RecordDraft> drafts;
  std::vector<std::int64_t> times_ms;
  const env::Lock appending(append_mutex_);
  BRAID_TRY(check_lease());
  EntryHeader header = next_header();
  base::Digest hash = header.hash_before;
  for (const log::Record& record : records) {
    const Position position{header.slot.position + drafts.size()};
    hash = log::chain_hash(hash, position, record.type, record.sections);
    if (hash != record.hash) {
      return Error(ErrorCode::corrupt, "a copied record does not continue the hash chain")
          .with("position", position.value);
    }
    drafts.push_back({record.type, record.sections});
    times_ms.push_back(record.time_ms);
    header.time_ms = std::max(header.time_ms, record.time_ms);
  }
  return status_of(put(std::move(header), drafts, times_ms));
}

Status SharedLog::finish_creation() {
  {
    const env::Lock appending(append_mutex_);
    BRAID_TRY(check_lease());
    EntryHeader marker = next_header();
    marker.stamp.ready = marker.lease.is_released = true;
    BRAID_TRY(status_of(put(std::move(marker))));
  }
  return close();
}

// A lease that cannot be released expires, and every commit is durable already.
Status SharedLog::close() {
  if (!own_) return Unit{};
  renewer_->stop();
  if (sweeper_ != nullptr) sweeper_->stop();
  const env::Lock appending(append_mutex_);
  {
    const env::Lock lock(mutex_);
    if (ended_) return Unit{};
    ended_ = log::closed_error();
    settled_.notify_all();
  }
  if (!settle()) return Unit{};
  EntryHeader marker = next_header();
  if (!std::exchange(marker.lease.is_released, true) && put(std::move(marker)).error) return Unit{};
  if (renewal_count_ == 0) return Unit{};
  std::ignore = parts_.stores.objects->remove(renewal_key(own_->epoch));
  std::ignore = store::remove_old_versions(*parts_.stores.objects, renewal_key(own_->epoch));
  return Unit{};
}

// ---- The lease ----------------------------------------------------------------------------------

Error SharedLog::depose(const Lease& successor) {
  const env::Lock lock(mutex_);
  ended_ = Error(ErrorCode::fenced, "another writer has taken over the graph")
               .with("holder", successor.holder)
               .with("placement_epoch", successor.epoch.value)
               .with("remedy", "open the graph again")
               .because(ErrorReason::kDeposed);
  settled_.notify_all();
  return *ended_;
}

Status SharedLog::check_no_successor() {
  const EntryHeader last = head();
  const auto latest = read_head_after(*parts_.stores.log, last);
  if (latest && latest->lease.session != own_->session) return depose(latest->lease);
  return latest ? Status(Unit{}) : end_if_lost(latest.error(), last.slot);
}

// This writer's own appends would hide that the entries before them have gone.
Status SharedLog::check_nothing_lost() {
  const store::Slot now = head().slot;
  if (checked_ == now || parts_.stores.log->checks_predecessor()) return Unit{};
  BRAID_ASSIGN(const bool is_there, parts_.stores.log->contains(checked_));
  if (!is_there && checked_.position >= first().value) {
    BRAID_TRY(check_no_successor());  // which may have truncated the log
    return end_if_lost(damaged_entry(checked_, "was lost by the back end"), checked_);
  }
  checked_ = now;
  return Unit{};
}

bool SharedLog::has_seen_loss() const { return ended_ && is_loss(*ended_); }

// Further entries would follow a gap, also those of the next writer.
Error SharedLog::end_if_lost(const Error& error, store::Slot slot) {
  if (!is_loss(error)) return error;
  {
    const env::Lock lock(mutex_);
    const bool is_known = has_seen_loss();
    ended_ = error;
    settled_.notify_all();
    if (is_known) return error;
  }
  // A removed graph gets no note.
  if (!own_ || error.code() != ErrorCode::corrupt || parts_.stores.log->checks_predecessor())
    return error;
  const std::string note = loss_note(*own_, slot);
  if (parts_.on_loss) parts_.on_loss(note);
  std::ignore = parts_.stores.objects->put(loss_key(own_->epoch), note);
  return error;
}

void SharedLog::extend_lease(std::int64_t from_ns) {
  valid_until_ns_ = from_ns + own_->period_ms * kValidNsPerMs;
}

Status SharedLog::renew() {
  return renewals_.run([this]() -> Status {
    const std::int64_t start_ns = parts_.env.clock.steady_ns();
    const store::RequestScope requests(std::clamp(own_->period_ms / kRenewalAttemptShare,
                                                  kRenewalAttemptMsMin, kRenewalAttemptMsMax));
    // In this order; see take_lease().
    BRAID_TRY(parts_.stores.objects->put(renewal_key(own_->epoch),
                                         renewal_text(++renewal_count_, head().slot)));
    BRAID_TRY(check_no_successor());
    BRAID_TRY(check_nothing_lost());
    extend_lease(start_ns);
    if (renewal_count_ % kRenewalsPerClockRead == 0 || has_clock_jumped()) read_store_clock();
    return Unit{};
  });
}

env::NextStep SharedLog::renewal_step() {
  if (!check_writer()) return env::NextStep::when_woken();
  const std::int64_t interval_ms = own_->period_ms * kRenewalIntervalPercent / 100;
  const std::int64_t start_ns = parts_.env.clock.steady_ns();
  const bool is_renewed = renew().ok();
  if (parts_.stores.objects->has_seen_versions() && renewal_count_ >= next_sweep_) wake_sweeper();
  // The lease runs from the start of the renewal.
  const std::int64_t used_ms =
      is_renewed ? (parts_.env.clock.steady_ns() - start_ns) / 1'000'000 : interval_ms;
  return env::NextStep::after_ms(std::max(interval_ms - used_ms, interval_ms / 4));
}

// A job of its own, so that a slow deletion or a long backlog delays no renewal.
void SharedLog::wake_sweeper() {
  try {
    if (sweeper_ == nullptr)
      sweeper_ = parts_.env.workers.start("lease versions", [this] { return sweep_step(); });
  } catch (const std::system_error&) {
    return;  // no thread; the next renewal tries again
  }
  sweeper_->wake();
}

env::NextStep SharedLog::sweep_step() {
  store::ObjectStore& objects = *parts_.stores.objects;
  const std::uint64_t count = renewal_count_;
  next_sweep_ = count + kRenewalsPerSweep;
  Result<bool> has_more = store::remove_old_versions(objects, kLeaseFolder);
  if (has_more && !*has_more && count >= next_full_sweep_) {
    has_more = store::remove_old_versions(objects, "readers/");
    if (!has_more || !*has_more) next_full_sweep_ = count + kRenewalsPerFullSweep;
  }
  if (!has_more && has_more.error().kind() != ErrorKind::kUnavailable)
    next_sweep_ = count + kRenewalsPerFullSweep;
  return has_more && *has_more ? env::NextStep::now() : env::NextStep::when_woken();
}

Status SharedLog::check_lease() {
  BRAID_TRY(check_writer());
  return parts_.env.clock.steady_ns() < valid_until_ns_ ? Status(Unit{}) : renew();
}

Result<WriterLease> SharedLog::describe_lease() {
  using State = WriterLease::State;
  const auto described = [](const EntryHeader& last, State state) {
    const Lease& lease = last.lease;
    return WriterLease{state,         lease.epoch.value, lease.holder,
                       lease.address, lease.period_ms,   last.tail().last};
  };
  if (own_) {
    const Status held = check_lease();
    if (held) return described(head(), State::kOwn);
    if (held.error().code() != ErrorCode::fenced) return held.error();
  }
  const EntryHeader known = head();
  const std::int64_t now_ns = parts_.env.clock.steady_ns();
  // If a renewal has been due since the last call, it alone can show that nothing has changed.
  const std::int64_t asked_ns = described_at_ns_.exchange(now_ns);
  if (!own_ && asked_ns != env::kNever &&
      (now_ns - asked_ns) / 1'000'000 > known.lease.period_ms * kRenewalIntervalPercent / 100) {
    BRAID_ASSIGN(const bool is_same,
                 is_renewed_in_place(parts_.env.clock, *parts_.stores.objects, known));
    if (is_same) return described(known, State::kHeld);
  }
  BRAID_ASSIGN(const EntryHeader latest, read_head_after(*parts_.stores.log, known));
  if (latest.slot != known.slot || latest.lease.is_released) described_at_ns_ = env::kNever;
  if (latest.lease.is_released) return described(latest, State::kReleased);
  BRAID_ASSIGN(const std::int64_t silence_ms,
               silent_ms(parts_.env.clock, *parts_.stores.objects, latest));
  const std::int64_t period_ms = latest.lease.period_ms;
  WriterLease lease = described(latest, silence_ms >= period_ms ? State::kExpired : State::kHeld);
  lease.is_late = silence_ms > period_ms / 2;
  return lease;
}

bool SharedLog::has_waiting_writer() {
  const std::int64_t now_ns = parts_.env.clock.steady_ns();
  if (own_ && own_->address.empty() && !has_waiter_ && now_ns >= waiter_check_ns_) {
    waiter_check_ns_ = now_ns + kWaiterCheckNs;
    const auto found = parts_.stores.objects->size(waiter_key(own_->epoch));
    has_waiter_ = found && found->has_value();
  }
  return has_waiter_;
}

}  // namespace braid::shared
