// SPDX-License-Identifier: Apache-2.0
#include "storage/index/closure.h"

#include <algorithm>
#include <unordered_set>

#include "base/util/coding.h"

namespace braid::index {
namespace {

constexpr std::uint32_t kNodeTypeBytes = 4;

}  // namespace

bool Closure::Words::divides(std::size_t total, std::uint32_t length_min) const {
  for (std::uint32_t i = 0; i < size(); ++i) {
    if ((*this)[i] < std::uint64_t{begin_of(i)} + length_min) return false;
  }
  return begin_of(size()) == total;
}

bool Closure::Labels::is_valid(std::uint32_t nodes) const {
  const std::uint32_t components = member_ends.size();
  if (component_of.size() != nodes || members.size() != nodes || range_ends.size() != components ||
      link_ends.size() != components || firsts.size() != lasts.size() ||
      !member_ends.divides(nodes, 1) || !range_ends.divides(firsts.size(), 1) ||
      !link_ends.divides(links.size(), 0)) {
    return false;
  }
  for (std::uint32_t component = 0; component < components; ++component) {
    const std::uint32_t begin = member_ends.begin_of(component);
    for (std::uint32_t i = begin; i < member_ends[component]; ++i) {
      if (members[i] >= nodes || component_of[members[i]] != component) return false;
      if (i > begin && members[i] <= members[i - 1]) return false;
    }
    for (std::uint32_t i = range_ends.begin_of(component); i < range_ends[component]; ++i) {
      if (firsts[i] > lasts[i] || lasts[i] > component) return false;
    }
    for (std::uint32_t i = link_ends.begin_of(component); i < link_ends[component]; ++i) {
      if (links[i] >= component) return false;
    }
  }
  return true;
}

Result<std::shared_ptr<const Closure>> Closure::open(std::string_view bytes,
                                                     std::shared_ptr<const void> owner) {
  Closure closure;
  closure.owner_ = std::move(owner);
  base::ByteReader reader(bytes);
  const auto words = [&reader] { return Words{reader.raw(std::uint64_t{reader.u32()} * 4)}; };
  closure.key_ends_ = words();
  closure.keys_ = reader.bytes();
  closure.loops_ = reader.raw(closure.size());
  if (!closure.key_ends_.divides(closure.keys_.size(), kNodeTypeBytes)) reader.fail();
  for (std::uint32_t i = 1; i < closure.size() && !reader.failed(); ++i) {
    if (closure.key(i - 1) >= closure.key(i)) reader.fail();
  }
  for (Labels& labels : closure.labels_) {
    labels = {words(), words(), words(), words(), words(), words(), words(), words()};
    if (!labels.is_valid(closure.size())) reader.fail();
  }
  BRAID_TRY(reader.finish("transitive closure"));
  return std::make_shared<const Closure>(std::move(closure));
}

std::string Closure::key_of(const Node& node) {
  std::string bytes;
  base::put_big_endian(bytes, static_cast<std::uint32_t>(node.type));
  bytes.append(node.id);
  return bytes;
}

std::string_view Closure::key(std::uint32_t number) const {
  const std::uint32_t begin = key_ends_.begin_of(number);
  return keys_.substr(begin, key_ends_[number] - begin);
}

Closure::Node Closure::node(std::uint32_t number) const {
  const std::string_view bytes = key(number);
  return {base::big_endian_u32(bytes.substr(0, kNodeTypeBytes)), bytes.substr(kNodeTypeBytes)};
}

std::optional<std::uint32_t> Closure::find(const Node& wanted) const {
  const std::string bytes = key_of(wanted);
  for (std::uint32_t low = 0, high = size(); low < high;) {
    const std::uint32_t middle = low + (high - low) / 2;
    const int order = key(middle).compare(bytes);
    if (order == 0) return middle;
    if (order < 0) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return std::nullopt;
}

template <class Visit>
void Closure::Labels::walk(std::uint32_t start, std::uint32_t lowest, std::size_t& work,
                           const Visit& visit) const {
  std::vector<std::uint32_t> waiting;
  std::unordered_set<std::uint32_t> seen;
  for (std::uint32_t component = start;; waiting.pop_back()) {
    for (std::uint32_t i = range_ends.begin_of(component); i < range_ends[component]; ++i) {
      ++work;
      if (!visit(firsts[i], lasts[i])) return;
    }
    for (std::uint32_t i = link_ends.begin_of(component); i < link_ends[component]; ++i) {
      ++work;
      if (links[i] >= lowest && seen.insert(links[i]).second) waiting.push_back(links[i]);
    }
    if (waiting.empty()) return;
    component = waiting.back();
  }
}

bool Closure::is_on_cycle(std::uint32_t number) const {
  const Labels& labels = labels_.front();
  const std::uint32_t component = labels.component_of[number];
  return has_loop(number) ||
         labels.member_ends[component] - labels.member_ends.begin_of(component) > 1;
}

bool Closure::reaches(std::uint32_t from, std::uint32_t to, std::size_t& work) const {
  if (from == to) return is_on_cycle(from);
  const Labels& labels = labels_.front();
  const std::uint32_t target = labels.component_of[to];
  bool is_found = false;
  labels.walk(labels.component_of[from], target, work,
              [&](std::uint32_t first, std::uint32_t last) {
                is_found = first <= target && target <= last;
                return !is_found;
              });
  return is_found;
}

std::vector<std::uint32_t> Closure::reachable(std::uint32_t from, state::Direction direction,
                                              std::size_t& work) const {
  const Labels& labels = labels_[static_cast<std::size_t>(direction)];
  std::vector<std::pair<std::uint32_t, std::uint32_t>> spans;
  labels.walk(labels.component_of[from], 0, work, [&](std::uint32_t first, std::uint32_t last) {
    spans.emplace_back(labels.member_ends.begin_of(first), labels.member_ends[last]);
    return true;
  });
  std::sort(spans.begin(), spans.end());
  std::vector<std::uint32_t> nodes;
  std::uint32_t at = 0;
  for (const auto& [begin, end] : spans) {
    for (at = std::max(at, begin); at < end; ++at) {
      if (labels.members[at] != from || is_on_cycle(from)) nodes.push_back(labels.members[at]);
    }
  }
  work += nodes.size();
  return nodes;
}

}  // namespace braid::index
