// SPDX-License-Identifier: Apache-2.0
// MutationBuilder: holds the rows of a mutation to the keys of the plan, and notes the foreign keys
// that it changes without their edges.
#include <algorithm>
#include <unordered_map>

#include "base/util/quoting.h"
#include "storage/table/foreign_keys.h"
#include "storage/table/mutation_builder.h"
#include "storage/table/plan_binder.h"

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
    for (auto& [id, table] : builder_.tables_) {
      if (!table.is_edge) BRAID_TRY(add_nodes(table));
    }
    BRAID_ASSIGN(const auto repeated, binder_.repeated_keys());
    if (!repeated.empty()) {
      const schema::NodeKind& kind = *repeated.front().kind;
      return repeated_key(kind, repeated.front().key)
          .with("remedy",
                "MERGE on the key alone, then SET the other properties; if the key may repeat, "
                "run DROP CONSTRAINT " +
                    base::cypher_name(schema::key_constraint_name(kind.label)));
    }
    finder_.add_reads(builder_.footprint_);
    for (const schema::Reference& each : plan_.references()) BRAID_TRY(note_unmoved_edges(each));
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

 private:
  using Positions = std::unordered_multimap<std::string, std::size_t>;
  /// Rows of the builder, by id.
  using Owners = std::map<std::string_view, const RowImage*>;

  RowChange* edit_of(Table& table, const std::string& id) {
    if (table.edited.empty()) return nullptr;
    Positions& positions = edits_[table.type->id];
    for (std::size_t at = positions.size(); at < table.edited.size(); ++at)
      positions.emplace(table.edited[at].row.id, at);
    const auto found = positions.find(id);
    return found == positions.end() ? nullptr : &table.edited[found->second];
  }

  Status add_node(const Table& table, const RowImage* before, const RowImage& after) {
    BRAID_TRY(builder_.step());
    if (table.type->is_schemaless) BRAID_TRY(check_key_types(plan_, *table.type, before, after));
    binder_.add_node(*table.type, before, after);
    if (before == nullptr || builder_.warnings_ == nullptr) return Unit{};
    const RowFields node(*table.type, after);
    for (const schema::NodeKind* const kind : node.kinds(plan_)) {
      for (const schema::Reference* const each : kind->references) {
        if (node.keys(each->column) != RowFields(*table.type, *before).keys(each->column))
          changed_[each].emplace(after.id, &after);
      }
    }
    return Unit{};
  }

  Status add_nodes(Table& table) {
    for (std::size_t at = 0; at < table.rows.size(); ++at) {
      const Row node = row_at(table, at);
      if (!node.now) continue;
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

  /// Removes the rows at which the mutation has created, moved or deleted an edge of the reference.
  Status remove_relinked(const schema::Reference& reference, Owners& owners) {
    const auto edges = builder_.tables_.find(reference.table->id);
    if (edges == builder_.tables_.end()) return Unit{};
    for (std::size_t at = 0; at < edges->second.rows.size() && !owners.empty(); ++at) {
      BRAID_TRY(builder_.step());
      const Row edge = row_at(edges->second, at);
      const RowImage& before = edge.before.row;
      if (edge.now && edge.now->src == before.src && edge.now->dst == before.dst) continue;
      if (edge.now && is_edge_of(reference, *edge.now))
        owners.erase(owner_of(reference, *edge.now));
      if (edge.before.stamp == Position{} || !owners.contains(owner_of(reference, before)))
        continue;
      // The builder has not kept the type of a removed edge.
      BRAID_ASSIGN(const auto stored, builder_.image_.row(reference.table->id, edge.id));
      if (stored && is_edge_of(reference, stored->row)) owners.erase(owner_of(reference, before));
    }
    return Unit{};
  }

  Status note_unmoved_edges(const schema::Reference& reference) {
    const auto found = changed_.find(&reference);
    if (found == changed_.end()) return Unit{};
    Owners& owners = found->second;
    BRAID_TRY(remove_relinked(reference, owners));
    if (owners.empty()) return Unit{};
    builder_.warnings_->push_back(
        unmoved_edges_note(reference, *owners.begin()->second, owners.size()));
    return Unit{};
  }

  MutationBuilder& builder_;
  const schema::Bindings& plan_;
  const Image& image_;
  NodeFinder finder_;
  PlanBinder binder_;
  /// The positions in Table::edited by id.
  std::map<TableId, Positions> edits_;
  /// The stored rows in which each foreign key has changed.
  std::map<const schema::Reference*, Owners> changed_;
};

Status MutationBuilder::bind_to_plan() { return Binding(*this).run(); }

}  // namespace braid::table
