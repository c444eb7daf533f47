// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/compile.h"

#include <utility>
#include <vector>

#include "query/lang/cypher/lowerer.h"
#include "query/lang/cypher/parser.h"

namespace braid::cypher {

Result<algebra::Statement> compile(std::string_view text, const schema::Schema& schema,
                                   std::span<const std::shared_ptr<const Procedure>> procedures,
                                   algebra::ProcedureSignatures built_ins) {
  BRAID_ASSIGN(std::vector<Token> tokens, tokenize(text));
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
