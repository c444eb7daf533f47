// SPDX-License-Identifier: Apache-2.0
#include "clients/capi/column_query.h"

#include <algorithm>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/columns/arrow/property_column.h"
#include "braid/query_warnings.h"
#include "engine/core/access/permit.h"
#include "engine/statements/query_run.h"

namespace braid::capi {
namespace {

using columnar::ScalarKind;
using datum::Datum;

/// Builds the parts of one column. It falls back to values at the first cell that does not fit.
class PartBuilder {
 public:
  PartBuilder(runtime::Context& context, const algebra::Statement::Output& output,
              const std::optional<columnar::PropertyType>& declared)
      : context_(context), output_(output) {
    if (declared && output.convert) narrowed_ = declared->kind;
  }

  Status append(const datum::Column& column, std::size_t rows) {
    if (is_undecided() && rows >= kElementRowsMin) BRAID_TRY(begin_elements(column));
    if (!members_.empty()) {
      if (has_only_table(column)) return append_elements(column, rows);
      BRAID_TRY(fall_back());
    }
    for (std::size_t row = 0; row < rows;) {
      if (is_undecided()) begin(column[row]);
      const std::size_t first = row;
      if (builder_) {
        row = append_scalars(column, row, rows);
      } else if (holds_values_) {
        BRAID_TRY(append_other(column[row++]));
      } else {
        ++row;
      }
      rows_ += row - first;
      if (builder_ && row < rows) BRAID_TRY(fall_back());
    }
    return Unit{};
  }

  /// Requires: it is empty.
  void hold_values() { holds_values_ = true; }

  std::uint64_t bytes() const {
    std::uint64_t total = builder_ ? builder_->memory_bytes() : value_bytes_;
    for (const PartBuilder& member : members_) total += member.bytes();
    return is_undecided() ? rows_ * sizeof(std::int64_t) : total;
  }

  Table::Part finish() {
    if (builder_) {
      part_.array = builder_->finish();
      expected_rows_ = part_.array->length();
      const bool has_bytes = columnar::arrow::has_offsets(part_.array->type().id());
      expected_bytes_ = has_bytes ? static_cast<std::size_t>(part_.array->offsets().back()) : 0;
    }
    for (PartBuilder& member : members_) part_.members.push_back(member.finish());
    members_.clear();
    rows_ = 0;
    builder_.reset();
    holds_values_ = false;
    value_bytes_ = 0;
    return std::exchange(part_, {});
  }

 private:
  /// Fewer nodes or edges are quicker as values.
  static constexpr std::size_t kElementRowsMin = 32;

  /// Whether all cells so far are null.
  bool is_undecided() const { return !builder_ && !holds_values_ && members_.empty(); }

  bool has_only_table(const datum::Column& column) const {
    for (std::size_t row = 0; row < column.size(); ++row) {
      if (!column.is_null(row) &&
          (column.packed_type() != type_ || runtime::table_position(column.bits()[row]) != table_))
        return false;
    }
    return column.is_packed() && !column.is_constant();
  }

  /// Stores the members of nodes or edges by column, if all are from one typed table.
  Status begin_elements(const datum::Column& column) {
    std::size_t row = 0;
    while (row + 1 < column.size() && column.is_null(row)) ++row;
    const Datum sample = column[row];
    if (!sample.is_element() || output_.convert || context_.graph.schema().is_schemaless())
      return Unit{};
    type_ = sample.type();
    table_ = runtime::table_position(sample.bits());
    if (!has_only_table(column)) return Unit{};
    BRAID_ASSIGN(const Value value, context_.graph.to_value(sample));
    const Value::Object& object = *value.as<Value::Object>();
    Value::Object common{object.names, {Value(), object.values[Table::Part::kLabelsMember]}};
    common.names.resize(first_property());
    for (const auto& property : context_.graph.table_at(table_).type().properties) {
      if (property.name.starts_with('@')) return Unit{};  // a value escapes such a name
      common.names.push_back(property.name);
    }
    common.values.resize(common.names.size());
    for (std::size_t i = 0; i < common.names.size(); ++i)
      members_.emplace_back(context_, output_, std::nullopt).rows_ = rows_;
    part_.element = Value::tagged(value.tag(), std::move(common));
    return Unit{};
  }

  /// The id, the labels or type, and the endpoints of an edge come first.
  std::size_t first_property() const { return type_ == datum::Type::edge ? 4 : 2; }

  Result<datum::Column> member_of(const datum::Column& elements, std::size_t member) {
    runtime::GraphView& graph = context_.graph;
    if (member >= first_property())
      return graph.property(elements, part_.element.as<Value::Object>()->names[member]);
    return runtime::build_column(
        elements.size(), context_.budget, [&](std::size_t row) -> Result<Datum> {
          if (elements.is_null(row)) return Datum();
          return member == 0 ? graph.id(elements.bits()[row])
                             : graph.end_id(elements.bits()[row], member == 2);
        });
  }

  Status append_elements(const datum::Column& column, std::size_t rows) {
    std::uint64_t total = 0;
    for (std::size_t i = 0; i < members_.size(); ++i) {
      if (i == Table::Part::kLabelsMember) continue;
      BRAID_ASSIGN(const datum::Column values, member_of(column, i));
      BRAID_TRY(members_[i].append(values, rows));
      BRAID_TRY(context_.budget.check_room(total += members_[i].bytes()));
    }
    rows_ += rows;
    return Unit{};
  }

  std::optional<ScalarKind> array_kind(const Datum& cell) const {
    if (output_.convert) return cell.is_number() ? narrowed_ : std::nullopt;
    switch (cell.type()) {
      case datum::Type::boolean: return ScalarKind::boolean;
      case datum::Type::integer: return ScalarKind::i64;
      case datum::Type::real: return ScalarKind::f64;
      case datum::Type::string: return ScalarKind::string;
      case datum::Type::bytes: return ScalarKind::blob;
      case datum::Type::date: return ScalarKind::date;
      case datum::Type::date_time: return ScalarKind::date_time;
      default: return std::nullopt;
    }
  }

  /// The first cell that is not null decides the kind.
  void begin(const Datum& cell) {
    if (cell.is_null()) return;
    const auto kind = array_kind(cell);
    holds_values_ = !kind;
    if (!kind) {
      part_.values.resize(rows_);
      value_bytes_ = rows_ * sizeof(Value);
      return;
    }
    type_ = cell.type();
    part_.type.kind = *kind;
    builder_ = columnar::arrow::make_builder(columnar::arrow::data_type_of(part_.type));
    builder_->reserve(expected_rows_);
    if (columnar::arrow::has_offsets(builder_->type().id()))
      as<columnar::arrow::BytesBuilder>().reserve_bytes(expected_bytes_ + (expected_bytes_ / 8));
    if (rows_ > 0) builder_->append_nulls(rows_);
  }

  Status fall_back() {
    const std::size_t rows = rows_;
    const Table::Part so_far = finish();
    holds_values_ = true;
    for (; rows_ < rows; ++rows_) {
      value_bytes_ += runtime::size_of(part_.values.emplace_back(so_far[rows_]));
      BRAID_TRY(context_.budget.check_room(value_bytes_));
    }
    return Unit{};
  }

  template <class Builder>
  Builder& as() {
    return static_cast<Builder&>(*builder_);
  }

  template <class T, class Builder = columnar::arrow::FixedBuilder<T>>
  std::size_t append_packed(const datum::Column& column, std::size_t row, std::size_t rows) {
    auto& out = as<Builder>();
    if constexpr (sizeof(T) == sizeof(std::int64_t)) {
      if (column.packed_type() == type_ && !column.is_constant() && column.nulls().empty()) {
        out.append({reinterpret_cast<const T*>(column.bits().data()) + row, rows - row});
        return rows;
      }
    }
    for (; row < rows; ++row) {
      const Datum cell = column[row];
      if (cell.is_null()) {
        out.append_null();
        continue;
      }
      if (!cell.is(type_) || !cell.is_packed()) break;
      if constexpr (std::is_floating_point_v<T>) {
        out.append(static_cast<T>(cell.as_real()));
      } else {
        if (type_ == datum::Type::date && !std::in_range<std::int32_t>(cell.bits())) break;
        out.append(static_cast<T>(cell.bits()));
      }
    }
    return row;
  }

  std::size_t append_bytes(const datum::Column& column, std::size_t row, std::size_t rows) {
    auto& out = as<columnar::arrow::BytesBuilder>();
    for (; row < rows; ++row) {
      if (column.is_null(row)) {
        out.append_null();
        continue;
      }
      if (column.is_packed()) break;
      const Datum& cell = column.datums()[row * column.stride()];
      // Beyond this size, the cells become values, whose memory is checked one by one.
      if (!cell.is(type_) || out.memory_bytes() > 4 * Table::kChunkBytes) break;
      if (!out.append(cell.text())) break;
    }
    return row;
  }

  /// Returns the first row that does not fit.
  std::size_t append_scalars(const datum::Column& column, std::size_t row, std::size_t rows) {
    switch (part_.type.kind) {
      case ScalarKind::boolean:
        return append_packed<bool, columnar::arrow::BooleanBuilder>(column, row, rows);
      case ScalarKind::i32:
      case ScalarKind::date: return append_packed<std::int32_t>(column, row, rows);
      case ScalarKind::i64:
      case ScalarKind::date_time: return append_packed<std::int64_t>(column, row, rows);
      case ScalarKind::u32: return append_packed<std::uint32_t>(column, row, rows);
      case ScalarKind::u64: return append_packed<std::uint64_t>(column, row, rows);
      case ScalarKind::f32: return append_packed<float>(column, row, rows);
      case ScalarKind::f64: return append_packed<double>(column, row, rows);
      default: return append_bytes(column, row, rows);
    }
  }

  Status append_other(const Datum& cell) {
    std::uint64_t element_bytes = 0;
    const auto read_element = [&](const Datum& element) -> Result<Value> {
      BRAID_ASSIGN(Value read, context_.graph.to_value(element));
      element_bytes += runtime::size_of(read);
      BRAID_TRY(context_.budget.admit(element_bytes));
      return read;
    };
    BRAID_ASSIGN(Value value, datum::to_value(cell, read_element));
    if (output_.convert) value = output_.convert(std::move(value));
    const std::uint64_t size = runtime::size_of(part_.values.emplace_back(std::move(value)));
    value_bytes_ += size;
    BRAID_TRY(context_.budget.step(size / sizeof(Value)));
    return context_.budget.check_room(value_bytes_);
  }

  runtime::Context& context_;
  const algebra::Statement::Output& output_;
  /// The declared kind of a .gq column, if it is narrower than the executor's numbers.
  std::optional<ScalarKind> narrowed_;
  datum::Type type_ = datum::Type::null;
  std::unique_ptr<columnar::arrow::ArrayBuilder> builder_;
  /// Of the nodes or edges of the table at position `table_`.
  std::vector<PartBuilder> members_;
  std::size_t table_ = 0;
  Table::Part part_;
  std::size_t rows_ = 0;
  bool holds_values_ = false;
  std::uint64_t value_bytes_ = 0;
  /// The sizes of the previous part.
  std::size_t expected_rows_ = 0;
  std::size_t expected_bytes_ = 0;
};

/// Whether the plan only reads the row that a key or an id names.
bool reads_one_row(const algebra::Relation& relation) {
  return std::ranges::all_of(relation, [](const algebra::Operator& op) {
    const auto* const lookup = algebra::as<algebra::IndexLookup>(op);
    if (lookup == nullptr) return algebra::is<algebra::Filter, algebra::Project>(op);
    return lookup->by <= algebra::IndexLookup::By::key && !lookup->one_of;
  });
}

Status collect_chunks(const algebra::Statement& plan, runtime::Context& context,
                      runtime::Pipeline& pipeline, Table& out) {
  out.chunks.clear();
  std::vector<PartBuilder> builders;
  builders.reserve(plan.outputs.size());
  for (std::size_t i = 0; i < plan.outputs.size(); ++i)
    builders.emplace_back(context, plan.outputs[i],
                          out.declared.empty() ? std::nullopt : out.declared[i]);
  // Setting up the arrays would take longer than such a read.
  if (reads_one_row(plan.relation)) std::ranges::for_each(builders, &PartBuilder::hold_values);
  datum::Reservation memory(context.budget);
  for (std::size_t rows = 0;;) {
    BRAID_TRY(context.budget.poll());
    BRAID_ASSIGN(const runtime::Batch batch, pipeline.next());
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < builders.size() && batch.size > 0; ++i) {
      BRAID_TRY(builders[i].append(*batch.column(plan.outputs[i].slot), batch.size));
      bytes += builders[i].bytes();
      BRAID_TRY(context.budget.check_room(bytes));
    }
    rows += batch.size;
    if (rows > 0 && (batch.size == 0 || rows >= Table::kChunkRows || bytes >= Table::kChunkBytes)) {
      out.chunks.push_back({out.size(), std::exchange(rows, 0)});
      for (PartBuilder& builder : builders) out.chunks.back().parts.push_back(builder.finish());
      BRAID_TRY(memory.grow(bytes));
      if (batch.size > 0) BRAID_TRY(pipeline.check_room(builders.size()));
    }
    if (batch.size == 0) return Unit{};
  }
}

}  // namespace

Result<Table> query_columns(const Snapshot& snapshot, const engine::QueryText& query,
                            const Parameters& parameters, const QueryOptions& options) {
  BRAID_ASSIGN(const auto* const core, engine::authorised_core(snapshot, Action::kRead));
  BRAID_ASSIGN(const auto run, engine::QueryRun::start(*core, query, parameters, options));
  const engine::CompiledQuery* const compiled = run->batched();
  if (compiled == nullptr) {
    BRAID_ASSIGN(engine::TypedResult rows, run->collect_with_types());
    for (Warning& text : query_warnings(snapshot, query.text, parameters, query.language))
      rows.warnings.push_back(std::move(text));
    return Table::of(std::move(rows));
  }
  Table table{run->columns(), engine::static_types_of(*compiled)};
  BRAID_TRY(run->read_batches([&table](const auto& plan, auto& context, auto& pipeline) {
    return collect_chunks(plan, context, pipeline, table);
  }));
  if (const auto& find = compiled->statement().warnings) table.warnings = find(parameters, 0);
  if (core->catalog()->schema().is_schemaless())
    table.warnings = query_warnings(snapshot, query.text, parameters, query.language);
  if (table.size() <= 1 && core->catalog()->schema().is_schemaless()) {
    runtime::Rows rows(table.size());
    for (std::size_t i = 0; !rows.empty() && i < table.columns.size(); ++i)
      rows.front().push_back(table.cell(0, i));
    run->note_first_rows(rows);
  }
  for (Warning& text : run->warnings()) table.warnings.push_back(std::move(text));
  return table;
}

}  // namespace braid::capi
