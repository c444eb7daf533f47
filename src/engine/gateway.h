// SPDX-License-Identifier: Apache-2.0
// The way in for changes: one table has the public methods that change a graph, and whoever wants
// its sequencer names the one it is at work for.
//
// The steps of a change, in their order:
//   admission                     GraphCore::enter
//   the request, and whose it is  check_options, make_batch (write_operation.h)
//   a known key                   IntentRecovery::free_key, commit::find_outcome
//   fence, version, head          commit::check_conditions
//   execution on a snapshot       commit_built (write_operation.h)
//   all again, in order; binding  commit::GroupDecision::decide
//   append, publish, acknowledge  commit::Sequencer::append, publish, tell
//
// Invariants
//   G13 Nobody reaches the sequencer but who entered by a method of the table, and the upkeep that
//       the core itself started.
// Threads: values.
#pragma once

#include <cstdint>
#include <string_view>

#include "commit/sequencer.h"

namespace braid::engine {

class GraphCore;

/// What a method writes. The rest follows from it.
enum class Writes : std::uint8_t {
  rows,      ///< commits: each has a key, an author, a stored receipt, and an event for projections
  branches,  ///< the same without content: projections have nothing to hear
  layers,    ///< how content is kept: no commit, no author, and repeating it does no harm
};

// X(method, surface, writes): as in Graph and GraphCore, as the log calls it, what it writes.
// tools/check_gateway compares it with Graph.
#define BRAID_CHANGING_METHODS(X)             \
  X(load, "load", rows)                       \
  X(mutate, "mutate", rows)                   \
  X(create_branch, "branch create", branches) \
  X(delete_branch, "branch delete", branches) \
  X(optimize, "optimize", layers)             \
  X(cleanup, "cleanup", layers)

enum class Method : std::uint8_t {
#define BRAID_METHOD(method, surface, writes) method,
  BRAID_CHANGING_METHODS(BRAID_METHOD)
#undef BRAID_METHOD
};

constexpr std::string_view surface_of(Method method) {
  switch (method) {
#define BRAID_SURFACE(method, surface, writes) \
  case Method::method: return surface;
    BRAID_CHANGING_METHODS(BRAID_SURFACE)
#undef BRAID_SURFACE
  }
  return {};
}

constexpr Writes writes_of(Method method) {
  switch (method) {
#define BRAID_WRITES(method, surface, writes) \
  case Method::method: return Writes::writes;
    BRAID_CHANGING_METHODS(BRAID_WRITES)
#undef BRAID_WRITES
  }
  return Writes::layers;
}

/// What GraphCore::enter() gives: the sequencer, for one method. The graph outlives it.
class Gateway {
 public:
  Method method() const { return method_; }
  commit::Sequencer* operator->() const { return sequencer_; }

 private:
  friend class GraphCore;
  Gateway(Method method, commit::Sequencer& sequencer) : method_(method), sequencer_(&sequencer) {}

  Method method_;
  commit::Sequencer* sequencer_;
};

}  // namespace braid::engine
