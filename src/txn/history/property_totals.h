// SPDX-License-Identifier: Apache-2.0
// Counts, for each property, the updated rows in which it differs.
// Threads: one.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "braid/review_types.h"
#include "txn/history/row_pairs.h"

namespace braid::history {

class PropertyTotals {
 public:
  explicit PropertyTotals(const Store& store) : memory_(store) {}

  /// For the current row of `pairs`, which a diff lists under `type`.
  Status add(const std::string& type, RowPairs& pairs, const RowColumns& was, const RowColumns& is);
  /// Nodes first, by type and property.
  std::vector<review::PropertyChange> take() &&;

 private:
  /// The properties of a schemaless row with their encoded values, by name.
  struct Members {
    std::string scratch;
    std::vector<std::pair<std::string_view, std::string_view>> all;
    Status read(const RowColumns& row);
  };
  using Key = std::tuple<bool, std::string_view, std::string_view>;

  Status count(const Key& key, bool had_value, bool has_value);

  std::map<std::tuple<bool, std::string, std::string>, review::PropertyChange, std::less<>> totals_;
  Members earlier_;
  Members later_;
  Charge memory_;
};

}  // namespace braid::history
