// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/type_keeper.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/document.h"
#include "base/value/point.h"
#include "storage/index/secondary.h"
#include "storage/table/schemaless_row.h"

namespace braid::runtime {
namespace {

using columnar::Notation;
using GivenOrigin = algebra::GivenValue::Origin;

/// False if no model can change the value. It spares most values the search for a model.
bool may_have_lost_type(const Datum& value, Notation notation, bool is_replacing) {
  const auto may = [&](const Datum& part) {
    return may_have_lost_type(part, notation, is_replacing);
  };
  switch (value.type()) {
    case Type::integer:
    case Type::natural: return true;
    case Type::null:
    case Type::duration: return is_replacing && notation == Notation::kFrame;
    case Type::local_date_time: return notation == Notation::kFrame;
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

}  // namespace

std::optional<Notation> TypeKeeper::notation_of(const Given& given) const {
  const std::vector<Datum>& parameters = context_.request.parameters;
  if (given == nullptr || given->notation >= parameters.size()) return std::nullopt;
  return static_cast<Notation>(parameters[given->notation].bits());
}

Result<const std::vector<Value>*> TypeKeeper::first_rows(TableId table, const std::string& label) {
  constexpr std::size_t kRowsMax = 8;
  const auto [at, is_new] = first_rows_.try_emplace({table, label});
  std::vector<Value>& rows = at->second;
  if (!is_new) return &rows;
  // These rows are not in the read set: each insert would conflict with every other.
  const table::Image& image = context_.source.image;
  const index::Lookup lookup{.table = table, .by_label = true, .equal = {Value(label)}};
  BRAID_ASSIGN(const auto cursor, index::open(image, lookup, context_.source.indexes));
  while (rows.size() < kRowsMax) {
    BRAID_TRY(context_.budget.step());
    BRAID_ASSIGN(const std::optional<index::Match> match, cursor->next());
    if (!match) break;
    BRAID_ASSIGN(const table::StoredRow stored, image.read(table, match->pointer));
    if (table::has_label_or_type(stored.row, {&label, 1}))
      rows.emplace_back(table::schemaless_properties(stored.row));
  }
  return &rows;
}

Result<Value> TypeKeeper::model_for_new(Element element, std::string_view name) {
  const schema::RecordType& type = context_.graph.table_of(element).type();
  BRAID_ASSIGN(const auto labels, context_.graph.labels(element));
  const Value* model = nullptr;
  for (const std::string& label : std::vector<std::string>(labels.begin(), labels.end())) {
    BRAID_ASSIGN(const std::vector<Value>* const rows, first_rows(type.id, label));
    for (const Value& row : *rows) {
      const Value* const value = columnar::find_member(*row.as<Value::Object>(), name);
      if (value == nullptr) continue;
      if (model != nullptr && !columnar::is_same_type(*model, *value)) return Value();
      if (model == nullptr) model = value;
    }
  }
  return model != nullptr && !model->is<Blob>() ? *model : Value();
}

Result<Datum> TypeKeeper::keep(const Given& given, Element element, std::string_view name,
                               Datum value) {
  const std::optional<Notation> notation = notation_of(given);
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
    BRAID_ASSIGN(model, model_for_new(element, name));
  }
  if (stored->is(Type::list) && model.is_null()) model = Value::List();
  const Result<Value> plain = without_elements(value);
  if (!plain) return value;  // the write refuses it
  BRAID_TRY(context_.budget.step(value.total_bytes() / sizeof(Datum)));
  const Result<Value> restored = restore_given(*given, *plain, model, how);
  if (!restored) {
    return restored.error()
        .prefixed(fmt::format("the property {}", name))
        .with("field", std::string(name));
  }
  return *restored == *plain ? value : datum::from_value(*restored);
}

Result<Datum> TypeKeeper::keep_in_pattern(const Given& given, Element created,
                                          std::string_view name, const Datum& value) {
  if (!applies_to(given) || !context_.graph.schema().is_schemaless()) return value;
  BRAID_ASSIGN(Datum kept, keep(given, created, name, value));
  if (datum::compare(datum::Comparison::equal, kept, value).value_or(false)) return kept;
  return datum::fault("TypeError", "InvalidPropertyType",
                      fmt::format("MERGE cannot match the property {}: this {} stands for a {}",
                                  name, name_of(value.type()), name_of(kept.type())))
      .with("field", std::string(name))
      .with("remedy",
            "state its type with a function such as date() or toString(), or assign it with SET");
}

void TypeKeeper::remove_element_members(const Given& given, Datum::Map& entries) const {
  const auto has = [&](std::string_view name) {
    return std::ranges::count(entries, name, &Datum::Map::value_type::first) > 0;
  };
  if (!applies_to(given) || given->origin == GivenOrigin::members || !has("@id") ||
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
