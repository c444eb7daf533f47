// SPDX-License-Identifier: Apache-2.0
// How the rows of an image appear as quads, and how changed quads become changed rows.
// Layer: sparql. Threads: one.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "query/datum/budget.h"
#include "query/lang/sparql/rdf/statement.h"
#include "storage/table/mutation_builder.h"

namespace braid::rdf {

struct NodeName {
  const schema::NodeType* type = nullptr;
  std::string id;
};

/// The net change to the quads of one subject. The image has all of `removed` and none of `added`.
struct SubjectChange {
  std::vector<Statement> removed;
  std::vector<Statement> added;
  /// Stored quads that the request has inserted again.
  std::vector<Statement> restated;

  /// The properties of all literals. `name_of` gives the property of a predicate.
  template <class NameOf>
  std::vector<std::string> properties(const NameOf& name_of) const {
    std::vector<std::string> names;
    for (const std::vector<Statement>* quads : {&removed, &added, &restated}) {
      for (const Statement& quad : *quads) {
        if (quad.object.is_literal()) names.emplace_back(name_of(quad.predicate));
      }
    }
    return names;
  }
};

class Mapping {
 public:
  explicit Mapping(const table::Image& image) : image_(image) {}
  virtual ~Mapping() = default;
  const table::Image& image() const { return image_; }

  /// The node that a term would name. It may not exist.
  virtual std::optional<NodeName> node_of(const Term& term) const = 0;
  /// The property, label or edge type that a predicate or class would name.
  virtual std::string name_of(const Term& term) const = 0;
  /// These may give a quad more than once.
  virtual Status node_quads(const schema::NodeType& type, const table::RowImage& row,
                            const StatementSink& sink) const = 0;
  virtual Status edge_quad(const schema::EdgeType& type, const table::RowImage& row,
                           const StatementSink& sink) const = 0;
  /// The named graph whose existence this node records, if it does.
  virtual std::optional<Term> marked_graph(const table::RowImage& /*node*/) const { return {}; }
  /// The node that would record it. `type_error` if there can be no such graph.
  virtual Result<NodeName> graph_marker(const Term& graph) const = 0;

  /// `type_error` if the quad cannot be stored. Returns the object if storing changes its form.
  virtual Result<std::optional<Term>> check(const Statement& statement) const = 0;
  /// At most once for each subject, and then finish(). Requires: check() has accepted `added`.
  virtual Status apply(const NodeName& node, const SubjectChange& change,
                       table::MutationBuilder& builder) = 0;
  virtual Status finish(table::MutationBuilder& builder) = 0;

  using EdgeSink = std::function<Status(const schema::EdgeType&, const table::RowImage&)>;
  /// The node's edges of all types. `reads`, if given, records what was read.
  Status edges_of(const NodeName& node, state::Direction direction, table::MutationBuilder* reads,
                  const EdgeSink& sink) const;
  /// The node's edges that stand for one of the quads.
  Status edges_for(const NodeName& node, const std::vector<Statement>& quads,
                   const EdgeSink& sink) const;
  /// `unsupported` if the graph has an edge with properties, or a Blob property. Null stands for
  /// the default graph.
  Status check_all_in_quads(const Term* graph, datum::Budget& budget) const;

 protected:
  /// Removes every edge that stands for one of the quads.
  Status remove_edges(const NodeName& node, const std::vector<Statement>& removed,
                      table::MutationBuilder& builder) const;
  /// The id depends on the quad alone, so that branches which add the same quad merge to one edge.
  Status insert_edge(table::RowWrite edge, const Statement& statement,
                     table::MutationBuilder& builder) const;

 private:
  const table::Image& image_;
};

/// The property of a schemaless edge that names its graph.
inline constexpr std::string_view kGraphProperty = "__rdf_graph";
/// The label of the nodes that record named graphs.
inline constexpr std::string_view kGraphLabel = "__RdfGraph";
/// `type_error`, with the quad as detail `triple`.
Error unstorable(const Statement& statement, std::string message);

/// Parses the value of a Json or Vector property.
using JsonReader = std::optional<Value> (*)(std::string_view, const columnar::PropertyType&);

std::unique_ptr<Mapping> schemaless_mapping(const table::Image& image);
std::unique_ptr<Mapping> typed_mapping(const table::Image& image, JsonReader read_json);

}  // namespace braid::rdf
