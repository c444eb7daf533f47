// SPDX-License-Identifier: Apache-2.0
// Expand over a single edge.
#include <algorithm>

#include "runtime/stages/stage.h"

namespace braid::runtime {
namespace {

void add_offset(std::span<const table::RowNumber> rows, Element offset, Element* out) {
  for (const table::RowNumber row : rows) *out++ = offset + row;
}

class ExpandStage final : public RowExpander {
 public:
  ExpandStage(Context& context, const Operator& op)
      : RowExpander(context, op),
        expand_(details<algebra::Expand>()),
        is_by_pair_(expand_.pattern.traversal == algebra::Traversal::reachable),
        needs_nodes_(!expand_.is_closing && is_needed(expand_.pattern.to)),
        needs_edges_(!is_by_pair_ && is_needed(expand_.pattern.slot)),
        reader_(context.graph, expand_.tables, expand_.pattern.direction, expand_.pattern.types) {}

  Result<Batch> next() override {
    if (row_ >= input_.size) return Batch();
    if (expand_.count_into) return count();
    return direct_.topology != nullptr ? copy_ranges() : RowExpander::next();
  }

 private:
  Status prepare() override {
    nodes_.clear();
    edges_.clear();
    taken_ = 0;
    starts_ = input_.column(expand_.pattern.from).get();
    BRAID_TRY(reader_.expect(input_.size, op_.estimated_rows));
    direct_ = reader_.direct();
    const index::FragmentTopology* const topology = direct_.topology;
    if (topology == nullptr) return Unit{};
    checks_repeats_ =
        !expand_.distinct_from.empty() && (!expand_.repeats_only_loops || topology->has_loops());
    const auto holds = [](const Column& column, Type type) {
      return column.packed_type() == type && column.nulls().empty() && !column.is_constant();
    };
    bool is_simple = holds(*starts_, Type::node) && !expand_.is_closing &&
                     !(is_by_pair_ && topology->has_parallel());
    earlier_.clear();
    for (std::size_t i = 0; checks_repeats_ && i < expand_.distinct_from.size(); ++i) {
      const Column& column = *input_.column(expand_.distinct_from[i]);
      is_simple = is_simple && holds(column, Type::edge);
      earlier_.push_back(column.bits().data());
    }
    if (!is_simple) direct_ = {};
    return Unit{};
  }

  Status start(std::size_t row) override {
    hops_.clear();
    taken_ = 0;
    BRAID_ASSIGN(const Element node, node_at(*starts_, row));
    Element end = kNoElement;
    if (expand_.is_closing) {
      BRAID_ASSIGN(end, node_at(*input_.column(expand_.pattern.to), row));
    }
    if (node == kNoElement || (expand_.is_closing && end == kNoElement)) return Unit{};
    BRAID_TRY(reader_.append(node, end, hops_));
    if (is_by_pair_) {
      const auto by_node = [](const Hop& left, const Hop& right) { return left.node < right.node; };
      if (!std::is_sorted(hops_.begin(), hops_.end(), by_node)) {
        std::sort(hops_.begin(), hops_.end(), by_node);
      }
      const auto same_node = [](const Hop& left, const Hop& right) {
        return left.node == right.node;
      };
      hops_.erase(std::unique(hops_.begin(), hops_.end(), same_node), hops_.end());
    }
    if (hops_.empty()) return Unit{};
    edges_at(input_, expand_.distinct_from, row, used_);
    for (const Element edge : used_) {
      std::erase_if(hops_, [edge](const Hop& hop) { return hop.edge == edge; });
    }
    return Unit{};
  }

  Result<std::size_t> produce(std::size_t room) override {
    const std::size_t made = std::min(room, hops_.size() - taken_);
    for (const Hop& hop : std::span(hops_).subspan(taken_, made)) {
      if (needs_nodes_) nodes_.push_back(hop.node);
      if (needs_edges_) edges_.push_back(hop.edge);
    }
    taken_ += made;
    return made;
  }

  void attach(Batch& out) override {
    const algebra::EdgePattern& pattern = expand_.pattern;
    if (needs_nodes_) out.set(pattern.to, Column(Type::node, std::exchange(nodes_, {})));
    if (needs_edges_) out.set(pattern.slot, Column(Type::edge, std::exchange(edges_, {})));
    if (is_by_pair_ && is_needed(pattern.slot))
      out.set(pattern.slot, Column::constant(Datum::integer(1)));
  }

  bool may_repeat(Element start) const {
    return !expand_.repeats_only_loops || direct_.topology->has_loop(row_number(start));
  }

  bool is_repeated(table::RowNumber edge, std::size_t row) const {
    bool is_same = false;
    for (const Element* edges : earlier_) is_same = is_same || edges[row] == direct_.edges + edge;
    return is_same;
  }

  /// The fast path of next(), which reads the arrays of the topology.
  Batch copy_ranges() {
    const std::span<const Element> starts = starts_->bits();
    const std::size_t first = row_;
    std::size_t size = 0;
    for (std::size_t row = row_; row < starts.size() && size < context_.batch_rows() + taken_;
         ++row) {
      const auto nodes = direct_.range(starts[row]).nodes;
      __builtin_prefetch(nodes.data());
      size += nodes.size();
    }
    size = std::min(size - taken_, context_.batch_rows());
    const bool has_parents = needs_parents();
    Selection parents(has_parents ? size : 0);
    nodes_.resize(size);
    edges_.resize(needs_edges_ ? size : 0);
    std::size_t made = 0;
    for (; row_ < starts.size(); ++row_, taken_ = 0) {
      if (input_.is_settled(row_)) continue;
      const auto range = direct_.range(starts[row_]);
      const auto parent = static_cast<std::uint32_t>(row_);
      const auto copy = [&](std::size_t from, std::size_t count) {
        add_offset(range.nodes.subspan(from, count), direct_.far, nodes_.data() + made);
        if (needs_edges_)
          add_offset(range.edges.subspan(from, count), direct_.edges, edges_.data() + made);
        if (has_parents) std::fill_n(parents.data() + made, count, parent);
        made += count;
      };
      std::size_t at = taken_;
      if (!checks_repeats_ || !may_repeat(starts[row_])) {
        const std::size_t count = std::min(range.nodes.size() - at, size - made);
        copy(at, count);
        at += count;
      }
      for (; at < range.nodes.size() && made < size; ++at) {
        if (!is_repeated(range.edges[at], parent)) copy(at, 1);
      }
      taken_ = at;
      if (at < range.nodes.size()) break;
    }
    context_.counters().nodes_expanded += row_ - first;
    context_.counters().edges_followed += made;
    parents.resize(has_parents ? made : 0);
    nodes_.resize(made);
    edges_.resize(needs_edges_ ? made : 0);
    Batch out = has_parents ? extend(parents) : Batch{made};
    attach(out);
    return out;
  }

  /// Returns false only if no count is 0.
  bool count_ranges(std::span<std::int64_t> counts) {
    const EdgeReader::Direct direct = direct_;
    const std::span<const Element> starts = starts_->bits();
    const std::span<const std::uint32_t> offsets = direct.topology->offsets(direct.direction);
    const std::size_t nodes = offsets.empty() ? 0 : offsets.size() - 1;
    std::uint64_t total = 0;
    std::int64_t signs = 0;
    for (std::size_t row = 0; row < starts.size(); ++row) {
      const auto node = static_cast<std::size_t>(starts[row] - direct.near);
      const std::uint32_t size = node < nodes ? offsets[node + 1] - offsets[node] : 0;
      counts[row] = size;
      total += size;
      signs |= std::int64_t{size} - 1;
    }
    context_.counters().nodes_expanded += starts.size();
    context_.counters().edges_followed += total;
    for (const Element* earlier : earlier_) {
      for (std::size_t row = 0; row < starts.size(); ++row) {
        if (table_position(earlier[row]) != table_position(direct.edges)) continue;
        if (!may_repeat(starts[row])) continue;
        const auto edges = direct.range(starts[row]).edges;
        counts[row] -= std::count(edges.begin(), edges.end(), row_number(earlier[row]));
      }
    }
    return signs < 0 || !earlier_.empty();
  }

  Result<Batch> count() {
    std::vector<std::int64_t> counts(input_.size);
    const bool may_have_zeros = direct_.topology == nullptr || count_ranges(counts);
    for (std::size_t row = 0; direct_.topology == nullptr && row < input_.size; ++row) {
      if (input_.is_settled(row)) continue;
      BRAID_TRY(start(row));
      counts[row] = static_cast<std::int64_t>(hops_.size());
    }
    if (may_have_zeros && std::find(counts.begin(), counts.end(), 0) != counts.end()) {
      Selection matched = positions(0, counts.size());
      std::erase_if(matched, [&](std::uint32_t row) { return counts[row] == 0; });
      std::erase(counts, 0);
      input_ = extend(matched);
    }
    input_.set(*expand_.count_into, Column(Type::integer, std::move(counts)));
    return std::exchange(input_, {});
  }

  const algebra::Expand& expand_;
  /// Parallel edges give one row.
  const bool is_by_pair_;
  const bool needs_nodes_;
  const bool needs_edges_;
  EdgeReader reader_;
  const Column* starts_ = nullptr;
  /// How many edges of the current row have been returned.
  std::size_t taken_ = 0;
  std::vector<Element> nodes_;
  std::vector<Element> edges_;

  // The general path.
  std::vector<Hop> hops_;
  std::vector<Element> used_;

  // The fast path, which is taken if `direct_` has a topology.
  EdgeReader::Direct direct_;
  bool checks_repeats_ = false;
  std::vector<const Element*> earlier_;
};

}  // namespace

StagePointer make_expand(Context& context, const Operator& op) {
  const algebra::EdgePattern& pattern = algebra::as<algebra::Expand>(op)->pattern;
  const bool is_one_edge = pattern.traversal == algebra::Traversal::edge ||
                           (pattern.traversal == algebra::Traversal::reachable &&
                            pattern.hops_min == 1 && pattern.hops_max == 1);
  if (!is_one_edge) return make_path_search(context, op);
  return std::make_unique<ExpandStage>(context, op);
}

}  // namespace braid::runtime
