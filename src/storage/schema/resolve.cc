// SPDX-License-Identifier: Apache-2.0
// The rules of docs/languages/pg.md. (P2)
#include <algorithm>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "storage/schema/annotation_rules.h"
#include "storage/schema/named_rules.h"
#include "storage/schema/parser.h"
#include "storage/schema/printer.h"
#include "storage/schema/record_builder.h"
#include "storage/schema/schema.h"
#include "storage/schema/schemaless.h"

namespace braid::schema {
namespace {

/// Indexes into Schema::node_types(): source and target.
using NodePair = std::pair<std::size_t, std::size_t>;

/// Keys and unique tuples are enforced per table. That covers the whole edge type only if the
/// endpoints in the tuple determine the table.
Status check_tuple_determines_pair(const EdgeDeclaration& declaration, std::string_view constraint,
                                   const std::vector<Member>& tuple,
                                   const std::vector<NodePair>& pairs) {
  const auto has = [&](Member::Kind kind) {
    return std::ranges::count(tuple, kind, &Member::kind) > 0;
  };
  const bool has_source = has(Member::Kind::source);
  const bool has_target = has(Member::Kind::target);
  std::set<NodePair> seen;
  for (const auto& [from, to] : pairs) {
    if (seen.emplace(has_source ? from : 0, has_target ? to : 0).second) continue;
    return Error(ErrorCode::unsupported,
                 fmt::format("@{} cannot be enforced across the pairs of node types that {} joins; "
                             "add src and dst to it, or declare one edge type for each pair",
                             constraint, declaration.name.text))
        .at(declaration.name.place.span);
  }
  return Unit{};
}

std::size_t estimated_table_bytes(EdgeDeclaration declaration) {
  declaration.endpoints.clear();
  return 4'096 + 32 * print(Document{.declarations = {std::move(declaration)}}).size();
}

}  // namespace

/// Turns a document into a Schema: names first, then interfaces, then the rest.
class Resolver {
 public:
  explicit Resolver(Document document, bool is_stored = false) : patterns_(is_stored) {
    schema_.document_ = std::move(document);
  }

  Result<Schema> run() &&;
  static Result<Schema> schemaless(Document document);

 private:
  static Result<Schema> with_named(Schema schema);
  Status collect_names();
  /// An interface must be right on its own, whoever implements it.
  Status check_interface(const InterfaceDeclaration& declaration);
  Status add_node(const NodeDeclaration& declaration);
  Status add_edge(const EdgeDeclaration& declaration, std::size_t index);
  /// Adds a copy of `edge` for each pair.
  Status add_tables(const EdgeDeclaration& declaration, EdgeType edge,
                    const std::vector<NodePair>& pairs);
  Status add_interfaces(const NodeDeclaration& declaration, RecordBuilder& builder);
  /// The node type of this name, or else the node types that implement the interface.
  Result<std::vector<std::size_t>> endpoint(const Name& name);
  Result<std::vector<NodePair>> pairs_of(const EdgeDeclaration& declaration);

  Schema schema_;
  PatternCache patterns_;
  std::size_t injected_bytes_ = 0;
  std::unordered_map<std::string_view, const InterfaceDeclaration*> interfaces_;
  std::unordered_map<std::string_view, std::size_t> nodes_;
  std::vector<std::string_view> node_names_;
  std::unordered_map<std::string_view, std::vector<std::size_t>> implementors_;
  std::unordered_set<std::string> table_names_;
};

Result<Schema> Resolver::run() && {
  BRAID_TRY(collect_names());
  for (const Declaration& declaration : schema_.document_.declarations) {
    if (const auto* interface = std::get_if<InterfaceDeclaration>(&declaration)) {
      BRAID_TRY(check_interface(*interface));
    }
  }
  for (std::size_t i = 0; i < schema_.document_.declarations.size(); ++i) {
    const Declaration& declaration = schema_.document_.declarations[i];
    if (const auto* node = std::get_if<NodeDeclaration>(&declaration)) {
      BRAID_TRY(add_node(*node));
    } else if (const auto* edge = std::get_if<EdgeDeclaration>(&declaration)) {
      BRAID_TRY(add_edge(*edge, i));
    }
  }
  schema_.rebuild_lookups();
  return with_named(std::move(schema_));
}

Result<Schema> Resolver::with_named(Schema schema) {
  for (const NamedDeclaration& declaration : std::exchange(schema.document_.named, {}))
    BRAID_TRY(schema.add_named(declaration));
  return schema;
}

Result<Schema> Resolver::schemaless(Document document) {
  BRAID_ASSIGN(Document tables, parse(kSchemalessTables));
  BRAID_ASSIGN(Schema schema, Resolver(std::move(tables)).run());
  schema.document_ = std::move(document);
  schema.node_types_.edit(0).is_schemaless = true;
  schema.own_edge_types().front().is_schemaless = true;
  return with_named(std::move(schema));
}

Status Resolver::collect_names() {
  std::unordered_map<std::string, std::string_view> edges;
  for (const Declaration& declaration : schema_.document_.declarations) {
    if (const auto* interface = std::get_if<InterfaceDeclaration>(&declaration)) {
      if (!interfaces_.emplace(interface->name.text, interface).second) {
        return type_error(interface->name.place, "another interface has this name; rename one");
      }
    } else if (const auto* node = std::get_if<NodeDeclaration>(&declaration)) {
      if (!nodes_.emplace(node->name.text, nodes_.size()).second) {
        return type_error(node->name.place, "another node type has this name; rename one");
      }
      for (const Name& name : node->interfaces)
        implementors_[name.text].push_back(nodes_.size() - 1);
      node_names_.push_back(node->name.text);
    } else {
      const Name& name = std::get<EdgeDeclaration>(declaration).name;
      table_names_.insert(name.text);
      const auto [other, added] = edges.emplace(base::lower_case(name.text), name.text);
      if (!added) {
        return type_error(name.place,
                          fmt::format("edge type {} has this name for a query, which does not see "
                                      "capital letters; rename one",
                                      other->second));
      }
    }
  }
  return Unit{};
}

Status Resolver::check_interface(const InterfaceDeclaration& declaration) {
  RecordBuilder builder(RecordBuilder::Kind::interface, patterns_);
  BRAID_TRY(builder.declare(declaration.properties));
  NodeType ignored;
  return builder.finish({}, ignored, &ignored.embeds);
}

Status Resolver::add_node(const NodeDeclaration& declaration) {
  NodeType out;
  out.name = declaration.name.text;
  out.span = declaration.name.place.span;
  BRAID_ASSIGN(out.notes, notes_of(declaration.annotations, Annotated::type));
  RecordBuilder builder(RecordBuilder::Kind::node, patterns_);
  BRAID_TRY(builder.declare(declaration.properties));
  BRAID_TRY(add_interfaces(declaration, builder));
  for (const Name& name : declaration.interfaces) out.interfaces.push_back(name.text);
  BRAID_TRY(builder.finish(declaration.constraints, out, &out.embeds));
  out.position = schema_.node_types_.size();
  schema_.node_types_.push_back(std::move(out));
  return Unit{};
}

Status Resolver::add_interfaces(const NodeDeclaration& declaration, RecordBuilder& builder) {
  std::unordered_set<std::string_view> seen;
  for (const Name& name : declaration.interfaces) {
    const auto found = interfaces_.find(name.text);
    if (found == interfaces_.end()) {
      return type_error(name.place, fmt::format("no interface is called {}", name.text));
    }
    if (!seen.insert(name.text).second) {
      return type_error(name.place, fmt::format("{} is named twice; keep one", name.text));
    }
    BRAID_TRY(builder.inject(*found->second, name, injected_bytes_));
  }
  return Unit{};
}

Result<std::vector<std::size_t>> Resolver::endpoint(const Name& name) {
  if (const auto node = nodes_.find(name.text); node != nodes_.end())
    return std::vector{node->second};
  if (!interfaces_.contains(name.text)) {
    return type_error(name.place, fmt::format("no node type or interface is called {}", name.text));
  }
  const auto found = implementors_.find(name.text);
  if (found == implementors_.end()) {
    return type_error(name.place, fmt::format("no node type implements {0}, so no edge can join "
                                              "it; add \"implements {0}\" to a node type",
                                              name.text));
  }
  return found->second;
}

Result<std::vector<NodePair>> Resolver::pairs_of(const EdgeDeclaration& declaration) {
  std::vector<NodePair> pairs;
  std::set<NodePair> seen;
  std::set<std::pair<std::string_view, std::string_view>> written;
  for (const Endpoints& pair : declaration.endpoints) {
    if (!written.emplace(pair.from.text, pair.to.text).second) {
      return type_error(pair.from.place, fmt::format("{} -> {} is named twice; keep one",
                                                     pair.from.text, pair.to.text));
    }
    BRAID_ASSIGN(const std::vector<std::size_t> sources, endpoint(pair.from));
    BRAID_ASSIGN(const std::vector<std::size_t> targets, endpoint(pair.to));
    for (const std::size_t from : sources) {
      for (const std::size_t to : targets) {
        if (seen.emplace(from, to).second) pairs.emplace_back(from, to);
      }
      if (std::max(pairs.size(), written.size()) > kEdgePairsMax) {
        return Error(ErrorCode::resource_limit,
                     fmt::format("{} joins more than {} pairs of node types; split it into several "
                                 "edge types",
                                 declaration.name.text, kEdgePairsMax))
            .at(pair.from.place.span);
      }
    }
  }
  return pairs;
}

Status Resolver::add_edge(const EdgeDeclaration& declaration, std::size_t index) {
  EdgeType out;
  out.name = declaration.name.text;
  out.span = declaration.name.place.span;
  out.declaration = index;
  BRAID_ASSIGN(const std::vector<NodePair> pairs, pairs_of(declaration));
  if (declaration.card) {
    out.cardinality = {declaration.card->min, declaration.card->max};
    if (out.cardinality.max && *out.cardinality.max < out.cardinality.min) {
      return type_error(declaration.card->place,
                        "the highest number of edges is below the lowest; exchange them");
    }
  }
  BRAID_ASSIGN(out.notes, notes_of(declaration.annotations, Annotated::type));
  RecordBuilder builder(RecordBuilder::Kind::edge, patterns_);
  BRAID_TRY(builder.declare(declaration.properties));
  BRAID_TRY(builder.finish(declaration.constraints, out, nullptr));
  if (out.is_keyed()) BRAID_TRY(check_tuple_determines_pair(declaration, "key", out.key, pairs));
  for (const std::vector<Member>& tuple : out.uniques) {
    BRAID_TRY(check_tuple_determines_pair(declaration, "unique", tuple, pairs));
  }
  return add_tables(declaration, std::move(out), pairs);
}

Status Resolver::add_tables(const EdgeDeclaration& declaration, EdgeType edge,
                            const std::vector<NodePair>& pairs) {
  edge.first_table = schema_.edge_types_->size();
  edge.table_count = pairs.size();
  const std::size_t table_bytes = pairs.size() == 1 ? 0 : estimated_table_bytes(declaration);
  for (const auto& [from, to] : pairs) {
    edge.from = from;
    edge.to = to;
    edge.table_name = edge.name;
    if (pairs.size() > 1) {
      edge.table_name += fmt::format("__{}__{}", node_names_[from], node_names_[to]);
      while (!table_names_.insert(edge.table_name).second) edge.table_name += '_';
      injected_bytes_ += table_bytes + edge.table_name.size();
    }
    if (injected_bytes_ > kInjectedBytesMax) {
      return Error(ErrorCode::resource_limit,
                   "the edge types join too many pairs of node types in total; name fewer pairs or "
                   "smaller interfaces")
          .at(edge.span);
    }
    schema_.edge_types_->push_back(edge);
  }
  return Unit{};
}

Result<Schema> resolve_stored(Document document) {
  if (document.is_schemaless) return Resolver::schemaless(std::move(document));
  return Resolver(std::move(document), /*is_stored=*/true).run();
}

Result<Schema> resolve(Document document) {
  if (document.is_schemaless) return Resolver::schemaless(std::move(document));
  return Resolver(std::move(document)).run();
}

}  // namespace braid::schema
