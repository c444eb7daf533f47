// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/merged_columns.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "query/lang/cypher/stored_form.h"
#include "query/plan/analysis.h"
#include "query/plan/stated_types.h"
#include "storage/schema/named_declaration.h"

namespace braid::cypher {
namespace {

/// Whether a comparison with a planned time finds the converted value by the given one. It then
/// also finds a row that holds the text itself (planned_times.h).
bool is_found_by_text(const datum::Datum& given, const datum::Datum& converted) {
  using datum::Type;
  if (given.is(Type::list) && converted.is(Type::list))
    return std::ranges::equal(given.elements(), converted.elements(), is_found_by_text);
  const auto instant = given.is(Type::string) ? read_instant(given.text()) : std::nullopt;
  return instant && (converted.is(Type::date) || std::is_eq(datum::order(*instant, converted)));
}

/// The body of the function of in_column_types().
struct ColumnTypes {
  const schema::Schema* schema = nullptr;
  bool is_edge = false;
  std::vector<std::string> labels = {};
  std::optional<std::string> name = {};
  algebra::OpenColumn open = nullptr;
  algebra::ValueOrigin origin = {};

  Result<datum::Column> operator()(datum::Arguments arguments, std::size_t rows,
                                   datum::CallContext& context) const {
    const datum::Column& values = *arguments[0];
    if (values.is_packed()) return values;  // a converted number equals the given one
    algebra::LoadedColumns columns(*schema, open);
    std::vector<std::string_view> all(labels.begin(), labels.end());
    datum::Column out;
    for (std::size_t row = 0; row < rows; ++row) {
      const datum::Datum more = arguments.size() > 1 ? (*arguments[1])[row] : datum::Datum();
      all.resize(labels.size());
      for (std::size_t i = 0; more.is(datum::Type::list) && i < more.size(); ++i)
        all.push_back(more.elements()[i].text());
      datum::Datum value = name ? sought(columns, all, *name, values[row], origin)
                                : sought_entries(columns, all, values[row]);
      BRAID_TRY(context.budget.step());
      BRAID_TRY(value.charge(context.budget));
      out.push_back(std::move(value));
    }
    return out;
  }

  /// A value that is refused stays as it is. The statement fails if it has to create the row.
  datum::Datum sought(algebra::LoadedColumns& columns, algebra::LoadedColumns::Labels all,
                      std::string_view property, const datum::Datum& value,
                      const algebra::ValueOrigin& from) const {
    const auto converted = columns.convert(is_edge, all, property, value, from.stated.get());
    if (!converted) return value;
    // The comparison knows the plans of the fixed labels, or all plans if there are none.
    const auto known = labels.empty() ? all : all.first(labels.size());
    const auto* const column = columns.find(is_edge, known, property);
    const bool has_forms = column != nullptr && column->word.starts_with("date");
    return has_forms && is_found_by_text(value, *converted) ? value : *converted;
  }

  datum::Datum sought_entries(algebra::LoadedColumns& columns, algebra::LoadedColumns::Labels all,
                              const datum::Datum& map) const {
    if (!map.is(datum::Type::map)) return map;
    datum::Datum::Map entries = map.entries();
    for (auto& [key, value] : entries)
      value = sought(columns, all, key, value, algebra::member_of(origin, key));
    return datum::Datum::map(std::move(entries));
  }
};

std::shared_ptr<const datum::Function> function_of(ColumnTypes body) {
  return std::make_shared<const datum::Function>(
      datum::Function{.name = "column_type", .apply = std::move(body), .can_fail = false});
}

struct ColumnBinder {
  algebra::OpenColumn open = nullptr;
  algebra::StatedTypeFinder stated = {};

  void bind(algebra::Expression& value) {
    for (algebra::Expression& operand : value.operands) bind(operand);
    const auto* const unbound =
        value.function != nullptr ? value.function->apply.target<ColumnTypes>() : nullptr;
    if (unbound == nullptr) return;
    ColumnTypes body = *unbound;
    body.open = open;
    body.origin.stated = stated.of(value.operands.front());
    value.function = function_of(std::move(body));
  }

  void bind(algebra::Relation& relation) {
    for (algebra::Operator& op : relation) {
      const auto parts = algebra::parts_of(op);
      for (algebra::Expression* const value : parts.expressions) bind(*value);
      for (algebra::Relation* const inner : parts.relations) bind(*inner);
      if (auto* const dynamic = algebra::as<algebra::DynamicMatch>(op)) bind(dynamic->incomplete);
      auto* const merge = algebra::as<algebra::Merge>(op);
      if (merge == nullptr || merge->pattern == nullptr) continue;
      algebra::Match pattern = *merge->pattern;
      for (algebra::Expression& condition : pattern.conditions) bind(condition);
      merge->pattern = std::make_shared<const algebra::Match>(std::move(pattern));
    }
  }
};

}  // namespace

bool may_have_column(const schema::Schema& schema, const MergedElement& element,
                     const std::string& name) {
  const std::vector<std::string_view> labels(element.labels.begin(), element.labels.end());
  algebra::LoadedColumns columns(schema);
  return std::ranges::any_of(columns.named(name), [&](const auto& column) {
    return column.converts() &&
           (element.dynamic_labels || column.belongs_to(element.is_edge, labels));
  });
}

algebra::Expression in_column_types(algebra::Expression value, const schema::Schema& schema,
                                    MergedElement element, std::optional<std::string> name) {
  algebra::Expression out = algebra::unary(algebra::Expression::Kind::call, std::move(value));
  if (element.dynamic_labels) out.operands.push_back(*std::move(element.dynamic_labels));
  out.function =
      function_of({&schema, element.is_edge, std::move(element.labels), std::move(name)});
  return out;
}

void bind_columns(algebra::Statement& statement, const schema::Schema& schema,
                  algebra::OpenColumn open) {
  if (!algebra::has_loaded_columns(schema) || !algebra::writes(statement.relation)) return;
  ColumnBinder binder{open};
  binder.stated.visit(statement.relation);
  binder.bind(statement.relation);
}

}  // namespace braid::cypher
