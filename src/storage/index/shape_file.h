// SPDX-License-Identifier: Apache-2.0
// Rows of a schemaless table have the same *shape* if they have the same labels or edge type, the
// same property names, and values of the same shapes (value_shape.h). One row of a shape therefore
// describes all. The shapes of a fragment are stored as an index file (docs/formats/indexes.md).
// Layer: index. Threads: values.
#pragma once

#include "storage/index/index_builder.h"

namespace braid::index {

/// The definition of that file.
const table::IndexDefinition& shape_index();
/// A small fragment has no such file, because reading its rows is as quick.
bool has_shape_file(const table::Pin& pin, const schema::RecordType& type);
Result<IndexFile> build_shape_index(const FragmentIndex& target);

}  // namespace braid::index
