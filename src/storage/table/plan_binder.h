// SPDX-License-Identifier: Apache-2.0
// Holds a write to the keys and foreign keys of the plan. Statements, merges and undos tell it what
// they have changed. It finds the keys that they repeat, and the edges that must follow.
//
// No write gives a node the planned key of another node. If a write changes a foreign key, or the
// node that it names, the row afterwards has one edge to each node that the key names, and none to
// another node of that label.
// Layer: table.
// Threads: one.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/table/node_finder.h"

namespace braid::table {

/// The rows as the write leaves them, including those that row rules hide.
class FinalRows {
 public:
  virtual Result<std::optional<RowImage>> row(TableId table, const std::string& id) = 0;
  virtual Result<std::vector<RowImage>> edges(TableId table, const std::string& node,
                                              state::Direction direction) = 0;

 protected:
  ~FinalRows() = default;
};

class PlanBinder {
 public:
  /// All outlive it. Each key of the result is known to one of `stored`, or to add_node().
  PlanBinder(const schema::Bindings& plan, FinalRows& rows, std::vector<NodeFinder*> stored)
      : plan_(plan), rows_(rows), stored_(std::move(stored)) {}

  /// `before` is null for a new node. A deleted node needs no call, because its edges go with it.
  void add_node(const schema::RecordType& type, const RowImage* before, const RowImage& after);

  struct RepeatedKey {
    const schema::NodeKind* kind = nullptr;
    std::string key;
    /// There are at least two, in ascending order.
    std::vector<std::string> ids;
  };
  Result<std::vector<RepeatedKey>> repeated_keys();

  /// An edge of a foreign key, by the nodes at its ends.
  struct Link {
    const schema::Reference* reference = nullptr;
    std::string owner;
    std::string target;

    friend auto operator<=>(const Link&, const Link&) = default;
  };
  /// The foreign keys that may decide this edge.
  static std::vector<Link> links_of(const schema::Bindings& plan, const schema::RecordType& type,
                                    const RowImage& edge);
  /// For an edge that the write itself has added or removed: `constraint_violation` if the
  /// foreign key says otherwise. Call it after add_node().
  Status check_written(const Link& link, bool is_added);

  struct EdgeChange {
    const schema::Reference* reference = nullptr;
    std::string owner;
    std::string id;
    /// It is absent if the edge goes. An edge that exists moves to these ends.
    std::optional<RowImage> edge;
  };
  /// What the write must also do. Errors: `constraint_violation` if a key names several nodes.
  Result<std::vector<EdgeChange>> edge_changes();

 private:
  using Ids = std::set<std::string>;
  struct ForeignKey {
    std::vector<std::string> keys;
    bool is_list = false;
  };
  /// What the write does to one foreign key.
  struct Changes {
    std::map<std::string, ForeignKey> owners;
    /// The nodes that have got each key, and the nodes that have lost one.
    std::map<std::string, Ids> gained;
    Ids lost;
    /// The node that each key names, or an empty id.
    std::map<std::string, std::string> targets;
  };

  Result<Ids> nodes_with(const schema::KeyColumns& columns, const std::string& key, Ids found);
  Result<bool> has_label(const schema::NodeKind& kind, const std::string& id);
  Result<std::string> find_target(const schema::Reference& reference, const std::string& key);
  Result<Ids> targets_of(const schema::Reference& reference, const ForeignKey& keys);
  /// The result is absent unless the node exists and has the label.
  Result<std::optional<ForeignKey>> foreign_key_of(const schema::Reference& reference,
                                                   const std::string& owner);
  /// The edges of the reference at a node, by their other ends.
  Result<std::multimap<std::string, RowImage>> edges_of(const schema::Reference& reference,
                                                        const std::string& node, bool is_owner);
  Status add_concerned_owners(const schema::Reference& reference, Changes& changes);
  Result<RowImage> make_edge(const Link& link, bool is_list, std::vector<RowImage>& outdated);
  Status settle(const schema::Reference& reference, const std::string& owner,
                const ForeignKey& keys, std::vector<EdgeChange>& out);

  const schema::Bindings& plan_;
  FinalRows& rows_;
  std::vector<NodeFinder*> stored_;
  /// The nodes that have got each key, by the label.
  std::map<std::string_view, std::map<std::string, Ids>> keys_;
  std::map<const schema::Reference*, Changes> changes_;
};

/// Whether the two versions of a node differ in a key or a foreign key of the plan.
bool changes_bound_values(const schema::Bindings& plan, const schema::RecordType& type,
                          const RowImage& before, const RowImage& after);
/// `type_error` if a node has a new key that the plan's columns would hold in another type.
Status check_key_types(const schema::Bindings& plan, const schema::RecordType& type,
                       const RowImage* before, const RowImage& after);
/// `key_conflict` for a key that another node has.
Error repeated_key(const schema::NodeKind& kind, const std::string& key);
/// `constraint_violation` for a key that should name one of several nodes.
Error ambiguous_key(const schema::KeyColumns& columns, const std::string& key);
/// `constraint_violation` for an edge that is written against its foreign key.
Error edge_of_foreign_key(const schema::Reference& reference);

}  // namespace braid::table
