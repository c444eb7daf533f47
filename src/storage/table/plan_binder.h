// SPDX-License-Identifier: Apache-2.0
// Holds a write to the keys of the plan: no write gives a node the key of another node. Statements,
// merges and undos tell it what they have changed, and it finds the keys that they repeat.
// Layer: table.
// Threads: one.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/table/node_finder.h"

namespace braid::table {

/// The rows as the write leaves them, including those that row rules hide.
class FinalRows {
 public:
  virtual Result<std::optional<RowImage>> row(TableId table, const std::string& id) = 0;

 protected:
  ~FinalRows() = default;
};

class PlanBinder {
 public:
  /// All outlive it. Each key of the result is known to one of `stored`, or to add_node().
  PlanBinder(const schema::Bindings& plan, FinalRows& rows, std::vector<NodeFinder*> stored)
      : plan_(plan), rows_(rows), stored_(std::move(stored)) {}

  /// `before` is null for a new node. A deleted node needs no call.
  void add_node(const schema::RecordType& type, const RowImage* before, const RowImage& after);

  struct RepeatedKey {
    const schema::NodeKind* kind = nullptr;
    std::string key;
    /// There are at least two, in ascending order.
    std::vector<std::string> ids;
  };
  Result<std::vector<RepeatedKey>> repeated_keys();

 private:
  using Ids = std::set<std::string>;

  Result<Ids> nodes_with(const schema::KeyColumns& columns, const std::string& key, Ids found);

  const schema::Bindings& plan_;
  FinalRows& rows_;
  std::vector<NodeFinder*> stored_;
  /// The nodes that have got each key, by the label.
  std::map<std::string_view, std::map<std::string, Ids>> keys_;
};

/// Whether the two versions of a node differ in a key of the plan.
bool changes_bound_values(const schema::Bindings& plan, const schema::RecordType& type,
                          const RowImage& before, const RowImage& after);
/// `type_error` if a node has a new key that the plan's columns would hold in another type.
Status check_key_types(const schema::Bindings& plan, const schema::RecordType& type,
                       const RowImage* before, const RowImage& after);
/// `key_conflict` for a key that another node has.
Error repeated_key(const schema::NodeKind& kind, const std::string& key);
/// `constraint_violation` for a key that should name one of several nodes.
Error ambiguous_key(const schema::KeyColumns& columns, const std::string& key);

}  // namespace braid::table
