// SPDX-License-Identifier: Apache-2.0
// Finds the rows of a commit that have given values.
// Layer: merge. Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "storage/table/declared_keys.h"
#include "storage/table/image.h"
#include "txn/history/store.h"

namespace braid::merge {

class KeyHolders {
 public:
  /// Both outlive it. The rows that the image hides are not found.
  KeyHolders(const history::Store& store, const table::Image& image)
      : store_(store), image_(image), memory_(store) {}

  /// At most `count_max` rows. An empty label stands for any.
  Result<std::vector<table::RowImage>> find(schema::TypeRef type, const table::DeclaredKey& key,
                                            const std::vector<Value>& values,
                                            std::size_t count_max);

 private:
  /// A typed table without a fitting index is read once, after some look-ups.
  struct Unindexed {
    std::uint64_t lookups = 0;
    std::unordered_multimap<std::size_t, std::string> ids = {};
  };

  Result<const Unindexed*> scanned(schema::TypeRef type, const table::DeclaredKey& key);

  const history::Store& store_;
  const table::Image& image_;
  history::Charge memory_;
  std::map<std::pair<TableId, std::vector<std::string>>, Unindexed> unindexed_;
};

}  // namespace braid::merge
