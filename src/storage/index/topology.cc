// SPDX-License-Identifier: Apache-2.0
#include "storage/index/topology.h"

#include <algorithm>
#include <span>
#include <utility>

#include "storage/index/edge_selection.h"

namespace braid::index {

/// Collects the entries that a new topology gains and loses, and then applies them by node.
class Topology::Editor {
 public:
  Editor(Topology& topology, const table::MayGoOn& may_go_on)
      : topology_(topology), may_go_on_(may_go_on) {}

  void remove(const NumberedEdge& entry) { changes_.push_back({entry, -1}); }
  Status add(RowNumber edge) { return note(topology_.tables_, edge, 1); }
  Status replace(const Tables& before, RowNumber edge) {
    BRAID_TRY(note(before, edge, -1));
    return add(edge);
  }

  /// Treats the entries noted so far as candidates, and keeps those that the topology must gain or
  /// lose to be its selection of `whole`.
  Status reconcile(const Topology& whole) {
    std::ranges::sort(changes_, {}, &Change::entry);
    std::array<std::vector<RowNumber>, 2> buffers;
    Range all;
    Range own;
    NumberedEdge last;
    for (const Change& candidate : std::exchange(changes_, {})) {
      const NumberedEdge& entry = candidate.entry;
      if (entry == last) continue;
      if (entry.source != last.source || entry.target != last.target) {
        constexpr auto kOut = state::Direction::kOut;
        BRAID_ASSIGN(all, whole.read(kOut, entry.source, entry.target, buffers[0]));
        BRAID_ASSIGN(own, topology_.read(kOut, entry.source, entry.target, buffers[1]));
      }
      last = entry;
      const bool is_wanted = topology_.selection_->contains(entry) &&
                             std::ranges::binary_search(all.edges, entry.edge);
      if (is_wanted != std::ranges::binary_search(own.edges, entry.edge))
        changes_.push_back({entry, is_wanted ? 1 : -1});
      BRAID_TRY(step());
    }
    return Unit{};
  }

  /// Notes the edges of the nodes that are in only one of the two. Those of a new node are new.
  Status note_relabelled(const Topology& whole, state::Direction direction, const LabelledRows* now,
                         const LabelledRows* before) {
    if (now == nullptr) return Unit{};
    std::vector<RowNumber> buffer;
    for (const RowNumber node : now->differences(*before)) {
      if (node >= before->all().end()) break;
      BRAID_ASSIGN(const Range range, whole.read(direction, node, table::kNoRow, buffer));
      for (std::size_t i = 0; i < range.nodes.size(); ++i) {
        NumberedEdge entry{node, range.nodes[i], range.edges[i]};
        if (direction == state::Direction::kIn) std::swap(entry.source, entry.target);
        if (topology_.selection_->has_type(entry.edge)) changes_.push_back({entry});
        BRAID_TRY(step());
      }
    }
    return Unit{};
  }

  Status apply() {
    std::ranges::sort(changes_, {}, &Change::entry);
    std::size_t kept = 0;
    for (const Change& change : changes_) {
      if (kept > 0 && changes_[kept - 1].entry == change.entry) {
        --kept;  // its endpoints are the same as before
      } else {
        changes_[kept++] = change;
      }
    }
    changes_.resize(kept);
    BRAID_TRY(apply_to(topology_.edits_[0]));
    BRAID_TRY(note_loops_and_parallel());
    for (Change& change : changes_) std::swap(change.entry.source, change.entry.target);
    std::ranges::sort(changes_, {}, &Change::entry);
    return apply_to(topology_.edits_[1]);
  }

 private:
  struct Change {
    NumberedEdge entry;
    int growth = 0;
  };

  Status step() { return ++steps_ % table::kRowsBetweenAsking == 0 ? may_go_on_() : Unit{}; }

  Status note(const Tables& tables, RowNumber edge, int growth) {
    if (edge >= tables.edges->end() || !tables.edges->is_live(edge)) return Unit{};
    std::string_view source;
    std::string_view target;
    if (const table::RowImage* const row = tables.edges->delta(edge)) {
      source = row->src;
      target = row->dst;
    } else {
      const table::RowBlock& block = tables.edges->base()->block_of(edge);
      const table::FragmentPlace place{block.batch, edge - block.first};
      BRAID_ASSIGN(source, block.source->text(place, table::IdColumn::src, source_text_));
      BRAID_ASSIGN(target, block.source->text(place, table::IdColumn::dst, target_text_));
    }
    const NumberedEdge entry{tables.sources->find(source), tables.targets->find(target), edge};
    BRAID_TRY(tables.sources->base()->damage());
    BRAID_TRY(tables.targets->base()->damage());
    if (entry.source != table::kNoRow && entry.target != table::kNoRow)
      changes_.push_back({entry, growth});
    return step();
  }

  Status apply_to(Edits& edits) {
    for (auto at = changes_.begin(); at != changes_.end();) {
      const RowNumber node = at->entry.source;
      std::vector<Neighbor> toggled;
      std::int64_t growth = 0;
      for (; at != changes_.end() && at->entry.source == node; ++at) {
        toggled.push_back({at->entry.target, at->entry.edge});
        growth += at->growth;
      }
      const EdgeEdits* const earlier = edits[node].get();
      topology_.memory_bytes_ +=
          2 * sizeof(Neighbor) * toggled.size() + (earlier == nullptr ? 3 * sizeof(EdgeEdits) : 0);
      edits.set(node, std::make_shared<const EdgeEdits>(earlier, std::move(toggled), growth));
      BRAID_TRY(step());
    }
    return Unit{};
  }

  Status note_loops_and_parallel() {
    std::vector<RowNumber> buffer;
    for (const auto& [entry, growth] : changes_) {
      if (growth < 0) continue;
      if (entry.source == entry.target) topology_.added_loops_.set(entry.source, true);
      if (topology_.may_have_parallel_) continue;
      BRAID_ASSIGN(const Range between,
                   topology_.read(state::Direction::kOut, entry.source, entry.target, buffer));
      topology_.may_have_parallel_ = between.edges.size() > 1;
      BRAID_TRY(step());
    }
    return Unit{};
  }

  Topology& topology_;
  const table::MayGoOn& may_go_on_;
  std::vector<Change> changes_;
  std::size_t steps_ = 0;
  std::string source_text_;
  std::string target_text_;
};

Topology Topology::of_arrays(std::shared_ptr<const TopologyBase> base,
                             std::shared_ptr<const TopologyPatch> patch, const Tables& tables) {
  const auto flushed = [](const table::NumberedRows::Pointer& rows) {
    return std::make_shared<const table::NumberedRows>(rows->base());
  };
  Topology out(Token{});
  out.base_ = std::move(base);
  out.patch_ = std::move(patch);
  out.tables_ = {flushed(tables.edges), flushed(tables.sources), flushed(tables.targets)};
  out.edits_ = {Edits(std::size_t{2} * tables.sources->end()),
                Edits(std::size_t{2} * tables.targets->end())};
  out.may_have_parallel_ = out.stored().has_parallel();
  return out;
}

Result<Topology::Pointer> Topology::of(std::shared_ptr<const TopologyBase> base,
                                       const TopologyPatch& patch, const Tables& tables,
                                       const table::MayGoOn& may_go_on) {
  const env::CacheCharge charge((sizeof(NumberedEdge) * patch.stale.size()) +
                                (sizeof(RowNumber) * patch.missing.size()));
  const auto kept =
      std::make_shared<const std::pair<TopologyPatch, env::CacheCharge>>(patch, charge);
  auto topology =
      std::make_shared<Topology>(of_arrays(std::move(base), {kept, &kept->first}, tables));
  const Tables before = std::exchange(topology->tables_, tables);
  Editor editor(*topology, may_go_on);
  for (const NumberedEdge& entry : patch.stale) editor.remove(entry);
  for (const RowNumber edge : patch.missing) BRAID_TRY(editor.add(edge));
  for (const RowNumber edge : tables.edges->changed()) {
    if (!std::ranges::binary_search(patch.missing, edge)) BRAID_TRY(editor.replace(before, edge));
  }
  BRAID_TRY(editor.apply());
  return Pointer(std::move(topology));
}

// A node is removed only together with its edges, so the entries of unchanged edges stay right
// (I5).
Result<Topology::Pointer> Topology::after(const Pointer& earlier, const Tables& tables,
                                          const table::MayGoOn& may_go_on) {
  const Tables& before = earlier->tables_;
  if (tables == before) return earlier;
  if (!tables.sources->keeps_numbers_of(*before.sources) ||
      !tables.targets->keeps_numbers_of(*before.targets))
    return Pointer();
  auto topology = std::make_shared<Topology>(*earlier);
  topology->tables_ = tables;
  Editor editor(*topology, may_go_on);
  for (const RowNumber edge : tables.edges->changed_since(*before.edges))
    BRAID_TRY(editor.replace(before, edge));
  BRAID_TRY(editor.apply());
  return Pointer(std::move(topology));
}

Result<Topology::Pointer> Topology::selected(const EdgeSelection& selection,
                                             const Topology& similar,
                                             std::shared_ptr<const TopologyBase> arrays,
                                             const table::MayGoOn& may_go_on) const {
  Topology start = of_arrays(std::move(arrays), similar.patch_, tables_);
  start.selection_ = std::make_shared<const EdgeSelection>(selection.flushed());
  return reselect(start, *similar.patch_, selection, may_go_on);
}

Result<Topology::Pointer> Topology::selected_after(const Pointer& earlier,
                                                   const EdgeSelection& selection,
                                                   const table::MayGoOn& may_go_on) const {
  if (tables_ == earlier->tables_) return earlier;
  // The sources and targets of a schemaless graph are one table.
  if (!tables_.sources->keeps_numbers_of(*earlier->tables_.sources)) return Pointer();
  return reselect(*earlier, {}, selection, may_go_on);
}

Result<Topology::Pointer> Topology::reselect(const Topology& earlier, const TopologyPatch& patch,
                                             const EdgeSelection& selection,
                                             const table::MayGoOn& may_go_on) const {
  const EdgeSelection& before = *earlier.selection_;
  auto topology = std::make_shared<Topology>(earlier);
  topology->tables_ = tables_;
  topology->selection_ = std::make_shared<const EdgeSelection>(selection);
  Editor editor(*topology, may_go_on);
  // Stored arrays were selected by what the numbers meant then.
  for (const NumberedEdge& entry : patch.stale) editor.remove(entry);
  for (const RowNumber edge : patch.missing) {
    if (selection.has_type(edge)) BRAID_TRY(editor.add(edge));
  }
  for (const RowNumber edge : tables_.edges->changed_since(*earlier.tables_.edges)) {
    if (before.has_type(edge) || selection.has_type(edge))
      BRAID_TRY(editor.replace(earlier.tables_, edge));
  }
  using enum state::Direction;
  BRAID_TRY(editor.note_relabelled(*this, kOut, selection.sources.get(), before.sources.get()));
  BRAID_TRY(editor.note_relabelled(*this, kIn, selection.targets.get(), before.targets.get()));
  BRAID_TRY(editor.reconcile(*this));
  BRAID_TRY(editor.apply());
  return Pointer(std::move(topology));
}

Topology::Pointer Topology::restricted(table::NumberedRows::Pointer visible) const {
  auto topology = std::make_shared<Topology>(*this);
  if (visible->has_hidden_rows()) topology->visible_ = std::move(visible);
  return topology;
}

Result<std::uint32_t> Topology::degree(state::Direction direction, RowNumber node) const {
  BRAID_ASSIGN(const std::uint32_t flushed, stored().degree(direction, node));
  const EdgeEdits* const edited = edits(direction)[node].get();
  return static_cast<std::uint32_t>(flushed + (edited == nullptr ? 0 : edited->growth()));
}

Result<Topology::Range> Topology::read_changed(state::Direction direction, RowNumber node,
                                               RowNumber other,
                                               std::vector<RowNumber>& buffer) const {
  BRAID_ASSIGN(Range range, stored().read(direction, node, other, buffer));
  const EdgeEdits* const edited = edits(direction)[node].get();
  if (edited != nullptr && other == table::kNoRow) {
    range = edited->built_list() != nullptr ? *edited->built_list() : edited->list(range);
  } else if (edited != nullptr && edited->mentions(other)) {
    range = edited->apply(range, other, buffer);
  }
  const auto is_visible = [this](RowNumber edge) { return visible_->is_live(edge); };
  if (visible_ == nullptr || std::ranges::all_of(range.edges, is_visible)) return range;
  const std::size_t capacity = range.edges.size();
  std::vector<RowNumber> kept(2 * capacity);
  std::size_t size = 0;
  for (std::size_t i = 0; i < capacity; ++i) {
    if (!is_visible(range.edges[i])) continue;
    kept[size] = range.nodes[i];
    kept[capacity + size++] = range.edges[i];
  }
  buffer = std::move(kept);
  return Range{std::span(buffer).first(size), std::span(buffer).subspan(capacity, size)};
}

}  // namespace braid::index
