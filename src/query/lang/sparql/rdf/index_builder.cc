// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/index_builder.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace braid::rdf {
namespace {

/// A run is merged into the one before it unless that is this many times as large.
constexpr std::uint64_t kRunSizeRatio = 4;

/// Sorts by subject, adds up the weights of equal quads, and drops those that cancel.
Status sum_weights(std::vector<WeightedQuad>& quads, datum::Budget& budget) {
  SortedQuads sorted(quads, 3);
  for (const std::size_t position : {2U, 1U, 0U}) {
    BRAID_TRY(budget.step(quads.size()));
    sorted = SortedQuads(sorted.all(), position);
  }
  quads.clear();
  for (const WeightedQuad& entry : sorted.all()) {
    if (quads.empty() || quads.back().quad != entry.quad) quads.push_back({entry.quad, 0});
    quads.back().weight += entry.weight;
    if (quads.back().weight == 0) quads.pop_back();
  }
  return Unit{};
}

/// Requires: the quads are sorted by subject.
Status sort_in_all_orders(QuadSpan quads, QuadRun& run, datum::Budget& budget) {
  for (const std::size_t position : {0U, 3U, 2U, 1U}) {
    BRAID_TRY(budget.step(quads.size()));
    run.sorted[position] = SortedQuads(position == 1 ? run.sorted[2].all() : quads, position);
  }
  return Unit{};
}

Result<std::shared_ptr<const QuadRun>> merge_quad_runs(const QuadRun& older, const QuadRun& newer,
                                                       datum::Budget& budget) {
  QuadRun out;
  out.terms = older.terms;
  for (std::uint32_t id = newer.terms.begin_id(); id < newer.terms.end_id(); ++id)
    out.terms.add(newer.terms.at(id));
  out.rows = RowQuads::merge(older.rows, newer.rows);
  std::vector<WeightedQuad> quads;
  std::vector<WeightedQuad> duplicates;
  for (const QuadRun* const run : {&older, &newer}) {
    std::ranges::copy(run->sorted[0].all(), std::back_inserter(quads));
    std::ranges::copy(run->duplicates.all(), std::back_inserter(duplicates));
    for (const auto& [graph, change] : run->graphs) out.graphs[graph] += change;
  }
  BRAID_TRY(sum_weights(quads, budget));
  BRAID_TRY(sum_weights(duplicates, budget));
  BRAID_TRY(sort_in_all_orders(quads, out, budget));
  out.duplicates = SortedQuads(duplicates, 0);
  return std::make_shared<const QuadRun>(std::move(out));
}

/// Only a build from all rows frees the terms and quads of deleted rows.
bool is_due_for_rebuild(const QuadIndex& index) {
  constexpr std::uint64_t kSlackBytes = std::uint64_t{256} << 10U;
  std::uint64_t later_bytes = 0;
  for (const auto& run : std::span(index.runs()).subspan(1)) later_bytes += run->size_bytes();
  return later_bytes > (index.runs().front()->size_bytes() / 2) + kSlackBytes;
}

/// Adds one run to an index, which may have none.
class QuadRunBuilder {
 public:
  QuadRunBuilder(const QuadIndex& older, const Mapping& mapping, datum::Budget& budget)
      : older_(older),
        mapping_(mapping),
        schema_(mapping.image().schema()),
        budget_(budget),
        memory_(budget) {
    if (!is_first()) run_.terms = TermNumbers(older.runs().back()->terms.end_id());
    for (const schema::NodeType& type : schema_.node_types()) tables_.push_back(type.id);
    for (const schema::EdgeType& type : schema_.edge_types()) tables_.push_back(type.id);
  }

  Status add_all() {
    const table::Image image = mapping_.image().uncached();
    for (std::uint32_t i = 0; i < tables_.size(); ++i) {
      BRAID_TRY(image.scan(tables_[i], [&](const table::StoredRow& stored) {
        return replace({{i, stored.row.id}}, &stored.row);
      }));
    }
    return Unit{};
  }

  Status add_changed(RowIds changed) {
    for (std::uint32_t i = 0; i < tables_.size(); ++i) {
      for (const std::string& id : changed[tables_[i]]) {
        const RowQuads::Row before = older_.row({i, id});
        BRAID_ASSIGN(const auto stored, mapping_.image().row(tables_[i], id));
        BRAID_TRY(replace(before, stored ? &stored->row : nullptr));
        // Row rules hide and reveal edges with their endpoints, although no commit writes them.
        if (before.is_visible != stored.has_value() && mapping_.image().may_hide(tables_[i]))
          BRAID_TRY(list_edges(before.key, changed));
      }
    }
    return Unit{};
  }

  /// `added` is the result of add_all() or add_changed().
  Result<QuadIndexPointer> finish(const Status& added) {
    if (is_abandoned_) return QuadIndexPointer();
    if (!added) return added.error();
    QuadIndex::Runs runs = older_.runs();
    if (is_first() || run_.rows.size() != 0) {
      BRAID_TRY(sum_weights(quads_, budget_));
      BRAID_TRY(separate_duplicates());
      BRAID_TRY(sort_in_all_orders(quads_, run_, budget_));
      auto run = std::make_shared<const QuadRun>(std::move(run_));
      for (; runs.size() > 1 && runs.back()->size_bytes() < kRunSizeRatio * run->size_bytes();
           runs.pop_back()) {
        BRAID_ASSIGN(run, merge_quad_runs(*runs.back(), *run, budget_));
      }
      runs.push_back(std::move(run));
    }
    return std::make_shared<const QuadIndex>(std::move(runs));
  }

 private:
  bool is_first() const { return older_.runs().empty(); }

  // Language tags are equal regardless of case, and a term has the spelling of its first row. Only
  // a scan can tell which row that is.
  std::uint32_t number(const Term& term) {
    const std::uint32_t known = older_.find(term);
    const std::uint32_t id = known != 0 ? known : run_.terms.add(term);
    if (term.language.empty() ||
        term.language == (known != 0 ? older_.term(id) : run_.terms.at(id)).language)
      return id;
    run_.mixed_case_terms.insert(id);
    if (!is_first()) is_abandoned_ = true;
    return id;
  }

  /// Fails once the run is abandoned, which ends the scan.
  Status account() {
    // The second limit keeps the numbers of terms and quads within 31 bits.
    const std::uint64_t bytes_max = std::min(budget_.bytes_max() / 2, std::uint64_t{64} << 30U);
    const std::uint64_t bytes =
        run_.size_bytes() + ((quads_.size() + row_.size()) * QuadRun::kBytesPerQuad);
    if (bytes > bytes_max || !memory_.resize(bytes)) is_abandoned_ = true;
    if (is_abandoned_) return Error(ErrorCode::resource_limit, "the RDF index is too large");
    return budget_.step();
  }

  /// Fills `row_`. The marker of a named graph becomes a quad that has only that graph.
  Status read_quads(std::uint32_t table, const table::RowImage& row) {
    const StatementSink add = [this](const Statement& quad) {
      row_.push_back({number(quad.subject), number(quad.predicate), number(quad.object),
                      quad.graph == nullptr ? kDefaultGraphId : number(*quad.graph)});
      return account();
    };
    const std::size_t node_tables = schema_.node_types().size();
    if (table >= node_tables)
      return mapping_.edge_quad(schema_.edge_types()[table - node_tables], row, add);
    if (const auto graph = mapping_.marked_graph(row)) row_.push_back({0, 0, 0, number(*graph)});
    return mapping_.node_quads(schema_.node_types()[table], row, add);
  }

  /// `row` is null if it is deleted or hidden.
  Status replace(const RowQuads::Row& before, const table::RowImage* row) {
    if (row != nullptr) BRAID_TRY(read_quads(before.key.first, *row));
    if (before.is_visible != (row != nullptr) || !std::ranges::equal(before.quads, row_)) {
      run_.rows.append({before.key, row != nullptr, row_});
      for (const IdQuad& quad : row_) add_weight(quad, 1);
      for (const IdQuad& quad : before.quads) {
        add_weight(quad, -1);
        if (older_.runs().front()->mixed_case_terms.contains(quad[2])) is_abandoned_ = true;
      }
    }
    row_.clear();
    return account();
  }

  void add_weight(const IdQuad& quad, std::int32_t weight) {
    if (quad[3] != kDefaultGraphId) run_.graphs[quad[3]] += weight;
    if (quad[0] != 0) quads_.push_back({quad, weight});
  }

  /// Adds the ids of the edges that have this row as an endpoint, including hidden ones.
  Status list_edges(const RowQuads::Key& row, RowIds& ids) {
    const table::Image& image = mapping_.image().whole();
    for (const schema::EdgeType& type : schema_.edge_types()) {
      const auto add = [&](const table::AdjacentEdge& edge) {
        ids[type.id].emplace(edge.id);
        return budget_.step();
      };
      if (type.from == row.first)
        BRAID_TRY(image.edges(type.id, row.second, state::Direction::kOut, add));
      if (type.to == row.first)
        BRAID_TRY(image.edges(type.id, row.second, state::Direction::kIn, add));
    }
    return Unit{};
  }

  /// Leaves in `quads_` only the quads that appear or disappear.
  Status separate_duplicates() {
    std::vector<WeightedQuad> duplicates;
    for (WeightedQuad& entry : quads_) {
      BRAID_TRY(budget_.step());
      const std::int64_t before = is_first() ? 0 : older_.multiplicity(entry.quad);
      const std::int32_t presence = (before + entry.weight > 0 ? 1 : 0) - (before > 0 ? 1 : 0);
      if (entry.weight != presence) duplicates.push_back({entry.quad, entry.weight - presence});
      entry.weight = presence;
    }
    std::erase_if(quads_, [](const WeightedQuad& entry) { return entry.weight == 0; });
    run_.duplicates = SortedQuads(duplicates, 0);
    return Unit{};
  }

  const QuadIndex& older_;
  const Mapping& mapping_;
  const schema::Schema& schema_;
  datum::Budget& budget_;
  datum::Reservation memory_;
  /// In the order of RowQuads::Key.
  std::vector<TableId> tables_;
  QuadRun run_;
  std::vector<WeightedQuad> quads_;
  std::vector<IdQuad> row_;
  bool is_abandoned_ = false;
};

}  // namespace

Result<QuadIndexPointer> build_index(const Mapping& mapping, datum::Budget& budget) {
  const QuadIndex empty;
  QuadRunBuilder builder(empty, mapping, budget);
  return builder.finish(builder.add_all());
}

Result<QuadIndexPointer> derive_index(const QuadIndex& other, RowIds changed,
                                      const Mapping& mapping, datum::Budget& budget) {
  if (!changed.empty() && is_due_for_rebuild(other)) return QuadIndexPointer();
  QuadRunBuilder builder(other, mapping, budget);
  return builder.finish(builder.add_changed(std::move(changed)));
}

}  // namespace braid::rdf
