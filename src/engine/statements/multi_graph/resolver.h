// SPDX-License-Identifier: Apache-2.0
// Ends a prepared transaction, using nothing but what the graphs have stored. An undisturbed commit
// and every kind of recovery run this same code.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/statements/multi_graph/site.h"

namespace braid::engine {

class Resolver {
 public:
  /// Claims the graphs in the order of their ids, so that claims cannot deadlock.
  Status claim(std::vector<GraphCore*> graphs, std::uint32_t wait_ms);
  /// Requires: the graph is claimed.
  const Site& site(const GraphCore& graph) const { return sites_.at(graph.graph().to_string()); }

  /// Ends the transaction on its coordinator. Returns the coordinator's final entry.
  Result<multi_graph::Entry> end(const multi_graph::Entry& known, bool rolls_back = false) const;
  /// After end(): deletes the key, and releases the other graphs that are claimed.
  Status release(const multi_graph::Entry& ended) const;
  /// Both, for whatever is unfinished on the graph. Returns what end() does, if there is any.
  Result<std::optional<multi_graph::Entry>> recover(const Site& graph,
                                                    bool rolls_back = false) const;

 private:
  /// What one member has of the transaction.
  struct Part {
    const Site* site = nullptr;
    std::optional<multi_graph::Entry> entry;
    bool is_held = false;
    bool is_applied() const { return entry && entry->is_applied(); }
  };
  /// Decrypts the images when they are first needed.
  class LazyImages;

  Result<Part> part_of(const multi_graph::Entry& known, std::size_t member) const;
  /// Returns false if the member can never apply its changes.
  Result<bool> apply(multi_graph::Entry& parent, std::size_t member, LazyImages& images) const;
  /// Returns false if the member was settled with its changes.
  Result<bool> undo(const multi_graph::Entry& parent, std::size_t member, LazyImages& images) const;

  std::map<std::string, Site> sites_;
};

}  // namespace braid::engine
