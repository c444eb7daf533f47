// SPDX-License-Identifier: Apache-2.0
// Plans as trees and as text, for EXPLAIN and PROFILE.
// Layer: plan. Threads: pure functions.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "braid/query_types.h"
#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::algebra {

using PlanStep = QueryResult::PlanStep;
/// Adds what a run has measured. The estimate follows it in the text.
using Annotate = std::function<void(const Operator&, PlanStep&)>;

/// A restricted plan has no estimates, because they count hidden rows too.
std::vector<PlanStep> plan_steps(const Statement& statement, const schema::Schema& schema,
                                 bool is_restricted, const Annotate& annotate = {});
/// One line for each step, indented by its level of nesting.
std::vector<std::string> print(std::span<const PlanStep> steps, std::size_t level = 0);

}  // namespace braid::algebra
