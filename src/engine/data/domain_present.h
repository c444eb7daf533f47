// SPDX-License-Identifier: Apache-2.0
// Lets a reader judge the leases of a domain as the sequencer would.
// Threads: one.
#pragma once

#include <string_view>

#include "storage/manifest/root.h"
#include "txn/commit/domain.h"
#include "txn/commit/record_time.h"

namespace braid::engine {

class DomainPresent {
 public:
  /// Take `times` before the root, so that a concurrent renewal is not mistaken for an expiry.
  DomainPresent(const commit::RecordTimes& times, const manifest::Root& root,
                std::string_view domain, env::Random& random)
      : times_(times),
        view_(root.view(), domain, root.position),
        context_{
            .view = view_, .time_ms = times_.current().now_ms, .random = random, .times = &times_} {
  }
  DomainPresent(const DomainPresent&) = delete;
  DomainPresent& operator=(const DomainPresent&) = delete;
  ~DomainPresent() = default;

  const commit::DecideContext& context() const { return context_; }

 private:
  commit::RecordTimes times_;
  commit::DomainView view_;
  commit::DecideContext context_;
};

}  // namespace braid::engine
