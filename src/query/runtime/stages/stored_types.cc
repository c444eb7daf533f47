// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/stored_types.h"

#include <algorithm>
#include <cmath>
#include <memory>
#include <set>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/value/document.h"
#include "base/value/point.h"
#include "query/runtime/eval/comparison_checks.h"
#include "query/runtime/schemaless/lazy_view.h"
#include "storage/index/census.h"

namespace braid::runtime {
namespace {

using index::ValueKind;

/// A value of this kind. Bytes have none, because any word may be base 64.
Value example_of_kind(ValueKind kind) {
  using enum ValueKind;
  using Tag = Value::Tag;
  if (kind >= kInteger && kind <= kUnsigned) return std::int64_t{0};
  switch (kind) {
    case kBool: return false;
    case kFloat: return 0.0;
    case kString: return std::string();
    case kDate:
    case kFarDate: return Date();
    case kDateTime: return DateTime();
    case kZonedDateTime:
    case kFineZonedDateTime:
      return Value::tagged(Tag::kZonedDateTime, std::string("1970-01-01T00:00+01:00"));
    case kLocalDateTime:
    case kFineLocalDateTime:
      return Value::tagged(Tag::kLocalDateTime, std::string("1970-01-01T00:00"));
    case kLocalTime: return Value::tagged(Tag::kLocalTime, std::string("00:00"));
    case kTime: return Value::tagged(Tag::kTime, std::string("00:00Z"));
    case kDuration: return Value::tagged(Tag::kDuration, std::string("PT0S"));
    case kPoint: return Value::tagged(Tag::kPoint, std::string("SRID=7203;POINT (0 0)"));
    case kList: return Value::List();
    case kObject: return Value::Object();
    default: return {};
  }
}

/// The kinds of the stored values in one place, and in the places inside it.
struct KindTree {
  std::set<ValueKind> kinds;
  /// By the steps of index::ShapeReader's paths.
  std::map<std::string, std::unique_ptr<KindTree>, std::less<>> parts;

  KindTree& part(std::string_view step) {
    std::unique_ptr<KindTree>& found = parts[std::string(step)];
    if (found == nullptr) found = std::make_unique<KindTree>();
    return *found;
  }

  void add(const index::Population::Shapes& shapes) {
    for (const auto& [shape, count] : shapes) {
      kinds.insert(shape.kind);
      for (const ValueKind kind : shape.element_kinds()) {
        if (kind != ValueKind::kNull) part(index::kElementStep).kinds.insert(kind);
      }
    }
  }

  void add_paths(const index::Population& group) {
    for (const auto& [path, shapes] : group.properties) {
      KindTree* place = this;
      for (base::ByteReader steps(path); steps.remaining() > 0;)
        place = &place->part(steps.bytes());
      place->add(shapes);
    }
  }

  /// Whether shapes alone do not describe the values.
  bool is_nested() const {
    const auto elements = parts.find(index::kElementStep);
    const auto has_only = [](const KindTree& place, ValueKind kind) {
      return place.kinds == std::set{kind};
    };
    return has_only(*this, ValueKind::kObject) ||
           (has_only(*this, ValueKind::kList) && elements != parts.end() &&
            (has_only(*elements->second, ValueKind::kList) ||
             has_only(*elements->second, ValueKind::kObject)));
  }

  Value model() const {
    // Of the kinds of datetimes, the last ones require a zone.
    Value out = kinds.empty() ? Value() : example_of_kind(*kinds.rbegin());
    for (const ValueKind kind : kinds) {
      if (!columnar::is_same_type(example_of_kind(kind), out)) return {};
    }
    if (out.is<Value::List>() && !parts.empty())
      return Value::List(1, parts.begin()->second->model());
    if (!out.is<Value::Object>()) return out;
    Value::Object members;
    for (const auto& [step, place] : parts) {
      members.names.push_back(step.substr(index::kMemberStep.size()));
      members.values.push_back(place->model());
    }
    return members;
  }
};

/// A value with the same types. Of a list, it has only the first element that is not null.
Result<Value> type_sample(const Datum& value) {
  for (std::size_t i = 0; value.is(Type::list) && i < value.size(); ++i) {
    if (value.element(i).is_null()) continue;
    BRAID_ASSIGN(const Value first, type_sample(value.element(i)));
    return Value(Value::List(1, first));
  }
  if (value.is(Type::map)) {
    Value::Object members;
    for (const auto& [name, member] : value.entries()) {
      members.names.push_back(name);
      BRAID_ASSIGN(members.values.emplace_back(), type_sample(member));
    }
    return Value(std::move(members));
  }
  if (value.is(Type::list)) return Value(Value::List());
  // Neither text nor bytes give a value another type.
  return value.has_text() ? Value(std::string()) : datum::to_value(value, {});
}

/// Whether one stored value proves that the common type, if there is one, leaves `value` as it is.
bool is_left_by(const Datum& value, const Value& witness, columnar::Restoring how) {
  if (!may_have_lost_type(value, how.notation, false)) return true;
  if (witness.is_null()) return false;
  if (value.is(Type::list)) {
    const auto* const elements = witness.as<Value::List>();
    return elements == nullptr || std::ranges::all_of(value.elements(), [&](const Datum& each) {
             return is_left_by(each, elements->empty() ? Value() : elements->front(), how);
           });
  }
  if (value.is(Type::map)) {
    const auto* const members = witness.as<Value::Object>();
    return members == nullptr || std::ranges::all_of(value.entries(), [&](const auto& entry) {
             const Value* const own = columnar::find_member(*members, entry.first);
             // An object among stored objects is no extended JSON.
             return !entry.first.starts_with('$') &&
                    is_left_by(entry.second, own != nullptr ? *own : Value(), how);
           });
  }
  const Result<Value> plain = datum::to_value(value, {});
  const Result<Value> restored = plain ? columnar::restore_type(*plain, witness, how) : plain;
  return restored && *restored == *plain;
}

Result<index::RowCensus::Pointer> census_of(ReadContext& context, bool is_edge,
                                            std::string_view label,
                                            std::optional<std::string_view> inside) {
  const table::Image& image = context.source.image;
  const TableId table =
      is_edge ? image.schema().edge_types().front().id : image.schema().node_types().front().id;
  return derived_views(context).get<index::RowCensus>(
      exec::DerivedViews::row_census(image, table, label, inside));
}

Result<KindTree> stored_kinds(ReadContext& context, const StoredTypes::Property& property) {
  KindTree tree;
  for (const std::string& label : property.labels) {
    BRAID_ASSIGN(const auto census, census_of(context, property.is_edge, label, {}));
    for (const auto& [labels, group] : census->groups) {
      const auto shapes = group.properties.find(property.name);
      if (shapes != group.properties.end()) tree.add(shapes->second);
    }
  }
  return tree;
}

/// The model from a census that reads the values, and not only their shapes.
Result<Value> model_of_values(ReadContext& context, const StoredTypes::Property& property) {
  KindTree tree;
  for (const std::string& label : property.labels) {
    BRAID_ASSIGN(const auto census, census_of(context, property.is_edge, label, property.name));
    for (const auto& [labels, group] : census->groups) tree.add_paths(group);
  }
  return tree.model();
}

}  // namespace

bool may_have_lost_type(const Datum& value, columnar::Notation notation, bool is_replacing) {
  const auto may = [&](const Datum& part) {
    return may_have_lost_type(part, notation, is_replacing);
  };
  switch (value.type()) {
    case Type::integer:
    case Type::natural: return true;
    case Type::null:
    case Type::duration: return is_replacing && notation == columnar::Notation::kFrame;
    case Type::local_date_time: return notation == columnar::Notation::kFrame;
    case Type::real: return is_replacing && std::trunc(value.as_real()) == value.as_real();
    case Type::string: {
      // Any word may be base 64, so only bytes that are replaced are a model.
      const std::string_view text = value.text();
      return is_replacing || text == "NaN" || text == "Infinity" ||
             text.starts_with(columnar::kPointPrefix) ||
             (!text.empty() && (base::is_digit(text[0]) || text.find_first_of("+-P[{") == 0));
    }
    case Type::list:
      for (std::size_t i = 0; i < value.size(); ++i) {
        if (may(value.element(i))) return true;
      }
      return false;
    case Type::map:
      return std::ranges::any_of(value.entries(), [&](const auto& entry) {
        return entry.first.starts_with('$') || may(entry.second);
      });
    default: return false;
  }
}

Result<std::optional<Value>> StoredTypes::find_witness(const Property& property) {
  std::optional<Result<Value>> found;
  for (const std::string& label : property.labels) {
    BRAID_TRY(visit_stored(context_, {property.is_edge, {label}, property.name}, {},
                           [&found](const Datum& value) {
                             found = type_sample(value);
                             return true;
                           }));
    if (!found) continue;
    BRAID_ASSIGN(Value witness, *std::move(found));
    return std::optional(std::move(witness));
  }
  return std::optional<Value>();
}

Result<Value> StoredTypes::common_model(const Property& property) {
  BRAID_ASSIGN(const KindTree tree, stored_kinds(context_, property));
  return tree.is_nested() ? model_of_values(context_, property) : tree.model();
}

Result<bool> StoredTypes::has_text(const Property& property, std::string_view text) {
  auto known = has_texts_.find(property);
  if (known == has_texts_.end()) {
    BRAID_ASSIGN(const KindTree tree, stored_kinds(context_, property));
    known = has_texts_.emplace(property, tree.kinds.contains(ValueKind::kString)).first;
  }
  if (!known->second) return false;
  bool is_found = false;
  index::Lookup by_value{};
  by_value.equal = {Value(std::string(text))};
  BRAID_TRY(visit_stored(context_, {property.is_edge, {property.labels.front()}, property.name},
                         std::move(by_value), [&](const Datum& value) {
                           is_found = value.is(Type::string) && value.text() == text;
                           return is_found;
                         }));
  return is_found;
}

Result<StoredTypes::Known*> StoredTypes::known_of(const Property& property) {
  constexpr std::uint64_t kEntryBytes = 256;
  auto known = known_.find(property);
  if (known == known_.end()) {
    BRAID_ASSIGN(std::optional<Value> witness, find_witness(property));
    BRAID_TRY(memory_.grow(kEntryBytes + property.name.size()));
    known = known_.emplace(property, Known{std::move(witness)}).first;
  }
  return &known->second;
}

Result<bool> StoredTypes::has_only_local_times(const Property& property) {
  BRAID_ASSIGN(Known* const known, known_of(property));
  if (!known->witness || known->witness->tag() != Value::Tag::kLocalDateTime) return false;
  if (!known->model) {
    BRAID_ASSIGN(known->model, common_model(property));
  }
  return known->model && known->model->tag() == Value::Tag::kLocalDateTime;
}

Result<Value> StoredTypes::model_for(const Property& property, const Datum& value,
                                     columnar::Restoring how) {
  BRAID_ASSIGN(Known* const known, known_of(property));
  auto& [witness, model] = *known;
  if (!model) {
    if (!witness || is_left_by(value, *witness, how)) return Value();
    BRAID_ASSIGN(model, common_model(property));
  }
  // Text may lack its zone if all values are in UTC, which the shape of a fine datetime omits.
  if (model->tag() == Value::Tag::kZonedDateTime && value.is(Type::string) &&
      !columnar::restore_type(std::string(value.text()), *model, how)) {
    BRAID_ASSIGN(model, model_of_values(context_, property));
  }
  return *model;
}

}  // namespace braid::runtime
