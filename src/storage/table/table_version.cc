// SPDX-License-Identifier: Apache-2.0
#include "storage/table/table_version.h"

#include <algorithm>

namespace braid::table {
namespace {

Result<base::Hash128> hash_layers(const Image& image, TableId table, bool with_flush) {
  base::Hash128 sum = base::xxh3_128("erasure", image.erased_at().value);
  sum += base::xxh3_128("layout", type_of(image.schema(), table)->layout());
  const auto add = [&sum](std::span<const PinnedFragment> fragments) {
    for (const PinnedFragment& pinned : fragments) {
      const base::Hash128 file = base::xxh3_128(pinned.pin->object, pinned.position.value);
      sum += file;
      if (pinned.deletes != nullptr) sum += base::xxh3_128(pinned.deletes->object, file.low);
    }
  };
  BRAID_TRY(image.for_each_step(
      table, [&](const LineageStep& step, std::size_t, const LayersAt& layers) -> Status {
        add(layers.pinned);
        if (layers.fold == nullptr) return Unit{};
        add(layers.fold->fragments);
        if (!with_flush) return Unit{};
        sum += base::xxh3_128("flush", layers.folded_up_to.value);
        sum += base::xxh3_128("branch", step.branch.value);
        return Unit{};
      }));
  return sum;
}

// Without the oldest steps that end by `position`, which have no history beyond it.
std::span<const LineageStep> steps_beyond(std::span<const LineageStep> steps, Position position) {
  while (!steps.empty() && steps.back().up_to <= position) steps = steps.first(steps.size() - 1);
  return steps;
}

}  // namespace

Result<base::Hash128> fragments_identity(const Image& image, TableId table) {
  return hash_layers(image, table, false);
}

Result<base::Hash128> origin_of(const Image& image, TableId table) {
  BRAID_ASSIGN(base::Hash128 origin, hash_layers(image, table, true));
  if (const SchemaVersion* const version = image.schema_version())
    origin += base::xxh3_128("schema", version->position.value);
  return origin;
}

Position shared_up_to(std::span<const LineageStep> left, std::span<const LineageStep> right) {
  for (Position shared;; shared = std::min(left.back().up_to, right.back().up_to)) {
    left = steps_beyond(left, shared);
    right = steps_beyond(right, shared);
    if (left.empty() || right.empty() || left.back().branch != right.back().branch) return shared;
  }
}

}  // namespace braid::table
