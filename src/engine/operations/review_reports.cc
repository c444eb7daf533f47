// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/review_reports.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/value/fields.h"
#include "engine/operations/changes.h"
#include "engine/operations/reports.h"
#include "engine/operations/text/rows.h"
#include "engine/operations/text/text.h"

namespace braid::ops {
namespace {

using columnar::make_fields;

Value signer(const review::Signature& by) { return by.actor.value_or(by.principal); }

std::uint64_t counted(const review::Request& request, review::Verdict verdict) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      request.reviews, [&](const auto& each) { return each.counts && each.verdict == verdict; }));
}

Value::Object request_summary(const review::Request& request) {
  return make_fields({{"request", request.number},
                      {"state", std::string(name_of(request.state))},
                      {"title", request.title},
                      {"author", signer(request.opened)},
                      {"source", request.source},
                      {"target", request.target},
                      {"approvals", counted(request, review::Verdict::kApprove)},
                      {"approvals_required", request.approvals_required},
                      {"rejections", counted(request, review::Verdict::kReject)},
                      {"opened", DateTime{request.opened.time_ms}},
                      {"commit", commit_value(request.commit)}});
}

Value::Object queue_facts(const review::Request& request) {
  return make_fields({{"queue", text_or_null(std::string(name_of(request.queue)))},
                      {"queue_reason", text_or_null(request.queue_reason)},
                      {"allowed_by", text_or_null(request.allowed_by)}});
}

Value::List doubts_of(const RequestPage& page) {
  Value::List doubts;
  const auto add = [&](std::string_view text) {
    if (const std::size_t at = text.rfind(review::kDoubtPrefix); at != std::string_view::npos)
      doubts.emplace_back(std::string(text.substr(at + review::kDoubtPrefix.size())));
  };
  add(page.request.description);
  for (const review::Comment& each : page.comments) {
    if (each.by.principal == page.request.opened.principal) add(each.text);
  }
  return doubts;
}

Value comment_value(const review::Comment& comment) {
  Value row;
  if (comment.row) {
    row = make_fields(
        {{comment.row->is_edge ? "edge" : "type", comment.row->type}, {"id", comment.row->id}});
  }
  return make_fields({{"id", comment.id},
                      {"actor", signer(comment.by)},
                      {"time", DateTime{comment.by.time_ms}},
                      {"commit", commit_value(comment.commit)},
                      {"kind", std::string(name_of(comment.verdict))},
                      {"text", comment.text},
                      {"row", row},
                      {"deleted", comment.is_deleted}});
}

/// Each line is marked, so that a user's text cannot pass for a part of the report.
std::string quoted_lines(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    out += "  > " + printable(line) + "\n";
  }
  return out;
}

std::string proposed_changes_text(const review::Changes& changes) {
  std::string text = "\n";
  for (const review::DroppedData& each : changes.dropped) {
    text += fmt::format(
        "DATA LOSS: the schema change removes data of {}; rows: {}\n",
        printable(each.property.empty() ? each.type : each.type + "." + each.property), each.rows);
  }
  text += schema_changes_text(changes.schema);
  for (const TypeChange& total : changes.totals) {
    text +=
        fmt::format("{}: {} inserted, {} updated, {} deleted\n", printable(type_text(total.type)),
                    total.inserted, total.updated, total.deleted);
  }
  for (const review::PropertyChange& each : changes.properties) {
    text += fmt::format("  {}: {} added, {} changed, {} cleared{}\n",
                        printable(type_text(each.type) + "." + each.property), each.added,
                        each.changed, each.cleared, each.cleared == 0 ? "" : " (DATA LOSS)");
  }
  if (changes.totals.empty()) text += "the source has written no rows\n";
  if (!changes.commits.empty()) text += "\n";
  for (const CommitInfo& each : changes.commits) {
    text += fmt::format("{} {}: {}\n", each.id.to_string(),
                        printable(each.actor.value_or(each.principal)),
                        printable(each.purpose.empty() ? each.surface : each.purpose));
  }
  return changes.has_more_commits ? text + "(earlier commits are not listed)\n" : text;
}

std::vector<MergeConflict> first_conflicts(const MergeResult& plan) {
  constexpr std::ptrdiff_t kListed = 1'000;
  return {plan.conflicts.begin(),
          plan.conflicts.begin() + std::min(kListed, std::ssize(plan.conflicts))};
}

const char* outcome_text(review::CheckOutcome outcome) {
  if (outcome == review::CheckOutcome::kNotRun) return "not run";
  return outcome == review::CheckOutcome::kPassed ? "passed" : "failed";
}

Value check_value(const review::CheckResult& result, bool keeps_types) {
  const QueryResult& found = result.found;
  Value::List rows;
  for (const auto& row : found.rows)
    rows.push_back(as_exported(Value::Object{found.columns, row}, keeps_types));
  return make_fields({{"name", result.name},
                      {"passed", result.passed()},
                      {"columns", Value::List(found.columns.begin(), found.columns.end())},
                      {"rows", rows},
                      {"has_more_rows", result.has_more_rows},
                      {"warnings", Value::List(found.warnings.begin(), found.warnings.end())},
                      {"error", result.error ? error_value(*result.error) : Value()}});
}

}  // namespace

QueryResult request_rows(const std::vector<review::Assessment>& requests) {
  QueryResult rows{request_summary({}).names, {}};
  rows.columns.insert(rows.columns.end(), {"size", "conflicts", "checks", "ready", "queue",
                                           "queue_reason", "allowed_by", "blockers", "needs_you"});
  const auto cell = [](const auto& part) { return part ? Value(*part) : Value(); };
  for (const review::Assessment& each : requests) {
    std::vector<Value>& row = rows.rows.emplace_back(request_summary(each.request).values);
    row.insert(row.end(),
               {cell(each.size), cell(each.conflicts),
                each.checks ? Value(outcome_text(*each.checks)) : Value(), cell(each.is_ready)});
    std::ranges::move(queue_facts(each.request).values, std::back_inserter(row));
    row.push_back(text_or_null(fmt::format("{}", fmt::join(each.blockers, " "))));
    row.push_back(cell(each.needs_caller));
  }
  return rows;
}

Value::Object request_object(const RequestPage& page) {
  const review::Request& request = page.request;
  Value::List reviews;
  for (const review::Review& each : request.reviews) {
    reviews.emplace_back(make_fields({{"actor", signer(each.by)},
                                      {"time", DateTime{each.by.time_ms}},
                                      {"verdict", std::string(name_of(each.verdict))},
                                      {"commit", each.commit.to_string()},
                                      {"counts", each.counts}}));
  }
  Value::List comments;
  for (const review::Comment& each : page.comments) comments.push_back(comment_value(each));
  Value::Object object = request_summary(request);
  append_fields(
      object,
      make_fields({{"base", commit_value(request.base)},
                   {"merge_commit", commit_value(request.merge_commit)},
                   {"ended", request.ended ? Value(DateTime{request.ended->time_ms}) : Value()},
                   {"ended_by", request.ended ? signer(*request.ended) : Value()},
                   {"description", request.description},
                   {"checks", Value::List(request.checks.begin(), request.checks.end())},
                   {"reviews", reviews},
                   {"comments", comments}}));
  append_fields(object, queue_facts(request));
  append_field(object, "doubts", doubts_of(page));
  append_field(object, "changes_available", page.changes.has_value());
  append_fields(object, review_changes_object(page.changes.value_or(review::Changes{})));
  return object;
}

std::string request_text(const RequestPage& page) {
  const review::Request& request = page.request;
  Value::Object head = request_summary(request);
  append_field(head, "base", commit_value(request.base));
  if (request.merge_commit) append_field(head, "merge_commit", commit_value(request.merge_commit));
  if (request.ended) append_field(head, "ended_by", signer(*request.ended));
  if (!request.checks.empty())
    append_field(head, "checks", fmt::format("{}", fmt::join(request.checks, ", ")));
  const Value::Object facts = queue_facts(request);
  for (std::size_t i = 0; i < facts.names.size(); ++i) {
    if (!facts.values[i].is_null()) append_field(head, facts.names[i], facts.values[i]);
  }
  std::string text = object_lines(head) + quoted_lines(request.description);
  text += page.changes ? proposed_changes_text(*page.changes)
                       : "\nthe changes are no longer available\n";
  if (!request.reviews.empty()) text += "\n";
  for (const review::Review& each : request.reviews) {
    text += fmt::format("{}{} {} by {}\n", each.counts ? "" : "lapsed: ", each.commit.to_string(),
                        each.verdict == review::Verdict::kApprove ? "approved" : "rejected",
                        cell_text(signer(each.by)));
  }
  for (const review::Comment& each : page.comments) {
    text += fmt::format("\n{}. {} by {} at {}", each.id, name_of(each.verdict),
                        cell_text(signer(each.by)), cell_text(DateTime{each.by.time_ms}));
    if (each.row) text += " on " + printable(type_text(each.row->type) + " " + each.row->id);
    text += each.is_deleted ? " (deleted)\n" : "\n" + quoted_lines(each.text);
  }
  return text;
}

Value::Object readiness_object(const review::Readiness& readiness, bool keeps_types) {
  Value::List blockers;
  for (const review::Blocker& each : readiness.blockers) {
    blockers.emplace_back(
        make_fields({{"reason", each.reason}, {"message", each.message}, {"remedy", each.remedy}}));
  }
  Value::List checks;
  for (const review::CheckResult& each : readiness.checks)
    checks.push_back(check_value(each, keeps_types));
  const MergeResult& plan = readiness.plan;
  Value::Object object =
      make_fields({{"ready", readiness.blockers.empty()},
                   {"commit", commit_value(plan.source)},
                   {"base", commit_value(plan.base)},
                   {"blockers", blockers},
                   {"checks", checks},
                   {"changes", changes_value(plan.changes)},
                   {"schema", schema_changes_value(plan.schema)},
                   {"conflict_count", std::uint64_t{plan.conflicts.size()}},
                   {"conflicts", conflicts_value(first_conflicts(plan), keeps_types)}});
  append_combined(object, plan, keeps_types);
  return object;
}

Result<std::string> readiness_text(const review::Readiness& readiness, Vectors shown) {
  const MergeResult& plan = readiness.plan;
  Value::Object head = make_fields({{"ready", readiness.blockers.empty()}});
  if (plan.source) append_field(head, "commit", commit_value(plan.source));
  if (!plan.changes.empty()) append_field(head, "changes", changes_text(plan.changes));
  if (!plan.conflicts.empty())
    append_field(head, "conflicts", std::uint64_t{plan.conflicts.size()});
  std::string text = object_lines(head) + schema_changes_text(plan.schema) + combined_text(plan) +
                     conflicts_text(first_conflicts(plan), shown);
  const auto append = [&](std::string_view piece) -> Status {
    text += piece;
    return Unit{};
  };
  for (const review::CheckResult& each : readiness.checks) {
    text += fmt::format("check {}: {}\n", printable(each.name), outcome_text(each.outcome()));
    for (const Warning& warning : each.found.warnings)
      text += "warning: " + printable(warning) + "\n";
    QueryResult found = each.found;
    for (std::vector<Value>& row : found.rows) {
      if (shown == Vectors::kSize) std::ranges::transform(row, row.begin(), with_vector_sizes);
    }
    if (!found.rows.empty()) BRAID_TRY(write_rows(append, found, {}));
    if (each.has_more_rows) text += "(more rows are not listed)\n";
  }
  for (const review::Blocker& each : readiness.blockers)
    text += fmt::format("blocked: {}; {}\n", printable(each.message), each.remedy);
  return text;
}

Value::Object review_receipt_object(Call& call, Value::Object fields, const Receipt& receipt) {
  Receipt reported;
  reported.position = receipt.position;
  reported.key = receipt.key;
  reported.key_valid_until_ms = receipt.key_valid_until_ms;
  reported.replayed = receipt.replayed;
  call.set_receipt(std::move(reported));
  append_fields(fields, make_fields({{"position", receipt.position.value},
                                     {"key", receipt.key},
                                     {"replayed", receipt.replayed}}));
  return fields;
}

}  // namespace braid::ops
