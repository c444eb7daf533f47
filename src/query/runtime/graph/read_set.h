// SPDX-License-Identifier: Apache-2.0
// What a writing statement has read, so that the sequencer can detect conflicting commits.
// Layer: runtime. Threads: one.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "query/datum/convert.h"
#include "query/runtime/graph/element.h"
#include "storage/table/mutation_builder.h"

namespace braid::runtime {

/// Equal for lists of values that are equal.
std::uint64_t hash_values(std::span<const Datum> values);

class ReadSet {
 public:
  void add_table(TableId table);
  /// A row, or the fact that it does not exist.
  void add_row(TableId table, std::string_view id);
  void add_edges(TableId table, std::string_view node, state::Direction direction);
  /// The fact that no other row has these values; without properties, this one label.
  void add_search(TableId table, const std::vector<std::string>& properties,
                  std::span<const Datum> values);
  /// Whether the whole table counts as read.
  bool covers(TableId table) const;

  /// The schema must outlive the change that the builder makes.
  void report(table::MutationBuilder& builder, const schema::Schema& schema,
              datum::F32As f32_as) const;

 private:
  struct Reads {
    bool is_whole = false;
    std::set<std::string, std::less<>> rows = {};
    std::set<std::pair<std::string, state::Direction>> edges = {};
    std::map<std::vector<std::string>, std::set<std::uint64_t>> searches = {};
  };
  /// nullptr if the whole table counts as read.
  Reads* partial(TableId table);

  std::map<TableId, Reads> tables_;
};

}  // namespace braid::runtime
