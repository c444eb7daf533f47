// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/list_expansion.h"

#include <algorithm>

namespace braid::runtime {
namespace {

/// The first element of a table, and an array of its rows.
using StoredEntries = std::pair<Element, const table::RowNumber*>;

/// Replaces each list number and position by the element there.
void read_stored_entries(std::span<const StoredEntries> arrays, std::span<Element> entries) {
  if (arrays.size() == 1) {
    const auto [first, rows] = arrays.front();
    for (Element& entry : entries) entry = first + rows[entry];
    return;
  }
  for (Element& entry : entries) {
    const auto [first, rows] = arrays[static_cast<std::size_t>(entry) >> 32U];
    entry = first + rows[row_number(entry)];
  }
}

bool is_edge_kept(const TableReader& edges, table::RowNumber row, const Changes& changes) {
  return edges.shared_rows()->is_live(row) &&
         (changes.empty() || !changes.is_deleted(edges.element_of(row)));
}

}  // namespace

std::span<const Element> ListExpansion::numbered(Slot slot, Type type) {
  const Column& column = *input_->column(slot);
  if (column.packed_type() != type || !column.nulls().empty()) return {};
  Element any_bits = 0;
  for (const Element element : column.bits()) any_bits |= element;
  if (!column.is_constant() && (any_bits & kLocalBit) == 0) return column.bits();
  std::vector<Element>& out = renumbered_.emplace_back(input_->size);
  for (std::size_t row = 0; row < out.size(); ++row) {
    const Element element = column.bits()[row * column.stride()];
    if (context_.graph.changes().is_new(element)) return {};
    const TableReader& table = context_.graph.table_of(element);
    // A table that is not numbered is in none of the lists.
    out[row] = table.has_aliases() ? table.first() + table.number_of(element) : element;
  }
  return out;
}

void ListExpansion::restore_aliases(std::vector<Element>& elements) {
  if (!has_aliases_) return;
  for (Element& each : elements) each = context_.graph.table_of(each).element_of(row_number(each));
}

bool ListExpansion::read_columns() {
  renumbered_.clear();
  excluded_nodes_.clear();
  excluded_edges_.clear();
  starts_ = numbered(expand_.pattern.from, Type::node);
  if (expand_.is_closing) ends_ = numbered(expand_.pattern.to, Type::node);
  if (starts_.empty() || (expand_.is_closing && ends_.empty())) return false;
  for (const Slot slot : expand_.other_than) {
    if (excluded_nodes_.emplace_back(numbered(slot, Type::node)).empty()) return false;
  }
  const auto starts_at_loop = [this](const AdjacencyList& list) {
    return list.topology->may_have_loops() &&
           std::any_of(starts_.begin(), starts_.end(), [&](Element node) {
             return list.topology->may_have_loop(row_number(node));
           });
  };
  if (expand_.distinct_from.empty()) return true;
  if (expand_.repeats_only_loops && std::none_of(lists_.begin(), lists_.end(), starts_at_loop))
    return true;
  for (const Slot slot : expand_.distinct_from) {
    if (excluded_edges_.emplace_back(numbered(slot, Type::edge)).empty()) return false;
  }
  return true;
}

Status ListExpansion::prepare_constraints() {
  usable_.clear();
  // Hidden edges must not decide which rows the following operators get.
  if (expand_.within.empty() || has_dropped_) return Unit{};
  std::size_t entries = 0;
  for (const AdjacencyList& list : lists_) {
    for (const Element node : starts_) entries += list.degree(node);
  }
  if (entries <= starts_.size()) return Unit{};  // checking each one later is as fast
  constraints_.reserve(expand_.within.size());
  for (std::size_t i = 0; i < expand_.within.size(); ++i) {
    const algebra::Expand::Neighbors& within = expand_.within[i];
    if (i == constraints_.size())
      constraints_.push_back({{context_.graph, within.tables, within.direction, within.types}});
    Constraint& constraint = constraints_[i];
    if (!constraint.set) {
      BRAID_TRY(constraint.reader.expect(input_->size, 0));
      AdjacencyLists lists = constraint.reader.lists();
      if (lists.empty()) continue;
      constraint.set.emplace(std::move(lists));
    }
    constraint.nodes = numbered(within.of, Type::node);
    if (!constraint.nodes.empty() && !constraint.reader.has_dropped() &&
        constraint.reader.lists_all_edges_of(input_->column(within.of)->bits()))
      usable_.push_back(&constraint);
  }
  return Unit{};
}

Result<bool> ListExpansion::start(const Batch& input) {
  if (lists_.empty()) {
    lists_ = reader_.lists();
    if (lists_.empty()) return false;
    for (const AdjacencyList& list : lists_) {
      has_aliases_ = has_aliases_ || context_.graph.table_of(list.far).has_aliases() ||
                     context_.graph.table_of(list.edges).has_aliases();
    }
  }
  // A few searches do not pay for building the edited list of a large node.
  constexpr std::size_t kFewPairs = 8;
  if (expand_.is_closing && input.size < std::min(kFewPairs, context_.batch_rows()) &&
      std::ranges::any_of(lists_, [](const AdjacencyList& list) { return list.edits != nullptr; }))
    return false;
  const bool may_repeat_pairs = lists_.size() > 1 || lists_.front().topology->may_have_parallel();
  if (expand_.pattern.traversal == algebra::Traversal::reachable && may_repeat_pairs &&
      !expand_.may_drop_duplicates)
    return false;
  input_ = &input;
  row_ = 0;
  entries_ = 0;
  has_dropped_ = reader_.has_dropped();
  if (has_dropped_ && context_.graph.context().is_profiled_with_rules) return false;
  if (!read_columns() || !reader_.lists_all_edges_of(input.column(expand_.pattern.from)->bits()))
    return false;
  BRAID_TRY(prepare_constraints());
  context_.counters().nodes_expanded += input.size;
  return true;
}

// The shortest list supplies the candidates, so a row costs no more than its smallest degree.
void ListExpansion::intersect(std::uint32_t row) {
  constexpr std::size_t kProbesPerSearch = 8;
  std::size_t degree = 0;
  for (const AdjacencyList& list : lists_) degree += list.degree(starts_[row]);
  if (degree == 0) return;
  for (Constraint*& each : usable_) {
    each->set->select(each->nodes[row]);
    if (each->set->degree() < usable_.front()->set->degree()) std::swap(each, usable_.front());
  }
  const NeighborSet& smallest = *usable_.front()->set;
  const bool is_own_longer = smallest.degree() * kProbesPerSearch < degree;
  if (is_own_longer) smallest.neighbors(candidates_);
  const std::size_t probes = is_own_longer ? candidates_.size() : degree;
  for (Constraint* each : usable_) each->set->expect(probes);
  context_.work += probes;
  const auto add = [&](std::uint32_t list, Element end, AdjacencyList::Range range) {
    for (const Constraint* other : std::span(usable_).subspan(1)) {
      if (other->set->count(end) == 0) return;
    }
    if (range.size > 0) runs_.push_back({row, list, range});
    entries_ += range.size;
  };
  for (std::uint32_t i = 0; i < lists_.size(); ++i) {
    const AdjacencyList& list = lists_[i];
    const AdjacencyList::Range range = list.range(starts_[row]);
    if (is_own_longer) {
      for (const Element end : candidates_) add(i, end, list.find(range, end));
      continue;
    }
    const table::RowNumber* const nodes = list.nodes_of(range);
    for (std::uint32_t at = range.begin; at < range.begin + range.size; ++at) {
      const Element end = list.far + nodes[at];
      if (smallest.count(end) != 0) add(i, end, {at, 1, range.edited});
    }
  }
}

void ListExpansion::find_runs() {
  for (AdjacencyList& list : lists_) list.load_nodes();
  run_ = 0;
  const auto rows = static_cast<std::uint32_t>(starts_.size());
  if (!usable_.empty()) {
    runs_.clear();
    const std::uint64_t until = context_.work + 1024 * context_.batch_rows();
    for (; row_ < rows && entries_ < 4 * context_.batch_rows() && context_.work < until; ++row_) {
      if (!input_->is_settled(row_)) intersect(row_);
    }
    return;
  }
  runs_.resize(std::max(runs_.size(), rows * lists_.size()));
  Run* run = runs_.data();
  std::size_t entries = 0;
  const bool is_closing = expand_.is_closing;
  const auto add = [&](std::uint32_t row, std::uint32_t number, const AdjacencyList& list) {
    AdjacencyList::Range range = list.range(starts_[row]);
    if (is_closing) range = list.find(range, ends_[row]);
    *run = {row, number, range};
    run += range.size != 0 ? 1 : 0;
    entries += range.size;
  };
  const AdjacencyList first = lists_.front();
  const std::size_t list_count = lists_.size();
  for (std::uint32_t row = 0; row < rows; ++row) {
    add(row, 0, first);
    for (std::uint32_t i = 1; i < list_count; ++i) add(row, i, lists_[i]);
  }
  entries_ = entries;
  row_ = rows;
}

void ListExpansion::read_entries(bool of_edges, std::vector<Element>& entries) const {
  std::vector<StoredEntries> arrays(lists_.size());
  std::ranges::transform(lists_, arrays.begin(), [of_edges](const AdjacencyList& list) {
    return of_edges ? StoredEntries(list.edges, list.edges_of({}))
                    : StoredEntries(list.far, list.nodes);
  });
  std::size_t done = 0;
  for (const auto& [run, at] : edited_) {
    read_stored_entries(arrays, std::span(entries).subspan(done, at - done));
    const AdjacencyList& list = lists_[run.list];
    const Element first = of_edges ? list.edges : list.far;
    const table::RowNumber* const rows =
        of_edges ? list.edges_of(run.range) : list.nodes_of(run.range);
    done = at;
    for (const table::RowNumber row : std::span(rows + run.range.begin, run.range.size))
      entries[done++] = first + row;
  }
  read_stored_entries(arrays, std::span(entries).subspan(done));
}

ListExpansion::Output ListExpansion::take_runs() {
  // Writing in blocks, past the end of a run, saves a mispredicted branch for each short run.
  constexpr std::uint32_t kBlock = 4;
  const std::size_t room = std::min(entries_, context_.batch_rows());
  Output out{Selection(room + kBlock), std::vector<Element>(room + kBlock), {}};
  edited_.clear();
  std::size_t made = 0;
  std::size_t left = entries_;
  Run* next = runs_.data() + run_;
  for (const bool may_settle = input_->settled != nullptr; left > 0 && made < room; ++next) {
    const Run run = *next;
    if (may_settle && input_->is_settled(run.row)) {
      left -= run.range.size;
      continue;
    }
    const auto count =
        static_cast<std::uint32_t>(std::min<std::size_t>(run.range.size, room - made));
    Element entry = Element{run.list} << 32U | run.range.begin;
    for (std::size_t at = made; at < made + count; at += kBlock, entry += kBlock) {
      for (std::uint32_t i = 0; i < kBlock; ++i) out.nodes[at + i] = entry + i;
      std::fill_n(&out.parents[at], kBlock, run.row);
    }
    if (run.range.edited != nullptr) [[unlikely]]
      edited_.push_back({{run.row, run.list, {run.range.begin, count, run.range.edited}}, made});
    made += count;
    left -= count;
    if (count == run.range.size) continue;
    next->range = {run.range.begin + count, run.range.size - count, run.range.edited};
    break;
  }
  run_ = static_cast<std::size_t>(next - runs_.data());
  entries_ = left;
  out.parents.resize(made);
  out.nodes.resize(made);
  if (needs_edges_ || has_dropped_ || !excluded_edges_.empty()) {
    out.edges = out.nodes;
    read_entries(true, out.edges);
  }
  read_entries(false, out.nodes);
  context_.counters().edges_followed += made;
  return out;
}

void ListExpansion::remove_excluded(Output& out) const {
  const bool has_edges = !out.edges.empty();
  const auto remove = [&](const auto& keeps) {
    std::size_t kept = 0;
    for (std::size_t i = 0, size = out.nodes.size(); i < size; ++i) {
      const bool is_kept = keeps(i);
      out.parents[kept] = out.parents[i];
      out.nodes[kept] = out.nodes[i];
      if (has_edges) out.edges[kept] = out.edges[i];
      kept += is_kept ? 1 : 0;
    }
    out.parents.resize(kept);
    out.nodes.resize(kept);
    if (has_edges) out.edges.resize(kept);
  };
  for (const auto excluded : excluded_nodes_)
    remove([&](std::size_t i) { return out.nodes[i] != excluded[out.parents[i]]; });
  for (const auto excluded : excluded_edges_)
    remove([&](std::size_t i) { return out.edges[i] != excluded[out.parents[i]]; });
  if (!has_dropped_) return;
  const std::size_t listed = out.nodes.size();
  remove([&](std::size_t i) {
    return is_edge_kept(context_.graph.table_of(out.edges[i]), row_number(out.edges[i]),
                        context_.graph.changes());
  });
  context_.counters().edges_followed -= listed - out.nodes.size();
}

Result<ListExpansion::Output> ListExpansion::next() {
  Output out;
  while (out.parents.empty() && (entries_ > 0 || row_ < starts_.size())) {
    BRAID_TRY(context_.budget.step(1024));
    if (entries_ == 0) find_runs();
    out = take_runs();
    remove_excluded(out);
  }
  restore_aliases(out.nodes);
  restore_aliases(out.edges);
  return out;
}

// Reads the lists of whichever end is cheaper for this batch: one that repeats, or has few edges.
Counts ListExpansion::count_between(std::span<const Element> ends) {
  const AdjacencyList& list = lists_.front();
  const bool is_backward = starts_.size() >= std::min<std::size_t>(32, context_.batch_rows()) &&
                           NeighborSet::cost_of_pairs(ends, list.mean_degree(true)) <
                               NeighborSet::cost_of_pairs(starts_, list.mean_degree(false));
  std::optional<NeighborSet>& set = is_backward ? backward_ : forward_;
  if (!set) set.emplace(reader_.lists(is_backward));
  Counts counts(starts_.size());
  set->count_pairs(is_backward ? ends : starts_, is_backward ? starts_ : ends, counts);
  return counts;
}

Result<Counts> ListExpansion::count_kept() {
  Counts counts(starts_.size());
  for (const AdjacencyList& list : lists_) {
    const TableReader& table = context_.graph.table_of(list.edges);
    for (std::size_t row = 0; row < starts_.size(); ++row) {
      const AdjacencyList::Range range = list.range(starts_[row]);
      if (range.size > 64) BRAID_TRY(context_.budget.step(range.size / 4));
      std::uint32_t kept = 0;
      for (const table::RowNumber edge : std::span(list.edges_of(range) + range.begin, range.size))
        kept += is_edge_kept(table, edge, context_.graph.changes()) ? 1 : 0;
      counts[row] += kept;
      context_.counters().edges_followed += kept;
    }
  }
  return counts;
}

Result<Counts> ListExpansion::counts() {
  if (has_dropped_ && !expand_.is_closing && excluded_nodes_.empty() && excluded_edges_.empty())
    return count_kept();
  if (expand_.is_closing && excluded_edges_.empty() && !has_dropped_) return count_between(ends_);
  Counts counts(starts_.size());
  if (expand_.is_closing || has_dropped_ || excluded_nodes_.size() + excluded_edges_.size() > 1) {
    while (true) {
      BRAID_ASSIGN(const Output out, next());
      if (out.parents.empty()) return counts;
      for (const std::uint32_t row : out.parents) ++counts[row];
    }
  }
  if (!excluded_nodes_.empty()) {
    counts = count_between(excluded_nodes_.front());
    for (std::int64_t& count : counts) count = -count;
  }
  const std::span<const Element> starts = starts_;
  std::uint64_t followed = 0;
  for (const AdjacencyList& each : lists_) {
    const AdjacencyList list = each;  // a copy, which the writes below cannot alias
    for (std::size_t row = 0; row < starts.size(); ++row) {
      const std::uint32_t size = list.degree(starts[row]);
      counts[row] += size;
      followed += size;
    }
    if (excluded_edges_.empty()) continue;
    for (std::size_t row = 0; row < starts.size(); ++row) {
      const Element excluded = excluded_edges_.front()[row];
      if (table_position(excluded) != table_position(list.edges)) continue;
      if (expand_.repeats_only_loops && !list.topology->may_have_loop(row_number(starts[row])))
        continue;
      const AdjacencyList::Range range = list.range(starts[row]);
      BRAID_TRY(context_.budget.step(range.size / 16));
      const table::RowNumber* const edges = list.edges_of(range);
      counts[row] -=
          std::count(edges + range.begin, edges + range.begin + range.size, row_number(excluded));
    }
  }
  context_.counters().edges_followed += followed;
  return counts;
}

}  // namespace braid::runtime
