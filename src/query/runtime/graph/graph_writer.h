// SPDX-License-Identifier: Apache-2.0
// Records the writes of a statement in its GraphView. Values are checked against the schema at
// once; keys, required properties and constraints when the changes are staged (staging.h).
// Layer: runtime. Threads: one.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>

#include "braid/query_types.h"
#include "query/runtime/graph/edge_reader.h"

namespace braid::runtime {

class GraphWriter {
 public:
  // The caller sets the first member of these two. The writer caches its lookups in the others,
  // so a caller that writes many rows keeps the object.
  struct NewRows {
    /// The labels of a node, or the one type of an edge.
    const std::vector<std::string>& labels;
    TableReader* table = nullptr;
    const std::vector<std::string>* stored_labels = nullptr;
    std::size_t distinct_labels = 0;
  };
  struct PropertyName {
    std::string_view text;
    const schema::RecordType* type = nullptr;
    const schema::Property* declared = nullptr;
    bool is_key = false;
  };

  /// Rows without a key get consecutive ids, starting at `first_id`.
  GraphWriter(GraphView& graph, Ulid first_id)
      : graph_(graph), next_id_(first_id), memory_(graph.context().budget) {}

  /// Chooses ids so that branches agree on them: see derived_ids.h and inherit_id().
  void derive_ids(const IdBasis& basis);
  /// The position in the statement that later errors about the following writes point at.
  void set_span(SourceSpan span) {
    if (!is_span_fixed_) span_ = span;
  }
  /// While it is fixed, set_span() has no effect.
  void fix_span(bool is_fixed) { is_span_fixed_ = is_fixed; }

  Result<Element> create_node(NewRows& kind);
  /// `is_undirected`: the ends are exchanged if the schema has the edge only that way.
  Result<Element> create_edge(NewRows& kind, Element source, Element target,
                              bool is_undirected = false);
  /// For a new edge that replaces one with other endpoints, which the caller then removes. After
  /// derive_ids() it takes that edge's id if it can, so that a merge sees one edge that has moved.
  Status inherit_id(Element edge, Element replaced);
  /// What reading the property gives once it has been set to this value.
  Result<Datum> stored_form(Element element, std::string_view name, const Datum& value);
  /// Null removes the property.
  Status set_property(Element element, PropertyName& name, Datum value);
  /// set_property() for a caller that adds to counts() itself.
  Status write_property(Element element, PropertyName& name, Datum value);
  /// A MERGE has found the node by this value of an absorbed node's key. The statement then leaves
  /// the node's own value in place if it assigns that one, as `SET n += row` does.
  Status add_alias(Element node, const std::string& name, const Datum& value);
  /// Whether removing it counts as a change.
  bool has_property(Element element, std::string_view name);
  Status set_labels(Element node, const std::vector<std::string>& labels, bool are_present);
  Status remove(Element element, bool detach);
  /// Deletes a row whose place `survivor` takes. A node is not detached.
  Status remove_absorbed(Element element, Element survivor);
  /// `constraint_violation` if a deleted node still has an edge.
  Status check_deleted_nodes();

  // These three describe a pattern that MERGE creates, for BuiltChanges::merged_patterns.
  void add_to_pattern(Element created, const std::vector<std::string>& labels);
  void add_to_pattern(std::string_view property, const Datum& value);
  void end_pattern();
  std::vector<std::uint64_t> take_patterns() { return std::move(patterns_); }

  /// Each assignment of a value counts, and each removal of something that exists.
  StatementCounts& counts() { return counts_; }
  const StatementCounts& counts() const { return counts_; }

 private:
  bool is_alias(Element node, std::string_view name, const Datum& value) const;
  Result<Draft*> change(Element element);
  Result<Element> create(const NewRows& kind);
  void resolve(PropertyName& name, const schema::RecordType& type);
  Result<const std::vector<std::string>*> intern_labels(std::vector<std::string> sorted);
  Status update_id(Element element, Draft& draft);
  /// Gives a new node the id that a load would give it, once it has the key of its plan.
  Status take_planned_id(Element node, Draft& draft);
  /// Valid until the next call.
  Result<std::span<const Hop>> edges_of(Element node);

  GraphView& graph_;
  Ulid next_id_;
  SourceSpan span_;
  bool is_span_fixed_ = false;
  StatementCounts counts_;
  /// The row that was changed last.
  struct {
    Element element = kNoElement;
    Draft* draft = nullptr;
    TableChanges* table = nullptr;
  } last_;
  /// The hash is a sum, so it does not depend on the order in which the pattern is written.
  struct {
    std::vector<Element> rows;
    std::uint64_t hash = 0;
    /// It has an edge at a node that the statement has created before it.
    bool is_private = false;
  } pattern_;
  std::vector<std::uint64_t> patterns_;
  table::RowImage key_;
  /// The ids that take_planned_id() has given, with the positions of their tables.
  std::set<std::pair<std::size_t, std::string>> planned_ids_;
  std::map<std::pair<Element, std::string>, std::vector<Datum>> aliases_;
  std::vector<Hop> hops_;
  std::optional<EdgeReader> all_edges_;
  std::vector<Element> undetached_;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
