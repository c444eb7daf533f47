// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/search_calls.h"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "query/lang/gq/expression_lowerer.h"
#include "query/lang/gq/ir/search_rules.h"
#include "query/lang/gq/ir/typing.h"

namespace braid::gq {
namespace {

using ir::Operator;

struct SearchCall {
  std::string_view name;
  Operator op;
  std::string_view code;
  std::size_t operands_max = 0;
  std::string_view usage;
};
constexpr SearchCall kSearchCalls[] = {
    {"search", Operator::text_match, "T19", 4, "property, text[, mode[, edits]]"},
    {"match_text", Operator::text_match, "T20", 4, "property, text[, mode[, edits]]"},
    {"fuzzy", Operator::text_match, "T19", 3, "property, text[, edits]"},
    {"bm25", Operator::text_score, "T20", 4, "property, text[, mode[, edits]]"},
    {"nearest", Operator::nearest, "T15", 3, "property, vector or text[, distance]"},
    {"rrf", Operator::rrf, "T21", 4, "ranking, ranking[, k[, candidates]]"}};

Status check_searches(const ir::Expression& value, const ir::Expression* ranking) {
  if (value.op == Operator::rrf) {
    if (ranking == nullptr || !(value == *ranking)) return misplaced_fusion(value.span);
  } else if (ir::is_search(value.op) && value.operands[0].op != Operator::property) {
    return type_fault("T9", value.span, "the rows are grouped or distinct: return this too");
  }
  for (const ir::Expression& operand : value.operands) BRAID_TRY(check_searches(operand, ranking));
  return Unit{};
}

Status check_fusion(const ir::Expression& fusion, const ir::ReadQuery& query) {
  if (query.grouped) return unsupported("rrf() in a query with aggregates", fusion.span);
  const bool has_window =
      std::ranges::count(fusion.operands, Operator::nearest, &ir::Expression::op) > 0;
  if (query.offset && has_window && fusion.operands.size() < 4) {
    return type_fault("T21", fusion.span, "paging through rrf() needs a number of candidates")
        .with("remedy", "use the same on every page, such as rrf(a, b, 60, 100)");
  }
  const std::size_t variable = fusion.operands[0].operands[0].index;
  if (variable != fusion.operands[1].operands[0].index ||
      std::ranges::count(query.match.nodes, variable) == 0) {
    return unsupported("rrf() of different variables, of an edge or of an optional node",
                       fusion.span);
  }
  return Unit{};
}

}  // namespace

bool is_search_call(std::string_view name) {
  return std::ranges::count(kSearchCalls, name, &SearchCall::name) > 0;
}

Error misplaced_fusion(const SourceSpan& span) {
  return type_fault("T21", span,
                    "rrf() must be the first key of order; the same call may also be returned");
}

Result<ir::Expression> make_search(const syntax::Expression& written,
                                   std::vector<ir::Expression> operands) {
  const SearchCall& call = *std::ranges::find(kSearchCalls, written.name.text, &SearchCall::name);
  const std::string usage = fmt::format("write {}({})", call.name, call.usage);
  if (operands.size() < 2 || operands.size() > call.operands_max) {
    return type_fault(call.code, written.span, "wrong number of arguments").with("remedy", usage);
  }
  if (call.name == "fuzzy")
    operands.insert(operands.begin() + 2, ir::literal(std::string("fuzzy")));
  Result<ir::Expression> out = ir::make(call.op, operands);
  if (out) return out;
  const std::string* const operand = out.error().detail("operand");
  const SourceSpan span = operand == nullptr ? written.span : operands[std::stoull(*operand)].span;
  return typing_fault(out.error().with("remedy", usage), call.code, span);
}

Status finish_ranking(const syntax::Read& written, ir::ReadQuery& query) {
  const ir::Expression* const ranking = ir::ranking_of(query);
  for (const ir::Expression& key : query.keys) BRAID_TRY(check_searches(key, ranking));
  for (const ir::Column& column : query.columns) BRAID_TRY(check_searches(column.value, ranking));
  for (std::size_t i = 0; i < query.order.size(); ++i) {
    ir::Order& order = query.order[i];
    BRAID_TRY(check_searches(order.value, ranking));
    const Operator op = ir::sort_source(query, order.value).op;
    if (op == Operator::text_score || op == Operator::rrf)
      order.descending = !written.order[i].ascending;
  }
  if (ranking == nullptr || ranking->op == Operator::text_score) return Unit{};
  if (!query.limit) {
    return type_fault(ranking->op == Operator::rrf ? "T21" : "T17", ranking->span,
                      fmt::format("order by {}() needs a limit", ir::spelling_of(ranking->op)));
  }
  return ranking->op == Operator::rrf ? check_fusion(*ranking, query) : Unit{};
}

}  // namespace braid::gq
