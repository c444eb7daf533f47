// SPDX-License-Identifier: Apache-2.0
// The ids of keyed rows in OmniGraph's files (docs/user/start/omnigraph.md). OmniGraph sorts the
// members of a key by name, and some of its versions spell dates and numbers differently. Layer:
// input. Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/util/references.h"
#include "braid/input.h"
#include "storage/schema/schema.h"

namespace braid::load {

/// The remedy of an error in a record that is valid only with IdStyle::kOmniGraph.
inline constexpr std::string_view kOmniGraphIdRemedy =
    "this is an OmniGraph id; load the file with <ids omnigraph>"_refs;

/// Whether both styles put the members of the key in the same order.
bool is_key_sorted_by_name(const schema::RecordType& type);

/// The id that Braid stores for `id`; nothing if `id` is not a key of the type in this style.
/// `endpoint_style` applies to the node ids inside the key of an edge. Requires: UTF-8.
std::optional<std::string> canonical_id(const schema::Schema& schema,
                                        const schema::RecordType& type, std::string_view id,
                                        IdStyle style, IdStyle endpoint_style = IdStyle::kBraid);

}  // namespace braid::load
