// SPDX-License-Identifier: Apache-2.0
// Inference for a load into a graph that has nodes, and from sources that can be read only once.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "base/env/crew.h"
#include "braid/infer.h"
#include "formats/input/tabular/infer/value_set.h"
#include "formats/input/tabular/mapping/planned_input.h"

namespace braid::tabular::infer {

/// The nodes of one label or type.
struct StoredType {
  /// Without the prefix.
  ValueSet ids;
  /// The ID space: the label, its inferred_space(), or empty.
  std::string space;
};

struct StoredTypes {
  void add(const std::string& label, std::string_view id, bool is_schemaless);
  /// Keeps only samples if the ids take more memory.
  void limit(std::uint64_t bytes_max);

  std::map<std::string, StoredType> by_label;
  /// Empty for a typed graph.
  std::vector<std::string> edge_types;
};

struct Context {
  /// The nodes that the files may refer to.
  StoredTypes stored = {};
  /// Of the graph, if there is one. SchemaProposal::schema is then what its schema must become, or
  /// empty if that stays.
  InputPlan plan = {};
  /// Whether a stored row of a typed graph has a value for this property.
  std::function<Result<bool>(const schema::RecordType&, bool is_edge, std::size_t property)>
      has_values = {};
  /// Counts further memory.
  std::function<Status(std::uint64_t)> hold = [](std::uint64_t) -> Status { return Unit{}; };
  /// Optional. Receives each row that InferOptions::skip_bad_rows passes over, once.
  std::function<Status(const BadRow&)> bad_row = {};
  /// False if the load would refuse to skip bad rows, so that no message should suggest it.
  bool may_skip_rows = true;
  /// A load follows, whose sources keep the given options. Otherwise the declarations state them.
  bool is_for_load = false;
  /// With a second thread, the types of columns are found beside their keys.
  env::Crew crew = {};
};

/// As infer_schema().
Result<SchemaProposal> infer_plan(std::size_t count, const SourceOpener& open,
                                  const InferOptions& options, Context context);

/// Copies the sources that have no file to temporary files, which live as long as the result and
/// its sources.
Result<SourceOpener> rereadable(std::vector<LoadSource> sources);

}  // namespace braid::tabular::infer
