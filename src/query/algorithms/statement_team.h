// SPDX-License-Identifier: Apache-2.0
// The threads that a statement may use for an algorithm while this object exists.
// Layer: algorithms. Threads: one.
#pragma once

#include "query/algorithms/team.h"
#include "query/runtime/parallel/thread_grant.h"

namespace braid::algorithms {

class StatementTeam {
 public:
  explicit StatementTeam(runtime::Context& context)
      : grant_(context, SIZE_MAX),
        team_(context.budget, grant_.count() == 0
                                  ? env::Crew()
                                  : env::Crew(*context.request.workers, grant_.count() + 1)) {}

  const Team& operator*() const { return team_; }

 private:
  runtime::ThreadGrant grant_;
  Team team_;
};

}  // namespace braid::algorithms
