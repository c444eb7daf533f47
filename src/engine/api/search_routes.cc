// SPDX-License-Identifier: Apache-2.0
// /search: text, vector and hybrid search without a query language.
#include "engine/api/query_response.h"
#include "engine/api/route_groups.h"
#include "engine/api/typed_json.h"
#include "engine/operations/groups/search.h"

namespace braid::api {
namespace {

Status handle_search(Call& call) {
  namespace search = ops::search_group;
  BRAID_TRY(search::check_search(call.fields()));
  BRAID_TRY(count_field(call, "limit", 1, search::kSearchLimitMax));
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  QueryOptions options;
  BRAID_ASSIGN(options.time_ms_max, count_field(call, "timeout_ms", 0, INT32_MAX));
  BRAID_ASSIGN(const search::Statement statement,
               search::search_statement(snapshot, call.fields(), options));
  BRAID_ASSIGN(const Parameters parameters, typed_parameters(call, statement.parameters));
  return search::without_position(
      reply_with_rows(call, {statement.text, "", Language::kCypher, parameters, "search"}));
}

}  // namespace

void add_search_routes(Routes& routes) {
  namespace group = ops::search_group;
  using shape::Fields, shape::choice, shape::integer, shape::join, shape::list, shape::number,
      shape::object, shape::required, shape::text;
  const Fields search{
      required(text("type", "The node type or label")),
      text("text_property", group::kTextPropertyHelp),
      text("text", group::kSearchTextHelp),
      text("vector_property", group::kVectorPropertyHelp),
      list(number("vector", group::kSearchVectorHelp)),
      integer("limit", "The number of nodes; 10 by default"),
      object("where", {}, "Rank only nodes whose properties have these values"),
      list(text("properties", "The properties to return; all by default")),
      choice("mode", {"any", "all", "phrase", "prefix", "fuzzy"}, "How words match"),
      integer("edits", "The edit distance of the fuzzy mode"),
      choice("distance", {"l2", "cosine", "dot"}, "How vectors are compared"),
      integer("width", group::kSearchWidthHelp),
      integer("k", "The constant of rank fusion"),
      integer("candidates", "The nearest nodes that rank fusion considers"),
      typed_values_field()};
  routes.push_back({.name = "search",
                    .method = "POST",
                    .path = "/graphs/{graph}/search",
                    .summary = "Find nodes by text, by vector or by both",
                    .body = Route::Body::kJson,
                    .request = join(search, read_option_fields()),
                    .response = read_shape(),
                    .response_types = row_media_types(),
                    .operation = "search",
                    .handle = handle_search});
}

}  // namespace braid::api
