// SPDX-License-Identifier: Apache-2.0
// Translates a Lookup into an index and ranges of its keys.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "storage/index/secondary.h"
#include "storage/table/index_definition.h"

namespace braid::index {

/// The default has all keys: neither a key nor a row id starts with 0xFF.
struct KeyRange {
  std::string begin = {};
  /// Exclusive.
  std::string end = "\xFF";

  bool contains(std::string_view key) const { return begin <= key && key < end; }
  friend bool operator==(const KeyRange&, const KeyRange&) = default;
};

/// `bad_request` if the type has no index for the lookup.
Result<table::IndexDefinition> choose_index(const schema::RecordType& type, const Lookup& lookup);

/// Disjoint, non-empty ranges of complete keys, in the order in which they are to be read.
std::vector<KeyRange> ranges_of(const schema::RecordType& type, const table::IndexDefinition& index,
                                const Lookup& lookup);

/// The range in which the keys of `range` lie after they have been truncated for storage.
KeyRange stored_range(const table::IndexDefinition& index, KeyRange range);

}  // namespace braid::index
