// SPDX-License-Identifier: Apache-2.0
// Finds the currency and the decimal mark of each column of amounts, in a table of any format.
// Layer: input.
// Threads: as for TableSource.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular {

/// Sets those of Column::values from the first rows, unless `given` has them. `table` may be null.
/// `spellings` is Reading::spellings. It decides where the amounts do not.
std::unique_ptr<TableSource> with_amount_spelling(
    std::unique_ptr<TableSource> table, const ValueOptions& given,
    const std::map<std::string, std::string>& spellings = {});

}  // namespace braid::tabular
