// SPDX-License-Identifier: Apache-2.0
#include "runtime/procedures.h"

#include <fmt/format.h>

namespace braid::runtime {
namespace {

Result<Datum> as_field(Datum value, const Procedure::Field& field, const Procedure& procedure) {
  Type expected = value.type();
  switch (field.type) {
    case Procedure::Type::kAny: break;
    case Procedure::Type::kBool: expected = Type::boolean; break;
    case Procedure::Type::kInteger: expected = Type::integer; break;
    case Procedure::Type::kFloat: expected = Type::real; break;
    case Procedure::Type::kNumber: expected = value.is_number() ? expected : Type::real; break;
    case Procedure::Type::kString: expected = Type::string; break;
    case Procedure::Type::kList: expected = Type::list; break;
    case Procedure::Type::kMap: expected = Type::map; break;
  }
  if (value.is_null() || value.is(expected)) return value;
  if (expected == Type::real && value.is_number()) return Datum::real(value.as_real());
  return datum::wrong_type(fmt::format("`{}` of {}()", field.name, procedure.name),
                           fmt::format("the type {}", name_of(expected)), value);
}

}  // namespace

Result<std::vector<Datum::List>> call_procedure(const Procedure& procedure,
                                                const Datum::List& arguments, GraphView& graph) {
  std::vector<Value> values;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    BRAID_ASSIGN(const Datum argument, as_field(arguments[i], procedure.arguments[i], procedure));
    BRAID_ASSIGN(values.emplace_back(), graph.to_value(argument));
  }
  BRAID_ASSIGN(const Procedure::Rows rows, procedure.run(values));
  if (procedure.results.empty()) return std::vector<Datum::List>(1);
  std::vector<Datum::List> out;
  for (const std::vector<Value>& row : rows) {
    if (row.size() != procedure.results.size()) {
      return Error(ErrorCode::bad_request,
                   fmt::format("{}() returned a row of {} values, but declares {} results",
                               procedure.name, row.size(), procedure.results.size()));
    }
    Datum::List& cells = out.emplace_back();
    for (std::size_t i = 0; i < row.size(); ++i) {
      BRAID_ASSIGN(Datum value, datum::from_value(row[i]));
      BRAID_TRY(value.charge(graph.context().budget));
      BRAID_ASSIGN(cells.emplace_back(),
                   as_field(std::move(value), procedure.results[i], procedure));
    }
  }
  return out;
}

}  // namespace braid::runtime
