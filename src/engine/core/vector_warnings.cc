// SPDX-License-Identifier: Apache-2.0
#include "engine/core/vector_warnings.h"

#include "storage/table/embedded_vectors.h"

namespace braid::engine {

std::vector<Warning> vector_warnings(const Receipt& receipt) {
  std::vector<Warning> warnings;
  table::add_vector_warnings({receipt.vectors_missing}, warnings);
  return warnings;
}

StatementResult with_vector_warnings(StatementResult result) {
  // A warning about unavailable rows stays the last one.
  const std::vector<Warning> more = vector_warnings(result.receipt);
  result.returned.warnings.insert(result.returned.warnings.begin(), more.begin(), more.end());
  return result;
}

}  // namespace braid::engine
