// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/procedures/graph_procedure.h"

#include <utility>

#include "engine/statements/procedures/command_statement.h"

namespace braid::engine {

runtime::BuiltInProcedure define_reader(
    algebra::ProcedureSignature signature,
    std::function<Status(apoc::Routine&, const StatementOrigin&)> body) {
  return apoc::define(std::move(signature), [run = std::move(body)](apoc::Routine& call) -> Status {
    if (!call.source().origin)
      return Error(ErrorCode::unsupported, "only a statement can call this procedure");
    BRAID_ASSIGN(const StatementOrigin origin, call.source().origin());
    return run(call, origin);
  });
}

Status emit_values(apoc::Routine& call, const runtime::Rows& rows) {
  for (const std::vector<Value>& values : rows) {
    datum::Datum::List row;
    for (const Value& value : values) {
      BRAID_ASSIGN(row.emplace_back(), datum::from_value(value));
    }
    BRAID_TRY(call.emit(std::move(row)));
  }
  return Unit{};
}

CommandProcedure::CommandProcedure(algebra::ProcedureSignature signature, Binder binder)
    : BuiltInProcedure(apoc::define(std::move(signature),
                                    [](apoc::Routine&) -> Status { return command_not_alone(); })),
      bind(std::move(binder)) {}

}  // namespace braid::engine
