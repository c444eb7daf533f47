// SPDX-License-Identifier: Apache-2.0
// From written clauses to patterns: who binds a variable, of which type it is, which way an edge
// goes. All of that follows from the whole pattern, never from the order of its lines. Internal to
// the layer.
//
// Invariants
//   Q5  A variable that a required clause names is required, whatever an `optional` says of it; the
//       first `optional` that names another one binds it. What `not` and `exists` bind stays
//       inside.
// Layer: gq.
// Threads: one thread at a time.
#pragma once

#include <cstddef>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "braid/result.h"
#include "query/lang/gq/endpoint_types.h"
#include "query/lang/gq/expression_lowerer.h"
#include "query/lang/gq/ir/query.h"
#include "query/lang/gq/syntax.h"
#include "storage/schema/schema.h"

namespace braid::gq {

/// The name of an edge type as a traversal writes it, with a small first letter.
std::string as_traversed(std::string_view type);

class PatternLowerer : public ExpressionLowerer {
 public:
  /// Errors: T1 to T7, T9, T15, T22 to T24.
  Result<ir::Pattern> lower_pattern(const std::vector<syntax::Clause>& clauses);

 protected:
  /// All of it must outlive this.
  PatternLowerer(const ParameterTable& parameters, const schema::Schema& schema)
      : ExpressionLowerer(parameters), schema_(schema) {}

  /// Those of all patterns so far; nothing is lowered after that.
  std::vector<ir::Variable> take_variables() { return std::move(variables_); }

  Result<ir::Expression> lower_variable(const syntax::Expression& written) override;
  Result<ir::Expression> lower_word(const syntax::Expression& written) override;
  Result<ir::Expression> lower_aggregate(const syntax::Expression& written,
                                         ir::AggregateFunction function) override;
  Result<ir::Expression> lower_subquery(const syntax::Expression& written) override;

 private:
  /// A traversal whose names are found.
  struct Walk {
    const syntax::Traversal* written = nullptr;
    /// One for each edge type, or one for all if there are several hops. Empty for an unresolved
    /// `*`.
    std::vector<EdgeSet> edges;
    std::size_t from = 0;
    std::size_t to = 0;
  };
  /// What is found in the clauses of one pattern.
  struct Found {
    struct Bound {
      const syntax::Binding* written = nullptr;
      std::size_t variable = 0;
    };
    std::vector<Bound> bindings;
    std::vector<Walk> walks;
  };

  std::size_t add_variable(const std::string& name, ir::Variable::Kind kind);
  /// The variable of a node, new to `pattern` if nobody bound it so far.
  Result<std::size_t> node(const syntax::Name& name, ir::Pattern& pattern);
  Status check_no_parameter(const syntax::Name& name) const;
  Status collect(const std::vector<syntax::Clause>& clauses, ir::Pattern& pattern, Found& found);
  Result<Walk> collect_walk(const syntax::Traversal& written, ir::Pattern& pattern);

  Error unknown_node_type(const syntax::Name& name) const;
  /// The variables before `first_own` belong to enclosing patterns and keep their types.
  Status bind_types(const Found& found, std::size_t first_own, ir::Pattern& pattern);
  /// Gives each end of each walk a type.
  void infer_types(const std::vector<Walk>& walks);
  bool is_typed(std::size_t variable) const { return variables_[variable].table != TableId(); }
  ir::Tables types_of(std::size_t variable) const { return ir::tables_of(variables_[variable]); }
  std::string describe(const EdgeSet& edges) const;
  Status resolve_wildcard(Walk& walk) const;
  /// A step with its ends, direction and tables.
  Result<ir::Step> orient(const Walk& walk) const;
  Status add_step(Walk& walk, ir::Pattern& pattern);
  Status set_hops(const syntax::Traversal& written, ir::Step& step) const;
  Status add_filters(const Found::Bound& binding, ir::Pattern& pattern);
  Status add_blocks(const std::vector<syntax::Clause>& clauses, ir::Pattern& pattern);
  /// A pattern whose names are forgotten afterwards.
  Result<ir::Pattern> lower_block(const std::vector<syntax::Clause>& clauses);
  Result<ir::Expression> lower_aggregate_block(const syntax::Expression& written,
                                               ir::AggregateFunction function);
  /// Ends a block, before which there were `outside` names.
  void leave_block(std::size_t outside);

  const schema::Schema& schema_;
  std::vector<ir::Variable> variables_;
  std::unordered_map<std::string, std::size_t> names_;
  /// Names in the order in which they came, to forget those of a block.
  std::vector<std::string> names_order_;
  /// For each variable, how many blocks are around it that hide it.
  std::vector<std::size_t> levels_;
  std::size_t level_ = 0;
  /// The least level of a variable that was named since the innermost block began.
  std::size_t touched_ = 0;
};

}  // namespace braid::gq
