// SPDX-License-Identifier: Apache-2.0
#include "storage/table/large_values.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <type_traits>
#include <utility>

#include "base/value/value_codec.h"
#include "storage/schema/bindings.h"
#include "storage/schema/schemaless.h"
#include "storage/table/image.h"
#include "storage/table/index_definition.h"
#include "storage/table/row_hash.h"
#include "storage/table/sort_key.h"
#include "storage/table/value_file.h"

namespace braid::table {
namespace {

using columnar::is_reference;

static_assert(std::is_trivially_copyable_v<ValuePlace>);

/// Whether replay or a check of the row reads the value.
bool is_constrained(const schema::Schema& schema, const schema::RecordType& type,
                    const LargeCell& cell) {
  const std::string_view name =
      type.is_schemaless ? cell.member : type.properties[cell.column].name;
  const auto is_in = [&](const std::vector<schema::Member>& members) {
    return std::ranges::any_of(members, [&](const schema::Member& member) {
      return member.kind == schema::Member::Kind::property
                 ? member.property == cell.column
                 : member.kind == schema::Member::Kind::field && member.name == name;
    });
  };
  const auto constrains = [&](const auto& declaration) {
    return declaration->kind <= schema::NamedDeclaration::Kind::type &&
           std::ranges::count(declaration->properties, name) > 0;
  };
  const bool is_vector = type.properties[cell.column].type.shape == columnar::Shape::vector;
  return is_in(type.key) || std::any_of(type.uniques.begin(), type.uniques.end(), is_in) ||
         (!type.is_schemaless && !is_vector && std::ranges::any_of(type.indexes, is_in)) ||
         std::ranges::count(type.checks, cell.column, &schema::Check::property) > 0 ||
         std::any_of(type.named.begin(), type.named.end(), constrains) ||
         schema.bindings().has_property(name);
}

bool is_embedded(const schema::Schema& schema, const schema::RecordType& type,
                 const LargeCell& cell) {
  const schema::NodeType* const node = schema.node_type(type.id);
  return node != nullptr && std::ranges::any_of(node->embeds, [&](const schema::Embed& embed) {
           return embed.source == cell.column && embed.text_field == cell.member;
         });
}

Status load_in_place(Value& value) {
  if (!is_reference(value)) return Unit{};
  BRAID_ASSIGN(value, load_value(value));
  return Unit{};
}

/// Returns a reference to `value` if the cell of the replaced row has the same one.
Result<std::optional<Value>> reference_to(const schema::RecordType& type, const StoredRow& replaced,
                                          const LargeCell& cell, const Value& value) {
  const Value* const earlier = value_in(type, replaced.row, cell);
  if (earlier == nullptr || !columnar::same_value(*earlier, value)) return std::optional<Value>();
  if (is_reference(*earlier)) return std::optional(*earlier);
  const std::optional<std::string> encoding = columnar::large_encoding(*earlier);
  if (!encoding ||
      (!type.is_schemaless && earlier->is<Blob>() && encoding->size() > kInlineBlobBytesMax))
    return std::optional<Value>();
  BRAID_ASSIGN(const std::string identity, identity_of(*encoding, type.is_schemaless));
  return std::optional(make_reference(identity, {.holder = replaced.stamp,
                                                 .encoding = *encoding,
                                                 .is_vector = earlier->is<Value::Vector>()}));
}

/// `stored` is null if the change replaces no row under the same type.
Status refer_to_replaced_row(const Image* stored, const schema::Schema& schema,
                             const schema::RecordType& type, RowChange& change) {
  std::optional<StoredRow> replaced;
  return for_each_large(type, change.row, [&](const LargeCell& cell, Value& value) -> Status {
    if (const Image* const image = std::exchange(stored, nullptr)) {
      BRAID_ASSIGN(replaced, image->row(type.id, change.row.id, Reading::kReferences));
    }
    if (replaced && replaced->stamp == change.previous && !is_constrained(schema, type, cell)) {
      BRAID_ASSIGN(std::optional<Value> reference, reference_to(type, *replaced, cell, value));
      if (reference) {
        value = *std::move(reference);
        return Unit{};
      }
    }
    return load_in_place(value);
  });
}

}  // namespace

Result<std::string> identity_of(std::string_view encoding, bool needs_head) {
  std::string head;
  if (needs_head) {
    const columnar::DocumentView view = columnar::view_document(encoding);
    if (view.kind == columnar::DocumentView::Kind::kString) {
      append_text_key(head, view.bytes.substr(0, kIndexKeyBytesMax));
    } else {
      // Each number takes at least two bytes of the key.
      const std::size_t needed =
          view.packing ? 1 + (kIndexKeyBytesMax * sizeof(double) / 2) : SIZE_MAX;
      BRAID_ASSIGN(const Value start, columnar::decode_document(encoding.substr(0, needed)));
      append_sort_key(head, start, kIndexKeyBytesMax);
    }
  }
  return columnar::reference_identity(encoding,
                                      std::string_view(head).substr(0, kIndexKeyBytesMax));
}

Value make_reference(std::string_view identity, const ValuePlace& place) {
  std::string bytes;
  bytes.reserve(identity.size() + sizeof place + place.encoding.size());
  bytes.append(identity).append(reinterpret_cast<const char*>(&place), sizeof place);
  bytes.append(place.encoding);
  return Value::tagged(Value::Tag::kReference, Blob{std::move(bytes)});
}

ValuePlace place_of(const Value& reference) {
  ValuePlace place;
  const std::string_view bytes = columnar::reference_in(reference).place;
  if (!reference.is<Blob>() || bytes.size() < sizeof place) return place;
  std::memcpy(&place, bytes.data(), sizeof place);
  place.encoding = bytes.substr(sizeof place);
  return place;
}

Error unplaced_reference() {
  return {ErrorCode::corrupt, "a row refers to a large value that no earlier version of it has"};
}

bool may_have_references(const columnar::PropertyType& type) {
  using enum columnar::ScalarKind;
  return type.shape == columnar::Shape::vector ||
         (type.kind != i32 && type.kind != u32 && type.kind != u64 && type.kind != f32);
}

Result<Value> decode_large_value(std::string_view encoding, bool is_vector) {
  if (!is_vector) return columnar::decode_document(encoding);
  const auto floats = columnar::floats_in(columnar::view_document(encoding));
  if (!floats) return Error(ErrorCode::corrupt, "a stored vector is malformed");
  return Value(floats->singles());
}

Result<Value> load_value(const Value& reference) {
  const ValuePlace place = place_of(reference);
  if (place.source == nullptr) {
    if (place.encoding.empty()) return unplaced_reference();
    return decode_large_value(place.encoding, place.is_vector);
  }
  BRAID_ASSIGN(const auto file, place.source->shared_values(place.file));
  std::string scratch;
  BRAID_ASSIGN(const std::string_view encoding, file->value(place.ordinal, &scratch));
  return decode_large_value(encoding, place.is_vector);
}

const Value* value_in(const schema::RecordType& type, const RowImage& row, const LargeCell& cell) {
  if (cell.column >= row.values.size()) return nullptr;
  if (!type.is_schemaless) return &row.values[cell.column];
  const auto* const object = row.values[cell.column].as<Value::Object>();
  return object == nullptr ? nullptr : columnar::find_member(*object, cell.member);
}

bool has_references(const RowImage& row) {
  return std::ranges::any_of(row.values, [](const Value& value) {
    const auto* const object = value.as<Value::Object>();
    return object != nullptr ? std::ranges::any_of(object->values, is_reference)
                             : is_reference(value);
  });
}

Status load_values(Value& column) {
  if (auto* const object = const_cast<Value::Object*>(column.as<Value::Object>())) {
    for (Value& member : object->values) BRAID_TRY(load_in_place(member));
  }
  return load_in_place(column);
}

Status load_values(RowImage& row) {
  for (Value& column : row.values) BRAID_TRY(load_values(column));
  return Unit{};
}

Status load_values(const schema::RecordType& type, RowImage& one, RowImage& other) {
  BRAID_TRY(for_each_large(type, one, [&](const LargeCell& cell, Value& value) -> Status {
    if (!is_reference(value)) return Unit{};
    auto* const twin = const_cast<Value*>(value_in(type, other, cell));
    const bool is_shared =
        twin != nullptr && is_reference(*twin) && columnar::stands_for(value, *twin);
    BRAID_TRY(load_in_place(value));
    if (is_shared) *twin = value;
    return Unit{};
  }));
  return load_values(other);
}

Status load_checked_values(const schema::Schema& schema, const schema::RecordType& type,
                           RowImage& row) {
  if (!has_references(row)) return Unit{};
  if (type.is_schemaless && !hashes_digests(type)) return load_values(row);
  return for_each_large(type, row, [&](const LargeCell& cell, Value& value) {
    return is_constrained(schema, type, cell) || is_embedded(schema, type, cell)
               ? load_in_place(value)
               : Status(Unit{});
  });
}

Result<StoredRow> brief_row(const Image& image, TableId table, const RowPointer& pointer) {
  BRAID_ASSIGN(StoredRow stored, image.read(table, pointer, Reading::kReferences));
  if (!has_references(stored.row)) return stored;
  const schema::RecordType& type = *type_of(image.schema(), table);
  BRAID_TRY(load_checked_values(image.schema(), type, stored.row));
  // Merge rules combine texts and lists, and the literals of RDF are merged by their keys.
  BRAID_TRY(
      for_each_large(type, stored.row, [&](const LargeCell& /*cell*/, Value& value) -> Status {
        if (!is_reference(value)) return Unit{};
        const columnar::Reference reference = columnar::reference_in(value);
        const bool is_combined = reference.kind() == columnar::DocumentView::Kind::kObject ||
                                 (type.has_merge_rule && !reference.is_floats());
        return is_combined ? load_in_place(value) : Status(Unit{});
      }));
  return stored;
}

Result<std::optional<StoredRow>> brief_row(const Image& image, TableId table, std::string_view id) {
  BRAID_ASSIGN(const std::optional<RowPointer> pointer, image.find(table, id));
  if (!pointer) return std::optional<StoredRow>();
  BRAID_ASSIGN(StoredRow stored, brief_row(image, table, *pointer));
  if (stored.row.id == id) return std::optional(std::move(stored));
  return image.row(table, id);  // it reports the damage
}

Result<StoredRow> indexed_row(const Image& image, TableId table, const RowPointer& pointer,
                              const IndexDefinition& index) {
  BRAID_ASSIGN(StoredRow stored, image.read(table, pointer, Reading::kReferences));
  if (index.kind == IndexDefinition::Kind::schemaless) return stored;  // references have their keys
  for (const std::size_t property : index.properties)
    BRAID_TRY(load_values(stored.row.values[property]));
  return stored;
}

Status share_equal_values(const schema::RecordType& type, RowImage& stored, RowImage& given) {
  if (!has_references(stored)) return Unit{};
  return for_each_large(type, stored, [&](const LargeCell& cell, Value& value) -> Status {
    auto* const other = const_cast<Value*>(value_in(type, given, cell));
    if (!is_reference(value) || other == nullptr || other->is_null()) return Unit{};
    if (!columnar::stands_for(value, *other)) return load_in_place(value);
    *other = value;
    return Unit{};
  });
}

Status load_hashed_values(const schema::RecordType& type, RowImage* before, RowImage* after) {
  if (hashes_digests(type)) return Unit{};
  if ((before == nullptr || !has_references(*before)) &&
      (after == nullptr || !has_references(*after)))
    return Unit{};
  const bool has_same_identity = before != nullptr && after != nullptr &&
                                 before->src == after->src && before->dst == after->dst;
  for (RowImage* const row : {before, after}) {
    for (std::size_t i = 0; row != nullptr && i < row->values.size(); ++i) {
      if (!type.is_schemaless && !is_reference(row->values[i])) continue;
      if (!has_same_identity || !columnar::same_value(before->values[i], after->values[i]))
        BRAID_TRY(load_values(row->values[i]));
    }
  }
  return Unit{};
}

Status refer_to_replaced_rows(const Image& image, const schema::Schema& schema,
                              ChangeSet& changes) {
  const bool has_same_types =
      &schema == &image.schema() || schema.shares_types_with(image.schema());
  for (TableChanges& changed : changes.tables) {
    const schema::RecordType& type = *type_of(schema, changed.table);
    for (RowChange& change : changed.rows) {
      const bool replaces = has_same_types && change.kind == ChangeKind::update;
      if (replaces || has_references(change.row))
        BRAID_TRY(refer_to_replaced_row(replaces ? &image.whole() : nullptr, schema, type, change));
    }
  }
  return Unit{};
}

}  // namespace braid::table
