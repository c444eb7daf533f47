// SPDX-License-Identifier: Apache-2.0
// What APOC's functions share with its procedures.
// Layer: datum. Threads: pure functions.
#pragma once

#include <span>
#include <string_view>

#include "query/datum/datum.h"

namespace braid::functions {

/// The release of Neo4j and APOC whose statements Braid accepts.
inline constexpr const char* kCompatibleVersion = "5.26.0";

/// "INTEGER", "LOCAL_DATE_TIME", ...
std::string_view apoc_type_name(datum::Type type);
/// The type of all elements of a list; Type::null if they differ or there are none.
datum::Type common_element_type(const datum::Datum& list);

/// The error of a failed validation. The values replace `%s` and `%d` in the message.
Error validation_error(std::string_view message, std::span<const datum::Datum> values);

}  // namespace braid::functions
