// SPDX-License-Identifier: Apache-2.0
#include "query/gds/session.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "query/runtime/graph/virtual_edges.h"

namespace braid::gds {
namespace {

struct StagedEdits final : runtime::SideEffects {
  Status check() const override { return catalog->apply(edits, /*is_trial=*/true); }
  Status publish() const override { return catalog->apply(edits, /*is_trial=*/false); }

  std::shared_ptr<Catalog> catalog;
  std::vector<Catalog::Edit> edits;
  /// Null for a dropped one.
  Catalog::Entries results;
};

const StagedEdits* staged_in(const runtime::Context& context) {
  const auto& holder = context.request.effects;
  return holder == nullptr ? nullptr : static_cast<const StagedEdits*>(holder->staged.get());
}

Error name_taken(const std::string& name) {
  return Error(ErrorCode::bad_request, fmt::format("a graph with name '{}' already exists", name))
      .with("reason", "GdsCatalog")
      .with("projection", name)
      .with("remedy", "choose another name, or drop it first with gds.graph.drop(name, false)");
}

}  // namespace

Error no_projection(const std::string& name, const std::string& database) {
  return Error(ErrorCode::not_found,
               fmt::format("graph with name `{}` does not exist on database `{}`", name, database))
      .with("reason", "GdsCatalog")
      .with("projection", name)
      .with("remedy",
            "create it with gds.graph.project. A projection belongs to one actor and one branch, "
            "and ends with its process, an erasure, a change of row rules, the hiding of a row, a "
            "day without use, or when other actors need its memory. With several servers, connect "
            "to the writer with bolt://");
}

Result<Session*> Session::of(runtime::Context& context, ScopeFinder find_scope) {
  if (context.gds_state == nullptr) {
    BRAID_ASSIGN(Scope scope, find_scope(context));
    Catalog::drop_expired(context.request.clock.steady_ns());
    scope.catalog->drop_if([&scope](const Catalog::Key& key, const Projection& projection) {
      return key.first == scope.owner && projection.rules != scope.rules;
    });
    context.gds_state = std::make_shared<Session>(context, std::move(scope));
  }
  return static_cast<Session*>(context.gds_state.get());
}

Projection::Pointer Session::find(const std::string& name) const {
  const Catalog::Key key(scope_.owner, name);
  const StagedEdits* const staged = staged_in(context_);
  Projection::Pointer found = staged != nullptr && staged->results.contains(key)
                                  ? staged->results.at(key)
                                  : scope_.catalog->find(key);
  if (found == nullptr || found->rules != scope_.rules || found->erased_at < scope_.erased_at)
    return nullptr;
  found->used_ns->store(context_.request.clock.steady_ns(), std::memory_order_relaxed);
  return found;
}

Result<Projection::Pointer> Session::get(const std::string& name) const {
  if (Projection::Pointer found = find(name)) return found;
  return no_projection(name, scope_.database);
}

Result<std::vector<Listed>> Session::list() const {
  Catalog::Entries all = scope_.catalog->entries();
  if (const StagedEdits* const staged = staged_in(context_)) {
    for (const auto& [key, projection] : staged->results) all[key] = projection;
  }
  std::vector<Listed> listed;
  for (const auto& [key, projection] : all) {
    BRAID_TRY(context_.budget.step());
    if (projection == nullptr) continue;
    if (key.first.actor != scope_.owner.actor || projection->rules != scope_.rules) {
      BRAID_ASSIGN(const bool is_allowed, scope_.is_administrator());
      if (!is_allowed) continue;
    }
    std::optional<std::string> database = scope_.database;
    if (key.first != scope_.owner) {
      BRAID_ASSIGN(database, scope_.database_of(key.first));
    }
    if (database) listed.push_back({key, projection, *std::move(database)});
  }
  return listed;
}

Error Session::out_of_memory() const {
  constexpr std::size_t kNamed = 5;
  Result<std::vector<Listed>> all = list();
  if (!all) return all.error();
  std::ranges::stable_sort(*all, std::greater{},
                           [](const Listed& each) { return each.projection->bytes(); });
  std::vector<std::string> largest;
  for (const Listed& each : std::span(*all).first(std::min(kNamed, all->size()))) {
    const Owner& owner = each.key.first;
    const std::string place =
        owner == scope_.owner ? "" : fmt::format(", true, '{}', '{}'", each.database, owner.actor);
    largest.push_back(
        fmt::format("('{}'{}) for {} bytes", each.key.second, place, each.projection->bytes()));
  }
  return Error(ErrorCode::resource_limit, "there is not enough memory for more projections")
      .with("resource", "projection_bytes")
      .with("limit", HeldMemory::total_max())
      .with("remedy",
            largest.empty()
                ? "project less, give the process more memory, or have an administrator drop the "
                  "projections of other actors"
                : fmt::format("gds.graph.list('*') shows the projections; call gds.graph.drop "
                              "with {}",
                              fmt::join(largest, ", or ")));
}

Status Session::make_room(std::uint64_t growth_bytes) const {
  const std::uint64_t total = HeldMemory::total();
  if (total <= HeldMemory::total_max()) return Unit{};
  Catalog::Demand demand{scope_.owner.actor, growth_bytes, total - HeldMemory::total_max(),
                         HeldMemory::total_max(), context_.request.clock.steady_ns()};
  if (const StagedEdits* const staged = staged_in(context_)) {
    for (const auto& [key, projection] : staged->results)
      demand.staged_bytes += projection != nullptr ? projection->bytes() : 0;
  }
  return Catalog::make_room(demand) ? Status(Unit{}) : out_of_memory();
}

Status Session::stage(Catalog::Edit edit, bool is_drop) {
  if (context_.request.effects == nullptr) {
    return Error(ErrorCode::unsupported, "projections cannot be created or changed here")
        .with("remedy", "call the routine in a statement of its own, without IN TRANSACTIONS");
  }
  const StagedEdits* const earlier = staged_in(context_);
  const auto staged = std::make_shared<StagedEdits>(earlier != nullptr ? *earlier : StagedEdits());
  staged->catalog = scope_.catalog;
  BRAID_TRY(context_.budget.step(staged->edits.size()));
  const Projection::Pointer before = find(edit.key.second);
  BRAID_ASSIGN(const Projection::Pointer after, edit.change(before));
  const std::uint64_t before_bytes = before == nullptr ? 0 : before->bytes();
  if (after != nullptr && after->bytes() > before_bytes)
    BRAID_TRY(make_room(after->bytes() - before_bytes));
  staged->results[edit.key] = after;
  // The edits of a dropped projection need not be kept, and they would hold its memory.
  const auto first = std::ranges::find(staged->edits, edit.key, &Catalog::Edit::key);
  const bool was_never_published = is_drop && first != staged->edits.end() && first->is_creation;
  if (is_drop) std::erase_if(staged->edits, [&](const auto& each) { return each.key == edit.key; });
  if (!was_never_published) staged->edits.push_back(std::move(edit));
  context_.request.effects->staged = staged;
  return Unit{};
}

Status Session::check_new(const std::string& name) const {
  constexpr std::size_t kNameBytesMax = 1024;
  if (name.find_first_not_of(" \t\r\n") == std::string::npos || name.size() > kNameBytesMax)
    return datum::invalid_argument("the name of a projection must have from 1 to 1,024 bytes");
  return find(name) == nullptr ? Status(Unit{}) : name_taken(name);
}

Status Session::add(Projection projection) {
  BRAID_TRY(check_new(projection.name));
  BRAID_ASSIGN(projection.commit, scope_.commit());
  projection.created = projection.modified = context_.request.now;
  projection.rules = scope_.rules;
  projection.erased_at = scope_.erased_at;
  projection.lineage = scope_.lineage;
  projection.last_withheld = scope_.last_withheld;
  *projection.used_ns = context_.request.clock.steady_ns();
  const auto made = std::make_shared<const Projection>(std::move(projection));
  const auto create = [made](const Projection::Pointer& present) -> Result<Projection::Pointer> {
    if (present != nullptr && present->rules == made->rules) return name_taken(made->name);
    return made;
  };
  return stage({{scope_.owner, made->name}, create, /*is_creation=*/true}, /*is_drop=*/false);
}

Status Session::drop(const Catalog::Key& key) {
  const auto remove = [](const Projection::Pointer&) -> Result<Projection::Pointer> {
    return Projection::Pointer();
  };
  return stage({key, remove}, /*is_drop=*/true);
}

Status Session::edit(const Projection& projection, std::function<Status(Projection&)> change) {
  const auto apply = [name = projection.name, nodes = projection.nodes, database = scope_.database,
                      now = context_.request.now, run = std::move(change)](
                         const Projection::Pointer& present) -> Result<Projection::Pointer> {
    if (present == nullptr || present->nodes != nodes) return no_projection(name, database);
    Projection changed = *present;
    BRAID_TRY(run(changed));
    changed.modified = now;
    return std::make_shared<const Projection>(std::move(changed));
  };
  return stage({{scope_.owner, projection.name}, apply}, /*is_drop=*/false);
}

NodeIds& Session::ids_of(const Projection& projection) {
  return ids_.try_emplace(projection.nodes.get(), context_, projection.nodes).first->second;
}

Result<Element> Session::path_edge(Element source, Element target, double cost) {
  const std::tuple key(source, target, cost);
  if (const auto known = path_edges_.find(key); known != path_edges_.end()) return known->second;
  BRAID_ASSIGN(const Element edge, runtime::add_virtual_edge(context_.graph, source, target, cost));
  return path_edges_[key] = edge;
}

Result<Element> Session::node(const Datum& id) {
  std::optional<Element> agreed;
  for (auto& [nodes, ids] : ids_) {
    BRAID_ASSIGN(const Vertex vertex, ids.vertex_of(id));
    if (vertex == kNoVertex) continue;
    BRAID_ASSIGN(const Element found, ids.element(vertex));
    if (agreed && *agreed != found) return node_with_id(context_.graph, id);
    agreed = found;
  }
  return agreed ? Result<Element>(*agreed) : node_with_id(context_.graph, id);
}

}  // namespace braid::gds
