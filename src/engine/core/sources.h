// SPDX-License-Identifier: Apache-2.0
// Lists and changes the sources of a branch (docs/user/data/refreshing.md).
// Layer: core. Threads: any.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/input.h"

namespace braid::tabular {
struct KnownSources;
}  // namespace braid::tabular

namespace braid::engine {

using SourceOptions = decltype(InputOrigin::options);

struct SourceInput {
  /// The location as it is stored, and the path at which a client finds it. A frame has neither.
  std::string location;
  std::string path;
  /// All with which its files are read.
  SourceOptions options;
  /// Those that say what its rows are, which a client passes to a refresh.
  SourceOptions row_options = {};
};

struct SourceInfo {
  std::string name;
  std::vector<SourceInput> inputs;
  std::vector<std::string> types;
  std::uint64_t rows = 0;
  bool allows_loss = false;
  /// The actor has given its locations itself.
  bool is_own = false;
  /// How it was last read. The time is 0 if that is not known, and one of the last two is empty.
  std::int64_t read_ms = 0;
  std::string read_by = {};
  std::string changes = {};
  std::string refusal = {};
};

/// The result is sorted by name. A handle with a caller ignores `actor`.
Result<std::vector<SourceInfo>> list_sources(const Graph& graph, std::string_view branch,
                                             const std::string& actor);

struct RefreshedInput {
  LoadSource input;
  /// The copy that was loaded last. If its location has a source, the input replaces that.
  std::optional<LoadSource> previous = {};
};
struct StoredInput {
  /// It has the stored options that say what the rows are.
  InputOrigin origin;
  /// The name of its source, if it has one, and whether it is at a location of that.
  std::string source = {};
  bool is_in_place = false;
  /// SourceInput::options.
  SourceOptions options = {};
};
/// It reads no input. For a retry, the origins have all options that Braid 0.2.0 has counted as a
/// part of the request.
Result<std::vector<StoredInput>> stored_inputs(const Graph& graph, std::string_view branch,
                                               const std::vector<RefreshedInput>& inputs,
                                               bool is_retry);
/// The stored options, for the inference of a load. The result may be null. It needs the
/// same rights as that load.
Result<std::shared_ptr<const tabular::KnownSources>> sources_for_inference(const Graph& graph,
                                                                           const LoadOptions& load);

struct SourceChange {
  std::string name;
  bool drops = false;
  /// If it is not empty, it replaces the locations. A relative one begins at `directory`.
  std::string location = {};
  std::string directory = {};
  /// These replace the stored options of the same names, or all of them with `resets`.
  SourceOptions options = {};
  bool resets = false;
  std::optional<bool> allows_loss = {};
};
/// Commits the change, which touches no row.
Result<Receipt> change_source(Graph& graph, const SourceChange& change,
                              const WriteOptions& options);

/// `not_found` {source}.
Error no_source(std::string_view name);

}  // namespace braid::engine
