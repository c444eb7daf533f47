// SPDX-License-Identifier: Apache-2.0
// Proposes a schema for data files (docs/user/data/loading.md).
//
//   auto proposal = braid::infer_schema({braid::LoadSource::from_file("people.csv")});
//   auto graph = braid::Graph::init("people.braid", proposal->schema);
//
// Layer: input.
// Threads: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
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
  /// Passes over malformed rows, for a load with LoadOptions::skip_bad_rows.
  bool skip_bad_rows = false;
  /// Plans a load into a schemaless graph.
  bool is_schemaless = false;
  /// As LoadOptions::progress, on the caller's thread. An error ends the inference.
  std::function<Status(const LoadProgress&)> progress = {};
};

/// One reading of a source. A source has a step for each of its tables and foreign keys.
struct LoadStep {
  enum class Role : std::uint8_t { kNodes, kEdges, kNodesAndEdges, kForeignKey };
  /// The index of the source.
  std::size_t source = 0;
  InputOptions options = {};
  /// The name of the file, and of the table in it.
  std::string name = {};
  Role role = Role::kNodes;
  std::vector<std::string> types = {};
  std::uint64_t rows = 0;
  /// One line for people, with the role, the key or the endpoints, and the number of rows.
  std::string summary = {};
};

struct SchemaProposal {
  /// The `.pg` text.
  std::string schema;
  /// Choices that deserve a review, and rows that will not load.
  std::vector<LoadWarning> warnings;
  /// How ambiguous files and values were read. A load of the same sources repeats these.
  std::vector<LoadWarning> input_warnings;
  /// For each source, the options to load it with: its own, and those that inference has added.
  /// Such a load makes no edges of foreign keys; see `plan`.
  std::vector<InputOptions> options = {};
  /// Always false: inference itself reads a source again if it must.
  bool is_provisional = false;
  /// How to load all of the data, in order.
  std::vector<LoadStep> plan = {};
  /// What later loads must know of it, for LoadOptions::plan. A typed `schema` ends with this text.
  std::string declarations = {};
};

/// Returns the source with this index, to be read from its beginning. Several sources of one index
/// can exist at once, but they are read one after another.
using SourceOpener = std::function<LoadSource(std::size_t index)>;

/// Reads every source to its end, so a load needs new sources with the same names. A source
/// without a path is copied to a temporary file.
/// Errors: those of reading the sources; `type_error` if a source has no type or its edges have no
/// nodes; `bad_request` if there are neither columns nor rows.
Result<SchemaProposal> infer_schema(std::vector<LoadSource> sources,
                                    const InferOptions& options = {});
/// The same for `count` sources that can be read again.
Result<SchemaProposal> infer_schema(std::size_t count, const SourceOpener& open,
                                    const InferOptions& options = {});

/// The sources for Graph::load(): one for each step of the plan. The last steps have none if only
/// `declarations` can state them: those of composite keys and of lists.
std::vector<LoadSource> planned_sources(const SchemaProposal& proposal, const SourceOpener& open);

}  // namespace braid
