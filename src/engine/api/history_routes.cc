// SPDX-License-Identifier: Apache-2.0
// Commits and diffs.
#include <utility>

#include "engine/api/changes.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

Status reply_with_page(Call& call, Value::Object body, Diff diff, const std::string& binding,
                       std::uint64_t offset) {
  BRAID_ASSIGN(const std::uint64_t limit, page_limit(call));
  ChangeFilter(call).apply(diff);
  BRAID_TRY(call.add_changes(body, diff, offset, limit));
  if (offset + limit < diff.rows.size()) {
    const PageToken next{diff.from ? diff.from->to_string() : "",
                         diff.to ? diff.to->to_string() : "", offset + limit};
    json::set(body, "next_page_token", seal_page_token(call, binding, next));
  }
  return call.reply(std::move(body));
}

Status reply_with_diff(Call& call, const std::string& from, const std::string& to,
                       bool from_merge_base) {
  const std::string binding = ChangeFilter(call).binding({"diff", from, to, from_merge_base});
  BRAID_ASSIGN(const PageToken page, open_page_token(call, binding));
  const DiffOptions options{.branch = call.text("branch", "main"),
                            .from_merge_base = from_merge_base};
  BRAID_ASSIGN(Diff diff, call.graph().diff(page.from.empty() ? from : page.from,
                                            page.to.empty() ? to : page.to, options));
  if (page.offset > 0 && ((page.from.empty() && diff.from) || (page.to.empty() && diff.to))) {
    return Error(ErrorCode::read_set_changed,
                 "a branch that was empty at the first page has changed; request the diff again");
  }
  Value::Object body = json::object(
      {{"from_commit_id", commit_id_value(diff.from)}, {"to_commit_id", commit_id_value(diff.to)}});
  if (from_merge_base) json::set(body, "base_commit_id", commit_id_value(diff.from));
  return reply_with_page(call, std::move(body), std::move(diff), binding, page.offset);
}

Status handle_diff(Call& call) {
  return reply_with_diff(call, call.text("from"), call.text("to"), false);
}

Status handle_branch_diff(Call& call) {
  return reply_with_diff(call, call.text("target", "main"), call.text("source"), true);
}

Result<Diff> changes_of_commit(Call& call, const CommitInfo& commit) {
  const std::string branch = call.text("branch", "main");
  if (!commit.parents.empty())
    return call.graph().diff(commit.parents.front().to_string(), commit.id.to_string(),
                             {.branch = branch});
  // No revision names the empty graph, but the feed starts there.
  BRAID_ASSIGN(FeedPage first,
               call.graph().feed({.branch = call.text("branch", commit.branch), .limit = 1}));
  if (!first.entries.empty() && first.entries.front().commit.id == commit.id)
    return std::move(first.entries.front().changes);
  return bad_field("branch", "must name a branch whose history starts with this commit");
}

Status handle_commit_changes(Call& call) {
  const std::string binding = ChangeFilter(call).binding({"commit", call.text("id")});
  BRAID_ASSIGN(const PageToken page, open_page_token(call, binding));
  BRAID_ASSIGN(
      const CommitInfo commit,
      find_commit(call, page.to.empty() ? call.text("id") : page.to, call.text("branch", "main")));
  BRAID_ASSIGN(Diff diff, changes_of_commit(call, commit));
  return reply_with_page(call, json::object({{"cause", cause_value(commit)}}), std::move(diff),
                         binding, page.offset);
}

Status handle_commit(Call& call) {
  BRAID_ASSIGN(const CommitInfo commit,
               find_commit(call, call.text("id"), call.text("branch", "main")));
  return call.reply(commit_value(commit));
}

Status handle_commits(Call& call) {
  const std::string branch = call.text("branch", "main");
  const std::string binding = "commits " + branch;
  BRAID_ASSIGN(const std::uint64_t limit, page_limit(call));
  BRAID_ASSIGN(PageToken page, open_page_token(call, binding));
  BRAID_ASSIGN(auto found,
               call.graph().history({.revision = page.from, .branch = branch, .limit = limit + 1}));
  if (page.to.empty() && !found.empty()) page.to = found.front().id.to_string();
  if (call.text("listing", "history") != "history") found.clear();  // all commits are published
  Value::Object body = json::object({{"head_commit_id", optional_text(page.to)}});
  if (found.size() > limit) {
    page.from = found.back().id.to_string();
    found.pop_back();
    json::set(body, "next_page_token", seal_page_token(call, binding, page));
  }
  Value::List commits;
  for (const CommitInfo& commit : found) commits.emplace_back(commit_value(commit));
  json::set(body, "commits", std::move(commits));
  return call.reply(std::move(body));
}

}  // namespace

void add_history_routes(Routes& routes) {
  using shape::Fields, shape::branch, shape::choice, shape::join, shape::list, shape::nullable,
      shape::object, shape::required, shape::text;
  const Fields filter = join(ChangeFilter::fields(), page_fields());
  const Fields page = join(changes_shape(), {text("next_page_token")});
  const Fields diff = join({nullable(text("from_commit_id")), nullable(text("to_commit_id")),
                            nullable(text("base_commit_id"))},
                           page);
  routes.push_back({.name = "diff",
                    .method = "GET",
                    .path = "/graphs/{graph}/diff",
                    .summary = "List the net changes between two revisions",
                    .actions = {Action::kRead},
                    .request = join({required(text("from", "A branch, tag or commit")),
                                     required(text("to", "A branch, tag or commit")), branch()},
                                    filter),
                    .response = diff,
                    .operation = "diff",
                    .handle = handle_diff});
  routes.push_back(
      {.name = "branches_diff",
       .method = "GET",
       .path = "/graphs/{graph}/branches/diff",
       .summary = "List the changes of a branch since its merge base with another",
       .actions = {Action::kRead},
       .request = join({required(text("source")), text("target", "main by default")}, filter),
       .response = diff,
       .operation = "diff",
       .handle = handle_branch_diff});
  routes.push_back(
      {.name = "commits_list",
       .method = "GET",
       .path = "/graphs/{graph}/commits",
       .summary = "List the commits of a branch, newest first",
       .actions = {Action::kRead},
       .request = join({branch(), choice("listing", {"history", "unpublished", "unattached"},
                                         "Only history has entries")},
                       page_fields()),
       .response = {required(list(object("commits", commit_shape()))),
                    nullable(text("head_commit_id")), text("next_page_token")},
       .operation = "log",
       .handle = handle_commits});
  routes.push_back({.name = "commits_get",
                    .method = "GET",
                    .path = "/graphs/{graph}/commits/{id}",
                    .summary = "Describe a commit",
                    .actions = {Action::kRead},
                    .request = {branch()},
                    .response = commit_shape(),
                    .operation = "show",
                    .handle = handle_commit});
  routes.push_back({.name = "commits_changes",
                    .method = "GET",
                    .path = "/graphs/{graph}/commits/{id}/changes",
                    .summary = "List the rows that a commit changed",
                    .actions = {Action::kRead},
                    .request = join({branch()}, filter),
                    .response = join({cause_shape()}, page),
                    .operation = "show",
                    .handle = handle_commit_changes});
}

}  // namespace braid::api
