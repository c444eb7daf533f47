// SPDX-License-Identifier: Apache-2.0
// /query and /mutate, and the parts of them that stored queries and adapters use.
// Layer: api. Threads: that of the call.
#pragma once

#include "engine/api/query_response.h"

namespace braid::api {

/// From the fields `query`, `name`, `lang` and `params`.
Result<StatementText> sent_statement(const Call& call);
/// Runs a mutation, and calls reply_with_written().
Status reply_with_write(Call& call, StatementText statement);
Status reply_with_written(Call& call, const StatementText& statement, const MutateOptions& options,
                          StatementResult result, bool is_branch);
/// Sends `body`, which describes a write, with the rows and warnings of its statement.
Status reply_with_returned(Call& call, Value::Object body, engine::TypedResult rows);
/// The members that reply_with_returned() adds.
shape::Fields returned_shape();

shape::Field parameters_field();
shape::Field all_field();
shape::Fields write_shape();

}  // namespace braid::api
