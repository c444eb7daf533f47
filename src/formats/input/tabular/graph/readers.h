// SPDX-License-Identifier: Apache-2.0
// The reader of each graph format. Each reads UTF-8 to its end, and refuses other bytes.
// Layer: input.
// Threads: one at a time for a builder.
#pragma once

#include "formats/input/tabular/graph/graph_builder.h"

namespace braid::tabular::graph {

Status read_graphml(load::ByteSource text, GraphBuilder& out);
Status read_gexf(load::ByteSource text, GraphBuilder& out);
Status read_gml(load::ByteSource text, GraphBuilder& out);
Status read_matrix_market(load::ByteSource text, GraphBuilder& out);

}  // namespace braid::tabular::graph
