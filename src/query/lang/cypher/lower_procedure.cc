// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iterator>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/similar_name.h"
#include "query/lang/cypher/lowerer.h"
#include "query/plan/analysis.h"
#include "query/plan/external_calls.h"

namespace braid::cypher {
namespace {

struct BuiltInProcedure {
  std::string_view name;
  std::string_view result;
  TypeSet owners;
};

constexpr BuiltInProcedure kBuiltInProcedures[] = {
    {"db.labels", "label", kNode},
    {"db.relationshipTypes", "relationshipType", kEdge},
    {"db.propertyKeys", "propertyKey", kNode | kEdge}};

constexpr std::string_view kMergeProcedures[] = {"apoc.merge.node", "apoc.merge.node.eager",
                                                 "apoc.merge.relationship",
                                                 "apoc.merge.relationship.eager"};

constexpr std::string_view kListingProcedures[] = {"dbms.functions", "dbms.procedures"};
constexpr std::string_view kLibraryListings[] = {"apoc.help", "gds.list"};

TypeSet accepted_types(Procedure::Type type) {
  switch (type) {
    case Procedure::Type::kBool: return kBoolean;
    case Procedure::Type::kInteger: return kInteger;
    case Procedure::Type::kFloat:
    case Procedure::Type::kNumber: return kInteger | kFloat;
    case Procedure::Type::kString: return kString;
    case Procedure::Type::kList: return kList;
    case Procedure::Type::kMap: return kMapLike;
    case Procedure::Type::kAny: break;
  }
  return kAnyType;
}

TypeSet field_types(const algebra::ProcedureSignature::Field& field) {
  return field.type == datum::Type::null ? kAnyType : type_set(field.type);
}

}  // namespace

std::vector<std::string_view> Lowerer::intrinsic_procedure_names() {
  std::vector<std::string_view> names(std::begin(kSearchProcedures), std::end(kSearchProcedures));
  names.insert(names.end(), std::begin(kSetVectorProcedures), std::end(kSetVectorProcedures));
  names.insert(names.end(), std::begin(kMergeProcedures), std::end(kMergeProcedures));
  names.insert(names.end(), std::begin(kListingProcedures), std::end(kListingProcedures));
  names.insert(names.end(), std::begin(kLibraryListings), std::end(kLibraryListings));
  for (const BuiltInProcedure& procedure : kBuiltInProcedures) names.push_back(procedure.name);
  return names;
}

void Lowerer::lower_use(const Term& name) {
  Clause call;
  call.name = "USE";
  call.span = name.span;
  call.terms = {&name};
  call.has_parentheses = true;
  call_built_in(call, Scope{}, statement_.relation);
}

void Lowerer::check_commands(const SyntaxTree& tree) {
  const auto check_call = [&](const Clause& call) {
    const auto refuse = [&](const char* place, std::string_view remedy) {
      check(unsupported(cited(call.name) + place, remedy, call.span));
    };
    if (tree.root == nullptr || tree.root->branches.size() > 1 ||
        &call != &tree.root->branches.front().front() || call.is_optional) {
      refuse(" inside a query", "begin the statement with this CALL, so that it runs exactly once");
    } else if (algebra::writes(statement_.relation) ||
               algebra::find_external(statement_.relation, algebra::External::batches_begin) !=
                   nullptr) {
      refuse(" together with another write", "run each as a statement of its own");
    } else if (tree.mode == algebra::Statement::Mode::profile) {
      refuse(" under PROFILE", "remove PROFILE");
    }
  };
  for (const Query& query : tree.queries) {
    for (const Clauses& clauses : query.branches) {
      for (const Clause& clause : clauses) {
        if (!error_ && clause.kind == Clause::Kind::procedure &&
            is_command_procedure(clause.name) &&
            std::ranges::count(procedures_, clause.name, &Procedure::name) == 0)
          check_call(clause);
      }
    }
  }
}

ResultColumns Lowerer::lower_procedure(const Clause& clause, bool is_standalone, Scope& scope,
                                       Relation& out) {
  Relation inner;
  Relation& target = clause.is_optional ? inner : out;
  const auto registered = std::ranges::find(procedures_, clause.name, &Procedure::name);
  const ResultColumns results =
      registered == procedures_.end()
          ? call_built_in(clause, scope, target)
          : call_registered(clause, *registered, is_standalone, scope, target);
  if (clause.name.starts_with("gds.") &&
      std::ranges::count(results, "path", &ResultColumn::name) > 0)
    has_virtual_edges_ = true;
  if (clause.has_star && !is_standalone) {
    check(syntax_error("UnexpectedSyntax",
                       "YIELD * requires that CALL is the only clause; list the results by name",
                       clause.span));
  }
  ResultColumns columns = is_standalone && clause.items.empty() ? results : ResultColumns();
  for (const Item& item : clause.items) {
    const auto result = std::ranges::find(results, item.term->name, &ResultColumn::name);
    if (result == results.end()) {
      check(base::suggesting(
          semantic_error("UndefinedVariable",
                         cited(clause.name) + " has no result " + cited(item.term->name),
                         item.term->span),
          item.term->name, results, std::mem_fn(&ResultColumn::name)));
      return {};
    }
    columns.push_back({item.name, result->variable});
  }
  for (const ResultColumn& column : columns) {
    require_new(column.name, scope, clause.span);
    scope.variables[column.name] = column.variable;
  }
  lower_where(clause.where, scope, target);
  if (clause.is_optional) emit_apply(true, std::move(inner), out);
  return columns;
}

ResultColumns Lowerer::call_registered(const Clause& clause,
                                       const std::shared_ptr<const Procedure>& procedure,
                                       bool is_standalone, const Scope& scope, Relation& out) {
  algebra::ProcedureCall call{.procedure = procedure, .span = clause.span};
  const std::size_t count = procedure->arguments.size();
  if (!clause.has_parentheses) {
    if (!is_standalone && count > 0) {
      fail("InvalidArgumentPassingMode",
           "pass the arguments of " + cited(clause.name) + " in parentheses", clause.span);
    }
    for (const Procedure::Field& field : procedure->arguments)
      call.arguments.push_back(parameter(field.name));
  } else if (check_arity(clause.name, clause.terms.size(), count, count, clause.span)) {
    for (std::size_t index = 0; index < count; ++index) {
      const Procedure::Field& field = procedure->arguments[index];
      call.arguments.push_back(lower_as(*clause.terms[index], accepted_types(field.type),
                                        "the argument " + cited(field.name), scope)
                                   .value);
    }
  }
  ResultColumns results;
  for (const Procedure::Field& field : procedure->results) {
    results.push_back({field.name, {call.slots.emplace_back(statement_.add_slot(field.name))}});
  }
  emit(out, std::move(call));
  return results;
}

std::vector<Expression> Lowerer::lower_arguments(const algebra::ProcedureSignature& signature,
                                                 std::span<const Term* const> terms,
                                                 const Scope& scope) {
  statement_.effect = std::max(statement_.effect, signature.effect);
  std::vector<Expression> arguments;
  for (std::size_t index = 0; index < terms.size(); ++index) {
    const auto& field = signature.arguments[index];
    const TypeSet wanted = field.type == datum::Type::real ? kInteger | kFloat : field_types(field);
    arguments.push_back(
        lower_as(*terms[index], wanted, "the argument " + cited(field.name), scope).value);
  }
  return arguments;
}

const algebra::ProcedureSignature* Lowerer::find_implementation(const Term& term) const {
  const std::string_view prefix =
      term.kind == Term::Kind::aggregate ? algebra::kAggregatePrefix : algebra::kFunctionPrefix;
  for (const algebra::ProcedureSignature* signature : built_in_signatures()) {
    if (signature->name.starts_with(prefix) &&
        base::lower_case(signature->name.substr(prefix.size())) == term.name)
      return signature;
  }
  return nullptr;
}

Typed Lowerer::lower_procedure_function(const Term& term,
                                        const algebra::ProcedureSignature& signature,
                                        const Scope& scope) {
  if (!check_arity(term.name, term.operands.size(), signature.required_arguments,
                   signature.arguments.size(), term.span))
    return {};
  const Slot result = statement_.add_slot();
  Relation call;
  emit(call, algebra::ProcedureCall{.arguments = lower_arguments(signature, term.operands, scope),
                                    .slots = {result},
                                    .span = term.span,
                                    .built_in = &signature});
  ++query_terms_;
  return {nested_relation(Expression::Kind::scalar, std::move(call), result),
          {field_types(signature.results.front())}};
}

StaticType Lowerer::lower_procedure_aggregate(const Term& term, const Scope& scope,
                                              algebra::Aggregate::Call& call) {
  call.built_in = find_implementation(term);
  if (call.built_in == nullptr) {
    check(*missing_routine(term.name, false, term.span));
    return {};
  }
  if (term.is_distinct)
    fail("InvalidAggregation", cited(term.name) + " does not take DISTINCT", term.span);
  if (!check_arity(term.name, term.operands.size(), call.built_in->required_arguments,
                   call.built_in->arguments.size(), term.span))
    return {};
  call.function = std::make_shared<const datum::AggregateFunction>(
      datum::AggregateFunction{.name = term.name, .start = nullptr});
  call.arguments = lower_arguments(*call.built_in, term.operands, scope);
  // The text of the statement follows the declared arguments.
  call.arguments.resize(call.built_in->arguments.size(), algebra::literal({}));
  call.arguments.push_back(algebra::literal(term.value));
  return {field_types(call.built_in->results.front())};
}

ResultColumns Lowerer::call_by_signature(const Clause& clause,
                                         const algebra::ProcedureSignature& signature,
                                         const Scope& scope, Relation& out) {
  if (clause.has_parentheses &&
      !check_arity(clause.name, clause.terms.size(), signature.required_arguments,
                   signature.arguments.size(), clause.span)) {
    return {};
  }
  algebra::ProcedureCall call{.span = clause.span, .built_in = &signature};
  for (std::size_t index = 0; !clause.has_parentheses && index < signature.required_arguments;
       ++index)
    call.arguments.push_back(parameter(signature.arguments[index].name));
  for (Expression& argument : lower_arguments(signature, clause.terms, scope))
    call.arguments.push_back(std::move(argument));
  ResultColumns results;
  for (const auto& field : signature.results) {
    call.slots.push_back(statement_.add_slot(field.name));
    results.push_back({field.name, {call.slots.back(), {field_types(field)}}});
  }
  // The arguments of a write see what it did for the rows before.
  Relation each_row;
  emit(signature.writes ? each_row : out, std::move(call));
  if (signature.writes) emit_apply(false, std::move(each_row), out);
  return results;
}

ResultColumns Lowerer::call_built_in(const Clause& clause, const Scope& scope, Relation& out) {
  for (const algebra::ProcedureSignature* signature : built_in_signatures()) {
    if (signature->name == clause.name) return call_by_signature(clause, *signature, scope, out);
  }
  if (std::ranges::count(kSetVectorProcedures, clause.name) > 0)
    return call_set_vector(clause, scope, out);
  if (std::ranges::count(kMergeProcedures, clause.name) > 0)
    return call_apoc_merge(clause, scope, out);
  if (std::ranges::count(kSearchProcedures, clause.name) > 0)
    return call_search(clause, scope, out);
  if (std::ranges::count(kListingProcedures, clause.name) > 0) {
    check_arity(clause.name, clause.terms.size(), 0, 0, clause.span);
    return list_routines(clause, out);
  }
  if (std::ranges::count(kLibraryListings, clause.name) > 0)
    return list_library(clause, scope, out);
  const auto* found = std::ranges::find(kBuiltInProcedures, clause.name, &BuiltInProcedure::name);
  if (found == std::end(kBuiltInProcedures)) {
    if (const auto missing = missing_routine(clause.name, true, clause.span)) check(*missing);
    NameSet known(std::begin(kSearchProcedures), std::end(kSearchProcedures));
    for (const BuiltInProcedure& procedure : kBuiltInProcedures) known.insert(procedure.name);
    for (const auto& procedure : procedures_) known.insert(procedure->name);
    for (const auto* signature : built_in_signatures()) {
      if (signature->name.find(' ') == std::string::npos) known.insert(signature->name);
    }
    const Error error = datum::fault("ProcedureError", "ProcedureNotFound",
                                     "there is no procedure " + cited(clause.name));
    check(base::suggesting(error.at(clause.span), clause.name, known, std::identity{}));
    return {};
  }
  check_arity(clause.name, clause.terms.size(), 0, 0, clause.span);
  if (schema_.is_schemaless()) {
    Clause call = clause;
    call.name = "schemaless " + clause.name;
    return call_built_in(call, scope, out);
  }
  const std::string result(found->result);
  const Slot slot = statement_.add_slot(result);
  const NameSet names = found->owners == (kNode | kEdge)
                            ? declared_properties(schema_, {found->owners})
                            : declared_labels(schema_, found->owners);
  datum::Datum::List list;
  for (const std::string_view name : names) list.push_back(datum::Datum::string(std::string(name)));
  emit(out, algebra::Unwind{{slot, algebra::literal(datum::Datum::list(std::move(list)))}});
  return {ResultColumn{result, {slot, {kString}}}};
}

}  // namespace braid::cypher
