// SPDX-License-Identifier: Apache-2.0
#include "cli/query_input.h"

#include <utility>

#include <fmt/format.h>

#include "cli/json_parameters.h"
#include "cli/statement.h"
#include "lang/gq/lexer.h"

namespace braid::cli {
namespace {

constexpr std::size_t kParametersBytesMax = std::size_t{64} << 20U;

Result<Parameters> read_parameters(Context& context) {
  const Arguments& arguments = context.arguments();
  std::string text = arguments.text(kParameters);
  if (arguments.has(kParameters)) {
    context.set_source({"--params", text});
  } else if (arguments.has(kParametersFile)) {
    BRAID_ASSIGN(text, context.read_source(arguments.text(kParametersFile), kParametersBytesMax));
  }
  return parse_parameters(text);
}

Result<std::string> read_query_text(Context& context) {
  const Arguments& arguments = context.arguments();
  if (!arguments.has(kQueryText)) {
    return context.read_source(arguments.text(kQueryFile), gq::kTextBytesMax);
  }
  std::string text = arguments.text(kQueryText);
  if (arguments.statement) {
    context.set_source(*arguments.statement);
    return text;
  }
  // As in the shell, a statement does not need an enclosing query.
  Statement statement(1);
  statement.add_all(text);
  if (!statement.begins_anew()) {
    context.set_source({"-e", text});
    return text;
  }
  if (!statement.is_query() && arguments.has(kQueryName)) {
    const std::string name = arguments.text(kQueryName);
    return Error(ErrorCode::not_found, fmt::format("the text has no query {}", name))
        .with("query", name)
        .with("remedy", "a single statement has no name; omit NAME");
  }
  context.set_source(statement.source("-e"));
  return statement.query();
}

}  // namespace

std::string require_query(const Arguments& arguments) {
  if (arguments.has(kQueryText) || arguments.has(kQueryFile)) return {};
  return "a query is missing: specify -e TEXT or --file FILE";
}

Result<QueryInput> read_query(Context& context) {
  BRAID_ASSIGN(Parameters parameters, read_parameters(context));
  BRAID_ASSIGN(std::string text, read_query_text(context));
  return QueryInput{std::move(text), std::move(parameters)};
}

Error with_parameter_hint(const Error& error, const Arguments& arguments) {
  const std::string* const parameter = error.detail("parameter");
  if (parameter == nullptr || arguments.has(kParameters) || arguments.has(kParametersFile)) {
    return error;
  }
  const std::string json = fmt::format("{{\"{}\": …}}", *parameter);
  return error.with("remedy", arguments.statement ? fmt::format("first enter .params {}", json)
                                                  : fmt::format("add --params '{}'", json));
}

}  // namespace braid::cli
