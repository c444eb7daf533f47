// SPDX-License-Identifier: Apache-2.0
#include "server/routes/response.h"

#include <utility>

#include "formats/json/json.h"
#include "server/pipeline/error_response.h"
#include "server/routes/omnigraph.h"

namespace braid::api {
namespace {

Value::Object receipt_value(const Receipt& receipt) {
  return json::object({{"key", receipt.key},
                       {"replayed", receipt.replayed},
                       {"key_valid_until_ms", receipt.key_valid_until_ms},
                       {"version", receipt.version.value},
                       {"position", receipt.position.value},
                       {"sequence", receipt.sequence.value},
                       {"nodes_inserted", receipt.nodes_inserted},
                       {"nodes_updated", receipt.nodes_updated},
                       {"nodes_deleted", receipt.nodes_deleted},
                       {"edges_inserted", receipt.edges_inserted},
                       {"edges_updated", receipt.edges_updated},
                       {"edges_deleted", receipt.edges_deleted}});
}

Value::Object brief_commit(const CommitId& id, Version version) {
  return json::object({{"graph_commit_id", id.to_string()},
                       {"kind", "published"},
                       {"graph_manifest_version", version.value},
                       {"created_at", id.ulid.time_ms() * 1000}});
}

}  // namespace

Value optional_text(const std::string& text) { return text.empty() ? Value() : Value(text); }

Value text_list(const std::vector<std::string>& texts) {
  return Value::List(texts.begin(), texts.end());
}

const char* entity_kind(bool is_edge) { return is_edge ? "edge" : "node"; }

std::string graph_uri(const Call& call) { return "/graphs/" + call.served().name; }

std::optional<CommitId> head_of(const Snapshot& snapshot) {
  if (snapshot.commit().ulid.is_zero()) return std::nullopt;
  return snapshot.commit();
}

Value commit_id_value(const Call& call, const std::optional<CommitId>& commit) {
  if (!commit && !call.is_omnigraph()) return {};
  return commit.value_or(CommitId{}).to_string();
}

Result<CommitInfo> find_commit(Call& call, const std::string& revision, const std::string& branch) {
  BRAID_ASSIGN(auto commits,
               call.graph().history({.revision = revision, .branch = branch, .limit = 1}));
  if (commits.empty())
    return Error(ErrorCode::not_found, "the branch has no commits").with("revision", revision);
  return std::move(commits.front());
}

shape::Fields commit_shape() {
  using shape::choice, shape::integer, shape::list, shape::nullable, shape::object, shape::required,
      shape::text;
  return {required(text("graph_commit_id")),
          required(choice("kind", {"published"})),
          required(integer("graph_manifest_version")),
          required(integer("created_at", "Microseconds since 1970")),
          text("graph_branch"),
          text("parent_commit_id"),
          text("merged_parent_commit_id"),
          text("actor_id"),
          text("committed_at", "The time from which reads see it"),
          text("surface", "The type of request that made it"),
          nullable(text("purpose")),
          list(object("totals", {text("entity_kind"), text("type_name"), integer("inserted"),
                                 integer("updated"), integer("deleted")}))};
}

Value::Object commit_value(const Call& call, const CommitInfo& commit) {
  Value::Object out = brief_commit(commit.id, commit.version);
  json::set(out, "graph_branch", commit.branch);
  if (!commit.parents.empty()) json::set(out, "parent_commit_id", commit.parents[0].to_string());
  if (commit.parents.size() > 1)
    json::set(out, "merged_parent_commit_id", commit.parents[1].to_string());
  json::set(out, "actor_id", commit.actor.value_or(commit.principal));
  if (call.is_omnigraph()) return out;
  json::set(out, "committed_at", DateTime{commit.committed_ms});
  json::set(out, "surface", commit.surface);
  json::set(out, "purpose", optional_text(commit.purpose));
  Value::List totals;
  for (const TypeChange& each : commit.changes) {
    totals.emplace_back(json::object({{"entity_kind", entity_kind(each.is_edge)},
                                      {"type_name", each.type},
                                      {"inserted", each.inserted},
                                      {"updated", each.updated},
                                      {"deleted", each.deleted}}));
  }
  json::set(out, "totals", std::move(totals));
  return out;
}

std::optional<CommitInfo> logged_commit(Call& call, const Receipt& receipt,
                                        const std::string& branch) {
  if (!receipt.commit || !call.is_allowed({Action::kRead, branch})) return std::nullopt;
  // The write is durable, so a failure to describe it must not fail the request.
  Result<CommitInfo> commit = find_commit(call, receipt.commit->to_string(), branch);
  if (!commit) return std::nullopt;
  return *std::move(commit);
}

shape::Fields receipt_shape() {
  using shape::Fields, shape::flag, shape::integer, shape::nullable, shape::object, shape::required,
      shape::text;
  Fields receipt{
      required(text("key", "The idempotency key")),
      required(flag("replayed", "Whether an earlier request with this key made the change"))};
  for (const char* name :
       {"key_valid_until_ms", "version", "position", "sequence", "nodes_inserted", "nodes_updated",
        "nodes_deleted", "edges_inserted", "edges_updated", "edges_deleted"})
    receipt.push_back(required(integer(name)));
  return {text("actor_id"), nullable(object("commit", commit_shape(), "Null if nothing changed")),
          object("receipt", std::move(receipt))};
}

void add_receipt(Value::Object& body, Call& call, const Receipt& receipt,
                 const WriteOptions& options) {
  json::set(body, "actor_id", options.actor);
  json::set(body, "commit",
            receipt.commit ? Value(brief_commit(*receipt.commit, receipt.version)) : Value());
  if (!call.is_omnigraph()) {
    json::set(body, "receipt", receipt_value(receipt));
  } else if (const auto commit = logged_commit(call, receipt, options.branch)) {
    json::set(body, "commit", commit_value(call, *commit));
  }
}

const char* merge_outcome(const MergeResult& result) {
  constexpr const char* kNames[] = {"already_up_to_date", "fast_forward", "merged", "conflicts"};
  return kNames[static_cast<std::size_t>(result.outcome)];
}

Value conflict_list(const Call& call, const MergeResult& result) {
  Value::List out;
  for (const MergeConflict& conflict : result.conflicts) {
    Value::Object entry = json::object({{"kind", name_of(conflict.kind)},
                                        {"entity_kind", entity_kind(conflict.is_edge)},
                                        {"type_name", conflict.type},
                                        {"entity_id", optional_text(conflict.row)},
                                        {"message", conflict.message}});
    if (!call.is_omnigraph()) {
      json::set(entry, "conflict", conflict.id);
      json::set(entry, "property", optional_text(conflict.property));
      json::set(entry, "base", conflict.base);
      json::set(entry, "ours", conflict.ours);
      json::set(entry, "theirs", conflict.theirs);
      json::set(entry, "resolved", conflict.resolution.has_value());
    }
    out.emplace_back(std::move(entry));
  }
  return out;
}

Status reply_with_conflicts(Call& call, const MergeResult& result) {
  return call.reply_error(Error(ErrorCode::merge_conflicts,
                                "the merge has unresolved conflicts; the target is unchanged"),
                          json::object({{"merge_conflicts", conflict_list(call, result)}}));
}

Error with_entity_kind(Call& call, const Error& error) {
  const std::string* const type = error.detail("type");
  if (!call.is_omnigraph() || error.code() != ErrorCode::key_conflict || type == nullptr)
    return error;
  const Result<Snapshot> snapshot =
      call.graph().read(call.text("from", call.text("branch", "main")));
  if (!snapshot) return error;
  return error.with("entity_kind", entity_kind(schema_of(*snapshot).node_type(*type) == nullptr));
}

BodyStream::BodyStream(Call& call, std::string_view media, net::Headers headers, int status)
    : call_(call),
      headers_(std::move(headers)),
      status_(status),
      reports_errors_(media == kNdjsonMedia && !call.is_omnigraph()) {
  headers_.emplace_back("Content-Type", media);
}

Status BodyStream::write(std::string_view bytes) {
  if (bytes.empty()) return Unit{};
  if (!std::exchange(has_begun_, true)) BRAID_TRY(call_.exchange().begin(status_, headers_));
  return call_.exchange().write(bytes);
}

Status BodyStream::end(const Status& outcome) {
  if (outcome && !has_begun_) return call_.exchange().send(status_, headers_, {});
  if (!outcome && has_begun_ && reports_errors_)
    BRAID_TRY(write("{\"@error\":" + late_error_json(call_, outcome.error()) + "}\n"));
  return outcome;
}

net::Headers snapshot_headers(const Snapshot& snapshot) {
  net::Headers headers{{"Braid-Version", std::to_string(snapshot.version().value)}};
  if (const auto head = head_of(snapshot)) headers.emplace_back("Braid-Commit", head->to_string());
  return headers;
}

std::string late_error_json(Call& call, const Error& error) {
  return json::to_text(server::error_response(call.report(error), call.is_omnigraph()).body);
}

}  // namespace braid::api
