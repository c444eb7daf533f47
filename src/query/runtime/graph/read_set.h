// SPDX-License-Identifier: Apache-2.0
// What a writing statement has read, so that the sequencer can detect conflicting commits.
// Layer: runtime. Threads: one.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "query/datum/convert.h"
#include "query/runtime/graph/element.h"
#include "query/runtime/graph/hash_chains.h"
#include "storage/table/mutation_builder.h"

namespace braid::runtime {

struct Source;

/// Equal for lists of values that are equal.
std::uint64_t hash_values(std::span<const Datum> values);

class ReadSet {
 public:
  void add_table(TableId table);
  /// A lookup by id. It has read the row, or the fact that it does not exist.
  void add_row(TableId table, std::string_view id);
  void add_declarations() { has_declarations_ = true; }
  /// A row of a schemaless table with its stored labels or type. One of those may stand for it.
  void add_row(TableId table, std::string_view id, std::span<const std::string_view> labels);
  /// All rows of a schemaless table that have, gain or lose this label or edge type. The empty
  /// label stands for the whole table.
  void add_label(TableId table, std::string_view label);
  /// `types`: in a schemaless graph, the only edge types that matter; empty for all.
  void add_edges(TableId table, std::string_view node, state::Direction direction,
                 std::span<const std::string> types = {});
  /// The fact that no other row has these values and, unless it is empty, this schemaless label.
  /// Without values it is add_label().
  void add_search(const schema::RecordType& type, std::string_view label,
                  const std::vector<std::string>& properties, std::span<const Datum> values);
  /// Whether the whole table counts as read, or all its rows with the label.
  bool covers(TableId table, std::string_view label = {}) const;

  /// The schema must outlive the change that the builder makes.
  void report(table::MutationBuilder& builder, const schema::Schema& schema,
              datum::F32As f32_as) const;
  /// Under row rules, records the nodes that decide which of the edges read through views are
  /// hidden. Lookups in the snapshot record them on their own.
  Status report_visibility(const Source& source, datum::Budget& budget) const;

 private:
  struct Search {
    std::string label;
    std::vector<std::string> properties;
    /// The hash_values() of what was looked for. They may repeat.
    std::vector<std::uint64_t> hashes = {};
    /// So many were left when the repeated ones were last removed.
    std::size_t distinct = 0;

    void remove_repeated();
  };
  struct Reads {
    bool is_whole = false;
    std::vector<std::string> rows = {};
    HashChains rows_by_id = {};
    std::set<std::tuple<std::string, state::Direction, std::optional<table::Term>>> edges = {};
    /// How many of the rows and edges have no label that could stand for them.
    std::size_t unlabelled = 0;
    std::set<std::string, std::less<>> labels = {};
    std::vector<Search> searches = {};
    /// The same searches, in a schemaless table.
    std::set<table::TermQuery> terms = {};
  };
  static Status report_neighbours(const Reads& reads, const schema::EdgeType& edge,
                                  const Source& source, datum::Budget& budget);
  /// nullptr if the whole table counts as read.
  Reads* partial(TableId table);
  /// Beyond so many reads of one kind, their label or the whole table counts as read.
  std::size_t reads_max() const;

  std::map<TableId, Reads> tables_;
  std::size_t lookups_ = 0;
  bool has_declarations_ = false;
};

}  // namespace braid::runtime
