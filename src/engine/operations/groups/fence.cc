// SPDX-License-Identifier: Apache-2.0
// Operations: fence list, clear, log.
#include "braid/fence.h"

#include <fmt/format.h>

#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "formats/json/json.h"

namespace braid::ops::fence_group {
namespace {

constexpr Field kFencedBranch{
    .name = "branch", .placeholder = "BRANCH", .help = "The branch that has the fence"};
constexpr Field kFencedDomain{
    .name = "domain", .placeholder = "NAME", .help = "The domain of <scope>, such as kv"_refs};
constexpr Field kFencedScope{.name = "scope",
                             .placeholder = "NAME",
                             .help = "The scope that has the fence, such as a namespace"};

std::string fence_word(const Fence& fence) {
  return fmt::format("{}:{}", fence.epoch, fence.token);
}

Status run_list(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const std::vector<FenceInfo> fences, list_fences(graph));
  QueryResult rows{{"branch", "domain", "scope", "fence"}, {}};
  for (const auto& [target, fence] : fences) {
    rows.rows.push_back({text_or_null(target.branch), text_or_null(target.domain),
                         text_or_null(target.scope), fence_word(fence)});
  }
  return call.reply_rows(rows);
}

base::MarkedText check_clear(const Arguments& arguments) {
  const bool has_domain = arguments.has(kFencedDomain);
  if (arguments.has(kFencedBranch) != has_domain && arguments.has(kFencedScope) == has_domain)
    return {};
  return "give either <branch>, or <domain> and <scope>"_refs;
}

Status run_clear(Call& call) {
  const Arguments& arguments = call.arguments();
  const FenceTarget target{arguments.text(kFencedBranch), arguments.text(kFencedDomain),
                           arguments.text(kFencedScope)};
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const FenceReceipt done, clear_fence(graph, target, write_options_of(arguments)));
    return call.reply_committed(json::object({{"branch", text_or_null(target.branch)},
                                              {"domain", text_or_null(target.domain)},
                                              {"scope", text_or_null(target.scope)},
                                              {"fence", fence_word(done.fence)},
                                              {"commit", commit_value(done.receipt.commit)},
                                              {"position", done.receipt.position.value},
                                              {"key", done.receipt.key},
                                              {"replayed", done.receipt.replayed}}));
  });
}

Status run_log(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const std::vector<ClearedFence> cleared, cleared_fences(graph));
  QueryResult rows{
      {"cleared", "actor", "purpose", "branch", "domain", "scope", "fence", "position"}, {}};
  for (const ClearedFence& one : cleared) {
    rows.rows.push_back({DateTime{one.cleared_ms}, one.actor, text_or_null(one.purpose),
                         text_or_null(one.target.branch), text_or_null(one.target.domain),
                         text_or_null(one.target.scope), fence_word(one.fence),
                         one.position.value});
  }
  return call.reply_rows(rows);
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back({.name = "fence",
                   .summary = "List and clear fences",
                   .examples = {"braid fence list shop.braid"},
                   .not_in = kForOperators});
  table.push_back({.name = "fence list",
                   .summary = "List the branches and scopes that have a fence",
                   .examples = {"braid fence list shop.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = {{kAdmin, kRead}},
                   .run = run_list});
  table.push_back(
      {.name = "fence clear",
       .summary = "Remove the fence of a branch or scope",
       .examples = {"braid fence clear shop.braid --branch main --purpose mistake",
                    "braid fence clear shop.braid --domain kv --scope default"},
       .fields = fields(kGraph, kFencedBranch, kFencedDomain, kFencedScope, kWriteFields),
       .access = {{kAdmin, kRead}, {"clear_fence"}},
       .check = check_clear,
       .run = run_clear});
  table.push_back({.name = "fence log",
                   .summary = "List the fences that were cleared, by whom and why",
                   .examples = {"braid fence log shop.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = {{kAdmin, kRead}},
                   .run = run_log});
}

}  // namespace braid::ops::fence_group
