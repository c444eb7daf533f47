// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/promise.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace braid::commit {
namespace {

class RepeatedRandom final : public env::Random {
 public:
  explicit RepeatedRandom(const base::Digest& seed) : state_(seed) {}

  void fill(void* out, std::size_t size) override {
    for (std::size_t done = 0; done < size; done += state_.size()) {
      state_ = base::sha256({base::as_view(state_)});
      const base::Digest block = base::sha256({"output", base::as_view(state_)});
      std::memcpy(static_cast<char*>(out) + done, block.data(),
                  std::min(block.size(), size - done));
    }
  }

 private:
  base::Digest state_;
};

}  // namespace

std::uint64_t IdCounters::Counter::next(std::uint64_t last) const {
  return std::max(last, reserved.empty() ? 0 : *reserved.rbegin()) + 1;
}

std::uint64_t IdCounters::reserve(const std::string& counter, std::uint64_t last) {
  const env::Lock lock(mutex_);
  Counter& found = counters_[counter];
  return *found.reserved.insert(found.next(std::max(last, found.taken))).first;
}

void IdCounters::release(const std::string& counter, std::uint64_t id) {
  const env::Lock lock(mutex_);
  if (const auto found = counters_.find(counter); found != counters_.end())
    found->second.reserved.erase(id);
}

std::uint64_t IdCounters::take(const std::string& counter, std::uint64_t last,
                               std::uint64_t reserved) {
  const env::Lock lock(mutex_);
  Counter& found = counters_[counter];
  const std::uint64_t id = reserved != 0 ? reserved : found.next(last);
  found.taken = std::max(found.taken, id);
  return id;
}

void Expectation::propose(const Value::Object& facts) {
  for (std::size_t i = 0; i < facts.names.size(); ++i) proposed_[facts.names[i]] = facts.values[i];
}

void Expectation::accept(std::string_view statement) {
  for (const auto& [name, value] : expected_) {
    const auto now = proposed_.find(name);
    if (now != proposed_.end() && now->second != value &&
        statement.find(name) == std::string_view::npos)
      ignored_.insert(name);
  }
  expected_ = std::exchange(proposed_, {});
}

bool Expectation::holds(const Value::Object& facts) const {
  for (std::size_t i = 0; i < facts.names.size(); ++i) {
    const auto found = expected_.find(facts.names[i]);
    if (found != expected_.end() && found->second != facts.values[i] &&
        !ignored_.contains(found->first))
      return false;
  }
  return true;
}

Promise::Promise(std::shared_ptr<IdCounters> counters, env::Random& random)
    : counters_(std::move(counters)) {
  random.fill(seed_.data(), seed_.size());
}

Promise::~Promise() {
  if (id_ != 0 && counters_ != nullptr) counters_->release(counter_, id_);
}

Result<Decision> Promise::decide(const DomainHandler& handler, const DomainRequest& request,
                                 const DecideContext& context, bool is_rehearsal) {
  is_broken_ = false;
  RepeatedRandom random(seed_);
  BRAID_ASSIGN(Decision decision,
               handler.decide(request, {context.view, context.time_ms, random, context.blobs,
                                        context.receipt, context.times, context.facts,
                                        is_rehearsal ? nullptr : context.counters, this}));
  has_effect_ = decision.effect.has_value();
  if (is_rehearsal) result_.propose(decision.result);
  is_broken_ = !is_rehearsal && !result_.holds(decision.result);
  if (!is_broken_) return decision;
  return Error(ErrorCode::read_set_changed,
               "a concurrent commit changed the result of a procedure; retry the transaction")
      .with("member", request.domain);
}

std::int64_t Promise::start_ms(std::int64_t now_ms) {
  // The group of the commit may have opened just before the call. A larger difference means that
  // the clock has been set back.
  constexpr std::int64_t kAheadMsMax = 10'000;
  if (!start_ms_ || *start_ms_ > now_ms + kAheadMsMax) start_ms_ = now_ms;
  return *start_ms_;
}

std::uint64_t Promise::reserve(const std::string& counter, std::uint64_t last) {
  if (id_ == 0) {
    counter_ = counter;
    id_ = counters_ != nullptr ? counters_->reserve(counter, last) : last + 1;
  }
  return id_;
}

std::int64_t start_ms(const DecideContext& context, std::int64_t now_ms) {
  return context.promise != nullptr ? context.promise->start_ms(now_ms) : now_ms;
}

std::uint64_t next_id(const DecideContext& context, const std::string& counter,
                      std::uint64_t last) {
  const std::uint64_t reserved =
      context.promise != nullptr ? context.promise->reserve(counter, last) : 0;
  if (context.counters != nullptr) return context.counters->take(counter, last, reserved);
  return reserved != 0 ? reserved : last + 1;
}

}  // namespace braid::commit
