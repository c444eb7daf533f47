// SPDX-License-Identifier: Apache-2.0
// Proposes a schema for data files (docs/user/data/loading.md).
//
//   auto proposal = braid::infer_schema({braid::LoadSource::from_file("people.csv")});
//   auto graph = braid::Graph::init("people.braid", proposal->schema);
//
// Layer: input.
// Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "braid/input.h"
#include "braid/result.h"

namespace braid {

struct InferOptions {
  /// The approximate memory for finding keys and endpoints. Beyond it, they are determined from a
  /// sample of the values, with a warning.
  std::uint64_t memory_bytes = std::uint64_t{1} << 30U;
};

struct SchemaProposal {
  /// The `.pg` text.
  std::string schema;
  /// Choices that deserve a review, and rows that will not load.
  std::vector<LoadWarning> warnings;
  /// How ambiguous files and values were read. A load of the same sources repeats these.
  std::vector<LoadWarning> input_warnings;
  /// For each source, the options to load it with: its own, and those that inference has added.
  std::vector<InputOptions> options = {};
  /// A header turned out to be data. Infer again with `options` to take that row into account.
  bool is_provisional = false;
};

/// Reads every source to its end, so a load needs new sources with the same names.
/// Errors: those of reading the sources; `type_error` if a source has no type or its edges have no
/// nodes; `bad_request` if there are neither columns nor rows.
Result<SchemaProposal> infer_schema(std::vector<LoadSource> sources,
                                    const InferOptions& options = {});

}  // namespace braid
