// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/procedures.h"

#include <utility>
#include <vector>

#include <fmt/format.h>

#include "query/plan/external_calls.h"
#include "query/runtime/context.h"

namespace braid::runtime {
namespace {

Result<Datum> as_field_type(Datum value, Type expected, std::string_view field,
                            std::string_view procedure) {
  if (value.is_null() || value.is(expected)) return value;
  if (expected == Type::real && value.is_number()) return Datum::real(value.as_real());
  return datum::wrong_type(fmt::format("`{}` of {}()", field, procedure),
                           fmt::format("the type {}", name_of(expected)), value);
}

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
  return as_field_type(std::move(value), expected, field.name, procedure.name);
}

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

class RegisteredCursor final : public ProcedureCursor {
 public:
  RegisteredCursor(const Procedure& procedure, GraphView& graph)
      : procedure_(procedure), graph_(graph) {}

  Status start(const Datum::List& arguments) override {
    BRAID_ASSIGN(rows_, call_procedure(procedure_, arguments, graph_));
    taken_ = 0;
    return Unit{};
  }
  Result<bool> next(Datum::List& row) override {
    if (taken_ == rows_.size()) return false;
    row = std::move(rows_[taken_++]);
    return true;
  }

 private:
  const Procedure& procedure_;
  GraphView& graph_;
  std::vector<Datum::List> rows_;
  std::size_t taken_ = 0;
};

class UnservedCursor final : public ProcedureCursor {
 public:
  Status start(const Datum::List& /*arguments*/) override {
    return Error(ErrorCode::unsupported, "LOAD CSV and IN TRANSACTIONS cannot be used here");
  }
  Result<bool> next(Datum::List& /*row*/) override { return false; }
};

}  // namespace

std::unique_ptr<ProcedureCursor> open_procedure(const algebra::ProcedureCall& call,
                                                Context& context) {
  if (algebra::is_external(call)) {
    const auto& open = context.request.open_external;
    if (auto cursor = open ? open(call, context) : nullptr) return cursor;
    return std::make_unique<UnservedCursor>();
  }
  if (call.built_in == nullptr)
    return std::make_unique<RegisteredCursor>(*call.procedure, context.graph);
  auto cursor = static_cast<const BuiltInProcedure*>(call.built_in)->open(context);
  cursor->origins = call.origins;
  return cursor;
}

Status complete_arguments(const algebra::ProcedureSignature& signature, Datum::List& arguments) {
  arguments.resize(signature.arguments.size());
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const auto& field = signature.arguments[i];
    if (field.type == Type::null) continue;
    BRAID_ASSIGN(arguments[i], as_field_type(arguments[i], field.type, field.name, signature.name));
  }
  return Unit{};
}

}  // namespace braid::runtime
