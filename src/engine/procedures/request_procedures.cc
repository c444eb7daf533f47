// SPDX-License-Identifier: Apache-2.0
// braid.request.*
#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "braid/review.h"
#include "engine/operations/changes.h"
#include "engine/operations/review_reports.h"
#include "engine/procedures/procedures.h"
#include "engine/statements/branch_statement.h"
#include "txn/write/rehearsal.h"

namespace braid::engine {
namespace request_procedures {
namespace {

using datum::Datum;
using datum::Type;
using Columns = ProcedureColumns;

Result<std::uint64_t> number_of(const Datum& given, std::string_view name = "number") {
  if (given.is(Type::integer) && given.bits() >= 0) return static_cast<std::uint64_t>(given.bits());
  return apoc::invalid_argument(
      fmt::format("the argument `{}` must be an Integer of 0 or more", name));
}

/// Null stands for the empty text.
Result<std::string> text_of(const Datum& given, std::string_view name) {
  if (given.is_null()) return std::string();
  if (given.is(Type::string)) return std::string(given.text());
  return apoc::invalid_argument(fmt::format("`{}` must be a String", name));
}

Result<std::string> text_option(const Datum& settings, std::string_view name) {
  BRAID_ASSIGN(const Datum given, apoc::option(settings, name));
  return text_of(given, name);
}

Value count_cell(std::uint64_t count) { return static_cast<std::int64_t>(count); }
Value actor_cell(const review::Signature& by) { return by.actor.value_or(by.principal); }
Value verdict_cell(review::Verdict verdict) {
  return verdict == review::Verdict() ? Value() : Value(std::string(name_of(verdict)));
}

Columns request_columns() {
  return {{"number", Type::integer},      {"title", Type::string},
          {"description", Type::string},  {"state", Type::string},
          {"source", Type::string},       {"target", Type::string},
          {"author", Type::string},       {"opened"},
          {"sourceCommit", Type::string}, {"base", Type::string},
          {"mergeCommit", Type::string},  {"approvalsRequired", Type::integer},
          {"reviews", Type::list}};
}

/// These and page_columns() have the values of the command's members of the same names.
Columns assessment_columns() {
  return {{"approvals", Type::integer}, {"rejections", Type::integer}, {"size", Type::integer},
          {"conflicts", Type::integer}, {"checks", Type::string},      {"ready", Type::boolean}};
}

Columns page_columns() {
  return {{"properties", Type::list},
          {"commits", Type::list},
          {"hasMoreCommits", Type::boolean},
          {"changesAvailable", Type::boolean},
          {"approvals", Type::integer},
          {"rejections", Type::integer},
          {"checks", Type::list},
          {"ended"},
          {"endedBy", Type::string}};
}

std::vector<Value> request_row(const review::Request& request) {
  Value::List reviews;
  for (const review::Review& each : request.reviews) {
    reviews.emplace_back(
        Value::Object{{"actor", "time", "verdict", "sourceCommit", "counts"},
                      {actor_cell(each.by), DateTime{each.by.time_ms}, verdict_cell(each.verdict),
                       commit_cell(each.commit), each.counts}});
  }
  return {count_cell(request.number),
          request.title,
          request.description,
          std::string(name_of(request.state)),
          request.source,
          request.target,
          actor_cell(request.opened),
          DateTime{request.opened.time_ms},
          commit_cell(request.commit),
          commit_cell(request.base),
          commit_cell(request.merge_commit),
          count_cell(request.approvals_required),
          std::move(reviews)};
}

runtime::Rows one_row(std::vector<Value> row) {
  runtime::Rows rows;
  rows.push_back(std::move(row));
  return rows;
}

Status yield_list(apoc::Routine& call, const StatementOrigin& origin) {
  BRAID_ASSIGN(const std::string state, text_of(call[0], "state"));
  review::ListOptions options;
  if (state == "all") {
    options.state.reset();
  } else if (!call[0].is_null()) {
    const auto* const found = std::ranges::find(review::kStateNames, state);
    if (found == std::end(review::kStateNames))
      return apoc::invalid_argument("`state` must be 'open', 'merged', 'closed' or 'all'");
    options.state = static_cast<review::State>(found - std::begin(review::kStateNames));
  }
  BRAID_ASSIGN(const auto requests, review::list(origin.graph, options));
  BRAID_ASSIGN(const QueryResult assessed, ops::request_rows(origin.graph, requests));
  for (std::size_t i = 0; i < requests.size(); ++i) {
    std::vector<Value> row = request_row(requests[i]);
    const Value::Object report{assessed.columns, assessed.rows[i]};
    for (const auto& column : assessment_columns()) row.push_back(report_cell(report, column.name));
    BRAID_TRY(emit_values(call, one_row(std::move(row))));
  }
  return Unit{};
}

Status emit_page(apoc::Routine& call, std::vector<Value> row, const ops::RequestPage& page) {
  const Value::Object report = ops::request_object(page);
  for (const auto& column : page_columns())
    row.push_back(report_cell(report, base::snake_case(column.name)));
  return emit_values(call, one_row(std::move(row)));
}

Status yield_request(apoc::Routine& call, const StatementOrigin& origin) {
  BRAID_ASSIGN(const std::uint64_t number, number_of(call[0]));
  BRAID_ASSIGN(const review::Request request, review::get(origin.graph, number));
  std::vector<Value> row = request_row(request);
  ops::RequestPage page;
  page.request = request;
  const bool is_open = request.state == review::State::kOpen;
  const Result<review::Changes> changes =
      is_open || request.ended ? review::changes(origin.graph, request)
                               : Error(ErrorCode::history_reclaimed, "a branch was deleted");
  if (!changes) {
    // The commits of a deleted source may belong to no branch that the caller can read.
    const ErrorCode code = changes.error().code();
    if (code != ErrorCode::history_reclaimed && (is_open || code != ErrorCode::denied))
      return changes.error();
    row.resize(row.size() + 3);
    return emit_page(call, std::move(row), page);
  }
  Value::List dropped;
  for (const review::DroppedData& each : changes->dropped) {
    dropped.emplace_back(
        Value::Object{{"type", "property", "rows"},
                      {each.type, text_cell(each.property), count_cell(each.rows)}});
  }
  row.push_back(changes_cell({.changes = changes->totals}));
  row.push_back(schema_cell(changes->schema));
  row.emplace_back(std::move(dropped));
  page.changes = *changes;
  return emit_page(call, std::move(row), page);
}

Status yield_comments(apoc::Routine& call, const StatementOrigin& origin) {
  BRAID_ASSIGN(const std::uint64_t number, number_of(call[0]));
  BRAID_ASSIGN(const auto comments, review::comments(origin.graph, number));
  for (const review::Comment& each : comments) {
    Value row;
    if (each.row)
      row =
          Value::Object{{"type", "id", "edge"}, {each.row->type, each.row->id, each.row->is_edge}};
    BRAID_TRY(
        emit_values(call, one_row({count_cell(each.id), actor_cell(each.by),
                                   DateTime{each.by.time_ms}, commit_cell(each.commit),
                                   verdict_cell(each.verdict), each.text, row, each.is_deleted})));
  }
  return Unit{};
}

Value check_cell(const review::CheckResult& check) {
  Value::List rows;
  for (const std::vector<Value>& row : check.found.rows)
    rows.emplace_back(Value::Object{check.found.columns, row});
  return Value::Object{{"name", "passed", "rows", "hasMoreRows", "error", "warnings"},
                       {check.name, check.passed(), std::move(rows), check.has_more_rows,
                        check.error ? Value(check.error->message()) : Value(),
                        Value::List(check.found.warnings.begin(), check.found.warnings.end())}};
}

Status yield_readiness(apoc::Routine& call, const StatementOrigin& origin) {
  BRAID_ASSIGN(const std::uint64_t number, number_of(call[0]));
  BRAID_ASSIGN(const review::Readiness found, review::check(origin.graph, number, {}));
  Value::List blockers;
  for (const review::Blocker& each : found.blockers)
    blockers.emplace_back(
        Value::Object{{"reason", "message", "remedy"}, {each.reason, each.message, each.remedy}});
  Value::List checks;
  for (const review::CheckResult& each : found.checks) checks.push_back(check_cell(each));
  return emit_values(
      call,
      with_report({found.blockers.empty(), commit_cell(found.plan.source), std::move(blockers),
                   conflicts_cell(found.plan, false), std::move(checks), changes_cell(found.plan),
                   schema_cell(found.plan.schema), commit_cell(found.plan.base)},
                  found.plan));
}

Status yield_protections(apoc::Routine& call, const StatementOrigin& origin) {
  BRAID_ASSIGN(const auto protections, review::protections(origin.graph));
  for (const review::Protection& each : protections) {
    Value::List checks;
    for (const review::Check& check : each.checks)
      checks.emplace_back(Value::Object{{"name", "query"}, {check.name, text_cell(check.query)}});
    BRAID_TRY(emit_values(call, one_row({each.branch, count_cell(each.approvals), std::move(checks),
                                         each.needs_independent})));
  }
  return Unit{};
}

using Write = std::function<Result<review::ReviewReceipt>(Graph&, const WriteOptions&)>;

/// Yields `number`, and with `has_comment` also `comment`.
BoundCommand review_command(bool has_comment, Write write) {
  return {[has_comment, apply = std::move(write)](
              Graph& graph, const MutateOptions& how) -> Result<StatementResult> {
    if (how.if_commit || how.if_version || how.fence) {
      return Error(ErrorCode::bad_request,
                   "this procedure changes no branch, so it takes no expected commit, version or "
                   "fence; leave it out");
    }
    BRAID_ASSIGN(const review::ReviewReceipt done, apply(graph, how));
    std::vector<Value> row(has_comment ? 2 : 1);
    row.front() = count_cell(done.number);
    if (has_comment && done.comment != 0) row.back() = count_cell(done.comment);
    return StatementResult{done.receipt, {{}, one_row(std::move(row))}};
  }};
}

Result<BoundCommand> bind_open(apoc::Routine& call, const StatementOrigin& origin) {
  const bool omits_target = call[1].is(Type::map) && call[2].is_null();
  const Datum& settings = call[omits_target ? 1 : 2];
  const Datum& target = call[omits_target ? 2 : 1];
  review::Proposal proposal;
  BRAID_ASSIGN(proposal.source, revision_argument(call[0], "source", origin));
  if (!target.is_null()) {
    BRAID_ASSIGN(proposal.target, revision_argument(target, "target", origin));
  }
  BRAID_TRY(apoc::check_options(settings, {"title", "description"}));
  BRAID_ASSIGN(proposal.title, text_option(settings, "title"));
  BRAID_ASSIGN(proposal.description, text_option(settings, "description"));
  return review_command(false, [proposal](Graph& graph, const WriteOptions& how) {
    Result<review::ReviewReceipt> opened = review::open(graph, proposal, how);
    const std::string* const field = opened ? nullptr : opened.error().detail("field");
    if (field == nullptr || *field != "title" || !proposal.title.empty()) return opened;
    return Result<review::ReviewReceipt>(
        opened.error().with("remedy", "pass {title: '...'} as the last argument"));
  });
}

Result<BoundCommand> bind_comment(apoc::Routine& call, const StatementOrigin& /*origin*/) {
  BRAID_ASSIGN(const std::uint64_t number, number_of(call[0]));
  BRAID_ASSIGN(const std::string text, text_of(call[1], "text"));
  std::optional<RowName> row;
  if (!call[2].is_null()) {
    BRAID_TRY(apoc::check_options(call[2], {"type", "id", "edge"}));
    RowName& name = row.emplace();
    BRAID_ASSIGN(name.type, text_option(call[2], "type"));
    BRAID_ASSIGN(name.id, text_option(call[2], "id"));
    BRAID_ASSIGN(name.is_edge, apoc::flag(call[2], "edge", false));
  }
  return review_command(true, [number, text, row](Graph& graph, const WriteOptions& how) {
    return review::comment(graph, number, text, row, how);
  });
}

Result<BoundCommand> bind_delete_comment(apoc::Routine& call, const StatementOrigin& /*origin*/) {
  BRAID_ASSIGN(const std::uint64_t number, number_of(call[0]));
  BRAID_ASSIGN(const std::uint64_t id, number_of(call[1], "comment"));
  return review_command(false, [number, id](Graph& graph, const WriteOptions& how) {
    Result<review::ReviewReceipt> done = review::delete_comment(graph, number, id, how);
    if (!done && done.error().code() == ErrorCode::denied) {
      done = Error(ErrorCode::denied, "a statement can delete only the caller's own comments")
                 .with("remedy", "ask an administrator to delete it with the command line");
    }
    return done;
  });
}

template <review::Verdict kVerdict>
Result<BoundCommand> bind_verdict(apoc::Routine& call, const StatementOrigin& /*origin*/) {
  BRAID_ASSIGN(const std::uint64_t number, number_of(call[0]));
  BRAID_ASSIGN(const CommitId head, commit_id_argument(call[1], "sourceCommit"));
  BRAID_ASSIGN(const std::string text, text_of(call[2], "text"));
  const auto base = std::make_shared<std::optional<CommitId>>();
  if (kVerdict == review::Verdict::kApprove && !call[3].is_null()) {
    BRAID_ASSIGN(*base, commit_id_argument(call[3], "base"));
  }
  return review_command(true, [number, head, text, base](Graph& graph, const WriteOptions& how) {
    // An approval covers the changes since the merge base at the call.
    if (kVerdict == review::Verdict::kApprove && !*base && write::is_rehearsed(how)) {
      if (const auto request = review::get(graph, number)) *base = request->base;
    }
    return review::give_verdict(graph, number, kVerdict, head, text, how, *base);
  });
}

Result<BoundCommand> bind_close(apoc::Routine& call, const StatementOrigin& /*origin*/) {
  BRAID_ASSIGN(const std::uint64_t number, number_of(call[0]));
  return review_command(false, [number](Graph& graph, const WriteOptions& how) {
    return review::close(graph, number, how);
  });
}

Result<BoundCommand> bind_merge(apoc::Routine& call, const StatementOrigin& /*origin*/) {
  BRAID_ASSIGN(const std::uint64_t number, number_of(call[0]));
  BRAID_ASSIGN(const CommitId head, commit_id_argument(call[1], "sourceCommit"));
  BRAID_TRY(apoc::check_options(call[2], {"deleteSource"}));
  BRAID_ASSIGN(const bool deletes_source, apoc::flag(call[2], "deleteSource", false));
  BoundCommand out;
  out.run = [number, head, deletes_source](Graph& graph,
                                           const MutateOptions& how) -> Result<StatementResult> {
    const WriteOptions& common = how;
    BRAID_ASSIGN(
        const MergeResult merged,
        review::merge(graph, number, head, {common, MergeStrategy::kFail, deletes_source}));
    BRAID_TRY(check_no_conflicts(merged,
                                 "list them with braid.request.check(); then update the request"));
    const Receipt receipt = merged.receipt.value_or(Receipt());
    runtime::Rows rows = with_report(
        {count_cell(number), commit_cell(receipt.commit), merge_outcome_name(merged.outcome),
         commit_cell(merged.source), commit_cell(merged.base), changes_cell(merged),
         schema_cell(merged.schema), merged.source_deleted},
        merged);
    return with_merge_warnings({receipt, {{}, std::move(rows)}}, merged);
  };
  return out;
}

apoc::Procedures readers() {
  const Columns number = {{"number", Type::integer}};
  Columns shown = request_columns();
  shown.insert(shown.end(),
               {{"changes", Type::list}, {"schema", Type::list}, {"dropped", Type::list}});
  std::ranges::copy(page_columns(), std::back_inserter(shown));
  Columns listed = request_columns();
  std::ranges::copy(assessment_columns(), std::back_inserter(listed));
  const Columns comment = {{"comment", Type::integer},
                           {"actor", Type::string},
                           {"time"},
                           {"sourceCommit", Type::string},
                           {"verdict", Type::string},
                           {"text", Type::string},
                           {"row", Type::map},
                           {"deleted", Type::boolean}};
  const Columns readiness = {{"ready", Type::boolean}, {"sourceCommit", Type::string},
                             {"blockers", Type::list}, {"conflicts", Type::list},
                             {"checks", Type::list},   {"changes", Type::list},
                             {"schema", Type::list},   {"base", Type::string}};
  const Columns protection = {{"branch", Type::string},
                              {"approvals", Type::integer},
                              {"checks", Type::list},
                              {"independent", Type::boolean}};
  return {define_reader({"braid.request.list", {{"state", Type::string}}, 0, listed}, yield_list),
          define_reader({"braid.request.show", number, 1, shown}, yield_request),
          define_reader({"braid.request.comments", number, 1, comment}, yield_comments),
          define_reader({"braid.request.check", number, 1, with_report_columns(readiness)},
                        yield_readiness),
          define_reader({"braid.branch.protections", {}, 0, protection}, yield_protections)};
}

std::vector<CommandProcedure> commands() {
  using enum review::Verdict;
  using Column = Columns::value_type;
  const Column number{"number", Type::integer};
  const Column head{"sourceCommit", Type::string};
  const Column text{"text", Type::string};
  const Column options{"options", Type::map};
  const Columns note = {number, {"comment", Type::integer}};
  const Columns merged = with_report_columns({number,
                                              {"commit", Type::string},
                                              {"outcome", Type::string},
                                              head,
                                              {"base", Type::string},
                                              {"changes", Type::list},
                                              {"schema", Type::list},
                                              {"sourceDeleted", Type::boolean}});
  return {{{"braid.request.open", {{"source", Type::string}, {"target"}, options}, 1, {number}},
           bind_open},
          {{"braid.request.comment", {number, text, {"row", Type::map}}, 2, note}, bind_comment},
          {{"braid.request.deleteComment", note, 2, {number}}, bind_delete_comment},
          {{"braid.request.approve", {number, head, text, {"base", Type::string}}, 2, note},
           bind_verdict<kApprove>},
          {{"braid.request.reject", {number, head, text}, 2, note}, bind_verdict<kReject>},
          {{"braid.request.withdraw", {number, head, text}, 2, note}, bind_verdict<kWithdraw>},
          {{"braid.request.merge", {number, head, options}, 2, merged}, bind_merge},
          {{"braid.request.close", {number}, 1, {number}}, bind_close}};
}

}  // namespace
}  // namespace request_procedures

ProcedureFamily request_family() {
  return {request_procedures::readers(), request_procedures::commands()};
}

}  // namespace braid::engine
