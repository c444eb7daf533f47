// SPDX-License-Identifier: Apache-2.0
// Commits and diffs.
#include <utility>

#include "braid/review.h"
#include "engine/api/changes.h"
#include "engine/api/query_response.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/operations/changes.h"
#include "engine/operations/reports.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

Status reply_with_page(Call& call, Value::Object body, engine::DiffCursor& cursor,
                       const std::string& binding, PageToken page) {
  PageRoom room(call);
  BRAID_TRY(room.read_limit());
  BRAID_ASSIGN(const bool has_more, add_changes(body, call, cursor, page, room));
  const Diff& diff = cursor.summary();
  page.from = diff.from ? diff.from->to_string() : "";
  page.to = diff.to ? diff.to->to_string() : "";
  if (has_more) json::set(body, "next_page_token", seal_page_token(call, binding, page));
  return call.reply(std::move(body));
}

Status reply_with_diff(Call& call, const std::string& from, const std::string& to,
                       bool from_merge_base) {
  const std::string binding = filter_binding(call, {"diff", from, to, from_merge_base});
  BRAID_ASSIGN(const PageToken page, open_page_token(call, binding));
  const auto reply = [&](engine::DiffCursor& cursor) -> Status {
    const Diff& diff = cursor.summary();
    if (!page.is_at_start() && ((page.from.empty() && diff.from) || (page.to.empty() && diff.to))) {
      return Error(ErrorCode::read_set_changed,
                   "a branch that was empty at the first page has changed; request the diff again");
    }
    Value::Object body = json::object({{"from_commit_id", ops::commit_value(diff.from)},
                                       {"to_commit_id", ops::commit_value(diff.to)}});
    if (from_merge_base) json::set(body, "base_commit_id", ops::commit_value(diff.from));
    if (from_merge_base && call.flag("summary") && page.is_at_start()) {
      BRAID_ASSIGN(
          const review::Changes changes,
          review::changes(call.graph(), {.target = from, .commit = diff.to, .base = diff.from}));
      json::set(body, "summary", ops::review_changes_object(changes));
    }
    return reply_with_page(call, std::move(body), cursor, binding, page);
  };
  return engine::read_diff(
      call.graph(),
      {page.from.empty() ? from : page.from, page.to.empty() ? to : page.to, call.branch(),
       from_merge_base, !from_merge_base && call.field("from") == nullptr},
      selected_changes(call, page.position), reply);
}

Status handle_diff(Call& call) {
  return reply_with_diff(call, call.text("from"), call.text("to"), false);
}

Status handle_branch_diff(Call& call) {
  return reply_with_diff(call, call.text("target", "main"), call.text("source"), true);
}

Status handle_commit_changes(Call& call) {
  const std::string binding = filter_binding(call, {"commit", call.text("id")});
  BRAID_ASSIGN(const PageToken page, open_page_token(call, binding));
  const auto reply = [&](const CommitInfo& commit, engine::DiffCursor& cursor) {
    return reply_with_page(call, json::object({{"cause", cause_value(commit)}}), cursor, binding,
                           page);
  };
  return engine::read_commit_diff(call.graph(), page.to.empty() ? call.text("id") : page.to,
                                  call.branch(), selected_changes(call, page.position), reply);
}

Status handle_commit(Call& call) {
  BRAID_ASSIGN(const CommitInfo commit, find_commit(call, call.text("id"), call.branch()));
  return call.reply(commit_value(commit));
}

Status handle_commits(Call& call) {
  const std::string branch = call.branch();
  const std::string binding = "commits " + branch;
  PageRoom room(call);
  BRAID_TRY(room.read_limit());
  BRAID_ASSIGN(PageToken page, open_page_token(call, binding));
  BRAID_ASSIGN(
      auto found,
      call.graph().history({.revision = page.from, .branch = branch, .limit = room.entries() + 1}));
  if (page.to.empty() && !found.empty()) page.to = found.front().id.to_string();
  if (call.text("listing", "history") != "history") found.clear();  // all commits are published
  Value::Object body = json::object({{"head_commit_id", ops::text_or_null(page.to)}});
  Value::List commits;
  for (const CommitInfo& commit : found) {
    Value entry = commit_value(commit);
    BRAID_ASSIGN(const bool fits, room.take(entry));
    if (!fits) {
      page.from = commit.id.to_string();
      json::set(body, "next_page_token", seal_page_token(call, binding, page));
      break;
    }
    commits.push_back(std::move(entry));
  }
  json::set(body, "commits", std::move(commits));
  return call.reply(std::move(body));
}

void add_diff_routes(Routes& routes, const shape::Fields& filter, const shape::Fields& page) {
  using shape::Fields, shape::branch, shape::flag, shape::join, shape::list, shape::nullable,
      shape::object, shape::required, shape::text;
  const Fields diff = join(
      {nullable(text("from_commit_id", "The commit before the changes; null for the empty graph")),
       nullable(text("to_commit_id", "The commit after the changes; null for the empty graph")),
       nullable(text("base_commit_id", "The merge base, in the diff of a branch"))},
      page);
  routes.push_back(
      {.name = "diff",
       .method = "GET",
       .path = "/graphs/{graph}/diff",
       .summary = "List the net changes between two revisions",
       .request = join({text("from", "A branch, tag or commit; the empty graph by default"),
                        required(text("to", "A branch, tag or commit")), branch()},
                       filter),
       .response = diff,
       .operation = "diff",
       .handle = handle_diff});
  const Fields summary{
      list(object("changes", {}, "The numbers of changed rows by type")),
      list(object("schema", {}, "The changes to the schema")),
      list(object("dropped", {}, "The data that the changes to the schema remove")),
      list(object("properties", {}, "The numbers of changed values by property")),
      list(object("commits", {}, "The latest commits of the source since the merge base")),
      flag("has_more_commits", "If true, earlier commits are not listed")};
  routes.push_back(
      {.name = "branches_diff",
       .method = "GET",
       .path = "/graphs/{graph}/branches/diff",
       .summary = "List the changes of a branch since its merge base with another",
       .request =
           join({required(text("source", "The changed branch")), text("target", "main by default"),
                 flag("summary", "Also return totals, dropped data and commits")},
                filter),
       .response = join(diff, {object("summary", summary, "With `summary`, on the first page")}),
       .operation = "diff",
       .handle = handle_branch_diff});
}

}  // namespace

void add_history_routes(Routes& routes) {
  using shape::Fields, shape::branch, shape::choice, shape::join, shape::list, shape::nullable,
      shape::object, shape::required, shape::text;
  const Fields filter =
      join(join(filter_fields(), page_fields()),
           {shape::flag("exact_type", "Match type against all labels, as A:B"),
            shape::flag("endpoints", "Also return the nodes of the edges"), vectors_field()});
  const Fields node{
      required(text("type", "The type of the node")), required(text("id", "The id of the node")),
      required(object("properties", {}, "Its scalar properties, with strings cut to 200 bytes")),
      list(text("labels", "The labels of a schemaless node"))};
  const Fields page =
      join(changes_shape(),
           {shape::next_page_token(),
            list(object("nodes", node, "With `endpoints`: the nodes of the page's edges"))});
  add_diff_routes(routes, filter, page);
  routes.push_back(
      {.name = "commits_list",
       .method = "GET",
       .path = "/graphs/{graph}/commits",
       .summary = "List the commits of a branch, newest first",
       .actions = {Action::kRead},
       .request = join({branch(), choice("listing", {"history", "unpublished", "unattached"},
                                         "Only history has entries")},
                       page_fields()),
       .response = {required(list(object("commits", commit_shape(), "The commits, newest first"))),
                    nullable(text("head_commit_id",
                                  "The head when the first page was read; null if there is none")),
                    shape::next_page_token()},
       .operation = "log",
       .handle = handle_commits});
  routes.push_back({.name = "commits_get",
                    .method = "GET",
                    .path = "/graphs/{graph}/commits/{id}",
                    .summary = "Describe a commit",
                    .actions = {Action::kRead},
                    .request = {branch(), text("id", "The commit")},
                    .response = commit_shape(),
                    .operation = "show",
                    .handle = handle_commit});
  routes.push_back({.name = "commits_changes",
                    .method = "GET",
                    .path = "/graphs/{graph}/commits/{id}/changes",
                    .summary = "List the rows that a commit changed",
                    .actions = {Action::kRead},
                    .request = join({branch(), text("id", "The commit")}, filter),
                    .response = join({cause_shape()}, page),
                    .operation = "show",
                    .handle = handle_commit_changes});
}

}  // namespace braid::api
