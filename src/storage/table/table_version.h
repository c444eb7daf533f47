// SPDX-License-Identifier: Apache-2.0
// Relates two images, so that data derived from one can be brought up to date for the other. If a
// table has the same origin in both, its rows differ only by the unflushed writes (written_rows.h)
// after the last position that the two histories share.
// Layer: table. Threads: values.
#pragma once

#include <span>

#include "base/util/hash.h"
#include "storage/table/image.h"

namespace braid::table {

/// Equal for images that have the same FragmentRows of the table.
Result<base::Hash128> fragments_identity(const Image& image, TableId table);

/// Identifies all that a table's rows depend on, apart from its unflushed writes: its fragments,
/// its last flush, the schema and the last erasure.
Result<base::Hash128> origin_of(const Image& image, TableId table);

/// The position up to which two results of Image::lineage() have the same history.
Position shared_up_to(std::span<const LineageStep> left, std::span<const LineageStep> right);

/// Whether data derived from the image may serve other images. False while the image has records
/// that may still be discarded.
inline bool is_cacheable(const Image& image) {
  return image.lineage().front().up_to <= image.changes().durable_up_to();
}

}  // namespace braid::table
