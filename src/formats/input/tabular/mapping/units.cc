// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/units.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/hints.h"
#include "storage/schema/load_declaration.h"

namespace braid::tabular {
namespace {

/// Nothing unless the value is a number.
std::optional<double> magnitude_of(const Value& value) {
  if (const auto* const number = value.as<double>()) return std::abs(*number);
  if (const auto* const number = value.as<float>()) return std::abs(double{*number});
  if (const auto* const number = value.as<std::int64_t>())
    return std::abs(static_cast<double>(*number));
  if (value.is<std::int32_t>() || value.is<std::uint32_t>() || value.is<std::uint64_t>()) return 0;
  return std::nullopt;
}

load::ValueProblem unit_problem(const PropertyName& name, std::string_view holds,
                                std::string_view found, const std::string& remedy) {
  return cell_problem(
      fmt::format("{}.{} holds {}, but this value {}", name.type, name.property, holds, found),
      "the same unit", remedy);
}

}  // namespace

Units::Units(const schema::NamedList& plan) {
  for (const schema::NamedDeclaration& each : plan) {
    for (const auto& [word, arguments] : each.clauses) {
      if (word == "unit") units_[{each.is_edge, each.labels.front(), arguments[0]}] = arguments[1];
    }
  }
}

std::string Units::settle(const PropertyName& name, std::string_view found) {
  const std::string type(name.type);
  const std::string property(name.property);
  const env::Lock lock(mutex_);
  const auto known = units_.find({name.is_edge, type, property});
  if (known != units_.end()) return known->second;
  if (found.empty()) return {};
  schema::LoadClause clause{"unit", {property, std::string(found)}};
  if (!type.empty() && (type + property).find('\0') == std::string::npos &&
      schema::problem_of(clause, name.is_edge).empty())
    schema::add_clause(additions_.emplace_back(schema::load_declaration(name.is_edge, type)),
                       std::move(clause));
  return units_[{name.is_edge, type, property}] = found;
}

bool Units::has_percentages() const {
  const env::Lock lock(mutex_);
  return std::ranges::any_of(units_, [](const auto& each) { return each.second == kPercentUnit; });
}

schema::NamedList Units::additions() const {
  const env::Lock lock(mutex_);
  // Threads add them in any order.
  std::vector<schema::NamedDeclaration> sorted = additions_;
  std::ranges::sort(sorted, {}, [](const schema::NamedDeclaration& each) {
    return std::tie(each.name, each.clauses.front().arguments);
  });
  schema::NamedList all;
  for (std::size_t i = 0; i < sorted.size();) {
    schema::NamedDeclaration joined = sorted[i];
    for (++i; i < sorted.size() && sorted[i].name == joined.name; ++i)
      joined.clauses.push_back(sorted[i].clauses.front());
    all.push_back(std::move(joined));
  }
  return all;
}

bool UnitCheck::is_percentage(const PropertyName& name) const {
  return has_percentages_ && units_->settle(name) == kPercentUnit;
}

std::optional<load::ValueProblem> UnitCheck::check(std::size_t column, const PropertyName& name,
                                                   const HeaderField& field, const Column& read,
                                                   const Cell& cell, const Value& value,
                                                   bool is_guess) {
  const std::optional<double> magnitude = magnitude_of(value);
  if (!magnitude) return std::nullopt;
  const auto amount = split_amount(base::trim_blanks(cell.text));
  const bool is_formatted = cell.kind == Cell::Kind::kValue;
  std::string found = is_formatted ? read.format_unit : "";
  if (amount) found = amount->unit;
  if (known_.size() <= column) known_.resize(column + 1);
  Known& known = known_[column];
  if (known.is_edge != name.is_edge || known.type != name.type ||
      (known.unit.empty() && !found.empty())) {
    known = {name.is_edge, std::string(name.type),
             units_->settle(name, is_guess && found == kPercentUnit ? "" : found)};
  }
  // A sheet stores 12% as 0.12, so a new format changes none of its values.
  if (found == known.unit || (is_formatted && known.unit.empty())) return std::nullopt;
  if (known.unit.empty()) {
    return unit_problem(name, "plain numbers", "is a percentage",
                        "write it as they are written; if they are fractions, with 0.12 for 12%, "
                        "pass " +
                            retype_hint(field.column, field.name, "double"));
  }
  const bool is_percent = known.unit == kPercentUnit;
  // A spreadsheet or a frame has 12% as 0.12.
  if (found.empty() && (!is_percent || std::isnan(*magnitude) || *magnitude <= 1))
    return std::nullopt;
  return unit_problem(
      name, is_percent ? "percentages" : "amounts in " + known.unit,
      found.empty() ? "has no percent sign" : "is in " + found,
      fmt::format("convert the value, or load the column into a new property with <infer> and {}; "
                  "if the unit has changed, edit it in the plan with \"<@schema apply>\""_refs,
                  rename_hint(field.column, field.name + "_2")));
}

}  // namespace braid::tabular
