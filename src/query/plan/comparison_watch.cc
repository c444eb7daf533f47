// SPDX-License-Identifier: Apache-2.0
#include "query/plan/comparison_watch.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "query/plan/stored_time.h"

namespace braid::algebra {
namespace {

using datum::Type;
using functions::type_set;
using functions::TypeSet;

constexpr TypeSet kInstantTypes = type_set(Type::date, Type::local_date_time, Type::date_time);

std::string type_names(TypeSet types) {
  if ((types & type_set(Type::natural)) != 0) types |= type_set(Type::integer);
  types &= ~type_set(Type::null, Type::natural) & (2 * type_set(Type::point) - 1);
  std::string out;
  for (unsigned number = 0; types != 0; ++number, types >>= 1U) {
    if ((types & 1U) == 0) continue;
    if (!out.empty()) out += types == 1 ? " or " : ", ";
    out += datum::name_of(static_cast<Type>(number));
  }
  return out;
}

std::string_view conversion_between(TypeSet both) {
  constexpr TypeSet kConvertible = type_set(Type::string, Type::integer, Type::natural, Type::real);
  constexpr std::pair<TypeSet, std::string_view> kRemedies[] = {
      {type_set(Type::list), "test the elements of a list with IN"},
      {kInstantTypes, "convert one side with date() or datetime()"},
      {type_set(Type::time, Type::local_time), "convert one side with time() or localtime()"},
      {type_set(Type::duration), "convert one side with duration()"},
      {type_set(Type::boolean), "convert one side with toBoolean()"},
      {~kConvertible, "compare values of one type"}};
  for (const auto& [types, remedy] : kRemedies) {
    if ((both & types) != 0) return remedy;
  }
  return "convert one side with toInteger(), toFloat() or toString()";
}

bool is_date_or_instant(const datum::Datum& value) {
  return (type_set(value.type()) & kInstantTypes) != 0;
}

}  // namespace

bool Alternative::is_made_up_for(const std::vector<Alternative>& failed, Tie tie) const {
  if (all == nullptr) return false;
  const Alternatives::Member& own = all->members[index];
  std::set<std::size_t> failed_branches{own.branch};
  for (const Alternative& each : failed) {
    if (each.all == all) failed_branches.insert(all->members[each.index].branch);
  }
  return std::ranges::any_of(all->members, [&](const Alternatives::Member& other) {
    // In `$id = 'all' OR n.id = $id`, the first branch finds no row.
    if (failed_branches.contains(other.branch) || (own.reads_rows && !other.reads_rows))
      return false;
    const auto is_shared = [&other](std::size_t value) { return other.values.contains(value); };
    return tie == Tie::nothing ||
           std::ranges::any_of(tie == Tie::given_value ? own.given : own.values, is_shared);
  });
}

bool is_misspelt(const datum::Datum& one, const datum::Datum& other) {
  if (one.type() == other.type()) return false;
  if (other.is(Type::string)) return is_misspelt(other, one);
  if (!one.is(Type::string)) return is_date_or_instant(one) && is_date_or_instant(other);
  if (other.is_number()) return base::parse_number<double>(one.text()).has_value();
  if (other.is(Type::boolean))
    return base::is_one_of(base::lower_case(one.text()), {"true", "false"});
  return is_date_or_instant(other) && parse_stored_instant(one.text()).ok();
}

std::string mismatch_of(TypeSet held, TypeSet given, std::string_view remedy) {
  return fmt::format("{} is compared with {}, which never matches; {}", type_names(held),
                     type_names(given), remedy.empty() ? conversion_between(held | given) : remedy);
}

Error never_matches(std::string problem, SourceSpan span) {
  return datum::fault("TypeError", "InvalidArgumentType", std::move(problem)).at(span);
}

}  // namespace braid::algebra
