// SPDX-License-Identifier: Apache-2.0
#include "storage/search/field.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/search/analyzer.h"

namespace braid::search {
namespace {

bool has_own_index(const schema::RecordType& type, std::size_t property) {
  return std::ranges::any_of(type.indexes, [&](const std::vector<schema::Member>& members) {
    return members.size() == 1 && members[0] == schema::Member{.property = property};
  });
}

bool can_be_searched(Kind kind, const columnar::PropertyType& type) {
  if (kind == Kind::vector) return type.shape == columnar::Shape::vector;
  return type.kind == columnar::ScalarKind::string && type.shape != columnar::Shape::list;
}

}  // namespace

std::string_view name_of(Kind kind) { return kind == Kind::text ? "text" : "vector"; }

Result<Field> field_of(Kind kind, const schema::RecordType& type, std::size_t property) {
  const schema::Property& declared = type.properties[property];
  if (!can_be_searched(kind, declared.type)) {
    return Error(ErrorCode::type_error,
                 fmt::format("{} search needs a {}, but {}.{} has the type {}", name_of(kind),
                             kind == Kind::text ? "String" : "Vector", type.name, declared.name,
                             columnar::to_string(declared.type)));
  }
  Field field{kind, property, has_own_index(type, property)};
  base::ByteWriter identity;
  identity.u64(declared.id.value);
  if (kind == Kind::text) {
    BRAID_ASSIGN(const auto language,
                 schema::declared_language(declared.notes.unknown_annotations));
    field.is_indexed = language || (field.is_indexed && declared.type.enum_values.empty());
    field.language = language.value_or(schema::kDefaultLanguage);
    identity.u32(Analyzer::version());
    identity.raw(field.language);
  } else {
    BRAID_ASSIGN(field.metric, schema::declared_metric(declared.notes.unknown_annotations));
    field.dimensions = declared.type.vector_size;
    identity.u8(static_cast<std::uint8_t>(field.metric));
  }
  field.identity = base::xxh3_128(identity.view()).low;
  return field;
}

std::vector<Field> indexed_fields(Kind kind, const schema::RecordType& type) {
  std::vector<Field> fields;
  for (std::size_t i = 0; i < type.properties.size() && !type.is_schemaless; ++i) {
    if (!can_be_searched(kind, type.properties[i].type)) continue;
    const Result<Field> field = field_of(kind, type, i);
    if (field && field->is_indexed) fields.push_back(*field);
  }
  return fields;
}

Blocks blocks_of(const table::FragmentRows& rows, std::size_t fragment) {
  const auto range = std::ranges::equal_range(rows.blocks(), static_cast<std::uint32_t>(fragment),
                                              {}, &table::RowBlock::fragment);
  return {range.begin(), range.end()};
}

Result<const columnar::arrow::Array*> column_of(const table::RowBlock& block, const Field& field) {
  return block.values(field.property);
}

const float* vector_at(const columnar::arrow::Array* column, std::size_t row, const Field& field) {
  if (column == nullptr || column->is_null(row)) return nullptr;
  const columnar::arrow::ListRange range = column->list(row);
  if (range.size != field.dimensions) return nullptr;
  return column->child().values<float>().data() + range.begin;
}

}  // namespace braid::search
