// SPDX-License-Identifier: Apache-2.0
// One graph as the protocol uses it: its stored entries, its steps and its image key.
//
// A Site claims the graph within this process, and the graph's lock or lease excludes other
// processes. Any transaction that a new Site finds unfinished has therefore been interrupted.
// Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/core/graph_core.h"
#include "txn/domain/multi_graph/images.h"

namespace braid::engine {

/// The domain's entries. The root outlives the view.
commit::DomainView multi_graph_view(const manifest::Root& root);
/// The idempotency key of a step.
std::string child_key(const multi_graph::Entry& entry, std::string_view step);

/// What a step writes.
struct StepRows {
  /// An encoded change set, or empty.
  std::string_view changes = {};
  table::RowCounts counts = {};
  std::span<const table::Mark> marks = {};
};

class Site {
 public:
  /// Queues for the graph, which outlives the Site.
  explicit Site(GraphCore& graph);
  ~Site();
  Site(const Site&) = delete;
  Site& operator=(const Site&) = delete;

  /// Call it before anything else. `busy`.
  Status wait_for_turn(std::uint32_t wait_ms);

  GraphCore& core() const { return core_; }
  Result<std::optional<std::string>> get(std::string_view key) const;
  Result<std::optional<multi_graph::Entry>> entry(std::string_view key) const;
  /// Nothing unless this transaction is the unfinished one.
  Result<std::optional<multi_graph::Entry>> open_entry(std::string_view id) const;

  /// Commits a step after `prepare`. The actor is by default that of the transaction.
  Status step(const std::string& name, const multi_graph::Entry& open, const StepRows& rows = {},
              std::string_view actor = {}) const;
  /// Appends a record without effect. A deposed writer fails here, so success proves that an entry
  /// which this handle did not find does not exist.
  Status probe() const;

  /// Generates a key and stores it durably.
  Result<std::string> create_key(const std::string& id) const;
  /// `precondition_failed` if the key is lost.
  Result<std::vector<multi_graph::Images>> images(const multi_graph::Entry& parent) const;
  Status remove_key(const std::string& id) const;
  /// Requires: the graph has no unfinished transaction.
  Status remove_leftover_keys() const;

 private:
  /// Includes a commit whose outcome was unknown.
  Result<std::shared_ptr<const manifest::Root>> certain_root() const;
  std::string key_folder() const { return core_.path() + "/objects/transactions"; }
  std::string key_path(const std::string& id) const { return key_folder() + "/" + id + ".key"; }

  GraphCore& core_;
};

}  // namespace braid::engine
