// SPDX-License-Identifier: Apache-2.0
// Finds the rows of one table by id, key or secondary index, including those that the statement
// has created or changed.
// Layer: runtime. Threads: one.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "query/plan/relation.h"
#include "query/runtime/graph/graph_view.h"
#include "query/runtime/schemaless/lazy_view.h"
#include "query/runtime/schemaless/value_index.h"

namespace braid::runtime {

/// The values of the expressions of an algebra::IndexLookup, with one element of `one_of` as the
/// last of `equal`.
struct Probe {
  std::vector<Datum> equal;
  std::optional<Datum> low, high, prefix;
};

/// Nothing if no stored value can match.
std::optional<index::Lookup> to_lookup(const algebra::IndexLookup& lookup, const Probe& probe);

class RowFinder {
 public:
  RowFinder(GraphView& graph, const algebra::IndexLookup& lookup)
      : graph_(graph), lookup_(lookup), table_(graph.table(lookup.table)) {}

  Type element_type() const { return table_.edge_type() == nullptr ? Type::node : Type::edge; }
  /// For a lookup by id or key. Nothing if no row can have these values.
  std::optional<std::string> id_of(const Probe& probe) const;
  /// Announces a batch of probes. If they are worth a view, the first of them already uses it.
  Status expect(std::size_t probes);
  /// `may_scan`: see is_scanning().
  Status start(const Probe& probe, bool may_scan = false);
  /// kNoElement after the last row.
  Result<Element> next();
  void stop();
  /// Whether the probe matches so many rows that the caller should filter the whole table, which
  /// it then reads with scan() and not with next().
  bool is_scanning() const { return scanned_ != nullptr; }
  /// Appends up to `room` rows, and returns how many.
  std::size_t scan(std::size_t room, std::vector<Element>& out);
  /// Whether a hash index has answered the last probe.
  bool is_hashed() const { return is_hashed_; }

 private:
  LabelReader& labels();
  /// Puts the stored rows into `hashed_` if a derived view can find them.
  Result<bool> find_in_views(const Probe& probe);
  Status start_hashed(const Probe& probe);
  Status start_scan();
  Result<std::optional<index::Match>> next_match();
  /// Records the search, and adds the rows that the statement has changed to `waiting_`.
  Status add_changed(const Probe& probe);
  /// A schemaless graph has one index for each property. A choice is kept while it finds few rows.
  Result<index::Lookup> most_selective(const index::Lookup& all);
  Status scan_if_cheaper(const index::Lookup& request);

  GraphView& graph_;
  const algebra::IndexLookup& lookup_;
  TableReader& table_;
  std::unique_ptr<index::Cursor> cursor_;
  std::optional<std::size_t> member_;
  std::uint64_t rows_read_ = 0;
  const table::NumberedRows* scanned_ = nullptr;
  table::RowNumber next_row_ = 0;
  /// What comes before and after the rest of the cursor, in reverse order.
  std::vector<index::Match> ahead_;
  std::vector<Element> waiting_;
  /// The properties that the probes give values for.
  std::vector<std::string> fixed_;

  // In a schemaless graph.
  LabelReader* labels_ = nullptr;
  /// If set, a scan returns only these.
  const index::LabelledRows* labelled_ = nullptr;
  /// One for each value of a probe.
  std::vector<LazyView<exec::ValueIndex>> indexes_;
  std::vector<table::RowNumber> hashed_;
  std::vector<table::RowNumber> candidates_;
  std::size_t probes_ = 0;
  /// Those of expect() that no view has been told of.
  std::size_t expected_ = 0;
  bool is_hashed_ = false;
};

}  // namespace braid::runtime
