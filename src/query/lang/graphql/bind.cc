// SPDX-License-Identifier: Apache-2.0
#include "query/lang/graphql/bind.h"

#include <algorithm>

#include <fmt/format.h>

#include "query/lang/graphql/coerce.h"

namespace braid::graphql {
namespace {

/// Selections on an interface are visited once for each implementation.
constexpr std::size_t kBoundSelectionsMax = 5 * kSelectionsMax;

class Binder {
 public:
  Binder(const Document& document, const TypeSystem& types)
      : document_(document),
        types_(types),
        coercer_(types, [this](const Literal& use, std::string_view) -> Result<const Literal*> {
          const auto found = values_.find(*use.value.as<std::string>());
          return found == values_.end() ? nullptr : &found->second;
        }) {}

  Result<BoundOperation> run(const Operation& operation, const Parameters& given) {
    for (const auto& [name, variable] : operation.variables) {
      if (const auto found = given.find(name); found != given.end()) {
        BRAID_ASSIGN(values_[name], external_literal(found->second, variable.span));
        if (const auto checked = coercer_.value(values_[name], variable.type); !checked)
          return checked.error().with("parameter", name);
      } else if (variable.fallback) {
        values_[name] = *variable.fallback;
      } else if (is_required(variable.type)) {
        return Error(ErrorCode::bad_request, fmt::format("variable ${} needs a value", name))
            .with("parameter", name)
            .at(variable.span);
      }
    }
    BoundOperation out;
    for (const Directive& directive : operation.body.directives) {
      BRAID_ASSIGN(const Value id, coercer_.value(directive.arguments.items[0], "ID!"));
      out.transaction = *id.as<std::string>();
    }
    BRAID_ASSIGN(out.root, bind_object({&operation.body}, types_.at(operation.body.name), 1));
    return out;
  }

 private:
  using Group = std::vector<const Selection*>;
  struct Collected {
    std::vector<std::string_view> order;
    std::map<std::string_view, Group> groups;
  };

  Status collect(const Selection& owner, const Type& type, Collected& out) {
    for (const Selection& each : owner.selections) {
      if (++visited_ > kBoundSelectionsMax) return over_limit("selections", kBoundSelectionsMax);
      bool is_included = true;
      for (const Directive& directive : each.directives) {
        BRAID_ASSIGN(const Value flag, coercer_.value(directive.arguments.items[0], "Boolean!"));
        if (flag == Value(directive.name == "skip")) is_included = false;
      }
      if (!is_included) continue;
      if (each.kind == Selection::Kind::kField) {
        if (!out.groups.contains(each.key)) out.order.emplace_back(each.key);
        out.groups[each.key].push_back(&each);
        continue;
      }
      const Selection& fragment =
          each.kind == Selection::Kind::kSpread ? document_.fragments.at(each.name) : each;
      if (fragment.name.empty() || types_.at(fragment.name).possible.contains(type.name))
        BRAID_TRY(collect(fragment, type, out));
    }
    return Unit{};
  }

  Result<BoundObject> bind_object(const Group& owners, const Type& type, std::uint64_t rows) {
    Collected collected;
    for (const Selection* owner : owners) BRAID_TRY(collect(*owner, type, collected));
    BoundObject out{&type, {}};
    for (const std::string_view key : collected.order) {
      BRAID_ASSIGN(out.fields.emplace_back(), bind_field(collected.groups[key], type, rows));
    }
    return out;
  }

  /// The name of a variable in the literal that has no value, or empty.
  std::string first_missing(const Literal& given) const {
    const auto* const name = given.value.as<std::string>();
    if (given.kind == Literal::Kind::kVariable && !values_.contains(*name)) return *name;
    for (const Literal& item : given.items) {
      if (std::string missing = first_missing(item); !missing.empty()) return missing;
    }
    return {};
  }

  Result<BoundField> bind_field(const Group& group, const Type& parent, std::uint64_t rows) {
    const Selection& first = *group[0];
    cost_ += rows;
    if (cost_ > kCostMax)
      return over_limit("cost", kCostMax)
          .with("remedy", "give the lists a smaller `limit`")
          .at(first.span);
    const Field& field = *types_.field(parent, first.name);
    BoundField out{first.key, &field, {}, {}, first.span};
    BRAID_ASSIGN(out.arguments, coercer_.members(first.arguments, field.arguments, field.name));
    for (const Literal& argument : first.arguments.items) {
      if (argument.name == "where") out.missing_variable = first_missing(argument);
    }
    if (field.role == Role::kList) {
      const auto* const limit = out.argument<std::int64_t>("limit");
      const auto* const offset = out.argument<std::int64_t>("offset");
      if ((limit != nullptr && *limit < 0) || (offset != nullptr && *offset < 0))
        return invalid(first.span, "`limit` and `offset` cannot be negative");
      rows *= limit != nullptr ? static_cast<std::uint64_t>(*limit) : kAssumedListSize;
    }
    const Type& type = types_.at(field.type);
    if (!type.is_composite()) return out;
    // An object has one type, so only the most expensive alternative counts.
    const std::uint64_t before = cost_;
    for (const std::string& name : field.targets.empty() ? type.possible : field.targets) {
      const std::uint64_t highest = std::exchange(cost_, before);
      BRAID_ASSIGN(out.objects.emplace_back(), bind_object(group, types_.at(name), rows));
      cost_ = std::max(cost_, highest);
    }
    return out;
  }

  const Document& document_;
  const TypeSystem& types_;
  std::map<std::string, Literal> values_;
  Coercer coercer_;
  std::size_t visited_ = 0;
  std::uint64_t cost_ = 0;
};

}  // namespace

Result<BoundOperation> bind_operation(const Document& document, const Operation& operation,
                                      const TypeSystem& types, const Parameters& variables) {
  return Binder(document, types).run(operation, variables);
}

}  // namespace braid::graphql
