// SPDX-License-Identifier: Apache-2.0
// The procedures that read no rows.
#include "base/temporal/calendar.h"
#include "query/apoc/routine.h"
#include "query/datum/functions/apoc_values.h"

namespace braid::apoc {
namespace {

Status validate(Routine& call) {
  if (call[0].is_null())
    return invalid_argument("the predicate is null; decide that case with coalesce()");
  if (!call[0].is_true()) return Unit{};
  return functions::validation_error(call[1].is_null() ? "" : call[1].text(), items_of(call[2]));
}

/// An index gives exact results from the commit that declares it, so there is nothing to wait for.
Status check_index(Routine& call) {
  const std::string_view name = call[0].is_null() ? "" : call[0].text();
  const schema::NamedDeclaration* const found = call.graph.context().declarations().named(name);
  if (found != nullptr && (found->is_unique() || !found->is_constraint())) return Unit{};
  return Error(ErrorCode::not_found, "there is no index " + temporal::excerpt(name))
      .with("remedy", "list the indexes with SHOW INDEXES");
}

}  // namespace

Procedures system_procedures() {
  using enum Type;
  const auto nothing = [](Routine&) -> Status { return Unit{}; };
  return {define({"apoc.util.validate",
                  {{"predicate", boolean}, {"message", string}, {"params", list}},
                  3,
                  {},
                  false,
                  algebra::Effect::checks},
                 validate),
          define({"db.awaitIndex", {{"indexName", string}, {"timeOutSeconds", integer}}, 1, {}},
                 check_index),
          define({"db.awaitIndexes", {{"timeOutSeconds", integer}}, 0, {}}, nothing),
          define({"db.resampleIndex", {{"indexName", string}}, 1, {}}, check_index),
          define({"db.resampleOutdatedIndexes", {}, 0, {}}, nothing),
          define({"db.ping", {}, 0, {{"success", boolean}}},
                 [](Routine& call) { return call.emit({Datum::boolean(true)}); })};
}

}  // namespace braid::apoc
