// SPDX-License-Identifier: Apache-2.0
#include "query/gds/partition.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <tuple>
#include <unordered_map>

#include <fmt/format.h>

#include "query/gds/distribution.h"

namespace braid::gds {

Result<PartitionOptions> PartitionOptions::read(Config& config, const Selection& selection,
                                                std::string noun, bool has_seeds) {
  // It leaves room for the ids of the groups without a seed.
  constexpr double kSeedMax = 0x1p62;
  PartitionOptions out;
  out.size_min_ =
      config.integer(noun == "component" ? "minComponentSize" : "minCommunitySize", 0, 0);
  out.noun_ = std::move(noun);
  if (has_seeds) out.seed_property_ = config.text("seedProperty");
  out.has_consecutive_ids_ = config.flag("consecutiveIds");
  if (out.has_consecutive_ids_ && out.seed_property_)
    config.refuse("consecutiveIds", "false if there is a `seedProperty`");
  BRAID_ASSIGN(const NodeColumn seeds, read_numbers(selection, out.seed_property_));
  for (Vertex vertex = 0; vertex < seeds.size(); ++vertex) {
    const double seed = seeds.real(vertex);
    if (!seeds.has(vertex)) {
      out.seeds_.push_back(kNoSeed);
    } else if (seed >= 0 && seed <= kSeedMax && std::trunc(seed) == seed) {
      out.seeds_.push_back(seeds.is_real() ? static_cast<std::int64_t>(seed)
                                           : seeds.integers(vertex).front());
    } else {
      return datum::invalid_argument(
          fmt::format("the seed of the node `{}` is {}; it must be an integer from 0 to 2^62",
                      selection.element_id(vertex), seed));
    }
  }
  return out;
}

std::vector<Vertex> PartitionOptions::seeded_groups() const {
  std::vector<Vertex> groups = algorithms::all_vertices(static_cast<Vertex>(seeds_.size()));
  std::unordered_map<std::int64_t, Vertex> first;
  for (Vertex& group : groups) {
    if (seeds_[group] != kNoSeed) group = first.try_emplace(seeds_[group], group).first->second;
  }
  return groups;
}

void PartitionOptions::name_the_rest(std::vector<std::int64_t>& ids) const {
  std::int64_t next = seeds_.empty() ? 0 : std::ranges::max(seeds_) + 1;
  for (std::int64_t& id : ids) {
    if (id == kNoSeed) id = next++;
  }
}

std::vector<std::int64_t> PartitionOptions::ids_of(std::span<const Vertex> groups, Vertex count,
                                                   bool by_lowest) const {
  std::map<std::pair<std::int64_t, Vertex>, std::int64_t> counts;
  for (Vertex vertex = 0; vertex < seeds_.size(); ++vertex) {
    if (seeds_[vertex] != kNoSeed) ++counts[{seeds_[vertex], groups[vertex]}];
  }
  std::vector<std::tuple<std::int64_t, std::int64_t, Vertex>> claims;
  for (const auto& [key, nodes] : counts)
    claims.emplace_back(by_lowest ? 0 : -nodes, key.first, key.second);
  std::ranges::sort(claims);
  std::vector<std::int64_t> ids(count, kNoSeed);
  std::set<std::int64_t> taken;
  for (const auto& [rank, seed, group] : claims) {
    if (ids[group] == kNoSeed && taken.insert(seed).second) ids[group] = seed;
  }
  name_the_rest(ids);
  return ids;
}

std::vector<std::int64_t> PartitionOptions::ids_of_labels(std::span<const Vertex> labels,
                                                          std::span<const Vertex> groups,
                                                          Vertex count) const {
  std::vector<std::int64_t> ids(count, kNoSeed);
  for (Vertex vertex = 0; vertex < seeds_.size(); ++vertex)
    ids[groups[vertex]] = seeds_[labels[vertex]];
  name_the_rest(ids);
  return ids;
}

Outcome PartitionOptions::outcome(std::span<const Vertex> groups, std::span<const std::int64_t> ids,
                                  Value::Object summary) const {
  std::vector<double> sizes(ids.size());
  for (const Vertex group : groups) ++sizes[group];
  const auto is_kept = [&](Vertex group) { return sizes[group] >= static_cast<double>(size_min_); };
  std::vector<std::int64_t> shown(ids.begin(), ids.end());
  std::int64_t next = 0;
  for (Vertex group = 0; has_consecutive_ids_ && group < shown.size(); ++group) {
    if (is_kept(group)) shown[group] = next++;
  }
  std::vector<std::int64_t> values(groups.size());
  for (Vertex vertex = 0; vertex < groups.size(); ++vertex) values[vertex] = shown[groups[vertex]];
  Outcome out{.values = NodeColumn(std::move(values))};
  for (Vertex vertex = 0; vertex < groups.size(); ++vertex) {
    if (!is_kept(groups[vertex])) out.values.remove(vertex);
  }
  append_field(summary, noun_ + "Count", std::int64_t{std::ssize(ids)});
  append_field(summary, noun_ + "Distribution",
               distribution_of(std::move(sizes), Summarized::sizes));
  out.summarize = [fields = std::move(summary)](const Outcome&) { return fields; };
  return out;
}

}  // namespace braid::gds
