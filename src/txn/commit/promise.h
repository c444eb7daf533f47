// SPDX-License-Identifier: Apache-2.0
// A transaction returns the result of a domain operation before it commits. A Promise holds what
// that result depends on: the time, the random numbers and a reserved id. The commit decides the
// operation again with the same ones, and is refused if the result differs.
// Threads: any for IdCounters; otherwise one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "base/env/mutex.h"
#include "base/util/hash.h"
#include "txn/commit/domain.h"

namespace braid::commit {

/// Keeps the ids that open transactions have reserved apart from those that commits take. It is in
/// memory only, as those transactions are. `last` is the highest id that the caller sees stored.
class IdCounters {
 public:
  std::uint64_t reserve(const std::string& counter, std::uint64_t last);
  void release(const std::string& counter, std::uint64_t id);
  /// For the sequencer: `reserved`, or a new id if that is 0.
  std::uint64_t take(const std::string& counter, std::uint64_t last, std::uint64_t reserved);

 private:
  struct Counter {
    std::set<std::uint64_t> reserved;
    /// Its commit may not be visible yet.
    std::uint64_t taken = 0;

    std::uint64_t next(std::uint64_t last) const;
  };

  env::Mutex mutex_;
  std::map<std::string, Counter> counters_ BRAID_GUARDED_BY(mutex_);
};

/// Named values that a rehearsal has found, and that the commit must find again.
class Expectation {
 public:
  /// They take effect with accept().
  void propose(const Value::Object& facts);
  void withdraw() { proposed_.clear(); }
  /// Requires: the client's rows are the same under the proposed facts. One that has changed, and
  /// that `statement` does not name, is then hidden from the client and no longer compared.
  void accept(std::string_view statement);
  bool holds(const Value::Object& facts) const;

 private:
  std::map<std::string, Value> proposed_;
  std::map<std::string, Value> expected_;
  std::set<std::string> ignored_;
};

class Promise {
 public:
  /// Without `counters`, it reserves nothing.
  Promise(std::shared_ptr<IdCounters> counters, env::Random& random);
  Promise(const Promise&) = delete;
  Promise& operator=(const Promise&) = delete;
  ~Promise();

  /// Proposes the result if `is_rehearsal`. Otherwise `read_set_changed` if it is another one.
  Result<Decision> decide(const DomainHandler& handler, const DomainRequest& request,
                          const DecideContext& context, bool is_rehearsal);
  /// These two return the same at every call.
  std::int64_t start_ms(std::int64_t now_ms);
  std::uint64_t reserve(const std::string& counter, std::uint64_t last);

  Expectation& result() { return result_; }
  /// Of the latest decide().
  bool has_effect() const { return has_effect_; }
  bool is_broken() const { return is_broken_; }

 private:
  const std::shared_ptr<IdCounters> counters_;
  base::Digest seed_{};
  std::optional<std::int64_t> start_ms_;
  std::string counter_;
  std::uint64_t id_ = 0;
  Expectation result_;
  bool has_effect_ = false;
  bool is_broken_ = false;
};

/// One for each of the first operations of a transaction; null if its result was not promised.
using Promises = std::span<const std::shared_ptr<Promise>>;

// For DomainHandler::decide().

/// The time from which the leases and delays of a result count.
std::int64_t start_ms(const DecideContext& context, std::int64_t now_ms);
/// The id of the one thing that the operation creates. It is less than `last` if it was reserved
/// before other commits. `counter` is unique among all domains.
std::uint64_t next_id(const DecideContext& context, const std::string& counter, std::uint64_t last);

}  // namespace braid::commit
