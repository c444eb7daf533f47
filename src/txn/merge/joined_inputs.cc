// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/joined_inputs.h"

#include <algorithm>
#include <span>
#include <utility>

#include "storage/table/effects.h"
#include "storage/table/schemaless_row.h"
#include "txn/commit/revision_change.h"
#include "txn/history/history.h"
#include "txn/merge/draft.h"

namespace braid::merge {
namespace {

using TableRow = std::pair<TableId, std::string>;

/// The edges at a node in any commit of the input.
Result<std::set<TableRow>> edges_at(const MergeInput& input, const TableRow& node) {
  std::set<TableRow> found;
  for (const schema::TypeRef type : schema::types_of(input.schema())) {
    for (const state::Direction end : {state::Direction::kOut, state::Direction::kIn}) {
      if (!type.is_edge || end_table(input.schema(), type, end) != node.first) continue;
      const auto add = [&](const table::AdjacentEdge& edge) -> Status {
        found.emplace(type->id, edge.id);
        return Unit{};
      };
      for (const history::CommitView* const commit : input.commits()) {
        if (table::type_of(commit->image.schema(), type->id) != nullptr)
          BRAID_TRY(commit->image.edges(type->id, node.second, end, add));
      }
    }
  }
  return found;
}

/// An input as it would be after a join.
class RenamedInput final : public MergeInput {
 public:
  explicit RenamedInput(const history::Store& store, const MergeInput& original)
      : original_(original), memory_(store) {}

  Status rename(const std::map<TableRow, std::string>& ids) {
    std::map<TableId, std::set<std::string>> affected;
    for (const auto& [row, id] : ids) {
      affected[row.first].insert(row.second);
      BRAID_ASSIGN(const auto edges, edges_at(original_, row));
      for (const TableRow& edge : edges) affected[edge.first].insert(edge.second);
    }
    const auto new_id = [&](TableId table, const std::string& id) {
      const auto found = ids.find({table, id});
      return found == ids.end() ? id : found->second;
    };
    for (const schema::TypeRef type : schema::types_of(schema())) {
      for (const std::string& id : affected[type->id]) {
        BRAID_ASSIGN(MaybeRow row, original_.row(type->id, id));
        if (!row) continue;
        if (type.is_edge) {
          row->src = new_id(schema().from_type(*type.edge()).id, row->src);
          row->dst = new_id(schema().to_type(*type.edge()).id, row->dst);
        }
        BRAID_ASSIGN(const auto key, table::key_id(*type.record, *row));
        row->id = key.value_or(new_id(type->id, id));
        BRAID_TRY(memory_.grow(2 * memory_of(*row)));
        if (type.is_edge) leaving_[{type->id, row->src}].push_back(row->id);
        if (row->id != id) renamed_.push_back({type->id, row->id, id});
        rows_.try_emplace({type->id, id});
        rows_[{type->id, row->id}] = row;
      }
    }
    return Unit{};
  }

  const std::map<TableRow, MaybeRow>& replaced() const { return rows_; }
  const std::vector<commit::JoinedRow>& renamed() const { return renamed_; }

  const std::shared_ptr<const schema::Catalog>& catalog() const override {
    return original_.catalog();
  }
  std::vector<const history::CommitView*> commits() const override { return original_.commits(); }

  Result<MaybeRow> row(TableId table, const std::string& id) const override {
    if (const auto found = rows_.find({table, id}); found != rows_.end()) return found->second;
    return original_.row(table, id);
  }

  Result<std::vector<std::string>> edges_from(TableId table,
                                              const std::string& node) const override {
    BRAID_ASSIGN(std::vector<std::string> ids, original_.edges_from(table, node));
    std::erase_if(ids, [&](const std::string& id) { return rows_.contains({table, id}); });
    if (const auto found = leaving_.find({table, node}); found != leaving_.end())
      ids.insert(ids.end(), found->second.begin(), found->second.end());
    return ids;
  }

 private:
  const MergeInput& original_;
  history::Charge memory_;
  std::map<TableRow, MaybeRow> rows_;
  std::vector<commit::JoinedRow> renamed_;
  std::map<TableRow, std::vector<std::string>> leaving_;
};

class JoinFollower {
 public:
  JoinFollower(const history::Store& store, const MergeInputs& inputs)
      : store_(store), inputs_(inputs), memory_(store) {}

  Result<JoinedInputs> run() {
    for (const Side side : {kOurs, kTheirs}) BRAID_TRY(read_joins(side));
    for (const Row& row : joined_) BRAID_TRY(follow(row));
    JoinedInputs out{inputs_};
    if (renamed_[kBase].empty()) return out;
    for (std::size_t i = 0; i < inputs_.bases.size(); ++i)
      BRAID_TRY(replace(kBase, i, out.inputs.bases[i], out));
    BRAID_TRY(replace(kOurs, 0, out.inputs.ours, out));
    BRAID_TRY(replace(kTheirs, 0, out.inputs.theirs, out));
    return out;
  }

 private:
  using Row = std::pair<const TypeSlot*, std::string>;

  Status read_joins(Side side) {
    const auto visit = [&](const history::Ancestor& own) -> Result<bool> {
      const history::CommitLinks& links = own.links;
      if (links.parents.size() == 1 && std::ranges::any_of(links.meta.tables, [](const auto& rows) {
            return rows.removed > 0 && rows.removed == rows.inserted;
          }))
        BRAID_TRY(read_join(side, own.record, links.meta));
      return true;
    };
    for (const history::CommitView* const head : inputs_.of(side).commits()) {
      BRAID_TRY(history::visit_own_commits(
          store_, head->branch.head, inputs_.of(kBase).commits().front()->branch.head, visit));
    }
    return Unit{};
  }

  Status read_join(Side side, const log::Record& record, const manifest::CommitMeta& meta) {
    BRAID_ASSIGN(const auto entries, commit::joined_rows_of(record));
    if (entries.empty()) return Unit{};
    if (slots_.empty()) {
      std::vector<const schema::Schema*> bases(inputs_.bases.size());
      std::ranges::transform(inputs_.bases, bases.begin(),
                             [](const MergeInput* base) { return &base->schema(); });
      slots_ = align_schemas({bases.front(), &inputs_.ours->schema(), &inputs_.theirs->schema()},
                             std::span(bases).subspan(1));
    }
    const auto then =
        schema::types_of(inputs_.ours->commits().front()->root->catalogs->schema_at(meta.catalog));
    const auto now = schema::types_of(inputs_.of(side).schema());
    const schema::Pairing pairing = schema::pair_types(then, now);
    std::map<TableId, const TypeSlot*> slots;
    for (std::size_t i = 0; i < now.size(); ++i) {
      if (const auto index = pairing[i]; index && !now[i]->is_keyed())
        slots[then[*index]->id] = slot_of(side, now[i]->id);
    }
    for (const commit::JoinedRow& entry : entries) {
      const Row row{slots[entry.table], entry.earlier_id};
      if (row.first == nullptr || !row.first->types[kBase]) continue;
      BRAID_TRY(memory_.grow(2 * commit::moved_edge_memory(entry.id, entry.earlier_id)));
      later_ids_[side].emplace(row, entry.id);
      has_named_pairs_ = has_named_pairs_ || entry.is_named;
      joined_.insert(row);
    }
    return Unit{};
  }

  /// Null unless both sides have the table.
  const TypeSlot* slot_of(Side side, TableId table) const {
    const auto found = std::ranges::find_if(slots_, [&](const TypeSlot& slot) {
      return slot.types[kOurs] && slot.types[kTheirs] && slot.types[side] &&
             slot.types[side]->id == table;
    });
    return found == slots_.end() ? nullptr : &*found;
  }

  Result<MaybeRow> read(Side side, const Row& row) const {
    BRAID_TRY(store_.step_row());
    if (row.first == nullptr || !row.first->types[side]) return MaybeRow();
    return inputs_.of(side).row(row.first->types[side]->id, row.second);
  }

  /// Empty if the side has deleted the row.
  Result<std::string> present_id(Side side, const Row& row) const {
    std::vector<std::string> ids{row.second};
    for (std::size_t i = 0; i < ids.size(); ++i) {
      BRAID_ASSIGN(const MaybeRow found, read(side, {row.first, ids[i]}));
      if (found) return ids[i];
      for (auto [at, end] = later_ids_[side].equal_range({row.first, ids[i]}); at != end; ++at) {
        if (std::ranges::count(ids, at->second) == 0) ids.push_back(at->second);
      }
    }
    return std::string();
  }

  /// Whether the row or one of its edges differs from the base.
  Result<bool> is_changed(Side side, const Row& row) const {
    std::set<Row> compared{row};
    for (const Side each : {kBase, side}) {
      BRAID_ASSIGN(const auto edges,
                   edges_at(inputs_.of(each), {row.first->types[each]->id, row.second}));
      for (const TableRow& edge : edges) compared.emplace(slot_of(each, edge.first), edge.second);
    }
    for (const Row& each : compared) {
      BRAID_ASSIGN(const MaybeRow was, read(kBase, each));
      BRAID_ASSIGN(const MaybeRow is, read(side, each));
      if (each.first == nullptr || was != is) return true;
    }
    return false;
  }

  Status follow(const Row& row) {
    BRAID_ASSIGN(const MaybeRow in_base, read(kBase, row));
    if (!in_base) return Unit{};
    Sides<std::string> ids{row.second};
    std::set<std::string> new_ids;
    for (const Side side : {kOurs, kTheirs}) {
      BRAID_ASSIGN(ids[side], present_id(side, row));
      if (!ids[side].empty() && ids[side] != row.second) new_ids.insert(ids[side]);
      BRAID_ASSIGN(const bool has_changed, ids[side] == row.second ? is_changed(side, row) : true);
      if (!has_changed) return Unit{};
    }
    if (new_ids.empty()) return Unit{};
    const auto refuse = [&](const char* message, const char* remedy) {
      return Error(ErrorCode::unsupported, message)
          .with("type", table::shown_type_name(*row.first->types[kBase].record, *in_base))
          .with("id", row.second)
          .with("remedy", remedy);
    };
    if (new_ids.size() > 1) {
      return refuse("the two sides have joined this row with different rows",
                    "join the source with the target first")
          .with("ours", ids[kOurs])
          .with("theirs", ids[kTheirs]);
    }
    const Row renamed{row.first, *new_ids.begin()};
    const bool is_first = taken_.insert(renamed).second;
    for (const Side side : {kBase, kOurs, kTheirs}) {
      if (ids[side] == renamed.second) continue;
      BRAID_ASSIGN(const MaybeRow other, read(side, renamed));
      if (other || !is_first) {
        return refuse("one side has joined this row with one that the other side kept apart",
                      "revert the join, or repeat the changes on a new branch of the target");
      }
      if (!ids[side].empty()) renamed_[side][row] = renamed.second;
    }
    return Unit{};
  }

  Status replace(Side side, std::size_t version, const MergeInput*& input, JoinedInputs& out) {
    std::map<TableRow, std::string> ids;
    for (const auto& [row, id] : renamed_[side]) {
      const auto type = side == kBase ? row.first->base_type(version) : row.first->types[side];
      if (type) ids[{type->id, row.second}] = id;
    }
    auto renamed = std::make_unique<RenamedInput>(store_, *input);
    BRAID_TRY(renamed->rename(ids));
    for (const auto& [row, image] : renamed->replaced()) out.affected[row.first].insert(row.second);
    for (const commit::JoinedRow& row : renamed->renamed()) {
      if (side != kBase) out.renamed.insert({row.table, row.id, row.earlier_id, has_named_pairs_});
    }
    input = out.owned.emplace_back(std::move(renamed)).get();
    return Unit{};
  }

  const history::Store& store_;
  const MergeInputs& inputs_;
  history::Charge memory_;
  std::vector<TypeSlot> slots_;
  std::set<Row> joined_;
  std::set<Row> taken_;
  bool has_named_pairs_ = false;
  Sides<std::multimap<Row, std::string>> later_ids_;
  Sides<std::map<Row, std::string>> renamed_;
};

}  // namespace

Result<JoinedInputs> follow_joins(const history::Store& store, const MergeInputs& inputs) {
  const auto bases = inputs.of(kBase).commits();
  const auto ours = inputs.ours->commits();
  if (bases.size() == 1 && ours.size() == 1 && bases[0]->branch.head == ours[0]->branch.head)
    return JoinedInputs{inputs};
  return JoinFollower(store, inputs).run();
}

}  // namespace braid::merge
