// SPDX-License-Identifier: Apache-2.0
// What an export takes, and where it writes.
//
// Layer: value.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid {

/// What an export takes, and where it goes.
struct ExportOptions {
  /// Names of node types or labels, and of edge types; empty: all. A name may mean both kinds.
  std::vector<std::string> types;
  bool columns = false;  ///< A schemaless graph has a table per label and a column per property.
  bool lossy = false;    ///< GraphML replaces the characters that XML cannot hold.
};
/// Takes the next piece, of JSON Lines whole lines; an error ends the export and is passed on.
using ExportSink = std::function<Status(std::string_view piece)>;

}  // namespace braid
