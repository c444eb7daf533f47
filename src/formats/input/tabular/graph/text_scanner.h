// SPDX-License-Identifier: Apache-2.0
// Reads a text piece by piece, and keeps its line and byte.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <string_view>
#include <utility>

#include "formats/input/tabular/graph/graph_builder.h"
#include "formats/input/tabular/lookahead.h"

namespace braid::tabular::graph {

/// A view that it returns is valid until more of the text is read.
class TextScanner {
 public:
  /// `start`: where the text begins in the file of `builder`.
  TextScanner(load::ByteSource text, const GraphBuilder& builder, Place start = {})
      : in_(std::move(text)), builder_(builder), place_(start) {}

  Place place() const { return place_; }
  /// What has been read and not taken.
  std::string_view window() const { return in_.text(); }
  /// Extends the window, or returns false at the end. Errors: `resource_limit`.
  Result<bool> extend();
  std::string_view take(std::size_t size);
  /// Takes the text before the first of `stops`, or all that remains.
  Result<std::string_view> take_until(std::string_view stops);
  /// Also skips a byte order mark. Leaves the window empty only at the end.
  Status skip_space();

 private:
  Lookahead in_;
  const GraphBuilder& builder_;
  Place place_;
  bool follows_cr_ = false;
};

}  // namespace braid::tabular::graph
