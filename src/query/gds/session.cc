// SPDX-License-Identifier: Apache-2.0
#include "query/gds/session.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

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

Error no_projection(const std::string& name, const std::string& database) {
  return Error(ErrorCode::not_found,
               fmt::format("graph with name `{}` does not exist on database `{}`", name, database))
      .with("reason", "GdsCatalog")
      .with("projection", name)
      .with("remedy",
            "create it with gds.graph.project. A projection belongs to one actor and one branch, "
            "and ends with its process, an erasure or a change of row rules. With several "
            "servers, connect to the writer with bolt://");
}

}  // namespace

Result<Session*> Session::of(runtime::Context& context, ScopeFinder find_scope) {
  if (context.gds_state == nullptr) {
    BRAID_ASSIGN(Scope scope, find_scope(context));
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
  const Projection::Pointer found = staged != nullptr && staged->results.contains(key)
                                        ? staged->results.at(key)
                                        : scope_.catalog->find(key);
  const bool is_usable =
      found != nullptr && found->rules == scope_.rules && found->erased_at >= scope_.erased_at;
  return is_usable ? found : nullptr;
}

Result<Projection::Pointer> Session::get(const std::string& name) const {
  if (Projection::Pointer found = find(name)) return found;
  return no_projection(name, scope_.database);
}

Catalog::Entries Session::visible() const {
  Catalog::Entries all = scope_.catalog->of_actor(scope_.owner.actor);
  if (const StagedEdits* const staged = staged_in(context_)) {
    for (const auto& [key, projection] : staged->results) all[key] = projection;
  }
  std::erase_if(all, [this](const auto& entry) {
    return entry.second == nullptr || entry.second->rules != scope_.rules;
  });
  return all;
}

std::vector<Projection::Pointer> Session::list() const {
  std::vector<Projection::Pointer> own;
  for (const auto& [key, projection] : visible()) {
    if (key.first == scope_.owner) own.push_back(projection);
  }
  return own;
}

Error Session::out_of_memory() const {
  constexpr std::size_t kNamed = 5;
  std::vector<std::pair<std::uint64_t, std::string>> sizes;
  for (const auto& [key, projection] : visible()) {
    const char* const place = key.first == scope_.owner ? "" : " on another branch or commit";
    sizes.emplace_back(projection->bytes(),
                       fmt::format("'{}'{} ({} bytes)", key.second, place, projection->bytes()));
  }
  std::ranges::sort(sizes, std::greater{});
  std::vector<std::string> largest;
  for (const auto& [bytes, text] : std::span(sizes).first(std::min(kNamed, sizes.size())))
    largest.push_back(text);
  return Error(ErrorCode::resource_limit, "there is not enough memory for more projections")
      .with("resource", "projection_bytes")
      .with("limit", HeldMemory::total_max())
      .with("remedy", largest.empty()
                          ? "project less, or give the process more memory"
                          : fmt::format("drop some with gds.graph.drop; your largest are {}",
                                        fmt::join(largest, ", ")));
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
  const bool grows = after != nullptr && (before == nullptr || after->bytes() > before->bytes());
  if (grows && HeldMemory::total() > HeldMemory::total_max()) return out_of_memory();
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
  const auto made = std::make_shared<const Projection>(std::move(projection));
  const auto create = [made](const Projection::Pointer& present) -> Result<Projection::Pointer> {
    if (present != nullptr && present->rules == made->rules) return name_taken(made->name);
    return made;
  };
  return stage({{scope_.owner, made->name}, create, /*is_creation=*/true}, /*is_drop=*/false);
}

Status Session::drop(const std::string& name) {
  const auto remove = [](const Projection::Pointer&) -> Result<Projection::Pointer> {
    return Projection::Pointer();
  };
  return stage({{scope_.owner, name}, remove}, /*is_drop=*/true);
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
