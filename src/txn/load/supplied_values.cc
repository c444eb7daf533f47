// SPDX-License-Identifier: Apache-2.0
#include "txn/load/supplied_values.h"

#include <algorithm>
#include <array>
#include <bit>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/hash.h"
#include "base/value/float_list.h"
#include "formats/input/tabular/mapping/hints.h"
#include "storage/schema/schemaless.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/marks.h"
#include "storage/table/schemaless_row.h"

namespace braid::write {
namespace {

Value& assigned_value(table::RowWrite& row, std::size_t property, Value initial) {
  for (auto& [index, value] : row.assigned) {
    if (index == property) return value;
  }
  return row.assigned.emplace_back(property, std::move(initial)).second;
}

std::uint64_t hash_text(std::string_view text, std::uint64_t seed) {
  return base::xxh3_128(text, seed).low;
}

std::uint64_t hash_value(const Value& value, std::uint64_t seed);

struct ValueHasher {
  std::uint64_t seed;

  template <class Scalar>
  std::uint64_t operator()(const Scalar& scalar) const {
    const auto bytes = std::bit_cast<std::array<char, sizeof(Scalar)>>(scalar);
    return hash_text({bytes.data(), bytes.size()}, seed);
  }
  std::uint64_t operator()(const Null& /*null*/) const { return hash_text({}, seed); }
  std::uint64_t operator()(const std::string& text) const { return hash_text(text, seed); }
  std::uint64_t operator()(const Blob& blob) const { return hash_text(blob.bytes, seed); }
  std::uint64_t operator()(const Value::Vector& vector) const {
    return hash_text({reinterpret_cast<const char*>(vector.data()), vector.size() * sizeof(float)},
                     seed);
  }
  std::uint64_t operator()(const Value::List& list) const {
    std::uint64_t hash = (*this)(list.size());
    for (const Value& each : list) hash = hash_value(each, hash);
    return hash;
  }
  std::uint64_t operator()(const Value::Object& object) const {
    std::uint64_t hash = (*this)(object.values);
    for (const std::string& name : object.names) hash = hash_text(name, hash);
    return hash;
  }
};

std::uint64_t hash_value(const Value& value, std::uint64_t seed) {
  // The lowest byte of any other type is a tag.
  constexpr std::uint64_t kFloatsType = 0xFF;
  const auto* const plain = value.packed() == nullptr ? value.as<Value::List>() : nullptr;
  const bool may_pack = plain != nullptr && plain->size() >= columnar::kPackedFloatsMin &&
                        plain->front().is<double>();
  const Value packed = may_pack ? columnar::list_value(*plain) : Value();
  if (const auto floats = columnar::floats_of(may_pack ? packed : value))
    return hash_text(floats->bytes(), ValueHasher{seed}(kFloatsType + floats->size() * 256));
  const std::uint64_t type = value.variant().index() << 8U | static_cast<unsigned>(value.tag());
  return std::visit(ValueHasher{ValueHasher{seed}(type)}, value.variant());
}

/// A null counts as absent.
std::uint64_t hash_property(const schema::RecordType& type, std::size_t index, const Value& value) {
  if (value.is_null()) return 0;
  const auto* const object = type.is_schemaless ? value.as<Value::Object>() : nullptr;
  if (object == nullptr) return hash_value(value, index);
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < object->names.size(); ++i) {
    if (!object->values[i].is_null()) sum += hash_of_cell(object->names[i], object->values[i]);
  }
  return sum;
}

const std::set<std::uint64_t>* columns_of(const Supplier& supplier, const RowKind& kind) {
  auto found = supplier.columns.find(kind);
  if (found == supplier.columns.end()) found = supplier.columns.find({kind.table});
  return found == supplier.columns.end() ? nullptr : &found->second;
}

/// Visits the position and the column of each value.
template <class Visit>
void for_each_column(std::uint64_t salt, const schema::RecordType& type, const table::RowImage& row,
                     const Visit& visit) {
  if (type.is_schemaless) {
    const std::vector<std::string>& names = table::schemaless_properties(row).names;
    for (std::size_t i = 0; i < names.size(); ++i) visit(i, table::row_mark_hash(salt, names[i]));
    return;
  }
  for (std::size_t i = 0; i < row.values.size(); ++i) {
    if (!row.values[i].is_null()) visit(i, type.properties[i].id.value);
  }
}

/// Visits the column and the name of each value of a loaded row.
template <class Visit>
void for_each_column(std::uint64_t salt, const table::RowWrite& row, const Visit& visit) {
  for (const auto& [index, value] : row.assigned) {
    if (!row.type->is_schemaless) {
      const schema::Property& property = row.type->properties[index];
      if (!value.is_null()) visit(property.id.value, property.name);
    } else if (const auto* const object = value.template as<Value::Object>()) {
      for (std::size_t i = 0; i < object->names.size(); ++i) {
        if (!object->values[i].is_null())
          visit(table::row_mark_hash(salt, object->names[i]), object->names[i]);
      }
    }
  }
}

}  // namespace

std::uint64_t content_of(const table::RowWrite& row) {
  std::uint64_t sum = row.is_edge ? hash_text(row.dst, hash_text(row.src, 0)) : 0;
  for (const auto& [index, value] : row.assigned) sum += hash_property(*row.type, index, value);
  return sum;
}

std::uint64_t content_of(const schema::RecordType& type, const table::RowImage& row) {
  std::uint64_t sum = row.src.empty() ? 0 : hash_text(row.dst, hash_text(row.src, 0));
  for (std::size_t i = 0; i < row.values.size(); ++i) sum += hash_property(type, i, row.values[i]);
  return sum;
}

std::uint64_t hash_of_cell(std::string_view name, const Value& value) {
  return hash_value(value, hash_text(name, 0));
}

void set_property(table::RowWrite& row, const std::string& name, Value value) {
  if (!row.type->is_schemaless) {
    assigned_value(row, *row.type->property_index(name), {}) = std::move(value);
    return;
  }
  Value& properties = assigned_value(row, schema::kPropertiesProperty, Value::Object());
  Value::Object all = *properties.as<Value::Object>();
  const auto place = std::ranges::lower_bound(all.names, name) - all.names.begin();
  if (place == std::ssize(all.names) || all.names.begin()[place] != name) {
    all.names.insert(all.names.begin() + place, name);
    all.values.emplace(all.values.begin() + place);
  }
  all.values.begin()[place] = std::move(value);
  properties = std::move(all);
}

void add_columns(std::uint64_t salt, const table::RowWrite& row, std::set<std::uint64_t>& columns) {
  for_each_column(salt, row, [&](std::uint64_t column, const std::string& /*name*/) {
    columns.insert(column);
  });
}

void add_columns(std::uint64_t salt, const schema::RecordType& type, const table::RowImage& row,
                 std::set<std::uint64_t>& columns) {
  for_each_column(salt, type, row,
                  [&](std::size_t /*position*/, std::uint64_t column) { columns.insert(column); });
}

void add_column_names(std::uint64_t salt, const table::RowWrite& row, ColumnNames& names) {
  for_each_column(salt, row, [&](std::uint64_t column, const std::string& name) {
    names.try_emplace(column, name);
  });
}

std::string rename_advice(const std::string& dropped, const ColumnNames& added,
                          const InputOptions& options, bool has_other_files) {
  std::set<std::string> names;
  for (const auto& column : added) names.insert(column.second);
  // A name that an option has given is not that of a column.
  for (const auto& [column, target] : options.rename) {
    if (const std::string name = target.substr(0, target.find(':')); name != column)
      names.erase(name);
  }
  if (names.empty()) return {};
  const bool is_one = names.size() == 1;
  return fmt::format(" (if it was renamed to {}\"{}\", pass {}{})", is_one ? "" : "one of ",
                     fmt::join(names, "\", \""),
                     tabular::rename_hint(is_one ? *names.begin() : "COLUMN", dropped),
                     has_other_files ? " for this file" : "");
}

SuppliedValues::SuppliedValues(std::uint64_t salt, const schema::Schema& schema,
                               const schema::RecordType& type, const table::RowImage& stored,
                               const RowSuppliers& suppliers)
    : schema_(schema), type_(type), stored_(stored), kinds_(kinds_of(salt, type, stored)) {
  const bool had_all =
      suppliers.others.empty() && has_column(suppliers.earlier, Supplier::kAllColumns);
  // Any value may be that of a supplier whose columns are unknown.
  const bool knows_others = !has_column(suppliers.others, Supplier::kAllColumns) &&
                            std::ranges::all_of(suppliers.others, [&](const Supplier* other) {
                              return std::ranges::any_of(kinds_, [&](const RowKind& kind) {
                                const auto* const columns = columns_of(*other, kind);
                                return columns != nullptr && !columns->empty();
                              });
                            });
  for_each_column(salt, type, stored, [&](std::size_t position, std::uint64_t column) {
    if (is_computed(position)) return;
    const bool is_own = had_all || has_column(suppliers.now, column) ||
                        (knows_others && has_column(suppliers.earlier, column) &&
                         !has_column(suppliers.others, column));
    if (is_own) {
      loses_values_ = true;
      if (has_column(suppliers.now, column)) return;
      if (type.is_schemaless) {
        dropped_.emplace_back(table::schemaless_properties(stored).names[position]);
      } else if (type.properties[position].default_value.is_null()) {
        dropped_.emplace_back(type.properties[position].name);
      }
    } else {
      kept_columns_.push_back(position);
    }
  });
  if (!type.is_schemaless) return;
  const std::vector<std::string> labels = table::labels_or_type(stored);
  for (std::size_t i = 0; i < labels.size(); ++i) {
    const auto has_kind = [&](const Supplier* each) {
      return columns_of(*each, kinds_[i]) != nullptr;
    };
    if (std::ranges::none_of(suppliers.now, has_kind) &&
        (std::ranges::none_of(suppliers.earlier, has_kind) ||
         std::ranges::any_of(suppliers.others, has_kind)))
      kept_labels_.push_back(labels[i]);
  }
}

bool SuppliedValues::has_column(const RowSuppliers::List& suppliers, std::uint64_t column) const {
  for (const Supplier* const supplier : suppliers) {
    for (const RowKind& kind : kinds_) {
      const auto* const columns = columns_of(*supplier, kind);
      if (columns != nullptr && columns->contains(column)) return true;
    }
  }
  return false;
}

bool SuppliedValues::is_computed(std::size_t position) const {
  const schema::NodeType* const type = schema_.node_type(type_.id);
  if (type == nullptr || type->embeds.empty()) return false;
  if (!type_.is_schemaless) return type->embed_of(position) != nullptr;
  const std::string& name = table::schemaless_properties(stored_).names[position];
  return std::ranges::count(table::embeds_of(*type, stored_), name, &schema::Embed::vector_field) >
         0;
}

void SuppliedValues::add_kept(table::RowWrite& row) const {
  if (!type_.is_schemaless) {
    if (kept_columns_.empty()) return;
    std::vector<bool> is_assigned(stored_.values.size());
    for (const auto& [index, value] : row.assigned) {
      if (index < is_assigned.size()) is_assigned[index] = true;
    }
    for (const std::size_t column : kept_columns_) {
      if (!is_assigned[column]) row.assigned.emplace_back(column, stored_.values[column]);
    }
    return;
  }
  const Value::Object& earlier = table::schemaless_properties(stored_);
  Value& properties = assigned_value(row, schema::kPropertiesProperty, Value::Object());
  const Value::Object& loaded = *properties.as<Value::Object>();
  Value::Object all;
  const auto append = [&all](const Value::Object& from, std::size_t index) {
    all.names.push_back(from.names[index]);
    all.values.push_back(from.values[index]);
  };
  // Both are sorted by name.
  std::size_t next = 0;
  for (const std::size_t column : kept_columns_) {
    while (next < loaded.names.size() && loaded.names[next] < earlier.names[column])
      append(loaded, next++);
    append(earlier, column);
  }
  while (next < loaded.names.size()) append(loaded, next++);
  properties = std::move(all);
  if (!stored_.src.empty()) {
    assigned_value(row, schema::kTypeProperty, stored_.values[schema::kTypeProperty]);
    return;
  }
  Value& labels = assigned_value(row, schema::kLabelsProperty, Value::List());
  std::set<std::string> names(kept_labels_.begin(), kept_labels_.end());
  for (const Value& label : *labels.as<Value::List>()) names.insert(*label.as<std::string>());
  labels = Value::List(names.begin(), names.end());
}

std::optional<load::LoadRow> SuppliedValues::remainder() const {
  if (!loses_values_) return std::nullopt;
  table::RowWrite values;
  add_kept(values);
  for (std::size_t i = 0; i < type_.properties.size(); ++i) {
    if (type_.is_key_member(i)) assigned_value(values, i, stored_.values[i]);
  }
  load::LoadRow row;
  row.is_edge = !stored_.src.empty();
  if (row.is_edge) {
    row.edge_type = schema_.edge_type(type_.id);
  } else {
    row.node_type = schema_.node_type(type_.name);
  }
  row.id = stored_.id;
  row.from = stored_.src;
  row.to = stored_.dst;
  for (auto& [index, value] : values.assigned) row.assigned.emplace_back(index, std::move(value));
  return row;
}

}  // namespace braid::write
