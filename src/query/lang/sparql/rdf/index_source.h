// SPDX-License-Identifier: Apache-2.0
// How a request gets the QuadIndex of its image. The engine supplies the source.
// Layer: sparql. Threads: values.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "query/datum/budget.h"

namespace braid::rdf {

class Mapping;
class QuadIndex;

enum class IndexEffort : std::uint8_t {
  kCheap,       ///< only if few rows differ from a cached index
  kAny,         ///< scans all rows if necessary
  kInRowOrder,  ///< the same, with the order of quads that such a scan gives
};

struct FoundIndex {
  /// Null if it needs more effort, or does not fit in memory.
  std::shared_ptr<const QuadIndex> index = nullptr;
  /// Its size, if all rows were scanned for this request.
  std::uint64_t built_bytes = 0;
};

using IndexSource = std::function<Result<FoundIndex>(const Mapping&, IndexEffort, datum::Budget&)>;

}  // namespace braid::rdf
