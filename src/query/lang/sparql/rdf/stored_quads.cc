// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/stored_quads.h"

#include <algorithm>
#include <set>
#include <utility>

#include "query/lang/sparql/rdf/naming.h"

namespace braid::rdf {

StoredQuads::StoredQuads(const Mapping& mapping, datum::Budget& budget,
                         std::shared_ptr<const QuadIndex> cached, table::MutationBuilder* reads)
    : mapping_(mapping),
      budget_(budget),
      index_(std::move(cached)),
      reads_(reads),
      local_(index_ ? TermNumbers(index_->terms().end_id()) : TermNumbers()),
      term_memory_(budget),
      quad_memory_(budget) {}

std::uint32_t StoredQuads::intern(const Term& value) {
  const std::uint32_t id = index_ ? index_->terms().find(value) : 0;
  return id != 0 ? id : local_.add(value);
}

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
  const table::Image image = mapping_.image().uncached();
  for (const schema::NodeType& type : image.schema().node_types()) {
    if (reads_ != nullptr) reads_->read_table(type.id);
    BRAID_TRY(image.scan(type.id, [&](const table::StoredRow& node) -> Status {
      BRAID_TRY(budget_.step());
      if (const auto graph = mapping_.marked_graph(node.row); graph && on_marker) on_marker(*graph);
      return mapping_.node_quads(type, node.row, sink);
    }));
  }
  for (const schema::EdgeType& type : image.schema().edge_types()) {
    if (reads_ != nullptr) reads_->read_table(type.id);
    BRAID_TRY(image.scan(type.id, [&](const table::StoredRow& edge) -> Status {
      BRAID_TRY(budget_.step());
      return mapping_.edge_quad(type, edge.row, sink);
    }));
  }
  return Unit{};
}

Status StoredQuads::try_to_index() {
  if (index_ || is_too_large_) return Unit{};
  // The second limit keeps the numbers of terms and quads within 32 bits.
  const std::uint64_t bytes_max = std::min(budget_.bytes_max() / 2, std::uint64_t{64} << 30U);
  const std::uint32_t first_new = local_.end_id();
  std::vector<IdQuad> quads;
  std::vector<std::uint32_t> graphs;
  const auto add = [&](const Statement& statement) -> Status {
    quads.push_back(numbered(statement));
    const std::uint64_t bytes = local_.size_bytes() + (quads.size() * QuadIndex::kBytesPerQuad);
    is_too_large_ = bytes > bytes_max || !term_memory_.resize(bytes);
    if (is_too_large_) return Error(ErrorCode::resource_limit, "the RDF index is too large");
    return Unit{};
  };
  const Status scanned =
      scan_rows(add, [&](const Term& graph) { graphs.push_back(intern(graph)); });
  if (!scanned) {
    local_.truncate(first_new);
    return is_too_large_ ? account() : scanned;
  }
  // The index takes over the request's terms, so that their numbers stay valid.
  TermNumbers rest(local_.end_id());
  index_ = std::make_shared<const QuadIndex>(std::exchange(local_, std::move(rest)),
                                             std::move(quads), std::move(graphs));
  term_memory_.clear();
  return quad_memory_.grow(index_->size_bytes());
}

bool StoredQuads::is_local(const IdQuad& pattern) const {
  return pattern[0] != 0 || (pattern[1] != 0 && pattern[2] != 0 && !term(pattern[2]).is_literal() &&
                             term(pattern[1]).value != kTypeIri);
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

Result<std::span<const IdQuad>> StoredQuads::read_range(const IdQuad& key, const IdQuad& pattern) {
  QuadOrder order{QuadOrder::for_pattern(key).first};
  auto found = read_.find(key);
  if (found == read_.end()) {
    constexpr std::uint64_t kEntryBytes = 128;
    constexpr std::uint64_t kStepsPerRead = 64;
    BRAID_TRY(budget_.step(kStepsPerRead));
    BRAID_TRY(quad_memory_.grow(kEntryBytes));
    std::vector<IdQuad> quads;
    const auto fits = [&](std::uint32_t id, const Term* given) {
      if (id == 0) return true;
      return id == kDefaultGraphId ? given == nullptr : given != nullptr && term(id) == *given;
    };
    BRAID_TRY(read_rows(key, [&](const Statement& quad) -> Status {
      BRAID_TRY(budget_.step());
      if (!fits(key[1], &quad.predicate) || !fits(key[2], &quad.object) ||
          !fits(key[3], quad.graph))
        return Unit{};
      quads.push_back(numbered(quad));
      BRAID_TRY(quad_memory_.grow(2 * sizeof(IdQuad)));
      return account();
    }));
    std::sort(quads.begin(), quads.end(), order);
    quads.erase(std::unique(quads.begin(), quads.end()), quads.end());
    found = read_.emplace(key, std::move(quads)).first;
  }
  order.length = 0;
  while (order.length < 4 && pattern[order.position(order.length)] != 0) ++order.length;
  const auto [begin, end] =
      std::equal_range(found->second.begin(), found->second.end(), pattern, order);
  return std::span<const IdQuad>(begin, end);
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

Result<std::span<const IdQuad>> StoredQuads::candidates(const IdQuad& pattern) {
  if (index_) return index_->range(pattern);
  BRAID_ASSIGN(const bool has_read_many, has_read_many_nodes());
  if (has_read_many || !is_local(pattern)) BRAID_TRY(try_to_index());
  if (index_) return index_->range(pattern);
  if (pattern[0] != 0) return read_range({pattern[0]}, pattern);
  // A join on literals would scan once for each value, so it reads the whole predicate instead.
  constexpr std::uint64_t kNarrowScansMax = 8;
  if (scans_ >= kNarrowScansMax && pattern[1] != 0 && !is_local(pattern) &&
      !read_.contains(pattern))
    return read_range({0, pattern[1]}, pattern);
  return read_range(pattern, pattern);
}

Result<bool> StoredQuads::contains(const IdQuad& quad) {
  if (index_) return !index_->range(quad).empty();
  BRAID_ASSIGN(const auto found, read_range({quad[0]}, quad));
  return !found.empty();
}

Result<std::vector<std::uint32_t>> StoredQuads::named_graphs() {
  if (!mapping_.image().schema().is_schemaless()) return std::vector<std::uint32_t>();
  BRAID_TRY(try_to_index());
  if (index_) return index_->named_graphs();
  std::set<std::uint32_t> graphs;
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
  if (index_) {
    for (const IdQuad& quad : index_->range({0, 0, 0, graph})) BRAID_TRY(sink(statement_of(quad)));
    return Unit{};
  }
  const auto filter = [&](const Statement& quad) -> Status {
    const std::uint32_t own = quad.graph == nullptr ? kDefaultGraphId : local_.find(*quad.graph);
    return graph == 0 || graph == own ? sink(quad) : Unit{};
  };
  return scan_rows(filter, {});
}

Result<bool> StoredQuads::has_marker(std::uint32_t graph) {
  const auto marker = mapping_.graph_marker(term(graph));
  if (!marker) return false;
  if (reads_ != nullptr) reads_->read_key(marker->type->id, marker->id);
  BRAID_ASSIGN(const auto stored, mapping_.image().find(marker->type->id, marker->id));
  return stored.has_value();
}

}  // namespace braid::rdf
