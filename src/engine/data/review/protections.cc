// SPDX-License-Identifier: Apache-2.0
// The functions of review.h for protected branches.
#include <algorithm>
#include <string>
#include <utility>

#include "base/value/fields.h"
#include "engine/data/review/checks.h"
#include "engine/data/review/request_access.h"
#include "txn/commit/protection.h"
#include "txn/history/branches.h"
#include "txn/write/rehearsal.h"

namespace braid::review {
namespace {

Status check_limit(const std::string& resource, std::uint64_t actual, std::uint64_t limit) {
  if (actual <= limit) return Unit{};
  return Error(ErrorCode::resource_limit, "the protection exceeds a limit")
      .with("resource", resource)
      .with("limit", limit)
      .with("actual", actual);
}

Status check_form(const Protection& protection) {
  BRAID_TRY(check_limit("approvals", protection.approvals, kReviewersMax));
  BRAID_TRY(check_limit("checks", protection.checks.size(), kChecksMax));
  if (protection.needs_independent && protection.approvals == 0)
    return Error(ErrorCode::bad_request,
                 "an independent approval needs at least 1 required approval");
  for (const Check& each : protection.checks) {
    BRAID_TRY(check_limit("query_bytes", each.query.size(), kTextBytesMax));
    const char* problem = nullptr;
    if (!manifest::check_branch_name(each.name)) {
      problem =
          "the name of a check must be 1 to 255 bytes of printable text, and not begin with -";
    } else if (std::ranges::count(protection.checks, each.name, &Check::name) > 1) {
      problem = "two checks have the same name";
    } else if (each.language != Language::kCypher && each.language != Language::kGq) {
      problem = "a check must be a Cypher or .gq query";
    }
    if (problem != nullptr) return Error(ErrorCode::bad_request, problem).with("check", each.name);
  }
  return Unit{};
}

/// `protection` is null to remove it.
Result<Receipt> set_protection(Graph& graph, std::string_view branch, const Protection* protection,
                               const WriteOptions& options) {
  const engine::Permit permit(graph);
  const auto work = [&](engine::GraphCore& core) -> Result<Receipt> {
    DomainRequest sent{kDomain, "unprotect", std::string(commit::kProtectionScope),
                       columnar::make_fields({{"branch", std::string(branch)}})};
    if (protection != nullptr) {
      BRAID_TRY(check_form(*protection));
      sent.operation = "protect";
      sent.arguments.names.emplace_back("protection");
      sent.arguments.values.emplace_back(Blob{domain::encode_protection(*protection)});
    }
    return engine::commit_review(permit, core, sent, options, [&](Value::Object&) -> Status {
      BRAID_ASSIGN(const Snapshot snapshot, graph.read(branch));
      if (protection == nullptr) return Unit{};
      BRAID_TRY(engine::validate_checks(snapshot, protection->checks));
      if (!protection->needs_independent || write::is_rehearsed(*permit.options(options)))
        return Unit{};
      return core.upgrade_format(domain::kIndependentApprovalFormat);
    });
  };
  return permit.run(
      {need::on_target(Action::kAdmin, {}, {}, engine::kReviewMethod), need::read(branch)}, work);
}

}  // namespace

Result<Receipt> protect(Graph& graph, const Protection& protection, const WriteOptions& options) {
  return set_protection(graph, protection.branch, &protection, options);
}

Result<Receipt> unprotect(Graph& graph, std::string_view branch, const WriteOptions& options) {
  return set_protection(graph, branch, nullptr, options);
}

Result<std::vector<Protection>> protections(const Graph& graph) {
  const auto read = [&](const history::Store& store,
                        const auto& root) -> Result<std::vector<Protection>> {
    const commit::DomainView entries = engine::review_entries(*root);
    std::vector<Protection> found;
    for (const manifest::Branch* const branch : root->branches.list()) {
      BRAID_ASSIGN(auto protection, domain::read_protection(entries, branch->incarnation));
      if (!protection) continue;
      // A query may contain the values of hidden rows.
      for (Check& each : protection->checks) {
        if (store.rows != nullptr) each.query.clear();
      }
      found.push_back(*std::move(protection));
    }
    BRAID_TRY(engine::Permit(graph).filter(
        found, [](const Protection& each) { return need::read(each.branch); }));
    return found;
  };
  return engine::run_read(graph, {need::any_branch()}, read);
}

}  // namespace braid::review
