// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/branch_statement.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/util/references.h"
#include "base/util/warnings.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "query/lang/gq/parameters.h"
#include "query/lang/gq/syntax_parser.h"

namespace braid::engine {
namespace {

using gq::syntax::BranchStatement;

Result<BranchStatement> parse_branch_statement(std::string_view text,
                                               const Parameters& parameters) {
  BRAID_ASSIGN(gq::syntax::Document document, gq::syntax::parse(text));
  BRAID_ASSERT(document.branch.has_value());
  BRAID_TRY(gq::bind({}, parameters));
  return *std::move(document.branch);
}

Value row_cell(std::optional<RowState>& row, bool is_edge) {
  if (!row) return {};
  Value::Object& object = row->properties;
  if (is_edge) {
    object.names.insert(object.names.begin(), {"@src", "@dst"});
    object.values.insert(object.values.begin(), {Value(row->from), Value(row->to)});
  }
  return std::move(object);
}

Value commit_cell(const std::optional<CommitId>& commit) {
  return commit ? Value(commit->to_string()) : Value();
}

Result<QueryResult> branch_rows(const Graph& graph) {
  BRAID_ASSIGN(const std::vector<BranchInfo> branches, graph.branches());
  QueryResult out{{"branch", "commit", "version"}, {}};
  for (const BranchInfo& branch : branches) {
    out.rows.push_back(
        {branch.name, commit_cell(branch.commit), static_cast<std::int64_t>(branch.version.value)});
  }
  return out;
}

Value changes_cell(const MergeResult& plan) {
  Value::List changes;
  for (const TypeChange& each : plan.changes) {
    changes.emplace_back(Value::Object{{"type", "inserted", "updated", "deleted"},
                                       {each.type, each.inserted, each.updated, each.deleted}});
  }
  return changes;
}

Value conflicts_cell(const MergeResult& plan) {
  Value::List conflicts;
  for (const MergeConflict& each : plan.conflicts) {
    if (each.resolution) continue;
    Value::Object cell{
        {"kind", "type", "id", "property", "base", "ours", "theirs", "subject", "oursDeletes",
         "theirsDeletes"},
        {name_of(each.kind), each.type, text_cell(each.row), text_cell(each.property), each.base,
         each.ours, each.theirs, text_cell(each.subject), text_cell(each.ours_deletes),
         text_cell(each.theirs_deletes)}};
    if (!each.suggested_rule.empty()) {
      cell.names.emplace_back("suggestedRule");
      cell.values.emplace_back(each.suggested_rule);
    }
    conflicts.emplace_back(std::move(cell));
  }
  return conflicts;
}

/// Without `from`, it deletes the branch.
Result<StatementResult> create_or_delete_branch(Graph& graph, const std::string& name,
                                                const std::optional<std::string>& from,
                                                const MutateOptions& options) {
  if (options.if_commit || options.if_version) {
    return Error(
        ErrorCode::bad_request,
        "branch create and branch delete take no expected commit or version; leave it out");
  }
  const bool creates = from.has_value();
  BranchOptions how{.actor = options.actor,
                    .purpose = options.purpose,
                    .key = options.key,
                    .fence = options.fence,
                    .resolved = options.resolved};
  if (creates) how.from = *from;
  BRAID_ASSIGN(const BranchReceipt done,
               creates ? graph.create_branch(name, how) : graph.delete_branch(name, how));
  StatementResult out;
  out.receipt.version = done.version;
  out.receipt.position = done.position;
  out.receipt.key = done.key;
  out.receipt.key_valid_until_ms = done.key_valid_until_ms;
  out.receipt.replayed = done.replayed;
  out.returned.columns = {"kind", "branch", "commit"};
  out.returned.rows.push_back(
      {creates ? "created" : "deleted", done.name, commit_cell(done.commit)});
  return out;
}

QueryResult merge_plan_row(const MergeResult& plan) {
  QueryResult out{{"merge", "base", "changes", "conflicts"}, {}};
  out.rows.push_back({merge_outcome_name(plan.outcome), commit_cell(plan.base), changes_cell(plan),
                      conflicts_cell(plan)});
  return out;
}

Result<QueryResult> read_branches(const Graph& graph, const BranchStatement& statement,
                                  const std::string& branch) {
  const std::string other = statement.other.value_or(branch);
  switch (statement.kind) {
    case BranchStatement::Kind::plan_merge: {
      MergeOptions options;
      options.branch = other;
      BRAID_ASSIGN(const MergeResult plan, graph.plan_merge(statement.name, options));
      return merge_plan_row(plan);
    }
    case BranchStatement::Kind::diff_into: {
      BRAID_ASSIGN(Diff diff,
                   graph.diff(other, statement.name, {.branch = branch, .from_merge_base = true}));
      return diff_rows(std::move(diff));
    }
    case BranchStatement::Kind::diff_to: {
      BRAID_ASSIGN(Diff diff, graph.diff(statement.name, other, {.branch = branch}));
      return diff_rows(std::move(diff));
    }
    case BranchStatement::Kind::merge_base: {
      BRAID_ASSIGN(const auto base, graph.merge_base(statement.name, other));
      QueryResult out{{"commit"}, {}};
      out.rows.push_back({commit_cell(base)});
      return out;
    }
    default: return branch_rows(graph);
  }
}

Result<StatementResult> merge_branches(Graph& graph, const BranchStatement& statement,
                                       const WriteOptions& options) {
  MergeOptions how{options};
  how.branch = statement.other.value_or(options.branch);
  BRAID_ASSIGN(const MergeResult merged, graph.merge(statement.name, how));
  if (const auto count = std::ranges::count(
          merged.conflicts, false, [](const auto& each) { return each.resolution.has_value(); });
      count > 0) {
    return Error(ErrorCode::merge_conflicts,
                 fmt::format("{} unresolved conflict{}; the branch is unchanged", count,
                             count == 1 ? "" : "s"))
        .with("remedy",
              "add \"dry run\" to list them; resolve them with <@branch merge <strategy>>"_refs);
  }
  StatementResult out{merged.receipt.value_or(Receipt()),
                      {{"kind", "branch", "commit", "merge"}, {}}};
  out.returned.rows.push_back(
      {"merged", how.branch, commit_cell(out.receipt.commit), merge_outcome_name(merged.outcome)});
  std::ranges::copy(merged.warnings, std::back_inserter(out.returned.warnings));
  return out;
}

}  // namespace

Value text_cell(const std::string& text) { return text.empty() ? Value() : Value(text); }

const char* merge_outcome_name(MergeResult::Outcome outcome) {
  constexpr const char* kNames[] = {"already_up_to_date", "fast_forward", "merged", "conflicts"};
  return kNames[static_cast<std::size_t>(outcome)];
}

QueryResult diff_rows(Diff diff) {
  QueryResult out{{"kind", "type", "id", "before", "after"}, {}};
  for (const SchemaChange& change : diff.schema) {
    out.rows.push_back({"schema", change.type, text_cell(change.property), text_cell(change.before),
                        text_cell(change.after)});
  }
  for (RowDiff& row : diff.rows) {
    const char* kind = "updated";
    if (row.kind == RowChange::Kind::kInserted) kind = "inserted";
    if (row.kind == RowChange::Kind::kDeleted) kind = "deleted";
    if (row.before && row.after && row.before->labels != row.after->labels) {
      for (RowState* const side : {&*row.before, &*row.after}) {
        side->properties.names.emplace_back("@labels");
        side->properties.values.emplace_back(Value::List(side->labels.begin(), side->labels.end()));
      }
    }
    out.rows.push_back({kind, row.type, row.id, row_cell(row.before, row.is_edge),
                        row_cell(row.after, row.is_edge)});
  }
  return out;
}

bool is_branch_statement(std::string_view text, Language language) {
  return language == Language::kGq && gq::syntax::is_branch_statement(text);
}

Result<QueryResult> query_branch_statement(const Graph& graph, std::string_view text,
                                           const Parameters& parameters, const std::string& branch,
                                           const QueryOptions& options) {
  BRAID_ASSIGN(const BranchStatement statement, parse_branch_statement(text, parameters));
  if (statement.writes()) {
    return Error(ErrorCode::bad_request, "this statement changes a branch; run it as a mutation")
        .with("method", "mutate");
  }
  if (options.mode != QueryOptions::Mode::kRun) {
    return Error(ErrorCode::bad_request, "a branch statement has no plan to explain or profile");
  }
  BRAID_ASSIGN(QueryResult out, read_branches(graph, statement, branch));
  if (options.rows_max == 0 || out.rows.size() <= options.rows_max) return out;
  return Error(ErrorCode::resource_limit, "the result exceeds the row limit; raise the limit")
      .with("resource", "query_rows")
      .with("limit", options.rows_max);
}

Result<StatementResult> execute_branch_statement(GraphCore& core, std::string_view text,
                                                 const Parameters& parameters,
                                                 const MutateOptions& options) {
  BRAID_ASSIGN(const BranchStatement statement, parse_branch_statement(text, parameters));
  Graph graph = Handles::graph(core.shared_from_this(), options.caller);
  if (statement.kind == BranchStatement::Kind::merge)
    return merge_branches(graph, statement, options);
  if (statement.kind == BranchStatement::Kind::create)
    return create_or_delete_branch(graph, statement.name, statement.other.value_or(options.branch),
                                   options);
  if (statement.writes())
    return create_or_delete_branch(graph, statement.name, std::nullopt, options);
  BRAID_ASSIGN(QueryResult rows, read_branches(graph, statement, options.branch));
  return StatementResult{{}, std::move(rows)};
}

}  // namespace braid::engine
