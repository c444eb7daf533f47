// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/registry.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/assert.h"
#include "query/datum/kernel.h"

namespace braid::functions {
namespace {

/// Applies a row function to batches.
struct BatchFunction {
  std::string label;
  std::vector<TypeSet> types;
  RowFunction compute;
  Traits traits;

  Result<Datum> compute_row(const Call& call) const {
    constexpr std::size_t kTextBytesPerStep = 32;
    bool has_null = false;
    std::uint64_t steps = 1;
    for (std::size_t i = 0; i < call.size; ++i) {
      if (call[i].is_null()) {
        has_null = true;
      } else if (!is_in(call[i], types[i])) {
        const std::string position = call.size > 1 ? fmt::format(" as argument {}", i + 1) : "";
        return datum::wrong_type(label, describe(types[i]) + position, call[i]);
      } else if (call[i].is(Type::string)) {
        steps += call[i].text().size() / kTextBytesPerStep;
      } else if (traits.is_deep) {
        steps += call[i].total_bytes() / sizeof(Datum);
      }
    }
    if (has_null && !traits.takes_null) return Datum();
    BRAID_TRY(call.budget().step(steps));
    return compute(call);
  }

  Result<Column> operator()(Columns arguments, std::size_t rows,
                            datum::CallContext& context) const {
    BRAID_ASSERT(arguments.size() <= types.size());
    BRAID_ASSERT(arguments.size() + traits.optional >= types.size());
    const bool is_constant = !traits.is_volatile &&
                             std::all_of(arguments.begin(), arguments.end(),
                                         [](const auto& column) { return column->is_constant(); });
    TextBuilder texts(context.budget, is_constant ? 1 : rows);
    if (!is_constant && traits.kernel != nullptr) {
      std::optional<Column> column = traits.kernel(arguments, rows, texts);
      if (!texts.status()) return texts.status().error();
      if (column) return *std::move(column);
    }
    Call call{label, context, texts, arguments.size()};
    std::array<Datum, Call::kArgumentsMax> scratch;
    Column out;
    if (!is_constant) out.reserve(rows);
    for (std::size_t row = 0; row < rows; ++row) {
      for (std::size_t i = 0; i < call.size; ++i)
        call.arguments[i] = &borrow(*arguments[i], row, scratch[i]);
      const bool repeats = row > 0 && call.size > 0 && !arguments[0]->is_packed() &&
                           call[0].is_identical(borrow(*arguments[0], row - 1, scratch[0]));
      call.run = repeats ? call.run + 1 : 1;
      BRAID_ASSIGN(Datum value, compute_row(call));
      if (!texts.status()) return texts.status().error();
      BRAID_TRY(value.charge(context.budget));
      if (is_constant) return Column::constant(std::move(value));
      out.push_back(std::move(value));
    }
    return out;
  }
};

constexpr std::pair<const char*, const char*> kAliases[] = {
    {"apoc.create.uuid", "randomuuid"},
    {"collect_list", "collect"},
    {"duration_between", "duration.between"},
    {"local_datetime", "localdatetime"},
    {"local_time", "localtime"},
    {"path_length", "length"},
    {"percentile_cont", "percentilecont"},
    {"percentile_disc", "percentiledisc"},
    {"stdev_pop", "stdevp"},
    {"stdev_samp", "stdev"},
    {"zoned_datetime", "datetime"},
    {"zoned_time", "time"}};

const Registry& built_ins() {
  static const Registry kRegistry = [] {
    Registry registry;
    for (const auto add :
         {add_aggregates, add_arithmetic, add_conversions, add_gds_values, add_lists,
          add_mathematics, add_normal_forms, add_value_type, add_strings, add_temporals,
          add_apoc_maps, add_apoc_values, add_collections, add_similarity, add_spatial,
          add_text_functions, add_time_formats, add_vectors})
      add(registry);
    for (const auto& [alias, name] : kAliases) {
      registry.definitions[alias] = registry.definitions.at(name);
      registry.names.emplace_back(alias);
    }
    return registry;
  }();
  return kRegistry;
}

}  // namespace

std::string describe(TypeSet types) {
  std::vector<std::string> parts;
  for (const auto& [group, text] : {std::pair<TypeSet, const char*>{kNumber, "a number"},
                                    {kInteger, "an Integer"},
                                    {kMoment, "a date or time"}}) {
    if ((types & group) != group) continue;
    parts.emplace_back(text);
    types &= ~group;
  }
  for (unsigned bit = 1; bit <= static_cast<unsigned>(Type::point); ++bit) {
    if ((types >> bit & 1U) != 0)
      parts.push_back(fmt::format("a {}", name_of(static_cast<Type>(bit))));
  }
  std::string text;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (i > 0) text += i + 1 == parts.size() ? " or " : ", ";
    text += parts[i];
  }
  return text;
}

Status Call::check_elements(std::size_t i, TypeSet types) const {
  for (const Datum& element : list(i)) {
    if (!is_in(element, types))
      return wrong_type(label, describe(types) + " as each element", element);
  }
  return Unit{};
}

Result<Datum> checked_integer(Wide value, std::string_view what, bool allows_natural) {
  if (temporal::fits_64_bits(value)) return Datum::integer(static_cast<std::int64_t>(value));
  if (allows_natural && value >> 64U == 0) return Datum::natural(static_cast<std::uint64_t>(value));
  return integer_overflow(what);
}

Error integer_overflow(std::string_view what) {
  return datum::fault("ArithmeticError", "IntegerOverflow",
                      fmt::format("integer overflow: the result of {} does not fit into 64 bits; "
                                  "use toFloat() for an approximate result",
                                  what));
}

void Registry::scalar(std::string_view name, std::initializer_list<TypeSet> arguments,
                      TypeSet result, RowFunction compute, Traits traits) {
  BRAID_ASSERT(arguments.size() <= Call::kArgumentsMax);
  std::string label =
      traits.is_operator ? fmt::format("the operator {}", name) : fmt::format("{}()", name);
  auto function = std::make_shared<const datum::Function>(datum::Function{
      std::string(name), BatchFunction{std::move(label), arguments, std::move(compute), traits},
      traits.is_volatile, traits.can_fail, traits.entries_kernel});
  if (!traits.is_operator) names.emplace_back(function->name);
  definitions[base::lower_case(name)] = {std::move(function), nullptr, arguments,
                                         arguments.size() - traits.optional, result};
}

void Registry::aggregate(std::initializer_list<TypeSet> arguments, TypeSet result,
                         datum::AggregateFunction function) {
  const auto shared = std::make_shared<const datum::AggregateFunction>(std::move(function));
  names.emplace_back(shared->name);
  definitions[base::lower_case(shared->name)] = {nullptr, shared, arguments, arguments.size(),
                                                 result};
}

const Definition* find(std::string_view name) {
  const auto& definitions = built_ins().definitions;
  const auto found = definitions.find(name);
  return found == definitions.end() ? nullptr : &found->second;
}

std::vector<std::string_view> names() { return built_ins().names; }

}  // namespace braid::functions
