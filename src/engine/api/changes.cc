// SPDX-License-Identifier: Apache-2.0
#include "engine/api/changes.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/budget/budget.h"
#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "engine/api/header_values.h"
#include "engine/api/query_response.h"
#include "engine/api/response.h"
#include "engine/operations/changes.h"
#include "engine/operations/reports.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

/// By RowChange::Kind.
constexpr std::string_view kChangeOps[] = {"insert", "update", "delete"};
/// For the token, and the members that a page has besides its entries.
constexpr std::int64_t kPageFrameBytes = 1'024;

Value sorted_set(std::vector<std::string> texts) {
  std::sort(texts.begin(), texts.end());
  texts.erase(std::unique(texts.begin(), texts.end()), texts.end());
  return text_list(texts);
}

/// Exchanges the signs of base 64 with those that need no escape in a URL, in both directions.
std::string swap_url_signs(std::string text) {
  constexpr std::string_view kPairs = "+-/~=.";
  for (char& c : text) {
    if (const std::size_t at = kPairs.find(c); at != std::string_view::npos) c = kPairs[at ^ 1U];
  }
  return text;
}

Value row_image_value(RowState row, bool is_edge) {
  for (Value& value : row.properties.values) {
    if (value.is<Blob>()) value = ops::as_exported(std::move(value));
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

/// A change that no response can hold loses its images, so that a client can page past it.
void shorten_to_fit(Value& change, const Value::Object& body, std::size_t bytes_max) {
  if (bytes_max == 0 ||
      json::to_exact_text(change).size() + json::to_text(body).size() + kPageFrameBytes <=
          bytes_max)
    return;
  Value::Object brief = *change.as<Value::Object>();
  for (const char* image : {"before", "after"}) json::set(brief, image, Value());
  json::set(brief, "truncated", true);
  change = std::move(brief);
}

/// With the properties that can serve as a caption.
Value endpoint_value(const engine::DiffCursor::Endpoint& node, bool omits) {
  constexpr std::size_t kCaptionBytesMax = 200;
  const Value::Object& all = node.state.properties;
  Value::Object properties;
  for (std::size_t i = 0; i < all.names.size(); ++i) {
    const Value& value = all.values[i];
    if (const auto* const text = value.as<std::string>()) {
      std::string cut = text->substr(0, kCaptionBytesMax);
      cut.resize(base::utf8_end(cut));
      ops::append_field(properties, all.names[i], std::move(cut));
    } else if (!value.is<Blob>() && !value.is<Value::List>() && !value.is<Value::Object>()) {
      ops::append_field(properties, all.names[i], value);
    }
  }
  if (omits) ops::VectorOmitter().omit(properties);
  Value::Object out =
      json::object({{"type", node.type}, {"id", node.id}, {"properties", std::move(properties)}});
  if (!node.state.labels.empty()) json::set(out, "labels", text_list(node.state.labels));
  return out;
}

/// The distinct endpoints of the edges of a page.
struct PageNodes {
  Value::List values;
  std::set<std::pair<std::string, std::string>> names;

  Status add(Call& call, const engine::DiffCursor& cursor, RowDiff& edge, PageRoom& room) {
    BRAID_ASSIGN(const auto nodes, cursor.endpoints_of(edge));
    for (const engine::DiffCursor::Endpoint& node : nodes) {
      if (!names.emplace(node.type, node.id).second) continue;
      room.spend(values.emplace_back(endpoint_value(node, omits_vectors(call))));
      BRAID_TRY(call.hold(base::memory_of(values.back())));
    }
    return Unit{};
  }
};

}  // namespace

Value Call::change_value(RowDiff row, const schema::Schema& types) {
  const schema::RecordType* const type = declared_type(types, row.type, row.is_edge);
  const std::string type_id = type == nullptr ? row.type : std::to_string(type->id.value);
  Value::Object out =
      json::object({{"kind", entity_kind(row.is_edge)},
                    {"type", json::object({{"id", type_id}, {"name", row.type}})},
                    {"id", row.id},
                    {"op", std::string(kChangeOps[static_cast<std::size_t>(row.kind)])}});
  if (row.before) json::set(out, "before", row_image_value(*std::move(row.before), row.is_edge));
  if (row.after) json::set(out, "after", row_image_value(*std::move(row.after), row.is_edge));
  if (!row.changed.empty()) json::set(out, "changed", text_list(row.changed));
  const auto keeps_name = [](const std::string& was, const std::string& is) {
    return was.empty() || was == is;
  };
  if (!std::ranges::equal(row.changed_before, row.changed, keeps_name))
    json::set(out, "changed_before", text_list(row.changed_before));
  return out;
}

shape::Fields filter_fields() {
  using shape::choice, shape::list, shape::text;
  return {list(choice("kind", {"node", "edge"}, "Only these kinds of rows")),
          list(text("type", "Only these types")),
          list(choice("op", {"insert", "update", "delete"}, "Only these operations"))};
}

engine::DiffSelection selected_changes(const Call& call, std::string position) {
  const std::vector<std::string> kinds = call.texts("kind");
  engine::DiffSelection selection{
      .order = engine::DiffSelection::Order::kName,
      .shown_types = call.texts("type"),
      .has_exact_types = call.flag("exact_type"),
      .has_nodes = kinds.empty() || std::ranges::count(kinds, "node") > 0,
      .has_edges = kinds.empty() || std::ranges::count(kinds, "edge") > 0,
      .position = std::move(position)};
  for (const std::string& op : call.texts("op"))
    selection.kinds.push_back(ops::enum_named<RowChange::Kind>(kChangeOps, op));
  return selection;
}

std::string filter_binding(const Call& call, Value::List subject) {
  for (const char* name : {"kind", "type", "op"}) subject.push_back(sorted_set(call.texts(name)));
  if (call.flag("exact_type")) subject.emplace_back(call.texts("type").size() == 1);
  return json::to_text(std::move(subject));
}

std::string feed_binding(const Call& call) { return filter_binding(call, {"feed", call.branch()}); }

shape::Fields page_fields() {
  return {shape::integer("limit", "The size of a page: 1,000 by default, at most 8,192"),
          shape::text("page_token", "The next_page_token of the previous page")};
}

Status PageRoom::read_limit() {
  BRAID_ASSIGN(entries_, count_field(call_, "limit", 1'000, 8'192));
  const std::size_t bytes_max = call_.presets().response_bytes_max;
  if (bytes_max != 0 && call_.field("limit") == nullptr)
    bytes_ =
        static_cast<std::int64_t>(std::min<std::size_t>(bytes_max, INT64_MAX)) - kPageFrameBytes;
  return Unit{};
}

void PageRoom::spend(const Value& part) {
  if (bytes_) *bytes_ -= std::ssize(json::to_exact_text(part)) + 1;
}

Result<bool> PageRoom::take(const Value& entry) {
  spend(entry);
  if (!std::exchange(is_empty_, false) && bytes_.value_or(0) < 0) entries_ = 0;
  if (entries_ == 0) return false;
  --entries_;
  BRAID_TRY(call_.hold(base::memory_of(entry)));
  return true;
}

std::string seal_page_token(const Call& call, const std::string& binding, const PageToken& token) {
  return call.seal_cursor("position" + binding, fmt::format("{}_{}_{}", token.from, token.to,
                                                            swap_url_signs(token.position)));
}

Result<PageToken> open_page_token(const Call& call, const std::string& binding) {
  if (call.field("page_token") == nullptr) return PageToken{};
  BRAID_ASSIGN(const std::string text,
               call.open_cursor("position" + binding, call.text("page_token")));
  auto parts = split_trimmed(text, '_');
  if (parts.size() > 3) return bad_field("page_token", "is not a token of this route");
  parts.resize(3);
  return PageToken{std::string(parts[0]), std::string(parts[1]),
                   swap_url_signs(std::string(parts[2]))};
}

Value shown_change(Call& call, RowDiff row, const schema::Schema& types) {
  ops::VectorOmitter omitter;
  for (std::optional<RowState>* const state : {&row.before, &row.after}) {
    if (*state && omits_vectors(call)) omitter.omit((*state)->properties);
  }
  Value change = call.change_value(std::move(row), types);
  if (omitter.names().empty()) return change;
  Value::Object members = *change.as<Value::Object>();
  omitter.report(members);
  return members;
}

shape::Fields changes_shape() {
  using shape::Fields, shape::choice, shape::list, shape::object, shape::required, shape::text;
  const Fields image{
      required(object("properties", {}, "The values of the properties, by name")),
      list(text("labels", "The labels of a schemaless node")),
      object("endpoints",
             {required(text("from", "The id of the source node")),
              required(text("to", "The id of the target node")),
              text("from_type", "The source's type, if the edge type allows several pairs"),
              text("to_type", "The target's type, if the edge type allows several pairs")},
             "The nodes of an edge")};
  const Fields change{
      required(choice("kind", {"node", "edge"}, "Whether the row is a node or an edge")),
      required(object("type",
                      {required(text("id", "The id of the type; in a schemaless graph, its name")),
                       required(text("name", "The name of the type"))},
                      "The type of the row")),
      required(text("id", "The id of the row")),
      required(choice("op", {"insert", "update", "delete"}, "What happened to the row")),
      object("before", image, "The row before the change; absent for an insert"),
      object("after", image, "The row after the change; absent for a delete"),
      list(text("changed", "The properties of an updated row that differ")),
      list(text("changed_before", "Their earlier names, if one was renamed")),
      omitted_vectors_field()};
  return {required(list(object("changes", change, "The changed rows"))),
          list(object("schema_changes", {},
                      "The changes to the schema, if any; only on the first page"))};
}

Value schema_change_list(const Diff& diff) {
  Value::List out;
  for (const SchemaChange& change : diff.schema) {
    out.emplace_back(json::object({{"change", ops::schema_change_name(change.kind)},
                                   {"entity_kind", entity_kind(change.is_edge)},
                                   {"type_name", change.type},
                                   {"property", ops::text_or_null(change.property)},
                                   {"before", ops::text_or_null(change.before)},
                                   {"after", ops::text_or_null(change.after)}}));
  }
  return out;
}

Result<bool> add_changes(Value::Object& body, Call& call, engine::DiffCursor& cursor,
                         PageToken& page, PageRoom& room) {
  BRAID_TRY(call.check_diff(cursor.summary()));
  json::set(body, "changes", Value::List());
  if (page.is_at_start() && !cursor.summary().schema.empty())
    json::set(body, "schema_changes", schema_change_list(cursor.summary()));
  room.spend(body);
  const bool has_nodes = call.flag("endpoints");
  PageNodes nodes;
  for (Value::List changes;;) {
    const std::size_t node_count = nodes.values.size();
    page.position = cursor.position();
    BRAID_ASSIGN(const bool has_more, cursor.has_more());
    if (has_more && room.entries() > 0) {
      BRAID_ASSIGN(std::vector<RowDiff> next, cursor.next(1));
      if (has_nodes && next.front().is_edge) BRAID_TRY(nodes.add(call, cursor, next.front(), room));
      Value change = shown_change(call, std::move(next.front()), cursor.later_schema());
      if (changes.empty()) shorten_to_fit(change, body, call.presets().response_bytes_max);
      BRAID_ASSIGN(const bool fits, room.take(change));
      if (fits) {
        changes.push_back(std::move(change));
        continue;
      }
    }
    json::set(body, "changes", std::move(changes));
    nodes.values.resize(node_count);
    if (has_nodes) json::set(body, "nodes", std::move(nodes.values));
    return has_more;
  }
}

shape::Field cause_shape() {
  using shape::integer, shape::object, shape::required, shape::text;
  return required(
      object("cause",
             {required(text("graph_commit_id", "The id of the commit")),
              required(text("authored_branch", "The branch on which the commit was made")),
              required(integer("authored_at", "Microseconds since 1970")),
              text("actor_id", "The actor that made the commit"),
              text("parent_commit_id", "The first parent; absent if there is none"),
              text("merged_parent_commit_id", "The second parent, which a merge has")},
             "The commit that made the changes"));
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
