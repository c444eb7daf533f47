// SPDX-License-Identifier: Apache-2.0
// What one run of a statement sees of the catalog: its caller's projections, with the changes that
// the statement and its transaction have staged (runtime/side_effects.h).
// Layer: gds. Threads: one.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "query/gds/node_ids.h"
#include "query/gds/procedures.h"

namespace braid::gds {

/// A projection that the caller may list and drop.
struct Listed {
  Catalog::Key key;
  Projection::Pointer projection;
  std::string database;
};

class Session {
 public:
  /// It lasts as long as the context.
  static Result<Session*> of(runtime::Context& context, ScopeFinder find_scope);
  Session(runtime::Context& context, Scope scope) : context_(context), scope_(std::move(scope)) {}

  runtime::Context& context() const { return context_; }
  const Scope& scope() const { return scope_; }

  /// Null if there is none.
  Projection::Pointer find(const std::string& name) const;
  /// `not_found` if there is none.
  Result<Projection::Pointer> get(const std::string& name) const;
  /// The caller's projections on all branches and commits, and for an administrator those of all
  /// actors.
  Result<std::vector<Listed>> list() const;

  /// Fails unless add() can take this name.
  Status check_new(const std::string& name) const;
  /// Completes the projection with its times and its scope.
  Status add(Projection projection);
  Status drop(const Catalog::Key& key);
  /// `change` runs again when the statement ends, on a copy of the projection as it is then.
  Status edit(const Projection& projection, std::function<Status(Projection&)> change);

  NodeIds& ids_of(const Projection& projection);
  /// The node with this id. If several have it, the one in a projection that the statement has
  /// used.
  Result<Element> node(const Datum& id);
  /// A virtual edge. Equal arguments give the same one, so that many paths take little memory.
  Result<Element> path_edge(Element source, Element target, double cost);

 private:
  /// Call it when the memory of the growth is already held.
  Status make_room(std::uint64_t growth_bytes) const;
  Status stage(Catalog::Edit edit, bool is_drop);
  Error out_of_memory() const;

  runtime::Context& context_;
  Scope scope_;
  std::map<const NodeSet*, NodeIds> ids_;
  std::map<std::tuple<Element, Element, double>, Element> path_edges_;
};

/// `not_found`.
Error no_projection(const std::string& name, const std::string& database);

}  // namespace braid::gds
