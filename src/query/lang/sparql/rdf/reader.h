// SPDX-License-Identifier: Apache-2.0
// Parses Turtle, N-Triples, N-Quads and TriG with serd.
// Layer: sparql. Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "braid/rdf_formats.h"
#include "query/lang/sparql/rdf/statement.h"

namespace braid::rdf {

struct ReadOptions {
  RdfSyntax syntax = RdfSyntax::kTurtle;
  std::string base = {};
  /// Blank nodes are labelled with this prefix and a number.
  std::string blank_prefix = "b";
};

/// All IRIs are absolute. Errors have the details `line` and `column`: `parse_error`,
/// `resource_limit` for deep nesting, and those of `sink`.
Status read_document(std::string_view text, const ReadOptions& options, const StatementSink& sink);

}  // namespace braid::rdf
