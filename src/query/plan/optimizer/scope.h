// SPDX-License-Identifier: Apache-2.0
// What the optimizer knows at one point of a relation.
// Layer: plan. Threads: one.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "query/plan/analysis.h"
#include "query/plan/optimizer/optimizer.h"

namespace braid::optimizer {

using algebra::as;
using algebra::Expression;
using algebra::Operator;
using algebra::Relation;
using algebra::Slot;
using algebra::Slots;
using algebra::SlotSet;
using Tables = std::vector<TableId>;

template <class T>
bool contains(const std::vector<T>& list, const T& element) {
  return std::find(list.begin(), list.end(), element) != list.end();
}

template <class T>
bool intersects(const std::vector<T>& left, const std::vector<T>& right) {
  return std::any_of(left.begin(), left.end(), [&](const T& one) { return contains(right, one); });
}

struct Context {
  algebra::Statement& statement;
  const schema::Schema& schema;
  Statistics& statistics;
  const Switches& switches;
  const datum::Budget& budget;
};

struct SlotFacts {
  /// Set if the slot holds a node of one of these tables, or null.
  std::optional<Tables> tables = {};
  bool may_be_null = true;
  /// Of a collected list: its expected size, and the tables of its elements if they are nodes.
  std::optional<double> list_size = {};
  std::optional<Tables> element_tables = {};
  /// Whether it is expected to have one value in all rows.
  bool is_fixed = false;
  /// In a schemaless graph, the labels that the node, or those of the list, probably have. Only for
  /// estimates.
  algebra::LabelTest likely_labels = {};
};

/// The slots that are defined, and the expected number of rows.
struct Scope {
  const Scope* outer = nullptr;
  std::map<Slot, SlotFacts> slots = {};
  double rows = 1;
  /// Whether the operators here are expected to run for more than one row of an outer relation.
  bool is_repeated = false;
  /// How many such rows are expected; `rows` is for each of them.
  double runs = 1;

  Scope nested() const { return {this, {}, 1, has_many_rows(), all_rows()}; }
  /// For the next operators, whose slots adopt() may later add to this scope.
  Scope continued() const { return {this, {}, rows, is_repeated, runs}; }
  void adopt(Scope later) {
    for (auto& [slot, facts] : later.slots) slots[slot] = std::move(facts);
    rows = later.rows;
  }
  double all_rows() const { return std::min(rows * runs, 1e100); }
  bool has_many_rows() const { return is_repeated || rows > 1; }
  const SlotFacts* find(Slot slot) const {
    for (const Scope* scope = this; scope != nullptr; scope = scope->outer) {
      if (const auto at = scope->slots.find(slot); at != scope->slots.end()) return &at->second;
    }
    return nullptr;
  }
  bool has(Slot slot) const { return find(slot) != nullptr; }
  void define(Slot slot) {
    if (!has(slot)) slots.emplace(slot, SlotFacts{});
  }
};

/// An order that would let a later sort with a limit stop early.
struct WantedOrder {
  Slot slot = 0;
  std::string property;
  bool descending = false;
  bool nulls_first = false;
  /// If set, the order is by this score or distance of the property.
  const Expression* ranking = nullptr;
  /// The rows that the limit skips and keeps, as far as literals give them.
  double rows = 0;
};

/// What the rest of the statement asks of a pattern.
struct Demand {
  bool is_read_only = true;
  const WantedOrder* order = nullptr;
  /// If set, the steps to slots that are not read can be counted instead of followed.
  std::function<bool(Slot)> is_read = {};
  /// The first match for each input row is enough.
  bool needs_one_match = false;
};

}  // namespace braid::optimizer
