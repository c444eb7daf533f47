// SPDX-License-Identifier: Apache-2.0
#include "engine/api/response.h"

#include <utility>

#include "engine/api/query_response.h"
#include "engine/core/access/snapshot_schema.h"
#include "engine/core/vector_warnings.h"
#include "engine/operations/changes.h"
#include "engine/operations/reports.h"
#include "engine/operations/results/shapes.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

Value::Object receipt_value(const Receipt& receipt) {
  return with_row_counts(receipt, json::object({{"key", receipt.key},
                                                {"replayed", receipt.replayed},
                                                {"key_valid_until_ms", receipt.key_valid_until_ms},
                                                {"version", receipt.version.value},
                                                {"position", receipt.position.value},
                                                {"sequence", receipt.sequence.value}}));
}

Value::Object brief_commit(const CommitId& id, Version version) {
  return json::object({{"graph_commit_id", id.to_string()},
                       {"kind", "published"},
                       {"graph_manifest_version", version.value},
                       {"created_at", id.ulid.time_ms() * 1000}});
}

shape::Field required_integer(const ops::returns::Member& member) {
  return shape::required(
      shape::integer(std::string(member.name).c_str(), std::string(member.help).c_str()));
}

}  // namespace

const char* entity_kind(bool is_edge) { return is_edge ? "edge" : "node"; }

std::string graph_uri(const Call& call) { return "/graphs/" + call.graph_name(); }

std::optional<CommitId> head_of(const Snapshot& snapshot) {
  const CommitId head = snapshot.commit();
  return head.ulid.is_zero() ? std::nullopt : std::optional(head);
}

Result<CommitInfo> find_commit(Call& call, const std::string& revision, const std::string& branch) {
  BRAID_ASSIGN(auto commits,
               call.graph().history({.revision = revision, .branch = branch, .limit = 1}));
  if (commits.empty())
    return Error(ErrorCode::not_found, "the branch has no commits").with("revision", revision);
  return std::move(commits.front());
}

const schema::Schema& schema_of(const Snapshot& snapshot) {
  return engine::snapshot_schema(snapshot);
}

const schema::RecordType* declared_type(const schema::Schema& types, std::string_view name,
                                        bool is_edge) {
  if (types.is_schemaless()) return nullptr;
  if (is_edge) return types.edge_type(name);
  return types.node_type(name);
}

shape::Fields commit_shape() {
  using shape::choice, shape::integer, shape::list, shape::nullable, shape::object, shape::required,
      shape::text;
  return {
      required(text("graph_commit_id", "The id of the commit")),
      required(choice("kind", {"published"}, "Every commit is published")),
      required(integer("graph_manifest_version", "The version of the branch after the commit")),
      required(integer("created_at", "Microseconds since 1970")),
      text("graph_branch", "The branch on which the commit was made"),
      text("parent_commit_id", "The first parent; absent if there is none"),
      text("merged_parent_commit_id", "The second parent, which a merge has"),
      text("actor_id", "The actor that made the commit"),
      text("author", "The author whom a clone has named, if the actor pushed another's commit"),
      text("committed_at", "The time from which reads see it"),
      text("surface", "The type of request that made it"),
      nullable(text("purpose", "The reason that the actor gave, if any")),
      list(object("totals",
                  {text("entity_kind", "node or edge"), text("type_name", "The name of the type"),
                   integer("inserted", "The number of rows inserted"),
                   integer("updated", "The number of rows updated"),
                   integer("deleted", "The number of rows deleted")},
                  "The numbers of changed rows by type"))};
}

Value::Object commit_value(const CommitInfo& commit) {
  Value::Object out = brief_commit(commit.id, commit.version);
  json::set(out, "graph_branch", commit.branch);
  if (!commit.parents.empty()) json::set(out, "parent_commit_id", commit.parents[0].to_string());
  if (commit.parents.size() > 1)
    json::set(out, "merged_parent_commit_id", commit.parents[1].to_string());
  json::set(out, "actor_id", commit.actor.value_or(commit.principal));
  if (!commit.author.empty()) json::set(out, "author", commit.author);
  json::set(out, "committed_at", DateTime{commit.committed_ms});
  json::set(out, "surface", commit.surface);
  json::set(out, "purpose", ops::text_or_null(commit.purpose));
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

std::optional<CommitInfo> logged_commit(Call& call, const std::string& id,
                                        const std::string& branch) {
  if (!call.is_allowed({Action::kRead, branch})) return std::nullopt;
  // The write is durable, so a failure to describe it must not fail the request.
  Result<CommitInfo> commit = find_commit(call, id, branch);
  if (!commit) return std::nullopt;
  return *std::move(commit);
}

shape::Fields version_and_position_shape() {
  return {required_integer(ops::returns::kNewVersion), required_integer(ops::returns::kPosition)};
}

shape::Fields row_counts_shape() {
  shape::Fields counts;
  for (const std::string_view name : {"nodes_inserted", "nodes_updated", "nodes_deleted",
                                      "edges_inserted", "edges_updated", "edges_deleted"}) {
    for (const ops::returns::Member& member : ops::returns::kRowCounts) {
      if (member.name == name) counts.push_back(required_integer(member));
    }
  }
  return counts;
}

shape::Field key_validity_field() {
  return shape::integer("key_valid_until_ms",
                        "When the key expires, in milliseconds since 1970; 0 if it is not stored");
}

shape::Fields receipt_shape() {
  using shape::Fields, shape::flag, shape::nullable, shape::object, shape::required, shape::text;
  Fields receipt{
      required(text("key", "The idempotency key")),
      required(flag("replayed", "Whether an earlier request with this key made the change"))};
  receipt.push_back(required(key_validity_field()));
  receipt = shape::join(std::move(receipt), version_and_position_shape());
  receipt.push_back(required_integer(ops::returns::kNewSequence));
  receipt = shape::join(std::move(receipt), row_counts_shape());
  receipt.push_back(
      shape::list(text("warnings", "About computed vectors; absent if there are none")));
  return {text("actor_id", "The actor of the request"),
          nullable(object("commit", commit_shape(), "Null if nothing changed")),
          object("receipt", std::move(receipt), "What the write did, and its idempotency key")};
}

Value::Object with_row_counts(const Receipt& receipt, Value::Object members) {
  json::set(members, "nodes_inserted", receipt.nodes_inserted);
  json::set(members, "nodes_updated", receipt.nodes_updated);
  json::set(members, "nodes_deleted", receipt.nodes_deleted);
  json::set(members, "edges_inserted", receipt.edges_inserted);
  json::set(members, "edges_updated", receipt.edges_updated);
  json::set(members, "edges_deleted", receipt.edges_deleted);
  return members;
}

void add_receipt(Value::Object& body, const Receipt& receipt, const WriteOptions& options) {
  json::set(body, "actor_id", options.actor);
  json::set(body, "commit",
            receipt.commit ? Value(brief_commit(*receipt.commit, receipt.version)) : Value());
  Value::Object fields = receipt_value(receipt);
  if (const auto warnings = engine::vector_warnings(receipt); !warnings.empty())
    json::set(fields, "warnings", text_list(warnings));
  json::set(body, "receipt", std::move(fields));
}

Value conflict_list(const MergeResult& result) {
  Value::List out;
  for (const MergeConflict& conflict : result.conflicts) {
    out.emplace_back(
        ops::with_description(json::object({{"kind", name_of(conflict.kind)},
                                            {"entity_kind", entity_kind(conflict.is_edge)},
                                            {"type_name", conflict.type},
                                            {"entity_id", ops::text_or_null(conflict.row)},
                                            {"message", conflict.message},
                                            {"conflict", conflict.id},
                                            {"property", ops::text_or_null(conflict.property)},
                                            {"base", conflict.base},
                                            {"ours", conflict.ours},
                                            {"theirs", conflict.theirs},
                                            {"resolved", conflict.resolution.has_value()}}),
                              conflict));
  }
  return out;
}

Status reply_with_conflicts(Call& call, const MergeResult& result) {
  Value::Object members = json::object({{"merge_conflicts", conflict_list(result)},
                                        {"source_commit_id", ops::commit_value(result.source)}});
  apply_vectors_field(call, members);
  return call.reply_error(Error(ErrorCode::merge_conflicts,
                                "the merge has unresolved conflicts; the target is unchanged"),
                          members);
}

BodyStream::BodyStream(Call& call, std::string_view media, Headers headers, int status)
    : call_(call),
      headers_(std::move(headers)),
      status_(status),
      reports_errors_(media == kNdjsonMedia && call.presets().has_error_line) {
  headers_.emplace_back("Content-Type", media);
}

Status BodyStream::write(std::string_view bytes) {
  if (bytes.empty()) return Unit{};
  if (!std::exchange(has_begun_, true)) BRAID_TRY(call_.begin(status_, headers_));
  return call_.write(bytes);
}

Status BodyStream::end(const Status& outcome) {
  if (outcome && !has_begun_) return call_.send(status_, headers_, {});
  if (!outcome && has_begun_ && reports_errors_)
    BRAID_TRY(write("{\"@error\":" + json::to_text(call_.error_body(outcome.error())) + "}\n"));
  return outcome;
}

Headers snapshot_headers(const Snapshot& snapshot) {
  Headers headers{{"Braid-Version", std::to_string(snapshot.version().value)}};
  if (const auto head = head_of(snapshot)) headers.emplace_back("Braid-Commit", head->to_string());
  return headers;
}

}  // namespace braid::api
