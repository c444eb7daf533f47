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

}  // namespace braid::cypher
