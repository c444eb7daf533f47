// SPDX-License-Identifier: Apache-2.0
// /search: text, vector and hybrid search without a query language.
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "engine/api/cypher_name.h"
#include "engine/api/query_response.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/api/typed_json.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

constexpr std::uint64_t kSearchLimitMax = 10'000;

/// Builds a Cypher statement. Names are quoted, and all values are parameters.
class SearchStatement {
 public:
  explicit SearchStatement(const Call& call)
      : call_(call), uses_text_(has("text_property")), uses_vector_(has("vector_property")) {}

  Result<std::string> build() {
    BRAID_TRY(check());
    BRAID_ASSIGN(const std::uint64_t limit, count_field(call_, "limit", 10, kSearchLimitMax));
    std::string options = "limit: " + bind(static_cast<std::int64_t>(limit));
    for (const char* name : {"mode", "edits", "distance", "k", "candidates"}) {
      if (has(name)) options += fmt::format(", {}: {}", name, bind(*call_.field(name)));
    }
    const std::string match = filter();
    if (!match.empty()) options += ", among: eligible";
    std::string arguments = literal("type");
    if (uses_text_)
      arguments += ", " + literal("text_property") + ", " + bind(*call_.field("text"));
    if (uses_vector_)
      arguments += ", " + literal("vector_property") + ", " +
                   bind(*call_.field(has("vector") ? "vector" : "text"));
    const char* procedure = uses_text_ ? "text" : "vector";
    if (uses_text_ && uses_vector_) procedure = "hybrid";
    return fmt::format("{0}CALL search.{1}({2}, {{{3}}}) YIELD node, {4} RETURN {5} AS node, {4}",
                       match, procedure, arguments, options, uses_text_ ? "score" : "distance",
                       projection());
  }

  const Parameters& parameters() const { return parameters_; }

 private:
  bool has(std::string_view name) const { return call_.field(name) != nullptr; }
  std::string literal(std::string_view name) const { return json::to_text(call_.text(name)); }

  Status check() const {
    if (!uses_text_ && !uses_vector_)
      return bad_field("text_property", "or \"vector_property\" must name the property to search");
    if (!uses_vector_ && has("vector")) return bad_field("vector", "needs \"vector_property\"");
    if (!uses_text_ && has("vector") && has("text"))
      return bad_field("text", "needs \"text_property\" when \"vector\" is given");
    if (uses_text_ && !has("text")) return bad_field("text", "is required with \"text_property\"");
    if (!has("text") && !has("vector")) return bad_field("vector", "or \"text\" is required");
    return Unit{};
  }

  std::string bind(Value value) {
    const std::string name = fmt::format("p{}", parameters_.size());
    parameters_.emplace(name, std::move(value));
    return '$' + name;
  }

  std::string filter() {
    if (!has("where")) return {};
    const Value::Object& wanted = *call_.field("where")->as<Value::Object>();
    if (wanted.names.empty()) return {};
    std::vector<std::string> conditions;
    for (std::size_t i = 0; i < wanted.names.size(); ++i) {
      const Value& value = wanted.values[i];
      conditions.push_back("n." + cypher_name(wanted.names[i]) +
                           (value.is_null() ? " IS NULL" : " = " + bind(value)));
    }
    return fmt::format("MATCH (n:{}) WHERE {} WITH collect(n) AS eligible ",
                       cypher_name(call_.text("type")), fmt::join(conditions, " AND "));
  }

  std::string projection() const {
    std::vector<std::string> members = call_.texts("properties");
    if (members.empty()) return "node";
    for (std::string& name : members) name = fmt::format("{0}: node.{0}", cypher_name(name));
    return fmt::format("{{{}}}", fmt::join(members, ", "));
  }

  const Call& call_;
  bool uses_text_;
  bool uses_vector_;
  Parameters parameters_;
};

Status handle_search(Call& call) {
  SearchStatement statement(call);
  BRAID_ASSIGN(const std::string text, statement.build());
  BRAID_ASSIGN(const Parameters parameters, typed_parameters(call, statement.parameters()));
  const Status sent = reply_with_rows(call, {text, "", Language::kCypher, parameters, "search"});
  if (sent) return Unit{};
  // A position would refer to a text that the client has never seen.
  return Error(sent.error().code(), sent.error().message(), sent.error().details());
}

}  // namespace

void add_search_routes(Routes& routes) {
  using shape::Fields, shape::choice, shape::integer, shape::join, shape::list, shape::number,
      shape::object, shape::required, shape::text;
  const Fields search{
      required(text("type", "The node type or label")),
      text("text_property", "The String property to rank with BM25"),
      text("text", "The words to find; also embedded if vector_property is given without vector"),
      text("vector_property", "The Vector property; with text_property, the search is hybrid"),
      list(number("vector", "The query vector")),
      integer("limit", "The number of nodes; 10 by default"),
      object("where", {}, "Rank only nodes whose properties have these values"),
      list(text("properties", "The properties to return; all by default")),
      choice("mode", {"any", "all", "phrase", "prefix", "fuzzy"}, "How words match"),
      integer("edits", "The edit distance of the fuzzy mode"),
      choice("distance", {"l2", "cosine", "dot"}),
      integer("k", "The constant of rank fusion"),
      integer("candidates", "The nearest nodes that rank fusion considers"),
      typed_values_field()};
  routes.push_back({.name = "search",
                    .method = "POST",
                    .path = "/graphs/{graph}/search",
                    .summary = "Find nodes by text, by vector or by both",
                    .actions = {Action::kRead},
                    .body = Route::Body::kJson,
                    .request = join(search, read_option_fields()),
                    .response = read_shape(),
                    .response_types = row_media_types(),
                    .handle = handle_search});
}

}  // namespace braid::api
