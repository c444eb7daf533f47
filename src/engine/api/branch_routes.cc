// SPDX-License-Identifier: Apache-2.0
// Branches and merges.
#include <utility>

#include "engine/api/query_response.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/api/typed_json.h"
#include "engine/operations/changes.h"
#include "engine/operations/groups/branch.h"
#include "engine/operations/reports.h"
#include "engine/operations/words.h"
#include "engine/statements/branch_statement.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

Status handle_branches(Call& call) {
  BRAID_ASSIGN(const std::vector<BranchInfo> branches, call.graph().branches());
  Value::List names;
  Value::List details;
  for (const BranchInfo& branch : branches) {
    names.emplace_back(branch.name);
    if (!call.flag("detailed")) continue;
    details.emplace_back(json::object({{"name", branch.name},
                                       {"head", ops::commit_value(branch.commit)},
                                       {"version", branch.version.value},
                                       {"updated_at", branch.committed_ms * 1000}}));
  }
  Value::Object body = json::object({{"branches", std::move(names)}});
  if (call.flag("detailed")) json::set(body, "details", std::move(details));
  return call.reply(std::move(body));
}

Result<BranchOptions> branch_options(Call& call) {
  BRAID_ASSIGN(const WriteOptions options, call.write_options());
  if (options.if_commit || options.if_version)
    return Error(ErrorCode::unsupported,
                 "a branch cannot be created or deleted conditionally; remove the precondition");
  return ops::branch_group::branch_options(options,
                                           call.text("from_commit", call.text("from", "main")));
}

Value::Object branch_response(const Call& call, const BranchReceipt& done,
                              const std::string& actor) {
  Value::Object body =
      json::object({{"uri", graph_uri(call)}, {"name", done.name}, {"actor_id", actor}});
  json::set(body, "receipt",
            json::object({{"key", done.key},
                          {"replayed", done.replayed},
                          {"key_valid_until_ms", done.key_valid_until_ms},
                          {"version", done.version.value},
                          {"position", done.position.value}}));
  return body;
}

Status handle_create_branch(Call& call) {
  BRAID_ASSIGN(const BranchOptions options, branch_options(call));
  if (call.field("from") != nullptr && call.field("from_commit") != nullptr)
    return bad_field("from_commit", "cannot be combined with \"from\"");
  BRAID_ASSIGN(const BranchReceipt done, call.graph().create_branch(call.text("name"), options));
  Value::Object body = branch_response(call, done, options.actor);
  json::set(body, "from", options.from);
  json::set(body, "from_commit_id", ops::commit_value(done.commit));
  return call.reply(std::move(body));
}

Status handle_delete_branch(Call& call) {
  BRAID_ASSIGN(const BranchOptions options, branch_options(call));
  BRAID_ASSIGN(const BranchReceipt done, call.graph().delete_branch(call.text("name"), options));
  return call.reply(branch_response(call, done, options.actor));
}

Result<MergeOptions> merge_options(Call& call) {
  if (call.flag("as_commit"))
    return Error(ErrorCode::unsupported,
                 "unpublished commits are not supported; merge into a new branch instead");
  BRAID_ASSIGN(WriteOptions common, call.write_options());
  MergeOptions options{std::move(common)};
  options.branch = call.text("target", "main");
  options.delete_source = call.flag("delete_branch");
  options.keep_both = call.flag("keep_both");
  options.strategy = ops::enum_named<MergeStrategy>(ops::kStrategyNames, call.text("strategy"));
  if (call.field("if_source") != nullptr) {
    const std::optional<Ulid> id = Ulid::parse(call.text("if_source"));
    if (!id) return bad_field("if_source", "must be a whole commit id");
    options.if_source = CommitId{*id};
  }
  return options;
}

Status handle_merge(Call& call) {
  BRAID_ASSIGN(const MergeOptions options, merge_options(call));
  const std::string source = call.text("source");
  const bool is_dry_run = call.flag("dry_run");
  BRAID_ASSIGN(const MergeResult result, is_dry_run ? call.graph().plan_merge(source, options)
                                                    : call.graph().merge(source, options));
  if (result.outcome == MergeResult::Outcome::kConflicts) {
    return reply_with_conflicts(call, result);
  }
  Value::Object body = json::object({{"source", source},
                                     {"target", options.branch},
                                     {"source_commit_id", ops::commit_value(result.source)},
                                     {"outcome", engine::merge_outcome_name(result.outcome)},
                                     {"commit", Value()}});
  if (result.receipt) add_receipt(body, *result.receipt, options);
  if (is_dry_run) json::set(body, "dry_run", true);
  json::set(body, "branch_deleted", result.source_deleted && !is_dry_run);
  json::set(body, "merge_conflicts", conflict_list(result));
  json::set(body, "changes", ops::changes_value(result.changes));
  ops::append_combined(body, result, true);
  apply_vectors_field(call, body);
  return call.reply(std::move(body));
}

Status handle_merge_base(Call& call) {
  const std::string source = call.text("source");
  const std::string target = call.text("target", "main");
  BRAID_ASSIGN(const auto found, ops::branch_group::find_merge_base(call.graph(), source, target));
  Value ancestor;
  if (found.base) {
    BRAID_ASSIGN(const CommitInfo commit, find_commit(call, found.base->to_string(), "main"));
    ancestor = commit_value(commit);
  }
  return call.reply(json::object({{"source", source},
                                  {"target", target},
                                  {"source_commit_id", ops::commit_value(found.source)},
                                  {"target_commit_id", ops::commit_value(found.target)},
                                  {"merge_base", ancestor}}));
}

void add_merge_routes(Routes& routes) {
  using shape::Fields, shape::choice, shape::flag, shape::join, shape::list, shape::nullable,
      shape::object, shape::required, shape::text;
  using enum Action;
  const Fields sides{required(text("source", "A branch, tag or commit")),
                     text("target", "The branch to merge into; main by default")};
  const Fields options{
      choice("strategy", {std::begin(ops::kStrategyNames), std::end(ops::kStrategyNames)},
             "How conflicts are handled; fail by default"),
      flag("keep_both", "Keep both sides in every stale conflict"),
      text("if_source", "Merge only if the source is at this commit"),
      flag("delete_branch", "Delete the source"),
      flag("dry_run", "Report the outcome and change nothing"),
      flag("as_commit", "Not supported"),
      vectors_field(),
      extended_json_field()};
  const Fields merged{
      required(choice("outcome", {"already_up_to_date", "fast_forward", "merged"},
                      "How the target takes the changes of the source")),
      nullable(text("source_commit_id", "The commit of the source; null if it has none")),
      flag("dry_run", "Present and true in a dry run"),
      flag("branch_deleted", "Whether the source was deleted"),
      object("branch_delete_error_details", {},
             "With Omnigraph-Http-Api: why the source was not deleted"),
      list(object("merge_conflicts", {}, "The conflicts that were resolved")),
      list(object("changes", {}, "The totals by type")),
      list(object("combined", {}, "The properties that a merge rule combined")),
      object("duplicates", {}, "Of a dry run: rows that are likely to be one entity"),
      shape::integer("unlisted_conflicts", "Resolved conflicts that were too many to list"),
      list(text("warnings", "The warnings of the merge")),
      omitted_vectors_field()};
  routes.push_back({.name = "branches_merge",
                    .method = "POST",
                    .path = "/graphs/{graph}/branches/merge",
                    .summary = "Merge a revision into a branch",
                    .actions = {kBranchMerge, kRead, kBranchDelete, kSchemaApply},
                    .body = Route::Body::kJson,
                    .request = join(sides, options),
                    .response = join(join(sides, merged), receipt_shape()),
                    .has_extended_json = true,
                    .operation = "branch merge",
                    .handle = handle_merge});
  routes.push_back(
      {.name = "branches_merge_base",
       .method = "GET",
       .path = "/graphs/{graph}/branches/merge-base",
       .summary = "Find the newest common ancestor of two revisions",
       .request = sides,
       .response = join(
           sides,
           {nullable(text("source_commit_id", "The commit of the source; null if it has none")),
            nullable(text("target_commit_id", "The commit of the target; null if it has none")),
            nullable(object("merge_base", commit_shape(),
                            "The common ancestor; null if there is none"))}),
       .operation = "branch merge-base",
       .handle = handle_merge_base});
}

}  // namespace

void add_branch_routes(Routes& routes) {
  using shape::Fields, shape::flag, shape::integer, shape::join, shape::list, shape::nullable,
      shape::object, shape::required, shape::text;
  const Fields detail{
      required(text("name", "The name of the branch")),
      required(nullable(text("head", "The id of its newest commit; null if it has none"))),
      required(integer("version", "The version of the branch")),
      required(integer("updated_at", "Microseconds since 1970"))};
  routes.push_back(
      {.name = "branches_list",
       .method = "GET",
       .path = "/graphs/{graph}/branches",
       .summary = "List the branches",
       .request = {flag("detailed", "Also return each branch's head")},
       .response = {required(list(text("branches", "The names of the branches"))),
                    list(object("details", detail, "With `detailed`: the head of each branch"))},
       .operation = "branch list",
       .handle = handle_branches});
  const Fields done{
      text("uri", "The path of the graph on the server"),
      required(text("name", "The name of the branch")),
      text("actor_id", "The actor of the request"),
      object("receipt",
             {text("key", "The idempotency key"),
              flag("replayed", "Whether an earlier request with this key made the change"),
              key_validity_field(), integer("version", "The version of the branch"),
              integer("position", "The position of the write in the log")},
             "What the write did, and its idempotency key")};
  routes.push_back(
      {.name = "branches_create",
       .method = "POST",
       .path = "/graphs/{graph}/branches",
       .summary = "Create a branch",
       .body = Route::Body::kJson,
       .request = {required(text("name", "The new branch's name")),
                   text("from", "A branch, tag or commit; main by default"),
                   text("from_commit", "In place of from")},
       .response = join(done, {text("from", "The revision at which the branch starts"),
                               nullable(text("from_commit_id",
                                             "The commit of that revision; null if it has none"))}),
       .operation = "branch create",
       .handle = handle_create_branch});
  add_merge_routes(routes);
  Route deletion{.name = "branches_delete",
                 .method = "DELETE",
                 .path = "/graphs/{graph}/branches/{name}",
                 .summary = "Delete a branch",
                 .actions = {Action::kBranchDelete},
                 .response = done,
                 .operation = "branch delete",
                 .handle = handle_delete_branch};
  routes.push_back(deletion);
  // URL libraries remove the segments "." and ".." from a path, even if they are escaped.
  deletion.name = "branches_delete_by_query";
  deletion.path = "/graphs/{graph}/branches";
  deletion.summary = "Delete the branch that the query string names";
  deletion.request = {required(text("name", "The name of the branch"))};
  routes.push_back(std::move(deletion));
}

}  // namespace braid::api
