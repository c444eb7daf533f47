// SPDX-License-Identifier: Apache-2.0
// One text property of one table in one snapshot. Its *documents* are the rows of the fragments,
// followed by versions of the unflushed rows. Those are indexed in a few immutable segments, which
// the views of later snapshots and of other branches share.
// Layer: search. Threads: values.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "storage/search/field.h"
#include "storage/search/text_segment.h"

namespace braid::search {

struct TextView {
  struct Part {
    /// The number of its first document.
    std::uint32_t first = 0;
    std::shared_ptr<const TextSegment> segment;
    /// The row of each document. Null for a fragment, whose documents have their rows' numbers.
    std::shared_ptr<const std::vector<RowNumber>> rows = nullptr;
  };

  /// Whether the snapshot shows this document of the part.
  bool is_current(const Part& part, std::uint32_t offset) const {
    const std::uint32_t document = part.first + offset;
    if (part.rows != nullptr) return unflushed[(*part.rows)[offset]] == document + 1;
    return rows->is_plain() || (rows->is_live(document) && rows->delta(document) == nullptr);
  }

  std::string_view language;
  std::optional<table::NumberedRows> rows = std::nullopt;
  std::vector<Part> parts = {};
  /// The current document of each unflushed row with a text, plus one.
  table::RowMap<std::uint32_t> unflushed = table::RowMap<std::uint32_t>();
  /// Totals of the current documents that are not null.
  std::uint64_t documents = 0;
  std::uint64_t words = 0;
};

/// Indexes all unflushed rows. `fragments` has a part for each fragment.
Result<TextView> build_text_view(std::vector<TextView::Part> fragments,
                                 const table::NumberedRows& rows, const Field& field,
                                 const MayGoOn& may_go_on);
/// Indexes only `changed`, which is `rows.changed_since(*other.rows)`.
Result<TextView> derive_text_view(const TextView& other, std::span<const RowNumber> changed,
                                  const table::NumberedRows& rows, const Field& field,
                                  const MayGoOn& may_go_on);

}  // namespace braid::search
