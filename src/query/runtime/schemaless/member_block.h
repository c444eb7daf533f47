// SPDX-License-Identifier: Apache-2.0
// One property of one batch of a schemaless fragment, read from the arrays of its columns.
// Layer: runtime. Threads: values.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "query/datum/datum.h"
#include "query/runtime/graph/text_reader.h"
#include "storage/table/fragment_members.h"
#include "storage/table/row_numbers.h"

namespace braid::runtime {

class MemberBlock {
 public:
  /// Stands for values that must be read from their rows.
  static constexpr datum::Type kUnread = datum::Type::list;

  /// The values of one type.
  struct Part {
    datum::Type type = kUnread;
    const columnar::packed::Presence* rows = nullptr;
    /// A packed type has the first, and a string the second.
    const std::int64_t* bits = nullptr;
    TextReader texts = {};
    /// Whether each of its rows has the property. A row of the rest may lack it.
    bool has_property = true;
  };
  struct Found {
    /// Null if the row lacks the property.
    const Part* part = nullptr;
    std::size_t position = 0;

    /// Requires: a part that is not kUnread.
    datum::Datum value() const {
      return part->bits != nullptr ? datum::Datum::packed(part->type, part->bits[position])
                                   : datum::Datum::view(part->texts[position]);
    }
  };

  /// Counts `reads` of single rows. Nothing until they have cost as much as decoding the arrays.
  static Result<std::optional<MemberBlock>> if_due(const table::RowBlock& block,
                                                   std::string_view name, std::size_t reads);

  table::RowNumber first() const { return first_; }
  table::RowNumber end() const { return first_ + rows_; }
  bool contains(table::RowNumber row) const { return row - first_ < rows_; }

  /// Requires: contains(row).
  Found find(table::RowNumber row) const {
    for (const Part& part : parts_) {
      const std::size_t position = part.rows->position_of(row - first_);
      if (position != columnar::packed::Presence::kAbsent) return {&part, position};
    }
    return {};
  }

 private:
  table::RowNumber first_ = 0;
  std::uint32_t rows_ = 0;
  std::vector<Part> parts_;
};

}  // namespace braid::runtime
