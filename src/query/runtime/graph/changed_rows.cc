// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/changed_rows.h"

#include <algorithm>
#include <functional>

namespace braid::runtime {
namespace {

/// `hash_of` and `is_match` take an element and its draft.
template <class HashOf, class IsMatch>
Status probe_changes(GraphView& graph, const TableChanges& changed, TableChanges::Index& index,
                     std::uint64_t hash, const HashOf& hash_of, const IsMatch& is_match,
                     std::vector<Element>& out) {
  const auto update = [&](Element element, const Draft& draft) -> Status {
    if (draft.is_deleted) {
      index.chains.erase(draft.number);
      return Unit{};
    }
    BRAID_ASSIGN(const std::uint64_t current, Result<std::uint64_t>(hash_of(element, draft)));
    index.chains.set(draft.number, current);
    return Unit{};
  };
  datum::Budget& budget = graph.context().budget;
  BRAID_TRY(replay_changes(changed, index.log_size, budget, update));
  const std::size_t before = out.size();
  index.chains.for_each(hash, [&](HashChains::Item number) {
    const auto [element, draft] = changed.rows[number];
    if (is_match(element, *draft)) out.push_back(element);
  });
  std::sort(out.begin() + static_cast<std::ptrdiff_t>(before), out.end());
  return budget.step(out.size() - before);
}

}  // namespace

Status find_changed(GraphView& graph, std::size_t table, const std::vector<std::string>& properties,
                    std::span<const Datum> values, std::vector<Element>& out) {
  TableChanges* const changed = graph.changes().of_table(table);
  if (changed == nullptr) return Unit{};
  std::vector<Datum> current;
  const auto hash_of = [&](Element element, const Draft&) -> Result<std::uint64_t> {
    current.clear();
    for (const std::string& name : properties) {
      BRAID_ASSIGN(current.emplace_back(), graph.property(element, name));
    }
    return hash_values(current);
  };
  return probe_changes(
      graph, *changed, changed->by_properties[properties], hash_values(values), hash_of,
      [](Element, const Draft&) { return true; }, out);
}

Status find_changed_by_id(GraphView& graph, std::size_t table, std::string_view id,
                          std::vector<Element>& out) {
  TableChanges* const changed = graph.changes().of_table(table);
  if (changed == nullptr) return Unit{};
  const std::hash<std::string_view> hash;
  const auto id_of = [&](Element element, const Draft& draft) {
    return draft.is_new ? std::string_view(draft.id) : graph.table_at(table).id(element);
  };
  return probe_changes(
      graph, *changed, changed->by_id, hash(id),
      [&](Element element, const Draft& draft) { return hash(id_of(element, draft)); },
      [&](Element element, const Draft& draft) { return id_of(element, draft) == id; }, out);
}

Status find_created_edges(GraphView& graph, std::size_t table, Element source, Element target,
                          std::vector<Element>& out) {
  TableChanges* const changed = graph.changes().of_table(table);
  if (changed == nullptr || changed->created.empty()) return Unit{};
  using Ends = std::pair<Element, Element>;
  const Ends wanted(source, target);
  const auto ends_of = [&](const Draft& draft) {
    return Ends(source == kNoElement ? source : draft.source,
                target == kNoElement ? target : draft.target);
  };
  const auto hash = [](const Ends& ends) {
    return static_cast<std::uint64_t>(ends.first) * 0xC2B2AE3D27D4EB4FU +
           static_cast<std::uint64_t>(ends.second);
  };
  const std::size_t known = target == kNoElement ? 0 : source == kNoElement ? 1 : 2;
  return probe_changes(
      graph, *changed, changed->by_ends[known], hash(wanted),
      [&](Element, const Draft& draft) { return hash(ends_of(draft)); },
      [&](Element, const Draft& draft) { return ends_of(draft) == wanted; }, out);
}

}  // namespace braid::runtime
