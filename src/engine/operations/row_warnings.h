// SPDX-License-Identifier: Apache-2.0
// Reports that an id has selected a schemaless row with another label than the given one.
// Layer: operations.
// Threads: as Call.
#pragma once

#include <span>
#include <string>

#include "engine/operations/call.h"

namespace braid::ops {

/// Call it before the reply, because HTTP sends notices as headers. It lists only the first few.
void warn_of_rows(const Call& call, std::span<const std::string> warnings);
/// The text of a notice of warn_of_rows(); null for any other notice.
const std::string* row_warning_in(const Notice& notice);

}  // namespace braid::ops
