// SPDX-License-Identifier: Apache-2.0
// Compares the columns of a table with those that its stored options name.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/stored_reading.h"
#include "storage/schema/types.h"

namespace braid::tabular {

/// It does not depend on the order of the columns.
std::uint64_t header_hash(const Columns& columns);

/// Adds the stored renames and skipped columns that the options leave open. `type` is that of a
/// typed graph, or null. Errors: `bad_request` if the number of a column may have changed.
Status add_stored_columns(const StoredReading& stored, const Columns& columns,
                          const schema::RecordType* type, InputOptions& options);

/// The columns with a sign, such as "Price (€)", that fill a property whose name and description
/// lack it. Errors: `type_error` if another column has filled that property.
Result<std::vector<std::string>> signed_columns(const StoredReading& stored, const Columns& columns,
                                                const TableHeader& header,
                                                const schema::RecordType& type);

/// The options with the exact name of each column that they give by a number or a similar name.
/// A rename of a column that the table lacks is left out, unless the columns may be `incomplete`.
OptionList with_exact_columns(const OptionList& options, const Columns& columns, bool incomplete);
/// The same for the stored options that the table was read with. It leaves none out.
OptionList with_stored_columns(const StoredReading& stored, const Columns& columns);

}  // namespace braid::tabular
