// SPDX-License-Identifier: Apache-2.0
// A schema with every rule checked: the types of a graph, and fast ways to find them.
//
// Invariants
//   P2  A Schema obeys every rule of docs/languages/pg.md: whoever holds one checks none again.
// Layer: schema.
// Threads: immutable; any thread may read.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "braid/ids.h"
#include "braid/result.h"
#include "storage/schema/ast.h"
#include "storage/schema/types.h"

namespace braid::schema {

class Bindings;

class Schema {
 public:
  /// What was written.
  const Document& document() const { return document_; }
  /// Whether nodes and edges may have any labels, types and properties (schemaless.h).
  bool is_schemaless() const { return document_.is_schemaless; }
  /// In the order declared.
  const base::PersistentList<NodeType>& node_types() const { return node_types_; }
  const std::vector<EdgeType>& edge_types() const { return *edge_types_; }
  /// True if one was made from the other, or both from a third, by with_named().
  bool shares_types_with(const Schema& other) const { return lookups_ == other.lookups_; }

  /// Without the named declarations at these ascending positions, and with `added` after the rest.
  /// It shares all that stays the same. Errors: `type_error`, `unsupported`, `resource_limit`.
  Result<Schema> with_named(std::span<const std::size_t> dropped, const NamedList& added) const;

  /// The constraint or index of Document::named with this name, or nullptr.
  const NamedDeclaration* named(std::string_view name) const;
  /// Those with the labels and properties of `like`, in their order, and rarely others.
  std::vector<const NamedDeclaration*> named_like(const NamedDeclaration& like) const;

  /// The keys and foreign keys of its plan (bindings.h).
  const Bindings& bindings() const;

  /// By exact name, or nullptr. Pointers live as long as the schema.
  const NodeType* node_type(std::string_view name) const;
  /// By EdgeType::table_name. The name of an edge type with several tables gives the first one.
  const EdgeType* edge_type(std::string_view name) const;
  /// By a query's spelling: `worksAt` or `worksat` for `WorksAt`.
  const EdgeType* edge_type_folded(std::string_view spelling) const;
  /// By identity, once identities are assigned, or nullptr.
  const NodeType* node_type(TableId id) const;
  const EdgeType* edge_type(TableId id) const;

  /// All tables of the edge type that `edge` belongs to.
  std::span<const EdgeType> tables_of(const EdgeType& edge) const {
    return {edge_types_->data() + edge.first_table, edge.table_count};
  }
  /// The member of tables_of(edge) that joins these node types, or nullptr.
  const EdgeType* table_between(const EdgeType& edge, const NodeType& from,
                                const NodeType& to) const;

  const NodeType& from_type(const EdgeType& edge) const { return node_types_[edge.from]; }
  const NodeType& to_type(const EdgeType& edge) const { return node_types_[edge.to]; }

 private:
  friend class Resolver;
  friend class Catalog;
  void rebuild_lookups();
  /// These copy what another schema shares.
  std::vector<EdgeType>& own_edge_types();
  RecordType& own_table(bool is_edge, std::size_t position);
  Status add_named(const NamedDeclaration& declaration);
  Status drop_named(std::size_t position);

  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const {
      return std::hash<std::string_view>{}(text);
    }
  };
  using ByName = std::unordered_map<std::string, std::size_t, Hash, std::equal_to<>>;
  struct Lookups {
    ByName nodes_by_name;
    ByName edges_by_name;
    ByName edges_by_folded_name;
    std::unordered_map<TableId, std::size_t> nodes_by_id;
    std::unordered_map<TableId, std::size_t> edges_by_id;
  };

  /// The bindings point into their schema, so a copy makes its own when it is first asked.
  struct CachedBindings {
    CachedBindings() = default;
    CachedBindings(const CachedBindings& /*other*/) noexcept {}
    CachedBindings& operator=(const CachedBindings& /*other*/) noexcept {
      reset();
      return *this;
    }
    ~CachedBindings() { reset(); }
    void reset();

    std::atomic<const Bindings*> made = nullptr;
  };

  Document document_;
  mutable CachedBindings bindings_;
  base::PersistentList<NodeType> node_types_;
  std::shared_ptr<std::vector<EdgeType>> edge_types_ = std::make_shared<std::vector<EdgeType>>();
  std::shared_ptr<const Lookups> lookups_ = std::make_shared<const Lookups>();
  /// These two point into `document_`.
  base::PersistentMap<std::string_view, const NamedDeclaration*, Hash, 3> named_;
  base::PersistentMap<std::size_t, std::vector<const NamedDeclaration*>, std::identity, 3>
      named_by_subject_;
  /// Of all named declarations: their labels, and their properties in each table.
  std::size_t named_labels_ = 0;
  std::size_t named_members_ = 0;
};

/// Checks the rules, adds what interfaces give and compiles patterns. Ids stay zero.
/// Errors: type_error at the first fault; resource_limit when interfaces multiply to more than
/// kInjectedBytesMax, or there are more than kPatternsMax different patterns or kEdgePairsMax
/// pairs of node types in one edge type.
Result<Schema> resolve(Document document);
/// The same for the text of a stored catalog, whose patterns are compiled on first use.
Result<Schema> resolve_stored(Document document);

/// What all properties that interfaces add may take, about, in memory: a short text can ask for a
/// thousand interfaces in a thousand types.
inline constexpr std::size_t kInjectedBytesMax = std::size_t{64} << 20;
inline constexpr std::size_t kPatternsMax = 10'000;
inline constexpr std::size_t kEdgePairsMax = 1'024;

}  // namespace braid::schema
