// SPDX-License-Identifier: Apache-2.0
#include "clients/capi/column_query.h"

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
    for (std::size_t row = 0; row < rows;) {
      if (!builder_ && !holds_values_) begin(column[row]);
      if (builder_) {
        row = append_scalars(column, row, rows);
        if (row < rows) fall_back();
      } else {
        BRAID_TRY(append_other(column[row++]));
      }
    }
    return Unit{};
  }

  std::uint64_t bytes() const { return builder_ ? builder_->memory_bytes() : value_bytes_; }

  Table::Part finish() {
    if (builder_) {
      part_.array = builder_->finish();
      expected_rows_ = part_.array->length();
      const bool has_bytes = columnar::arrow::has_offsets(part_.array->type().id());
      expected_bytes_ = has_bytes ? static_cast<std::size_t>(part_.array->offsets().back()) : 0;
    }
    builder_.reset();
    holds_values_ = false;
    value_bytes_ = 0;
    return std::exchange(part_, {});
  }

 private:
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
    if (!kind) return;
    type_ = cell.type();
    part_.type.kind = *kind;
    builder_ = columnar::arrow::make_builder(columnar::arrow::data_type_of(part_.type));
    builder_->reserve(expected_rows_);
    if (columnar::arrow::has_offsets(builder_->type().id()))
      as<columnar::arrow::BytesBuilder>().reserve_bytes(expected_bytes_ + (expected_bytes_ / 8));
    if (!part_.values.empty()) builder_->append_nulls(std::exchange(part_.values, {}).size());
  }

  void fall_back() {
    const Table::Part scalars = finish();
    holds_values_ = true;
    for (std::size_t row = 0; row < scalars.array->length(); ++row)
      value_bytes_ += runtime::size_of(part_.values.emplace_back(scalars[row]));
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
  Table::Part part_;
  bool holds_values_ = false;
  std::uint64_t value_bytes_ = 0;
  /// The sizes of the previous part.
  std::size_t expected_rows_ = 0;
  std::size_t expected_bytes_ = 0;
};

Status collect_chunks(const algebra::Statement& plan, runtime::Context& context,
                      runtime::Pipeline& pipeline, Table& out) {
  out.chunks.clear();
  std::vector<PartBuilder> builders;
  builders.reserve(plan.outputs.size());
  for (std::size_t i = 0; i < plan.outputs.size(); ++i)
    builders.emplace_back(context, plan.outputs[i],
                          out.declared.empty() ? std::nullopt : out.declared[i]);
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
    rows.warnings = query_warnings(snapshot, query.text, parameters, query.language);
    return Table::of(std::move(rows));
  }
  Table table{run->columns(), engine::static_types_of(*compiled)};
  BRAID_TRY(run->read_batches([&table](const auto& plan, auto& context, auto& pipeline) {
    return collect_chunks(plan, context, pipeline, table);
  }));
  if (const auto& find = compiled->statement().warnings) table.warnings = find(parameters);
  return table;
}

}  // namespace braid::capi
