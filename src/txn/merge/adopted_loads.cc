// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/adopted_loads.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "braid/input.h"
#include "storage/table/row_hash.h"
#include "txn/history/history.h"
#include "txn/merge/merge_input.h"
#include "txn/merge/undo_scope.h"
#include "txn/write/row_numbers.h"

namespace braid::merge {
namespace {

bool only_inserts(const PastLoad& load) {
  return std::ranges::all_of(load.tables, [](const manifest::TableCounts& counts) {
    return counts.updated + counts.removed == 0;
  });
}

class LoadChooser {
 public:
  LoadChooser(std::uint64_t salt, const write::Suppliers& known, const Refresher& refresher)
      : refresher_(refresher) {
    for (const auto& entry : known.by_id) note(entry.second);
    for (const LoadSource& source : refresher.sources) {
      const InputOptions options = source.options != nullptr ? *source.options : InputOptions();
      const std::string path = write::whole_path(options.directory, source.name);
      const write::InputName name = write::InputName::of(salt, path);
      (write::is_frame_name(path) ? frames_ : files_).insert(name.file);
      if (!write::is_frame_name(path)) paths_.insert(name);
      if (options.is_listed) folders_.insert(name.folder);
      folders_.insert(write::InputName::of(salt, path + '/').folder);  // of its sheets
    }
  }

  LoadChoice run(std::vector<PastLoad> loads, bool is_first) && {
    constexpr std::size_t kWaitingMax = 256;
    // The loads before a named one may have its endpoints.
    Position last_named;
    for (const PastLoad& load : loads) {
      if (is_named(load)) last_named = load.commit.position;
    }
    LoadChoice choice;
    bool is_unbroken = is_first;
    for (PastLoad& load : loads) {
      const bool named = is_named(load);
      const bool has_same_file = has_input(load, &LoadChooser::is_same_file);
      const bool is_addition = !is_of_pipeline(load) && !has_same_file;
      const bool is_source = only_inserts(load) || has_same_file ||
                             (!is_addition && has_input(load, &LoadChooser::is_newer_copy));
      if (load.is_own) is_unbroken = is_unbroken && is_source && load.follows_only_loads;
      load.follows_only_loads = load.is_own && is_unbroken;
      if (is_source && (named || load.follows_only_loads ||
                        (load.is_own && load.commit.position < last_named))) {
        for (const write::Supplier& input : load.inputs.value_or(std::vector<write::Supplier>()))
          note(input);
        const bool may_enrich = !only_inserts(load) && !has_input(load, &LoadChooser::is_file);
        choice.adopted.push_back({std::move(load), named, may_enrich, is_addition});
      } else if (!has_input(load, &LoadChooser::is_frame)) {
        choice.waiting.push_back(load.commit.position);
      }
    }
    if (choice.waiting.size() > kWaitingMax)
      choice.waiting.erase(choice.waiting.begin(), choice.waiting.end() - kWaitingMax);
    return choice;
  }

 private:
  using Test = bool (LoadChooser::*)(const write::Supplier&) const;

  void note(const write::Supplier& input) {
    rows_[input.name.file] = std::max(rows_[input.name.file], input.rows);
  }
  /// A load of the branch itself that has not recorded its inputs passes each test.
  bool has_input(const PastLoad& load, Test test) const {
    if (!load.inputs) return load.is_own;
    return std::ranges::any_of(*load.inputs, [&](const auto& each) { return (this->*test)(each); });
  }
  /// Whether it was made as the refresh is now: by the same actor or by the one who first loaded
  /// its input, and before the branch was ever refreshed.
  bool is_of_pipeline(const PastLoad& load) {
    bool is_same_actor = load.principal == refresher_.principal;
    for (const write::Supplier& input : load.inputs.value_or(std::vector<write::Supplier>())) {
      const std::string& first =
          loaders_.try_emplace(input.name.file, load.principal).first->second;
      is_same_actor = is_same_actor || first == load.principal;
    }
    return is_same_actor && (refresher_.first_refresh == Position{} ||
                             load.commit.position < refresher_.first_refresh);
  }
  bool is_same_file(const write::Supplier& input) const {
    return paths_.contains(input.name) || folders_.contains(input.name.folder);
  }
  bool is_file(const write::Supplier& input) const {
    return files_.contains(input.name.file) || is_same_file(input);
  }
  bool is_frame(const write::Supplier& input) const { return frames_.contains(input.name.file); }
  bool is_named(const PastLoad& load) const {
    return has_input(load, &LoadChooser::is_file) || has_input(load, &LoadChooser::is_frame);
  }
  /// A frame of corrections has the name of the whole table, but fewer rows.
  bool is_newer_copy(const write::Supplier& input) const {
    const auto earlier = rows_.find(input.name.file);
    return is_file(input) ||
           (earlier == rows_.end() ? is_frame(input) : 10 * input.rows >= 9 * earlier->second);
  }

  const Refresher& refresher_;
  /// The names of the refresh's inputs, and their parts.
  std::set<write::InputName> paths_;
  std::set<std::uint64_t> files_;
  std::set<std::uint64_t> frames_;
  std::set<std::uint64_t> folders_;
  /// The size of the largest input so far, by InputName::file.
  std::map<std::uint64_t, std::uint64_t> rows_;
  /// The principal of the first load, likewise.
  std::map<std::uint64_t, std::string> loaders_;
};

class LoadedSuppliers {
 public:
  LoadedSuppliers(const history::Store& store, const manifest::Root& root,
                  const AdoptedLoad& adopted, const table::Image& rows, write::SupplyState& state)
      : store_(store),
        root_(root),
        adopted_(adopted),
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
    if (!load_.inputs) {
      for (const manifest::TableCounts& counts : load_.tables)
        own_.defaults[{counts.table}] = {write::kUnknownSupplier};
      return;
    }
    for (const write::Supplier& input : *load_.inputs) add_input(input);
    for (auto& [kind, ids] : own_.defaults) {
      if (const auto any = own_.defaults.find({kind.table}); any != own_.defaults.end())
        ids = write::united(ids, any->second);
    }
  }

  /// Whether no row of the load was stored before, so that it has no copy of an earlier input.
  bool has_only_new_rows() const {
    std::set<TableId> tables;
    std::uint64_t given = 0;
    for (const write::Supplier& input : *load_.inputs) {
      given += input.rows + input.created_nodes;
      for (const auto& entry : input.columns) tables.insert(entry.first.table);
    }
    std::uint64_t inserted = 0;
    for (const manifest::TableCounts& counts : load_.tables)
      inserted += tables.contains(counts.table) ? counts.inserted : 0;
    return only_inserts(load_) && inserted >= given;
  }

  void add_input(const write::Supplier& input) {
    write::Suppliers& all = state_.suppliers;
    write::InputName name = input.name;
    const std::optional<std::uint64_t> earlier = all.find(name);
    if (earlier && adopted_.is_addition && name.folder == write::InputName::of(salt_, "").folder) {
      name.folder += 2 * load_.commit.position.value;
    } else if (earlier && has_only_new_rows()) {
      all.set_aside(*earlier);
    }
    const std::uint64_t id = ids_.emplace_back(all.id_of(name));
    write::Supplier& supplier = all.by_id.at(id);
    supplier.rows = std::max(supplier.rows, input.rows);
    for (const auto& [kind, none] : input.columns) {
      const auto [columns, is_new] = supplier.columns.try_emplace(kind);
      if (adopted_.may_enrich) {
        columns->second.erase(write::Supplier::kAllColumns);
      } else if (is_new && only_inserts(load_)) {
        columns->second.insert(write::Supplier::kAllColumns);
      }
      own_.defaults[kind] = write::united(own_.defaults[kind], {id});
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
      if (!is_known || (numbers.empty() && (kept.empty() || ids.size() > 1))) {
        kept = write::united(kept, ids);
      } else if (kept.empty()) {
        kept = {ids.front()};
      }
      needs_claims = needs_claims || kept != ids;
    }
    if (!is_known || !needs_claims) return Unit{};
    if (!only_inserts(load_)) {
      auto parent = history::view_of(store_, root_, load_.parent);
      if (parent) parent_.emplace(*std::move(parent));
    }
    return visit_ids(store_, written[type.id],
                     [&](const std::string& id) { return claim(type, id, numbers, before); });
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
    if (has_existed) {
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
  const AdoptedLoad& adopted_;
  const PastLoad& load_;
  const table::Image& rows_;
  write::SupplyState& state_;
  std::uint64_t salt_;
  /// In the order of the load's inputs.
  std::vector<std::uint64_t> ids_;
  /// The defaults of this load alone.
  write::Suppliers own_;
  std::optional<history::CommitView> parent_;
};

}  // namespace

LoadChoice choose_loads(const history::Store& store, std::vector<PastLoad> loads,
                        const write::Suppliers& known, const Refresher& refresher) {
  return LoadChooser(table::content_hash_salt(store.graph), known, refresher)
      .run(std::move(loads), known.by_id.empty());
}

Status add_suppliers(const history::Store& store, const manifest::Root& root,
                     const AdoptedLoad& adopted, const table::Image& rows,
                     write::SupplyState& state) {
  return LoadedSuppliers(store, root, adopted, rows, state).run();
}

}  // namespace braid::merge
