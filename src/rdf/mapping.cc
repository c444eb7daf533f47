// SPDX-License-Identifier: Apache-2.0
#include "rdf/mapping.h"

#include <unordered_set>

#include <fmt/format.h>

#include "base/coding.h"
#include "base/hash.h"
#include "rdf/writer.h"

namespace braid::rdf {
namespace {

std::string quad_line(const Statement& statement) {
  return DocumentWriter(RdfSyntax::kNQuads).add(statement);
}

}  // namespace

Error unstorable(const Statement& statement, std::string message) {
  return Error(ErrorCode::type_error, std::move(message))
      .with("triple", fmt::format("{:.200} {:.200} {:.200}", term_text(statement.subject),
                                  term_text(statement.predicate), term_text(statement.object)));
}

Status Mapping::edges_of(const NodeName& node, state::Direction direction,
                         table::MutationBuilder* reads, const EdgeSink& sink) const {
  const schema::Schema& types = image_.schema();
  for (const schema::EdgeType& type : types.edge_types()) {
    const std::size_t end = direction == state::Direction::kOut ? type.from : type.to;
    if (types.node_types()[end].id != node.type->id) continue;
    if (reads != nullptr) reads->read_edges(type.id, node.id, direction);
    const auto visit = [&](const table::AdjacentEdge& edge) -> Status {
      if (reads != nullptr) reads->read_key(type.id, edge.id);
      BRAID_ASSIGN(const table::StoredRow stored, image_.read(type.id, edge.pointer));
      return sink(type, stored.row);
    };
    BRAID_TRY(image_.edges(type.id, node.id, direction, visit));
  }
  return Unit{};
}

Status Mapping::remove_edges(const NodeName& node, const std::vector<Statement>& removed,
                             table::MutationBuilder& builder) const {
  std::unordered_set<std::string> lines;
  for (const Statement& statement : removed) {
    if (!statement.object.is_literal()) lines.insert(quad_line(statement));
  }
  if (lines.empty()) return Unit{};
  const auto visit = [&](const schema::EdgeType& type, const table::RowImage& edge) {
    return edge_quad(type, edge, [&](const Statement& statement) -> Status {
      return lines.contains(quad_line(statement)) ? builder.remove(type.id, edge.id) : Unit{};
    });
  };
  return edges_of(node, state::Direction::kOut, nullptr, visit);
}

Status Mapping::insert_edge(table::RowWrite edge, const Statement& statement,
                            table::MutationBuilder& builder) const {
  constexpr std::size_t kIdDigits = 32;
  edge.is_edge = true;
  edge.ordinal = table::kNoOrdinal;
  if (edge.type->is_keyed()) return builder.insert(edge);
  // The id is taken if its edge is hidden, or if it was changed to stand for another quad.
  for (std::string seed = quad_line(statement);; seed = *edge.id) {
    edge.id = base::hex_of(base::sha256(seed)).substr(0, kIdDigits);
    BRAID_ASSIGN(const auto stored, image_.whole().find(edge.type->id, *edge.id));
    if (!stored) return builder.insert(edge);
  }
}

}  // namespace braid::rdf
