// SPDX-License-Identifier: Apache-2.0
#include "txn/write/nonce_ledger.h"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "braid/caller.h"
#include "storage/state/keys.h"
#include "txn/commit/replay.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

constexpr std::string_view kNonceMark = ";nonce=";
constexpr std::string_view kExpiryMark = ";expires=";
/// For programs that never call finish(). Forgetting a batch only costs a further record.
constexpr std::size_t kOpenRequestsMax = 65'536;
constexpr int kNonceAttemptsMax = 8;

using StoredNonces = std::unordered_map<std::string, std::int64_t>;

Status collect_nonce(const log::Record& record, StoredNonces& nonces) {
  const std::string* const body = record.section(state::number_of(state::SectionTag::batch));
  if (body == nullptr || body->find(kNonceMark) == std::string::npos) return Unit{};
  BRAID_ASSIGN(const commit::MutationBatch batch, commit::decode_batch(*body));
  const std::string& id = batch.context.request_id;
  const std::size_t mark = id.find(kNonceMark);
  const std::size_t expiry = id.find(kExpiryMark, mark);
  if (expiry == std::string::npos) return Unit{};
  std::int64_t expires_ms = 0;
  std::from_chars(id.c_str() + expiry + kExpiryMark.size(), id.c_str() + id.size(), expires_ms);
  std::int64_t& known_ms = nonces[id.substr(0, expiry).substr(mark + kNonceMark.size())];
  known_ms = std::max(known_ms, expires_ms);
  return Unit{};
}

}  // namespace

Status NonceLedger::check(const RequestNonce& nonce) {
  const std::int64_t now_ms = store_.env.clock.now_ms();
  const env::Lock lock(mutex_);
  if (now_ms <= forgotten_until_ms_) {  // the clock has gone back
    unread_ = opened_at_;
    unread_ms_max_ = INT64_MAX;
    forgotten_until_ms_ = 0;
  }
  // The nonce is remembered from the request's arrival. The margin allows for the time since.
  constexpr std::int64_t kArrivalMs = 60'000;
  BRAID_TRY(
      read_back_to(now_ms - std::max<std::int64_t>(nonce.expires_ms - now_ms, 0) - kArrivalMs));
  if (now_ms > last_expiry_ms_) {
    stored_ = StoredNonces();
    forgotten_until_ms_ = last_expiry_ms_;
  }
  const auto found = stored_.find(base::hex(nonce.digest));
  if (found == stored_.end() || found->second < now_ms) return Unit{};
  return Error(ErrorCode::unauthenticated,
               "the nonce was already used; sign each attempt with a new nonce");
}

Status NonceLedger::read_back_to(std::int64_t time_ms) {
  if (time_ms > unread_ms_max_) return Unit{};
  // The times of records never decrease.
  Position first = store_.log.first();
  for (Position end = unread_.next(); first < end;) {
    const Position middle{first.value + (end.value - first.value) / 2};
    BRAID_ASSIGN(const log::Record record, log::read_one(store_.log, middle));
    if (record.time_ms < time_ms) {
      first = middle.next();
    } else {
      end = middle;
    }
  }
  if (first <= unread_) {
    StoredNonces nonces;
    BRAID_TRY(store_.log.read(
        first, unread_, [&](const log::Record& record) { return collect_nonce(record, nonces); }));
    for (const auto& entry : nonces) last_expiry_ms_ = std::max(last_expiry_ms_, entry.second);
    stored_.merge(nonces);
    unread_ = Position{first.value - 1};
  }
  unread_ms_max_ = time_ms - 1;
  return Unit{};
}

void NonceLedger::attach(const RequestNonce& nonce, commit::MutationBatch& batch) {
  batch.context.request_id +=
      fmt::format("{}{}{}{}", kNonceMark, base::hex(nonce.digest), kExpiryMark, nonce.expires_ms);
  const Position log_end = store_.log.tail().last;
  const env::Lock lock(mutex_);
  if (attached_.size() >= kOpenRequestsMax) attached_.clear();
  attached_[nonce.digest].push_back({batch.batch_id, log_end});
}

Result<bool> NonceLedger::finish(const RequestNonce& nonce, const manifest::Root& root) {
  std::vector<Attached> batches;
  {
    const env::Lock lock(mutex_);
    if (auto entry = attached_.extract(nonce.digest)) batches = std::move(entry.mapped());
  }
  for (const Attached& batch : batches) {
    BRAID_ASSIGN(const auto value, root.view().get(commit::idempotency_state_key(batch.batch_id)));
    if (!value) continue;
    BRAID_ASSIGN(const Position position, state::decode_position_value(*value));
    if (position > batch.log_end) return true;
  }
  return false;
}

Status Writer::store_nonce(const std::shared_ptr<const Caller>& caller) const {
  if (caller == nullptr || !caller->nonce) return Unit{};
  Status appended = Unit{};
  for (int attempt = 0;; ++attempt) {
    BRAID_ASSIGN(const auto present, root());
    BRAID_ASSIGN(const bool is_stored, nonces_.finish(*caller->nonce, *present));
    if (is_stored) return Unit{};
    const bool may_succeed = appended || appended.error().code() == ErrorCode::stale_fence ||
                             appended.error().code() == ErrorCode::read_set_changed;
    if (!may_succeed || attempt == kNonceAttemptsMax) return appended;
    BRAID_TRY(check_writable());
    WriteOptions who;
    who.actor = caller->actor;
    who.caller = caller;
    appended = Gateway(Method::apply, *this, parts_.sequencer, nullptr).append_marker("nonce", who);
  }
}

}  // namespace braid::write
