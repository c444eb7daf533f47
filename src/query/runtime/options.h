// SPDX-License-Identifier: Apache-2.0
// Settings of the executor that tests vary, and the work that a statement has done.
// Layer: runtime. Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>

#include "query/plan/optimizer/switches.h"

namespace braid::runtime {

struct Options {
  optimizer::Switches switches = {};
  /// Rows that pass from one operator to the next at a time.
  std::size_t batch_rows = 2048;
  /// How many rows of a table can be numbered in the time of one lookup.
  double rows_per_lookup = 16;
  /// 0: one for each core that no other statement's extra threads are using.
  std::size_t threads = 0;
  /// A thread takes so much work at a time, in rows that operators return.
  std::uint64_t morsel_work = 65'536;

  /// How much sooner than by default a derived view is built.
  double eagerness() const { return rows_per_lookup / Options().rows_per_lookup; }
};

struct Counters {
  std::uint64_t rows_scanned = 0;
  std::uint64_t keys_looked_up = 0;
  std::uint64_t nodes_expanded = 0;
  std::uint64_t edges_followed = 0;
  std::uint64_t batches = 0;
  /// Rows, values and lists of edges that were read one by one, not by a loop over a view.
  std::uint64_t single_reads = 0;

  Counters& operator+=(const Counters& other) {
    rows_scanned += other.rows_scanned;
    keys_looked_up += other.keys_looked_up;
    nodes_expanded += other.nodes_expanded;
    edges_followed += other.edges_followed;
    batches += other.batches;
    single_reads += other.single_reads;
    return *this;
  }
};

}  // namespace braid::runtime
