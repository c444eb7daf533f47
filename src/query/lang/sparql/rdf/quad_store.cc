// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/quad_store.h"

#include <algorithm>

#include "base/env/cap.h"
#include "query/lang/sparql/rdf/quad_uses.h"
#include "storage/schema/schemaless.h"

namespace braid::rdf {

const QuadStore::Added& QuadStore::added_in(std::size_t order) {
  if (!added_[order]) added_[order].emplace(added_[0]->begin(), added_[0]->end(), QuadOrder{order});
  return *added_[order];
}

Result<std::vector<std::uint32_t>> QuadStore::named_graphs() {
  BRAID_ASSIGN(std::vector<std::uint32_t> graphs, stored_.named_graphs());
  std::erase_if(graphs,
                [&](std::uint32_t graph) { return graphs_.contains(graph) || is_mounted(graph); });
  for (const auto& mounted : mounts_) graphs.push_back(mounted.first);
  for (const auto& [graph, exists] : graphs_) {
    if (exists) graphs.push_back(graph);
  }
  return graphs;
}

Result<bool> QuadStore::has_graph(std::uint32_t graph) {
  if (graph == kDefaultGraphId || is_mounted(graph)) return true;
  if (const auto found = graphs_.find(graph); found != graphs_.end()) return found->second;
  return stored_.has_graph(graph);
}

Status QuadStore::note_restated(const IdQuad& quad) {
  constexpr std::uint64_t kRestatedBytes = 128;
  return restated_.insert(quad).second ? memory_.grow(kRestatedBytes) : Unit{};
}

void QuadStore::note_match(const IdQuad& pattern) {
  // Beyond so many, only the predicates count.
  constexpr env::Cap kMatchesMax{4'096, 2, env::Beyond::kConflicts};
  if (!mapping_->image().has_branches()) return;
  const bool is_exact = matched_.size() < kMatchesMax();
  matched_.insert({is_exact ? pattern[0] : 0, pattern[1], is_exact ? pattern[2] : 0, 0});
}

void QuadStore::note_computed(const IdQuad& quad, bool is_tested) {
  if (const auto other = mounts_.find(quad[3]); other != mounts_.end())
    return other->second->note_computed(quad_in(*other->second, quad, kDefaultGraphId), is_tested);
  computed_[{quad[0], quad[1]}] |= is_tested;
}

void QuadStore::record_reads() {
  const auto term = [this](std::uint32_t id) { return id == 0 ? nullptr : &stored_.term(id); };
  for (const IdQuad& pattern : matched_) {
    const auto computed = computed_.find({pattern[0], pattern[1]});
    record_match(*mapping_, {term(pattern[0]), term(pattern[1]), term(pattern[2])},
                 computed == computed_.end() || computed->second || pattern[2] != 0,
                 builder_->uses());
  }
  for (const auto& [cell, is_tested] : computed_)
    record_computed(*mapping_, stored_.term(cell.first), stored_.term(cell.second),
                    builder_->uses());
}

Status QuadStore::set_present(const IdQuad& quad, bool is_present) {
  // An estimate for the sets here and for the row that the quad becomes.
  constexpr std::uint64_t kChangeBytes = 768;
  const Statement terms = stored_.statement_of(quad);
  BRAID_TRY(budget_.step());
  BRAID_TRY(stored_.account());
  BRAID_ASSIGN(const bool is_stored, stored_.contains(quad));
  if (is_stored && is_present) BRAID_TRY(note_restated(quad));
  const std::size_t changes = removed_.size() + added_[0]->size();
  if (is_stored && is_present) removed_.erase(quad);
  if (is_stored && !is_present) removed_.insert(quad);
  for (std::optional<Added>& added : added_) {
    if (added && !is_stored && is_present) added->insert(quad);
    if (added && !is_stored && !is_present) added->erase(quad);
  }
  if (removed_.size() + added_[0]->size() <= changes) return Unit{};
  return memory_.grow(kChangeBytes +
                      (2 * (terms.subject.value.size() + terms.predicate.value.size() +
                            terms.object.value.size())));
}

Status QuadStore::insert(IdQuad quad) {
  if (const auto other = mounts_.find(quad[3]); other != mounts_.end())
    return other->second->insert(quad_in(*other->second, quad, kDefaultGraphId));
  BRAID_TRY(create_graph(quad[3]));
  BRAID_ASSIGN(const auto object, mapping_->check(stored_.statement_of(quad)));
  if (object) quad[2] = stored_.intern(*object);
  return set_present(quad, true);
}

Status QuadStore::erase(IdQuad quad) {
  if (const auto other = mounts_.find(quad[3]); other != mounts_.end())
    return other->second->erase(quad_in(*other->second, quad, kDefaultGraphId));
  BRAID_ASSIGN(const bool is_stored, stored_.contains(quad));
  if (!is_stored) {
    const auto object = mapping_->check(stored_.statement_of(quad));
    if (object && *object) quad[2] = stored_.intern(**object);
  }
  return set_present(quad, false);
}

Status QuadStore::create_graph(std::uint32_t graph) {
  if (graph == kDefaultGraphId || is_mounted(graph)) return Unit{};
  if (const auto found = graphs_.find(graph); found != graphs_.end() && found->second)
    return Unit{};
  BRAID_TRY(mapping_->graph_marker(stored_.term(graph)));
  graphs_[graph] = true;
  return Unit{};
}

Status QuadStore::clear_graph(std::uint32_t graph) {
  if (is_mounted(graph)) return mounts_[graph]->clear_graph(kDefaultGraphId);
  std::vector<IdQuad> quads;
  BRAID_TRY(match({0, 0, 0, graph}, [&](const IdQuad& quad) {
    quads.push_back(quad);
    return true;
  }));
  for (const IdQuad& quad : quads) BRAID_TRY(set_present(quad, false));
  return Unit{};
}

Status QuadStore::drop_graph(std::uint32_t graph) {
  if (graph != kDefaultGraphId && !is_mounted(graph)) graphs_[graph] = false;
  return clear_graph(graph);
}

Status QuadStore::check_move(std::uint32_t source, std::uint32_t target) {
  if (!is_mounted(source) && !is_mounted(target)) return Unit{};
  // A move empties both graphs, and a deleted node takes its hidden edges along. The answer depends
  // only on the rules and on visible quads, so it does not tell whether there are such edges.
  for (const std::uint32_t graph : {source, target}) {
    const table::Image& image = (is_mounted(graph) ? mounts_[graph] : this)->mapping_->image();
    const auto may_hide = [&](const schema::EdgeType& type) { return image.may_hide(type.id); };
    if (std::ranges::none_of(image.schema().edge_types(), may_hide)) continue;
    bool has_quads = false;
    BRAID_TRY(match({0, 0, 0, graph}, [&](const IdQuad&) {
      has_quads = true;
      return false;
    }));
    if (!has_quads) continue;
    return Error(ErrorCode::denied,
                 "a MOVE to another Braid graph could delete edges that row rules hide")
        .with("remedy", "use ADD, or run it as an actor who is exempt from row rules");
  }
  if (is_mounted(source)) return mounts_[source]->mapping_->check_all_in_quads(nullptr, budget_);
  if (source == kDefaultGraphId) return mapping_->check_all_in_quads(nullptr, budget_);
  const Term name = stored_.term(source);
  return mapping_->check_all_in_quads(&name, budget_);
}

Status QuadStore::write_markers() {
  for (const auto& [graph, exists] : graphs_) {
    BRAID_ASSIGN(const bool is_marked, stored_.has_marker(graph));
    if (is_marked == exists) continue;
    BRAID_ASSIGN(const NodeName marker, mapping_->graph_marker(stored_.term(graph)));
    table::RowWrite row;
    row.type = marker.type;
    row.id = marker.id;
    row.ordinal = table::kNoOrdinal;
    row.assigned.emplace_back(schema::kLabelsProperty, Value::List{std::string(kGraphLabel)});
    row.assigned.emplace_back(schema::kPropertiesProperty, Value::Object{});
    BRAID_TRY(exists ? builder_->insert(row) : builder_->remove(marker.type->id, marker.id));
  }
  return Unit{};
}

Status QuadStore::write_rows() {
  std::map<std::uint32_t, SubjectChange> changes;
  for (const IdQuad& quad : removed_)
    changes[quad[0]].removed.push_back(stored_.statement_of(quad));
  for (const IdQuad& quad : *added_[0])
    changes[quad[0]].added.push_back(stored_.statement_of(quad));
  for (const IdQuad& quad : restated_) {
    if (!removed_.contains(quad)) changes[quad[0]].restated.push_back(stored_.statement_of(quad));
  }
  record_reads();
  for (const auto& [subject, change] : changes) {
    BRAID_TRY(budget_.step(change.added.size() + change.removed.size() + change.restated.size()));
    const auto node = mapping_->node_of(stored_.term(subject));
    if (!node) return Error(ErrorCode::type_error, "a literal cannot be the subject of a triple");
    if (!change.restated.empty())
      BRAID_TRY(record_restated(*mapping_, *node, change.restated, builder_->uses()));
    if (!change.added.empty() || !change.removed.empty())
      BRAID_TRY(mapping_->apply(*node, change, *builder_));
  }
  BRAID_TRY(mapping_->finish(*builder_));
  return write_markers();
}

}  // namespace braid::rdf
