// SPDX-License-Identifier: Apache-2.0
// Each optimization can be switched off, so that tests can compare plans.
// Layer: plan. Threads: values.
#pragma once

namespace braid::optimizer {

struct Switches {
  bool choose_order = true;
  bool push_filters = true;
  /// Keys and secondary indexes.
  bool use_keys = true;
  bool hash_joins = true;
  /// Histograms, distinct counts and degrees.
  bool use_statistics = true;
  /// Counting the parts of a pattern that nothing reads, in place of listing them.
  bool factorize = true;
  bool intersect = true;
  bool materialize_late = true;
  /// Those of simplify.h.
  bool simplify = true;
  // Those of match_rewrites.h.
  bool split_disjunctions = true;
  bool start_from_values = true;
  bool start_from_subqueries = true;
  bool decorrelate = true;
  // The runtime applies the rest.
  /// Computing a subquery or a group only once for each node.
  bool memoize = true;
  bool search_breadth_first = true;
  bool search_from_both_ends = true;
  bool use_zone_maps = true;
  bool use_simd = true;
};

inline constexpr bool Switches::* kSwitches[] = {&Switches::choose_order,
                                                 &Switches::push_filters,
                                                 &Switches::use_keys,
                                                 &Switches::hash_joins,
                                                 &Switches::use_statistics,
                                                 &Switches::factorize,
                                                 &Switches::intersect,
                                                 &Switches::materialize_late,
                                                 &Switches::simplify,
                                                 &Switches::memoize,
                                                 &Switches::search_from_both_ends,
                                                 &Switches::use_zone_maps,
                                                 &Switches::use_simd,
                                                 &Switches::split_disjunctions,
                                                 &Switches::start_from_values,
                                                 &Switches::start_from_subqueries,
                                                 &Switches::decorrelate,
                                                 &Switches::search_breadth_first};
static_assert(sizeof(Switches) == sizeof(kSwitches) / sizeof(kSwitches[0]));

}  // namespace braid::optimizer
