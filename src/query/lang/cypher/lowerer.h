// SPDX-License-Identifier: Apache-2.0
// Checks a syntax tree and lowers it to the algebra in one pass. The first error is kept; after it,
// expressions lower to null and the remaining clauses are skipped.
// Layer: cypher. Threads: one thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/lang/cypher/comparisons.h"
#include "query/lang/cypher/compile.h"
#include "query/lang/cypher/errors.h"
#include "query/lang/cypher/schema_names.h"
#include "query/lang/cypher/scope.h"
#include "query/plan/analysis.h"

namespace braid::cypher {

using algebra::Expression;
using algebra::Relation;
using algebra::Slot;

struct ResultColumn {
  std::string name;
  Variable variable = {};
  /// nullptr if it comes from `*` or YIELD.
  const Term* term = nullptr;
};
using ResultColumns = std::vector<ResultColumn>;

/// The slots of the elements of a PathSyntax.
struct PathSlots {
  algebra::Slots nodes;
  algebra::Slots edges;
  std::optional<Slot> path;
};

template <class Details>
void emit(Relation& out, Details details) {
  out.push_back(algebra::Operator{std::move(details)});
}

Expression let(Slot slot, Expression value, Expression body);
Expression element_at(Expression list, std::size_t position);
Expression nested_relation(Expression::Kind kind, Relation relation, Slot slot = 0);
Expression path_value(const PathSlots& slots);
/// Defines the slot of the path, if it has a name.
void emit_path(const PathSlots& slots, Relation& out);
void emit_apply(bool is_optional, Relation inner, Relation& out);

class Lowerer {
 public:
  Lowerer(const schema::Schema& schema,
          std::span<const std::shared_ptr<const Procedure>> procedures,
          algebra::ListProcedures built_ins)
      : schema_(schema), procedures_(procedures), list_built_ins_(built_ins) {}

  Result<algebra::Statement> lower_statement(const SyntaxTree& tree,
                                             const Surroundings& surroundings = {});
  /// lower_statement() does not fail for these.
  const std::vector<Error>& problems() const { return comparisons_.problems(); }

  /// The functions and procedures that are lowered without a definition or signature.
  static std::vector<std::string_view> intrinsic_function_names();
  static std::vector<std::string_view> intrinsic_procedure_names();

 private:
  /// Where a query stands.
  enum class Context : std::uint8_t { statement, importing_call, scoped_call, expression };

  // lowerer.cc
  void check(const Status& status);
  Typed fail(std::string_view reason, std::string message, SourceSpan span);
  void require(const StaticType& actual, TypeSet wanted, std::string_view what, SourceSpan span);
  Slot next_slot() const { return static_cast<Slot>(statement_.slot_names.size()); }
  Typed read(const Variable& variable);
  const Variable* find_variable(std::string_view name, const Scope& scope, SourceSpan span);
  Typed undefined(std::string_view name, const Scope& scope, SourceSpan span);
  /// A new slot, which hides any variable of that name. An empty name declares no variable.
  Slot declare(const std::string& name, const StaticType& type, Scope& scope);
  void require_new(const std::string& name, const Scope& scope, SourceSpan span);
  void count_expansion(std::size_t variables, SourceSpan span);
  Expression parameter(const std::string& name);
  Typed lower_parameter(const std::string& name);
  /// Defines a variable for each of these parameters.
  ResultColumns bind_parameters(std::span<const std::string> names);

  // lower_composition.cc
  /// `input`: the columns before NEXT. Without any, the query starts from one row.
  ResultColumns lower_query(const Query& query, const Scope* outer, Context context, Relation& out,
                            const ResultColumns& input = {});
  ResultColumns lower_block(const Clause& clause, const Scope* outer, Context context,
                            Relation& out, ResultColumns columns);
  ResultColumns lower_conditional(const Clause& clause, const Scope& scope, Context context,
                                  Relation& out);
  /// Widens the types of `columns`, which the first branch sets.
  void add_branch(Relation relation, const ResultColumns& returned, SourceSpan span,
                  ResultColumns& columns, algebra::Union& all);
  /// Replaces all rows by one, with a list that has a list of values for each of them.
  Slot pack_rows(const ResultColumns& columns, Relation& out);
  /// The reverse. Returns the columns with their new slots.
  ResultColumns unpack_rows(Expression rows, ResultColumns columns, Relation& out);

  // lower_show.cc
  ResultColumns lower_show(const Clause& clause, Scope& scope, Relation& out);
  ResultColumns list_routines(const Clause& clause, Relation& out);
  /// apoc.help() and gds.list().
  ResultColumns list_library(const Clause& clause, const Scope& scope, Relation& out);

  // lower_query.cc
  ResultColumns lower_branch(const Clauses& clauses, const Scope* outer, Context context,
                             Relation& out, const ResultColumns& input);
  void lower_let(const Clause& clause, Scope& scope, Relation& out);
  void import_variables(const Clause& with, const Scope& outer, Scope& scope, Relation& out);
  ResultColumns lower_clause(const Clause& clause, Scope& scope, Relation& out);
  void lower_unwind(const Clause& clause, Scope& scope, Relation& out);
  ResultColumns lower_subquery(const Clause& clause, Scope& scope, Relation& out);
  void lower_where(const Term* where, const Scope& scope, Relation& out);
  Typed lower_query_term(const Term& term, const Scope& scope);

  // lower_import.cc
  void lower_load_csv(const Clause& clause, Scope& scope, Relation& out);
  Typed lower_csv_function(const Term& term);
  ResultColumns lower_batches(const Clause& clause, Scope& scope, Relation& out);
  void finish_imports();

  // lower_procedure.cc
  void lower_use(const Term& name);
  void check_commands(const SyntaxTree& tree);
  ResultColumns lower_procedure(const Clause& clause, bool is_standalone, Scope& scope,
                                Relation& out);
  ResultColumns call_registered(const Clause& clause,
                                const std::shared_ptr<const Procedure>& procedure,
                                bool is_standalone, const Scope& scope, Relation& out);
  ResultColumns call_built_in(const Clause& clause, const Scope& scope, Relation& out);
  ResultColumns call_by_signature(const Clause& clause,
                                  const algebra::ProcedureSignature& signature, const Scope& scope,
                                  Relation& out);

  // lower_apoc_merge.cc, lower_apoc_degree.cc
  ResultColumns call_apoc_merge(const Clause& clause, const Scope& scope, Relation& out);
  Typed lower_apoc_degree(const Term& term, const Scope& scope);

  // lower_search.cc
  static constexpr std::string_view kSearchFunctions[] = {"search.matches", "search.bm25",
                                                          "search.distance"};
  static constexpr std::string_view kSearchProcedures[] = {"search.text", "search.vector",
                                                           "search.hybrid"};
  Typed lower_search_function(const Term& term, const Scope& scope);
  ResultColumns call_search(const Clause& clause, const Scope& scope, Relation& out);
  /// Adds the candidates to `rows` and returns their ranking. Argument `first` is the property.
  Expression lower_search_arm(const Clause& clause, std::size_t first, Expression::Kind kind,
                              const Term* options, const Scope& scope, Relation& rows);

  // lower_search_index.cc
  static constexpr std::string_view kSetVectorProcedures[] = {
      "db.create.setNodeVectorProperty", "db.create.setRelationshipVectorProperty",
      "db.create.setVectorProperty"};
  /// Binds the searched variable and the score, before the pattern is matched.
  void lower_search_subclause(const Clause& match, Scope& scope, Relation& out);
  ResultColumns call_set_vector(const Clause& clause, const Scope& scope, Relation& out);

  // lower_projection.cc
  ResultColumns lower_projection(const Clause& clause, Scope& scope, Relation& out);
  ResultColumns list_columns(const Clause& clause, const Scope& scope, bool expands_star);
  void project(ResultColumn& column, const Scope& scope, algebra::Project& out);
  void lower_aggregation(ResultColumns& columns, const Scope& input, Scope& grouped, Relation& out);
  void lower_group_by(const Clause& clause, ResultColumns& columns, const Scope& input,
                      Scope& grouped, Relation& out);
  void add_aggregates(const Term& term, const Scope& input, Scope& grouped,
                      algebra::Aggregate& out);
  void lower_order(const Clause& clause, const ResultColumns& columns, Scope& scope, Relation& out);
  std::optional<Expression> lower_row_count(const Term* term, std::string_view keyword,
                                            const Scope& scope);
  void require_aliases(const Clause& clause);
  const Variable* find_computed(const Term& term, const Scope& scope);
  Typed reject_aggregate(const Term& term, const Scope& scope);

  // lower_match.cc
  friend class MatchLowerer;
  std::vector<PathSlots> lower_match(const Clause& clause, Scope& scope, Relation& out);
  Slot bind_element(const ElementSyntax& element, const StaticType& type, Scope& scope);
  void bind_path(const PathSyntax& path, PathSlots& slots, Scope& scope);

  // lower_labels.cc
  /// Of a label expression that joins plain names with `kind`; otherwise empty.
  std::vector<std::string> plain_labels(const Term* labels, Term::Kind kind, TypeSet owners);
  Expression label_condition(const Term& labels, Slot subject, TypeSet owners, const Scope& scope);
  /// The list of strings that a dynamic label stands for.
  Expression lower_label_names(const Term& label, const Scope& scope);

  // lower_update.cc
  void lower_create(const Clause& clause, Scope& scope, Relation& out);
  PathSlots create_path(const PathSyntax& path, Scope& scope, algebra::Create& out);
  algebra::Create::Element create_element(const ElementSyntax& element, TypeSet type, Scope& scope);
  /// Adds the fixed labels to `names`, and returns the list of the dynamic ones.
  std::optional<Expression> written_labels(const Term* labels, TypeSet owner, const Scope& scope,
                                           std::vector<std::string>& names);
  /// Replaces the value by a slot, which is computed for all rows before the next operator writes.
  void compute_first(Expression& value, algebra::Project& out);
  Expression written_properties(const Term& properties, const StaticType& owner,
                                const Scope& scope);
  void lower_merge(const Clause& clause, Scope& scope, Relation& out);
  void lower_assignments(const std::vector<Assignment>& assignments, const Scope& scope,
                         Relation& out);
  void lower_delete(const Clause& clause, const Scope& scope, Relation& out);
  void lower_for_each(const Clause& clause, const Scope& scope, Relation& out);

  // lower_expression.cc
  Typed lower(const Term& term, const Scope& scope);
  Typed lower_as(const Term& term, TypeSet wanted, std::string_view what, const Scope& scope);
  /// A boolean expression, which may be a pattern.
  Expression lower_condition(const Term& term, const Scope& scope);
  Typed lower_by_kind(const Term& term, const Scope& scope);
  Typed lower_leaf(const Term& term, const Scope& scope);
  Typed lower_collection(const Term& term, const Scope& scope);
  Typed lower_map_projection(const Term& term, const Scope& scope);
  Typed lower_access(const Term& term, const Scope& scope);
  Typed lower_logic(Expression::Kind kind, const Term& term, const Scope& scope);
  Typed lower_predicate(Expression::Kind kind, const Term& term, const Scope& scope);
  Typed lower_comparison(const Term& term, const Scope& scope);
  Typed lower_case(const Term& term, const Scope& scope);
  Typed lower_label_test(const Term& term, const Scope& scope);
  Typed lower_iteration(const Term& term, const Scope& scope);
  /// Turns the lowered reduce() of the first three operands into allReduce().
  Typed lower_all_reduce(const Term& term, Expression reduction, Scope& inner);

  // lower_comparing_call.cc
  static bool is_comparing_function(std::string_view name);
  Typed lower_comparing_call(const Term& term, const functions::Definition& definition,
                             const Scope& scope);
  /// The element of the list that equals the value, or else the value. Both are used repeatedly.
  Expression as_equal_element(const Typed& value, const Typed& list, SourceSpan span);

  // lower_function.cc
  Typed lower_call(const Term& term, const Scope& scope);
  Typed lower_intrinsic(const Term& term, const Scope& scope);
  /// The procedure that implements this function, or null. See algebra::kFunctionPrefix.
  const algebra::ProcedureSignature* find_implementation(const Term& term) const;
  std::vector<Expression> lower_arguments(const algebra::ProcedureSignature& signature,
                                          std::span<const Term* const> terms, const Scope& scope);
  Typed lower_procedure_function(const Term& term, const algebra::ProcedureSignature& signature,
                                 const Scope& scope);
  StaticType lower_procedure_aggregate(const Term& term, const Scope& scope,
                                       algebra::Aggregate::Call& call);
  /// Returns the type of the result.
  StaticType lower_arguments(const Term& term, const functions::Definition& definition,
                             const Scope& scope, std::vector<Expression>& out);
  bool check_arity(std::string_view name, std::size_t count, std::size_t least, std::size_t most,
                   SourceSpan span);

  const schema::Schema& schema_;
  std::span<const std::shared_ptr<const Procedure>> procedures_;
  algebra::ProcedureSignatures built_in_signatures() const {
    return list_built_ins_ == nullptr ? algebra::ProcedureSignatures() : list_built_ins_();
  }
  algebra::ListProcedures list_built_ins_;
  algebra::Statement statement_;
  std::optional<Error> error_;
  std::map<std::string, std::size_t> parameters_;
  /// Surroundings::element_parameters.
  NameSet element_parameters_;
  /// The slot of every variable reference so far. The entries that an expression adds are its
  /// dependencies, including those of its subqueries.
  algebra::Slots reads_;
  std::size_t query_terms_ = 0;
  std::size_t expanded_variables_ = 0;
  Variable case_subject_;
  /// The variables that hold a part of a parameter, and so no node or relationship.
  algebra::SlotSet parameter_slots_;
  Comparisons comparisons_{schema_};
  /// A procedure has yielded a path of virtual edges, whose property `cost` no type declares.
  bool has_virtual_edges_ = false;
  bool has_match_ = false;
  bool has_import_ = false;
  bool reads_ids_ = false;
  bool is_read_only_ = false;
  bool is_in_aggregate_ = false;
};

/// The `plain` slots hold no node or relationship.
void order_matches(algebra::Statement& statement, const schema::Schema& schema,
                   const algebra::SlotSet& plain);

/// The error for a routine of a library that Braid lacks; nothing for any other name.
std::optional<Error> missing_routine(std::string_view name, bool is_procedure, SourceSpan span);

}  // namespace braid::cypher
