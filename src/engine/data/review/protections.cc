// SPDX-License-Identifier: Apache-2.0
// The functions of review.h for protected branches.
#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "base/util/references.h"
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
  std::vector<Check> all = protection.checks;
  all.insert(all.end(), protection.conditions.begin(), protection.conditions.end());
  BRAID_TRY(check_limit("checks", all.size(), kChecksMax));
  for (const Check& each : protection.conditions) {
    if (each.name != kApprovals && (each.name == kAdditions) == each.query.empty()) continue;
    return Error(ErrorCode::bad_request, "a condition is additions, or a query with another name")
        .with("check", each.name)
        .with("remedy", "give it a query, and a name other than additions and approvals");
  }
  for (const Check& each : all) {
    BRAID_TRY(check_limit("query_bytes", each.query.size(), kTextBytesMax));
    const char* problem = nullptr;
    if (!manifest::check_branch_name(each.name)) {
      problem =
          "the name of a check must be 1 to 255 bytes of printable text, and not begin with -";
    } else if (std::ranges::count(all, each.name, &Check::name) > 1) {
      problem = "two checks have the same name";
    } else if (each.language != Language::kCypher && each.language != Language::kGq) {
      problem = "a check must be a Cypher or .gq query";
    }
    if (problem != nullptr) return Error(ErrorCode::bad_request, problem).with("check", each.name);
  }
  return Unit{};
}

Status check_dropped(const ProtectionChange& change, const Protection* before) {
  for (const std::string& name : change.dropped_checks) {
    const auto has_it = [&](const auto& lists) {
      return std::ranges::count(lists.checks, name, &Check::name) +
                 std::ranges::count(lists.conditions, name, &Check::name) >
             0;
    };
    if (has_it(change))
      return Error(ErrorCode::bad_request, "a check is both set and dropped").with("check", name);
    if (before == nullptr || !has_it(*before)) {
      return Error(ErrorCode::not_found, "the branch has no check with this name")
          .with("check", name)
          .with("remedy", "list the checks with \"<@branch protections>\""_refs);
    }
  }
  return Unit{};
}

/// The arguments by which a retry is recognized. Their digest is stored, so they must not change.
Result<Value::Object> arguments_as_given(const ProtectionChange& change) {
  const Protection given{change.branch, change.approvals.value_or(1), change.checks,
                         change.needs_independent.value_or(false), change.conditions};
  BRAID_TRY(check_form(given));
  Value::Object arguments = columnar::make_fields(
      {{"branch", change.branch}, {"protection", Blob{domain::encode_protection(given)}}});
  const bool allows_self_approval = !change.needs_independent.value_or(true);
  if (!allows_self_approval && change.dropped_checks.empty()) return arguments;
  columnar::append_field(arguments, "self_approval", allows_self_approval);
  columnar::append_field(arguments, "dropped",
                         Value::List(change.dropped_checks.begin(), change.dropped_checks.end()));
  return arguments;
}

/// The arguments of the domain: the whole protection, and the one that it must replace.
Result<Value::Object> arguments_to_commit(engine::GraphCore& core, const ProtectionChange& change) {
  BRAID_ASSIGN(const auto root, core.root());
  BRAID_ASSIGN(const auto* const branch, history::find_branch(*root, change.branch));
  BRAID_ASSIGN(const auto before,
               domain::read_protection(engine::review_entries(*root), branch->incarnation));
  BRAID_TRY(check_dropped(change, before ? &*before : nullptr));
  const Protection after = change.applied_to(before ? &*before : nullptr);
  BRAID_TRY(check_form(after));
  return columnar::make_fields(
      {{"branch", change.branch},
       {"protection", Blob{domain::encode_protection(after)}},
       {"replaced", Blob{before ? domain::encode_protection(*before) : std::string()}}});
}

/// `change` is null to remove the protection.
Result<Receipt> set_protection(Graph& graph, std::string_view branch,
                               const ProtectionChange* change, const WriteOptions& options) {
  const engine::Permit permit(graph);
  const auto work = [&](engine::GraphCore& core) -> Result<Receipt> {
    DomainRequest sent{kDomain, "unprotect", std::string(commit::kProtectionScope),
                       columnar::make_fields({{"branch", std::string(branch)}})};
    if (change != nullptr) {
      sent.operation = "protect";
      BRAID_ASSIGN(sent.arguments, arguments_as_given(*change));
    }
    return engine::commit_review(
        permit, core, sent, options, [&](Value::Object& arguments) -> Status {
          BRAID_ASSIGN(const Snapshot snapshot, graph.read(branch));
          if (change == nullptr) return Unit{};
          std::vector<Check> queries = change->checks;
          std::ranges::copy_if(change->conditions, std::back_inserter(queries),
                               [](const Check& each) { return each.name != kAdditions; });
          BRAID_TRY(engine::validate_checks(snapshot, queries));
          BRAID_ASSIGN(arguments, arguments_to_commit(core, *change));
          return Unit{};
        });
  };
  return engine::then_advance(
      graph, permit.run({need::on_target(Action::kAdmin, {}, {}, engine::kReviewMethod),
                         need::read(branch)},
                        work));
}

}  // namespace

Protection ProtectionChange::applied_to(const Protection* before) const {
  Protection after = before != nullptr ? *before : Protection{.needs_independent = true};
  after.branch = branch;
  after.approvals = approvals.value_or(after.approvals);
  after.needs_independent = needs_independent.value_or(after.needs_independent);
  for (const auto& [list, given] :
       {std::pair(&after.checks, &checks), std::pair(&after.conditions, &conditions)}) {
    std::erase_if(*list, [this](const Check& each) {
      return std::ranges::count(dropped_checks, each.name) > 0;
    });
    for (const Check& each : *given) {
      const auto same = std::ranges::find(*list, each.name, &Check::name);
      if (same == list->end()) {
        list->push_back(each);
      } else {
        *same = each;
      }
    }
  }
  return after;
}

Result<Receipt> protect(Graph& graph, const ProtectionChange& change, const WriteOptions& options) {
  return set_protection(graph, change.branch, &change, options);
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
      for (auto* const list : {&protection->checks, &protection->conditions}) {
        for (Check& each : *list) {
          if (store.rows != nullptr) each.query.clear();
        }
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
