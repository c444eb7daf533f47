// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/mapping.h"

#include <unordered_set>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "query/lang/sparql/rdf/losses.h"
#include "query/lang/sparql/rdf/writer.h"
#include "storage/table/schemaless_row.h"

namespace braid::rdf {
namespace {

std::string quad_line(const Statement& statement) {
  return DocumentWriter(RdfSyntax::kNQuads).add(statement);
}

Error lost_in_move(std::string_view values, const table::RowImage& row) {
  return Error(ErrorCode::unsupported,
               fmt::format("a MOVE to another Braid graph would lose {}", values))
      .with("id", row.id)
      .with("remedy", "export and load the rows; or use COPY and DROP to move only the triples");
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

Status Mapping::check_all_in_quads(const Term* graph, datum::Budget& budget) const {
  for (const schema::EdgeType& type : image_.schema().edge_types()) {
    BRAID_TRY(image_.scan(type.id, [&](const table::StoredRow& edge) -> Status {
      BRAID_TRY(budget.step());
      if (!has_own_properties(type, edge.row)) return Unit{};
      return edge_quad(type, edge.row, [&](const Statement& quad) -> Status {
        const bool is_in_graph =
            graph == nullptr || quad.graph == nullptr ? graph == quad.graph : *graph == *quad.graph;
        if (is_in_graph) return lost_in_move("the properties of an edge", edge.row);
        return Unit{};
      });
    }));
  }
  for (const schema::NodeType& type : image_.schema().node_types()) {
    for (std::size_t i = 0; graph == nullptr && i < type.properties.size(); ++i) {
      if (type.properties[i].type.kind != columnar::ScalarKind::blob) continue;
      BRAID_TRY(image_.scan(type.id, [&](const table::StoredRow& node) -> Status {
        if (node.row.values[i].is_null()) return budget.step();
        return lost_in_move("a Blob property", node.row);
      }));
    }
  }
  return Unit{};
}

Status Mapping::remove_edges(const NodeName& node, const std::vector<Statement>& removed,
                             table::MutationBuilder& builder) const {
  return edges_for(node, removed, [&](const schema::EdgeType& type, const table::RowImage& edge) {
    return builder.remove(type.id, edge.id);
  });
}

Status Mapping::edges_for(const NodeName& node, const std::vector<Statement>& quads,
                          const EdgeSink& sink) const {
  std::unordered_set<std::string> lines;
  for (const Statement& statement : quads) {
    if (!statement.object.is_literal()) lines.insert(quad_line(statement));
  }
  if (lines.empty()) return Unit{};
  const auto visit = [&](const schema::EdgeType& type, const table::RowImage& edge) {
    return edge_quad(type, edge, [&](const Statement& statement) -> Status {
      return lines.contains(quad_line(statement)) ? sink(type, edge) : Unit{};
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
