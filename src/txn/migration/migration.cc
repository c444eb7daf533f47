// SPDX-License-Identifier: Apache-2.0
#include "txn/migration/migration.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/value/convert.h"
#include "base/value/value_text.h"
#include "storage/schema/default_value.h"
#include "storage/table/effects.h"
#include "storage/table/label_scan.h"
#include "storage/table/row_cursor.h"
#include "txn/merge/merged_rows.h"
#include "txn/migration/conversion.h"

namespace braid::merge {
namespace {

/// Takes the rows of a table to its next version.
class RowWidening {
 public:
  /// Both outlive it.
  RowWidening(const schema::RecordType& before, const schema::RecordType& after)
      : before_(before), after_(after) {
    for (std::size_t i = 0; i < after.properties.size(); ++i) {
      const schema::Property& property = after.properties[i];
      const schema::Property* const was = schema::previous_property(before, property);
      if (was != nullptr && after.property(was->id) == nullptr &&
          before.property(property.id) == nullptr &&
          columnar::is_widening(was->type, property.type))
        columns_.emplace(*before.property_index(was->id), i);
    }
  }

  /// The properties whose values move to a new id: their positions before and after.
  const std::map<std::size_t, std::size_t>& columns() const { return columns_; }
  bool has_values(const table::RowImage& stored) const {
    return std::ranges::any_of(
        columns_, [&](const auto& column) { return !stored.values[column.first].is_null(); });
  }
  /// A value that does not fit keeps its type.
  table::RowImage convert(table::RowImage stored) const {
    std::vector<Value> widened;
    widened.reserve(columns_.size());
    for (const auto& [from, to] : columns_) {
      widened.push_back(columnar::convert_exactly(std::exchange(stored.values[from], Value()),
                                                  after_.properties[to].type.kind));
    }
    table::RowImage row = table::convert_row(std::move(stored), before_, after_);
    auto value = widened.begin();
    for (const auto& column : columns_) row.values[column.second] = std::move(*value++);
    return row;
  }
  /// The converted row without the values that have moved.
  table::RowImage without_values(table::RowImage row) const {
    for (const auto& column : columns_) row.values[column.second] = Value();
    return row;
  }
  /// Names the first value of the converted row that does not fit.
  std::optional<Violation> find_misfit(bool is_edge, const table::RowImage& row) const {
    for (const auto& [from, to] : columns_) {
      if (table::check_assigned(after_, to, row.values[to])) continue;
      constexpr std::size_t kShownBytesMax = 80;
      std::string shown;
      columnar::append_json(shown, row.values[to]);
      if (shown.size() > kShownBytesMax) shown = "a value";
      const schema::Property& property = after_.properties[to];
      Violation violation{Violation::Kind::kValue, "type", {&after_, is_edge}, row.id};
      violation.members = {{schema::Member::Kind::property, to}};
      violation.message =
          fmt::format("{} of {} has {}, which {} cannot hold exactly", property.name, after_.name,
                      shown, columnar::name_of(property.type.kind));
      return violation;
    }
    return std::nullopt;
  }

 private:
  const schema::RecordType& before_;
  const schema::RecordType& after_;
  std::map<std::size_t, std::size_t> columns_;
};

/// Adds "Type" or "Type.property" for the data of the row that `after` drops.
void note_dropped(const schema::Schema& earlier, schema::TypeRef before, schema::TypeRef after,
                  const RowWidening& widening, const table::RowImage& row,
                  std::vector<std::string>& names) {
  const auto note = [&](const std::string& name) {
    if (std::ranges::find(names, name) == names.end()) names.push_back(name);
  };
  if (!after) {
    const schema::EdgeType* const edge = before.edge();
    if (edge == nullptr || edge->table_count == 1) return note(before->name);
    return note(before->name + " (" + earlier.from_type(*edge).name + " -> " +
                earlier.to_type(*edge).name + ")");
  }
  for (std::size_t i = 0; i < row.values.size(); ++i) {
    const schema::Property& property = before->properties[i];
    if (!row.values[i].is_null() && after->property(property.id) == nullptr &&
        !widening.columns().contains(i))
      note(before->name + "." + property.name);
  }
}

bool has_default_member(const schema::RecordType& type, std::uint32_t constraint) {
  return std::ranges::any_of(type.uniques[constraint], [&](const schema::Member& member) {
    return member.kind == schema::Member::Kind::property &&
           !type.properties[member.property].default_value.is_null();
  });
}

/// The labels or edge types of a schemaless table that get a constraint or a new unique index.
std::vector<std::string> constrained_labels(const schema::RecordType& before,
                                            const TableStep& step) {
  const schema::RecordType& after = *step.type.record;
  std::set<std::string> labels;
  const auto kept = static_cast<std::ptrdiff_t>(before.named.difference_to(after.named).kept);
  for (auto added = std::next(after.named.begin(), kept); added != after.named.end(); ++added) {
    if ((*added)->constrains_values())
      labels.insert((*added)->labels.begin(), (*added)->labels.end());
  }
  for (const std::uint32_t i : step.new_indexes) {
    for (const schema::Member& member : after.uniques[i]) {
      if (member.kind == schema::Member::Kind::label) labels.insert(member.name);
    }
  }
  return {labels.begin(), labels.end()};
}

Result<table::StoredRow> take_row(const table::Image& image, TableId table,
                                  table::RowCursor& cursor) {
  if (!cursor.valid()) return Error(ErrorCode::corrupt, "a row that was checked is missing");
  BRAID_ASSIGN(table::StoredRow stored, image.read(table, cursor.pointer()));
  if (stored.row.id != cursor.id()) {
    return Error(ErrorCode::corrupt, "the state names a row that the log does not hold")
        .with("id", cursor.id())
        .with("position", stored.stamp.value);
  }
  BRAID_TRY(cursor.next());
  return stored;
}

}  // namespace

Migration::Migration(history::Store store, const table::Image& stored,
                     std::shared_ptr<const schema::Catalog> catalog)
    : store_(std::move(store)),
      stored_(stored.uncached()),
      catalog_(std::move(catalog)),
      schema_(catalog_->schema()),
      is_conversion_(stored.schema().is_schemaless() && !schema_.is_schemaless()),
      hash_(table::content_hash_salt(store_.graph)),
      ranges_(store_) {}

Result<ViolationList> Migration::check(SchemaPlan& plan, std::size_t listed_max) {
  MigrationChecks checks(store_, schema_, listed_max);
  BRAID_TRY(is_conversion_ ? check_conversion(checks, plan) : check_tables(checks, plan));
  return checks.finish();
}

Status Migration::scan(TableId table, std::vector<std::string> labels, const RowCheck& visit) {
  tables_read_.insert(table);
  Range range;
  const table::LabelScan wanted{table, std::move(labels), {}, [this] { return store_.poll(); }};
  BRAID_TRY(table::scan_labels(stored_, wanted, [&](table::ScannedRow& row) -> Status {
    BRAID_TRY(store_.step_row());
    BRAID_ASSIGN(table::StoredRow stored, row.take());
    BRAID_ASSIGN(const std::optional<TableId> target, visit(std::move(stored)));
    if (target != range.table || !row.is_adjacent()) BRAID_TRY(end_range(range));
    if (target && range.rows++ == 0) range = {*target, std::string(row.id()), 1};
    return Unit{};
  }));
  return end_range(range);
}

Status Migration::end_range(Range& range) {
  if (range.rows == 0) return Unit{};
  written_rows_ += range.rows;
  tables_written_.insert(range.table);
  std::string key;
  base::put_big_endian(key, range.table.value);
  base::ByteWriter rows;
  rows.varint(std::exchange(range.rows, 0));
  return ranges_.add(key + range.first_id, rows.view());
}

Status Migration::check_conversion(MigrationChecks& checks, SchemaPlan& plan) {
  for (const schema::EdgeType& edge : schema_.edge_types()) {
    if (edge.cardinality.limits()) checks.count_edges(edge);
  }
  Conversion conversion(store_, schema_, plan);
  for (const schema::TypeRef before : schema::types_of(stored_.schema())) {
    BRAID_TRY(
        scan(before->id, {}, [&](const table::StoredRow& stored) -> Result<std::optional<TableId>> {
          const table::RowImage& row = stored.row;
          hash_.drop(*before.record, before.is_edge, row, nullptr);
          BRAID_ASSIGN(Conversion::Typed typed,
                       before.is_edge ? conversion.add_edge(row) : conversion.add_node(row));
          if (!typed.type) return std::optional<TableId>();
          vectors_.clear(*typed.type.record, stored.stamp, typed.row);
          BRAID_TRY(check_row({typed.type, true}, typed.row, checks));
          written_bytes_ += stored_bytes(typed.row);
          return std::optional(typed.type->id);
        }));
  }
  conversion.finish();
  return Unit{};
}

Status Migration::check_tables(MigrationChecks& checks, SchemaPlan& plan) {
  const SchemaStep change(stored_.schema(), schema_);
  for (const schema::EdgeType& edge : schema_.edge_types()) {
    if (change.tightens_cardinality(edge.id)) checks.count_edges(edge);
  }
  for (const schema::TypeRef before : schema::types_of(stored_.schema())) {
    const TableId id = before->id;
    const schema::TypeRef after{table::type_of(schema_, id), before.is_edge};
    if (after.record == before.record && !checks.is_counted(id)) continue;
    TableStep step = change.of(id);
    if (vectors_.concerns(id)) step.tightens_values = true;
    if (!step.needs_scan() && !checks.is_counted(id)) continue;
    const RowWidening widening(*before.record, after ? *after.record : *before.record);
    if (!widening.columns().empty()) step.tightens_values = true;
    const bool concerns_all =
        !before->is_schemaless || !after || step.drops_values || vectors_.concerns(id);
    const auto labels =
        concerns_all ? std::vector<std::string>() : constrained_labels(*before.record, step);
    BRAID_TRY(scan(id, labels, [&](table::StoredRow stored) -> Result<std::optional<TableId>> {
      table::RowImage& row = stored.row;
      if (step.drops_values) {
        hash_.drop(*before.record, before.is_edge, row, after.record);
        note_dropped(stored_.schema(), before, after, widening, row, plan.dropped_data);
      }
      if (!after) return std::optional<TableId>();
      const bool is_widened = widening.has_values(row);
      row = widening.convert(std::move(row));
      if (std::optional<Violation> misfit = widening.find_misfit(after.is_edge, row)) {
        BRAID_TRY(checks.add_to_counts(after, row));
        BRAID_TRY(checks.report(*std::move(misfit)));
        return std::optional<TableId>();
      }
      const bool is_cleared = vectors_.clear(*after.record, stored.stamp, row);
      BRAID_ASSIGN(const bool is_written, check_row(step, row, checks));
      if (!is_written && !is_widened && !is_cleared) return std::optional<TableId>();
      written_bytes_ += stored_bytes(row);
      return std::optional(id);
    }));
  }
  return Unit{};
}

Result<bool> Migration::check_row(const TableStep& step, table::RowImage& row,
                                  MigrationChecks& checks) {
  const schema::RecordType& type = *step.type.record;
  BRAID_TRY(checks.add_to_counts(step.type, row));
  if (step.changes_endpoints) BRAID_TRY(check_endpoints(*step.type.edge(), row, checks));
  bool is_written = false;
  if (step.tightens_values) {
    const auto nulls = std::ranges::count_if(row.values, &Value::is_null);
    schema::fill_defaults(type, row.values);
    is_written = std::ranges::count_if(row.values, &Value::is_null) != nulls;
    BRAID_ASSIGN(auto violation, value_violation(schema_, step.type, row, store_));
    if (violation) {
      BRAID_TRY(checks.report(*std::move(violation)));
      if (is_mistyped(type, row)) return false;
    }
  }
  for (const std::uint32_t i : table::uniques_for(type, row)) {
    const bool is_new = is_conversion_ || std::ranges::binary_search(step.new_indexes, i);
    // A default can make the tuples of an existing constraint equal.
    if (!is_new && !(step.tightens_values && has_default_member(type, i))) continue;
    const auto tuple = table::unique_tuple(type, type.uniques[i], row);
    if (!tuple) continue;
    BRAID_TRY(checks.add_unique(type.id, i, *tuple, row.id));
    is_written = is_written || is_new;  // keeps_unique_index() explains why
  }
  return is_written;
}

Status Migration::check_endpoints(const schema::EdgeType& type, const table::RowImage& row,
                                  MigrationChecks& checks) {
  for (const state::Direction end : {state::Direction::kOut, state::Direction::kIn}) {
    const TableId nodes = end_table(schema_, {&type, true}, end);
    const std::string& node = end == state::Direction::kOut ? row.src : row.dst;
    if (table::type_of(stored_.schema(), nodes) != nullptr) {
      tables_read_.insert(nodes);
      BRAID_ASSIGN(const auto found, stored_.find(nodes, node));
      if (found) continue;
    }
    return checks.report(endpoint_violation(schema_, type, row.id, end, node));
  }
  return Unit{};
}

Status Migration::scan_migrated(TableId table,
                                const std::function<Status(table::StoredRow)>& visit) const {
  const schema::RecordType& type = *table::type_of(schema_, table);
  const RowWidening widening(*table::type_of(stored_.schema(), table), type);
  BRAID_ASSIGN(const table::TableParts parts, table::TableParts::of(stored_, table));
  table::RowCursor cursor(stored_, parts);
  BRAID_TRY(cursor.seek(""));
  while (cursor.valid()) {
    BRAID_TRY(store_.step_row());
    BRAID_ASSIGN(table::StoredRow stored, take_row(stored_, table, cursor));
    stored.row = widening.convert(std::move(stored.row));
    schema::fill_defaults(type, stored.row.values);
    vectors_.clear(type, stored.stamp, stored.row);
    BRAID_TRY(visit(std::move(stored)));
  }
  return Unit{};
}

Result<FinishedRows> Migration::produce(const ChangeSink& sink) {
  ChangeSummary summary;
  schema::TypeRef type;
  const schema::RecordType* source = nullptr;
  table::TableParts parts;
  std::unique_ptr<table::RowCursor> cursor;
  std::unique_ptr<RowWidening> widening;
  BRAID_TRY(ranges_.scan([&](const TemporarySorter::Record& range) -> Status {
    const TableId id{base::big_endian_u64(range.key.substr(0, sizeof(TableId::value)))};
    if (!type || type->id != id) {
      type = {table::type_of(schema_, id), schema_.edge_type(id) != nullptr};
      source = is_conversion_ ? schema::types_of(stored_.schema())[type.is_edge ? 1 : 0].record
                              : table::type_of(stored_.schema(), id);
      BRAID_ASSIGN(parts, table::TableParts::of(stored_, source->id));
      cursor = std::make_unique<table::RowCursor>(stored_, parts);
      if (!is_conversion_) widening = std::make_unique<RowWidening>(*source, *type.record);
    }
    BRAID_TRY(cursor->seek(range.key.substr(sizeof(TableId::value))));
    for (std::uint64_t left = base::ByteReader(range.payload).varint(); left > 0; --left) {
      BRAID_TRY(store_.step_row());
      BRAID_ASSIGN(table::StoredRow stored, take_row(stored_, source->id, *cursor));
      table::RowImage after = is_conversion_ ? typed_row(*type.record, stored.row)
                                             : widening->convert(std::move(stored.row));
      std::optional<table::StoredRow> before;
      if (!is_conversion_) before = table::StoredRow{stored.stamp, after};
      schema::fill_defaults(*type.record, after.values);
      vectors_.clear(*type.record, stored.stamp, after);
      // The first pass has taken the values under the old ids out of the hash.
      const table::RowImage hashed =
          before ? widening->without_values(before->row) : table::RowImage();
      hash_.replace(*type.record, type.is_edge, before ? &hashed : nullptr, &after);
      BRAID_ASSIGN(const bool is_omitted,
                   is_written_ ? is_written_(id, after.id) : Result<bool>(false));
      if (is_omitted) continue;
      BRAID_TRY(sink(type, summary.add(type, before, std::move(after))));
    }
    return Unit{};
  }));
  FinishedRows rows = std::move(summary).finish();
  rows.built.changes.hash_parts = hash_.parts();
  return rows;
}

}  // namespace braid::merge
