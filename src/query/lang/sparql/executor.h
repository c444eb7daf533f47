// SPDX-License-Identifier: Apache-2.0
// Runs a plan depth first on one row. A step binds variables, calls `next` for each of its
// solutions, and leaves the row as it found it.
// Layer: sparql. Threads: one.
#pragma once

#include <map>
#include <memory>
#include <span>
#include <unordered_map>
#include <vector>

#include "query/lang/sparql/functions.h"
#include "query/lang/sparql/plan.h"
#include "query/lang/sparql/tuple_set.h"

namespace braid::sparql {

inline void append_columns(std::span<const Variable> columns, const Row& row,
                           std::vector<Id>& out) {
  for (const Variable column : columns) out.push_back(row[column]);
}

class Executor {
 public:
  explicit Executor(Runtime& runtime, bool filters_last = false)
      : runtime_(runtime), plan_(make_plan(runtime, filters_last)), functions_{runtime} {}

  /// Visits the solutions of the operation's query.
  Status solve(Callback<const Row&> visit);
  /// After solve() for an update: `type_error` if a comparison has met a value that is written in
  /// the wrong type, such as "2" for 2, and no pair of values that can match.
  Status check_comparisons() const;
  /// Whether a comparison has met both. An early filter also meets values that no solution has.
  bool has_mixed_comparison() const;

 private:
  using Next = Callback<>;
  struct HashTable {
    HashTable(Runtime& runtime, std::size_t width)
        : keys(runtime, width), memory(runtime.budget()) {}
    TupleSet keys;
    datum::Reservation memory;
    std::vector<Id> cells;
    /// The first row of each key, and for each row the next one with its key.
    std::vector<std::size_t> first;
    std::vector<std::size_t> following;
  };

  /// What a comparison of an update has met.
  struct Met {
    std::size_t number = 0;
    bool can_match = false;
    std::string problem = {};
  };

  // executor.cc
  bool run(std::span<const Step> steps, Row& row, Next next);
  bool run_step(const Step& step, Row& row, Next next);
  bool run_match(const Step& step, Row& row, Next next);
  bool run_optional(const Step& step, Row& row, Next next);
  bool run_hash_join(const Step& step, Row& row, Next next);
  bool run_values(const Pattern& pattern, Row& row, Next next);
  bool run_service(const Pattern& pattern, Row& row, Next next);
  const HashTable& hash_table(const Step& step, const Row& row);
  /// These call `next` if the terms are compatible with the row.
  static bool bind_nodes(const Quad& nodes, const rdf::IdQuad& ids, Row& row, Next next);
  bool bind_columns(std::span<const Variable> columns, std::span<const Id> ids, Row& row,
                    Next next);

  // paths.cc
  bool run_path(const Step& step, Row& row, Next next);

  // modifiers.cc
  bool run_group(const Step& step, Row& row, Next next);
  bool run_sort(const Step& step, Row& row, Next next);
  bool run_distinct(const Step& step, Row& row, Next next);
  bool run_slice(const Step& step, Row& row, Next next);

  // evaluate.cc
  Value evaluate(const Expression& expression, Row& row);
  Id evaluate_id(const Expression& expression, Row& row);
  Value evaluate_call(const Expression& expression, Row& row);
  Value evaluate_logical(const Expression& expression, Row& row);
  void note_operands(const Expression& comparison, const Value& left, const Value& right);

  Runtime& runtime_;
  Plan plan_;
  FunctionState functions_;
  /// By the values of Step::fixed.
  std::map<const Step*, std::map<std::vector<Id>, HashTable>> tables_;
  /// The variables that the active calls of bind_columns() have bound.
  std::vector<Variable> trail_;
  std::vector<Id> probe_;
  std::vector<Value> constants_;
  std::unordered_map<const Expression*, Met> comparisons_;
};

}  // namespace braid::sparql
