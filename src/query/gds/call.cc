// SPDX-License-Identifier: Apache-2.0
#include "query/gds/call.h"

#include <fmt/format.h>

#include "query/datum/convert.h"

namespace braid::gds {

Result<std::string> Call::text(std::size_t argument) const {
  if (routine[argument].is(Type::string)) return std::string(routine[argument].text());
  return datum::wrong_type(fmt::format("the argument `{}`", signature.arguments[argument].name),
                           "a String", routine[argument]);
}

Result<std::vector<std::string>> Call::names(std::size_t argument,
                                             std::vector<std::string> otherwise) const {
  if (routine[argument].is_null()) return otherwise;
  if (auto given = strings_in(routine[argument])) return *std::move(given);
  return datum::invalid_argument(fmt::format("the argument `{}` must be a name or a list of names",
                                             signature.arguments[argument].name));
}

Result<Projection::Pointer> Call::projection() const {
  BRAID_ASSIGN(const std::string name, text(0));
  return session.get(name);
}

Config Call::config() const {
  Config options(routine[signature.arguments.size() - 1], signature.name);
  options.ignore_tuning();
  return options;
}

Status Call::emit(const Value::Object& fields) const {
  Datum::List row;
  for (const Signature::Field& result : signature.results) {
    const Value* const value = columnar::find_field(fields, result.name);
    BRAID_ASSIGN(row.emplace_back(), datum::from_value(value != nullptr ? *value : Value()));
  }
  return routine.emit(std::move(row));
}

void Registry::add(Signature signature, std::function<Status(const Call&)> body) {
  const auto run = [own = signature, finder = find_scope,
                    inner = std::move(body)](apoc::Routine& routine) -> Status {
    BRAID_ASSIGN(Session* const session, Session::of(routine.context(), finder));
    return inner({routine, *session, own});
  };
  procedures.push_back(apoc::define(std::move(signature), run));
}

std::vector<runtime::BuiltInProcedure> procedures(ScopeFinder find_scope, BuiltIns built_ins) {
  Registry registry{find_scope, built_ins};
  for (const auto add : {add_native_projection, add_row_projections, add_system_procedures,
                         add_to_undirected, add_catalog_procedures, add_data_procedures,
                         add_algorithm_modes, add_all_pairs, add_triangle_listing})
    add(registry);
  return std::move(registry.procedures);
}

}  // namespace braid::gds
