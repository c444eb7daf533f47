// SPDX-License-Identifier: Apache-2.0
// Converts single values for a column of a schemaless graph, as a load of JSON converts them.
// Layer: input. Threads: one at a time for each reader.
#pragma once

#include <functional>
#include <string>

#include "braid/result.h"
#include "braid/value.h"
#include "storage/schema/schema.h"

namespace braid::tabular {

/// The result fails where a load without options refuses the value. Its errors have only the
/// cause. Requires: `plan` has a clause `column` with this name, and the schema outlives the
/// result.
std::function<Result<Value>(const Value&)> column_reader(const schema::Schema& schema,
                                                         const schema::NamedDeclaration& plan,
                                                         const std::string& name);

}  // namespace braid::tabular
