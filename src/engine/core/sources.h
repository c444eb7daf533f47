// SPDX-License-Identifier: Apache-2.0
// Lists and changes the sources of a branch (docs/user/data/refreshing.md).
// Layer: core. Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/input.h"

namespace braid::engine {

using SourceOptions = decltype(InputOrigin::options);

struct SourceInput {
  /// The location as it is stored, and the path at which a client finds it. A frame has neither.
  std::string location;
  std::string path;
  SourceOptions options;
};

struct SourceInfo {
  std::string name;
  std::vector<SourceInput> inputs;
  std::vector<std::string> types;
  std::uint64_t rows = 0;
  bool allows_loss = false;
  /// The actor has given its locations itself.
  bool is_own = false;
};

/// The result is sorted by name. A handle with a caller ignores `actor`.
Result<std::vector<SourceInfo>> list_sources(const Graph& graph, std::string_view branch,
                                             const std::string& actor);

struct RefreshedInput {
  LoadSource input;
  /// The copy that was loaded last. If its location has a source, the input replaces that.
  std::optional<LoadSource> previous = {};
};
/// Returns the origin of each input, with the options that its source keeps. It reads no input.
Result<std::vector<InputOrigin>> stored_origins(const Graph& graph, std::string_view branch,
                                                const std::vector<RefreshedInput>& inputs);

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
