// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/integer_id_index.h"

#include <utility>

#include "base/value/integer_id.h"

namespace braid::exec {

Result<IntegerIdIndex::Pointer> IntegerIdIndex::of(table::NumberedRows::Pointer rows,
                                                   const std::string& prefix,
                                                   const Pointer& similar,
                                                   const table::MayGoOn& may_go_on) {
  constexpr table::RowNumber kRowsBetweenPolls = 4096;
  if (similar != nullptr && similar->rows_ == rows) return similar;
  std::string text = prefix;
  const auto id_at = [&](table::RowNumber row) {
    text.resize(prefix.size());
    return columnar::integer_id(text.append(rows->id(row)));
  };
  const auto index = std::make_shared<IntegerIdIndex>();
  table::RowNumber indexed = rows->base()->end();
  if (similar == nullptr) {
    Stored stored{env::LargeVector<Link>(std::size_t{indexed} + 1),
                  env::LargeVector<Link>(indexed)};
    for (table::RowNumber row = 0; row < indexed; ++row) {
      if (row % kRowsBetweenPolls == 0) BRAID_TRY(may_go_on());
      stored.next[row] = std::exchange(stored.heads[stored.bucket_of(id_at(row))], row + 1);
    }
    BRAID_TRY(rows->base()->damage());
    index->stored_ = std::make_shared<const Stored>(std::move(stored));
  } else if (rows->keeps_numbers_of(*similar->rows_)) {
    *index = *similar;
    indexed = similar->rows_->end();
  } else {
    index->stored_ = similar->stored_;
  }
  for (table::RowNumber row = indexed; row < rows->end(); ++row) {
    if (row % kRowsBetweenPolls == 0) BRAID_TRY(may_go_on());
    const std::uint32_t bucket = unflushed_bucket_of(id_at(row));
    index->next_.set(row, index->heads_[bucket]);
    index->heads_.set(bucket, row + 1);
  }
  index->rows_ = std::move(rows);
  return Pointer(index);
}

}  // namespace braid::exec
