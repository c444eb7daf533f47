// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/compile.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "query/lang/cypher/lowerer.h"
#include "query/lang/cypher/parser.h"

namespace braid::cypher {
namespace {

/// The parser takes some calls of db.index.* for schema commands, unless the name is quoted.
void quote_registered_calls(std::span<Token> tokens,
                            std::span<const std::shared_ptr<const Procedure>> procedures) {
  constexpr std::size_t kNameTokens = 7;
  for (; !procedures.empty() && tokens.size() > kNameTokens; tokens = tokens.subspan(1)) {
    if (!tokens[0].is("CALL") || !tokens[1].is("DB")) continue;
    std::string name;
    for (const Token& part : tokens.subspan(1, kNameTokens)) name += part.text;
    if (std::ranges::count(procedures, name, &Procedure::name) > 0)
      tokens[1].kind = Token::Kind::quoted_name;
  }
}

}  // namespace

Result<algebra::Statement> compile(std::string_view text, const schema::Schema& schema,
                                   std::span<const std::shared_ptr<const Procedure>> procedures,
                                   algebra::ProcedureSignatures built_ins) {
  BRAID_ASSIGN(std::vector<Token> tokens, tokenize(text));
  quote_registered_calls(tokens, procedures);
  SyntaxTree tree;
  BRAID_TRY(Parser(text, std::move(tokens), tree).parse_statement());
  return Lowerer(schema, procedures, built_ins).lower_statement(tree);
}

Result<std::vector<std::string>> problems_of(std::string_view text, const schema::Schema& schema) {
  BRAID_ASSIGN(std::vector<Token> tokens, tokenize(text));
  SyntaxTree tree;
  BRAID_TRY(Parser(text, std::move(tokens), tree).parse_statement());
  Lowerer lowerer(schema, {}, {});
  BRAID_TRY(lowerer.lower_statement(tree));
  return lowerer.warnings().problems();
}

}  // namespace braid::cypher
