// SPDX-License-Identifier: Apache-2.0
// SHOW: lists of functions and procedures, and the clause around them and the declarations.
#include <algorithm>
#include <array>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/similar_name.h"
#include "query/lang/cypher/help/routine_help.h"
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

/// A function or procedure. Each of its fields has a type.
struct ShownRoutine {
  std::string_view description = {};
  std::vector<FieldHelp> arguments = {};
  std::vector<FieldHelp> results = {};
  bool is_aggregate = false;
};
using ShownRoutines = std::map<std::string_view, ShownRoutine>;

std::string field_type_text(TypeSet types) {
  ValueType type{types | ValueType::kNull};
  if (!type.is_any() && (types & kList) != 0) type = {type.types & ~kList, {ValueType{kAnyType}}};
  return to_text(type);
}

std::string fields_text(const std::vector<FieldHelp>& fields) {
  std::string text = "(";
  for (const FieldHelp& field : fields) {
    if (text.size() > 1) text += ", ";
    text.append(field.name).append(" :: ").append(field.type);
  }
  return text + ")";
}

Datum fields_value(const std::vector<FieldHelp>& fields) {
  Datum::List list;
  for (const FieldHelp& field : fields) {
    const std::string preface = field.is_optional && field.fallback.empty() ? "Optional. " : "";
    Datum::Map entries = {{"name", Datum::string(field.name)},
                          {"type", Datum::string(field.type)},
                          {"description", Datum::string(preface + field.description)},
                          {"isDeprecated", Datum::boolean(false)}};
    if (!field.fallback.empty()) entries.emplace_back("default", Datum::string(field.fallback));
    list.push_back(Datum::map(std::move(entries)));
  }
  return Datum::list(std::move(list));
}

/// A routine that the tables lack is listed all the same, without a description.
const RoutineHelp& help_of_routine(const HelpByName& all, std::string_view name) {
  static const RoutineHelp kMissing{};
  const auto found = all.find(base::lower_case(name));
  return found != all.end() ? found->second : kMissing;
}

/// For a routine that the compiler lowers itself, whose help has the whole signature.
ShownRoutine& add_intrinsic_routine(const HelpByName& helps, std::string_view name,
                                    ShownRoutines& all) {
  const RoutineHelp& help = help_of_routine(helps, name);
  return all[help.name.empty() ? name : std::string_view(help.name)] = {
             help.description, help.arguments, help.results};
}

ShownRoutine defined_function(std::string_view name) {
  const functions::Definition& definition = *functions::find(base::lower_case(name));
  const RoutineHelp& help = help_of_routine(function_help(), name);
  ShownRoutine routine{help.description, help.arguments, help.results,
                       definition.aggregate != nullptr};
  routine.arguments.resize(definition.arguments.size());
  for (std::size_t i = 0; i < definition.arguments.size(); ++i) {
    std::string& type = routine.arguments[i].type;
    if (type.empty()) type = field_type_text(definition.arguments[i]);
  }
  if (routine.results.empty()) routine.results.push_back({"", field_type_text(definition.result)});
  return routine;
}

TypeSet shown_types(datum::Type type) {
  return type == datum::Type::null ? kAnyType : type_set(type);
}
TypeSet shown_types(Procedure::Type type) {
  constexpr std::array kTypes{kAnyType, kBoolean, kInteger, kFloat, kNumber, kString, kList, kMap};
  return kTypes.at(static_cast<std::size_t>(type));
}

ShownRoutine declared_routine(const auto& procedure, std::string_view description) {
  ShownRoutine routine{description};
  for (const auto& field : procedure.arguments)
    routine.arguments.push_back({field.name, field_type_text(shown_types(field.type))});
  for (const auto& field : procedure.results)
    routine.results.push_back({field.name, field_type_text(shown_types(field.type))});
  return routine;
}

ShownRoutine built_in_routine(const algebra::ProcedureSignature& signature,
                              const RoutineHelp& help) {
  ShownRoutine routine = declared_routine(signature, help.description);
  for (std::size_t i = 0; i < routine.arguments.size(); ++i) {
    FieldHelp& argument = routine.arguments[i];
    if (i >= signature.required_arguments)
      argument.fallback = signature.arguments[i].type == datum::Type::map ? "{}" : "null";
    const auto note = std::ranges::find(help.arguments, argument.name, &FieldHelp::name);
    if (note == help.arguments.end()) continue;
    argument.description = note->description;
    if (!note->fallback.empty()) argument.fallback = note->fallback;
  }
  return routine;
}

/// In the order of Neo4j's columns.
Datum::Map routine_row(const std::string& name, const ShownRoutine& routine, bool is_function) {
  const std::string result = is_function && !routine.results.empty() ? routine.results[0].type
                                                                     : fields_text(routine.results);
  const Datum no = Datum::boolean(false);
  Datum::Map row;
  const auto add = [&row](const char* column, const Datum& value, bool is_present = true) {
    if (is_present) row.emplace_back(column, value);
  };
  add("name", Datum::string(name));
  add("category", Datum::view(routine.is_aggregate ? "Aggregating" : "Scalar"), is_function);
  add("description", Datum::string(std::string(routine.description)));
  add("mode",
      Datum::view(is_writing_procedure(name) || is_command_procedure(name) ? "WRITE" : "READ"),
      !is_function);
  add("worksOnSystem", Datum::boolean(name.starts_with("dbms.")), !is_function);
  add("signature", Datum::string(name + fields_text(routine.arguments) + " :: " + result));
  add("isBuiltIn", Datum::boolean(true), is_function);
  add("argumentDescription", fields_value(routine.arguments));
  add("returnDescription", is_function ? Datum::string(result) : fields_value(routine.results));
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
  ShownRoutines all;
  for (const std::string_view name : Lowerer::intrinsic_function_names())
    add_intrinsic_routine(function_help(), name, all);
  for (const std::string_view name : kSyntaxFunctions)
    add_intrinsic_routine(function_help(), name, all).is_aggregate = name == "count";
  for (const std::string_view name : functions::names()) all[name] = defined_function(name);
  for (const algebra::ProcedureSignature* signature : built_ins) {
    std::string_view name = signature->name;
    const bool is_aggregate = name.starts_with(algebra::kAggregatePrefix);
    if (!is_aggregate && !name.starts_with(algebra::kFunctionPrefix)) continue;
    name.remove_prefix(name.find(' ') + 1);
    all[name] = built_in_routine(*signature, help_of_routine(function_help(), name));
    all[name].is_aggregate = is_aggregate;
  }
  return all;
}

ShownRoutines all_procedures(algebra::ProcedureSignatures built_ins, const auto& registered) {
  ShownRoutines all;
  for (const std::string_view name : Lowerer::intrinsic_procedure_names())
    add_intrinsic_routine(procedure_help(), name, all);
  for (const algebra::ProcedureSignature* signature : built_ins) {
    const std::string_view name = signature->name;
    if (name == "USE" || name.find(' ') != std::string_view::npos) continue;
    all[name] = built_in_routine(*signature, help_of_routine(procedure_help(), name));
  }
  for (const auto& procedure : registered) {
    all[procedure->name] =
        declared_routine(*procedure, "Calls code that the embedding program has registered.");
  }
  return all;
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
