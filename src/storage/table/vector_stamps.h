// SPDX-License-Identifier: Apache-2.0
// An export gives each computed vector a stamp: a hash of the text and the vector, and the name of
// the model. A load that finds the stamp of a row's text and vector knows that they belong together
// (docs/inputs/jsonl.md). A graph stores no stamps, since all its vectors belong to their texts.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/table/change_set.h"

namespace braid::table {

/// One line for each computed vector of the node; empty if it has none.
std::string stamp_of(const schema::NodeType& type, const RowImage& row);

class VectorStamps {
 public:
  /// Takes results of stamp_of() that are joined by line feeds. A malformed line matches nothing.
  void add(std::string_view lines);
  /// Empty if the exported graph did not know the model.
  std::optional<std::string> model_of(std::string_view text, const Value& vector);

 private:
  struct Hashes {
    std::vector<std::uint64_t> all;
    bool is_sorted = false;
  };
  std::map<std::string, Hashes, std::less<>> by_model_;
};

}  // namespace braid::table
