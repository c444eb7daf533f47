// SPDX-License-Identifier: Apache-2.0
#include "txn/load/adopted_loads.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "storage/table/row_hash.h"
#include "txn/history/history.h"
#include "txn/load/row_numbers.h"
#include "txn/merge/merge_input.h"
#include "txn/undo/undo_scope.h"

namespace braid::merge {
namespace {

bool only_inserts(const PastLoad& load) {
  return std::ranges::all_of(load.tables, [](const manifest::TableCounts& counts) {
    return counts.updated + counts.removed == 0;
  });
}

/// Enters the inputs of one load as sources.
class LoadedSources {
 public:
  LoadedSources(std::uint64_t salt, const PastLoad& load, const write::LoadTrace& trace,
                write::Suppliers& all)
      : salt_(salt), load_(load), trace_(trace), all_(all) {}

  /// An update of rows is an edit unless the load has said which source it belongs to.
  bool is_edit() const {
    const auto is_of_source = [&](const write::Supplier& input) {
      if (trace_.mode == Mode::kUnnamed)
        return only_inserts(load_) || (is_unnamed_file(input) && all_.find(input.name));
      if (trace_.mode != Mode::kUpdate || !input.source.name.empty()) return true;
      if (write::find_source(all_, input.source, false))
        return !input.source.readings.front().is_frame();
      return only_inserts(load_) && std::ranges::none_of(all_.by_id, [&](const auto& other) {
               return !other.second.source.is_dropped && write::share_a_type(other.second, input);
             });
    };
    return trace_.inputs.empty() || !std::ranges::all_of(trace_.inputs, is_of_source);
  }

  std::vector<std::uint64_t> enter() {
    std::vector<std::uint64_t> ids;
    std::map<std::uint64_t, std::uint64_t> loaded;
    for (const write::Supplier& input : trace_.inputs) {
      const bool is_whole = trace_.mode == Mode::kOverwrite;
      const std::uint64_t id =
          trace_.mode == Mode::kUnnamed ? unnamed_id(input) : named_id(input, is_whole, ids);
      write::Supplier& supplier = all_.by_id.at(id);
      if (is_whole && std::ranges::count(ids, id) == 0) supplier.rows = 0;
      supplier.rows += is_whole ? input.rows : std::min(input.rows, inserted_rows(input));
      supplier.is_terminated = input.is_terminated;
      for (const auto& entry : input.columns) {
        const auto [columns, is_new] = supplier.columns.try_emplace(entry.first);
        if (is_new && only_inserts(load_)) columns->second.insert(write::Supplier::kAllColumns);
      }
      ids.push_back(id);
      loaded[id] += input.rows;
    }
    for (const auto& [id, rows] : loaded) {
      all_.outcomes[id] = {load_.time_ms, load_.principal,
                           trace_.mode == Mode::kAppend ? write::changes_text({.added = rows})
                                                        : fmt::format("{} loaded", rows)};
    }
    if (trace_.mode == Mode::kOverwrite) forget_overwritten(ids);
    return ids;
  }

 private:
  using Mode = write::LoadTrace::Mode;

  /// An overwrite also removes the rows of other sources from their last versions.
  void forget_overwritten(const std::vector<std::uint64_t>& own) {
    for (auto& entry : all_.by_id) {
      write::Supplier& other = entry.second;
      const auto has_type = [&](const write::Supplier& input) {
        return share_a_type(other, input);
      };
      if (std::ranges::count(own, entry.first) > 0 || std::ranges::none_of(trace_.inputs, has_type))
        continue;
      other.source.is_incomplete = true;
      if (other.columns.size() == 1) other.rows = 0;
    }
  }

  bool is_unnamed_file(const write::Supplier& input) const {
    return input.name.folder != write::InputName::of(salt_, "").folder;
  }

  std::uint64_t inserted_rows(const write::Supplier& input) const {
    std::uint64_t count = 0;
    for (const manifest::TableCounts& counts : load_.tables) {
      const auto kind = input.columns.lower_bound({counts.table});
      if (kind != input.columns.end() && kind->first.table == counts.table)
        count += counts.inserted;
    }
    return count;
  }

  /// Before format 15, a further load of only new rows was another input. The newest file had the
  /// path, and the first frame had the name.
  std::uint64_t unnamed_id(const write::Supplier& input) {
    write::InputName name = input.name;
    const std::optional<std::uint64_t> earlier = all_.find(name);
    if (earlier && !is_unnamed_file(input)) {
      name.folder += 2 * load_.commit.position.value;
    } else if (earlier && only_inserts(load_) && inserted_rows(input) >= input.rows) {
      all_.by_id.at(*earlier).name.folder += *earlier;
    }
    return all_.id_of(name);
  }

  std::uint64_t named_id(const write::Supplier& input, bool is_whole,
                         const std::vector<std::uint64_t>& earlier_ids) {
    if (input.source.is_nameless()) {
      const std::uint64_t id = all_.id_of({});
      all_.by_id.at(id).source.drop();
      return id;
    }
    write::Source source = input.source;
    source.principals = {load_.principal};
    const std::optional<std::uint64_t> found = write::find_source(all_, source, false);
    const std::uint64_t id = found ? *found : write::add_source(all_, salt_, source);
    write::update_source(all_, id, source, is_whole && std::ranges::count(earlier_ids, id) == 0);
    return id;
  }

  std::uint64_t salt_;
  const PastLoad& load_;
  const write::LoadTrace& trace_;
  write::Suppliers& all_;
};

class LoadedSuppliers {
 public:
  LoadedSuppliers(const history::Store& store, const manifest::Root& root,
                  const AdoptedLoad& adopted, const table::Image& rows, write::SupplyState& state)
      : store_(store),
        root_(root),
        ids_(adopted.ids),
        load_(adopted.load),
        rows_(rows),
        state_(state),
        salt_(table::content_hash_salt(store.graph)) {}

  Status run() && {
    add_inputs();
    BRAID_ASSIGN(const auto read, history::read_commit(store_, load_.commit.position));
    std::map<TableId, std::string> numbers;
    for (const table::Mark& mark : read.commit.marks) {
      if (mark.kind == table::MarkKind::kSupplied) numbers[mark.table] = mark.detail;
    }
    for (const manifest::TableCounts& counts : load_.tables) {
      if (const schema::RecordType* const type = table::type_of(rows_.schema(), counts.table))
        BRAID_TRY(add_table(*type, numbers[counts.table]));
    }
    state_.is_from_loads = true;
    return Unit{};
  }

 private:
  void add_inputs() {
    if (!load_.trace) {
      for (const manifest::TableCounts& counts : load_.tables)
        own_.defaults[{counts.table}] = {write::kUnknownSupplier};
      return;
    }
    for (std::size_t i = 0; i < ids_.size(); ++i) {
      for (const auto& entry : load_.trace->inputs[i].columns)
        own_.defaults[entry.first] = write::united(own_.defaults[entry.first], {ids_[i]});
    }
    for (auto& [kind, ids] : own_.defaults) {
      if (const auto any = own_.defaults.find({kind.table}); any != own_.defaults.end())
        ids = write::united(ids, any->second);
    }
  }

  /// A kind keeps its first default. The rows of other inputs get claims.
  Status add_table(const schema::RecordType& type, const std::string& numbers) {
    undo::CommitGraph graph(store_, root_);
    BRAID_ASSIGN(const undo::Commit* const commit, graph.at(load_.commit.position));
    undo::IdsByTable written;
    written[type.id];
    BRAID_ASSIGN(const bool is_known, graph.add_written(*commit, 0, written));
    write::Suppliers& all = state_.suppliers;
    std::set<write::RowKind> kinds;
    for (const write::Suppliers* const each : {&own_, &all}) {
      for (const auto& entry : each->defaults) {
        if (entry.first.table == type.id) kinds.insert(entry.first);
      }
    }
    const write::Suppliers before{.defaults = all.defaults};
    bool needs_claims = !state_.claims[type.id].empty();
    for (const write::RowKind& kind : kinds) {
      const write::SupplierIds ids = own_.default_of({kind});
      write::SupplierIds& kept = all.defaults[kind] = before.default_of({kind});
      if (ids.empty()) continue;
      if (replaces(type, kind)) {
        kept = numbers.empty() ? ids : write::SupplierIds{ids.front()};
      } else if (!is_known || (numbers.empty() && (kept.empty() || ids.size() > 1))) {
        kept = write::united(kept, ids);
      } else if (kept.empty()) {
        kept = {ids.front()};
      }
      needs_claims = needs_claims || kept != ids;
    }
    if (!is_known || !needs_claims) return Unit{};
    BRAID_TRY(claim_overwritten(type, numbers, before));
    if (!only_inserts(load_)) {
      auto parent = history::view_of(store_, root_, load_.parent);
      if (parent) parent_.emplace(*std::move(parent));
    }
    return visit_ids(store_, written[type.id],
                     [&](const std::string& id) { return claim(type, id, numbers, before); });
  }

  /// Whether the load is an overwrite, after which it has all rows of the kind alone.
  bool replaces(const schema::RecordType& type, const write::RowKind& kind) const {
    return load_.trace && load_.trace->mode == write::LoadTrace::Mode::kOverwrite &&
           own_.defaults.contains(kind) && (kind.label != 0 || !type.is_schemaless);
  }

  bool replaces_row(const schema::RecordType& type, const table::RowImage& row) const {
    return std::ranges::any_of(write::kinds_of(salt_, type, row),
                               [&](const write::RowKind& kind) { return replaces(type, kind); });
  }

  /// An overwrite also has the rows that it found in place and did not write.
  Status claim_overwritten(const schema::RecordType& type, const std::string& numbers,
                           const write::Suppliers& before) {
    const auto is_replaced = [&](const auto& entry) { return replaces(type, entry.first); };
    if (std::ranges::none_of(own_.defaults, is_replaced)) return Unit{};
    return rows_.scan(type.id, [&](const table::StoredRow& stored) -> Status {
      BRAID_TRY(store_.poll());
      return replaces_row(type, stored.row) ? claim(type, stored.row.id, numbers, before) : Unit{};
    });
  }

  Result<bool> may_have_existed(TableId table, const std::string& id) const {
    if (!parent_) return !only_inserts(load_);
    if (table::type_of(parent_->image.schema(), table) == nullptr) return false;
    BRAID_ASSIGN(const auto found, parent_->image.find(table, id));
    return found.has_value();
  }

  Status claim(const schema::RecordType& type, const std::string& id, const std::string& numbers,
               const write::Suppliers& before) {
    BRAID_ASSIGN(const auto stored, rows_.row(type.id, id));
    if (!stored) return Unit{};
    const std::vector<write::RowKind> kinds = write::kinds_of(salt_, type, stored->row);
    const std::uint64_t row = table::row_mark_hash(salt_, id);
    write::SupplierIds ids = own_.default_of(kinds);
    if (ids.empty() || (numbers.empty() && own_.is_default_unsure(kinds))) return Unit{};
    const std::size_t number = write::row_number_of(numbers, row);
    if (number > 0 && number <= ids_.size() && std::ranges::count(ids, ids_[number - 1]) > 0)
      ids = {ids_[number - 1]};
    BRAID_ASSIGN(const bool has_existed, may_have_existed(type.id, id));
    if (has_existed && !replaces_row(type, stored->row)) {
      const write::SupplierIds* const claimed = write::find_claim(state_.claims, type.id, row);
      ids = write::united(ids, claimed != nullptr ? *claimed : before.default_of(kinds));
    }
    if (ids == state_.suppliers.default_of(kinds)) {
      state_.claims[type.id].erase(row);
    } else {
      state_.claims[type.id][row] = std::move(ids);
    }
    return Unit{};
  }

  const history::Store& store_;
  const manifest::Root& root_;
  const std::vector<std::uint64_t>& ids_;
  const PastLoad& load_;
  const table::Image& rows_;
  write::SupplyState& state_;
  std::uint64_t salt_;
  /// The defaults of this load alone.
  write::Suppliers own_;
  std::optional<history::CommitView> parent_;
};

}  // namespace

std::vector<AdoptedLoad> enter_loads(const history::Store& store, std::vector<PastLoad> loads,
                                     write::Suppliers& known) {
  std::vector<AdoptedLoad> adopted;
  bool is_unbroken = known.by_id.empty();
  for (PastLoad& load : loads) {
    std::optional<LoadedSources> sources;
    if (load.trace)
      sources.emplace(table::content_hash_salt(store.graph), load, *load.trace, known);
    const bool is_edit = sources ? sources->is_edit() : !load.is_own || !only_inserts(load);
    if (load.is_own) is_unbroken = is_unbroken && !is_edit && load.follows_only_loads;
    load.follows_only_loads = load.is_own && is_unbroken;
    if (is_edit) continue;
    std::vector<std::uint64_t> ids = sources ? sources->enter() : std::vector<std::uint64_t>();
    adopted.push_back({std::move(load), std::move(ids)});
  }
  return adopted;
}

Result<write::Suppliers> sources_of(const history::Store& store,
                                    const history::CommitView& target) {
  BRAID_ASSIGN(const SourceVersions versions, source_versions(store, target));
  BRAID_ASSIGN(BasePlan plan, plan_base(store, target, versions));
  BRAID_ASSIGN(write::SupplyState state,
               state_of_base(history::AncestryIndex(store, *target.root), versions, plan, false));
  enter_loads(store, std::move(plan.loads), state.suppliers);
  return std::move(state.suppliers);
}

Status add_suppliers(const history::Store& store, const manifest::Root& root,
                     const AdoptedLoad& adopted, const table::Image& rows,
                     write::SupplyState& state) {
  return LoadedSuppliers(store, root, adopted, rows, state).run();
}

}  // namespace braid::merge
