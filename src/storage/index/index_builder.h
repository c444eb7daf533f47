// SPDX-License-Identifier: Apache-2.0
// Builds a secondary index file from a fragment. The same rows always give the same bytes.
// Threads: a pure function.
#pragma once

#include "braid/result.h"
#include "storage/index/index_file.h"
#include "storage/index/key_range.h"
#include "storage/table/index_definition.h"
#include "storage/table/layers.h"

namespace braid::index {

/// One index of one fragment. `rows` was opened with `type`.
struct FragmentIndex {
  const table::Pin& pin;
  const table::Fragment& rows;
  const schema::RecordType& type;
  const table::IndexDefinition& definition;

  IndexIdentity identity() const { return {pin.digest, pin.summary.rows, definition.id}; }
  /// A release that cannot read the fragment need not read its indexes either.
  IndexForm form() const { return rows.is_shredded() ? IndexForm::kCompact : IndexForm::kPlain; }
};

/// The entries within `range`, in memory. Errors: those of reading the fragment.
Result<IndexFile> build_index(const FragmentIndex& target, const KeyRange& range = {});

}  // namespace braid::index
