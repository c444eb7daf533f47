// SPDX-License-Identifier: Apache-2.0
// Undoes the encodings of formats/output/graphml_writer.cc (docs/inputs/graph-files.md).
// Layer: input.
// Threads: one at a time.
#pragma once

#include <optional>
#include <string_view>

#include "formats/input/tabular/graph/xml_graph.h"

namespace braid::tabular::graph {

class GraphmlExport {
 public:
  explicit GraphmlExport(GraphBuilder& out) : out_(out) {}

  /// Applies the <desc> of a key, if Braid wrote it.
  void read_note(std::string_view note, Declaration& declaration);
  bool is_recognised() const { return is_typed_.has_value(); }
  /// Requires: is_recognised(), and the labels have been taken from `@type`.
  Status restore(Element& element);

 private:
  Status restore_exact(Element& element, const std::string& json);
  void restore_ids(Element& element) const;

  GraphBuilder& out_;
  std::optional<bool> is_typed_;
};

}  // namespace braid::tabular::graph
