// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <numeric>
#include <utility>

#include "base/util/references.h"
#include "storage/schema/transitive.h"
#include "txn/projection/reasoning.h"

namespace braid::projection {
namespace {

Result<ReasoningProjection::ClosurePointer> closure_named(const ReasoningProjection& projection,
                                                          const manifest::Branch& branch,
                                                          const table::Image& image,
                                                          const std::string& name) {
  const schema::EdgeType* const edge = image.schema().edge_type(name);
  if (edge == nullptr) {
    return Error(ErrorCode::bad_request, "the schema has no edge type with this name")
        .with("type", name);
  }
  if (!schema::is_transitive(*edge)) {
    return Error(ErrorCode::bad_request, "this edge type is not transitive")
        .with("type", name)
        .with("remedy", "add @transitive to it with \"<@schema apply>\""_refs);
  }
  auto stored = projection.stored(branch, image.schema(), *edge);
  if (!stored || *stored != nullptr) return stored;
  BRAID_ASSIGN(std::string built,
               index::build_closure(image, *edge, [] { return Status(Unit{}); }));
  const auto bytes = std::make_shared<const std::string>(std::move(built));
  return index::Closure::open(*bytes, bytes);
}

/// The nodes of any type that have this id; all nodes if there is no id.
std::vector<std::uint32_t> nodes_named(const index::Closure& closure, std::size_t types,
                                       const std::optional<std::string>& id) {
  std::vector<std::uint32_t> nodes(id ? 0 : closure.size());
  std::iota(nodes.begin(), nodes.end(), 0U);
  for (std::size_t type = 0; id && type < types; ++type) {
    if (const auto node = closure.find({type, *id})) nodes.push_back(*node);
  }
  return nodes;
}

}  // namespace

Status list_closure(const ReasoningProjection& projection, const manifest::Branch& branch,
                    const table::Image& image, const ClosureFilter& filter,
                    const ProjectionVisitor<ClosurePair>& visit) {
  BRAID_ASSIGN(const auto closure, closure_named(projection, branch, image, filter.edge_type));
  const auto& types = image.schema().node_types();
  const bool is_backward = filter.to && !filter.from;
  const auto direction = is_backward ? state::Direction::kIn : state::Direction::kOut;
  std::size_t work = 0;
  for (const std::uint32_t start :
       nodes_named(*closure, types.size(), is_backward ? filter.to : filter.from)) {
    std::vector<std::uint32_t> others;
    if (filter.from && filter.to) {
      others = nodes_named(*closure, types.size(), filter.to);
      std::erase_if(others, [&](std::uint32_t end) { return !closure->reaches(start, end, work); });
    } else {
      others = closure->reachable(start, direction, work);
      std::sort(others.begin(), others.end());
    }
    for (const std::uint32_t other : others) {
      const index::Closure::Node from = closure->node(is_backward ? other : start);
      const index::Closure::Node to = closure->node(is_backward ? start : other);
      const ClosurePair pair{types[from.type].name, std::string(from.id), types[to.type].name,
                             std::string(to.id)};
      BRAID_ASSIGN(const bool wants_more, visit(pair));
      if (!wants_more) return Unit{};
    }
  }
  return Unit{};
}

}  // namespace braid::projection
