// SPDX-License-Identifier: Apache-2.0
// The operators that neither read the graph nor keep rows: Filter, Project, Unwind, Limit and
// ProcedureCall.
#include <algorithm>

#include <fmt/format.h>

#include "query/runtime/procedures.h"
#include "query/runtime/stages/stage.h"

namespace braid::runtime {
namespace {

class FilterStage final : public Stage {
 public:
  using Stage::Stage;

  Status push(Batch batch) override {
    using Mode = algebra::Filter::Mode;
    const auto& filter = details<algebra::Filter>();
    input_ = std::move(batch);
    if (filter.mode >= Mode::computable) return select_by_errors(filter);
    if (filter.mode == Mode::recheck && !context_.root.has_deferred_error) return Unit{};
    const auto rows = context_.evaluator.select(filter.conditions, input_);
    if (rows) {
      if (rows->size() < input_.size) input_ = extend(*rows);
    } else if (filter.mode == Mode::tentative && rows.error().code() == ErrorCode::type_error) {
      context_.root.has_deferred_error = true;
    } else {
      return rows.error();
    }
    return Unit{};
  }

 private:
  Status select_by_errors(const algebra::Filter& filter) {
    Selection rows;
    for (std::uint32_t row = 0; row < input_.size; ++row) {
      const Batch one = input_.row(row);
      bool has_failed = false;
      for (std::size_t i = 0; i < filter.conditions.size() && !has_failed; ++i) {
        const auto value = context_.evaluator.evaluate(filter.conditions[i], one);
        has_failed = !value.ok();
        if (has_failed && value.error().code() != ErrorCode::type_error) return value.error();
      }
      if (has_failed == (filter.mode == algebra::Filter::Mode::not_computable)) rows.push_back(row);
    }
    if (rows.size() < input_.size) input_ = extend(rows);
    return Unit{};
  }
};

class ProjectStage final : public Stage {
 public:
  using Stage::Stage;

  Status push(Batch batch) override {
    for (const algebra::Binding& binding : details<algebra::Project>().bindings) {
      BRAID_ASSIGN(ColumnPointer values, context_.evaluator.evaluate(binding.value, batch));
      batch.set(binding.slot, std::move(values));
    }
    input_ = std::move(batch);
    return Unit{};
  }
  double rows_ahead(double more_input) const override { return more_input; }
};

class UnwindStage final : public RowExpander {
 public:
  using RowExpander::RowExpander;

  double rows_ahead(double more_input) const override {
    if (!list_.is(Type::list)) return 0;
    const Expression& list = details<algebra::Unwind>().list.value;
    const bool is_fixed = algebra::slots_of(list).empty() && !algebra::is_volatile(list);
    double rows = is_fixed ? more_input * static_cast<double>(list_.elements().size()) : 0;
    for (std::size_t row = row_ + 1; row < input_.size; ++row) {
      const Datum later = (*lists_)[row];
      if (later.is(Type::list)) rows += static_cast<double>(later.elements().size());
    }
    return rows + static_cast<double>(left_.size());
  }

 private:
  Status prepare() override {
    elements_ = {};
    BRAID_ASSIGN(lists_,
                 context_.evaluator.evaluate(details<algebra::Unwind>().list.value, input_));
    return Unit{};
  }
  Status start(std::size_t row) override {
    list_ = (*lists_)[row];
    left_ = {&list_, list_.is_null() ? 0U : 1U};
    if (list_.is(Type::list)) left_ = list_.elements();
    return Unit{};
  }
  Result<std::size_t> produce(std::size_t room) override {
    const std::size_t made = std::min(room, left_.size());
    for (const Datum& element : left_.first(made)) elements_.push_back(element);
    left_ = left_.subspan(made);
    return made;
  }
  void attach(Batch& out) override {
    out.set(details<algebra::Unwind>().list.slot, std::exchange(elements_, {}));
  }

  ColumnPointer lists_;
  Datum list_;
  std::span<const Datum> left_;
  Column elements_;
};

class LimitStage final : public Stage {
 public:
  using Stage::Stage;

  void reset(const Batch& argument) override {
    Stage::reset(argument);
    seen_ = 0;
  }
  Status push(Batch batch) override {
    BRAID_TRY(evaluate_range());
    const auto within = [&](std::uint64_t row) {
      return std::clamp(row, seen_, seen_ + batch.size) - seen_;
    };
    const Selection rows = positions(within(range_->begin), within(range_->end));
    seen_ += batch.size;
    input_ = rows.size() == batch.size ? std::move(batch) : batch.gather(rows);
    return Unit{};
  }
  // An invalid count is an error even if there are no rows.
  Status finish() override { return evaluate_range(); }
  bool is_satisfied() const override { return seen_ >= range_->end; }

 private:
  Status evaluate_range() {
    if (range_) return Unit{};
    BRAID_ASSIGN(range_, range_of(details<algebra::Limit>(), context_));
    return Unit{};
  }

  std::optional<RowRange> range_;
  std::uint64_t seen_ = 0;
};

class ProcedureStage final : public RowExpander {
 public:
  ProcedureStage(Context& context, const Operator& op)
      : RowExpander(context, op),
        call_(details<algebra::ProcedureCall>()),
        cursor_(open_procedure(call_, context)) {
    starts_small_ = call_.built_in != nullptr;
  }

 private:
  Status prepare() override {
    columns_.assign(call_.slots.size(), {});
    BRAID_ASSIGN(arguments_, context_.evaluator.evaluate(call_.arguments, input_));
    return Unit{};
  }
  Status start(std::size_t row) override {
    values_.clear();
    for (const ColumnPointer& argument : arguments_) values_.push_back((*argument)[row]);
    if (call_.built_in != nullptr)
      BRAID_TRY(located(complete_arguments(*call_.built_in, values_), call_.span));
    if (context_.writer) context_.writer->set_span(call_.span);
    BRAID_TRY(located(cursor_->start(values_), call_.span));
    return context_.budget.poll();
  }
  Result<std::size_t> produce(std::size_t room) override {
    Datum::List row(columns_.size());
    for (std::size_t made = 0; made < room; ++made) {
      BRAID_ASSIGN(const bool has_row, located(cursor_->next(row), call_.span));
      if (!has_row) return made;
      for (std::size_t i = 0; i < columns_.size(); ++i) {
        BRAID_TRY(row[i].charge(context_.budget));
        columns_[i].push_back(std::exchange(row[i], {}));
      }
      BRAID_TRY(context_.budget.step());
    }
    return room;
  }
  void attach(Batch& out) override {
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      out.set(call_.slots[i], std::exchange(columns_[i], {}));
    }
  }

  const algebra::ProcedureCall& call_;
  std::vector<ColumnPointer> arguments_;
  Datum::List values_;
  std::unique_ptr<ProcedureCursor> cursor_;
  std::vector<Column> columns_;
};

Result<std::uint64_t> row_count_of(const Expression& count, std::string_view clause,
                                   Context& context) {
  BRAID_ASSIGN(const Datum value, context.evaluator.single(count));
  if (value.is(Type::natural)) return std::uint64_t{INT64_MAX};
  if (!value.is(Type::integer)) {
    return located(datum::fault("SyntaxError", "InvalidArgumentType",
                                datum::wrong_type(clause, "an Integer", value).message()),
                   count.span);
  }
  if (value.bits() >= 0) return static_cast<std::uint64_t>(value.bits());
  return located(datum::fault("SyntaxError", "NegativeIntegerArgument",
                              fmt::format("{} is {}; it cannot be negative", clause, value.bits())),
                 count.span);
}

}  // namespace

Result<RowRange> range_of(const algebra::Limit& limit, Context& context) {
  RowRange range;
  if (limit.offset) {
    BRAID_ASSIGN(range.begin, row_count_of(*limit.offset, "SKIP", context));
  }
  if (!limit.count) return range;
  BRAID_ASSIGN(const std::uint64_t count, row_count_of(*limit.count, "LIMIT", context));
  range.end = range.begin + count;
  return range;
}

StagePointer make_row_stage(Context& context, const Operator& op) {
  if (algebra::is<algebra::Filter>(op)) return std::make_unique<FilterStage>(context, op);
  if (algebra::is<algebra::Project>(op)) return std::make_unique<ProjectStage>(context, op);
  if (algebra::is<algebra::Unwind>(op)) return std::make_unique<UnwindStage>(context, op);
  if (algebra::is<algebra::Limit>(op)) return std::make_unique<LimitStage>(context, op);
  BRAID_ASSERT(algebra::is<algebra::ProcedureCall>(op));
  return std::make_unique<ProcedureStage>(context, op);
}

}  // namespace braid::runtime
