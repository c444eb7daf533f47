// SPDX-License-Identifier: Apache-2.0
// /transaction: a mutation and domain operations in one commit.
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "engine/api/domain_operations.h"
#include "engine/api/query_response.h"
#include "engine/api/query_routes.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/api/typed_json.h"
#include "engine/core/guarded.h"
#include "engine/operations/call.h"
#include "engine/operations/reports.h"
#include "engine/statements/parameter_notation.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

Status handle_transaction(Call& call) {
  BRAID_ASSIGN(const MutateOptions options, requested_mutation(call));
  Transaction transaction;
  const std::string text = call.text("query");
  BRAID_ASSIGN(transaction.parameters, typed_parameters(call, requested_parameters(call)));
  BRAID_ASSIGN(const engine::Script script,
               engine::Script::of({text, options.name, options.language}, transaction.parameters));
  if (!call.flag(kTypedValues)) engine::note_plain_json(transaction.parameters, script.language());
  BRAID_ASSIGN(const engine::QueryText mutation, script.only());
  if (call.field("query") != nullptr) transaction.mutation = mutation.text;
  if (!transaction.mutation && !transaction.parameters.empty())
    return bad_field("params", "needs \"query\"");
  for (const Value& given : *call.field("operations")->as<Value::List>()) {
    Result<DomainRequest> request = parse_domain_operation(*given.as<Value::Object>());
    const std::size_t index = transaction.operations.size();
    if (!request)
      return request.error()
          .prefixed(fmt::format("operations[{}]", index))
          .with("operation", index);
    BRAID_TRY(check_finish(call.graph(), *request));
    transaction.operations.push_back(*std::move(request));
  }
  BRAID_ASSIGN(StatementResult done, script.each([&](std::size_t) {
    return call.graph().execute(transaction, options);
  }));
  const Receipt& receipt = done.receipt;
  Value::Object body = json::object({{"results", domain_results(receipt)}});
  add_receipt(body, receipt, options);
  if (!transaction.mutation) return call.reply(std::move(body));
  Status sent = engine::guarded([&] {
    return reply_with_returned(
        call, std::move(body),
        engine::with_types(std::move(done.returned), call.graph(),
                           {*transaction.mutation, options.name, options.language},
                           transaction.parameters, options.branch, engine::wrote(receipt)));
  });
  if (sent || !ops::is_recorded(receipt)) return sent;
  return ops::unprinted_commit(ops::receipt_object(receipt), sent.error());
}

}  // namespace

void add_transaction_routes(Routes& routes) {
  using shape::Fields, shape::branch, shape::join, shape::list, shape::object, shape::required,
      shape::text;
  const std::string help = fmt::format("Objects with `op` ({}) and its arguments",
                                       fmt::join(domain_operation_names(), ", "));
  const Fields request{required(list(object("operations", {}, help.c_str()))),
                       text("query", "A mutation that commits with the operations"),
                       text("name", "The query to run, if a .gq text has several"),
                       parameters_field(),
                       language_field(),
                       typed_values_field(),
                       all_field(),
                       branch()};
  routes.push_back(
      {.name = "transaction",
       .method = "POST",
       .path = "/graphs/{graph}/transaction",
       .summary = "Commit a mutation and domain operations atomically",
       .admission = Route::Admission::kWrite,
       .actions = {Action::kDomainChange, Action::kChange, Action::kRead, Action::kDomainRead,
                   Action::kSchemaApply},
       .commit_owners = {"commit", "mutate", "apply_schema"},
       .body = Route::Body::kJson,
       .request = join(join(request, {vectors_field()}), limit_fields()),
       .response = join({domain_results_field()}, join(returned_shape(), receipt_shape())),
       .handle = handle_transaction});
}

}  // namespace braid::api
