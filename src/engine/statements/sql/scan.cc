// SPDX-License-Identifier: Apache-2.0
// Chooses how a table is read: by key, by endpoint, by index, or block by block.
#include "engine/statements/sql/scan.h"

#include <algorithm>
#include <set>

#include "query/runtime/schemaless/derived_views.h"
#include "storage/schema/schemaless.h"
#include "storage/table/large_values.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/statistics.h"

namespace braid::engine::sql {
namespace {

constexpr std::uint32_t kBlockRowsMax = 65'536;
/// Looking up one row costs about as much as scanning this many.
constexpr std::uint64_t kRowsPerLookup = 500;
/// So many rows are looked up whatever the size of the table.
constexpr std::uint64_t kCheapLookups = 1'000;

template <class... Types>
bool is_less_as(const Value& left, const Value& right) {
  return ((left.is<Types>() && right.is<Types>() && *left.as<Types>() < *right.as<Types>()) || ...);
}

bool zone_excludes(const table::RowBlock& block, const Filter& filter) {
  if (filter.column->role != Column::Role::kValue || filter.test == "contains") return false;
  const table::Zone* const zone = block.zone(filter.column->slot);
  const auto is_less = is_less_as<std::int32_t, std::int64_t, std::uint32_t, std::uint64_t, float,
                                  double, Date, DateTime>;
  return zone != nullptr && std::ranges::all_of(filter.values, [&](const Value& value) {
           return (filter.test != "min" && is_less(value, zone->min)) ||
                  (filter.test != "max" && is_less(zone->max, value));
         });
}

/// Whether SQL compares the column's values as Braid's keys and indexes do.
bool compares_alike(const Table& owner, const Column& column) {
  if (column.role == Column::Role::kMember &&
      (!owner.label->columns[column.slot].is_plain || column.type == "TIMESTAMP"))
    return false;
  if (column.type == "TIMESTAMP") return owner.type != nullptr;  // a user table stores its text
  constexpr std::string_view kTypes[] = {"VARCHAR", "BOOLEAN", "INTEGER",      "UINTEGER", "BIGINT",
                                         "UBIGINT", "DATE",    "TIMESTAMP_MS", "UUID"};
  return std::ranges::count(kTypes, column.type) != 0;
}

class ScanOpener {
 public:
  ScanOpener(const Sources& sources, Scan& scan, datum::Budget& budget)
      : sources_(sources), scan_(scan), table_(scan.request.table), budget_(budget) {}

  Status open_user_table() {
    BRAID_TRY(sources_.user_access);
    if (const Filter* const key =
            table_.key.size() == 1 ? filter_on(table_.key[0], "in") : nullptr) {
      scan_.access = "key";
      for (const Value& value : key->values) ids_.insert(table_.row_key({value}));
      for (const std::string& id : ids_) {
        BRAID_ASSIGN(const auto stored, sources_.user_data.get(sources_.scope, id));
        if (stored) BRAID_TRY(add_stored(id, *stored));
      }
      return Unit{};
    }
    Status added = Unit{};
    const std::string prefix = table_.row_prefix();
    BRAID_TRY(sources_.user_data.scan(sources_.scope, {prefix},
                                      [&](std::string_view id, std::string_view stored) {
                                        added = add_stored(id, stored);
                                        return added.ok();
                                      }));
    return added;
  }

  Status open_graph_table() {
    BRAID_TRY(sources_.graph_access);
    const bool has_id_column = table_.columns.back().role == Column::Role::kId;
    if (const Filter* const key = has_id_column ? filter_on(0, "in", Column::Role::kId)
                                                : filter_on(table_.type->key[0].property, "in")) {
      for (const Value& value : key->values) ids_.insert(id_text(value));
      return read_ids("key");
    }
    if (const Filter* const end = filter_on(0, "in", Column::Role::kSource))
      return read_edges(*end, state::Direction::kOut);
    if (const Filter* const end = filter_on(0, "in", Column::Role::kTarget))
      return read_edges(*end, state::Direction::kIn);
    if (sources_.reads != nullptr) sources_.reads->read_table(table_.type->id);
    for (const auto& lookups : index_choices()) {
      BRAID_ASSIGN(const bool is_cheaper, is_selective(lookups));
      if (is_cheaper) return read_index(lookups);
    }
    return read_blocks();
  }

 private:
  using Lookups = std::vector<index::Lookup>;

  const Filter* filter_on(std::uint64_t slot, std::string_view test,
                          Column::Role role = Column::Role::kValue) const {
    for (const Filter& filter : scan_.request.filters) {
      const Column& column = *filter.column;
      if (column.role == role && column.slot == slot && filter.test == test &&
          (test == "contains" || compares_alike(table_, column)))
        return &filter;
    }
    return nullptr;
  }

  /// Returns the row with the large values of the requested columns.
  Result<table::RowImage> with_values(table::RowImage row) const {
    const auto load = [&](const table::LargeCell& cell, Value& value) -> Status {
      const auto shows = [&](const Column& column) {
        return column.role == Column::Role::kMember
                   ? table_.label->columns[column.slot].name == cell.member
                   : column.role == Column::Role::kValue && column.slot == cell.column;
      };
      return std::ranges::any_of(scan_.request.columns, shows) ? table::load_values(value) : Unit{};
    };
    BRAID_TRY(table::for_each_large(*table_.type, row, load));
    return row;
  }

  Status add(const table::RowImage& stored) {
    if (table_.label && !table::has_label_or_type(stored, {&table_.label->name, 1})) return Unit{};
    if (!table::has_references(stored)) return add_values(stored);
    BRAID_ASSIGN(const table::RowImage whole, with_values(stored));
    return add_values(whole);
  }

  Status add_values(const table::RowImage& stored) {
    Row& row = scan_.rows.emplace_back();
    std::uint64_t bytes = 2 * sizeof(Row);
    row.reserve(scan_.request.columns.size());
    for (const Column& column : scan_.request.columns)
      bytes += bytes_of(row.emplace_back(column_value(table_, column, stored)));
    BRAID_TRY(budget_.poll());
    return budget_.hold(bytes);
  }

  Status add_stored(std::string_view id, std::string_view stored) {
    BRAID_ASSIGN(Row values, table_.decode_row(stored));
    return add({std::string(id), {}, {}, std::move(values)});
  }

  Status read_ids(const char* access) {
    scan_.access = access;
    for (const std::string& id : ids_) {
      if (sources_.reads != nullptr) sources_.reads->read_key(table_.type->id, id);
      BRAID_ASSIGN(const auto stored,
                   sources_.image.row(table_.type->id, id, table::Reading::kReferences));
      if (stored) BRAID_TRY(add(stored->row));
    }
    return Unit{};
  }

  Status read_edges(const Filter& end, state::Direction direction) {
    for (const Value& value : end.values) {
      const std::string node = id_text(value);
      if (sources_.reads != nullptr) sources_.reads->read_edges(table_.type->id, node, direction);
      BRAID_TRY(sources_.image.edges(table_.type->id, node, direction,
                                     [&](const table::AdjacentEdge& edge) {
                                       ids_.emplace(edge.id);
                                       return budget_.poll();
                                     }));
    }
    return read_ids("adjacency");
  }

  /// Each choice finds all rows that pass the filters.
  std::vector<Lookups> index_choices() const {
    const schema::RecordType& type = *table_.type;
    std::vector<Lookups> choices;
    const auto add_equal = [&](index::Lookup lookup, const Filter* filter) {
      if (filter == nullptr) return;
      Lookups& lookups = choices.emplace_back();
      lookup.equal.emplace_back();
      for (const Value& value : filter->values) lookups.emplace_back(lookup).equal.back() = value;
    };
    const auto add_range = [&](index::Lookup range, std::uint64_t slot, Column::Role role) {
      if (const Filter* const low = filter_on(slot, "min", role)) range.low = low->values[0];
      if (const Filter* const high = filter_on(slot, "max", role)) range.high = high->values[0];
      if (range.low || range.high) choices.push_back({range});
    };
    for (std::size_t i = 0; table_.label && i < table_.label->columns.size(); ++i) {
      const index::Lookup lookup{.table = type.id,
                                 .properties = {table_.label->columns[i].name},
                                 .label = table_.label->name};
      add_equal(lookup, filter_on(i, "in", Column::Role::kMember));
      add_range(lookup, i, Column::Role::kMember);
    }
    if (type.is_schemaless) {
      add_equal({type.id, true},
                filter_on(schema::kLabelsProperty, table_.is_edge ? "in" : "contains"));
    }
    for (const auto& tuple : index::indexed_tuples(type)) {
      index::Lookup lookup{type.id};
      for (const std::size_t property : tuple) {
        lookup.properties.push_back(type.properties[property].name);
        const Filter* const equal = filter_on(property, "in");
        add_equal(lookup, equal);
        add_range(lookup, property, Column::Role::kValue);
        if (equal == nullptr || equal->values.size() != 1) break;
        lookup.equal.push_back(equal->values[0]);
      }
    }
    std::ranges::stable_sort(choices, std::greater(),
                             [](const Lookups& each) { return each[0].equal.size(); });
    return choices;
  }

  Result<bool> is_selective(const Lookups& lookups) const {
    // Estimates count hidden rows, and EXPLAIN ANALYZE shows the choice.
    if (sources_.image.may_hide(table_.type->id)) return !lookups[0].equal.empty();
    BRAID_ASSIGN(const std::uint64_t all, estimate_rows(sources_, table_));
    // The index of a property also has the rows of other labels.
    const std::uint64_t limit =
        std::max(table_.label ? std::min(kCheapLookups, all) : kCheapLookups, all / kRowsPerLookup);
    std::uint64_t matches = 0;
    for (const index::Lookup& lookup : lookups) {
      BRAID_ASSIGN(const std::uint64_t count,
                   index::estimate(sources_.image, lookup, sources_.indexes));
      matches += count;
      if (matches > limit) return false;
    }
    return true;
  }

  Status read_index(const Lookups& lookups) {
    for (const index::Lookup& lookup : lookups) {
      BRAID_ASSIGN(const auto cursor, index::open(sources_.image, lookup, sources_.indexes));
      while (true) {
        BRAID_ASSIGN(auto match, cursor->next());
        if (!match) break;
        BRAID_TRY(budget_.poll());
        ids_.insert(std::move(match->id));
      }
    }
    return read_ids("index");
  }

  Status read_blocks() {
    const table::MayGoOn may_go_on = [this] { return budget_.poll(); };
    BRAID_ASSIGN(scan_.numbered, sources_.views.rows(sources_.image, table_.type->id, may_go_on));
    if (table_.label) {
      const runtime::Source source{sources_.image, sources_.views, sources_.indexes};
      const auto key = exec::DerivedViews::labelled_rows(table_.type->id, {{table_.label->name}});
      BRAID_ASSIGN(scan_.labelled,
                   exec::DerivedViews(source, may_go_on).get<index::LabelledRows>(key));
    }
    const bool has_values = std::ranges::any_of(scan_.request.columns, [&](const Column& column) {
      return is_sent_as_values(table_, column);
    });
    const std::uint32_t step = has_values ? kValueRowsMax : kBlockRowsMax;
    // Zone maps cover hidden rows, and EXPLAIN ANALYZE shows how many rows were skipped.
    if (sources_.image.may_hide(table_.type->id)) scan_.request.filters.clear();
    for (const table::RowBlock& block : scan_.numbered->base()->blocks()) {
      if (std::ranges::any_of(scan_.request.filters,
                              [&](const Filter& filter) { return zone_excludes(block, filter); }))
        continue;
      const table::RowNumber end = block.first + block.rows;
      if (next_row(block.first, end) < end) BRAID_TRY(block.source->check_ids(block.batch));
      for (auto row = next_row(block.first, end); row < end; row = next_row(row, end)) {
        const std::uint32_t begin = row - block.first;
        row += std::min(step, end - row);
        scan_.ranges.push_back({&block, begin, row - block.first});
      }
    }
    for (const table::RowNumber row : scan_.numbered->changed()) {
      if (const table::RowImage* const delta = scan_.numbered->delta(row)) BRAID_TRY(add(*delta));
    }
    return scan_.numbered->base()->damage();
  }

  /// The first row in [from, until) that the table may have; otherwise `until`.
  table::RowNumber next_row(table::RowNumber from, table::RowNumber until) const {
    return scan_.labelled != nullptr ? scan_.labelled->next(from, until) : from;
  }

  const Sources& sources_;
  Scan& scan_;
  const Table& table_;
  datum::Budget& budget_;
  std::set<std::string> ids_;
};

}  // namespace

Result<Scan> open_scan(const Sources& sources, ScanRequest request, datum::Budget& budget) {
  Scan scan{std::move(request)};
  ScanOpener opener(sources, scan, budget);
  BRAID_TRY(scan.request.table.type == nullptr ? opener.open_user_table()
                                               : opener.open_graph_table());
  return scan;
}

Result<std::uint64_t> estimate_rows(const Sources& sources, const Table& counted) {
  if (counted.type == nullptr) return counted.rows_inserted;
  if (counted.label) return counted.label->count;
  std::uint64_t rows = kCheapLookups;                         // a guess for the unflushed rows
  if (sources.image.may_hide(counted.type->id)) return rows;  // EXPLAIN shows the estimate
  BRAID_ASSIGN(const auto pinned, sources.image.fragments(counted.type->id));
  for (const auto& each : pinned) {
    BRAID_ASSIGN(const auto fragment, sources.image.open(each));
    rows += fragment->rows();
  }
  return rows;
}

}  // namespace braid::engine::sql
