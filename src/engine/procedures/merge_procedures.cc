// SPDX-License-Identifier: Apache-2.0
// braid.branch.merge and previewMerge, and the report that all procedures give of a merge.
#include <algorithm>
#include <string>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/fields.h"
#include "engine/operations/changes.h"
#include "engine/procedures/procedures.h"
#include "engine/statements/branch_statement.h"

namespace braid::engine {
namespace {

using datum::Type;

std::string camel_case(std::string_view name) {
  std::string out;
  for (char before = 0; const char c : name) {
    if (c != '_') out += before == '_' ? base::to_upper(c) : c;
    before = c;
  }
  return out;
}

/// Other nested maps may hold the properties of rows, whose names stay.
Value in_camel_case(const Value& report) {
  if (const auto* const list = report.as<Value::List>()) {
    Value::List out;
    for (const Value& each : *list) out.push_back(in_camel_case(each));
    return out;
  }
  if (!report.is<Value::Object>()) return report;
  Value::Object out = *report.as<Value::Object>();
  for (std::size_t i = 0; i < out.names.size(); ++i) {
    if (out.names[i] == "pairs") out.values[i] = in_camel_case(out.values[i]);
    out.names[i] = camel_case(out.names[i]);
  }
  return out;
}

/// The members that a branch statement shows, and the further ones of the command.
Value conflict_cell(const MergeConflict& conflict) {
  MergeResult alone{.conflicts = {conflict}};
  const Value reported = in_camel_case(ops::conflicts_value(alone.conflicts, true));
  const Value::Object& more = *reported.as<Value::List>()->front().as<Value::Object>();
  alone.conflicts.front().resolution.reset();
  Value::Object cell = *conflicts_cell(alone).as<Value::List>()->front().as<Value::Object>();
  for (std::size_t i = 0; i < more.names.size(); ++i) {
    if (!more.values[i].is_null() && columnar::find_field(cell, more.names[i]) == nullptr)
      columnar::append_field(cell, more.names[i], more.values[i]);
  }
  return cell;
}

struct MergeCall {
  std::string source;
  std::string target;
  MergeStrategy strategy = MergeStrategy::kFail;
  bool deletes_source = false;
  std::optional<CommitId> if_source;

  static Result<MergeCall> of(const apoc::Routine& call, const StatementOrigin& origin) {
    const bool omits_target = call[1].is(Type::map) && call[2].is_null();
    const datum::Datum& settings = call[omits_target ? 1 : 2];
    MergeCall out;
    BRAID_ASSIGN(out.source, revision_argument(call[0], "source", origin));
    BRAID_ASSIGN(out.target, revision_argument(call[omits_target ? 2 : 1], "target", origin, true));
    BRAID_TRY(apoc::check_options(settings, {"strategy", "deleteSource", "ifSource"}));
    BRAID_ASSIGN(const datum::Datum pinned, apoc::option(settings, "ifSource"));
    if (!pinned.is_null()) {
      BRAID_ASSIGN(out.if_source, commit_id_argument(pinned, "ifSource"));
    }
    BRAID_ASSIGN(out.deletes_source, apoc::flag(settings, "deleteSource", false));
    BRAID_ASSIGN(const datum::Datum name, apoc::option(settings, "strategy", Type::string));
    if (name.is_null() || name.text() == "fail") return out;
    out.strategy = MergeStrategy::kManual;
    if (name.text() == "manual") return out;
    if (name.text() != "ours" && name.text() != "theirs")
      return apoc::invalid_argument(
          "the option `strategy` must be 'fail', 'ours', 'theirs' or 'manual'");
    out.strategy = name.text() == "ours" ? MergeStrategy::kOurs : MergeStrategy::kTheirs;
    return out;
  }

  MergeOptions options(const WriteOptions& common) const {
    MergeOptions out{common, strategy, deletes_source, if_source};
    out.branch = target;
    return out;
  }

  runtime::Rows rows(const MergeResult& result) const {
    return with_report(
        {target, merge_outcome_name(result.outcome),
         result.receipt ? commit_cell(result.receipt->commit) : Value(), commit_cell(result.source),
         commit_cell(result.base), changes_cell(result), conflicts_cell(result, false),
         schema_cell(result.schema), result.source_deleted},
        result);
  }
};

Status yield_merge_preview(apoc::Routine& call, const StatementOrigin& origin) {
  BRAID_ASSIGN(const MergeCall asked, MergeCall::of(call, origin));
  BRAID_ASSIGN(const MergeResult plan, origin.graph.plan_merge(asked.source, asked.options({})));
  return emit_values(call, asked.rows(plan));
}

Result<BoundCommand> bind_branch_merge(apoc::Routine& call, const StatementOrigin& origin) {
  static constexpr const char* kConflictRemedy =
      "list them with braid.branch.previewMerge(); resolve them with the option `strategy`";
  BRAID_ASSIGN(const MergeCall asked, MergeCall::of(call, origin));
  return BoundCommand{[asked](Graph& graph, const MutateOptions& how) -> Result<StatementResult> {
    BRAID_ASSIGN(const MergeResult merged, graph.merge(asked.source, asked.options(how)));
    if (asked.strategy != MergeStrategy::kManual)
      BRAID_TRY(check_no_conflicts(merged, kConflictRemedy));
    return with_merge_warnings({merged.receipt.value_or(Receipt()), {{}, asked.rows(merged)}},
                               merged);
  }};
}

algebra::ProcedureSignature merge_signature(std::string name) {
  return {std::move(name),
          {{"source", Type::string}, {"target"}, {"options", Type::map}},
          1,
          with_report_columns({{"branch", Type::string},
                               {"outcome", Type::string},
                               {"commit", Type::string},
                               {"sourceCommit", Type::string},
                               {"base", Type::string},
                               {"changes", Type::list},
                               {"conflicts", Type::list},
                               {"schema", Type::list},
                               {"sourceDeleted", Type::boolean}})};
}

}  // namespace

Value report_cell(const Value::Object& report, std::string_view name, Value otherwise) {
  const Value* const found = columnar::find_field(report, name);
  return found != nullptr ? in_camel_case(*found) : std::move(otherwise);
}

Value schema_cell(const std::vector<SchemaChange>& changes) {
  Value::List out;
  for (const SchemaChange& each : changes) {
    out.emplace_back(
        Value::Object{{"change", "type", "property", "before", "after"},
                      {ops::schema_change_name(each.kind), each.type, text_cell(each.property),
                       text_cell(each.before), text_cell(each.after)}});
  }
  return out;
}

Value conflicts_cell(const MergeResult& result, bool are_settled) {
  Value::List out;
  for (const MergeConflict& each : result.conflicts) {
    if (each.resolution.has_value() == are_settled) out.push_back(conflict_cell(each));
  }
  return out;
}

ProcedureColumns with_report_columns(ProcedureColumns columns) {
  columns.insert(columns.end(), {{"settledConflicts", Type::list},
                                 {"unlistedConflicts", Type::integer},
                                 {"combined", Type::list},
                                 {"equalUpdates", Type::list},
                                 {"duplicates", Type::map},
                                 {"warnings", Type::list}});
  return columns;
}

runtime::Rows with_report(std::vector<Value> row, const MergeResult& result) {
  Value::Object report;
  ops::append_combined(report, result, true);
  const auto warnings = with_merge_warnings({}, result).returned.warnings;
  row.push_back(conflicts_cell(result, true));
  row.emplace_back(static_cast<std::int64_t>(result.unlisted_conflicts));
  row.push_back(report_cell(report, "combined", Value::List()));
  row.push_back(report_cell(report, "equal_updates", Value::List()));
  row.push_back(report_cell(report, "duplicates"));
  row.emplace_back(Value::List(warnings.begin(), warnings.end()));
  runtime::Rows rows;
  rows.push_back(std::move(row));
  return rows;
}

runtime::BuiltInProcedure merge_preview_procedure() {
  return define_reader(merge_signature("braid.branch.previewMerge"), yield_merge_preview);
}

CommandProcedure merge_procedure() {
  return {merge_signature("braid.branch.merge"), bind_branch_merge};
}

}  // namespace braid::engine
