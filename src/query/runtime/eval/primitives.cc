// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/eval/primitives.h"

#include <algorithm>

#include <fmt/format.h>

#include "query/datum/kernel.h"
#include "query/datum/point.h"
#include "query/datum/temporal_kernels.h"
#include "query/datum/text.h"
#include "query/runtime/eval/evaluator.h"
#include "query/runtime/schemaless/label_reader.h"

namespace braid::runtime {
namespace {

using Operands = std::span<const ColumnPointer>;
using Primitive = Expression::Kind;

Error wrong_argument(std::string_view what, std::string_view expected, const Datum& actual) {
  return datum::fault("TypeError", "InvalidArgumentValue",
                      datum::wrong_type(what, expected, actual).message());
}

Result<Datum> member_of(const Datum& owner, std::string_view name, GraphView& graph) {
  if (owner.is_element()) {
    BRAID_TRY(graph.check_exists(owner.bits()));
    return graph.property(owner.bits(), name);
  }
  if (owner.is(Type::point)) return datum::point_field(owner, name);
  if (owner.is_temporal()) return datum::temporal_field(owner, name);
  if (!owner.is(Type::map)) {
    return datum::wrong_type(fmt::format("`.{}`", name),
                             "a Node, Relationship, Map or temporal value", owner);
  }
  const Datum* const value = owner.find(name);
  return value == nullptr ? Datum() : *value;
}

Datum element_at(const Datum& list, std::int64_t index) {
  const std::size_t at = static_cast<std::size_t>(index) + (index < 0 ? list.size() : 0);
  return at < list.size() ? list.element(at) : Datum();
}

Result<Datum> subscript(const Datum& owner, const Datum& index, GraphView& graph) {
  if (index.is_null()) return Datum();
  if (owner.is(Type::list)) {
    if (!index.is(Type::integer)) return datum::wrong_type("a list index", "an Integer", index);
    return element_at(owner, index.bits());
  }
  if (!owner.is(Type::map) && !owner.is_element() && !owner.is_temporal() &&
      !owner.is(Type::point)) {
    return datum::wrong_type("`[]`", "a List, Map, Node or Relationship", owner);
  }
  if (index.is(Type::string)) return member_of(owner, index.text(), graph);
  return datum::fault("TypeError", "MapElementAccessByNonString",
                      datum::wrong_type("a map key", "a String", index).message());
}

Result<Datum> path_of(Operands operands, std::size_t row, GraphView& graph) {
  Datum::List path{(*operands[0])[row]};
  for (const ColumnPointer& operand : operands.subspan(1)) {
    const Datum step = (*operand)[row];
    for (const Datum& edge :
         step.is(Type::list) ? std::span(step.elements()) : std::span(&step, 1)) {
      if (!edge.is(Type::edge)) return Datum();
      BRAID_ASSIGN(Element next, graph.end_of(edge.bits(), false));
      if (next == path.back().bits()) {
        BRAID_ASSIGN(next, graph.end_of(edge.bits(), true));
      }
      path.push_back(edge);
      path.push_back(Datum::packed(Type::node, next));
    }
  }
  return Datum::path(std::move(path));
}

Result<Datum> has_all_labels(const Datum& value, const std::vector<std::string>& labels,
                             GraphView& graph) {
  if (!value.is_element()) return datum::wrong_type("a pattern", "a Node or Relationship", value);
  for (const std::string& label : labels) {
    BRAID_ASSIGN(const bool has, graph.has_label(value.bits(), label));
    if (!has) return Datum::boolean(false);
  }
  return Datum::boolean(!graph.changes().is_deleted(value.bits()));
}

Result<Datum> names_of(Primitive kind, const Datum& value, GraphView& graph) {
  Datum::List names;
  if (kind == Primitive::keys) {
    BRAID_ASSIGN(Datum::Map entries, entries_of(value, "keys()", graph));
    for (auto& entry : entries) names.push_back(Datum::string(std::move(entry.first)));
    return Datum::list(std::move(names));
  }
  if (kind == Primitive::labels) {
    if (!value.is(Type::node)) return wrong_argument("labels()", "a Node", value);
    BRAID_TRY(graph.check_exists(value.bits()));
  } else if (graph.schema().is_schemaless() ? !value.is(Type::edge) : !value.is_element()) {
    return wrong_argument("type()", "a Relationship", value);
  }
  BRAID_ASSIGN(const auto labels, graph.labels(value.bits()));
  const bool may_change = graph.changes().find(value.bits()) != nullptr;
  for (const std::string_view label : labels) {
    Datum name = may_change ? Datum::string(std::string(label)) : Datum::view(label);
    if (kind == Primitive::type_name) return name;
    names.push_back(std::move(name));
  }
  return Datum::list(std::move(names));
}

/// `first`: the first operand, which is not null.
Result<Datum> of_value(const Expression& expression, const Datum& first, Operands operands,
                       std::size_t row, GraphView& graph) {
  const Primitive kind = expression.kind;
  switch (kind) {
    case Primitive::starts_with: {
      const Datum prefix = (*operands[1])[row];
      if (!first.is(Type::string) || !prefix.is(Type::string)) return Datum();
      BRAID_TRY(graph.context().budget.step(prefix.text().size() / sizeof(Datum)));
      return Datum::boolean(first.text().starts_with(prefix.text()));
    }
    case Primitive::path: return path_of(operands, row, graph);
    case Primitive::property: return member_of(first, expression.names[0], graph);
    case Primitive::subscript: return subscript(first, (*operands[1])[row], graph);
    case Primitive::has_labels: return has_all_labels(first, expression.names, graph);
    case Primitive::properties: {
      if (first.is(Type::map)) return first;
      BRAID_ASSIGN(Datum::Map entries, entries_of(first, "properties()", graph));
      return Datum::map(std::move(entries));
    }
    case Primitive::row_id:
    case Primitive::element_id:
    case Primitive::integer_id:
      if (!first.is_element()) return wrong_argument("id()", "a Node or Relationship", first);
      if (kind == Primitive::integer_id) return Datum::integer(graph.integer_id(first.bits()));
      return kind == Primitive::row_id ? graph.id(first.bits()) : graph.element_id(first.bits());
    case Primitive::source:
    case Primitive::target: {
      if (!first.is(Type::edge)) return wrong_argument("this expression", "a Relationship", first);
      BRAID_ASSIGN(const Element node, graph.end_of(first.bits(), kind == Primitive::source));
      return Datum::packed(Type::node, node);
    }
    default: return names_of(kind, first, graph);
  }
}

/// In a typed graph without changes, the labels of an element follow from its table.
Result<Column> labels_by_table(const Column& elements, const std::vector<std::string>& labels,
                               GraphView& graph) {
  std::vector<std::int64_t> bits(elements.size());
  std::vector<std::int8_t> known;
  for (std::size_t row = 0; row < bits.size(); ++row) {
    const std::size_t table = table_position(elements.bits()[row]);
    if (table >= known.size()) known.resize(table + 1, -1);
    if (known[table] < 0) {
      BRAID_ASSIGN(const Datum has, has_all_labels(elements[row], labels, graph));
      known[table] = has.is_true() ? 1 : 0;
    }
    bits[row] = known[table] > 0 ? 1 : 0;
  }
  return Column(Type::boolean, std::move(bits));
}

Result<Column> compare_columns(datum::Comparison comparison, const Column& left,
                               const Column& right, std::size_t rows, datum::Budget& budget) {
  const auto has_large = [](const Column& column) {
    return std::ranges::any_of(column.datums(), [](const Datum& value) {
      return value.total_bytes() > kQuickComparisonBytesMax;
    });
  };
  if (!has_large(right) || !has_large(left)) return datum::compare(comparison, left, right, rows);
  std::optional<bool> result;
  return build_column(rows, budget, [&](std::size_t row) -> Result<Datum> {
    const Datum a = left[row];
    const Datum b = right[row];
    if (row == 0 || !a.is_identical(left[row - 1]) || !b.is_identical(right[row - 1])) {
      BRAID_TRY(budget.step(std::min(a.total_bytes(), b.total_bytes()) / sizeof(Datum)));
      result = datum::compare(comparison, a, b);
    }
    return result ? Datum::boolean(*result) : Datum();
  });
}

/// `member(owner, row)` for owners of one type. The members are charged already.
template <class Member>
std::optional<Column> members_of(Type type, const Column& owners, std::size_t rows,
                                 const Member& member) {
  if (owners.is_packed()) return std::nullopt;
  Column out;
  out.reserve(rows);
  for (std::size_t row = 0; row < rows; ++row) {
    const Datum& owner = owners.datums()[row * owners.stride()];
    if (!owner.is(type) && !owner.is_null()) return std::nullopt;
    out.push_back(owner.is_null() ? Datum() : member(owner, row));
  }
  return out;
}

/// The common cases that read no graph and cannot fail. Nothing for the others.
std::optional<Column> primitive_kernel(const Expression& expression, Operands operands,
                                       std::size_t rows) {
  const Column& first = *operands[0];
  if (expression.kind == Primitive::property) {
    const std::string_view name = expression.names[0];
    if (first.is_packed()) return datum::moment_fields(first, name);
    return members_of(Type::map, first, rows, [name](const Datum& map, std::size_t /*row*/) {
      const Datum* const value = map.find(name);
      return value == nullptr ? Datum() : *value;
    });
  }
  const Column& last = *operands.back();
  if (expression.kind == Primitive::subscript && last.packed_type() == Type::integer &&
      last.nulls().empty()) {
    return members_of(Type::list, first, rows, [&](const Datum& list, std::size_t row) {
      return element_at(list, last.bits()[row * last.stride()]);
    });
  }
  if (expression.kind != Primitive::starts_with || !last.is_constant() || !last[0].is(Type::string))
    return std::nullopt;
  return measure_texts(Type::boolean, first,
                       [prefix = last.datums()[0].text()](std::string_view text) {
                         return datum::same_text(text.substr(0, prefix.size()), prefix);
                       });
}

Datum container_of(const Expression& expression, Operands operands, std::size_t row) {
  if (expression.kind == Primitive::list) {
    Datum::List elements;
    elements.reserve(operands.size());
    for (const ColumnPointer& operand : operands) elements.push_back((*operand)[row]);
    return Datum::list(std::move(elements));
  }
  Datum::Map entries;
  entries.reserve(operands.size());
  for (std::size_t i = 0; i < operands.size(); ++i) {
    entries.emplace_back(expression.names[i], (*operands[i])[row]);
  }
  return Datum::map(std::move(entries));
}

}  // namespace

Result<Datum::Map> entries_of(const Datum& value, std::string_view what, GraphView& graph) {
  if (value.is(Type::map)) return value.entries();
  if (!value.is_element()) return datum::wrong_type(what, "a Map, Node or Relationship", value);
  BRAID_TRY(graph.check_exists(value.bits()));
  return graph.properties(value.bits());
}

Result<Column> primitive(const Expression& expression, Operands operands, std::size_t rows,
                         GraphView& graph) {
  datum::Budget& budget = graph.context().budget;
  const Primitive kind = expression.kind;
  if (kind == Primitive::list || kind == Primitive::map) {
    return build_column(rows, budget,
                        [&](std::size_t row) { return container_of(expression, operands, row); });
  }
  const Column& first = *operands[0];
  if (kind == Primitive::compare)
    return compare_columns(expression.comparison, first, *operands[1], rows, budget);
  if (kind == Primitive::is_null) {
    std::vector<std::int64_t> bits(rows);
    for (std::size_t row = 0; row < rows; ++row) bits[row] = first.is_null(row) ? 1 : 0;
    return Column(Type::boolean, std::move(bits));
  }
  const bool has_elements = first.packed_type() == Type::node || first.packed_type() == Type::edge;
  if (kind == Primitive::property && has_elements)
    return graph.property(first, expression.names[0]);
  const auto is_deleted = [&](Element element) { return graph.changes().is_deleted(element); };
  if (kind == Primitive::has_labels && has_elements && first.nulls().empty() &&
      !graph.schema().is_schemaless() &&
      (graph.changes().empty() || std::ranges::none_of(first.bits(), is_deleted))) {
    return labels_by_table(first, expression.names, graph);
  }
  constexpr std::size_t kManyLabelTests = 16;
  if (kind == Primitive::has_labels && has_elements && graph.schema().is_schemaless() &&
      !expression.names.empty() && !first.is_constant() &&
      rows >= std::min(kManyLabelTests, graph.context().options.batch_rows)) {
    TableReader& table = graph.table_at(first.packed_type() == Type::node ? 0 : 1);
    return graph.label_reader(table, {expression.names}).passes(first);
  }
  if (auto out = primitive_kernel(expression, operands, rows)) return *std::move(out);
  Datum scratch;
  return build_column(rows, budget, [&](std::size_t row) {
    return first.is_null(row)
               ? Datum()
               : of_value(expression, borrow(first, row, scratch), operands, row, graph);
  });
}

}  // namespace braid::runtime
