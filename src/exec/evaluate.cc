// SPDX-License-Identifier: Apache-2.0
#include "exec/evaluate.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/assert.h"
#include "ir/type_predicates.h"

namespace braid::exec {
namespace {

using columnar::ScalarKind;
using columnar::Shape;
using ir::Expression;
using ir::Operator;
using TypeKind = ir::ExpressionType::Kind;

/// With the place in the query, if the fault is one of values.
Error placed(const Error& error, const Expression& expression) {
  const bool has_place = error.span() || error.code() != ErrorCode::type_error;
  return has_place || expression.span.length == 0 ? error : error.at(expression.span);
}

bool is_comparison(Operator op) { return op >= Operator::equal && op <= Operator::greater_equal; }

Vector texts(std::size_t rows) { return {Form::text, rows}; }

/// change_number() of lists.
Result<Vector> change_lists(Operator op, const Vector& lists, std::size_t rows,
                            const ir::ExpressionType& type, Limiter& limiter) {
  const auto work = std::make_shared<Work>(limiter);
  for (std::size_t row = 0; row < (lists.is_constant() ? 1 : rows); ++row) {
    if (!work->makes(bytes_at(lists, row))) return work->status().error();
  }
  BRAID_ASSIGN(Vector out, change_number(op, lists, rows, type));
  out.keep_holder(work);
  return out;
}

}  // namespace

TableId Evaluator::table_of(const Expression& expression) const {
  if (expression.op == Operator::group_key) {
    BRAID_ASSERT(inputs_.keys != nullptr);
    return table_of((*inputs_.keys)[expression.index]);
  }
  BRAID_ASSERT(expression.op == Operator::variable);
  return inputs_.variables[expression.index].table;
}

Result<Vector> Evaluator::identity(const Expression& expression, const Batch& batch) {
  const ir::Variable& variable = inputs_.variables[expression.index];
  const std::vector<RowNumber>& rows = batch.rows[expression.index];
  BRAID_ASSIGN(TableAccess* const table, inputs_.reader.table(variable.table));
  Vector out = texts(batch.size);
  for (std::size_t i = 0; i < batch.size; ++i) {
    if (rows[i] == kNoRow) {
      out.set_null(i);
      continue;
    }
    std::string_view& text = out.data<std::string_view>()[i];
    if (expression.op == Operator::type_name) {
      text = table->type().name;
    } else if (expression.op == Operator::row_id) {
      text = table->id(rows[i]);
    } else {
      BRAID_ASSIGN(const auto ends, table->ends(rows[i]));
      text = expression.op == Operator::source_id ? ends.source : ends.target;
    }
  }
  return out;
}

Result<Vector> Evaluator::leaf(const Expression& expression, const Batch& batch) {
  const std::size_t index = expression.index;
  switch (expression.op) {
    case Operator::literal: return Vector::constant(expression.literal, expression.type);
    case Operator::parameter: return Vector::constant(inputs_.parameters[index], expression.type);
    case Operator::now: {
      Vector now(Form::integer, 1);
      now.data<std::int64_t>()[0] = inputs_.now.ms;
      now.set_constant();
      return now;
    }
    case Operator::variable: {
      Vector out(Form::row, batch.size);
      out.column<RowNumber>() = batch.rows[index];
      for (std::size_t i = 0; i < batch.size; ++i) {
        if (batch.rows[index][i] == kNoRow) out.set_null(i);
      }
      return out;
    }
    case Operator::property: {
      BRAID_ASSIGN(TableAccess* const table, inputs_.reader.table(inputs_.variables[index].table));
      return table->property(expression.property, batch.rows[index]);
    }
    case Operator::row_id:
    case Operator::source_id:
    case Operator::target_id:
    case Operator::type_name: return identity(expression, batch);
    case Operator::group_key: return batch.results->keys[index];
    case Operator::aggregate: return batch.results->aggregates[index];
    case Operator::output: return batch.results->outputs[index];
    case Operator::exists: return exists_(*expression.pattern, batch);
    default: break;
  }
  BRAID_ASSERT(false);
  return Vector();
}

// Three-valued logic. `decided` is what ends it: false for `and`, true for `or`.
Result<Vector> Evaluator::all_or_any(const Expression& expression, const Batch& batch) {
  const std::uint8_t decided = expression.op == Operator::any_of ? 1 : 0;
  Vector out(Form::boolean, batch.size);
  std::uint8_t* const truth = out.data<std::uint8_t>();
  std::fill_n(truth, batch.size, static_cast<std::uint8_t>(1 - decided));
  std::vector<std::uint32_t> open(batch.size);
  std::iota(open.begin(), open.end(), 0U);
  std::vector<bool> is_unknown(batch.size);
  for (const Expression& operand : expression.operands) {
    if (open.empty()) break;
    const bool is_whole = open.size() == batch.size;  // X2
    BRAID_ASSIGN(const Vector value, evaluate(operand, is_whole ? batch : batch.select(open)));
    const bool is_null_literal = operand.type.kind == TypeKind::null;
    std::vector<std::uint32_t> still_open;
    for (std::size_t i = 0; i < open.size(); ++i) {
      const std::uint32_t row = open[i];
      if (is_null_literal || value.is_null(i)) {
        is_unknown[row] = true;
      } else if (value.data<std::uint8_t>()[i * value.stride()] == decided) {
        truth[row] = decided;
        is_unknown[row] = false;
        continue;
      }
      still_open.push_back(row);
    }
    open = std::move(still_open);
  }
  for (std::size_t row = 0; row < batch.size; ++row) {
    if (is_unknown[row]) out.set_null(row);
  }
  return out;
}

Result<Vector> Evaluator::coalesce(const Expression& expression, const Batch& batch) {
  const Form form = form_of(expression.type);
  Vector out(form, 0);
  std::vector<std::uint32_t> open(batch.size);
  std::iota(open.begin(), open.end(), 0U);
  // Found values in the order in which they are found, then turned into the order of the rows.
  std::vector<std::uint32_t> place(batch.size);
  for (const Expression& operand : expression.operands) {
    if (open.empty()) break;
    BRAID_ASSIGN(Vector found, evaluate(operand, batch.select(open)));
    BRAID_ASSIGN(found, convert(std::move(found), operand.type, expression.type));
    out.keep_texts_of(found);
    std::vector<std::uint32_t> still_open;
    for (std::size_t i = 0; i < open.size(); ++i) {
      if (found.is_null(i)) {
        still_open.push_back(open[i]);
      } else {
        place[open[i]] = static_cast<std::uint32_t>(out.size());
        out.append_shared(found, i);
      }
    }
    open = std::move(still_open);
  }
  if (!open.empty()) {
    for (const std::uint32_t row : open) place[row] = static_cast<std::uint32_t>(out.size());
    out.append(Vector::nulls(form), 0);
  }
  return out.gather(place);
}

Result<Vector> Evaluator::list(const Expression& expression, const Batch& batch) {
  const auto work = std::make_shared<Work>(limiter_);
  std::vector<Value::List> lists(batch.size);
  for (const Expression& operand : expression.operands) {
    BRAID_ASSIGN(Vector element, evaluate(operand, batch));
    ir::ExpressionType type = expression.type;
    type.value.shape = Shape::scalar;
    const bool is_null = operand.type.kind == TypeKind::null;
    if (!is_null) {
      BRAID_ASSIGN(element, convert(std::move(element), operand.type, type));
    }
    for (std::size_t row = 0; row < batch.size; ++row) {
      if (!work->makes(is_null ? sizeof(Value) : bytes_at(element, row)))
        return work->status().error();
      lists[row].push_back(is_null ? Value() : value_at(element, row, type));
    }
  }
  Vector out(Form::general, batch.size);
  for (std::size_t row = 0; row < batch.size; ++row) {
    out.data<SharedValue>()[row] = Value(std::move(lists[row]));
  }
  out.keep_holder(work);
  return out;
}

Result<Vector> Evaluator::same_row(const Expression& expression, const Vector& a, const Vector& b,
                                   std::size_t rows) const {
  const bool same_table = table_of(expression.operands[0]) == table_of(expression.operands[1]);
  const bool wants_same = expression.op == Operator::equal;
  return strict(Form::boolean, {&a, &b}, rows, [&](Vector& out, std::size_t row) {
    const bool is_same = same_table && a.data<RowNumber>()[row * a.stride()] ==
                                           b.data<RowNumber>()[row * b.stride()];  // X1
    out.data<std::uint8_t>()[row] = is_same == wants_same ? 1 : 0;
  });
}

Result<Vector> Evaluator::contains(const Expression& expression, const Vector& list,
                                   const Vector& element, std::size_t rows) {
  std::shared_ptr<const ElementSet> shared;
  if (list.is_constant() && !list.is_null(0)) {
    auto& kept = sets_[&expression];
    if (kept == nullptr) {
      kept = std::make_shared<const ElementSet>(*list.data<SharedValue>()[0]->as<Value::List>());
    }
    shared = kept;
  }
  std::vector<std::uint32_t> unknown;
  Vector out = strict(Form::boolean, {&list, &element}, rows, [&](Vector& result, std::size_t row) {
    std::optional<ElementSet> own;
    if (shared == nullptr) own.emplace(*list.data<SharedValue>()[row]->as<Value::List>());
    const ElementSet& elements = shared != nullptr ? *shared : *own;
    const bool has = elements.contains(element, row);
    result.data<std::uint8_t>()[row] = has ? 1 : 0;
    if (!has && elements.has_null()) unknown.push_back(static_cast<std::uint32_t>(row));
  });
  for (const std::uint32_t row : unknown) out.set_null(row);
  return out;
}

Result<Vector> Evaluator::evaluate(const Expression& expression, const Batch& batch) {
  const Operator op = expression.op;
  if (expression.operands.empty() && op != Operator::list) return leaf(expression, batch);
  if (op == Operator::all_of || op == Operator::any_of) return all_or_any(expression, batch);
  if (op == Operator::coalesce) return coalesce(expression, batch);
  if (op == Operator::list) return list(expression, batch);

  std::vector<Vector> operands;
  bool has_null_literal = false;
  for (const Expression& operand : expression.operands) {
    BRAID_ASSIGN(operands.emplace_back(), evaluate(operand, batch));
    // A list without elements has no type either, but is not null.
    has_null_literal =
        has_null_literal || (operand.type.kind == TypeKind::null && !ir::is_untyped_list(operand));
  }
  const std::size_t rows = batch.size;
  const Vector& first = operands.front();
  if (op == Operator::is_null) {
    Vector out(Form::boolean, rows);
    for (std::size_t row = 0; row < rows; ++row) {
      out.data<std::uint8_t>()[row] = first.is_null(row) ? 1 : 0;
    }
    return out;
  }
  if (has_null_literal) return Vector::nulls(form_of(expression.type));

  const auto compute = [&]() -> Result<Vector> {
    const ir::ExpressionType& from = expression.operands.front().type;
    if (is_comparison(op)) {
      if (first.form() == Form::row) return same_row(expression, first, operands[1], rows);
      return compare(op, first, operands[1], rows);
    }
    switch (op) {
      case Operator::negation:
        return strict(Form::boolean, {&first}, rows, [&](Vector& out, std::size_t row) {
          const std::uint8_t truth = first.data<std::uint8_t>()[row * first.stride()];
          out.data<std::uint8_t>()[row] = truth == 0 ? 1 : 0;
        });
      case Operator::contains_text:
      case Operator::starts_with: return match_text(op, first, operands[1], rows, limiter_);
      case Operator::contains_element: return contains(expression, first, operands[1], rows);
      case Operator::add:
      case Operator::subtract:
      case Operator::multiply:
      case Operator::divide:
      case Operator::modulo: return calculate(op, first, operands[1], rows, expression.type);
      case Operator::minus:
      case Operator::absolute:
      case Operator::round:
      case Operator::floor:
      case Operator::ceil:
      case Operator::to_f32:
        if (first.form() == Form::general) {
          return change_lists(op, first, rows, expression.type, limiter_);
        }
        return change_number(op, first, rows, expression.type);
      case Operator::lower:
      case Operator::upper:
      case Operator::length:
      case Operator::substring: return text_function(op, operands, rows, limiter_);
      default: return time_function(op, first, from, rows);
    }
  };
  Result<Vector> out = compute();
  if (!out) return placed(out.error(), expression);
  return out;
}

Result<std::vector<std::uint32_t>> Evaluator::places(const Expression& expression,
                                                     const Batch& batch) {
  BRAID_ASSIGN(const Vector truth, evaluate(expression, batch));
  if (expression.type.kind == TypeKind::null) return std::vector<std::uint32_t>();
  const std::uint8_t* const is_true = truth.data<std::uint8_t>();
  const std::size_t stride = truth.stride();
  const bool has_nulls = truth.may_have_nulls();
  std::vector<std::uint32_t> out(batch.size);
  std::size_t size = 0;
  for (std::uint32_t row = 0; row < batch.size; ++row) {
    out[size] = row;  // without a branch on what nobody can foresee
    const bool holds = is_true[row * stride] != 0 && !(has_nulls && truth.is_null(row));
    size += holds ? 1 : 0;
  }
  out.resize(size);
  return out;
}

Result<Batch> Evaluator::filtered(const std::vector<Expression>& filters, Batch batch) {
  for (const Expression& filter : filters) {
    if (batch.size == 0) break;
    BRAID_ASSIGN(const std::vector<std::uint32_t> places, this->places(filter, batch));
    if (places.size() < batch.size) batch = batch.select(places);
  }
  return batch;
}

Result<Value> Evaluator::single(const Expression& expression) {
  Batch one;
  one.size = 1;
  BRAID_ASSIGN(const Vector vector, evaluate(expression, one));
  return value_at(vector, 0, expression.type);
}

Result<std::vector<Value>> Evaluator::objects(const Vector& vector, TableId table, std::size_t rows,
                                              Work& work) {
  BRAID_ASSIGN(TableAccess* const access, inputs_.reader.table(table));
  const schema::RecordType& type = access->type();
  const bool is_edge = inputs_.reader.schema().edge_type(table) != nullptr;
  std::vector<RowNumber> numbers(rows);
  for (std::size_t i = 0; i < rows; ++i) {
    numbers[i] = vector.is_null(i) ? kNoRow : vector.data<RowNumber>()[i * vector.stride()];
  }
  std::vector<Value::Object> objects(rows);
  for (std::size_t i = 0; i < rows; ++i) {
    if (!work.makes(sizeof(Value))) return work.status().error();
    if (numbers[i] == kNoRow) continue;
    objects[i].names.emplace_back("@id");
    objects[i].values.emplace_back(std::string(access->id(numbers[i])));
    if (!is_edge) continue;
    BRAID_ASSIGN(const auto ends, access->ends(numbers[i]));
    objects[i].names.insert(objects[i].names.end(), {"@src", "@dst"});
    objects[i].values.emplace_back(std::string(ends.source));
    objects[i].values.emplace_back(std::string(ends.target));
  }
  for (std::size_t p = 0; p < type.properties.size(); ++p) {
    const columnar::PropertyType& property = type.properties[p].type;
    if (property.kind == ScalarKind::blob || property.shape == Shape::vector) continue;
    BRAID_ASSIGN(const Vector values, access->property(p, numbers));
    const ir::ExpressionType value_type{TypeKind::value, property};
    for (std::size_t i = 0; i < rows; ++i) {
      if (numbers[i] == kNoRow) continue;
      if (!work.makes(sizeof(std::string) + bytes_at(values, i))) return work.status().error();
      objects[i].names.push_back(type.properties[p].name);
      objects[i].values.push_back(value_at(values, i, value_type));
    }
  }
  std::vector<Value> out(rows);
  for (std::size_t i = 0; i < rows; ++i) {
    if (numbers[i] != kNoRow) out[i] = std::move(objects[i]);
  }
  return out;
}

Result<std::vector<Value>> Evaluator::values(const Vector& vector, const Expression& expression,
                                             std::size_t rows, Work& work) {
  if (vector.form() == Form::row) return objects(vector, table_of(expression), rows, work);
  std::vector<Value> out;
  out.reserve(rows);
  for (std::size_t i = 0; i < rows; ++i) {
    if (!work.makes(bytes_at(vector, i))) return work.status().error();
    out.push_back(value_at(vector, i, expression.type));
  }
  return out;
}

}  // namespace braid::exec
