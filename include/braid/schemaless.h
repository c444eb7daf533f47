// SPDX-License-Identifier: Apache-2.0
// Graphs without a schema (docs/user/data/schemaless.md).
// Layer: value.
#pragma once

#include <string_view>

namespace braid {

/// The schema text of a graph whose nodes have any labels and properties and whose edges have any
/// type. Pass it to Graph::init() or Graph::in_memory().
inline constexpr std::string_view kSchemaless = "schemaless";

}  // namespace braid
