// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/own_writes.h"

#include <algorithm>
#include <optional>

namespace braid::cypher {
namespace {

using algebra::Expression;
using AssignmentKind = algebra::Update::Item::Kind;

/// Not valid UTF-8, so no property has this name.
constexpr const char* kLabelsName = "\xff";

bool reads_properties(const Expression& expression) {
  using Kind = Expression::Kind;
  const Kind kind = expression.kind;
  return kind == Kind::property || kind == Kind::properties || kind == Kind::keys ||
         (kind == Kind::subscript && !expression.operands[1].value.is(datum::Type::integer));
}

bool is_plain(const Expression& value, const algebra::SlotSet& plain) {
  using Kind = Expression::Kind;
  if (value.kind == Kind::property || value.kind == Kind::subscript)
    return is_plain(value.operands[0], plain);
  return value.kind == Kind::literal || value.kind == Kind::parameter ||
         (value.kind == Kind::slot && plain.contains(value.slot));
}

bool is_same_value(const Expression& left, const Expression& right) {
  return left.kind == right.kind && left.slot == right.slot && left.names == right.names &&
         left.function == right.function && left.relation == right.relation &&
         left.comparison == right.comparison && std::is_eq(datum::order(left.value, right.value)) &&
         std::ranges::equal(left.operands, right.operands, is_same_value);
}

struct AccumulatedReads {
  const Expression& target;
  const PropertyNames& assigned;
  algebra::Slot slot;
  PropertyNames read = {};

  void redirect(Expression& value) {
    for (Expression& operand : value.operands) redirect(operand);
    if (!reads_properties(value) || !is_same_value(value.operands[0], target)) return;
    if (value.kind != Expression::Kind::property) {
      read.is_any = true;
    } else if (assigned.is_any || assigned.names.contains(value.names[0])) {
      read.names.insert(value.names[0]);
    } else {
      return;
    }
    value.operands[0] = algebra::slot_value(slot);
  }
};

void add_reads(const Expression& expression, const algebra::SlotSet& plain,
               std::optional<algebra::Slot> so_far, PropertyNames& out) {
  using Kind = Expression::Kind;
  const Kind kind = expression.kind;
  for (const Expression& operand : expression.operands) add_reads(operand, plain, so_far, out);
  if (expression.relation || (kind >= Kind::text_match && kind <= Kind::vector_distance))
    out.is_any = true;
  if (kind == Kind::labels || kind == Kind::has_labels) out.names.insert(kLabelsName);
  if (!reads_properties(expression)) return;
  const Expression& owner = expression.operands[0];
  if (is_plain(owner, plain) || (owner.kind == Kind::slot && owner.slot == so_far)) return;
  if (kind == Kind::property) out.names.insert(expression.names[0]);
  out.is_any = out.is_any || kind != Kind::property;
}

/// Whether it is `element.name = value`, for one of the `own` slots, which the value does not use.
bool is_join_condition(const Expression& test, const algebra::SlotSet& own) {
  using Kind = Expression::Kind;
  if (test.kind != Kind::compare || test.comparison != datum::Comparison::equal) return false;
  const Expression& property = test.operands[0];
  const Expression& value = test.operands[1];
  bool varies = has_subquery(value) || algebra::is_volatile(value);
  const auto look = [&](const Expression& part) {
    varies = varies || (part.kind == Kind::slot && own.contains(part.slot)) ||
             (part.kind >= Kind::text_match && part.kind <= Kind::vector_distance);
  };
  algebra::visit_all(value, {.on_expression = look});
  return !varies && property.kind == Kind::property && property.operands[0].kind == Kind::slot &&
         own.contains(property.operands[0].slot);
}

/// As add_reads(). The id of a new row depends on its properties too.
void add_reads_and_ids(const Expression& value, const algebra::SlotSet& plain, PropertyNames& out) {
  out.add_read(value, plain);
  const auto look = [&out](const Expression& part) {
    out.is_any = out.is_any || (part.kind >= Expression::Kind::row_id &&
                                part.kind <= Expression::Kind::integer_id);
  };
  algebra::visit_all(value, {.on_expression = look});
}

/// Whether all items change the same one of the `own` slots, and read what they write only there.
bool stay_on_one_element(std::span<const algebra::Update::Item* const> items,
                         const PropertyNames& written, const algebra::SlotSet& own,
                         algebra::SlotSet plain) {
  PropertyNames read;
  for (const algebra::Update::Item* const item : items) {
    const Expression& target = item->target;
    if (target.kind != Expression::Kind::slot || !own.contains(target.slot) ||
        target.slot != items.front()->target.slot)
      return false;
    plain.insert(target.slot);
    if (item->so_far) plain.insert(*item->so_far);
    add_reads_and_ids(item->value, plain, read);
    const bool copies = item->kind == AssignmentKind::replace_properties ||
                        item->kind == AssignmentKind::merge_properties;
    if (copies && item->value.kind != Expression::Kind::map && !is_plain(item->value, plain))
      return false;
  }
  return !read.overlaps(written);
}

}  // namespace

bool PropertyNames::overlaps(const PropertyNames& other) const {
  if (is_any || other.is_any) return !is_empty() && !other.is_empty();
  return std::ranges::any_of(
      names, [&other](const std::string& name) { return other.names.contains(name); });
}

void PropertyNames::add_written(const algebra::Update::Item& item) {
  if (item.kind == AssignmentKind::set_property) {
    names.insert(item.names[0]);
  } else if (item.kind >= AssignmentKind::add_labels) {
    names.insert(kLabelsName);
  } else if (item.kind == AssignmentKind::merge_properties &&
             item.value.kind == Expression::Kind::map) {
    names.insert(item.value.names.begin(), item.value.names.end());
  } else {
    is_any = true;
  }
}

void PropertyNames::add_read(const Expression& expression, const algebra::SlotSet& plain) {
  add_reads(expression, plain, std::nullopt, *this);
}

bool has_subquery(const Expression& expression) {
  return expression.relation != nullptr || std::ranges::any_of(expression.operands, has_subquery);
}

void let_accumulate(std::span<algebra::Update::Item> items, algebra::Statement& statement) {
  PropertyNames assigned;
  for (const algebra::Update::Item& item : items) assigned.add_written(item);
  AccumulatedReads reads{items[0].target, assigned,
                         static_cast<algebra::Slot>(statement.slot_names.size())};
  for (algebra::Update::Item& item : items) reads.redirect(item.value);
  if (reads.read.is_empty()) return;
  items[0].so_far = statement.add_slot();
  if (!reads.read.is_any)
    items[0].so_far_names.assign(reads.read.names.begin(), reads.read.names.end());
}

bool reads_own_writes(const algebra::Update& update, const algebra::SlotSet& plain) {
  PropertyNames read;
  PropertyNames written;
  std::optional<algebra::Slot> so_far;
  for (const algebra::Update::Item& item : update.items) {
    written.add_written(item);
    if (item.so_far) so_far = item.so_far;
    add_reads(item.target, plain, so_far, read);
    add_reads(item.value, plain, so_far, read);
    const bool copies = item.kind == AssignmentKind::replace_properties ||
                        item.kind == AssignmentKind::merge_properties;
    if (copies && item.value.kind != Expression::Kind::map && !is_plain(item.value, plain))
      read.is_any = true;
  }
  return read.overlaps(written);
}

void prepare_for_join(algebra::Merge& merge, const algebra::SlotSet& plain) {
  const auto* const match = algebra::as<algebra::Match>(merge.match.front());
  if (match == nullptr || std::ranges::any_of(merge.match, algebra::is<algebra::Filter>)) return;
  algebra::SlotSet own;
  for (const auto& element : algebra::as<algebra::Create>(merge.on_create.front())->elements)
    own.insert(element.slot);
  PropertyNames tested{{kLabelsName}};
  PropertyNames read;
  for (const Expression& test : match->conditions) {
    if (!is_join_condition(test, own)) return;
    tested.names.insert(test.operands[0].names[0]);
    add_reads_and_ids(test.operands[1], plain, read);
  }
  std::vector<const algebra::Update::Item*> items;
  PropertyNames written;
  for (const algebra::Relation* const branch : {&merge.on_create, &merge.on_match}) {
    if (branch->empty() || !algebra::is<algebra::Update>(branch->back())) continue;
    for (const auto& item : algebra::as<algebra::Update>(branch->back())->items)
      written.add_written(*items.emplace_back(&item));
  }
  merge.pattern = std::make_shared<const algebra::Match>(*match);
  merge.has_fixed_values = !read.overlaps(written);
  merge.may_defer_updates = merge.has_fixed_values && !tested.overlaps(written) &&
                            stay_on_one_element(items, written, own, plain);
}

}  // namespace braid::cypher
