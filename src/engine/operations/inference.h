// SPDX-License-Identifier: Apache-2.0
// Infers a schema and a load's plan from the input files of a call, and reports them.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "braid/infer.h"
#include "engine/operations/input_options.h"
#include "formats/input/tabular/infer/inference.h"

namespace braid::ops {

std::string check_infer_memory(std::string_view value);

inline constexpr Field kInferMemory{.name = "memory",
                                    .placeholder = "SIZE",
                                    .help = "Approximate memory limit for reading the files",
                                    .default_value = "1G",
                                    .check = check_infer_memory};
inline constexpr Field kRejects{
    .name = "rejects",
    .placeholder = "FILE",
    .help = "Load the good rows; save the others in FILE and the reasons in FILE.errors"};

/// Null without --rejects. Otherwise it receives the bad rows of a load of `paths` with `load`.
Result<std::unique_ptr<Rejects>> open_rejects(Call& call, const std::vector<std::string>& paths,
                                              LoadOptions& load);
std::vector<std::string> paths_of(const std::vector<InputFile>& files);
/// Whether the load is a retry. That needs no plan, and its branch may be gone.
bool is_answered(const Call& call, const Graph& graph, const LoadOptions& load);
/// The version that the rows will be added to.
Result<Snapshot> target_of_load(const Graph& graph, const LoadOptions& load);

class Inference {
 public:
  /// For a new graph. Reads the fields `memory` and `rejects`.
  static Result<Inference> of_files(Call& call, const std::vector<InputFile>& files,
                                    bool is_schemaless, tabular::infer::Context context = {});
  /// For a load into `graph`, whose nodes the files may refer to.
  static Result<Inference> for_graph(Call& call, const std::vector<InputFile>& files, Graph& graph,
                                     const LoadOptions& load);

  const SchemaProposal& proposal() const { return proposal_; }
  /// Shows the plan and the guesses; with --json, only the guesses. LoadOptions::warn takes the
  /// guesses if it is set.
  void report(const Call& call, const LoadOptions& load = {}) const;
  /// Adds the member `plan` to a result in JSON.
  void add_plan(const Call& call, Value::Object& result) const;
  /// Fails as load() would on a new graph.
  Status check_rows(Call& call, LoadOptions options) const;
  /// Loads the plan, and reports it.
  Result<Receipt> load(Call& call, Graph& graph, LoadOptions options) const;

 private:
  /// Appends the path of each to `paths`.
  std::vector<LoadSource> planned_sources(LoadMode mode, std::vector<std::string>& paths) const;

  SchemaProposal proposal_;
  /// For LoadOptions::schema.
  std::string grown_schema_;
  SourceOpener open_;
  std::vector<std::string> paths_;
};

}  // namespace braid::ops
