// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/vector_graphs.h"

#include <algorithm>

#include "base/env/memory_limit.h"

namespace braid::projection {
namespace {

using search::GraphMember;
using search::GraphMembers;
using search::vector_count;

/// Inserting a vector costs about as much as copying this many nodes to a new graph.
constexpr std::size_t kCopiedNodesPerInsert = 32;

/// Unless one fragment has more.
std::size_t graph_vectors_max() {
  return env::bytes_for(env::MemoryShare::kWork) / 2 / search::kGraphBuildBytes;
}

/// Groups that are small enough to be built, and large enough to be worth it.
std::vector<GraphMembers> graph_groups(GraphMembers members) {
  std::ranges::stable_sort(members, {}, &GraphMember::size);
  std::vector<GraphMembers> groups(1);
  std::size_t size = 0;
  for (GraphMember& member : members) {
    if (size >= search::kGraphVectorsMin && size + member.size > graph_vectors_max()) {
      groups.emplace_back();
      size = 0;
    }
    size += member.size;
    groups.back().push_back(std::move(member));
  }
  if (size < search::kGraphVectorsMin) groups.pop_back();
  return groups;
}

}  // namespace

VectorGraphs::VectorGraphs(const Folder& folder, const search::Field& field,
                           const std::vector<Head>& heads)
    : folder_(folder),
      files_(folder.host().files, folder.host().directory),
      field_(field),
      heads_(heads) {
  for (const Head& head : heads) needed_.insert(head.begin(), head.end());
}

Status VectorGraphs::list_graphs() {
  BRAID_ASSIGN(const std::vector<std::string> names, files_.graph_names(field_));
  BRAID_ASSIGN(graphs_, files_.members_of(names));
  const auto is_needed = [this](const GraphMember& each) {
    return needed_.contains(each.fragment);
  };
  for (const GraphMembers& graph : graphs_) {
    if (std::ranges::all_of(graph, is_needed)) current_.push_back(graph);
  }
  return Unit{};
}

Result<search::VectorSegment::Pointer> VectorGraphs::vectors_of(const base::Digest& fragment) {
  search::VectorSegment::Pointer& known = segments_[fragment];
  if (known != nullptr) return known;
  auto read = files_.read_vectors(fragment, field_);
  if (read) known = *read;
  // A damaged file must not hold up the others. pending() reports it.
  return read || read.error().kind() == ErrorKind::kCorrupt ? known : read;
}

Result<search::VectorGraph::Pointer> VectorGraphs::open(const std::string& name) {
  return files_.read_graph(name, field_,
                           [this](const base::Digest& fragment) { return vectors_of(fragment); });
}

Result<VectorGraphs::Cover> VectorGraphs::cover_of(const Head& head) {
  Cover out;
  Head uncovered = head;
  while (const auto chosen = search::choose_graph(current_, head, uncovered)) {
    auto& [name, own] = out.graphs.emplace_back();
    name = search::graph_name(current_[*chosen], field_);
    for (const GraphMember& member : current_[*chosen]) {
      if (uncovered.erase(member.fragment) > 0) own.push_back(member);
    }
    // Later heads prefer it to an equally good one, which can then be deleted.
    const auto at = current_.begin() + static_cast<std::ptrdiff_t>(*chosen);
    std::rotate(current_.begin(), at, at + 1);
  }
  for (const base::Digest& fragment : uncovered) {
    BRAID_ASSIGN(const auto vectors, vectors_of(fragment));
    if (vectors == nullptr || vectors->rows.empty()) continue;
    out.rest[vectors->dimensions].push_back(
        {fragment, static_cast<std::uint32_t>(vectors->rows.size()), vectors});
  }
  return out;
}

// Moves the fragments of the graphs that are not much larger to `members`, the smallest first.
Status VectorGraphs::absorb(Cover& cover, GraphMembers& members) {
  for (auto graph = cover.graphs.rbegin(); graph != cover.graphs.rend(); ++graph) {
    GraphMembers& own = graph->second;
    const std::size_t size = vector_count(members);
    if (vector_count(own) > kCopiedNodesPerInsert * size ||
        vector_count(own) + size > graph_vectors_max())
      break;
    bool fits = true;
    for (GraphMember& member : own) {
      BRAID_ASSIGN(member.vectors, vectors_of(member.fragment));
      fits = fits && member.vectors != nullptr && member.vectors->rows.size() == member.size &&
             member.vectors->dimensions == members[0].vectors->dimensions;
    }
    if (fits) std::ranges::move(std::exchange(own, {}), std::back_inserter(members));
  }
  return Unit{};
}

Status VectorGraphs::build(const GraphMembers& members, const MayGoOn& may_go_on,
                           search::Tally& tally) {
  tally.begin(vector_count(members));
  const auto open_if_sound = [this](const GraphMembers& graph) {
    const auto opened = open(search::graph_name(graph, field_));
    return opened ? *opened : nullptr;
  };
  BRAID_ASSIGN(auto earlier,
               search::choose_earlier_graph(members, graphs_, open_if_sound, may_go_on));
  while (true) {
    BRAID_ASSIGN(std::string body, search::build_vector_graph(members, field_.metric, earlier.get(),
                                                              may_go_on, &tally));
    const GraphMembers built = search::VectorGraph::members_in(body);
    const std::string name = search::graph_name(built, field_);
    BRAID_TRY(folder_.put(name, search::graph_file(std::move(body), field_)));
    if (built.size() == members.size()) break;
    BRAID_ASSIGN(earlier, open(name));
  }
  graphs_.push_back(members);
  current_.insert(current_.begin(), members);
  kept_.insert(search::graph_name(members, field_));
  return Unit{};
}

Status VectorGraphs::measure_if_outdated(const std::string& name, const MayGoOn& may_go_on) {
  BRAID_ASSIGN(const search::VectorGraph::Trailer trailer, files_.trailer_of(name));
  if (trailer.is_for_mixtures) return Unit{};
  const auto graph = open(name);
  if (!graph || *graph == nullptr) return Unit{};  // pending() reports the damage
  BRAID_ASSIGN(std::string body, search::build_vector_graph((*graph)->members(), field_.metric,
                                                            graph->get(), may_go_on));
  return folder_.put(name, search::graph_file(std::move(body), field_));
}

Result<std::set<std::string>> VectorGraphs::advance(const MayGoOn& may_go_on,
                                                    search::Tally& tally) {
  BRAID_TRY(list_graphs());
  for (const Head& head : heads_) {
    BRAID_TRY(may_go_on());
    BRAID_ASSIGN(Cover cover, cover_of(head));
    for (const auto& [length, rest] : cover.rest) {
      for (GraphMembers& members : graph_groups(rest)) {
        BRAID_TRY(absorb(cover, members));
        BRAID_TRY(build(members, may_go_on, tally));
      }
    }
    for (const auto& [name, own] : cover.graphs) {
      if (!own.empty()) kept_.insert(name);
    }
  }
  for (const std::string& name : kept_) BRAID_TRY(measure_if_outdated(name, may_go_on));
  return kept_;
}

Result<std::set<base::Digest>> VectorGraphs::pending() {
  std::set<base::Digest> out;
  for (const base::Digest& fragment : needed_) {
    BRAID_ASSIGN(segments_[fragment], files_.read_vectors(fragment, field_));
    if (segments_[fragment] == nullptr) out.insert(fragment);
  }
  BRAID_ASSIGN(const std::vector<std::string> names, files_.graph_names(field_));
  for (const std::string& name : names) BRAID_TRY(open(name));
  BRAID_TRY(list_graphs());
  for (const Head& head : heads_) {
    BRAID_ASSIGN(const Cover cover, cover_of(head));
    for (const auto& [length, rest] : cover.rest) {
      for (const GraphMembers& members : graph_groups(rest)) {
        for (const GraphMember& member : members) out.insert(member.fragment);
      }
    }
  }
  return out;
}

}  // namespace braid::projection
