// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/multi_graph/resolver.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/util/references.h"
#include "engine/statements/multi_graph/slot.h"

namespace braid::engine {
namespace {

/// Visits every member, so that one that is unavailable does not delay the others. False takes
/// precedence over an error if `stops_at_false`.
Result<bool> all_members(std::size_t count, bool stops_at_false,
                         const std::function<Result<bool>(std::size_t)>& visit) {
  Result<bool> all = true;
  for (std::size_t i = 0; i < count; ++i) {
    Result<bool> one = visit(i);
    if (one && *one) continue;
    if (one && stops_at_false) return false;
    if (all) all = std::move(one);
  }
  return all;
}

}  // namespace

class Resolver::LazyImages {
 public:
  LazyImages(const Site& coordinator, const multi_graph::Entry& parent)
      : coordinator_(coordinator), parent_(parent) {}

  Result<const multi_graph::Images*> of(std::size_t member) {
    if (images_.empty()) {
      BRAID_ASSIGN(images_, coordinator_.images(parent_));
    }
    return &std::as_const(images_)[member];
  }

 private:
  const Site& coordinator_;
  const multi_graph::Entry& parent_;
  std::vector<multi_graph::Images> images_;
};

Status Resolver::claim(std::vector<GraphCore*> graphs, std::uint32_t wait_ms) {
  std::ranges::sort(graphs, {}, [](const GraphCore* one) { return one->graph().to_string(); });
  for (GraphCore* const graph : graphs) {
    const auto [claimed, is_new] = sites_.try_emplace(graph->graph().to_string(), *graph);
    if (!is_new) {
      return Error(ErrorCode::bad_request, "two participants are the same graph, or copies of one")
          .with("remedy", "name each graph once; make separate graphs with \"<@init>\""_refs);
    }
    BRAID_TRY(claimed->second.wait_for_turn(wait_ms));
  }
  return Unit{};
}

Result<Resolver::Part> Resolver::part_of(const multi_graph::Entry& known,
                                         std::size_t member) const {
  const auto found = sites_.find(known.members[member].graph_id);
  if (found == sites_.end()) {
    return Error(ErrorCode::unavailable, "recovery needs a graph that is not open for writing here")
        .with("graph", known.members[member].name)
        .with("remedy",
              "give all graphs to \"<@transaction recover>\"; if one is lost, see \"<@transaction "
              "settle>\""_refs);
  }
  Part part;
  part.site = &found->second;
  BRAID_ASSIGN(part.entry, part.site->open_entry(known.id));
  part.is_held = part.entry.has_value();
  if (part.is_held) return part;
  BRAID_ASSIGN(part.entry, part.site->entry(multi_graph::ended_key(known.id)));
  if (!part.entry) BRAID_TRY(part.site->probe());
  return part;
}

Result<bool> Resolver::apply(multi_graph::Entry& parent, std::size_t member,
                             LazyImages& images) const {
  Result<Part> found = part_of(parent, member);
  if (!found) return found.error();
  Part& part = *found;
  if (part.is_held && part.entry && part.entry->phase == multi_graph::Phase::kPrepared) {
    BRAID_ASSIGN(const multi_graph::Images* const own, images.of(member));
    const Status applied =
        part.site->step("apply", *part.entry, {own->after, own->counts, own->marks});
    if (!applied) {
      const ErrorKind kind = applied.error().kind();
      if (kind == ErrorKind::kInvalid || kind == ErrorKind::kConflict) return false;
      return applied.error().with("graph", parent.members[member].name);
    }
    BRAID_ASSIGN(part, part_of(parent, member));
  }
  if (!part.is_applied()) return false;
  parent.members[member].receipt = part.entry->members[part.entry->self].receipt;
  return true;
}

Result<bool> Resolver::undo(const multi_graph::Entry& parent, std::size_t member,
                            LazyImages& images) const {
  const Result<Part> found = part_of(parent, member);
  if (!found) return found.error();
  const Part& part = *found;
  if (!part.is_held) return !part.is_applied();
  if (part.is_applied()) {
    BRAID_ASSIGN(const multi_graph::Images* const own, images.of(member));
    table::RowCounts counts = own->counts;
    std::swap(counts.nodes_inserted, counts.nodes_deleted);
    std::swap(counts.edges_inserted, counts.edges_deleted);
    BRAID_TRY(part.site->step("undo", *part.entry, {own->before, counts}));
  } else if (part.entry->phase == multi_graph::Phase::kPrepared) {
    BRAID_TRY(part.site->step("undo", *part.entry));  // refuses a late `apply`
  }
  return true;
}

Result<multi_graph::Entry> Resolver::end(const multi_graph::Entry& known, bool rolls_back) const {
  using enum multi_graph::State;
  BRAID_ASSIGN(const Part coordinator, part_of(known, 0));
  multi_graph::Entry parent = coordinator.entry.value_or(known);
  if (!coordinator.entry || parent.state == kPreparing) {
    parent.state = kRolledBack;
    parent.phase = multi_graph::Phase::kPrepared;
  }
  if (!coordinator.is_held) return parent;
  LazyImages images(*coordinator.site, parent);
  const std::size_t count = parent.members.size();
  if (parent.state == kCommitting && !rolls_back) {
    const auto forward = [&](std::size_t i) { return apply(parent, i, images); };
    BRAID_ASSIGN(const bool is_applied, all_members(count, true, forward));
    if (is_applied) parent.state = kCommitted;
  }
  if (parent.state == kCommitting) {
    BRAID_TRY(images.of(0));  // the marker must not choose a direction that is closed
    BRAID_TRY(coordinator.site->step("compensate", parent));
    parent.state = kCompensating;
  }
  if (parent.state == kCompensating) {
    const auto back = [&](std::size_t i) { return undo(parent, i, images); };
    BRAID_ASSIGN(const bool is_undone, all_members(count, false, back));
    parent.state = is_undone ? kRolledBack : kSettled;
    parent.phase = multi_graph::Phase::kUndone;
  }
  BRAID_TRY(coordinator.site->step("release", parent));
  return parent;
}

Status Resolver::release(const multi_graph::Entry& ended) const {
  const auto release_one = [&](std::size_t i) -> Result<bool> {
    const auto found = sites_.find(ended.members[i].graph_id);
    if (found == sites_.end()) return true;
    const Site& member = found->second;
    if (i == 0) BRAID_TRY(member.remove_key(ended.id));
    BRAID_ASSIGN(auto open, member.open_entry(ended.id));
    if (!open) return true;
    if (open->is_applied() != ended.is_applied()) {
      return Error(ErrorCode::precondition_failed,
                   "the transaction has ended differently on its coordinator; a graph was settled "
                   "or restored from a backup")
          .with("graph", ended.members[i].name)
          .with("remedy", "run \"<@transaction settle>\" on this graph, and correct its rows"_refs);
    }
    open->state = ended.state;
    BRAID_TRY(member.step("release", *open));
    return true;
  };
  BRAID_TRY(all_members(ended.members.size(), false, release_one));
  return Unit{};
}

Result<std::optional<multi_graph::Entry>> Resolver::recover(const Site& graph,
                                                            bool rolls_back) const {
  std::atomic<bool>& is_needed = graph.core().slot<MultiGraphSlot>().needs_recovery;
  if (!is_needed) return std::optional<multi_graph::Entry>();
  BRAID_ASSIGN(auto found, graph.entry(multi_graph::kOpenKey));
  if (found) {
    Result<multi_graph::Entry> ended = end(*found, rolls_back);
    const Status released = ended ? release(*ended) : Status(ended.error());
    if (!released) return released.error().with("transaction", found->id);
    found = *std::move(ended);
  }
  BRAID_TRY(graph.remove_leftover_keys());
  is_needed = false;
  return found;
}

}  // namespace braid::engine
