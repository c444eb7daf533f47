// SPDX-License-Identifier: Apache-2.0
// The dataset as one request sees it: the stored quads with the request's own changes. Only the net
// change becomes rows, at the end, so the order of a request's triples does not matter.
// Layer: sparql. Threads: one.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "query/lang/sparql/rdf/stored_quads.h"

namespace braid::rdf {

class QuadStore {
 public:
  /// As StoredQuads. Changes need a `builder`.
  QuadStore(std::unique_ptr<Mapping> mapping, datum::Budget& budget, IndexSource indexes,
            table::MutationBuilder* builder)
      : mapping_(std::move(mapping)),
        budget_(budget),
        builder_(builder),
        stored_(*mapping_, budget, std::move(indexes), builder),
        memory_(budget) {}

  StoredQuads& stored() { return stored_; }

  /// Calls `visit(quad)` for each match until it returns false. It may match again, but not write.
  template <class Visit>
  Status match(const IdQuad& pattern, const Visit& visit) {
    if (!mounts_.empty()) {
      BRAID_ASSIGN(const bool goes_on, match_mounted(pattern, std::cref(visit)));
      if (!goes_on) return Unit{};
    }
    if (builder_ != nullptr) note_match(pattern);
    const auto unless_removed = [&](const IdQuad& quad) {
      return (!removed_.empty() && removed_.contains(quad)) || visit(quad);
    };
    BRAID_ASSIGN(const bool wants_more, stored_.match(pattern, unless_removed));
    if (!wants_more || added_[0]->empty()) return Unit{};
    const QuadOrder order = QuadOrder::for_pattern(pattern);
    const Added& added = added_in(order.first);
    for (auto at = added.lower_bound(pattern); at != added.end() && !order(pattern, *at); ++at) {
      BRAID_TRY(budget_.step());
      if (fits_pattern(pattern, *at) && !visit(*at)) break;
    }
    return Unit{};
  }
  Result<std::vector<std::uint32_t>> named_graphs();
  Result<bool> has_graph(std::uint32_t graph);

  /// Also creates the quad's graph. `type_error` if the graph cannot store the quad.
  Status insert(IdQuad quad);
  Status erase(IdQuad quad);
  /// The request has computed the literal of an inserted quad from one that it erases. With
  /// `is_tested`, a condition may have read that one.
  void note_computed(const IdQuad& quad, bool is_tested);
  Status create_graph(std::uint32_t graph);
  Status clear_graph(std::uint32_t graph);
  Status drop_graph(std::uint32_t graph);
  /// Gives the changes to the builder. Call it once, last.
  Status write_rows();

  /// Makes the default graph of another store a named graph of this one, which always exists.
  void mount(const Term& name, QuadStore& other) { mounts_[stored_.intern(name)] = &other; }
  bool is_mounted(std::uint32_t graph) const { return mounts_.contains(graph); }
  /// `unsupported` if a move to another store would lose values that no triple holds.
  Status check_move(std::uint32_t source, std::uint32_t target);

  struct Changes {
    struct Quad {
      Term subject;
      Term predicate;
      Term object;
      std::optional<Term> graph;
      bool is_present = false;
    };
    std::vector<Quad> quads;
    std::vector<std::pair<Term, bool>> graphs;
  };
  /// Moves the net change out, for add_changes() of another store of the same image.
  Changes take_changes();
  Status add_changes(const Changes& changes);

 private:
  /// The same terms with the numbers of `other`.
  IdQuad quad_in(QuadStore& other, const IdQuad& quad, std::uint32_t graph) const;
  /// Returns whether the store's own quads are still to be visited.
  Result<bool> match_mounted(const IdQuad& pattern,
                             const std::function<bool(const IdQuad&)>& visit);

  using Added = std::set<IdQuad, QuadOrder>;
  const Added& added_in(std::size_t order);
  Status set_present(const IdQuad& quad, bool is_present);
  Status note_restated(const IdQuad& quad);
  void note_match(const IdQuad& pattern);
  void record_reads();
  Status write_markers();

  std::unique_ptr<Mapping> mapping_;
  datum::Budget& budget_;
  table::MutationBuilder* builder_;
  StoredQuads stored_;
  datum::Reservation memory_;
  /// Quads that are not stored. The orders after the first are built when a pattern needs them.
  std::array<std::optional<Added>, 4> added_{Added()};
  /// Quads that are stored.
  std::set<IdQuad> removed_;
  /// For SubjectChange::restated.
  std::set<IdQuad> restated_;
  /// The patterns that the request has matched, without their graphs.
  std::set<IdQuad> matched_;
  /// The arguments of note_computed(), by subject and predicate.
  std::map<std::pair<std::uint32_t, std::uint32_t>, bool> computed_;
  /// Whether each created or dropped graph exists now.
  std::map<std::uint32_t, bool> graphs_;
  std::map<std::uint32_t, QuadStore*> mounts_;
};

}  // namespace braid::rdf
