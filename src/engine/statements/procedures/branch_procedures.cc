// SPDX-License-Identifier: Apache-2.0
// braid.branch.*
#include <string>
#include <utility>

#include <fmt/format.h>

#include "engine/core/diff_reading.h"
#include "engine/core/graph_calls.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "txn/commit/branch_change.h"
#include "txn/history/ancestry.h"
#include "txn/history/branches.h"

namespace braid::engine {
namespace {

Result<std::string> branch_argument(const datum::Datum& given, std::string_view name,
                                    const std::string& otherwise = {}) {
  if (given.is_null() && !otherwise.empty()) return otherwise;
  if (given.is(datum::Type::string) && !given.text().empty()) return std::string(given.text());
  return apoc::invalid_argument(
      fmt::format("the argument `{}` must name a branch; pass a String that is not empty", name));
}

Status yield_branches(apoc::Routine& call, const StatementOrigin& origin) {
  BRAID_ASSIGN(const QueryResult all, branch_rows(origin.graph));
  return emit_values(call, all.rows);
}

Status yield_diff(apoc::Routine& call, const StatementOrigin& origin) {
  static constexpr std::uint64_t kDiffPageRows = 256;
  DiffRange range{.from = {}, .to = {}, .from_merge_base = true};
  BRAID_ASSIGN(range.to, revision_argument(call[0], "source", origin));
  BRAID_ASSIGN(range.from, revision_argument(call[1], "target", origin, true));
  return read_diff(origin.graph, range, {}, [&call](DiffCursor& cursor) -> Status {
    BRAID_TRY(emit_values(call, diff_rows(cursor.summary()).rows));
    while (true) {
      Diff page;
      BRAID_ASSIGN(page.rows, cursor.next(kDiffPageRows));
      if (page.rows.empty()) return Unit{};
      BRAID_TRY(emit_values(call, diff_rows(std::move(page)).rows));
    }
  });
}

struct MergeCall {
  std::string source;
  std::string target;
  MergeStrategy strategy = MergeStrategy::kFail;
  bool deletes_source = false;
  std::optional<CommitId> if_source;

  static Result<MergeCall> of(const apoc::Routine& call, const StatementOrigin& origin) {
    const bool omits_target = call[1].is(datum::Type::map) && call[2].is_null();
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
    BRAID_ASSIGN(const datum::Datum name, apoc::option(settings, "strategy", datum::Type::string));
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
    runtime::Rows out;
    out.push_back({target, merge_outcome_name(result.outcome),
                   result.receipt ? commit_cell(result.receipt->commit) : Value(),
                   commit_cell(result.source), commit_cell(result.base), changes_cell(result),
                   conflicts_cell(result)});
    return out;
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
  const auto previewed = std::make_shared<std::optional<CommitId>>();
  BoundCommand out;
  out.preview = [asked, previewed](const Graph& graph,
                                   const MutateOptions& how) -> Result<runtime::Rows> {
    BRAID_TRY(Permit(graph).core(
        {need::on_target(Action::kBranchMerge, asked.source, asked.target, "merge"),
         need::on_target(Action::kBranchDelete, {}, asked.source, "merge")
             .only_if(asked.deletes_source)}));
    BRAID_ASSIGN(const MergeResult plan, graph.plan_merge(asked.source, asked.options(how)));
    if (asked.strategy != MergeStrategy::kManual)
      BRAID_TRY(check_no_conflicts(plan, kConflictRemedy));
    *previewed = plan.source.value_or(CommitId{});
    return asked.rows(plan);
  };
  out.commit = [asked, previewed](Graph& graph,
                                  const MutateOptions& how) -> Result<StatementResult> {
    MergeOptions options = asked.options(how);
    // A driver retries `read_set_changed`, which cannot help if the statement names the commit.
    if (!asked.if_source) options.resolved = *previewed;
    BRAID_ASSIGN(const MergeResult merged, graph.merge(asked.source, options));
    if (asked.strategy != MergeStrategy::kManual)
      BRAID_TRY(check_no_conflicts(merged, kConflictRemedy));
    return with_merge_warnings({merged.receipt.value_or(Receipt()), {{}, asked.rows(merged)}},
                               merged);
  };
  return out;
}

/// The branch as it would be created or deleted.
Result<BranchInfo> preview_branch_change(const history::Store& store, const manifest::Root& root,
                                         const std::string& name,
                                         const std::optional<std::string>& from) {
  if (!from) {
    if (name == manifest::kMainBranch)
      return Error(ErrorCode::bad_request, "the main branch cannot be deleted")
          .with("branch", name);
    BRAID_ASSIGN(const manifest::Branch* const branch, history::find_branch(root, name));
    return history::info_of(*branch);
  }
  BRAID_TRY(manifest::check_branch_name(name));
  BRAID_TRY(history::check_is_no_revision(name, "branch"));
  commit::BranchChange change;
  BRAID_ASSIGN(change.branch, history::forked_from(store, root, *from));
  change.branch.name = name;
  BRAID_TRY(commit::check_branch_change(commit::heads_of(root), change));
  return history::info_of(change.branch);
}

/// Without `from`, it deletes the branch.
BoundCommand branch_command(const std::string& name, const std::optional<std::string>& from) {
  const auto previewed = std::make_shared<std::optional<CommitId>>();
  BoundCommand out;
  out.preview = [name, from, previewed](const Graph& graph,
                                        const MutateOptions&) -> Result<runtime::Rows> {
    const auto check = [&](const history::Store& store, const auto& root) {
      return preview_branch_change(store, *root, name, from);
    };
    const std::string start = from.value_or("");
    const Need action = from ? need::on_target(Action::kBranchCreate, start, name, "create_branch")
                             : need::on_target(Action::kBranchDelete, {}, name, "delete_branch");
    BRAID_ASSIGN(const BranchInfo branch,
                 run_read(graph, {action, need::revision(start).only_if(from.has_value())}, check));
    *previewed = branch.commit.value_or(CommitId{});
    runtime::Rows rows;
    rows.push_back({branch.name, commit_cell(branch.commit)});
    return rows;
  };
  out.commit = [name, from, previewed](Graph& graph, MutateOptions how) -> Result<StatementResult> {
    how.resolved = *previewed;
    BRAID_ASSIGN(StatementResult done, create_or_delete_branch(graph, name, from, how));
    std::vector<Value>& row = done.returned.rows.front();
    row.erase(row.begin());  // the column `kind`
    return done;
  };
  return out;
}

Result<BoundCommand> bind_branch_create(apoc::Routine& call, const StatementOrigin& origin) {
  BRAID_ASSIGN(const std::string name, branch_argument(call[0], "name"));
  BRAID_ASSIGN(const std::string from, revision_argument(call[1], "from", origin, true));
  return branch_command(name, from);
}

Result<BoundCommand> bind_branch_delete(apoc::Routine& call, const StatementOrigin& /*origin*/) {
  BRAID_ASSIGN(const std::string name, branch_argument(call[0], "name"));
  return branch_command(name, std::nullopt);
}

algebra::ProcedureSignature merge_signature(std::string name) {
  using datum::Type;
  return {std::move(name),
          {{"source", Type::string}, {"target"}, {"options", Type::map}},
          1,
          {{"branch", Type::string},
           {"outcome", Type::string},
           {"commit", Type::string},
           {"sourceCommit", Type::string},
           {"base", Type::string},
           {"changes", Type::list},
           {"conflicts", Type::list}}};
}

}  // namespace

Result<std::string> revision_argument(const datum::Datum& given, std::string_view name,
                                      const StatementOrigin& origin, bool is_optional) {
  constexpr std::string_view kHead = "HEAD";
  BRAID_ASSIGN(std::string text,
               branch_argument(given, name, std::string(is_optional ? kHead : "")));
  if (text.substr(0, text.find_first_of("~^")) != kHead) return text;
  if (!origin.branch.empty()) return origin.branch + text.substr(kHead.size());
  return apoc::invalid_argument(
      fmt::format("a past version is on no branch; name one in the argument `{}`", name));
}

Result<CommitId> commit_id_argument(const datum::Datum& given, std::string_view name) {
  if (given.is(datum::Type::string)) {
    if (const std::optional<Ulid> id = Ulid::parse(given.text())) return CommitId{*id};
  }
  return apoc::invalid_argument(
      fmt::format("`{}` must be a whole commit id; pass the one that you reviewed", name));
}

apoc::Procedures branch_readers() {
  constexpr auto kString = datum::Type::string;
  return {
      define_reader({"braid.branch.list",
                     {},
                     0,
                     {{"branch", kString}, {"commit", kString}, {"version", datum::Type::integer}}},
                    yield_branches),
      define_reader(
          {"braid.branch.diff",
           {{"source", kString}, {"target", kString}},
           1,
           {{"kind", kString}, {"type", kString}, {"id", kString}, {"before"}, {"after"}}},
          yield_diff),
      define_reader(merge_signature("braid.branch.previewMerge"), yield_merge_preview)};
}

std::vector<CommandProcedure> branch_commands() {
  constexpr auto kString = datum::Type::string;
  const std::vector<algebra::ProcedureSignature::Field> results = {{"branch", kString},
                                                                   {"commit", kString}};
  return {
      CommandProcedure({"braid.branch.create", {{"name", kString}, {"from", kString}}, 1, results},
                       bind_branch_create),
      CommandProcedure({"braid.branch.delete", {{"name", kString}}, 1, results},
                       bind_branch_delete),
      CommandProcedure(merge_signature("braid.branch.merge"), bind_branch_merge)};
}

}  // namespace braid::engine
