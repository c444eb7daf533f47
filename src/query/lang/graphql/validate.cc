// SPDX-License-Identifier: Apache-2.0
#include "query/lang/graphql/validate.h"

#include <algorithm>

#include <fmt/format.h>

#include "query/lang/graphql/coerce.h"

namespace braid::graphql {
namespace {

constexpr std::size_t kMergeStepsMax = 1'000'000;

bool is_usable_as(std::string_view given, std::string_view wanted) {
  if (is_required(wanted) && !is_required(given)) return false;
  if (is_list(given) && is_list(wanted)) return is_usable_as(element_of(given), element_of(wanted));
  return nullable(given) == nullable(wanted);
}

/// A field of the document, with its fragments expanded.
struct Occurrence {
  const Selection* selection;
  const Type* parent;
  const Field* field;
  std::vector<Occurrence> children = {};
};
using Occurrences = std::vector<const Occurrence*>;

class Validator {
 public:
  Validator(const Document& document, const TypeSystem& types)
      : document_(document),
        types_(types),
        coercer_(types, [this](const Literal& use, std::string_view type) {
          return check_use(use, type);
        }) {}

  Status run() {
    for (const auto& entry : document_.operations) BRAID_TRY(check_operation(entry.second));
    for (const auto& [name, fragment] : document_.fragments) {
      if (!used_fragments_.contains(name))
        return invalid(fragment.span, fmt::format("fragment {} is never used", name));
    }
    return Unit{};
  }

 private:
  Status check_operation(const Operation& operation) {
    operation_ = &operation;
    used_variables_.clear();
    for (const auto& [name, variable] : operation.variables) {
      const Type* const type = types_.named(variable.type);
      if (type == nullptr || type->is_composite())
        return invalid(variable.span, variable.type + " is not an input type of this schema");
      if (variable.fallback) BRAID_TRY(coercer_.value(*variable.fallback, variable.type));
      BRAID_TRY(check_directives(variable.directives, "VARIABLE_DEFINITION"));
    }
    Occurrence root{nullptr, nullptr, nullptr};
    BRAID_TRY(
        check_directives(operation.body.directives, operation.is_mutation ? "MUTATION" : "QUERY"));
    BRAID_TRY(expand(operation.body, types_.at(operation.body.name), 1, root));
    for (const auto& [name, variable] : operation.variables) {
      if (!used_variables_.contains(name))
        return invalid(variable.span, fmt::format("variable ${} is never used", name));
    }
    BRAID_TRY(check_same_fields({&root}));
    return check_same_shapes({&root});
  }

  Result<const Literal*> check_use(const Literal& use, std::string_view wanted) {
    const std::string& name = *use.value.as<std::string>();
    const auto found = operation_->variables.find(name);
    if (found == operation_->variables.end())
      return invalid(use.span, fmt::format("the operation does not declare ${}", name));
    used_variables_.insert(name);
    const Variable& variable = found->second;
    const bool has_default = variable.fallback && variable.fallback->kind != Literal::Kind::kNull;
    if (wanted.empty() || is_usable_as(variable.type, has_default ? nullable(wanted) : wanted))
      return nullptr;
    return invalid(use.span, fmt::format("${} has type {}, but {} is expected here", name,
                                         variable.type, wanted));
  }

  Status check_directives(const std::vector<Directive>& directives, const char* location) {
    std::set<const Field*> seen;
    for (const auto& [name, arguments] : directives) {
      const Field* const declared = find(types_.directives, name);
      if (declared == nullptr)
        return suggesting(invalid(arguments.span, "unknown directive"), name, types_.directives);
      if (!declared->locations.contains(location))
        return invalid(arguments.span, fmt::format("@{} cannot be used on {}", name, location));
      if (!seen.insert(declared).second)
        return invalid(arguments.span, "the directive is given twice");
      BRAID_TRY(coercer_.members(arguments, declared->arguments, name));
    }
    return Unit{};
  }

  Status expand(const Selection& owner, const Type& parent, std::size_t depth, Occurrence& into) {
    if (!open_.insert(&owner).second) return invalid(owner.span, "the fragment includes itself");
    if (open_.size() > kNestingMax) return over_limit("nesting", kNestingMax).at(owner.span);
    for (const Selection& each : owner.selections) {
      if (++selection_count_ > kSelectionsMax) return over_limit("selections", kSelectionsMax);
      BRAID_TRY(each.kind == Selection::Kind::kField ? expand_field(each, parent, depth, into)
                                                     : expand_fragment(each, parent, depth, into));
    }
    open_.erase(&owner);
    return Unit{};
  }

  Status expand_field(const Selection& use, const Type& parent, std::size_t depth,
                      Occurrence& into) {
    if (depth > kFieldDepthMax) return over_limit("depth", kFieldDepthMax).at(use.span);
    const Field* const field = types_.field(parent, use.name);
    if (field == nullptr)
      return suggesting(
          invalid(use.span, fmt::format("type {} has no field `{}`", parent.name, use.name)),
          use.name, parent.fields);
    BRAID_TRY(check_directives(use.directives, "FIELD"));
    BRAID_TRY(coercer_.members(use.arguments, field->arguments, use.name));
    const Type& type = types_.at(field->type);
    if (type.is_composite() == use.selections.empty())
      return invalid(use.span,
                     fmt::format("`{}` has type {}, so it {} a selection of fields", use.name,
                                 field->type, type.is_composite() ? "needs" : "cannot have"));
    into.children.push_back({&use, &parent, field});
    return expand(use, type, depth + 1, into.children.back());
  }

  Status expand_fragment(const Selection& use, const Type& parent, std::size_t depth,
                         Occurrence& into) {
    const bool is_spread = use.kind == Selection::Kind::kSpread;
    BRAID_TRY(check_directives(use.directives, is_spread ? "FRAGMENT_SPREAD" : "INLINE_FRAGMENT"));
    const Selection* fragment = &use;
    if (is_spread) {
      const auto found = document_.fragments.find(use.name);
      if (found == document_.fragments.end())
        return invalid(use.span, fmt::format("fragment {} is not defined", use.name));
      used_fragments_.insert(use.name);
      fragment = &found->second;
      BRAID_TRY(check_directives(fragment->directives, "FRAGMENT_DEFINITION"));
    }
    const Type* const type = fragment->name.empty() ? &parent : types_.named(fragment->name);
    if (type == nullptr || !type->is_composite())
      return invalid(fragment->span, fragment->name + " is not an object type or an interface");
    if (std::none_of(type->possible.begin(), type->possible.end(),
                     [&](const std::string& name) { return parent.possible.contains(name); }))
      return invalid(use.span,
                     fmt::format("a fragment on {} never applies to {}", type->name, parent.name));
    return expand(*fragment, *type, depth, into);
  }

  std::map<std::string_view, Occurrences> children_by_key(const Occurrences& parents) {
    std::map<std::string_view, Occurrences> out;
    for (const Occurrence* parent : parents) {
      merge_steps_ += 1 + parent->children.size();
      for (const Occurrence& child : parent->children) out[child.selection->key].push_back(&child);
    }
    return out;
  }

  static Error conflict(const Occurrence& field, std::string_view what) {
    return invalid(field.selection->span,
                   fmt::format("`{}` is selected with different {}; use an alias",
                               field.selection->key, what));
  }

  bool is_same_shape(std::string_view left, std::string_view right) const {
    if (is_required(left) != is_required(right) || is_list(left) != is_list(right)) return false;
    if (is_list(left)) return is_same_shape(element_of(left), element_of(right));
    return left == right || (types_.at(left).is_composite() && types_.at(right).is_composite());
  }

  bool is_same_literal(const Literal& left, const Literal& right) {
    if (&left == &right) return true;
    ++merge_steps_;
    return left.kind == right.kind && left.name == right.name && left.value == right.value &&
           std::equal(left.items.begin(), left.items.end(), right.items.begin(), right.items.end(),
                      [this](const Literal& a, const Literal& b) { return is_same_literal(a, b); });
  }

  Status check_same_shapes(const Occurrences& parents) {
    for (const auto& [key, group] : children_by_key(parents)) {
      for (const Occurrence* each : group) {
        if (!is_same_shape(each->field->type, group[0]->field->type))
          return conflict(*each, "types");
      }
      BRAID_TRY(check_same_shapes(group));
    }
    return Unit{};
  }

  /// Fields with one key may differ only if their parents are different object types.
  Status check_same_fields(const Occurrences& parents) {
    for (const auto& [key, group] : children_by_key(parents)) {
      Occurrences shared;
      std::map<std::string_view, Occurrences> by_type;
      for (const Occurrence* each : group)
        (each->parent->kind == Type::Kind::kObject ? by_type[each->parent->name] : shared)
            .push_back(each);
      if (by_type.empty()) by_type.try_emplace("");
      for (auto& [type, together] : by_type) {
        if (merge_steps_ > kMergeStepsMax) return over_limit("merge_steps", kMergeStepsMax);
        together.insert(together.end(), shared.begin(), shared.end());
        const Selection& first = *together[0]->selection;
        for (const Occurrence* each : together) {
          if (each->selection->name != first.name ||
              !is_same_literal(each->selection->arguments, first.arguments))
            return conflict(*each, "fields or arguments");
        }
        BRAID_TRY(check_same_fields(together));
      }
    }
    return Unit{};
  }

  const Document& document_;
  const TypeSystem& types_;
  Coercer coercer_;
  const Operation* operation_ = nullptr;
  std::set<std::string_view> used_variables_;
  std::set<std::string_view> used_fragments_;
  std::set<const Selection*> open_;
  std::size_t selection_count_ = 0;
  std::size_t merge_steps_ = 0;
};

}  // namespace

Status validate(const Document& document, const TypeSystem& types) {
  return Validator(document, types).run();
}

}  // namespace braid::graphql
