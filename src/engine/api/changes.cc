// SPDX-License-Identifier: Apache-2.0
#include "engine/api/changes.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/base64.h"
#include "engine/api/header_values.h"
#include "engine/api/response.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

std::vector<std::string> sorted_set(std::vector<std::string> texts) {
  std::sort(texts.begin(), texts.end());
  texts.erase(std::unique(texts.begin(), texts.end()), texts.end());
  return texts;
}

bool is_selected(const std::vector<std::string>& wanted, std::string_view name) {
  return wanted.empty() || std::binary_search(wanted.begin(), wanted.end(), name);
}

const char* change_op(RowChange::Kind kind) {
  if (kind == RowChange::Kind::kInserted) return "insert";
  return kind == RowChange::Kind::kUpdated ? "update" : "delete";
}

Value schema_change_value(const SchemaChange& change) {
  constexpr const char* kNames[] = {"add", "drop", "rename", "relax", "tighten", "alter"};
  return json::object({{"change", kNames[static_cast<std::size_t>(change.kind)]},
                       {"entity_kind", entity_kind(change.is_edge)},
                       {"type_name", change.type},
                       {"property", optional_text(change.property)},
                       {"before", optional_text(change.before)},
                       {"after", optional_text(change.after)}});
}

Value row_image_value(RowState row, bool is_edge) {
  for (Value& value : row.properties.values) {
    if (!value.is<Blob>()) continue;
    std::string text = "base64:";
    columnar::append_base64(text, value.as<Blob>()->bytes);
    value = std::move(text);
  }
  Value::Object out;
  json::set(out, "properties", std::move(row.properties));
  if (!row.labels.empty()) json::set(out, "labels", text_list(row.labels));
  if (!is_edge) return out;
  Value::Object endpoints = json::object({{"from", row.from}, {"to", row.to}});
  if (!row.from_type.empty()) {
    json::set(endpoints, "from_type", row.from_type);
    json::set(endpoints, "to_type", row.to_type);
  }
  json::set(out, "endpoints", std::move(endpoints));
  return out;
}

Value change_value(RowDiff row, const schema::Schema& types) {
  const schema::RecordType* const type = declared_type(types, row.type, row.is_edge);
  const std::string type_id = type == nullptr ? row.type : std::to_string(type->id.value);
  Value::Object out = json::object({{"kind", entity_kind(row.is_edge)},
                                    {"type", json::object({{"id", type_id}, {"name", row.type}})},
                                    {"id", row.id},
                                    {"op", change_op(row.kind)}});
  if (row.before) json::set(out, "before", row_image_value(*std::move(row.before), row.is_edge));
  if (row.after) json::set(out, "after", row_image_value(*std::move(row.after), row.is_edge));
  if (!row.changed.empty()) json::set(out, "changed", text_list(row.changed));
  return out;
}

}  // namespace

ChangeFilter::ChangeFilter(const Call& call)
    : kinds_(sorted_set(call.texts("kind"))),
      types_(sorted_set(call.texts("type"))),
      operations_(sorted_set(call.texts("op"))) {}

shape::Fields ChangeFilter::fields() {
  using shape::choice, shape::list, shape::text;
  return {list(choice("kind", {"node", "edge"}, "Only these kinds of rows")),
          list(text("type", "Only these types")),
          list(choice("op", {"insert", "update", "delete"}, "Only these operations"))};
}

bool ChangeFilter::admits_kind(bool is_edge) const {
  return is_selected(kinds_, entity_kind(is_edge));
}

bool ChangeFilter::admits_type(const std::string& type, bool is_edge) const {
  return admits_kind(is_edge) && is_selected(types_, type);
}

void ChangeFilter::apply(Diff& diff) const {
  const auto has_label = [&](const std::optional<RowState>& side) {
    return side && std::ranges::any_of(side->labels, [&](const std::string& label) {
             return admits_type(label, false);
           });
  };
  std::erase_if(diff.rows, [&](const RowDiff& row) {
    return !is_selected(operations_, change_op(row.kind)) ||
           !(admits_type(row.type, row.is_edge) || has_label(row.before) || has_label(row.after));
  });
  std::sort(diff.rows.begin(), diff.rows.end(), [](const RowDiff& a, const RowDiff& b) {
    return std::tie(a.is_edge, a.type, a.id) < std::tie(b.is_edge, b.type, b.id);
  });
}

std::string ChangeFilter::binding(Value::List subject) const {
  subject.insert(subject.end(), {text_list(kinds_), text_list(types_), text_list(operations_)});
  return json::to_text(std::move(subject));
}

shape::Fields page_fields() {
  return {shape::integer("limit", "The size of a page: 1,000 by default, at most 8,192"),
          shape::text("page_token", "The next_page_token of the previous page")};
}

Result<std::uint64_t> page_limit(const Call& call) {
  return count_field(call, "limit", 1'000, 8'192);
}

std::string seal_page_token(const Call& call, const std::string& binding, const PageToken& token) {
  return call.seal_cursor("page" + binding,
                          fmt::format("{}_{}_{}", token.from, token.to, token.offset));
}

Result<PageToken> open_page_token(const Call& call, const std::string& binding) {
  if (call.field("page_token") == nullptr) return PageToken{};
  BRAID_ASSIGN(const std::string text, call.open_cursor("page" + binding, call.text("page_token")));
  const auto parts = split_trimmed(text, '_');
  const auto offset = net::parse_number<std::uint64_t>(parts.back());
  if (parts.size() != 3 || !offset) return bad_field("page_token", "is not a token of this route");
  return PageToken{std::string(parts[0]), std::string(parts[1]), *offset};
}

std::string feed_binding(const Call& call) {
  return ChangeFilter(call).binding({"feed", call.text("branch", "main")});
}

std::string feed_position(const Snapshot& snapshot) {
  return head_of(snapshot) ? snapshot.commit().to_string() : kFeedBeginning;
}

shape::Fields changes_shape() {
  using shape::Fields, shape::choice, shape::list, shape::object, shape::required, shape::text;
  const Fields image{required(object("properties")), list(text("labels")),
                     object("endpoints", {required(text("from")), required(text("to")),
                                          text("from_type"), text("to_type")})};
  const Fields change{required(choice("kind", {"node", "edge"})),
                      required(object("type", {required(text("id")), required(text("name"))})),
                      required(text("id")),
                      required(choice("op", {"insert", "update", "delete"})),
                      object("before", image),
                      object("after", image),
                      list(text("changed"))};
  return {required(list(object("changes", change))), list(object("schema_changes"))};
}

Result<Snapshot> snapshot_after(Call& call, const Diff& diff) {
  ReadAt at;
  at.branch = call.text("source", call.text("branch", "main"));
  at.commit = diff.to;
  Result<Snapshot> exact = call.graph().read(at);
  return exact ? std::move(exact) : call.graph().read(at.branch);
}

Status add_changes(Value::Object& body, Call& call, const Diff& diff, std::uint64_t offset,
                   std::uint64_t limit) {
  Value::List changes;
  if (offset < diff.rows.size()) {
    BRAID_ASSIGN(const Snapshot snapshot, snapshot_after(call, diff));
    for (std::size_t i = offset; i < diff.rows.size() && changes.size() < limit; ++i)
      changes.push_back(change_value(diff.rows[i], schema_of(snapshot)));
  }
  json::set(body, "changes", std::move(changes));
  if (offset > 0 || diff.schema.empty()) return Unit{};
  Value::List declarations;
  for (const SchemaChange& change : diff.schema)
    declarations.push_back(schema_change_value(change));
  json::set(body, "schema_changes", std::move(declarations));
  return Unit{};
}

shape::Field cause_shape() {
  using shape::integer, shape::object, shape::required, shape::text;
  return required(object(
      "cause", {required(text("graph_commit_id")), required(text("authored_branch")),
                required(integer("authored_at", "Microseconds since 1970")), text("actor_id"),
                text("parent_commit_id"), text("merged_parent_commit_id")}));
}

Value cause_value(const CommitInfo& commit) {
  Value::Object out = json::object({{"graph_commit_id", commit.id.to_string()},
                                    {"authored_branch", commit.branch},
                                    {"authored_at", commit.authored_ms * 1000},
                                    {"actor_id", commit.actor.value_or(commit.principal)}});
  if (!commit.parents.empty()) json::set(out, "parent_commit_id", commit.parents[0].to_string());
  if (commit.parents.size() > 1)
    json::set(out, "merged_parent_commit_id", commit.parents[1].to_string());
  return out;
}

}  // namespace braid::api
