// SPDX-License-Identifier: Apache-2.0
// A segment is a run of operators that treat each row on its own. Its input is cut into morsels,
// threads run their own copies of it on one morsel at a time, and the results are passed on in the
// order of the input. The operator after it, its sink, therefore sees what one thread would give
// it. Layer: runtime. Threads: one.
#pragma once

#include <span>
#include <vector>

#include "query/runtime/stages/stage.h"

namespace braid::runtime {

struct Segment {
  /// Positions in the relation. The sink, if there is one, is at `end`.
  std::size_t begin = 0;
  std::size_t end = 0;
  /// The estimated rows of all its operators, for each row that it takes or scans.
  double work_per_row = 1;
  /// Whether the sink's expressions may run on other threads too.
  bool may_combine = false;
};

/// Those that are expected to have enough work, in order.
std::vector<Segment> parallel_segments(std::span<const Operator> relation, const Context& context);

/// Threads agree on the Element of a row only in numbered tables. Numbers those that the operators
/// read if so much `work` justifies it, and returns whether all of them are numbered.
Result<bool> number_tables(std::span<const Operator> operators, std::uint64_t work,
                           Context& context);

/// `sink` may be null.
StagePointer make_parallel(Context& context, std::span<const Operator> relation,
                           const Segment& segment, Stage* sink);

}  // namespace braid::runtime
