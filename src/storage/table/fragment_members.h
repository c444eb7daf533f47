// SPDX-License-Identifier: Apache-2.0
// The arrays in which a batch of a schemaless fragment has the values of properties.
// Layer: table. Threads: values.
#pragma once

#include <string_view>

#include "base/columns/packed/shredded_documents.h"
#include "storage/table/fragment.h"

namespace braid::table {

/// The values of one name and kind. All that it points to lives as long as the fragment.
struct MemberArray {
  std::string_view name;
  columnar::packed::MemberKind kind = columnar::packed::MemberKind::kRest;
  const columnar::packed::Presence* rows = nullptr;
  /// One value for each of `rows`; text may be a dictionary. Null if they must be read singly.
  const columnar::arrow::Array* values = nullptr;
  /// Set if the fragment does not keep `values`.
  columnar::arrow::ArrayPointer owner = nullptr;
};

}  // namespace braid::table
