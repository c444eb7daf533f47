// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/stored_quads.h"

#include <algorithm>
#include <set>
#include <utility>

#include "query/lang/sparql/rdf/naming.h"

namespace braid::rdf {

StoredQuads::StoredQuads(const Mapping& mapping, datum::Budget& budget, IndexSource indexes,
                         table::MutationBuilder* reads)
    : mapping_(mapping),
      budget_(budget),
      indexes_(std::move(indexes)),
      reads_(reads),
      term_memory_(budget),
      quad_memory_(budget) {}

IdQuad StoredQuads::numbered(const Statement& statement) {
  return {intern(statement.subject), intern(statement.predicate), intern(statement.object),
          statement.graph == nullptr ? kDefaultGraphId : intern(*statement.graph)};
}

Statement StoredQuads::statement_of(const IdQuad& quad) const {
  return {term(quad[0]), term(quad[1]), term(quad[2]),
          quad[3] == kDefaultGraphId ? nullptr : &term(quad[3])};
}

Status StoredQuads::scan_rows(const StatementSink& sink,
                              const std::function<void(const Term&)>& on_marker) {
  note_all_read();
  const table::Image image = mapping_.image().uncached();
  for (const schema::NodeType& type : image.schema().node_types()) {
    BRAID_TRY(image.scan(type.id, [&](const table::StoredRow& node) -> Status {
      BRAID_TRY(budget_.step());
      if (const auto graph = mapping_.marked_graph(node.row); graph && on_marker) on_marker(*graph);
      return mapping_.node_quads(type, node.row, sink);
    }));
  }
  for (const schema::EdgeType& type : image.schema().edge_types()) {
    BRAID_TRY(image.scan(type.id, [&](const table::StoredRow& edge) -> Status {
      BRAID_TRY(budget_.step());
      return mapping_.edge_quad(type, edge.row, sink);
    }));
  }
  return Unit{};
}

void StoredQuads::note_all_read() {
  if (reads_ == nullptr) return;
  const schema::Schema& types = mapping_.image().schema();
  for (const schema::NodeType& type : types.node_types()) reads_->read_table(type.id);
  for (const schema::EdgeType& type : types.edge_types()) reads_->read_table(type.id);
}

Status StoredQuads::use_index(IndexEffort effort) {
  BRAID_ASSIGN(FoundIndex found, indexes_(mapping_, effort, budget_));
  if (!found.index) return Unit{};
  note_all_read();
  terms_.attach(std::move(found.index));
  return quad_memory_.grow(found.built_bytes);
}

Status StoredQuads::try_to_index() {
  if (has_index() || is_too_large_) return Unit{};
  BRAID_TRY(use_index(effort_));
  is_too_large_ = !has_index();
  return Unit{};
}

bool StoredQuads::is_local(const IdQuad& pattern) const {
  return pattern[0] != 0 || (pattern[1] != 0 && pattern[2] != 0 && !term(pattern[2]).is_literal() &&
                             term(pattern[1]).value != kTypeIri);
}

bool StoredQuads::fits(std::uint32_t id, const Term* given) const {
  if (id == 0) return true;
  return id == kDefaultGraphId ? given == nullptr : given != nullptr && term(id) == *given;
}

Status StoredQuads::read_rows(const IdQuad& key, const StatementSink& sink) {
  if (!is_local(key)) {
    ++scans_;
    return scan_rows(sink, {});
  }
  const bool is_subject = key[0] != 0;
  const auto node = mapping_.node_of(term(key[is_subject ? 0 : 2]));
  if (!node) return Unit{};
  if (reads_ != nullptr) reads_->read_key(node->type->id, node->id);
  BRAID_ASSIGN(const auto stored, mapping_.image().row(node->type->id, node->id));
  if (!stored) return Unit{};
  if (is_subject) BRAID_TRY(mapping_.node_quads(*node->type, stored->row, sink));
  return mapping_.edges_of(*node, is_subject ? state::Direction::kOut : state::Direction::kIn,
                           reads_, [&](const schema::EdgeType& type, const table::RowImage& edge) {
                             return mapping_.edge_quad(type, edge, sink);
                           });
}

Result<QuadSpan> StoredQuads::read_range(const IdQuad& key, const IdQuad& pattern) {
  QuadOrder order{QuadOrder::for_pattern(key).first};
  auto found = read_.find(key);
  if (found == read_.end()) {
    constexpr std::uint64_t kEntryBytes = 128;
    constexpr std::uint64_t kStepsPerRead = 64;
    BRAID_TRY(budget_.step(kStepsPerRead));
    BRAID_TRY(quad_memory_.grow(kEntryBytes));
    std::vector<WeightedQuad> quads;
    BRAID_TRY(read_rows(key, [&](const Statement& quad) -> Status {
      BRAID_TRY(budget_.step());
      if (!fits(key[1], &quad.predicate) || !fits(key[2], &quad.object) ||
          !fits(key[3], quad.graph))
        return Unit{};
      quads.push_back({numbered(quad)});
      BRAID_TRY(quad_memory_.grow(2 * sizeof(WeightedQuad)));
      return account();
    }));
    std::ranges::sort(quads, order, &WeightedQuad::quad);
    quads.erase(std::ranges::unique(quads, {}, &WeightedQuad::quad).begin(), quads.end());
    found = read_.emplace(key, std::move(quads)).first;
  }
  order.length = 0;
  while (order.length < 4 && pattern[order.position(order.length)] != 0) ++order.length;
  const auto [begin, end] =
      std::ranges::equal_range(found->second, pattern, order, &WeightedQuad::quad);
  return QuadSpan(begin, end);
}

Result<bool> StoredQuads::has_read_many_nodes() {
  constexpr std::uint64_t kNodesMin = 256;
  constexpr std::uint64_t kScannedNodesPerLookup = 16;
  if (read_.size() < kNodesMin || reads_ != nullptr) return false;
  if (nodes_worth_index_ == 0) {
    nodes_worth_index_ = kNodesMin;
    for (const schema::NodeType& type : mapping_.image().schema().node_types()) {
      BRAID_ASSIGN(const auto fragments, mapping_.image().fragments(type.id));
      for (const table::PinnedFragment& fragment : fragments)
        nodes_worth_index_ += fragment.pin->summary.rows / kScannedNodesPerLookup;
    }
  }
  return read_.size() >= nodes_worth_index_;
}

Status StoredQuads::prepare(const IdQuad& pattern) {
  BRAID_ASSIGN(const bool has_read_many, has_read_many_nodes());
  return has_read_many || !is_local(pattern) ? try_to_index() : Unit{};
}

Result<QuadSpan> StoredQuads::read_candidates(const IdQuad& pattern) {
  if (pattern[0] != 0) return read_range({pattern[0]}, pattern);
  // A join on literals would scan once for each value, so it reads the whole predicate instead.
  constexpr std::uint64_t kNarrowScansMax = 8;
  if (scans_ >= kNarrowScansMax && pattern[1] != 0 && !is_local(pattern) &&
      !read_.contains(pattern))
    return read_range({0, pattern[1]}, pattern);
  return read_range(pattern, pattern);
}

Result<bool> StoredQuads::contains(const IdQuad& quad) {
  if (has_index()) return terms_.index()->count(terms_.to_index(quad)) != 0;
  BRAID_ASSIGN(const auto found, read_range({quad[0]}, quad));
  return !found.empty();
}

Result<std::vector<std::uint32_t>> StoredQuads::named_graphs() {
  if (!mapping_.image().schema().is_schemaless()) return std::vector<std::uint32_t>();
  BRAID_TRY(try_to_index());
  std::set<std::uint32_t> graphs;
  if (has_index()) {
    for (const std::uint32_t id : terms_.index()->named_graphs())
      graphs.insert(terms_.from_index(id));
    return std::vector(graphs.begin(), graphs.end());
  }
  const auto add = [&](const Term& graph) { graphs.insert(intern(graph)); };
  const auto visit = [&](const Statement& quad) {
    if (quad.graph != nullptr) add(*quad.graph);
    return account();
  };
  BRAID_TRY(scan_rows(visit, add));
  return std::vector(graphs.begin(), graphs.end());
}

Status StoredQuads::stream(std::uint32_t graph, const StatementSink& sink) {
  BRAID_TRY(try_to_index());
  if (has_index()) {
    Status sent = Unit{};
    BRAID_TRY(match({0, 0, 0, graph}, [&](const IdQuad& quad) {
      sent = sink(statement_of(quad));
      return sent.ok();
    }));
    return sent;
  }
  const auto filter = [&](const Statement& quad) -> Status {
    return fits(graph, quad.graph) ? sink(quad) : Unit{};
  };
  return scan_rows(filter, {});
}

Result<bool> StoredQuads::has_graph(std::uint32_t graph) {
  if (has_index()) return terms_.index()->has_graph(terms_.to_index(graph));
  BRAID_ASSIGN(const bool is_marked, has_marker(graph));
  if (is_marked) return true;
  // Another language may have deleted the marker and left the quads.
  BRAID_ASSIGN(const auto graphs, named_graphs());
  return std::ranges::binary_search(graphs, graph);
}

Result<bool> StoredQuads::has_marker(std::uint32_t graph) {
  const auto marker = mapping_.graph_marker(term(graph));
  if (!marker) return false;
  if (reads_ != nullptr) reads_->read_key(marker->type->id, marker->id);
  BRAID_ASSIGN(const auto stored, mapping_.image().find(marker->type->id, marker->id));
  return stored.has_value();
}

}  // namespace braid::rdf
