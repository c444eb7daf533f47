// SPDX-License-Identifier: Apache-2.0
// Any text as a revision: it is refused as not found or ambiguous, or names a commit that exists.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "braid/graph.h"

namespace braid {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

/// Has a merge, a second branch and a tag.
Graph merged_graph() {
  Graph graph = *Graph::in_memory("node Item { slug: String @key }");
  MutateOptions on_side;
  on_side.branch = "side";
  require(graph.mutate(R"(query q() { insert Item { slug: "a" } })").ok());
  require(graph.create_tag("v1").ok());
  require(graph.create_branch("side").ok());
  require(graph.mutate(R"(query q() { insert Item { slug: "b" } })", {}, on_side).ok());
  require(graph.merge("side").ok());
  return graph;
}

void check_revision(std::string_view text) {
  static const Graph kGraph = merged_graph();
  const auto commit = kGraph.resolve(text);
  if (commit) return require(commit->has_value() && kGraph.show((*commit)->to_string()).ok());
  const ErrorCode code = commit.error().code();
  require(code == ErrorCode::not_found || code == ErrorCode::bad_request);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check_revision({reinterpret_cast<const char*>(data), size});
  return 0;
}

}  // namespace braid
