// SPDX-License-Identifier: Apache-2.0
// The quads of an image, for one request. It reads single nodes where the pattern allows that,
// and otherwise builds a QuadIndex, or scans the rows if the index would not fit in memory.
// Layer: sparql. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "query/datum/budget.h"
#include "query/lang/sparql/rdf/mapping.h"
#include "query/lang/sparql/rdf/quad_index.h"

namespace braid::rdf {

class StoredQuads {
 public:
  /// `cached` is an index of the same image, or null. A write passes its `reads` and no index.
  StoredQuads(const Mapping& mapping, datum::Budget& budget,
              std::shared_ptr<const QuadIndex> cached, table::MutationBuilder* reads);

  std::uint32_t intern(const Term& value);
  const Term& term(std::uint32_t id) const {
    return id < local_.begin_id() ? index_->terms().at(id) : local_.at(id);
  }
  IdQuad numbered(const Statement& statement);
  Statement statement_of(const IdQuad& quad) const;
  /// Counts the interned terms against the budget.
  Status account() { return term_memory_.resize(local_.size_bytes()); }

  /// Distinct quads that include all matches. They stay valid as long as this object.
  Result<std::span<const IdQuad>> candidates(const IdQuad& pattern);
  /// Whether one node and its edges have all matches.
  bool is_local(const IdQuad& pattern) const;
  /// Never builds the index.
  Result<bool> contains(const IdQuad& quad);
  Result<std::vector<std::uint32_t>> named_graphs();
  Result<bool> has_marker(std::uint32_t graph);
  /// The quads of a graph, or of all graphs for 0, in bounded memory. If the index does not fit,
  /// a quad comes once for each row or list element that stands for it.
  Status stream(std::uint32_t graph, const StatementSink& sink);
  /// Null if none was given or built.
  const std::shared_ptr<const QuadIndex>& index() const { return index_; }

 private:
  Status scan_rows(const StatementSink& sink, const std::function<void(const Term&)>& on_marker);
  Status try_to_index();
  Status read_rows(const IdQuad& key, const StatementSink& sink);
  /// Reads the matches of `key` once, and finds those of the narrower `pattern` among them.
  Result<std::span<const IdQuad>> read_range(const IdQuad& key, const IdQuad& pattern);
  Result<bool> has_read_many_nodes();

  const Mapping& mapping_;
  datum::Budget& budget_;
  std::shared_ptr<const QuadIndex> index_;
  table::MutationBuilder* reads_;
  /// The terms that the index lacks.
  TermNumbers local_;
  datum::Reservation term_memory_;
  datum::Reservation quad_memory_;
  std::map<IdQuad, std::vector<IdQuad>> read_;
  std::uint64_t nodes_worth_index_ = 0;
  std::uint64_t scans_ = 0;
  bool is_too_large_ = false;
};

}  // namespace braid::rdf
