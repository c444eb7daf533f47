// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_naming.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <span>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/value/document.h"
#include "base/value/float_list.h"
#include "base/value/instant.h"
#include "base/value/integer_id.h"
#include "base/value/value_codec.h"
#include "storage/table/large_values.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

void put_key_integer(base::ByteWriter& out, char kind, std::int64_t number) {
  out.u8(static_cast<std::uint8_t>(kind));
  out.u64(static_cast<std::uint64_t>(number));
}

// A F32 column holds a rounded value, and is looked up by the exact one.
void put_key_real(base::ByteWriter& out, double number) {
  constexpr double kLimit = 9e18;
  const bool is_small = std::abs(number) < kLimit;
  if (is_small && number != std::trunc(number)) number = static_cast<float>(number);
  if (is_small && number == std::trunc(number))
    return put_key_integer(out, 'i', static_cast<std::int64_t>(number));
  put_key_integer(out, 'f', is_small ? std::bit_cast<std::int64_t>(number) : 0);
}

void put_key_value(base::ByteWriter& out, const Value& value) {
  if (const auto instant = columnar::instant_of(value))
    return put_key_integer(out, 't', instant->ms);
  if (const auto floats = columnar::floats_of(value))
    return floats->for_each([&out](std::size_t /*at*/, double each) { put_key_real(out, each); });
  const auto put = [&out]<class Held>(const Held& held) {
    if constexpr (std::is_same_v<Held, bool>) {
      put_key_integer(out, 'b', held ? 1 : 0);
    } else if constexpr (std::is_integral_v<Held>) {
      put_key_integer(out, 'i', static_cast<std::int64_t>(held));
    } else if constexpr (std::is_floating_point_v<Held>) {
      put_key_real(out, held);
    } else if constexpr (std::is_same_v<Held, Date>) {
      put_key_integer(out, 'd', held.days);
    } else if constexpr (std::is_same_v<Held, std::string>) {
      out.bytes(held);
    } else if constexpr (std::is_same_v<Held, Blob>) {
      out.bytes(held.bytes);
    } else if constexpr (std::is_same_v<Held, Value::List>) {
      for (const Value& each : held) put_key_value(out, each);
    } else if constexpr (std::is_same_v<Held, Value::Vector>) {
      for (const float each : held) put_key_real(out, each);
    }
  };
  std::visit(put, value.variant());
}

/// The labels of a schemaless node, or the type of a schemaless edge.
std::span<const Value> stored_labels(const RowImage& row) {
  const Value& stored = row.values[schema::kLabelsProperty];
  if (const auto* const list = stored.as<Value::List>()) return *list;
  return {&stored, stored.is_null() ? 0U : 1U};
}

CellName cell_of_label(const Value& label) {
  const auto* const text = label.as<std::string>();
  return label_cell(text == nullptr ? std::string_view() : *text);
}

}  // namespace

void LookupKey::add_text(CellName name, std::string_view text) {
  sum_ += base::xxh3_128(text, salt_ + name).low;
}

void LookupKey::add_integer(CellName name, std::int64_t number) {
  base::ByteWriter out;
  put_key_integer(out, 'i', number);
  sum_ += base::xxh3_128(out.view(), salt_ + name).high;
}

void LookupKey::add(CellName name, const Value& value) {
  if (columnar::is_reference(value)) {
    if (const Result<Value> loaded = load_value(value)) return add(name, *loaded);
  }
  if (const auto* const text = value.as<std::string>(); text && value.tag() == Value::Tag::kNone)
    return add_text(name, *text);
  base::ByteWriter out;
  put_key_value(out, value);
  sum_ += base::xxh3_128(out.view(), salt_ + name).high;
}

RowNaming::RowNaming(schema::TypeRef type) : type_(type) {
  if (type->is_schemaless) return;
  add_type(type);
  for (std::size_t i = 0; i < type->properties.size(); ++i)
    add_property(type->properties[i].name, i);
}

void RowNaming::add_type(schema::TypeRef other) {
  labels_.push_back(label_cell(other->name));
  if (other.is_edge) return;
  for (const std::string& name : other.node()->interfaces) labels_.push_back(label_cell(name));
}

void RowNaming::add_property(std::string_view name, std::size_t column) {
  const std::pair entry(property_cell(name), column);
  if (std::ranges::count(columns_, entry) == 0) columns_.push_back(entry);
}

bool RowNaming::has_label(const RowImage& row, CellName label) const {
  if (!type_->is_schemaless) return std::ranges::count(labels_, label) > 0;
  return std::ranges::count(stored_labels(row), label, cell_of_label) > 0;
}

const Value& RowNaming::value(const RowImage& row, CellName name) const {
  static const Value kNull;
  static const Value kTrue(true);
  for (const auto& [own, column] : columns_) {
    if (own == name) return row.values[column];
  }
  if (type_->is_schemaless) {
    const Value::Object& properties = schemaless_properties(row);
    for (std::size_t i = 0; i < properties.names.size(); ++i) {
      if (property_cell(properties.names[i]) == name) return properties.values[i];
    }
  }
  return has_label(row, name) ? kTrue : kNull;
}

bool RowNaming::has_same(const RowImage& one, const RowImage& other, CellName name) const {
  if (name == kEndsCell) return one.src == other.src && one.dst == other.dst;
  return columnar::same_value(value(one, name), value(other, name));
}

std::vector<CellName> RowNaming::differences(const RowImage* one, const RowImage* other) const {
  std::vector<CellName> names;
  for (const auto& [own, second] : {std::pair(one, other), std::pair(other, one)}) {
    if (own == nullptr) continue;
    if (second != nullptr && !has_same(*own, *second, kEndsCell)) names.push_back(kEndsCell);
    for (const auto& [name, column] : columns_) {
      const Value& held = own->values[column];
      if (!held.is_null() && !(second && columnar::same_value(held, second->values[column])))
        names.push_back(name);
    }
    if (!type_->is_schemaless) continue;
    for (const Value& label : stored_labels(*own)) {
      if (second == nullptr || std::ranges::count(stored_labels(*second), label) == 0)
        names.push_back(cell_of_label(label));
    }
    const Value::Object& properties = schemaless_properties(*own);
    for (std::size_t i = 0; i < properties.names.size(); ++i) {
      const Value* const same =
          second ? columnar::find_member(schemaless_properties(*second), properties.names[i])
                 : nullptr;
      if (same == nullptr || (own == one && !columnar::same_value(*same, properties.values[i])))
        names.push_back(property_cell(properties.names[i]));
    }
  }
  std::ranges::sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());
  return names;
}

std::string RowNaming::text_of(const RowImage& row, CellName name) const {
  for (const auto& [own, column] : columns_) {
    if (own == name) return type_->properties[column].name;
  }
  if (!type_->is_schemaless) return {};
  for (const std::string& property : schemaless_properties(row).names) {
    if (property_cell(property) == name) return property;
  }
  for (const std::string& label : labels_or_type(row)) {
    if (label_cell(label) == name) return ":" + label;
  }
  return {};
}

std::optional<std::uint64_t> RowNaming::key_of(const RowImage& row, const PatternPart& part,
                                               std::uint64_t salt) const {
  const auto has = [&](CellName label) { return has_label(row, label); };
  if (type_.is_edge && !part.labels.empty() ? std::ranges::none_of(part.labels, has)
                                            : !std::ranges::all_of(part.labels, has))
    return std::nullopt;
  const auto element_id = [&] {
    if (type_->is_schemaless) return row.id;
    return (type_.is_edge ? type_.edge()->table_name : type_->name) + ":" + row.id;
  };
  LookupKey key(salt);
  for (const CellName name : part.keys) {
    if (name == kRowIdCell) {
      key.add_text(name, row.id);
    } else if (name == kElementIdCell) {
      key.add_text(name, element_id());
    } else if (name == kIntegerIdCell) {
      key.add_integer(name, columnar::integer_id(element_id()));
    } else if (const Value& held = value(row, name); held.is_null()) {
      return std::nullopt;
    } else {
      key.add(name, held);
    }
  }
  return key.value();
}

}  // namespace braid::table
