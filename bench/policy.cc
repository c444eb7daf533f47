// SPDX-License-Identifier: Apache-2.0
#include "policy.h"

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "server/policy/cedar_engine.h"
#include "server/policy/policy.h"
#include "server/policy/translation.h"
#include "statistics.h"

namespace braid::bench {
namespace {

using Decide = std::function<Result<bool>(const identity::Identity&, const std::string& branch)>;

/// Rule N lets the team N change the branches below its name. With `is_for_all`, every rule names
/// every actor, so that none can be skipped.
std::string policy_text(std::uint64_t rules, bool is_for_all) {
  std::string groups;
  std::string list;
  for (std::uint64_t i = 0; i < rules; ++i) {
    groups += fmt::format("  team{}: []\n", i);
    list += fmt::format(
        "  - {{id: r{0}, allow: {{actors: {1}, actions: [read, change], branches: "
        "[team{0}/*]}}}}\n",
        i, is_for_all ? R"("*")" : fmt::format("{{group: team{}}}", i));
  }
  return "version: 1\ngroups:\n" + groups + "rules:\n" + list;
}

/// No two requests are equal, and every second one is denied.
Status time_decisions(std::string_view name, std::uint64_t rules, std::uint64_t count,
                      const Decide& decide) {
  std::vector<double> times_ms;
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::string team = fmt::format("team{}", i * 37 % rules);
    const identity::Identity who{.actor = fmt::format("actor{}", i), .groups = {team}};
    const std::string branch = fmt::format("{}/{}", i % 2 == 0 ? team : "other", i);
    const auto start = std::chrono::steady_clock::now();
    BRAID_ASSIGN(const bool is_allowed, decide(who, branch));
    times_ms.push_back(
        std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - start)
            .count());
    if (is_allowed != (i % 2 == 0)) return Error(ErrorCode::internal, "a decision is wrong");
  }
  fmt::print("{:<48} median {:8.3f} ms   p99 {:8.3f} ms\n", name, spread_of(times_ms).median,
             quantile_of(times_ms, 0.99));
  return Unit{};
}

Decide by_policy(const policy::Policy& rules) {
  return [&rules](const identity::Identity& who, const std::string& branch) -> Result<bool> {
    const Status answer = rules.check(who, "shop", {Action::kChange, branch});
    if (answer || answer.error().code() == ErrorCode::denied) return answer.ok();
    return answer.error();
  };
}

}  // namespace

Status bench_policy(std::uint64_t rules) {
  using policy::Policy;
  BRAID_ASSIGN(const auto by_team, Policy::parse(policy_text(rules, false), "teams.yaml"));
  BRAID_ASSIGN(const auto for_all, Policy::parse(policy_text(rules, true), "all.yaml"));
  const std::string cedar = by_team->cedar();
  BRAID_ASSIGN(const auto written, Policy::parse(cedar, "teams.cedar"));
  fmt::print("one uncached decision among {} rules (target for rules: 1 ms)\n", rules);
  BRAID_TRY(time_decisions("rules, one for each group", rules, 2000, by_policy(*by_team)));
  BRAID_TRY(time_decisions("rules, all for every actor", rules, 2000, by_policy(*for_all)));
  BRAID_TRY(
      time_decisions("hand-written Cedar, one for each group", rules, 200, by_policy(*written)));
  policy::CedarEngine engine;
  BRAID_TRY(engine.prepare(cedar));
  const auto by_engine = [&](const identity::Identity& who,
                             const std::string& branch) -> Result<bool> {
    BRAID_ASSIGN(auto request,
                 policy::cedar_request(by_team->file(), who, {"change", "shop", branch}));
    BRAID_ASSIGN(const policy::CedarAnswer answer, engine.decide(cedar, std::move(request)));
    return answer.is_allowed;
  };
  return time_decisions("baseline: Cedar on all rules", rules, 20, by_engine);
}

}  // namespace braid::bench
