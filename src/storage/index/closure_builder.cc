// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <numeric>
#include <span>
#include <unordered_map>

#include "base/env/memory_limit.h"
#include "base/util/coding.h"
#include "base/util/error_reason.h"
#include "storage/index/closure.h"

namespace braid::index {
namespace {

using ClosureNumbers = std::vector<std::uint32_t>;
using ClosurePairs = std::vector<std::pair<std::uint32_t, std::uint32_t>>;

template <class T>
void sort_distinct(std::vector<T>& items) {
  std::sort(items.begin(), items.end());
  items.erase(std::unique(items.begin(), items.end()), items.end());
}

Status check_closure_size(std::size_t size) {
  if (size <= UINT32_MAX) return Unit{};
  return Error(ErrorCode::resource_limit, "the transitive closure is too large to store")
      .with("remedy", "remove @transitive from the edge type");
}

Status put_closure_numbers(base::ByteWriter& writer, const ClosureNumbers& numbers) {
  BRAID_TRY(check_closure_size(numbers.size()));
  writer.u32(static_cast<std::uint32_t>(numbers.size()));
  for (const std::uint32_t number : numbers) writer.u32(number);
  return Unit{};
}

/// Finds the components with Tarjan's algorithm, which completes a component after all that it
/// reaches, and labels each one as it is completed.
class ComponentLabeller {
 public:
  /// `edges` is sorted, and outlives this object.
  ComponentLabeller(std::size_t nodes, const ClosurePairs& edges)
      : edges_(edges), edge_ends_(nodes), order_(nodes, kUnset), component_of_(nodes, kUnset) {
    for (const auto& edge : edges) ++edge_ends_[edge.first];
    std::partial_sum(edge_ends_.begin(), edge_ends_.end(), edge_ends_.begin());
  }

  Status write(base::ByteWriter& writer, const std::function<Status()>& may_go_on) {
    std::vector<bool> is_target(order_.size());
    for (const auto& edge : edges_) is_target[edge.second] = true;
    // Starting at the roots gives every subtree one range.
    for (const bool takes_targets : {false, true}) {
      for (std::uint32_t node = 0; node < order_.size(); ++node) {
        if (order_[node] == kUnset && is_target[node] == takes_targets)
          BRAID_TRY(search(node, may_go_on));
      }
    }
    for (const ClosureNumbers* numbers : {&component_of_, &member_ends_, &members_, &range_ends_,
                                          &firsts_, &lasts_, &link_ends_, &links_}) {
      BRAID_TRY(put_closure_numbers(writer, *numbers));
    }
    return Unit{};
  }

 private:
  static constexpr std::uint32_t kUnset = UINT32_MAX;
  /// A label with more ranges and links is not copied into the labels of its predecessors.
  static constexpr std::size_t kCopiedEntriesMax = 16;
  struct Frame {
    std::uint32_t node = 0;
    std::uint32_t next_edge = 0;
    std::uint32_t lowest = 0;
  };

  static std::uint32_t begin_of(const ClosureNumbers& ends, std::uint32_t i) {
    return i == 0 ? 0 : ends[i - 1];
  }

  void enter(std::uint32_t node) {
    order_[node] = entered_++;
    open_.push_back(node);
    path_.push_back({node, begin_of(edge_ends_, node), order_[node]});
  }

  Status search(std::uint32_t start, const std::function<Status()>& may_go_on) {
    for (enter(start); !path_.empty();) {
      Frame& top = path_.back();
      if (top.next_edge < edge_ends_[top.node]) {
        const std::uint32_t next = edges_[top.next_edge++].second;
        if (order_[next] == kUnset) {
          enter(next);
        } else if (component_of_[next] == kUnset) {
          top.lowest = std::min(top.lowest, order_[next]);
        }
        continue;
      }
      BRAID_TRY(may_go_on());
      const Frame done = top;
      path_.pop_back();
      if (done.lowest == order_[done.node]) {
        complete(done.node);
      } else {
        path_.back().lowest = std::min(path_.back().lowest, done.lowest);
      }
    }
    return Unit{};
  }

  void complete(std::uint32_t root) {
    const auto component = static_cast<std::uint32_t>(member_ends_.size());
    for (; component_of_[root] == kUnset; open_.pop_back()) {
      component_of_[open_.back()] = component;
      members_.push_back(open_.back());
    }
    const std::span<std::uint32_t> members =
        std::span(members_).subspan(begin_of(member_ends_, component));
    std::sort(members.begin(), members.end());
    member_ends_.push_back(static_cast<std::uint32_t>(members_.size()));
    ClosureNumbers successors;
    for (const std::uint32_t node : members) {
      for (std::uint32_t i = begin_of(edge_ends_, node); i < edge_ends_[node]; ++i) {
        const std::uint32_t successor = component_of_[edges_[i].second];
        if (successor != component) successors.push_back(successor);
      }
    }
    sort_distinct(successors);
    label(component, successors);
  }

  void label(std::uint32_t component, const ClosureNumbers& successors) {
    ClosurePairs ranges{{component, component}};
    ClosureNumbers links;
    for (const std::uint32_t next : successors) {
      std::uint32_t range = begin_of(range_ends_, next);
      std::uint32_t link = begin_of(link_ends_, next);
      if (range_ends_[next] - range + link_ends_[next] - link > kCopiedEntriesMax) {
        links.push_back(next);
        continue;
      }
      for (; range < range_ends_[next]; ++range) ranges.emplace_back(firsts_[range], lasts_[range]);
      for (; link < link_ends_[next]; ++link) links.push_back(links_[link]);
    }
    merge_ranges(ranges);
    sort_distinct(links);
    if (ranges.size() + links.size() > kCopiedEntriesMax + successors.size()) {
      ranges.assign(1, {component, component});
      links = successors;
    }
    for (const auto& [first, last] : ranges) {
      firsts_.push_back(first);
      lasts_.push_back(last);
    }
    links_.insert(links_.end(), links.begin(), links.end());
    range_ends_.push_back(static_cast<std::uint32_t>(firsts_.size()));
    link_ends_.push_back(static_cast<std::uint32_t>(links_.size()));
  }

  static void merge_ranges(ClosurePairs& ranges) {
    std::sort(ranges.begin(), ranges.end());
    std::size_t last = 0;
    for (const auto& range : ranges) {
      if (range.first > ranges[last].second + 1) ranges[++last] = range;
      ranges[last].second = std::max(ranges[last].second, range.second);
    }
    ranges.resize(last + 1);
  }

  const ClosurePairs& edges_;
  ClosureNumbers edge_ends_;
  /// When the search entered each node.
  ClosureNumbers order_;
  std::uint32_t entered_ = 0;
  /// Nodes that were entered and have no component yet.
  ClosureNumbers open_;
  std::vector<Frame> path_;
  ClosureNumbers component_of_, member_ends_, members_, range_ends_, firsts_, lasts_, link_ends_,
      links_;
};

/// Writes the nodes in key order, and renumbers the edges to match.
Status put_closure_nodes(base::ByteWriter& writer,
                         const std::unordered_map<std::string, std::uint32_t>& numbers,
                         ClosurePairs& edges) {
  std::vector<std::pair<std::string_view, std::uint32_t>> sorted(numbers.begin(), numbers.end());
  std::sort(sorted.begin(), sorted.end());
  ClosureNumbers ranks(sorted.size());
  ClosureNumbers key_ends;
  std::string keys;
  for (const auto& [key, number] : sorted) {
    ranks[number] = static_cast<std::uint32_t>(key_ends.size());
    keys.append(key);
    key_ends.push_back(static_cast<std::uint32_t>(keys.size()));
  }
  BRAID_TRY(check_closure_size(keys.size()));
  std::string loops(sorted.size(), '\0');
  for (auto& edge : edges) {
    edge = {ranks[edge.first], ranks[edge.second]};
    if (edge.first == edge.second) loops[edge.first] = 1;
  }
  BRAID_TRY(put_closure_numbers(writer, key_ends));
  writer.bytes(keys);
  writer.raw(loops);
  return Unit{};
}

}  // namespace

Result<std::string> build_closure(const table::Image& image, const schema::EdgeType& edge,
                                  const std::function<Status()>& may_go_on,
                                  std::uint64_t edges_max) {
  std::unordered_map<std::string, std::uint32_t> numbers;
  const auto number_of = [&numbers](const Closure::Node& node) {
    const auto fresh = static_cast<std::uint32_t>(numbers.size());
    return numbers.try_emplace(Closure::key_of(node), fresh).first->second;
  };
  constexpr std::size_t kNodeBytes = 160;
  constexpr std::size_t kEdgeBytes = 24;
  env::BuildMemory memory("a transitive closure");
  ClosurePairs edges;
  for (const schema::EdgeType& part : image.schema().tables_of(edge)) {
    BRAID_TRY(image.uncached().scan(part.id, [&](const table::StoredRow& stored) -> Status {
      if (edges.size() == edges_max) {
        return Error(ErrorCode::resource_limit, "there are too many edges for a transitive closure")
            .with("edges_max", edges_max)
            .because(ErrorReason::kClosureTooLarge);
      }
      edges.emplace_back(number_of({part.from, stored.row.src}),
                         number_of({part.to, stored.row.dst}));
      BRAID_TRY(memory.resize((kNodeBytes * numbers.size()) + (kEdgeBytes * edges.size())));
      return may_go_on();
    }));
  }
  base::ByteWriter writer;
  BRAID_TRY(put_closure_nodes(writer, numbers, edges));
  const std::size_t nodes = std::exchange(numbers, {}).size();
  for (int direction = 0; direction < 2; ++direction) {
    BRAID_TRY(may_go_on());
    sort_distinct(edges);
    BRAID_TRY(ComponentLabeller(nodes, edges).write(writer, may_go_on));
    for (auto& [from, to] : edges) std::swap(from, to);
  }
  return std::move(writer).take();
}

}  // namespace braid::index
