// SPDX-License-Identifier: Apache-2.0
#include "storage/table/hidden_references.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/schema/bindings.h"
#include "storage/table/node_finder.h"
#include "storage/table/plan_binder.h"
#include "storage/table/row_hash.h"
#include "storage/table/row_numbers.h"

namespace braid::table {
namespace {

/// The rows of a change set over those of an image.
class ChangedImage final : public FinalRows {
 public:
  ChangedImage(const Image& image, const ChangeSet& changes) : image_(image) {
    for (const auto& [table, rows] : changes.tables) {
      for (const RowChange& change : rows) {
        changed_.emplace(std::pair(table, std::string_view(change.row.id)), &change);
        if (change.kind == ChangeKind::remove || change.row.src.empty()) continue;
        edges_.emplace(End{table, state::Direction::kOut, change.row.src}, &change.row);
        edges_.emplace(End{table, state::Direction::kIn, change.row.dst}, &change.row);
      }
    }
  }

  bool changes(TableId table, std::string_view id) const { return changed_.contains({table, id}); }

  Result<std::optional<RowImage>> row(TableId table, const std::string& id) override {
    if (const auto found = changed_.find({table, id}); found != changed_.end()) {
      const RowChange& change = *found->second;
      return change.kind == ChangeKind::remove ? std::nullopt : std::optional(change.row);
    }
    BRAID_ASSIGN(auto stored, image_.row(table, id));
    return stored ? std::optional(std::move(stored->row)) : std::nullopt;
  }

  Result<std::vector<RowImage>> edges(TableId table, const std::string& node,
                                      state::Direction direction) override {
    std::vector<RowImage> found;
    for (auto [at, end] = edges_.equal_range({table, direction, node}); at != end; ++at)
      found.push_back(*at->second);
    BRAID_TRY(image_.edges(table, node, direction, [&](const AdjacentEdge& edge) -> Status {
      if (changes(table, edge.id)) return Unit{};
      BRAID_ASSIGN(StoredRow stored, image_.read(table, edge.pointer));
      found.push_back(std::move(stored.row));
      return Unit{};
    }));
    return found;
  }

 private:
  using End = std::tuple<TableId, state::Direction, std::string_view>;

  const Image& image_;
  std::map<std::pair<TableId, std::string_view>, const RowChange*> changed_;
  std::multimap<End, const RowImage*> edges_;
};

Status add_changed_nodes(const Image& whole, const ChangeSet& changes, const base::Poll& poll,
                         PlanBinder& binder) {
  for (const auto& [table, rows] : changes.tables) {
    const schema::NodeType* const type = whole.schema().node_type(table);
    for (const RowChange& change : rows) {
      if (type == nullptr || change.kind == ChangeKind::remove) continue;
      BRAID_TRY(poll());
      BRAID_ASSIGN(const auto stored, whole.row(table, change.row.id));
      binder.add_node(*type, stored ? &stored->row : nullptr, change.row);
    }
  }
  return Unit{};
}

using EdgesByTable = std::map<TableId, std::vector<RowImage>>;

void insert_edges(const schema::Schema& schema, std::uint64_t salt, EdgesByTable edges,
                  ChangeSet& changes) {
  RowHash hash(salt);
  for (auto& [table, added] : edges) {
    auto at = std::ranges::lower_bound(changes.tables, table, {}, &TableChanges::table);
    if (at == changes.tables.end() || at->table != table)
      at = changes.tables.insert(at, {table, {}});
    for (RowImage& edge : added) {
      hash.replace(*schema.edge_type(table), true, nullptr, &edge);
      at->rows.push_back({ChangeKind::insert, {}, std::move(edge)});
    }
    std::ranges::sort(at->rows, {},
                      [](const RowChange& change) -> std::string_view { return change.row.id; });
  }
  columnar::ContentHash sums;
  for (const auto& parts : {std::exchange(changes.hash_parts, {}), hash.parts()}) {
    for (const HashPart& part : parts) sums.add({part.table, part.property}, part.delta);
  }
  for (const auto& [part, sum] : sums.parts())
    changes.hash_parts.push_back({part.table, part.property, sum});
}

bool may_hide_bound_nodes(const Image& image) {
  return image.is_restricted() &&
         std::ranges::any_of(image.schema().bindings().kinds(), [&](const auto& entry) {
           return image.may_hide(entry.second.type->id);
         });
}

Status bind_hidden_nodes(const Image& image, std::uint64_t hash_salt, const base::Poll& poll,
                         BuiltChanges& built) {
  const Image& whole = image.whole();
  ChangedImage rows(whole, built.changes);
  NodeFinder finder(whole, {.seed = hash_salt, .poll = poll});
  PlanBinder binder(whole.schema().bindings(), rows, {&finder});
  BRAID_TRY(add_changed_nodes(whole, built.changes, poll, binder));
  BRAID_ASSIGN(const auto repeated, binder.repeated_keys());
  if (!repeated.empty()) return repeated_key(*repeated.front().kind, repeated.front().key);
  BRAID_ASSIGN(std::vector<PlanBinder::EdgeChange> wanted, binder.edge_changes());
  finder.add_reads(built.footprint);
  EdgesByTable added;
  for (PlanBinder::EdgeChange& change : wanted) {
    const TableId table = change.reference->table->id;
    BRAID_ASSIGN(const auto stored, whole.find(table, change.id));
    BRAID_ASSIGN(const bool is_hidden, image.hides(table, change.id));
    if (is_hidden) {
      return Error(ErrorCode::denied, "this load would change an edge that you may not see")
          .with("remedy", "load these rows as an actor without row rules");
    }
    if (stored || !change.edge || rows.changes(table, change.id)) continue;
    added[table].push_back(*std::move(change.edge));
    built.footprint.tables.insert(
        built.footprint.tables.end(),
        {table, change.reference->owner->type->id, change.reference->target->type->id});
  }
  if (added.empty()) return Unit{};
  std::ranges::sort(built.footprint.tables);
  const auto repeats = std::ranges::unique(built.footprint.tables);
  built.footprint.tables.erase(repeats.begin(), repeats.end());
  built.terms = {};
  insert_edges(whole.schema(), hash_salt, std::move(added), built.changes);
  return Unit{};
}

}  // namespace

Status check_pieces_bind(const Image& image, const std::set<const schema::RecordType*>& loaded) {
  const auto meets_hidden = [&](const schema::NodeKind& own, const schema::NodeKind& other) {
    return loaded.contains(own.type) && image.may_hide(other.type->id);
  };
  const auto is_concerned = [&](const schema::Reference& each) {
    return meets_hidden(*each.owner, *each.target) || meets_hidden(*each.target, *each.owner);
  };
  if (!image.is_restricted() ||
      std::ranges::none_of(image.schema().bindings().references(), is_concerned))
    return Unit{};
  return Error(ErrorCode::resource_limit,
               "this load has too many rows to connect their foreign keys under row rules")
      .with("resource", "memory")
      .with("remedy", "load fewer rows at a time, or as an actor without row rules");
}

Result<BuiltChanges> build_bound_changes(const RowSource& rows, const BuildOptions& options,
                                         const Image& image, const base::Poll& poll) {
  BRAID_ASSIGN(BuiltChanges built, build_changes(rows, options, image, poll));
  if (may_hide_bound_nodes(image))
    BRAID_TRY(bind_hidden_nodes(image, options.hash_salt, poll ? poll : go_on, built));
  return built;
}

}  // namespace braid::table
