// SPDX-License-Identifier: Apache-2.0
// Several sources may supply one cell, and the source branch has one value for it. Where that is
// not what a source said, a claim records a hash of what it said. So each source is compared with
// its own last version (docs/refresh.md).
#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "storage/schema/schemaless.h"
#include "txn/load/erased_keys.h"
#include "txn/load/loaded_inputs.h"
#include "txn/load/refresh_load.h"
#include "txn/load/supplied_values.h"

namespace braid::write {

class RefreshLoad::SharedCells {
 public:
  SharedCells(RefreshLoad& refresh, PlannedRows& load, const table::Image& image)
      : refresh_(refresh), suppliers_(refresh.state_.suppliers), load_(load), image_(image) {}

  Status run() {
    if (!may_share()) return Unit{};
    for (const bool of_edges : {false, true}) {
      BRAID_TRY(load_.rows.for_each(of_edges, [&](table::RowWrite& row, table::UnknownEndpoints) {
        return visit(row, load_.rows.file_of(row.ordinal), &SharedCells::compare);
      }));
    }
    for (const auto& [cell, change] : changes_) BRAID_TRY(note_replaced(cell, change));
    if (!keeps_any_) return Unit{};
    return load_.rows.rewrite(SIZE_MAX, [&](std::span<table::RowWrite> group) -> Status {
      for (table::RowWrite& row : group)
        BRAID_TRY(visit(row, load_.rows.current_file(), &SharedCells::keep));
      return Unit{};
    });
  }

 private:
  /// The hashes of what one source said, by the hashes of the columns.
  using Said = std::map<std::uint32_t, std::uint32_t>;
  /// A table, the hash of a row, and the hash of a column.
  using CellId = std::tuple<TableId, std::uint64_t, std::uint32_t>;
  struct Change {
    std::uint32_t before = 0;
    SupplierIds writers = {};
    SupplierIds others = {};
  };
  struct Cell {
    std::uint64_t column = 0;
    Value loaded = {};
    Value stored = {};
  };
  struct Row {
    table::RowWrite& loaded;
    std::uint64_t hash;
    std::uint64_t source;
    SupplierIds others;
    std::map<std::string, Cell> cells = {};
  };

  bool may_share() const {
    const auto& inputs = refresh_.source_of_file_;
    std::map<RowKind, SupplierIds> by_kind;
    for (const auto& [id, supplier] : suppliers_.by_id) {
      for (const auto& entry : supplier.columns) by_kind[entry.first].push_back(id);
    }
    // The kinds of a new source are not known yet.
    const auto is_new = [&](std::uint64_t id) { return suppliers_.by_id.at(id).columns.empty(); };
    return (!by_kind.empty() && std::ranges::any_of(inputs, is_new)) ||
           std::ranges::any_of(by_kind, [&](const auto& each) {
             return each.second.size() > 1 ||
                    (each.first.label != 0 && by_kind.contains({each.first.table}));
           });
  }

  /// `if_unknown` is the answer for a source whose columns are not recorded.
  bool has_column(std::uint64_t source, TableId table, std::uint64_t column,
                  bool if_unknown) const {
    return std::ranges::any_of(suppliers_.by_id.at(source).columns, [&](const auto& each) {
      const auto& [kind, columns] = each;
      const bool is_unknown = columns.empty() || columns.contains(Supplier::kAllColumns);
      return kind.table == table && (columns.contains(column) || (is_unknown && if_unknown));
    });
  }

  std::uint64_t claim_key(std::uint64_t row, std::uint64_t source) const {
    return cell_claim_key(refresh_.salt_, row, source);
  }

  Said said_by(TableId table, std::uint64_t row, std::uint64_t source) const {
    Said said;
    if (const auto* const all = find_claim(refresh_.state_.claims, table, claim_key(row, source))) {
      for (const std::uint64_t each : *all) said.emplace(short_of(each >> 32U), short_of(each));
    }
    return said;
  }

  Status store(TableId table, std::uint64_t row, std::uint64_t source, const Said& said) {
    auto& claims = refresh_.state_.claims[table];
    if (said.empty()) {
      claims.erase(claim_key(row, source));
      return Unit{};
    }
    SupplierIds all;
    for (const auto& [column, value] : said) all.push_back(std::uint64_t{column} << 32U | value);
    const bool is_new = claims.insert_or_assign(claim_key(row, source), std::move(all)).second;
    return is_new ? refresh_.memory_.grow(kRowEntryBytes) : Unit{};
  }

  static std::uint32_t short_of(std::uint64_t hash) { return static_cast<std::uint32_t>(hash); }
  static std::uint32_t hash_in(const Row& row, const Value& value) {
    return short_of(hash_of_cell(std::to_string(row.hash), value));
  }

  Status visit(table::RowWrite& loaded, std::size_t file, Status (SharedCells::*step)(const Row&)) {
    BRAID_TRY(load_.limits.poll(loaded.ordinal));
    if (file >= refresh_.source_of_file_.size() || loaded.type == nullptr) return Unit{};
    const schema::RecordType& type = *loaded.type;
    const std::string id = final_id_of(loaded);
    Row row{loaded, refresh_.hash_of(id), refresh_.source_of_file_[file], {}};
    const SupplierIds* const claimed = find_claim(refresh_.state_.claims, type.id, row.hash);
    row.others =
        claimed != nullptr ? *claimed : suppliers_.default_of(kinds_of(refresh_.salt_, loaded));
    std::erase_if(row.others, [&](std::uint64_t other) {
      return other == row.source || suppliers_.is_gone(other) || refresh_.absorbed_.contains(other);
    });
    const bool is_shared = step == &SharedCells::keep
                               ? !said_by(type.id, row.hash, row.source).empty()
                               : !row.others.empty();
    if (!is_shared) return store(type.id, row.hash, row.source, {});
    BRAID_ASSIGN(const auto stored, image_.row(type.id, id));
    if (!stored) return store(type.id, row.hash, row.source, {});
    const auto cell = [&](const std::string& name) -> Cell& {
      Cell& found = row.cells[name];
      found.column = type.is_schemaless ? refresh_.hash_of(name) : type.property(name)->id.value;
      return found;
    };
    RowFields(loaded).for_each_value(
        [&](const std::string& name, const Value& value) { cell(name).loaded = value; });
    RowFields(type, stored->row).for_each_value([&](const std::string& name, const Value& value) {
      cell(name).stored = value;
    });
    return (this->*step)(row);
  }

  Status compare(const Row& row) {
    const TableId table = row.loaded.type->id;
    const Said last = said_by(table, row.hash, row.source);
    Said now;
    for (const auto& [name, cell] : row.cells) {
      const std::uint32_t said = hash_in(row, cell.loaded);
      const std::uint32_t stored = hash_in(row, cell.stored);
      const std::uint64_t column = cell.column;
      SupplierIds others = row.others;
      std::erase_if(others, [&](std::uint64_t id) { return !has_column(id, table, column, true); });
      if (said == stored || others.empty()) continue;
      const auto own = last.find(short_of(column));
      const bool is_replaced = own != last.end() && own->second != stored;
      const bool is_same = is_replaced && own->second == said;
      if (cell.loaded.is_null() && !has_column(row.source, table, column, is_same)) continue;
      const MergeStrategy strategy = refresh_.settings_.strategy;
      if (is_same || (is_replaced && strategy == MergeStrategy::kOurs)) {
        now.emplace(short_of(column), said);
        keeps_any_ = true;
        continue;
      }
      if (is_replaced && strategy != MergeStrategy::kTheirs) return conflict(row, name, others);
      Change& change = changes_[{table, row.hash, short_of(column)}];
      change = {stored, united(change.writers, {row.source}), united(change.others, others)};
      BRAID_TRY(refresh_.memory_.grow(2 * kRowEntryBytes));
    }
    return store(table, row.hash, row.source, now);
  }

  Error conflict(const Row& row, const std::string& property, const SupplierIds& others) const {
    return load_.rows.locate(
        Error(ErrorCode::key_conflict,
              fmt::format(R"(the sources "{}" and "{}" have both changed {} of the row "{}")",
                          suppliers_.by_id.at(others.front()).source.name,
                          suppliers_.by_id.at(row.source).source.name, property,
                          final_id_of(row.loaded)))
            .with("row", row.loaded.ordinal)
            .with("remedy",
                  "repeat the <=|command> with <strategy ours> to keep the other source's value, "
                  "or with <strategy theirs> to take that of this file"_refs));
  }

  Status note_replaced(const CellId& cell, const Change& change) {
    const auto& [table, row, column] = cell;
    for (const std::uint64_t other : change.others) {
      if (std::ranges::binary_search(change.writers, other)) continue;
      Said said = said_by(table, row, other);
      said.emplace(column, change.before);
      BRAID_TRY(store(table, row, other, said));
      keeps_any_ = keeps_any_ || std::ranges::count(refresh_.source_of_file_, other) > 0;
    }
    return Unit{};
  }

  Status keep(const Row& row) {
    const TableId table = row.loaded.type->id;
    const Said said = said_by(table, row.hash, row.source);
    for (const auto& [name, cell] : row.cells) {
      if (!said.contains(short_of(cell.column))) continue;
      // SharedRows fills a null with the new value of the other input.
      const bool is_changed = changes_.contains({table, row.hash, short_of(cell.column)});
      set_property(row.loaded, name, is_changed ? Value() : cell.stored);
    }
    return Unit{};
  }

  RefreshLoad& refresh_;
  const Suppliers& suppliers_;
  PlannedRows& load_;
  const table::Image& image_;
  std::map<CellId, Change> changes_;
  bool keeps_any_ = false;
};

Status RefreshLoad::keep_changes_of_others(PlannedRows& load, const table::Image& image) {
  if (settings_.is_previous) return Unit{};
  return SharedCells(*this, load, image).run();
}

}  // namespace braid::write
