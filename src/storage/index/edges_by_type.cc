// SPDX-License-Identifier: Apache-2.0
#include "storage/index/edges_by_type.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/env/partial_file.h"
#include "base/util/hash.h"
#include "storage/index/row_shapes.h"
#include "storage/schema/schemaless.h"
#include "storage/table/schemaless_row.h"

namespace braid::index {
namespace {

constexpr std::size_t kStoredTypesMax = 256;
/// Limits the offsets of all types together, for each edge and node of the graph.
constexpr std::uint64_t kOffsetsPerRowMax = 8;
/// A table with more edge types or sets of labels has no stored types.
constexpr std::size_t kNameSetsMax = 16'384;

/// The labels or the edge type of each live row of the fragments.
struct RowNames {
  /// Positions in `sets`.
  env::LargeVector<std::uint32_t> of_rows;
  /// Empty if there are too many.
  std::vector<std::vector<std::string>> sets = {};
};

Result<RowNames> names_of_rows(const table::Image& image, TableId table, IndexStore& store,
                               const table::MayGoOn& may_go_on) {
  BRAID_ASSIGN(const auto rows, table::FragmentRows::of(image, table, may_go_on));
  BRAID_ASSIGN(RowShapes shapes, RowShapes::of({image, store, may_go_on}, *rows));
  RowNames out{std::move(shapes.of_rows)};
  env::LargeVector<std::uint32_t> of_shapes(shapes.count, UINT32_MAX);
  std::map<std::vector<std::string>, std::uint32_t> numbers;
  for (RowNumber row = 0; row < rows->end(); ++row) {
    std::uint32_t& number = of_shapes[out.of_rows[row]];
    if (number == UINT32_MAX && rows->is_live(row)) {
      BRAID_TRY(may_go_on());
      const table::RowBlock& block = rows->block_of(row);
      table::RowImage named;
      BRAID_ASSIGN(named.values.emplace_back(),
                   block.source->value({block.batch, row - block.first}, schema::kLabelsProperty));
      const auto [at, is_new] = numbers.try_emplace(table::labels_or_type(named),
                                                    static_cast<std::uint32_t>(numbers.size()));
      if (is_new) out.sets.push_back(at->first);
      if (out.sets.size() > kNameSetsMax) return RowNames();
      number = at->second;
    }
    out.of_rows[row] = number;
  }
  return out;
}

class TypeSplitter {
 public:
  TypeSplitter(const TopologyArrays& all, const RowNames& nodes, const RowNames& edges)
      : all_(all), nodes_(nodes), edges_(edges), parts_(edges.sets.size()) {}

  /// Appends the entries of the list of types, and their files.
  Status run(const TopologyKey& key, base::ByteWriter& list, std::string& files,
             const table::MayGoOn& may_go_on, const env::Crew& crew) {
    crew.run(2, [this](std::size_t side) { measure(side); });
    choose(kOffsetsPerRowMax * (key.edges + key.sources));
    BRAID_TRY(may_go_on());
    if (parts_.size() > 1) crew.run(2, [this](std::size_t side) { fill(side); });
    BRAID_TRY(may_go_on());
    crew.run(parts_.size() > 1 ? parts_.size() : 0, [&](std::size_t i) {
      Part& part = parts_[i];
      if (part.arrays) part.file = TopologyFile::encode(std::exchange(*part.arrays, {}), key);
    });
    std::size_t size = 0;
    for (const Part& part : parts_) size += part.file.size();
    files.reserve(size);
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      if (!parts_[i].arrays) continue;
      const EdgesByType::Type& type = parts_[i].type;
      list.bytes(edges_.sets[i].front());
      list.varint(type.edges);
      for (std::size_t side = 0; side < 2; ++side) {
        const NodeSpan& span = type.spans[side];
        for (const std::uint32_t number : {span.first, span.size, span.with_edges})
          list.u32(number);
        list.varint(type.labels[side].size());
        for (const std::string& label : type.labels[side]) list.bytes(label);
      }
      list.varint(parts_[i].file.size());
      files += std::exchange(parts_[i].file, {});
    }
    return Unit{};
  }

 private:
  struct Part {
    EdgesByType::Type type;
    /// Null unless it is stored.
    std::unique_ptr<TopologyArrays> arrays;
    std::string file;
  };

  /// Calls `visit(position of the part, node, neighbour, edge)` in the order of one side's arrays.
  template <class Visit>
  void for_each_edge(std::size_t side, const Visit& visit) {
    const auto* const arrays = &all_.arrays[side * kArraysPerSide];
    for (RowNumber node = 0; node + 1 < arrays[kOffsets].size(); ++node) {
      for (std::uint32_t at = arrays[kOffsets][node]; at < arrays[kOffsets][node + 1]; ++at) {
        const RowNumber edge = arrays[kEdges][at];
        visit(edges_.of_rows[edge], node, arrays[kNodes][at], edge);
      }
    }
  }

  // The two sides run at once. Each works on copies, so that they write to no common cache line.
  void measure(std::size_t side) {
    std::vector<EdgesByType::Type> types(parts_.size());
    for_each_edge(side, [&](std::size_t part, RowNumber node, RowNumber, RowNumber) {
      EdgesByType::Type& type = types[part];
      ++type.edges;
      NodeSpan& span = type.spans[side];
      const RowNumber last = span.first + span.size - 1;
      if (node == last) return;
      const std::vector<std::string>& labels = nodes_.sets[nodes_.of_rows[node]];
      if (span.with_edges++ == 0) {
        span.first = node;
        type.labels[side] = labels;
      } else if (nodes_.of_rows[node] != nodes_.of_rows[last]) {
        std::erase_if(type.labels[side], [&](const std::string& each) {
          return std::ranges::count(labels, each) == 0;
        });
      }
      span.size = node - span.first + 1;
    });
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      if (side == 0) parts_[i].type.edges = types[i].edges;
      parts_[i].type.spans[side] = types[i].spans[side];
      parts_[i].type.labels[side] = std::move(types[i].labels[side]);
    }
  }

  void choose(std::uint64_t offsets_left) {
    std::vector<Part*> largest;
    for (Part& part : parts_) largest.push_back(&part);
    std::ranges::stable_sort(largest, std::greater{}, [](Part* part) { return part->type.edges; });
    for (Part* const part : std::span(largest).first(std::min(largest.size(), kStoredTypesMax))) {
      const auto offsets = std::uint64_t{part->type.spans[0].size} + part->type.spans[1].size;
      if (offsets > offsets_left) continue;
      offsets_left -= offsets;
      part->arrays = std::make_unique<TopologyArrays>();
    }
  }

  void fill(std::size_t side) {
    struct Lists {
      std::array<env::LargeVector<std::uint32_t>, kArraysPerSide> arrays;
      RowNumber first = 0;
      TopologyFacts facts;
    };
    std::vector<Lists> all(parts_.size());
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      if (!parts_[i].arrays) continue;
      const EdgesByType::Type& type = parts_[i].type;
      all[i].first = type.spans[side].first;
      all[i].arrays[kOffsets].resize(std::size_t{type.spans[side].size} + 1);
      for (const TopologyArray each : {kNodes, kEdges}) all[i].arrays[each].reserve(type.edges);
    }
    for_each_edge(side, [&all](std::size_t part, RowNumber node, RowNumber other, RowNumber edge) {
      auto& [arrays, first, facts] = all[part];
      if (arrays[kOffsets].empty()) return;
      const bool is_first = arrays[kOffsets][node - first + 1]++ == 0;
      if (!is_first && arrays[kNodes].back() == other) {
        facts.has_parallel = true;
      } else if (node == other) {
        facts.loops.push_back(node);
      }
      arrays[kNodes].push_back(other);
      arrays[kEdges].push_back(edge);
    });
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      if (!parts_[i].arrays) continue;
      auto& offsets = all[i].arrays[kOffsets];
      std::partial_sum(offsets.begin(), offsets.end(), offsets.begin());
      std::ranges::move(all[i].arrays, &parts_[i].arrays->arrays[side * kArraysPerSide]);
      if (side == 0) parts_[i].arrays->facts = std::move(all[i].facts);  // both sides agree
    }
  }

  const TopologyArrays& all_;
  const RowNames& nodes_;
  const RowNames& edges_;
  std::vector<Part> parts_;
};

std::uint64_t type_list_checksum(std::string_view list, const TopologyKey& key) {
  return base::xxh3_128(list, key.identity.low).low;
}

}  // namespace

Result<std::string> EdgesByType::encode(const table::Image& image, const TopologyArrays& all,
                                        const TopologyKey& key, IndexStore& store,
                                        const table::MayGoOn& may_go_on, const env::Crew& crew) {
  const schema::Schema& schema = image.schema();
  BRAID_ASSIGN(const auto nodes, names_of_rows(image, schema.node_types()[0].id, store, may_go_on));
  BRAID_ASSIGN(const auto edges, names_of_rows(image, schema.edge_types()[0].id, store, may_go_on));
  base::ByteWriter list;
  std::string files;
  if (!nodes.sets.empty() && !edges.sets.empty())
    BRAID_TRY(TypeSplitter(all, nodes, edges).run(key, list, files, may_go_on, crew));
  base::ByteWriter head;
  head.bytes(list.view());
  head.u64(type_list_checksum(list.view(), key));
  files.insert(0, head.view());
  return files;
}

std::shared_ptr<const EdgesByType> EdgesByType::open(const columnar::arrow::Buffer& appendix,
                                                     const TopologyKey& key) {
  constexpr std::size_t kAroundListBytes = 24;
  const auto load = [&appendix](std::uint64_t list_bytes) {
    const std::size_t size =
        std::min<std::uint64_t>(list_bytes, appendix.size()) + kAroundListBytes;
    return env::load_range(appendix.partial(), appendix.bytes().substr(0, size)).ok();
  };
  if (!load(0) || !load(base::ByteReader(appendix.bytes()).varint())) return nullptr;
  base::ByteReader files(appendix.bytes());
  const std::string_view list = files.bytes();
  if (files.u64() != type_list_checksum(list, key)) return nullptr;
  auto out = std::make_shared<EdgesByType>();
  out->key_ = key;
  base::ByteReader in(list);
  while (in.remaining() > 0) {
    Type& type = out->types_[std::string(in.bytes())];
    type.edges = in.varint();
    for (std::size_t side = 0; side < 2; ++side) {
      const NodeSpan& span = type.spans[side] = {in.u32(), in.u32(), in.u32()};
      if (std::uint64_t{span.first} + span.size > key.sources) in.fail();
      for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
        type.labels[side].emplace_back(in.bytes());
    }
    const std::size_t offset = files.offset();
    type.file = appendix.part(offset, files.raw(in.varint()).size());
  }
  return in.failed() || files.failed() ? nullptr : out;
}

const EdgesByType::Type* EdgesByType::find(std::span<const std::string> names) const {
  const auto found = names.size() == 1 ? types_.find(names[0]) : types_.end();
  return found == types_.end() ? nullptr : &found->second;
}

std::shared_ptr<const FragmentTopology> EdgesByType::lists_of(const Type& type) const {
  if (!env::load_range(type.file.partial(), type.file.bytes())) return nullptr;
  auto file = TopologyFile::open({type.file.bytes(), type.file.owner()}, key_, &type.spans);
  if (!file || !file->has_directory() || !TopologyFile::is_intact(file->bytes())) return nullptr;
  return FragmentTopology::of(*std::move(file), type.spans);
}

}  // namespace braid::index
