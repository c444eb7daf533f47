// SPDX-License-Identifier: Apache-2.0
// Verifies expressions and patterns by making them again (N1, N3).
// Threads: one thread at a time.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "braid/result.h"
#include "query/lang/gq/ir/query.h"
#include "storage/schema/schema.h"

namespace braid::ir {

/// A type_error of a query that no language makes.
Error broken(std::string message);

class ExpressionVerifier {
 public:
  /// What an expression may be made of, beside literals and parameters.
  struct Leaves {
    bool variables = false;
    bool patterns = false;
    bool keys = false;
    bool aggregates = false;
    bool outputs = false;
  };

  /// `query` may be nullptr: then there are no keys, aggregates and outputs. All of it must outlive
  /// the verifier.
  ExpressionVerifier(const std::vector<Parameter>& parameters,
                     const std::vector<Variable>& variables, const ReadQuery* query,
                     const schema::Schema& schema)
      : parameters_(parameters),
        variables_(variables),
        query_(query),
        schema_(schema),
        bound_(variables.size()),
        visible_(variables.size()) {}

  /// Binds a variable; each only once.
  Status bind(std::size_t variable, Variable::Kind kind);
  /// Verifies the pattern of the query; afterwards expressions may use what it binds.
  Status match(const Pattern& pattern) { return verify_pattern(pattern, 0); }
  Status verify(const Expression& expression, const Leaves& leaves);
  /// Whether each variable of the query was bound.
  Status check_all_bound() const;

 private:
  Status verify_pattern(const Pattern& pattern, std::size_t depth);
  /// A pattern whose variables nobody sees outside of it.
  Status verify_block(const Pattern& pattern, std::size_t depth);
  void hide_after(std::size_t visible_count);
  Result<Expression> remade_block(const Expression& leaf, std::size_t depth);
  Status verify_step(const Step& step);
  /// The further rules for a step over one table.
  Status verify_single_table(const Step& step) const;
  Status verify_filter(const Expression& filter, std::size_t depth);
  Status check_variable(std::size_t variable, Variable::Kind kind) const;
  /// The same expression, made anew from its leaves up.
  Result<Expression> remade(const Expression& expression, const Leaves& leaves, std::size_t depth);
  Result<Expression> remade_leaf(const Expression& leaf, const Leaves& leaves, std::size_t depth);
  Result<Expression> remade_variable(const Expression& leaf) const;
  Result<Expression> remade_result(const Expression& leaf, const Leaves& leaves) const;

  const std::vector<Parameter>& parameters_;
  const std::vector<Variable>& variables_;
  const ReadQuery* query_;
  const schema::Schema& schema_;
  std::vector<bool> bound_;
  std::vector<bool> visible_;
  /// What is visible, in the order it became so.
  std::vector<std::size_t> visible_order_;
};

}  // namespace braid::ir
