// SPDX-License-Identifier: Apache-2.0
// MutationBuilder: holds the rows of a mutation to the keys and foreign keys of the plan.
#include <algorithm>
#include <array>
#include <unordered_map>

#include "storage/table/large_values.h"
#include "storage/table/mutation_builder.h"

namespace braid::table {

class MutationBuilder::Binding final : public FinalRows {
 public:
  explicit Binding(MutationBuilder& builder)
      : builder_(builder),
        plan_(*builder.plan_),
        image_(builder.image_.whole()),
        finder_(image_, {.seed = builder.marker_.salt(), .poll = builder.poll_}),
        binder_(plan_, *this, {&finder_}) {}

  Status run() {
    std::vector<PlanBinder::Link> added;
    for (auto& [id, table] : builder_.tables_)
      BRAID_TRY(table.is_edge ? list_added_edges(table, added) : add_nodes(table));
    BRAID_ASSIGN(const auto repeated, binder_.repeated_keys());
    if (!repeated.empty()) {
      return repeated_key(*repeated.front().kind, repeated.front().key)
          .with("remedy",
                "MERGE on the key alone, then SET the other properties; if the key may repeat, "
                "change it in the plan of the schema");
    }
    for (const PlanBinder::Link& link : added) BRAID_TRY(binder_.check_written(link, true));
    for (const PlanBinder::Link& link : std::exchange(builder_.removed_links_, {}))
      BRAID_TRY(binder_.check_written(link, false));
    BRAID_ASSIGN(std::vector<PlanBinder::EdgeChange> changes, binder_.edge_changes());
    for (PlanBinder::EdgeChange& change : changes) BRAID_TRY(apply(change));
    for (const TableId table : with_taken_edits_) {
      std::erase_if(builder_.table_of(table).edited,
                    [](const RowChange& change) { return change.row.id.empty(); });
    }
    finder_.add_reads(builder_.footprint_);
    return Unit{};
  }

  Result<std::optional<RowImage>> row(TableId table_id, const std::string& id) override {
    BRAID_TRY(builder_.step());
    Table& table = builder_.table_of(table_id);
    if (const auto entered = known(table, id)) return entered->now;
    if (const RowChange* const edited = edit_of(table, id)) return std::optional(edited->row);
    BRAID_ASSIGN(auto stored, image_.row(table_id, id));
    if (!stored) {
      builder_.read_key(table_id, id);
      return std::optional<RowImage>();
    }
    builder_.read_existence(table_id, id);  // the finder's reads cover its keys
    return std::optional(std::move(stored->row));
  }

  Result<std::vector<RowImage>> edges(TableId table_id, const std::string& node,
                                      state::Direction direction) override {
    BRAID_TRY(builder_.step());
    Table& table = builder_.table_of(table_id);
    std::vector<RowImage> found;
    const auto [begin, end] = entered_edges(table, direction).equal_range(node);
    for (auto at = begin; at != end; ++at) found.push_back(*table.rows[at->second].second);
    if (new_nodes_.contains(node)) return found;
    builder_.read_edges(table_id, node, direction);
    BRAID_TRY(image_.edges(table_id, node, direction, [&](const AdjacentEdge& edge) -> Status {
      BRAID_TRY(builder_.step());
      if (known(table, edge.id)) return Unit{};
      BRAID_ASSIGN(StoredRow stored, image_.read(table_id, edge.pointer));
      const RowChange* const edited = edit_of(table, stored.row.id);
      found.push_back(edited != nullptr ? edited->row : stored.row);
      return Unit{};
    }));
    return found;
  }

 private:
  using Positions = std::unordered_multimap<std::string, std::size_t>;

  RowChange* edit_of(Table& table, const std::string& id) {
    if (table.edited.empty()) return nullptr;
    Positions& positions = edits_[table.type->id];
    for (std::size_t at = positions.size(); at < table.edited.size(); ++at)
      positions.emplace(table.edited[at].row.id, at);
    const auto found = positions.find(id);
    return found == positions.end() ? nullptr : &table.edited[found->second];
  }

  const Positions& entered_edges(Table& table, state::Direction direction) {
    const auto [found, is_new] = ends_.try_emplace({table.type->id, direction});
    for (std::size_t at = 0; is_new && at < table.rows.size(); ++at) {
      if (const std::optional<RowImage>& edge = table.rows[at].second)
        found->second.emplace(direction == state::Direction::kOut ? edge->src : edge->dst, at);
    }
    return found->second;
  }

  Status add_node(const Table& table, const RowImage* before, const RowImage& after) {
    BRAID_TRY(builder_.step());
    if (table.type->is_schemaless) BRAID_TRY(check_key_types(plan_, *table.type, before, after));
    binder_.add_node(*table.type, before, after);
    return Unit{};
  }

  Status add_nodes(Table& table) {
    for (std::size_t at = 0; at < table.rows.size(); ++at) {
      const Row node = row_at(table, at);
      if (!node.now) continue;
      if (node.before.stamp == Position{} && table.type->is_schemaless &&
          RowFields(*table.type, *node.now).kind(plan_) != nullptr)
        new_nodes_.insert(node.id);
      // A node that was deleted and created again has lost its edges.
      const auto note = table.notes.find(at);
      const bool is_new = node.before.stamp == Position{} ||
                          (note != table.notes.end() && note->second.is_recreated);
      BRAID_TRY(add_node(table, is_new ? nullptr : &node.before.row, *node.now));
    }
    for (const std::size_t at : table.bound_edits) {
      const RowImage& after = table.edited[at].row;
      BRAID_ASSIGN(const auto stored, image_.row(table.type->id, after.id));
      BRAID_TRY(add_node(table, stored ? &stored->row : nullptr, after));
    }
    return Unit{};
  }

  Status list_added_edges(Table& table, std::vector<PlanBinder::Link>& added) {
    for (std::size_t at = 0; !plan_.references().empty() && at < table.rows.size(); ++at) {
      BRAID_TRY(builder_.step());
      const Row edge = row_at(table, at);
      if (!edge.now) continue;
      std::vector<PlanBinder::Link> links = PlanBinder::links_of(plan_, *table.type, *edge.now);
      std::vector<PlanBinder::Link> earlier;
      if (edge.before.stamp != Position{})
        earlier = PlanBinder::links_of(plan_, *table.type, edge.before.row);
      if (links == earlier) continue;
      std::ranges::move(links, std::back_inserter(added));
      std::ranges::move(earlier, std::back_inserter(builder_.removed_links_));
    }
    return Unit{};
  }

  /// Enters the edge as it is stored. An edit of it becomes a part of this change.
  Result<Row> enter_edge(Table& table, const std::string& id) {
    if (const auto entered = known(table, id)) return *entered;
    BRAID_ASSIGN(auto stored, image_.row(table.type->id, id));
    const Row edge = enter(table, id, std::move(stored));
    if (RowChange* const edited = edit_of(table, id)) {
      BRAID_TRY(load_hashed_values(*table.type, &edited->row, &edge.before.row));
      builder_.hash_.replace(*table.type, true, &edited->row, &edge.before.row);
      edited->row = {};
      with_taken_edits_.insert(table.type->id);
    }
    return edge;
  }

  Status apply(PlanBinder::EdgeChange& change) {
    BRAID_TRY(builder_.step());
    Table& table = builder_.table_of(change.reference->table->id);
    builder_.read_key(table.type->id, change.id);
    BRAID_ASSIGN(const Row edge, enter_edge(table, change.id));
    edge.before.ordinal = kDerivedOrdinal;
    if (!change.edge) {
      BRAID_TRY(builder_.take_away(table, edge));
      return Unit{};
    }
    if (edge.before.is_out_of_hash) {
      BRAID_TRY(builder_.bring_back(table, edge.before));
      table.notes[edge.position].is_recreated = true;
    }
    edge.now = std::move(change.edge);
    return Unit{};
  }

  MutationBuilder& builder_;
  const schema::Bindings& plan_;
  const Image& image_;
  NodeFinder finder_;
  PlanBinder binder_;
  /// The ids of the new nodes of the plan in a schemaless graph.
  std::set<std::string, std::less<>> new_nodes_;
  /// The positions in Table::edited by id, and those in Table::rows by the node at one end.
  std::map<TableId, Positions> edits_;
  std::map<std::pair<TableId, state::Direction>, Positions> ends_;
  std::set<TableId> with_taken_edits_;
};

Status MutationBuilder::bind_to_plan() { return Binding(*this).run(); }

}  // namespace braid::table
