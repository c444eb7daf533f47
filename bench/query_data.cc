// SPDX-License-Identifier: Apache-2.0
#include "query_data.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <memory>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/env/seeded_random.h"
#include "braid/braid.h"

namespace braid::bench {
namespace {

constexpr std::string_view kSchema = R"(
node Item {
  key: I64 @key
  size: I64
}
edge Link: Item -> Item
node Fact {
  key: I64 @key
  part: I32
  size: I64
}
)";

/// Lines of text that are made as they are read, so that nothing holds all of them.
struct Lines {
  using Line = std::function<void(std::back_insert_iterator<std::string>, std::size_t)>;

  std::size_t count;
  Line line;
  std::size_t next = 0;
  std::string made = {};
  std::size_t taken = 0;

  /// Empty at the end.
  std::string_view take(std::size_t size_max) {
    if (taken == made.size()) {
      constexpr std::size_t kBytes = std::size_t{1} << 20;
      made.clear();
      taken = 0;
      while (next < count && made.size() < kBytes) line(std::back_inserter(made), next++);
    }
    const std::string_view part = std::string_view(made).substr(taken, size_max);
    taken += part.size();
    return part;
  }
};

std::vector<std::uint32_t> sources_of(const QueryData& data) {
  std::vector<std::uint32_t> sources;
  sources.reserve(data.link_targets.size());
  for (std::uint32_t item = 0; item < data.item_sizes.size(); ++item) {
    sources.resize(data.link_offsets[item + 1], item);
  }
  return sources;
}

LoadSource source_of(std::string name, Lines lines) {
  const auto shared = std::make_shared<Lines>(std::move(lines));
  return {std::move(name), [shared](char* out, std::size_t size) -> Result<std::size_t> {
            const std::string_view part = shared->take(size);
            std::copy(part.begin(), part.end(), out);
            return part.size();
          }};
}

Status write_file(const std::string& path, std::string_view header, Lines lines) {
  std::ofstream file(path, std::ios::binary);
  file << header << '\n';
  for (std::string_view part = lines.take(SIZE_MAX); !part.empty(); part = lines.take(SIZE_MAX)) {
    file << part;
  }
  if (file.flush()) return Unit{};
  return Error(ErrorCode::no_space, "cannot write").with("path", path);
}

}  // namespace

QueryData::QueryData(const QuerySizes& sizes) {
  env::Xoshiro256 chance(1);
  constexpr std::uint64_t kSizes = 1'000'000;
  for (std::uint32_t i = 0; i < sizes.items; ++i) {
    item_sizes.push_back(static_cast<std::int64_t>(chance.below(kSizes)));
  }
  std::vector<std::uint64_t> pairs;
  for (std::uint32_t i = 0; i < sizes.links; ++i) {
    const std::uint64_t source = chance.below(sizes.items);
    const std::uint64_t target = chance.below(sizes.items);
    if (source != target) pairs.push_back(source << 32U | target);
  }
  std::sort(pairs.begin(), pairs.end());
  pairs.erase(std::unique(pairs.begin(), pairs.end()), pairs.end());
  link_offsets.resize(std::size_t{sizes.items} + 1);
  for (const std::uint64_t pair : pairs) {
    ++link_offsets[(pair >> 32U) + 1];
    link_targets.push_back(static_cast<std::uint32_t>(pair));
  }
  for (std::size_t i = 1; i < link_offsets.size(); ++i) link_offsets[i] += link_offsets[i - 1];
  for (std::uint32_t i = 0; i < sizes.facts; ++i) {
    fact_parts.push_back(static_cast<std::int32_t>(chance.below(kParts)));
    fact_sizes.push_back(static_cast<std::int64_t>(chance.below(kSizes)));
  }
}

Status make_graph(const QueryData& data, const std::string& path) {
  if (std::filesystem::exists(path)) return Unit{};
  const std::string unfinished = path + ".unfinished";
  std::filesystem::remove_all(unfinished);
  BRAID_ASSIGN(Graph graph, Graph::init(unfinished, kSchema));
  const std::vector<std::uint32_t> sources = sources_of(data);
  const Lines items = {data.item_sizes.size(), [&](auto out, std::size_t i) {
                         fmt::format_to(out,
                                        R"({{"type":"Item","data":{{"key":{},"size":{}}}}})"
                                        "\n",
                                        i, data.item_sizes[i]);
                       }};
  const Lines links = {data.link_targets.size(), [&](auto out, std::size_t i) {
                         fmt::format_to(out,
                                        R"({{"edge":"Link","from":"{}","to":"{}"}})"
                                        "\n",
                                        sources[i], data.link_targets[i]);
                       }};
  const Lines facts = {data.fact_sizes.size(), [&](auto out, std::size_t i) {
                         fmt::format_to(
                             out,
                             R"({{"type":"Fact","data":{{"key":{},"part":{},"size":{}}}}})"
                             "\n",
                             i, data.fact_parts[i], data.fact_sizes[i]);
                       }};
  BRAID_TRY(graph.load({source_of("items", items), source_of("links", links)}));
  BRAID_TRY(graph.load({source_of("facts", facts)}));
  BRAID_TRY(graph.optimize({.compact_all = true}));
  BRAID_TRY(graph.close());
  std::filesystem::rename(unfinished, path);
  return Unit{};
}

Status write_csv(const QueryData& data, const std::string& folder) {
  if (std::filesystem::exists(folder)) return Unit{};
  const std::string unfinished = folder + ".unfinished";
  std::filesystem::remove_all(unfinished);
  std::filesystem::create_directories(unfinished);
  const std::vector<std::uint32_t> sources = sources_of(data);
  BRAID_TRY(write_file(unfinished + "/items.csv", "key,size",
                       {data.item_sizes.size(), [&](auto out, std::size_t i) {
                          fmt::format_to(out, "{},{}\n", i, data.item_sizes[i]);
                        }}));
  BRAID_TRY(write_file(unfinished + "/links.csv", "from,to",
                       {data.link_targets.size(), [&](auto out, std::size_t i) {
                          fmt::format_to(out, "{},{}\n", sources[i], data.link_targets[i]);
                        }}));
  BRAID_TRY(write_file(unfinished + "/facts.csv", "key,part,size",
                       {data.fact_sizes.size(), [&](auto out, std::size_t i) {
                          fmt::format_to(out, "{},{},{}\n", i, data.fact_parts[i],
                                         data.fact_sizes[i]);
                        }}));
  std::filesystem::rename(unfinished, folder);
  return Unit{};
}

}  // namespace braid::bench
