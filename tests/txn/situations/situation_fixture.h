// SPDX-License-Identifier: Apache-2.0
// What the tests of situations share, besides the fixture of all tests of graphs.
#pragma once

#include <string>

#include "support/staging_graph.h"

namespace braid::graph_test {

/// The items i<from> to i<to - 1>, as they are loaded, and as they are exported.
inline std::string items(int from, int to, int count = 1) {
  std::string text;
  for (int i = from; i < to; ++i) text += item(fmt::format("i{:02}", i), count);
  return text;
}

}  // namespace braid::graph_test
