// SPDX-License-Identifier: Apache-2.0
#include "storage/search/field.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/schema/schemaless.h"
#include "storage/search/analyzer.h"

namespace braid::search {
namespace {

constexpr std::uint8_t kVectorSegmentLayout = 2;

bool has_own_index(const schema::RecordType& type, std::size_t property) {
  return std::ranges::any_of(
      std::span(type.indexes).first(type.indexes.size() - type.named_index_count),
      [&](const std::vector<schema::Member>& members) {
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
    identity.u8(kVectorSegmentLayout);
  }
  field.identity = base::xxh3_128(identity.view()).low;
  return field;
}

std::optional<Field> field_of(const std::shared_ptr<const schema::NamedDeclaration>& index,
                              const schema::RecordType& type, std::size_t number) {
  const std::string& name = index->properties[number];
  const auto position =
      type.is_schemaless ? schema::kPropertiesProperty : type.property_index(name);
  if (!position) return std::nullopt;
  Field field{.property = *position, .is_indexed = true, .index = index};
  base::ByteWriter identity;
  identity.u64(type.properties[*position].id.value);
  if (index->kind == schema::NamedDeclaration::Kind::vector) {
    field.kind = Kind::vector;
    field.metric = index->metric;
    const columnar::PropertyType& declared = type.properties[*position].type;
    field.dimensions =
        declared.shape == columnar::Shape::vector ? declared.vector_size : index->dimensions;
    identity.u8(static_cast<std::uint8_t>(field.metric));
    identity.u8(kVectorSegmentLayout);
    identity.u64(field.dimensions);
  } else {
    const auto language = schema::language_of_analyzer(index->analyzer);
    if (!language) return std::nullopt;
    field.language = *language;
    identity.u32(Analyzer::version());
    identity.bytes(field.language);
  }
  if (type.is_schemaless) {
    field.member = &name;
    identity.bytes(name);
    for (const std::string& label : index->labels) identity.bytes(label);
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
  using Declared = schema::NamedDeclaration::Kind;
  for (const auto& index : type.named) {
    if (index->kind != (kind == Kind::text ? Declared::fulltext : Declared::vector)) continue;
    for (std::size_t i = 0; i < (kind == Kind::text ? index->properties.size() : 1); ++i) {
      if (auto field = field_of(index, type, i)) fields.push_back(*std::move(field));
    }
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
