// SPDX-License-Identifier: Apache-2.0
// SHOW: lists of functions and procedures, and the clause around them and the declarations.
#include <algorithm>
#include <array>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/similar_name.h"
#include "query/lang/cypher/lowerer.h"

namespace braid::cypher {
namespace {

using datum::Datum;

/// The columns that SHOW returns only with YIELD.
constexpr auto kDetailColumns = std::to_array<std::string_view>({"signature",
                                                                 "isBuiltIn",
                                                                 "aggregating",
                                                                 "argumentDescription",
                                                                 "returnDescription",
                                                                 "admin",
                                                                 "rolesExecution",
                                                                 "rolesBoostedExecution",
                                                                 "isDeprecated",
                                                                 "deprecatedBy",
                                                                 "option",
                                                                 "options",
                                                                 "trackedSince",
                                                                 "failureMessage",
                                                                 "createStatement",
                                                                 "databaseID",
                                                                 "serverID",
                                                                 "currentPrimariesCount",
                                                                 "currentSecondariesCount",
                                                                 "requestedPrimariesCount",
                                                                 "requestedSecondariesCount",
                                                                 "creationTime",
                                                                 "lastStartTime",
                                                                 "lastStopTime",
                                                                 "store",
                                                                 "lastCommittedTxn",
                                                                 "replicationLag",
                                                                 "metaData"});

/// Those that the parser turns into other terms.
constexpr auto kSyntaxFunctions = std::to_array<std::string_view>(
    {"all", "allReduce", "any", "count", "none", "property_exists", "reduce", "single"});

struct RoutineField {
  std::string name;
  TypeSet types = kAnyType;
};

/// A function or procedure.
struct ShownRoutine {
  bool has_signature = false;
  std::vector<RoutineField> arguments = {};
  std::vector<RoutineField> results = {};
  bool is_aggregate = false;
};
using ShownRoutines = std::map<std::string_view, ShownRoutine>;

std::string field_type_text(const RoutineField& field) {
  ValueType type{field.types | ValueType::kNull};
  if (!type.is_any() && (field.types & kList) != 0)
    type = {type.types & ~kList, {ValueType{kAnyType}}};
  return to_text(type);
}

std::string fields_text(const std::vector<RoutineField>& fields) {
  std::string text = "(";
  for (const RoutineField& field : fields) {
    if (text.size() > 1) text += ", ";
    text.append(field.name).append(" :: ").append(field_type_text(field));
  }
  return text + ")";
}

Datum fields_value(const std::vector<RoutineField>& fields) {
  Datum::List list;
  for (const RoutineField& field : fields) {
    list.push_back(Datum::map({{"name", Datum::string(field.name)},
                               {"type", Datum::string(field_type_text(field))},
                               {"description", Datum::view("")},
                               {"isDeprecated", Datum::boolean(false)}}));
  }
  return Datum::list(std::move(list));
}

ShownRoutines shown_functions() {
  ShownRoutines all;
  for (const std::string_view name : Lowerer::intrinsic_function_names()) all[name] = {};
  for (const std::string_view name : kSyntaxFunctions) all[name].is_aggregate = name == "count";
  for (const std::string_view name : functions::names()) {
    const functions::Definition& definition = *functions::find(base::lower_case(name));
    ShownRoutine& routine = all[name];
    routine = {true, {}, {RoutineField{"", definition.result}}, definition.aggregate != nullptr};
    for (const TypeSet types : definition.arguments)
      routine.arguments.push_back(
          {"argument" + std::to_string(routine.arguments.size() + 1), types});
  }
  return all;
}

TypeSet shown_types(datum::Type type) {
  return type == datum::Type::null ? kAnyType : type_set(type);
}
TypeSet shown_types(Procedure::Type type) {
  constexpr std::array kTypes{kAnyType, kBoolean, kInteger, kFloat, kNumber, kString, kList, kMap};
  return kTypes.at(static_cast<std::size_t>(type));
}

void add_shown_procedures(const auto& procedures, ShownRoutines& all) {
  for (const auto& procedure : procedures) {
    ShownRoutine routine{true};
    for (const auto& field : procedure->arguments)
      routine.arguments.push_back({field.name, shown_types(field.type)});
    for (const auto& field : procedure->results)
      routine.results.push_back({field.name, shown_types(field.type)});
    all[procedure->name] = std::move(routine);
  }
}

/// In the order of Neo4j's columns.
Datum::Map routine_row(const std::string& name, const ShownRoutine& routine, bool is_function) {
  Datum signature;
  Datum arguments;
  Datum results;
  if (routine.has_signature) {
    const std::string result =
        is_function ? field_type_text(routine.results[0]) : fields_text(routine.results);
    signature = Datum::string(name + fields_text(routine.arguments) + " :: " + result);
    arguments = fields_value(routine.arguments);
    results = is_function ? Datum::string(result) : fields_value(routine.results);
  }
  const Datum no = Datum::boolean(false);
  Datum::Map row;
  const auto add = [&row](const char* column, const Datum& value, bool is_present = true) {
    if (is_present) row.emplace_back(column, value);
  };
  add("name", Datum::string(name));
  add("category", Datum::view(routine.is_aggregate ? "Aggregating" : "Scalar"), is_function);
  add("description", routine.has_signature ? signature : Datum::view(""));
  add("mode",
      Datum::view(is_writing_procedure(name) || is_command_procedure(name) ? "WRITE" : "READ"),
      !is_function);
  add("worksOnSystem", Datum::boolean(name.starts_with("dbms.")), !is_function);
  add("signature", signature);
  add("isBuiltIn", Datum::boolean(true), is_function);
  add("argumentDescription", arguments);
  add("returnDescription", results);
  add("aggregating", Datum::boolean(routine.is_aggregate), is_function);
  add("admin", no, !is_function);
  add("rolesExecution", {});
  add("rolesBoostedExecution", {});
  add("isDeprecated", no);
  add("deprecatedBy", {});
  add("option", Datum::map({{"deprecated", no}}), !is_function);
  return row;
}

ShownRoutines all_functions(algebra::ProcedureSignatures built_ins) {
  ShownRoutines routines = shown_functions();
  ShownRoutines implemented;
  add_shown_procedures(built_ins, implemented);
  for (auto& [name, routine] : implemented) {
    routine.is_aggregate = name.starts_with(algebra::kAggregatePrefix);
    if (routine.is_aggregate || name.starts_with(algebra::kFunctionPrefix))
      routines[name.substr(name.find(' ') + 1)] = std::move(routine);
  }
  return routines;
}

ShownRoutines all_procedures(algebra::ProcedureSignatures built_ins, const auto& registered) {
  ShownRoutines routines;
  for (const std::string_view name : Lowerer::intrinsic_procedure_names()) routines[name] = {};
  add_shown_procedures(built_ins, routines);
  std::erase_if(routines, [](const auto& each) {
    return each.first == "USE" || each.first.find(' ') != std::string_view::npos;
  });
  add_shown_procedures(registered, routines);
  return routines;
}

/// A row of apoc.help() or gds.list().
Datum::Map library_row(std::string_view name, const ShownRoutine& routine, bool is_function) {
  const Datum::Map shown = routine_row(std::string(name), routine, is_function);
  const auto column = [&shown](std::string_view wanted) {
    return *std::ranges::find(shown, wanted, &Datum::Map::value_type::first);
  };
  const Datum type = Datum::view(is_function ? "function" : "procedure");
  if (name.starts_with("gds."))
    return {column("name"), column("description"), column("signature"), {"type", type}};
  return {
      {"type", type},
      column("name"),
      {"text", column("description").second},
      column("signature"),
      {"roles", {}},
      {"writes", is_function ? Datum() : Datum::boolean(column("mode").second.text() != "READ")},
      {"core", Datum::boolean(true)},
      column("isDeprecated")};
}

}  // namespace

ResultColumns Lowerer::list_library(const Clause& clause, const Scope& scope, Relation& out) {
  if (!check_arity(clause.name, clause.terms.size(), 0, 1, clause.span)) return {};
  const std::string library = clause.name.substr(0, clause.name.find('.') + 1);
  const auto call = [](std::string_view function, std::vector<Expression> arguments) {
    return algebra::call(functions::find(function)->scalar, std::move(arguments));
  };
  Expression wanted = algebra::literal(Datum::view(""));
  if (!clause.terms.empty()) {
    Expression given = lower_as(*clause.terms[0], kString, cited(clause.name), scope).value;
    wanted = algebra::binary(Expression::Kind::coalesce, call("tolower", {std::move(given)}),
                             std::move(wanted));
  }
  ResultColumns columns;
  Datum::List rows;
  for (const bool is_function : {false, true}) {
    for (const auto& [name, routine] : is_function
                                           ? all_functions(built_in_signatures())
                                           : all_procedures(built_in_signatures(), procedures_)) {
      if (!name.starts_with(library)) continue;
      Datum::List values;
      for (auto& [column, value] : library_row(name, routine, is_function)) {
        if (rows.empty()) columns.push_back({column});
        values.push_back(std::move(value));
      }
      rows.push_back(Datum::list(std::move(values)));
    }
  }
  count_expansion(rows.size() * columns.size(), clause.span);
  columns = unpack_rows(algebra::literal(Datum::list(std::move(rows))), std::move(columns), out);
  const Slot name = std::ranges::find(columns, "name", &ResultColumn::name)->variable.slot;
  emit(out, algebra::Filter{{call(
                "contains", {call("tolower", {algebra::slot_value(name)}), std::move(wanted)})}});
  return columns;
}

ResultColumns Lowerer::list_routines(const Clause& clause, Relation& out) {
  const bool lists_functions = clause.name.ends_with("functions");
  const ShownRoutines routines = lists_functions
                                     ? all_functions(built_in_signatures())
                                     : all_procedures(built_in_signatures(), procedures_);
  ResultColumns columns;
  Datum::List rows;
  for (const auto& [name, routine] : routines) {
    Datum::List values;
    for (auto& [column, value] : routine_row(std::string(name), routine, lists_functions)) {
      if (rows.empty()) columns.push_back({column});
      values.push_back(std::move(value));
    }
    rows.push_back(Datum::list(std::move(values)));
  }
  count_expansion(rows.size() * columns.size(), clause.span);
  return unpack_rows(algebra::literal(Datum::list(std::move(rows))), std::move(columns), out);
}

ResultColumns Lowerer::lower_show(const Clause& clause, Scope& scope, Relation& out) {
  Clause call;
  call.name = clause.name;
  call.span = clause.span;
  call.has_parentheses = true;
  if (clause.has_parentheses) call.terms = clause.terms;
  ResultColumns columns = clause.name == "functions" || clause.name == "procedures"
                              ? list_routines(clause, out)
                              : call_built_in(call, scope, out);
  Scope listed{&scope};
  for (const ResultColumn& column : columns) listed.variables[column.name] = column.variable;
  for (const Term* test : clause.has_parentheses ? Terms() : clause.terms)
    lower_where(test, listed, out);
  for (const Item& item : clause.items) {
    if (listed.variables.contains(item.term->name)) continue;
    check(base::suggesting(
        semantic_error("UndefinedVariable", "this SHOW has no column " + cited(item.term->name),
                       item.term->span),
        item.term->name, columns, std::mem_fn(&ResultColumn::name)));
  }
  if (error_) return {};
  if (ResultColumns yielded = lower_projection(clause, listed, out); !yielded.empty()) {
    columns = std::move(yielded);
  } else if (!clause.has_star) {
    std::erase_if(columns, [](const ResultColumn& column) {
      return std::ranges::count(kDetailColumns, column.name) > 0;
    });
  }
  for (const ResultColumn& column : columns) {
    require_new(column.name, scope, clause.span);
    scope.variables[column.name] = column.variable;
  }
  return columns;
}

}  // namespace braid::cypher
