// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/type_keeper.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/value/document.h"
#include "query/datum/temporal.h"

namespace braid::runtime {
namespace {

using columnar::Notation;
using GivenOrigin = algebra::GivenValue::Origin;

/// A value of the type, or null if nothing can have lost that type.
Value example_of(const columnar::PropertyType& type) {
  using enum columnar::ScalarKind;
  Value scalar;
  if (type.kind == date) scalar = Date();
  if (type.kind == date_time) scalar = DateTime();
  if (type.kind == blob) scalar = Blob();
  if (type.kind == f32 || type.kind == f64) scalar = 0.0;
  if (type.kind == i64 || type.kind == u64) scalar = std::int64_t{0};
  return type.shape == columnar::Shape::list ? Value(Value::List(1, scalar)) : scalar;
}

/// Restores the parts of `value` that `given` describes.
Result<Value> restore_given(const algebra::GivenValue& given, const Value& value,
                            const Value& model, columnar::Restoring how) {
  const auto* const object = value.as<Value::Object>();
  if (given.origin == GivenOrigin::computed && object == nullptr && !value.is<Value::List>())
    return value;
  if (given.origin != GivenOrigin::members || object == nullptr)
    return columnar::restore_type(value, model, how);
  const auto* const stored = model.as<Value::Object>();
  Value::Object out = *object;
  for (std::size_t i = 0; i < out.names.size(); ++i) {
    const auto member = given.members.find(out.names[i]);
    if (member == given.members.end()) continue;
    const Value* const own =
        stored != nullptr ? columnar::find_member(*stored, out.names[i]) : nullptr;
    BRAID_ASSIGN(out.values[i], restore_given(*member->second, object->values[i],
                                              own != nullptr ? *own : Value(), how));
  }
  return Value(std::move(out));
}

Result<Value> without_elements(const Datum& value) {
  return datum::to_value(value, [](const Datum&) -> Result<Value> {
    return Error(ErrorCode::type_error, "a property cannot hold a node or relationship");
  });
}

Result<Datum> restore_datum(const algebra::GivenValue& given, std::string_view name,
                            const Datum& value, const Value& model, columnar::Restoring how) {
  const Result<Value> plain = without_elements(value);
  if (!plain) return value;  // the write refuses it
  const Result<Value> restored = restore_given(given, *plain, model, how);
  if (!restored) {
    return restored.error()
        .prefixed(fmt::format("the property {}", name))
        .with("field", std::string(name));
  }
  return *restored == *plain ? value : datum::from_value(*restored);
}

}  // namespace

TypeKeeper& TypeKeeper::of(Context& context) {
  if (context.types == nullptr) context.types = std::make_shared<TypeKeeper>(context);
  return *context.types;
}

TypeKeeper::TypeKeeper(Context& context)
    : context_(context),
      columns_(context.graph.schema(), context.request.open_column),
      stored_types_(context.graph.context()),
      memory_(context.budget) {}

std::optional<Notation> TypeKeeper::notation_of(const Origin& origin) const {
  const std::vector<Datum>& parameters = context_.request.parameters;
  if (origin.given == nullptr || origin.given->notation >= parameters.size()) return std::nullopt;
  return static_cast<Notation>(parameters[origin.given->notation].bits());
}

Result<const TypeKeeper::Column*> TypeKeeper::column_of(Element element, std::string_view name) {
  if (columns_.named(name).empty()) return static_cast<const Column*>(nullptr);
  BRAID_ASSIGN(const auto labels, context_.graph.labels(element));
  return columns_.find(is_edge(element), labels, name);
}

Result<Datum> TypeKeeper::convert(const Origin& origin, Element element, std::string_view name,
                                  const Datum& value) {
  BRAID_TRY(context_.budget.step(1 + (value.total_bytes() / sizeof(Datum))));
  BRAID_ASSIGN(const auto labels, context_.graph.labels(element));
  BRAID_ASSIGN(Datum converted,
               columns_.convert(is_edge(element), labels, name, value, origin.stated.get()));
  if (!value.is(Type::string) || !converted.is(Type::date_time)) return converted;
  // The timestamps of a frame often have no zone.
  const Column* const column = columns_.find(is_edge(element), labels, name);
  BRAID_ASSIGN(const bool is_local,
               stored_types_.has_only_local_times(
                   {is_edge(element), {column->plan->labels.front()}, std::string(name)}));
  return is_local ? datum::assuming_utc(converted, Type::local_date_time) : converted;
}

Datum TypeKeeper::in_column(const Origin& origin, const std::vector<std::string>& labels,
                            std::string_view name, const Datum& value) {
  const std::vector<std::string_view> views(labels.begin(), labels.end());
  const Result<Datum> converted = columns_.convert(false, views, name, value, origin.stated.get());
  return converted ? *converted : value;
}

Result<Datum> TypeKeeper::keep_in_column(const Origin& origin, const Column& column,
                                         Element element, const Datum& value) {
  const std::optional<Notation> notation = notation_of(origin);
  const bool may_be_restored = notation && may_have_lost_type(value, *notation, true);
  Result<Datum> converted = convert(origin, element, column.name, value);
  if (converted && !may_be_restored) return converted;
  const Result<Datum> stored = context_.graph.property(element, column.name);
  if (!stored) return stored.error().kind() == ErrorKind::kCorrupt ? stored : converted;
  // A stored value can be written back, even if the column would not take it.
  if (!converted && std::is_eq(datum::order(*stored, value))) return value;
  if (!may_be_restored || (value.is(Type::string) && stored->is(Type::string))) return converted;
  columnar::Restoring how{*notation, true, *notation == Notation::kJson};
  if (!stored->is_null()) {
    BRAID_ASSIGN(const Value model, without_elements(*stored));
    Result<Datum> restored = restore_datum(*origin.given, column.name, value, model, how);
    const bool is_rounded = !restored && value.is_number();
    if (is_rounded || (restored && std::is_eq(datum::order(*restored, *stored)))) return restored;
  }
  if (!converted || value.is(Type::string)) return converted;
  // What remains to be read is extended JSON, and the timestamps that a frame has for dates.
  how.is_replaced = false;
  const bool has_timestamps = *notation == Notation::kFrame && column.word == "date";
  return restore_datum(*origin.given, column.name, *converted,
                       has_timestamps ? Value(Date()) : Value(), how);
}

Result<Datum> TypeKeeper::restore(const Origin& origin, Element element, std::string_view name,
                                  Datum value) {
  const std::optional<Notation> notation = notation_of(origin);
  if (!notation || !may_have_lost_type(value, *notation, true)) return value;
  const schema::RecordType& type = context_.graph.table_of(element).type();
  const schema::Property* const declared = type.is_schemaless ? nullptr : type.property(name);
  const bool is_document = declared != nullptr && declared->type.kind == columnar::ScalarKind::json;
  Value model = declared != nullptr ? example_of(declared->type) : Value();
  if (!type.is_schemaless && !is_document && model.is_null()) return value;
  // The write reports a deleted row, and may replace a value that is too large to read.
  Result<Datum> stored = context_.graph.property(element, name);
  if (!stored && stored.error().kind() == ErrorKind::kCorrupt) return stored;
  if (!stored) return value;
  const bool is_empty = stored->is_null() || (stored->is(Type::list) && stored->size() == 0);
  const columnar::Restoring how{*notation, !is_empty,
                                type.is_schemaless && *notation == Notation::kJson};
  const bool is_text = value.is(Type::string) && stored->is(Type::string);
  if (is_text && !value.text().starts_with('"')) return value;
  if (how.is_replaced) {
    BRAID_ASSIGN(model, without_elements(*stored));
  } else if (type.is_schemaless) {
    if (!may_have_lost_type(value, *notation, false)) return value;
    BRAID_ASSIGN(const auto labels, context_.graph.labels(element));
    const StoredTypes::Property property{
        is_edge(element), {labels.begin(), labels.end()}, std::string(name)};
    BRAID_ASSIGN(model, stored_types_.model_for(property, value, how));
  }
  if (stored->is(Type::list) && model.is_null()) model = Value::List();
  BRAID_TRY(context_.budget.step(value.total_bytes() / sizeof(Datum)));
  return restore_datum(*origin.given, name, value, model, how);
}

Status TypeKeeper::set_fixed(Element element, std::string_view name, bool is_fixed) {
  constexpr std::uint64_t kEntryBytes = 64;
  const std::span<const Column> columns = columns_.named(name);
  if (columns.empty()) return Unit{};
  const std::pair cell(element, columns.front().name);
  if (!is_fixed) fixed_.erase(cell);
  return is_fixed && fixed_.insert(cell).second ? memory_.grow(kEntryBytes) : Status(Unit{});
}

Result<Datum> TypeKeeper::keep(const Origin& origin, Element element, std::string_view name,
                               Datum value) {
  if (value.is_null() && notation_of(origin) != Notation::kFrame) return value;
  BRAID_ASSIGN(const Column* const column, column_of(element, name));
  if (column != nullptr) return keep_in_column(origin, *column, element, value);
  BRAID_TRY(set_fixed(element, name, origin.stated != nullptr && origin.stated->covers(value)));
  return restore(origin, element, name, std::move(value));
}

Status TypeKeeper::refuse_stored_text(const Column& column, const Datum& given,
                                      const Datum& sought) {
  if (!given.is(Type::string) || sought.is(Type::string)) return Unit{};
  if (column.word.starts_with("date")) {  // the pattern finds ISO 8601 text too
    BRAID_ASSIGN(const Value model, datum::to_value(sought, {}));
    const auto time = columnar::restore_type(std::string(given.text()), model, {Notation::kLoad});
    if (time && columnar::is_same_type(*time, model)) return Unit{};
  }
  const std::string& label = column.plan->labels.front();
  const std::string name(column.name);
  BRAID_ASSIGN(const bool is_stored,
               stored_types_.has_text({column.plan->is_edge, {label}, name}, given.text()));
  if (!is_stored) return Unit{};
  return datum::fault("TypeError", "InvalidPropertyType",
                      fmt::format("MERGE looks for a {} in the loaded column {}.{}, but a row "
                                  "holds this value as text",
                                  name_of(sought.type()), label, name))
      .with("field", name)
      .with("remedy", fmt::format("convert the stored values with SET n.{0} = n.{0}, or look for "
                                  "the text with toString()",
                                  name));
}

Result<Datum> TypeKeeper::keep_in_pattern(const Origin& origin, Element created,
                                          std::string_view name, const Datum& value) {
  if (!context_.graph.schema().is_schemaless()) return value;
  BRAID_ASSIGN(const Column* const column, column_of(created, name));
  Datum sought = value;
  if (column != nullptr) {
    BRAID_ASSIGN(sought, convert(origin, created, name, value));
    BRAID_TRY(refuse_stored_text(*column, value, sought));
  }
  if (!notation_of(origin) && column != nullptr) return sought;
  BRAID_ASSIGN(Datum kept, keep(origin, created, name, value));
  if (column == nullptr) BRAID_TRY(set_fixed(created, name, true));
  if (std::is_eq(datum::order(kept, sought))) return kept;
  return datum::fault("TypeError", "InvalidPropertyType",
                      fmt::format("MERGE cannot match the property {}: this {} stands for a {}",
                                  name, name_of(value.type()), name_of(kept.type())))
      .with("field", std::string(name))
      .with("remedy",
            "state its type with a function such as date() or toString(), or assign it with SET");
}

Result<Datum> TypeKeeper::keep_moved(Element from, Element to, std::string_view name, Datum value) {
  BRAID_ASSIGN(const Column* const column, column_of(from, name));
  return column != nullptr ? value : keep({}, to, name, std::move(value));
}

Status TypeKeeper::set_property(const Origin& origin, Element element,
                                GraphWriter::PropertyName& name, Datum value) {
  if (applies_to(origin)) {
    BRAID_ASSIGN(value, keep(origin, element, name.text, std::move(value)));
  }
  return context_.writer->set_property(element, name, std::move(value));
}

Status TypeKeeper::set_labels(Element node, const std::vector<std::string>& labels,
                              bool are_present) {
  const Draft* const draft = context_.graph.changes().find(node);
  if (!are_present || columns_.empty() || draft == nullptr)
    return context_.writer->set_labels(node, labels, are_present);
  std::vector<std::pair<std::string_view, Datum>> unconverted;
  for (const auto& [name, value] : draft->assigned) {
    BRAID_ASSIGN(const Column* const column, column_of(node, name));
    if (column == nullptr && !fixed_.contains({node, name})) unconverted.emplace_back(name, value);
  }
  BRAID_TRY(context_.writer->set_labels(node, labels, true));
  for (const auto& [text, value] : unconverted) {
    BRAID_ASSIGN(Datum converted, convert({}, node, text, value));
    if (converted.is_identical(value)) continue;
    GraphWriter::PropertyName name{text};
    BRAID_TRY(context_.writer->write_property(node, name, std::move(converted)));
  }
  return Unit{};
}

void TypeKeeper::remove_element_members(const Origin& origin, Datum::Map& entries) const {
  const auto has = [&](std::string_view name) {
    return std::ranges::count(entries, name, &Datum::Map::value_type::first) > 0;
  };
  if (!notation_of(origin) || origin.given->origin == GivenOrigin::members || !has("@id") ||
      !(has("@labels") || has("@type")))
    return;
  std::erase_if(entries, [](const auto& entry) {
    return entry.first.starts_with('@') && !entry.first.starts_with("@@");
  });
  for (auto& entry : entries) {
    if (entry.first.starts_with('@')) entry.first.erase(0, 1);
  }
}

}  // namespace braid::runtime
