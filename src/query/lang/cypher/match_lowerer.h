// SPDX-License-Identifier: Apache-2.0
// Lowers some paths of a MATCH, or the path of a MERGE, to one Match.
// Layer: cypher. Threads: one thread.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "query/lang/cypher/merged_columns.h"
#include "query/lang/cypher/pending_match.h"

namespace braid::cypher {

class MatchLowerer {
 public:
  /// The pattern declares the slots that are added from now on.
  MatchLowerer(Lowerer& lowerer, const Clause& clause, std::span<const PathSyntax> paths,
               Scope& scope)
      : lowerer_(lowerer),
        clause_(clause),
        paths_(paths),
        scope_(scope),
        pending_(lowerer.statement_, lowerer.next_slot()) {}

  /// Declares the variables of a MATCH.
  std::vector<PathSlots> bind();
  /// The hints and the WHERE of the clause are lowered with its last path.
  void lower(std::vector<PathSlots> slots, Relation& out);

 private:
  using ConditionSink = std::function<void(Expression)>;

  // lower_match.cc
  /// `is_new`: a variable that is already defined gets another slot, which must equal its own.
  Slot bind_element(const ElementSyntax& element, const StaticType& type, bool is_new);
  Slot bind_edge(const EdgeSyntax& edge, bool is_selected);
  Slot bind_group(const PathSyntax& group);
  void add_shape(const PathSyntax& path, const PathSlots& slots);
  algebra::PathMode mode_of(const PathSyntax& path) const;
  /// `is_planned`: it stays a node of the Match, which those inside a selected path do not.
  void add_node_conditions(const ElementSyntax& node, std::size_t index, bool is_planned);
  void add_edge_conditions(const EdgeSyntax& edge, std::size_t index);
  void add_group_conditions(const PathSyntax& group, algebra::EdgePattern& pattern);
  void lower_filters(const ElementSyntax& element, const Variable& variable, const Scope& scope,
                     const ConditionSink& sink);
  void add_condition(Expression condition);
  void add_where(const Term* where);
  void apply_selector(const PathSyntax& path);

  // lower_labels.cc. These return whether the runtime plans with the names.
  bool add_node_labels(const Term* labels, std::size_t index, bool is_planned);
  bool add_edge_types(const Term& types, std::size_t index, Slot element,
                      const ConditionSink& sink);
  /// Takes over the properties if their names, or their stored forms, depend on the row.
  bool add_dynamic_properties(const ElementSyntax& element, const Variable& variable,
                              bool has_dynamic_labels);
  /// Nothing unless this is the pattern of a MERGE, and the graph has loaded columns.
  std::optional<MergedElement> merged_element(const ElementSyntax& element,
                                              const Variable& variable);
  /// Computes a value before the Match.
  Slot add_input(Expression value);
  /// Emits the Match, as a DynamicMatch if it has dynamic parts.
  void emit_match(algebra::Operator match, Relation& out);

  Lowerer& lowerer_;
  const Clause& clause_;
  const std::span<const PathSyntax> paths_;
  Scope& scope_;
  PendingMatch pending_;
  /// Those of the edge patterns that are bound so far, and their number.
  algebra::SlotSet edge_slots_;
  std::size_t edge_count_ = 0;
  std::vector<PathSlots> subpaths_;
  std::vector<Expression> equalities_;
  algebra::Project inputs_;
  std::vector<algebra::DynamicMatch::Part> dynamic_parts_;
};

}  // namespace braid::cypher
