// SPDX-License-Identifier: Apache-2.0
// Operations: branch protect, unprotect, protections.
#include <algorithm>

#include "base/value/fields.h"
#include "braid/review.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/review_reports.h"
#include "engine/operations/table.h"
#include "engine/statements/language.h"

namespace braid::ops::protection_group {
namespace {

using columnar::make_fields;

// A query without a name often contains "=" too, but only after a bracket.
std::string check_named_query(std::string_view value) {
  const std::size_t end = value.find_first_of("=({");
  if (end != 0 && end != std::string_view::npos && value[end] == '=') return {};
  return "expected NAME=QUERY, such as 'named=MATCH (n) WHERE n.name IS NULL RETURN n'";
}

std::string check_condition(std::string_view value) {
  return value == review::kAdditions || check_named_query(value).empty()
             ? ""
             : "expected additions, or NAME=QUERY";
}

constexpr Field kName = argument_field("name", "The branch name");
constexpr Field kApprovals =
    number_field("approvals", "N", "The approvals that a merge request needs; at first 1");
constexpr Field kSelfApproval{.name = "self_approval",
                              .type = FieldType::kFlag,
                              .help = "Count the approval of an actor who wrote to the source",
                              .excludes = "independent"};
constexpr Field kIndependent =
    flag_field("independent", "Stop counting such approvals; a new protection does not count them");
constexpr Field kCheck{
    .name = "check",
    .placeholder = "NAME=QUERY",
    .help = "Add or replace a query that must return no rows on the merged result; repeatable",
    .check = check_named_query,
    .repeats = true};
constexpr Field kMergeIf{
    .name = "merge_if",
    .placeholder = "CONDITION",
    .help = "Merge a request without approvals if it passes: additions, or NAME=QUERY; repeatable",
    .check = check_condition,
    .repeats = true};
constexpr Field kDropCheck{.name = "drop_check",
                           .placeholder = "NAME",
                           .help = "Remove a check or a condition; repeatable",
                           .repeats = true};

Value::List checks_value(const std::vector<review::Check>& checks) {
  Value::List list;
  for (const review::Check& each : checks)
    list.emplace_back(make_fields({{"name", each.name}, {"query", each.query}}));
  return list;
}

Value::Object protection_object(const review::Protection& protection) {
  return make_fields({{"branch", protection.branch},
                      {"approvals", protection.approvals},
                      {"checks", checks_value(protection.checks)},
                      {"independent", protection.needs_independent},
                      {"merge_if", checks_value(protection.conditions)}});
}

std::vector<review::Check> named_queries(const std::vector<std::string>& texts) {
  std::vector<review::Check> checks;
  for (const std::string& text : texts) {
    const std::size_t end = text.find('=');
    const std::string query = end == std::string::npos ? "" : text.substr(end + 1);
    checks.push_back(
        {text.substr(0, end), query, engine::detect_language(query, Language::kCypher)});
  }
  return checks;
}

Status run_protect(Call& call) {
  const Arguments& arguments = call.arguments();
  review::ProtectionChange change{.branch = arguments.text(kName),
                                  .approvals = arguments.number(kApprovals),
                                  .dropped_checks = arguments.texts(kDropCheck)};
  if (arguments.has(kIndependent) || arguments.has(kSelfApproval))
    change.needs_independent = arguments.has(kIndependent);
  change.checks = named_queries(arguments.texts(kCheck));
  change.conditions = named_queries(arguments.texts(kMergeIf));
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const auto earlier, review::protections(graph));
    const Result<Receipt> receipt = review::protect(graph, change, write_options_of(arguments));
    if (!receipt) {
      const std::string* const name = receipt.error().detail("check");
      for (const auto* const list : {&change.checks, &change.conditions}) {
        for (const review::Check& each : *list) {
          if (name != nullptr && each.name == *name) call.set_source({each.name, each.query});
        }
      }
      return receipt.error();
    }
    const auto before = std::ranges::find(earlier, change.branch, &review::Protection::branch);
    const review::Protection protection =
        change.applied_to(before == earlier.end() ? nullptr : &*before);
    return call.reply_committed(
        review_receipt_object(call, protection_object(protection), *receipt));
  });
}

Status run_unprotect(Call& call) {
  const std::string name = call.arguments().text(kName);
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const Receipt receipt,
                 review::unprotect(graph, name, write_options_of(call.arguments())));
    return call.reply_committed(review_receipt_object(
        call, make_fields({{"branch", name}, {"was_protected", receipt.commit.has_value()}}),
        receipt));
  });
}

Status run_list(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const auto found, review::protections(graph));
  QueryResult rows{protection_object({}).names, {}};
  for (const review::Protection& each : found) rows.rows.push_back(protection_object(each).values);
  return call.reply_rows(rows);
}

}  // namespace

void declare(Operations& table) {
  const Access administers{{Action::kAdmin, Action::kRead}, {"review"}};
  table.push_back(
      {.name = "branch protect",
       .summary = "Let a branch change only through merge requests, or change its protection",
       .examples =
           {"braid branch protect shop.braid main --approvals 2",
            "braid branch protect shop.braid main --merge-if additions",
            "braid branch protect shop.braid main --check 'loops=MATCH (n)-->(n) RETURN n'"},
       .fields = fields(kGraph, kName, kApprovals, kSelfApproval, kIndependent, kCheck, kDropCheck,
                        kMergeIf, kWriteFields),
       .access = administers,
       .run = run_protect,
       .not_in = {.mcp = kAdministration}});
  table.push_back({.name = "branch unprotect",
                   .summary = "Remove the protection of a branch",
                   .examples = {"braid branch unprotect shop.braid main"},
                   .fields = fields(kGraph, kName, kWriteFields),
                   .access = administers,
                   .run = run_unprotect,
                   .not_in = {.mcp = kAdministration}});
  table.push_back({.name = "branch protections",
                   .summary = "List the protected branches and their checks",
                   .examples = {"braid branch protections shop.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = reads_graph(),
                   .run = run_list,
                   .not_in = {.mcp = "Cypher has braid.branch.protections()"}});
}

}  // namespace braid::ops::protection_group
